//! The lines and terms of a request for a hold, and their content hash.

use std::cell::OnceCell;

use xxhash_rust::xxh3::xxh3_64;

use crate::commands::booking::lines::LineVec;
use crate::commands::prelude::*;
use crate::{Owner, SourcedLine};

/// The lines that a command applies to, each with a store. `None` means everything that the hold reserves.
pub struct Part<'a> {
    pub lines: Option<&'a [Line]>,
    /// The merged lines, computed on first use and shared by the handler and the content hash.
    merged: OnceCell<Result<LineVec<MergedLine<'a>>, Box<Refusal>>>,
}

impl<'a> Part<'a> {
    #[inline]
    pub const fn of(lines: Option<&'a [Line]>) -> Self {
        Self { lines, merged: OnceCell::new() }
    }

    /// The lines, with those for the same row combined.
    #[inline]
    pub fn merged(&self) -> Result<Option<&[MergedLine<'a>]>, Refusal> {
        let Some(lines) = self.lines else { return Ok(None) };
        let merged = self.merged.get_or_init(|| Ok(merge_lines(lines)?));
        merged.as_deref().map(Some).map_err(|refusal| Refusal::clone(refusal))
    }

    /// Validates the lines. A command on part of a hold needs an idempotency key, because its retry looks like a request for as many more.
    #[inline]
    pub fn check(&self, has_key: bool) -> Result<(), Refusal> {
        if self.lines.is_some() && !has_key { Err(Refusal::KeyRequired) } else { self.merged().map(drop) }
    }
}

/// The goods that a hold asks for: `fixed` lines, or else `sourced` ones, which may name groups.
pub struct Basket<'a> {
    pub fixed: Part<'a>,
    pub sourced: &'a [SourcedLine],
    pub terms: Terms<'a>,
    pub sent_hash: SentHash,
}

impl Basket<'_> {
    pub fn lines(&self) -> (&[Line], &[SourcedLine]) {
        (self.fixed.lines.unwrap_or_default(), self.sourced)
    }

    /// The content hash of the request, or `None` if its lines are not fixed. Invalid lines hash as an empty list, which matches no hold.
    #[inline]
    pub fn fixed_hash(&self, request: &HoldRequest<'_>, order: LineOrder) -> Option<u64> {
        let merged = self.fixed.merged().unwrap_or(Some(&[]))?;
        Some(hold_hash(request, &order.of(merged)))
    }

    pub fn items(&self) -> impl Iterator<Item = (&ItemId, u64)> {
        let fixed = self.fixed.lines.unwrap_or_default().iter().map(|line| (&line.item, line.qty.get()));
        fixed.chain(self.sourced.iter().map(|line| (&line.item, line.qty.get())))
    }
}

/// Who decides the deadline of a new hold. It is no part of the request's content.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Expiry {
    /// The caller does. Before model version 11, every deadline counts as stated.
    Stated,
    /// The cluster's default does, or that of a service if the request has a time to live.
    Default,
    Never,
}

#[derive(Clone, Copy)]
pub struct HoldRequest<'a> {
    pub hold: HoldId,
    pub ttl_ms: Option<u64>,
    pub expiry: Expiry,
    pub allow_partial: bool,
    pub owner: Option<&'a Owner>,
    pub order: Option<OrderId>,
}

impl<'a> HoldRequest<'a> {
    pub const fn for_order(
        order: OrderId,
        hold: HoldId,
        ttl_ms: Option<u64>,
        owner: Option<&'a Owner>,
    ) -> Self {
        Self { hold, ttl_ms, expiry: Expiry::Stated, allow_partial: false, owner, order: Some(order) }
    }
}

/// Hashes a hold request with fixed lines, each field with a length prefix. Holds store the result, so the layout must not change.
fn hold_hash(request: &HoldRequest<'_>, merged: &[MergedLine<'_>]) -> u64 {
    /// The encoded size in bytes of a hold line whose store and item ids have a typical length.
    const USUAL_LINE_BYTES: usize = 48;
    let mut bytes = Vec::with_capacity(USUAL_LINE_BYTES * (merged.len() + 1));
    let mut put = |part: &[u8]| {
        bytes.extend_from_slice(&(part.len() as u64).to_le_bytes());
        bytes.extend_from_slice(part);
    };
    for merged in merged {
        put(merged.line.store.as_str().as_bytes());
        put(merged.line.item.as_str().as_bytes());
        put(&merged.qty.to_le_bytes());
    }
    put(&[u8::from(request.allow_partial)]);
    put(request.ttl_ms.map(u64::to_le_bytes).as_ref().map_or(&[], |bytes| &bytes[..]));
    put(request.owner.map_or(&[], |owner| owner.as_str().as_bytes()));
    if let Some(order) = request.order {
        put(order.uuid().as_bytes());
    }
    xxh3_64(&bytes)
}
