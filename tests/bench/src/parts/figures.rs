//! The results of one benchmark, and their comparison with its goals.

use serde::Serialize;

use super::Part;
use crate::rounds::Series;
use crate::stats::Spread;

/// A row of the comparison table: either the per-round ratio of two measurements, or one measurement that has a target.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Ratio {
    /// The row's label, such as `a / b`.
    pub name: String,
    /// The minimum, median and maximum over the rounds.
    pub spread: Spread,
    /// The target, if there is one.
    pub goal: Option<Goal>,
}

/// The target of a measurement, usually for its median.
#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Goal {
    AtLeast(f64),
    AtMost(f64),
    /// A limit on the worst round instead of the median.
    AlwaysAtMost(f64),
}

/// The results of one benchmark.
#[derive(Debug, Clone, Serialize)]
pub struct Figures {
    pub part: Part,
    /// The measurements.
    pub series: Vec<Series>,
    /// The comparisons between series, and their goals.
    pub ratios: Vec<Ratio>,
    /// A description of each verification that passed.
    pub checks: Vec<String>,
    /// What went wrong in a benchmark that keeps its other results. The run fails if there is anything.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub failures: Vec<String>,
}

impl Figures {
    /// Creates results that have no comparisons yet.
    pub fn new(part: Part, series: Vec<Series>, checks: Vec<String>) -> Self {
        Self { part, series, ratios: Vec::new(), checks, failures: Vec::new() }
    }

    /// Adds the per-round ratio of the series `left` to the series `right`.
    ///
    /// # Panics
    /// If no series has one of the names.
    pub fn compare(&mut self, left: &str, right: &str, goal: Option<Goal>) {
        if let Some(spread) = Spread::of_ratios(&self.named(left).values(), &self.named(right).values()) {
            self.ratios.push(Ratio { name: format!("{left} / {right}"), spread, goal });
        }
    }

    /// # Panics
    /// If no series has this name.
    pub fn named(&self, name: &str) -> &Series {
        let found = self.series.iter().find(|series| series.name == name);
        found.unwrap_or_else(|| panic!("no series is named {name}"))
    }

    /// Sets a goal for the values of one series, rather than for a ratio.
    pub fn set_goal(&mut self, name: &str, goal: Goal) {
        let series = self.series.iter().find(|series| series.name == name);
        if let Some((series, spread)) = series.and_then(|series| Some((series, series.spread()?))) {
            let name =
                if series.unit.is_empty() { name.to_owned() } else { format!("{name}, {}", series.unit) };
            self.ratios.push(Ratio { name, spread, goal: Some(goal) });
        }
    }
}

impl Goal {
    pub fn is_met(self, spread: Spread) -> bool {
        match self {
            Self::AtLeast(least) => spread.median >= least,
            Self::AtMost(most) => spread.median <= most,
            Self::AlwaysAtMost(most) => spread.max <= most,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rounds::Sample;

    #[test]
    fn series_are_compared_by_name() {
        let series = |name: &str, values: [f64; 2]| Series {
            samples: values.map(Sample::of).to_vec(),
            ..Series::new(name, "/s")
        };
        let all = vec![series("a", [10.0, 30.0]), series("b", [1.0, 2.0])];
        let mut figures = Figures::new(Part::Reserve, all, Vec::new());
        figures.compare("a", "b", Some(Goal::AtLeast(12.0)));
        figures.set_goal("b", Goal::AtMost(2.0));
        assert_eq!(figures.ratios[0].spread.median, 12.5);
        let spread = figures.ratios[0].spread;
        assert!(figures.ratios[0].goal.unwrap().is_met(spread) && !Goal::AtLeast(12.6).is_met(spread));
        assert_eq!(figures.ratios[1].name, "b, /s");
        assert!(Goal::AtMost(13.0).is_met(spread) && !Goal::AlwaysAtMost(13.0).is_met(spread));
    }
}
