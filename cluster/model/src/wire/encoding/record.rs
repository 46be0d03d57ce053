//! The binary encoding of ledger records. It is a storage format.
//!
//! A record without a detail has the encoding that earlier releases wrote. A record with one has a variant of its own.

use bincode::de::BorrowDecoder;
use bincode::enc::Encoder;
use bincode::error::{DecodeError, EncodeError};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::codec::{BorrowDecode, Encode};
use crate::types::replies::detail::MovementExtension;
use crate::{
    Movement, MovementDetail, OrderEvent, OrderEventDetail, Record, Reporter, StoreId, TaggedMovement,
};

/// A record as it is written. [`Stored`] must have the same variants in the same order.
#[derive(Encode, Serialize)]
enum Borrowed<'a> {
    Movement(&'a Movement),
    Order(&'a OrderEvent),
    DetailedMovement(&'a Movement, &'a MovementDetail),
    DetailedOrder(&'a OrderEvent, &'a OrderEventDetail),
    ExtendedMovement(&'a Movement, &'a MovementDetail, &'a MovementExtension),
    OrderInStores(&'a OrderEvent, Option<&'a OrderEventDetail>, &'a [StoreId]),
    TaggedMovement(&'a Movement, &'a MovementDetail, Option<&'a MovementExtension>, &'a TaggedMovement),
    /// A movement whose detail is only its reporter. That is most of a till's sales, and it takes one byte here.
    ReportedMovement(&'a Movement, Reporter),
}

#[derive(BorrowDecode, Deserialize)]
enum Stored {
    Movement(Movement),
    Order(OrderEvent),
    DetailedMovement(Movement, Box<MovementDetail>),
    DetailedOrder(OrderEvent, Box<OrderEventDetail>),
    ExtendedMovement(Movement, Box<MovementDetail>, Box<MovementExtension>),
    OrderInStores(OrderEvent, Option<Box<OrderEventDetail>>, Stores),
    TaggedMovement(Movement, Box<MovementDetail>, Option<Box<MovementExtension>>, Box<TaggedMovement>),
    ReportedMovement(Movement, Reporter),
}

/// Decoded through serde, which does not allocate for a corrupt length.
#[derive(Serialize, Deserialize)]
pub(super) struct Stores(Vec<StoreId>);

impl<'a> From<&'a Record> for Borrowed<'a> {
    #[inline]
    fn from(record: &'a Record) -> Self {
        match record {
            Record::Movement(movement) => match &movement.detail {
                None => Self::Movement(movement),
                Some(detail) => match (detail.extension.as_deref(), &detail.tagged) {
                    (None, None) => Self::DetailedMovement(movement, detail),
                    (Some(extension), None) => Self::ExtendedMovement(movement, detail, extension),
                    (extension, Some(tagged)) => match tagged.reporter {
                        Some(reporter) if has_only_reporter(detail, tagged) => {
                            Self::ReportedMovement(movement, reporter)
                        }
                        _ => Self::TaggedMovement(movement, detail, extension, tagged),
                    },
                },
            },
            Record::Order(event) if !event.stores.is_empty() => {
                Self::OrderInStores(event, event.detail.as_deref(), &event.stores)
            }
            Record::Order(event) => match &event.detail {
                None => Self::Order(event),
                Some(detail) => Self::DetailedOrder(event, detail),
            },
        }
    }
}

/// Whether the reporter is the only field that is set in a movement's detail, so that the short `ReportedMovement` form fits.
fn has_only_reporter(detail: &MovementDetail, tagged: &TaggedMovement) -> bool {
    matches!(
        detail,
        MovementDetail { committed: 0, blocked: 0, low_stock_at: None, incoming: None, returned_from: None, extension: None, signals, tagged: _ }
            if signals.is_empty()
    ) && *tagged == TaggedMovement { reporter: tagged.reporter, ..TaggedMovement::default() }
}

impl From<Stored> for Record {
    #[inline]
    fn from(stored: Stored) -> Self {
        match stored {
            Stored::Movement(movement) => Self::Movement(movement),
            Stored::Order(event) => Self::Order(event),
            Stored::DetailedMovement(movement, detail) => {
                Self::Movement(Movement { detail: Some(detail), ..movement })
            }
            Stored::DetailedOrder(event, detail) => Self::Order(OrderEvent { detail: Some(detail), ..event }),
            Stored::OrderInStores(event, detail, Stores(stores)) => {
                Self::Order(OrderEvent { detail, stores, ..event })
            }
            Stored::TaggedMovement(movement, mut detail, extension, tagged) => {
                (detail.extension, detail.tagged) = (extension, Some(tagged));
                Self::Movement(Movement { detail: Some(detail), ..movement })
            }
            Stored::ReportedMovement(mut movement, reporter) => {
                movement.tagged_mut().reporter = Some(reporter);
                Self::Movement(movement)
            }
            Stored::ExtendedMovement(movement, mut detail, extension) => {
                detail.extension = Some(extension);
                Self::Movement(Movement { detail: Some(detail), ..movement })
            }
        }
    }
}

impl Encode for Record {
    #[inline]
    fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
        Borrowed::from(self).encode(encoder)
    }
}

impl<'de, C> BorrowDecode<'de, C> for Record {
    fn borrow_decode<D: BorrowDecoder<'de, Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
        Stored::borrow_decode(decoder).map(Self::from)
    }
}

impl Serialize for Record {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        Borrowed::from(self).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Record {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Stored::deserialize(deserializer).map(Self::from)
    }
}
