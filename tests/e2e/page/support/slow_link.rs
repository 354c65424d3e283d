//! A slow connection, as a TCP proxy. The browser's own throttling does not apply to its service worker.

use std::sync::{Arc, Mutex};
use std::time::Duration;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::tcp::{ReadHalf, WriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, sleep_until};

pub const BYTES_PER_SECOND: f64 = 200_000.0;
const ROUND_TRIP: Duration = Duration::from_millis(150);
const PACKET_BYTES: usize = 1_460;
/// The packets of one connection that may be under way, like the window of TCP. They last for longer than a round trip.
const WINDOW_PACKETS: usize = 24;

/// The connection of one browser. All its TCP connections share the bandwidth.
#[derive(Clone, Default)]
pub struct SlowLink {
    up: Arc<Mutex<Direction>>,
    down: Arc<Mutex<Direction>>,
}

#[derive(Default)]
struct Direction {
    busy_until: Option<Instant>,
    bytes: usize,
}

impl SlowLink {
    /// Returns a port that leads through the link to `port` of the loopback interface.
    pub async fn to(&self, port: u16) -> u16 {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let entrance = listener.local_addr().expect("its number").port();
        let link = self.clone();
        tokio::spawn(async move {
            while let Ok((browser, _)) = listener.accept().await {
                tokio::spawn(link.clone().relay(browser, port));
            }
        });
        entrance
    }

    /// Returns the number of bytes that were sent to the browser so far.
    pub fn downloaded(&self) -> usize {
        self.down.lock().expect("no relay panics").bytes
    }

    async fn relay(self, mut browser: TcpStream, port: u16) -> std::io::Result<()> {
        // The handshake of TCP.
        sleep(ROUND_TRIP).await;
        let mut server = TcpStream::connect(("127.0.0.1", port)).await?;
        browser.set_nodelay(true)?;
        server.set_nodelay(true)?;

        let (from_browser, to_browser) = browser.split();
        let (from_server, to_server) = server.split();
        tokio::try_join!(carry(from_browser, to_server, &self.up), carry(from_server, to_browser, &self.down))?;
        Ok(())
    }
}

impl Direction {
    /// Queues a packet, and returns when it arrives.
    fn send(&mut self, bytes: usize) -> Instant {
        let now = Instant::now();
        let sent = self.busy_until.unwrap_or(now).max(now) + Duration::from_secs_f64(bytes as f64 / BYTES_PER_SECOND);
        self.busy_until = Some(sent);
        self.bytes += bytes;
        sent + ROUND_TRIP / 2
    }
}

async fn carry(mut from: ReadHalf<'_>, mut to: WriteHalf<'_>, direction: &Mutex<Direction>) -> std::io::Result<()> {
    let (queue, mut under_way) = mpsc::channel(WINDOW_PACKETS);
    let send = async move {
        let mut packet = [0; PACKET_BYTES];
        while let length @ 1.. = from.read(&mut packet).await? {
            let arrival = direction.lock().expect("no relay panics").send(length);
            queue.send((arrival, packet[..length].to_vec())).await.map_err(std::io::Error::other)?;
        }
        Ok(())
    };
    let deliver = async {
        while let Some((arrival, packet)) = under_way.recv().await {
            sleep_until(arrival).await;
            to.write_all(&packet).await?;
        }
        to.shutdown().await
    };
    tokio::try_join!(send, deliver).map(drop)
}
