//! Faults that have a course. What a fault hits, what it does and how it goes on are drawn independently, so that the stories
//! contain what nobody has thought of.

use proptest::prelude::*;

use crate::cluster::{Class, Defect, Effect};

#[derive(Clone, Debug, Default)]
pub struct Story {
    pub size: usize,
    pub gateways: usize,
    /// The nodes report only that they are up, like those of an older backend.
    pub is_terse: bool,
    /// These nodes answer a booking by naming the leader, instead of forwarding it.
    pub hinting: Vec<usize>,
    /// Travellers reach each node through a gateway of its own, as pages do. Otherwise all use the first one.
    pub is_spread: bool,
    pub seed: u64,
    pub faults: Vec<Fault>,
    /// A traveller keeps trying a taken seat, which this backend answers with 500.
    pub has_mistakes: bool,
    /// The second at which a colleague opens a second page, if one does.
    pub colleague_opens: Option<u64>,
    /// What happens to the gateways, from which second on, and how that goes on.
    pub mishap: Option<(Mishap, u64, Course)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mishap {
    /// The gateway with this number does not run.
    Dead(usize),
    /// It hears none of the others.
    Deaf(usize),
    /// All are restarted whenever it begins.
    Redeployed,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fault {
    pub node: usize,
    pub defect: Defect,
    /// The second of the story.
    pub begins: u64,
    pub course: Course,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Course {
    Lasting,
    /// It ends after so many seconds.
    Passing(u64),
    /// It is there and gone for so many seconds, again and again.
    Recurring {
        on: u64,
        off: u64,
    },
}

impl Course {
    /// Returns whether something is so in this `second` that `begins` in another.
    pub fn is_active(self, begins: u64, second: u64) -> bool {
        let Some(age) = second.checked_sub(begins) else { return false };
        match self {
            Self::Lasting => true,
            Self::Passing(lasts) => age < lasts,
            Self::Recurring { on, off } => age % (on + off) < on,
        }
    }
}

impl Story {
    /// Returns whether it has faults of different kinds or courses, of which one may hide or imitate another for a while.
    pub fn is_tangled(&self) -> bool {
        let differs = |pair: &[Fault]| Fault { node: pair[0].node, ..pair[1] } != pair[0];
        self.faults.windows(2).any(differs)
    }
}

impl Fault {
    pub fn is_active(&self, second: u64) -> bool {
        self.course.is_active(self.begins, second)
    }

    fn recurs(&self) -> bool {
        matches!(self.course, Course::Recurring { .. })
    }

    /// Returns whether its node cannot be told from a frozen or a dead one yet, by somebody who has `watched_from` this second on.
    pub fn looks_down(&self, watched_from: u64, second: u64) -> bool {
        let begins_at = |second: u64| self.is_active(second) && (second == watched_from || !self.is_active(second - 1));
        let is_misleading = matches!(
            self.defect,
            Defect::Requests(Class::All, Effect::Delay(2_000..), _)
                | Defect::Requests(Class::Checks, Effect::Refuse, _)
        );
        // A calm page asks after 10 s, the answer takes up to 5 s, and the end of a stop has to hold for 2 s.
        is_misleading && (second.saturating_sub(17).max(watched_from)..second).any(begins_at)
    }

    /// Returns whether it is there at some moments and gone at others.
    pub fn comes_and_goes(&self) -> bool {
        self.recurs() || matches!(self.defect, Defect::Requests(_, _, ..100))
    }

    /// Returns whether it takes so long to show again that an all-clear may be given in one of its pauses.
    pub fn may_seem_over(&self) -> bool {
        let is_slow_to_show = matches!(self.defect, Defect::Stuck | Defect::Requests(_, Effect::Hang, _));
        self.comes_and_goes() && (is_slow_to_show || !self.recurs())
    }

    /// Returns the nodes that may rightly be named because of it.
    pub fn ends(&self) -> Vec<usize> {
        match self.defect {
            Defect::CutFrom(peer) | Defect::CannotReach(peer) => vec![self.node, peer],
            _ => vec![self.node],
        }
    }

    /// Returns whether it keeps clients from the node, so that they cannot tell the node from the way to it.
    pub fn is_on_the_way(&self) -> bool {
        matches!(self.defect, Defect::Hidden | Defect::Firewalled | Defect::Requests(Class::All | Class::Checks, ..))
    }

    /// Returns whether it is in the network, where nothing that is done to a process helps.
    pub fn is_of_network(&self) -> bool {
        use Defect::*;
        matches!(
            self.defect,
            Isolated | Hidden | CutFrom(_) | CannotReach(_) | Firewalled | HiddenFrom(_) | UnpluggedWith(_)
        )
    }
}

pub fn stories() -> impl Strategy<Value = Story> {
    sites().prop_flat_map(|(size, gateways)| {
        let faults = prop::collection::vec(fault(size, gateways), 0..=3);
        let copies = prop::sample::select(vec![0, 0, 0, 1, size - 2, size - 1]);
        let people = (any::<bool>(), prop::option::weighted(0.25, 0..90_u64));
        (any::<u64>(), faults, copies, people).prop_map(move |(seed, mut faults, copies, people)| {
            let (has_mistakes, colleague_opens) = people;

            // A bad release or a full disk hits several nodes alike.
            if let Some(first) = faults.first().copied().filter(|first| first.ends().len() == 1) {
                faults.extend((1..=copies).map(|distance| Fault { node: (first.node + distance) % size, ..first }));
            }
            // Two that recur at one node may cover each other's pauses, and a problem that lasts a minute counts as a new one.
            for place in 1..faults.len() {
                if faults[..place].iter().any(|earlier| earlier.node == faults[place].node && earlier.recurs())
                    && faults[place].recurs()
                {
                    faults[place].course = Course::Lasting;
                }
            }

            // To a page that has never had a report, calls that are refused at once look like a backend that gives none.
            let refuses_calls =
                |fault: &Fault| matches!(fault.defect, Defect::Requests(Class::Calls, Effect::Refuse, _));
            let colleague_opens = colleague_opens.filter(|_| !faults.iter().any(refuses_calls));
            let is_spread = gateways > 1 && seed.is_multiple_of(2);
            Story {
                size,
                gateways,
                is_terse: false,
                hinting: Vec::new(),
                is_spread,
                seed,
                faults,
                has_mistakes,
                colleague_opens,
                mishap: None,
            }
        })
    })
}

/// Stories of a backend without reports. Nothing shows its links, its logs, or that a silent node votes, so its nodes are only
/// killed, frozen or slow.
pub fn terse_stories() -> impl Strategy<Value = Story> {
    stories().prop_map(|mut story| {
        for fault in &mut story.faults {
            fault.defect = match fault.defect {
                slow @ Defect::Requests(Class::All, Effect::Delay(_), 100) => slow,
                Defect::Requests(..) => Defect::Frozen,
                _ => Defect::Killed,
            };
        }
        Story { is_terse: true, ..story }
    })
}

/// Stories in which all followers, or some, do not forward bookings to the leader.
pub fn stories_with_hints() -> impl Strategy<Value = Story> {
    // A leader that refuses its checks, and is late with its report, looks unreachable.
    let looks_unreachable = |story: &Story| {
        let nodes_with = |is_it: fn(Defect) -> bool| story.faults.iter().filter(move |fault| is_it(fault.defect));
        nodes_with(|defect| matches!(defect, Defect::Requests(Class::Checks, Effect::Refuse, _))).any(|refusing| {
            nodes_with(|defect| matches!(defect, Defect::Requests(_, Effect::Delay(_), _)))
                .any(|late| late.node == refusing.node)
        })
    };
    stories().prop_filter("looks unreachable", move |story| !looks_unreachable(story)).prop_flat_map(|story| {
        let nodes = Vec::from_iter(0..story.size);
        let hinting = prop_oneof![Just(nodes.clone()), prop::sample::subsequence(nodes, 1..story.size)];
        hinting.prop_map(move |hinting| Story { hinting, ..story.clone() })
    })
}

/// Stories in which something happens to the gateways too. Travellers use all that run.
pub fn stories_with_mishaps() -> impl Strategy<Value = Story> {
    let with_gateways = stories().prop_filter("no gateway", |story| story.gateways > 0);
    let course = prop_oneof![
        Just(Course::Lasting),
        (1..90_u64).prop_map(Course::Passing),
        (2..40_u64, 2..40_u64).prop_map(|(on, off)| Course::Recurring { on, off }),
    ];
    (with_gateways, 0..3_usize, 0..3, 0..120_u64, course).prop_map(|(story, gateway, kind, begins, course)| {
        let mishap = match kind {
            _ if story.gateways == 1 => Mishap::Redeployed,
            // The truth is what a client of the first gateway meets with, so a blind one must not be all that is left.
            0 if story.gateways == 2 && story.faults.iter().any(|fault| fault.defect == Defect::HiddenFrom(1)) => {
                Mishap::Dead(1)
            }
            0 => Mishap::Dead(gateway % story.gateways),
            1 => Mishap::Deaf(gateway % story.gateways),
            _ => Mishap::Redeployed,
        };
        // A run has to last long enough to find a fault.
        let course = match course {
            Course::Recurring { on, off } if mishap == Mishap::Redeployed => Course::Recurring { on, off: off.max(10) },
            course => course,
        };
        Story { is_spread: story.gateways > 1, mishap: Some((mishap, begins, course)), ..story }
    })
}

/// Stories in which a node shares its machine with a gateway, so that this is away whenever the node is, and perhaps a little longer.
pub fn stories_with_shared_machine() -> impl Strategy<Value = Story> {
    let of_machine = |story: &Story| story.gateways > 1 && story.faults[0].recurs();
    let defect = prop::sample::select(&[Defect::Killed, Defect::Frozen][..]);
    let stories = stories_with_one_fault().prop_filter("no such machine", of_machine);
    (stories, defect, 0..4_u64).prop_map(|(story, defect, later)| {
        let fault = Fault { defect, ..story.faults[0] };
        let course = match fault.course {
            Course::Recurring { on, off } => Course::Recurring { on: on + later, off: off - later },
            course => course,
        };
        Story { faults: vec![fault], mishap: Some((Mishap::Dead(1), fault.begins, course)), ..story }
    })
}

/// Stories in which the machine of a node and a gateway keeps losing its network, perhaps too briefly for a stop at that gateway.
pub fn stories_with_unplugged_machine() -> impl Strategy<Value = Story> {
    let stories = stories_with_one_fault().prop_filter("no such machine", |story| story.gateways > 1);
    (stories, 3..20_u64, 8..25_u64).prop_map(|(story, on, off)| {
        let fault =
            Fault { defect: Defect::UnpluggedWith(1), course: Course::Recurring { on, off }, ..story.faults[0] };
        Story { faults: vec![fault], ..story }
    })
}

/// Stories in which one node or link has a fault that recurs, or that lasts and hits every request.
pub fn stories_with_one_fault() -> impl Strategy<Value = Story> {
    sites().prop_flat_map(|(size, gateways)| {
        let is_plain = |fault: &Fault| fault.recurs() || (fault.course == Course::Lasting && !fault.comes_and_goes());
        (fault(size, gateways).prop_filter("passes", is_plain), any::<u64>()).prop_map(move |(fault, seed)| Story {
            size,
            gateways,
            is_spread: gateways > 1,
            seed,
            faults: vec![fault],
            ..Story::default()
        })
    })
}

/// Draws how many nodes and how many gateways there are.
fn sites() -> impl Strategy<Value = (usize, usize)> {
    (prop::sample::select(&[3, 3, 4, 5][..]), 0..=3_usize)
}

fn fault(size: usize, gateways: usize) -> impl Strategy<Value = Fault> {
    let course = prop_oneof![
        3 => Just(Course::Lasting),
        1 => (1..40_u64).prop_map(Course::Passing),
        2 => (8..20_u64, 6..20_u64).prop_map(|(on, off)| Course::Recurring { on, off }),
    ];
    let target = (0..size, 1..size).prop_flat_map(move |(node, distance)| {
        defect((node + distance) % size, gateways).prop_map(move |defect| (node, defect))
    });
    (target, 0..40_u64, course).prop_map(move |((node, defect), begins, course)| Fault {
        node,
        defect,
        begins,
        course: observable(course, defect, gateways),
    })
}

/// Lengthens a recurring fault that would be over each time before anybody could have seen it.
fn observable(course: Course, defect: Defect, gateways: usize) -> Course {
    let Course::Recurring { on, off } = course else { return course };

    // A lag is a problem from 5 s, bookings are failing after 20 attempts, and calls hang after two timeouts. Without a gateway,
    // a calm page looks every 10 s.
    let shows_after = match defect {
        // These come and go by themselves.
        Defect::Trailing | Defect::Requests(_, _, ..100) => return Course::Lasting,
        Defect::Stuck | Defect::Requests(Class::Bookings, ..) | Defect::Requests(Class::Calls, Effect::Hang, _) => 10,
        _ => 0,
    };
    let looks_after = if gateways == 0 { 10 } else { 0 };
    Course::Recurring { on: on + shows_after + looks_after, off }
}

fn defect(peer: usize, gateways: usize) -> impl Strategy<Value = Defect> {
    use Defect::*;
    let whole = vec![Killed, Frozen, Isolated, Stuck, Trailing, Hidden, Firewalled, CutFrom(peer), CannotReach(peer)];

    // Without a gateway, nobody who watches sees a booking.
    let classes = [Class::All, Class::Checks, Class::Calls, Class::Bookings];
    let class = prop::sample::select(classes[..if gateways > 0 { 4 } else { 3 }].to_vec());
    let effect = prop_oneof![
        Just(Effect::Refuse),
        Just(Effect::Hang),
        Just(Effect::Fail),
        (600..4_500_u64).prop_map(Effect::Delay)
    ];
    let share = prop::sample::select(&[100, 100, 50][..]);

    prop_oneof![
        9 => prop::sample::select(whole),
        8 => (class, effect, share).prop_map(|(class, effect, share)| Requests(class, effect, share)),
        1 => Just(HiddenFrom(1)),
    ]
}
