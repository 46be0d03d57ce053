//! Draws each policy's broken promises against its kept order lines, for groups and for single stores.

use crate::scenario::Scenario;
use crate::study::{Study, curves};

const COLOURS: [&str; 4] = ["#8c959f", "#b35900", "#2f6f9f", "#0b6e4f"];
/// The size of a panel, and its distance from the top.
const WIDTH: f64 = 330.0;
const HEIGHT: f64 = 270.0;
const TOP: f64 = 84.0;
/// The marks of the vertical axis.
const RATES: [f64; 4] = [0.0, 5.0, 10.0, 15.0];

fn text(x: f64, y: f64, attributes: &str, content: &str) -> String {
    format!(r#"<text x="{x:.1}" y="{y:.1}" {attributes}>{content}</text>"#)
}

pub fn svg(study: &mut Study) -> String {
    let mut parts = vec![
        r##"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 800 404" font-family="sans-serif" font-size="12" fill="#1f2328">"##.to_owned(),
        r#"<rect width="800" height="404" rx="6" fill="white"/>"#.to_owned(),
        text(20.0, 24.0, r#"font-size="14" font-weight="bold""#, "Simulation: promises broken at the pick, per 1,000"),
        text(400.0, 394.0, r#"text-anchor="middle""#, "Order lines kept, against the 15-minute upload. Labels are flat safety stocks, or planned risks."),
    ];
    for (((name, _), colour), x) in curves().iter().zip(COLOURS).zip([20.0, 150.0, 300.0, 500.0]) {
        parts.push(text(x, 46.0, &format!(r#"fill="{colour}""#), &format!("● {name}")));
    }
    for (title, is_grouped, left) in [("Groups of three stores", true, 50.0), ("Single stores", false, 445.0)]
    {
        parts.push(text(left, TOP - 10.0, r#"font-weight="bold""#, title));
        panel(study, Scenario { is_grouped, ..Scenario::BASE }, left, &mut parts);
    }
    parts.join("\n") + "\n</svg>\n"
}

fn panel(study: &mut Study, scenario: Scenario, left: f64, parts: &mut Vec<String>) {
    let curves = curves().map(|(_, points)| {
        Vec::from_iter(points.into_iter().map(|(label, policy)| (label, study.point(scenario, policy))))
    });
    let percents = || curves.iter().flatten().map(|(_, (kept, _))| 100.0 * kept);
    let (low, high) = (percents().fold(100.0, f64::min).floor(), percents().fold(100.0, f64::max).ceil());
    let x = |percent: f64| left + WIDTH * (percent - low) / (high - low);
    let y = |rate: f64| TOP + HEIGHT * (1.0 - rate / RATES[3]);
    for rate in RATES {
        parts.push(format!(r##"<path d="M{left} {:.1}h{WIDTH}" stroke="#e4e7eb"/>"##, y(rate)));
        parts.push(text(left - 6.0, y(rate) + 4.0, r#"text-anchor="end""#, &rate.to_string()));
    }
    let step = if high - low > 10.0 { 5 } else { 2 };
    for percent in (low as u32..=high as u32).filter(|percent| percent % step == 0).map(f64::from) {
        parts.push(format!(r##"<path d="M{:.1} {TOP}v{HEIGHT}" stroke="#e4e7eb"/>"##, x(percent)));
        parts.push(text(x(percent), TOP + HEIGHT + 16.0, r#"text-anchor="middle""#, &format!("{percent} %")));
    }
    // The two middle curves nearly coincide, so the first is wider and has the labels of both.
    let styles = [(2, None), (4, Some((-12.0, -4.0))), (1, None), (2, Some((5.0, 11.0)))];
    for ((points, colour), (width, label_offset)) in curves.iter().zip(COLOURS).zip(styles) {
        let mut line = Vec::new();
        for (label, (kept, broken)) in points {
            let (x, y) = (x(100.0 * kept), y(*broken));
            line.push(format!("{x:.1},{y:.1}"));
            parts.push(format!(r#"<circle cx="{x:.1}" cy="{y:.1}" r="{width}.9" fill="{colour}"/>"#));
            let style = format!(r#"font-size="10" fill="{colour}""#);
            parts.extend(
                label_offset.map(|(right, down)| {
                    text(x + right, y + down, &style, label.trim_start_matches("risk "))
                }),
            );
        }
        let line = line.join(" ");
        parts.push(format!(
            r#"<polyline points="{line}" fill="none" stroke="{colour}" stroke-width="{width}"/>"#
        ));
    }
}
