//! The routes of the ledger and the change feed, with their OpenAPI descriptions.

use crate::wire::route::{PUBLIC, READ, families};

// Columns: method, path, what the caller needs, where the store is named.
families! {
    /// Routes that read the ledger page by page.
    MovementRoute {
        List: ("GET", "/movements", READ, Parameter),
        History: ("GET", "/inventory/{storeId}/items/{itemId}/movements", READ, Named),
        Order: ("GET", "/orders/{orderId}/movements", READ, LookedUp),
        Run: ("GET", "/runs/{runId}", READ, NoStore),
    }
    /// The route that sums up promises, counts and losses from the ledger.
    ReportRoute {
        Get: ("GET", "/report", READ, LookedUp),
    }
    /// Routes that report on stock: its value, and its movements in a period by item and in money.
    StockReportRoute {
        Value: ("GET", "/report/stock-value", READ, LookedUp),
        Items: ("GET", "/report/items", READ, LookedUp),
        Period: ("GET", "/report/period", READ, LookedUp),
    }
    /// Routes for the change feed, and for a snapshot to start it from.
    FeedRoute {
        Stream: ("GET", "/feed", READ, Parameter),
        Snapshot: ("GET", "/snapshot", READ, Parameter),
    }
    /// The route that issues a feed ticket. The sync service relays it to the cluster.
    TicketRoute {
        Issue: ("POST", "/feed/tickets", READ, NoStore),
    }
    /// The route that checks a feed ticket. It is public, because the ticket in its query is the credential.
    TicketCheckRoute {
        Get: ("GET", "/feed/ticket", PUBLIC, NoStore),
    }
}

#[cfg(feature = "openapi")]
pub(crate) mod openapi {
    use holdfast_model::{Actor, Description, ItemId, Reference, RunId, StoreId};
    use serde_json::json;

    use super::StockReportRoute;
    use super::{FeedRoute, MovementRoute, ReportRoute, TicketCheckRoute, TicketRoute};
    use crate::header;
    use crate::ledger::{Cursor, FeedLine, MovementPage, Report, Run, SnapshotLine, StoreChanges};
    use crate::ledger::{ItemReport, PeriodReport, StockValueReport};
    use crate::openapi::Document;
    use crate::problem::ErrorCode as Code;
    use crate::problem::codes::LEDGER;
    use crate::ticket::{FeedTicket, NewFeedTicket};
    use crate::wire::route::Route;
    use crate::{EVENT_STREAM, Identity, NDJSON, ticket};

    /// Adds the reports on stock.
    pub fn describe_stock_reports(document: &mut Document) {
        const REFUSALS: &[Code] = &[
            Code::UnknownItem,
            Code::CursorCompacted,
            Code::Overloaded,
            Code::LedgerRebuilding,
            Code::LedgerDamaged,
        ];
        const ZONE: &str =
            "The IANA time zone of the days, such as `Europe/Madrid`. The default is the chain's.";
        document
            .operation(
                StockReportRoute::Value,
                "stockValue",
                "Report the value of the stock by store and category",
            )
            .query::<StoreId>("storeId", "Only this store.")
            .query::<StoreId>("after", "The `next` value of the previous page.")
            .query::<String>(
                "at",
                "A past time in RFC 3339, or a date for the end of that day. The default is now.",
            )
            .query::<String>("timeZone", "The IANA time zone of a date in `at`. The default is the chain's.")
            .pages()
            .looks()
            .answers::<StockValueReport>(200, "A page of the caller's stores.")
            .refuses(REFUSALS);
        let day = |name: &str, about: &str| json!({"name": name, "in": "query", "description": about, "schema": {"type": "string", "format": "date"}});
        let from = day(
            "from",
            "The first day. Without it, the report covers four weeks, or the closed period that ends on `to`.",
        );
        let to = day("to", "The last day. The default is today.");
        document
            .operation(
                StockReportRoute::Period,
                "periodReport",
                "Report each store's opening value, movements, revaluation and closing value",
            )
            .query::<StoreId>("storeId", "Only this store.")
            .parameter(from.clone())
            .parameter(to.clone())
            .query::<String>("timeZone", ZONE)
            .query::<String>("after", "The `next` value of the previous page.")
            .pages()
            .looks()
            .answers::<PeriodReport>(200, "A page of the caller's stores.")
            .refuses(REFUSALS);
        document
            .operation(
                StockReportRoute::Items,
                "itemReport",
                "Report each item's opening balance, movements and closing balance",
            )
            .parameter(json!({
                "name": "storeId", "in": "query", "required": true, "description": "The store.",
                "schema": {"$ref": "#/components/schemas/StoreId"},
            }))
            .parameter(from)
            .parameter(to)
            .query::<String>("timeZone", ZONE)
            .query::<Reference>("category", "Only items of this category.")
            .query::<u64>("after", "The `next` value of the previous page.")
            .pages()
            .looks()
            .answers::<ItemReport>(200, "A page of the store's items.")
            .refuses(REFUSALS);
    }

    /// Adds the operations for movements, the change feed and the snapshot that a consumer starts from.
    pub fn describe_ledger(document: &mut Document) {
        document.tag("Movements");
        for &route in MovementRoute::ALL {
            match route {
                MovementRoute::List => document
                    .operation(route, "movements", "List ledger records, oldest first")
                    .query::<u64>("after", "Start after this sequence number. Defaults to 0.")
                    .query::<u64>("before", "List the records before this sequence number, newest first.")
                    .query::<StoreId>("storeId", "Filter by store.")
                    .query::<ItemId>("itemId", "Filter by item.")
                    .query::<Reference>("reference", "Only records with exactly this reference.")
                    .query::<Reference>(
                        "documentNumber",
                        "Only records whose reference is this number, whatever its case, separators and leading zeros.",
                    )
                    .query::<bool>("supplierReturns", "Only the movements of goods that went back to their supplier, and the reversals of adjustments and write-offs.")
                    .query::<RunId>("runId", "Only the movements of this import or stocktake.")
                    .query::<bool>(
                        "orderEvents",
                        "With `storeId`: also the events of its orders. It needs access to all stores.",
                    )
                    .query::<Actor>("actor", "Only the records of this API key or token subject.")
                    .query::<Description>("staff", "Only the movements with exactly this staff name.")
                    .refuses(&[Code::UnknownRun])
                    .pages()
                    .looks()
                    .answers::<MovementPage>(200, "A page of records.")
                    .refuses(LEDGER),
                MovementRoute::Order => document
                    .operation(route, "orderHistory", "List an order's events and movements, newest first")
                    .query::<u64>("before", "Start before this sequence number.")
                    .pages()
                    .looks()
                    .answers::<MovementPage>(200, "A page of the records that the caller may see.")
                    .refuses(&[Code::UnknownOrder])
                    .refuses(LEDGER),
                MovementRoute::Run => document
                    .operation(route, "run", "Find the movements of an import or a posted stocktake")
                    .looks()
                    .answers::<Run>(200, "The run.")
                    .refuses(&[Code::UnknownRun]),
                MovementRoute::History => document
                    .operation(route, "history", "List a row's movements, newest first")
                    .query::<u64>("before", "Start before this sequence number.")
                    .pages()
                    .looks()
                    .answers::<MovementPage>(200, "A page of movements.")
                    .refuses(&[Code::UnknownItem])
                    .refuses(LEDGER),
            };
        }
        crate::writes::movements(document);
        document
            .operation(
                ReportRoute::Get,
                "report",
                "Report promises kept and broken, count accuracy and losses",
            )
            .query::<StoreId>("storeId", "Only this store. Defaults to all of the caller's stores.")
            .query::<String>(
                "from",
                "The first day, such as 2026-11-24, at most 365 days ago. Defaults to 27 days before `to`.",
            )
            .query::<String>("to", "The last day. Defaults to today.")
            .query::<String>(
                "timeZone",
                "The IANA time zone of the days, such as Europe/London. Defaults to UTC.",
            )
            .looks()
            .answers::<Report>(200, "The report.")
            .refuses(&[Code::Overloaded])
            .refuses(LEDGER);
        let list = |name: &str, about: &str, item| {
            json!({
                "name": name, "in": "query", "description": about, "explode": true,
                "schema": {"type": "array", "items": item},
            })
        };
        let resumed = json!({
            "name": header::LAST_EVENT_ID, "in": "header",
            "description": "The cursor of the last event received. Overrides `after`.",
            "schema": {"type": "string"},
        });
        for &route in FeedRoute::ALL {
            match route {
                FeedRoute::Stream => document
                    .operation(route, "feed", "Stream the change feed")
                    .query::<Cursor>(
                        "after",
                        "Resume after this cursor. By default only new records are sent.",
                    )
                    .parameter(list(
                        "storeId",
                        "Only these stores; at most 1,000 different ones.",
                        json!({"type": "string"}),
                    ))
                    .parameter(list(
                        "itemId",
                        "Only these items; at most 1,000 different ones.",
                        json!({"type": "string"}),
                    ))
                    .parameter(list(
                        "kind",
                        "Only these kinds; may be separated by commas.",
                        json!({"type": "string"}),
                    ))
                    .parameter(list(
                        "signal",
                        "Only movements with one of these signals; may be separated by commas.",
                        json!({"type": "string"}),
                    ))
                    .query::<bool>("restricted", "With `storeId`: show order events as a key for only those stores sees them.")
                    .query::<String>("ticket", "A feed ticket, in place of the Authorization header.")
                    .query::<String>(
                        "copy",
                        "Load these parts of one store's data and follow their changes, as NDJSON: `rows`, `items` or \
                         `catalog`, `orders`, `transfers`, `blocks`, `stocktakes`, and `activity` or `movements`, separated \
                         by commas. It excludes the other filters and `ticket`.",
                    )
                    .query::<String>("resume", "With `copy`: the token of the last line that was applied.")
                    .parameter(resumed.clone())
                    .answers_any(200, "Server-sent events whose id is the cursor.", EVENT_STREAM)
                    .answers_lines::<StoreChanges>(200, "With `copy`.", &format!("{NDJSON}; profile=copy"))
                    .answers_lines::<FeedLine>(
                        200,
                        "Server-sent events or NDJSON. With `copy`, the lines have the fields of `StoreChanges`.",
                        NDJSON,
                    )
                    .refuses(&[
                        Code::NotAcceptable,
                        Code::CursorAhead,
                        Code::CursorOtherEpoch,
                        Code::CursorCompacted,
                        Code::ModelVersion,
                    ])
                    .refuses(&[Code::Overloaded, Code::NoLeader, Code::Stopped]),
                FeedRoute::Snapshot => document
                    .operation(route, "snapshot", "Stream the rows or open holds as of one sequence number")
                    .query::<StoreId>("storeId", "Filter by store.")
                    .query_of("of", &["rows", "holds"], "What the snapshot contains. Defaults to `rows`.")
                    .looks()
                    .answers_lines::<SnapshotLine>(
                        200,
                        "A header line, the rows or holds, and an end line.",
                        NDJSON,
                    )
                    .refuses(&[Code::Overloaded, Code::Stopped]),
            };
        }
    }

    /// Adds the operation that issues a feed ticket, which a node and the sync service both serve.
    pub fn describe_tickets(document: &mut Document) {
        document.tag("Callers");
        document
            .operation(TicketRoute::Issue, "issueFeedTicket", "Issue a short-lived ticket for the feeds")
            .may_take::<NewFeedTicket>()
            .answers::<FeedTicket>(200, "The ticket.")
            .refuses(&[Code::Unauthenticated, Code::Forbidden, Code::SecurityOff])
            .refuses(&[Code::Overloaded, Code::NoLeader, Code::OutcomeUnknown, Code::Stopped]);
    }

    /// Adds the operation with which a node checks a feed ticket.
    pub fn describe_ticket_check(document: &mut Document) {
        document.tag("Callers");
        document
            .operation(TicketCheckRoute::Get, "checkFeedTicket", "Check a feed ticket")
            .parameter(json!({
                "name": ticket::PARAMETER, "in": "query", "required": true,
                "description": "The ticket to check.", "schema": {"type": "string"},
            }))
            .query::<bool>(
                ticket::OPEN_STREAM,
                "Checks only that the credentials which requested the ticket are still valid. The response then names nobody.",
            )
            .answers::<Identity>(200, "The ticket's principal, scope and remaining lifetime.")
            .refuses(&[Code::Unauthenticated, Code::RateLimited, Code::NoLeader, Code::Stopped]);
    }
}
