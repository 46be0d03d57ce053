//! `holdfast transfer document`: shows, ships, receives and cancels the transfers that share a reference, as one.

use std::collections::{BTreeSet, HashMap};

use clap::{Args, Subcommand};
use holdfast_engines::cluster::transfers;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::{Output, tables};
use holdfast_sdk::api::{BatchCommand, RequestShipment, Transfer, TransferCancellation, TransferReceipt};
use holdfast_sdk::model::{Command, ItemId, Quantity, Reason, Reference, StoreId, TransferId};
use holdfast_sdk::{Client, Error, TransferQuery};

use crate::retail::args::occurred::Occurred;

/// Subcommands of `holdfast transfer document`.
#[derive(Debug, Subcommand)]
pub enum DocumentCommand {
    /// Show the document's lines, apart from cancelled requests
    Show(Document),
    /// Ship the document's requests, all or none
    ///
    /// Example: holdfast transfer document ship TR-7 MUG=4
    Ship {
        #[command(flatten)]
        document: Document,
        /// Items of which another quantity leaves than was requested. With 0, the item's request is cancelled
        #[arg(value_name = "ITEM=QTY", value_parser = exception)]
        exceptions: Vec<(ItemId, u64)>,
        #[command(flatten)]
        occurred: Occurred,
    },
    /// Receive what the document has in transit, all or none
    Receive {
        #[command(flatten)]
        document: Document,
        /// Items of which fewer units have arrived. The rest stay in transit
        #[arg(value_name = "ITEM=QTY", value_parser = exception)]
        exceptions: Vec<(ItemId, u64)>,
        #[command(flatten)]
        occurred: Occurred,
    },
    /// Cancel the document's requests and expected deliveries, all or none. Goods that have left a store stay in transit
    Cancel {
        #[command(flatten)]
        document: Document,
        /// Reason to record in the ledger
        #[arg(long)]
        reason: Option<Reason>,
    },
}

/// Selects the lines of a document.
#[derive(Debug, Args)]
pub struct Document {
    /// Reference that the document's transfers share
    reference: Reference,
    /// Only the lines from this store
    #[arg(long, value_name = "STORE")]
    from: Option<StoreId>,
    /// Only the lines to this store
    #[arg(long, value_name = "STORE")]
    to: Option<StoreId>,
}

fn exception(text: &str) -> Result<(ItemId, u64), String> {
    let (item, qty) = text.rsplit_once('=').ok_or("expected ITEM=QTY")?;
    let qty = qty.parse().map_err(|_| format!("expected a whole number of units, got {qty:?}"))?;
    Ok((item.parse::<ItemId>().map_err(|error| error.to_string())?, qty))
}

impl DocumentCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let (Self::Show(document)
        | Self::Ship { document, .. }
        | Self::Receive { document, .. }
        | Self::Cancel { document, .. }) = &self;
        let mut lines = document.read(client).await?;
        if lines.is_empty() {
            return Err(Failure::Check(format!(
                "no transfer has the reference {:?}",
                document.reference.as_str()
            )));
        }
        if let Some(commands) = self.commands(&lines)? {
            client
                .batch_atomic(
                    commands
                        .into_iter()
                        .map(|command| BatchCommand { command, idempotency_key: None })
                        .collect(),
                )
                .await?;
            lines = document.read(client).await.map_err(|error| {
                Failure::Check(format!("the document is booked, but was not read again: {error}; see holdfast transfer document show"))
            })?;
            if lines.is_empty() {
                return if out.is_json() {
                    out.json(&lines)
                } else {
                    out.line("The document's requests are cancelled.")
                };
            }
        }
        out.print(lines.as_slice(), tables::transfers)
    }

    /// Each command states its line's version, so that nothing is booked if somebody else has changed the document meanwhile.
    fn commands(&self, lines: &[Transfer]) -> Result<Option<Vec<Command>>, Failure> {
        let mut commands = Vec::new();
        match self {
            Self::Show(_) => return Ok(None),
            Self::Ship { exceptions, occurred, .. } => {
                let open = select(lines, "open request", |line| line.status == "REQUESTED")?;
                check_one_store(open.iter().map(|line| &line.from_store_id), "--from")?;
                for (line, qty) in with_quantities(open, exceptions)? {
                    let mut body = RequestShipment::new();
                    (body.qty, body.occurred_at, body.if_version) = (qty, occurred.at, line.version);
                    commands.push(body.into_command(id_of(line)?).map_err(Failure::Usage)?);
                }
            }
            Self::Receive { exceptions, occurred, .. } => {
                let open = select(lines, "goods in transit", |line| line.status == "SHIPPED")?;
                check_one_store(open.iter().map(|line| &line.to_store_id), "--to")?;
                for (line, qty) in
                    with_quantities(open, exceptions)?.into_iter().filter(|(_, qty)| *qty != Some(0))
                {
                    let mut body = TransferReceipt::new();
                    body.qty = qty
                        .map(Quantity::new)
                        .transpose()
                        .map_err(|error| Failure::Usage(error.to_string()))?;
                    (body.occurred_at, body.if_version) = (occurred.at, line.version);
                    commands.push(body.into_command(id_of(line)?).map_err(Failure::Usage)?);
                }
            }
            Self::Cancel { reason, .. } => {
                let has_not_left = |line: &Transfer| {
                    line.status == "REQUESTED"
                        || (line.status == "SHIPPED" && line.from_store_id.is_empty() && line.received == 0)
                };
                for line in select(lines, "open request or expected delivery", has_not_left)? {
                    let mut body = TransferCancellation::new();
                    (body.reason, body.if_version) = (reason.clone(), line.version);
                    commands.push(body.into_command(id_of(line)?));
                }
            }
        }
        Ok(Some(commands))
    }
}

impl Document {
    async fn read(&self, client: &Client) -> Result<Vec<Transfer>, Error> {
        let mut query = TransferQuery::default();
        query.reference = Some(self.reference.clone());
        (query.from_store_id, query.to_store_id) = (self.from.clone(), self.to.clone());
        let mut lines = transfers::requests(client, query.clone()).await?;
        let shipped = transfers::all(client, query).await?;
        lines.retain(|request| shipped.iter().all(|line| line.transfer_id != request.transfer_id));
        Ok([lines, shipped].concat())
    }
}

fn select<'a>(
    lines: &'a [Transfer],
    what: &str,
    is_selected: impl Fn(&Transfer) -> bool,
) -> Result<Vec<&'a Transfer>, Failure> {
    let selected = Vec::from_iter(lines.iter().filter(|line| is_selected(line)));
    if selected.is_empty() {
        Err(Failure::Check(format!("the document has no {what}")))
    } else {
        Ok(selected)
    }
}

/// Goods are packed or unpacked in one store, so nobody can vouch for the lines of several.
fn check_one_store<'a>(stores: impl Iterator<Item = &'a String>, flag: &str) -> CliResult {
    let stores: BTreeSet<&str> = stores.map(String::as_str).collect();
    if stores.len() == 1 {
        return Ok(());
    }
    Err(Failure::Usage(format!(
        "the document has lines of several stores: {}; choose one with {flag}",
        Vec::from_iter(stores).join(", ")
    )))
}

/// Pairs each line with the quantity that `exceptions` state for its item, if any.
fn with_quantities<'a>(
    lines: Vec<&'a Transfer>,
    exceptions: &[(ItemId, u64)],
) -> Result<Vec<(&'a Transfer, Option<u64>)>, Failure> {
    let mut stated = HashMap::new();
    for (item, qty) in exceptions {
        let fault = match lines.iter().filter(|line| line.item_id == item.as_str()).count() {
            _ if stated.insert(item.as_str(), *qty).is_some() => "is given twice",
            0 => "has no open line in the document",
            1 => continue,
            _ => "has several open lines; narrow them with --from and --to, or book each by its ID",
        };
        return Err(Failure::Usage(format!("{item} {fault}")));
    }
    Ok(lines.into_iter().map(|line| (line, stated.get(line.item_id.as_str()).copied())).collect())
}

fn id_of(line: &Transfer) -> Result<TransferId, Error> {
    line.transfer_id.parse().map_err(|error| Error::Protocol(format!("{}: {error}", line.transfer_id)))
}
