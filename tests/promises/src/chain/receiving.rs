//! Ordering, trucks and paperwork under a [`Setup`]. Each chance is drawn from its day and row, so every ranking meets the same
//! mistakes wherever it has the same delivery line.

use fastrand::Rng;
use holdfast_model::{
    Command, CommandOptions, Event, FactKind, Occurred, Origin, ReceiptKind, Reporter, RunId, TransferId,
};

use super::{Chain, quantity};
use crate::centre::{id, utc};
use crate::scenario::{DAY, Demand, HOUR, STORES, Weights};
use crate::setup::{Booking, Mistake, Setup};

/// The units a day from which an item may come daily, and the size of its crates.
const FAST_SELLER: f64 = 3.0;
const CRATE: i64 = 4;

/// Keeps the random numbers of different decisions apart.
#[derive(Clone, Copy)]
pub enum Draw {
    Item,
    Truck,
    Line,
    OwnCount,
    Typo,
}

#[derive(Clone, Copy)]
pub struct Receipt {
    row: (usize, usize),
    qty: i64,
    /// The delivery note's number.
    note: i64,
    transfer: Option<TransferId>,
    reporter: Reporter,
}

pub enum Task {
    Arrive {
        row: (usize, usize),
        ordered: i64,
        arrived: i64,
    },
    Book(Receipt),
    /// Ends the wait for a line's paperwork, whether or not anything was booked.
    Settle((usize, usize), i64),
    /// Notes that a mistake has changed two rows, or one, by so many units.
    Blame(Mistake, [(usize, usize); 2], i64),
    Count((usize, usize)),
    TellErp((usize, usize), i64),
    Close(TransferId),
}

impl Chain {
    pub(super) fn draw(&self, draw: Draw, keys: [usize; 3]) -> Rng {
        let mix = |seed: u64, key: usize| Rng::with_seed(seed ^ key as u64).u64(..);
        Rng::with_seed(keys.into_iter().fold(mix(mix(self.seed, 0), draw as usize), mix))
    }

    fn schedule(&mut self, time: i64, task: Task) {
        self.tasks.entry(time).or_default().push(task);
    }

    /// Places the night's orders, which are due at 05:00.
    pub(super) fn restock(&mut self, store: usize, demands: &[Demand]) {
        let setup = self.scenario.setup.expect("only a set-up restocks");
        let day = (self.centre.now / DAY) as usize;
        let is_truck_day = [store, store + 3][..setup.deliveries_per_week].contains(&(day % 7));
        let cover_days = if setup.deliveries_per_week == 1 { 10.0 } else { 4.0 };
        let due = day as i64 * DAY + 5 * HOUR;
        for (item, demand) in demands.iter().enumerate() {
            let row = (store, item);
            if self.draw(Draw::OwnCount, [day, store, item]).f64() < setup.own_count_share {
                self.schedule(due + 9 * HOUR, Task::Count(row));
            }
            let mut rng = self.draw(Draw::Item, [item, 0, 0]);
            let is_daily = rng.f64() < setup.daily_share && demand.usual >= FAST_SELLER;
            if !is_daily && !is_truck_day {
                continue;
            }
            let has_second_supplier = rng.f64() < setup.second_supplier_share;
            let case = if is_daily { CRATE } else { setup.cases[rng.usize(..setup.cases.len())] };
            let is_announced =
                setup.booking == Booking::Announced || (setup.booking == Booking::Mixed && rng.bool());
            let shelf = self.stores[store].shelves[item];
            let stock = if setup.orders_from_shelf { shelf.units } else { self.row(store, item).on_hand() };
            let cover = cover_days * demand.current;
            let missing = ((cover + 1.5 * cover.sqrt()).ceil() as i64).max(2) - stock.max(0) - shelf.on_order;
            if missing <= 0 {
                continue;
            }
            // A daily item has a standing order, which is skipped while the store has enough.
            let wanted = if is_daily { demand.current.ceil() as i64 } else { missing };
            let ordered = (wanted + case - 1) / case * case;
            self.dispatch(setup, row, usize::from(is_daily), due, (ordered, case), is_announced);
            if has_second_supplier {
                self.dispatch(setup, row, 2, due + (item % 2) as i64 * DAY, (case, case), false);
            }
        }
    }

    /// Schedules everything that happens to one delivery line.
    fn dispatch(
        &mut self,
        setup: Setup,
        row @ (store, item): (usize, usize),
        supplier: usize,
        due: i64,
        (ordered, case): (i64, i64),
        is_announced: bool,
    ) {
        let truck = (due / DAY) as usize * 3 + supplier;
        let mut rng = self.draw(Draw::Truck, [truck, store, 0]);
        let arrival = due + if rng.f64() < setup.late_share { rng.i64(1..=2) * DAY } else { 0 };
        let mut keyed = arrival + if rng.f64() < setup.late_paperwork_share { 6 * HOUR } else { HOUR };
        let mut rng = self.draw(Draw::Line, [truck, store, item]);
        let is_short = rng.f64() < setup.short_share;
        let arrived = if is_short { ordered / case / 2 * case } else { ordered };
        let is_unseen = rng.f64() < setup.unseen_shortage_share && is_short;
        let kind = Mistake::ALL[Weights::new(setup.mistake_weights).draw(&mut rng)];
        let mistake = (rng.f64() < setup.wrong_line_share && arrived > 0).then_some(kind);
        let mistake = mistake.or_else(|| is_unseen.then_some(Mistake::UnseenShortage));
        let misses_file = rng.f64() < setup.late_paperwork_share;

        let note = (truck * STORES + store) as i64;
        let transfer = is_announced.then(|| self.announce(row, ordered, due, note));
        let right = Receipt { row, qty: arrived, note, transfer, reporter: Reporter::Staff };
        let elsewhere = |row| Receipt { row, transfer: None, ..right };
        let entered = match mistake {
            Some(Mistake::Never) => Receipt { qty: 0, ..right },
            Some(Mistake::Tenfold) => Receipt { qty: arrived * 10, ..right },
            Some(Mistake::CasesForPieces) => Receipt { qty: arrived * case, ..right },
            Some(Mistake::PiecesForCases) => Receipt { qty: arrived / case, ..right },
            Some(Mistake::UnseenShortage) => Receipt { qty: ordered, ..right },
            Some(Mistake::WrongItem) => elsewhere((store, (item + rng.usize(1..10)) % self.scenario.items)),
            Some(Mistake::WrongStore) => elsewhere(((store + 1) % STORES, item)),
            _ => right,
        };
        self.stores[store].shelves[item].on_order += ordered;
        self.schedule(arrival, Task::Arrive { row, ordered, arrived });
        if mistake == Some(Mistake::CountedFirst) {
            self.schedule(arrival + 4 * HOUR, Task::Count(row));
            keyed = arrival + [8 * HOUR, DAY + HOUR, 2 * DAY + HOUR][rng.usize(..3)];
        }
        let mut settled = keyed;
        let has_till = setup.booking == Booking::TillAndStaff;
        if has_till {
            // Half of the mistakes are in the paperwork that both copy. The others are the staff's alone.
            let report = if rng.bool() { entered } else { right };
            self.book_at(setup, keyed, entered, false);
            if mistake != Some(Mistake::Twice) {
                self.book_at(setup, keyed + HOUR / 2, Receipt { reporter: Reporter::Till, ..report }, false);
            }
        } else {
            settled = self.book_at(setup, keyed, entered, misses_file);
        }
        self.schedule(settled, Task::Settle(row, arrived));
        match mistake {
            Some(Mistake::Twice) => {
                let again = keyed + if rng.bool() { rng.i64(1..10) * HOUR } else { rng.i64(1..=4) * DAY };
                let reporter = if has_till { Reporter::Till } else { Reporter::Staff };
                let note = if has_till || rng.bool() { -note - 1 } else { note };
                self.book_at(setup, again, Receipt { note, reporter, ..elsewhere(row) }, false);
                self.schedule(again, Task::Blame(Mistake::Twice, [row; 2], arrived));
            }
            None | Some(Mistake::CountedFirst) => {}
            Some(mistake) => {
                let units = if entered.row == row { (entered.qty - arrived).abs() } else { arrived };
                self.schedule(settled, Task::Blame(mistake, [row, entered.row], units));
            }
        }
        if let Some(transfer) = transfer {
            // Staff close a line that they have seen to be short. Any other remainder waits for the office.
            self.schedule(if mistake.is_none() { keyed } else { due + 7 * DAY }, Task::Close(transfer));
        }
    }

    /// Returns when all books have the receipt.
    fn book_at(&mut self, setup: Setup, time: i64, receipt: Receipt, misses_file: bool) -> i64 {
        let known_to_erp = time + if misses_file { DAY } else { 0 };
        if setup.booking != Booking::FileOnly {
            self.schedule(time, Task::Book(receipt));
        }
        let Some(import_at) = setup.booking.import_at() else { return time };
        self.schedule(known_to_erp, Task::TellErp(receipt.row, receipt.qty));
        if setup.booking == Booking::FileOnly || misses_file {
            known_to_erp + (import_at - known_to_erp).rem_euclid(DAY)
        } else {
            time
        }
    }

    fn announce(&mut self, (store, item): (usize, usize), ordered: i64, due: i64, note: i64) -> TransferId {
        let transfer = TransferId::from_uuid(self.centre.new_id());
        self.centre.apply(Command::Ship {
            transfer,
            item: self.item_ids[item].clone(),
            from: Box::new(Origin::Supplier(None)),
            to: self.store_ids[store].clone(),
            qty: quantity(ordered).expect("an order has units"),
            expected_at: Some(utc(due + HOUR)),
            reason: None,
            reference: Some(id(&format!("N{note}"))),
        });
        transfer
    }

    pub(super) fn do_paperwork(&mut self, setup: Setup) {
        let now = self.centre.now;
        if setup.booking.import_at() == Some(now % DAY) {
            self.import();
        }
        for task in self.tasks.remove(&now).unwrap_or_default() {
            match task {
                Task::Arrive { row: (store, item), ordered, arrived } => {
                    let shelf = &mut self.stores[store].shelves[item];
                    shelf.on_order -= ordered;
                    shelf.units += arrived;
                    shelf.unbooked += arrived;
                }
                Task::Book(receipt) => self.book(receipt),
                Task::Settle((store, item), qty) => self.stores[store].shelves[item].unbooked -= qty,
                Task::Blame(mistake, rows, units) => self.blame(mistake, rows, units),
                Task::Count(row) => self.count_by_hand(setup, row, None),
                Task::TellErp((store, item), qty) => self.stores[store].shelves[item].erp_surplus += qty,
                Task::Close(transfer) => {
                    if self.centre.inventory.transfer(transfer).is_some_and(|it| it.in_transit() > 0) {
                        self.centre.apply(Command::CloseTransfer { transfer, reason: id("did not arrive") });
                    }
                }
            }
        }
    }

    fn book(&mut self, Receipt { row: (store, item), qty, note, transfer, reporter }: Receipt) {
        let Some(units) = quantity(qty) else { return };
        self.stores[store].shelves[item].erp_surplus -= qty;
        let occurred_at = utc(self.centre.now);
        let command = if let Some(transfer) = transfer {
            let mut options = CommandOptions::default();
            (options.occurred_at, options.allow_excess) = (Some(occurred_at), true);
            Command::ReceiveTransfer { transfer, qty: Some(units) }.with_options(options)
        } else {
            let mut fact = self.fact(store, item, FactKind::Receipt(units, ReceiptKind::Delivery));
            fact.occurred = Occurred::Event(Event { id: id(&self.centre.new_id().to_string()), occurred_at });
            fact.reference = Some(id(&format!("N{note}")));
            fact.into_command()
        };
        self.centre.apply(command.with_tagged(|it| it.reporter = Some(reporter)));
    }

    /// Books the rows in which the ERP differs, as `holdfast import --mode set` does.
    fn import(&mut self) {
        let run = RunId::from_uuid(self.centre.new_id());
        for store in 0..STORES {
            for item in 0..self.scenario.items {
                let surplus = std::mem::take(&mut self.stores[store].shelves[item].erp_surplus);
                if surplus != 0 {
                    let stated = self.row(store, item).on_hand() + surplus;
                    let kind = FactKind::Count { counted: stated.max(0).cast_unsigned(), as_of_seq: None };
                    self.centre.apply(self.fact(store, item, kind).into_command().with_tagged(|it| {
                        (it.run, it.book_entry, it.deficit) = (Some(run), true, stated.min(0).unsigned_abs());
                    }));
                }
            }
        }
    }
}

impl Booking {
    /// The time of day at which the ERP's file is imported. Where it is the only report of a delivery, it follows the trucks.
    const fn import_at(self) -> Option<i64> {
        match self {
            Self::StaffAndFile => Some(2 * HOUR),
            Self::FileOnly => Some(6 * HOUR + HOUR / 2),
            Self::Announced | Self::Unannounced | Self::TillAndStaff | Self::Mixed => None,
        }
    }
}
