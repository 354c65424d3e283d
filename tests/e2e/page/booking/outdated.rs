//! What a traveller sees when the only node that answers has not heard of their booking.

use reference_cluster::harness::cluster::ClusterOptions;

use super::{choose_seat, wait_until_mine};
use crate::support::answers::answer_with;
use crate::support::browser::Look;
use crate::support::world::World;

/// Books a seat that one node never hears of, and kills the two others.
async fn booked_and_only_a_node_left_that_is_behind() -> World {
    let world = World::with(ClusterOptions { with_links: true, ..ClusterOptions::default() }, Look::default()).await;
    world.log_in("user").await;
    world.wait_until_all_healthy().await;
    let leader = world.cluster.leader().await.expect("a leader");
    let behind = (leader + 1) % 3;
    for other in (0..3).filter(|other| *other != behind) {
        world.cluster.cut(other, behind).unwrap();
        world.cluster.cut(behind, other).unwrap();
    }
    let seat = choose_seat(&world).await;
    world.browser.click("[data-testid=reserve]").await;
    wait_until_mine(&world, &seat).await;
    world
        .browser
        .wait_for("the page has no older data", "return !document.querySelector('[data-testid=outdated]')")
        .await;
    world.browser.wait_for("the ticket is stored", "return /COMMITTED/.test(sessionStorage['vcube.tickets'])").await;
    for other in (0..3).filter(|other| *other != behind) {
        world.cluster.kill(other).unwrap();
    }
    world
}

#[tokio::test]
async fn a_list_that_is_older_than_what_the_page_has_shown_says_so_and_does_not_free_a_booked_seat() {
    let world = booked_and_only_a_node_left_that_is_behind().await;
    world.browser.wait_for_element("[data-testid=outdated]").await;
    world.browser.wait_for_element(".section:has([data-testid=seat]) [data-testid=outdated]").await;
    assert_eq!(world.browser.count("[data-testid=seat][data-mine=true][data-available=false]").await, 1);
}

/// Regression test: the page said that there were no upcoming trips.
#[tokio::test]
async fn a_stored_ticket_is_not_hidden_by_a_node_that_is_behind() {
    let world = booked_and_only_a_node_left_that_is_behind().await;
    world.open("/trips").await;
    world.browser.wait_for_element("[data-testid=trips][data-state=ready] [data-testid=outdated]").await;
    assert_eq!(world.browser.count("[data-testid=trip] [data-testid=reservation][data-status=COMMITTED]").await, 1);

    answer_with(&world.browser, "throw new TypeError('Failed to fetch')").await;
    world.browser.reload().await;
    for words in ["Montréal → Québec", "Navettes du Fleuve", "Place 1A", "Dernière mise à jour"] {
        world.browser.wait_for_text("[data-testid=trips][data-state=stale] [data-testid=trip]", words).await;
    }
}
