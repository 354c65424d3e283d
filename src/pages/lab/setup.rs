//! The form for the seed, the number of nodes and clients, and the routing policy.

use lab::{Experiment, Routing};
use leptos::prelude::*;

use super::state::Lab;
use crate::components::field::FieldKind;
use crate::components::form::{Form, FormField, Refusals, choosing};
use crate::i18n::form::FieldProblem;
use crate::i18n::lab::lab as text;

const SEED: &str = "lab-seed";
const NODES: &str = "lab-nodes";
const CLIENTS: &str = "lab-clients";

pub fn setup(lab: Lab) -> impl IntoView {
    let form = Form::new();
    let seed = FormField::new(SEED, FieldKind::WHOLE, || text().seed);
    let nodes = FormField::new(NODES, FieldKind::WHOLE, || text().nodes);
    let clients = FormField::new(CLIENTS, FieldKind::WHOLE, || text().clients);
    let routing = RwSignal::new(Routing::default());
    // The fields also follow the selection of another scenario and the address of the page.
    // An injected fault is also a change of the experiment, and must not overwrite what was typed.
    let chosen =
        Memo::new(move |_| lab.experiment.with(|all| (all.scenario, (all.seed, all.nodes, all.clients, all.routing))));
    Effect::new(move |_| {
        let (_, (chosen_seed, node_count, client_count, policy)) = chosen.get();
        seed.value.set(chosen_seed.to_string());
        nodes.value.set(node_count.to_string());
        clients.value.set(client_count.to_string());
        routing.set(policy);
    });
    let options = move || {
        let option = |which: Routing| {
            view! {
                <option value=which.as_str() selected=which == routing.get_untracked()>
                    {text().routing(which)}
                </option>
            }
        };
        Routing::ALL.map(option).into_iter().collect_view()
    };
    let begin = move |event: leptos::ev::SubmitEvent| {
        event.prevent_default();
        let mut refusals = Refusals::new();
        let read = read(&seed.typed(), &nodes.typed(), &clients.typed(), &mut refusals);
        if form.accepts(&[seed, nodes, clients], refusals) {
            let (seed, nodes, clients) = read;
            let mut experiment = lab.experiment.get_untracked();
            experiment.fault_events.retain(|fault_event| fault_event.node < nodes);
            lab.choose(Experiment { seed, nodes, clients, routing: routing.get_untracked(), ..experiment });
        }
    };
    view! {
        <details class="card lab-setup">
            <summary data-testid="lab-setup">{move || text().setup}</summary>
            <form class="form" novalidate on:submit=begin>
                {form.field(seed)}
                {form.field(nodes)}
                {form.field(clients)}
                <label class="field">
                    <span class="field-label">{move || text().policy}</span>
                    <select
                        class="input"
                        data-testid="lab-policy"
                        prop:value=move || routing.get().as_str()
                        on:change=choosing(Routing::parse, move |picked| routing.set(picked))
                    >
                        {options}
                    </select>
                </label>
                <button type="submit" class="btn" data-testid="lab-begin">
                    {move || text().begin}
                </button>
            </form>
        </details>
    }
}

/// Parses the seed, the number of nodes and the number of clients. Invalid input is added to `refusals`.
fn read(seed: &str, nodes: &str, clients: &str, refusals: &mut Refusals) -> (u64, usize, usize) {
    let mut number = |id, text: &str, least: u32, most: u32| {
        let out_of_bounds = FieldProblem::OutOfBounds { least, most };
        let number = match whole(text) {
            Ok(number) if (u64::from(least)..=u64::from(most)).contains(&number) => Ok(number as usize),
            Ok(_) | Err(FieldProblem::OutOfBounds { .. }) => Err(out_of_bounds),
            Err(problem) => Err(problem),
        };
        number.unwrap_or_else(|problem| {
            refusals.push((id, problem));
            0
        })
    };
    let nodes = number(NODES, nodes, Experiment::MIN_NODES as u32, Experiment::MAX_NODES as u32);
    let clients = number(CLIENTS, clients, 1, Experiment::MAX_CLIENTS as u32);
    let seed = whole(seed).unwrap_or_else(|problem| {
        refusals.insert(0, (SEED, problem));
        0
    });
    (seed, nodes, clients)
}

/// Parses an integer. One that is too large is out of bounds, whatever the bounds are.
fn whole(text: &str) -> Result<u64, FieldProblem> {
    if text.is_empty() {
        return Err(FieldProblem::Missing);
    }
    let is_number = text.bytes().all(|digit| digit.is_ascii_digit());
    let too_large = FieldProblem::OutOfBounds { least: 0, most: u32::MAX };
    text.parse().map_err(|_| if is_number { too_large } else { FieldProblem::NotAWholeNumber })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_experiment_has_three_to_sixteen_nodes_and_up_to_a_thousand_clients() {
        let refused = |seed, nodes, clients| {
            let mut refusals = Refusals::new();
            let read = read(seed, nodes, clients, &mut refusals);
            (read, refusals.into_iter().map(|(id, _)| id).collect::<Vec<_>>())
        };
        assert_eq!(refused("18446744073709551615", "16", "1000"), ((u64::MAX, 16, 1_000), vec![]));
        assert_eq!(refused("", "2", "1001").1, [SEED, NODES, CLIENTS]);
        assert_eq!(refused("-1", "many", "0").1, [SEED, NODES, CLIENTS]);
        let too_large = Err(FieldProblem::OutOfBounds { least: 0, most: u32::MAX });
        assert_eq!((whole("99999999999999999999"), whole("1.5")), (too_large, Err(FieldProblem::NotAWholeNumber)));
    }
}
