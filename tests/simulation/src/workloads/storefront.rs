//! The simulated shop's workload: carts, orders, pre-orders, returns, stock blocks, shipments and stock counts on simulated shelves. Clients
//! build requests from the committed state, which has often changed by the time that the requests are applied.

use fastrand::Rng;
use holdfast_model::{
    Cause, Command, Fact, FactKind, HoldId, Inventory, Line, MovementKind, Occurred, OrderAction, OrderPart,
    Origin, Record, Request, Seq, Signal, SubscriptionAction, SubscriptionId, TransferId,
};
use holdfast_oracles::shop::harness::{Judge, line};
use holdfast_oracles::shop::traffic::Day;
use holdfast_oracles::shop::world::units::SHELVES;
use uuid::Uuid;

/// Of this many seeds, one trades online and one takes pre-orders. Most others run the default workload, which finds rare consensus and
/// expiry bugs.
const SHOP_SEEDS: u64 = 8;
const ONLINE_SEED: u64 = 3;
const PREORDER_SEED: u64 = 6;

/// The simulated shop, if the seed runs it. It uses the same stock rows as all other seeds.
pub fn shop(seed: u64) -> Option<Judge> {
    match seed % SHOP_SEEDS {
        ONLINE_SEED => Some(Judge::new(seed, Day::STOREFRONT)),
        PREORDER_SEED => Some(Judge::new(seed, Day::PREORDERS)),
        _ => None,
    }
}

/// Generates the shop's requests for all clients.
pub struct Trade {
    rng: Rng,
    takes_preorders: bool,
    previous: Vec<Request>,
}

impl Trade {
    pub fn new(seed: u64) -> Self {
        Self {
            rng: Rng::with_seed(!seed),
            takes_preorders: seed % SHOP_SEEDS == PREORDER_SEED,
            previous: Vec::new(),
        }
    }

    /// Generates the next requests of a client that has read `inventory` and `ledger`.
    pub fn next(
        &mut self,
        judge: &mut Judge,
        inventory: &Inventory,
        ledger: &[Record],
    ) -> Result<Vec<Request>, String> {
        if ledger.is_empty() {
            return judge.next_requests();
        }
        if self.takes_preorders {
            let mut requests = Vec::new();
            for _ in 0..self.rng.usize(1..=4) {
                requests.extend(judge.next_requests()?);
            }
            return Ok(requests);
        }
        let shelf = self.rng.usize(0..SHELVES);
        let command = match self.rng.u8(0..100) {
            0..6 => {
                Some(count(shelf, judge.traffic.shop.shelves[shelf].units.cast_unsigned(), inventory, ledger))
            }
            6..12 => Some(self.administration(shelf)),
            12..18 => self.mistake(shelf, ledger),
            18..22 if !self.previous.is_empty() => return Ok(self.previous.clone()),
            _ => None,
        };
        if let Some(command) = command {
            return Ok(vec![Request { command, key: None, actor: None }]);
        }
        self.previous = judge.next_requests()?;
        Ok(self.previous.clone())
    }

    /// A command that moves no goods, and is refused about half of the time.
    fn administration(&mut self, shelf: usize) -> Command {
        let (store, group) = (line(shelf, 1).store, "spare".parse().expect("a group id"));
        match self.rng.u8(0..3) {
            0 => Command::SetGroup { group, stores: self.rng.bool().then_some(store).into_iter().collect() },
            1 => Command::DeleteGroup { group },
            _ => Command::Subscription {
                subscription: SubscriptionId::from_uuid(Uuid::from_u128(self.rng.u128(1..=2))),
                action: SubscriptionAction::SubscribeToSignals {
                    store,
                    url: "https://a/hook".parse().expect("a URL"),
                    secret: format!("whsec_{}", "A".repeat(32)).parse().expect("a secret"),
                    description: None,
                    signals: [Signal::LowStock, Signal::OutOfStock].into_iter().collect(),
                },
            },
        }
    }

    /// A command that must be refused, because it names an unknown row or misuses an id from the ledger.
    fn mistake(&mut self, shelf: usize, ledger: &[Record]) -> Option<Command> {
        let known = line(shelf, 1);
        let unknown = Line { item: "unknown".parse().expect("an item id"), ..known.clone() };
        let (Line { store, item, qty }, uuid) = (unknown.clone(), Uuid::max());
        Some(match self.rng.u8(0..6) {
            0 => Command::SetLowStock {
                store,
                item,
                low_stock_at: Some(1),
                safety_stock: None,
                backorder_limit: None,
                expected_version: None,
            },
            1 => Command::Block {
                hold: HoldId::from_uuid(uuid),
                lines: vec![known, unknown],
                reason: "recalled".parse().expect("a reason"),
                reference: None,
            },
            2 => {
                let (transfer, from) = (TransferId::from_uuid(uuid), Box::new(Origin::Supplier(None)));
                Command::Ship {
                    transfer,
                    item,
                    from,
                    to: store,
                    qty,
                    expected_at: None,
                    reason: None,
                    reference: None,
                }
            }
            3 => Command::ReplaceHoldLines {
                hold: latest_hold(ledger, MovementKind::Blocked)?,
                lines: vec![known.into()],
            },
            4 => {
                let hold = latest_hold(ledger, MovementKind::Reserved)?;
                Command::Unblock { hold, lines: None, write_off: true, reason: None, reference: None }
            }
            _ => ledger.iter().rev().find_map(|record| {
                let Record::Order(event) = record else { return None };
                let OrderPart::Fulfillment(id) = &event.detail.as_ref()?.part else { return None };
                Some(Command::Order {
                    order: event.order,
                    action: OrderAction::Fulfil { fulfillment: id.clone(), lines: None },
                })
            })?,
        })
    }
}

/// Builds a stock count of a shelf as of the last committed record. It includes units that are paid for or quarantined.
fn count(shelf: usize, counted: u64, inventory: &Inventory, ledger: &[Record]) -> Command {
    let Line { store, item, .. } = line(shelf, 1);
    let kind = FactKind::Count { counted, as_of_seq: Some(inventory.last_seq()) };
    let mut command = Fact::new(store, item, kind, Occurred::Unstated).into_command();
    let now = inventory.now().to_utc(inventory.utc_offset_ms().unwrap_or(0));
    if let Some(query) = inventory.count_query(&command, now) {
        let read = |seq: Seq| {
            ledger[..ledger.partition_point(|record| record.seq() <= seq)].last().cloned().ok_or(seq)
        };
        command.attach_lookup(query.run(read).expect("only committed records are read"));
    }
    command
}

fn latest_hold(ledger: &[Record], kind: MovementKind) -> Option<HoldId> {
    let movement = ledger.iter().rev().filter_map(Record::movement).find(|movement| movement.kind == kind)?;
    if let Cause::Hold { hold, .. } = movement.cause { Some(hold) } else { None }
}
