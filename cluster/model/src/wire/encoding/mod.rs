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

by_serde! {
    crate::Action, crate::ApiKeyAction, crate::EnrolmentAction, crate::LetterAction, crate::OrderAction,
    crate::StocktakeAction, crate::SubscriptionAction, crate::ConfigChange, crate::Fact, crate::Heartbeat,
    crate::Qualified, crate::Reverse, crate::SourcedLine, crate::StoreEvent, crate::TaggedOptions,

    crate::Booked, crate::CatalogItem, crate::Config, crate::GroupView, crate::OrderView, crate::Refusal,
    crate::StocktakeView, crate::StoreView, crate::TransferView, reply::OutcomeDetail, reply::TaggedOutcome,

    crate::MovementDetail, crate::OrderEvent, crate::OrderEventDetail, crate::Origin, crate::TaggedMovement,
    crate::types::replies::detail::MovementExtension, record::Stores
}
