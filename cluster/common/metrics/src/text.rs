//! Writes the Prometheus text exposition format, version 0.0.4, for the `/metrics` routes.

use std::fmt::{Display, Write};

use crate::Histogram;

/// The content type of the Prometheus text exposition format.
pub const CONTENT_TYPE: &str = "text/plain; version=0.0.4; charset=utf-8";

/// Nanoseconds per second. Durations are recorded in nanoseconds and exposed in seconds.
const NANOS: f64 = 1e9;

/// Builds the body of a `/metrics` response.
#[derive(Debug, Default)]
pub struct Text(String);

impl Text {
    /// Writes a counter without labels.
    pub fn counter(&mut self, name: &str, help: &str, value: impl Display) {
        self.counters(name, help).value(&[], value);
    }

    /// Writes a gauge without labels.
    pub fn gauge(&mut self, name: &str, help: &str, value: impl Display) {
        self.gauges(name, help).value(&[], value);
    }

    /// Starts a family of labelled counters.
    pub fn counters<'a>(&'a mut self, name: &'a str, help: &str) -> Family<'a> {
        self.family(name, "counter", help)
    }

    /// Starts a family of labelled gauges.
    pub fn gauges<'a>(&'a mut self, name: &'a str, help: &str) -> Family<'a> {
        self.family(name, "gauge", help)
    }

    /// Starts a family of labelled histograms.
    pub fn histograms<'a>(&'a mut self, name: &'a str, help: &str) -> Family<'a> {
        self.family(name, "histogram", help)
    }

    fn family<'a>(&'a mut self, name: &'a str, kind: &str, help: &str) -> Family<'a> {
        let help = help.trim();
        write!(self.0, "# HELP {name} {help}\n# TYPE {name} {kind}\n").expect("a string takes any text");
        Family { text: &mut self.0, name }
    }

    /// Returns everything that has been written.
    #[must_use]
    pub fn into_string(self) -> String {
        self.0
    }
}

/// Writes the series of one metric family, which share a name and differ in their labels.
#[derive(Debug)]
pub struct Family<'a> {
    text: &'a mut String,
    name: &'a str,
}

impl Family<'_> {
    /// Writes one counter or gauge sample.
    pub fn value(&mut self, labels: &[(&str, &str)], value: impl Display) -> &mut Self {
        self.line("", labels, None, value)
    }

    /// Writes a histogram of durations, converted to seconds.
    pub fn seconds(&mut self, labels: &[(&str, &str)], of: &Histogram) -> &mut Self {
        self.histogram(labels, of, NANOS)
    }

    /// Writes a histogram of sizes, without unit conversion.
    pub fn sizes(&mut self, labels: &[(&str, &str)], of: &Histogram) -> &mut Self {
        self.histogram(labels, of, 1.0)
    }

    #[allow(clippy::cast_precision_loss, reason = "Prometheus keeps numbers as 64-bit floats itself")]
    fn histogram(&mut self, labels: &[(&str, &str)], of: &Histogram, unit: f64) -> &mut Self {
        let buckets = of.buckets();
        for (end, count) in &buckets {
            let end = end.map_or_else(|| "+Inf".to_owned(), |end| (end as f64 / unit).to_string());
            self.line("_bucket", labels, Some(("le", &end)), count);
        }
        self.line("_sum", labels, None, of.sum() as f64 / unit);
        self.line("_count", labels, None, buckets.last().map_or(0, |(_, count)| *count))
    }

    fn line(
        &mut self,
        suffix: &str,
        labels: &[(&str, &str)],
        more: Option<(&str, &str)>,
        value: impl Display,
    ) -> &mut Self {
        self.text.push_str(self.name);
        self.text.push_str(suffix);
        let mut before = '{';
        for (name, value) in labels.iter().copied().chain(more) {
            write!(self.text, "{before}{name}=\"{}\"", escaped(value)).expect("a string takes any text");
            before = ',';
        }
        let end = if before == '{' { "" } else { "}" };
        writeln!(self.text, "{end} {value}").expect("a string takes any text");
        self
    }
}

/// Escapes a label value for use between double quotes.
fn escaped(value: &str) -> String {
    value.replace('\\', r"\\").replace('"', r#"\""#).replace('\n', r"\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_metric_has_help_type_and_value_lines() {
        let mut text = Text::default();
        text.counter("a_total", " What it is. ", 3);
        text.gauges("b", "Per store.").value(&[("store", "S\"1\\"), ("kind", "x")], 1).value(&[], 2);
        let expected = "# HELP a_total What it is.\n# TYPE a_total counter\na_total 3\n\
                        # HELP b Per store.\n# TYPE b gauge\nb{store=\"S\\\"1\\\\\",kind=\"x\"} 1\nb 2\n";
        assert_eq!(text.into_string(), expected);
    }

    #[test]
    fn a_histogram_of_times_is_written_in_seconds() {
        let times = Histogram::new(&[10_000, 2_500_000_000]);
        times.observe(5_000);
        times.observe(500_000_000);
        let mut text = Text::default();
        text.histograms("t_seconds", "Time.").seconds(&[("peer", "2")], &times);
        let text = text.into_string();
        let lines: Vec<&str> = text.lines().skip(2).collect();
        let expected = [
            "t_seconds_bucket{peer=\"2\",le=\"0.00001\"} 1",
            "t_seconds_bucket{peer=\"2\",le=\"2.5\"} 2",
            "t_seconds_bucket{peer=\"2\",le=\"+Inf\"} 2",
            "t_seconds_sum{peer=\"2\"} 0.500005",
            "t_seconds_count{peer=\"2\"} 2",
        ];
        assert_eq!(lines, expected);
    }
}
