//! The caller's own labels on an order. The state machine stores them and never reads them.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// The most entries in an order's metadata. With the two limits below, it stays under 6 KiB in every member's memory.
pub const MAX_METADATA_ENTRIES: usize = 16;

/// The longest metadata key, in bytes.
pub const MAX_METADATA_KEY_BYTES: usize = 64;

/// The longest metadata value, in bytes.
pub const MAX_METADATA_VALUE_BYTES: usize = 256;

/// A small map of text without control characters.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "BTreeMap<String, String>")]
pub struct Metadata(BTreeMap<String, String>);

/// Why a map is not valid [`Metadata`].
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("metadata {0}")]
pub struct MetadataError(String);

impl TryFrom<BTreeMap<String, String>> for Metadata {
    type Error = MetadataError;

    fn try_from(map: BTreeMap<String, String>) -> Result<Self, MetadataError> {
        if map.len() > MAX_METADATA_ENTRIES {
            return Err(MetadataError(format!(
                "may have up to {MAX_METADATA_ENTRIES} keys, got {}",
                map.len()
            )));
        }
        for (key, value) in &map {
            let fault = if !(1..=MAX_METADATA_KEY_BYTES).contains(&key.len()) {
                format!("keys must have 1 to {MAX_METADATA_KEY_BYTES} bytes, got {}", key.len())
            } else if value.len() > MAX_METADATA_VALUE_BYTES {
                format!(
                    "value of {key:?} may have up to {MAX_METADATA_VALUE_BYTES} bytes, got {}",
                    value.len()
                )
            } else if key.chars().chain(value.chars()).any(char::is_control) {
                format!("entry {key:?} must not contain control characters")
            } else {
                continue;
            };
            return Err(MetadataError(fault));
        }
        Ok(Self(map))
    }
}

impl Metadata {
    /// The entries, sorted by key.
    #[must_use]
    pub const fn as_map(&self) -> &BTreeMap<String, String> {
        &self.0
    }

    /// Whether there is no entry.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The approximate memory of the entries.
    pub(crate) fn bytes(&self) -> usize {
        self.0.iter().map(|(key, value)| 64 + key.len() + value.len()).sum()
    }
}
