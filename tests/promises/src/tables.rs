//! The Markdown tables of `docs/promises.md`.

use holdfast_model::Strategy;

use crate::outcome::{Outcome, ratio};
use crate::policy::{Policy, SafetyStock};
use crate::scenario::Scenario;
use crate::study::Study;
use crate::world::{GROCERY, WORLDS, YEARLY_COUNTS};

const FIGURES: &str = "short picks | never delivered | refused | lines kept | parcels | withheld | counts";
const GAINS: &str =
    "fewer short picks (range of seeds) | fewer never delivered (lines) | lines kept | parcels | counts";
const REROUTED_BASELINE: Policy = Policy { reroutes: true, ..Policy::BASELINE };

pub fn table(header: &str, rows: impl IntoIterator<Item = String>) -> String {
    let rule = format!("---{}", " | ---:".repeat(header.matches('|').count()));
    [header.to_owned(), rule].into_iter().chain(rows).map(|row| format!("| {row} |\n")).collect()
}

/// Every world, first in groups and then in single stores.
pub fn cases() -> impl Iterator<Item = (String, Scenario)> {
    [("groups", true), ("single stores", false)].into_iter().flat_map(|(sourcing, is_grouped)| {
        WORLDS.map(|(name, world)| (format!("{sourcing}, {name}"), Scenario { is_grouped, ..world }))
    })
}

/// The cells of [`FIGURES`].
fn figures(study: &mut Study, scenario: Scenario, policy: Policy) -> String {
    let total = study.total(scenario, policy);
    format!(
        "{:.1} | {:.2} | {:.1} | {:.3} | {:.3} | {:.1} % | {:.0}",
        total.short_rate(),
        total.undelivered_rate(),
        1000.0 * ratio(total.refused, total.wanted),
        total.kept_share(study.total(scenario, Policy::BASELINE)),
        total.parcels_per_order(),
        100.0 * ratio(total.withheld_units, total.available_units),
        total.counts_per_day(),
    )
}

fn times(factor: f64) -> String {
    match factor {
        _ if !factor.is_finite() => "none left".to_owned(),
        20.0.. => format!("{factor:.0} ×"),
        _ => format!("{factor:.1} ×"),
    }
}

/// The cells of [`GAINS`], against the baseline on the same seeds.
fn gains(study: &mut Study, scenario: Scenario, policy: Policy) -> String {
    let policies = [Policy::BASELINE, policy];
    study.prepare(scenario, policies);
    let [baselines, runs] = policies.map(|policy| study.runs(scenario, policy));
    let seeds = baselines.iter().zip(&runs).map(|(baseline, run)| baseline.short_rate() / run.short_rate());
    let (baseline, total) = (Outcome::sum(&baselines), Outcome::sum(&runs));
    format!(
        "{} ({} to {}) | {} ({} to {}) | {:.3} | {:.3} × | {}",
        times(baseline.short_rate() / total.short_rate()),
        times(seeds.clone().fold(f64::INFINITY, f64::min)),
        times(seeds.fold(0.0, f64::max)),
        times(baseline.undelivered_rate() / total.undelivered_rate()),
        baseline.undelivered,
        total.undelivered,
        total.kept_share(baseline),
        total.parcels_per_order() / baseline.parcels_per_order(),
        times(ratio(total.counts, baseline.counts)),
    )
}

pub fn summary(study: &mut Study) -> String {
    table(
        &format!("chain | {GAINS}"),
        cases().map(|(name, case)| format!("{name} | {}", gains(study, case, Policy::recommended(case)))),
    )
}

pub fn stronger_baselines(study: &mut Study) -> String {
    let rows = cases().map(|(name, case)| {
        let (total, equal) = (study.total(case, Policy::recommended(case)), study.equal_effort(case));
        let cells = [equal, REROUTED_BASELINE].map(|policy| {
            if policy.reroutes && !case.is_grouped {
                return String::new();
            }
            let baseline = study.total(case, policy);
            let gain = |rate: fn(Outcome) -> f64| times(rate(baseline) / rate(total));
            format!("{}; {}", gain(Outcome::short_rate), gain(Outcome::undelivered_rate))
        });
        format!("{name} | {}", cells.join(" | "))
    });
    table("chain | with equal counting | with rerouting", rows)
}

pub fn worlds(study: &mut Study, is_grouped: bool) -> String {
    let mut rows = Vec::new();
    for (world, scenario) in WORLDS {
        let scenario = Scenario { is_grouped, ..scenario };
        let mut policies = vec![
            (format!("**{world}**: baseline"), Policy::BASELINE),
            ("with equal counting".to_owned(), study.equal_effort(scenario)),
            ("with rerouting".to_owned(), REROUTED_BASELINE),
            ("default plan alone".to_owned(), Policy::LIVE.with(SafetyStock::DEFAULT_PLAN)),
            ("uncapped plan alone".to_owned(), Policy::LIVE.with(SafetyStock::UNCAPPED_PLAN)),
            ("recommended".to_owned(), Policy::recommended(scenario)),
        ];
        policies.retain(|(_, policy)| is_grouped || !policy.reroutes);
        study.prepare(scenario, policies.iter().map(|&(_, policy)| policy));
        rows.extend(
            policies.iter().map(|(name, policy)| format!("{name} | {}", figures(study, scenario, *policy))),
        );
    }
    table(&format!("policy | {FIGURES}"), rows)
}

pub fn levers(study: &mut Study) -> String {
    let deepest = Policy { strategy: Strategy::Deepest, ..Policy::LIVE };
    let checked = Policy { checks_picks: true, ..deepest };
    let ranked = checked.with(SafetyStock::RANK_ONLY);
    let steps = [
        ("live events", Policy::LIVE),
        ("and `DEEPEST`", deepest),
        ("and pick checks", checked),
        ("and ranking buffers", ranked),
        ("and gap scans", Policy { scans_gaps: true, ..ranked }),
        ("and the count list and rerouting: recommended", Policy::recommended(GROCERY)),
    ];
    study.prepare(GROCERY, steps.map(|(_, policy)| policy));
    let rows = steps.map(|(name, policy)| {
        let total = study.total(GROCERY, policy);
        let remote = 100.0 * ratio(total.kept_elsewhere, total.kept);
        format!("{name} | {} | {remote:.0} %", figures(study, GROCERY, policy))
    });
    table(&format!("levers | {FIGURES} | from other stores"), rows)
}

pub fn causes(study: &mut Study) -> String {
    let rows = cases().map(|(name, case)| {
        let total = study.total(case, Policy::recommended(case));
        format!(
            "{name} | {}",
            total.short_picks.map(|lines| format!("{:.1}", total.per_thousand(lines))).join(" | ")
        )
    });
    table("chain | walk-in | late report | loss or miscount | wrong delivery", rows)
}

pub fn sensitivity(study: &mut Study) -> String {
    let recommended = Policy::recommended(GROCERY);
    let variants = [
        ("grocery with 1 % loss", Scenario { loss_share: 0.01, ..GROCERY }, recommended),
        ("yearly counts without gap scans", YEARLY_COUNTS, Policy { scans_gaps: false, ..recommended }),
    ];
    let rows = variants.map(|(name, case, policy)| format!("{name} | {}", gains(study, case, policy)));
    table(&format!("groups | {GAINS}"), rows)
}
