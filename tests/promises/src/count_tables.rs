//! The tables of `docs/promises.md` that compare rankings of counts. Wrong units are per store, and scaled to 10,000 items.

use holdfast_report::count_list::{Sign, Signs};

use crate::outcome::{Accuracy, ratio};
use crate::policy::{Counts, Policy};
use crate::scenario::Scenario;
use crate::setup::Mistake;
use crate::study::Study;
use crate::tables::{cases, table};

const LIST: Counts = Counts::Listed(Signs::ALL);
const RANKINGS: [Counts; 5] = [Counts::Nobody, Counts::Planned, Counts::FourSigns, LIST, Counts::AllKnowing];

/// The accuracy under each ranking, for each seed.
fn runs<const N: usize>(study: &mut Study, case: Scenario, rankings: [Counts; N]) -> [Vec<Accuracy>; N] {
    let policies = rankings.map(Policy::counting);
    study.prepare(case, policies);
    policies.map(|policy| study.runs(case, policy).iter().map(|run| run.accuracy).collect())
}

fn sum(runs: &[Accuracy], figure: impl Fn(&Accuracy) -> u64) -> u64 {
    runs.iter().map(figure).sum()
}

fn units(case: Scenario, runs: &[Accuracy], figure: impl Fn(&Accuracy) -> u64) -> f64 {
    ratio(sum(runs, figure), sum(runs, |run| run.store_days)) * 10_000.0 / case.items as f64
}

fn range(values: impl Iterator<Item = f64> + Clone, decimals: usize) -> String {
    let (least, most) =
        (values.clone().fold(f64::INFINITY, f64::min), values.fold(f64::NEG_INFINITY, f64::max));
    format!("({least:.decimals$} to {most:.decimals$})")
}

fn rankings(study: &mut Study, figure: fn(&Accuracy) -> u64) -> String {
    let rows = study.setups.clone().into_iter().map(|(name, case)| {
        let all = runs(study, case, RANKINGS);
        let means = all.each_ref().map(|runs| units(case, runs, figure));
        let seeds =
            (0..all[0].len()).map(|seed| all.each_ref().map(|runs| units(case, &runs[seed..=seed], figure)));
        // It is infinite where the planner's counts remove nothing.
        let gain = |[nobody, planned, _, list, _]: [f64; 5]| (nobody - list) / (nobody - planned).max(0.0);
        let gap = |[_, _, simple, list, best]: [f64; 5]| 100.0 * (simple - list) / (simple - best);
        format!(
            "{name} | {} | {:.0} {} | {:.1} × {} | {:.0} % {} | {:.0} %",
            means.map(|mean| format!("{mean:.0}")).join(" | "),
            means[0] - means[3],
            range(seeds.clone().map(|seed| seed[0] - seed[3]), 0),
            gain(means),
            range(seeds.clone().map(gain), 1),
            gap(means),
            range(seeds.map(gap), 0),
            100.0 * ratio(sum(&all[3], |run| run.errors_found), sum(&all[3], |run| run.counts)),
        )
    });
    let header = "set-up | nobody | planner | four signs | list | all-knowing | removed by the list | against the planner \
                  | gap closed | counts that found an error";
    table(header, rows)
}

pub fn wrong_units(study: &mut Study) -> String {
    rankings(study, |run| run.wrong)
}

pub fn capped_units(study: &mut Study) -> String {
    rankings(study, |run| run.capped)
}

/// A table with a column for each set-up.
fn by_setup(
    study: &mut Study,
    corner: &str,
    labels: &[String],
    column: impl Fn(&mut Study, Scenario) -> Vec<String>,
) -> String {
    let (names, cases): (Vec<_>, Vec<_>) = study.setups.iter().copied().unzip();
    let columns = Vec::from_iter(cases.into_iter().map(|case| column(study, case)));
    let rows = labels
        .iter()
        .enumerate()
        .map(|(row, label)| columns.iter().fold(label.clone(), |cells, column| cells + " | " + &column[row]));
    table(&format!("{corner} | {}", names.join(" | ")), rows)
}

pub fn signs(study: &mut Study) -> String {
    by_setup(study, "without", &Sign::ALL.map(|sign| format!("{sign:?}")), |study, case| {
        let [all] = runs(study, case, [LIST]);
        let reduced = runs(study, case, Sign::ALL.map(|sign| Counts::Listed(Signs::ALL.without(sign))));
        Vec::from(reduced.map(|runs| {
            let change =
                |figure: fn(&Accuracy) -> u64| units(case, &runs, figure) - units(case, &all, figure);
            format!("{:+.0}; {:+.0}", change(|run| run.wrong), change(|run| run.capped))
        }))
    })
}

pub fn mistakes(study: &mut Study) -> String {
    let labels = Mistake::ALL.map(|mistake| format!("{mistake:?}"));
    by_setup(study, "nobody; four signs; list; all-knowing", &labels, |study, case| {
        let all = runs(study, case, [Counts::Nobody, Counts::FourSigns, LIST, Counts::AllKnowing]);
        Vec::from(Mistake::ALL.map(|mistake| {
            let left =
                |runs: &Vec<_>| format!("{:.0}", units(case, runs, |run| run.by_mistake[mistake as usize]));
            all.each_ref().map(left).join("; ")
        }))
    })
}

pub fn short_picks(study: &mut Study) -> String {
    let rows = cases().map(|(name, case)| {
        let policies = [Counts::Planned, LIST].map(|counts| Policy { counts, ..Policy::recommended(case) });
        study.prepare(case, policies);
        let cells = policies.map(|policy| study.total(case, policy));
        let cells = cells.map(|total| format!("{:.2} ({})", total.short_rate(), total.all_short_picks()));
        format!("{name} | {}", cells.join(" | "))
    });
    table("chain | short picks with the planner (lines) | with the list", rows)
}
