//! Measures the bytes on one node's disk per stock movement, point-of-sale event and order.
//!
//! The bytes of a mixed workload cannot be attributed to one kind of record, so events and orders are also sent separately, to a
//! cluster that archives them at once. That cluster's archive index is too small to leave memory, so index sizes come from the long
//! `trading` run.

use std::path::Path;

use super::chain::{ArchiveSize, Chain};
use super::generator::Mix;
use crate::failure::{During, Result, fail};
use crate::http::eventually;
use crate::load::output;
use crate::room::RunConfig;
use crate::rounds::{Series, single_value};

const EVENTS: u64 = 200_000;
const ORDERS: u64 = 10_000;
/// An order is indexed by its id, its hold's id and its reference.
const INDEX_ENTRIES_PER_ORDER: f64 = 3.0;

/// Derives the ledger's and the archive index's bytes per record from their total sizes after the long `trading` run.
pub async fn of_run(chain: &Chain, archive: ArchiveSize) -> Result<Vec<Series>> {
    let (ledger_bytes, records) = (chain.status("ledgerSizeBytes").await?, chain.status("appliedSeq").await?);
    let sent = chain.sent;
    let order_share = sent.orders as f64 / (sent.sales + sent.deliveries + sent.orders) as f64;
    let entries = archive.records.max(1) as f64 * (1.0 + order_share * (INDEX_ENTRIES_PER_ORDER - 1.0));
    let entry_bytes = archive.index_bytes as f64 / entries;
    Ok(vec![
        single_value("ledger, a movement or order event", "bytes", ledger_bytes as f64 / records as f64),
        single_value("index, a till event", "bytes", entry_bytes),
        single_value("index, an order", "bytes", entry_bytes * INDEX_ENTRIES_PER_ORDER),
    ])
}

/// Measures the size of a full backup with and without compression, beside that of the files that it holds. `dir` has space for it.
pub async fn of_backup(chain: &Chain, archive: ArchiveSize, dir: &Path) -> Result<Vec<Series>> {
    let mut on_disk = archive.bytes;
    for files in ["ledgerSizeBytes", "snapshotSizeBytes", "logSizeBytes"] {
        on_disk += chain.status(files).await?;
    }
    let mut series = vec![single_value("ledger, archive, snapshot and log", "MB", on_disk as f64 / 1e6)];
    let file = dir.join("trading.backup");
    for (name, flags) in [("a full backup", &[][..]), ("a full backup, uncompressed", &["--no-compress"])] {
        let mut command = chain.cluster.command(&["backup", &file.to_string_lossy()]);
        command.args(flags);
        output(command, &[0]).await?;
        series.push(single_value(name, "MB", file.metadata().during("a backup")?.len() as f64 / 1e6));
        std::fs::remove_file(&file).during("a backup")?;
    }
    Ok(series)
}

/// The ledger's and the archive's bytes for each kind of record, measured on the `number`th cluster.
pub async fn by_kind(config: &RunConfig, number: u8) -> Result<Vec<Series>> {
    let mut chain = Chain::start(config, number).await?;
    chain.configure("recentHistoryBytes", 0).await?;
    let mut series = Vec::new();
    let mut before = stored(&mut chain).await?;
    for (kind, mix, commands) in [("a till event", Mix::SALES, EVENTS), ("an order", Mix::ORDERS, 3 * ORDERS)]
    {
        chain.send(mix, commands).await?;
        let after = stored(&mut chain).await?;
        let each = |bytes: u64| bytes as f64 / (after.records - before.records) as f64;
        series.push(single_value(
            &format!("ledger, {kind}"),
            "bytes",
            each(after.ledger_bytes - before.ledger_bytes),
        ));
        series.push(single_value(
            &format!("archive, {kind}"),
            "bytes",
            each(after.archive_bytes - before.archive_bytes),
        ));
        before = after;
    }
    Ok(series)
}

struct Stored {
    records: u64,
    ledger_bytes: u64,
    archive_bytes: u64,
}

/// Returns the sizes of the leader's ledger and archive, once everything that was sent is archived and flushed.
async fn stored(chain: &mut Chain) -> Result<Stored> {
    let records = chain.sent.sales + chain.sent.orders;
    eventually("an empty recent history", async || {
        let archived = chain.settle().await?.records;
        if archived < records { fail(format!("{archived} of {records} records")) } else { Ok(()) }
    })
    .await?;
    chain.cluster.snapshot(chain.cluster.leader).await?;
    let archive_bytes = chain.settle().await?.bytes;
    Ok(Stored { records, ledger_bytes: chain.status("ledgerSizeBytes").await?, archive_bytes })
}
