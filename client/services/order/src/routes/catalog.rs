//! The catalog routes that a storefront needs. The service relays no catalog write, just as it relays no write to stock rows.
//!
//! A storefront may pass an entry on to a browser, so no caller gets costs here, whatever its role.

use holdfast_api::openapi::{Document, describe_launch_status};
use holdfast_api::routes::{Access, CatalogRoute, Route};
use holdfast_api::{CatalogItem, CatalogPage, ErrorCode};
use holdfast_http::Routes;
use holdfast_sdk::model::{Code, ItemId, ItemName, Reference};

use super::endpoints::{read, redacted_read};
use crate::app::App;

/// The reads among the cluster's catalog routes.
#[derive(Debug, Clone, Copy)]
enum CatalogRead {
    List,
    Get,
    Launch,
}

impl Route for CatalogRead {
    const ALL: &'static [Self] = &[Self::List, Self::Get, Self::Launch];

    fn definition(self) -> Access {
        match self {
            Self::List => CatalogRoute::List.definition(),
            Self::Get => CatalogRoute::Get.definition(),
            Self::Launch => CatalogRoute::Launch.definition(),
        }
    }
}

/// Returns this module's routes.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        CatalogRead::List => redacted_read::<(), _>(route, |page: &mut CatalogPage| {
            page.items.iter_mut().for_each(CatalogItem::hide_cost);
        }),
        CatalogRead::Get => redacted_read::<ItemId, _>(route, CatalogItem::hide_cost),
        CatalogRead::Launch => read::<ItemId>(route),
    })
}

/// Adds this module's routes to the service's OpenAPI document.
pub fn describe(document: &mut Document) {
    document.tag("Catalog");
    document
        .operation(CatalogRead::List, "catalog", "Find catalog entries by barcode or by name")
        .query::<Code>(
            "code",
            "Only the item with this code. A GTIN is also found inside a GS1 element string or Digital Link.",
        )
        .query::<ItemName>("q", "Only items with a word in their name that starts with each of these words.")
        .query::<bool>("kits", "Only kits.")
        .query::<Reference>("category", "Only items of this category.")
        .query::<Reference>("supplier", "Only items of this supplier.")
        .query::<String>(
            "attribute",
            "Only items with this attribute, written as `size=M`. It may be repeated.",
        )
        .query::<bool>("stopped", "Only items under a stop-sale.")
        .contains_in("the id, the name and the barcodes")
        .query::<bool>("uncataloged", "Whether items that have rows but no entry are listed too.")
        .query::<u64>("after", "The `next` value of the previous page.")
        .pages()
        .looks()
        .answers::<CatalogPage>(200, "A page of entries without their costs, which is empty if none matches.")
        .refuses(&[ErrorCode::Overloaded]);
    document
        .operation(CatalogRead::Get, "catalogItem", "Get an item's catalog entry")
        .looks()
        .answers::<CatalogItem>(200, "The entry, without its cost.")
        .refuses(&[ErrorCode::UnknownItem]);
    describe_launch_status(document, CatalogRead::Launch);
}
