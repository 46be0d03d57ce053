//! Builds and serves this service's OpenAPI document.

use std::borrow::Cow;
use std::sync::LazyLock;

use axum::response::Response;
use holdfast_api::openapi::{self, Document};
use holdfast_api::routes::{
    AvailabilityRoute, DlqRoute, DocumentRoute, EventRoute, Route, SinkRoute, SubscribeRoute, ViewRoute,
    WebhookRoute,
};
use holdfast_api::{
    Availability, AvailabilityQuery, CatalogItem, CatalogPage, EVENT_STREAM, ErrorCode as Code,
    NewFilteredSubscription, header,
};
use holdfast_http::response::with_body;
use holdfast_http::{Routes, endpoint};
use holdfast_sdk::model::{self, ItemId, ItemName, Signal, StoreId};
use holdfast_service::events::{EventResults, MAX_EVENTS, StoreEvent};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde_json::json;

use super::sinks::{NewCursor, SinkBody, SinkList};
use super::subscriptions::Wanted;
use crate::app::App;
use crate::body::{
    Letter, LetterPage, Replayed, ResetBody, StateBody, StatePage, StoresBody, SubscriptionBody,
    Subscriptions,
};
use holdfast_metrics::CONTENT_TYPE;

/// The serialized document, built on first use.
static DOCUMENT: LazyLock<Vec<u8>> = LazyLock::new(|| document().into_json().to_string().into_bytes());

/// Returns this module's routes.
pub fn routes() -> Routes<App> {
    Routes::of(|DocumentRoute::Get| endpoint(show))
}

async fn show() -> Response {
    with_body(200, "application/json", DOCUMENT.clone())
}

/// Error codes of any operation that calls the cluster.
const CLUSTER: &[Code] = &[
    Code::Overloaded,
    Code::NoLeader,
    Code::OutcomeUnknown,
    Code::Stopped,
    Code::LedgerRebuilding,
    Code::LedgerDamaged,
];

const FEED_EVENTS: &str = "Server-sent events whose id is the cursor. The data of `movement` is a `Movement`, of `reset` a \
                           `ResetBody`, and of `error` a `Problem`.";

fn document() -> Document {
    let about = "Maintains a view of the stock, pushes movements to stores and accepts their events.";
    let mut document = Document::new("Holdfast sync service", about);
    describe_state(&mut document);
    describe_availability(&mut document);
    describe_subscriptions(&mut document);
    describe_events(&mut document);
    openapi::describe_stores(&mut document);
    describe_letters(&mut document);
    describe_sinks(&mut document);
    openapi::describe_service(&mut document, "Check readiness", CONTENT_TYPE);
    openapi::describe_tickets(&mut document);
    openapi::describe_itself(&mut document);
    openapi::describe_stock_webhooks::<ResetBody>(&mut document);
    document
}

fn describe_state(document: &mut Document) {
    document.tag("State");
    let signals: Vec<&str> = Signal::ALL.iter().map(|signal| signal.name()).collect();
    for &route in ViewRoute::ALL {
        match route {
            ViewRoute::Stores => document
                .operation(route, "stores", "Get each store's delivery progress")
                .query::<StoreId>("after", "The `next` value of the previous page.")
                .pages()
                .answers::<StoresBody>(200, "A page of stores.")
                .refuses(&[Code::ViewRebuilding]),
            ViewRoute::Rows => document
                .operation(route, "rows", "List a store's rows, each page from one consistent state")
.query::<String>("prefix", "Only items whose id starts with this text.")
.query::<bool>("lowStock", "Only rows at or below their `lowStockAt`.")
.query::<bool>("oversold", "Only rows that have promised more than they can supply.")
                .query::<ItemId>("after", "The `next` value of the previous page.")
                .pages()
                .answers::<StatePage>(200, "A page of rows.")
                .refuses(&[Code::ViewRebuilding]),
            ViewRoute::Row => document
                .operation(route, "row", "Get a row from the view")
                .answers::<StateBody>(200, "The row and the view's position.")
                .refuses(&[Code::UnknownItem, Code::ViewRebuilding]),
            ViewRoute::Feed => document
                .operation(route, "feed", "Stream a store's movements")
                .query::<holdfast_api::Cursor>(
                    "after",
                    "Resume after this cursor. By default the stream starts with all balances.",
                )
                .parameter(json!({
                    "name": header::LAST_EVENT_ID, "in": "header",
                    "description": "The cursor of the last event received. Overrides `after`.",
                    "schema": {"type": "string"},
                }))
                .parameter(json!({
                    "name": "signal", "in": "query",
                    "description": "Send only movements with one of these signals. Repeat the parameter, or separate the \
                                    signals with commas. Resets are still sent, and a `bookmark` event gives the cursor \
                                    after skipped movements.",
                    "schema": {"type": "array", "items": {"type": "string", "enum": signals}},
                }))
                .query::<String>("ticket", "A feed ticket, in place of the Authorization header.")
                .answers_any(200, FEED_EVENTS, EVENT_STREAM),
            ViewRoute::Catalog => document
                .operation(route, "catalog", "Find entries of the cluster's catalog by barcode or by name")
                .query::<model::Code>("code", "Only the item with this code.")
                .query::<ItemName>("q", "Only items with a word in their name that starts with each of these words.")
                .query::<bool>("kits", "Only kits.")
                .query::<model::Reference>("category", "Only items of this category.")
                .query::<model::Reference>("supplier", "Only items of this supplier.")
                .query::<String>("attribute", "Only items with this attribute, written as `size=M`. It may be repeated.")
                .query::<bool>("stopped", "Only items under a stop-sale.")
                .contains_in("the id, the name and the barcodes")
                .query::<bool>("uncataloged", "Whether items that have rows but no entry are listed too.")
                .query::<u64>("after", "The `next` value of the previous page.")
                .pages()
                .looks()
                .answers::<CatalogPage>(200, "A page of entries, which is empty if none matches.")
                .refuses(CLUSTER),
            ViewRoute::CatalogItem => document
                .operation(route, "catalogItem", "Get an item's entry in the cluster's catalog")
                .looks()
                .answers::<CatalogItem>(200, "The entry.")
                .refuses(&[Code::UnknownItem])
                .refuses(CLUSTER),
        };
    }
}

fn describe_availability(document: &mut Document) {
    document.tag("Availability");
    for &route in AvailabilityRoute::ALL {
        match route {
            AvailabilityRoute::Read => document
                .operation(route, "availability", "Read many items in many stores from one state of the view")
                .takes::<AvailabilityQuery>()
                .answers::<Availability>(200, "The availability, with the view's sequence number and lag.")
                .refuses(&[Code::UnknownGroup, Code::TooManyPairs, Code::ViewRebuilding])
                .refuses(CLUSTER),
        };
    }
}

fn describe_subscriptions(document: &mut Document) {
    document.tag("Subscriptions");
    document
        .operation(
            SubscribeRoute::Subscribe,
            "createSubscription",
            "Create a subscription with the request that a node takes",
        )
        .takes::<NewFilteredSubscription>()
        .answers::<SubscriptionBody>(201, "The subscription, with its secret.")
        .answers::<SubscriptionBody>(200, "The existing subscription, with its secret.")
        .refuses(&[Code::SubscriptionExists, Code::SubscriptionsFull])
        .refuses(CLUSTER);
    for &route in WebhookRoute::ALL {
        match route {
            WebhookRoute::List => document
                .operation(route, "subscriptions", "List a store's webhook subscriptions")
                .answers::<Subscriptions>(200, "The subscriptions.")
                .refuses(CLUSTER),
            WebhookRoute::Subscribe => document
                .operation(route, "subscribe", "Create a webhook subscription or rotate its secret")
                .takes::<Wanted>()
                .answers::<SubscriptionBody>(201, "The subscription, with its secret.")
                .answers::<SubscriptionBody>(200, "The existing subscription, with its secret.")
                .refuses(&[Code::SubscriptionExists, Code::SubscriptionsFull])
                .refuses(CLUSTER),
            WebhookRoute::Enable => document
                .operation(route, "enableSubscription", "Enable a subscription that a 410 response disabled")
                .answers::<SubscriptionBody>(200, "The enabled subscription.")
                .refuses(&[Code::UnknownSubscription])
                .refuses(CLUSTER),
            WebhookRoute::Unsubscribe => document
                .operation(route, "unsubscribe", "Delete a webhook subscription")
                .answers::<SubscriptionBody>(200, "The deleted subscription.")
                .refuses(&[Code::UnknownSubscription])
                .refuses(CLUSTER),
        };
    }
}

fn describe_events(document: &mut Document) {
    document.tag("Events");
    for &route in EventRoute::ALL {
        match route {
            EventRoute::Submit => document
                .operation(route, "takeEvents", "Submit store events")
                .takes::<Events>()
                .answers::<EventResults>(200, "All events were applied, now or earlier.")
                .answers::<EventResults>(207, "Some events were not applied. See each event's result.")
                .refuses(&[Code::DeadLetterExists, Code::DeadLetterTooLarge, Code::DeadLettersFull])
                .refuses(CLUSTER),
        };
    }
}

fn describe_letters(document: &mut Document) {
    document.tag("Dead letters");
    for &route in DlqRoute::ALL {
        match route {
            DlqRoute::List => document
                .operation(route, "letters", "List dead letters")
                .query::<StoreId>("storeId", "Filter by store.")
                .query::<u64>("after", "The `next` value of the previous page.")
                .pages()
                .answers::<LetterPage>(200, "A page of dead letters.")
                .refuses(CLUSTER),
            DlqRoute::Remove => document
                .operation(route, "removeLetter", "Delete a dead letter")
                .answers::<Letter>(200, "The deleted dead letter.")
                .refuses(&[Code::UnknownDeadLetter])
                .refuses(CLUSTER),
            DlqRoute::Replay => document
                .operation(route, "replayLetter", "Retry a dead letter")
                .answers::<Replayed>(200, "The retry succeeded and the dead letter was deleted.")
                .refuses(&[
                    Code::UnknownDeadLetter,
                    Code::UnknownSubscription,
                    Code::DeliveryFailed,
                    Code::UnknownItem,
                    Code::UnknownCode,
                    Code::KitConflict,
                    Code::WeightRequired,
                    Code::EventExists,
                    Code::EventTooOld,
                    Code::EventTableFull,
                    Code::QuantityOutOfRange,
                    Code::SeqAhead,
                    Code::CursorCompacted,
                ])
                .refuses(CLUSTER),
        };
    }
}

fn describe_sinks(document: &mut Document) {
    document.tag("Sinks");
    for &route in SinkRoute::ALL {
        match route {
            SinkRoute::List => document
                .operation(route, "sinks", "List the sinks with their cursors")
                .answers::<SinkList>(200, "The sinks of this instance."),
            SinkRoute::SetCursor => document
                .operation(route, "setSinkCursor", "Set where a sink continues")
                .takes::<NewCursor>()
                .answers::<SinkBody>(200, "The sink, with the cursor that was stored.")
                .refuses(&[
                    Code::UnknownRoute,
                    Code::CursorAhead,
                    Code::CursorCompacted,
                    Code::CursorOtherEpoch,
                ])
                .refuses(CLUSTER),
        };
    }
}

/// The schema of a request body with one event or several.
struct Events;

impl JsonSchema for Events {
    fn schema_name() -> Cow<'static, str> {
        "Events".into()
    }

    fn json_schema(generator: &mut SchemaGenerator) -> Schema {
        let event = generator.subschema_for::<StoreEvent>();
        let list = json!({"type": "array", "maxItems": MAX_EVENTS, "items": event});
        let object = json!({
            "type": "object", "additionalProperties": false, "required": ["events"], "properties": {"events": list},
        });
        json_schema!({"anyOf": [event, list, object]})
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::routes;

    #[test]
    fn the_document_and_the_router_have_the_same_routes() {
        let served = routes::all().mounted();
        assert!(served.contains(&("GET".to_owned(), "/state/{storeId}".to_owned())));
        assert_eq!(document().routes(), served);
    }

    #[test]
    fn the_document_describes_each_webhook_message_and_the_rate_limit() {
        let document = document().into_json();
        let (webhooks, callbacks) =
            (&document["webhooks"], &document["paths"]["/subscriptions"]["post"]["callbacks"]);
        assert_eq!(webhooks.as_object().unwrap().len(), 2);
        for (kind, name, item) in [
            ("stock.movements", "MovementsMessage", &webhooks["stock.movements"]),
            ("stock.reset", "ResetMessage", &webhooks["stock.reset"]),
            ("order.events", "OrderEventsMessage", &callbacks["order.events"]["{$request.body#/url}"]),
        ] {
            let body = &item["post"]["requestBody"]["content"]["application/json"];
            assert_eq!(body["schema"]["$ref"], format!("#/components/schemas/{name}"));
            assert_eq!(document["components"]["schemas"][name]["properties"]["type"]["const"], kind);
        }
        assert!(document["paths"]["/sinks"]["get"]["responses"]["429"].is_object());
    }

    #[test]
    fn every_route_has_an_access_rule() {
        let served = routes::all().mounted();
        let table = &holdfast_api::access::SYNC;
        let listed = table.iter().map(|access| (access.method.to_owned(), access.path.to_owned()));
        assert_eq!(listed.collect::<std::collections::BTreeSet<_>>(), served);
    }
}
