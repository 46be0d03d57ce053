//! Parses the query of a `/feed` request, and filters records by store, item, kind and signal.

use std::sync::Arc;

use axum::extract::Query;
use axum::http::Uri;
use holdfast_api::Problem;
use holdfast_http::query::id;
use holdfast_http::response::malformed;
use holdfast_model::{ItemId, Signal, Signals, StoreId};

use super::order_events;
use super::record::{self, Record};

/// The maximum number of values for one parameter. A subscriber that needs more should subscribe without that filter.
const MAX_VALUES: usize = 1000;

/// Selects records by store, item, kind and signal. A record must match all four lists, and an empty list matches everything.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Filter {
    /// A record matches only if it belongs to one of these stores. An order event belongs to every store in which the order
    /// has a line, but only if `kinds` names it. An empty list matches every record.
    pub stores: Vec<StoreId>,
    /// A record matches only if it concerns one of these items. An empty list matches every record.
    pub items: Vec<ItemId>,
    /// A record matches only if its kind, as the API names it, is one of these. An empty list matches every record.
    pub kinds: Vec<&'static str>,
    /// A record matches only if it is a movement with one of these signals. An empty set matches every record.
    pub signals: Signals,
    /// The stores that the subscriber is restricted to, or `None` if it may see all. They include `stores`.
    pub scope: Option<Arc<[StoreId]>>,
    /// Whether the subscriber keeps a copy of its one store, and so needs its order events and the shipments to it too.
    pub is_copy: bool,
}

/// The query parameters of a `/feed` request.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct FeedQuery {
    /// The unparsed cursor to resume after.
    pub after: Option<String>,
    /// The filter built from the `storeId`, `itemId`, `kind` and `signal` parameters.
    pub filter: Filter,
    /// Whether the request is for a store's copy, which has parameters of its own.
    pub is_copy: bool,
    /// Whether the subscriber asks to be treated as restricted to the filter's stores, because it passes the records on to them.
    pub is_restricted: bool,
}

impl FeedQuery {
    /// Parses the query string. Every filter may be repeated. Only kinds and signals may also be separated by commas,
    /// because IDs can contain commas.
    ///
    /// # Errors
    /// Fails if a parameter is unknown, invalid or repeated too often.
    pub fn of(uri: &Uri) -> Result<Self, Problem> {
        let Query(pairs) = Query::<Vec<(String, String)>>::try_from_uri(uri)
            .map_err(|error| malformed(format!("the query cannot be read: {error}")))?;
        let mut asked = Self::default();
        for (name, value) in pairs {
            match name.as_str() {
                "after" if asked.after.is_none() => asked.after = Some(value),
                "after" => return Err(malformed("after is given twice")),
                "storeId" => add(&mut asked.filter.stores, id(&value)?, &name)?,
                "itemId" => add(&mut asked.filter.items, id(&value)?, &name)?,
                "restricted" => {
                    let invalid = |_| malformed(format!("restricted must be true or false, got {value:?}"));
                    asked.is_restricted = value.parse().map_err(invalid)?;
                }
                "copy" | "resume" => asked.is_copy = true,
                // Authentication has already checked it.
                holdfast_api::ticket::PARAMETER => {}
                "kind" => {
                    for text in value.split(',') {
                        add(&mut asked.filter.kinds, kind(text)?, &name)?;
                    }
                }
                "signal" => {
                    let known = asked.filter.signals.iter().map(Ok);
                    asked.filter.signals =
                        known.chain(value.split(',').map(id::<Signal>)).collect::<Result<_, _>>()?;
                }
                _ => return Err(malformed(format!("there is no parameter {name:?} here"))),
            }
        }
        if asked.is_restricted && asked.filter.stores.is_empty() {
            return Err(malformed("restricted needs storeId"));
        }
        Ok(asked)
    }
}

fn kind(text: &str) -> Result<&'static str, Problem> {
    record::kinds().find(|&known| known == text).ok_or_else(|| {
        let known: Vec<&str> = record::kinds().collect();
        malformed(format!("kind must be one of {}, got {text:?}", known.join(", ")))
    })
}

fn add<T: PartialEq>(values: &mut Vec<T>, value: T, name: &str) -> Result<(), Problem> {
    if !values.contains(&value) {
        values.push(value);
    }
    if values.len() > MAX_VALUES {
        return Err(malformed(format!("{name} may have up to {MAX_VALUES} values")));
    }
    Ok(())
}

impl Filter {
    /// Whether the filter matches every record.
    pub fn is_open(&self) -> bool {
        self.stores.is_empty() && self.items.is_empty() && self.kinds.is_empty() && self.signals.is_empty()
    }

    /// The filter's store, if it names exactly one.
    pub fn only_store(&self) -> Option<&StoreId> {
        self.stores.first().filter(|_| self.stores.len() == 1)
    }

    /// Whether the filter matches `record`.
    pub fn wants(&self, record: &Record) -> bool {
        let among = |wanted: bool, is_any: bool| is_any || wanted;
        among(self.kinds.contains(&record::kind(record)), self.kinds.is_empty())
            && (self.stores.is_empty() || self.is_in_stores(record))
            && among(record::item(record).is_some_and(|id| self.items.contains(id)), self.items.is_empty())
            && among(self.signals.intersects(record::signals(record)), self.signals.is_empty())
    }

    fn is_in_stores(&self, record: &Record) -> bool {
        if self.is_copy {
            return record.concerned_stores().any(|store| self.stores.contains(store));
        }
        // A subscriber that names only stores expects only movements.
        if let Record::Order(event) = record
            && (self.kinds.is_empty()
                || self.scope.as_ref().is_some_and(|scope| order_events::is_hidden(event, scope)))
        {
            return false;
        }
        record::stores(record).any(|store| self.stores.contains(store))
    }

    /// A matching record without the parts that are outside the subscriber's scope, or `None` if it has no such parts.
    pub fn restricted(&self, record: &Record) -> Option<Record> {
        let Record::Order(event) = record else { return None };
        order_events::restricted(event, self.scope.as_ref()?).map(Record::Order)
    }
}

#[cfg(test)]
mod tests {
    use super::super::tests::movement;
    use super::*;

    fn parse_query(query: &str) -> Result<FeedQuery, Problem> {
        FeedQuery::of(&format!("/feed?{query}").parse().unwrap())
    }

    #[test]
    fn filter_parameters_may_repeat_and_kinds_may_be_comma_separated() {
        let read = parse_query(
            "storeId=S1&storeId=S%2B2&storeId=S1&itemId=a,b&kind=SOLD,RECEIVED&kind=SOLD&after=7",
        )
        .unwrap();
        assert_eq!(read.after.as_deref(), Some("7"));
        assert_eq!(read.filter.stores.iter().map(StoreId::as_str).collect::<Vec<_>>(), ["S1", "S+2"]);
        assert_eq!(
            read.filter.items.iter().map(ItemId::as_str).collect::<Vec<_>>(),
            ["a,b"],
            "an id may have commas"
        );
        assert_eq!(read.filter.kinds, ["SOLD", "RECEIVED"]);
        assert!(parse_query("").unwrap().filter.is_open());
    }

    #[test]
    fn invalid_feed_queries_are_rejected() {
        for bad in [
            "storeId=",
            "storeId=a%20",
            "storeId=K%F6ln",
            "itemId=%00",
            "kind=",
            "kind=sold",
            "kind=SOLD,",
            "signal=",
            "signal=LOW_STOCK,low",
            "typo=1",
            "restricted=true",
            "storeId=S1&restricted=yes",
            "after=1&after=2",
        ] {
            assert!(parse_query(bad).is_err(), "{bad}");
        }
        let many: Vec<String> = (0..=MAX_VALUES).map(|number| format!("storeId=S{number}")).collect();
        assert!(parse_query(&many[1..].join("&")).is_ok());
        assert!(parse_query(&many.join("&")).is_err());
    }

    #[test]
    fn a_signal_filter_keeps_only_movements_with_one_of_its_signals() {
        let plain = movement(1, "S1", "A");
        let mut detail = holdfast_model::MovementDetail::default();
        detail.signals = [Signal::OutOfStock].into_iter().collect();
        let sold_out = Record::Movement(holdfast_model::Movement {
            detail: Some(Box::new(detail)),
            ..plain.movement().unwrap().clone()
        });
        for (query, wanted) in [
            ("signal=OUT_OF_STOCK", true),
            ("signal=LOW_STOCK,OUT_OF_STOCK", true),
            ("signal=OUT_OF_STOCK&signal=LOW_STOCK", true),
            ("signal=LOW_STOCK", false),
            ("signal=OUT_OF_STOCK&storeId=S2", false),
        ] {
            let filter = parse_query(query).unwrap().filter;
            assert_eq!(filter.wants(&sold_out), wanted, "{query}");
            assert!(!filter.is_open() && !filter.wants(&plain), "{query}");
        }
    }

    #[test]
    fn a_record_must_match_every_filter_parameter() {
        let record = movement(1, "S1", "A");
        for (query, wanted) in [
            ("", true),
            ("storeId=S1", true),
            ("storeId=S2", false),
            ("storeId=S2&storeId=S1&itemId=A&kind=SOLD", true),
            ("storeId=S1&itemId=B", false),
            ("itemId=A&kind=RECEIVED", false),
        ] {
            assert_eq!(parse_query(query).unwrap().filter.wants(&record), wanted, "{query}");
        }
    }
}
