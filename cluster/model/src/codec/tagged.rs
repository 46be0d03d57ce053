//! Tagged fields, which are the last layer beside the frozen encodings. A type that [`tagged!`] declares can gain a field without
//! changing the bytes, and so the digest or the fingerprint, of a value that does not use it.
//!
//! The encoding is a bilrost message. Each field that differs from its default is a byte string in this crate's usual encoding, so
//! it can have any of the model's types. A reader skips the tags that it does not know.

use bilrost::OwnedMessage;
use bilrost::encoding::opaque::{OpaqueMessage, OpaqueValue};
use bilrost::encoding::{TagWriter, WireType, encode_varint};
use serde::de::{DeserializeOwned, Error};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// Encodes fields in the order of their tags, without an allocation for each.
pub struct FieldWriter {
    tags: TagWriter,
    message: Vec<u8>,
    value: Vec<u8>,
}

impl FieldWriter {
    pub fn new() -> Self {
        Self { tags: TagWriter::new(), message: Vec::with_capacity(256), value: Vec::with_capacity(256) }
    }

    pub fn put<T: Serialize + Default + PartialEq>(&mut self, tag: u32, value: &T) {
        if *value != T::default() {
            super::encode_into(value, &mut self.value);
            self.end_field(tag);
        }
    }

    fn end_field(&mut self, tag: u32) {
        self.tags.encode_key(tag, WireType::LengthDelimited, &mut self.message);
        encode_varint(self.value.len() as u64, &mut self.message);
        self.message.append(&mut self.value);
    }
}

impl Serialize for FieldWriter {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(&self.message)
    }
}

/// The fields of a decoded message.
pub struct Fields(OpaqueMessage<'static>);

impl Fields {
    pub fn get<T: DeserializeOwned + Default, E: Error>(&self, tag: u32) -> Result<T, E> {
        match self.0.iter().find(|(known, _)| **known == tag) {
            None => Ok(T::default()),
            Some((_, OpaqueValue::LengthDelimited(bytes))) => super::decode(bytes).map_err(E::custom),
            Some(_) => Err(E::custom("a tagged field is not a byte string")),
        }
    }
}

impl<'de> Deserialize<'de> for Fields {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        OpaqueMessage::decode(<&[u8]>::deserialize(deserializer)?).map(Self).map_err(D::Error::custom)
    }
}

/// Declares a struct of tagged fields. A released tag keeps its type, and is never used for anything else.
macro_rules! tagged {
    ($(#[$doc:meta])* pub struct $name:ident { $($(#[$field_doc:meta])* $tag:literal => $vis:vis $field:ident: $type:ty,)* }) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Default, PartialEq, Eq)]
        #[non_exhaustive]
        pub struct $name {
            $($(#[$field_doc])* $vis $field: $type,)*
        }

        const _: () = {
            let mut previous = 0;
            $(assert!(std::mem::replace(&mut previous, $tag) < $tag, "tags must ascend");)*
        };

        impl $name {
            /// The fields, unless each has its default.
            #[must_use]
            #[allow(dead_code, reason = "a record that is always stored does not need it")]
            pub fn if_any(&self) -> Option<&Self> {
                (*self != Self::default()).then_some(self)
            }
        }

        impl serde::Serialize for $name {
            fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                let mut fields = $crate::codec::tagged::FieldWriter::new();
                $(fields.put($tag, &self.$field);)*
                serde::Serialize::serialize(&fields, serializer)
            }
        }

        impl<'de> serde::Deserialize<'de> for $name {
            fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                let fields: $crate::codec::tagged::Fields = serde::Deserialize::deserialize(deserializer)?;
                Ok(Self { $($field: fields.get($tag)?,)* })
            }
        }
    };
}
pub(crate) use tagged;

#[cfg(test)]
mod tests {
    use crate::codec::{decode, encode};

    tagged! { pub struct Older { 1 => units: u64, } }
    tagged! { pub struct Newer { 1 => units: u64, 2 => note: Option<String>, } }

    /// Digests and fingerprints cover these bytes, so an update of bilrost must not change them.
    #[test]
    fn the_encoding_is_fixed_and_in_the_order_of_the_tags() {
        let value = Newer { units: 300, note: Some("new".to_owned()) };
        // A field is its key (4 times the step from the previous tag, plus 1 for a byte string), its length and its value.
        let (units, note) = ([5, 4, 2, 251, 44, 1], [5, 6, 2, 1, 3, b'n', b'e', b'w']);
        let bytes = [&[2, 14][..], &units, &note].concat();
        assert_eq!(encode(&value), bytes);
        assert_eq!(decode::<Newer>(&bytes).unwrap(), value);
    }

    #[test]
    fn an_unused_field_changes_no_byte_and_an_older_reader_skips_a_used_one() {
        let (older, newer) = (Older { units: 7 }, Newer { units: 7, note: Some("new".to_owned()) });
        assert_eq!(encode(&older), encode(&Newer { units: 7, note: None }));
        assert_eq!(decode::<Older>(&encode(&newer)).ok().as_ref(), older.if_any());
        assert_eq!(decode::<Newer>(&encode(&newer)).ok().as_ref(), newer.if_any());
    }
}
