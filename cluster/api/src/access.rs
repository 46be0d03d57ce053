//! Which route needs which role: a table for each process that judges callers, and the judgement. The order service has none:
//! it passes requests on with what they say of their caller, and the cluster judges.

use holdfast_model::{Actor, Role, Roles, StoreId};
use percent_encoding::percent_decode_str;

use crate::{CALLS_PATH, ErrorCode, Problem};

/// What a caller must have to be let in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Need {
    /// Nothing: whoever reaches the process may know this.
    Nothing,
    /// To be known, with any role.
    AnyRole,
    /// This role.
    Role(Role),
}

/// Where the store of a request is named, for callers that may act in some stores alone.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Scope {
    /// In the path, or in the commands that the request is made of.
    Named,
    /// In the parameter `storeId`, which such a caller must give.
    Parameter,
    /// What is asked for is looked up first, and is only shown with all its stores in the scope.
    LookedUp,
    /// It is about no store: such a caller may do it all the same.
    NoStore,
    /// It is about all stores: such a caller may not.
    AllStores,
}

/// A route, and what it needs.
#[derive(Debug, Clone, Copy)]
pub struct Access {
    /// The method.
    pub method: &'static str,
    /// The path, as the router has it.
    pub path: &'static str,
    /// What a caller must have.
    pub need: Need,
    /// Where the store is named.
    pub scope: Scope,
}

/// What a route that is in no table needs: it was forgotten, and is closed until somebody decides.
pub const UNLISTED: Access =
    Access { method: "", path: "", need: Need::Role(Role::Admin), scope: Scope::AllStores };

const fn access(method: &'static str, path: &'static str, need: Need, scope: Scope) -> Access {
    Access { method, path, need, scope }
}

const READ: Need = Need::Role(Role::Read);
const SELL: Need = Need::Role(Role::Sell);
const STOCK: Need = Need::Role(Role::Stock);
const ADMIN: Need = Need::Role(Role::Admin);

/// The routes of a node.
pub const NODE: &[Access] = &[
    access("GET", "/inventory/{storeId}/items/{itemId}", READ, Scope::Named),
    access("GET", "/inventory/{storeId}/items", READ, Scope::Named),
    access("GET", "/inventory/{storeId}/items/{itemId}/movements", READ, Scope::Named),
    access("GET", "/items/{itemId}", READ, Scope::AllStores),
    access("POST", "/admin/newSKU", STOCK, Scope::Named),
    access("DELETE", "/inventory/{storeId}/items/{itemId}", STOCK, Scope::Named),
    access("POST", "/inventory/{storeId}/items/{itemId}/reserve", SELL, Scope::Named),
    access("POST", "/inventory/{storeId}/items/{itemId}/confirm", SELL, Scope::Named),
    access("POST", "/inventory/{storeId}/items/{itemId}/release", SELL, Scope::Named),
    access("POST", "/inventory/{storeId}/items/{itemId}/adjust", STOCK, Scope::Named),
    access("POST", "/inventory/{storeId}/items/{itemId}/count", STOCK, Scope::Named),
    access("POST", "/inventory/{storeId}/items/{itemId}/sale", STOCK, Scope::Named),
    access("POST", "/inventory/{storeId}/items/{itemId}/receive", STOCK, Scope::Named),
    access("PUT", "/inventory/{storeId}/items/{itemId}/policy", STOCK, Scope::Named),
    access("POST", "/inventory/{storeId}/items/{itemId}/retire", STOCK, Scope::Named),
    access("POST", "/inventory/{storeId}/items/{itemId}/reactivate", STOCK, Scope::Named),
    access("POST", "/holds", SELL, Scope::Named),
    access("GET", "/holds", READ, Scope::AllStores),
    access("GET", "/holds/{holdId}", READ, Scope::LookedUp),
    access("POST", "/holds/{holdId}/confirm", SELL, Scope::Named),
    access("POST", "/holds/{holdId}/release", SELL, Scope::Named),
    access("POST", "/holds/{holdId}/extend", SELL, Scope::Named),
    access("POST", "/transfers", STOCK, Scope::Named),
    access("GET", "/transfers/{transferId}", READ, Scope::LookedUp),
    access("POST", "/transfers/{transferId}/receive", STOCK, Scope::Named),
    access("POST", "/transfers/{transferId}/close", STOCK, Scope::Named),
    access("POST", "/transfers/{transferId}/cancel", STOCK, Scope::Named),
    access("POST", "/orders", SELL, Scope::Named),
    access("GET", "/orders", READ, Scope::AllStores),
    access("GET", "/orders/{orderId}", READ, Scope::LookedUp),
    access("PUT", "/orders/{orderId}/lines", SELL, Scope::Named),
    access("POST", "/orders/{orderId}/payment", SELL, Scope::Named),
    access("POST", "/orders/{orderId}/cancel", SELL, Scope::Named),
    access("POST", "/orders/{orderId}/refund", SELL, Scope::Named),
    // Secrets of webhooks are among what is read here.
    access("POST", "/subscriptions", ADMIN, Scope::Named),
    access("GET", "/subscriptions", ADMIN, Scope::Parameter),
    access("GET", "/subscriptions/{subscriptionId}", ADMIN, Scope::AllStores),
    access("DELETE", "/subscriptions/{subscriptionId}", ADMIN, Scope::Named),
    access("POST", "/dead-letters", ADMIN, Scope::Named),
    access("GET", "/dead-letters", ADMIN, Scope::Parameter),
    access("GET", "/dead-letters/{deadLetterId}", ADMIN, Scope::AllStores),
    access("DELETE", "/dead-letters/{deadLetterId}", ADMIN, Scope::AllStores),
    access("POST", "/dead-letters/{deadLetterId}/requeue", ADMIN, Scope::AllStores),
    // Each command of a batch needs the role that it has by itself.
    access("POST", "/batch", Need::AnyRole, Scope::Named),
    // Each request in it is judged by itself.
    access("POST", CALLS_PATH, Need::AnyRole, Scope::NoStore),
    access("GET", "/movements", READ, Scope::Parameter),
    access("GET", "/feed", READ, Scope::Parameter),
    access("GET", "/snapshot", READ, Scope::Parameter),
    access("GET", "/config", READ, Scope::NoStore),
    access("PUT", "/config", ADMIN, Scope::AllStores),
    access("POST", "/ledger/trim", ADMIN, Scope::AllStores),
    access("GET", "/cluster", READ, Scope::NoStore),
    access("GET", "/cluster/nodes", READ, Scope::NoStore),
    access("GET", "/refusals", READ, Scope::AllStores),
    access("GET", "/stores", READ, Scope::AllStores),
    access("POST", "/cluster/members", ADMIN, Scope::AllStores),
    access("DELETE", "/cluster/members/{id}", ADMIN, Scope::AllStores),
    access("POST", "/cluster/members/{id}/promote", ADMIN, Scope::AllStores),
    access("POST", "/cluster/leader", ADMIN, Scope::AllStores),
    access("POST", "/cluster/model-version", ADMIN, Scope::AllStores),
    access("POST", "/cluster/snapshot", ADMIN, Scope::AllStores),
    access("GET", "/cluster/backup", ADMIN, Scope::AllStores),
    access("GET", "/audit", ADMIN, Scope::AllStores),
    access("GET", "/whoami", Need::AnyRole, Scope::NoStore),
    access("GET", "/keys", ADMIN, Scope::AllStores),
    access("POST", "/keys", ADMIN, Scope::AllStores),
    access("DELETE", "/keys/{name}", ADMIN, Scope::AllStores),
    access("GET", "/livez", Need::Nothing, Scope::NoStore),
    access("GET", "/readyz", Need::Nothing, Scope::NoStore),
    access("GET", "/metrics", Need::Nothing, Scope::NoStore),
    // The page alone: what it shows it asks for as whoever looks at it.
    access("GET", "/", Need::Nothing, Scope::NoStore),
    access("GET", "/dashboard/{file}", Need::Nothing, Scope::NoStore),
    access("GET", "/openapi.json", Need::Nothing, Scope::NoStore),
];

/// The routes of the sync service.
pub const SYNC: &[Access] = &[
    access("GET", "/stores", READ, Scope::AllStores),
    access("GET", "/state/{storeId}", READ, Scope::Named),
    access("GET", "/state/{storeId}/{itemId}", READ, Scope::Named),
    access("GET", "/stores/{storeId}/feed", READ, Scope::Named),
    access("GET", "/stores/{storeId}/subscriptions", ADMIN, Scope::Named),
    access("POST", "/stores/{storeId}/subscriptions", ADMIN, Scope::Named),
    access("DELETE", "/stores/{storeId}/subscriptions/{subscriptionId}", ADMIN, Scope::Named),
    access("POST", "/stores/{storeId}/events", STOCK, Scope::Named),
    access("GET", "/dlq", ADMIN, Scope::Parameter),
    access("DELETE", "/dlq/{letterId}", ADMIN, Scope::AllStores),
    access("POST", "/dlq/{letterId}/replay", ADMIN, Scope::AllStores),
    access("GET", "/livez", Need::Nothing, Scope::NoStore),
    access("GET", "/readyz", Need::Nothing, Scope::NoStore),
    access("GET", "/metrics", Need::Nothing, Scope::NoStore),
    access("GET", "/openapi.json", Need::Nothing, Scope::NoStore),
];

/// What a request needs, and the store in its path as it is written there; [`UNLISTED`] when the table has no such route.
#[must_use]
pub fn find<'a>(table: &[Access], method: &str, path: &'a str) -> (Access, Option<&'a str>) {
    // Whoever may look may ask whether there is something to look at.
    let method = if method == "HEAD" { "GET" } else { method };
    let found = table.iter().filter(|access| access.method == method).find_map(|access| {
        let store = matches(access.path, path)?;
        Some((*access, store))
    });
    found.unwrap_or((UNLISTED, None))
}

/// Whether a path is one of a pattern, and the store that it names.
fn matches<'a>(pattern: &str, path: &'a str) -> Option<Option<&'a str>> {
    let (mut wanted, mut given, mut store) = (pattern.split('/'), path.split('/'), None);
    loop {
        match (wanted.next(), given.next()) {
            (None, None) => return Some(store),
            (Some(name), Some(part)) if name.starts_with('{') && !part.is_empty() => {
                if name == "{storeId}" {
                    store = Some(part);
                }
            }
            (Some(name), Some(part)) if name == part => {}
            _ => return None,
        }
    }
}

/// Who asks, and what it may do.
#[derive(Debug, Clone, Copy)]
pub struct Judged<'a> {
    /// Its name.
    pub name: &'a Actor,
    /// What it may do.
    pub roles: Roles,
    /// The stores that it may do it in; all when absent.
    pub stores: Option<&'a [StoreId]>,
}

impl Judged<'_> {
    /// Whether it may ask for a route with this store in its path and these parameters.
    ///
    /// # Errors
    /// When it lacks the role, or may not act in a store that is named, or names none where it must.
    pub fn may(
        self,
        access: Access,
        store: Option<&str>,
        parameters: &[(String, String)],
    ) -> Result<(), Problem> {
        if let Need::Role(role) = access.need {
            self.needs_role(role)?;
        }
        if self.stores.is_none() {
            return Ok(());
        }
        match access.scope {
            Scope::NoStore | Scope::LookedUp => Ok(()),
            Scope::AllStores => Err(self.in_some_stores()),
            Scope::Named => match store {
                Some(text) => self.needs_named(&percent_decode_str(text).decode_utf8_lossy()),
                None => Ok(()),
            },
            Scope::Parameter => {
                let mut named = parameters.iter().filter(|(name, _)| name == "storeId").peekable();
                if named.peek().is_none() {
                    let detail = format!("{} must say in which of its stores: storeId", self.name);
                    return Err(Problem::new(ErrorCode::Forbidden, detail));
                }
                named.try_for_each(|(_, text)| self.needs_named(text))
            }
        }
    }

    /// # Errors
    /// When it lacks the role.
    pub fn needs_role(self, role: Role) -> Result<(), Problem> {
        if self.roles.allow(role) {
            return Ok(());
        }
        let detail = format!("{} needs the role {role} for this", self.name);
        Err(Problem::new(ErrorCode::Forbidden, detail).with("role", role.as_str()))
    }

    /// # Errors
    /// When the store is not in its scope.
    pub fn needs_store(self, store: &StoreId) -> Result<(), Problem> {
        if self.stores.is_none_or(|stores| stores.contains(store)) {
            return Ok(());
        }
        let detail = format!("{} may not act in store {store}", self.name);
        Err(Problem::new(ErrorCode::Forbidden, detail).with("storeId", store.as_str()))
    }

    /// A text that is no store is none of the caller's.
    fn needs_named(self, text: &str) -> Result<(), Problem> {
        match StoreId::new(text) {
            Ok(store) => self.needs_store(&store),
            Err(_) => Err(self.in_some_stores()),
        }
    }

    /// Why it may not do what is about all stores.
    #[must_use]
    pub fn in_some_stores(self) -> Problem {
        Problem::new(ErrorCode::Forbidden, format!("{} may act in some stores alone", self.name))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_route_is_found_by_method_and_path_and_what_is_not_listed_is_closed() {
        let (access, store) = find(NODE, "POST", "/inventory/S1/items/A/reserve");
        assert_eq!((access.need, store), (SELL, Some("S1")));
        assert_eq!(find(NODE, "HEAD", "/inventory/S1/items").0.need, READ);
        assert_eq!(find(NODE, "GET", "/livez").0.need, Need::Nothing);
        for (method, path) in [
            ("GET", "/nothing"),
            ("PATCH", "/livez"),
            ("GET", "/livez/"),
            ("GET", "//livez"),
            ("GET", "/inventory//items"),
        ] {
            assert_eq!(find(NODE, method, path).0.need, ADMIN, "{method} {path}");
        }
    }

    #[test]
    fn no_route_is_listed_twice() {
        for table in [NODE, SYNC] {
            for (place, one) in table.iter().enumerate() {
                let again = table[place + 1..]
                    .iter()
                    .find(|other| (other.method, other.path) == (one.method, one.path));
                assert!(again.is_none(), "{} {}", one.method, one.path);
            }
        }
    }

    #[test]
    fn a_caller_of_some_stores_keeps_to_them() {
        let (name, stores) = (Actor::new("till").unwrap(), [StoreId::new("S1").unwrap()]);
        let till = Judged { name: &name, roles: Roles::of(&[Role::Sell]).unwrap(), stores: Some(&stores) };
        let ask = |method: &str, path: &str, parameters: &[(&str, &str)]| {
            let (access, store) = find(NODE, method, path);
            let own = |(name, value): &(&str, &str)| ((*name).to_owned(), (*value).to_owned());
            till.may(access, store, &parameters.iter().map(own).collect::<Vec<_>>()).is_ok()
        };
        for (method, path) in
            [("GET", "/inventory/S1/items"), ("GET", "/inventory/S%31/items"), ("POST", "/holds")]
        {
            assert!(ask(method, path, &[]), "{method} {path}");
        }
        for (method, path) in [
            ("GET", "/inventory/S2/items"),
            ("GET", "/inventory/S%32/items"),
            ("GET", "/inventory/%ff/items"),
            ("GET", "/items/A"),
            ("GET", "/feed"),
            ("POST", "/inventory/S1/items/A/adjust"),
        ] {
            assert!(!ask(method, path, &[]), "{method} {path}");
        }
        assert!(ask("GET", "/feed", &[("storeId", "S1"), ("kind", "SOLD")]));
        assert!(!ask("GET", "/feed", &[("storeId", "S1"), ("storeId", "S2")]));
    }
}
