//! Draws the chart of the three systems on disk. Single and pipelined requests each have a column, and each workload a group of bars.

use super::overview::WORKLOADS;
use super::summary::Summaries;
use super::table::figure;
use crate::parts::Part;
use crate::parts::peers::{HOLDFAST, POSTGRES, VALKEY, series_name};
use crate::stats::Spread;

/// The colours for one page background.
pub struct Theme {
    /// `light` or `dark`.
    pub name: &'static str,
    text: &'static str,
    own: &'static str,
    other: &'static str,
}

pub const THEMES: [Theme; 2] = [
    Theme { name: "light", text: "#1f2328", own: "#4f93c8", other: "#b0b7c0" },
    Theme { name: "dark", text: "#e6edf3", own: "#3f86bd", other: "#5b636d" },
];

const COLUMNS: [(Part, &str); 2] = [(Part::RealDisk, "single requests"), (Part::Pipelined, "pipelined")];
const SYSTEMS: [&str; 3] = [HOLDFAST, VALKEY, POSTGRES];
/// The refusals after a sell-out are left to the table.
const SHOWN_WORKLOADS: usize = 3;
const LABELS: f64 = 100.0;
const COLUMN: f64 = 340.0;
const LONGEST_BAR: f64 = 270.0;
const ROW: f64 = 22.0;
const BAR: f64 = 16.0;

/// A bar is a median, and its whisker the range. The bars of one workload have one scale.
pub fn chart(summaries: &Summaries, theme: &Theme) -> String {
    let left = |column: usize| LABELS + COLUMN * column as f64;
    let mut elements = Vec::new();
    for (column, (_, label)) in COLUMNS.into_iter().enumerate() {
        elements.push(text(left(column), 0.0, "font-weight=\"bold\"", label));
    }
    let mut top = ROW;
    for &(workload, label, _) in &WORKLOADS[..SHOWN_WORKLOADS] {
        let rates = SYSTEMS.map(|system| {
            COLUMNS.map(|(part, _)| Some(summaries.series(part, &series_name(workload, system))?.spread))
        });
        let most = rates.iter().flatten().flatten().map(|spread| spread.max).fold(1.0, f64::max);
        elements.push(text(0.0, top, "font-weight=\"bold\"", &format!("{label}, per second")));
        for (system, rates) in SYSTEMS.into_iter().zip(rates) {
            top += ROW;
            elements.push(text(LABELS - 8.0, top, "text-anchor=\"end\"", system));
            let colour = if system == HOLDFAST { theme.own } else { theme.other };
            for (column, rate) in rates.into_iter().enumerate() {
                elements.extend(
                    rate.map(|rate| bar((left(column), top), rate, LONGEST_BAR / most, colour, theme)),
                );
            }
        }
        top += 1.5 * ROW;
    }
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {} {top}\" font-family=\"sans-serif\" font-size=\"13\" \
         fill=\"{}\">\n{}\n</svg>\n",
        left(COLUMNS.len()),
        theme.text,
        elements.join("\n")
    )
}

fn bar((left, top): (f64, f64), rate: Spread, scale: f64, colour: &str, theme: &Theme) -> String {
    let (length, from, to) = (rate.median * scale, left + rate.min * scale, left + rate.max * scale);
    let (bar_top, middle) = (top + (ROW - BAR) / 2.0, top + ROW / 2.0);
    format!(
        "<rect x=\"{left}\" y=\"{bar_top}\" width=\"{length:.1}\" height=\"{BAR}\" fill=\"{colour}\"/>\
         <path d=\"M{from:.1} {middle}H{to:.1}\" stroke=\"{}\"/>{}",
        theme.text,
        text((to + 6.0).round(), top, "", &figure(rate.median))
    )
}

fn text(x: f64, top: f64, attributes: &str, text: &str) -> String {
    format!("<text x=\"{x}\" y=\"{}\" {attributes}>{text}</text>", top + ROW / 2.0 + 4.5)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rounds::single_value;

    #[test]
    fn both_columns_share_a_workloads_scale() {
        let run = |part, rate| (part, vec![single_value("launch, Holdfast", "/s", rate)]);
        let plot = chart(
            &Summaries::example([run(Part::RealDisk, 500.0), run(Part::Pipelined, 1000.0)]),
            &THEMES[0],
        );
        assert!(plot.contains("width=\"135.0\"") && plot.contains("width=\"270.0\""), "{plot}");
        assert_eq!(plot.matches("<rect").count(), 2);
    }
}
