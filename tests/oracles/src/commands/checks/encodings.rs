//! Checks that entries, records and replies survive both binary codecs.

use std::fmt::Debug;

use holdfast_model::codec::{self, BorrowDecode, Encode};
use holdfast_model::{
    Applied, CatalogRefusal, Command, Entry, MovementDetail, Outcome, PeriodRefusal, Record, Refusal, Reply,
    decode_replies, encode_replies,
};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::{Failure, ensure};

/// More replies than any test's entry has.
const MAX_REPLIES: usize = 1000;

pub fn check_encodings(entry: &Entry, applied: &Applied) -> Result<(), Failure> {
    round_trip(entry)?;
    // The leader adds its archive look-up after the queue, which is what the estimate bounds.
    for request in entry.requests.iter().filter(|it| !matches!(it.command, Command::ArchiveLookup(_))) {
        let is_bounded = codec::encode_fast(request).len() <= request.memory_bytes();
        ensure(is_bounded, "codec: a request exceeds its memory estimate", request)?;
    }
    applied.records.iter().try_for_each(check_record)?;
    // Only a batch has a binary response, and it cannot change settings.
    let mut replies = applied.replies.clone();
    replies.retain(|reply| !matches!(reply.result, Ok(Outcome::Configured(_))));
    ensure(replies_round_trip(&replies) == Some(true), "codec: replies do not round-trip", &replies)
}

fn round_trip<T>(value: &T) -> Result<Vec<u8>, Failure>
where
    T: Debug + PartialEq + Serialize + DeserializeOwned + Encode + for<'de> BorrowDecode<'de, ()>,
{
    let bytes = codec::encode(value);
    ensure(codec::encode_fast(value) == bytes, "codec: the two encoders differ", value)?;
    for decoded in [codec::decode::<T>(&bytes), codec::decode_fast(&bytes)] {
        ensure(
            decoded.as_ref().ok() == Some(value),
            "codec: a value does not round-trip",
            &(value, &decoded),
        )?;
    }
    Ok(bytes)
}

/// Without a detail, a record has the encoding of earlier releases: the variant's index followed by its fields.
fn check_record(record: &Record) -> Result<(), Failure> {
    let bytes = round_trip(record)?;
    let is_minimal = match record {
        Record::Movement(movement) => match &movement.detail {
            None => bytes == codec::encode(&(0_u32, movement)),
            Some(detail) => **detail != MovementDetail::default(),
        },
        Record::Order(event) => {
            (event.detail.is_none() && event.stores.is_empty()) == (bytes == codec::encode(&(1_u32, event)))
        }
    };
    ensure(is_minimal, "codec: a record without details lacks its released encoding", record)
}

/// `None` if an encoding of `replies` does not decode.
fn replies_round_trip(replies: &[Reply]) -> Option<bool> {
    let decode = |bytes: &[u8]| decode_replies::<MAX_REPLIES>(bytes).ok();
    let released = replies.iter().map(as_released).collect::<Option<Vec<_>>>()?;
    let (frozen, detailed) = (codec::encode(&released), encode_replies(replies));
    let stripped: Vec<Reply> = codec::decode(&codec::encode(replies)).ok()?;
    Some(
        codec::encode_fast(&released) == frozen
            && decode(&detailed)? == replies
            && decode(&frozen)? == stripped
            && detailed.starts_with(&frozen)
            && (detailed == frozen) == (stripped == replies),
    )
}

/// The reply as a released client reads it, which must not meet a refusal that it lacks.
fn as_released(reply: &Reply) -> Option<Reply> {
    let is_new = |reply: &Reply| {
        matches!(
            reply.result,
            Err(Refusal::LookAlikeStore { .. }
                | Refusal::BeforeShipment { .. }
                | Refusal::Catalog(CatalogRefusal::Period(PeriodRefusal::CostInClosedPeriod(0..))))
        )
    };
    if !is_new(reply) {
        return Some(reply.clone());
    }
    let mut read: Vec<Reply> = codec::decode(&encode_replies(std::slice::from_ref(reply))).ok()?;
    read.pop().filter(|read| !is_new(read))
}
