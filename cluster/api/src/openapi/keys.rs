//! Describes the routes for API keys and the caller's identity.

use super::Document;
use crate::routes::{KeyRoute, Route};
use crate::{ApiKeyList, ErrorCode as Code, MadeApiKey, NewApiKey, WhoAmI};

/// Adds the operations for API keys and the caller's identity.
pub fn describe_keys(document: &mut Document) {
    document.tag("Callers");
    for &route in KeyRoute::ALL {
        match route {
            KeyRoute::WhoAmI => document
                .operation(route, "whoAmI", "Get the authenticated caller")
                .answers::<WhoAmI>(200, "The caller.")
                .refuses(&[Code::Malformed, Code::NoLeader, Code::Stopped]),
            KeyRoute::List => document
                .operation(route, "apiKeys", "List API keys")
                .looks()
                .answers::<ApiKeyList>(200, "The keys."),
            KeyRoute::Create => document
                .operation(route, "createApiKey", "Create an API key")
                .takes::<NewApiKey>()
                .changes()
                .creates::<MadeApiKey>("The key")
                .refuses(&[Code::ApiKeyExists, Code::ApiKeysFull, Code::TooManyStores, Code::SecurityOff]),
            KeyRoute::Revoke => document
                .operation(route, "revokeApiKey", "Revoke an API key")
                .changes()
                .answers::<MadeApiKey>(200, "The key.")
                .refuses(&[Code::UnknownApiKey, Code::UnsupportedMediaType]),
        };
    }
}
