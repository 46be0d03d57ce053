//! Parses query parameters and path ids for route handlers. Every failure is a `malformed` problem.

use std::collections::BTreeMap;

use axum::extract::Query;
use axum::http::Uri;
use holdfast_api::Problem;

use crate::response::malformed;

/// The most records that a page has.
const MAX_PAGE: usize = 10_000;
/// How many records a page has when nothing else is asked for.
const DEFAULT_PAGE: usize = 100;

/// The parameters of a request.
pub struct Params(BTreeMap<String, String>);

impl Params {
    /// The parameters of a URI, each of which must be one of `known`.
    ///
    /// # Errors
    /// When one cannot be read, or is not known: a misspelt one must not be dropped in silence.
    pub fn of(uri: &Uri, known: &[&str]) -> Result<Self, Problem> {
        let Query(params) = Query::<BTreeMap<String, String>>::try_from_uri(uri)
            .map_err(|error| malformed(format!("the query cannot be read: {error}")))?;
        match params.keys().find(|name| !known.contains(&name.as_str())) {
            Some(name) => Err(malformed(format!("there is no parameter {name:?} here"))),
            None => Ok(Self(params)),
        }
    }

    /// A parameter's text.
    fn text(&self, name: &str) -> Option<&str> {
        self.0.get(name).map(String::as_str)
    }

    /// Whether a parameter is set: by its name alone, or as `true`.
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

    /// A parameter as a number.
    ///
    /// # Errors
    /// When it is not one.
    pub fn number(&self, name: &str) -> Result<Option<u64>, Problem> {
        let number = |text: &str| {
            text.parse().map_err(|_| malformed(format!("{name} must be a whole number, got {text:?}")))
        };
        self.text(name).map(number).transpose()
    }

    /// A parameter as an id or cursor.
    ///
    /// # Errors
    /// When it is not one.
    pub fn id<T: std::str::FromStr<Err: std::fmt::Display>>(&self, name: &str) -> Result<Option<T>, Problem> {
        self.text(name).map(id).transpose()
    }

    /// How many records are asked for.
    ///
    /// # Errors
    /// When it is not 1 to 10,000.
    pub fn limit(&self) -> Result<usize, Problem> {
        let Some(text) = self.text("limit") else { return Ok(DEFAULT_PAGE) };
        let limit = text.parse().ok().filter(|limit| (1..=MAX_PAGE).contains(limit));
        limit.ok_or_else(|| malformed(format!("limit must be 1 to {MAX_PAGE}, got {text:?}")))
    }
}

/// An id of a path or query.
///
/// # Errors
/// When it is not one.
pub fn id<T: std::str::FromStr<Err: std::fmt::Display>>(text: &str) -> Result<T, Problem> {
    text.parse().map_err(|error: T::Err| malformed(error.to_string()))
}
