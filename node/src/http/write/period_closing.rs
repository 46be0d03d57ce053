//! Closes and reopens periods. `run` starts it on every node, and it works only on the leader.
//!
//! A close reads every store twice: once for the items' averages, and once for the stores' totals at those averages. It has only one
//! store's rows in memory, and rests after each for as long as it took, so that checkouts keep a core.

use std::time::{Duration, Instant};

use holdfast_api::{ErrorCode, Problem};
use holdfast_model::{
    Action, Books, MAX_PERIOD_PART, PeriodAction, PeriodStage, PeriodStep, Request, StoreId, StoreTotals,
    UtcMillis,
};
use holdfast_report::books::{Averages, PeriodQuery, store_period};
use tokio::time::sleep;

use crate::blocking::blocking;
use crate::errors::of_submit_error;
use crate::http::App;

/// How often an idle node checks for work.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The pause after a failure.
const RETRY_DELAY: Duration = Duration::from_secs(1);

/// The pause between two parts of the averages, each of which delays other writes by about a millisecond.
const PART_PAUSE: Duration = Duration::from_millis(10);

/// How often the progress is logged.
const PROGRESS_INTERVAL: Duration = Duration::from_millis(500);

/// How long a store waits for books that are being built. The close then starts over, and has lost nothing.
const BOOKS_TIMEOUT: Duration = Duration::from_secs(10);

/// Advances the last period whenever this node is the leader, until that is closed or reopened.
pub async fn close_periods(app: App) {
    let mut reported = None;
    loop {
        let unfinished = app.replica().read(|inventory| {
            let books = inventory.books();
            Some((
                books.periods.last().filter(|last| last.stage != PeriodStage::Closed)?.stage,
                books.clone(),
            ))
        });
        let Some((stage, books)) = unfinished.filter(|_| app.replica().leads()) else {
            sleep(POLL_INTERVAL).await;
            continue;
        };
        let close = Close { app: &app, books };
        let done = if stage == PeriodStage::Computing {
            close.compute().await
        } else {
            close.log(PeriodStep::Continue).await
        };
        if let Err(problem) = done {
            // A step is also refused if the close has been abandoned, or another node has taken it over.
            let is_current = app.replica().leads() && problem.code != ErrorCode::Overloaded;
            if is_current
                && reported.replace((close.books.closes, problem.code))
                    != Some((close.books.closes, problem.code))
            {
                tracing::warn!(cause = problem.detail, "closing a period failed; retrying");
            }
            sleep(RETRY_DELAY).await;
        }
    }
}

struct Close<'a> {
    app: &'a App,
    books: Books,
}

/// The result of reading every store once.
#[derive(Default)]
struct Pass {
    averages: Averages,
    totals: Vec<(StoreId, StoreTotals)>,
    first_change_at: Option<UtcMillis>,
}

impl Close<'_> {
    async fn compute(&self) -> Result<(), Problem> {
        let (period, earlier) = self.books.periods.split_last().expect("a period is being closed");
        let start = period.trimmed_until.or(earlier.last().map(|previous| previous.end));
        let query = PeriodQuery {
            times: start.map_or(UtcMillis::EARLIEST, |before| UtcMillis(before.0 + 1))..=period.end,
            as_of: Some(period.seq),
            closed_as_of: earlier.last().map(|previous| previous.seq),
        };
        let mut pass = self.read_stores(&query, None).await?;
        let costs = pass.averages.finish();
        if !costs.is_empty() {
            pass = self.read_stores(&query, Some(pass.averages)).await?;
        }
        for (part, costs) in (0..).zip(costs.chunks(MAX_PERIOD_PART)) {
            self.log(PeriodStep::Averages(part, costs.to_vec())).await?;
        }
        for totals in pass.totals.chunks(MAX_PERIOD_PART) {
            self.log(PeriodStep::Totals(95, totals.to_vec())).await?;
        }
        // A trimmed ledger hides the first movement, so the period has the days from the trim on.
        let first_movement_at = period.trimmed_until.or(pass.first_change_at);
        self.log(PeriodStep::Seal { parts: costs.len().div_ceil(MAX_PERIOD_PART) as u32, first_movement_at })
            .await
    }

    /// Values every store with `averages`. Without them, it adds up what they need.
    async fn read_stores(&self, query: &PeriodQuery, averages: Option<Averages>) -> Result<Pass, Problem> {
        let (app, is_first) = (self.app, averages.is_none());
        let summary = app
            .ledger_summary()
            .ok_or_else(|| Problem::new(ErrorCode::Stopped, "this node keeps no books"))?;
        let mut stores: Vec<_> = app.replica().read(|it| it.past_and_present_stores().cloned().collect());
        stores.sort_unstable();
        let previous = self.books.periods.len().checked_sub(2);
        let (mut pass, mut logged_at) =
            (Pass { averages: averages.unwrap_or_default(), ..Pass::default() }, Instant::now());
        for (done, store) in stores.iter().cloned().enumerate() {
            let (replica, summary, query, began) =
                (app.replica().clone(), summary.clone(), query.clone(), Instant::now());
            let read = blocking(move || {
                let rows = summary.books.rows(
                    &replica,
                    (&store, &query),
                    &mut pass.averages,
                    began + BOOKS_TIMEOUT,
                )?;
                for row in &rows {
                    pass.first_change_at = pass.first_change_at.into_iter().chain(row.first_change_at).min();
                    if is_first {
                        pass.averages.add(row);
                    }
                }
                let mut sums = store_period(store.clone(), &rows);
                if let Some(previous) = previous {
                    let closed =
                        replica.read(|it| it.period_totals(previous, &store).cloned()).unwrap_or_default();
                    sums.open_as(&holdfast_api::StorePeriod::of_totals(store, &closed));
                }
                pass.totals.push(sums.into_totals());
                Ok::<_, Problem>(pass)
            });
            pass = read.await??;
            sleep(began.elapsed()).await;
            if logged_at.elapsed() >= PROGRESS_INTERVAL {
                let percent = (done + if is_first { 0 } else { stores.len() }) * 45 / stores.len();
                self.log(PeriodStep::Totals(percent as u8, Vec::new())).await?;
                logged_at = Instant::now();
            }
        }
        Ok(pass)
    }

    async fn log(&self, step: PeriodStep) -> Result<(), Problem> {
        let command = Action::Period(PeriodAction::Advance { close: self.books.closes, step }).into();
        let mut requests = vec![Request { command, key: None, actor: None }];
        let submitted = self.app.replica().submit(&mut requests, self.app.request_timeout()).await;
        let submitted = submitted.map_err(|error| of_submit_error(&error))?;
        sleep(PART_PAUSE).await;
        submitted
            .replies
            .iter()
            .find_map(|reply| reply.result.as_ref().err())
            .map_or(Ok(()), |it| Err(it.into()))
    }
}
