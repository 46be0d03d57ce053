//! Reads a row's movements backwards from the ledger, for the reports that follow one item.

use std::cell::RefCell;
use std::time::Instant;

use holdfast_api::{ErrorCode, Problem};
use holdfast_model::{Movement, Seq};
use holdfast_replica::Replica;

use crate::errors::of_ledger_error;

/// The most movements of one read. Reads start with one and double, because most rows have not moved in a short period.
const MAX_MOVEMENTS_PER_READ: usize = 256;

/// Its methods do blocking I/O. They return nothing after a failure, which [`Self::check`] then reports.
pub struct RowChains<'a> {
    replica: &'a Replica,
    deadline: Instant,
    failure: RefCell<Option<Problem>>,
}

impl<'a> RowChains<'a> {
    pub fn new(replica: &'a Replica, deadline: Instant) -> Self {
        Self { replica, deadline, failure: RefCell::default() }
    }

    /// The movement `last` and the earlier ones of its row, as far as the ledger has them.
    pub fn ending_at(&self, last: Seq) -> impl Iterator<Item = Movement> {
        let (mut next, mut count) = (last, 1);
        let read = std::iter::from_fn(move || {
            let movements = self.read(next, count);
            (next, count) = (movements.last()?.prev_seq, MAX_MOVEMENTS_PER_READ.min(2 * count));
            Some(movements)
        });
        read.flatten()
    }

    pub fn movement(&self, seq: Seq) -> Option<Movement> {
        self.read(seq, 1).pop()
    }

    pub fn check(&self) -> Result<(), Problem> {
        self.failure.take().map_or(Ok(()), Err)
    }

    fn read(&self, last: Seq, count: usize) -> Vec<Movement> {
        let read = if Instant::now() < self.deadline {
            self.replica.history(last, count).map_err(|error| of_ledger_error(&error))
        } else {
            let detail = "an item has too many movements to read in time; retry, or start on a later day";
            Err(Problem::new(ErrorCode::Overloaded, detail))
        };
        read.unwrap_or_else(|problem| {
            self.failure.replace(Some(problem));
            Vec::new()
        })
    }
}
