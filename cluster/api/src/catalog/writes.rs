//! The write routes of the catalog.
#![allow(missing_docs, reason = "a route's summary describes it")]

use holdfast_model::{Action, Command, Inventory, ItemId};

use crate::audit_log::{Change, action};
use crate::problem::ErrorCode::{self, *};
use crate::wire::route::STOCK;
use crate::wire::route::Scope::AllStores;
use crate::wire::write::BodyRule::{Absent, Replacement};
use crate::wire::write::{Visitor, Write, route};
use crate::{
    CatalogDeletion, CatalogEntry, CatalogItem, CatalogItemRef, CatalogPatch, ItemMerge, NewLaunch,
    NewScaleLabels, NewStopSale, Retire, ScaleLabels,
};

/// Visits the routes that change entries, scale labels, stop-sales and launches.
pub fn catalog(visitor: &mut impl Visitor) {
    visitor.visit(&PUT_CATALOG_ITEM);
    visitor.visit(&PATCH_CATALOG_ITEM);
    visitor.visit(&DELETE_CATALOG_ITEM);
    visitor.visit(&MERGE_ITEM);
    visitor.visit(&SET_SCALE_LABELS);
    visitor.visit(&STOP_SALE);
    visitor.visit(&RESUME_SALE);
    visitor.visit(&SET_LAUNCH);
    visitor.visit(&END_LAUNCH);
}

const ENTRY_REFUSALS: &[ErrorCode] = &[
    CodeInUse,
    KitConflict,
    InvalidCatalogItem,
    CatalogFull,
    UnitConflict,
    ItemMerged,
    VersionConflict,
    PeriodClosed,
];

pub const PUT_CATALOG_ITEM: Write<ItemId, CatalogEntry, CatalogItem> =
    route("PUT", "/catalog/{itemId}", STOCK, AllStores)
        .label("catalog")
        .batch_op("putCatalogItem")
        .body(Replacement)
        .summary("putCatalogItem", "Create or replace an item's catalog entry")
        .responds("The entry.")
        .refuses(&[ENTRY_REFUSALS])
        .audit(|command| match command.plain() {
            Command::PutCatalogItem(entry) => Some(Change::new("put_catalog_item", &entry.item)),
            _ => None,
        })
        .command(|body, item| Ok(body.into_command(item)));

/// Its command is a put, and is audited as one.
pub const PATCH_CATALOG_ITEM: Write<ItemId, CatalogPatch, CatalogItem> =
    route("PATCH", "/catalog/{itemId}", STOCK, AllStores)
        .label("catalog")
        .batch_op("patchCatalogItem")
        .summary("patchCatalogItem", "Change some fields of an item's catalog entry")
        .responds("The entry.")
        .refuses(&[ENTRY_REFUSALS])
        .command(|body, item| Ok(body.into_command(item)));

pub const DELETE_CATALOG_ITEM: Write<ItemId, CatalogDeletion, CatalogItemRef> =
    route("DELETE", "/catalog/{itemId}", STOCK, AllStores)
        .label("catalog/delete")
        .batch_op("deleteCatalogItem")
        .body(Absent)
        .summary("deleteCatalogItem", "Delete an item's catalog entry, and keep its rows")
        .flag("correction", "Whether the entry was a mistake, so that late events do not use it either.")
        .if_version_of("entry")
        .responds("The item.")
        .refuses(&[&[UnknownItem, UnitConflict, ItemMerged, VersionConflict]])
        .audit(|command| match command.plain() {
            Command::DeleteCatalogItem { item } => Some(Change::new("delete_catalog_item", item)),
            _ => None,
        })
        .command(|body, item| Ok(body.into_command(item)));

pub const MERGE_ITEM: Write<ItemId, ItemMerge, CatalogItem> =
    route("POST", "/catalog/{itemId}/merge", STOCK, AllStores)
        .label("catalog/merge")
        .summary("mergeItem", "Rename an item, or merge it into another")
        .responds("The target's entry, once every store has moved.")
        .refuses(&[&[
            UnknownItem,
            MergeConflict,
            ItemMerged,
            KitConflict,
            InvalidCatalogItem,
            CatalogFull,
            QuantityOutOfRange,
            VersionConflict,
        ]])
        .audit(|command| match action(command)? {
            Action::Merge(merge) => Some(
                Change::new("merge_item", &merge.item)
                    .with(|details| details.into = Some(merge.into.to_string())),
            ),
            _ => None,
        })
        .command(|body, item| Ok(body.into_command(item)));

pub const SET_SCALE_LABELS: Write<(), NewScaleLabels, ScaleLabels> =
    route("PUT", "/scale-labels", STOCK, AllStores)
        .label("scale-labels")
        .summary("setScaleLabels", "Replace the rules by which scale labels are read")
        .responds("The rules.")
        .refuses(&[&[InvalidScaleLabel, VersionConflict]])
        .audit(|command| match action(command)? {
            Action::SetScaleLabels { .. } => Some(Change::without_subject("set_scale_labels")),
            _ => None,
        })
        .command(|body, ()| Ok(body.into_command()));

pub const STOP_SALE: Write<ItemId, NewStopSale, CatalogItem> =
    route("PUT", "/catalog/{itemId}/stop-sale", STOCK, AllStores)
        .label("catalog/stop-sale")
        .summary("stopSale", "Stop the sale of an item and its kits in every store")
        .responds("The item's entry.")
        .refuses(&[&[UnknownItem, CatalogFull, VersionConflict]])
        .audit(|command| match action(command)? {
            Action::SetStopSale { item, reason: Some(_) } => Some(Change::new("stop_sale", item)),
            _ => None,
        })
        .command_then_read(|body, item| Ok(body.into_command(item)), entry);

pub const RESUME_SALE: Write<ItemId, Retire, CatalogItem> =
    route("DELETE", "/catalog/{itemId}/stop-sale", STOCK, AllStores)
        .label("catalog/resume-sale")
        .body(Absent)
        .summary("resumeSale", "End an item's stop-sale")
        .if_version_of("stop-sale")
        .responds("The item's entry.")
        .refuses(&[&[UnknownItem, VersionConflict]])
        .audit(|command| match action(command)? {
            Action::SetStopSale { item, reason: None } => Some(Change::new("resume_sale", item)),
            _ => None,
        })
        .command_then_read(|_, item| Ok(Action::SetStopSale { item, reason: None }.into()), entry);

pub const SET_LAUNCH: Write<ItemId, NewLaunch, CatalogItem> =
    route("PUT", "/catalog/{itemId}/launch", STOCK, AllStores)
        .label("catalog/launch")
        .body(Replacement)
        .summary("setLaunch", "Give an item a timed start and a limit per owner")
        .responds("The item's entry.")
        .refuses(&[&[UnknownItem, CatalogFull, VersionConflict]])
        .audit(|command| match action(command)? {
            Action::SetLaunch { item, .. } => Some(Change::new("set_launch", item)),
            _ => None,
        })
        .command_then_read(|body, item| Ok(body.into_command(item)), entry);

pub const END_LAUNCH: Write<ItemId, Retire, CatalogItem> =
    route("DELETE", "/catalog/{itemId}/launch", STOCK, AllStores)
        .label("catalog/end-launch")
        .body(Absent)
        .summary("endLaunch", "End an item's launch and its counters")
        .if_version_of("launch")
        .responds("The item's entry.")
        .refuses(&[&[UnknownItem, VersionConflict]])
        .audit(|command| match action(command)? {
            Action::EndLaunch { item } => Some(Change::new("end_launch", item)),
            _ => None,
        })
        .command_then_read(|_, item| Ok(Action::EndLaunch { item }.into()), entry);

fn entry(inventory: &Inventory, item: &ItemId) -> CatalogItem {
    CatalogItem::from(&super::entry_or_blank(inventory, item))
}
