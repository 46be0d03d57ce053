//! `POST /batch`: many commands in one request. Each succeeds or fails independently, unless the batch is atomic.

use axum::extract::{Request, State};
use axum::http::request::Parts;
use axum::response::Response;
use holdfast_api::routes::BatchRoute;
use holdfast_api::{
    BatchBody, BatchCommand, BatchOutcome, BatchRequest, ErrorCode, MAX_BATCH_COMMANDS, OCTET_STREAM,
    Problem, WireBatch, aborted_batch, check_post_url_in, encode_explained,
};
use holdfast_http::query::Params;
use holdfast_http::response::{HandlerResult, json, malformed, problem, with_body};
use holdfast_http::{BODIES_BYTES, Routes, endpoint};
use holdfast_model::{Command, Effect, Outcome, Refusal, Reply, Seq, VERSION_10, codec, encode_replies};
use holdfast_replica::Submitted;
use serde::{Serialize, Serializer};

use super::calls::calls;
use crate::auth::Principal;
use crate::blocking::blocking;
use crate::http::App;
use crate::http::read_path::parse_query;
use crate::http::write::idempotency::{KeyText, Submission};
use crate::http::write::{BackgroundTurn, BufferedRequest, execute_async, is_octets};

/// The largest body of a batch in JSON, in bytes.
const MAX_BATCH_BYTES: usize = 64 << 20;

/// The largest body of a batch in the compact encoding, in bytes: 1.6 KiB per command of a full batch. It is lower than the JSON
/// limit because decoding can expand the data twentyfold.
const MAX_COMPACT_BYTES: usize = 16 << 20;

/// The response to a batch that needs more memory than this is encoded on another thread, so that it does not delay heartbeats.
const MAX_INLINE_BYTES: usize = 16 << 20;

/// The same limit for a response in JSON, which takes much longer to encode.
const MAX_INLINE_JSON_BYTES: usize = 1 << 20;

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

/// How a batch and its replies are encoded.
#[derive(Clone, Copy)]
enum Encoding {
    Json,
    Binary,
    /// Binary, with the causes of refusals.
    Explained,
}

impl Encoding {
    /// Refuses a binary batch, before it takes effect, if its client would misread the replies.
    fn of(parts: &Parts, params: &Params) -> Result<Self, Problem> {
        let (details, version) = (params.boolean("details")?, params.number("modelVersion")?);
        let is_explained = params.boolean("explain")?;
        if !is_octets(&parts.headers) {
            Ok(Self::Json)
        } else if details && version >= Some(VERSION_10.into()) {
            Ok(if is_explained { Self::Explained } else { Self::Binary })
        } else {
            Err(malformed(format!(
                "a binary batch needs details=true and a modelVersion of at least {VERSION_10}: upgrade this client to release 0.6 \
                 or later, or send the batch as JSON"
            )))
        }
    }
}

async fn batch(State(app): State<App>, request: Request) -> HandlerResult {
    let max_bytes = if is_octets(request.headers()) { MAX_COMPACT_BYTES } else { MAX_BATCH_BYTES };
    let buffered = BufferedRequest::read(&app, request, max_bytes).await?;
    let params = parse_query(&buffered.parts.uri, &["details", "modelVersion", "explain", "background"])?;
    let encoding = Encoding::of(&buffered.parts, &params)?;
    let is_background = params.boolean("background")? && app.replica().leads();
    let mut turn = if is_background { Some(BackgroundTurn::take(&app).await?) } else { None };
    let (commands, is_atomic) = match encoding {
        Encoding::Json => decode_json(&buffered)?,
        Encoding::Binary | Encoding::Explained => without_marker(decode_compact(&buffered.body)?)?,
    };
    if let Some(turn) = &mut turn {
        turn.commands = commands.len();
    }
    check_batchable(&commands, is_atomic)?;
    let created: Vec<bool> =
        commands.iter().map(|one| one.command.properties().effect == Effect::Creates).collect();
    let is_empty = created.is_empty();
    let respond = move |submitted: &Submitted| answer(encoding, is_atomic, &created, submitted);
    let submission = submission_of(commands, is_atomic, &buffered.parts)?;
    if is_empty {
        buffered.validate_routing_headers(&app)?;
        let of_marker = Reply { result: Ok(Outcome::Ticked), seq: Seq(0), replayed: false };
        return Ok(respond(&Submitted::new(Vec::from_iter(is_atomic.then_some(of_marker)), Seq(0))));
    }
    // A small body can need much more memory while it is queued and applied, so that is charged to the budget too.
    let requests = &submission.requests;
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
    let max_inline_bytes =
        if matches!(encoding, Encoding::Json) { MAX_INLINE_JSON_BYTES } else { MAX_INLINE_BYTES };
    let response = execute_async(&app, &buffered, submission, |submitted| async move {
        let encode = move || respond(&submitted);
        if bytes <= max_inline_bytes {
            encode()
        } else {
            blocking(encode).await.unwrap_or_else(|it| problem(&it))
        }
    });
    Ok(response.await)
}

/// Removes the marker from the start of a binary batch, and returns whether there was one.
fn without_marker(mut commands: Vec<BatchCommand>) -> Result<(Vec<BatchCommand>, bool), Problem> {
    let Some(&BatchCommand { command: Command::Atomic { commands: declared }, .. }) = commands.first() else {
        return Ok((commands, false));
    };
    commands.remove(0);
    if declared as usize != commands.len() {
        return Err(malformed(format!(
            "the atomic marker declares {declared} commands, but {} follow it",
            commands.len()
        )));
    }
    Ok((commands, true))
}

/// Rejects the commands that the batch may not contain. That includes any further marker, which would otherwise group the commands
/// of other callers in the same log entry.
fn check_batchable(commands: &[BatchCommand], is_atomic: bool) -> Result<(), Problem> {
    for (place, BatchCommand { command, .. }) in commands.iter().enumerate() {
        if !command.properties().batchable {
            return Err(malformed(format!("command {place} does not belong in a batch")));
        }
        if is_atomic && !command.can_be_atomic() {
            return Err(malformed(format!(
                "command {place} does not belong in an atomic batch, which takes only reversals and commands on rows, holds, orders and transfers"
            )));
        }
    }
    Ok(())
}

/// Attaches the idempotency keys, and puts the marker before the commands of an atomic batch.
fn submission_of(commands: Vec<BatchCommand>, is_atomic: bool, parts: &Parts) -> Result<Submission, Problem> {
    let key_of_batch = KeyText::of_header(parts, MAX_BATCH_KEY_BYTES)?;
    let caller = Principal::of(parts);
    let mut submission = Submission::with_capacity(commands.len() + usize::from(is_atomic));
    if is_atomic {
        let commands = u32::try_from(commands.len()).map_err(|_| too_many_commands())?;
        submission.push(
            Command::Atomic { commands },
            "batch",
            key_of_batch.as_ref().map(|key| key.at("atomic")),
            caller,
        );
    }
    let mut own_keys = Vec::new();
    for (place, BatchCommand { command, idempotency_key }) in commands.into_iter().enumerate() {
        // A command without its own idempotency key gets one derived from the batch's key and its position. The marker has no
        // position, so a retry is recognized whether or not it is atomic.
        let key = match idempotency_key {
            Some(own) => {
                own_keys.push(submission.requests.len());
                Some(KeyText::literal(own)?)
            }
            None => key_of_batch.as_ref().map(|key| key.at(place)),
        };
        submission.push(command, "batch", key, caller);
    }
    if is_atomic && key_of_batch.is_some() {
        submission.seal_marker(&own_keys);
    }
    Ok(submission)
}

/// Returns the commands of a JSON batch, and whether it is atomic.
fn decode_json(buffered: &BufferedRequest) -> Result<(Vec<BatchCommand>, bool), Problem> {
    match buffered.json_with::<BatchRequest>(|body, _| BatchBody::error_code(body)) {
        Ok(body) => Ok((body.commands, body.atomic)),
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

/// Builds the response. The replies to an atomic batch start with that to its marker, which `created` does not cover.
fn answer(encoding: Encoding, is_atomic: bool, created: &[bool], submitted: &Submitted) -> Response {
    match encoding {
        Encoding::Binary => return with_body(200, OCTET_STREAM, encode_replies(&submitted.replies)),
        Encoding::Explained => {
            return with_body(
                200,
                OCTET_STREAM,
                encode_explained(&submitted.replies, &submitted.explanations),
            );
        }
        Encoding::Json => {}
    }
    let (marker, replies) = submitted.replies.split_at(usize::from(is_atomic));
    let explain = |place: usize, refusal: &Refusal| {
        Problem::explained(refusal, submitted.explanation(marker.len() + place))
    };
    match marker.first().map(|marker| &marker.result) {
        None | Some(Ok(_)) => {
            let outcomes = replies.iter().zip(created).enumerate().map(|(place, (reply, &created))| {
                BatchOutcome::explained(reply, created, |refusal| explain(place, refusal))
            });
            json(200, &LazyResult { outcomes })
        }
        Some(Err(Refusal::KeyReused)) => problem(&Problem::from(&Refusal::KeyReused)),
        Some(Err(_)) => {
            let failures = replies.iter().enumerate().filter_map(|(place, reply)| match &reply.result {
                Ok(_) | Err(Refusal::BatchAborted) => None,
                Err(refusal) => Some((place, explain(place, refusal))),
            });
            problem(&aborted_batch(failures))
        }
    }
}

/// A [`holdfast_api::BatchResult`] that has only one outcome in memory at a time.
#[derive(Serialize)]
struct LazyResult<I: Iterator<Item: Serialize> + Clone> {
    #[serde(serialize_with = "serialize_each")]
    outcomes: I,
}

fn serialize_each<S: Serializer>(
    outcomes: &(impl Iterator<Item: Serialize> + Clone),
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.collect_seq(outcomes.clone())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn compact(count: usize) -> Vec<u8> {
        let command = BatchCommand { command: Command::Tick, idempotency_key: None };
        codec::encode_fast(&vec![command; count])
    }

    fn keyless(commands: &[Command]) -> Vec<BatchCommand> {
        commands
            .iter()
            .map(|command| BatchCommand { command: command.clone(), idempotency_key: None })
            .collect()
    }

    fn create() -> Command {
        Command::CreateSku { store: "S1".parse().unwrap(), item: "A".parse().unwrap(), opening: 1 }
    }

    #[test]
    fn a_marker_must_come_first_and_cover_all_other_commands() {
        let is_atomic = |commands: &[Command]| {
            let (commands, is_atomic) = without_marker(keyless(commands)).ok()?;
            check_batchable(&commands, is_atomic).ok().map(|()| is_atomic)
        };
        let marker = |commands| Command::Atomic { commands };
        let delete_group = Command::DeleteGroup { group: "north".parse().unwrap() };
        assert_eq!(is_atomic(&[create(), delete_group.clone()]), Some(false));
        assert_eq!(is_atomic(&[marker(2), create(), create()]), Some(true));
        assert_eq!(is_atomic(&[marker(0)]), Some(true));
        for invalid in [
            vec![marker(1), create(), create()],
            vec![marker(2), create()],
            vec![create(), marker(1), create()],
            vec![marker(2), marker(1), create()],
            vec![marker(1), delete_group],
        ] {
            assert_eq!(is_atomic(&invalid), None, "{invalid:?}");
        }
    }

    #[test]
    fn the_marker_has_its_own_key_and_does_not_shift_the_derived_keys() {
        let request = Request::builder().header("idempotency-key", "k").body(()).unwrap();
        let (parts, ()) = request.into_parts();
        let [plain, atomic] = [false, true].map(|is_atomic| {
            submission_of(keyless(&[create(), create()]), is_atomic, &parts).unwrap().requests
        });
        let marker = atomic[0].key.unwrap();
        assert_eq!(atomic[0].command, Command::Atomic { commands: 2 });
        assert!(plain.iter().all(|request| request.key.unwrap().id != marker.id));
        let longer = submission_of(keyless(&[create(), create(), create()]), true, &parts).unwrap().requests
            [0]
        .key
        .unwrap();
        assert!(longer.id == marker.id && longer.fingerprint != marker.fingerprint);
        assert!(plain.iter().all(|request| request.key.is_some()));
        assert_eq!(atomic[1..], plain);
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
