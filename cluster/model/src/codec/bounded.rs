//! Lists whose length is limited while they are decoded, for input from the network.

use std::fmt;
use std::marker::PhantomData;

use bincode::BorrowDecode;
use bincode::de::BorrowDecoder;
use bincode::de::read::Reader;
use bincode::error::DecodeError;
use serde::Deserialize;
use serde::de::{Deserializer, Error, SeqAccess, Visitor};

/// A typical lower bound on the encoded size of a list element, in bytes. It decides whether a declared length is plausible.
const USUAL: usize = 16;

/// Deserializes a list of at most `MAX` elements, for use with `deserialize_with`. A few bytes can decode to a large element, so an
/// untrusted list is rejected as soon as it exceeds the limit.
///
/// # Errors
/// If the list has more than `MAX` elements, or an element is invalid.
pub fn at_most<'de, const MAX: usize, T: Deserialize<'de>, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Vec<T>, D::Error> {
    struct AtMost<const MAX: usize, T>(PhantomData<T>);
    impl<'de, const MAX: usize, T: Deserialize<'de>> Visitor<'de> for AtMost<MAX, T> {
        type Value = Vec<T>;
        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            write!(f, "a list of at most {MAX}")
        }
        fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Vec<T>, A::Error> {
            // The declared length is untrusted, so do not preallocate.
            let mut read = Vec::new();
            while let Some(element) = list.next_element()? {
                if read.len() == MAX {
                    return Err(A::Error::custom(format_args!("{TOO_MANY} {MAX}")));
                }
                read.push(element);
            }
            Ok(read)
        }
    }
    deserializer.deserialize_seq(AtMost::<MAX, T>(PhantomData))
}

/// A list of at most `MAX` elements. This is the counterpart of [`at_most`] for [`decode_fast`](super::decode_fast).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AtMost<const MAX: usize, T>(pub Vec<T>);

impl<'de, const MAX: usize, T: BorrowDecode<'de, C>, C> BorrowDecode<'de, C> for AtMost<MAX, T> {
    fn borrow_decode<D: BorrowDecoder<'de, Context = C>>(decoder: &mut D) -> Result<Self, DecodeError> {
        let said = usize::borrow_decode(decoder)?;
        if said > MAX {
            return Err(DecodeError::OtherString(format!("{TOO_MANY} {MAX}")));
        }
        // The declared length is untrusted, so preallocate only if the input is long enough to contain that many elements.
        let can_be =
            said.checked_mul(USUAL).is_some_and(|bytes| decoder.borrow_reader().peek_read(bytes).is_some());
        let mut read = Vec::with_capacity(if can_be { said } else { 0 });
        for _ in 0..said {
            read.push(T::borrow_decode(decoder)?);
        }
        Ok(Self(read))
    }
}

/// The prefix of the error that [`at_most`] returns for a list that is too long.
pub const TOO_MANY: &str = "there are more than";
