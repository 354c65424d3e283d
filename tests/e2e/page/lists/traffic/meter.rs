//! Counts what passes between one browser and the gateway.

use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};

/// The calls to nodes, including health checks, and the bytes of their responses with headers, as they were sent.
#[derive(Clone, Debug, Default)]
pub struct Cost {
    pub paths: Vec<String>,
    pub bytes: usize,
}

impl Cost {
    pub fn requests(&self) -> usize {
        self.paths.len()
    }

    pub fn kilobytes(&self) -> f64 {
        self.bytes as f64 / 1_000.0
    }
}

/// A relay for HTTP/1.1 in front of the gateway.
pub struct Meter {
    pub url: String,
    cost: Arc<Mutex<Cost>>,
}

impl Meter {
    pub async fn before(gateway: SocketAddr) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let meter =
            Self { url: format!("http://{}", listener.local_addr().expect("its number")), cost: Arc::default() };
        let cost = Arc::clone(&meter.cost);
        tokio::spawn(async move {
            while let Ok((browser, _)) = listener.accept().await {
                tokio::spawn(relay(browser, gateway, Arc::clone(&cost)));
            }
        });
        meter
    }

    /// Returns the cost since the last time.
    pub fn take(&self) -> Cost {
        std::mem::take(&mut self.cost.lock().expect("no relay panics"))
    }
}

async fn relay(mut browser: TcpStream, gateway: SocketAddr, cost: Arc<Mutex<Cost>>) -> std::io::Result<()> {
    let mut gateway = TcpStream::connect(gateway).await?;
    browser.set_nodelay(true)?;
    gateway.set_nodelay(true)?;
    let ((mut from_browser, mut to_browser), (mut from_gateway, mut to_gateway)) = (browser.split(), gateway.split());
    let is_call = AtomicBool::new(false);
    let requests = async {
        let mut buffer = vec![0; 64 << 10];
        while let length @ 1.. = from_browser.read(&mut buffer).await? {
            let text = String::from_utf8_lossy(&buffer[..length]);
            if let [_, path, "HTTP/1.1"] = text.lines().next().unwrap_or_default().split(' ').collect::<Vec<_>>()[..] {
                is_call.store(path.starts_with("/node/"), Ordering::Relaxed);
                let call = is_call.load(Ordering::Relaxed).then(|| without_key(path).to_owned());
                cost.lock().expect("no relay panics").paths.extend(call);
            }
            to_gateway.write_all(&buffer[..length]).await?;
        }
        Ok(())
    };
    let responses = async {
        let mut buffer = vec![0; 64 << 10];
        while let length @ 1.. = from_gateway.read(&mut buffer).await? {
            if is_call.load(Ordering::Relaxed) {
                cost.lock().expect("no relay panics").bytes += length;
            }
            to_browser.write_all(&buffer[..length]).await?;
        }
        Ok(())
    };
    tokio::select! { ended = requests => ended, ended = responses => ended }
}

/// Returns a path as its node receives it.
fn without_key(path: &str) -> &str {
    path.split("node-key=").next().unwrap_or(path).trim_end_matches(['?', '&'])
}
