//! Renders results as aligned Markdown tables, which are also readable in a terminal.

use crate::parts::{Figures, Goal, Ratio};
use crate::rounds::Series;
use crate::stats::Spread;

/// The cell of a figure whose part has not been run.
pub const NOT_MEASURED: &str = "not measured yet";

/// The secondary measurements that get a column: each one's key in `Sample::beside`, and its heading.
const BESIDE: [(&str, &str); 7] = [
    ("p50Ms", "p50 ms"),
    ("p99Ms", "p99 ms"),
    ("leaderMicros", "leader µs"),
    ("followerMicros", "follower µs"),
    ("orderMicros", "order service µs"),
    ("loadMicros", "load µs"),
    ("failed", "failed"),
];

/// Renders a benchmark's comparison table, if it has comparisons, followed by its measurement table.
pub fn all(figures: &Figures) -> String {
    let series = series(figures);
    if figures.ratios.is_empty() { series } else { format!("{}\n{series}", ratios(&figures.ratios)) }
}

/// The comparison table for the terminal, which shows a developer whether each goal was met.
pub fn ratios(ratios: &[Ratio]) -> String {
    let header = ["compared", "min", "median", "max", "goal", ""].map(str::to_owned).to_vec();
    let rows = ratios.iter().map(|ratio| {
        let spread = [ratio.spread.min, ratio.spread.median, ratio.spread.max].map(figure);
        let (goal, verdict) = match ratio.goal {
            None => (String::new(), ""),
            Some(goal) => (format_goal(goal), if goal.is_met(ratio.spread) { "met" } else { "**missed**" }),
        };
        [vec![ratio.name.clone()], spread.to_vec(), vec![goal, verdict.to_owned()]].concat()
    });
    table(header, rows.collect())
}

/// The measurement table, with the medians of the secondary measurements.
fn series(figures: &Figures) -> String {
    let is_measured = |name: &str| figures.series.iter().any(|series| series.spread_of(name).is_some());
    let beside: Vec<(&str, &str)> = BESIDE.into_iter().filter(|(name, _)| is_measured(name)).collect();
    let mut header = ["measured", "unit", "min", "median", "max"].map(str::to_owned).to_vec();
    header.extend(beside.iter().map(|(_, heading)| (*heading).to_owned()));
    let row = |series: &Series| {
        let spread = series.spread()?;
        let mut cells = vec![series.name.clone(), series.unit.to_owned()];
        cells.extend([spread.min, spread.median, spread.max].map(figure));
        let median_of = |(name, _): &(&str, &str)| series.spread_of(name).map(|spread| figure(spread.median));
        cells.extend(beside.iter().map(|column| median_of(column).unwrap_or_default()));
        Some(cells)
    };
    table(header, figures.series.iter().filter_map(row).collect())
}

fn format_goal(goal: Goal) -> String {
    match goal {
        Goal::AtLeast(least) => format!("≥ {}", figure(least)),
        Goal::AtMost(most) => format!("≤ {}", figure(most)),
        Goal::AlwaysAtMost(most) => format!("max ≤ {}", figure(most)),
    }
}

/// Formats a median, followed by the range unless all samples are equal.
pub fn median_and_range(spread: Spread) -> String {
    let [min, median, max] = [spread.min, spread.median, spread.max].map(figure);
    if min == max { median } else { format!("{median} ({min}–{max})") }
}

/// Formats a figure that may not have been measured.
pub fn cell(value: Option<f64>) -> String {
    value.map_or_else(|| NOT_MEASURED.to_owned(), figure)
}

/// Formats a number with about three significant digits, or as an integer with thousands separators from 100 up.
pub fn figure(value: f64) -> String {
    if value.abs() >= 100.0 {
        let digits = format!("{value:.0}");
        let grouped = digits.as_bytes().rchunks(3).rev().map(String::from_utf8_lossy);
        grouped.collect::<Vec<_>>().join(",").replacen("-,", "-", 1)
    } else if value.abs() >= 10.0 {
        format!("{value:.1}")
    } else {
        format!("{value:.2}")
    }
}

/// Renders a table with a left-aligned first column and right-aligned other columns.
pub fn table(header: Vec<String>, rows: Vec<Vec<String>>) -> String {
    let width = |index: usize| {
        let column = std::iter::once(&header).chain(&rows).map(|row| row[index].chars().count());
        column.max().unwrap_or(0).max(3)
    };
    let widths: Vec<usize> = (0..header.len()).map(width).collect();
    let line = |row: &Vec<String>| {
        let cells = row.iter().zip(&widths).enumerate();
        let cells = cells.map(
            |(index, (cell, &width))| {
                if index == 0 { format!("{cell:<width$}") } else { format!("{cell:>width$}") }
            },
        );
        format!("| {} |\n", cells.collect::<Vec<_>>().join(" | "))
    };
    let rule = widths.iter().enumerate().map(|(index, &width)| {
        if index == 0 { "-".repeat(width) } else { format!("{}:", "-".repeat(width - 1)) }
    });
    let rule = format!("| {} |\n", rule.collect::<Vec<_>>().join(" | "));
    [vec![line(&header), rule], rows.iter().map(line).collect()].concat().concat()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parts::Part;
    use crate::rounds::Sample;

    fn figures() -> Figures {
        let mut fast = Sample::of(12_000.0);
        fast.note("p50Ms", 1.5);
        let series = vec![
            Series { samples: vec![fast], ..Series::new("fast", "/s") },
            Series { samples: vec![Sample::of(3000.0)], ..Series::new("slow", "/s") },
        ];
        let mut figures = Figures::new(Part::Reserve, series, Vec::new());
        figures.compare("fast", "slow", Some(Goal::AtLeast(5.0)));
        figures.compare("slow", "fast", None);
        figures
    }

    #[test]
    fn comparison_table_shows_goals_and_verdicts() {
        let text = ratios(&figures().ratios);
        let lines: Vec<&str> = text.lines().collect();
        assert_eq!(lines.len(), 4);
        assert_eq!(lines[2], "| fast / slow | 4.00 |   4.00 | 4.00 | ≥ 5.00 | **missed** |");
        assert_eq!(lines[3], "| slow / fast | 0.25 |   0.25 | 0.25 |        |            |");
    }

    #[test]
    fn only_measured_secondary_values_get_a_column() {
        let text = series(&figures());
        assert!(text.starts_with("| measured | unit |    min | median |    max | p50 ms |\n"), "{text}");
        assert!(text.contains("| fast     |   /s | 12,000 | 12,000 | 12,000 |   1.50 |"), "{text}");
        assert!(text.contains("| slow     |   /s |  3,000 |  3,000 |  3,000 |        |"), "{text}");
    }

    #[test]
    fn numbers_are_rounded_and_grouped_by_thousands() {
        let cases =
            [(0.0, "0.00"), (1.234, "1.23"), (45.67, "45.7"), (999.6, "1,000"), (1_234_567.0, "1,234,567")];
        for (value, text) in cases {
            assert_eq!(figure(value), text);
        }
        assert_eq!(figure(-123.0), "-123");
    }
}
