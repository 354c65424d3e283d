//! The growth rate of a figure: the median of the slopes between all pairs of samples (Theil–Sen), which is not
//! affected by a few samples taken while the machine was busy.

use super::sample::{FIGURES, Sample};
use crate::figures::median;

/// The time in hours after which growth is measured, because pages, caches and pools fill up in the first minutes.
const SETTLED_H: f64 = 10.0 / 60.0;
/// The maximum growth in percent per hour.
const GOAL: f64 = 1.0;

/// Returns the growth per hour in percent of the median; `None` for fewer than two samples.
fn per_hour(points: &[(f64, f64)]) -> Option<f64> {
    let mut slopes = Vec::new();
    for (at, (time, value)) in points.iter().enumerate() {
        slopes.extend(points[at + 1..].iter().map(|(later, then)| (then - value) / (later - time)));
    }
    let usual = median_of(points.iter().map(|(_, value)| *value).collect())?;
    let slope = median_of(slopes)?;
    Some(if slope == 0.0 { 0.0 } else { 100.0 * slope / usual })
}

fn median_of(values: Vec<f64>) -> Option<f64> {
    (!values.is_empty()).then(|| median(values))
}

/// Prints the slope of every figure after the first ten minutes, with its target.
pub fn print(samples: &[Sample]) {
    let settled: Vec<&Sample> = samples.iter().filter(|sample| sample.hours() >= SETTLED_H).collect();
    let (Some(first), Some(last)) = (settled.first(), settled.last()) else {
        println!("\nno slope: it is measured after the first ten minutes");
        return;
    };
    println!("\n| after the first ten minutes | first | last | slope an hour | goal | |\n|---|---|---|---|---|---|");
    for figure in &FIGURES {
        let points: Vec<_> = settled.iter().map(|sample| (sample.hours(), (figure.of)(sample))).collect();
        let Some(slope) = per_hour(&points) else { continue };
        let (goal, met) = match figure.is_to_be_flat {
            true => (format!("≤ {GOAL} %"), if slope <= GOAL { "met" } else { "MISSED" }),
            false => (String::new(), ""),
        };
        let (first, last) = (figure.text(first), figure.text(last));
        println!("| {} | {first} | {last} | {slope:+.2} % | {goal} | {met} |", figure.name);
    }
}

#[test]
fn a_slope_is_that_of_most_samples() {
    let grown = |at: u32| (f64::from(at) / 10.0, 100.0 + f64::from(at));
    let mut points: Vec<_> = (0..11).map(grown).collect();
    // 10 per hour, with a median of 105.
    assert!((per_hour(&points).unwrap_or_default() - 1_000.0 / 105.0).abs() < 1e-9);
    points[5].1 = 1_000.0;
    assert!((per_hour(&points).unwrap_or_default() - 1_000.0 / 106.0).abs() < 1e-9);
    assert_eq!(per_hour(&points[..1]), None);
}
