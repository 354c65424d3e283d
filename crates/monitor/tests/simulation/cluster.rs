//! A simulated Raft cluster. It knows nothing of the monitor: the truth is whether a booking succeeds.

use failover::{Duration, HealthReport, Role, Timestamp};
use monitor::{Member, PeerReport, PeerTest};

use crate::page::SECOND;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Defect {
    Killed,
    Frozen,
    /// It reaches none of its peers.
    Isolated,
    /// It receives heartbeats, but no entries.
    Stuck,
    /// It answers clients 1.2 s late.
    Late,
    /// It passes its checks, and answers everything else with 500.
    Erring,
    /// Only its peers reach it.
    Hidden,
    /// Its link to this node is cut.
    CutFrom(usize),
    /// It cannot open a connection to this node, which can open one to it.
    CannotReach(usize),
    /// Nobody can open a connection to it, but its own go out.
    Firewalled,
    /// It receives only every other entry, and so falls ever further behind.
    Trailing,
    /// It is dead, and its proxy repeats its last health check and report.
    Cached,
    /// It is dead, and its proxy asks this node instead.
    FallsBackTo(usize),
    /// It is dead, and another service at its address passes health checks.
    Impersonated,
    /// Only this gateway does not reach it.
    HiddenFrom(usize),
    /// Its machine has no network. This gateway runs there too, and so is the only one to reach it, and reaches no other node.
    UnpluggedWith(usize),
    /// This share of a class of its clients' requests, in per cent, has an effect.
    Requests(Class, Effect, u8),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Class {
    All,
    Checks,
    Reports,
    /// All but health checks.
    Calls,
    Bookings,
    /// Travellers' reads of these.
    Departures,
    Seats,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Effect {
    Refuse,
    Hang,
    /// It answers with 500.
    Fail,
    /// By so many milliseconds, which is less than clients wait.
    Delay(u64),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Request {
    Check,
    Report,
    Read,
    Booking,
    Departures,
    Seats,
}

impl Class {
    fn includes(self, request: Request) -> bool {
        match self {
            Self::All => true,
            Self::Checks => request == Request::Check,
            Self::Reports => request == Request::Report,
            Self::Calls => request != Request::Check,
            Self::Bookings => request == Request::Booking,
            Self::Departures => request == Request::Departures,
            Self::Seats => request == Request::Seats,
        }
    }
}

impl Effect {
    /// Returns when a request ends.
    pub fn took(self) -> Duration {
        Duration::from_millis(match self {
            Self::Refuse => 1,
            Self::Fail => 10,
            Self::Hang => 5_000,
            Self::Delay(ms) => ms,
        })
    }
}

/// The luck of a request that meets every fault, and of one that meets only those which hit all requests.
pub const UNLUCKY: u8 = 0;
pub const LUCKY: u8 = 99;

#[derive(Clone, Debug)]
pub struct Cluster {
    pub defects: Vec<(usize, Defect)>,
    /// Its nodes report only that they are up.
    pub is_terse: bool,
    /// Nobody writes to its log.
    pub is_idle: bool,
    /// The nodes that pass bookings on to the leader. Other followers answer them with 503.
    pub forwarders: Vec<usize>,
    /// Its reports say which these are.
    pub tells_forwarding: bool,
    /// Its health checks name the node that has answered.
    pub tells_ids: bool,
    /// What the reports say about further members, which the page does not list.
    pub unlisted: Vec<Member>,
    leader: usize,
    /// For each node: the term and the leader that it has last heard of, and the length of its log.
    heard: Vec<(u64, usize)>,
    logs: Vec<u64>,
    uptimes: Vec<Duration>,
}

impl Cluster {
    pub fn new(size: usize) -> Self {
        Self {
            defects: Vec::new(),
            is_terse: false,
            is_idle: false,
            forwarders: (0..size).collect(),
            tells_forwarding: true,
            tells_ids: false,
            unlisted: Vec::new(),
            leader: 0,
            heard: vec![(1, 0); size],
            logs: vec![0; size],
            uptimes: vec![Duration::from_secs(3_600); size],
        }
    }

    pub fn nodes(&self) -> std::ops::Range<usize> {
        0..self.logs.len()
    }

    pub fn has(&self, node: usize, defect: Defect) -> bool {
        self.defects.contains(&(node, defect))
    }

    /// Returns the node on the machine of a gateway, if that has no network.
    pub fn unplugged_with(&self, gateway: usize) -> Option<usize> {
        self.nodes().find(|node| self.has(*node, Defect::UnpluggedWith(gateway)))
    }

    /// Returns the leader, if it has a majority.
    pub fn leader(&self) -> Option<usize> {
        self.can_lead(self.leader).then_some(self.leader)
    }

    pub fn elect(&mut self, next: usize) {
        self.heard[next] = (self.heard[self.leader].0 + 1, next);
        self.logs[next] = self.logs[self.leader];
        self.leader = next;
    }

    /// Lets the leader hand over to a follower that can take its place.
    pub fn hand_over_to(&mut self, next: usize) {
        let is_ready = |leader: usize| leader != next && self.acknowledges(leader, next) && self.can_lead(next);
        if self.leader().is_some_and(is_ready) {
            self.elect(next);
        }
    }

    /// Lets a second pass: elects a leader if necessary, and replicates one entry.
    pub fn advance(&mut self) {
        for node in self.nodes() {
            self.uptimes[node] =
                if self.has(node, Defect::Killed) { Duration::ZERO } else { self.uptimes[node] + SECOND };
        }

        // A follower behind a firewall looks dead, so nobody can know that it might win.
        let candidates = self.nodes().filter(|node| self.can_lead(*node));
        if self.leader().is_none()
            && let Some(next) = candidates.min_by_key(|node| self.has(*node, Defect::Firewalled))
        {
            self.elect(next);
        }

        // No write gets to a leader behind a firewall.
        let commits = !self.is_idle && self.leader().is_some_and(|leader| !self.has(leader, Defect::Firewalled));
        self.logs[self.leader] += u64::from(commits);
        for node in self.nodes() {
            if !self.links(self.leader, node) {
                continue;
            }

            self.heard[node] = self.heard[self.leader];
            if self.acknowledges(self.leader, node) {
                self.logs[node] = self.logs[self.leader];
            } else if commits && self.has(node, Defect::Trailing) {
                self.logs[node] += self.logs[self.leader] % 2;
            }
        }
    }

    /// Returns what becomes of a request through a `gateway`; clients use the first one. The lower its `luck`, the more
    /// faults it meets.
    pub fn answer(&self, address: usize, request: Request, gateway: usize, luck: u8) -> Effect {
        let node = self.behind(address);
        let gets_to_leader = self.links(node, self.leader) && !self.sends_on(node);
        let can_commit = self.can_lead(self.leader) && self.links(self.leader, node) && gets_to_leader;
        match self.effect_of_defects(address, request, gateway, luck) {
            Effect::Delay(_) if request == Request::Booking && !can_commit => Effect::Fail,
            effect => effect,
        }
    }

    /// Returns whether a booking gets as far as a node that answers it by naming the leader.
    pub fn names_leader(&self, node: usize, gateway: usize, luck: u8) -> bool {
        self.sends_on(node) && matches!(self.effect_of_defects(node, Request::Booking, gateway, luck), Effect::Delay(_))
    }

    fn effect_of_defects(&self, node: usize, request: Request, gateway: usize, luck: u8) -> Effect {
        if self.unplugged_with(gateway).is_some_and(|local| local != node) {
            return Effect::Hang;
        }

        let effects = self.defects.iter().filter(|(of, _)| *of == node).filter_map(|(_, defect)| match *defect {
            Defect::Killed | Defect::Hidden | Defect::Firewalled => Some(Effect::Refuse),
            Defect::HiddenFrom(blind) if blind == gateway => Some(Effect::Refuse),
            Defect::UnpluggedWith(local) if local != gateway => Some(Effect::Hang),
            Defect::Frozen => Some(Effect::Hang),
            Defect::Late => Some(Effect::Delay(1_200)),
            Defect::Erring if request != Request::Check => Some(Effect::Fail),
            Defect::Impersonated if matches!(request, Request::Read | Request::Booking) => Some(Effect::Fail),
            Defect::Requests(class, effect, share) if class.includes(request) && luck < share => Some(effect),
            _ => None,
        });
        let gravity = |effect: &Effect| match *effect {
            Effect::Refuse => u64::MAX,
            Effect::Hang => u64::MAX - 1,
            Effect::Fail => u64::MAX - 2,
            Effect::Delay(ms) => ms,
        };
        effects.max_by_key(gravity).unwrap_or(Effect::Delay(10))
    }

    fn sends_on(&self, node: usize) -> bool {
        node != self.leader && !self.forwarders.contains(&node)
    }

    /// Returns whether a client with this `luck` could book in the next second, if these nodes were stopped.
    pub fn books(&self, luck: u8, stopped: impl IntoIterator<Item = usize>) -> bool {
        let mut rest = self.without(stopped);
        rest.advance();
        rest.nodes().any(|node| matches!(rest.answer(node, Request::Booking, 0, luck), Effect::Delay(_)))
    }

    /// Returns whether a client could book without these nodes, whichever of the others won an election that this causes.
    pub fn books_whoever_is_elected(&self, stopped: impl IntoIterator<Item = usize>) -> bool {
        let rest = self.without(stopped);
        let books_under = |winner: usize| {
            let mut elected = rest.clone();
            elected.elect(winner);
            elected.books(LUCKY, [])
        };
        let may_win = |node: &usize| rest.can_lead(*node) && !rest.has(*node, Defect::Firewalled);
        let mut candidates = rest.nodes().filter(|node| rest.leader().is_none() && may_win(node));
        rest.books(LUCKY, []) && candidates.all(books_under)
    }

    /// Returns whether there would be a leader without these nodes, whichever follower had been the only one to get the last entry.
    /// That one votes for no other.
    pub fn elects_whoever_is_ahead(&self, stopped: impl IntoIterator<Item = usize>) -> bool {
        let rest = self.without(stopped);
        let wins = |candidate: usize, ahead: usize| {
            let votes = rest.nodes().filter(|peer| rest.acknowledges(candidate, *peer));
            let votes = votes.filter(|peer| *peer != ahead || candidate == ahead);
            rest.keeps_up(candidate) && 2 * votes.count() > rest.logs.len()
        };

        let mut followers = self.nodes().filter(|node| self.acknowledges(self.leader, *node));
        rest.leader().is_some() || followers.all(|ahead| rest.nodes().any(|candidate| wins(candidate, ahead)))
    }

    fn without(&self, stopped: impl IntoIterator<Item = usize>) -> Self {
        let mut rest = self.clone();
        rest.defects.extend(stopped.into_iter().map(|node| (node, Defect::Killed)));
        rest
    }

    /// Returns whether what answers at the address of a node says only that it is up.
    pub fn is_terse_at(&self, node: usize) -> bool {
        self.is_terse || self.has(node, Defect::Impersonated)
    }

    pub fn health(&self, node: usize) -> HealthReport {
        if self.is_terse_at(node) {
            return HealthReport::default();
        }
        let node = self.behind(node);
        let (term, leader) = self.heard[node];
        HealthReport {
            role: Some(if leader == node { Role::Leader } else { Role::Follower }),
            node_id: self.tells_ids.then(|| node.to_string().into()),
            term: Some(term),
            commit_index: Some(self.logs[node]),
            quorum: Some(self.claims_quorum(node)),
            ..HealthReport::default()
        }
    }

    pub fn report(&self, node: usize, at: Timestamp) -> PeerReport {
        let node = self.behind(node);
        let (term, leader) = self.heard[node];
        let test = |peer| PeerTest {
            peer,
            passed: Some(self.has(node, Defect::Cached) || self.links(node, peer)),
            is_own: true,
            at,
        };

        // Behind a proxy, a member is known only by the id that its address gives.
        let peers = self.nodes().filter(|peer| *peer != node);
        let (known, hidden): (Vec<_>, Vec<_>) = peers.partition(|peer| self.behind(*peer) == *peer);
        let hidden = hidden.iter().map(|peer| Member { id: peer.to_string(), is_up: Some(false) });
        PeerReport {
            author: Some(node),
            term: Some(term),
            leader: Some(leader),
            quorum: Some(self.claims_quorum(node)),
            uptime: Some(self.uptimes[node]),
            forwards_writes: self.tells_forwarding.then(|| self.forwarders.contains(&node)),
            size: self.logs.len() + self.unlisted.len(),
            strangers: self.unlisted.iter().cloned().chain(hidden).collect(),
            tests: known.into_iter().map(test).collect(),
            ..PeerReport::default()
        }
    }

    /// Returns the node that answers at an address.
    fn behind(&self, address: usize) -> usize {
        let fallback = self.defects.iter().find_map(|defect| match *defect {
            (node, Defect::FallsBackTo(other)) if node == address => Some(other),
            _ => None,
        });
        fallback.unwrap_or(address)
    }

    /// As with the reference nodes, a follower knows only whether it hears its leader.
    fn claims_quorum(&self, node: usize) -> bool {
        if self.has(node, Defect::Cached) {
            return true;
        }
        if node == self.leader { self.can_lead(node) } else { self.links(self.leader, node) }
    }

    /// Returns whether one node can open a connection to another.
    fn links(&self, from: usize, to: usize) -> bool {
        !self.defects.iter().filter(|(node, _)| [from, to].contains(node)).any(|&(node, defect)| match defect {
            Defect::Killed | Defect::Frozen | Defect::Cached | Defect::Impersonated | Defect::FallsBackTo(_) => true,
            _ if from == to => false,
            Defect::Isolated | Defect::UnpluggedWith(_) => true,
            Defect::CutFrom(peer) => [from, to].contains(&peer),
            Defect::CannotReach(peer) => node == from && peer == to,
            Defect::Firewalled => node == to,
            _ => false,
        })
    }

    fn keeps_up(&self, node: usize) -> bool {
        !self.has(node, Defect::Stuck) && !self.has(node, Defect::Trailing)
    }

    fn acknowledges(&self, leader: usize, node: usize) -> bool {
        self.links(leader, node) && self.keeps_up(node)
    }

    fn can_lead(&self, node: usize) -> bool {
        let acknowledgements = self.nodes().filter(|peer| self.acknowledges(node, *peer)).count();
        self.keeps_up(node) && 2 * acknowledgements > self.logs.len()
    }
}
