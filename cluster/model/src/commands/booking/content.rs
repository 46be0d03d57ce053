//! The content hashes that distinguish a retry from another request with the same id. Records store them, so each is a storage format.
//!
//! They cover what the caller sent, except for ids that a node may have generated. A retry is therefore recognised whatever the stock,
//! the catalog and the settings are by then.

use std::borrow::Cow;
use std::cmp::Ordering;

use serde::Serialize;
use xxhash_rust::xxh3::xxh3_64;

use super::lines::MergedLine;
use crate::commands::prelude::*;
use crate::{SourcedLine, codec};

/// If a merge has renamed an item of a request, the content hash of the request as it was sent. That is what a retry will have.
pub type SentHash = Option<u64>;

/// The part of a request that a retry must repeat.
pub trait Content {
    fn hash(&self, order: LineOrder) -> u64;

    fn sent_hash(&self) -> SentHash {
        None
    }
}

/// The order in which lines are hashed. They are sorted from model version 7 on, so that a retry may list them differently.
#[derive(Clone, Copy)]
pub enum LineOrder {
    AsSent,
    Sorted,
}

impl LineOrder {
    /// Returns `lines` in this order. They are copied only if they need sorting.
    #[inline]
    pub fn of<L: Sortable>(self, lines: &[L]) -> Cow<'_, [L]> {
        let mut lines = Cow::Borrowed(lines);
        if matches!(self, Self::Sorted) && !lines.is_sorted_by(|one, next| one.compare(next).is_le()) {
            lines.to_mut().sort_unstable_by(L::compare);
        }
        lines
    }
}

impl Content for u64 {
    fn hash(&self, _: LineOrder) -> u64 {
        *self
    }
}

pub fn content_hash(request: &impl Serialize) -> u64 {
    xxh3_64(&codec::encode(request))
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
    /// The content hash to store with the record that `request` creates. It covers the request as sent, before any merge renamed its items.
    #[inline]
    pub(crate) fn content(&self, request: &impl Content) -> u64 {
        let order = if self.rules().line_order_ignored { LineOrder::Sorted } else { LineOrder::AsSent };
        request.sent_hash().unwrap_or_else(|| request.hash(order))
    }

    /// Whether `request` matches the stored hash `known`. Before model version 7, a hash covered the lines in the order as sent.
    pub(crate) fn has_content(&self, known: u64, request: &impl Content) -> bool {
        known == self.content(request) || known == request.hash(LineOrder::AsSent)
    }
}
