//! The content hashes by which a retry is told from a reuse of its id.
//!
//! From model version 7 on, the order of a request's lines does not matter: a new record stores the hash of its sorted lines. Older
//! records have the hash of the lines as they were sent, so a request is compared in both forms.

use std::cmp::Ordering;

use super::lines::MergedLine;
use super::reserve::hash_of;
use super::step::Step;
use crate::inventory::state::Inventory;
use crate::{CommandOptions, Line, SourcedLine};

/// The hash of the options that are part of what a hold or an order asks for, if any is set.
#[derive(Clone, Copy)]
pub struct Terms(Option<u64>);

impl Terms {
    /// Adds the options to a content hash. A request without them keeps the hash that earlier releases stored.
    #[inline]
    pub fn mix(self, content: u64) -> u64 {
        self.0.map_or(content, |terms| hash_of(&(content, terms)))
    }
}

impl Step {
    /// The terms of the current command.
    #[inline]
    pub(super) fn terms(&self) -> Terms {
        let CommandOptions { accept_until, forced, metadata, live_only, rerouting, .. } = &self.options;
        let is_set = accept_until.is_some()
            || !forced.is_empty()
            || !metadata.is_empty()
            || *live_only
            || rerouting.is_some();
        Terms(is_set.then(|| hash_of(&(accept_until, forced, metadata, live_only, rerouting))))
    }
}

/// A line with a canonical order.
pub trait Sortable: Clone {
    fn compare(&self, other: &Self) -> Ordering;
}

impl Sortable for Line {
    fn compare(&self, other: &Self) -> Ordering {
        (&self.store, &self.item, self.qty).cmp(&(&other.store, &other.item, other.qty))
    }
}

impl Sortable for MergedLine<'_> {
    fn compare(&self, other: &Self) -> Ordering {
        self.line.compare(other.line)
    }
}

impl Sortable for SourcedLine {
    fn compare(&self, other: &Self) -> Ordering {
        (&self.source, &self.item, self.qty).cmp(&(&other.source, &other.item, other.qty))
    }
}

impl Inventory {
    /// The content hash to store for a request with `lines`.
    #[inline]
    pub(super) fn content<L: Sortable>(&self, lines: &[L], hash: impl Fn(&[L]) -> u64) -> u64 {
        if !self.rules().line_order_ignored || lines.is_sorted_by(|one, next| one.compare(next).is_le()) {
            return hash(lines);
        }
        let mut sorted = lines.to_vec();
        sorted.sort_unstable_by(L::compare);
        hash(&sorted)
    }

    /// Whether a request with `lines` repeats the one that stored the hash `known`.
    pub(super) fn has_content<L: Sortable>(
        &self,
        known: u64,
        lines: &[L],
        hash: impl Fn(&[L]) -> u64,
    ) -> bool {
        known == hash(lines) || known == self.content(lines, hash)
    }
}
