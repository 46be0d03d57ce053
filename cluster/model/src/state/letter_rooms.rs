//! Reads the usage of the dead letter table. A *room* is a category of letters with its own limits on count and bytes: failures, notices,
//! or notices about receipts. A flood of one category therefore cannot displace another.

use crate::tables::registry::letter_bytes;
use crate::{DroppedNotices, Inventory, LetterBody, LetterKind, LetterRoom, LetterSummary, StoreId};

/// An upper bound on the accounted size of a notice that lists no items.
pub(super) const NOTICE_BYTES: u64 = 1024;

impl Inventory {
    /// The number of notices about receipts in all stores, at any model version.
    #[must_use]
    pub fn receipt_notice_count(&self) -> u64 {
        self.letters.usage.of(&[LetterRoom::ReceiptNotices], None).0
    }

    /// The number of dead letters, and the bytes that they count against their size limit. With a `store`, only its letters count.
    #[must_use]
    pub fn dead_letter_usage(&self, store: Option<&StoreId>) -> (u64, u64) {
        self.letters.usage.of(&LetterRoom::ALL, store)
    }

    /// The bytes that a dead letter with this body counts against the size limit of all dead letters.
    #[must_use]
    pub fn dead_letter_bytes(body: &LetterBody) -> u64 {
        letter_bytes(body)
    }

    /// The number of dead letters of one kind, in one store or in all.
    #[must_use]
    pub fn dead_letter_count(&self, kind: LetterKind, store: Option<&StoreId>) -> u64 {
        let rooms: &[_] = match kind {
            LetterKind::Failure => &[LetterRoom::Failures],
            LetterKind::Notice => &[LetterRoom::Notices, LetterRoom::ReceiptNotices],
        };
        self.letters.usage.of(rooms, store).0
    }

    /// The room (category) whose limits apply to a letter. Below model version 10, all letters share the limits of failures.
    #[must_use]
    pub fn letter_room(&self, letter: &LetterSummary) -> LetterRoom {
        if self.rules().letter_rooms {
            LetterRoom::of(letter.kind, &letter.cause)
        } else {
            LetterRoom::Failures
        }
    }

    /// The number and bytes of the letters that count against the limits of `room`. Without rooms, that is all letters.
    #[must_use]
    pub fn letter_room_usage(&self, room: LetterRoom, store: Option<&StoreId>) -> (u64, u64) {
        if self.rules().letter_rooms {
            self.letters.usage.of(&[room], store)
        } else {
            self.dead_letter_usage(store)
        }
    }

    /// How many notices were dropped at a limit, when that last happened, and whether new ones would be dropped too.
    #[must_use]
    pub fn dropped_notices(&self) -> DroppedNotices {
        // An empty room does not count as full, even if the limits are too low for any notice.
        let is_full =
            |room| self.letter_room_usage(room, None).0 > 0 && !self.has_room_for_letter(room, NOTICE_BYTES);
        let drops_receipt_notices = is_full(LetterRoom::ReceiptNotices) || self.withholds_receipt_notices();
        DroppedNotices {
            count: self.clock.dropped_notices.map_or(0, |(count, _)| count),
            last_at: self.clock.dropped_notices.map(|(_, at)| at),
            is_dropping: is_full(LetterRoom::Notices)
                || (self.guesses_at_receipts() && drops_receipt_notices),
        }
    }

    pub(crate) fn has_room_for_letter(&self, room: LetterRoom, bytes: u64) -> bool {
        let (count, size) = self.letter_room_usage(room, None);
        count < self.config.max_dead_letters
            && size.saturating_add(bytes) <= self.config.dead_letter_cap_bytes
    }

    /// Whether the heuristic of earlier model versions is on that raises notices about suspicious receipts.
    pub(crate) fn guesses_at_receipts(&self) -> bool {
        self.config.retention.receipt_notices && !self.rules().receipts_not_guessed
    }

    /// Whether receipt notices are suppressed: model version 9 keeps half of the table free for events that could not be booked.
    pub(crate) fn withholds_receipt_notices(&self) -> bool {
        self.rules().filed_reports
            && !self.rules().letter_rooms
            && self.letters.len() >= self.config.max_dead_letters / 2
    }
}
