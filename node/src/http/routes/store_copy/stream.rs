//! One device's stream: waits for changes, takes turns with the other streams, and encodes the lines.

use std::slice;
use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;
use axum::http::HeaderMap;
use futures_util::stream;
use holdfast_api::time::rfc3339;
use holdfast_api::{CopyPart, Movement, Problem, Row, StoreChanges};
use holdfast_model::{Record, Seq};
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::{Instant, sleep, timeout};

use super::body::{self, HEARTBEAT_INTERVAL, Line};
use super::catch_up::CatchUp;
use super::copier::{Batch, Copier, Refresh, STEP_RECORDS};
use super::touched::Touched;
use crate::auth::Principal;
use crate::blocking::blocking;
use crate::errors::of_ledger_error;
use crate::feed::{Filter, Lane, SubscriberHandle, TakeResult, Ticket, Turn};
use crate::http::App;
use crate::http::paging::await_scan_turn;
use crate::http::routes::{holds, orders, transfers};

/// How often an idle stream looks for the changes that the ledger does not record.
const CHECK_INTERVAL: Duration = Duration::from_secs(2);
/// A catch-up over at most this many records of the chain is short. They are a few minutes of trade in 1,000 stores.
const MAX_SHORT_LAG: u64 = 1 << 16;
/// A current stream pauses this long for each record that its last line has read, some fifty times the read's cost. Otherwise a row
/// with thousands of waiting orders would be read again for each of its movements.
const PAUSE_PER_RECORD: Duration = Duration::from_micros(100);
/// Shorter pauses are not worth a timer.
const MIN_PAUSE: Duration = Duration::from_millis(5);
/// While loads and long catch-ups queue, each step first pauses for this many times the scheduling delay.
const PAUSE_PER_DELAY: u32 = 20;
/// The longest such pause, so that a node which is always busy still does about ten steps a second in each lane.
const MAX_BUSY_PAUSE: Duration = Duration::from_millis(100);
/// The pause of a new stream while the feed is behind the state.
const LAG_PAUSE: Duration = Duration::from_millis(50);
/// The most movements in one line that are sent for display.
const MAX_ACTIVITY: usize = 100;
/// A lighter line takes less time to encode than to hand to another thread.
const MAX_INLINE_WEIGHT: usize = 64;

pub struct CopyStream {
    app: App,
    principal: Principal,
    /// The request's headers, for their credential.
    headers: HeaderMap,
    copier: Copier,
    subscriber: SubscriberHandle,
    /// The ledger's end when the stream was opened. The feed can lag behind it.
    opened_at: Seq,
    is_current: bool,
    catch_up: CatchUp,
    /// Where the stream waits whenever it is behind, once it has loaded.
    lane: Lane,
    ticket: Option<Ticket>,
    pause: Duration,
    authenticated_at: Instant,
    _slot: OwnedSemaphorePermit,
}

impl CopyStream {
    pub fn new(
        app: App,
        (principal, headers): (Principal, HeaderMap),
        copier: Copier,
        slot: OwnedSemaphorePermit,
    ) -> Self {
        let filter =
            Filter { stores: vec![copier.selection.store.clone()], is_copy: true, ..Filter::default() };
        let opened_at = app.replica().applied_seq();
        let lag = opened_at.0.saturating_sub(copier.position.cursor.seq);
        Self {
            subscriber: app.feed().join(Arc::new(filter), Seq(copier.position.cursor.seq)),
            opened_at,
            app,
            principal,
            headers,
            catch_up: CatchUp::new(&copier.selection, lag),
            copier,
            is_current: false,
            lane: if lag > MAX_SHORT_LAG { Lane::LongCatchUp } else { Lane::ShortCatchUp },
            ticket: None,
            pause: Duration::ZERO,
            authenticated_at: Instant::now(),
            _slot: slot,
        }
    }

    pub fn into_body(self) -> Body {
        let first = self.head();
        let replica = self.app.replica().clone();
        let lines = stream::try_unfold(self, |mut stream| async {
            let line = stream.next().await?;
            // The credential may have been revoked while the stream waited for its turn.
            stream.authenticate().await?;
            Ok(Some((line, stream)))
        });
        body::of_lines(first, lines, move || replica.utc_now())
    }

    async fn next(&mut self) -> Result<Line, Problem> {
        let (app, began, was_current) = (self.app.clone(), Instant::now(), self.is_current);
        loop {
            app.feed().check_serving()?;
            self.authenticate().await?;
            self.wait().await;
            let lane = if self.copier.position.load.is_some() { Lane::Load } else { self.lane };
            let turn = if self.is_current {
                None
            } else {
                Some(app.feed().copy_turns().take(lane, &mut self.ticket).await)
            };
            if matches!(lane, Lane::Load | Lane::LongCatchUp) && turn.as_ref().is_some_and(Turn::is_contended)
            {
                pause_if_busy().await?;
            }
            // A node that has lost its quorum during the wait must not call the copy current.
            app.feed().check_serving()?;
            if lane == Lane::Load {
                let batch = app.replica().read(|inventory| self.copier.load(inventory, STEP_RECORDS))?;
                await_scan_turn(&app).await;
                return self.encode(batch, Vec::new()).await;
            }
            let (batch, movements) = self.read_changes().await?;
            let has_news = batch.weight() + movements.len() > 0 || (self.is_current && !was_current);
            if has_news || began.elapsed() >= HEARTBEAT_INTERVAL {
                return self.encode(batch, movements).await;
            }
        }
    }

    async fn authenticate(&mut self) -> Result<(), Problem> {
        if self.app.auth().is_on() && self.authenticated_at.elapsed() >= HEARTBEAT_INTERVAL {
            self.app.auth().caller(self.app.replica(), &self.headers).await?;
            self.authenticated_at = Instant::now();
        }
        Ok(())
    }

    /// Waits until there is something to read and this stream's turn has come, or until the next check.
    async fn wait(&mut self) {
        if self.pause >= MIN_PAUSE {
            sleep(std::mem::take(&mut self.pause).min(CHECK_INTERVAL)).await;
        }
        // Loads and catch-ups must not use up the delivery rate of the live streams.
        if self.lane != Lane::Live {
            return;
        }
        if !self.is_current
            || timeout(CHECK_INTERVAL, self.subscriber.notified()).await.is_ok()
            || self.app.replica().read(|inventory| self.copier.has_unlogged_changes(inventory))
        {
            self.app.feed().await_delivery_turn().await;
        }
    }

    /// Reads the next changes, and the movements to send with them.
    async fn read_changes(&mut self) -> Result<(Batch, Vec<Arc<Record>>), Problem> {
        let (mut batch, mut refresh) = (Batch::default(), Refresh::default());
        let (mut records, is_current) = if self.catch_up.is_finished() {
            self.take_records(&mut refresh.touched).await?
        } else {
            refresh.skipped_through = self.catch_up.target().0;
            refresh.touched = self.skip_ahead().await?;
            (Vec::new(), false)
        };
        refresh.is_current = is_current;
        let replica = self.app.replica();
        while !replica.read(|inventory| self.copier.refresh(inventory, &mut refresh, &mut batch)) {
            await_scan_turn(&self.app).await;
        }
        self.is_current =
            replica.read(|inventory| self.copier.read_unlogged(inventory, &mut batch)) && is_current;
        if self.is_current {
            (self.lane, self.ticket) = (Lane::Live, None);
            self.pause = PAUSE_PER_RECORD * u32::try_from(refresh.work).unwrap_or(u32::MAX);
        } else {
            await_scan_turn(&self.app).await;
        }
        keep_newest(&mut records, self.movements_to_send(is_current));
        Ok((batch, records))
    }

    /// Takes the next step of a catch-up from the state, and returns what to send again.
    async fn skip_ahead(&mut self) -> Result<Touched, Problem> {
        let (replica, store) = (self.app.replica().clone(), self.copier.selection.store.clone());
        let (catch_up, cursor) = (self.catch_up, Seq(self.copier.position.cursor.seq));
        let step = blocking(move || catch_up.step(&replica, &store, cursor));
        let step = step.await?.map_err(|error| of_ledger_error(&error))?;
        self.catch_up = step.next;
        if step.cursor > cursor {
            self.copier.position.cursor.seq = step.cursor.0;
            self.subscriber.move_to(step.cursor);
        }
        Ok(step.touched)
    }

    /// The most movements in a line, which depends on whether it reaches the present.
    const fn movements_to_send(&self, is_current: bool) -> usize {
        if self.copier.selection.has(CopyPart::Movements) {
            usize::MAX
        } else if is_current && self.copier.selection.has(CopyPart::Activity) {
            MAX_ACTIVITY
        } else {
            0
        }
    }

    /// Adds the next records that concern the store to `touched`, and advances the cursor. Returns the store's own movements among
    /// them that may be sent, and whether they reach the present.
    async fn take_records(&mut self, touched: &mut Touched) -> Result<(Vec<Arc<Record>>, bool), Problem> {
        let (store, wanted) = (&self.copier.selection.store, self.movements_to_send(true));
        let (seq, mut records) = (&mut self.copier.position.cursor.seq, Vec::new());
        // One read per turn. A stream that was current has not taken a turn.
        let mut may_read_ledger = !self.is_current;
        while touched.records() < STEP_RECORDS {
            match self.subscriber.take() {
                TakeResult::Block(block) => {
                    for record in block.records().iter().filter(|record| record.seq().0 > *seq) {
                        touched.add(store, record);
                        records.extend((record.store() == Some(store)).then(|| record.clone()));
                    }
                    *seq = block.last().0.max(*seq);
                }
                TakeResult::Nothing { upto } => {
                    *seq = upto.0.max(*seq);
                    if *seq < self.opened_at.0 {
                        self.pause = LAG_PAUSE;
                    }
                    return Ok((records, *seq >= self.opened_at.0));
                }
                TakeResult::Behind { .. } if !may_read_ledger => break,
                TakeResult::Behind { after } => {
                    let (replica, store) = (self.app.replica().clone(), store.clone());
                    let (after, mut ids) = (after.max(Seq(*seq)), std::mem::take(touched));
                    // Most records are needed only for their ids. Those never reach the thread that Raft shares.
                    let read = blocking(move || {
                        replica.tail_of_stores(slice::from_ref(&store), after, STEP_RECORDS).map(
                            |(mut found, upto)| {
                                found.iter().for_each(|record| ids.add(&store, record));
                                found.retain(|record| record.store() == Some(&store));
                                keep_newest(&mut found, wanted);
                                (ids, found, upto)
                            },
                        )
                    });
                    let (ids, found, upto) = read.await?.map_err(|error| of_ledger_error(&error))?;
                    *touched = ids;
                    records.extend(found.into_iter().map(Arc::new));
                    self.subscriber.move_to(upto);
                    (*seq, may_read_ledger) = (upto.0, false);
                }
            }
        }
        Ok((records, false))
    }

    /// A line at the current position, without records.
    fn head(&self) -> StoreChanges {
        let (Copier { selection, position, .. }, replica) = (&self.copier, self.app.replica());
        let mut line =
            StoreChanges::new(position.cursor.clone(), position.token(selection), rfc3339(replica.utc_now()));
        (line.loading, line.current) = (position.load.is_some(), self.is_current);
        line.total_rows = line
            .loading
            .then(|| replica.read(|inventory| inventory.store_row_count(&selection.store) as u64));
        line
    }

    async fn encode(&self, batch: Batch, movements: Vec<Arc<Record>>) -> Result<Line, Problem> {
        let is_light = batch.weight() + movements.len() <= MAX_INLINE_WEIGHT;
        let mut line = self.head();
        let head = Box::new(line.clone());
        let transfers = if batch.transfers.put.is_empty() {
            Vec::new()
        } else {
            transfers::with_references(&self.app, batch.transfers.put).await?
        };
        let (principal, now) = (self.principal.clone(), self.app.replica().cluster_time());
        let version_10_after = self.app.feed().version_10_after();
        let encode = move || {
            line.rows = batch.rows.put.iter().map(|row| Row::from(row).into()).collect();
            line.items = batch.items.put.iter().map(Into::into).collect();
            // A hash does not compress, and no device writes to the catalog.
            // Costs stay off devices, whatever their role.
            for item in &mut line.items {
                item.hide_cost();
                item.version = None;
            }
            (line.requests_changed, line.store_changed) = (batch.requests_changed, batch.store_changed);
            let orders =
                batch.orders.put.into_iter().map(|order| orders::body_for(&principal, order, now)).collect();
            line.blocks =
                batch.blocks.put.into_iter().map(|block| holds::body_for(&principal, block, now)).collect();
            line.removed_rows = texts(&batch.rows.removed);
            line.removed_items = texts(&batch.items.removed);
            line.removed_orders = texts(&batch.orders.removed);
            line.removed_transfers = texts(&batch.transfers.removed);
            line.removed_blocks = texts(&batch.blocks.removed);
            line.stocktakes = batch.stocktakes;
            line.scale_labels.clone_from(&batch.scale_labels);
            line.catalog_digest = batch.catalog_digest.map(|digest| format!("{digest:032x}"));
            let movements = movements.iter().filter_map(|record| record.movement());
            let movements = movements.map(|movement| Movement::of(movement, version_10_after)).collect();
            Line {
                bytes: body::encoded(&body::DetailedChanges { rest: line, orders, transfers, movements }),
                head,
            }
        };
        if is_light {
            return Ok(encode());
        }
        let _turn = self.app.page_encoding_turn().lock_owned().await;
        blocking(encode).await
    }
}

/// Leaves the CPU to requests when it is scarce, as when a chain's phones are switched on together. The scheduling delay is the time
/// that an empty task takes to reach another thread and come back: microseconds on an idle node, and milliseconds on a saturated one.
async fn pause_if_busy() -> Result<(), Problem> {
    let began = Instant::now();
    blocking(|| ()).await?;
    let pause = (began.elapsed() * PAUSE_PER_DELAY).min(MAX_BUSY_PAUSE);
    if pause >= MIN_PAUSE {
        sleep(pause).await;
    }
    Ok(())
}

fn keep_newest<T>(records: &mut Vec<T>, count: usize) {
    records.drain(..records.len().saturating_sub(count));
}

fn texts(ids: &[impl ToString]) -> Vec<String> {
    ids.iter().map(ToString::to_string).collect()
}
