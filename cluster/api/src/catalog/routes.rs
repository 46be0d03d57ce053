//! The read routes of the catalog, with their OpenAPI descriptions.

use crate::wire::route::{ANY_ROLE, READ, families};

// Columns: method, path, what the caller needs, where the store is named.
families! {
    /// Routes for the catalog. Every caller may read it, because a till needs it to name what it has scanned.
    CatalogRoute {
        List: ("GET", "/catalog", ANY_ROLE, NoStore),
        Get: ("GET", "/catalog/{itemId}", ANY_ROLE, NoStore),
        ScaleLabels: ("GET", "/scale-labels", ANY_ROLE, NoStore),
        Categories: ("GET", "/categories", ANY_ROLE, NoStore),
        OffSale: ("GET", "/off-sale", ANY_ROLE, NoStore),
        // Unlike the rest of the catalog, these show stock or orders.
        MergePreview: ("GET", "/catalog/{itemId}/merge-preview", READ, AllStores),
        Orders: ("GET", "/catalog/{itemId}/orders", READ, AllStores),
        Launch: ("GET", "/catalog/{itemId}/launch", READ, AllStores),
    }
}

#[cfg(feature = "openapi")]
pub(crate) mod openapi {
    use holdfast_model::ItemName;

    use super::CatalogRoute;
    use crate::catalog::{CatalogItem, CatalogPage, MergePreview, ScaleLabels};
    use crate::catalog::{CategoryList, ItemOrderPage, LaunchStatus, OffSale};
    use crate::openapi::{Document, OperationBuilder};
    use crate::problem::ErrorCode as Code;
    use crate::wire::route::Route;

    /// Adds the read of a launch, which the order service relays too.
    pub fn describe_launch_status(document: &mut Document, route: impl Route) -> OperationBuilder<'_> {
        document
            .operation(route, "launch", "Get an item's launch, and what an owner may still add")
            .query::<holdfast_model::Owner>("owner", "The owner whose units are shown.")
            .looks()
            .answers::<LaunchStatus>(200, "The terms and the counters.")
            .refuses(&[Code::UnknownItem])
    }

    /// Adds the catalog operations.
    pub fn describe_catalog(document: &mut Document) {
        document.tag("Catalog");
        for &route in CatalogRoute::ALL {
            match route {
                CatalogRoute::List => document
                    .operation(route, "catalog", "Find catalog entries by barcode or by name")
                    .query::<holdfast_model::Code>(
                        "code",
                        "Only the item that this scan names, in any form of its barcode or as a scale label.",
                    )
                    .query::<ItemName>(
                        "q",
                        "Only items with a word in their name that starts with each of these words.",
                    )
                    .query::<holdfast_model::StoreId>(
                        "storeId",
                        "Only items that this store has a row for. It combines only with `contains` and `uncataloged`.",
                    )
                    .parameter(serde_json::json!({
                        "name": "itemId", "in": "query", "explode": true,
                        "description": "Only the entries of these items. It combines only with `contains` and `uncataloged`.",
                        "schema": {"type": "array", "items": {"type": "string"}, "maxItems": crate::MAX_NAMED_ITEMS},
                    }))
                    .query::<bool>("kits", "Only kits.")
                    .query::<holdfast_model::Reference>("category", "Only items of this category, whatever its case and accents.")
                    .query::<holdfast_model::Reference>("supplier", "Only items of this supplier, whatever its case and accents.")
                    .parameter(serde_json::json!({
                        "name": "attribute", "in": "query", "explode": true,
                        "description": "Only items with each of these attributes, written as `size=M`.",
                        "schema": {"type": "array", "items": {"type": "string", "pattern": "^[^=]+=.*$"}, "maxItems": holdfast_model::MAX_METADATA_ENTRIES},
                    }))
                    .query::<bool>("stopped", "Only items under a stop-sale.")
                    .contains_in("the id, the name and the barcodes")
                    .query::<bool>("withOnHand", "Whether each entry has `onHand`, summed over the caller's stores or for `storeId`.")
                    .query::<bool>("uncataloged", "Whether items that have rows in the caller's stores but no entry are listed too.")
                    .query::<bool>(
                        "rowless",
                        "Only the entries that decide how availability is derived: kits, aliases and untracked items.",
                    )
                    .query::<u64>("after", "The `next` value of the previous page.")
                    .pages()
                    .looks()
                    .answers::<CatalogPage>(200, "A page of entries, which is empty if none matches.")
                    .refuses(&[Code::Overloaded]),
                CatalogRoute::Get => document
                    .operation(route, "catalogItem", "Get an item's catalog entry")
                    .looks()
                    .answers::<CatalogItem>(200, "The entry.")
                    .refuses(&[Code::UnknownItem]),
                CatalogRoute::ScaleLabels => document
                    .operation(route, "scaleLabels", "Get the rules by which scale labels are read")
                    .looks()
                    .answers::<ScaleLabels>(200, "The rules."),
                CatalogRoute::Orders => document
                    .operation(route, "itemOrders", "List the open or the shipped orders of an item")
                    .query_of("stage", &["OPEN", "SHIPPED"], "Which orders to list. The default is `OPEN`.")
                    .query::<holdfast_model::LotCode>("lot", "Only the orders that may have units of this lot.")
                    .query::<crate::wire::time::Timestamp>(
                        "since",
                        "With `SHIPPED`, only units that were booked from this time on.",
                    )
                    .query::<u64>("after", "The `next` value of the previous page.")
                    .pages()
                    .looks()
                    .answers::<ItemOrderPage>(200, "A page of orders.")
                    .refuses(&[
                        Code::UnknownItem,
                        Code::Overloaded,
                        Code::LedgerRebuilding,
                        Code::LedgerDamaged,
                    ]),
                CatalogRoute::OffSale => document
                    .operation(route, "offSale", "List the stopped items, and the stores that are not open")
                    .looks()
                    .answers::<OffSale>(200, "The items and the stores."),
                CatalogRoute::MergePreview => document
                    .operation(route, "mergePreview", "Show each store's balance after a merge")
                    .parameter(serde_json::json!({
                        "name": "into", "in": "query", "required": true,
                        "description": "The item that would take over the stock.",
                        "schema": {"$ref": "#/components/schemas/ItemId"},
                    }))
                    .looks()
                    .answers::<MergePreview>(200, "The balances. Nothing has changed.")
                    .refuses(&[Code::UnknownItem, Code::MergeConflict, Code::ItemMerged, Code::KitConflict]),
                CatalogRoute::Categories => document
                    .operation(route, "categories", "List the catalog's categories")
                    .looks()
                    .answers::<CategoryList>(200, "The categories.")
                    .refuses(&[Code::Overloaded]),
                CatalogRoute::Launch => describe_launch_status(document, route),
            };
        }
        crate::writes::catalog(document);
    }
}
