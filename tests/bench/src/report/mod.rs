//! Reports a run's results as JSON files, Markdown tables and SVG plots.

mod chain;
mod conditions;
mod marks;
mod overview;
mod sizing;
mod summary;
mod svg;
mod table;
mod time_series;

use std::fs;
use std::path::Path;

use serde::Serialize;

use self::summary::{Settings, Summaries, Summary};
pub use self::table::figure;
use crate::failure::{During, Result};
use crate::machine::{Machine, file_system};
use crate::parts::{Figures, Part};
use crate::room::RunConfig;
use crate::{postgres, valkey};

/// The page of a full run. In `docs` it has the sections of [`overview`]; a new one has a section for each part.
const MAIN_PAGE: &str = "performance.md";
/// The page of the other parts with published results. Each has its own comparisons, machine and date.
const OTHER_PAGES: [&str; 2] = ["performance/agent-and-planner.md", "performance/age.md"];
const CHAIN_PAGE: &str = "performance/chain.md";
/// The path of the sizing page, followed by the names of its generated sections.
const SIZING_PAGE: &str = "operating/sizing.md";
const SIZING: &str = "sizing";
const SIZING_CHAIN: &str = "sizing-chain";
const SIZING_YEAR: &str = "sizing-year";
/// The directory of the JSON summaries and plots, relative to the output directory.
const DIRECTORY: &str = "performance";
/// The directory of the individual samples, relative to [`DIRECTORY`]. Git ignores it.
const RAW_DIRECTORY: &str = "raw";

/// The results of a run, with the machine and settings that produced them.
#[derive(Debug)]
pub struct Report {
    machine: Machine,
    parts: Vec<(Figures, Summary)>,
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
            commands: Some(config.commands),
            file_system: file_system(if matches!(figures.part, Part::RealDisk | Part::DiskTail) {
                &config.disk_dir
            } else {
                &config.dir
            }),
            due_holds: config.due_holds,
            security: config.security,
            postgres: postgres::SETTINGS.to_owned(),
            valkey: valkey::SETTINGS.map(|(name, value)| (name.to_owned(), value.to_owned())).into(),
        };
        let summary = Summary::new(self.machine.clone(), settings, &figures);
        self.parts.push((figures, summary));
    }

    /// Prints every benchmark's tables, and the machine and versions that they were measured on.
    pub fn print(&self) {
        for (figures, summary) in &self.parts {
            let tables = match figures.part {
                Part::Chain => {
                    let days = chain::Days::new(summary);
                    let published = days.blocks().into_iter().map(|(_, text)| text);
                    std::iter::once(days.targets()).chain(published).map(|text| text + "\n").collect()
                }
                _ => table::all(figures),
            };
            println!("\n{}: {}\n{tables}", figures.part.name(), conditions::of_part(figures.part, summary));
        }
        let versions: Vec<String> =
            self.machine.versions.iter().map(|(name, version)| format!("{name}: {version}")).collect();
        println!("\n{}\n{}", conditions::time_and_machine(&self.machine), versions.join("; "));
    }

    /// Saves the results of every measured benchmark as JSON under `out`, and updates the generated sections that the pages have for
    /// it. A missing main page is created with sections for all benchmarks. Other sections stay unchanged.
    ///
    /// # Errors
    /// Fails on an I/O error, or if a section's markers are unpaired or repeated.
    pub fn write(&self, out: &Path) -> Result<()> {
        let results = out.join(DIRECTORY);
        let raw = results.join(RAW_DIRECTORY);
        fs::create_dir_all(&raw).during(raw.display())?;
        for (figures, summary) in &self.parts {
            let name = format!("{}.json", figures.part.name());
            save_json(&results.join(&name), summary)?;
            save_json(&raw.join(&name), figures)?;
            // The main page shows this plot outside its generated sections.
            if !figures.timeline.is_empty() {
                plot(figures, &results, "")?;
            }
        }
        let summaries = Summaries::read(&results);
        self.write_main_page(out, &summaries)?;
        for file in OTHER_PAGES.map(|page| out.join(page)) {
            let Ok(page) = fs::read_to_string(&file) else { continue };
            save(&file, &self.with_parts(page, &results, "")?)?;
        }
        fill(&out.join(SIZING_PAGE), sizing_blocks(&summaries))?;
        fill(&out.join(CHAIN_PAGE), chain_blocks(&summaries))?;
        eprintln!("written: {} and {}", out.join(MAIN_PAGE).display(), results.display());
        Ok(())
    }

    fn write_main_page(&self, out: &Path, summaries: &Summaries) -> Result<()> {
        let file = out.join(MAIN_PAGE);
        let mut page = fs::read_to_string(&file).unwrap_or_else(|_| marks::empty_page());
        for (name, text) in overview::blocks(summaries) {
            if marks::has_block(&page, name) {
                page = marks::replace(&page, name, &text)?;
            }
        }
        save(&file, &self.with_parts(page, &out.join(DIRECTORY), &format!("{DIRECTORY}/"))?)
    }

    /// Fills the sections of `page` that are named after a measured part. `prefix` is the path from the page to `results`.
    fn with_parts(&self, mut page: String, results: &Path, prefix: &str) -> Result<String> {
        for (figures, summary) in &self.parts {
            if !marks::has_block(&page, figures.part.name()) {
                continue;
            }
            let checks: Vec<String> = figures.checks.iter().map(|check| format!("- {check}\n")).collect();
            let block = format!(
                "{} {}\n\n{}\n\n{}{}\nChecks:\n\n{}",
                conditions::of_part(figures.part, summary),
                conditions::time_and_machine(&summary.machine),
                // The series of `age` have too many units for one plot.
                if figures.part == Part::Age { String::new() } else { plot(figures, results, prefix)? },
                table::published_ratios(summary),
                table::series(figures),
                checks.concat()
            );
            page = marks::replace(&page, figures.part.name(), &block)?;
        }
        Ok(page)
    }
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

/// The names of the generated sections of a new main page.
fn blocks() -> impl Iterator<Item = &'static str> {
    Part::all().into_iter().map(Part::name)
}

fn sizing_blocks(summaries: &Summaries) -> Vec<(&'static str, String)> {
    let measured = sizing::Measured(summaries);
    let chain =
        summaries.part(Part::Chain.name()).map(|summary| (SIZING_CHAIN, chain::Days::new(summary).sizing()));
    [(SIZING, measured.block()), (SIZING_YEAR, measured.year_block())].into_iter().chain(chain).collect()
}

fn chain_blocks(summaries: &Summaries) -> Vec<(&'static str, String)> {
    let Some(summary) = summaries.part(Part::Chain.name()) else { return Vec::new() };
    let mut blocks = chain::Days::new(summary).blocks();
    blocks.push(("conditions", conditions::of_parts(&[Part::Chain], summaries)));
    blocks
}

/// Regenerates these sections of a page, and appends those that it lacks.
fn fill(file: &Path, blocks: Vec<(&str, String)>) -> Result<()> {
    if let Some(directory) = file.parent() {
        fs::create_dir_all(directory).during(directory.display())?;
    }
    let mut page = fs::read_to_string(file).unwrap_or_default();
    for (name, text) in blocks {
        if !marks::has_block(&page, name) {
            page += &marks::empty_block(name);
        }
        page = marks::replace(&page, name, &text)?;
    }
    if page.is_empty() { Ok(()) } else { save(file, &page) }
}

fn save_json(file: &Path, value: &impl Serialize) -> Result<()> {
    save(file, &(serde_json::to_string_pretty(value).during(file.display())? + "\n"))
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
            Self::DiskTail => "disk-tail",
            Self::Age => "age",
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
            Self::Office => "office",
            Self::Chain => "chain",
            Self::Agent => "agent",
            Self::Tills => "tills",
            Self::Ledger => "ledger",
            Self::Trading => "trading",
            Self::Archive => "archive",
            Self::Baseline => "baseline",
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::parts::Goal;
    use crate::rounds::{Sample, Series};

    #[test]
    fn published_tables_match_the_published_summaries() {
        let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs");
        let summaries = Summaries::read(&docs.join(DIRECTORY));
        for (file, blocks) in [
            (MAIN_PAGE, overview::blocks(&summaries).to_vec()),
            (SIZING_PAGE, sizing_blocks(&summaries)),
            (CHAIN_PAGE, chain_blocks(&summaries)),
        ] {
            let page = fs::read_to_string(docs.join(file)).unwrap();
            assert_eq!(page.matches("<!-- bench:").count(), blocks.len(), "{file} has an unknown block");
            for (name, text) in blocks {
                assert!(!text.contains(table::NOT_MEASURED), "{text}");
                assert!(marks::replace(&page, name, &text).unwrap() == page, "{file} should have:\n{text}");
            }
        }
    }

    #[test]
    fn a_run_saves_summaries_without_samples_or_goals() {
        let series = |name: &str, values: [f64; 3]| Series {
            samples: values.map(Sample::of).into(),
            ..Series::new(name, "/s")
        };
        let all = vec![series("a", [8.0, 2.0, 4.0]), series("b", [2.0; 3])];
        let mut figures = Figures::new(Part::Hot, all, Vec::new());
        figures.compare("a", "b", Some(Goal::AtLeast(3.0)));
        figures.set_goal("b", Goal::AtMost(1.0));
        let summary = Summary::example(&figures);
        let out = tempfile::tempdir().unwrap();
        fs::create_dir(out.path().join(DIRECTORY)).unwrap();
        fs::write(out.path().join("performance/reserve.json"), "an unreadable leftover").unwrap();
        Report { machine: summary.machine.clone(), parts: vec![(figures, summary)] }
            .write(out.path())
            .unwrap();

        let read = |file| fs::read_to_string(out.path().join(file)).unwrap();
        let saved: Value = serde_json::from_str(&read("performance/hot.json")).unwrap();
        assert_eq!(
            saved["series"]["a"],
            json!({"unit": "/s", "samples": 3, "min": 2.0, "median": 4.0, "max": 8.0})
        );
        assert_eq!(saved["ratios"], json!({"a / b": {"min": 1.0, "median": 2.0, "max": 4.0}}));
        let raw: Value = serde_json::from_str(&read("performance/raw/hot.json")).unwrap();
        assert_eq!(raw["series"][0]["samples"][0]["value"], 8.0);
        let page = read(MAIN_PAGE);
        assert!(page.contains("2.00 (1.00–4.00)") && !page.contains("missed"), "{page}");
    }
}
