//! `POST /batch`: many commands in one request and one log entry.

use axum::extract::{Request, State};
use axum::response::Response;
use holdfast_api::routes::BatchRoute;
use holdfast_api::{
    AnswerBody, BatchBody, BatchCommand, BatchOutcome, BatchResult, ErrorCode, MAX_BATCH_COMMANDS,
    OCTET_STREAM, Problem, WireBatch, check_post_url_in,
};
use holdfast_http::response::{HandlerResult, json, malformed, with_body};
use holdfast_http::{BODIES_BYTES, Routes, endpoint};
use holdfast_model::{Effect, codec};
use holdfast_replica::Submitted;

use super::calls::calls;
use crate::auth::Principal;
use crate::http::App;
use crate::http::idempotency::{KeyText, Submission};
use crate::http::reply::of_refusal;
use crate::http::write_path::{BufferedRequest, execute_all, is_octets};

/// The largest body of a batch in JSON, in bytes.
const MAX_BATCH_BYTES: usize = 64 << 20;

/// The largest body of a batch in the compact encoding, in bytes: 1.6 KiB per command of a full batch. It is lower than the JSON
/// limit because decoding can expand the data twentyfold.
const MAX_COMPACT_BYTES: usize = 16 << 20;

/// The maximum size of a compact batch's prefix: one format byte, then the command count as a variable-length `u64`.
const MAX_LENGTH_PREFIX_BYTES: usize = 1 + 9;

/// The longest idempotency key of a whole batch, in bytes. It leaves space for the position that forms each command's key.
const MAX_BATCH_KEY_BYTES: usize = 240;

/// The routes for batches of commands and for combined requests, which embed many HTTP write requests in one.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        BatchRoute::Commands => endpoint(batch),
        BatchRoute::Calls => endpoint(calls),
    })
}

async fn batch(State(app): State<App>, request: Request) -> HandlerResult {
    let max_bytes = if is_octets(request.headers()) { MAX_COMPACT_BYTES } else { MAX_BATCH_BYTES };
    let buffered = BufferedRequest::read(&app, request, max_bytes).await?;
    let is_octets = is_octets(&buffered.parts.headers);
    let submission = read_commands(&buffered, is_octets)?;
    let requests = &submission.requests;
    if requests.is_empty() {
        buffered.validate_routing_headers(&app)?;
        let submitted = Submitted { replies: Vec::new(), applied_seq: app.replica().applied_seq() };
        return Ok(answer(&app, is_octets, &[], &submitted));
    }
    // A small body can need much more memory while it is queued and applied, so that is charged to the budget too.
    let bytes = app.replica().read(|inventory| inventory.memory_bytes(requests));
    if bytes > BODIES_BYTES {
        let detail = format!("the batch needs more than {BODIES_BYTES} bytes of memory: send fewer commands");
        return Err(Problem::new(ErrorCode::TooLarge, detail).into());
    }
    let Some(_held) = app.bodies().take_for_batch(requests, bytes) else {
        return Err(Problem::new(
            ErrorCode::Overloaded,
            "other requests are using the memory budget; retry later",
        )
        .into());
    };
    let created: Vec<bool> =
        requests.iter().map(|request| request.command.properties().effect == Effect::Creates).collect();
    Ok(execute_all(&app, &buffered, submission, |submitted| answer(&app, is_octets, &created, &submitted))
        .await)
}

fn read_commands(buffered: &BufferedRequest, is_octets: bool) -> Result<Submission, Problem> {
    let commands = if is_octets { decode_compact(&buffered.body)? } else { decode_json(buffered)? };
    if let Some(place) = commands.iter().position(|one| !one.command.properties().batchable) {
        return Err(malformed(format!("command {place} does not belong in a batch")));
    }
    let key_of_batch = KeyText::of_header(&buffered.parts, MAX_BATCH_KEY_BYTES)?;
    let caller = Principal::of(&buffered.parts);
    let mut submission = Submission::with_capacity(commands.len());
    for (place, BatchCommand { command, idempotency_key }) in commands.into_iter().enumerate() {
        // A command without its own idempotency key gets one derived from the batch's key and its position.
        let key = match idempotency_key {
            Some(own) => Some(KeyText::literal(own)?),
            None => key_of_batch.as_ref().map(|key| key.at(place)),
        };
        submission.push(command, "batch", key, caller);
    }
    Ok(submission)
}

fn decode_json(buffered: &BufferedRequest) -> Result<Vec<BatchCommand>, Problem> {
    match buffered.json_with::<BatchBody>(|body, _| BatchBody::error_code(body)) {
        Ok(body) => Ok(body.commands),
        Err(problem) if problem.code == ErrorCode::TooLarge => Err(too_many_commands()),
        Err(problem) => Err(problem),
    }
}

fn decode_compact(body: &[u8]) -> Result<Vec<BatchCommand>, Problem> {
    let codec::AtMost(commands): WireBatch = codec::decode_fast(body).map_err(|error| {
        if declared_commands(body).is_some_and(|count| count > MAX_BATCH_COMMANDS) {
            too_many_commands()
        } else {
            malformed(format!("the body cannot be read: {error}"))
        }
    })?;
    for (place, one) in commands.iter().enumerate() {
        check_post_url_in(&one.command).map_err(|error| malformed(format!("command {place}: {error}")))?;
        if let Some(id) = one.command.unnormalized_id() {
            return Err(malformed(format!(
                "command {place}: the id {id:?} must be normalized to Unicode NFC"
            )));
        }
    }
    Ok(commands)
}

/// Reads the command count from the start of a compact batch. The count has a variable length, so each prefix of the body is
/// tried; exactly one decodes as a number.
fn declared_commands(body: &[u8]) -> Option<usize> {
    (1..=MAX_LENGTH_PREFIX_BYTES).find_map(|end| codec::decode::<usize>(body.get(..end)?).ok())
}

fn too_many_commands() -> Problem {
    Problem::new(ErrorCode::TooLarge, format!("a batch may have at most {MAX_BATCH_COMMANDS} commands"))
}

fn answer(app: &App, is_octets: bool, created: &[bool], submitted: &Submitted) -> Response {
    if is_octets {
        return with_body(200, OCTET_STREAM, codec::encode_fast(&submitted.replies));
    }
    let outcomes = submitted.replies.iter().zip(created).map(|(reply, &created)| {
        let mut outcome = BatchOutcome::of(reply, created);
        if let Err(refusal) = &reply.result {
            outcome.body = AnswerBody::Problem(of_refusal(app, refusal));
        }
        outcome
    });
    json(200, &BatchResult { outcomes: outcomes.collect() })
}

#[cfg(test)]
mod tests {
    use holdfast_model::Command;

    use super::*;

    fn compact(count: usize) -> Vec<u8> {
        let command = BatchCommand { command: Command::Tick, idempotency_key: None };
        codec::encode_fast(&vec![command; count])
    }

    #[test]
    fn a_compact_batch_must_have_normalized_ids() {
        for (store, expected) in [("K\u{f6}ln", None), ("Ko\u{308}ln", Some(400))] {
            let store = codec::decode(&codec::encode(store)).unwrap();
            let command = Command::CreateSku { store, item: "A".parse().unwrap(), opening: 1 };
            let body = codec::encode_fast(&vec![BatchCommand { command, idempotency_key: None }]);
            assert_eq!(decode_compact(&body).err().map(|problem| problem.status), expected);
        }
    }

    #[test]
    fn a_compact_batch_is_413_only_if_it_declares_too_many_commands() {
        let status = |body: &[u8]| decode_compact(body).err().map(|problem| problem.status);
        let full = compact(MAX_BATCH_COMMANDS);
        assert_eq!(status(&full), None);
        assert_eq!(status(&compact(MAX_BATCH_COMMANDS + 1)), Some(413));
        assert_eq!(status(&codec::encode(&usize::MAX)), Some(413));
        assert_eq!(status(&full[..full.len() - 1]), Some(400));
        assert_eq!(status(codec::TOO_MANY.as_bytes()), Some(400));
        assert_eq!(status(&[]), Some(400));
    }
}
