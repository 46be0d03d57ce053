//! Reports a run's results as JSON files, Markdown tables and SVG plots.

mod goals;
mod marks;
mod sizing;
mod svg;
mod table;
mod time_series;

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use serde::Serialize;

pub use self::table::figure;
use crate::credentials::Security;
use crate::failure::{During, Result};
use crate::machine::Machine;
use crate::parts::{Figures, Part};
use crate::room::RunConfig;
use crate::{postgres, valkey};

/// The page with the result tables.
const MAIN_PAGE: &str = "performance.md";
/// The path of the sizing page, followed by the names of its two generated sections.
const SIZING_PAGE: &str = "operating/sizing.md";
const SIZING: &str = "sizing";
const SIZING_YEAR: &str = "sizing-year";
/// The name of the generated section that lists the targets of all benchmarks.
const GOALS: &str = "goals";
/// The name under which `growth` results with at least `LARGE_ROWS` rows are saved. Such a run takes many minutes, so a smaller run
/// must not overwrite its results.
const LARGE_GROWTH: &str = "growth-large";
const LARGE_ROWS: u64 = 10_000_000;
/// The directory of the JSON results and plots, relative to the output directory.
const DIRECTORY: &str = "performance";
/// The machine counts as quiet if, on average, fewer other processes than this were runnable.
const QUIET: f64 = 0.3;

/// The results of a run, with the machine and settings that produced them.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    machine: Machine,
    settings: Settings,
    parts: Vec<Figures>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct Settings {
    rounds: usize,
    seconds: u64,
    growth_rows: u64,
    due_holds: u64,
    security: Security,
    postgres: &'static str,
    valkey: BTreeMap<&'static str, &'static str>,
}

impl Report {
    /// Creates a report that has no results yet.
    pub fn new(machine: Machine, config: &RunConfig) -> Self {
        let settings = Settings {
            rounds: config.rounds,
            seconds: config.seconds,
            growth_rows: config.growth_rows,
            due_holds: config.due_holds,
            security: config.security,
            postgres: postgres::SETTINGS,
            valkey: valkey::SETTINGS.into(),
        };
        Self { machine, settings, parts: Vec::new() }
    }

    pub fn add(&mut self, figures: Figures) {
        self.parts.push(figures);
    }

    /// Prints every benchmark's tables, and the machine and versions that they were measured on.
    pub fn print(&self) {
        for figures in &self.parts {
            println!(
                "\n{}: {}\n{}",
                figures.part.name(),
                self.security_of(figures.part),
                table::all(figures)
            );
        }
        let versions: Vec<String> =
            self.machine.versions.iter().map(|(name, version)| format!("{name}: {version}")).collect();
        println!("\n{}\n{}", self.condition(&self.length(self.settings.rounds)), versions.join("; "));
    }

    /// Saves the results of every measured benchmark as JSON under `out`, and updates its tables and plots if the Markdown page has a
    /// generated section for it. A missing page is created with sections for all benchmarks. Other sections stay unchanged.
    ///
    /// # Errors
    /// Fails on an I/O error, or if a section's markers are unpaired or repeated.
    pub fn write(&self, out: &Path) -> Result<()> {
        let (page_file, results) = (out.join(MAIN_PAGE), out.join(DIRECTORY));
        fs::create_dir_all(&results).during(results.display())?;
        let mut page = fs::read_to_string(&page_file).unwrap_or_else(|_| marks::empty_page());
        for figures in &self.parts {
            let name = self.block_name(figures);
            let text =
                serde_json::to_string_pretty(&self.result_file(figures)).expect("all map keys are strings");
            save(&results.join(format!("{name}.json")), &format!("{text}\n"))?;
            if !marks::has_block(&page, name) {
                continue;
            }
            for theme in svg::THEMES {
                let plot = if figures.timeline.is_empty() {
                    svg::bars(figures, &theme)
                } else {
                    time_series::memory_and_rate(&figures.timeline, &theme)
                };
                save(&results.join(format!("{name}-{}.svg", theme.name)), &plot)?;
            }
            page = marks::replace(&page, name, &self.block(figures))?;
        }
        if marks::has_block(&page, GOALS) {
            page = marks::replace(&page, GOALS, &goals::block(&results)?)?;
        }
        save(&page_file, &page)?;
        write_sizing(out)?;
        eprintln!("written: {} and {}", page_file.display(), results.display());
        Ok(())
    }

    /// The contents of a benchmark's JSON file: its results, the machine and the settings.
    fn result_file<'a>(&'a self, figures: &'a Figures) -> impl Serialize + 'a {
        #[derive(Serialize)]
        #[serde(rename_all = "camelCase")]
        struct ResultFile<'a> {
            machine: &'a Machine,
            settings: &'a Settings,
            figures: &'a Figures,
        }
        ResultFile { machine: &self.machine, settings: &self.settings, figures }
    }

    fn block_name(&self, figures: &Figures) -> &'static str {
        let is_large = figures.part == Part::Growth && self.settings.growth_rows >= LARGE_ROWS;
        if is_large { LARGE_GROWTH } else { figures.part.name() }
    }

    fn block(&self, figures: &Figures) -> String {
        let name = self.block_name(figures);
        let plot = format!("{DIRECTORY}/{name}");
        let (shown, length) = match figures.timeline.last() {
            Some(end) => ("memory and rate over the run", format!("one run of {:.0} s", end.seconds)),
            // Its measurements last as long as their events take.
            None if figures.part == Part::Agent => {
                ("median and range of each series", rounds_in_words(self.settings.rounds))
            }
            // Some benchmarks take several samples per round, so the sample count is capped at the number of rounds.
            None => {
                ("median and range of each series", self.length(figures.rounds().min(self.settings.rounds)))
            }
        };
        let picture = format!(
            "<picture>\n<source media=\"(prefers-color-scheme: dark)\" srcset=\"{plot}-dark.svg\">\n\
             <img alt=\"{name}: {shown}\" src=\"{plot}-light.svg\">\n</picture>"
        );
        let checks: Vec<String> = figures.checks.iter().map(|check| format!("- {check}\n")).collect();
        format!(
            "**{}.** {}\n\n{picture}\n\n{}\nChecks:\n\n{}",
            self.security_of(figures.part),
            self.condition(&length),
            table::all(figures),
            checks.concat()
        )
    }

    /// States how Holdfast was secured while `part` was measured.
    fn security_of(&self, part: Part) -> String {
        let security = match part {
            Part::Security => "secured as each row states",
            Part::LargeState => Security::Plaintext.describe(),
            _ => self.settings.security.describe(),
        };
        format!("Holdfast {security}")
    }

    fn length(&self, rounds: usize) -> String {
        format!("{} of {} s", rounds_in_words(rounds), self.settings.seconds)
    }

    /// States when the run took place, how long it was and on which machine, with a warning if the machine was busy.
    fn condition(&self, length: &str) -> String {
        let Machine { at, processor, cores, memory_gib, kernel, file_system, busy, .. } = &self.machine;
        let quiet = if *busy < QUIET {
            String::new()
        } else {
            format!(
                " **The machine was not quiet**: {busy:.1} other processes were runnable when the run began."
            )
        };
        format!(
            "{at} UTC, {length}. {cores} × {processor}, {memory_gib} GiB, {kernel}, data on {file_system}.{quiet}"
        )
    }
}

fn rounds_in_words(rounds: usize) -> String {
    format!("{rounds} round{}", if rounds == 1 { "" } else { "s" })
}

/// The names of all generated sections that the main page can have.
fn blocks() -> impl Iterator<Item = &'static str> {
    Part::all().into_iter().map(Part::name).chain([LARGE_GROWTH, GOALS])
}

/// Regenerates the sizing page's tables from all results under `out`, including those of earlier runs.
fn write_sizing(out: &Path) -> Result<()> {
    let file = out.join(SIZING_PAGE);
    if let Some(directory) = file.parent() {
        fs::create_dir_all(directory).during(directory.display())?;
    }
    let page = fs::read_to_string(&file).unwrap_or_else(|_| marks::empty_block(SIZING));
    let page = if page.contains(SIZING_YEAR) { page } else { page + &marks::empty_block(SIZING_YEAR) };
    let directory = out.join(DIRECTORY);
    let measured = sizing::Measured::under(&directory);
    let page = marks::replace(&page, SIZING, &measured.block())?;
    save(&file, &marks::replace(&page, SIZING_YEAR, &measured.year_block())?)
}

fn save(file: &Path, text: &str) -> Result<()> {
    fs::write(file, text).during(file.display())
}

impl Part {
    /// The benchmark's name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::Reserve => "reserve",
            Self::Hot => "hot",
            Self::Security => "security",
            Self::Replay => "replay",
            Self::Batch => "batch",
            Self::Read => "read",
            Self::Order => "order",
            Self::Latency => "latency",
            Self::Feed => "feed",
            Self::Failover => "failover",
            Self::Handover => "handover",
            Self::Growth => "growth",
            Self::LargeState => "large-state",
            Self::Expiry => "expiry",
            Self::Backup => "backup",
            Self::Disk => "disk",
            Self::Delay => "delay",
            Self::Budget => "budget",
            Self::Profile => "profile",
            Self::Fulfillment => "fulfillment",
            Self::Planning => "planning",
            Self::Catalog => "catalog",
            Self::Agent => "agent",
            Self::Ledger => "ledger",
            Self::Trading => "trading",
            Self::Archive => "archive",
            Self::Baseline => "baseline",
        }
    }
}
