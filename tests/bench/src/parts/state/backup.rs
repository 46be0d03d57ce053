//! Reservation throughput on many rows with and without concurrent backups. One backup taken under load is then verified, and restored
//! to an earlier sequence number.

use std::path::{Path, PathBuf};
use std::time::Instant;

use futures_util::FutureExt;
use serde_json::Value;
use tokio::process::Command;

use crate::failure::{During, Result, fail};
use crate::holdfast::Holdfast;
use crate::parts::peers::reserve;
use crate::parts::{Figures, Part};
use crate::room::RunConfig;
use crate::rounds::{Case, Sample, alternate, print_sample, single_value};

const CONNECTIONS: u64 = 64;

pub async fn measure(config: &RunConfig) -> Result<Figures> {
    let (rows, file) = (config.growth_rows, config.dir.join("backup"));
    let scratch_file = file.with_extension("beside");
    let mut holdfast = Holdfast::start(config, 0, rows).await?;
    let cases = [
        Case::rate("no backup", |holdfast: &mut Holdfast| reserve(holdfast, rows, CONNECTIONS).boxed_local()),
        Case::rate("during backups", move |holdfast: &mut Holdfast| {
            during_backups(holdfast, rows, scratch_file.clone()).boxed_local()
        }),
    ];
    let mut series = alternate(config.rounds, &mut holdfast, &cases).await?;
    let checkpoint = Checkpoint::of(&holdfast).await?;
    // Writes records after the restore point, which the restore must omit.
    reserve(&mut holdfast, rows, CONNECTIONS).await?;
    let made = under_load(&mut holdfast, rows, &file).await?;
    let size = made["sizeBytes"].as_f64().during("a size")?;
    series.push(single_value(
        "a backup under load takes",
        "ms",
        made["seconds"].as_f64().during("a time")? * 1000.0,
    ));
    series.push(single_value("size of a backup, for each row", "bytes", size / rows as f64));
    let began = Instant::now();
    let checked = json_output(&mut holdfast.command(&["backup", "verify", &file.to_string_lossy()])).await?;
    series.push(single_value("checking it takes", "ms", began.elapsed().as_secs_f64() * 1000.0));
    let began = Instant::now();
    let restored = Holdfast::restore(config, 1, &file, checkpoint.seq).await?;
    series.push(single_value(
        "restoring it for three nodes, until they lead, takes",
        "ms",
        began.elapsed().as_secs_f64() * 1000.0,
    ));
    series[cases.len()..].iter().for_each(|series| print_sample(0, series, &series.samples[0]));
    let after_restore = Checkpoint::of(&restored).await?;
    if after_restore != checkpoint {
        return fail(format!("the restored cluster is at {after_restore:?}, expected {checkpoint:?}"));
    }
    let restored = format!(
        "backup of {} rows up to record {}: whole; restored to record {}, where the stock has the digest that it had",
        checked["rows"], checked["seq"], checkpoint.seq
    );
    let mut figures = Figures::new(Part::Backup, series, vec![restored, holdfast.check().await?]);
    figures.compare("during backups", "no backup", None);
    Ok(figures)
}

/// Measures reservations during back-to-back backups. The last backup is cancelled.
async fn during_backups(holdfast: &mut Holdfast, rows: u64, file: PathBuf) -> Result<Sample> {
    let mut command = holdfast.command(&["backup", &file.to_string_lossy()]);
    let backups = async {
        loop {
            // Removes the previous backup, if any.
            let _ = std::fs::remove_file(&file);
            json_output(&mut command).await?;
        }
    };
    tokio::select! {
        sample = reserve(holdfast, rows, CONNECTIONS) => sample,
        failure = backups => failure,
    }
}

/// Takes one backup, with reservations running for its whole duration.
async fn under_load(holdfast: &mut Holdfast, rows: u64, file: &Path) -> Result<Value> {
    let mut command = holdfast.command(&["backup", &file.to_string_lossy()]);
    let backup = tokio::spawn(async move { json_output(&mut command).await });
    while !backup.is_finished() {
        reserve(holdfast, rows, CONNECTIONS).await?;
    }
    backup.await.during("a backup")?
}

/// Runs a CLI command and parses its JSON output. The process is killed if the future is dropped.
async fn json_output(command: &mut Command) -> Result<Value> {
    let output = command.kill_on_drop(true).output().await.during("holdfast")?;
    if !output.status.success() {
        return fail(format!("holdfast: {}", String::from_utf8_lossy(&output.stderr)));
    }
    serde_json::from_slice(&output.stdout).during("the output of holdfast")
}

/// A cluster's sequence number and stock digest at one point in time.
#[derive(Debug, PartialEq)]
struct Checkpoint {
    seq: u64,
    stock: Value,
}

impl Checkpoint {
    /// Reads the current state of an idle cluster.
    async fn of(holdfast: &Holdfast) -> Result<Self> {
        holdfast.until_converged().await?;
        let status = holdfast.status(holdfast.leader).await?;
        Ok(Self {
            seq: status["appliedSeq"].as_u64().during("the applied sequence number")?,
            stock: status["digest"]["stock"].clone(),
        })
    }
}
