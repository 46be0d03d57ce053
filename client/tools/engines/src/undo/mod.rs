//! `holdfast undo`: takes back an import or a posted stocktake. It streams the run from the ledger, and works out what is left to do
//! from each row's history, so it keeps no state and can be run again at any point.

mod agreed;
mod fields;
mod lineage;
mod lineage_reader;
mod plan;
mod report;
mod restore;
mod scan;
mod send;

use std::collections::HashSet;

use holdfast_sdk::model::RunId;
use holdfast_sdk::{Client, Error, TransferQuery};

use self::plan::{RowOutcome, RowUndo};
use self::report::Report;
use self::restore::Restoration;
use self::scan::RunScan;
use self::send::Sender;
pub(crate) use self::send::undone_by;
use crate::cluster::known_items::Units;
use crate::cluster::transfers;
use crate::output::failure::{CliResult, Failure};
use crate::output::progress::Progress;
use crate::output::{Output, quantity};
use crate::{Task, runs};

/// What to undo.
#[derive(Debug)]
pub struct UndoOptions {
    /// Run ID, as shown by import, stocktake post and movements.
    pub run: RunId,
    /// Print what would change, without changing anything.
    pub dry_run: bool,
    /// Maximum number of rows in each list of the report.
    pub max_listed: usize,
}

impl UndoOptions {
    /// Takes the run back, and prints the report.
    #[inline(never)]
    pub fn run<'a>(self, client: &'a Client, out: &'a Output) -> Task<'a> {
        Box::pin(self.execute(client, out))
    }

    async fn execute(self, client: &Client, out: &Output) -> CliResult {
        let (run, scope) = (self.run, client.identity().await?.stores);
        let extent = runs::extent(client, run).await?;
        let agreements = client.agreements_of_run(run).await?;
        let mut restoration = Restoration::read(client, run).await?;
        if extent.is_none() && agreements.is_empty() && !restoration.exists {
            return Err(Failure::Check(format!(
                "the cluster has no movements of {run}; check the ID, and that the import or stocktake booked anything"
            )));
        }
        let stores = scope.as_ref().map_or_else(|| vec![None], |stores| stores.iter().map(Some).collect());
        let units = Units::fetch(client, None).await?;
        let mut report = Report::new(run, self.dry_run, scope.clone(), units, self.max_listed);
        // A request uses the row of its destination without a movement there.
        let requests = transfers::requests(client, TransferQuery::default()).await?;
        let awaited: HashSet<(&str, &str)> =
            requests.iter().map(|it| (it.to_store_id.as_str(), it.item_id.as_str())).collect();
        let mut sender = Sender::new(client, run);
        let mut has_withdrawn = false;
        report.already_undone = agreements.iter().map(|it| it.withdrawn_rows).sum();
        let undone: CliResult = async {
            // A run that was continued under a later time may have agreed with its own counts, which that must not keep in place.
            let mut record_undone = |row: RowUndo| {
                if row.outcome == RowOutcome::Undone {
                    has_withdrawn = true;
                    report.record(&row);
                }
            };
            if !self.dry_run {
                agreed::withdraw(client, run, &agreements, false, &mut record_undone).await?;
            }
            for (extent, store) in
                extent.iter().flat_map(|extent| stores.iter().map(move |&store| (extent, store)))
            {
                let mut progress = Progress::new(out, extent.end() - extent.start() + 1, "undo");
                let mut scan = RunScan::open(client, run, extent.clone(), store).await?;
                while let Some(mut rows) = scan.next_rows().await? {
                    for row in &mut rows {
                        if awaited.contains(&(row.row.0.as_str(), row.row.1.as_str())) {
                            row.keep_row();
                        }
                    }
                    if !self.dry_run {
                        sender.send(&mut rows).await?;
                    }
                    for row in &mut rows {
                        restoration.note(row);
                        report.record(row);
                    }
                    progress.set(scan.records_read());
                }
            }
            let left = client.agreements_of_run(run).await?;
            agreed::withdraw(client, run, &left, self.dry_run, |row| report.record(&row)).await?;
            has_withdrawn |= restoration.exists && !self.dry_run;
            restoration.apply(client, run, self.dry_run, &mut report).await?;
            report.print(out)?;
            if runs::extent(client, run).await? != extent {
                let text = "the run is still booking movements; run this command again once it has ended";
                return Err(Failure::Check(text.to_owned()));
            }
            Ok(())
        }
        .await;
        match undone {
            // An unreachable cluster no longer means that nothing was changed.
            Err(Failure::Sdk(error)) if error.may_pass() && (has_withdrawn || sender.has_written()) => {
                let text = format!("the undo has begun, but {error}; run this command again to finish it");
                Err(Error::OutcomeUnknown(text).into())
            }
            Ok(()) if report.refused > 0 => Err(Failure::Check(format!(
                "{} could not be undone",
                quantity(report.refused, "row", "rows")
            ))),
            Ok(()) if report.fields.refused + report.fields.forgotten > 0 => {
                Err(Failure::Check("some settings or catalog entries could not be restored".to_owned()))
            }
            other => other,
        }
    }
}
