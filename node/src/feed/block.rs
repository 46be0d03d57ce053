//! Wire formats of the feed, and blocks of records that are encoded once for all subscribers. `hub` builds the
//! blocks, and `reader` sends their bytes.

use std::collections::BTreeMap;
use std::io::Write;
use std::sync::{Arc, OnceLock};

use axum::body::Bytes;
use axum::http::HeaderMap;
use axum::http::header::ACCEPT;
use holdfast_api::{EVENT_STREAM, Epoch, NDJSON, Problem};
use holdfast_model::{MovementKind, Seq, StoreId};

use super::filter::Filter;
use super::record::{self, Record};

/// The reconnection delay that server-sent event clients are told to use, in milliseconds.
const RETRY_MS: u32 = 1000;

/// The encoding in which the change feed is sent to a subscriber.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Format {
    /// Server-sent events (HTML Living Standard, section 9.2).
    Events,
    /// Newline-delimited JSON, with one object per line.
    Lines,
}

impl Format {
    /// Negotiates the format from the `Accept` header: server-sent events, unless JSON lines have a higher quality value.
    /// Returns `None` if neither is acceptable.
    pub fn of(headers: &HeaderMap) -> Option<Self> {
        if !headers.contains_key(ACCEPT) {
            return Some(Self::Events);
        }
        let texts = headers.get_all(ACCEPT).iter().filter_map(|value| value.to_str().ok());
        let (mut events, mut lines) = (AcceptQuality::default(), AcceptQuality::default());
        for range in texts.flat_map(|text| text.split(',')) {
            let (kind, weight) = media_range(range);
            events.consider(&kind, weight, &[EVENT_STREAM]);
            lines.consider(&kind, weight, &[NDJSON, "application/ndjson", "application/jsonl"]);
        }
        match (events.weight, lines.weight) {
            (0, 0) => None,
            (events, lines) if lines > events => Some(Self::Lines),
            _ => Some(Self::Events),
        }
    }

    /// The `Content-Type` header value of a response in this format.
    pub const fn content_type(self) -> &'static str {
        match self {
            Self::Events => EVENT_STREAM,
            Self::Lines => NDJSON,
        }
    }

    /// Encodes the first chunk of a feed stream. It carries the cursor for the sequence number `at`, so that the client can
    /// resume even if no record follows.
    pub fn preamble(self, epoch: &Epoch, at: Seq) -> Bytes {
        let bookmark = self.bookmark(epoch, at);
        match self {
            Self::Events => [format!("retry: {RETRY_MS}\n").as_bytes(), &bookmark].concat().into(),
            Self::Lines => bookmark,
        }
    }

    /// Encodes a bookmark: a message that gives the client the cursor for `at` but carries no record.
    pub fn bookmark(self, epoch: &Epoch, at: Seq) -> Bytes {
        let line = format!("{{\"cursor\":\"{epoch}.{at}\"}}");
        match self {
            Self::Events => format!("id: {epoch}.{at}\nevent: bookmark\ndata: {line}\n\n").into(),
            Self::Lines => format!("{line}\n").into(),
        }
    }

    /// Encodes the error that ends a stream.
    pub fn last(self, problem: &Problem) -> Bytes {
        let json = serde_json::to_string(problem).expect("a problem has plain keys");
        match self {
            Self::Events => format!("event: error\ndata: {json}\n\n").into(),
            Self::Lines => format!("{{\"error\":{json}}}\n").into(),
        }
    }

    fn write(self, epoch: &Epoch, record: &Record, version_10_after: Option<Seq>, out: &mut Vec<u8>) {
        let (seq, kind) = (record::seq(record), record::kind(record));
        match self {
            Self::Events => {
                write!(out, "id: {epoch}.{seq}\nevent: {kind}\ndata: ").expect("memory takes it");
                record::json(record, version_10_after, out);
                out.extend_from_slice(b"\n\n");
            }
            Self::Lines => {
                write!(out, "{{\"cursor\":\"{epoch}.{seq}\",\"record\":").expect("memory takes it");
                record::json(record, version_10_after, out);
                out.extend_from_slice(b"}\n");
            }
        }
    }
}

/// The quality value that an `Accept` header gives one content type. A more specific media range overrides a less specific one
/// (RFC 9110, section 12.5.1).
#[derive(Default)]
struct AcceptQuality {
    weight: u16,
    specificity: u8,
}

impl AcceptQuality {
    fn consider(&mut self, range: &str, weight: u16, names: &[&str]) {
        let specificity = match range {
            "*/*" => 1,
            _ if range
                .strip_suffix("/*")
                .is_some_and(|family| names.iter().any(|name| name.split('/').next() == Some(family))) =>
            {
                2
            }
            _ if names.contains(&range) => 3,
            _ => return,
        };
        if specificity > self.specificity || (specificity == self.specificity && weight > self.weight) {
            *self = Self { weight, specificity };
        }
    }
}

/// Parses a media range into its lowercase type and its quality value in thousandths.
fn media_range(text: &str) -> (String, u16) {
    let mut parts = text.split(';').map(str::trim);
    let kind = parts.next().unwrap_or_default().to_ascii_lowercase();
    let weight = parts.find_map(|part| part.strip_prefix("q=").or_else(|| part.strip_prefix("Q=")));
    let weight = weight.map_or(1000, |text| {
        let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
        let thousandths =
            format!("{fraction:0<3}").get(..3).and_then(|digits| digits.parse().ok()).unwrap_or(0);
        if whole == "1" { 1000 } else { thousandths }
    });
    (kind, weight)
}

/// A non-empty run of the ledger, or one store's part of it. Each format is encoded on first use and cached.
pub struct Block {
    records: Vec<Arc<Record>>,
    /// The last record whose row's sellable quantity is unknown, or `None` if all are.
    version_10_after: Option<Seq>,
    events: OnceLock<Encoded>,
    lines: OnceLock<Encoded>,
}

/// A block's encoded records, and the offset at which each starts.
struct Encoded {
    bytes: Bytes,
    starts: Vec<usize>,
}

impl Block {
    /// Creates a block, or returns `None` if `records` is empty.
    pub fn new(records: Vec<Record>, version_10_after: Option<Seq>) -> Option<Self> {
        (!records.is_empty()).then(|| Self::of(records.into_iter().map(Arc::new).collect(), version_10_after))
    }

    const fn of(records: Vec<Arc<Record>>, version_10_after: Option<Seq>) -> Self {
        Self { records, version_10_after, events: OnceLock::new(), lines: OnceLock::new() }
    }

    /// For each wanted store, the records that concern it.
    pub(super) fn split(
        &self,
        is_wanted: impl Fn(&StoreId) -> bool,
    ) -> impl Iterator<Item = (&StoreId, Arc<Self>)> {
        let mut parts: BTreeMap<&StoreId, Vec<Arc<Record>>> = BTreeMap::new();
        for record in &self.records {
            for store in record.concerned_stores().filter(|store| is_wanted(store)) {
                let part = parts.entry(store).or_default();
                if part.last().is_none_or(|last| last.seq() != record.seq()) {
                    part.push(record.clone());
                }
            }
        }
        parts.into_iter().map(|(store, records)| (store, Arc::new(Self::of(records, self.version_10_after))))
    }

    /// Whether the block has only the kinds of movement that imports and plans write for many stores at once.
    pub(super) fn is_bulk(&self) -> bool {
        use MovementKind::{Counted, Created, Policy};
        let mut kinds = self.records.iter().map(|record| record.movement().map(|movement| movement.kind));
        kinds.all(|kind| matches!(kind, Some(Created | Counted | Policy)))
    }

    /// The block's ledger records, in sequence order.
    pub fn records(&self) -> &[Arc<Record>] {
        &self.records
    }

    /// Whether any record matches `filter`.
    pub fn has_any(&self, filter: &Filter) -> bool {
        filter.is_open() || self.records.iter().any(|record| filter.wants(record))
    }

    /// The sequence number of the first record.
    pub fn first(&self) -> Seq {
        self.records.first().map_or(Seq(0), |record| record.seq())
    }

    /// The sequence number of the last record.
    pub fn last(&self) -> Seq {
        self.records.last().map_or(Seq(0), |record| record.seq())
    }

    /// Returns the records whose sequence number is above `after` and that match `filter`, encoded in `format`.
    pub fn bytes(&self, format: Format, epoch: &Epoch, filter: &Filter, after: Seq) -> Bytes {
        let skip = self.records.partition_point(|record| record.seq() <= after);
        if skip == self.records.len() || !self.has_any(filter) {
            return Bytes::new();
        }
        let encoded = self.encoded(format, epoch);
        if filter.is_open() {
            return encoded.bytes.slice(encoded.starts[skip]..);
        }
        let mut wanted = Vec::new();
        for place in (skip..self.records.len()).filter(|&place| filter.wants(&self.records[place])) {
            if let Some(restricted) = filter.restricted(&self.records[place]) {
                format.write(epoch, &restricted, self.version_10_after, &mut wanted);
                continue;
            }
            let end = encoded.starts.get(place + 1).copied().unwrap_or(encoded.bytes.len());
            wanted.extend_from_slice(&encoded.bytes[encoded.starts[place]..end]);
        }
        wanted.into()
    }

    fn encoded(&self, format: Format, epoch: &Epoch) -> &Encoded {
        let cell = match format {
            Format::Events => &self.events,
            Format::Lines => &self.lines,
        };
        cell.get_or_init(|| {
            let (mut bytes, mut starts) = (Vec::new(), Vec::with_capacity(self.records.len()));
            for record in &self.records {
                starts.push(bytes.len());
                format.write(epoch, record, self.version_10_after, &mut bytes);
            }
            bytes.shrink_to_fit();
            Encoded { bytes: bytes.into(), starts }
        })
    }
}

/// Encodes the records that match `filter` and appends them to `out`. Nothing is cached, because this is used for catch-up reads,
/// which subscribers do not share.
pub fn write_wanted(
    records: &[Record],
    version_10_after: Option<Seq>,
    format: Format,
    epoch: &Epoch,
    filter: &Filter,
    out: &mut Vec<u8>,
) {
    for record in records.iter().filter(|record| filter.wants(record)) {
        format.write(epoch, filter.restricted(record).as_ref().unwrap_or(record), version_10_after, out);
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::{epoch, movement};
    use super::*;

    fn block() -> Block {
        Block::new(vec![movement(5, "S1", "A"), movement(6, "S2", "B"), movement(7, "S1", "B")], Some(Seq(5)))
            .unwrap()
    }

    fn filter(store: &str) -> Filter {
        Filter { stores: vec![store.parse().unwrap()], ..Filter::default() }
    }

    fn text(block: &Block, format: Format, filter: &Filter, after: u64) -> String {
        String::from_utf8(block.bytes(format, &epoch(), filter, Seq(after)).to_vec()).unwrap()
    }

    #[test]
    fn a_line_has_its_cursor_and_its_record() {
        let lines = text(&block(), Format::Lines, &Filter::default(), 0);
        let read: Vec<holdfast_api::FeedLine> =
            lines.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
        let cursors: Vec<String> =
            read.iter().map(|line| line.cursor.as_ref().unwrap().to_string()).collect();
        assert_eq!(cursors, ["0197f1d2.5", "0197f1d2.6", "0197f1d2.7"]);
        assert_eq!(read[1].record.as_ref().unwrap().store_id(), Some("S2"));
        let bookmark: holdfast_api::FeedLine =
            serde_json::from_slice(&Format::Lines.bookmark(&epoch(), Seq(9))).unwrap();
        assert_eq!((bookmark.cursor.unwrap().seq, bookmark.record), (9, None));
    }

    #[test]
    fn only_movements_after_the_raise_to_version_10_have_sellable() {
        let whole = block();
        let (_, of_store) = whole.split(|store| store.as_str() == "S1").next().unwrap();
        for (block, expected) in [(&whole, &[false, true, true][..]), (&*of_store, &[false, true])] {
            let lines = text(block, Format::Lines, &Filter::default(), 0);
            assert_eq!(Vec::from_iter(lines.lines().map(|line| line.contains(r#""sellable":1"#))), expected);
        }
    }

    #[test]
    fn an_event_has_an_id_a_kind_and_one_line_of_data() {
        let events = text(&block(), Format::Events, &filter("S2"), 0);
        let lines: Vec<&str> = events.split('\n').collect();
        assert_eq!(lines[..2], ["id: 0197f1d2.6", "event: SOLD"]);
        assert!(lines[2].starts_with("data: {\"seq\":6,"), "{events}");
        assert_eq!(lines[3..], ["", ""]);
    }

    #[test]
    fn a_subscriber_gets_only_matching_records_after_its_cursor() {
        let block = block();
        let all = text(&block, Format::Lines, &Filter::default(), 0);
        let lines: Vec<&str> = all.split_inclusive('\n').collect();
        for (filter, after, wanted) in [
            (Filter::default(), 4, vec![0, 1, 2]),
            (Filter::default(), 5, vec![1, 2]),
            (Filter::default(), 7, vec![]),
            (Filter::default(), u64::MAX - 1, vec![]),
            (filter("S1"), 4, vec![0, 2]),
            (filter("S1"), 5, vec![2]),
            (filter("S3"), 0, vec![]),
        ] {
            let expected: String = wanted.iter().map(|&place: &usize| lines[place]).collect();
            assert_eq!(text(&block, Format::Lines, &filter, after), expected, "{filter:?} after {after}");
        }
    }

    #[test]
    fn the_format_is_negotiated_from_the_accept_header() {
        for (accept, format) in [
            (None, Some(Format::Events)),
            (Some("*/*"), Some(Format::Events)),
            (Some("text/event-stream"), Some(Format::Events)),
            (Some("Application/X-NDJSON"), Some(Format::Lines)),
            (Some("application/ndjson;q=0.5, text/*;q=0.4"), Some(Format::Lines)),
            (Some("application/x-ndjson;q=0.2, */*;q=0.9"), Some(Format::Events)),
            (Some("application/x-ndjson, text/event-stream;q=0"), Some(Format::Lines)),
            (Some("*/*, text/event-stream;q=0"), Some(Format::Lines)),
            (Some("text/html"), None),
            (Some("text/event-stream;q=0"), None),
            (Some(""), None),
        ] {
            let mut headers = HeaderMap::new();
            if let Some(accept) = accept {
                headers.insert(ACCEPT, accept.parse().unwrap());
            }
            assert_eq!(Format::of(&headers), format, "{accept:?}");
        }
    }
}
