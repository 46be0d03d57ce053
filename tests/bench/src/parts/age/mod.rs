//! Whether the past slows the present: a chain on its 7th and its 90th day, the cost of a nightly file, and one store's cost in a
//! chain of ten times the size. `docs/performance/age.md` describes the method.

mod breadth;
mod clock;
mod days;
mod nightly;
mod shop;

use std::time::Instant;

use super::{Figures, Part};
use crate::failure::Result;
use crate::report::figure;
use crate::room::RunConfig;
use crate::rounds::{Sample, Series};

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let mut figures = Figures::new(Part::Age, Vec::new(), Vec::new());
    days::measure(config, &mut figures).await?;
    breadth::measure(config, &mut figures).await?;
    nightly::measure(config, &mut figures).await?;
    Ok(figures)
}

/// Adds a sample to the series `name`, and prints it.
fn record(figures: &mut Figures, name: &str, unit: &'static str, value: f64) {
    eprintln!("  {name}: {} {unit}", figure(value));
    match figures.series.iter_mut().find(|series| series.name == name) {
        Some(series) => series.samples.push(Sample::of(value)),
        None => figures.series.push(Series { samples: vec![Sample::of(value)], ..Series::new(name, unit) }),
    }
}

/// Returns the result of `work`, and the milliseconds that it took.
async fn timed<T>(work: impl Future<Output = Result<T>>) -> Result<(T, f64)> {
    let began = Instant::now();
    Ok((work.await?, began.elapsed().as_secs_f64() * 1000.0))
}

fn mebibytes(bytes: u64) -> f64 {
    bytes as f64 / f64::from(1 << 20)
}
