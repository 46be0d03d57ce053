//! Tracks where the goods of online trade physically are: reserved for a customer, at a customer's home, in quarantine or in transit.
//! Goods move when Holdfast accepts an operation. Accepting one that is physically impossible is a violation.

use std::collections::{BTreeMap, BTreeSet};

use super::operation::{Action, Operation, Supply, Units, Verdict, Wanted, shelf_of};
use super::{ITEMS, Shelf};

/// The coverage cases that a run of many seeds must reach.
pub const SITUATIONS: [&str; 14] = [
    "promise checked against the shelf",
    "line split between stores",
    "cart checked out",
    "reservation expired",
    "outdated payment",
    "paid order moved",
    "partial fulfillment",
    "paid units cancelled",
    "return",
    "damaged return",
    "over-return refused",
    "write-off",
    "shipment arrived",
    "signal",
];

/// The number of units for each shelf index. Shelves with zero units are omitted.
pub(super) type Goods = BTreeMap<usize, u64>;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Stage {
    #[default]
    Cart,
    Placed,
    Paid,
    Ended,
}

#[derive(Debug, Default)]
pub(super) struct Customer {
    pub stage: Stage,
    pub is_immediate: bool,
    pub may_expire: bool,
    /// Whether the customer's reservation has expired, and the customer has not cancelled since.
    has_expired: bool,
    pub hold: u64,
    pub promised: Goods,
    /// Everything that the customer has ever taken home, by the shelf that it came from.
    pub collected: Goods,
    pub at_home: Goods,
    pub refunds: Vec<u64>,
}

/// A shelf's out-of-stock and low-stock flags, according to the signals received from the feed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Alerts {
    pub is_out: bool,
    pub is_low: bool,
}

#[derive(Default)]
pub struct Storefront {
    pub(super) customers: BTreeMap<u64, Customer>,
    pub(super) groups: BTreeMap<usize, Vec<usize>>,
    pub(super) blocks: BTreeMap<u64, Units>,
    pub(super) shipments: BTreeMap<u64, Shipment>,
    pub(super) levels: BTreeMap<usize, u64>,
    pub(super) alerts: Vec<Alerts>,
    applied: BTreeSet<u64>,
    /// How often each coverage case in [`SITUATIONS`] occurred.
    pub situations: BTreeMap<&'static str, u64>,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Shipment {
    pub units: Units,
    is_from_supplier: bool,
}

impl Storefront {
    pub fn new(shelves: &[Shelf]) -> Self {
        let alerts = shelves.iter().map(|shelf| Alerts { is_out: shelf.units == 0, is_low: false }).collect();
        Self { alerts, ..Self::default() }
    }

    /// Checks Holdfast's response to an operation, and moves the goods if it was accepted. Returns an error if the response is wrong.
    pub fn settle(
        &mut self,
        shelves: &mut [Shelf],
        operation: &Operation,
        verdict: &Verdict,
    ) -> Result<(), String> {
        let settled = match verdict {
            Verdict::Skipped => Ok(()),
            Verdict::Refused if self.must_accept(shelves, &operation.action) => {
                Err("it was refused although the goods allow it".to_owned())
            }
            Verdict::Refused => {
                if let Action::Return { order, units, .. } = &operation.action {
                    let had = self.customers.get(order).is_some_and(|it| covers(&it.collected, &[*units]));
                    self.note_if(had, "over-return refused");
                }
                Ok(())
            }
            Verdict::Applied(_) if !self.applied.insert(operation.id) => {
                Err("it was applied twice".to_owned())
            }
            Verdict::Applied(reserved) => self.apply(shelves, operation, reserved),
        };
        settled.map_err(|why| format!("{why}: {operation:?}, {verdict:?}"))
    }

    /// Releases a customer's reserved units when Holdfast reports that their hold has expired.
    pub fn expire(&mut self, hold: u64) -> Result<(), String> {
        let Some(customer) = self.customers.values_mut().find(|it| it.hold == hold && it.may_expire) else {
            return Err(format!("hold {hold} expired although it was paid for or had no deadline"));
        };
        (customer.stage, customer.has_expired) = (Stage::Ended, true);
        customer.promised.clear();
        self.note_if(true, "reservation expired");
        Ok(())
    }

    pub(super) fn note_if(&mut self, has_occurred: bool, situation: &'static str) {
        if has_occurred {
            *self.situations.entry(situation).or_default() += 1;
        }
    }

    fn apply(
        &mut self,
        shelves: &mut [Shelf],
        operation: &Operation,
        reserved: &[Units],
    ) -> Result<(), String> {
        let id = operation.id;
        match operation.action {
            Action::SetGroup { group, ref stores } => {
                self.groups.insert(group, stores.clone());
            }
            Action::SetLevel { shelf, level } => {
                self.levels.remove(&shelf);
                self.levels.extend(level.map(|level| (shelf, level)));
            }
            Action::Cart { ref lines, ttl_seconds } => {
                self.customers.insert(
                    id,
                    Customer { hold: id, may_expire: ttl_seconds.is_some(), ..Customer::default() },
                );
                self.promise(shelves, id, lines, reserved)?;
            }
            Action::EditCart { cart, ref lines } => {
                self.customer(cart, &[Stage::Cart])?;
                self.promise(shelves, cart, lines, reserved)?;
            }
            Action::DropCart { cart } => self.customer(cart, &[Stage::Cart, Stage::Ended])?.give_up(None)?,
            Action::CheckOut { cart } => {
                self.customer(cart, &[Stage::Cart])?.stage = Stage::Placed;
                self.note_if(true, "cart checked out");
            }
            Action::Order { ref lines, is_deferred, ttl_seconds } => {
                let (stage, is_immediate, may_expire) = (Stage::Placed, !is_deferred, ttl_seconds.is_some());
                self.customers.insert(
                    id,
                    Customer { stage, is_immediate, may_expire, hold: id, ..Customer::default() },
                );
                self.promise(shelves, id, lines, reserved)?;
            }
            Action::Extend { order, .. } => {
                self.customer(order, &[Stage::Placed])?;
            }
            Action::ReplaceLines { order, ref lines } => {
                let customer = self.customer(order, &[Stage::Placed, Stage::Paid])?;
                let is_paid = customer.stage == Stage::Paid;
                if is_paid && !has_totals(&customer.promised, lines) {
                    return Err("a paid order got other goods than it paid for".to_owned());
                }
                customer.hold = id;
                self.note_if(is_paid, "paid order moved");
                self.promise(shelves, order, lines, reserved)?;
            }
            Action::Pay { order, hold } => self.pay(shelves, order, hold)?,
            Action::Fulfil { order, ref lines } => {
                let customer = self.customer(order, &[Stage::Paid])?;
                customer.collect(shelves, lines)?;
                let is_partial = customer.stage == Stage::Paid;
                self.note_if(is_partial, "partial fulfillment");
            }
            Action::Cancel { order, lines: None }
                if self.customers.get(&order).is_some_and(|it| it.has_expired) =>
            {
                self.customer(order, &[Stage::Ended])?.has_expired = false;
            }
            Action::Cancel { order, ref lines } => {
                let customer = self.customer(order, &[Stage::Placed, Stage::Paid])?;
                let is_paid = customer.stage == Stage::Paid;
                customer.give_up(lines.as_deref())?;
                customer.refunds.extend(is_paid.then_some(id));
                self.note_if(is_paid, "paid units cancelled");
            }
            Action::Refund { order, refund } => {
                if !self.customer(order, &[Stage::Paid, Stage::Ended])?.refunds.contains(&refund) {
                    return Err("a refund was paid for units that nobody cancelled".to_owned());
                }
            }
            Action::Return { order, units, to, is_damaged } => {
                let customer = self.customer(order, &[Stage::Paid, Stage::Ended])?;
                take(&mut customer.at_home, units).ok_or("more came back than left")?;
                let shelf = to.map_or(units.shelf, |store| shelf_of(store, units.shelf % ITEMS));
                shelves[shelf].units += units.qty;
                shelves[shelf].received += units.qty;
                if is_damaged {
                    self.quarantine(shelves, id, Units { shelf, ..units });
                }
                self.note_if(true, if is_damaged { "damaged return" } else { "return" });
            }
            Action::Block { units } => self.quarantine(shelves, id, units),
            Action::Unblock { block, units: Units { shelf, qty }, write_off } => {
                let bin = self.blocks.get_mut(&block).filter(|bin| bin.qty >= qty);
                bin.ok_or("more left the quarantine bin than was in it")?.qty -= qty;
                shelves[shelf].quarantined -= qty;
                shelves[shelf].units -= if write_off { qty } else { 0 };
                self.note_if(write_off, "write-off");
            }
            Action::Ship { from, units } => {
                if let Some(store) = from {
                    let source = shelf_of(store, units.shelf % ITEMS);
                    shelves[source].pick(units.qty)?;
                    self.check_promises(shelves, source)?;
                }
                shelves[units.shelf].incoming += units.qty;
                self.shipments.insert(id, Shipment { units, is_from_supplier: from.is_none() });
            }
            Action::Arrive { shipment, qty } => {
                let lorry = self.shipments.get_mut(&shipment).filter(|it| it.units.qty >= qty);
                let lorry = lorry.ok_or("more arrived than was sent")?;
                let shelf = &mut shelves[lorry.units.shelf];
                lorry.units.qty -= qty;
                shelf.incoming -= qty;
                shelf.units += qty;
                shelf.received += if lorry.is_from_supplier { qty } else { 0 };
                self.note_if(true, "shipment arrived");
            }
            Action::Close { shipment } => {
                let lorry = self.shipments.get_mut(&shipment).ok_or("nothing was sent")?;
                shelves[lorry.units.shelf].incoming -= std::mem::take(&mut lorry.units.qty);
            }
        }
        Ok(())
    }

    fn customer(&mut self, id: u64, stages: &[Stage]) -> Result<&mut Customer, String> {
        match self.customers.get_mut(&id) {
            Some(customer) if stages.contains(&customer.stage) => Ok(customer),
            other => Err(format!("it was accepted for {other:?}")),
        }
    }

    /// A payment buys the goods only if they are still reserved, and the order's lines have not been replaced since the buyer saw them.
    fn pay(&mut self, shelves: &mut [Shelf], order: u64, hold: u64) -> Result<(), String> {
        let customer = self.customer(order, &[Stage::Placed, Stage::Paid, Stage::Ended])?;
        let (is_open, is_outdated) = (customer.stage == Stage::Placed, customer.hold != hold);
        if is_open && !is_outdated {
            (customer.stage, customer.may_expire) = (Stage::Paid, false);
            if customer.is_immediate {
                customer.collect(shelves, &lines_of(&customer.promised))?;
            }
        }
        self.note_if(is_open && is_outdated, "outdated payment");
        Ok(())
    }

    fn quarantine(&mut self, shelves: &mut [Shelf], block: u64, units: Units) {
        shelves[units.shelf].quarantined += units.qty;
        self.blocks.insert(block, units);
    }

    /// Replaces a customer's reservation with the units that Holdfast chose for `lines`.
    fn promise(
        &mut self,
        shelves: &[Shelf],
        id: u64,
        lines: &[Wanted],
        reserved: &[Units],
    ) -> Result<(), String> {
        let promised: Goods = reserved.iter().map(|units| (units.shelf, units.qty)).collect();
        if !has_totals(&promised, lines) {
            return Err("the promised goods are not the wanted ones".to_owned());
        }
        for line in lines {
            let chosen: Vec<usize> =
                promised.keys().copied().filter(|shelf| shelf % ITEMS == line.item).collect();
            let allowed = self.shelves_of(line);
            let may_split = matches!(line.from, Supply::Group { may_split: true, .. });
            if chosen.iter().any(|shelf| !allowed.contains(shelf)) || (chosen.len() > 1 && !may_split) {
                return Err(format!("{line:?} may not come from shelves {chosen:?}"));
            }
            self.note_if(chosen.len() > 1, "line split between stores");
        }
        let customer = self.customers.get_mut(&id).expect("the caller found the customer");
        let before = std::mem::replace(&mut customer.promised, promised);
        // Check for overselling only where the reservation grew: a customer may keep existing units on a shelf that has since run
        // short.
        let mut grown = reserved.iter().filter(|units| !covers(&before, &[**units]));
        grown.try_for_each(|units| self.check_promises(shelves, units.shelf))
    }

    fn check_promises(&mut self, shelves: &[Shelf], index: usize) -> Result<(), String> {
        let (shelf, promised) = (&shelves[index], self.promised(index, |_, _| true));
        self.note_if(!shelf.has_unreported_changes, "promise checked against the shelf");
        if shelf.has_unreported_changes || promised <= shelf.intact() {
            return Ok(());
        }
        Err(format!("a unit is promised twice: {promised} are promised from {shelf:?}"))
    }

    /// The number of units on a shelf that are reserved for the customers who match `is_selected`.
    pub(super) fn promised(&self, shelf: usize, is_selected: impl Fn(u64, &Customer) -> bool) -> u64 {
        let selected = self.customers.iter().filter(|(id, customer)| is_selected(**id, customer));
        selected.filter_map(|(_, customer)| customer.promised.get(&shelf)).sum()
    }

    pub(super) fn shelves_of(&self, line: &Wanted) -> Vec<usize> {
        let stores = match &line.from {
            Supply::Store(store) => std::slice::from_ref(store),
            Supply::Group { group, .. } => self.groups.get(group).map(Vec::as_slice).unwrap_or_default(),
        };
        stores.iter().map(|&store| shelf_of(store, line.item)).collect()
    }
}

impl Customer {
    fn collect(&mut self, shelves: &mut [Shelf], lines: &[Units]) -> Result<(), String> {
        self.give_up(Some(lines))?;
        for &Units { shelf, qty } in lines {
            shelves[shelf].pick(qty)?;
            shelves[shelf].sold += qty;
            *self.collected.entry(shelf).or_default() += qty;
            *self.at_home.entry(shelf).or_default() += qty;
        }
        Ok(())
    }

    /// Releases the given units from the customer's reservation, or all of them if `lines` is `None`.
    fn give_up(&mut self, lines: Option<&[Units]>) -> Result<(), String> {
        for units in lines.map_or_else(|| lines_of(&self.promised), <[Units]>::to_vec) {
            take(&mut self.promised, units).ok_or("more was fulfilled or cancelled than was promised")?;
        }
        if self.promised.is_empty() {
            self.stage = Stage::Ended;
        }
        Ok(())
    }
}

fn take(goods: &mut Goods, units: Units) -> Option<()> {
    let left = goods.get(&units.shelf)?.checked_sub(units.qty)?;
    goods.insert(units.shelf, left);
    goods.retain(|_, qty| *qty > 0);
    Some(())
}

pub(super) fn lines_of(goods: &Goods) -> Vec<Units> {
    goods.iter().map(|(&shelf, &qty)| Units { shelf, qty }).collect()
}

pub(super) fn covers(goods: &Goods, lines: &[Units]) -> bool {
    lines.iter().all(|units| goods.get(&units.shelf).is_some_and(|qty| *qty >= units.qty))
}

pub(super) fn total_of(goods: &Goods, item: usize) -> u64 {
    goods.iter().filter(|(shelf, _)| *shelf % ITEMS == item).map(|(_, qty)| qty).sum()
}

pub(super) fn has_totals(goods: &Goods, lines: &[Wanted]) -> bool {
    let wanted = |item| lines.iter().find(|line| line.item == item).map_or(0, |line| line.qty);
    (0..ITEMS).all(|item| total_of(goods, item) == wanted(item))
}
