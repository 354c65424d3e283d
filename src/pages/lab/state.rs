//! The state of the page: the experiment, its progress, and the time to which it should advance.
//!
//! The worker executes one command at a time, and the next one is sent only after it has answered. Commands therefore
//! do not queue up, and on a slow machine the experiment runs more slowly instead of with a delay.

use std::collections::VecDeque;

use lab::{Answer, Command, Experiment, FaultEvent, FaultKind, Frame, LONGEST_MS, Line};
use leptos::prelude::*;
use leptos_router::NavigateOptions;
use leptos_router::hooks::{use_navigate, use_url};
use leptos_use_timeout_fn::use_timeout_fn;

use super::link::{Link, WorkerMessage};
use crate::hooks::{use_visibility, value_in};
use crate::routes::AppRoute;

/// The length of one step. A step ends at the next multiple of it.
const STEP_MS: u32 = 100;
/// The longest time between two frames that the experiment catches up with.
const LONGEST_PAUSE_MS: f64 = 100.0;
/// The delay before the address is updated: browsers refuse to change it more than three times a second.
const NOTED_AFTER_MS: f64 = 350.0;
/// Maximum number of journal lines displayed, newest first.
const LINES_SHOWN: usize = 40;

/// The state of the worker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Worker {
    Starting,
    Idle,
    Busy,
    Lost,
}

/// A handle to the state of the page. It is `Copy`.
#[derive(Clone, Copy)]
pub struct Lab {
    pub experiment: RwSignal<Experiment>,
    /// The latest frame received from the worker.
    pub frame: RwSignal<Frame>,
    pub lines: RwSignal<Vec<Line>>,
    pub playing: RwSignal<bool>,
    /// The speed in percent of real time.
    pub speed: RwSignal<u32>,
    pub worker: RwSignal<Worker>,
    /// The time that the worker has reached.
    now_ms: StoredValue<u32>,
    /// The time to which the experiment should advance.
    goal_ms: StoredValue<f64>,
    /// Whether the experiment has to be restarted before anything else.
    anew: StoredValue<bool>,
    /// Faults that the user has requested and that have not been sent to the worker yet.
    wanted: StoredValue<VecDeque<(usize, FaultKind)>>,
    /// The worker, which is terminated when the page is closed.
    link: StoredValue<Option<Link>, LocalStorage>,
    visible: Signal<bool>,
    /// Updates the address with the current state, so that a link or a reload leads to the same moment.
    note_in_url: Callback<()>,
}

impl Lab {
    /// Creates the state from the page's address, and follows later changes of the address.
    pub fn new() -> Self {
        let navigate = use_navigate();
        let (experiment, playing) = (RwSignal::new(Experiment::default()), RwSignal::new(false));
        let goal_ms = StoredValue::new(0.0);
        let note = move |()| {
            let options = NavigateOptions { replace: true, scroll: false, ..NavigateOptions::default() };
            let at = goal_ms.get_value() as u32;
            let at = if playing.get_untracked() || at == 0 { String::new() } else { format!("&at={at}") };
            let query = experiment.with_untracked(Experiment::query);
            navigate(&format!("{}?{query}{at}", AppRoute::Lab.path()), options);
        };
        let note = use_timeout_fn(note, NOTED_AFTER_MS).start;
        let lab = Self {
            experiment,
            frame: RwSignal::new(Frame::default()),
            lines: RwSignal::new(Vec::new()),
            playing,
            speed: RwSignal::new(100),
            worker: RwSignal::new(Worker::Starting),
            now_ms: StoredValue::new(0),
            goal_ms,
            anew: StoredValue::new(true),
            wanted: StoredValue::new(VecDeque::new()),
            link: StoredValue::new_local(None),
            visible: use_visibility(),
            note_in_url: Callback::new(note),
        };
        let url = use_url();
        let address = Memo::new(move |_| {
            url.with(|url| {
                let value = |name: &str| value_in(url.search(), name);
                let at = value("at").and_then(|at| at.parse().ok()).unwrap_or(0_u32);
                (Experiment::read(value), at.min(LONGEST_MS))
            })
        });
        Effect::new(move |before: Option<()>| {
            let (experiment, at) = address.get();
            // Changes that the page itself made to the address have no effect.
            let is_shown = lab.experiment.with_untracked(|shown| *shown == experiment);
            if before.is_none() || !is_shown {
                lab.begin(experiment, at);
            }
        });
        lab.start_worker();
        lab
    }

    /// Starts the worker, replacing one that was lost.
    pub fn start_worker(self) {
        self.worker.set(Worker::Starting);
        self.anew.set_value(true);
        let link = Link::start(move |heard| self.hear(heard));
        if link.is_none() {
            self.worker.set(Worker::Lost);
        }
        self.link.set_value(link);
    }

    fn hear(self, heard: WorkerMessage) {
        match heard {
            WorkerMessage::Answer(Answer::Ready) => self.worker.set(Worker::Idle),
            WorkerMessage::Answer(Answer::Frame(frame)) => {
                self.worker.set(Worker::Idle);
                self.show(*frame);
            }
            WorkerMessage::Lost => {
                self.playing.set(false);
                self.worker.set(Worker::Lost);
                return;
            }
        }
        self.go_on();
    }

    fn show(self, mut frame: Frame) {
        let lines = std::mem::take(&mut frame.lines);
        if !lines.is_empty() {
            self.lines.update(|shown| {
                drop(shown.splice(0..0, lines.into_iter().rev()));
                shown.truncate(LINES_SHOWN);
            });
        }
        self.now_ms.set_value(frame.time_ms);
        // After a pause, a command in progress may still have advanced the experiment beyond the goal.
        if !self.anew.get_value() && self.goal_ms.get_value() < f64::from(frame.time_ms) {
            self.goal_ms.set_value(f64::from(frame.time_ms));
        }
        let over = frame.time_ms >= LONGEST_MS;
        self.frame.set(frame);
        if over && self.playing.get_untracked() {
            self.pause();
        }
    }

    /// Sends the next command if the worker is idle.
    fn go_on(self) {
        if self.worker.get_untracked() != Worker::Idle {
            return;
        }
        let now_ms = self.now_ms.get_value();
        let goal_ms = self.goal_ms.get_value() as u32;
        let command = if self.anew.get_value() {
            self.anew.set_value(false);
            self.now_ms.set_value(0);
            self.lines.set(Vec::new());
            Command::Begin(self.experiment.get_untracked())
        } else if let Some((node, kind)) = self.wanted.try_update_value(VecDeque::pop_front).flatten() {
            let fault_event = FaultEvent { at_ms: now_ms, node, kind };
            self.experiment.update(|experiment| experiment.fault_events.push(fault_event));
            self.note_in_url.run(());
            Command::FaultEvent(fault_event)
        } else if goal_ms > now_ms {
            Command::Advance { to_ms: goal_ms }
        } else {
            return;
        };
        self.worker.set(Worker::Busy);
        self.link.with_value(|link| {
            if let Some(link) = link {
                link.post(&command);
            }
        });
    }

    /// Begins an experiment and advances it to `at_ms`.
    fn begin(self, experiment: Experiment, at_ms: u32) {
        self.playing.set(false);
        self.experiment.set(experiment);
        self.anew.set_value(true);
        self.wanted.set_value(VecDeque::new());
        self.goal_ms.set_value(f64::from(at_ms));
        self.go_on();
    }

    /// Replaces the experiment with another one.
    pub fn choose(self, experiment: Experiment) {
        self.begin(experiment, 0);
        self.note_in_url.run(());
    }

    pub fn play_or_pause(self) {
        if self.playing.get_untracked() {
            self.pause();
            return;
        }
        if self.now_ms() >= LONGEST_MS {
            self.seek(0);
        }
        self.goal_ms.set_value(f64::from(self.now_ms()));
        self.playing.set(true);
    }

    fn pause(self) {
        self.playing.set(false);
        self.goal_ms.set_value(f64::from(self.now_ms()));
        self.note_in_url.run(());
    }

    pub fn step(self) {
        // Steps start from the goal rather than the current time, so that two quick clicks are two steps.
        let from = if self.playing.get_untracked() { self.now_ms() } else { self.goal_ms.get_value() as u32 };
        self.seek((from / STEP_MS + 1) * STEP_MS);
    }

    /// Goes to a time. To go back, the experiment is restarted from its seed.
    pub fn seek(self, to_ms: u32) {
        let to_ms = to_ms.min(LONGEST_MS);
        self.playing.set(false);
        if to_ms < self.now_ms() {
            self.anew.set_value(true);
        }
        self.goal_ms.set_value(f64::from(to_ms));
        self.note_in_url.run(());
        self.go_on();
    }

    /// Injects a fault into a node or repairs it.
    pub fn fault_event(self, node: usize, kind: FaultKind) {
        let full =
            self.experiment.with_untracked(|experiment| experiment.fault_events.len() >= Experiment::MAX_FAULT_EVENTS);
        if !full {
            self.wanted.update_value(|wanted| wanted.push_back((node, kind)));
            self.go_on();
        }
    }

    /// Advances the goal before a frame is drawn, `passed_ms` after the previous one.
    pub fn frame_passed(self, passed_ms: f64) {
        if !self.playing.get_untracked() || !self.visible.get_untracked() {
            return;
        }
        let passed = passed_ms.min(LONGEST_PAUSE_MS) * f64::from(self.speed.get_untracked()) / 100.0;
        // Limits the lead of the goal over a worker that cannot keep up.
        let latest = f64::from(self.now_ms()) + LONGEST_PAUSE_MS.max(2.0 * passed);
        self.goal_ms.update_value(|goal| *goal = (*goal + passed).min(latest));
        self.go_on();
    }

    fn now_ms(self) -> u32 {
        if self.anew.get_value() { 0 } else { self.now_ms.get_value() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Runs `test` with a lab that has begun its experiment, and whose worker answers only when the test says so.
    fn with_lab(test: impl FnOnce(Lab)) {
        Owner::new().with(|| {
            let lab = Lab {
                experiment: RwSignal::default(),
                frame: RwSignal::default(),
                lines: RwSignal::default(),
                playing: RwSignal::new(false),
                speed: RwSignal::new(100),
                worker: RwSignal::new(Worker::Starting),
                now_ms: StoredValue::new(0),
                goal_ms: StoredValue::new(0.0),
                anew: StoredValue::new(true),
                wanted: StoredValue::new(VecDeque::new()),
                link: StoredValue::new_local(None),
                visible: Signal::stored(true),
                note_in_url: Callback::new(|()| ()),
            };
            lab.hear(WorkerMessage::Answer(Answer::Ready));
            reach(lab, 0, 0..0);
            test(lab);
        });
    }

    /// Answers with a frame at `time_ms` that has a line for each of these times.
    fn reach(lab: Lab, time_ms: u32, lines: std::ops::Range<u32>) {
        let lines = lines.map(|at_ms| Line { at_ms, what: lab::EventKind::OutageBegan }).collect();
        lab.hear(WorkerMessage::Answer(Answer::Frame(Box::new(Frame { time_ms, lines, ..Frame::default() }))));
    }

    #[test]
    fn two_quick_steps_are_two_steps_and_each_ends_at_a_round_time() {
        with_lab(|lab| {
            reach(lab, 130, 0..0);
            assert_eq!(lab.worker.get_untracked(), Worker::Idle);

            lab.step();
            lab.step();
            assert_eq!((lab.goal_ms.get_value(), lab.worker.get_untracked()), (300.0, Worker::Busy));
        });
    }

    #[test]
    fn the_journal_has_the_newest_forty_lines_first_and_is_emptied_by_going_back() {
        with_lab(|lab| {
            let times = || lab.lines.get_untracked().iter().map(|line| line.at_ms).collect::<Vec<_>>();
            reach(lab, 100, 0..30);
            reach(lab, 200, 30..50);
            lab.seek(200);
            assert_eq!(times(), (10..50).rev().collect::<Vec<_>>());

            lab.seek(100);
            assert_eq!((times().len(), lab.now_ms(), lab.goal_ms.get_value()), (0, 0, 100.0));
        });
    }

    #[test]
    fn a_late_frame_does_not_undo_a_rewind() {
        with_lab(|lab| {
            reach(lab, 500, 0..0);
            lab.step();
            lab.seek(0);
            reach(lab, 600, 0..0);
            assert_eq!((lab.now_ms(), lab.goal_ms.get_value()), (0, 0.0));
        });
    }

    #[test]
    fn time_passes_at_the_chosen_speed_while_it_plays_and_waits_for_a_slow_worker() {
        with_lab(|lab| {
            let goal_after = |passed_ms| {
                lab.frame_passed(passed_ms);
                lab.goal_ms.get_value()
            };
            lab.speed.set(400);
            assert_eq!(goal_after(10.0), 0.0);

            lab.play_or_pause();
            assert_eq!([10.0; 3].map(goal_after), [40.0, 80.0, 100.0]);
            assert_eq!(goal_after(60_000.0), 500.0, "a long pause of the page counts as 100 ms");

            Lab { visible: Signal::stored(false), ..lab }.frame_passed(100.0);
            assert_eq!(lab.goal_ms.get_value(), 500.0);

            lab.play_or_pause();
            assert_eq!((lab.playing.get_untracked(), lab.goal_ms.get_value()), (false, 0.0));
        });
    }

    #[test]
    fn an_experiment_pauses_at_its_end_and_plays_again_from_its_beginning() {
        with_lab(|lab| {
            lab.play_or_pause();
            reach(lab, LONGEST_MS, 0..0);
            assert!(!lab.playing.get_untracked());

            lab.step();
            assert_eq!(lab.goal_ms.get_value(), f64::from(LONGEST_MS));

            lab.play_or_pause();
            assert_eq!((lab.playing.get_untracked(), lab.now_ms()), (true, 0));
        });
    }

    #[test]
    fn faults_wait_for_the_worker_in_their_order_and_there_is_a_limit_to_them() {
        with_lab(|lab| {
            let faults = || lab.experiment.get_untracked().fault_events;
            lab.step();
            lab.fault_event(2, FaultKind::Hang);
            lab.fault_event(1, FaultKind::Kill);
            assert_eq!(faults(), []);

            reach(lab, 100, 0..0);
            reach(lab, 100, 0..0);
            let at_100 = |(node, kind)| FaultEvent { at_ms: 100, node, kind };
            assert_eq!(faults(), [(2, FaultKind::Hang), (1, FaultKind::Kill)].map(at_100));

            for _ in 0..Experiment::MAX_FAULT_EVENTS {
                reach(lab, 100, 0..0);
                lab.fault_event(0, FaultKind::Slow);
            }
            assert_eq!(faults().len(), Experiment::MAX_FAULT_EVENTS);
        });
    }

    #[test]
    fn another_experiment_begins_paused_and_without_the_faults_that_were_waiting() {
        with_lab(|lab| {
            let other = Experiment { seed: 9, ..Experiment::default() };
            lab.play_or_pause();
            lab.frame_passed(50.0);
            lab.fault_event(1, FaultKind::Kill);

            lab.choose(other.clone());
            reach(lab, 50, 0..0);
            reach(lab, 0, 0..0);
            assert_eq!(lab.experiment.get_untracked(), other);
            assert_eq!((lab.playing.get_untracked(), lab.goal_ms.get_value()), (false, 0.0));
        });
    }

    #[test]
    fn a_lost_worker_or_a_step_ends_the_play() {
        with_lab(|lab| {
            lab.play_or_pause();
            lab.step();
            assert!(!lab.playing.get_untracked());

            lab.play_or_pause();
            lab.hear(WorkerMessage::Lost);
            assert_eq!((lab.playing.get_untracked(), lab.worker.get_untracked()), (false, Worker::Lost));
        });
    }
}
