//! The route table: the only definition of each route's method, path and access rule.
//!
//! Routes are grouped in families, one enum each. A server's router and its OpenAPI document both match on these enums
//! without a wildcard, so a new route does not compile until it has a handler and a description. Later releases add
//! variants, so code outside this repository should not match on them exhaustively.

use holdfast_model::Role;

/// The authentication or role that a route requires.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Need {
    /// The route is public.
    Nothing,
    /// The caller must be authenticated, with any role.
    AnyRole,
    /// The caller must have this role.
    Role(Role),
}

/// How a route is authorized for a caller that is restricted to specific stores.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Scope {
    /// The caller must have access to every store that the path or the request's commands name.
    Named,
    /// The store is in the `storeId` query parameter, which a restricted caller must pass.
    Parameter,
    /// The resource is looked up first, and returned only if the caller has access to all of its stores.
    LookedUp,
    /// The route concerns no store, so a restricted caller may use it.
    NoStore,
    /// The route concerns all stores, so a restricted caller may not use it.
    AllStores,
}

/// A route and its access rule.
#[derive(Debug, Clone, Copy)]
pub struct Access {
    /// The HTTP method.
    pub method: &'static str,
    /// The path pattern, in the router's syntax.
    pub path: &'static str,
    /// The authentication or role that the route requires.
    pub need: Need,
    /// How store restrictions apply to the route.
    pub scope: Scope,
}

/// An enum of related routes, such as all hold routes, with one variant per route.
pub trait Route: Copy + 'static {
    /// Every route of this enum. The methods of one path appear in the `Allow` header in this order.
    const ALL: &'static [Self];

    /// The route's method, path and access rule.
    fn definition(self) -> Access;
}

const PUBLIC: Need = Need::Nothing;
const ANY_ROLE: Need = Need::AnyRole;
pub(crate) const READ: Need = Need::Role(Role::Read);
pub(crate) const SELL: Need = Need::Role(Role::Sell);
const STOCK: Need = Need::Role(Role::Stock);
pub(crate) const ADMIN: Need = Need::Role(Role::Admin);

/// Defines an enum of related routes and implements `Route` for it.
macro_rules! family {
    (
        $(#[$doc:meta])*
        $family:ident { $($route:ident: ($method:literal, $path:literal, $need:expr, $scope:ident),)* }
    ) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum $family {
            $(#[doc = concat!("`", $method, " ", $path, "`")] $route,)*
        }

        impl $family {
            /// The route's method, path and access rule. Unlike [`Route::definition`], this is usable in constants.
            #[must_use]
            pub const fn access(self) -> Access {
                match self {
                    $(Self::$route => Access { method: $method, path: $path, need: $need, scope: Scope::$scope },)*
                }
            }
        }

        impl Route for $family {
            const ALL: &'static [Self] = &[$(Self::$route),*];

            fn definition(self) -> Access {
                self.access()
            }
        }
    };
}

/// Defines every route enum, and the lists in which the node and the sync service look up access rules.
macro_rules! route_table {
    (
        node { $($(#[$node_doc:meta])* $node:ident { $($node_route:ident: $node_row:tt,)* })* }
        sync { $($(#[$sync_doc:meta])* $sync:ident { $($sync_route:ident: $sync_row:tt,)* })* }
        both { $($(#[$both_doc:meta])* $both:ident { $($both_route:ident: $both_row:tt,)* })* }
    ) => {
        $(family! { $(#[$node_doc])* $node { $($node_route: $node_row,)* } })*
        $(family! { $(#[$sync_doc])* $sync { $($sync_route: $sync_row,)* } })*
        $(family! { $(#[$both_doc])* $both { $($both_route: $both_row,)* } })*

        /// The routes of a node.
        pub const NODE: &[Access] = &[$($($node::$node_route.access(),)*)* $($($both::$both_route.access(),)*)*];

        /// The routes of the sync service.
        pub const SYNC: &[Access] = &[$($($sync::$sync_route.access(),)*)* $($($both::$both_route.access(),)*)*];
    };
}

// Columns: method, path, what the caller needs, where the store is named.
route_table! {
    node {
        /// Routes that create, read and change stock rows.
        StockRoute {
            Get: ("GET", "/inventory/{storeId}/items/{itemId}", READ, Named),
            ListByStore: ("GET", "/inventory/{storeId}/items", READ, Named),
            ListByItem: ("GET", "/items/{itemId}", READ, AllStores),
            Create: ("POST", "/admin/newSKU", STOCK, Named),
            Remove: ("DELETE", "/inventory/{storeId}/items/{itemId}", STOCK, Named),
            Adjust: ("POST", "/inventory/{storeId}/items/{itemId}/adjust", STOCK, Named),
            Count: ("POST", "/inventory/{storeId}/items/{itemId}/count", STOCK, Named),
            Sale: ("POST", "/inventory/{storeId}/items/{itemId}/sale", STOCK, Named),
            Receive: ("POST", "/inventory/{storeId}/items/{itemId}/receive", STOCK, Named),
            SetPolicy: ("PUT", "/inventory/{storeId}/items/{itemId}/policy", STOCK, Named),
            Retire: ("POST", "/inventory/{storeId}/items/{itemId}/retire", STOCK, Named),
            Reactivate: ("POST", "/inventory/{storeId}/items/{itemId}/reactivate", STOCK, Named),
            OrdersAtRisk: ("GET", "/inventory/{storeId}/items/{itemId}/orders-at-risk", READ, Named),
        }
        /// Routes for single-line holds, addressed by their row. The order service serves these too.
        RowHoldRoute {
            Reserve: ("POST", "/inventory/{storeId}/items/{itemId}/reserve", SELL, Named),
            Confirm: ("POST", "/inventory/{storeId}/items/{itemId}/confirm", SELL, Named),
            Release: ("POST", "/inventory/{storeId}/items/{itemId}/release", SELL, Named),
        }
        /// Routes for holds with any number of lines.
        HoldRoute {
            Create: ("POST", "/holds", SELL, Named),
            List: ("GET", "/holds", READ, LookedUp),
            Get: ("GET", "/holds/{holdId}", READ, LookedUp),
            Confirm: ("POST", "/holds/{holdId}/confirm", SELL, Named),
            Release: ("POST", "/holds/{holdId}/release", SELL, Named),
            Extend: ("POST", "/holds/{holdId}/extend", SELL, Named),
            ReplaceLines: ("PUT", "/holds/{holdId}/lines", SELL, Named),
        }
        /// Routes for transfers between stores.
        TransferRoute {
            Create: ("POST", "/transfers", STOCK, Named),
            List: ("GET", "/transfers", READ, LookedUp),
            Get: ("GET", "/transfers/{transferId}", READ, LookedUp),
            Receive: ("POST", "/transfers/{transferId}/receive", STOCK, Named),
            Close: ("POST", "/transfers/{transferId}/close", STOCK, Named),
            Cancel: ("POST", "/transfers/{transferId}/cancel", STOCK, Named),
        }
        /// Routes for orders. The order service serves these too.
        OrderRoute {
            Place: ("POST", "/orders", SELL, Named),
            List: ("GET", "/orders", READ, LookedUp),
            Get: ("GET", "/orders/{orderId}", READ, LookedUp),
            ReplaceLines: ("PUT", "/orders/{orderId}/lines", SELL, Named),
            Pay: ("POST", "/orders/{orderId}/payment", SELL, Named),
            Cancel: ("POST", "/orders/{orderId}/cancel", SELL, Named),
            Refund: ("POST", "/orders/{orderId}/refund", SELL, Named),
            Extend: ("POST", "/orders/{orderId}/extend", SELL, Named),
            // These two commands accept the sell role or the stock role, which the write path checks.
            Fulfil: ("POST", "/orders/{orderId}/fulfillments", ANY_ROLE, Named),
            Return: ("POST", "/orders/{orderId}/returns", ANY_ROLE, Named),
        }
        /// Routes for blocked stock. A block is a hold, so `HoldRoute` reads and lists it.
        BlockRoute {
            Create: ("POST", "/blocks", STOCK, Named),
            Release: ("POST", "/blocks/{holdId}/release", STOCK, Named),
            WriteOff: ("POST", "/blocks/{holdId}/write-off", STOCK, Named),
        }
        /// Routes for groups of stores.
        GroupRoute {
            List: ("GET", "/groups", READ, AllStores),
            Get: ("GET", "/groups/{groupId}", READ, LookedUp),
            Set: ("PUT", "/groups/{groupId}", STOCK, AllStores),
            Delete: ("DELETE", "/groups/{groupId}", STOCK, AllStores),
        }
        /// Routes for subscriptions and dead letters. Reads need the admin role too, because they can reveal webhook secrets.
        RegistryRoute {
            Subscribe: ("POST", "/subscriptions", ADMIN, Named),
            ListSubscriptions: ("GET", "/subscriptions", ADMIN, Parameter),
            GetSubscription: ("GET", "/subscriptions/{subscriptionId}", ADMIN, AllStores),
            Unsubscribe: ("DELETE", "/subscriptions/{subscriptionId}", ADMIN, Named),
            KeepLetter: ("POST", "/dead-letters", ADMIN, Named),
            ListLetters: ("GET", "/dead-letters", ADMIN, Parameter),
            GetLetter: ("GET", "/dead-letters/{deadLetterId}", ADMIN, AllStores),
            RemoveLetter: ("DELETE", "/dead-letters/{deadLetterId}", ADMIN, AllStores),
            RequeueLetter: ("POST", "/dead-letters/{deadLetterId}/requeue", ADMIN, AllStores),
        }
        /// Routes that carry many commands or calls in one request. Each command or call is authorized separately.
        BatchRoute {
            Commands: ("POST", "/batch", ANY_ROLE, Named),
            Calls: ("POST", "/calls", ANY_ROLE, NoStore),
        }
        /// Routes that read the ledger page by page.
        MovementRoute {
            List: ("GET", "/movements", READ, Parameter),
            History: ("GET", "/inventory/{storeId}/items/{itemId}/movements", READ, Named),
        }
        /// The route that takes back a movement that never happened.
        ReversalRoute {
            Reverse: ("POST", "/movements/{seq}/reverse", STOCK, Named),
        }
        /// Routes for the change feed, and for a snapshot to start it from.
        FeedRoute {
            Stream: ("GET", "/feed", READ, Parameter),
            Snapshot: ("GET", "/snapshot", READ, Parameter),
        }
        /// Routes for the replicated settings and for trimming the ledger.
        SettingsRoute {
            Get: ("GET", "/config", READ, NoStore),
            Configure: ("PUT", "/config", ADMIN, AllStores),
            TrimLedger: ("POST", "/ledger/trim", ADMIN, AllStores),
        }
        /// Routes for cluster status and administration.
        ClusterRoute {
            Status: ("GET", "/cluster", READ, NoStore),
            AddMember: ("POST", "/cluster/members", ADMIN, AllStores),
            RemoveMember: ("DELETE", "/cluster/members/{id}", ADMIN, AllStores),
            PromoteMember: ("POST", "/cluster/members/{id}/promote", ADMIN, AllStores),
            TransferLeadership: ("POST", "/cluster/leader", ADMIN, AllStores),
            RaiseModelVersion: ("POST", "/cluster/model-version", ADMIN, AllStores),
            TakeSnapshot: ("POST", "/cluster/snapshot", ADMIN, AllStores),
            Backup: ("GET", "/cluster/backup", ADMIN, AllStores),
            BackupStored: ("POST", "/cluster/backup/stored", ADMIN, AllStores),
            Audit: ("GET", "/audit", ADMIN, AllStores),
        }
        /// Routes for the responding node's copy of the archive.
        ArchiveRoute {
            Status: ("GET", "/archive", READ, NoStore),
            AcceptLoss: ("POST", "/archive/accept-loss", ADMIN, AllStores),
        }
        /// Routes that give an operator an overview of the members, the refusals and the stores.
        OverviewRoute {
            Nodes: ("GET", "/cluster/nodes", READ, NoStore),
            Refusals: ("GET", "/refusals", READ, AllStores),
            Stores: ("GET", "/stores", READ, AllStores),
        }
        /// Routes for API keys and the caller's identity.
        KeyRoute {
            WhoAmI: ("GET", "/whoami", ANY_ROLE, NoStore),
            List: ("GET", "/keys", ADMIN, AllStores),
            Create: ("POST", "/keys", ADMIN, AllStores),
            Revoke: ("DELETE", "/keys/{name}", ADMIN, AllStores),
        }
        /// The route that checks a feed ticket. It is public, because the ticket in its query is the credential.
        TicketCheckRoute {
            Get: ("GET", "/feed/ticket", PUBLIC, NoStore),
        }
        /// The dashboard's static files. They are public: the page fetches its data with its user's credentials.
        DashboardRoute {
            Page: ("GET", "/", PUBLIC, NoStore),
            File: ("GET", "/dashboard/{file}", PUBLIC, NoStore),
        }
    }
    sync {
        /// Routes that read from the sync service's view of the stock.
        ViewRoute {
            Stores: ("GET", "/stores", READ, AllStores),
            Rows: ("GET", "/state/{storeId}", READ, Named),
            Row: ("GET", "/state/{storeId}/{itemId}", READ, Named),
            Feed: ("GET", "/stores/{storeId}/feed", READ, Named),
        }
        /// Routes for a store's webhook subscriptions at the sync service.
        WebhookRoute {
            List: ("GET", "/stores/{storeId}/subscriptions", ADMIN, Named),
            Subscribe: ("POST", "/stores/{storeId}/subscriptions", ADMIN, Named),
            Unsubscribe: ("DELETE", "/stores/{storeId}/subscriptions/{subscriptionId}", ADMIN, Named),
            Enable: ("POST", "/stores/{storeId}/subscriptions/{subscriptionId}/enable", ADMIN, Named),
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
            List: ("GET", "/dlq", ADMIN, Parameter),
            Remove: ("DELETE", "/dlq/{letterId}", ADMIN, AllStores),
            Replay: ("POST", "/dlq/{letterId}/replay", ADMIN, AllStores),
        }
    }
    both {
        /// The route that reads many items in many stores. It changes nothing, and is a POST only for the size of its query.
        AvailabilityRoute {
            Read: ("POST", "/availability", READ, LookedUp),
        }
        /// The route that issues a feed ticket. The sync service relays it to the cluster.
        TicketRoute {
            Issue: ("POST", "/feed/tickets", READ, NoStore),
        }
        /// Routes for health probes and metrics, which every server has.
        HealthRoute {
            Live: ("GET", "/livez", PUBLIC, NoStore),
            Ready: ("GET", "/readyz", PUBLIC, NoStore),
            Metrics: ("GET", "/metrics", PUBLIC, NoStore),
        }
        /// The OpenAPI document, which every server has.
        DocumentRoute {
            Get: ("GET", "/openapi.json", PUBLIC, NoStore),
        }
    }
}
