//! Reduces one store's entries to a bounded state for each row.

use std::collections::{BTreeMap, HashMap};

use holdfast_model::{ItemId, Reporter, UtcMillis};
use serde::{Deserialize, Serialize};

use super::clock::{DAY, HOUR, MEMORY, Minute, decay, minute_of};
use super::entry::{BookingKind, Change, Entry};

/// The bookings that a row keeps. They show its usual delivery, and an error in an older one still shows as high stock.
pub const MAX_BOOKINGS: usize = 10;

/// The number of sales over which the share of orders is averaged.
const ORDER_SHARE_SALES: f64 = 500.0;

/// The days that [`Results`] cover.
const RESULT_DAYS: u16 = 28;

/// A booking, and the trade from then until the next.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub struct Booking {
    pub kind: BookingKind,
    seq: u64,
    pub at: Minute,
    /// The change of the books, or the units that a shortfall gave up.
    pub qty: i64,
    /// The balance afterwards.
    pub balance: i64,
    /// The lowest balance after a sale, and the time of the last sale.
    pub sold: Option<(i64, Minute)>,
}

impl Booking {
    pub const fn is_count(&self) -> bool {
        matches!(self.kind, BookingKind::Count { .. })
    }
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct RowEvidence {
    /// In the ledger's order.
    pub bookings: Vec<Booking>,
    /// The time of the first entry.
    pub since: Option<Minute>,
    pub last_sale: Option<Minute>,
    /// The number of sales and their units, weighted by their age at the last sale.
    pub sales: f32,
    pub units: f32,
    /// The time of the last count or of the opening stock, and the units sold since.
    pub checked: Option<Minute>,
    pub unchecked_units: f32,
    /// The units that were sold between counts, and the small losses that those counts found.
    pub audited_units: f32,
    pub lost_units: f32,
    pub short_picked: Option<Minute>,
    counted: Option<Minute>,
}

impl RowEvidence {
    pub const fn counted_at(&self) -> Option<Minute> {
        self.counted
    }

    fn sell(&mut self, entry: &Entry) {
        let last = self.last_sale.map_or(entry.at, |last| last.max(entry.at));
        let kept = decay(last - self.last_sale.unwrap_or(last)) as f32;
        let weight = decay(last - entry.at) as f32;
        self.sales = self.sales * kept + weight;
        self.units = self.units * kept + weight * entry.qty as f32;
        self.last_sale = Some(last);
        if self.counted.is_some_and(|counted| entry.at < counted) {
            return;
        }
        self.unchecked_units += entry.qty as f32;
        self.short_picked.take_if(|at| *at + DAY < entry.at);
        if let Some(booking) = self.bookings.last_mut() {
            let (low, at) = booking.sold.unwrap_or((entry.on_hand, entry.at));
            booking.sold = Some((low.min(entry.on_hand), at.max(entry.at)));
        }
    }

    fn book(&mut self, entry: &Entry, mut kind: BookingKind, seq: u64) {
        let is_new = self.last_sale.is_none() && self.bookings.iter().all(|it| it.qty == 0 && !it.is_count());
        if kind == BookingKind::Opening {
            self.bookings.clear();
        } else if is_new && entry.qty == entry.on_hand && kind == BookingKind::Import {
            kind = BookingKind::Opening;
        }
        match kind {
            BookingKind::Count { .. } => self.count(entry),
            BookingKind::Opening => self.checked = Some(entry.at),
            BookingKind::Import => {
                // A file that was written too early takes a receipt away, and the next one brings it back.
                let undone = |it: &Booking| it.kind == kind && it.qty.checked_neg() == Some(entry.qty);
                if let Some(earlier) =
                    self.bookings.iter().rev().take_while(|it| !it.is_count()).find(|it| undone(it))
                {
                    return self.reverse(earlier.seq, entry.qty);
                }
                // In some chains, only the file reports deliveries.
                if entry.qty > 0 && self.last_sale.is_some() {
                    kind = BookingKind::Receipt { is_announced: false, reporter: Some(Reporter::System) };
                }
            }
            BookingKind::Receipt { .. } | BookingKind::Addition => {
                // The goods of a backdated receipt were there for the sales that have been booked since.
                let sales = self.bookings.iter_mut().filter_map(|it| it.sold.as_mut());
                for (low, _) in sales.filter(|(_, at)| *at > entry.at) {
                    *low = low.saturating_add(entry.qty);
                }
            }
            BookingKind::Shortfall => {}
        }
        if self.bookings.len() == MAX_BOOKINGS {
            // Daily counts or files must not push the receipts out.
            let is_spare = |it: &Booking| it.kind == kind && (it.is_count() || kind == BookingKind::Import);
            let spare = self
                .bookings
                .iter()
                .position(is_spare)
                .filter(|_| self.bookings.iter().filter(|it| is_spare(it)).count() > 2);
            self.bookings.remove(spare.unwrap_or(0));
        }
        self.bookings.push(Booking {
            kind,
            seq,
            at: entry.at,
            qty: entry.qty,
            balance: entry.on_hand,
            sold: None,
        });
    }

    fn count(&mut self, entry: &Entry) {
        // A large difference is a mistake in the paperwork, which says nothing about the rate of losses.
        self.lost_units += (-entry.qty as f32).clamp(0.0, 0.1 * self.unchecked_units);
        self.audited_units += std::mem::take(&mut self.unchecked_units);
        (self.checked, self.counted, self.short_picked) = (Some(entry.at), Some(entry.at), None);
    }

    /// Removes a booking, and moves the later balances by `change`.
    fn reverse(&mut self, seq: u64, change: i64) {
        let Some(position) = self.bookings.iter().position(|it| it.seq == seq) else { return };
        for later in &mut self.bookings[position..] {
            if later.is_count() && later.seq != seq {
                later.qty = later.qty.saturating_sub(change);
                break;
            }
            later.balance = later.balance.saturating_add(change);
            later.sold = later.sold.map(|(low, at)| (low.saturating_add(change), at));
        }
        let removed = self.bookings.remove(position);
        if let Some(before) = position.checked_sub(1).map(|before| &mut self.bookings[before])
            && let Some((low, at)) = removed.sold
        {
            before.sold = Some((before.sold.map_or(low, |(known, _)| known.min(low)), at));
        }
        if removed.is_count() {
            self.counted = self.bookings.iter().rfind(|it| it.is_count()).map(|it| it.at);
            self.checked = self.counted;
        }
    }
}

/// How the counts that were made from the list turned out.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Results {
    /// The length of the period, which ends now.
    pub days: u16,
    /// The number of counts.
    pub counts: u64,
    /// The counts that differed from the books.
    pub errors_found: u64,
}

/// The state of one store from which its list is computed. Its size depends on the store's rows, and not on its age.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Evidence {
    pub(super) rows: HashMap<ItemId, RowEvidence>,
    pub(super) since: Option<Minute>,
    /// The number of sales in each hour since 1970.
    pub(super) hourly_sales: BTreeMap<Minute, u32>,
    /// The share of recent sales that were reserved first.
    pub(super) order_share: f64,
    /// The counts from the list, by their sequence numbers: the time, and the difference found.
    list_counts: BTreeMap<u64, (Minute, i64)>,
}

impl Evidence {
    /// Adds the store's next entry, in the ledger's order.
    pub fn add(&mut self, entry: &Entry) {
        let earliest = |since: Option<Minute>| Some(since.map_or(entry.at, |since| since.min(entry.at)));
        let row = self.rows.entry(entry.item.clone()).or_default();
        (row.since, self.since) = (earliest(row.since), earliest(self.since));
        match entry.change {
            Change::Sale { is_order } => {
                self.order_share += (f64::from(is_order) - self.order_share) / ORDER_SHARE_SALES;
                row.sell(entry);
                let sales = self.hourly_sales.entry(entry.at / HOUR).or_default();
                *sales = sales.saturating_add(1);
            }
            Change::Booking(kind, seq) => {
                row.book(entry, kind, seq);
                if kind == (BookingKind::Count { is_from_list: true }) {
                    self.list_counts.insert(seq, (entry.at, entry.qty));
                }
            }
            Change::Reversal(seq) => {
                row.reverse(seq, entry.qty);
                self.list_counts.remove(&seq);
            }
            Change::Late => {
                let is_restatement = |it: &&mut Booking| it.is_count() || it.kind == BookingKind::Import;
                if let Some(count) = row.bookings.iter_mut().rfind(is_restatement) {
                    count.qty = count.qty.saturating_add(entry.qty);
                    self.list_counts.entry(count.seq).and_modify(|(_, found)| *found = count.qty);
                }
            }
            Change::ShortPick if row.counted.is_some_and(|at| entry.at < at + HOUR) => {}
            Change::ShortPick => row.short_picked = Some(entry.at),
            Change::Merge => row.bookings.clear(),
        }
    }

    /// Drops what no longer affects the list.
    pub fn forget_old(&mut self, now: UtcMillis) {
        let now = minute_of(now);
        self.hourly_sales.retain(|hour, _| *hour >= (now - MEMORY) / HOUR);
        self.list_counts.retain(|_, (at, _)| now - *at < Minute::from(RESULT_DAYS) * DAY);
        // A year, so that a yearly count still orders the rows that never move.
        let is_recent = |at: Minute| now - at < 366 * DAY;
        self.rows.retain(|_, row| {
            row.last_sale.is_some_and(is_recent) || row.bookings.iter().any(|it| is_recent(it.at))
        });
    }

    /// The results of the recent counts from the list.
    #[must_use]
    pub fn results(&self, now: UtcMillis) -> Results {
        let since = minute_of(now) - Minute::from(RESULT_DAYS) * DAY;
        let recent = self.list_counts.values().filter(|(at, _)| *at > since);
        let errors_found = recent.clone().filter(|(_, found)| *found != 0).count() as u64;
        Results { days: RESULT_DAYS, counts: recent.count() as u64, errors_found }
    }
}
