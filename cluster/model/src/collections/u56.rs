//! An unsigned integer in seven bytes. It saves memory in rows and hold lines, of which there are millions.

use std::ops::AddAssign;

use serde::{Deserialize, Serialize};

/// An integer below 2^56. Totals need 53 bits, and a version or sequence number would take two thousand years to overflow at a
/// million changes per second. It is serialized like a `u64`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(into = "u64", try_from = "u64")]
pub struct U56([u8; 7]);

#[derive(Debug, thiserror::Error)]
#[error("{0} is not below 2^56")]
pub struct TooLarge(u64);

impl U56 {
    /// Converts a number that must fit in 56 bits.
    pub fn of(number: u64) -> Self {
        number.try_into().expect("totals are range-checked, and counters cannot reach 2^56")
    }

    pub fn get(self) -> u64 {
        let mut bytes = [0; 8];
        bytes[..7].copy_from_slice(&self.0);
        u64::from_le_bytes(bytes)
    }
}

impl From<U56> for u64 {
    fn from(number: U56) -> Self {
        number.get()
    }
}

impl From<U56> for i128 {
    fn from(number: U56) -> Self {
        number.get().into()
    }
}

impl TryFrom<u64> for U56 {
    type Error = TooLarge;

    fn try_from(number: u64) -> Result<Self, TooLarge> {
        match number.to_le_bytes() {
            [bytes @ .., 0] => Ok(Self(bytes)),
            _ => Err(TooLarge(number)),
        }
    }
}

impl AddAssign<u64> for U56 {
    fn add_assign(&mut self, more: u64) {
        *self = Self::of(self.get() + more);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec;

    #[test]
    fn a_u56_encodes_like_a_u64_and_rejects_larger_values() {
        for number in [0, 1, 250, 1 << 20, (1 << 53) - 1, (1 << 56) - 1] {
            let packed = U56::of(number);
            assert_eq!(packed.get(), number);
            let bytes = codec::encode(&number);
            assert_eq!(codec::encode(&packed), bytes);
            assert_eq!(codec::decode::<U56>(&bytes).unwrap(), packed);
        }
        assert!(U56::try_from(1 << 56).is_err());
        assert!(codec::decode::<U56>(&codec::encode(&u64::MAX)).is_err());
        let mut sum = U56::of(255);
        sum += 1;
        assert_eq!(sum.get(), 256);
    }
}
