//! Converts the fields that many request bodies share: times to live, times of occurrence and conditions.

use holdfast_model::{CommandOptions, HoldId};
use serde::{Deserialize, Deserializer};

use super::macros::closed_requests;
use super::time::Timestamp;

closed_requests! {
    /// The empty body of a request without parameters, such as retiring a row.
    Retire {
    }
}

/// Converts a time to live from seconds to milliseconds. It saturates, so that an overflowing value is still out of range.
#[must_use]
pub fn ttl_ms(seconds: Option<u64>) -> Option<u64> {
    seconds.map(|seconds| seconds.saturating_mul(1000))
}

/// The time to live of a new hold or order. Notes in `options` if it has none, or only a service's default.
///
/// # Errors
/// If the request states a time to live, and also that it does not expire.
pub(crate) fn lifetime(
    options: &mut CommandOptions,
    ttl_seconds: Option<u64>,
    expires: Option<bool>,
    default_ttl_seconds: Option<u64>,
) -> Result<Option<u64>, String> {
    options.tagged.no_deadline = expires == Some(false);
    if options.tagged.no_deadline && ttl_seconds.is_some() {
        return Err("ttlSeconds cannot be combined with expires: false".to_owned());
    }
    let default = default_ttl_seconds.filter(|_| ttl_seconds.is_none() && !options.tagged.no_deadline);
    options.tagged.is_default_ttl = default.is_some();
    Ok(ttl_ms(ttl_seconds.or(default)))
}

/// The options of a command whose goods moved at a stated time, if there is one.
pub(crate) fn dated(occurred_at: Option<Timestamp>) -> CommandOptions {
    let mut options = CommandOptions::default();
    options.occurred_at = occurred_at.map(Timestamp::get);
    options
}

/// `options` with the caller's conditions.
pub(crate) const fn only_if(
    mut options: CommandOptions,
    hold: Option<HoldId>,
    open_qty: Option<u64>,
) -> CommandOptions {
    (options.if_hold, options.if_open_qty) = (hold, open_qty);
    options
}

/// `options` with the version that the caller expects of an order.
pub(crate) const fn at_version(mut options: CommandOptions, version: Option<u64>) -> CommandOptions {
    options.tagged.if_version = version;
    options
}

/// Tells a null member from an absent one.
pub(crate) fn present<'de, D: Deserializer<'de>, T: Deserialize<'de>>(
    deserializer: D,
) -> Result<Option<Option<T>>, D::Error> {
    Option::deserialize(deserializer).map(Some)
}

/// The reason of units that went back to their supplier: the fixed phrase, and then as much of the `stated` one as fits.
pub fn supplier_return(stated: Option<&holdfast_model::Reason>) -> holdfast_model::Reason {
    use holdfast_model::{Reason, ReasonCode, SUPPLIER_RETURN};
    let mut text = match stated.map(Reason::as_str) {
        Some(text) if ReasonCode::of_reason(text) == Some(ReasonCode::SupplierReturn) => text.to_owned(),
        Some(text) => format!("{SUPPLIER_RETURN}: {text}"),
        None => SUPPLIER_RETURN.to_owned(),
    };
    loop {
        if let Ok(reason) = Reason::new(&text) {
            return reason;
        }
        text.pop();
    }
}
