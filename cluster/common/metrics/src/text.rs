//! Collects the values of one scrape of a `/metrics` route, which `prometheus-client` encodes in the Prometheus text format.

use std::fmt;

use prometheus_client::collector::Collector;
use prometheus_client::encoding::{DescriptorEncoder, EncodeMetric, prometheus_text};
use prometheus_client::metrics::counter::ConstCounter;
use prometheus_client::metrics::{MetricType, histogram};
use prometheus_client::registry::Registry;

use crate::Histogram;

/// Builds the body of a `/metrics` response. A family without series still gets its `HELP` and `TYPE` lines.
#[derive(Debug, Default)]
pub struct Text(Vec<Described>);

#[derive(Debug)]
struct Described {
    name: String,
    help: String,
    kind: MetricType,
    series: Vec<Series>,
}

type Series = (Vec<(String, String)>, Sample);

/// The value of one series.
#[derive(Debug)]
pub enum Sample {
    /// A count or a size.
    Unsigned(u64),
    /// An integer that can be negative.
    Signed(i64),
    /// A number with a fraction.
    Float(f64),
    /// A histogram's buckets.
    Buckets(histogram::Histogram),
}

macro_rules! samples {
    ($($variant:ident($wide:ty): $($number:ty),*;)*) => {
        $($(impl From<$number> for Sample {
            fn from(number: $number) -> Self {
                Self::$variant(number as $wide)
            }
        })*)*
    };
}

samples! {
    Unsigned(u64): u8, u32, u64, usize;
    Signed(i64): i32, i64;
    Float(f64): f64;
}

impl Text {
    /// Writes a counter without labels.
    pub fn counter(&mut self, name: &str, help: &str, value: impl Into<Sample>) {
        self.counters(name, help).value(&[], value);
    }

    /// Writes a gauge without labels.
    pub fn gauge(&mut self, name: &str, help: &str, value: impl Into<Sample>) {
        self.gauges(name, help).value(&[], value);
    }

    /// Starts a family of labelled counters. `name` ends in `_total`.
    pub fn counters(&mut self, name: &str, help: &str) -> Family<'_> {
        // The encoder appends the suffix.
        self.family(name.trim_end_matches("_total"), MetricType::Counter, help)
    }

    /// Starts a family of labelled gauges.
    pub fn gauges(&mut self, name: &str, help: &str) -> Family<'_> {
        self.family(name, MetricType::Gauge, help)
    }

    /// Starts a family of labelled histograms.
    pub fn histograms(&mut self, name: &str, help: &str) -> Family<'_> {
        self.family(name, MetricType::Histogram, help)
    }

    fn family(&mut self, name: &str, kind: MetricType, help: &str) -> Family<'_> {
        let index = self.0.len();
        self.0.push(Described {
            name: name.to_owned(),
            help: help.trim().to_owned(),
            kind,
            series: Vec::new(),
        });
        Family(&mut self.0[index].series)
    }

    /// Encodes everything that has been written.
    #[must_use]
    pub fn into_string(self) -> String {
        let mut registry = Registry::default();
        registry.register_collector(Box::new(self));
        let mut text = String::new();
        prometheus_text::encode(&mut text, &registry).expect("a string takes any text");
        text
    }
}

impl Collector for Text {
    fn encode(&self, mut encoder: DescriptorEncoder<'_>) -> fmt::Result {
        for Described { name, help, kind, series } in &self.0 {
            let mut family = encoder.encode_descriptor(name, help, None, *kind)?;
            for (labels, sample) in series {
                let mut line = family.encode_family(labels)?;
                match (kind, sample) {
                    (MetricType::Counter, Sample::Unsigned(value)) => ConstCounter::new(*value).encode(line),
                    (MetricType::Counter, Sample::Float(value)) => ConstCounter::new(*value).encode(line),
                    (_, Sample::Unsigned(value)) => line.encode_gauge(value),
                    (_, Sample::Signed(value)) => line.encode_gauge(value),
                    (_, Sample::Float(value)) => line.encode_gauge(value),
                    (_, Sample::Buckets(buckets)) => buckets.encode(line),
                }?;
            }
        }
        Ok(())
    }
}

/// Writes the series of one metric family, which share a name and differ in their labels.
#[derive(Debug)]
pub struct Family<'a>(&'a mut Vec<Series>);

impl Family<'_> {
    /// Writes one series.
    pub fn value(&mut self, labels: &[(&str, &str)], value: impl Into<Sample>) -> &mut Self {
        let labels = labels.iter().map(|&(name, value)| (name.to_owned(), value.to_owned()));
        self.0.push((labels.collect(), value.into()));
        self
    }
}

impl From<&Histogram> for Sample {
    fn from(histogram: &Histogram) -> Self {
        Self::Buckets(histogram.buckets.clone())
    }
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, Instant};

    use super::*;

    #[test]
    fn every_metric_has_help_type_and_value_lines() {
        let mut text = Text::default();
        text.counter("a_total", " What it is. ", 3_u64);
        text.gauges("b", "Per store.").value(&[("store", "S\"1\\"), ("kind", "x")], -1).value(&[], 2.5);
        text.counters("c_total", "No series yet.");
        let expected = "# HELP a_total What it is.\n# TYPE a_total counter\na_total 3\n\
                        # HELP b Per store.\n# TYPE b gauge\nb{store=\"S\\\"1\\\\\",kind=\"x\"} -1\nb 2.5\n\
                        # HELP c_total No series yet.\n# TYPE c_total counter\n";
        assert_eq!(text.into_string(), expected);
    }

    #[test]
    fn a_histogram_of_times_is_written_in_seconds_and_sums_nanoseconds() {
        let times = Histogram::new(&[0.25, 3600.0]);
        times.since(Instant::now() - Duration::from_millis(500));
        assert_eq!(times.count(), 1);
        assert!((500_000_000..3_600_000_000_000).contains(&times.sum()));
        let mut text = Text::default();
        text.histograms("t_seconds", "Time.").value(&[("peer", "2")], &times);
        let text = text.into_string();
        let lines: Vec<&str> = text.lines().skip(2).filter(|line| !line.contains("_sum")).collect();
        let expected = [
            "t_seconds_bucket{peer=\"2\",le=\"0.25\"} 0",
            "t_seconds_bucket{peer=\"2\",le=\"3600\"} 1",
            "t_seconds_bucket{peer=\"2\",le=\"+Inf\"} 1",
            "t_seconds_count{peer=\"2\"} 1",
        ];
        assert_eq!(lines, expected);
    }
}
