//! A plot of a long run: each node's resident memory above, and the command rate below, on one time axis.

use std::fmt::Write;

use super::svg::Theme;
use super::table::figure;
use crate::parts::trading::timeline::{MIB, Point};

const WIDTH: f64 = 760.0;
const HEIGHT: f64 = 480.0;
const LEFT: f64 = 84.0;
const RIGHT: f64 = WIDTH - 20.0;
const PANEL_HEIGHT: f64 = 180.0;
const MEMORY_TOP: f64 = 32.0;
const RATE_TOP: f64 = 248.0;
/// The maximum number of intervals between ticks on an axis.
const MAX_STEPS: f64 = 6.0;
/// The colours of the nodes, legible on light and dark backgrounds. Their dashes tell them apart without colour.
const NODE_STYLES: [(&str, &str); 3] = [("#3d8bc4", "none"), ("#d9822b", "6 3"), ("#3fa672", "2 2")];
/// Shorter intervals between samples are not plotted, because their rate is too noisy. The last interval of a run can be this short.
const MIN_INTERVAL_SECONDS: f64 = 0.5;

/// An axis from 0 to a round number.
struct Axis {
    step: f64,
    steps: u32,
}

impl Axis {
    fn up_to(most: f64) -> Self {
        let least_step = (most / MAX_STEPS).max(1.0);
        let power = 10_f64.powf(least_step.log10().floor());
        let step = [1.0, 2.0, 5.0].map(|times| times * power).into_iter().find(|&step| step >= least_step);
        let step = step.unwrap_or(10.0 * power);
        Self { step, steps: ((most / step).ceil() as u32).max(1) }
    }

    fn share(&self, value: f64) -> f64 {
        value / (self.step * f64::from(self.steps))
    }

    /// Returns each tick's position, as a fraction of the axis length, and its label.
    fn ticks(&self) -> impl Iterator<Item = (f64, String)> {
        (0..=self.steps).map(|number| {
            let value = self.step * f64::from(number);
            (self.share(value), if value < 100.0 { format!("{value:.0}") } else { figure(value) })
        })
    }
}

struct Plot<'a> {
    svg: String,
    time: Axis,
    theme: &'a Theme,
}

/// The plot of a run's samples.
pub fn memory_and_rate(points: &[Point], theme: &Theme) -> String {
    let time = Axis::up_to(points.last().map_or(0.0, |point| point.seconds));
    let mut plot = Plot { svg: String::new(), time, theme };
    plot.add(&format!(
        r#"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {HEIGHT}" font-family="sans-serif" font-size="13" fill="{}">"#,
        theme.text
    ));

    let most_bytes = points.iter().flat_map(|point| &point.resident_bytes).max();
    let memory = Axis::up_to(most_bytes.map_or(0.0, |&bytes| bytes as f64 / MIB));
    plot.frame(MEMORY_TOP, &memory, "resident memory, MiB");
    let nodes = points.first().map_or(0, |point| point.resident_bytes.len());
    for (node, style) in (0..nodes).zip(NODE_STYLES.into_iter().cycle()) {
        let values = points.iter().map(|point| (point.seconds, point.resident_bytes[node] as f64 / MIB));
        plot.curve(MEMORY_TOP, &memory, values, style);
        let x = LEFT + 110.0 * node as f64;
        plot.polyline(&format!("{x},12 {},12", x + 28.0), style);
        plot.text(x + 34.0, 16.5, "start", &format!("node {}", node + 1));
    }

    let rates = rates(points);
    let rate = Axis::up_to(rates.iter().map(|&(_, rate)| rate).fold(0.0, f64::max));
    plot.frame(RATE_TOP, &rate, "commands per second");
    plot.curve(RATE_TOP, &rate, rates.into_iter(), (theme.text, "none"));
    plot.text(f64::midpoint(LEFT, RIGHT), HEIGHT - 10.0, "middle", "seconds since the start of the run");
    plot.add("</svg>");
    plot.svg
}

/// The end of each interval between two samples, and its commands per second.
fn rates(points: &[Point]) -> Vec<(f64, f64)> {
    let pairs = points.iter().zip(points.iter().skip(1));
    let pairs = pairs.filter(|(from, to)| to.seconds - from.seconds >= MIN_INTERVAL_SECONDS);
    pairs
        .map(|(from, to)| (to.seconds, (to.commands - from.commands) as f64 / (to.seconds - from.seconds)))
        .collect()
}

impl Plot<'_> {
    /// Draws a panel's grid, the ticks of both axes and its title.
    fn frame(&mut self, top: f64, axis: &Axis, title: &str) {
        let (bottom, grid) = (top + PANEL_HEIGHT, self.theme.other);
        for (share, label) in axis.ticks() {
            let y = bottom - share * PANEL_HEIGHT;
            self.add(&format!(r#"<path d="M{LEFT} {y:.1}H{RIGHT}" stroke="{grid}" stroke-width="0.5"/>"#));
            self.text(LEFT - 8.0, y + 4.5, "end", &label);
        }
        for (share, label) in self.time.ticks().collect::<Vec<_>>() {
            let x = LEFT + share * (RIGHT - LEFT);
            self.add(&format!(r#"<path d="M{x:.1} {bottom}v5" stroke="{grid}"/>"#));
            self.text(x, bottom + 19.0, "middle", &label);
        }
        let middle = top + PANEL_HEIGHT / 2.0;
        self.add(&format!(
            r#"<text transform="translate(14 {middle}) rotate(-90)" text-anchor="middle">{title}</text>"#
        ));
    }

    fn curve(
        &mut self,
        top: f64,
        axis: &Axis,
        values: impl Iterator<Item = (f64, f64)>,
        style: (&str, &str),
    ) {
        let corners = values.map(|(seconds, value)| {
            let x = LEFT + self.time.share(seconds) * (RIGHT - LEFT);
            format!("{x:.1},{:.1}", top + (1.0 - axis.share(value)) * PANEL_HEIGHT)
        });
        let corners = corners.collect::<Vec<_>>().join(" ");
        self.polyline(&corners, style);
    }

    fn polyline(&mut self, corners: &str, (colour, dashes): (&str, &str)) {
        self.add(&format!(
            r#"<polyline points="{corners}" fill="none" stroke="{colour}" stroke-width="1.3" stroke-dasharray="{dashes}"/>"#
        ));
    }

    fn text(&mut self, x: f64, y: f64, anchor: &str, text: &str) {
        self.add(&format!(r#"<text x="{x:.1}" y="{y:.1}" text-anchor="{anchor}">{text}</text>"#));
    }

    fn add(&mut self, element: &str) {
        writeln!(self.svg, "{element}").expect("writing to a string cannot fail");
    }
}

#[cfg(test)]
mod tests {
    use super::super::svg::THEMES;
    use super::*;

    #[test]
    fn an_axis_ends_at_a_round_number() {
        let labels = |most| Axis::up_to(most).ticks().map(|(_, label)| label).collect::<Vec<_>>();
        assert_eq!(labels(430.0), ["0", "100", "200", "300", "400", "500"]);
        assert_eq!(labels(70_000.0), ["0", "20,000", "40,000", "60,000", "80,000"]);
        assert_eq!(labels(0.0), ["0", "1"]);
    }

    #[test]
    fn curves_are_scaled_from_zero() {
        let point = |seconds, commands, mebibytes: u64| Point {
            seconds,
            commands,
            resident_bytes: vec![mebibytes << 20],
            disk_bytes: Vec::new(),
        };
        let plot =
            memory_and_rate(&[point(0.0, 0, 0), point(1.0, 600, 300), point(2.0, 900, 600)], &THEMES[0]);
        assert!(plot.contains(r#"points="84.0,212.0 412.0,122.0 740.0,32.0""#), "{plot}");
        assert!(plot.contains(r#"points="412.0,248.0 740.0,338.0""#), "{plot}");
        assert!(!memory_and_rate(&[], &THEMES[1]).contains("NaN"));
    }
}
