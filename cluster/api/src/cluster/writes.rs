//! The write routes of cluster administration. Those whose command needs a secret or the current state are in `routes.rs`.
#![allow(missing_docs, reason = "a route's summary describes it")]

use holdfast_model::{Actor, ApiKeyAction, Command, Seq};

use crate::problem::ErrorCode::*;
use crate::wire::route::ADMIN;
use crate::wire::route::Scope::AllStores;
use crate::wire::write::BodyRule::AbsentCheckedFirst;
use crate::wire::write::{Visitor, Write, route};
use crate::{LedgerStart, MadeApiKey, Retire, TrimLedger};

/// Visits the route that trims the ledger.
pub fn retention(visitor: &mut impl Visitor) {
    visitor.visit(&TRIM_LEDGER);
}

/// Visits the route that revokes an API key.
pub fn keys(visitor: &mut impl Visitor) {
    visitor.visit(&REVOKE_API_KEY);
}

pub const TRIM_LEDGER: Write<(), TrimLedger, LedgerStart> = route("POST", "/ledger/trim", ADMIN, AllStores)
    .label("ledger/trim")
    .summary("trimLedger", "Delete the oldest ledger records")
    .responds("The new start of the ledger.")
    .refuses(&[&[SeqAhead]])
    .command(|body, ()| Ok(Command::TrimLedger { before: Seq(body.before) }));

pub const REVOKE_API_KEY: Write<Actor, Retire, MadeApiKey> =
    route("DELETE", "/keys/{name}", ADMIN, AllStores)
        .label("keys/delete")
        .body(AbsentCheckedFirst)
        .summary("revokeApiKey", "Revoke an API key")
        .responds("The key.")
        .refuses(&[&[UnknownApiKey]])
        .command(|_, name| Ok(Command::ApiKey { name, action: ApiKeyAction::Revoke }));
