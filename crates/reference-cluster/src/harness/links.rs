//! The connections between the private ports of the nodes, with one link per direction. A test can block one
//! direction while the other still works. Blocked requests are not refused; they are sent but never arrive. A test can
//! also delay all links, because on the loopback interface a follower hardly lags.

use std::collections::BTreeMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::Duration;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::tcp::{ReadHalf, WriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};

use super::ports::free_port;

/// The links between all nodes. Dropping this value closes them.
#[derive(Default)]
pub struct Links {
    /// How the first node of a pair reaches the second.
    ways: BTreeMap<(usize, usize), Way>,
    /// How long bytes take from one node to another.
    delay: watch::Sender<Duration>,
    _tasks: JoinSet<()>,
}

struct Way {
    port: u16,
    is_cut: watch::Sender<bool>,
    /// New connections are closed at once, and the older ones go on.
    refuses_new: watch::Sender<bool>,
}

impl Links {
    /// Creates links to these private ports of the loopback interface, one per node.
    ///
    /// # Errors
    /// Returns an error when no port is available.
    pub async fn start(private_ports: &[u16]) -> std::io::Result<Self> {
        let mut links = Self::default();
        for (to, &target) in private_ports.iter().enumerate() {
            for from in (0..private_ports.len()).filter(|from| *from != to) {
                let port = free_port()?;
                let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port)).await?;
                let way = Way { port, is_cut: watch::Sender::new(false), refuses_new: watch::Sender::new(false) };
                let (is_cut, refuses_new) = (way.is_cut.subscribe(), way.refuses_new.subscribe());
                links._tasks.spawn(listen(listener, target, is_cut, refuses_new, links.delay.subscribe()));
                links.ways.insert((from, to), way);
            }
        }
        Ok(links)
    }

    /// Returns the port through which a node reaches another one.
    pub fn port(&self, from: usize, to: usize) -> Option<u16> {
        self.ways.get(&(from, to)).map(|way| way.port)
    }

    /// Blocks or unblocks a link. Returns whether the link exists.
    pub fn set_cut(&self, from: usize, to: usize, cut: bool) -> bool {
        let Some(way) = self.ways.get(&(from, to)) else { return false };
        way.is_cut.send_replace(cut);
        true
    }

    /// Makes a link refuse new connections, or accept them again. Returns whether the link exists.
    pub(super) fn set_refusing(&self, from: usize, to: usize, refuses: bool) -> bool {
        let Some(way) = self.ways.get(&(from, to)) else { return false };
        way.refuses_new.send_replace(refuses);
        true
    }

    /// Delays what is sent from now on, in each direction. Returns whether there are links.
    pub(super) fn set_delay(&self, delay: Duration) -> bool {
        self.delay.send_replace(delay);
        !self.ways.is_empty()
    }
}

async fn listen(
    listener: TcpListener,
    target: u16,
    is_cut: watch::Receiver<bool>,
    refuses_new: watch::Receiver<bool>,
    delay: watch::Receiver<Duration>,
) {
    let mut connections = JoinSet::new();
    loop {
        tokio::select! {
            connection = listener.accept() => if let Ok((stream, _)) = connection && !*refuses_new.borrow() {
                connections.spawn(pass(stream, target, is_cut.clone(), delay.clone()));
            },
            Some(_) = connections.join_next() => {}
        }
    }
}

/// A connection that was blocked is closed when the link is unblocked.
async fn pass(mut from: TcpStream, target: u16, mut is_cut: watch::Receiver<bool>, delay: watch::Receiver<Duration>) {
    let passed = async {
        let mut to = TcpStream::connect(SocketAddr::from((Ipv4Addr::LOCALHOST, target))).await?;
        from.set_nodelay(true)?;
        to.set_nodelay(true)?;

        let (requests, to_sender) = from.split();
        let (responses, to_receiver) = to.split();
        tokio::try_join!(copy_delayed(requests, to_receiver, &delay), copy_delayed(responses, to_sender, &delay))
    };
    let mut cut = is_cut.clone();
    tokio::select! {
        biased;
        _ = cut.wait_for(|cut| *cut) => {}
        // The connection has ended, for whatever reason.
        _ = passed => return,
    }
    let _ = is_cut.wait_for(|cut| !*cut).await;
}

/// Copies one direction of a connection. Reading goes on while earlier bytes wait, so that their delays do not add up.
async fn copy_delayed(
    mut from: ReadHalf<'_>,
    mut to: WriteHalf<'_>,
    delay: &watch::Receiver<Duration>,
) -> std::io::Result<()> {
    let (sent, mut in_flight) = mpsc::unbounded_channel();
    let reading = async move {
        let mut buffer = vec![0; 16 << 10];
        loop {
            let length = from.read(&mut buffer).await?;
            if length == 0 {
                return Ok(());
            }

            // The receiver lives as long as this future.
            let _ = sent.send((Instant::now() + *delay.borrow(), buffer[..length].to_vec()));
        }
    };

    let writing = async {
        while let Some((due, bytes)) = in_flight.recv().await {
            // Even a timer that is due waits for the next millisecond.
            if due > Instant::now() {
                sleep_until(due).await;
            }
            to.write_all(&bytes).await?;
        }
        to.shutdown().await
    };

    tokio::try_join!(reading, writing).map(drop)
}

#[cfg(test)]
mod tests {
    use tokio::time::timeout;

    use super::*;

    async fn answer(port: u16) -> Option<u8> {
        let mut stream = TcpStream::connect((Ipv4Addr::LOCALHOST, port)).await.unwrap();
        stream.write_all(b"?").await.unwrap();
        timeout(Duration::from_millis(200), stream.read_u8()).await.ok()?.ok()
    }

    #[tokio::test]
    async fn one_direction_of_one_pair_is_cut_and_all_others_go_on() {
        let mut ports = Vec::new();
        for name in *b"01" {
            let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
            ports.push(listener.local_addr().unwrap().port());
            tokio::spawn(async move {
                while let Ok((mut stream, _)) = listener.accept().await {
                    stream.read_u8().await.unwrap();
                    stream.write_all(&[name]).await.unwrap();
                }
            });
        }
        let links = Links::start(&ports).await.unwrap();
        let (there, back) = (links.port(0, 1).unwrap(), links.port(1, 0).unwrap());
        assert_eq!((answer(there).await, answer(back).await), (Some(b'1'), Some(b'0')));
        assert!(links.set_cut(0, 1, true) && !links.set_cut(0, 2, true));
        assert_eq!((answer(there).await, answer(back).await), (None, Some(b'0')));
        links.set_cut(0, 1, false);
        assert_eq!(answer(there).await, Some(b'1'));
    }
}
