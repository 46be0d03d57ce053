//! Dead letters, grouped by cause.

use holdfast_model::{Code, DeadLetterView, ItemId, LetterGroupView, LetterKind, StoreId};

use super::direction_name;
use super::hidden_costs::{WITHHELD_REASON, without_cost};
use crate::time::rfc3339;
use crate::wire::macros::open_responses;

/// The most letters that one list of groups names.
pub const MAX_GROUPED_LETTERS: usize = 10_000;

open_responses! {
    /// The dead letters with one kind, cause and item or barcode.
    DeadLetterGroup {
        /// `FAILURE` if nothing was booked or delivered, or `NOTICE` if a person must make a decision.
        kind: String,
        /// `TO_STORE` or `FROM_STORE`.
        direction: String,
        /// The letters' cause, such as `unknown_item`.
        cause: String,
        /// The item that they are about.
        item_id?: Option<ItemId>,
        /// The barcode that they are about. All labels of a weighed item share one.
        code?: Option<Code>,
        /// The number of letters.
        count: u64,
        /// The number of stores that have any.
        stores: u64,
        /// When the newest letter was stored, in RFC 3339.
        newest_at: String,
        /// The oldest letters, in creation order.
        letters: Vec<GroupedLetter>,
    }

    /// A dead letter without its body.
    GroupedLetter {
        /// The letter's id.
        dead_letter_id: String,
        /// The store that the message was addressed to or came from.
        store_id: StoreId,
        /// The most recent reason why it failed.
        reason: String,
        /// When it was first stored, in RFC 3339.
        at: String,
    }

    /// The groups of dead letters.
    DeadLetterGroups {
        /// The groups, largest first.
        groups: Vec<DeadLetterGroup>,
        /// False if there are more groups or letters than these.
        complete: bool,
    }
}

impl DeadLetterGroups {
    /// Creates the list.
    #[must_use]
    pub fn new(groups: &[LetterGroupView], complete: bool, shows_costs: bool) -> Self {
        Self {
            groups: groups.iter().map(|group| DeadLetterGroup::of(group, shows_costs)).collect(),
            complete,
        }
    }
}

impl DeadLetterGroup {
    fn of(group: &LetterGroupView, shows_costs: bool) -> Self {
        Self {
            kind: if group.kind == LetterKind::Notice { "NOTICE" } else { "FAILURE" }.to_owned(),
            direction: direction_name(group.newest.direction).to_owned(),
            cause: group.cause.clone(),
            item_id: group.item.clone(),
            code: group.code.clone(),
            count: group.count,
            stores: group.stores,
            newest_at: rfc3339(group.newest.at_utc),
            letters: group.oldest.iter().map(|letter| GroupedLetter::of(letter, shows_costs)).collect(),
        }
    }
}

impl GroupedLetter {
    fn of(letter: &DeadLetterView, shows_costs: bool) -> Self {
        let is_shown = shows_costs || without_cost(letter.body.as_bytes()).is_some();
        Self {
            dead_letter_id: letter.letter.to_string(),
            store_id: letter.store.clone(),
            reason: if is_shown { letter.reason.as_str() } else { WITHHELD_REASON }.to_owned(),
            at: rfc3339(letter.at_utc),
        }
    }
}
