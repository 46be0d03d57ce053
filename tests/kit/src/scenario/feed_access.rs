//! The keys and the row with which the tests of CORS and feed tickets start.

use serde_json::json;
use tempfile::NamedTempFile;

use crate::{ADMIN_KEY, Http};

/// Writes the admin key to a file, for the order and sync services to authenticate with.
pub fn service_key() -> NamedTempFile {
    let file = NamedTempFile::new().unwrap();
    std::fs::write(&file, ADMIN_KEY).unwrap();
    file
}

/// Creates a row in S1 and the key `till`, which is restricted to S1 and S2, and returns the key's secret.
pub async fn set_up(admin: &Http) -> String {
    admin.post("/admin/newSKU", json!({"storeId": "S1", "itemId": "A", "available": 9})).await.expect(201);
    let key = json!({"name": "till", "roles": ["stock"], "stores": ["S1", "S2"]});
    admin.post("/keys", key).await.expect(201).body["secret"].as_str().unwrap().to_owned()
}
