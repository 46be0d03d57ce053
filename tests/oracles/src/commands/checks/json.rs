//! Checks that the feed's consumers and the SDKs can read back the JSON of every record and response.

use holdfast_api::{self as api, BatchOutcome, ResponseBody};
use holdfast_model::{Applied, Outcome};
use serde::Serialize;
use serde::de::DeserializeOwned;

use super::{Failure, ensure};

pub fn check(applied: &Applied) -> Result<(), Failure> {
    applied.records.iter().try_for_each(|record| read_back(&api::Record::from(record)))?;
    applied.replies.iter().try_for_each(|reply| match &reply.result {
        Ok(Outcome::Ticked) => Ok(()),
        Ok(Outcome::Store(store)) => read_back(&api::StoreStatus::from(&**store)),
        Ok(Outcome::Stocktake(stocktake)) => read_back(&api::Stocktake::from(&**stocktake)),
        Ok(Outcome::CatalogItem(item)) => read_back(&api::CatalogItem::from(&**item)),
        _ => match BatchOutcome::of(reply, false).body {
            ResponseBody::Row(body) => read_back(&body),
            ResponseBody::Hold(body) => read_back(&body),
            ResponseBody::Transfer(body) => read_back(&body),
            ResponseBody::Order(body) => read_back(&body),
            ResponseBody::Problem(body) => read_back(&body),
            ResponseBody::Other(body) => read_back(&body),
        },
    })
}

fn read_back<T: Serialize + DeserializeOwned + PartialEq>(body: &T) -> Result<(), Failure> {
    let text =
        serde_json::to_string(body).map_err(|error| Failure::new("json: a body does not encode", &error))?;
    ensure(
        serde_json::from_str::<T>(&text).is_ok_and(|read| read == *body),
        "json: a body does not round-trip",
        &text,
    )?;
    // Bodies hold times as text, which their readers parse later. No generated text looks like a time or a number.
    for token in text.split(['"', ' ']) {
        if token.ends_with('Z') && token.contains(':') {
            let is_valid = token.len() == "2026-11-24T13:05:00.250Z".len() && token >= "0001";
            ensure(is_valid, "json: a time is not RFC 3339", &text)?;
        } else if let Some(value) = token.strip_prefix(':') {
            let number = value.trim_end_matches([',', '{', '}', ']']).parse::<u64>().unwrap_or(0);
            ensure(i64::try_from(number).is_ok(), "json: a number exceeds a signed 64-bit integer", &text)?;
        }
    }
    Ok(())
}
