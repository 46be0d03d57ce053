//! The routes of the sync service, which describes them itself.

use crate::wire::route::{ADMIN, ANY_ROLE, READ, STOCK, families};

// Columns: method, path, what the caller needs, where the store is named.
families! {
    /// Routes that read from the sync service's view of the stock, and the catalog reads that it relays.
    ViewRoute {
        Stores: ("GET", "/stores", READ, AllStores),
        Rows: ("GET", "/state/{storeId}", READ, Named),
        Row: ("GET", "/state/{storeId}/{itemId}", READ, Named),
        Feed: ("GET", "/stores/{storeId}/feed", READ, Named),
        Catalog: ("GET", "/catalog", ANY_ROLE, NoStore),
        CatalogItem: ("GET", "/catalog/{itemId}", ANY_ROLE, NoStore),
    }
    /// Routes for a store's webhook subscriptions at the sync service.
    WebhookRoute {
        List: ("GET", "/stores/{storeId}/subscriptions", ADMIN, Named),
        Subscribe: ("POST", "/stores/{storeId}/subscriptions", ADMIN, Named),
        Unsubscribe: ("DELETE", "/stores/{storeId}/subscriptions/{subscriptionId}", ADMIN, Named),
        Enable: ("POST", "/stores/{storeId}/subscriptions/{subscriptionId}/enable", ADMIN, Named),
    }
    /// The route with which the sync service creates a subscription from the same request as a node.
    SubscribeRoute {
        Subscribe: ("POST", "/subscriptions", ADMIN, Named),
    }
    /// Routes through which stores report events to the sync service.
    EventRoute {
        Submit: ("POST", "/stores/{storeId}/events", STOCK, Named),
    }
    /// Routes for the message brokers to which the sync service publishes the feed.
    SinkRoute {
        List: ("GET", "/sinks", ADMIN, AllStores),
        SetCursor: ("PUT", "/sinks/{sinkId}/cursor", ADMIN, AllStores),
    }
    /// Routes for the sync service's dead-letter queue.
    DlqRoute {
        List: ("GET", "/dlq", STOCK, Parameter),
        Remove: ("DELETE", "/dlq/{letterId}", ADMIN, AllStores),
        Replay: ("POST", "/dlq/{letterId}/replay", ADMIN, AllStores),
    }
}
