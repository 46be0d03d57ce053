//! Describes what a command changes, for a node's audit log. Each write route declares the description of its command. A description
//! never has a secret or a hash.

use std::sync::LazyLock;

use holdfast_model::{Action, Command, OrderId, Owed, Reply, StoreId};

use crate::Problem;

/// The most ids in one field of a line. Log collectors cut lines of more than about 16 KiB.
pub const MAX_IDS_PER_LINE: usize = 100;

/// One command's change, as the audit log records it.
pub struct Change {
    /// The key, item, group, store or order.
    pub subject: Option<String>,
    /// Everything else.
    pub details: Details,
}

/// The rest of a description. Consecutive changes with equal details share a line.
#[derive(Default, PartialEq, Eq)]
#[allow(missing_docs, reason = "each is the log field of the same name")]
pub struct Details {
    pub kind: &'static str,
    pub roles: Option<String>,
    pub stores: Option<String>,
    pub overlap_seconds: Option<u64>,
    pub secret_number: Option<u64>,
    pub into: Option<String>,
    pub payment: Option<String>,
    pub refund: Option<String>,
    /// `applied`, `unchanged` or an error code, once the command has a reply.
    pub outcome: Option<&'static str>,
}

type Describe = fn(&Command) -> Option<Change>;

static DESCRIPTIONS: LazyLock<Vec<Describe>> =
    LazyLock::new(|| crate::writes::routes().iter().filter_map(|route| route.audit).collect());

impl Change {
    /// Describes `command` if its route is audited, whether or not it arrived by that route.
    #[must_use]
    pub fn of(command: &Command) -> Option<Self> {
        match command.plain() {
            // These are nearly all traffic, and have the ledger as their record, so they skip the search.
            Command::Reserve { .. }
            | Command::ReserveSourced { .. }
            | Command::Confirm { .. }
            | Command::Release { .. }
            | Command::Order { .. }
            | Command::Fact(_)
            | Command::StoreEvent(_) => None,
            _ => DESCRIPTIONS.iter().find_map(|describe| describe(command)),
        }
    }

    /// A change of this `kind` to `subject`.
    pub fn new(kind: &'static str, subject: &impl ToString) -> Self {
        Self { subject: Some(subject.to_string()), ..Self::without_subject(kind) }
    }

    pub(crate) fn without_subject(kind: &'static str) -> Self {
        Self { subject: None, details: Details { kind, ..Details::default() } }
    }

    pub(crate) fn of_money(kind: &'static str, order: OrderId, money: &Owed) -> Self {
        Self::new(kind, &order).with(|details| match money {
            Owed::Payment(payment) => details.payment = Some(payment.to_string()),
            Owed::Refund(refund) => details.refund = Some(refund.to_string()),
        })
    }

    /// Adds details.
    #[must_use]
    pub fn with(mut self, set: impl FnOnce(&mut Details)) -> Self {
        set(&mut self.details);
        self
    }

    /// Adds the stores of a group or a key.
    #[must_use]
    pub fn in_stores(self, stores: &[StoreId]) -> Self {
        let mut listed = Vec::from_iter(stores.iter().take(MAX_IDS_PER_LINE).map(StoreId::as_str)).join(", ");
        if stores.len() > MAX_IDS_PER_LINE {
            listed += &format!(" and {} more", stores.len() - MAX_IDS_PER_LINE);
        }
        self.with(|details| details.stores = Some(listed))
    }

    /// Records the command's outcome. The status of a batch does not show it.
    pub fn note_reply(&mut self, reply: &Reply) {
        self.details.outcome = Some(match &reply.result {
            Ok(_) if reply.replayed => "unchanged",
            Ok(_) => "applied",
            Err(refusal) => Problem::from(refusal).code.as_str(),
        });
    }
}

/// The action in `command`, if it is one.
pub(crate) fn action(command: &Command) -> Option<&Action> {
    if let Command::Action(action) = command.plain() { Some(action) } else { None }
}
