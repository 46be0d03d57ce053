//! Reports a run's results as JSON files, Markdown tables and a chart.

mod chain;
mod conditions;
mod marks;
mod overview;
mod sizing;
mod summary;
mod svg;
mod table;

use std::fs;
use std::path::{Path, PathBuf};

use serde::Serialize;

pub use self::summary::Build;
use self::summary::{Settings, Summaries, Summary};
pub use self::table::figure;
use crate::failure::{During, Result};
use crate::machine::{Machine, file_system};
use crate::parts::{Figures, Part};
use crate::peers::{postgres, valkey};
use crate::room::RunConfig;

/// The directory of the JSON summaries and the chart, relative to the output directory.
const DIRECTORY: &str = "performance";
/// The directory of the individual samples, relative to [`DIRECTORY`]. Git ignores it.
const RAW_DIRECTORY: &str = "raw";

/// The results of a run, with the machine and settings that produced them.
#[derive(Debug)]
pub struct Report {
    machine: Machine,
    build: Build,
    parts: Vec<(Figures, Summary)>,
}

impl Report {
    /// Creates a report that has no results yet.
    pub fn new(machine: Machine, build: Build) -> Self {
        Self { machine, build, parts: Vec::new() }
    }

    /// Adds the results of a part that ran with `config`.
    pub fn add(&mut self, figures: Figures, config: &RunConfig) {
        let settings = Settings {
            build: self.build,
            rounds: config.rounds,
            seconds: config.seconds,
            growth_rows: config.growth_rows,
            commands: Some(config.commands),
            file_system: file_system(&config.dir),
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
                    format!("{}\n{}", table::ratios(&figures.ratios), chain::Days::new(summary).phases())
                }
                Part::Sweep => format!("{}\n{}", overview::sweep(summary), table::all(figures)),
                _ => table::all(figures),
            };
            println!("\n{}: {}\n{tables}", figures.part.name(), conditions::of_part(summary));
        }
        let versions: Vec<String> =
            self.machine.versions.iter().map(|(name, version)| format!("{name}: {version}")).collect();
        println!("\n{} UTC; {}", self.machine.at, versions.join("; "));
    }

    /// Saves the results of every measured benchmark as JSON under `out`, and regenerates the chart and the sections of the pages
    /// from all results that are there.
    ///
    /// # Errors
    /// Fails on an I/O error, or if a section's markers are unpaired or repeated.
    pub fn write(&self, out: &Path) -> Result<()> {
        let results = out.join(DIRECTORY);
        let raw = results.join(RAW_DIRECTORY);
        fs::create_dir_all(&raw).during(raw.display())?;
        for (figures, summary) in &self.parts {
            let name = self.build.file_of(figures.part);
            save_json(&results.join(&name), summary)?;
            save_json(&raw.join(&name), figures)?;
        }
        render(out)
    }
}

/// Regenerates the chart and the pages from the summaries under `out`.
fn render(out: &Path) -> Result<()> {
    for (file, text) in rendered(out)? {
        let directory = file.parent().during(file.display())?;
        fs::create_dir_all(directory).during(directory.display())?;
        save(&file, &text)?;
    }
    Ok(())
}

/// The files that depend on the summaries under `out`, with what they should contain.
fn rendered(out: &Path) -> Result<Vec<(PathBuf, String)>> {
    use Part::*;
    let plain = &Summaries::read(&out.join(DIRECTORY));
    let days = plain.part(Chain).map(chain::Days::new);
    let or_missing = |text: Option<String>| text.unwrap_or_else(|| table::NOT_MEASURED.to_owned());
    let main = [
        ("speedups", overview::speedups(plain)),
        ("latencies", overview::latencies(plain)),
        ("conditions", conditions::of_parts(&[RealDisk, Pipelined, Reserve, Checkout, Launch], plain)),
    ];
    let costs = [Chain, Sweep, Read, Order, Refusal, CountList, Lots, Books, Expiry, Trading, Sdks];
    let method = [
        ("trials", overview::trials(plain)),
        ("chain", or_missing(days.as_ref().map(chain::Days::phases))),
        ("sweep", or_missing(plain.part(Sweep).map(overview::sweep))),
        ("costs", overview::costs(plain)),
        ("sdks", overview::sdks(plain)),
        ("conditions", conditions::of_parts(&costs, plain)),
    ];
    let sizing = [
        ("sizing-chain", or_missing(days.as_ref().map(chain::Days::sizing))),
        ("sizing-year", sizing::Measured(plain).year_block()),
        ("sizing", sizing::Measured(plain).block()),
        (
            "conditions",
            conditions::of_parts(&[Chain, Trading, Read, Expiry, Threads, Batch, Budget, Growth], plain),
        ),
    ];
    let mut files = Vec::new();
    for (page, blocks) in
        [("performance.md", &main[..]), ("performance/method.md", &method), ("operating/sizing.md", &sizing)]
    {
        files.push((
            out.join(page),
            marks::fill(fs::read_to_string(out.join(page)).unwrap_or_default(), blocks)?,
        ));
    }
    // The README is outside `out`, so it is changed only if it asks for the table.
    let readme = out.join("../README.md");
    if let Some(page) = fs::read_to_string(&readme).ok().filter(|page| marks::has_block(page, "headline")) {
        files.push((readme, marks::fill(page, &[("headline", overview::headline(plain))])?));
    }
    let chart = |theme: svg::Theme| {
        (out.join(format!("{DIRECTORY}/peers-{}.svg", theme.name)), svg::chart(plain, &theme))
    };
    files.extend(svg::THEMES.map(chart));
    Ok(files)
}

fn save_json(file: &Path, value: &impl Serialize) -> Result<()> {
    save(file, &(serde_json::to_string_pretty(value).during(file.display())? + "\n"))
}

fn save(file: &Path, text: &str) -> Result<()> {
    fs::write(file, text).during(file.display())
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
        for (file, text) in rendered(&docs).unwrap() {
            assert!(fs::read_to_string(&file).unwrap() == text, "{} should be:\n{text}", file.display());
            assert!(!text.contains(table::NOT_MEASURED), "{} lacks a result:\n{text}", file.display());
        }
    }

    #[test]
    fn a_run_is_saved_without_samples_or_goals() {
        let series = |name: &str, values: [f64; 3]| Series {
            samples: values.map(Sample::of).into(),
            ..Series::new(name, "/s")
        };
        let all = vec![series("launch, Holdfast", [8.0, 2.0, 4.0]), series("launch, Valkey", [2.0; 3])];
        let mut figures = Figures::new(Part::RealDisk, all, Vec::new());
        figures.compare("launch, Holdfast", "launch, Valkey", Some(Goal::AtLeast(3.0)));
        figures.set_goal("launch, Valkey", Goal::AtMost(1.0));
        let summary = Summary::example(&figures);
        let out = tempfile::tempdir().unwrap();
        fs::create_dir(out.path().join(DIRECTORY)).unwrap();
        fs::write(out.path().join("performance/reserve.json"), "an unreadable leftover").unwrap();
        Report { machine: summary.machine.clone(), build: Build::Plain, parts: vec![(figures, summary)] }
            .write(out.path())
            .unwrap();

        let read = |file| fs::read_to_string(out.path().join(file)).unwrap();
        let saved: Value = serde_json::from_str(&read("performance/real-disk.json")).unwrap();
        assert_eq!(
            saved["series"]["launch, Holdfast"],
            json!({"unit": "/s", "samples": 3, "min": 2.0, "median": 4.0, "max": 8.0})
        );
        assert_eq!(
            saved["ratios"],
            json!({"launch, Holdfast / launch, Valkey": {"min": 1.0, "median": 2.0, "max": 4.0}})
        );
        let raw: Value = serde_json::from_str(&read("performance/raw/real-disk.json")).unwrap();
        assert_eq!(raw["series"][0]["samples"][0]["value"], 8.0);
        let page = read("performance.md").replace(' ', "");
        assert!(
            page.contains("Valkey|2.00(1.00–4.00)|notmeasuredyet|") && !page.contains("missed"),
            "{page}"
        );
    }
}
