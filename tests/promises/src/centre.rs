//! The real state machine and the real planner, in virtual time. The planner gets only what `holdfast plan` reads: the rows and the
//! ledger, in their API form.

use holdfast_api as api;
use holdfast_model::{
    ClusterTime, Command, Entry, Inventory, Key, MODEL_VERSION, Movement, Record, Request, RowView, Seq,
    StoreId, UtcMillis,
};
use holdfast_planner::{Buffer, History, Planner, RiskPolicy};
use holdfast_report::{Day, Lookup, Summary};
use uuid::Uuid;

/// Midnight at the start of a Monday.
const START_MS: i64 = 1_798_416_000_000;

pub const fn utc(time: i64) -> UtcMillis {
    UtcMillis(START_MS + time)
}

pub struct Centre {
    pub inventory: Inventory,
    pub now: i64,
    pub ledger: Vec<Record>,
    history: History,
    records_read: usize,
    records_ranked: usize,
    last_id: u128,
}

impl Centre {
    pub fn new() -> Self {
        let mut centre = Self {
            inventory: Inventory::new(),
            now: 0,
            ledger: Vec::new(),
            history: History::new(utc(0)),
            records_read: 0,
            records_ranked: 0,
            last_id: 0,
        };
        centre.apply(Command::RaiseModelVersion { to: MODEL_VERSION });
        centre
    }

    pub const fn new_id(&mut self) -> Uuid {
        self.last_id += 1;
        // Orders are numbered from 0.
        Uuid::from_u128(self.last_id << 64)
    }

    /// The movements since the last call.
    pub fn unread_movements(&mut self) -> impl Iterator<Item = &Movement> {
        let first = std::mem::replace(&mut self.records_ranked, self.ledger.len());
        self.ledger[first..].iter().filter_map(Record::movement)
    }

    /// Applies a command as the leader would, and panics if it is refused.
    pub fn apply(&mut self, mut command: Command) {
        command.assign_ids(|| {
            self.last_id += 1;
            Uuid::from_u128(self.last_id)
        });
        if let Some(query) = self.inventory.count_query(&command, utc(self.now)) {
            let lookup = query.run(|seq| self.ledger.get(seq.0 as usize - 1).cloned().ok_or(seq));
            command.attach_lookup(lookup.expect("only committed records are read"));
        }
        let needs_key = matches!(command.plain(), Command::ReceiveTransfer { .. } | Command::Unblock { .. });
        let key = needs_key.then(|| Key::new("receive", None, &self.new_id().to_string(), 0));
        let requests = vec![Request { command, key, actor: None }];
        let entry =
            Entry { stamp: ClusterTime(self.now.cast_unsigned()), utc_offset_ms: Some(START_MS), requests };
        let applied = self.inventory.apply(&entry);
        assert!(applied.replies[0].result.is_ok(), "{entry:?} got {:?}", applied.replies[0]);
        self.ledger.extend(applied.records);
    }

    pub fn rows(&self, stores: &[StoreId]) -> Vec<RowView> {
        stores.iter().flat_map(|store| self.inventory.rows_of_store(store, None, 1 << 20).items).collect()
    }

    pub fn planner(&mut self, stores: &[StoreId]) -> Planner<'_> {
        for row in self.rows(stores) {
            self.history.set_row(&api::Row::from(&row));
        }
        for record in &self.ledger[self.records_read..] {
            self.history.add(&api::Record::from(record));
        }
        self.records_read = self.ledger.len();
        Planner::new(&mut self.history, utc(self.now))
    }

    pub fn plan_safety_stock(&mut self, stores: &[StoreId], policy: RiskPolicy) {
        let planner = self.planner(stores);
        let changed = planner.safety_stock(policy).filter(Buffer::is_changed);
        let commands =
            Vec::from_iter(changed.map(|row| row.policy().into_command(id(row.store_id), id(row.item_id))));
        for command in commands {
            self.apply(command);
        }
    }

    /// The figures of `holdfast report` for the time since `start`.
    pub fn report(&self, start: i64) -> api::Report {
        let mut summary = Summary::default();
        for record in &self.ledger {
            summary.add(record, self);
        }
        summary.report(Day::of(utc(start))..=Day::of(utc(self.now)), None)
    }
}

impl Lookup for Centre {
    fn movement(&self, seq: Seq) -> Option<Movement> {
        self.ledger.get((seq.0 as usize).checked_sub(1)?)?.movement().cloned()
    }

    fn backorder_limit(&self, _: &Movement) -> u64 {
        0
    }
}

/// Parses an id that the simulation has made up.
pub fn id<T: std::str::FromStr>(text: &str) -> T {
    text.parse().unwrap_or_else(|_| panic!("{text:?} is no valid id"))
}
