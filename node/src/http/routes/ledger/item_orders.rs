//! Lists the open and the shipped orders of an item, so that a recall can reach their buyers.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::time::{Duration, Instant};

use axum::extract::{Path, State};
use axum::http::Uri;
use holdfast_api::time::{self, rfc3339};
use holdfast_api::{ItemOrder, ItemOrderPage, LotStay, Problem};
use holdfast_http::query::id;
use holdfast_http::response::{HandlerResult, malformed};
use holdfast_model::{
    CatalogRefusal, Cause, History, HoldView, Inventory, ItemId, ItemUnits, LotCode, Movement, MovementKind,
    OrderQuery, OrderSelection, Refusal, RowKey, Seq, UtcMillis,
};
use holdfast_replica::Replica;

use super::row_chain::RowChains;
use super::stock_reports::PATIENCE;
use crate::blocking::blocking;
use crate::http::App;
use crate::http::paging::{SCAN_TURNS, index_orders, page_response, read_page};
use crate::http::read_path::{await_consistency, choice, parse_query, read_history};
use crate::report::LedgerSource;

/// The most sales of tills that one page examines. Each needs a look-up, because its movement names no order.
const TILL_SALES_PER_PAGE: usize = 10_000;

/// The stocked goods that an item stands for.
#[derive(Clone)]
struct Goods {
    item: ItemId,
    is_kit: bool,
    /// For each component of a kit, or for the item itself, all of its ids.
    parts: Vec<Vec<ItemId>>,
    /// The items whose rows can have shipped it. They include a kit's earlier components.
    sources: Vec<ItemId>,
}

impl Goods {
    fn of(inventory: &Inventory, item: &ItemId) -> Result<Self, Problem> {
        let entry = inventory.catalog_item(item);
        if entry.is_none() && inventory.item_heads(item).is_empty() {
            return Err(Problem::from(&Refusal::from(CatalogRefusal::UnknownItem(item.clone()))));
        }
        let parts = entry.iter().flat_map(|entry| &entry.components).map(|(part, _)| part.clone());
        let parts = Vec::from_iter(parts.filter(|part| !inventory.item_tags(part).untracked));
        let earlier = inventory.earlier_components(item);
        let is_kit = !parts.is_empty() || !earlier.is_empty();
        let parts = if parts.is_empty() { vec![item.clone()] } else { parts };
        let sources =
            BTreeSet::from_iter(parts.iter().chain(&earlier).map(|part| inventory.final_id(part).clone()));
        Ok(Self {
            item: item.clone(),
            is_kit,
            parts: parts.iter().map(|part| inventory.ids_of(part)).collect(),
            sources: sources.into_iter().collect(),
        })
    }

    /// Whether a cart has every part. It does not record its kits once it has ended.
    fn are_in(&self, hold: &HoldView) -> bool {
        self.parts.iter().all(|ids| hold.lines.iter().any(|line| ids.contains(&line.row.item)))
    }
}

/// Where and when a lot may have been on the shelf.
struct LotFilter {
    code: LotCode,
    stays: BTreeMap<String, Vec<RangeInclusive<UtcMillis>>>,
}

impl LotFilter {
    fn of(all: &[LotStay], code: LotCode) -> Self {
        let mut stays = BTreeMap::<_, Vec<_>>::new();
        for stay in all {
            let until = stay.until.as_deref().and_then(time::parse).unwrap_or(UtcMillis::LATEST);
            stays
                .entry(stay.store_id.to_string())
                .or_default()
                .push(time::parse(&stay.from).unwrap_or_default()..=until);
        }
        Self { code, stays }
    }

    fn may_have(&self, store: &str, at: UtcMillis) -> bool {
        self.stays.get(store).is_some_and(|stays| stays.iter().any(|stay| stay.contains(&at)))
    }

    /// When the lot first came to a store, if it ever did.
    fn arrival(&self, store: &str) -> Option<UtcMillis> {
        self.stays.get(store)?.iter().map(|stay| *stay.start()).min()
    }

    /// Whether `sale` may have been of the lot. It was not if it names other lots for all of its units.
    fn covers(&self, sale: &Movement) -> bool {
        let named = sale.lot_note().map_or(&[][..], |note| &note.lots);
        let others = named.iter().filter(|(lot, _)| lot.code.is_some() && !lot.has_code(&self.code));
        others.map(|(_, qty)| qty).sum::<u64>() < sale.qty.unsigned_abs()
            && self.may_have(sale.store.as_str(), occurred_at(sale))
    }
}

fn occurred_at(sale: &Movement) -> UtcMillis {
    sale.fact().and_then(|fact| fact.occurred_at).unwrap_or(sale.at_utc)
}

pub async fn list(State(app): State<App>, Path(item): Path<String>, uri: Uri) -> HandlerResult {
    let item: ItemId = id(&item)?;
    let params = parse_query(&uri, &["stage", "lot", "since", "after", "limit"])?;
    let is_shipped = choice(&params, "stage", [("OPEN", false), ("SHIPPED", true)])?.unwrap_or(false);
    let since = time::parse_member("since", params.text("since")).map_err(malformed)?;
    if since.is_some() && !is_shipped {
        return Err(malformed("since needs stage=SHIPPED").into());
    }
    let (after, limit) = (params.number("after")?, params.limit()?);
    await_consistency(&app, &params).await?;
    let goods = app.replica().read(|inventory| Goods::of(inventory, &item))?;
    let lot = match params.id::<LotCode>("lot")? {
        Some(code) => Some(LotFilter::of(&super::lots::stays(&app, &item, &code).await?, code)),
        None => None,
    };
    let page = if is_shipped {
        shipped_orders(&app, goods, (since, lot), after, limit).await?
    } else {
        let mut page = open_orders(&app, &goods, after, limit).await?;
        page.orders.retain(|it| lot.as_ref().is_none_or(|lot| lot.may_have(&it.store_id, UtcMillis::LATEST)));
        page
    };
    page_response(&app, page.orders.len(), || page).await
}

/// A kit's orders are looked for among all open ones, because its components may have changed.
async fn open_orders(
    app: &App,
    goods: &Goods,
    after: Option<u64>,
    limit: usize,
) -> Result<ItemOrderPage, Problem> {
    let mut query = OrderQuery::default();
    (query.selection, query.item) = (OrderSelection::Open, goods.sources.first().filter(|_| !goods.is_kit));
    index_orders(app, &query).await;
    let page =
        read_page(app, after, limit, |inventory, after, limit| inventory.scan_orders(&query, after, limit))
            .await;
    let entries = |history: &History<'_>| {
        let entries = page.items.iter().flat_map(|order| {
            let (mut stores, mut units) = (BTreeSet::new(), history.units_in_order(order.order, &goods.item));
            units.retain(|units| units.open > 0 && stores.insert(units.row.store.clone()));
            units.into_iter().map(move |units| ItemOrder::of(order, &units.row, units.open))
        });
        entries.collect()
    };
    Ok(ItemOrderPage::new(read_history(app, entries).await?, page.next))
}

async fn shipped_orders(
    app: &App,
    goods: Goods,
    (since, lot): (Option<UtcMillis>, Option<LotFilter>),
    after: Option<u64>,
    limit: usize,
) -> Result<ItemOrderPage, Problem> {
    let turn = SCAN_TURNS.acquire().await;
    let (replica, timeout, items) = (app.replica().clone(), app.request_timeout(), goods.sources.clone());
    let read = blocking(move || {
        let _turn = turn;
        read_sales(&replica, timeout, &items, (since, lot.as_ref()), after, limit)
    });
    let (sales, mut page) = read.await??;
    let entries = |history: &History<'_>| {
        let mut listed = BTreeSet::new();
        let entries = sales.iter().filter_map(|sale| Some((sale.seq, entry_of(history, &goods, sale)?)));
        let is_new = |(_, it): &(Seq, ItemOrder)| {
            it.status.is_none() || listed.insert((it.order_id.clone(), it.store_id.clone()))
        };
        Vec::from_iter(entries.filter(is_new))
    };
    let entries = read_history(app, entries).await?;
    page.next = entries.get(limit).map(|(seq, _)| seq.0).or(page.next);
    page.orders = entries.into_iter().take(limit).map(|(_, entry)| entry).collect();
    Ok(page)
}

/// Reads up to `limit` movements that sold reserved units, and the tills' sales among them, row by row and newest first. The cursor is the next movement to read.
fn read_sales(
    replica: &Replica,
    timeout: Duration,
    items: &[ItemId],
    (since, lot): (Option<UtcMillis>, Option<&LotFilter>),
    after: Option<u64>,
    limit: usize,
) -> Result<(Vec<Movement>, ItemOrderPage), Problem> {
    let began = Instant::now();
    let chains = RowChains::new(replica, began + timeout);
    let mut page = ItemOrderPage::new(Vec::new(), None);
    page.ledger_starts_at = replica
        .trimmed_until()
        .map_err(|error| crate::errors::of_ledger_error(&error))?
        .filter(|&at| since < Some(at))
        .map(rfc3339);
    let mut heads =
        replica.read(|inventory| Vec::from_iter(items.iter().flat_map(|item| inventory.item_heads(item))));
    if let Some(seq) = after.map(Seq) {
        let resumed = chains.movement(seq).map(|it| RowKey { store: it.store, item: it.item });
        chains.check()?;
        let position = heads.iter().position(|(row, _)| Some(row) == resumed.as_ref());
        heads.drain(
            ..position.ok_or_else(|| malformed("after must be the value of next from the previous page"))?,
        );
        heads[0].1 = seq;
    }
    let (mut sales, mut of_tills, mut reversed) = (Vec::new(), 0, BTreeSet::new());
    let of_row = |(row, last): (RowKey, Seq)| {
        let since = since.max(lot.map(|lot| lot.arrival(row.store.as_str()).unwrap_or(UtcMillis::LATEST)));
        chains.ending_at(last).take_while(move |it| since <= Some(it.at_utc))
    };
    for (read, movement) in heads.into_iter().flat_map(of_row).enumerate() {
        if sales.len() - of_tills == limit
            || of_tills == TILL_SALES_PER_PAGE
            || (read > 0 && began.elapsed() >= PATIENCE)
        {
            page.next = Some(movement.seq.0);
            break;
        }
        reversed.extend(movement.reversal().map(|reversal| reversal.of));
        if matches!(movement.kind, MovementKind::Confirmed | MovementKind::Sold)
            && !reversed.contains(&movement.seq)
            && lot.is_none_or(|lot| lot.covers(&movement))
        {
            of_tills += usize::from(movement.kind == MovementKind::Sold);
            sales.push(movement);
        }
    }
    chains.check()?;
    Ok((sales, page))
}

/// An order that is still retained states all the units that have left the store with it.
fn entry_of(history: &History<'_>, goods: &Goods, sale: &Movement) -> Option<ItemOrder> {
    let (hold, order) = match sale.cause {
        Cause::Hold { hold, order, .. } => (Some(hold), order),
        _ => (None, history.order_of_sale(sale.seq)),
    };
    let row = RowKey { store: sale.store.clone(), item: sale.item.clone() };
    let mut entry = match order.and_then(|order| history.order(order)) {
        Some(order) => {
            let mut units = history.units_in_order(order.order, &goods.item);
            units.retain(|it| {
                it.row.store == row.store && history.final_id(&it.row.item) == history.final_id(&row.item)
            });
            let total = |figure: fn(&ItemUnits) -> u64| {
                Some(units.iter().map(figure).sum::<u64>()).filter(|&qty| qty > 0)
            };
            let mut entry = ItemOrder::of(&order, &row, total(|it| it.left)?);
            entry.returned = total(|it| it.returned);
            entry
        }
        None => {
            let hold = hold?;
            let known = history.hold(hold);
            if goods.is_kit && known.as_ref().is_some_and(|known| !goods.are_in(known)) {
                return None;
            }
            let mut entry = ItemOrder::new(hold, order, &row, sale.qty.unsigned_abs());
            entry.owner = known.and_then(|hold| hold.owner).map(|owner| owner.to_string());
            entry
        }
    };
    entry.shipped_at = Some(rfc3339(occurred_at(sale)));
    Some(entry)
}
