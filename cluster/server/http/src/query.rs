//! Parses query parameters and path ids for route handlers. Every failure is a `malformed` problem.

use std::collections::BTreeMap;

use std::borrow::Cow;

use axum::extract::Query;
use axum::http::Uri;
use holdfast_api::Problem;
use icu_normalizer::ComposingNormalizerBorrowed;

use crate::response::malformed;

/// The largest `limit` of a page.
const MAX_PAGE: usize = 10_000;
/// The page size when `limit` is absent.
const DEFAULT_PAGE: usize = 100;

/// Query parsing options that preserve the differences between the released APIs of the node and of the services.
#[derive(Debug, Clone, Copy)]
pub struct QueryRules {
    /// Rejects a parameter that is given twice. Otherwise the last value wins.
    pub rejects_duplicates: bool,
    /// Parameters that may be repeated all the same, for [`Params::ids`].
    pub lists: &'static [&'static str],
    /// Parameters that every route accepts.
    pub always_known: &'static [&'static str],
    /// Selects the error message for an invalid `limit`. If true, a non-numeric value and an out-of-range value get different
    /// messages, and the out-of-range value is not quoted. If false, both get the same message, which quotes the value.
    pub reports_limit_as_number: bool,
}

impl QueryRules {
    /// The query parsing rules of the order service and the sync service.
    pub const SERVICES: Self =
        Self { rejects_duplicates: false, lists: &[], always_known: &[], reports_limit_as_number: false };
}

/// The parsed query parameters of a request.
pub struct Params {
    values: BTreeMap<String, String>,
    /// The earlier values of repeated parameters.
    repeated: Vec<(String, String)>,
    rules: QueryRules,
}

impl Params {
    /// Parses a query by [`QueryRules::SERVICES`].
    ///
    /// # Errors
    /// As for [`Self::parse`].
    pub fn of(uri: &Uri, known: &[&str]) -> Result<Self, Problem> {
        Self::parse(uri, known, QueryRules::SERVICES)
    }

    /// Parses the query of a URI whose route accepts the parameters in `known`.
    ///
    /// # Errors
    /// Fails if a parameter cannot be decoded, breaks `rules`, or is unknown. Unknown ones are rejected so that a typo is not ignored.
    pub fn parse(uri: &Uri, known: &[&str], rules: QueryRules) -> Result<Self, Problem> {
        let Query(pairs) = Query::<Vec<(String, String)>>::try_from_uri(uri)
            .map_err(|error| malformed(format!("the query cannot be read: {error}")))?;
        let (mut values, mut repeated) = (BTreeMap::new(), Vec::new());
        for (name, value) in pairs {
            if rules.lists.contains(&name.as_str()) {
                repeated.extend(values.remove_entry(&name));
            } else if rules.rejects_duplicates && values.contains_key(&name) {
                return Err(malformed(format!("{name} is given twice")));
            }
            values.insert(name, value);
        }
        let is_known = |name: &str| known.contains(&name) || rules.always_known.contains(&name);
        match values.keys().find(|name| !is_known(name)) {
            Some(name) => Err(malformed(format!("there is no parameter {name:?} here"))),
            None => Ok(Self { values, repeated, rules }),
        }
    }

    /// The value of a parameter, if it is present.
    #[must_use]
    pub fn text(&self, name: &str) -> Option<&str> {
        self.values.get(name).map(String::as_str)
    }

    /// Whether a flag is set, either by its name alone or with the value `true`.
    ///
    /// # Errors
    /// When it has another value.
    pub fn flag(&self, name: &str) -> Result<bool, Problem> {
        match self.text(name) {
            None => Ok(false),
            Some("" | "true") => Ok(true),
            Some(other) => Err(malformed(format!("{name} takes no value but true, got {other:?}"))),
        }
    }

    /// Like [`Self::flag`], but also accepts `false`.
    ///
    /// # Errors
    /// If it has another value than `true`, `false` or none.
    pub fn boolean(&self, name: &str) -> Result<bool, Problem> {
        if self.text(name) == Some("false") { Ok(false) } else { self.flag(name) }
    }

    /// The `prefix` parameter in NFC, in which item ids are stored. It cannot be parsed as an id, because it may be empty or end in a
    /// space.
    #[must_use]
    pub fn prefix(&self) -> Cow<'_, str> {
        ComposingNormalizerBorrowed::new_nfc().normalize(self.text("prefix").unwrap_or_default())
    }

    /// Parses an optional parameter as a whole number.
    ///
    /// # Errors
    /// If the value cannot be parsed.
    pub fn number(&self, name: &str) -> Result<Option<u64>, Problem> {
        let number = |text: &str| {
            text.parse().map_err(|_| malformed(format!("{name} must be a whole number, got {text:?}")))
        };
        self.text(name).map(number).transpose()
    }

    /// Parses an optional parameter as an ID or a cursor.
    ///
    /// # Errors
    /// If the value cannot be parsed.
    pub fn id<T: std::str::FromStr<Err: std::fmt::Display>>(&self, name: &str) -> Result<Option<T>, Problem> {
        self.text(name).map(id).transpose()
    }

    /// Parses every value of a parameter in [`QueryRules::lists`] as an ID.
    ///
    /// # Errors
    /// If a value cannot be parsed.
    pub fn ids<T: std::str::FromStr<Err: std::fmt::Display>>(&self, name: &str) -> Result<Vec<T>, Problem> {
        let earlier = self.repeated.iter().filter(|(key, _)| key == name).map(|(_, value)| value.as_str());
        earlier.chain(self.text(name)).map(id).collect()
    }

    /// The page size from the `limit` parameter, or the default.
    ///
    /// # Errors
    /// If `limit` is not a number from 1 to 10,000.
    pub fn limit(&self) -> Result<usize, Problem> {
        let Some(text) = self.text("limit") else { return Ok(DEFAULT_PAGE) };
        if let Some(limit) = text.parse().ok().filter(|limit| (1..=MAX_PAGE).contains(limit)) {
            return Ok(limit);
        }
        let number = if self.rules.reports_limit_as_number { self.number("limit")? } else { None };
        let got = number.map_or_else(|| format!("{text:?}"), |number| number.to_string());
        Err(malformed(format!("limit must be 1 to {MAX_PAGE}, got {got}")))
    }
}

/// Parses an ID from a path or a query.
///
/// # Errors
/// If the value cannot be parsed.
pub fn id<T: std::str::FromStr<Err: std::fmt::Display>>(text: &str) -> Result<T, Problem> {
    text.parse().map_err(|error: T::Err| malformed(error.to_string()))
}
