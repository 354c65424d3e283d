//! Tests that data folders written by earlier versions open completely. Each fixture contains the file of a node, and what
//! this node answered when it wrote it.

use std::fs::{self, File};
use std::path::Path;

use crate::support::{cluster_with, login};
use flate2::read::GzDecoder;
use reference_cluster::ClusterOptions;
use serde_json::{Value, json};

/// Checks that `new` contains everything in `old`. Objects may have more fields.
fn assert_contains(new: &Value, old: &Value, at: &str) {
    match (new, old) {
        (Value::Object(new), Value::Object(old)) => {
            for (name, old) in old {
                assert_contains(new.get(name).unwrap_or(&Value::Null), old, &format!("{at}.{name}"));
            }
        }
        (Value::Array(new), Value::Array(old)) => {
            assert_eq!(new.len(), old.len(), "{at}");
            new.iter()
                .zip(old)
                .enumerate()
                .for_each(|(i, (new, old))| assert_contains(new, old, &format!("{at}[{i}]")));
        }
        _ => assert_eq!(new, old, "{at}"),
    }
}

async fn assert_opens(version: &str) {
    let fixture = Path::new("tests/fixtures").join(version);
    let folder = tempfile::tempdir().unwrap();
    let node = folder.path().join("node-0");
    fs::create_dir(&node).unwrap();
    let mut packed = GzDecoder::new(File::open(fixture.join("raft.redb.gz")).unwrap());
    std::io::copy(&mut packed, &mut File::create(node.join("raft.redb")).unwrap()).unwrap();
    let expected: Value = serde_json::from_slice(&fs::read(fixture.join("expected.json")).unwrap()).unwrap();

    let data_dir = Some(folder.path().to_owned());
    let cluster = cluster_with(ClusterOptions { nodes: 1, data_dir, ..ClusterOptions::default() }).await;
    assert_eq!(cluster.health(0).await.unwrap().cluster_id.as_deref(), expected["clusterId"].as_str());
    // The token was issued by the earlier version too.
    let mut admin = cluster.client(0).unwrap();
    admin.token = expected["token"].as_str().map(str::to_owned);
    for (path, old) in expected["responses"].as_object().unwrap() {
        let new = admin.get(path).await.unwrap().success().unwrap();
        assert_contains(&new.value(), old, path);
    }
    let draft = json!({ "name": "New", "capacity": 1, "published": true });
    let provider = login(&cluster, 0, "provider").await;
    let vehicle = provider.post("/api/integrated/vehicles", &draft).await.unwrap().success().unwrap().value();
    login(&cluster, 0, "user").await.book_any(vehicle["id"].as_str().unwrap()).await.unwrap();
}

#[tokio::test]
async fn a_data_folder_of_747ad01_with_a_snapshot_and_a_performance_test_opens() {
    assert_opens("747ad01").await;
}

/// Its log contains a name that is too long for a new vehicle, and a figure that had another name.
#[tokio::test]
async fn a_data_folder_of_903db39_opens_although_limits_and_names_have_changed() {
    assert_opens("903db39").await;
}

/// Both its snapshot and the log after it contain tickets and a departure that was called off.
#[tokio::test]
async fn a_data_folder_of_eb0fe5c_with_the_terms_of_tickets_opens() {
    assert_opens("eb0fe5c").await;
}
