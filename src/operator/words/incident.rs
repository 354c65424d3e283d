//! The wording for incidents.

use monitor::{Advice, Alert, Bookings, Failing, Fault, Key, Problem, Status, Subject};
use status_record::{End, Kind, Source};

use super::advice::{remedy, shown};
use super::summary::{after_bookings, name_problems, tally};
use super::with_article;
use crate::i18n::incidents::{IncidentText, incidents};
use crate::i18n::maintenance::{maintenance, planned};
use crate::i18n::problems::problems;
use crate::i18n::record::record;
use crate::i18n::situation::{evidence, situation};

impl IncidentText {
    /// Returns how an incident ended.
    pub(crate) fn how_it_ended(&self, end: End) -> &'static str {
        match end {
            End::Recovered => self.recovered,
            End::Reset => self.reset,
            End::Removed => self.removed,
            End::Unseen => self.found_well,
        }
    }
}

/// Formats for how long something has lasted. While it goes on, it counts whole seconds like the row of a node.
pub(crate) fn lasted(ms: u64, is_open: bool) -> String {
    crate::words::whole_seconds((if is_open { ms } else { ms.saturating_add(500) } / 1_000).max(1))
}

/// Returns what is or was the matter. `nodes` names this `count` of them.
pub(crate) fn matter(kind: Kind, source: Source, is_open: bool, nodes: &str, count: usize) -> String {
    let text = problems();
    let (now, then) = match kind {
        Kind::Network => return incidents().network.to_owned(),
        Kind::Stopped => return incidents().stopped.to_owned(),
        Kind::FailingBookings => return (if is_open { record().failing } else { record().were_failing }).to_owned(),
        Kind::UnlistedDown => {
            return (if is_open { text.unlisted_are_down } else { text.unlisted_were_down }).to_owned();
        }
        Kind::Maintenance => (planned().is_out.of(count), maintenance().was_out),
        Kind::Gateway if source == Source::Browser => {
            (maintenance().gateway_is_unusable, maintenance().gateway_was_unusable)
        }
        Kind::Gateway => (maintenance().gateway_is_out, maintenance().gateway_was_out),
        Kind::Unwatched => return text.unwatched.to_owned(),
        Kind::Watched
        | Kind::Leader
        | Kind::Unreported
        | Kind::Unchecked
        | Kind::Stalled
        | Kind::Minority
        | Kind::Doubt
        | Kind::Unknown => return String::new(),
        Kind::Down => (incidents().down_now.of(count), incidents().down.of(count)),
        Kind::Slow => (incidents().slow_now.of(count), incidents().slow.of(count)),
        Kind::CutOff => (situation().apart.of(count), maintenance().was_cut_off),
        Kind::Unreachable => (text.is_unreachable, text.was_unreachable),
        Kind::FailingCalls => (text.failing.of(count), text.was_failing),
        Kind::Lagging => (text.lagging.of(count), text.was_lagging),
        Kind::Unstable => (text.unstable.of(count), text.was_unstable),
        Kind::LinkCut => (text.link, text.was_link),
        Kind::Misconfigured => (text.misconfigured, text.misconfigured),
    };

    let form = if is_open { now } else { then };
    // An address is no word that could be capitalised.
    if nodes.contains("://") { form.fill([nodes]) } else { form.sentence([nodes]) }
}

/// Returns which requests `nodes` has failed.
pub(crate) fn what_failed(failing: Failing, nodes: &str) -> String {
    let form = match failing {
        Failing::CallsFromHere => problems().was_failing_from_here,
        Failing::Bookings => problems().was_failing_bookings,
        Failing::SignIns => problems().was_failing_sign_ins,
        Failing::Checks => problems().was_failing_checks,
        Failing::Calls | Failing::CallsOfGateway => problems().was_failing,
    };
    form.sentence([nodes])
}

/// Returns the text of a notification, which names the problems that it is about and no others, with their remedies.
pub(crate) fn alert_text(alert: &Alert, status: &Status) -> String {
    if alert.began.iter().any(|problem| problem.key == Key::Offline) {
        return evidence().site_unreachable.to_owned();
    }

    let mut sentences = news(alert, status);
    sentences.extend(name_problems(&remaining_problems(alert, status)));
    sentences.push(tally(status));

    // Any of the known problems may be the one that has to be mended for bookings to resume.
    let has_stopped = alert.began.iter().any(|problem| problem.key.is_of_bookings());
    let is_new = |problem: &Problem| alert.began.iter().any(|new| new.key == problem.key);
    let is_news = |advice: &&Advice| has_stopped || advice.problems.iter().any(is_new);
    sentences.extend(shown(status).iter().filter(is_news).map(|advice| remedy(advice, status)));

    let words = sentences.join(" ");
    let have_resumed = alert.ended.iter().any(|problem| problem.key.is_of_bookings()) && !alert.was_way_at_fault;
    if have_resumed { words } else { after_bookings(status, &words) }
}

/// Returns the words of an alert while this tab simulates a failure, so that it can vouch for nothing but the real problems.
pub(crate) fn alert_text_in_drill(alert: &Alert, status: &Status) -> String {
    let mut sentences = news(alert, status);
    sentences.push(problems().distorted_by_drill.to_owned());

    let words = sentences.join(" ");
    let has_stopped = alert.began.iter().any(|problem| problem.key.is_of_bookings());
    if has_stopped { after_bookings(status, &words) } else { words }
}

/// Returns a sentence for each problem that has begun or ended.
fn news(alert: &Alert, status: &Status) -> Vec<String> {
    let mut sentences = name_problems(&alert.began);
    let has_stop_ended = alert.ended.iter().any(|problem| problem.key == Key::Stopped) && !alert.was_way_at_fault;
    for problem in &alert.ended {
        let nodes = problem.key.nodes();
        let resolved = |what: String| problems().resolved.fill([&what]);
        sentences.push(match problem.recorded_as {
            Fault::Offline { .. } => problems().site_is_back.to_owned(),
            Fault::FailingBookings { .. } if has_stop_ended => continue,
            Fault::FailingBookings { .. } => record().no_longer_failing.to_owned(),
            Fault::Stopped if alert.was_way_at_fault => problems().nodes_are_back.to_owned(),
            Fault::Stopped if status.bookings != Bookings::Yes => problems().majority_is_back.to_owned(),
            Fault::Stopped => evidence().bookings_resumed.to_owned(),
            Fault::FailingCalls(failing) => resolved(what_failed(failing, &with_article(&nodes))),
            fault => resolved(matter(Kind::of(fault), Source::Browser, false, &with_article(&nodes), nodes.len())),
        });
    }
    sentences
}

/// Returns the other problems of the nodes that get an all-clear, which would otherwise seem well.
fn remaining_problems(alert: &Alert, status: &Status) -> Vec<Problem> {
    let remains = |problem: &Problem| {
        let is_of_same_node = |ended: &Problem| ended.key.subject() == problem.key.subject();
        matches!(problem.key.subject(), Subject::Node(_))
            && alert.ended.iter().any(is_of_same_node)
            && alert.began.iter().all(|new| new.key != problem.key)
    };
    status.problems.iter().copied().filter(remains).collect()
}

#[cfg(test)]
mod tests {
    use monitor::{FailsAt, Fault, Remedy};

    use super::*;
    use crate::operator::examples::{changed, english, problem, well, with_dead, with_problems};

    fn told(began: &[Problem], ended: &[Problem], status: &Status) -> String {
        english(|| alert_text(&Alert { began: began.to_vec(), ended: ended.to_vec(), ..Alert::default() }, status))
    }

    /// Regression test: the alert said to start all nodes, and the page did not.
    #[test]
    fn an_alert_has_the_title_and_the_advice_of_the_page_while_no_node_answers() {
        let status = with_dead(3, &[0, 1, 2]);
        let text = told(&status.problems[..1], &[], &status);
        let advice = "Check that the nodes are running, then their logs and the network to them.";
        assert_eq!(text, format!("The service cannot be reached. 0 of 3 nodes can be reached. {advice}"));
    }

    /// Regression test: "Bookings stopped. Start nodes 1 and 2", although node 1 had failed only in a drill.
    #[test]
    fn an_alert_in_a_drill_names_the_real_problem_and_concludes_nothing() {
        let alert = Alert { began: vec![problem(Key::Absent(2), Fault::Down(None))], ..Alert::default() };
        assert_eq!(
            english(|| alert_text_in_drill(&alert, &with_dead(3, &[1, 2]))),
            "Node 2 is down. A failure drill distorts this tab, so open the overview in another one to see what to do."
        );

        let stop = Alert { began: vec![problem(Key::Stopped, Fault::Stopped)], ..Alert::default() };
        let words = english(|| alert_text_in_drill(&stop, &with_dead(3, &[1, 2])));
        assert!(words.starts_with("Bookings stopped. A failure drill"), "{words}");
    }

    #[test]
    fn what_lasts_counts_whole_seconds_and_what_has_ended_is_rounded() {
        let cases = [(2_900, true), (2_500, false), (2_499, false), (0, true)];
        assert_eq!(cases.map(|(ms, is_open)| english(|| lasted(ms, is_open))), ["2 s", "3 s", "2 s", "1 s"]);
    }

    #[test]
    fn what_lasts_is_told_in_the_present_and_what_has_ended_in_the_past() {
        let cases = [
            (Kind::Down, "Node 1 is down", "Node 1 was down"),
            (Kind::Slow, "Node 1 is slow", "Node 1 was slow"),
            (Kind::Maintenance, "Node 1 is out of service", "Node 1 was out of service"),
            (Kind::CutOff, "Node 1 is cut off from the majority", "Node 1 was cut off from the majority"),
            (Kind::Unreachable, "Node 1 is unreachable", "Node 1 was unreachable"),
            (Kind::FailingCalls, "Node 1 fails requests", "Node 1 failed requests"),
            (Kind::Lagging, "Node 1 is lagging behind", "Node 1 was lagging behind"),
            (Kind::Unstable, "Node 1 is unstable", "Node 1 was unstable"),
            (Kind::LinkCut, "The link between node 1 is cut", "The link between node 1 was cut"),
            (Kind::FailingBookings, "Bookings are failing", "Bookings were failing"),
            (
                Kind::UnlistedDown,
                "Members that are not in the list are down",
                "Members that are not in the list were down",
            ),
        ];
        for (kind, now, then) in cases {
            assert_eq!(
                [true, false].map(|is_open| english(|| matter(kind, Source::Gateways, is_open, "node 1", 1))),
                [now, then]
            );
        }
    }

    #[test]
    fn an_alert_names_only_the_new_problem_and_its_remedy() {
        let status = with_problems(&[
            (Key::Absent(0), Fault::Down(None), Remedy::Start),
            (Key::Lagging(2), Fault::Lagging { entries: 40 }, Remedy::ReadLog),
        ]);
        assert_eq!(
            told(&status.problems[1..], &[], &status),
            "Bookings continue. Node 2 is lagging behind. 1 of 3 nodes is healthy. Read the log of node 2, then check its network."
        );
    }

    #[test]
    fn an_alert_of_a_stop_has_the_remedies_of_earlier_problems_too() {
        assert_eq!(
            told(&[problem(Key::Stopped, Fault::Stopped)], &[], &with_dead(3, &[1, 2])),
            "Bookings stopped. 1 of 3 nodes can be reached. Start nodes 1 and 2."
        );

        let offline = problem(Key::Offline, Fault::Offline { has_network: true });
        assert_eq!(told(&[offline], &[], &well(3)), "This site and its nodes cannot be reached");
    }

    /// Regression test: "Bookings have resumed", although they had never stopped.
    #[test]
    fn a_page_that_alone_had_lost_the_nodes_says_only_that_it_reaches_them_again() {
        let alert =
            Alert { ended: vec![problem(Key::Stopped, Fault::Stopped)], was_way_at_fault: true, ..Alert::default() };
        assert_eq!(
            english(|| alert_text(&alert, &well(3))),
            "Bookings continue. This page reaches the nodes again. 3 of 3 nodes are healthy."
        );
    }

    /// Regression test: "Bookings have resumed" for an older backend whose node had returned without its links.
    #[test]
    fn the_end_of_a_stop_promises_no_bookings_that_nothing_has_confirmed() {
        let status = changed(well(3), |status| (status.bookings, status.reports_quorum) = (Bookings::Unknown, false));
        assert_eq!(
            told(&[], &[problem(Key::Stopped, Fault::Stopped)], &status),
            "A majority answers again, but it is not confirmed that bookings have resumed. 3 of 3 nodes answer."
        );
    }

    #[test]
    fn bookings_that_have_failed_and_then_stopped_resume_in_one_sentence() {
        let failing = problem(Key::FailingBookings, Fault::FailingBookings { attempts: 3, at: FailsAt::Booking });
        let ended = [problem(Key::Stopped, Fault::Stopped), failing];
        assert_eq!(told(&[], &ended, &well(3)), "Bookings have resumed. 3 of 3 nodes are healthy.");
    }

    #[test]
    fn the_all_clear_for_a_dead_node_says_that_it_has_returned_cut_off() {
        let status = with_problems(&[(Key::CutOff(2), Fault::CutOff, Remedy::RepairLink)]);
        let text = told(&[], &[problem(Key::Absent(2), Fault::Down(None))], &status);
        assert!(text.contains("Resolved: Node 2 was down. Node 2 is cut off from the majority."), "{text}");
    }

    #[test]
    fn an_all_clear_says_what_has_ended_as_it_was_recorded() {
        let down =
            Problem { fault: Fault::Unreachable { by_gateway: false }, ..problem(Key::Absent(2), Fault::Down(None)) };
        let cases = [
            (down, "Bookings continue. Resolved: Node 2 was down."),
            (
                problem(Key::FailingCalls(1), Fault::FailingCalls(Failing::Bookings)),
                "Bookings continue. Resolved: Node 1 failed bookings.",
            ),
            (problem(Key::Stopped, Fault::Stopped), "Bookings have resumed."),
            (
                problem(Key::FailingBookings, Fault::FailingBookings { attempts: 3, at: FailsAt::Booking }),
                "Bookings are no longer failing.",
            ),
            (
                problem(Key::Offline, Fault::Offline { has_network: true }),
                "Bookings continue. The site can be reached again.",
            ),
        ];
        for (ended, expected) in cases {
            assert_eq!(told(&[], &[ended], &well(3)), format!("{expected} 3 of 3 nodes are healthy."));
        }
    }
}
