//! Validated identifier and text types, used by every crate. A constructor validates its input, so a value of one of these types is
//! always valid.
//!
//! Decoding from binary or JSON validates too. Constructors and JSON also normalize Unicode ids to NFC. Binary decoding does not,
//! because stored bytes must decode identically whichever Unicode tables a release has. A UUID id is encoded in binary as 16 bytes,
//! without its prefix.

use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

use bincode::de::BorrowDecoder;
use bincode::enc::Encoder;
use bincode::error::{DecodeError, EncodeError};
use serde::de::{Deserialize, Deserializer, Error, Visitor};
use serde::ser::{Serialize, Serializer};
use smol_str::SmolStr;
use uuid::Uuid;

use crate::codec::{BorrowDecode, Encode};
use crate::types::values::id_rules::{MAX_ASCII_ID_BYTES, Rule};

/// The error for a string that is not a valid id of the requested type.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum IdError {
    /// The text is empty or too long.
    #[error("{what} must have 1 to {max_bytes} bytes, got {got_bytes}")]
    Length {
        /// The name of the field, such as `storeId`.
        what: &'static str,
        /// The maximum length, in bytes.
        max_bytes: usize,
        /// The actual length, in bytes.
        got_bytes: usize,
    },
    /// The text contains a character that is not allowed.
    #[error("{what} must consist of {allowed}, got {found:?}")]
    Character {
        /// The name of the field that has the invalid value.
        what: &'static str,
        /// A description of the allowed characters.
        allowed: &'static str,
        /// The first character that is not allowed.
        found: char,
    },
    /// The text is not the prefix followed by a UUID, or the UUID is nil.
    #[error(
        "{what} must be {prefix:?} followed by a non-nil UUID, such as {prefix}0197f1d2-5a3b-7c4d-8e9f-a0b1c2d3e4f5, got {got:?}"
    )]
    NotUuid {
        /// The name of the field that has the invalid value.
        what: &'static str,
        /// The prefix of this kind of id.
        prefix: &'static str,
        /// The input, truncated to 64 characters.
        got: String,
    },
}

/// Parses an id from a borrowed or owned string.
struct TextVisitor<T> {
    what: &'static str,
    parse: fn(&str) -> Result<T, IdError>,
}

impl<T> Visitor<'_> for TextVisitor<T> {
    type Value = T;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "a {}", self.what)
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<T, E> {
        (self.parse)(text).map_err(E::custom)
    }
}

/// Defines a text type. The ids that nearly every command has are stored in a [`SmolStr`], so that decoding a short one allocates
/// nothing. The others use an `Arc<str>`, which makes the records that contain them smaller.
macro_rules! text_id {
    ($(#[$doc:meta])* $name:ident, $what:literal, $rule:expr) => {
        text_id!($(#[$doc])* $name, $what, $rule, Arc<str>);
    };
    ($(#[$doc:meta])* $name:ident, $what:literal, $rule:expr, $text:ty) => {
        $(#[$doc])*
        #[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name($text);

        impl $name {
            /// Validates and copies `text`. A store, item, event or payment id is normalized to NFC first.
            ///
            /// # Errors
            /// If the text is empty, is too long, or contains a character that is not allowed.
            pub fn new(text: impl AsRef<str>) -> Result<Self, IdError> {
                let text = text.as_ref();
                if $rule.is_plain(text) {
                    return Ok(Self(text.into()));
                }
                Self::verbatim(&$rule.normalize(text))
            }

            /// Validates and copies `text` without normalizing it.
            #[inline]
            pub(crate) fn verbatim(text: &str) -> Result<Self, IdError> {
                if !$rule.is_plain(text) {
                    $rule.check($what, text)?;
                }
                Ok(Self(text.into()))
            }

            /// The value as a string slice.
            #[must_use]
            pub fn as_str(&self) -> &str {
                &self.0
            }
        }

        impl AsRef<str> for $name {
            fn as_ref(&self) -> &str {
                &self.0
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str(&self.0)
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, "{:?}", &*self.0)
            }
        }

        impl FromStr for $name {
            type Err = IdError;
            fn from_str(text: &str) -> Result<Self, IdError> {
                Self::new(text)
            }
        }

        impl TryFrom<String> for $name {
            type Error = IdError;
            fn try_from(text: String) -> Result<Self, IdError> {
                Self::new(text)
            }
        }

        impl From<$name> for String {
            fn from(id: $name) -> String {
                id.as_str().to_owned()
            }
        }

        impl Encode for $name {
            fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
                self.as_str().encode(encoder)
            }
        }

        impl<'de, C> BorrowDecode<'de, C> for $name {
            fn borrow_decode<D: BorrowDecoder<'de, Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
                let text = <&str>::borrow_decode(decoder)?;
                Self::verbatim(text).map_err(|error| DecodeError::OtherString(error.to_string()))
            }
        }

        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                serializer.serialize_str(&self.0)
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                let parse: fn(&str) -> Result<Self, IdError> =
                    if deserializer.is_human_readable() { Self::from_str } else { Self::verbatim };
                deserializer.deserialize_str(TextVisitor { what: $what, parse })
            }
        }
    };
}

text_id!(
    /// The id of a store: 1 to 128 bytes of printable Unicode.
    StoreId,
    "storeId",
    Rule::UnicodeId,
    SmolStr
);
text_id!(
    /// The id of an item that stores sell: 1 to 128 bytes of printable Unicode.
    ItemId,
    "itemId",
    Rule::UnicodeId,
    SmolStr
);
text_id!(
    /// The id that a store assigned to one of its events, unique within that store: 1 to 128 bytes of printable Unicode.
    EventId,
    "eventId",
    Rule::UnicodeId
);
text_id!(
    /// The caller that requested a change: 1 to 64 bytes.
    Actor,
    "actor",
    Rule::AsciiId,
    SmolStr
);
text_id!(
    /// The caller's label for the owner of a hold, such as a cart or customer id: 1 to 128 bytes of printable text.
    Owner,
    "owner",
    Rule::UnicodeId
);
text_id!(
    /// The payment provider's id for a payment: 1 to 128 bytes of printable Unicode.
    PaymentId,
    "paymentId",
    Rule::UnicodeId
);
text_id!(
    /// A human-readable reason for a change: 1 to 256 bytes without control characters.
    Reason,
    "reason",
    Rule::Text
);
text_id!(
    /// A human-readable description: 1 to 256 bytes without control characters.
    Description,
    "description",
    Rule::Text
);
text_id!(
    /// A reference to a document outside Holdfast, such as a delivery note: 1 to 256 bytes.
    Reference,
    "reference",
    Rule::Text
);

text_id!(
    /// A maker's code for a lot: 1 to 128 bytes of printable Unicode.
    LotCode,
    "lot",
    Rule::UnicodeId
);
text_id!(
    /// The id of a group of stores: 1 to 128 bytes of printable Unicode.
    GroupId,
    "groupId",
    Rule::UnicodeId
);
text_id!(
    /// The caller's id for a shipment or a pick-up, unique within its order: 1 to 128 bytes of printable Unicode.
    FulfillmentId,
    "fulfillmentId",
    Rule::UnicodeId
);
text_id!(
    /// The caller's id for a return, unique within its order: 1 to 128 bytes of printable Unicode.
    ReturnId,
    "returnId",
    Rule::UnicodeId
);
text_id!(
    /// The id of the refund for units that were cancelled after payment: 1 to 128 bytes of printable Unicode.
    RefundId,
    "refundId",
    Rule::UnicodeId
);
text_id!(
    /// The caller's id for an edit of an order. It is unique within the order.
    EditId,
    "editId",
    Rule::UnicodeId
);
text_id!(
    /// The caller's id for a tally. It is unique within the stocktake.
    TallyId,
    "tallyId",
    Rule::UnicodeId
);
text_id!(
    /// The caller's id for a device or a person that counts. It is unique within the stocktake.
    CounterId,
    "counterId",
    Rule::UnicodeId
);
text_id!(
    /// Where in a store the units of a tally were found.
    Place,
    "place",
    Rule::UnicodeId
);
text_id!(
    /// The name of an item in the catalog: 1 to 256 bytes without control characters.
    ItemName,
    "name",
    Rule::Text
);
text_id!(
    /// A barcode or other code of an item, as it is printed or scanned: 1 to 512 bytes.
    Code,
    "code",
    Rule::Code
);

macro_rules! uuid_id {
    ($(#[$doc:meta])* $name:ident, $what:literal, $prefix:literal) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub struct $name(Uuid);

        impl $name {
            /// The prefix of every id of this type.
            pub const PREFIX: &'static str = $prefix;

            /// Wraps a UUID.
            #[must_use]
            pub const fn from_uuid(uuid: Uuid) -> Self {
                Self(uuid)
            }

            /// The UUID without its prefix.
            #[must_use]
            pub const fn uuid(self) -> Uuid {
                self.0
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str($prefix)?;
                f.write_str(self.0.hyphenated().encode_lower(&mut Uuid::encode_buffer()))
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(self, f)
            }
        }

        impl FromStr for $name {
            type Err = IdError;
            fn from_str(text: &str) -> Result<Self, IdError> {
                text.strip_prefix($prefix)
                    .filter(|rest| rest.len() == uuid::fmt::Hyphenated::LENGTH)
                    .and_then(|rest| Uuid::parse_str(rest).ok())
                    // In a command, the nil UUID is the placeholder for an id that the leader has yet to generate.
                    .filter(|uuid| !uuid.is_nil())
                    .map(Self)
                    .ok_or_else(|| IdError::NotUuid {
                        what: $what,
                        prefix: $prefix,
                        got: text.chars().take(MAX_ASCII_ID_BYTES).collect(),
                    })
            }
        }

        impl TryFrom<String> for $name {
            type Error = IdError;
            fn try_from(text: String) -> Result<Self, IdError> {
                text.parse()
            }
        }

        impl From<$name> for String {
            fn from(id: $name) -> String {
                id.to_string()
            }
        }

        impl Encode for $name {
            fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
                self.0.as_bytes().encode(encoder)
            }
        }

        impl<'de, C> BorrowDecode<'de, C> for $name {
            fn borrow_decode<D: BorrowDecoder<'de, Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
                <[u8; 16]>::borrow_decode(decoder).map(Uuid::from_bytes).map(Self)
            }
        }

        impl Serialize for $name {
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                if serializer.is_human_readable() {
                    serializer.collect_str(self)
                } else {
                    self.0.as_bytes().serialize(serializer)
                }
            }
        }

        impl<'de> Deserialize<'de> for $name {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                if deserializer.is_human_readable() {
                    deserializer.deserialize_str(TextVisitor { what: $what, parse: Self::from_str })
                } else {
                    <[u8; 16]>::deserialize(deserializer).map(Uuid::from_bytes).map(Self)
                }
            }
        }
    };
}

uuid_id!(
    /// The id of a hold: `H-` followed by a UUID. The caller chooses it, or the leader generates it before proposing the command.
    HoldId,
    "holdId",
    "H-"
);
uuid_id!(
    /// The id of a transfer between two stores: `T-` followed by a UUID. The caller chooses it, or the leader generates it.
    TransferId,
    "transferId",
    "T-"
);
uuid_id!(
    /// The id of an order: `O-` followed by a UUID. The caller chooses it, or the leader generates it.
    OrderId,
    "orderId",
    "O-"
);
uuid_id!(
    /// The id of a webhook subscription: `W-` followed by a UUID. The caller chooses it, or the leader generates it.
    SubscriptionId,
    "subscriptionId",
    "W-"
);
uuid_id!(
    /// The id of a stocktake: `ST-` followed by a UUID. The caller chooses it, or the leader generates it.
    StocktakeId,
    "stocktakeId",
    "ST-"
);
uuid_id!(
    /// The id of an import or a posted stocktake: `RUN-` followed by a UUID.
    RunId,
    "runId",
    "RUN-"
);
uuid_id!(
    /// The id of a dead letter: `D-` followed by a UUID. The caller chooses it, or the leader generates it.
    DeadLetterId,
    "deadLetterId",
    "D-"
);

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec;

    #[test]
    fn ids_accept_what_retail_uses_and_refuse_the_rest() {
        for good in ["S1", "391", "SKU-2", "4006381333931", "a.b:c~d_e@f", &"x".repeat(64)] {
            assert_eq!(ItemId::new(good).unwrap().as_str(), good);
        }
        for good in
            ["Main Street", "Köln", "TEE/RED/M", "BOLT#8", "MILK3%", "東京", "a\u{200c}b", &"ö".repeat(64)]
        {
            assert_eq!(ItemId::new(good).unwrap().as_str(), good);
            assert!(Actor::new(good).is_err() && Owner::new(good).is_ok(), "{good:?}");
        }
        for bad in ["", " ", ".", "..", " a", "a ", "a\u{a0}", "a\n", &"x".repeat(129), &"ö".repeat(65)] {
            assert!(ItemId::new(bad).is_err(), "{bad:?}");
        }
        for bad in ['\t', '\u{85}', '\u{2028}', '\u{202e}', '\u{2066}', '\u{feff}', '\u{fffd}', '\u{1ffff}'] {
            assert!(ItemId::new(format!("a{bad}b")).is_err(), "{bad:?}");
        }
        assert!(Actor::new("x".repeat(65)).is_err());
    }

    #[test]
    fn constructors_normalize_and_binary_decoding_does_not() {
        let decomposed = "Ko\u{308}ln";
        assert_eq!(StoreId::new(decomposed).unwrap().as_str(), "K\u{f6}ln");
        assert_eq!(Reason::new(decomposed).unwrap().as_str(), decomposed);
        // The limit applies to the normalized text.
        assert_eq!(StoreId::new("o\u{308}".repeat(64)).unwrap().as_str().len(), 128);
        let bytes = codec::encode(decomposed);
        assert_eq!(codec::decode::<StoreId>(&bytes).unwrap().as_str(), decomposed);
        assert_eq!(codec::decode_fast::<StoreId>(&bytes).unwrap().as_str(), decomposed);
    }

    #[test]
    fn ids_are_validated_on_decoding_and_a_uuid_encodes_as_sixteen_bytes() {
        let item = ItemId::new("A-1").unwrap();
        assert_eq!(codec::decode::<ItemId>(&codec::encode(&item)).unwrap(), item);
        let error = codec::decode::<ItemId>(&codec::encode("A\n1")).unwrap_err();
        assert!(error.to_string().contains("itemId must consist of"), "{error}");
        let hold = HoldId::from_uuid(Uuid::from_u128(7));
        let bytes = codec::encode(&hold);
        assert_eq!(bytes.len(), 17);
        assert_eq!(codec::decode::<HoldId>(&bytes).unwrap(), hold);
    }

    #[test]
    fn dot_segments_are_valid_text_but_invalid_ids() {
        assert!(StoreId::new("..").is_err() && ItemId::new(".").is_err());
        assert_eq!(Reason::new(".").unwrap().as_str(), ".");
        assert_eq!(ItemId::new("...").unwrap().as_str(), "...");
    }

    #[test]
    fn a_hold_id_is_its_prefix_and_a_hyphenated_uuid() {
        let text = "H-68d3741d-0273-4075-b3c4-43a3a1d414c0";
        assert_eq!(text.parse::<HoldId>().unwrap().to_string(), text);
        for bad in
            ["", "H-", "68d3741d-0273-4075-b3c4-43a3a1d414c0", "H-68d3741d02734075b3c443a3a1d414c0", "H-1"]
        {
            assert!(bad.parse::<HoldId>().is_err(), "{bad:?}");
        }
        let nil = HoldId::from_uuid(Uuid::nil());
        assert!(nil.to_string().parse::<HoldId>().is_err(), "the nil UUID is reserved for an unassigned id");
        assert_eq!(codec::decode::<HoldId>(&codec::encode(&nil)).unwrap(), nil);
    }
}
