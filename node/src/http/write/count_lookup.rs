//! Proposes requests that need the ledger: counts taken as of an earlier time or sequence number, reversals and voids. The leader
//! first looks each of them up, and does so again if the state machine refuses the result as stale.
//!
//! Look-ups run on blocking threads, hold no lock on the state, and take turns on one core, so other writes do not wait for them.

use holdfast_api::{ErrorCode, Problem};
use holdfast_model::{
    Command, CountLookup, Record, Refusal, Reply, Request, ReversalLookup, ReversalQuery, Seq,
};
use holdfast_replica::storage::ledger::Reader;
use holdfast_replica::{LedgerError, Replica, SubmitError, Submitted};
use parking_lot::MutexGuard;
use tokio::time::{Instant, timeout_at};

use super::idempotency::is_atomic;
use super::leader::{Attempt, catch_up_as_leader, propose};
use crate::blocking::blocking;
use crate::errors::{of_archive_error, of_ledger_error, of_submit_error};
use crate::http::App;
use crate::http::app::limits::LookupLimiter;

/// A ledger look-up lets waiting look-ups run each time it has read this many records, so that a long one does not delay short
/// ones.
const RECORDS_PER_TURN: u64 = 256;

/// How often an atomic batch is proposed before its stale look-ups are reported. Its own commands can make a look-up stale, in
/// which case no retry helps.
const MAX_ATOMIC_ATTEMPTS: usize = 4;

/// Proposes `requests` and returns one reply for each. A stock count taken as of an earlier time or sequence
/// number is first looked up in the ledger, and is retried if the state machine refuses that look-up as stale.
pub async fn submit(app: &App, requests: Vec<Request>, deadline: Instant) -> Attempt<Submitted> {
    if is_atomic(&requests) {
        return submit_atomic(app, &requests, deadline).await;
    }
    let mut submitted = match attempt(app, requests.clone(), deadline).await {
        Attempt::Done(submitted) => submitted,
        failed => return failed,
    };
    loop {
        let is_stale = |position: &usize| submitted.replies[*position].result == Err(Refusal::StaleLookup);
        let stale: Vec<usize> = (0..requests.len()).filter(is_stale).collect();
        if stale.is_empty() {
            return Attempt::Done(submitted);
        }
        // A late count or a void has the same effect on the shelf wherever it is in the log, so it may follow the rest of its batch.
        let counts = stale.iter().map(|&position| requests[position].clone()).collect();
        match attempt(app, counts, deadline).await {
            Attempt::Done(retried) => submitted.replace(&stale, retried),
            failed if stale.len() == requests.len() => return failed,
            // Part of the batch was applied, so the client must not be told that nothing was.
            _ => return Attempt::Refused(of_submit_error(&SubmitError::OutcomeUnknown)),
        }
    }
}

/// A stale look-up aborts an atomic batch, so all of it is proposed again.
async fn submit_atomic(app: &App, requests: &[Request], deadline: Instant) -> Attempt<Submitted> {
    let is_stale = |reply: &Reply| reply.result == Err(Refusal::StaleLookup);
    for _ in 0..MAX_ATOMIC_ATTEMPTS {
        match attempt(app, requests.to_vec(), deadline).await {
            Attempt::Done(submitted) if submitted.replies.iter().any(is_stale) => {}
            last => return last,
        }
    }
    let detail = "nothing was applied: a counted row changed too often during the look-up of its count; retry, with the counts \
                  first in the batch";
    Attempt::Refused(Problem::new(ErrorCode::Overloaded, detail))
}

async fn attempt(app: &App, requests: Vec<Request>, deadline: Instant) -> Attempt<Submitted> {
    // The look-up must include every acknowledged write, or a valid `asOfSeq` would appear to be ahead.
    if let Some(failed) = catch_up_as_leader(app, deadline).await {
        return failed;
    }
    let looked_up = timeout_at(deadline, look_up(app, requests, deadline)).await;
    match looked_up.unwrap_or_else(|_| Err(timed_out())) {
        Ok(mut requests) => propose(app, &mut requests, deadline).await,
        Err(problem) => Attempt::Refused(problem),
    }
}

async fn look_up(app: &App, mut requests: Vec<Request>, deadline: Instant) -> Result<Vec<Request>, Problem> {
    let (replica, LookupLimiter { threads, turn }) = (app.replica().clone(), app.lookups().clone());
    // A voided event may be archived.
    let queries = replica.read_history(deadline.saturating_duration_since(Instant::now()), |history| {
        let wanted = requests.iter().filter(|request| request.command.needs_lookup());
        wanted.map(|request| history.reversal_query(&request.command)).collect::<Vec<_>>()
    });
    let queries = queries.await.map_err(|error| of_archive_error(&error))?;
    let thread = threads.acquire_owned().await.expect("the semaphore is never closed");
    let work = move || {
        let (_thread, mut turn) = (thread, Turn::new(turn.lock(), &replica, deadline));
        for (request, query) in
            requests.iter_mut().filter(|request| request.command.needs_lookup()).zip(queries)
        {
            turn.step()?;
            if let Some(query) = query {
                request.command.attach_originals(find_originals(&replica, &query, &mut turn)?);
            }
            // A void needs both look-ups if it books a count again.
            attach(&replica, &mut request.command, &mut turn)?;
        }
        Ok(requests)
    };
    blocking(work).await?
}

/// Reads the ledger for each of `queries`, taking turns with other look-ups. `trimmed` gives the result of a query whose records are
/// gone, from the oldest sequence number that remains.
///
/// # Errors
/// If the ledger cannot be read before the deadline.
pub async fn read_in_turns<Q: Send + 'static, T: Send + 'static>(
    app: &App,
    queries: Vec<Q>,
    deadline: Instant,
    run: fn(&Q, &mut ReadRecord<'_>) -> Result<T, Interrupted>,
    trimmed: fn(&Q, Seq) -> T,
) -> Result<Vec<T>, Problem> {
    if queries.is_empty() {
        return Ok(Vec::new());
    }
    let (replica, LookupLimiter { threads, turn }) = (app.replica().clone(), app.lookups().clone());
    let thread = timeout_at(deadline, threads.acquire_owned()).await.map_err(|_| timed_out())?;
    let work = move || {
        let (_thread, mut turn) = (thread, Turn::new(turn.lock(), &replica, deadline));
        let mut read = |seq| turn.read(seq);
        let results = queries.iter().map(|query| match run(query, &mut read) {
            Ok(result) => Ok(result),
            Err(Interrupted::Trimmed(oldest)) => Ok(trimmed(query, oldest)),
            Err(Interrupted::Failed(problem)) => Err(problem),
        });
        results.collect()
    };
    blocking(work).await?
}

/// Returns the ledger record with a sequence number.
type ReadRecord<'a> = dyn FnMut(Seq) -> Result<Record, Interrupted> + 'a;

/// A guard on the lock that lets only one ledger look-up run at a time, with the request's deadline and the work done so far.
struct Turn<'a> {
    guard: MutexGuard<'a, ()>,
    /// Shared by all look-ups of a request, because an import's rows tend to have their last movements in the same ledger block.
    ledger: Reader<'a>,
    steps: u64,
    deadline: Instant,
}

impl<'a> Turn<'a> {
    fn new(guard: MutexGuard<'a, ()>, replica: &'a Replica, deadline: Instant) -> Self {
        Self { guard, ledger: replica.ledger_reader(), steps: 0, deadline }
    }

    fn read(&mut self, seq: Seq) -> Result<Record, Interrupted> {
        self.step().map_err(Interrupted::Failed)?;
        self.ledger.read(seq).map_err(|error| match error {
            LedgerError::Compacted { oldest } => Interrupted::Trimmed(oldest),
            error => Interrupted::Failed(of_ledger_error(&error)),
        })
    }

    /// Counts one ledger read. After every `RECORDS_PER_TURN` reads, lets waiting look-ups take the lock and fails if the
    /// deadline has passed.
    fn step(&mut self) -> Result<(), Problem> {
        self.steps += 1;
        if self.steps.is_multiple_of(RECORDS_PER_TURN) {
            MutexGuard::bump(&mut self.guard);
            if Instant::now() >= self.deadline {
                return Err(timed_out());
            }
        }
        Ok(())
    }
}

/// Why a look-up ended early.
pub enum Interrupted {
    /// The ledger was trimmed during the look-up, or this member has lost its oldest records. The value is the oldest sequence
    /// number still available. Other counts in the request are not affected.
    Trimmed(Seq),
    Failed(Problem),
}

/// Reads the ledger for a stock count that was taken as of an earlier time or sequence number. Stores the result in `command`.
fn attach(replica: &Replica, command: &mut Command, turn: &mut Turn<'_>) -> Result<(), Problem> {
    let Some(query) = replica.read(|inventory| inventory.count_query(command, replica.utc_now())) else {
        return Ok(());
    };
    command.attach_lookup(match query.run(|seq| turn.read(seq)) {
        Ok(lookup) => lookup,
        Err(Interrupted::Trimmed(oldest)) => CountLookup::OutOfReach { oldest },
        Err(Interrupted::Failed(problem)) => return Err(problem),
    });
    Ok(())
}

fn find_originals(
    replica: &Replica,
    query: &ReversalQuery,
    turn: &mut Turn<'_>,
) -> Result<ReversalLookup, Problem> {
    match query.run(|seq| turn.read(seq), |movement| replica.read(|inventory| inventory.row_head(movement))) {
        Ok(lookup) => Ok(lookup),
        Err(Interrupted::Trimmed(_)) => Ok(ReversalLookup::OutOfReach),
        Err(Interrupted::Failed(problem)) => Err(problem),
    }
}

fn timed_out() -> Problem {
    let detail = "nothing was applied: the counts or reversals could not be looked up in the ledger in time; retry, with fewer per request";
    Problem::new(ErrorCode::Overloaded, detail)
}
