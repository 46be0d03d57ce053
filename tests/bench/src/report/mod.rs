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
use crate::machine::{Machine, file_system};
use crate::parts::{Figures, Part};
use crate::room::RunConfig;
use crate::{postgres, valkey};

/// The page of a full run. It has one table of all comparisons, and then each part's measurements.
const MAIN_PAGE: &str = "performance.md";
/// The page of the other parts with published results. Each has its own comparisons, machine and date.
const OTHER_PAGE: &str = "performance/agent-and-planner.md";
/// The path of the sizing page, followed by the names of its two generated sections.
const SIZING_PAGE: &str = "operating/sizing.md";
const SIZING: &str = "sizing";
const SIZING_YEAR: &str = "sizing-year";
/// The name of the generated section that lists the comparisons of all parts on the main page.
const GOALS: &str = "goals";
/// The directory of the JSON results and plots, relative to the output directory.
const DIRECTORY: &str = "performance";
/// The machine counts as quiet if, on average, fewer other processes than this were runnable.
const QUIET: f64 = 0.3;

/// The results of a run, with the machine and settings that produced them.
#[derive(Debug)]
pub struct Report {
    machine: Machine,
    parts: Vec<(Figures, Settings)>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct Settings {
    rounds: usize,
    seconds: u64,
    growth_rows: u64,
    commands: u64,
    file_system: String,
    due_holds: u64,
    security: Security,
    postgres: &'static str,
    valkey: BTreeMap<&'static str, &'static str>,
}

impl Report {
    /// Creates a report that has no results yet.
    pub fn new(machine: Machine) -> Self {
        Self { machine, parts: Vec::new() }
    }

    /// Adds the results of a part that ran with `config`.
    pub fn add(&mut self, figures: Figures, config: &RunConfig) {
        let settings = Settings {
            rounds: config.rounds,
            seconds: config.seconds,
            growth_rows: config.growth_rows,
            commands: config.commands,
            file_system: file_system(if figures.part == Part::RealDisk {
                &config.disk_dir
            } else {
                &config.dir
            }),
            due_holds: config.due_holds,
            security: config.security,
            postgres: postgres::SETTINGS,
            valkey: valkey::SETTINGS.into(),
        };
        self.parts.push((figures, settings));
    }

    /// Prints every benchmark's tables, and the machine and versions that they were measured on.
    pub fn print(&self) {
        for (figures, settings) in &self.parts {
            println!("\n{}: {}\n{}", figures.part.name(), conditions(figures, settings), table::all(figures));
        }
        let versions: Vec<String> =
            self.machine.versions.iter().map(|(name, version)| format!("{name}: {version}")).collect();
        println!("\n{}\n{}", self.time_and_machine(), versions.join("; "));
    }

    /// Saves the results of every measured benchmark as JSON under `out`, and updates the generated sections that the pages have for
    /// it. A missing main page is created with sections for all benchmarks. Other sections stay unchanged.
    ///
    /// # Errors
    /// Fails on an I/O error, or if a section's markers are unpaired or repeated.
    pub fn write(&self, out: &Path) -> Result<()> {
        let results = out.join(DIRECTORY);
        fs::create_dir_all(&results).during(results.display())?;
        for (figures, settings) in &self.parts {
            let file = ResultFile { machine: &self.machine, settings, figures };
            let text = serde_json::to_string_pretty(&file).expect("all map keys are strings");
            save(&results.join(format!("{}.json", figures.part.name())), &format!("{text}\n"))?;
        }
        self.write_main_page(out)?;
        self.write_other_page(out)?;
        write_sizing(out)?;
        eprintln!("written: {} and {}", out.join(MAIN_PAGE).display(), results.display());
        Ok(())
    }

    fn write_main_page(&self, out: &Path) -> Result<()> {
        let (file, results) = (out.join(MAIN_PAGE), out.join(DIRECTORY));
        let mut page = fs::read_to_string(&file).unwrap_or_else(|_| marks::empty_page());
        let shown: Vec<Part> =
            Part::all().into_iter().filter(|part| marks::has_block(&page, part.name())).collect();
        let mut has_changed = false;
        for (figures, settings) in self.parts.iter().filter(|(figures, _)| shown.contains(&figures.part)) {
            let body = if figures.timeline.is_empty() {
                table::series(figures)
            } else {
                plot(figures, &results, &format!("{DIRECTORY}/"))?
            };
            page = marks::replace(
                &page,
                figures.part.name(),
                &format!("{}\n\n{body}", conditions(figures, settings)),
            )?;
            has_changed = true;
        }
        if has_changed {
            let goals = format!("{}\n\n{}", self.time_and_machine(), goals::block(&results, &shown)?);
            page = marks::replace(&page, GOALS, &goals)?;
        }
        save(&file, &page)
    }

    fn write_other_page(&self, out: &Path) -> Result<()> {
        let file = out.join(OTHER_PAGE);
        let Ok(mut page) = fs::read_to_string(&file) else { return Ok(()) };
        for (figures, settings) in &self.parts {
            if !marks::has_block(&page, figures.part.name()) {
                continue;
            }
            let checks: Vec<String> = figures.checks.iter().map(|check| format!("- {check}\n")).collect();
            let block = format!(
                "{} {}\n\n{}\n\n{}\nChecks:\n\n{}",
                conditions(figures, settings),
                self.time_and_machine(),
                plot(figures, &out.join(DIRECTORY), "")?,
                table::all(figures),
                checks.concat()
            );
            page = marks::replace(&page, figures.part.name(), &block)?;
        }
        save(&file, &page)
    }

    /// States when and where the run took place, with a warning if the machine was busy.
    fn time_and_machine(&self) -> String {
        let Machine { at, processor, cores, memory_gib, kernel, busy, .. } = &self.machine;
        let quiet = if *busy < QUIET {
            String::new()
        } else {
            format!(
                " **The machine was not quiet**: {busy:.1} other processes were runnable when the run began."
            )
        };
        format!("{at} UTC, on {cores} × {processor}, {memory_gib} GiB, {kernel}.{quiet}")
    }
}

/// The contents of a benchmark's JSON file.
#[derive(Serialize)]
struct ResultFile<'a> {
    machine: &'a Machine,
    settings: &'a Settings,
    figures: &'a Figures,
}

/// States how a part was secured, how long it ran, and where its data was.
fn conditions(figures: &Figures, settings: &Settings) -> String {
    let security = match figures.part {
        Part::Security => "secured as each row states",
        Part::LargeState | Part::Restart => Security::Plaintext.describe(),
        _ => settings.security.describe(),
    };
    // Some benchmarks take several samples per round, so the sample count is capped at the number of rounds.
    let rounds = rounds_in_words(figures.rounds().min(settings.rounds));
    let length = match (figures.timeline.last(), figures.part) {
        (Some(end), _) => format!("one run of {:.0} s", end.seconds),
        // Their measurements last as long as their work takes.
        (None, Part::Agent | Part::LargeState | Part::Planning | Part::Restart) => rounds,
        (None, _) => format!("{rounds} of {} s", settings.seconds),
    };
    format!("Holdfast {security}, {length}, data on {}.", settings.file_system)
}

/// Saves a part's plots in `results`, and returns the HTML that shows them. `prefix` is the path from the page to `results`.
fn plot(figures: &Figures, results: &Path, prefix: &str) -> Result<String> {
    let (name, is_timeline) = (figures.part.name(), !figures.timeline.is_empty());
    for theme in svg::THEMES {
        let plot = if is_timeline {
            time_series::memory_and_rate(&figures.timeline, &theme)
        } else {
            svg::bars(figures, &theme)
        };
        save(&results.join(format!("{name}-{}.svg", theme.name)), &plot)?;
    }
    let shown = if is_timeline { "memory and rate over the run" } else { "median and range of each series" };
    Ok(format!(
        "<picture>\n<source media=\"(prefers-color-scheme: dark)\" srcset=\"{prefix}{name}-dark.svg\">\n\
         <img alt=\"{name}: {shown}\" src=\"{prefix}{name}-light.svg\">\n</picture>"
    ))
}

fn rounds_in_words(rounds: usize) -> String {
    format!("{rounds} round{}", if rounds == 1 { "" } else { "s" })
}

/// The names of all generated sections that the main page can have.
fn blocks() -> impl Iterator<Item = &'static str> {
    std::iter::once(GOALS).chain(Part::all().into_iter().map(Part::name))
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
            Self::Network => "network",
            Self::RealDisk => "real-disk",
            Self::Sdks => "sdks",
            Self::Threads => "threads",
            Self::Connections => "connections",
            Self::Restart => "restart",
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
