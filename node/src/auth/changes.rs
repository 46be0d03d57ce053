//! Describes changes to API keys and enrolments for the audit log. Unlike those that write routes declare, these descriptions need
//! the state: a line about a key shows its roles and stores.

use holdfast_api::audit_log::Change;
use holdfast_model::{Action, Actor, ApiKeyAction, Command, EnrolmentAction, Role, RoleName, Roles, StoreId};
use holdfast_replica::Replica;

/// Describes `command` before it is applied, if it belongs in the audit log.
pub fn describe(command: &Command, replica: &Replica) -> Option<Change> {
    let of_known_key = |kind, name: &Actor| match replica.read(|inventory| inventory.api_key_named(name)) {
        Some((key, _)) => of_key(kind, name, key.roles, key.stores.as_deref()),
        None => Change::new(kind, name),
    };
    let of_enrolment =
        |name, roles, store| of_key("create_enrolment", name, roles, Some(std::slice::from_ref(store)));
    Some(match command.plain() {
        Command::ApiKey { name, action: ApiKeyAction::Create { roles, stores, .. } } => {
            of_key("create_key", name, *roles, stores.as_deref())
        }
        Command::ApiKey { name, action: ApiKeyAction::Revoke } => of_known_key("revoke_key", name),
        Command::Enrolment { name, action } => match &**action {
            EnrolmentAction::Create { store, .. } => of_enrolment(name, RoleName::Stock.into(), store),
            EnrolmentAction::CreateWithRoles { store, roles, .. } => of_enrolment(name, *roles, store),
            EnrolmentAction::Redeem { .. } => of_known_key("redeem_enrolment", name),
            _ => return None,
        },
        Command::Action(action) => match &**action {
            Action::RotateKey { name, overlap_ms, .. } => of_known_key("rotate_key", name)
                .with(|details| details.overlap_seconds = Some(overlap_ms / 1000)),
            Action::ExpireSecrets { name, number } => {
                of_known_key("expire_secrets", name).with(|details| details.secret_number = *number)
            }
            _ => return Change::of(command),
        },
        _ => return Change::of(command),
    })
}

fn of_key(kind: &'static str, name: &Actor, roles: Roles, stores: Option<&[StoreId]>) -> Change {
    let limited = roles.limited().into_iter().map(RoleName::as_str);
    let names = Vec::from_iter(roles.list().into_iter().map(Role::as_str).chain(limited));
    let change = Change::new(kind, name).with(|details| details.roles = Some(names.join(", ")));
    stores.into_iter().fold(change, Change::in_stores)
}
