//! Checks that the feed delivers exactly the committed records, in order and unchanged.

use std::fmt::Debug;

use holdfast_model::{Record, Seq};
use holdfast_replica::NodeId;

use super::committed::Committed;

/// Checks that `records` are the committed records in `(after, upto]` that match `wants`. `convert` converts a committed record to the
/// type that the consumer received.
pub fn check<T: PartialEq + Debug>(
    committed: &Committed,
    (after, upto): (Seq, Seq),
    records: &[T],
    wants: impl Fn(&Record) -> bool,
    convert: impl Fn(&Record) -> T,
) -> Result<(), String> {
    let place = |seq: Seq| usize::try_from(seq.0).map_err(|error| error.to_string());
    let last = committed.records.len() as u64;
    if upto.0 > last || after > upto {
        return Err(format!(
            "a consumer received records after {after} up to {upto}, but the ledger ends at {last}"
        ));
    }
    let expected = committed.records[place(after)?..place(upto)?].iter().filter(|record| wants(record));
    let mut given = records.iter();
    for expected in expected {
        match given.next() {
            None => return Err(format!("record {} was skipped", expected.seq())),
            Some(record) if *record != convert(expected) => {
                return Err(format!("{record:?} was delivered instead of {expected:?}"));
            }
            Some(_) => {}
        }
    }
    match given.next() {
        None => Ok(()),
        Some(record) => Err(format!("{record:?} was delivered twice, or does not match the filter")),
    }
}

/// Checks a member's whole retained ledger at the end of a simulation.
pub fn whole(committed: &Committed, member: NodeId, records: &[Record]) -> Result<(), String> {
    let Some(first) = records.first() else { return Ok(()) };
    let last = records.last().map_or(Seq(0), Record::seq);
    check(committed, (Seq(first.seq().0 - 1), last), records, |_| true, Clone::clone)?;
    let expected = committed.inventory.last_seq();
    if last == expected {
        return Ok(());
    }
    Err(format!("the ledger of member {member} ends at {last} instead of {expected}"))
}
