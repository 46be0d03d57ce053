//! The binary encodings of the types that cannot derive theirs. They are storage and wire formats.

mod record;
pub mod reply;

use bincode::de::BorrowDecoder;
use bincode::enc::Encoder;
use bincode::error::{DecodeError, EncodeError};

use crate::codec::{BorrowDecode, Encode};

/// Implements bincode's native traits through serde, for rare types that can appear inside a value that [`crate::codec::encode_fast`] writes.
macro_rules! by_serde {
    ($($name:ty),*) => { $(
        impl Encode for $name {
            fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
                bincode::serde::Compat(self).encode(encoder)
            }
        }

        impl<'de, C> BorrowDecode<'de, C> for $name {
            fn borrow_decode<D: BorrowDecoder<'de, Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
                bincode::serde::BorrowCompat::borrow_decode(decoder).map(|read| read.0)
            }
        }
    )* };
}

by_serde!(
    crate::Action,
    crate::TaggedOptions,
    crate::TaggedMovement,
    reply::TaggedOutcome,
    crate::ApiKeyAction,
    crate::Booked,
    crate::CatalogItem,
    crate::Heartbeat,
    crate::StoreView,
    crate::StocktakeView,
    crate::StocktakeAction,
    crate::EnrolmentAction,
    record::Stores,
    crate::Config,
    crate::ConfigChange,
    crate::Fact,
    crate::GroupView,
    crate::MovementDetail,
    crate::OrderEventDetail,
    crate::Origin,
    crate::Qualified,
    crate::Reverse,
    crate::StoreEvent,
    crate::types::replies::detail::MovementExtension,
    crate::SourcedLine,
    reply::OutcomeDetail,
    crate::LetterAction,
    crate::OrderAction,
    crate::OrderEvent,
    crate::OrderView,
    crate::Refusal,
    crate::SubscriptionAction,
    crate::TransferView
);
