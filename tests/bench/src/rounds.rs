//! Measures cases in rounds. Each round reverses the order of the cases, so that drift in the machine's speed affects them equally.

use std::collections::BTreeMap;
use std::future::Future;

use futures_util::future::LocalBoxFuture;
use serde::Serialize;

use crate::failure::Result;
use crate::load::LoadResult;
use crate::process::cpu_micros;
use crate::stats::Spread;

/// One measured value, with the secondary measurements that were taken at the same time.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Sample {
    /// The value, in the unit of its series.
    pub value: f64,
    /// Secondary measurements by name, such as latencies in milliseconds and CPU time per request in microseconds.
    pub beside: BTreeMap<String, f64>,
}

impl Sample {
    /// A sample without secondary measurements.
    pub fn of(value: f64) -> Self {
        Self { value, beside: BTreeMap::new() }
    }

    /// A load's requests per second, with its latencies and per-request costs attached.
    pub fn rate(result: &LoadResult) -> Self {
        let mut sample = Self::of(result.per_second());
        sample.note("p50Ms", result.p50_ms);
        sample.note("p99Ms", result.p99_ms);
        sample.note("loadMicros", result.cpu_micros as f64 / result.ok.max(1) as f64);
        sample.note("failed", result.failed() as f64);
        sample.note("answerBytes", result.bytes as f64 / result.ok.max(1) as f64);
        sample
    }

    /// Adds a secondary measurement. A value of 0 means that it was not measured, and is ignored.
    pub fn note(&mut self, name: &str, value: f64) {
        if value > 0.0 {
            *self.beside.entry(name.to_owned()).or_default() += value;
        }
    }
}

/// The samples of one case from all rounds.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Series {
    /// The label in tables and plots.
    pub name: String,
    /// The unit of the values, such as `/s` or `ms`.
    pub unit: &'static str,
    /// Usually one sample per round.
    pub samples: Vec<Sample>,
}

impl Series {
    pub fn new(name: impl Into<String>, unit: &'static str) -> Self {
        Self { name: name.into(), unit, samples: Vec::new() }
    }

    /// The samples' values, in round order.
    pub fn values(&self) -> Vec<f64> {
        self.samples.iter().map(|sample| sample.value).collect()
    }

    /// The minimum, median and maximum of the values.
    pub fn spread(&self) -> Option<Spread> {
        Spread::of(self.values())
    }

    /// The minimum, median and maximum of the secondary measurement `name`.
    pub fn spread_of(&self, name: &str) -> Option<Spread> {
        Spread::of(self.samples.iter().filter_map(|sample| sample.beside.get(name).copied()))
    }
}

/// A series with a single sample.
pub fn single_value(name: &str, unit: &'static str, value: f64) -> Series {
    Series { samples: vec![Sample::of(value)], ..Series::new(name, unit) }
}

/// A named measurement on the servers `S`, which is taken once per round.
pub struct Case<'a, S> {
    name: &'static str,
    unit: &'static str,
    work: Work<'a, S>,
}

/// Takes one sample.
type Work<'a, S> = Box<dyn for<'s> Fn(&'s mut S) -> LocalBoxFuture<'s, Result<Sample>> + 'a>;

impl<'a, S> Case<'a, S> {
    /// A case that measures operations per second.
    pub fn rate(
        name: &'static str,
        work: impl for<'s> Fn(&'s mut S) -> LocalBoxFuture<'s, Result<Sample>> + 'a,
    ) -> Self {
        Self { name, unit: "/s", work: Box::new(work) }
    }

    /// A case that measures a time in microseconds.
    pub fn micros(
        name: &'static str,
        work: impl for<'s> Fn(&'s mut S) -> LocalBoxFuture<'s, Result<Sample>> + 'a,
    ) -> Self {
        Self { name, unit: "µs", work: Box::new(work) }
    }
}

/// Measures every case in every round, reversing the order from one round to the next.
///
/// # Errors
/// Stops at the first case that fails.
pub async fn alternate<S>(rounds: usize, servers: &mut S, cases: &[Case<'_, S>]) -> Result<Vec<Series>> {
    let mut all = Vec::new();
    for round in 0..rounds {
        merge(&mut all, one_round(round, servers, cases).await?);
    }
    Ok(all)
}

/// Measures every case once, in the order for `round`.
///
/// # Errors
/// Stops at the first case that fails.
pub async fn one_round<S>(round: usize, servers: &mut S, cases: &[Case<'_, S>]) -> Result<Vec<Series>> {
    let mut all: Vec<Series> = cases.iter().map(|case| Series::new(case.name, case.unit)).collect();
    for index in round_order(round, cases.len()) {
        let sample = (cases[index].work)(servers).await?;
        print_sample(round, &all[index], &sample);
        all[index].samples.push(sample);
    }
    Ok(all)
}

/// Appends one round's samples to the matching series in `all`.
pub fn merge(all: &mut Vec<Series>, round: Vec<Series>) {
    if all.is_empty() {
        *all = round;
        return;
    }
    for (series, more) in all.iter_mut().zip(round) {
        series.samples.extend(more.samples);
    }
}

/// The indexes `0..count`, ascending in even rounds and descending in odd ones.
pub fn round_order(round: usize, count: usize) -> Vec<usize> {
    let forwards = 0..count;
    if round.is_multiple_of(2) { forwards.collect() } else { forwards.rev().collect() }
}

/// Prints a sample to stderr as progress.
pub fn print_sample(round: usize, series: &Series, sample: &Sample) {
    let Series { name, unit, .. } = series;
    eprintln!("  round {}  {name:<36} {:>12.1} {unit}", round + 1, sample.value);
}

/// Runs a load and samples its rate, with the servers' CPU time per request averaged by role.
pub async fn with_cpu(
    processes: Vec<(String, u32)>,
    load: impl Future<Output = Result<LoadResult>>,
) -> Result<(LoadResult, Sample)> {
    let read = || processes.iter().map(|(_, pid)| cpu_micros(*pid)).collect::<Vec<_>>();
    let before = read();
    let result = load.await?;
    let mut sample = Sample::rate(&result);
    for (((role, _), before), after) in processes.iter().zip(before).zip(read()) {
        let taken = after.saturating_sub(before) as f64 / result.ok.max(1) as f64;
        let same_role = processes.iter().filter(|(other, _)| other == role).count();
        sample.note(&format!("{role}Micros"), taken / same_role as f64);
    }
    Ok((result, sample))
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;

    use super::*;

    #[tokio::test]
    async fn each_round_reverses_the_order_of_the_cases() {
        let case = |name: &'static str| {
            Case::rate(name, move |order: &mut Vec<&str>| {
                order.push(name);
                async { Ok(Sample::of(1.0)) }.boxed_local()
            })
        };
        let mut order = Vec::new();
        let all = alternate(3, &mut order, &[case("a"), case("b")]).await.unwrap();
        assert_eq!(order, ["a", "b", "b", "a", "a", "b"]);
        assert_eq!(all.iter().map(|series| series.samples.len()).collect::<Vec<_>>(), [3, 3]);
    }

    #[test]
    fn unmeasured_secondary_values_are_omitted() {
        let sample = Sample::rate(&LoadResult { ok: 10, seconds: 2.0, p50_ms: 1.0, ..LoadResult::default() });
        assert_eq!(sample.value, 5.0);
        assert_eq!(sample.beside.keys().collect::<Vec<_>>(), ["p50Ms"]);
        let series = Series { samples: vec![sample], ..Series::new("x", "/s") };
        assert_eq!(series.spread_of("p50Ms").unwrap().median, 1.0);
        assert_eq!(series.spread_of("p99Ms"), None);
    }
}
