//! Replays the path of the last message that a node sent to all others, hop by hop on the hypercube.

use gloo_timers::future::sleep;
use leptos::prelude::*;
use leptos::task::spawn_local;

use super::geometry::Cube;
use crate::api_service::failover::Duration;
use crate::i18n::cluster::cluster;
use crate::i18n::status::status;
use crate::operator::words::names;
use crate::words::node_name;

/// The time between two hops, long enough to follow them.
const HOP: Duration = Duration::from_millis(900);

/// A message sent to all nodes. Nodes are identified by their numbers in the cube.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Message {
    /// The pairs of sender and receiver at each hop.
    hops: Vec<Vec<(usize, usize)>>,
}

impl Message {
    /// Creates a message from the (sender, receiver) pairs in `tree`; `None` if it was not sent to any node or is not a
    /// tree.
    pub(super) fn of(tree: &[(usize, usize)]) -> Option<Self> {
        let has_it_from = |node: usize| tree.iter().any(|(_, to)| *to == node);
        let origin = tree.iter().map(|(from, _)| *from).find(|from| !has_it_from(*from))?;
        let (mut hops, mut have_it) = (Vec::new(), vec![origin]);
        loop {
            let next: Vec<(usize, usize)> = tree.iter().copied().filter(|(from, _)| have_it.contains(from)).collect();
            if next.is_empty() {
                return Some(Self { hops });
            }
            have_it = next.iter().map(|(_, to)| *to).collect();
            hops.push(next);
            // A tree has fewer hops than edges, so this one contains a cycle.
            if hops.len() > tree.len() {
                return None;
            }
        }
    }

    fn origin(&self) -> Option<usize> {
        self.hops.first()?.first().map(|(from, _)| *from)
    }

    /// Describes the senders and receivers at each hop. `listed` contains the indexes of the nodes in the list.
    fn described(&self, listed: &[usize]) -> String {
        let name = |number: usize| listed.get(number).copied().unwrap_or(number);
        let hop = |hop: &Vec<(usize, usize)>| {
            let mut parts: Vec<(usize, Vec<usize>)> = Vec::new();
            for (from, to) in hop {
                match parts.iter_mut().find(|(sender, _)| sender == from) {
                    Some((_, receivers)) => receivers.push(name(*to)),
                    None => parts.push((*from, vec![name(*to)])),
                }
            }
            let steps = parts.iter().map(|(from, to)| format!("{} → {}", node_name(name(*from)), names(to)));
            steps.collect::<Vec<_>>().join(", ")
        };
        let messages = self.hops.iter().map(Vec::len).sum::<usize>();
        let way = self.hops.iter().map(hop).collect::<Vec<_>>().join(status().separator);
        cluster().message_way.of(messages).fill([&messages.to_string(), &self.hops.len().to_string(), &way])
    }
}

/// A handle to the replay. It is `Copy`.
#[derive(Clone, Copy)]
pub(super) struct Replay {
    /// A copy of the message made when the replay began, and the number of its hops that are displayed.
    shown: RwSignal<Option<(Message, usize)>>,
}

impl Replay {
    pub(super) fn new() -> Self {
        Self { shown: RwSignal::new(None) }
    }

    /// Returns whether a message is displayed instead of the tests.
    pub(super) fn is_on(self) -> bool {
        self.shown.with(Option::is_some)
    }

    fn begin(self, message: Message) {
        let hops = message.hops.len();
        self.shown.set(Some((message.clone(), 1)));
        spawn_local(async move {
            for hop in 2..=hops {
                sleep(HOP).await;
                // The page may have been closed, or the replay stopped or restarted.
                let goes_on = self.shown.try_with_untracked(|shown| *shown == Some((message.clone(), hop - 1)));
                if goes_on != Some(true) {
                    return;
                }
                self.shown.set(Some((message.clone(), hop)));
            }
        });
    }

    /// Renders the arrows of the hops displayed so far.
    pub(super) fn arrows(self, cube: Cube) -> impl IntoView {
        move || {
            let edges = self.shown.with(|shown| match shown {
                Some((message, hops)) => message.hops.iter().take(*hops).flatten().copied().collect(),
                None => Vec::new(),
            });
            let arrow = |(from, to): (usize, usize)| {
                let (shaft, head) = cube.arrow(from, to);
                view! {
                    <g data-testid="message-edge">
                        <path class="test-shaft" d=shaft />
                        <path class="test-head" d=head />
                    </g>
                }
            };
            edges.into_iter().map(arrow).collect_view()
        }
    }
}

/// Renders the button that replays the last `message`, and a description of its path. `listed` contains the indexes of
/// the nodes in the list, by their numbers in the cube.
pub(super) fn replay_view(
    replay: Replay,
    message: Signal<Option<Message>>,
    listed: Signal<Vec<usize>>,
) -> impl IntoView {
    let words = move || {
        let text = cluster();
        if replay.is_on() {
            return text.replay_end.to_owned();
        }
        let origin = message.with(|message| message.as_ref().and_then(Message::origin));
        let listed = origin.and_then(|origin| listed.with(|listed| listed.get(origin).copied()));
        listed.map_or_else(String::new, |origin| text.replay.fill([&node_name(origin)]))
    };
    let way = move || {
        replay.shown.with(|shown| {
            let (message, _) = shown.as_ref()?;
            Some(listed.with(|listed| message.described(listed)))
        })
    };
    let press = move |_| match message.get_untracked().filter(|_| !untrack(|| replay.is_on())) {
        Some(message) => replay.begin(message),
        None => replay.shown.set(None),
    };
    view! {
        <div class="cube-replay" hidden=move || !replay.is_on() && message.with(Option::is_none)>
            <button type="button" class="btn btn-small" data-testid="replay" on:click=press>
                {words}
            </button>
            <span data-testid="message-way">{way}</span>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};

    #[test]
    fn a_message_is_replayed_hop_by_hop_from_whoever_sent_it() {
        let tree = [(0, 1), (0, 2), (0, 4), (2, 3), (4, 5), (4, 6), (6, 7)];
        let message = Message::of(&tree).unwrap_or_default();
        assert_eq!(message.hops, [&tree[..3], &tree[3..6], &tree[6..]]);
        let listed: Vec<usize> = (0..8).collect();
        let way = speaking(Lang::En, || message.described(&listed)).replace('\u{a0}', " ");
        assert_eq!(
            way,
            "7 messages (hops: 3): node 0 → nodes 1, 2 and 4; node 2 → node 3, node 4 → nodes 5 and 6; node 6 → node 7"
        );
    }

    #[test]
    fn what_is_no_tree_is_not_replayed() {
        assert_eq!(Message::of(&[]), None);
        assert_eq!(Message::of(&[(0, 1), (1, 0)]), None, "it has no origin");
        assert_eq!(Message::of(&[(0, 1), (1, 2), (2, 1)]), None, "it contains a cycle");
    }

    #[test]
    fn the_way_of_a_message_names_the_nodes_by_their_places_in_the_list() {
        let message = Message::of(&[(0, 2), (1, 0)]).unwrap_or_default();
        let way = speaking(Lang::En, || message.described(&[5, 6, 7])).replace('\u{a0}', " ");
        assert_eq!(way, "2 messages (hops: 2): node 6 → node 5; node 5 → node 7");
        assert_eq!(message.origin(), Some(1));
    }
}
