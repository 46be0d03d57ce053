//! The costliest requests of each kind, and a leader that admits them. The `entry_work` benchmark times them too.

use std::ops::Range;

use holdfast_model::{
    Action, Admission, Amount, Applied, CatalogItem, Checkout, ClusterTime, Command, CommandOptions,
    ConfigChange, EditRequest, Entry, Event, Fetched, FulfillmentMode, Goods, HoldId, Inventory, ItemId,
    Line, Merge, OrderAction, OrderId, Origin, PaymentOutcome, Quantity, ReceiptKind, Record, Reply,
    Reporter, Request, Rerouting, ReturnRequest, Reverse, RowKey, Seq, Setting, Source, SourcedLine,
    StoreEvent, StoreEventKind, StoreId, UtcMillis, Verdict, share_scopes, split_requests,
};
use uuid::Uuid;

#[derive(Default)]
pub struct Leader {
    pub inventory: Inventory,
    pub ledger: Vec<Record>,
}

impl Leader {
    pub fn at_version(to: u32) -> Self {
        let mut leader = Self::default();
        leader.prepare([Command::RaiseModelVersion { to }]);
        leader
    }

    /// Applies commands without admission, as a leader of release 0.3 does. They must succeed.
    pub fn prepare(&mut self, commands: impl IntoIterator<Item = Command>) {
        let applied = self.inventory.apply_unasked(&entry(self.requests(commands)));
        assert_eq!(applied.replies.first(), None);
        self.ledger.extend(applied.records);
    }

    /// Admits a batch, and has `apply` run each of its entries.
    pub fn submit(
        &mut self,
        commands: Vec<Command>,
        mut apply: impl FnMut(&mut Inventory, &Entry) -> Applied,
    ) -> Vec<Reply> {
        let (mut requests, mut replies) = (self.requests(commands), Vec::new());
        while !requests.is_empty() {
            requests = match Admission::new(&self.inventory, None, &[]).admit(&requests) {
                Verdict::Admit(admitted @ 1..) => {
                    let rest = split_requests(&mut requests, admitted);
                    let applied = apply(&mut self.inventory, &entry(requests));
                    replies.extend(applied.replies);
                    self.ledger.extend(applied.records);
                    rest
                }
                Verdict::Refuse(refusals) => {
                    let rest = split_requests(&mut requests, refusals.len());
                    replies.extend(refusals.into_iter().map(|it| Reply {
                        result: Err(it),
                        seq: Seq(0),
                        replayed: false,
                    }));
                    rest
                }
                other => panic!("{other:?}, although no entry is in flight"),
            };
        }
        replies
    }

    pub fn requests(&self, commands: impl IntoIterator<Item = Command>) -> Vec<Request> {
        let read = |seq: Seq| self.ledger.get(usize::try_from(seq.0).unwrap() - 1).cloned().ok_or(seq);
        let mut requests = Vec::new();
        for mut command in commands {
            if let Some(query) = self.inventory.history(&Fetched::default()).reversal_query(&command) {
                command
                    .attach_originals(query.run(read, |movement| self.inventory.row_head(movement)).unwrap());
            }
            requests.push(Request { command, key: None, actor: None });
        }
        share_scopes(&mut requests);
        requests
    }

    /// Creates each item's row in each store, and the group of all stores.
    pub fn stock(&mut self, stores: u64, items: u64, opening: u64) {
        self.prepare((0..stores * items).map(|n| Command::CreateSku {
            store: store(n % stores),
            item: item(n / stores),
            opening,
        }));
        self.prepare([Command::SetGroup {
            group: "all".parse().unwrap(),
            stores: (0..stores).map(store).collect(),
        }]);
    }

    /// Places and pays the deferred order 0, with a line for each of as many new items.
    pub fn large_order(&mut self, items: u64) {
        self.stock(2, items, PLENTY);
        let changes = vec![ConfigChange { setting: Setting::MaxHoldLines, value: items }];
        self.prepare([
            Command::Configure { changes },
            checkout(0, (0..items).map(|n| line(0, n, 100).into())),
            pay(0, 0),
        ]);
    }

    pub fn reverse_last(&self) -> Command {
        Reverse::command(self.ledger.last().unwrap().seq(), "mistake".parse().unwrap())
    }
}

fn entry(requests: Vec<Request>) -> Entry {
    Entry { stamp: ClusterTime(1000), utc_offset_ms: Some(0), requests }
}

pub const PLENTY: u64 = 1 << 40;
/// The number of the first item that is a kit.
const KITS: u64 = 1 << 20;

pub fn store(n: u64) -> StoreId {
    format!("S{n}").parse().unwrap()
}

pub fn item(n: u64) -> ItemId {
    format!("SKU-{n}").parse().unwrap()
}

pub fn merge() -> Command {
    Action::Merge(Merge::new(item(0), item(1), None)).into()
}

pub fn uuid(n: u64) -> Uuid {
    Uuid::from_u64_pair(1, n)
}

pub fn line(at: u64, of: u64, qty: u64) -> Line {
    Line { store: store(at), item: item(of), qty: Quantity::new(qty).unwrap() }
}

fn from_group(of: u64, qty: u64) -> SourcedLine {
    SourcedLine {
        source: Source::Group { group: "all".parse().unwrap(), allow_split: true },
        ..line(0, of, qty).into()
    }
}

pub fn reserve(n: u64, lines: impl IntoIterator<Item = Line>) -> Command {
    Command::Reserve {
        hold: HoldId::from_uuid(uuid(n)),
        lines: Vec::from_iter(lines),
        ttl_ms: Some(60_000),
        allow_partial: false,
        owner: None,
    }
}

/// Defines 15 kits of 64 components each.
pub fn kits() -> impl Iterator<Item = Command> {
    (0..15).map(|n| {
        let mut kit = CatalogItem::new(item(KITS + n));
        kit.components = (0..64).map(|part| (item(64 * n + part), Quantity::ONE)).collect();
        Command::PutCatalogItem(Box::new(kit))
    })
}

pub fn reserve_kits(n: u64) -> Command {
    reserve(n, (0..15).map(|kit| line(0, KITS + kit, 1)))
}

pub fn on_order(n: u64, action: OrderAction) -> Command {
    Command::Order { order: OrderId::from_uuid(uuid(n)), action }
}

pub fn checkout(n: u64, lines: impl IntoIterator<Item = SourcedLine>) -> Command {
    let goods = Goods::Lines { hold: HoldId::from_uuid(uuid(n)), lines: Vec::from_iter(lines) };
    on_order(n, OrderAction::Checkout(Box::new(Checkout::new(goods, FulfillmentMode::Deferred))))
}

pub fn pay(order: u64, n: u64) -> Command {
    let payment = format!("pay-{order}-{n}").parse().unwrap();
    on_order(
        order,
        OrderAction::Pay { payment, outcome: PaymentOutcome::Succeeded, amount: None, reacquire: false },
    )
}

fn fulfil(n: u64, lines: Option<Vec<Line>>) -> Command {
    on_order(0, OrderAction::Fulfil { fulfillment: format!("F{n}").parse().unwrap(), lines })
}

pub fn with(command: Command, set: impl FnOnce(&mut CommandOptions)) -> Command {
    let mut options = CommandOptions::default();
    set(&mut options);
    command.with_options(options)
}

pub fn forced_edit(n: u64, lines: u64) -> Command {
    let new = (0..lines).map(|of| line(n % 2, of, 1).into()).collect();
    let edit = EditRequest::new(format!("E{n}").parse().unwrap(), HoldId::from_uuid(uuid(n)), new);
    let forced = (0..lines).map(|of| RowKey { store: store(n % 2), item: item(of) }).collect();
    let previous = (n > 1).then(|| HoldId::from_uuid(uuid(n - 1)));
    with(on_order(0, OrderAction::Edit(Box::new(edit))), |options| {
        (options.forced, options.if_hold) = (forced, previous);
    })
}

pub fn atomic(commands: impl IntoIterator<Item = Command>) -> Vec<Command> {
    let mut batch = Vec::from_iter(commands);
    batch.insert(0, Command::Atomic { commands: u32::try_from(batch.len()).unwrap() });
    batch
}

fn event(n: u64) -> Event {
    Event { id: format!("e{n}").parse().unwrap(), occurred_at: UtcMillis(500) }
}

fn delivery(n: u64) -> Command {
    let Line { store: to, item, qty } = line(0, 0, 10);
    let (transfer, from) = (holdfast_model::TransferId::from_uuid(uuid(n)), Box::new(Origin::Supplier(None)));
    let expected_at = Some(UtcMillis(5000 + (n * 7919 % 1000).cast_signed()));
    Command::Ship { transfer, item, from, to, qty, expected_at, reason: None, reference: None }
}

fn preorder(n: u64) -> Command {
    with(checkout(n, [line(0, 0, 1).into()]), |options| options.accept_until = Some(UtcMillis(9000)))
}

/// Event `n` hands over one unit of each of `items`.
fn hand_over(n: u64, order: u64, items: Range<u64>) -> Command {
    let (order, items) =
        (OrderId::from_uuid(uuid(order)), items.map(|of| (item(of).into(), Quantity::ONE)).collect());
    StoreEvent::new(store(0), event(n), StoreEventKind::Fulfillment { order, items }).into_command()
}

/// Event `n` hands over `qty` units of order 0.
fn reported_hand_over(n: u64, reporter: Reporter, qty: u64, occurred_ms: i64) -> Command {
    let items = vec![(item(0).into(), Quantity::new(qty).unwrap())];
    let kind = StoreEventKind::Fulfillment { order: OrderId::from_uuid(uuid(0)), items };
    let event = Event { occurred_at: UtcMillis(occurred_ms), ..event(n) };
    StoreEvent::new(store(0), event, kind).into_command().with_tagged(|it| it.reporter = Some(reporter))
}

/// Places an order, and reports all of its hand-overs before its payment.
fn early_hand_overs(order: u64, events: u64, lines: u64) -> impl Iterator<Item = Command> {
    let placed = checkout(order, (0..lines).map(|of| line(0, of, events).into()));
    [placed].into_iter().chain((0..events).map(move |n| hand_over(order * events + n, order, 0..lines)))
}

fn referenced_receipt(n: u64, purchase: u64) -> Command {
    let (Line { store, item, qty }, reference) = (line(0, 0, 1), format!("PO-{purchase}").parse().ok());
    Command::Receive {
        store,
        item,
        qty,
        kind: ReceiptKind::Delivery,
        reason: None,
        reference,
        event: Some(event(n)),
    }
}

fn referenced_delivery(purchase: u64) -> Command {
    let mut command = delivery(purchase);
    if let Command::Ship { reference, qty, .. } = &mut command {
        (*reference, *qty) = (format!("PO-{purchase}").parse().ok(), Quantity::new(256).unwrap());
    }
    command
}

fn void(n: u64, voided: u64) -> Command {
    StoreEvent::new(store(0), event(n), StoreEventKind::Void { event: event(voided).id }).into_command()
}

/// Prepares a state, and returns a batch in which every command succeeds.
type Workload = fn(&mut Leader) -> Vec<Command>;

/// The first is the largest batch of plain reservations.
pub const WORKLOADS: &[(&str, Workload)] = &[
    ("10,000 reservations", |leader| {
        leader.stock(1, 10_000, PLENTY);
        (0..10_000).map(|n| reserve(n, [line(0, n, 1)])).collect()
    }),
    ("6,500 orders, atomic", |leader| {
        leader.stock(1, 10_000, PLENTY);
        atomic((0..6500).map(|n| checkout(n, [line(0, n, 1).into()])))
    }),
    ("holds of 1,000 lines, and their confirms", |leader| {
        leader.stock(1, 1000, PLENTY);
        let confirm =
            |n| Command::Confirm { hold: HoldId::from_uuid(uuid(n)), lines: None, reacquire: false };
        (0..120)
            .map(|n| reserve(n, (0..1000).map(|of| line(0, of, 1))))
            .chain((0..120).map(confirm))
            .collect()
    }),
    ("holds of 15 kits of 64 components", |leader| {
        leader.stock(1, 960, PLENTY);
        kits().chain((0..100).map(reserve_kits)).collect()
    }),
    ("sales of a kit", |leader| {
        leader.stock(1, 960, PLENTY);
        leader.prepare(kits());
        let sale = |n| Command::RecordSale {
            store: store(0),
            item: item(KITS),
            qty: Quantity::ONE,
            reason: None,
            reference: None,
            event: Some(event(n)),
        };
        (0..1500).map(sale).collect()
    }),
    ("returns of a kit to an order of 400 lines", |leader| {
        leader.large_order(400);
        leader.prepare(kits().chain([fulfil(0, None)]));
        let kind = StoreEventKind::Return {
            order: OrderId::from_uuid(uuid(0)),
            item: item(KITS).into(),
            qty: Quantity::ONE,
        };
        (0..2).map(|n| StoreEvent::new(store(0), event(n), kind.clone()).into_command()).collect()
    }),
    ("orders split over 1,000 stores", |leader| {
        leader.stock(1000, 60, 1);
        (0..60).map(|n| checkout(n, [from_group(n, 1000)])).collect()
    }),
    ("orders of 500 split lines", |leader| {
        leader.stock(20, 500, 10);
        (0..10).map(|n| checkout(n, (0..500).map(|of| from_group(of, 20)))).collect()
    }),
    ("orders of 34 split lines in 1,000 stores", |leader| {
        leader.stock(1000, 34, 1);
        (0..5).map(|n| checkout(n, (0..34).map(|of| from_group(of, 2)))).collect()
    }),
    ("orders by a key for 1,000 stores", |leader| {
        leader.stock(1000, 1, PLENTY);
        let stores = (0..1000).map(store).collect();
        let mut orders = Vec::from_iter((0..40).map(|n| checkout(n, [from_group(0, 1)])));
        orders.iter_mut().for_each(|order| order.restrict_to_stores(&stores));
        orders
    }),
    ("forced edits of 1,000 lines", |leader| {
        leader.large_order(1000);
        leader.prepare(kits());
        (1..=5).map(|n| forced_edit(n, 1000)).collect()
    }),
    ("a forced edit of 7,000 lines", |leader| {
        leader.large_order(7000);
        vec![forced_edit(1, 7000)]
    }),
    ("cancelling an order of 10,000 lines", |leader| {
        leader.large_order(10_000);
        vec![on_order(0, OrderAction::Cancel { reason: None })]
    }),
    ("fulfillments of one line in 1,000", |leader| {
        leader.large_order(1000);
        leader.prepare([on_order(0, OrderAction::Pick { lines: None, cleared: Vec::new() })]);
        (0..150).map(|n| fulfil(n, Some(vec![line(0, n, 1)]))).collect()
    }),
    ("reversing a fulfillment of 1,000 lines", |leader| {
        leader.large_order(1000);
        leader.prepare([fulfil(0, None)]);
        vec![leader.reverse_last()]
    }),
    ("reversing a blocked return of 400 lines", |leader| {
        leader.large_order(400);
        let mut request = ReturnRequest::new("R".parse().unwrap(), (0..400).map(|n| line(0, n, 1)).collect());
        request.block = Some(HoldId::from_uuid(uuid(1)));
        leader.prepare([fulfil(0, None), on_order(0, OrderAction::Return(Box::new(request)))]);
        vec![leader.reverse_last()]
    }),
    ("picking an order in 200 stores", |leader| {
        leader.stock(200, 1, 1);
        vec![
            checkout(0, [from_group(0, 200)]),
            pay(0, 0),
            on_order(0, OrderAction::Pick { lines: None, cleared: Vec::new() }),
        ]
    }),
    ("payments of one order", |leader| {
        leader.large_order(1);
        (1..1000).map(|n| pay(0, n)).collect()
    }),
    ("pre-orders against 2,000 deliveries", |leader| {
        leader.stock(1, 1, 0);
        (0..2000).map(delivery).chain((0..1500).map(preorder)).collect()
    }),
    ("paying the oldest of 10,000 pre-orders", |leader| {
        leader.stock(1, 1, 0);
        leader.prepare([Command::SetPolicy {
            store: store(0),
            item: item(0),
            safety_stock: None,
            backorder_limit: Some(PLENTY),
            expected_version: None,
        }]);
        leader.prepare((0..10_000).map(preorder));
        (0..500).map(|n| pay(n, 0)).collect()
    }),
    ("rerouting among 1,000 stores", |leader| {
        leader.stock(1000, 1, 0);
        let rerouting = Some(Rerouting::new("all".parse().unwrap(), true));
        let terms = |options: &mut CommandOptions| {
            (options.rerouting, options.forced) =
                (rerouting.clone(), vec![RowKey { store: store(0), item: item(0) }]);
        };
        leader.prepare((0..200).flat_map(|n| [with(checkout(n, [line(0, 0, 1).into()]), terms), pay(n, 0)]));
        (0..200)
            .map(|n| on_order(n, OrderAction::Reroute { hold: HoldId::from_uuid(uuid(1000 + n)) }))
            .collect()
    }),
    ("settling 256 hand-overs", |leader| {
        leader.stock(1, 7, PLENTY);
        leader.prepare(early_hand_overs(0, 256, 7));
        vec![pay(0, 0)]
    }),
    ("settling hand-overs of 2,000 lines", |leader| {
        leader.stock(1, 1000, PLENTY);
        leader.prepare(early_hand_overs(0, 2, 1000));
        vec![pay(0, 0)]
    }),
    ("settling 256 hand-overs of one line in 1,000", |leader| {
        leader.stock(1, 1000, PLENTY);
        leader.prepare([checkout(0, (0..1000).map(|of| line(0, of, 1).into()))]);
        leader.prepare((0..256).map(|n| hand_over(n, 0, n..n + 1)));
        vec![pay(0, 0)]
    }),
    ("earlier reports of an order with 240 hand-overs", |leader| {
        leader.stock(1, 1, PLENTY);
        leader.prepare([checkout(0, [line(0, 0, 240).into()]), pay(0, 0)]);
        leader.prepare((0..240).map(|n| reported_hand_over(n, Reporter::Staff, 1, 500)));
        // Each of these changes which report books the units.
        let earlier = reported_hand_over(240, Reporter::Till, 240, 100);
        [earlier].into_iter().chain((241..247).map(|n| void(n, n - 1))).collect()
    }),
    ("reports of one order, each earlier than the last", |leader| {
        leader.stock(1, 1, PLENTY);
        leader.prepare([checkout(0, [line(0, 0, 40).into()]), pay(0, 0)]);
        let reporters = [Reporter::Staff, Reporter::Till].into_iter().cycle();
        (0..80_u64)
            .zip(reporters)
            .map(|(n, by)| reported_hand_over(n, by, 1, 900 - n.cast_signed()))
            .collect()
    }),
    ("early hand-overs, and their payments", |leader| {
        leader.stock(1, 1, PLENTY);
        (0..400).flat_map(|n| early_hand_overs(n, 5, 1).chain([pay(n, 0)])).collect()
    }),
    ("hand-overs of a kit for unknown orders", |leader| {
        leader.stock(1, 960, PLENTY);
        leader.prepare(kits());
        (0..200).map(|n| hand_over(n, n, KITS..KITS + 1)).collect()
    }),
    ("hand-overs for unknown orders", |leader| {
        leader.stock(1, 1, PLENTY);
        (0..4000).map(|n| hand_over(n, n, 0..1)).collect()
    }),
    ("referenced receipts, and their deliveries", |leader| {
        leader.stock(1, 1, 0);
        (0..2560).map(|n| referenced_receipt(n, n / 256)).chain((0..10).map(referenced_delivery)).collect()
    }),
    ("referenced receipts among 2,000 deliveries", |leader| {
        leader.stock(1, 1, 0);
        leader.prepare((0..2000).map(referenced_delivery));
        (0..1000).map(|n| referenced_receipt(n, n)).collect()
    }),
    ("a chain of voids of 1,000 lines", |leader| {
        leader.stock(1, 1000, PLENTY);
        leader.prepare([hand_over(0, 0, 0..1000)]);
        (1..12).map(|n| void(n, n - 1)).collect()
    }),
    ("1,000 refunds, and their chargeback", |leader| {
        leader.large_order(1);
        let (order, amount) = (OrderId::from_uuid(uuid(0)), Amount::new(1, "EUR".parse().unwrap()).unwrap());
        let refund = |n| Action::Refund {
            order,
            refund: format!("R{n}").parse().unwrap(),
            amount,
            payment: None,
            reason: None,
        };
        let chargeback = Action::Chargeback { order, payment: "pay-0-0".parse().unwrap() };
        (0..1000).map(refund).chain([chargeback]).map(Command::from).collect()
    }),
    ("catalog entries with 64 codes", |_| {
        let put = |n: u64| {
            let mut entry = CatalogItem::new(item(n % 500));
            entry.codes = (0..64)
                .map(|code| (format!("C-{}-{code}", n % 500).parse().unwrap(), Quantity::new(1 + n).unwrap()))
                .collect();
            Command::PutCatalogItem(Box::new(entry))
        };
        (0..1000).map(put).collect()
    }),
    ("a merge of 1,000 rows with 15,000 orders", |leader| {
        leader.stock(1000, 1, PLENTY);
        leader.prepare((0..15_000).flat_map(|n| [checkout(n, [line(n % 1000, 0, 1).into()]), pay(n, 0)]));
        vec![merge(); 2]
    }),
    ("groups of 1,000 stores", |_| {
        (0..300)
            .map(|n| Command::SetGroup {
                group: "all".parse().unwrap(),
                stores: (n..n + 1000).map(store).collect(),
            })
            .collect()
    }),
];
