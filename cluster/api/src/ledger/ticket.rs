//! Feed tickets: short-lived credentials that go in a feed's URL, because a browser's `EventSource` cannot send headers.

use holdfast_model::StoreId;
use serde::{Deserialize, Serialize};

use crate::routes::{Access, FeedRoute, ViewRoute};

/// The query parameter that carries a ticket.
pub const PARAMETER: &str = "ticket";

/// The query parameter with which a service checks the ticket of an open stream, which outlives the ticket but not its API key.
pub const OPEN_STREAM: &str = "openStream";

/// The lifetime of a ticket if the request sets none, in seconds. It covers the reconnects after a failover or a restart.
pub const DEFAULT_TTL_SECONDS: u64 = 300;

/// The longest lifetime of a ticket, in seconds. URLs end up in the logs of proxies, so a ticket must not last long.
pub const MAX_TTL_SECONDS: u64 = 3600;

/// The most stores that a request may restrict a ticket to. They are part of the ticket, which must fit in a URL.
pub const MAX_STORES: usize = 64;

/// The size limit of a request for a ticket, in bytes: several times what [`MAX_STORES`] IDs take.
pub const MAX_REQUEST_BYTES: usize = 64 << 10;

/// Requests a feed ticket.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[non_exhaustive]
pub struct NewFeedTicket {
    /// How long the ticket can open streams, in seconds. Defaults to 300.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schemars(extend("minimum" = 1, "maximum" = 3600)))]
    pub ttl_seconds: Option<u64>,
    /// Restricts the ticket to these of the caller's stores. If absent, the ticket has the caller's scope.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schemars(extend("minItems" = 1, "maxItems" = 64)))]
    pub stores: Option<Vec<StoreId>>,
}

/// A feed ticket.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct FeedTicket {
    /// The value for a feed's `ticket` parameter. It needs no URL encoding.
    pub ticket: String,
    /// Milliseconds until the ticket expires.
    pub expires_in_ms: u64,
}

impl FeedTicket {
    /// Builds the response that returns `ticket`.
    #[must_use]
    pub const fn new(ticket: String, expires_in_ms: u64) -> Self {
        Self { ticket, expires_in_ms }
    }
}

/// Returns the ticket in a request's query if the route accepts tickets, which only the two event streams do.
#[must_use]
pub fn find(access: Access, query: Option<&str>) -> Option<&str> {
    let query = query?;
    let is_feed = [FeedRoute::Stream.access(), ViewRoute::Feed.access()]
        .iter()
        .any(|feed| feed.path == access.path && feed.method == access.method);
    if !is_feed {
        return None;
    }
    query.split('&').find_map(|pair| pair.strip_prefix(PARAMETER)?.strip_prefix('='))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::routes::{NODE, SYNC};

    #[test]
    fn only_the_event_streams_accept_a_ticket() {
        let query = Some("tickets=no&after=1&ticket=hft_abc");
        let accepting =
            NODE.iter().chain(SYNC.iter()).filter(|access| find(**access, query) == Some("hft_abc"));
        assert_eq!(
            accepting.map(|access| access.path).collect::<Vec<_>>(),
            ["/feed", "/stores/{storeId}/feed"]
        );
    }
}
