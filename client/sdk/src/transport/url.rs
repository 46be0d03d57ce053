//! Builds the paths and queries of requests. Every path comes from the route table.

use std::fmt::Display;

use holdfast_api::routes::Route;

/// The path of `route`, with `ids` in place of its parameters.
pub fn path(route: impl Route, ids: &[&(dyn Display + Sync)]) -> String {
    route.definition().path_with(ids)
}

/// Formats `&name=value` with the value percent-encoded. A plus sign is encoded too, because in a query it means a space.
pub fn parameter(name: &str, value: &str) -> String {
    let mut text = format!("&{name}=");
    for byte in value.bytes() {
        if byte.is_ascii_alphanumeric() || b"-_.:~@=,".contains(&byte) {
            text.push(char::from(byte));
        } else {
            text.push_str(&format!("%{byte:02X}"));
        }
    }
    text
}

/// A path to which query parameters are appended.
pub struct Url(pub String);

impl Url {
    /// Appends the parameter `name` if it has a value.
    pub fn with(mut self, name: &str, value: Option<impl Display>) -> Self {
        if let Some(value) = value {
            // IDs in the path are percent-encoded, so only the query can have contributed a question mark.
            self.0.push(if self.0.contains('?') { '&' } else { '?' });
            self.0.push_str(&parameter(name, &value.to_string())[1..]);
        }
        self
    }
}
