//! Counts the promises that each way of running a chain breaks. `scripts/bench promises` runs it, and `docs/promises.md` has the method
//! and the results.

mod centre;
mod chain;
mod outcome;
mod plot;
mod policy;
mod scenario;
mod study;
mod tables;

use std::path::PathBuf;
use std::{fs, io};

use clap::Parser;

use crate::scenario::Scenario;
use crate::study::Study;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Simulates a chain of shelves against Holdfast's state machine and planner.
#[derive(Parser)]
#[command(name = "scripts/bench promises")]
struct Cli {
    /// The first seed. Tune the planner only on seeds below 1000
    #[arg(long, default_value_t = 1000)]
    first_seed: u32,
    /// The number of seeds, each of which is a group of three stores [default: 10, or 2 with --quick]
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..=1000))]
    rounds: Option<u32>,
    /// Fewer seeds
    #[arg(long)]
    quick: bool,
    /// The directory of promises.md and images/promises.svg
    #[arg(long)]
    out: PathBuf,
}

/// The name of a generated part of the page, and what makes it.
type Section = (&'static str, fn(&mut Study) -> String);

const SECTIONS: [Section; 5] = [
    ("groups", |study| tables::policies(study, Scenario::BASE)),
    ("levers", tables::levers),
    ("single-stores", |study| tables::policies(study, Scenario { is_grouped: false, ..Scenario::BASE })),
    ("flat", tables::against_flat),
    ("sensitivity", tables::sensitivity),
];

fn main() -> io::Result<()> {
    let cli = Cli::parse();
    let (first, rounds) = (u64::from(cli.first_seed), cli.rounds.unwrap_or(if cli.quick { 2 } else { 10 }));
    let mut study = Study::new(first..first + u64::from(rounds));
    fs::create_dir_all(cli.out.join("images"))?;
    let mut page = fs::read_to_string(cli.out.join("promises.md")).unwrap_or_default();
    for (name, make) in SECTIONS {
        println!("{name}");
        let table = make(&mut study);
        println!("{table}");
        let (start, end) = (format!("<!-- bench:{name} -->\n"), format!("<!-- /bench:{name} -->\n"));
        match page.find(&start).zip(page.find(&end)) {
            Some((from, to)) => page.replace_range(from + start.len()..to, &table),
            None => page += &format!("\n## {name}\n\n{start}{table}{end}"),
        }
    }
    fs::write(cli.out.join("promises.md"), page)?;
    fs::write(cli.out.join("images/promises.svg"), plot::svg(&mut study))?;
    println!("written: promises.md and images/promises.svg in {}", cli.out.display());
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::chain::simulate;
    use crate::outcome::Cause;
    use crate::policy::Policy;
    use crate::scenario::Event;

    const SMALL: Scenario = Scenario { items: 100, days: 28, ..Scenario::BASE };

    #[test]
    fn planning_breaks_fewer_promises_with_the_same_customers_and_counting_effort() {
        let mut study = Study::new(1..3);
        let [upload, planned] = [Policy::FIFTEEN_MINUTES, Policy::planned(holdfast_planner::DEFAULT_RISK)]
            .map(|policy| study.total(Scenario::BASE, policy));
        assert_eq!(upload.counts, planned.counts);
        assert!(
            planned.all_broken() * 3 < upload.all_broken() && planned.kept_share(upload) > 0.97,
            "{upload:?} {planned:?}"
        );
    }

    #[test]
    fn with_true_records_and_instant_picks_only_late_reports_break_promises() {
        let scenario = Scenario { loss_share: 0.0, time_to_pick: 0, ..SMALL };
        let mut events = scenario.events(1);
        events.retain(|(.., event)| !matches!(event, Event::Outage { .. }));
        for (.., event) in &mut events {
            if let Event::Delivery(supplies) = event {
                supplies.iter_mut().for_each(|supply| supply.error = 0);
            }
        }
        let [live, nightly] =
            [Policy::LIVE, Policy::NIGHTLY].map(|policy| simulate(scenario, &events, policy));
        assert!(live.kept > 500 && live.all_broken() == 0, "{live:?}");
        assert!(
            nightly.all_broken() > 0 && nightly.all_broken() == nightly.broken[Cause::LateReport as usize],
            "{nightly:?}"
        );
    }
}
