//! Finds the private port of a peer: at the address that was configured, or at the one that Raft's membership names.

use openraft::{BasicNode, Membership};
use reqwest::Url;
use tokio::time::sleep;

use super::private_port::{PORT_PATH, PrivatePort};
use super::{Addresses, Ask, Link, PORT_AGAIN, PORT_LIMIT, PeerError, Peers};
use crate::membership::{DISK_PATH, DiskReport, Listing, Member};
use crate::store::NodeId;

/// An address at which a peer may be.
enum Candidate<'a> {
    Private(&'a str),
    /// The peer has to be asked for its private port there.
    Public(&'a str),
}

impl Addresses {
    /// Adds the `members` that the configuration lacks. Raft counts them for its majority, so this node has to reach and report them.
    pub(crate) fn add_members_left_out(&mut self, members: &Membership<NodeId, BasicNode>) {
        for (id, entry) in members.nodes() {
            self.public.entry(*id).or_insert_with(|| {
                let url = Member::of(entry).map_or_else(|| entry.addr.clone(), |member| member.url);
                tracing::warn!("node {id} stays a member, although --peers leaves it out: put {id}={url} back");
                url
            });
        }
    }
}

impl Peers {
    /// Keeps the address of `peer`'s private port up to date, forever.
    pub async fn keep_known(&self, peer: NodeId) {
        let Some(link) = self.links.get(&peer) else { return };
        let mut moved = link.moved.subscribe();
        loop {
            let member = moved.borrow_and_update().clone();
            link.private.send_replace(link.fixed_private());

            tokio::select! {
                _ = moved.changed() => {}
                () = self.look_up_when_lost(peer, link, member.as_ref()) => return,
            }
        }
    }

    /// Asks a peer for the base URL of its private port.
    ///
    /// # Errors
    /// Returns an error when the peer does not answer or cannot prove the secret.
    pub async fn find(&self, peer: NodeId) -> Result<String, PeerError> {
        let link = self.links.get(&peer).ok_or_else(|| PeerError::NotReached(format!("there is no node {peer}")))?;
        self.find_at(peer, &link.public).await
    }

    /// Takes over the addresses in `members`, unless later ones are known.
    pub(crate) fn learn(&self, members: &Listing) {
        self.learned_at.send_if_modified(|learned_at| {
            if members.log_id() <= learned_at {
                return false;
            }

            *learned_at = *members.log_id();
            for (id, entry) in members.nodes() {
                if let Some(link) = self.links.get(id) {
                    link.set_member(Member::of(entry));
                }
            }
            true
        });
    }

    /// Returns the address for clients of a node that is not where it was configured.
    pub(crate) fn moved_public_url(&self, node: NodeId) -> Option<String> {
        self.links.get(&node)?.moved.borrow().as_ref().map(|member| member.public_url.clone())
    }

    async fn look_up_when_lost(&self, peer: NodeId, link: &Link, moved: Option<&Member>) {
        let mut private = link.private.subscribe();
        while private.wait_for(Option::is_none).await.is_ok() {
            let found = match moved {
                Some(member) => self.find_moved(peer, link, member).await,
                None => self.find(peer).await,
            };
            match found {
                Ok(url) => drop(link.private.send_replace(Some(url))),
                Err(error) => {
                    tracing::debug!(%error, peer, "a peer did not report its private port");
                    sleep(PORT_AGAIN).await;
                }
            }
        }
    }

    /// Either the membership or the configuration may be out of date, so both are tried. A configured private address
    /// comes first, because it may be a tunnel that now leads to the new machine.
    async fn find_moved(&self, peer: NodeId, link: &Link, member: &Member) -> Result<String, PeerError> {
        let listed = member.private_url.as_deref().map_or(Candidate::Public(&member.url), Candidate::Private);
        let candidates = match &link.configured_private {
            Some(configured) => [Candidate::Private(configured), listed],
            None => [listed, Candidate::Public(&link.public)],
        };

        for candidate in candidates {
            if let Some(url) = self.try_candidate(peer, candidate, member).await {
                return Ok(url);
            }
        }

        Err(PeerError::NotReached(format!("it is neither at {} nor at {}", member.url, link.public)))
    }

    /// Returns the private address if `member` answers there, and not the node that it has replaced.
    async fn try_candidate(&self, peer: NodeId, candidate: Candidate<'_>, member: &Member) -> Option<String> {
        let url = match candidate {
            Candidate::Private(url) => url.to_owned(),
            Candidate::Public(url) => self.find_at(peer, url).await.ok()?,
        };

        let answer = self.ask_at(peer, &url, Ask::get(DISK_PATH), PORT_LIMIT).await.ok()?;
        // An earlier build has no report, and counts as a founder.
        let disk = answer.json::<DiskReport>().ok().and_then(|report| report.identity.listed_as());
        (disk == member.disk).then_some(url)
    }

    async fn find_at(&self, peer: NodeId, public: &str) -> Result<String, PeerError> {
        let answer = self.ask_at(peer, public, Ask::get(PORT_PATH), PORT_LIMIT).await?;
        let PrivatePort { port } = answer.json()?;

        let mut url = Url::parse(public).map_err(|error| PeerError::NotReached(error.to_string()))?;
        if url.set_port(Some(port)).is_err() {
            return Err(PeerError::NotReached(format!("{public} cannot have a port")));
        }
        Ok(url.as_str().trim_end_matches('/').to_owned())
    }
}

impl Link {
    /// Returns the private address if it is configured and still holds, so that the peer need not be asked for it.
    pub(super) fn fixed_private(&self) -> Option<String> {
        self.configured_private.clone().filter(|_| self.moved.borrow().is_none())
    }

    fn set_member(&self, member: Option<Member>) {
        let moved = member.filter(|member| self.is_elsewhere(member));
        self.moved.send_if_modified(|known| {
            let has_changed = *known != moved;
            *known = moved;
            has_changed
        });
    }

    fn is_elsewhere(&self, member: &Member) -> bool {
        let has_other_private = member.private_url.is_some() && member.private_url != self.configured_private;
        member.url != self.public || has_other_private
    }
}
