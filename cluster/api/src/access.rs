//! Checks a request against the access rules of the [route table](crate::routes). The order service does not use this module: it
//! forwards each request with its caller's credentials, and the cluster authorizes the request.

use holdfast_model::{Actor, Role, Roles, StoreId};
use percent_encoding::percent_decode_str;

pub use crate::routes::{Access, NODE, Need, SYNC, Scope};
use crate::{ErrorCode, Problem, limited_roles};

/// The rule for a route that is missing from the table. It fails closed by requiring the admin role and access to all stores.
pub const UNLISTED: Access =
    Access { method: "", path: "", need: Need::Role(Role::Admin), scope: Scope::AllStores };

/// Finds the access rule for a request, and the store id in its path (still percent-encoded). Returns [`UNLISTED`] if the table
/// has no such route.
#[must_use]
pub fn find<'a>(table: &[Access], method: &str, path: &'a str) -> (Access, Option<&'a str>) {
    // HEAD needs the same permission as GET.
    let method = if method == "HEAD" { "GET" } else { method };
    let found = table.iter().filter(|access| access.method == method).find_map(|access| {
        let store = matches(access.path, path)?;
        Some((*access, store))
    });
    found.unwrap_or((UNLISTED, None))
}

/// Matches a path against a route pattern. Returns `None` if they do not match, and otherwise the path's `{storeId}` segment, if
/// the pattern has one.
fn matches<'a>(pattern: &str, path: &'a str) -> Option<Option<&'a str>> {
    // Every authenticated request scans the table, and most routes differ in their first or last bytes.
    let start = pattern.bytes().take_while(|&byte| byte != b'{').zip(path.bytes());
    let end = pattern.bytes().rev().take_while(|&byte| byte != b'}').zip(path.bytes().rev());
    if start.chain(end).any(|(wanted, given)| wanted != given) {
        return None;
    }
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

/// An authenticated principal and its permissions.
#[derive(Debug, Clone, Copy)]
pub struct Judged<'a> {
    /// The principal's name.
    pub name: &'a Actor,
    /// The principal's roles.
    pub roles: Roles,
    /// The stores that the principal is restricted to, or `None` for all stores.
    pub stores: Option<&'a [StoreId]>,
}

impl Judged<'_> {
    /// Authorizes a request, given its route's rule, the store in its path and its query parameters.
    ///
    /// # Errors
    /// Fails if the principal lacks the role, has no access to a store that the request names, or must name a store and does not.
    pub fn may(
        self,
        access: Access,
        store: Option<&str>,
        parameters: &[(String, String)],
    ) -> Result<(), Problem> {
        if !limited_roles::allow(self.roles, access) {
            match access.need {
                Need::Nothing => {}
                Need::AnyRole => self.needs_role(Role::Read)?,
                Need::Role(role) => self.needs_role(role)?,
            }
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
                    let detail =
                        format!("{} is restricted to specific stores; pass the storeId parameter", self.name);
                    return Err(Problem::new(ErrorCode::Forbidden, detail));
                }
                named.try_for_each(|(_, text)| self.needs_named(text))
            }
        }
    }

    /// Checks that the principal has `role`.
    ///
    /// # Errors
    /// Fails if the principal lacks the role.
    pub fn needs_role(self, role: Role) -> Result<(), Problem> {
        if self.roles.allow(role) {
            return Ok(());
        }
        let detail = format!("{} needs the role {role} for this", self.name);
        Err(Problem::new(ErrorCode::Forbidden, detail).with("role", role.as_str()))
    }

    /// Checks that the principal has access to `store`.
    ///
    /// # Errors
    /// Fails if the principal has no access to the store.
    pub fn needs_store(self, store: &StoreId) -> Result<(), Problem> {
        if self.stores.is_none_or(|stores| stores.contains(store)) {
            return Ok(());
        }
        Err(self.not_in_store(store))
    }

    /// The problem for a request that needs a store that the principal lacks.
    #[must_use]
    pub fn not_in_store(self, store: &StoreId) -> Problem {
        let detail = format!("{} may not act in store {store}", self.name);
        Problem::new(ErrorCode::Forbidden, detail).with("storeId", store.as_str())
    }

    /// Checks access to a store id from the request. An invalid id is treated as outside the principal's scope.
    fn needs_named(self, text: &str) -> Result<(), Problem> {
        match StoreId::new(text) {
            Ok(store) => self.needs_store(&store),
            Err(_) => Err(self.in_some_stores()),
        }
    }

    /// The error for a store-restricted principal that requests an operation on all stores.
    #[must_use]
    pub fn in_some_stores(self) -> Problem {
        Problem::new(ErrorCode::Forbidden, format!("{} is restricted to specific stores", self.name))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::route::{ADMIN, READ, SELL};

    #[test]
    fn routes_match_by_method_and_path_and_unlisted_ones_require_admin() {
        let (access, store) = find(&NODE, "POST", "/inventory/S1/items/A/reserve");
        assert_eq!((access.need, store), (SELL, Some("S1")));
        assert_eq!(find(&NODE, "HEAD", "/inventory/S1/items").0.need, READ);
        assert_eq!(find(&NODE, "GET", "/livez").0.need, Need::Nothing);
        for (method, path) in [
            ("GET", "/nothing"),
            ("PATCH", "/livez"),
            ("GET", "/livez/"),
            ("GET", "//livez"),
            ("GET", "/inventory//items"),
        ] {
            assert_eq!(find(&NODE, method, path).0.need, ADMIN, "{method} {path}");
        }
    }

    #[test]
    fn no_route_is_listed_twice() {
        for table in [&NODE, &SYNC] {
            for (place, one) in table.iter().enumerate() {
                let again = table[place + 1..]
                    .iter()
                    .find(|other| (other.method, other.path) == (one.method, one.path));
                assert!(again.is_none(), "{} {}", one.method, one.path);
            }
        }
    }

    #[test]
    fn a_store_in_a_path_is_decoded_once_and_normalized() {
        let name = Actor::new("till").unwrap();
        let stores = ["Köln", "A/B", "3%"].map(|store| StoreId::new(store).unwrap());
        let till = Judged { name: &name, roles: Roles::of(&[Role::Sell]).unwrap(), stores: Some(&stores) };
        let may_read = |segment: &str| {
            let path = format!("/inventory/{segment}/items");
            let (access, store) = find(&NODE, "GET", &path);
            till.may(access, store, &[]).is_ok()
        };
        for segment in ["K%C3%B6ln", "Ko%CC%88ln", "A%2FB", "A%2fB", "3%25"] {
            assert!(may_read(segment), "{segment}");
        }
        for segment in ["Koln", "K%F6ln", "A/B", "A%252FB", "3%2525"] {
            assert!(!may_read(segment), "{segment}");
        }
    }

    #[test]
    fn a_store_scoped_caller_can_access_only_its_stores() {
        let (name, stores) = (Actor::new("till").unwrap(), [StoreId::new("S1").unwrap()]);
        let till = Judged { name: &name, roles: Roles::of(&[Role::Sell]).unwrap(), stores: Some(&stores) };
        let is_allowed = |method: &str, path: &str, parameters: &[(&str, &str)]| {
            let (access, store) = find(&NODE, method, path);
            let own = |(name, value): &(&str, &str)| ((*name).to_owned(), (*value).to_owned());
            till.may(access, store, &parameters.iter().map(own).collect::<Vec<_>>()).is_ok()
        };
        for (method, path) in
            [("GET", "/inventory/S1/items"), ("GET", "/inventory/S%31/items"), ("POST", "/holds")]
        {
            assert!(is_allowed(method, path, &[]), "{method} {path}");
        }
        for (method, path) in [
            ("GET", "/inventory/S2/items"),
            ("GET", "/inventory/S%32/items"),
            ("GET", "/inventory/%ff/items"),
            ("GET", "/items/A"),
            ("GET", "/feed"),
            ("POST", "/inventory/S1/items/A/adjust"),
        ] {
            assert!(!is_allowed(method, path, &[]), "{method} {path}");
        }
        assert!(is_allowed("GET", "/feed", &[("storeId", "S1"), ("kind", "SOLD")]));
        assert!(!is_allowed("GET", "/feed", &[("storeId", "S1"), ("storeId", "S2")]));
    }
}
