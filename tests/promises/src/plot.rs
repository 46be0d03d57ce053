//! Draws the short picks of the baselines and of the recommended setting in each world.

use crate::policy::Policy;
use crate::study::Study;
use crate::tables::cases;

const SERIES: [(&str, &str); 3] =
    [("15-minute upload", "#8c959f"), ("with equal counting", "#b35900"), ("recommended", "#0b6e4f")];
/// Where the bars begin, the length of the longest, and the height of each.
const LEFT: f64 = 210.0;
const TOP: f64 = 62.0;
const WIDTH: f64 = 540.0;
const BAR: f64 = 11.0;

fn text(x: f64, y: f64, attributes: &str, content: &str) -> String {
    format!(r#"<text x="{x:.1}" y="{y:.1}" {attributes}>{content}</text>"#)
}

pub fn svg(study: &mut Study) -> String {
    let mut parts = vec![
        r##"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 800 420" font-family="sans-serif" font-size="12" fill="#1f2328">"##.to_owned(),
        r#"<rect width="800" height="420" rx="6" fill="white"/>"#.to_owned(),
        text(20.0, 24.0, r#"font-size="14" font-weight="bold""#, "Simulation: short picks per 1,000 order lines"),
    ];
    for ((name, colour), offset) in SERIES.into_iter().zip([0.0, 150.0, 310.0]) {
        parts.push(text(LEFT + offset, 48.0, &format!(r#"fill="{colour}""#), &format!("● {name}")));
    }
    let chains = Vec::from_iter(cases().map(|(name, case)| {
        let policies = [Policy::BASELINE, study.equal_effort(case), Policy::recommended(case)];
        (name, policies.map(|policy| study.total(case, policy).short_rate()))
    }));
    let highest = chains.iter().flat_map(|&(_, rates)| rates).fold(1.0, f64::max);
    let mut y = TOP;
    for (name, rates) in chains {
        parts.push(text(LEFT - 8.0, y + 20.0, r#"text-anchor="end""#, &name));
        for (rate, (_, colour)) in rates.into_iter().zip(SERIES) {
            let width = WIDTH * rate / highest;
            parts.push(format!(
                r#"<rect x="{LEFT}" y="{y}" width="{width:.1}" height="{BAR}" fill="{colour}"/>"#
            ));
            parts.push(text(LEFT + width + 4.0, y + 9.0, r#"font-size="10""#, &format!("{rate:.1}")));
            y += BAR;
        }
        y += BAR;
    }
    parts.join("\n") + "\n</svg>\n"
}
