//! The gateway saves its record whenever it can, and says when it cannot.

use std::fs::{self, File, Permissions};
use std::net::SocketAddr;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use axum::http::StatusCode;
use axum::routing::{get, post};
use axum::{Json, Router};
use rusqlite::Connection;
use rustix::process::{Signal, geteuid};
use serde_json::json;
use status_record::{Entry, Kind, Page, Storage};
use tempfile::TempDir;

use crate::running::{Running, eventually, program};
use crate::world::{node, site};

/// A folder for `--state` that does not exist yet, and a node that refuses bookings.
struct State {
    parent: TempDir,
    node: SocketAddr,
}

impl State {
    async fn new() -> Self {
        let refuse = post(async || StatusCode::CONFLICT);
        let routes = Router::new().route("/api/health", get(Json(json!({})))).route("/reservations/", refuse);
        Self { parent: tempfile::tempdir().unwrap(), node: node(routes).await }
    }

    /// Returns a folder with one run and one attempt.
    async fn used() -> Self {
        let state = Self::new().await;
        stop(state.start().await).await;
        state
    }

    fn folder(&self) -> PathBuf {
        self.parent.path().join("state")
    }

    fn file(&self) -> PathBuf {
        self.folder().join("record.sqlite")
    }

    fn log(&self) -> PathBuf {
        self.folder().join("record.sqlite-wal")
    }

    fn options(&self) -> String {
        format!("--node http://{} --state {}", self.node, self.folder().display())
    }

    /// Starts a gateway, which records one run and one attempt.
    async fn start(&self) -> Running {
        let gateway = Running::start_with(&self.options(), site(), |command| {
            let log = File::create(command.get_current_dir().unwrap().join("log")).unwrap();
            obey_permissions(command);
            command.stdout(Stdio::piped()).stderr(log);
        });
        gateway.wait_for_log("is up").await;
        assert_eq!(gateway.ask("POST /node/0/reservations/", &[]).await.status, 409);
        gateway
    }

    /// Returns what `--check` prints.
    fn check(&self) -> String {
        let site = site();
        let mut command = program();
        command.args(self.options().split(' ')).args(["--check", "--site", "."]).current_dir(&site);
        obey_permissions(&mut command);

        let output = command.output().unwrap();
        assert!(output.status.success(), "{output:?}");
        String::from_utf8([output.stderr, output.stdout].concat()).unwrap()
    }

    /// Asserts that a copy of the one file has each run and each attempt of this many gateways once, in their order.
    fn assert_holds(&self, gateways: usize) {
        let copy = self.parent.path().join("copy.sqlite");
        fs::copy(self.file(), &copy).unwrap();
        let copy = Connection::open(copy).unwrap();

        let query = "SELECT json FROM (SELECT number, json FROM entries
                     UNION ALL SELECT 1e9, value FROM head, json_each(head.json, '$.open')) ORDER BY number";
        let mut rows = copy.prepare(query).unwrap();
        let rows = rows.query_map([], |row| row.get::<_, String>(0)).unwrap();
        let entries = rows.map(|json| serde_json::from_str::<Entry>(&json.unwrap()).unwrap());
        let runs: Vec<Entry> = entries.filter(|entry| entry.kind == Kind::Watched).collect();
        assert_eq!(runs.len(), gateways, "{runs:?}");
        assert!(runs.is_sorted_by(|one, next| one.began < next.began && one.nodes == next.nodes), "{runs:?}");

        let number = |query: &str| copy.query_row(query, [], |row| row.get::<_, usize>(0)).unwrap();
        assert_eq!(number("SELECT sum(refused) FROM minutes"), gateways);
        assert_eq!(number("PRAGMA user_version"), 1);
    }
}

/// Makes a program of root lose its right to ignore permissions. Where the command's output goes is forgotten.
fn obey_permissions(command: &mut Command) {
    if !geteuid().is_root() {
        return;
    }

    let mut limited = Command::new("setpriv");
    limited.args(["--bounding-set=-dac_override", "--inh-caps=-dac_override"]);
    limited.arg(command.get_program()).args(command.get_args()).current_dir(command.get_current_dir().unwrap());
    *command = limited;
}

fn set_mode(path: &Path, mode: u32) {
    fs::set_permissions(path, Permissions::from_mode(mode)).unwrap();
}

async fn stop(mut gateway: Running) {
    gateway.process.signal(Signal::TERM);
    assert!(gateway.process.wait().await.success());
}

async fn page(gateway: &Running) -> Page {
    serde_json::from_str(&gateway.ask("GET /status.json", &[]).await.text).unwrap()
}

async fn wait_for(gateway: &Running, storage: Storage) -> Page {
    eventually("another storage", async || Some(page(gateway).await).filter(|page| page.storage == storage)).await
}

async fn wait_until_saved_again(gateway: &Running) {
    eventually("a new save", async || (gateway.log().matches("is kept in /").count() > 1).then_some(())).await;
}

#[tokio::test]
async fn a_gateway_that_starts_beside_the_old_one_saves_once_it_is_alone() {
    let state = State::new().await;
    let old = state.start().await;
    let new = state.start().await;
    new.wait_for_log("Another program uses it").await;
    let before = page(&new).await;

    stop(old).await;
    let after = wait_for(&new, Storage::Disk).await;
    assert_ne!(after.edition, before.edition);
    assert!(after.ended.iter().any(|entry| entry.kind == Kind::Watched));

    // What was joined outlasts a crash.
    drop(new);
    stop(state.start().await).await;
    state.assert_holds(3);
}

#[tokio::test]
async fn a_folder_that_is_emptied_under_a_gateway_gets_the_whole_record_again() {
    let state = State::used().await;
    let gateway = state.start().await;

    fs::remove_dir_all(state.folder()).unwrap();
    gateway.wait_for_log("removed or changed from outside").await;
    wait_until_saved_again(&gateway).await;
    stop(gateway).await;
    state.assert_holds(2);
}

#[tokio::test]
async fn a_backup_that_is_copied_or_moved_over_the_file_of_a_running_gateway_is_completed() {
    for is_moved in [false, true] {
        let state = State::used().await;
        let backup = state.parent.path().join("backup");
        fs::copy(state.file(), &backup).unwrap();
        stop(state.start().await).await;
        let gateway = state.start().await;

        if is_moved {
            fs::rename(&backup, state.file()).unwrap();
        } else {
            fs::copy(&backup, state.file()).unwrap();
        }
        wait_until_saved_again(&gateway).await;
        stop(gateway).await;
        state.assert_holds(3);
    }
}

#[tokio::test]
async fn a_backup_that_is_restored_after_a_new_record_was_begun_comes_before_it() {
    let state = State::used().await;
    let backup = state.parent.path().join("backup");
    fs::rename(state.file(), &backup).unwrap();
    let gateway = state.start().await;

    fs::copy(&backup, state.file()).unwrap();
    wait_until_saved_again(&gateway).await;
    stop(gateway).await;
    state.assert_holds(2);
}

#[tokio::test]
async fn a_missing_permission_is_named_and_saving_resumes_when_it_is_given() {
    for path in [State::file, State::folder] {
        let state = State::used().await;
        let path = path(&state);
        let denied = format!("{}: Permission denied", path.display());
        set_mode(&path, 0o555);
        assert!(state.check().contains(&denied));

        let gateway = state.start().await;
        gateway.wait_for_log(&denied).await;
        assert_eq!(page(&gateway).await.storage, Storage::Unwritable);

        set_mode(&path, 0o755);
        wait_for(&gateway, Storage::Disk).await;
        stop(gateway).await;
        state.assert_holds(2);
    }
}

#[tokio::test]
async fn an_empty_file_beside_its_log_is_damaged_and_left_alone_until_both_are_removed() {
    let state = State::new().await;
    drop(state.start().await);
    fs::write(state.file(), "").unwrap();
    let log = fs::read(state.log()).unwrap();
    assert!(state.check().contains("is damaged"));

    let mut ending = state.start().await;
    ending.process.signal(Signal::TERM);
    ending.process.wait().await;
    assert!(ending.log().contains("what it has not saved is lost"));

    let gateway = state.start().await;
    assert_eq!(page(&gateway).await.storage, Storage::Damaged);
    assert!(fs::read(state.file()).unwrap().is_empty() && fs::read(state.log()).unwrap() == log);

    fs::remove_file(state.file()).unwrap();
    fs::remove_file(state.log()).unwrap();
    wait_for(&gateway, Storage::Disk).await;
    stop(gateway).await;
    state.assert_holds(1);
}

#[tokio::test]
async fn a_file_that_is_damaged_under_a_gateway_is_left_alone_and_written_again_once_it_is_removed() {
    let state = State::used().await;
    let whole = fs::read(state.file()).unwrap();
    let half = &whole[..whole.len() / 2];
    let gateway = state.start().await;

    fs::write(state.file(), half).unwrap();
    wait_for(&gateway, Storage::Damaged).await;
    assert!(fs::read(state.file()).unwrap() == half);

    fs::remove_file(state.file()).unwrap();
    wait_for(&gateway, Storage::Disk).await;
    stop(gateway).await;
    state.assert_holds(2);
}

#[tokio::test]
async fn a_file_in_place_of_the_folder_is_a_warning_and_saving_begins_when_it_is_gone() {
    let state = State::new().await;
    assert!(state.check().contains("can be used") && !state.folder().exists());

    fs::write(state.folder(), "").unwrap();
    let printed = state.check();
    assert!(printed.contains("warning") && printed.contains("state is not a folder"), "{printed}");
    assert!(!printed.contains("can be used"), "{printed}");

    let gateway = state.start().await;
    gateway.wait_for_log("state is not a folder").await;
    fs::remove_file(state.folder()).unwrap();
    wait_for(&gateway, Storage::Disk).await;
    assert!(state.check().contains("can be used"), "beside a running gateway");
    stop(gateway).await;
    state.assert_holds(1);
}

#[tokio::test]
async fn the_one_file_holds_the_whole_record_after_a_clean_stop() {
    let state = State::new().await;
    for (gateways, signal) in [(1, Signal::TERM), (2, Signal::INT)] {
        let mut gateway = state.start().await;
        gateway.process.signal(signal);
        assert!(gateway.process.wait().await.success());

        assert_eq!(fs::read_dir(state.folder()).unwrap().count(), 1);
        state.assert_holds(gateways);
    }
}
