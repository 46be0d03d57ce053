//! The write routes that recall a lot.
#![allow(missing_docs, reason = "a route's summary describes it")]

use holdfast_model::{Action, Inventory, ItemId, LotCode};

use crate::audit_log::{Change, action};
use crate::problem::ErrorCode::*;
use crate::wire::route::STOCK;
use crate::wire::route::Scope::AllStores;
use crate::wire::write::BodyRule::Absent;
use crate::wire::write::{Visitor, Write, route};
use crate::{NewLotStopSale, Retire, StoppedLots};

/// Visits the routes that begin and end the recall of a lot.
pub fn lots(visitor: &mut impl Visitor) {
    visitor.visit(&STOP_LOT_SALE);
    visitor.visit(&RESUME_LOT_SALE);
}

fn stopped_lots(inventory: &Inventory, (item, _): &(ItemId, LotCode)) -> StoppedLots {
    StoppedLots::read(inventory, Some(item))
}

pub const STOP_LOT_SALE: Write<(ItemId, LotCode), NewLotStopSale, StoppedLots> =
    route("PUT", "/catalog/{itemId}/lots/{lot}/stop-sale", STOCK, AllStores)
        .label("lots/stop-sale")
        .summary("stopLotSale", "Block what may be left of a lot in every store, and what arrives later")
        .responds("The item's recalled lots.")
        .refuses(&[&[UnknownItem, KitConflict, CatalogFull]])
        .audit(|command| match action(command)? {
            Action::SetLotStopSale { item, code, reason: Some(_) } => {
                Some(Change::new("stop_lot_sale", &format!("{item}/{code}")))
            }
            _ => None,
        })
        .command_then_read(
            |body, (item, code)| Ok(Action::SetLotStopSale { item, code, reason: Some(body.reason) }.into()),
            stopped_lots,
        );

pub const RESUME_LOT_SALE: Write<(ItemId, LotCode), Retire, StoppedLots> =
    route("DELETE", "/catalog/{itemId}/lots/{lot}/stop-sale", STOCK, AllStores)
        .label("lots/resume-sale")
        .body(Absent)
        .summary("resumeLotSale", "End the recall of a lot, and release its open blocks")
        .responds("The item's recalled lots.")
        .refuses(&[&[UnknownItem]])
        .audit(|command| match action(command)? {
            Action::SetLotStopSale { item, code, reason: None } => {
                Some(Change::new("resume_lot_sale", &format!("{item}/{code}")))
            }
            _ => None,
        })
        .command_then_read(
            |_, (item, code)| Ok(Action::SetLotStopSale { item, code, reason: None }.into()),
            stopped_lots,
        );
