//! Parses and validates the `NAME=VALUE` arguments of `holdfast cluster config set`.

use holdfast_sdk::Error;
use holdfast_sdk::api::{ErrorCode, Problem, RECEIPT_NOTICES, REQUIRE_KNOWN_STORES, Settings};
use holdfast_sdk::model::{Refusal, Setting};

use crate::duration;

/// The least Jaro-Winkler similarity at which a setting is suggested for an unknown name.
const MIN_SIMILARITY: f64 = 0.8;

/// The settings that are true or false.
const SWITCHES: [&str; 2] = [REQUIRE_KNOWN_STORES, RECEIPT_NOTICES];

/// One argument.
#[derive(Debug, Clone)]
pub struct Change {
    pub name: String,
    pub value: u64,
    /// The value as it was typed, with its unit.
    pub text: String,
}

pub fn change(text: &str) -> Result<Change, String> {
    let (name, text) = text.split_once('=').ok_or_else(|| format!("expected NAME=VALUE, got {text:?}"))?;
    let value = if name.ends_with("Ms") {
        duration::millis(text)
    } else if SWITCHES.contains(&name) {
        switch(text)
    } else if name.ends_with("Bytes") {
        size_bytes(text)
    } else {
        text.parse().map_err(|_| format!("expected a whole number, got {text:?}"))
    };
    // An unknown name with a valid value may be a setting of a newer cluster.
    let value = value.map_err(|error| if is_known(name) { error } else { unknown_setting(name) })?;
    Ok(Change { name: name.to_owned(), value, text: text.to_owned() })
}

fn switch(text: &str) -> Result<u64, String> {
    match text {
        "true" | "1" => Ok(1),
        "false" | "0" => Ok(0),
        _ => Err(format!("expected true or false, got {text:?}")),
    }
}

fn names() -> impl Iterator<Item = &'static str> + Clone {
    Setting::all().map(Setting::name).chain(SWITCHES)
}

fn size_bytes(text: &str) -> Result<u64, String> {
    let has_unit = text.ends_with(|last: char| last.is_ascii_alphabetic());
    let bytes = if has_unit { parse_size::parse_size(text).ok() } else { text.parse().ok() };
    bytes.ok_or_else(|| {
        format!("expected a size such as 500MB, 3GB or 64MiB, or a whole number of bytes, got {text:?}")
    })
}

fn is_known(name: &str) -> bool {
    names().any(|known| known == name)
}

/// Says that there is no setting `name`, and which one may be meant.
pub fn unknown_setting(name: &str) -> String {
    let names = names();
    let similarity = |known: &str| strsim::jaro_winkler(&name.to_lowercase(), &known.to_lowercase());
    let nearest = names.clone().max_by(|one, other| similarity(one).total_cmp(&similarity(other)));
    match nearest.filter(|known| similarity(known) >= MIN_SIMILARITY) {
        Some(known) => format!("unknown setting {name:?}; did you mean {known}?"),
        None => format!("unknown setting {name:?}; the settings are {}", Vec::from_iter(names).join(", ")),
    }
}

/// Refuses what the cluster would refuse, with the same error, so that neither a dry run nor a prompt approves it.
pub fn validate(current: &Settings, wanted: &Settings) -> Result<(), Error> {
    let refuse = |problem: Problem| Err(Error::Refused(Box::new(problem)));
    let out_of_range =
        |setting, min, max| refuse(Problem::from(&Refusal::SettingOutOfRange { setting, min, max }));
    if let Some(name) = wanted.keys().find(|name| !current.contains_key(*name) && !is_known(name)) {
        return refuse(Problem::new(ErrorCode::Malformed, unknown_setting(name)));
    }
    for setting in Setting::all() {
        let (min, max) = setting.range();
        if wanted.get(setting.name()).is_some_and(|value| !(min..=max).contains(value)) {
            return out_of_range(setting, min, max);
        }
    }
    let (key, ended) = (Setting::KeyWindowMs, Setting::EndedWindowMs);
    let [key_ms, ended_ms] = [key, ended].map(|setting| value_after(current, wanted, setting));
    if key_ms <= ended_ms {
        Ok(())
    } else if wanted.contains_key(ended.name()) {
        out_of_range(ended, key_ms, ended.range().1)
    } else {
        out_of_range(key, key.range().0, ended_ms)
    }
}

/// The value that `setting` has once `wanted` is applied.
pub fn value_after(current: &Settings, wanted: &Settings, setting: Setting) -> u64 {
    wanted.get(setting.name()).or(current.get(setting.name())).copied().unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn value(text: &str) -> Result<u64, String> {
        change(text).map(|change| change.value)
    }

    #[test]
    fn a_setting_change_is_a_name_and_an_integer_or_duration() {
        assert_eq!(value("maxHoldLines=20"), Ok(20));
        assert_eq!(value("maxTtlMs=2h"), Ok(7_200_000));
        assert_eq!(value("maxTtlMs=2000"), Ok(2000));
        for bad in ["maxHoldLines=2h", "maxHoldLines", "maxHoldLines=", "maxHoldLines=-1", "maxHoldLines=1.5"]
        {
            assert!(change(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn a_size_takes_decimal_and_binary_units() {
        for (text, bytes) in
            [("3GB", 3_000_000_000), ("1.5 gb", 1_500_000_000), ("64MiB", 64 << 20), ("400", 400)]
        {
            assert_eq!(value(&format!("ledgerRetentionBytes={text}")), Ok(bytes));
        }
        for bad in ["", "GB", "1.5", "-3GB", "400d", "3,5GB", "99999999999TB"] {
            assert!(size_bytes(bad).is_err(), "{bad}");
        }
    }
}
