//! A fixture for tests of single archive rules: one item in two stores, and a leader whose archive is always up to date.

use holdfast_model::{
    ARCHIVE_VERSION, ArchiveId, ArchiveLookup, ArchivedRecord, ClusterTime, Command, ConfigChange, Entry,
    Event, HoldId, Inventory, Key, Line, OrderAction, OrderId, PaymentOutcome, Quantity, Reply, Request,
    ReturnRequest, Setting, UtcMillis, fingerprint,
};
use holdfast_oracles::commands::{Archive, keyless, parsed};
use holdfast_oracles::sequence::{hold, order, transfer};

pub const OPENING: i64 = 10_000;

pub struct Shop {
    pub inventory: Inventory,
    pub archive: Archive,
    pub now_ms: u64,
}

impl Shop {
    /// Creates a fixture at model version `to`, with item A in the stores S1 and S2.
    pub fn at_version(to: u32, settings: &[(Setting, u64)]) -> Self {
        let mut shop = Self { inventory: Inventory::new(), archive: Archive::default(), now_ms: 0 };
        let create =
            |store| Command::CreateSku { store: parsed(store), item: parsed("A"), opening: OPENING as u64 };
        shop.run([Command::RaiseModelVersion { to }, configure(settings), create("S1"), create("S2")]);
        shop
    }

    pub fn with(settings: &[(Setting, u64)]) -> Self {
        Self::at_version(ARCHIVE_VERSION, settings)
    }

    pub fn without_memory() -> Self {
        Self::with(&[(Setting::RecentHistoryBytes, 0)])
    }

    pub fn entry(&self, mut requests: Vec<Request>, lookup: Option<ArchiveLookup>) -> Entry {
        requests.extend(lookup.map(|lookup| keyless(Command::ArchiveLookup(lookup))));
        Entry { stamp: ClusterTime(self.now_ms), utc_offset_ms: Some(0), requests }
    }

    pub fn look_up(&self, requests: &[Request]) -> ArchiveLookup {
        self.archive.look_up(&self.inventory, requests, self.archive.last())
    }

    /// Applies `requests` as one log entry, with an up-to-date archive look-up attached, and returns their replies.
    pub fn send_all(&mut self, requests: Vec<Request>) -> Vec<Reply> {
        let lookup = (!self.archive.records.is_empty()).then(|| self.look_up(&requests));
        let count = requests.len();
        let mut replies = self.inventory.apply(&self.entry(requests, lookup)).replies;
        replies.truncate(count);
        self.archive.append_from(&self.inventory);
        self.archive.index_up_to(self.archive.last());
        assert_eq!(self.inventory.freeze().audit().violations, []);
        replies
    }

    pub fn send(&mut self, request: Request) -> Reply {
        self.send_all(vec![request]).remove(0)
    }

    /// Applies commands that must succeed.
    pub fn run(&mut self, commands: impl IntoIterator<Item = Command>) {
        for reply in self.send_all(commands.into_iter().map(keyless).collect()) {
            reply.result.unwrap();
        }
    }

    /// Applies two ticks. The first evicts the records that are due, and the second drops the in-memory copies of the evicted records.
    pub fn settle(&mut self) {
        self.run([Command::Tick]);
        self.run([Command::Tick]);
        assert_eq!(self.inventory.archive_bounds().covered, self.archive.last());
    }

    pub fn archived_ids(&self) -> Vec<ArchiveId> {
        self.archive.records.iter().flat_map(ArchivedRecord::ids).collect()
    }

    /// The net decrease of item A's on-hand stock in store S1 since the fixture was created.
    pub fn units_gone(&self) -> i64 {
        OPENING - self.inventory.row(&parsed("S1"), &parsed("A")).unwrap().on_hand()
    }
}

pub fn configure(settings: &[(Setting, u64)]) -> Command {
    Command::Configure {
        changes: settings.iter().map(|&(setting, value)| ConfigChange { setting, value }).collect(),
    }
}

pub fn keyed(key: &str, command: Command) -> Request {
    Request { key: Some(Key::new("test", None, key, fingerprint(&command))), command, actor: None }
}

pub fn one() -> Quantity {
    Quantity::new(1).unwrap()
}

pub fn lines() -> Vec<Line> {
    vec![Line { store: parsed("S1"), item: parsed("A"), qty: one() }]
}

pub fn reserve(hold: HoldId) -> Command {
    Command::Reserve { hold, lines: lines(), ttl_ms: Some(1000), allow_partial: false, owner: None }
}

pub fn confirmed(hold: HoldId) -> [Command; 2] {
    [reserve(hold), Command::Confirm { hold, lines: None, reacquire: false }]
}

/// Places order `number` with a hold of the same number.
pub fn place(number: u128) -> Command {
    let (hold, reference) = (hold(number), Some(parsed("web-1")));
    let action = OrderAction::Place { hold, lines: lines(), ttl_ms: Some(1000), owner: None, reference };
    Command::Order { order: order(number), action }
}

pub fn pay(order: OrderId, reacquire: bool) -> Command {
    let (payment, outcome) = (parsed("p1"), PaymentOutcome::Succeeded);
    Command::Order { order, action: OrderAction::Pay { payment, outcome, amount: None, reacquire } }
}

pub fn return_goods(order: OrderId, id: &str) -> Command {
    Command::Order { order, action: OrderAction::Return(Box::new(ReturnRequest::new(parsed(id), lines()))) }
}

pub fn transfer_at_once(number: u128) -> Command {
    let (item, from, to) = (parsed("A"), parsed("S1"), parsed("S2"));
    let (transfer, reason, reference) = (transfer(number), None, None);
    Command::Transfer { transfer, item, from, to, qty: one(), at_once: true, reason, reference }
}

/// A sale of one unit. If `event` is given, the sale carries that event id and an event time of 0.
pub fn sale(event: Option<&str>) -> Command {
    let event = event.map(|id| Event { id: parsed(id), occurred_at: UtcMillis(0) });
    Command::RecordSale {
        store: parsed("S1"),
        item: parsed("A"),
        qty: one(),
        reason: None,
        reference: None,
        event,
    }
}
