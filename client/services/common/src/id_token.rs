//! Spells store, item and payment IDs in ASCII, for places that cannot carry arbitrary text: broker keys and HTTP headers.
//! Consumers depend on the spelling, so it must never change.

use sha2::{Digest, Sha256};

/// Starts a hashed token. Percent-encoding never produces it.
const HASH_PREFIX: &str = "%%";

fn is_basic_byte(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || b"-_.:~@+=,".contains(&byte)
}

/// Percent-encodes every byte but letters, digits and `-_.:~@+=,`. If the result is longer than `max_bytes`, returns `%%` and the
/// SHA-256 of the ID in hexadecimal instead, so `max_bytes` must be at least 66.
#[must_use]
pub fn id_token(id: &str, max_bytes: usize) -> String {
    let mut token = String::with_capacity(id.len());
    for byte in id.bytes() {
        if is_basic_byte(byte) {
            token.push(char::from(byte));
        } else {
            token.push_str(&format!("%{byte:02X}"));
        }
    }
    if token.len() > max_bytes {
        token = HASH_PREFIX.to_owned();
        for byte in Sha256::digest(id.as_bytes()) {
            token.push_str(&format!("{byte:02x}"));
        }
    }
    token
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_basic_id_is_its_own_token() {
        for id in ["S1", "a-_.:~@+=,z", &"x".repeat(64)] {
            assert_eq!(id_token(id, 66), id);
        }
    }

    #[test]
    fn other_ids_are_percent_encoded_or_hashed() {
        assert_eq!(id_token("Köln 3%/#", 66), "K%C3%B6ln%203%25%2F%23");
        assert_eq!(id_token(&"x".repeat(66), 66), "x".repeat(66));
        let hashed = "%%9a84c81db565ba10e6f23545f0c4a3c615c082c9cf4a0be53274d5ec7ede5024";
        assert_eq!(id_token(&"x".repeat(67), 66), hashed);
    }
}
