//! The shelves, the documents and the money as they really are.

pub mod act;
pub mod books;
mod checkout;
pub mod deliveries;
mod expectation;
pub mod money;
pub mod orders;
mod payments;
mod promises;
pub mod provider;
pub mod reports;
mod trading;
pub mod units;

use std::collections::{BTreeMap, BTreeSet};

use self::act::{Act, Flow, Operation, Trading, Verdict};
use self::books::Alerts;
use self::deliveries::Delivery;
use self::expectation::Expectation;
use self::orders::Order;
use self::reports::Report;
use self::trading::TransferRequest;
use self::units::{ITEMS, Product, SHELVES, STORES, Units};
use super::situations::Situations;

/// The group that has every store from the start. The groups before it change during the day.
pub const ALL_STORES: usize = 2;

/// The result of a check. The error describes the violation.
pub type Checked = Result<(), String>;

/// The units that have really moved.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Totals {
    pub sold: u64,
    pub received: u64,
    pub transferred_in: u64,
    pub transferred_out: u64,
}

/// One item in one store.
#[derive(Debug, Default)]
pub struct Shelf {
    /// It is negative if requests that were drawn from an outdated state took more than there was.
    pub units: i64,
    pub totals: Totals,
    /// The part of `units` that is in a quarantine bin.
    pub(super) quarantined: u64,
    /// Whether units have gone missing since the last count.
    pub(super) has_shrunk: bool,
    /// The sequence number of the last request that moved goods here.
    pub(super) last_seq: u64,
    level: Option<u64>,
    alerts: Alerts,
    /// Whether promises have lost their goods since the shelf last had all of them.
    has_setback: bool,
    /// Whether a customer has been allowed to wait for goods, so that a request in flight may find the shelf empty.
    takes_preorders: bool,
    /// Whether a cart, a block, a move or a late report has had a part in who waits for goods. The naive model checks those queues.
    has_mixed_queue: bool,
    /// Whether Holdfast flags the shelf as oversold. Its committed units are then served first.
    pub(super) is_flagged: bool,
}

impl Shelf {
    /// The units that a customer or a picker can take.
    pub(super) const fn intact(&self) -> i64 {
        self.units - self.quarantined.cast_signed()
    }

    const fn sell(&mut self, qty: u64) {
        self.units -= qty.cast_signed();
        self.totals.sold += qty;
    }

    const fn receive(&mut self, qty: u64) {
        self.units += qty.cast_signed();
        self.totals.received += qty;
    }
}

/// The quarantined units of a stock block.
#[derive(Debug, Clone, Copy)]
pub(super) struct Bin {
    pub shelf: usize,
    pub qty: u64,
}

#[derive(Default)]
pub struct Shop {
    pub now_ms: i64,
    pub shelves: [Shelf; SHELVES],
    pub situations: Situations,
    /// Whether the cluster is held at model version 10, whose rules promise less.
    pub(super) is_at_version_10: bool,
    pub(super) orders: BTreeMap<u64, Box<Order>>,
    pub(super) deliveries: BTreeMap<u64, Delivery>,
    pub(super) bins: BTreeMap<u64, Bin>,
    pub(super) groups: [Vec<usize>; ALL_STORES + 1],
    pub(super) is_renamed: [bool; ITEMS],
    pub(super) trading: [Trading; STORES],
    pub(super) is_stopped: [bool; ITEMS],
    pub(super) requires_known_stores: bool,
    pub(super) requests: BTreeMap<u64, TransferRequest>,
    has_spare_entry: bool,
    pub(super) reports: BTreeMap<u64, Report>,
    /// The reports that Holdfast has yet to accept, and the mistakes that it has yet to undo.
    pub(super) outstanding: BTreeSet<u64>,
    /// How many of those concern each shelf, and each document.
    shelf_backlog: Units,
    document_backlog: BTreeMap<u64, u64>,
    /// The documents that a report may contradict at the time of its arrival.
    contested: BTreeSet<u64>,
    /// The operations that have taken effect.
    applied: BTreeSet<u64>,
    /// The operations that asked for what was so already. Their keys replay that response.
    moot: BTreeSet<u64>,
    /// The order for which the payment provider has seen each idempotency key.
    refund_keys: BTreeMap<String, u64>,
    /// The number of acts so far.
    turn: u64,
}

impl Shop {
    pub fn new(opening: Units) -> Self {
        let mut shop = Self::default();
        shop.groups[ALL_STORES] = (0..STORES).collect();
        for (index, shelf) in shop.shelves.iter_mut().enumerate() {
            shelf.units = opening[index].cast_signed();
            shelf.alerts.is_out = opening[index] == 0;
        }
        shop
    }

    /// Judges Holdfast's response to a request, and performs the act if it was applied.
    pub fn settle(&mut self, Operation { id, act }: &Operation, verdict: Verdict) -> Checked {
        if self.applied.contains(id) {
            self.situations.note("retry", true);
            return ensure(verdict == Verdict::Replayed, "a retry was not replayed");
        }
        self.note_verdict(act, verdict);
        self.follow_verdict(*id, act, verdict)?;
        if let Act::OnOrder(order, act) = act
            && verdict != Verdict::Refused
        {
            self.order_mut(*order).provider.acknowledge(act);
        }
        Ok(())
    }

    fn follow_verdict(&mut self, id: u64, act: &Act, verdict: Verdict) -> Checked {
        match (self.expect(act), verdict) {
            (Expectation::Accept, Verdict::Refused) => Err("a possible request was refused".to_owned()),
            (_, Verdict::Refused) => Ok(()),
            (_, Verdict::Replayed) => ensure(
                !self.moot.insert(id) || self.is_so_already(act),
                "a new request was taken for a retry",
            ),
            (Expectation::Refuse(why), _) => Err(why.to_owned()),
            (_, Verdict::LacksGoods) => {
                self.applied.insert(id);
                self.refund_for_lack_of_goods(act)
            }
            (_, Verdict::Applied { open, seq }) => {
                self.applied.insert(id);
                self.check_goods_bought(act, open)?;
                let before = self.shelves.each_ref().map(|shelf| shelf.units);
                self.perform(id, act, Some(open))?;
                for (shelf, units) in self.shelves.iter_mut().zip(before) {
                    if shelf.units != units {
                        shelf.last_seq = seq;
                    }
                }
                Ok(())
            }
        }
    }

    /// Moves the goods and the money of an act. `granted` has the open units in Holdfast's response, if the act was requested.
    pub(super) fn perform(&mut self, id: u64, act: &Act, granted: Option<Units>) -> Checked {
        self.turn += 1;
        match *act {
            Act::SetGroup { group, ref stores } => self.groups[group].clone_from(stores),
            Act::SetLevel { shelf, level } => self.shelves[shelf].level = level,
            Act::PutSpare { .. } | Act::DeleteSpare => {
                self.has_spare_entry = !matches!(act, Act::DeleteSpare);
                self.situations.note("catalog changed", true);
            }
            Act::Rename { item } => {
                self.is_renamed[item] = true;
                self.situations.note("item renamed", true);
            }
            Act::Merge { shelf, qty, .. } => {
                self.move_goods(Flow::Found, shelf, qty);
                self.situations.note("items merged", true);
            }
            Act::Move { flow, shelf, qty } => {
                self.move_goods(flow, shelf, qty);
                self.situations.note("case scanned", flow == Flow::Sale && granted.is_some());
                self.situations.note("kit scanned", flow == Flow::KitSale);
                self.situations.note("receipt that a count includes", flow == Flow::CountedDelivery);
            }
            Act::Count { shelf, .. } => self.shelves[shelf].has_shrunk = false,
            Act::Block { shelf, qty } => self.quarantine(id, shelf, qty),
            Act::Unblock { block, shelf, qty, write_off } => {
                self.take_from_bin(block, qty);
                if write_off {
                    self.shelves[shelf].units -= qty.cast_signed();
                }
                self.situations.note("write-off", write_off);
            }
            Act::Ship(shipment) => {
                if let (Some(from), Some(_)) = (shipment.from, granted) {
                    self.check_free(Units::on(from, shipment.qty), None)?;
                }
                self.ship(id, shipment);
            }
            Act::SetTrading { store, state } => self.trading[store] = state.unwrap_or_default(),
            Act::StopSale { item, is_stopped } => self.is_stopped[item] = is_stopped,
            Act::RequireKnownStores => self.requires_known_stores = true,
            Act::Request(shipment) => self.request_transfer(id, shipment)?,
            Act::ShipRequest { request, qty } => self.ship_request(request, qty)?,
            Act::OnDelivery(delivery, act) => self.act_on_delivery(delivery, act),
            Act::Place(ref purchase) => self.place(id, purchase, granted.unwrap_or_default())?,
            Act::OnOrder(order, ref act) => self.act_on_order(id, order, act, granted)?,
            Act::Duplicate { .. } | Act::ShipAstray { .. } | Act::Undo { .. } => {}
        }
        for shelf in 0..SHELVES {
            if self.shelves[shelf].has_setback && self.unpromised(shelf) >= 0 {
                self.shelves[shelf].has_setback = false;
            }
        }
        Ok(())
    }

    fn move_goods(&mut self, flow: Flow, index: usize, qty: u64) {
        let shelf = &mut self.shelves[index];
        let before = shelf.units;
        match flow {
            Flow::KitSale => {
                for (part, qty) in Product::Kit.units(index / ITEMS, qty).lines() {
                    self.move_goods(Flow::Sale, part, qty);
                }
                return;
            }
            Flow::Sale | Flow::Replacement { .. } => shelf.sell(qty),
            Flow::Delivery | Flow::WalkInReturn => shelf.receive(qty),
            Flow::CountedDelivery => shelf.totals.received += qty,
            Flow::Waste | Flow::SupplierReturn | Flow::Lost => shelf.units -= qty.cast_signed(),
            Flow::Found => shelf.units += qty.cast_signed(),
        }
        shelf.has_setback |= shelf.units < before;
    }

    fn quarantine(&mut self, block: u64, shelf: usize, qty: u64) {
        self.shelves[shelf].quarantined += qty;
        self.shelves[shelf].has_mixed_queue = true;
        self.bins.insert(block, Bin { shelf, qty });
    }

    fn take_from_bin(&mut self, block: u64, qty: u64) {
        let bin = self.bins.get_mut(&block).expect("the block exists");
        bin.qty -= qty;
        self.shelves[bin.shelf].quarantined -= qty;
    }

    /// As many of `units` as a picker finds.
    pub(super) fn findable(&self, units: Units) -> Units {
        units.map(&|shelf, qty| qty.min(self.shelves[shelf].intact().max(0).cast_unsigned()))
    }

    pub(super) fn has_goods(&self, units: Units) -> bool {
        self.findable(units) == units
    }
}

pub(super) fn ensure(holds: bool, violation: &str) -> Checked {
    if holds { Ok(()) } else { Err(violation.to_owned()) }
}
