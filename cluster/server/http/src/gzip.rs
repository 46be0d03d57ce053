//! Compresses responses for clients that accept gzip.
//!
//! Each chunk of a stream is deflated on its own and flushed, as pigz does. A client can therefore decode it at once, and an idle
//! stream keeps no compressor, which takes 300 KiB. The usual middleware keeps one, and runs it on the thread that Raft shares.

use std::io::Write;

use axum::body::{Body, Bytes, HttpBody};
use axum::http::header::{ACCEPT_ENCODING, CONTENT_ENCODING, CONTENT_LENGTH, CONTENT_TYPE, VARY};
use axum::http::{HeaderMap, HeaderValue, StatusCode};
use axum::response::Response;
use flate2::write::DeflateEncoder;
use flate2::{Compression, Crc};
use futures_util::{Stream, TryStreamExt, stream};
use holdfast_api::NDJSON;
use tokio::sync::Semaphore;

/// A smaller response takes a few packets anyway.
const MIN_RESPONSE_BYTES: u64 = 4 << 10;
/// A smaller chunk of a stream is sent as it is, because setting up a compressor would be most of its cost.
const MIN_DEFLATED_BYTES: u16 = 2 << 10;
const LEVEL: Compression = Compression::new(3);

/// Server-sent events are not among these, because proxies hold back compressed ones.
const CONTENT_TYPES: [&str; 6] =
    ["application/json", NDJSON, "text/html", "text/css", "text/javascript", "application/wasm"];

/// A member's header without a name or a time (RFC 1952, section 2.3).
const HEADER: [u8; 10] = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff];

/// One small chunk and one large chunk are compressed at a time, so that a change does not wait behind a thousand first loads.
type Turns = [Semaphore; 2];
static STREAM_TURNS: Turns = [const { Semaphore::const_new(1) }; 2];
/// Responses of known length have their own, so that polled lists and streams do not wait for each other.
static PAGE_TURNS: Turns = [const { Semaphore::const_new(1) }; 2];
const LARGE_CHUNK_BYTES: usize = 32 << 10;

/// Whether a request's `Accept-Encoding` names gzip with a quality above 0.
#[must_use]
pub fn is_accepted(headers: &HeaderMap) -> bool {
    let values = headers.get_all(ACCEPT_ENCODING).iter().filter_map(|value| value.to_str().ok());
    values.flat_map(|value| value.split(',')).any(|coding| {
        let (name, weight) = coding.split_once(';').unwrap_or((coding, "q=1"));
        name.trim().eq_ignore_ascii_case("gzip") && weight.contains(|digit| matches!(digit, '1'..='9'))
    })
}

/// Compresses a successful response, if its type and size make that worthwhile.
pub async fn compress(response: Response) -> Response {
    let length = response.body().size_hint().exact();
    let kind = response.headers().get(CONTENT_TYPE).map_or(&[][..], HeaderValue::as_bytes);
    if response.status() != StatusCode::OK
        || response.headers().contains_key(CONTENT_ENCODING)
        || length.is_some_and(|bytes| bytes < MIN_RESPONSE_BYTES)
        || !CONTENT_TYPES.iter().any(|known| kind.starts_with(known.as_bytes()))
    {
        return response;
    }
    let (mut parts, body) = response.into_parts();
    parts.headers.remove(CONTENT_LENGTH);
    parts.headers.insert(CONTENT_ENCODING, HeaderValue::from_static("gzip"));
    parts.headers.append(VARY, HeaderValue::from_static("Accept-Encoding"));
    if length.is_none() {
        return Response::from_parts(parts, Body::from_stream(member(body, &STREAM_TURNS)));
    }
    // The response budget charges only bodies of known length.
    let body = match member(body, &PAGE_TURNS).try_concat().await {
        Ok(bytes) => Body::from(bytes),
        Err(error) => Body::from_stream(stream::iter([Err::<Bytes, _>(error)])),
    };
    Response::from_parts(parts, body)
}

/// One gzip member, with a chunk for each chunk of `body` and one for the trailer.
fn member(body: Body, turns: &'static Turns) -> impl Stream<Item = Result<Vec<u8>, axum::Error>> {
    stream::try_unfold(
        Some((body.into_data_stream(), Crc::new(), HEADER.to_vec())),
        move |state| async move {
            let Some((mut chunks, mut crc, mut out)) = state else { return Ok(None) };
            let Some(chunk) = chunks.try_next().await? else {
                out.extend(stored_block_header(true, 0));
                out.extend([crc.sum(), crc.amount()].map(u32::to_le_bytes).as_flattened());
                return Ok(Some((out, None)));
            };
            if let Ok(length @ ..MIN_DEFLATED_BYTES) = u16::try_from(chunk.len()) {
                crc.update(&chunk);
                out.extend(stored_block_header(false, length));
                out.extend_from_slice(&chunk);
            } else {
                (out, crc) = deflate(chunk, out, crc, turns).await.map_err(axum::Error::new)?;
            }
            Ok(Some((out, Some((chunks, crc, Vec::new())))))
        },
    )
}

/// RFC 1951, section 3.2.4.
const fn stored_block_header(is_final: bool, length: u16) -> [u8; 5] {
    let [low, high] = length.to_le_bytes();
    [is_final as u8, low, high, !low, !high]
}

/// Appends `chunk` to `out` as blocks that end on a byte boundary and do not end the stream.
async fn deflate(
    chunk: Bytes,
    out: Vec<u8>,
    mut crc: Crc,
    turns: &'static Turns,
) -> std::io::Result<(Vec<u8>, Crc)> {
    let turn = turns[usize::from(chunk.len() >= LARGE_CHUNK_BYTES)].acquire().await;
    let work = move || {
        let _turn = turn;
        crc.update(&chunk);
        let mut encoder = DeflateEncoder::new(out, LEVEL);
        encoder.write_all(&chunk)?;
        Ok((encoder.flush_finish()?, crc))
    };
    holdfast_task::spawn_blocking(work).await?
}

#[cfg(test)]
mod tests {
    use flate2::write::GzDecoder;

    use super::*;

    fn response(kind: &str, body: Body) -> Response {
        Response::builder().header(CONTENT_TYPE, kind).body(body).unwrap()
    }

    #[tokio::test]
    async fn each_chunk_of_a_stream_can_be_decoded_before_the_next_arrives() {
        let mut random = fastrand::Rng::with_seed(1);
        let chunks = [10, 300_000, 0, 2047, 2048, 65_536, 40_000, 1]
            .map(|length| Vec::from_iter((0..length).map(|_| random.u8(..200))));
        let body = Body::from_stream(stream::iter(chunks.clone().map(Ok::<_, axum::Error>)));
        let mut sent = compress(response(NDJSON, body)).await.into_body().into_data_stream();
        let mut decoder = GzDecoder::new(Vec::new());
        for chunk in chunks.into_iter().chain([Vec::new()]) {
            decoder.write_all(&sent.try_next().await.unwrap().unwrap()).unwrap();
            decoder.flush().unwrap();
            assert!(std::mem::take(decoder.get_mut()) == chunk);
        }
        decoder.finish().expect("the checksum matches");
    }

    #[tokio::test]
    async fn only_large_text_is_compressed_and_its_length_stays_known() {
        for (kind, bytes, expected) in
            [("application/json", 5000, true), ("application/json", 500, false), ("image/png", 5000, false)]
        {
            let sent = compress(response(kind, vec![b' '; bytes].into())).await;
            assert_eq!(sent.headers().contains_key(CONTENT_ENCODING), expected);
            assert_eq!(sent.body().size_hint().exact().unwrap() < 500, expected);
        }
    }

    #[tokio::test]
    async fn a_compressed_response_is_not_compressed_again() {
        let once = compress(response(NDJSON, format!("{:?}", Vec::from_iter(0..9999)).into())).await;
        let length = once.body().size_hint().exact();
        assert!(length > Some(MIN_RESPONSE_BYTES));
        assert_eq!(compress(once).await.body().size_hint().exact(), length);
    }

    #[test]
    fn gzip_must_be_named_with_a_positive_quality() {
        for (value, expected) in
            [("br, GZIP", true), ("gzip; q=0.5", true), ("gzip;q=0.0, br", false), ("identity", false)]
        {
            let headers = HeaderMap::from_iter([(ACCEPT_ENCODING, HeaderValue::from_static(value))]);
            assert_eq!(is_accepted(&headers), expected, "{value}");
        }
    }
}
