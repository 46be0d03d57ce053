//! `holdfast movements` and `reverse`: query the ledger, and undo a mistake in it.

use clap::Args;
use comfy_table::Table;
use futures_util::{StreamExt, TryStreamExt};
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::CliResult;
use holdfast_engines::output::row_name::{self, RowId};
use holdfast_engines::output::tables::{self, numbers, table};
use holdfast_sdk::api::{NewReversal, Record};
use holdfast_sdk::model::{Actor, Description, ItemId, Reason, Reference, StoreId};
use holdfast_sdk::{Client, MovementQuery};

use crate::retail::args::paging;

/// Arguments of `holdfast movements`.
#[derive(Debug, Args)]
pub struct Movements {
    /// Show only records of this row
    #[arg(value_name = "STORE/ITEM", value_parser = row_name::parse, conflicts_with_all = ["store", "item"])]
    row: Option<RowId>,
    /// Show only records of this store
    #[arg(long)]
    store: Option<StoreId>,
    /// Show only records of this item
    #[arg(long)]
    item: Option<ItemId>,
    /// Show only records with this external reference, oldest first
    #[arg(long)]
    reference: Option<Reference>,
    /// Like --reference, whatever the case, separators and leading zeros: "alb 80" finds ALB-080
    #[arg(long, value_name = "NUMBER", conflicts_with = "at_seq")]
    document_number: Option<Reference>,
    /// Show only records of this API key or token subject, oldest first
    #[arg(long, conflicts_with = "at_seq")]
    actor: Option<Actor>,
    /// Show only movements with this staff name, oldest first
    #[arg(long, value_name = "NAME", conflicts_with = "at_seq")]
    staff: Option<Description>,
    /// Show only records after this sequence number, oldest first
    #[arg(long)]
    after: Option<u64>,
    /// Maximum number of records to show
    #[arg(long, default_value_t = 100)]
    limit: usize,
    /// Show the row's state right after this sequence number instead of records. Requires STORE/ITEM, or --store and --item
    #[arg(long, requires = "store", requires = "item", conflicts_with_all = ["after", "reference"])]
    at_seq: Option<u64>,
}

impl Movements {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let wanted = paging::one_more(self.limit);
        let is_filtered = self.reference.is_some()
            || self.document_number.is_some()
            || self.actor.is_some()
            || self.staff.is_some();
        let found: Vec<Record> = match (row_name::filter(self.row, self.store, self.item), self.at_seq) {
            ((Some(store), Some(item)), Some(seq)) => {
                let then = client.row_at(&store, &item, seq).await?;
                return out.print(&then, past_row_table);
            }
            ((Some(store), Some(item)), None) if self.after.is_none() && !is_filtered => {
                client.history(&store, &item).take(wanted).try_collect().await?
            }
            (filter, _) => {
                let mut query = MovementQuery::default();
                ((query.store_id, query.item_id), query.reference) = (filter, self.reference);
                query.document_number = self.document_number;
                (query.actor, query.staff) = (self.actor, self.staff);
                let found = paging::collect(wanted, async |after: Option<u64>, size| {
                    (query.after, query.limit) = (after.or(self.after), Some(size));
                    client.find_movements(&query).await.map(|page| (page.movements, page.next))
                });
                found.await?
            }
        };
        paging::print(out, &found, self.limit, tables::records)
    }
}

/// Arguments of `holdfast reverse`.
#[derive(Debug, Args)]
pub struct Reverse {
    /// Sequence number of the movement, or of the ORDER_FULFILLED or ORDER_RETURNED record for all of its lines
    seq: u64,
    /// Reason to record in the ledger. Repeat it to retry safely
    #[arg(long)]
    reason: Reason,
    /// Allow the movement to be its row's last count, which is taken back as if it had never been taken
    #[arg(long)]
    withdraw_count: bool,
}

impl Reverse {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let mut body = NewReversal::new(self.reason);
        body.withdraw_count = self.withdraw_count;
        let row = client.reverse_movement(self.seq, &body).await?;
        out.print(&row, |row| tables::rows(std::slice::from_ref(row)))
    }
}

fn past_row_table(then: &serde_json::Value) -> Table {
    let names = ["storeId", "itemId", "atSeq", "lastSeq", "available", "reserved", "onHand", "version"];
    let mut table =
        table(&["store", "item", "at seq", "last seq", "available", "reserved", "on hand", "version"]);
    let text = |name: &&str| then[*name].as_str().map_or_else(|| then[*name].to_string(), str::to_owned);
    table.add_row(names.iter().map(text).collect::<Vec<_>>());
    numbers(table, 2)
}
