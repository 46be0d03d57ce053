//! The response to a binary batch with `explain=true`, from which a client builds the result that each command's own route gives.
//!
//! A binary reply cannot carry the cause of a refusal, such as a stop-sale. So the replies follow a list with the problems of those
//! refusals, in JSON and by position. The first four bytes are that list's length, in little-endian order.

use holdfast_model::{Explanations, Outcome, Reply, codec, decode_replies, encode_replies};

use crate::{MAX_BATCH_COMMANDS, Problem};

/// Encodes `replies` with the problems of those that have an explanation.
#[must_use]
pub fn encode_explained(replies: &[Reply], explanations: &Explanations) -> Vec<u8> {
    let problems = explanations.iter().filter_map(|(position, explanation)| {
        let (refusal, explanation) = (replies.get(*position)?.result.as_ref().err()?, Some(explanation));
        let problem = Problem::explained(refusal, explanation).with_advice(explanation);
        Some((*position, serde_json::to_string(&problem).ok()?))
    });
    let problems = codec::encode(&Vec::from_iter(problems));
    let length = u32::try_from(problems.len()).unwrap_or(u32::MAX);
    [&length.to_le_bytes()[..], &problems, &encode_replies(replies)].concat()
}

/// Decodes the result of each command.
///
/// # Errors
/// If `body` is not from [`encode_explained`].
pub fn decode_explained(body: &[u8]) -> Result<Vec<Result<Outcome, Box<Problem>>>, String> {
    let parts = body
        .split_first_chunk()
        .and_then(|(length, rest)| rest.split_at_checked(usize::try_from(u32::from_le_bytes(*length)).ok()?));
    let (problems, replies) = parts.ok_or("the response is truncated")?;
    let problems: Vec<(usize, String)> = codec::decode(problems).map_err(|error| error.to_string())?;
    let replies = decode_replies::<MAX_BATCH_COMMANDS>(replies).map_err(|error| error.to_string())?;
    let result = |reply: Reply| reply.result.map_err(|refusal| Box::new(Problem::from(&refusal)));
    let mut results = Vec::from_iter(replies.into_iter().map(result));
    for (position, problem) in problems {
        let problem = serde_json::from_str(&problem).map_err(|error| error.to_string())?;
        *results.get_mut(position).ok_or("a problem has no reply")? = Err(problem);
    }
    Ok(results)
}
