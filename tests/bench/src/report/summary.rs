//! The JSON summary that is saved for each part. The performance and sizing pages are rendered from these files, so a run of one part
//! keeps the figures of the others.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use clap::ValueEnum;
use serde::{Deserialize, Serialize};

use crate::credentials::Security;
use crate::failure::During;
use crate::machine::Machine;
use crate::parts::{Figures, Part};
use crate::rounds::Series;
use crate::stats::Spread;

/// How the measured programs were compiled.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Build {
    /// By `cargo build --release`
    Plain,
    /// By `scripts/release`
    Guided,
}

impl Build {
    pub fn label(self) -> &'static str {
        match self {
            Self::Plain => "plain",
            Self::Guided => "profile-guided",
        }
    }

    /// The name of the file with a part's results.
    pub fn file_of(self, part: Part) -> String {
        format!("{}{}.json", part.name(), if self == Self::Guided { "-guided" } else { "" })
    }
}

/// The settings that a part ran with.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Settings {
    pub build: Build,
    pub rounds: usize,
    pub seconds: u64,
    pub growth_rows: u64,
    /// `None` in a summary whose run did not record it.
    pub commands: Option<u64>,
    pub file_system: String,
    pub due_holds: u64,
    pub security: Security,
    pub postgres: String,
    pub valkey: BTreeMap<String, String>,
}

/// A part's results without its individual samples.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Summary {
    pub machine: Machine,
    pub settings: Settings,
    pub series: BTreeMap<String, SeriesSummary>,
    /// Ratios are taken within each round, so they cannot be derived from `series`.
    pub ratios: BTreeMap<String, Spread>,
    pub checks: Vec<String>,
}

#[derive(Debug, Serialize, Deserialize)]
pub struct SeriesSummary {
    pub unit: String,
    /// The number of samples, usually one per round.
    pub samples: usize,
    #[serde(flatten)]
    pub spread: Spread,
    /// The median of each secondary measurement.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub beside: BTreeMap<String, f64>,
}

impl Summary {
    pub fn new(machine: Machine, settings: Settings, figures: &Figures) -> Self {
        let series = figures
            .series
            .iter()
            .filter_map(|series| Some((series.name.clone(), SeriesSummary::of(series)?)));
        // The other rows only give a target to a single series.
        let ratios = figures.ratios.iter().filter(|ratio| ratio.name.contains(" / "));
        let failures = figures.failures.iter().map(|failure| format!("**Failed** at {failure}"));
        Self {
            machine,
            settings,
            series: series.collect(),
            ratios: ratios.map(|ratio| (ratio.name.clone(), ratio.spread)).collect(),
            checks: figures.checks.iter().cloned().chain(failures).collect(),
        }
    }
}

impl SeriesSummary {
    fn of(series: &Series) -> Option<Self> {
        let names: BTreeSet<&String> =
            series.samples.iter().flat_map(|sample| sample.beside.keys()).collect();
        let beside =
            names.into_iter().filter_map(|name| Some((name.clone(), series.spread_of(name)?.median)));
        Some(Self {
            unit: series.unit.to_owned(),
            samples: series.samples.len(),
            spread: series.spread()?,
            beside: beside.collect(),
        })
    }
}

/// The saved summaries of the plain build, including those of earlier runs.
pub struct Summaries(Vec<(Part, Summary)>);

impl Summaries {
    /// Reads the summaries in `directory`. An unreadable file is reported and skipped, so that a leftover cannot fail a finished run.
    pub fn read(directory: &Path) -> Self {
        let read = |&part: &Part| {
            let file = Some(directory.join(Build::Plain.file_of(part))).filter(|file| file.exists())?;
            let text = fs::read_to_string(&file).during(file.display());
            let summary = text.and_then(|text| serde_json::from_str(&text).during(file.display()));
            Some((part, summary.inspect_err(|error| eprintln!("ignored {error}; measure it again")).ok()?))
        };
        Self(Part::value_variants().iter().filter_map(read).collect())
    }

    pub fn part(&self, part: Part) -> Option<&Summary> {
        self.0.iter().find(|(other, _)| *other == part).map(|(_, summary)| summary)
    }

    pub fn series(&self, part: Part, name: &str) -> Option<&SeriesSummary> {
        self.part(part)?.series.get(name)
    }

    /// The median of a series, or of its secondary measurement named by `beside`.
    pub fn median(&self, part: Part, name: &str, beside: Option<&str>) -> Option<f64> {
        let series = self.series(part, name)?;
        beside.map_or(Some(series.spread.median), |name| series.beside.get(name).copied())
    }
}

#[cfg(test)]
impl Summary {
    /// Summarises `figures` with the machine and settings of a published run.
    pub fn example(figures: &Figures) -> Self {
        let published: Self =
            serde_json::from_str(include_str!("../../../../docs/performance/launch.json")).unwrap();
        Self::new(published.machine, published.settings, figures)
    }
}

#[cfg(test)]
impl Summaries {
    pub fn example(parts: impl IntoIterator<Item = (Part, Vec<Series>)>) -> Self {
        let figures = parts.into_iter().map(|(part, series)| Figures::new(part, series, Vec::new()));
        Self(figures.map(|figures| (figures.part, Summary::example(&figures))).collect())
    }
}
