//! Streams a store's movements as server-sent events (HTML standard, section 9.2). A stream resumes after a cursor or starts
//! with a reset, which sends all balances.

use std::collections::VecDeque;
use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Extension, Path, Query, State};
use axum::http::{HeaderMap, Uri};
use axum::response::IntoResponse;
use axum::response::sse::{Event, Sse};
use futures_util::stream;
use holdfast_api::{Cursor, ErrorCode, Identity, Problem, parse_signals, signal_names};
use holdfast_http::query::{Params, id};
use holdfast_http::response::{HandlerResult, malformed};
use holdfast_sdk::model::{ItemId, StoreId};
use serde::Serialize;
use serde_json::json;
use tokio::sync::{OwnedSemaphorePermit, watch};
use tokio::time::{Instant, sleep_until};

use super::feed_access;
use crate::app::App;
use crate::body::ResetBody;
use crate::view::{Entries, Generation, Mark, ResetReason, ViewError};

/// How long a stream may be idle before a keep-alive comment is sent, so that both sides notice a dead connection.
const KEEP_ALIVE: Duration = Duration::from_secs(5);
/// The delay that the server-sent events client is told to wait before it reconnects.
const RECONNECT: Duration = Duration::from_secs(1);
/// The maximum number of movements per read of the view.
const CHUNK: usize = 200;
/// The approximate byte limit per read, which bounds the memory that a stalled client uses.
const CHUNK_BYTES: usize = 64 << 10;
/// The number of stock rows per event during a reset, which sends a full copy of a store's rows.
const RESET_ROWS: usize = 500;
/// Tells reverse proxies not to buffer the stream. By default, nginx holds events back until its buffer is full.
const UNBUFFERED: (&str, &str) = ("x-accel-buffering", "no");

pub async fn feed(
    State(app): State<App>,
    Path(store): Path<String>,
    caller: Option<Extension<Identity>>,
    headers: HeaderMap,
    uri: Uri,
) -> HandlerResult {
    let reader = Reader::new(app, &store, &headers, &uri)?;
    let refusal = feed_access::refusal(reader.app.client.clone(), caller.map(|it| it.0), headers, uri);
    let events = stream::unfold((reader, Box::pin(refusal)), |(mut reader, mut refusal)| async move {
        let is_open = !matches!(reader.place, StreamPosition::Over);
        let event = tokio::select! {
            problem = &mut refusal, if is_open => reader.end(&problem),
            event = reader.next() => event,
        };
        Some((Ok::<_, Infallible>(event?), (reader, refusal)))
    });
    Ok(([UNBUFFERED], Sse::new(events)).into_response())
}

/// The state of one client's stream.
struct Reader {
    app: App,
    store: StoreId,
    /// If not empty, only movements with one of these signals are sent.
    signals: Vec<String>,
    place: StreamPosition,
    /// Whether movements were skipped since the last event with an id.
    has_skipped: bool,
    ready: VecDeque<Event>,
    news: watch::Receiver<u64>,
    views: watch::Receiver<u64>,
    /// When the stream last yielded an event. It is polled again as soon as the connection can take more data, so a long gap
    /// means that the client is not reading.
    given_at: Option<Instant>,
    _permit: OwnedSemaphorePermit,
}

enum StreamPosition {
    /// All movements up to this cursor have been queued for the client or skipped.
    At(Cursor),
    /// The client is receiving the balances of all rows.
    Reset(Reset),
    /// The final error event has been sent.
    Over,
}

/// The progress of a reset, which sends a full copy of the store's rows to the client in parts.
struct Reset {
    reason: ResetReason,
    /// The local view's generation number and feed position when sending the full copy of the rows began. `None` before the first
    /// part.
    start: Option<(u64, Mark)>,
    part: u32,
    after: Option<ItemId>,
}

impl Reset {
    const fn start(reason: ResetReason) -> StreamPosition {
        StreamPosition::Reset(Self { reason, start: None, part: 1, after: None })
    }
}

impl Reader {
    fn new(app: App, store: &str, headers: &HeaderMap, uri: &Uri) -> Result<Self, Problem> {
        let store: StoreId = id(store)?;
        let params = Params::of(uri, &["after", "signal", holdfast_api::ticket::PARAMETER])?;
        let signals = signal_filter(uri)?;
        let resumed = match headers.get("last-event-id") {
            None => None,
            Some(value) => {
                Some(value.to_str().map_err(|_| malformed("Last-Event-ID is not a valid cursor"))?)
            }
        };
        let cursor = match resumed.filter(|text| !text.is_empty()) {
            Some(text) => Some(id(text)?),
            None => params.id("after")?,
        };
        let place = cursor.map_or(Reset::start(ResetReason::Start), StreamPosition::At);
        let full = |_| Problem::new(ErrorCode::Overloaded, "too many open streams: retry later");
        let permit = app.streams.clone().try_acquire_owned().map_err(full)?;
        let (news, views) = (app.wakers.listen(&store), app.views.changes());
        let ready = VecDeque::from([Event::default().retry(RECONNECT).comment("holdfast")]);
        Ok(Self {
            app,
            store,
            signals,
            place,
            has_skipped: false,
            ready,
            news,
            views,
            given_at: None,
            _permit: permit,
        })
    }

    /// Returns the next event, or `None` when the stream has ended.
    async fn next(&mut self) -> Option<Event> {
        let limit = self.app.config.stall;
        let took_nothing = self.given_at.is_some_and(|given| given.elapsed() > limit);
        let next = if took_nothing && !matches!(self.place, StreamPosition::Over) {
            let limit_ms = u64::try_from(limit.as_millis()).unwrap_or(u64::MAX);
            tracing::info!(limit_ms, "ending the stream of a slow consumer");
            let detail = format!("the client read nothing for {limit_ms} ms: resume from the last id");
            self.end(&Problem::new(ErrorCode::SlowReader, detail).with("limitMs", limit_ms))
        } else {
            self.wait().await
        };
        self.given_at = Some(Instant::now());
        next
    }

    /// Ends the stream with an error event. The event has no id, so the client resumes from its previous cursor.
    fn end(&mut self, problem: &Problem) -> Option<Event> {
        self.place = StreamPosition::Over;
        self.ready.clear();
        event("error", None, problem).ok()
    }

    /// Waits for the next event, or returns a keep-alive after `KEEP_ALIVE`.
    async fn wait(&mut self) -> Option<Event> {
        let mut stop = self.app.stop.clone();
        let keep_alive_at = Instant::now() + KEEP_ALIVE;
        loop {
            if let Some(event) = self.ready.pop_front() {
                return Some(event);
            }
            if matches!(self.place, StreamPosition::Over) {
                return None;
            }
            if *stop.borrow() {
                return self
                    .end(&Problem::new(ErrorCode::Stopped, "this service is stopping; connect again"));
            }
            self.news.borrow_and_update();
            self.views.borrow_and_update();
            let has_advanced = self.app.views.current().is_some_and(|view| {
                self.read(&view).inspect_err(|error| self.app.views.report(&view, error)).unwrap_or(false)
            });
            if self.ready.is_empty() {
                tokio::select! {
                    // More movements may follow those that were skipped.
                    () = tokio::task::yield_now(), if has_advanced => {}
                    _ = self.news.changed() => {}
                    _ = self.views.changed() => {}
                    _ = stop.wait_for(|stop| *stop) => {}
                    () = sleep_until(keep_alive_at) => return Some(self.keep_alive()),
                }
            }
        }
    }

    /// A comment, or a bookmark if movements were skipped. Without it, a client that rarely gets a match would resume from a
    /// cursor that is no longer retained.
    fn keep_alive(&mut self) -> Event {
        match (&self.place, std::mem::take(&mut self.has_skipped)) {
            (StreamPosition::At(at), true) => {
                Event::default().event("bookmark").id(at.to_string()).data(json!({"cursor": at}).to_string())
            }
            _ => Event::default().comment(""),
        }
    }

    /// Queues the next events from the view. Returns false if the stream has caught up.
    fn read(&mut self, view: &Arc<Generation>) -> Result<bool, ViewError> {
        let epoch = view.mark().epoch;
        match &mut self.place {
            StreamPosition::Over => return Ok(false),
            StreamPosition::At(at) if at.epoch.as_ref().is_some_and(|of| *of != epoch) => {
                self.place = Reset::start(ResetReason::OtherEpoch);
            }
            StreamPosition::At(at) => match view.entries(&self.store, at.seq, CHUNK, CHUNK_BYTES)? {
                Entries::Missed => self.place = Reset::start(ResetReason::Behind),
                Entries::Next(entries) if entries.is_empty() => return Ok(false),
                Entries::Next(entries) => {
                    for entry in entries {
                        self.has_skipped = !entry.matches(&self.signals)?;
                        *at = Cursor::new(epoch.clone(), entry.seq);
                        if !self.has_skipped {
                            let event = Event::default().event("movement").id(at.to_string());
                            self.ready.push_back(event.data(entry.json));
                        }
                    }
                }
            },
            StreamPosition::Reset(_) => self.read_reset(view)?,
        }
        Ok(true)
    }

    fn read_reset(&mut self, view: &Arc<Generation>) -> Result<(), ViewError> {
        let StreamPosition::Reset(reset) = &mut self.place else { return Ok(()) };
        let start = match reset.start.take() {
            Some((number, mark)) if number == view.number => mark,
            _ => {
                (reset.part, reset.after) = (1, None);
                view.mark()
            }
        };
        let page = view.rows(&self.store, reset.after.as_ref(), RESET_ROWS)?;
        let body = ResetBody::new(
            &self.store,
            &start.epoch,
            start.seq,
            reset.reason,
            reset.part,
            &page,
            &self.app.off_sale.lists(),
        );
        let at = Cursor::new(start.epoch.clone(), start.seq);
        // A reader that did not get the last part has nothing to resume from.
        let id = page.next.is_none().then(|| at.to_string());
        self.ready.push_back(event("reset", id, &body)?);
        match page.next {
            None => self.place = StreamPosition::At(at),
            Some(next) => {
                reset.after =
                    Some(next.parse().map_err(|_| ViewError::Damaged("an item's name".to_owned()))?);
                reset.part += 1;
                reset.start = Some((view.number, start));
            }
        }
        Ok(())
    }
}

/// Reads the `signal` parameter, which may be repeated and may list several signals.
fn signal_filter(uri: &Uri) -> Result<Vec<String>, Problem> {
    let Query(pairs) = Query::<Vec<(String, String)>>::try_from_uri(uri)
        .map_err(|error| malformed(format!("the query cannot be read: {error}")))?;
    let names = pairs.iter().filter(|(name, _)| name == "signal").flat_map(|(_, list)| list.split(','));
    parse_signals(names).map(signal_names).map_err(malformed)
}

fn event<T: Serialize>(name: &str, id: Option<String>, body: &T) -> Result<Event, ViewError> {
    let text = serde_json::to_string(body).map_err(|error| ViewError::Damaged(error.to_string()))?;
    let event = Event::default().event(name).data(text);
    Ok(match id {
        Some(id) => event.id(id),
        None => event,
    })
}
