//! The capabilities of the release from which the upgrade starts.

use holdfast_kit::Http;
use holdfast_model::{ARCHIVE_VERSION, SHOP_FLOOR_VERSION};

/// The first model version (version of the state machine's rules) that has API keys. Release 42a3f96 supports this version, but starts
/// new clusters at version 1.
const API_KEY_VERSION: u32 = 2;

#[derive(Clone, Copy)]
pub struct Release {
    /// The newest model version that the released nodes support.
    pub model_version: u32,
}

impl Release {
    /// Determines the old release's capabilities by querying a cluster that the release has just bootstrapped.
    pub async fn of(node: &Http) -> Self {
        let version = node.get("/cluster").await.expect(200).body["modelVersion"].clone();
        let version: u32 = serde_json::from_value(version).expect("the release reports its model version");
        Self { model_version: version.max(API_KEY_VERSION) }
    }

    /// Whether the release has the archive, deferred orders and a ledger in segment files. All three were released together.
    pub const fn has_archive(self) -> bool {
        self.model_version >= ARCHIVE_VERSION
    }

    /// Whether the release has the agent, the catalog, reversals and stocktakes.
    pub const fn has_shop_floor(self) -> bool {
        self.model_version >= SHOP_FLOOR_VERSION
    }

    /// Whether cancelling a transfer can book its units onto a removed row. That takes a reversal, and version 8 corrects it.
    pub const fn strands_units(self) -> bool {
        self.model_version == SHOP_FLOOR_VERSION
    }
}
