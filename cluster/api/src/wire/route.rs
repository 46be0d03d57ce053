//! The types that define a route, and the macro with which each resource declares its routes.

use std::fmt::Display;

use holdfast_model::Role;

use super::path_segment::path_segment;

/// The authentication or role that a route requires.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Need {
    /// The route is public.
    Nothing,
    /// The caller must be authenticated, with any role that includes `read`.
    AnyRole,
    /// The caller must have this role.
    Role(Role),
}

/// How a route is authorized for a caller that is restricted to specific stores.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Scope {
    /// The caller must have access to every store that the path or the request's commands name.
    Named,
    /// The store is in the `storeId` query parameter, which a restricted caller must pass.
    Parameter,
    /// The resource is looked up first, and returned only if the caller has access to all of its stores.
    LookedUp,
    /// The route concerns no store, so a restricted caller may use it.
    NoStore,
    /// The route concerns all stores, so a restricted caller may not use it.
    AllStores,
}

/// A route and its access rule.
#[derive(Debug, Clone, Copy)]
pub struct Access {
    /// The HTTP method.
    pub method: &'static str,
    /// The path pattern, in the router's syntax.
    pub path: &'static str,
    /// The authentication or role that the route requires.
    pub need: Need,
    /// How store restrictions apply to the route.
    pub scope: Scope,
}

impl Access {
    /// The route's path with `ids`, percent-encoded, in place of its parameters.
    ///
    /// # Panics
    /// Unless there is exactly one id for each parameter.
    #[must_use]
    pub fn path_with(&self, ids: &[&(dyn Display + Sync)]) -> String {
        let mut ids = ids.iter();
        let fill = |segment: &str| match segment.starts_with('{') {
            true => path_segment(&ids.next().expect("each parameter has an id").to_string()).to_string(),
            false => segment.to_owned(),
        };
        let path = self.path.split('/').map(fill).collect::<Vec<_>>().join("/");
        assert!(ids.next().is_none(), "{} has fewer parameters than ids", self.path);
        path
    }
}

/// An enum of related routes, such as all hold routes, with one variant per route.
pub trait Route: Copy + 'static {
    /// Every route of this enum. The methods of one path appear in the `Allow` header in this order.
    const ALL: &'static [Self];

    /// The route's method, path and access rule.
    fn definition(self) -> Access;
}

pub const PUBLIC: Need = Need::Nothing;
pub const ANY_ROLE: Need = Need::AnyRole;
pub const READ: Need = Need::Role(Role::Read);
pub const SELL: Need = Need::Role(Role::Sell);
pub const STOCK: Need = Need::Role(Role::Stock);
pub const ADMIN: Need = Need::Role(Role::Admin);

/// Defines enums of related routes, and implements `Route` for each.
macro_rules! families {
    ($(
        $(#[$doc:meta])*
        $family:ident { $($route:ident: ($method:literal, $path:literal, $need:expr, $scope:ident),)* }
    )*) => { $(
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum $family {
            $(#[doc = concat!("`", $method, " ", $path, "`")] $route,)*
        }

        impl $family {
            pub(crate) const DEFINITIONS: &[$crate::wire::route::Access] = &[$(Self::$route.access()),*];

            /// The route's method, path and access rule. Unlike `Route::definition`, this is usable in constants.
            #[must_use]
            pub const fn access(self) -> $crate::wire::route::Access {
                use $crate::wire::route::{Access, Scope};
                match self {
                    $(Self::$route => Access { method: $method, path: $path, need: $need, scope: Scope::$scope },)*
                }
            }
        }

        impl $crate::wire::route::Route for $family {
            const ALL: &'static [Self] = &[$(Self::$route),*];

            fn definition(self) -> $crate::wire::route::Access {
                self.access()
            }
        }
    )* };
}
pub(crate) use families;
