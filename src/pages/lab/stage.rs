//! Drawings of the cluster under each of the two sets of rules: the nodes, and a dot for each client beside the node
//! that it uses.

use std::f64::consts::TAU;

use lab::{ClientState, FaultKind, Frame, View};
use leptos::ev::resize;
use leptos::prelude::*;
use leptos_use_event_listener::use_event_listener;

use super::crowd::{ClientLayout, NODE, NodeLayout};
use super::state::Lab;
use crate::i18n::format::integer;
use crate::i18n::lab::{LabText, lab as text};
use crate::words::numbered_node;

/// The radius of the arc around a node that shows how many clients consider it failed.
const BLAME: f64 = NODE + 5.0;
/// The window width in CSS pixels below which a row has two nodes instead of four.
const NARROW: f64 = 560.0;

/// One of the two sets of rules.
#[derive(Clone, Copy)]
struct Rules {
    id: &'static str,
    title: fn(&LabText) -> &'static str,
    view: fn(&Frame) -> &View,
}

const CORE: Rules = Rules { id: "lab-core", title: |text| text.core, view: |frame| &frame.core };
const REPLACED: Rules = Rules { id: "lab-replaced", title: |text| text.replaced, view: |frame| &frame.replaced };

/// The drawing of the clients.
#[derive(Clone, Copy)]
struct Drawing {
    rules: Rules,
    crowd: StoredValue<Option<ClientLayout>>,
    dots: RwSignal<Dots>,
}

#[derive(Clone, Default, PartialEq)]
struct Dots {
    fine: String,
    waiting: String,
    failed: String,
    size: f64,
    first: (f64, f64),
}

impl Drawing {
    fn new(rules: Rules) -> Self {
        Self { rules, crowd: StoredValue::new(None), dots: RwSignal::new(Dots::default()) }
    }

    /// Draws the next frame of the clients. Returns whether any client is still moving.
    fn draw(self, ground: NodeLayout, frame: &Frame, at_once: bool) -> bool {
        let view = (self.rules.view)(frame);
        let drawn = self.crowd.try_update_value(|crowd| {
            let known = crowd.take().filter(|crowd| crowd.is_of(ground, frame.faults.len(), view));
            let crowd = crowd.insert(known.unwrap_or_else(|| ClientLayout::new(ground, frame.faults.len(), view)));
            crowd.follow(view);
            let in_progress = crowd.walk(at_once);
            let dots = Dots {
                fine: crowd.path(ClientState::Fine),
                waiting: crowd.path(ClientState::Waiting),
                failed: crowd.path(ClientState::Failed),
                size: crowd.dot_size(),
                first: crowd.first(),
            };
            (in_progress, dots)
        });
        // The page has been closed.
        let Some((in_progress, dots)) = drawn else { return false };
        self.dots.set(dots);
        in_progress
    }
}

/// Renders both clusters, side by side if there is room.
pub fn stages(lab: Lab) -> impl IntoView {
    let abreast = RwSignal::new(nodes_abreast());
    let _until_the_owner_ends = use_event_listener(window(), resize, move |_| abreast.set(nodes_abreast()));
    let nodes = Memo::new(move |_| lab.frame.with(|frame| frame.faults.len()));
    let ground = Memo::new(move |_| NodeLayout::of(nodes.get(), abreast.get()));
    let drawings = [CORE, REPLACED].map(Drawing::new);
    animate(lab, ground, drawings);
    let stage = |drawing| stage(lab, nodes, ground, drawing);
    view! { <div class="lab-stages">{drawings.map(stage).into_iter().collect_view()}</div> }
}

fn nodes_abreast() -> usize {
    let width = window().inner_width().ok().and_then(|width| width.as_f64());
    if width.is_some_and(|width| width < NARROW) { 2 } else { 4 }
}

/// Draws one frame after another for as long as anything moves.
fn animate(lab: Lab, ground: Memo<NodeLayout>, drawings: [Drawing; 2]) {
    let asked = StoredValue::new(None::<AnimationFrameRequestHandle>);
    let last = StoredValue::new(None::<f64>);
    let ask = move |draw: Callback<()>| {
        if asked.with_value(Option::is_none) {
            asked.set_value(request_animation_frame_with_handle(move || draw.run(())).ok());
        }
    };
    let draw = StoredValue::new(None::<Callback<()>>);
    draw.set_value(Some(Callback::new(move |()| {
        asked.set_value(None);
        let now = window().performance().map_or(0.0, |clock| clock.now());
        lab.frame_passed(now - last.get_value().unwrap_or(now));
        let at_once = moves_little();
        let in_progress = lab
            .frame
            .with_untracked(|frame| drawings.map(|drawing| drawing.draw(ground.get_untracked(), frame, at_once)));
        let goes_on = lab.playing.get_untracked() || in_progress.contains(&true);
        last.set_value(goes_on.then_some(now));
        if let Some(draw) = draw.get_value().filter(|_| goes_on) {
            ask(draw);
        }
    })));
    Effect::new(move |_| {
        lab.frame.track();
        lab.playing.track();
        ground.track();
        if let Some(draw) = draw.get_value() {
            ask(draw);
        }
    });
    on_cleanup(move || {
        if let Some(Some(handle)) = asked.try_get_value() {
            handle.cancel();
        }
    });
}

/// Returns whether the user prefers reduced motion.
fn moves_little() -> bool {
    let query = window().match_media("(prefers-reduced-motion: reduce)").ok().flatten();
    query.is_some_and(|query| query.matches())
}

fn stage(lab: Lab, nodes: Memo<usize>, ground: Memo<NodeLayout>, drawing: Drawing) -> impl IntoView {
    let Drawing { rules, dots, .. } = drawing;
    let size = move || {
        let (width, height) = ground.get().size();
        format!("0 0 {width} {height}")
    };
    let described = Memo::new(move |_| lab.frame.with(|frame| described(frame, (rules.view)(frame))));
    let path = |class: &'static str, wider: f64, read: fn(&Dots) -> &String| {
        let width = move || dots.with(|dots| format!("{:.1}", dots.size * wider));
        view! { <path class=class stroke-width=width d=move || dots.with(|dots| read(dots).clone()) /> }
    };
    let first = move |read: fn((f64, f64)) -> f64| move || dots.with(|dots| format!("{:.1}", read(dots.first)));
    view! {
        <section class="lab-stage" aria-labelledby=rules.id>
            <h2 id=rules.id>{move || (rules.title)(text())}</h2>
            <svg class="lab-picture" role="img" aria-label=described viewBox=size>
                <g class="lab-clients">
                    {path("lab-fine", 1.0, |dots| &dots.fine)}
                    {path("lab-waiting", 1.25, |dots| &dots.waiting)}
                    {path("lab-failed", 1.5, |dots| &dots.failed)}
                    <circle
                        class="lab-first"
                        r=move || dots.with(|dots| format!("{:.1}", dots.size * 0.5 + 3.0))
                        cx=first(|(x, _)| x)
                        cy=first(|(_, y)| y)
                    />
                </g>
                {move || {
                    let ground = ground.get();
                    (0..nodes.get()).map(|index| node(lab, rules, ground, index)).collect_view()
                }}
            </svg>
        </section>
    }
}

fn node(lab: Lab, rules: Rules, ground: NodeLayout, index: usize) -> impl IntoView {
    let of_view = move |read: fn(&View, usize) -> usize| {
        Memo::new(move |_| lab.frame.with(|frame| read((rules.view)(frame), index)))
    };
    let fault = Memo::new(move |_| lab.frame.with(|frame| frame.faults.get(index).copied().flatten()));
    let users = of_view(users);
    let held_failed = of_view(|view, node| {
        let held = view.held_failed.get(node).copied().unwrap_or_default() as usize;
        held * 100 / view.used.len().max(1)
    });
    let leads = of_view(|view, node| usize::from(view.leader == Some(node)));
    let (x, y) = ground.centre(index);
    let words = move || match fault.get() {
        Some(kind) => text().fault_state(kind).to_owned(),
        None => integer(users.get() as u64),
    };
    view! {
        <g
            class="lab-node"
            data-state=move || fault.get().map_or("well", FaultKind::as_str)
            transform=format!("translate({x} {y})")
        >
            <circle class="lab-node-body" r=NODE.to_string() />
            // The proportion of clients that consider the node failed, as an arc.
            <circle
                class="lab-blame"
                r=BLAME.to_string()
                transform="rotate(-90)"
                stroke-dasharray=move || arc(held_failed.get())
                display=move || (held_failed.get() == 0).then_some("none")
            />
            <text class="lab-node-name" y="-2">
                {index.to_string()}
            </text>
            <text class="lab-node-words" y="16">
                {words}
            </text>
            <path
                class="lab-leader"
                d="M0-38 7-31 0-24-7-31Z"
                display=move || (leads.get() == 0).then_some("none")
            />
        </g>
    }
}

/// Returns the dash pattern that draws this percentage of the circle around a node.
fn arc(percent: usize) -> String {
    let whole = TAU * BLAME;
    format!("{:.1} {whole:.1}", whole * percent as f64 / 100.0)
}

fn users(view: &View, node: usize) -> usize {
    view.used.iter().filter(|used| usize::from(**used) == node).count()
}

/// Describes the drawing for screen readers.
fn described(frame: &Frame, view: &View) -> String {
    let one = |(index, fault): (usize, &Option<FaultKind>)| {
        let clients = integer(users(view, index) as u64);
        let state = fault.map_or(text().healthy_state, |kind| text().fault_state(kind));
        text().described.fill([&numbered_node(index), state, &clients])
    };
    frame.faults.iter().enumerate().map(one).collect::<Vec<_>>().join(" ; ")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn frame(core: &[ClientState], node: u8) -> Frame {
        let core = View { used: vec![node; core.len()], client_states: core.to_vec(), ..View::default() };
        Frame { faults: vec![None; 3], core, ..Frame::default() }
    }

    #[test]
    fn each_client_is_a_dot_in_the_path_of_its_state_also_when_their_number_changes() {
        use ClientState::{Failed, Fine, Waiting};

        Owner::new().with(|| {
            let drawn = |drawing: Drawing, states: &[ClientState]| {
                drawing.draw(NodeLayout::of(3, 4), &frame(states, 0), true);
                let Dots { fine, waiting, failed, .. } = drawing.dots.get_untracked();
                [fine, waiting, failed].map(|path| path.matches('M').count())
            };

            let core = Drawing::new(CORE);
            assert_eq!(drawn(core, &[Fine, Waiting, Waiting]), [1, 2, 0]);
            assert_eq!(drawn(core, &[Failed, Failed, Fine]), [1, 0, 2]);
            assert_eq!(drawn(core, &[Fine; 5]), [5, 0, 0]);
            assert_eq!(drawn(Drawing::new(REPLACED), &[Fine]), [0, 0, 0]);
        });
    }

    #[test]
    fn a_client_walks_to_its_next_node_unless_motion_is_reduced() {
        Owner::new().with(|| {
            let drawing = Drawing::new(CORE);
            let moves = |node, at_once| drawing.draw(NodeLayout::of(3, 4), &frame(&[ClientState::Fine], node), at_once);
            assert_eq!([moves(0, false), moves(2, false), moves(2, true)], [false, true, false]);

            let Dots { fine, first, .. } = drawing.dots.get_untracked();
            assert_eq!((fine.as_str(), first), ("M546.0 100.0h0", (546.0, 100.0)));
        });
    }

    #[test]
    fn the_arc_covers_the_share_of_clients_that_blame_the_node() {
        assert_eq!([25, 100].map(arc), ["55.0 219.9", "219.9 219.9"]);
    }
}
