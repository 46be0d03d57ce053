//! Checks that a retry changes nothing, and that one with an idempotency key gets the original reply.

use std::mem::discriminant;

use holdfast_api::Problem;
use holdfast_model::{Applied, Command, Digest, Entry, Inventory, Refusal, Reply, Request, Seq};

use super::super::kind::Kind;
use super::{Failure, ensure, variant_of};

/// Retries the requests of `entry` on `copy`, a copy of the state after it. `prepare` adds the leader's look-ups.
pub fn check_retry(
    copy: &mut Inventory,
    entry: &Entry,
    applied: &Applied,
    prepare: impl FnOnce(&Inventory, Vec<Request>) -> Vec<Request>,
) -> Result<(), Failure> {
    let mut retried = retriable(entry, applied);
    // Any entry expires overdue holds and removes the counters of ended launches, which would look like an effect of the retry.
    while copy.has_ended_launches() || copy.next_deadline().is_some_and(|deadline| deadline <= copy.now()) {
        copy.apply(&Entry::default());
        // A reroute that could move nothing may have its first effect with the stock that is free now.
        retried.retain(|(request, reply)| {
            request.key.is_some() || reply.seq > Seq(0) || Kind::of(&request.command) != Kind::Reroute
        });
    }
    let Some((last, _)) = retried.last() else { return Ok(()) };
    // Any entry also marks the unpaid orders that it keeps out of the archive.
    copy.apply(&Entry::default());
    let before = copy.digest();
    let requests = prepare(copy, retried.iter().map(|&(request, _)| request.clone()).collect());
    let again = copy.apply(&Entry { requests, ..Entry::default() });
    for (&(request, first), again) in retried.iter().zip(&again.replies) {
        if request.key.is_some() {
            check_replayed(request, &with_merged_ids(first, again, copy), again)?;
        }
    }
    // The other parts of the digest also change when a record enters or leaves memory.
    let moves_records = copy.archive_bounds().last > Seq(0) || entry.requests.iter().any(changes_retention);
    let lasting = |digest: Digest| (digest.stock, digest.registry);
    let is_same =
        if moves_records { lasting(copy.digest()) == lasting(before) } else { copy.digest() == before };
    if is_same && again.records.is_empty() {
        return Ok(());
    }
    Err(Failure::new(format!("retry: {:?} changes the state", Kind::of(&last.command)), &(&retried, again)))
}

/// A refusal names a merged item by its new id once the store has that row, which a later command of the entry may have created.
fn with_merged_ids(first: &Reply, again: &Reply, state: &Inventory) -> Reply {
    let mut first = first.clone();
    if let (Err(Refusal::UnknownItem { rows, .. }), Err(Refusal::UnknownItem { rows: replayed, .. })) =
        (&mut first.result, &again.result)
    {
        for (row, replayed) in rows.iter_mut().zip(replayed) {
            let target = state.catalog_item(&row.item).and_then(|entry| entry.tagged.merged_into);
            if target.as_ref() == Some(&replayed.item) && state.row(&row.store, &replayed.item).is_some() {
                row.item.clone_from(&replayed.item);
            }
        }
    }
    first
}

pub(super) fn changes_retention(request: &Request) -> bool {
    matches!(request.command.plain(), Command::Configure { .. } | Command::TrimArchive { .. })
}

/// The requests that a client may send again. Without a key that is only the last, because a later command may undo an earlier one.
fn retriable<'a>(entry: &'a Entry, applied: &'a Applied) -> Vec<(&'a Request, &'a Reply)> {
    if applied.replies.iter().any(|reply| reply.result == Err(Refusal::BatchAborted)) {
        return Vec::new();
    }
    let mut sent = Vec::from_iter(entry.requests.iter().zip(&applied.replies));
    sent.retain(|(request, _)| {
        !matches!(request.command, Command::Atomic { .. } | Command::ArchiveLookup(_))
    });
    let (count, forgets) = (sent.len(), entry.requests.iter().any(changes_retention));
    let last_merge = sent.iter().rposition(|(request, _)| Kind::of(&request.command) == Kind::Merge);
    let is_safe = |&(position, (request, reply)): &(usize, (&Request, &Reply))| match request.key {
        _ if forgets && (count > 1 || reply.replayed) => false,
        // After a merge, the refusal names the new id.
        Some(_) if reply.result.is_err() && Some(position) < last_merge => false,
        Some(_) => is_stored(reply),
        None => position + 1 == count && reply.result.is_ok() && request.command.properties().idempotent,
    };
    sent.into_iter().enumerate().filter(is_safe).map(|(_, exchange)| exchange).collect()
}

/// Whether `reply` is stored under its request's idempotency key. After the other refusals, a retry is a new attempt.
pub fn is_stored(reply: &Reply) -> bool {
    match &reply.result {
        Ok(_) => true,
        Err(Refusal::KeyReused | Refusal::StaleLookup) => false,
        Err(refusal) => !Problem::from(refusal).retryable,
    }
}

/// Checks the reply to a retry with an idempotency key. A success shows the current state, and a refusal may list fewer rows.
pub fn check_replayed(request: &Request, first: &Reply, again: &Reply) -> Result<(), Failure> {
    let is_same = match (&first.result, &again.result) {
        (Ok(first), Ok(again)) => discriminant(first) == discriminant(again),
        (Err(first), Err(again)) if is_abridged(again) => discriminant(first) == discriminant(again),
        (first, again) => first == again,
    };
    let name = |reply: &Reply| reply.result.as_ref().map_or_else(variant_of, variant_of);
    ensure(is_same && again.replayed && again.seq == first.seq, "retry", &(request, first, again)).map_err(
        |failure| Failure {
            kind: format!("retry: {} is replayed as {}", name(first), name(again)),
            ..failure
        },
    )
}

fn is_abridged(refusal: &Refusal) -> bool {
    matches!(
        refusal,
        Refusal::InsufficientStock { omitted: 1.., .. }
            | Refusal::UnknownItem { omitted: 1.., .. }
            | Refusal::ItemRetired { omitted: 1.., .. }
            | Refusal::Unsourced { omitted: 1.., .. }
            | Refusal::ExceedsHold { omitted: 1.., .. }
            | Refusal::ExceedsOrder { omitted: 1.., .. }
            | Refusal::OverReturn { omitted: 1.., .. }
            | Refusal::StockBlocked { omitted: 1.., .. }
            | Refusal::WriteOffBelowZero { omitted: 1.., .. }
            | Refusal::TotalsChanged { omitted: 1.., .. }
            | Refusal::QuantityOutOfRange { row: None }
    )
}
