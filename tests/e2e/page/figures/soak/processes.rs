//! The resources used by processes according to Linux's `/proc`: file descriptors, TCP sockets and memory.

use std::collections::HashSet;
use std::fs;
use std::ops::AddAssign;

/// The resources used by one or several processes.
#[derive(Clone, Copy, Debug, Default)]
pub struct Held {
    pub descriptors: usize,
    pub tcp_sockets: usize,
    /// In bytes, without files such as the program itself. Memory shared by several processes is divided between them.
    pub memory: u64,
}

impl AddAssign for Held {
    fn add_assign(&mut self, other: Self) {
        self.descriptors += other.descriptors;
        self.tcp_sockets += other.tcp_sockets;
        self.memory += other.memory;
    }
}

/// Returns the resources used by these processes. A process that has just ended uses none.
pub fn held(pids: &[u32]) -> Held {
    let sockets = tcp_sockets();
    let mut all = Held::default();
    for pid in pids {
        let links = fs::read_dir(format!("/proc/{pid}/fd")).into_iter().flatten().flatten();
        for link in links.filter_map(|entry| fs::read_link(entry.path()).ok()) {
            let inode = link.to_str().and_then(|name| name.strip_circumfix("socket:[", ']')?.parse().ok());
            let is_tcp = inode.is_some_and(|inode| sockets.contains(&inode));
            all += Held { descriptors: 1, tcp_sockets: usize::from(is_tcp), memory: 0 };
        }
        all.memory += memory(*pid).unwrap_or_default();
    }
    all
}

/// Returns a process and all its descendants.
pub fn family(pid: u32) -> Vec<u32> {
    let parents: Vec<(u32, u32)> = fs::read_dir("/proc")
        .expect("the soak test requires Linux's /proc")
        .flatten()
        .filter_map(|entry| entry.file_name().to_str()?.parse().ok())
        .filter_map(|pid| Some((pid, parent(pid)?)))
        .collect();
    let mut family = vec![pid];
    let mut next = 0;
    while let Some(of) = family.get(next).copied() {
        family.extend(parents.iter().filter(|(_, parent)| *parent == of).map(|(pid, _)| *pid));
        next += 1;
    }
    family
}

fn parent(pid: u32) -> Option<u32> {
    field(&fs::read_to_string(format!("/proc/{pid}/status")).ok()?, "PPid:")
}

fn memory(pid: u32) -> Option<u64> {
    let kibibytes: u64 = field(&fs::read_to_string(format!("/proc/{pid}/smaps_rollup")).ok()?, "Pss_Anon:")?;
    Some(kibibytes * 1_024)
}

/// Returns the number that follows `name` at the beginning of a line.
fn field<N: std::str::FromStr>(text: &str, name: &str) -> Option<N> {
    text.lines().find_map(|line| line.strip_prefix(name))?.split_whitespace().next()?.parse().ok()
}

/// Returns the inodes of all TCP sockets.
fn tcp_sockets() -> HashSet<u64> {
    const INODE: usize = 9;
    let tables = ["/proc/net/tcp", "/proc/net/tcp6"].map(|path| fs::read_to_string(path).unwrap_or_default());
    let inode = |line: &str| line.split_whitespace().nth(INODE)?.parse().ok();
    tables.iter().flat_map(|table| table.lines().skip(1).filter_map(inode)).collect()
}
