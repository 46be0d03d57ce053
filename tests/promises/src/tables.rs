//! The Markdown tables of `docs/promises.md`.

use holdfast_planner::DEFAULT_RISK;

use crate::outcome::Outcome;
use crate::policy::Policy;
use crate::scenario::{HOUR, MINUTE, Scenario};
use crate::study::{FLAT_UNITS, Study, curves};

const PLANNED: Policy = Policy::planned(DEFAULT_RISK);
const COMPARISON: &str = "broken per 1,000 | times fewer (range of seeds) | lines kept (range of seeds)";

fn table(header: &str, rows: impl IntoIterator<Item = String>) -> String {
    let rule = format!("---{}", " | ---:".repeat(header.matches('|').count()));
    [header.to_owned(), rule].into_iter().chain(rows).map(|row| format!("| {row} |\n")).collect()
}

/// The cells of [`COMPARISON`], against the fifteen-minute upload on the same seeds.
fn compare(study: &mut Study, scenario: Scenario, policy: Policy) -> String {
    let (runs, baselines) = (study.runs(scenario, policy), study.runs(scenario, Policy::FIFTEEN_MINUTES));
    let cell = |ratio: fn(Outcome, Outcome) -> f64, digits: usize| {
        let seeds = runs.iter().zip(&baselines).map(|(&run, &baseline)| ratio(run, baseline));
        let (least, most) = (seeds.clone().fold(f64::MAX, f64::min), seeds.fold(0.0, f64::max));
        format!(
            "{:.digits$} ({least:.digits$} to {most:.digits$})",
            ratio(Outcome::sum(&runs), Outcome::sum(&baselines))
        )
    };
    let fewer = cell(|run, baseline| baseline.broken_rate() / run.broken_rate(), 1);
    format!("{:.1} | {fewer} | {}", Outcome::sum(&runs).broken_rate(), cell(Outcome::kept_share, 3))
}

pub fn policies(study: &mut Study, scenario: Scenario) -> String {
    let (baseline, mut rows) = (study.total(scenario, Policy::FIFTEEN_MINUTES), Vec::new());
    for (name, points) in curves() {
        for (label, policy) in points {
            let total = study.total(scenario, policy);
            let causes = total.broken.map(|lines| format!("{:.1}", total.per_thousand(lines))).join(" | ");
            let complete = total.complete_orders as f64 / baseline.complete_orders as f64;
            rows.push(format!(
                "{name} | {label} | {} | {complete:.3} | {causes}",
                compare(study, scenario, policy)
            ));
        }
    }
    table(
        &format!(
            "policy | safety stock | {COMPARISON} | complete orders | walk-in | late report | loss | wrong delivery"
        ),
        rows,
    )
}

/// For each flat safety stock, the best measured plan that keeps at least as many lines.
pub fn against_flat(study: &mut Study) -> String {
    let ([.., (_, plans)], mut rows) = (curves(), Vec::new());
    for (name, is_grouped) in [("groups", true), ("single stores", false)] {
        let scenario = Scenario { is_grouped, ..Scenario::BASE };
        for &units in &FLAT_UNITS[1..] {
            let (kept, broken) = study.point(scenario, Policy::FIFTEEN_MINUTES.with_flat(units));
            let points = plans.iter().map(|(label, plan)| (label, study.point(scenario, *plan)));
            let best = points
                .filter(|(_, point)| point.0 >= kept)
                .min_by(|(_, one), (_, other)| one.1.total_cmp(&other.1));
            let best = best.map_or("none | | ".to_owned(), |(label, (kept, broken))| {
                format!("{label} | {kept:.3} | {broken:.1}")
            });
            rows.push(format!("{name} | {units} | {kept:.3} | {broken:.1} | {best}"));
        }
    }
    table(
        "sourcing | flat safety stock | lines kept | broken per 1,000 | plan | lines kept | broken per 1,000",
        rows,
    )
}

pub fn levers(study: &mut Study) -> String {
    let steps = [
        ("live events", Policy::LIVE),
        ("and rerouting", Policy { reroutes: true, ..Policy::LIVE }),
        ("and planned counts", PLANNED.with_flat(0)),
        ("and planned safety stock", PLANNED),
        ("all but rerouting", Policy { reroutes: false, ..PLANNED }),
        ("all but planned counts", Policy { plans_counts: false, ..PLANNED }),
        ("all but live events", Policy { upload_every: Some(15 * MINUTE), ..PLANNED }),
        ("all, with a flat safety stock of 2", PLANNED.with_flat(2)),
    ];
    table(
        &format!("levers | {COMPARISON}"),
        steps.map(|(name, policy)| format!("{name} | {}", compare(study, Scenario::BASE, policy))),
    )
}

pub fn sensitivity(study: &mut Study) -> String {
    let losses = [0.0, 0.01, 0.02, 0.05].map(|loss_share| Scenario { loss_share, ..Scenario::BASE });
    let picks =
        [HOUR / 4, 4 * HOUR, 24 * HOUR].map(|time_to_pick| Scenario { time_to_pick, ..Scenario::BASE });
    let rows = losses.into_iter().chain(picks).map(|scenario| {
        let (percent, hours) = (100.0 * scenario.loss_share, scenario.time_to_pick as f64 / HOUR as f64);
        let upload = study.total(scenario, Policy::FIFTEEN_MINUTES).broken_rate();
        format!("{percent} % | {hours} h | {upload:.1} | {}", compare(study, scenario, PLANNED))
    });
    table(&format!("loss | time to pick | upload: broken per 1,000 | planning: {COMPARISON}"), rows)
}
