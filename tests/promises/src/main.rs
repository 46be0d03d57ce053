//! Counts the promises that each way of running a chain breaks. `scripts/bench promises` runs it, and `docs/promises.md` has the method
//! and the results.

mod centre;
mod chain;
mod count_tables;
mod dates;
mod four_signs;
mod outcome;
mod plot;
mod policy;
mod scenario;
mod setup;
mod study;
mod tables;
#[cfg(test)]
mod tests;
mod world;

use std::path::PathBuf;
use std::{fs, io};

use clap::Parser;
use clap::builder::PossibleValuesParser;

use crate::setup::{HELD_OUT, SETUPS};
use crate::study::Study;

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Simulates a chain of shelves against Holdfast's state machine and planner.
#[derive(Parser)]
#[command(name = "scripts/bench promises")]
struct Cli {
    /// The first seed. Tune the planner and the settings only on seeds below 1000
    #[arg(long, default_value_t = 2000)]
    first_seed: u32,
    /// The number of seeds, each of which is a group of three stores [default: 10, or 2 with --quick]
    #[arg(long, value_parser = clap::value_parser!(u32).range(1..=1000))]
    rounds: Option<u32>,
    /// Fewer seeds
    #[arg(long)]
    quick: bool,
    /// Only these sections, and no chart
    #[arg(long, value_delimiter = ',', value_parser = PossibleValuesParser::new(SECTIONS.map(|(name, _)| name)))]
    only: Vec<String>,
    /// The set-ups in the tables of counts. Never tune on held-out [default: all, but without held-out on seeds below 1000]
    #[arg(long, value_delimiter = ',', value_parser = PossibleValuesParser::new(SETUPS.map(|(name, _)| name)))]
    setups: Vec<String>,
    /// Keep the set-ups' results under the other rankings in DIR, so that only the count list runs again. Empty it when the simulation changes
    #[arg(long, value_name = "DIR")]
    cache: Option<PathBuf>,
    /// The directory of promises.md and images/promises.svg
    #[arg(long)]
    out: PathBuf,
}

/// The name of a generated part of the page, and what makes it.
type Section = (&'static str, fn(&mut Study) -> String);

const SECTIONS: [Section; 13] = [
    ("summary", tables::summary),
    ("baselines", tables::stronger_baselines),
    ("groups", |study| tables::worlds(study, true)),
    ("single-stores", |study| tables::worlds(study, false)),
    ("levers", tables::levers),
    ("causes", tables::causes),
    ("sensitivity", tables::sensitivity),
    ("wrong-units", count_tables::wrong_units),
    ("capped-units", count_tables::capped_units),
    ("signs", count_tables::signs),
    ("mistakes", count_tables::mistakes),
    ("list-picks", count_tables::short_picks),
    ("dates", dates::dates),
];

fn main() -> io::Result<()> {
    let cli = Cli::parse();
    let (first, rounds) = (u64::from(cli.first_seed), cli.rounds.unwrap_or(if cli.quick { 2 } else { 10 }));
    let mut study = Study::new(first..first + u64::from(rounds));
    study.cache = cli.cache;
    study.setups = Vec::from_iter(SETUPS.into_iter().filter(|&(name, _)| {
        cli.setups.iter().any(|it| it == name)
            || (cli.setups.is_empty() && (name != HELD_OUT || first >= 1000))
    }));
    fs::create_dir_all(cli.out.join("images"))?;
    let mut page = fs::read_to_string(cli.out.join("promises.md")).unwrap_or_default();
    for (name, make) in SECTIONS {
        if !cli.only.is_empty() && !cli.only.iter().any(|it| it == name) {
            continue;
        }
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
    if cli.only.is_empty() || cli.only.iter().any(|it| it == "summary") {
        fs::write(cli.out.join("images/promises.svg"), plot::svg(&mut study))?;
    }
    println!("written to {}", cli.out.display());
    Ok(())
}
