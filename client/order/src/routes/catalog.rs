//! The catalog routes that a storefront needs. The service relays no catalog write, just as it relays no write to stock rows.

use holdfast_api::openapi::Document;
use holdfast_api::routes::{Access, CatalogRoute, Route};
use holdfast_api::{CatalogItem, CatalogPage, ErrorCode};
use holdfast_http::Routes;
use holdfast_sdk::model::{Code, ItemId, ItemName};

use super::endpoints::read;
use crate::app::App;

/// The reads among the cluster's catalog routes.
#[derive(Debug, Clone, Copy)]
enum CatalogRead {
    List,
    Get,
}

impl Route for CatalogRead {
    const ALL: &'static [Self] = &[Self::List, Self::Get];

    fn definition(self) -> Access {
        match self {
            Self::List => CatalogRoute::List.definition(),
            Self::Get => CatalogRoute::Get.definition(),
        }
    }
}

/// Returns this module's routes.
pub fn routes() -> Routes<App> {
    Routes::of(|route| match route {
        CatalogRead::List => read::<()>(route),
        CatalogRead::Get => read::<ItemId>(route),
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
        .query::<u64>("after", "The `next` value of the previous page.")
        .pages()
        .looks()
        .answers::<CatalogPage>(200, "A page of entries, which is empty if none matches.")
        .refuses(&[ErrorCode::Overloaded]);
    document
        .operation(CatalogRead::Get, "catalogItem", "Get an item's catalog entry")
        .looks()
        .answers::<CatalogItem>(200, "The entry.")
        .refuses(&[ErrorCode::UnknownItem]);
}
