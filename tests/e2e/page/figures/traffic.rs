//! What the pages of travellers and providers cost as the cluster grows: requests to nodes, and the bytes of their responses.

use std::time::Duration;

use crate::lists::traffic::{Company, Cost, PAGES, costs, open_all};

const MINUTE: Duration = Duration::from_secs(60);
/// The bookings of other travellers in the busy minute.
const SALES: u32 = 30;

async fn measure(departures: usize, older: bool) {
    let company = Company::with(departures, older).await;
    let visits = open_all(&company).await;
    let quiet = costs(&visits, tokio::time::sleep(MINUTE)).await;
    let selling = async {
        let mut beat = tokio::time::interval(MINUTE / SALES);
        beat.tick().await;
        for number in 0..SALES {
            company.sell(number as usize).await;
            beat.tick().await;
        }
    };
    let busy = costs(&visits, selling).await;
    let backend = if older { "an older backend" } else { "the reference nodes" };
    println!("\n{departures} departures and {} reservations on {backend}, at 320 px", 6 * departures);
    println!("{:<24} {:>18} {:>18} {:>18} {:>10}", "", "opening", "idle minute", "with 30 sales", "height");
    let words = |cost: &Cost| format!("{:>4} {:>10.1} kB", cost.requests(), cost.kilobytes());
    for (index, (page, ..)) in PAGES.iter().enumerate() {
        let [opening, quiet, busy] = [&visits[index].opening, &quiet[index], &busy[index]].map(words);
        println!("{page:<24} {opening} {quiet} {busy} {:>7} px", visits[index].height);
    }
}

#[tokio::test]
async fn with_50_departures() {
    measure(50, false).await;
}

#[tokio::test]
async fn with_500_departures() {
    measure(500, false).await;
}

#[tokio::test]
async fn with_5000_departures() {
    measure(5_000, false).await;
}

#[tokio::test]
async fn with_500_departures_on_an_older_backend() {
    measure(500, true).await;
}
