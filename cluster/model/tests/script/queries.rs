//! The script commands that read availability, groups and filtered lists.

use std::fmt::{Debug, Display};

use holdfast_model::{
    CatalogFilter, HoldFilter, HoldKind, HoldStatus, Inventory, ItemId, MergePreview, OrderQuery,
    OrderSelection, OrderStatus, OrderView, Owed, PaymentState, RowFilter, Scan, StoreId, TransferFilter,
    TransferStatus, UtcMillis,
};

use super::args::{Args, Failure};
use super::nothing;
use super::show::Show;

pub fn query(inventory: &Inventory, name: &str, args: &mut Args) -> Result<String, Failure> {
    let lines = match name {
        "availability" => availability(inventory, args)?,
        "groups" => inventory.groups(args.parse("after")?.as_ref()).map(|group| group.show()).collect(),
        "store" => vec![inventory.store(&args.word("a store")?.parse()?).show()],
        "till" => {
            let till = inventory.till_state(&args.word("a store")?.parse()?);
            let since =
                till.agrees_since.map_or("does not agree".to_owned(), |at| format!("agrees since {}", at.0));
            let ready = if till.is_ready_to_cut_over { ", ready" } else { "" };
            let paused = if till.is_write_back_paused { ", paused" } else { "" };
            vec![format!("{since}{ready}{paused}")]
        }
        "incoming" => {
            let key = args.row()?;
            inventory
                .row(&key.store, &key.item)
                .iter()
                .map(|row| format!("{} incoming {}", key.show(), row.detail.incoming))
                .collect()
        }
        "barcode" => {
            let found = inventory.item_with_code(&args.word("a code")?.parse()?);
            found.iter().map(|(entry, qty)| format!("{} of {}", qty.get(), entry.show())).collect()
        }
        "search" => {
            let mut filter = CatalogFilter::default();
            filter.only_kits = args.flag("kits");
            filter.only_stopped = args.flag("stopped");
            (filter.category, filter.supplier) = (args.take("category"), args.take("supplied_by"));
            filter.words = args.more().unwrap_or_default();
            let page = inventory.freeze_catalog().find(
                &filter,
                args.parse("after")?,
                args.parse("limit")?.unwrap_or(100),
            );
            page.items
                .iter()
                .map(Show::show)
                .chain(page.next.map(|next| format!("more after {next}")))
                .collect()
        }
        "letter_summary" => vec![serde_json::to_string(&inventory.dead_letter_summary(args.letter()?))?],
        "transfer_version" => {
            version(inventory.transfer(args.transfer()?).and_then(|it| it.detail.tagged.version))
        }
        "stocktake_version" => version(inventory.stocktake_version(super::stocktakes::id(args)?)),
        "merge_preview" => {
            match inventory.merge_preview(&args.word("an item")?.parse()?, &args.word("its target")?.parse()?)
            {
                Ok(stores) => stores.iter().map(merge_preview).collect(),
                Err(refusal) => vec![refusal.show()],
            }
        }
        "refund_keys" => refund_keys(&inventory.order(args.order()?).ok_or("no such order")?),
        "find_rows" | "find_holds" | "find_orders" | "find_transfers" => find(inventory, name, args)?,
        _ => super::trading::query(inventory, name, args)?,
    };
    Ok(if lines.is_empty() { nothing() } else { lines.join("\n") })
}

fn version(version: Option<u64>) -> Vec<String> {
    Vec::from_iter(version.map(|version| format!("version {version}")))
}

fn merge_preview(preview: &MergePreview) -> String {
    let MergePreview { store, on_hand, after_add, .. } = preview;
    let into = preview.into_on_hand.map_or_else(nothing, |units| units.to_string());
    let kept = preview.after_keep.map_or_else(|| "refused".to_owned(), |units| units.to_string());
    format!("{store} {on_hand} into {into}: add {after_add}, keep {kept}")
}

/// The idempotency keys of an order's refunds. They must never change between releases, or an upgrade would pay refunds twice.
fn refund_keys(order: &OrderView) -> Vec<String> {
    let refunds = order.detail.iter().flat_map(|detail| &detail.refunds);
    let partial = refunds.map(|refund| (refund.id.to_string(), Owed::Refund(refund.id.clone())));
    let payments = order.payments.iter().filter(|payment| payment.state == PaymentState::RefundDue);
    let whole = payments.map(|payment| (payment.id.to_string(), Owed::Payment(payment.id.clone())));
    let show = |(id, owed): (String, Owed)| {
        format!("refund {id} has key {}", order.refund_key(&owed).as_ref().unwrap_or(&id))
    };
    whole.chain(partial).map(show).collect()
}

/// `availability ITEM... store=STORE...` or `availability ITEM... group=GROUP`.
fn availability(inventory: &Inventory, args: &mut Args) -> Result<Vec<String>, Failure> {
    let items: Vec<ItemId> = args.rest()?;
    let stores: Vec<StoreId> = match args.parse("group")? {
        Some(group) => inventory.group(&group).ok_or("no such group")?.to_vec(),
        None => args.all("store")?,
    };
    let names = items.iter().flat_map(|item| stores.iter().map(move |store| format!("{store}/{item}")));
    let due = args.parse("until")?.map(|until| inventory.now().to_utc(0)..=UtcMillis(until));
    let pairs = inventory
        .availability_accepting(&items, &stores, due.as_ref())
        .into_iter()
        .map(|pair| pair.map_or_else(nothing, |pair| pair.show()));
    Ok(names.zip(pairs).map(|(name, pair)| format!("{name} {pair}")).collect())
}

fn find(inventory: &Inventory, name: &str, args: &mut Args) -> Result<Vec<String>, Failure> {
    let limit = args.parse("limit")?.unwrap_or(100);
    let (stores, item): (Vec<StoreId>, Option<ItemId>) = (args.all("store")?, args.parse("item")?);
    let (stores, item) = ((!stores.is_empty()).then_some(&stores[..]), item.as_ref());
    Ok(match name {
        "find_rows" => {
            let prefix = args.take("prefix").unwrap_or_default();
            let mut filter = RowFilter::default();
            (filter.prefix, filter.low_stock, filter.oversold) =
                (&prefix, args.flag("low_stock"), args.flag("oversold"));
            page(inventory.scan_rows(
                &stores.ok_or("store= is missing")?[0],
                &filter,
                args.parse("after")?,
                limit,
            ))
        }
        "find_holds" => {
            let mut filter = HoldFilter::default();
            let statuses =
                [HoldStatus::Held, HoldStatus::Confirmed, HoldStatus::Released, HoldStatus::Expired];
            filter.status = variant(args, statuses);
            filter.kind = variant(args, [HoldKind::Reservation, HoldKind::Committed, HoldKind::Block]);
            (filter.stores, filter.item) = (stores, item);
            let after = args.take("after").map(|after| after.parse()).transpose()?;
            let mut lines = page(inventory.scan_holds(&filter, after, limit));
            lines.push(format!("total {}", inventory.count_holds(&filter, None).0));
            lines
        }
        "find_orders" => {
            let (reference, owner) = (args.parse("ref")?, args.parse("owner")?);
            let mut query = OrderQuery::default();
            let others = [
                OrderSelection::RefundDue,
                OrderSelection::Open,
                OrderSelection::AwaitingFulfillment,
                OrderSelection::ReadyToPick,
                OrderSelection::Ready,
                OrderSelection::Reroutable,
            ];
            let status = variant(args, OrderStatus::all()).map(OrderSelection::Status);
            query.selection = status.or_else(|| variant(args, others)).unwrap_or_default();
            (query.reference, query.stores, query.item) = (reference.as_ref(), stores, item);
            query.owner = owner.as_ref();
            query.payment_due = args.flag("payment_due");
            query.created_before = args.parse("created_before")?.map(UtcMillis);
            query.ready_before = args.parse("ready_before")?.map(UtcMillis);
            page(inventory.scan_orders(&query, args.parse("after")?, limit))
        }
        _ => {
            let (from, to) = (args.parse("from")?, args.parse("to")?);
            let mut filter = TransferFilter::default();
            filter.status =
                variant(args, [TransferStatus::Shipped, TransferStatus::Received, TransferStatus::Cancelled]);
            filter.requested = args.flag("requested");
            (filter.stores, filter.item, filter.from, filter.to) = (stores, item, from.as_ref(), to.as_ref());
            page(inventory.scan_transfers(&filter, args.parse("after")?, limit))
        }
    })
}

/// Returns the enum variant whose name appears among the script command's arguments.
fn variant<T: Debug>(args: &mut Args, variants: impl IntoIterator<Item = T>) -> Option<T> {
    variants.into_iter().find(|variant| args.flag(&format!("{variant:?}")))
}

fn page<T: Show, C: Display>(scan: Scan<T, C>) -> Vec<String> {
    let items = scan.items.iter().map(|(_, item)| item.show());
    items.chain(scan.resume.map(|cursor| format!("resume after {cursor}"))).collect()
}
