//! The wording of a [`Situation`].

use super::circumstances::Circumstances;
use super::{Kind, News, Situation};
use crate::api_service::failover::Timestamp;
use crate::i18n::connection::connection;
use crate::i18n::maintenance::planned;
use crate::i18n::situation::{SituationText, evidence, situation as texts};
use crate::i18n::status::status;
use crate::i18n::template::capitalised;
pub use crate::operator::words::{names, preferred_sentence, with_article};
use crate::words::{count, node_name, whole_seconds};
use monitor::majority;

pub fn headline(situation: &Situation, now: Timestamp) -> String {
    headline_in(situation, &Circumstances::default(), now)
}

pub fn details(situation: &Situation, time_of_day: impl Fn(Timestamp) -> String) -> String {
    details_in(situation, &Circumstances::default(), time_of_day)
}

pub fn summary(situation: &Situation, current: Option<usize>) -> String {
    summary_in(situation, &Circumstances::default(), current)
}

/// Returns what travellers experience and why, in one line: "Node 0 is down. Bookings continue."
pub(crate) fn headline_in(situation: &Situation, known: &Circumstances, now: Timestamp) -> String {
    let text = texts();
    let about = statement(text, &situation.news);
    match situation.kind() {
        Kind::Stopped => {
            let stopped = situation.since.map(|since| now.since(since)).unwrap_or_default();
            text.stopped.fill([&whole_seconds(stopped.as_secs().max(1))])
        }
        Kind::Cut | Kind::Degraded | Kind::Recovering => {
            format!("{about}. {}", if known.resumed { evidence().bookings_resumed } else { text.bookings_continue })
        }
        Kind::Ok if !known.planned.is_empty() => format!("{} {}", out_of_service(known), text.bookings_continue),
        Kind::Offline if known.offline => text.offline.to_owned(),
        Kind::Offline | Kind::Unreachable | Kind::Misconfigured | Kind::Checking | Kind::Ok => about,
    }
}

/// Returns "Node 1 is out of service."
fn out_of_service(known: &Circumstances) -> String {
    format!("{}.", planned().is_out.of(known.planned.len()).sentence([&with_article(&known.planned)]))
}

/// Returns what has happened, without a full stop.
fn statement(text: &SituationText, news: &News) -> String {
    let form = match news {
        News::Offline => return evidence().site_unreachable.to_owned(),
        News::Unreachable => return text.unreachable.to_owned(),
        News::Stopped => return text.short_stopped.to_owned(),
        News::Checking => return text.checking.to_owned(),
        News::Well => return text.well.to_owned(),
        News::Duplicate(first, again) => {
            return text.duplicate.sentence([&with_article(&[*first]), &with_article(&[*again])]);
        }
        News::Cut(from, to) => return text.cut.sentence([&with_article(&[*from]), &with_article(&[*to])]),
        News::OtherCluster(_) => text.other_cluster,
        News::Apart(_) => text.apart,
        News::FromHere(_) => text.from_here,
        News::Down(_) => text.down,
        News::Irregular(_) => text.irregular,
        News::Slow(_) => text.slow,
        News::ComingBack(_) => text.coming_back,
        News::Back(_) => text.back,
    };
    let nodes = news.nodes();
    form.of(nodes.len()).sentence([&with_article(&nodes)])
}

/// Returns how many nodes are healthy: "2 of 3 nodes are healthy." While others are down, those that are coming back are
/// counted too: bookings continue with them.
pub fn health(situation: &Situation) -> String {
    let Situation { healthy, total, .. } = *situation;
    if total == 0 {
        return status().no_nodes.to_owned();
    }
    let figures = [count(healthy), count(total)];
    let figures = [figures[0].as_str(), figures[1].as_str()];
    match situation.kind() {
        // The nodes may be healthy; this browser cannot know.
        Kind::Offline | Kind::Unreachable => texts().reached.fill(figures),
        // A node that is cut off passes its checks, and is not healthy for that.
        kind if !situation.apart().is_empty() || kind == Kind::Stopped && healthy == total => {
            texts().reached.fill([&count(healthy + situation.returning.len()), figures[1]])
        }
        Kind::Misconfigured | Kind::Cut | Kind::Degraded if !situation.returning.is_empty() => {
            let (healthy, returning) = (texts().healthy.of(healthy).fill(figures), situation.returning.len());
            format!("{healthy} {}", texts().also_returning.of(returning).fill([&count(returning)]))
        }
        _ => texts().healthy.of(healthy).fill(figures),
    }
}

/// Returns the reason, the consequences and the one thing to do, in a few short sentences.
///
/// `time_of_day` formats a point in time.
pub(crate) fn details_in(
    situation: &Situation,
    known: &Circumstances,
    time_of_day: impl Fn(Timestamp) -> String,
) -> String {
    let text = texts();
    let since = situation.since.map(|since| text.since.fill([&time_of_day(since)]));
    let mut sentences: Vec<String> = Vec::new();
    let mut say = |words: &str| sentences.push(words.to_owned());
    match &situation.news {
        News::Offline if known.offline => say(text.probably_fine),
        News::Offline => say(connection().local_fault_text),
        News::Unreachable => since.iter().for_each(|since| say(since)),
        News::Stopped => return why_stopped(text, situation),
        News::OtherCluster(_) => say(text.not_used),
        News::Duplicate(..) => say(text.counted_once),
        News::Cut(..) => say(text.others_reach_it),
        News::Apart(_) => say(text.check_network),
        News::FromHere(_) => say(text.others_hear_it),
        News::Down(_) => since.iter().for_each(|since| say(since)),
        News::Slow(_) => say(text.faster_ones),
        News::Irregular(_) | News::ComingBack(_) | News::Back(_) | News::Checking | News::Well => {}
    }
    let others: Vec<usize> =
        situation.down.iter().copied().filter(|node| !situation.news.nodes().contains(node)).collect();
    if !others.is_empty() && matches!(situation.kind(), Kind::Misconfigured | Kind::Cut) {
        say(&format!("{}.", statement(text, &News::Down(others))));
    }
    if situation.kind() > Kind::Stopped {
        if !known.planned.is_empty() && situation.kind() != Kind::Ok {
            say(&out_of_service(known));
        }
        let failing = &known.failing_calls;
        if !failing.is_empty() {
            say(&evidence().fails_calls.of(failing.len()).sentence([&with_article(failing)]));
        }
        if let (News::ComingBack(_), Some(until)) = (&situation.news, known.watched_until) {
            say(&evidence().watched_until.fill([&time_of_day(until)]));
        }
    }
    if let Some(spare) = margin(text, situation, known) {
        say(&spare);
    }
    sentences.join(" ")
}

/// Returns how many more nodes may fail.
fn margin(text: &SituationText, situation: &Situation, known: &Circumstances) -> Option<String> {
    let spare = situation.may_fail?;
    let number = |count: usize| count.to_string();
    let is_planned = matches!(situation.kind(), Kind::Ok | Kind::Recovering) && !known.planned.is_empty();
    match (if is_planned { Kind::Degraded } else { situation.kind() }, spare) {
        (_, 0) if is_planned && situation.healthy + situation.returning.len() == situation.total => {
            let are_needed =
                known.planned.len() > 1 && known.planned.len() + majority(situation.total) > situation.total;
            Some((if are_needed { planned().too_many } else { planned().next_stops }).to_owned())
        }
        (Kind::Ok | Kind::Recovering, 0) => Some(text.none_may_fail.to_owned()),
        (Kind::Ok | Kind::Recovering, 1) => Some(text.one_may_fail.to_owned()),
        (Kind::Ok | Kind::Recovering, _) => Some(text.may_fail.of(spare).fill([&number(spare)])),
        (_, 0) if matches!(situation.news, News::Cut(..)) => Some(evidence().next_may_stop.to_owned()),
        (Kind::Degraded | Kind::Cut, 0) => Some(text.next_stops.to_owned()),
        (Kind::Degraded | Kind::Cut, _) => Some(text.more_may_fail.of(spare).fill([&number(spare)])),
        _ => None,
    }
}

fn why_stopped(text: &SituationText, situation: &Situation) -> String {
    let Situation { down, returning, total, healthy, .. } = situation;
    let mut sentences = Vec::new();
    if !returning.is_empty() {
        sentences.push(format!("{}.", statement(text, &News::ComingBack(returning.clone()))));
    }
    if !down.is_empty() {
        sentences.push(format!("{}.", statement(text, &News::Down(down.clone()))));
    }
    // With this many nodes down, there is a majority.
    let tolerated = total.saturating_sub(majority(*total));
    let is_majority_returning = !returning.is_empty() && healthy + returning.len() >= majority(*total);
    sentences.push(match (down.len().saturating_sub(tolerated), down.len()) {
        (0, _) if is_majority_returning => text.resuming.to_owned(),
        (0, 0) => text.no_agreement.to_owned(),
        (0, _) => evidence().no_majority.to_owned(),
        (1, 1) => text.restart_it.to_owned(),
        (1, _) => text.restart_one.to_owned(),
        (missing, _) => text.restart_several.fill([&missing.to_string()]),
    });
    if *healthy > 0 {
        sentences.push(text.searching_works.to_owned());
    }
    sentences.join(" ")
}

/// Returns the situation in two or three words, with the number of healthy nodes: "node 0 · 3/3", "Bookings stopped · 1/3".
pub(crate) fn summary_in(situation: &Situation, known: &Circumstances, current: Option<usize>) -> String {
    let text = texts();
    let name = || capitalised(&names(&situation.news.nodes()));
    let words = match &situation.news {
        News::Well if !known.planned.is_empty() => Some(planned().short.fill([&capitalised(&names(&known.planned))])),
        News::Well => current.map(node_name),
        News::Offline if known.offline => Some(text.short_offline.to_owned()),
        News::Offline => Some(evidence().short_site_unreachable.to_owned()),
        News::Unreachable => Some(text.short_unreachable.to_owned()),
        News::Stopped => Some(text.short_stopped.to_owned()),
        News::OtherCluster(_) | News::Duplicate(..) => Some(text.short_list.to_owned()),
        News::Cut(..) | News::Apart(_) | News::FromHere(_) => Some(text.short_cut.to_owned()),
        News::Down(_) => Some(text.short_down.fill([&name()])),
        News::Irregular(_) => Some(text.short_irregular.fill([&name()])),
        News::Slow(_) => Some(text.short_slow.fill([&name()])),
        News::ComingBack(_) | News::Back(_) => Some(text.short_back.to_owned()),
        News::Checking => Some(text.short_checking.to_owned()),
    };
    let figures = figures(situation);
    words.map_or_else(|| figures.clone(), |words| format!("{words} · {figures}"))
}

/// Returns the number of healthy nodes as "2/3".
pub fn figures(situation: &Situation) -> String {
    format!("{}/{}", count(situation.healthy), count(situation.total))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::i18n::{Lang, speaking};

    fn with(news: News) -> Situation {
        let down = match &news {
            News::Down(nodes) | News::FromHere(nodes) => nodes.clone(),
            News::Stopped => vec![0, 2],
            _ => Vec::new(),
        };
        let may_fail = Some(if down.is_empty() { 1 } else { 0 });
        Situation {
            since: Some(Timestamp::ZERO),
            healthy: 3 - down.len(),
            total: 3,
            down,
            may_fail,
            news,
            ..Situation::unknown()
        }
    }

    /// Returns the headline, the number of healthy nodes and the details, as they are displayed 18 s later.
    fn sentences(lang: Lang, news: News) -> String {
        let situation = with(news);
        let words = || {
            let time = |_: Timestamp| "09:34".to_owned();
            let now = Timestamp::from_millis(18_400);
            format!("{} | {} {}", headline(&situation, now), health(&situation), details(&situation, time))
        };
        speaking(lang, words).replace('\u{a0}', " ")
    }

    #[test]
    fn it_says_what_travellers_experience_then_why_then_what_to_do() {
        assert_eq!(
            sentences(Lang::En, News::Well),
            "Bookings are working | 3 of 3 nodes are healthy. One may fail without any interruption."
        );
        assert_eq!(
            sentences(Lang::En, News::Down(vec![0])),
            "Node 0 is down. Bookings continue. | 2 of 3 nodes are healthy. Since 09:34. If another one fails, bookings stop."
        );
        assert_eq!(
            sentences(Lang::En, News::Stopped),
            "Bookings have been stopped for 18 s | 1 of 3 nodes is healthy. Nodes 0 and 2 are down. Restart one of them: \
             bookings resume by themselves, and nothing is lost. Searching still works."
        );
        assert_eq!(
            sentences(Lang::Fr, News::Cut(0, 2)),
            "Le nœud 0 n’atteint pas le nœud 2. Les réservations continuent. | Nœuds sains : 3/3. Les deux répondent : \
             le problème est entre eux. 1 autre peut tomber en panne sans aucune interruption."
        );
    }

    #[test]
    fn a_stop_asks_for_no_restart_of_a_node_that_is_coming_back() {
        let situation = Situation { down: vec![0], returning: vec![2], ..with(News::Stopped) };
        let words = speaking(Lang::En, || details(&situation, |_| String::new())).replace('\u{a0}', " ");
        assert!(words.starts_with("Node 2 is coming back. Node 0 is down. Bookings are about to resume"), "{words}");
    }

    #[test]
    fn bookings_that_continue_with_nodes_that_are_coming_back_are_no_riddle() {
        let situation = Situation { healthy: 0, returning: vec![0, 2], ..with(News::Down(vec![1])) };
        let words = speaking(Lang::En, || health(&situation)).replace('\u{a0}', " ");
        assert_eq!(words, "0 of 3 nodes are healthy. 2 others are coming back.");
    }

    #[test]
    fn the_short_form_always_counts_the_healthy_nodes() {
        let short = |lang, news| speaking(lang, || summary(&with(news), Some(0))).replace('\u{a0}', " ");
        assert_eq!(short(Lang::En, News::Well), "node 0 · 3/3");
        assert_eq!(short(Lang::Fr, News::Down(vec![1])), "Nœud 1 en panne · 2/3");
        assert_eq!(short(Lang::En, News::Stopped), "Bookings stopped · 1/3");
    }

    #[test]
    fn every_kind_of_news_has_a_headline_of_its_own_in_each_language() {
        let all = [
            News::Offline,
            News::Unreachable,
            News::Stopped,
            News::OtherCluster(vec![2]),
            News::Duplicate(0, 3),
            News::Cut(0, 2),
            News::Apart(vec![2]),
            News::FromHere(vec![2]),
            News::Down(vec![2]),
            News::Irregular(vec![2]),
            News::Slow(vec![2]),
            News::ComingBack(vec![2]),
            News::Back(vec![2]),
            News::Checking,
            News::Well,
        ];
        let mut seen = Vec::new();
        for news in all {
            for lang in [Lang::Fr, Lang::En] {
                let words = sentences(lang, news.clone());
                assert!(words.starts_with(char::is_uppercase) && !seen.contains(&words), "{words}");
                seen.push(words);
            }
        }
    }

    #[test]
    fn an_outage_says_since_when_and_names_no_node_in_use() {
        assert!(sentences(Lang::En, News::Unreachable).ends_with("Since 09:34."));
        for news in [News::Unreachable, News::Offline] {
            let short = speaking(Lang::En, || summary(&Situation { healthy: 0, ..with(news) }, Some(1)));
            assert!(short.ends_with("0/3") && !short.contains('1'), "{short}");
        }
    }

    /// Returns the headline, the details and the short form.
    fn told(lang: Lang, situation: &Situation, known: &Circumstances) -> String {
        let words = || {
            let details = details_in(situation, known, |_| "09:34".to_owned());
            let (headline, short) =
                (headline_in(situation, known, Timestamp::ZERO), summary_in(situation, known, None));
            format!("{headline} | {details} | {short}")
        };
        speaking(lang, words).replace('\u{a0}', " ")
    }

    #[test]
    fn the_device_is_blamed_only_when_the_browser_says_that_it_is_offline() {
        let (situation, offline) = (with(News::Offline), Circumstances { offline: true, ..Circumstances::default() });
        for (lang, blame, either) in [
            (Lang::En, ["offline", "this device"], "do not answer this page, or your connection"),
            (Lang::Fr, ["hors ligne", "cet appareil"], "ne répondent pas à cette page, ou votre connexion"),
        ] {
            let words = told(lang, &situation, &Circumstances::default()).to_lowercase();
            assert!(words.contains(either) && !blame.iter().any(|blame| words.contains(blame)), "{words}");
            let words = told(lang, &situation, &offline).to_lowercase();
            assert_eq!(blame.map(|blame| words.matches(blame).count()), [2, 2], "{words}");
        }
    }

    #[test]
    fn bookings_are_about_to_resume_only_when_a_majority_is_coming_back() {
        let promises = |total, healthy, down: &[usize], returning: &[usize]| {
            let (down, returning) = (down.to_vec(), returning.to_vec());
            let situation = Situation { total, healthy, down, returning, ..with(News::Stopped) };
            told(Lang::En, &situation, &Circumstances::default()).contains("about to resume")
        };
        assert!(promises(3, 1, &[], &[0, 2]) && promises(5, 2, &[3, 4], &[0]));
        assert!(!promises(3, 2, &[2], &[]), "a frozen node still seems healthy");
        assert!(!promises(3, 1, &[2], &[]), "a frozen node is suspect");
        assert!(!promises(5, 1, &[4], &[0]), "the node that comes back is not enough");
    }

    #[test]
    fn nodes_that_come_back_say_what_that_means_for_bookings_and_how_long_they_are_watched() {
        let situation = with(News::ComingBack(vec![0, 2]));
        let known = Circumstances { resumed: true, watched_until: Some(Timestamp::ZERO), ..Circumstances::default() };
        assert_eq!(
            told(Lang::En, &situation, &known),
            "Nodes 0 and 2 are coming back. Bookings have resumed. | Under observation until about 09:34. \
             One may fail without any interruption. | Recovering · 3/3"
        );
        assert!(told(Lang::Fr, &situation, &known).contains("ont repris. | En observation jusque vers 09:34."));
        let without_a_stop = told(Lang::En, &with(News::Back(vec![1])), &Circumstances::default());
        assert!(without_a_stop.starts_with("Node 1 is back. Bookings continue."), "{without_a_stop}");
    }

    #[test]
    fn a_node_that_is_out_of_service_and_still_runs_would_keep_the_majority() {
        let known = Circumstances { planned: vec![1], ..Circumstances::default() };
        let words = |healthy| told(Lang::En, &Situation { healthy, may_fail: Some(0), ..with(News::Well) }, &known);
        assert!(words(3).contains("If another node fails while it is stopped, bookings stop."), "{}", words(3));
        assert!(words(2).contains("If another one fails, bookings stop."), "{}", words(2));
    }

    #[test]
    fn a_node_that_fails_calls_is_named_as_such_beside_other_news_too() {
        let known = Circumstances { failing_calls: vec![2], ..Circumstances::default() };
        for news in [News::Irregular(vec![2]), News::Down(vec![0])] {
            let words = told(Lang::En, &with(news), &known);
            assert!(words.contains("Node 2 answers health checks, but fails requests."), "{words}");
        }
    }
}
