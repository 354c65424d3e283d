//! The diagnosis of one node as a pure state machine: the results of tests go in, the nodes to test come out. It
//! sends nothing, never waits and reads no clock.
//!
//! The state of a node is represented by a counter: −1 while nothing is known (the node is treated as correct), even
//! while it is considered correct, odd while it is considered faulty. Each change increments it, so the larger of two
//! counters is the more recent one.

use super::clusters::{dimension, tester};
use crate::wire::PeerState;

#[derive(Clone, Copy, Debug)]
struct Known {
    counter: i64,
    /// The number of consecutive failed tests by this node.
    misses: u32,
}

impl Known {
    const NOTHING: Self = Self { counter: -1, misses: 0 };

    fn correct(self) -> bool {
        self.counter >= 0 && self.counter % 2 == 0
    }
}

#[derive(Clone, Debug)]
pub struct Machine {
    me: usize,
    /// The number of consecutive failed tests after which a node is considered faulty. Before that it is suspect.
    faulty_after: u32,
    nodes: Vec<Known>,
}

impl Machine {
    /// Creates the state of node `me` of `count`, without any information about the others. `own` is its own counter,
    /// which survives restarts; otherwise its information would appear outdated.
    pub fn new(me: usize, count: usize, faulty_after: u32, own: i64) -> Self {
        let known = |node| Known { counter: if node == me { own } else { -1 }, misses: 0 };
        Self { me, faulty_after, nodes: (0..count).map(known).collect() }
    }

    fn known(&self, node: usize) -> Known {
        self.nodes.get(node).copied().unwrap_or(Known::NOTHING)
    }

    /// Returns the counter of each node.
    pub fn counters(&self) -> Vec<i64> {
        self.nodes.iter().map(|known| known.counter).collect()
    }

    /// Returns the nodes that this node tests at present: those in whose cluster it is the first node that it
    /// considers correct.
    pub fn tests(&self) -> Vec<usize> {
        (0..self.nodes.len()).filter(|node| *node != self.me && self.tester(*node) == Some(self.me)).collect()
    }

    /// Returns the tester of `node` on this side, as far as this node knows. It may be this node itself.
    pub fn tester(&self, node: usize) -> Option<usize> {
        tester(self.me, node, self.nodes.len(), |other| other == self.me || self.known(other).correct())
    }

    /// Returns this node's assessment of `node`.
    pub fn state(&self, node: usize) -> PeerState {
        let known = self.known(node);
        match known.counter {
            _ if known.misses >= self.faulty_after => PeerState::Faulty,
            _ if known.misses > 0 => PeerState::Suspect,
            -1 => PeerState::Unknown,
            counter if counter % 2 == 0 => PeerState::Correct,
            _ => PeerState::Faulty,
        }
    }

    /// Records a failed test of `node`.
    pub fn missed(&mut self, node: usize) {
        let Some(known) = self.nodes.get_mut(node) else { return };
        known.misses = known.misses.saturating_add(1);
        // Advances from −1 or an even counter to the next odd one, which remains until another node contradicts it.
        if known.misses >= self.faulty_after && (known.counter < 0 || known.correct()) {
            known.counter = if known.counter < 0 { 1 } else { known.counter + 1 };
        }
    }

    /// Records a successful test of `node`, and the counters that it returned.
    pub fn passed(&mut self, node: usize, reported: &[i64]) {
        if let Some(known) = self.nodes.get_mut(node) {
            known.misses = 0;
            if known.counter < 0 || known.counter % 2 != 0 {
                known.counter += 1;
            }
        }
        for (other, &counter) in reported.iter().enumerate() {
            self.hear(other, counter);
        }
    }

    fn hear(&mut self, node: usize, counter: i64) {
        let disputed = self.known(node).misses >= self.faulty_after && self.others_test(node);
        let me = self.me;
        let Some(known) = self.nodes.get_mut(node).filter(|known| counter > known.counter) else { return };
        if node == me {
            // If another node considers this node faulty, or knows it from before a restart, this node responds with
            // the next even number. Otherwise its own information would appear outdated.
            known.counter = counter + counter % 2;
        } else if !disputed || counter % 2 != 0 {
            known.counter = counter;
        }
    }

    /// Returns whether nodes on other sides test `node` too. In that case a node that this one cannot reach may still
    /// be correct, and failed tests affect only this node's own assessment.
    fn others_test(&self, node: usize) -> bool {
        let own = dimension(self.me, node);
        let sides = usize::BITS - self.nodes.len().saturating_sub(1).leading_zeros();
        (1..=sides).filter(|side| *side != own).any(|side| {
            let there = super::clusters::cluster(node, side);
            there.into_iter().any(|other| self.known(other).correct())
        })
    }

    /// Discards failed tests of nodes that are now tested by others.
    pub fn forget_misses(&mut self) {
        let tests = self.tests();
        for (node, known) in self.nodes.iter_mut().enumerate() {
            if !tests.contains(&node) {
                known.misses = 0;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Simulated nodes whose tests take no time. All tests of an interval see the knowledge from its beginning.
    struct World {
        machines: Vec<Machine>,
        alive: Vec<bool>,
        /// The first node cannot reach the second one.
        cut: Option<(usize, usize)>,
    }

    impl World {
        /// Creates a state in which every node knows the faulty ones.
        fn settled(count: usize, faulty_after: u32, faulty: impl Fn(usize) -> bool) -> Self {
            let mut machines: Vec<_> = (0..count).map(|me| Machine::new(me, count, faulty_after, 0)).collect();
            for machine in &mut machines {
                (0..count).for_each(|node| machine.hear(node, i64::from(faulty(node))));
            }
            Self { machines, alive: (0..count).map(|node| !faulty(node)).collect(), cut: None }
        }

        fn living(&self) -> Vec<usize> {
            (0..self.alive.len()).filter(|node| self.alive[*node]).collect()
        }

        fn tests(&self) -> usize {
            self.living().into_iter().map(|node| self.machines[node].tests().len()).sum()
        }

        fn toggle(&mut self, node: usize) {
            self.alive[node] = !self.alive[node];
            self.machines[node] = Machine::new(node, self.alive.len(), 1, 0);
        }

        fn interval(&mut self) {
            let reported: Vec<_> = self.machines.iter().map(Machine::counters).collect();
            for node in self.living() {
                let mut done = Vec::new();
                // The nodes to test are determined anew after each change.
                while let Some(next) = self.machines[node].tests().into_iter().find(|next| !done.contains(next)) {
                    done.push(next);
                    if self.alive[next] && self.cut != Some((node, next)) {
                        self.machines[node].passed(next, &reported[next]);
                    } else {
                        self.machines[node].missed(next);
                    }
                }
            }
        }

        fn all_know(&self) -> bool {
            self.living().into_iter().all(|node| {
                let right = |other: usize| match self.machines[node].state(other) {
                    PeerState::Correct => self.alive[other] && self.cut != Some((node, other)),
                    PeerState::Faulty => !self.alive[other] || self.cut == Some((node, other)),
                    PeerState::Suspect | PeerState::Unknown => false,
                };
                (0..self.alive.len()).filter(|other| *other != node).all(right)
            })
        }

        /// Returns the number of intervals until all nodes know the present state, and only the node behind a cut
        /// considers the other one faulty.
        fn intervals_until_all_know(&mut self) -> usize {
            for intervals in 0..32 {
                if self.all_know() {
                    return intervals;
                }
                self.interval();
            }
            panic!("the change was not detected");
        }
    }

    /// Returns the largest number of intervals until every node knows about a change, over all changes in all of the
    /// given fault sets.
    fn worst(count: usize, fault_sets: impl Iterator<Item = u32>) -> usize {
        let mut worst = 0;
        for faulty in fault_sets {
            for changed in 0..count {
                let mut world = World::settled(count, 1, |node| faulty >> node & 1 == 1);
                assert!(world.all_know() && world.tests() <= count * dimension(0, count - 1) as usize);
                world.toggle(changed);
                worst = worst.max(world.intervals_until_all_know());
            }
        }
        worst
    }

    #[test]
    fn every_change_is_known_to_all_within_the_logarithm_of_their_number_whoever_else_is_faulty() {
        assert_eq!(worst(2, 0..4), 1);
        assert_eq!(worst(4, 0..16), 2);
        assert_eq!(worst(8, 0..256), 3);
        assert_eq!(worst(16, (0..16).map(|node| 1 << node).chain([0])), 4);
    }

    #[test]
    fn tests_an_interval_are_those_of_the_paper() {
        let all_correct = [(2, 2), (3, 5), (4, 8), (5, 13), (6, 16), (7, 20), (8, 24), (16, 64)];
        for (count, tests) in all_correct {
            assert_eq!(World::settled(count, 1, |_| false).tests(), tests, "{count} nodes");
        }
        let by_faulty = [(24, 24), (23, 23), (20, 22), (19, 21), (12, 20), (11, 17), (8, 14), (7, 7)];
        for (faulty, expected) in by_faulty.into_iter().enumerate() {
            let sets = (0_u32..256).filter(|set| set.count_ones() as usize == faulty);
            let tests: Vec<_> = sets.map(|set| World::settled(8, 1, |node| set >> node & 1 == 1).tests()).collect();
            assert_eq!((*tests.iter().min().unwrap(), *tests.iter().max().unwrap()), expected, "{faulty} faulty");
        }
    }

    /// One node is killed and another one is stopped; both return; then one node cannot reach another.
    #[test]
    fn clusters_of_many_nodes_keep_to_the_figures_like_one_of_three_real_nodes() {
        const MISSES: u32 = 3;
        for (count, killed, stopped, all_correct, with_faulty, cut) in
            [(5, 3, 4, 13, 8, (1, 0)), (8, 5, 2, 24, 22, (0, 4)), (16, 13, 6, 64, 62, (3, 11))]
        {
            let rounds = dimension(0, count - 1) as usize;
            let mut world = World::settled(count, MISSES, |_| false);
            assert_eq!(world.tests(), all_correct, "{count} nodes");

            (world.alive[killed], world.alive[stopped]) = (false, false);
            let known = world.intervals_until_all_know();
            assert!(known <= MISSES as usize + rounds, "{count} nodes: {known} intervals until all know");
            assert_eq!(world.tests(), with_faulty, "{count} nodes without {killed} and {stopped}");

            // A restarted node has a newer counter than before, and knows nothing about the others.
            world.machines[killed] = Machine::new(killed, count, MISSES, 2);
            (world.alive[killed], world.alive[stopped]) = (true, true);
            let back = world.intervals_until_all_know();
            assert!(back <= 1 + rounds, "{count} nodes: back after {back} intervals");

            world.cut = Some(cut);
            let named = world.intervals_until_all_know();
            assert!(named <= MISSES as usize + rounds, "{count} nodes: cut reported after {named} intervals");
            world.cut = None;
            let healed = world.intervals_until_all_know();
            assert!(healed <= 1 + rounds, "{count} nodes: healed after {healed} intervals");
        }
    }

    #[test]
    fn one_miss_makes_suspect_three_make_faulty_and_one_answer_makes_correct() {
        let mut machine = Machine::new(0, 2, 3, 0);
        assert_eq!(machine.state(1), PeerState::Unknown);
        machine.passed(1, &[]);
        for expected in [PeerState::Suspect, PeerState::Suspect, PeerState::Faulty, PeerState::Faulty] {
            machine.missed(1);
            assert_eq!(machine.state(1), expected);
        }
        assert_eq!(machine.counters(), [0, 1], "the counter increases once");
        machine.passed(1, &[]);
        assert_eq!((machine.state(1), machine.counters()), (PeerState::Correct, vec![0, 2]));
    }

    #[test]
    fn a_node_that_was_started_again_takes_its_counter_from_what_others_say_of_it() {
        let mut machine = Machine::new(1, 2, 3, 0);
        machine.passed(0, &[0, 7]);
        assert_eq!(machine.counters(), [0, 8]);
        machine.passed(0, &[0, 8]);
        assert_eq!(machine.counters(), [0, 8]);
    }

    #[test]
    fn what_a_node_cannot_reach_is_faulty_to_it_whatever_others_who_reach_it_say() {
        let mut machine = Machine::new(0, 4, 3, 0);
        (0..4).for_each(|node| machine.hear(node, 0));
        (0..3).for_each(|_| machine.missed(1));
        machine.passed(2, &[0, 2, 0, 0]);
        assert_eq!((machine.state(1), machine.counters()[1]), (PeerState::Faulty, 1));
        machine.passed(1, &[0, 2, 0, 0]);
        assert_eq!((machine.state(1), machine.counters()[1]), (PeerState::Correct, 2));
    }
}
