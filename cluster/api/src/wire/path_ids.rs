//! The ids in a route's path. In a JSON batch, they are members of the command's object instead.

use std::fmt::Display;
use std::str::FromStr;

use holdfast_model::{
    Actor, DeadLetterId, GroupId, HoldId, ItemId, OrderId, StocktakeId, StoreId, SubscriptionId, TransferId,
};

use super::operation::Members;
use super::route::Access;
use super::write::Body;

/// The names and schemas of some ids.
#[cfg(feature = "openapi")]
pub type Schemas = Vec<(&'static str, schemars::Schema)>;

/// All ids of a path: `()`, one id, or a pair.
pub trait PathIds: Clone + Send + Sync + 'static {
    /// Parses the percent-decoded values of the path's parameters.
    ///
    /// # Errors
    /// If one is invalid.
    fn parse<'a>(values: &mut impl Iterator<Item = &'a str>) -> Result<Self, String>;

    /// The path of `route` with these ids.
    fn path(&self, route: &Access) -> String;

    #[doc(hidden)]
    fn take(members: &mut Members<'_>) -> Result<Self, String>;

    #[doc(hidden)]
    #[cfg(feature = "openapi")]
    fn schemas(generator: &mut schemars::SchemaGenerator) -> Schemas;
}

/// One id in a path.
pub trait PathId: Body + Display + FromStr<Err: Display> {
    /// The name of the path parameter, and of the member in a batch.
    const NAME: &'static str;

    fn from_segment(text: &str) -> Result<Self, String> {
        text.parse().map_err(|error: Self::Err| error.to_string())
    }
}

macro_rules! path_ids {
    ($($id:ty: $name:literal,)*) => { $(impl PathId for $id { const NAME: &'static str = $name; })* };
}

path_ids! {
    Actor: "name",
    DeadLetterId: "deadLetterId",
    GroupId: "groupId",
    HoldId: "holdId",
    ItemId: "itemId",
    holdfast_model::LotCode: "lot",
    OrderId: "orderId",
    StocktakeId: "stocktakeId",
    StoreId: "storeId",
    SubscriptionId: "subscriptionId",
    TransferId: "transferId",
}

/// The sequence number of a ledger record.
impl PathId for u64 {
    const NAME: &'static str = "seq";

    fn from_segment(text: &str) -> Result<Self, String> {
        let seq = text.parse().ok().filter(|&seq| seq > 0);
        seq.ok_or_else(|| format!("seq must be a whole number from 1, got {text:?}"))
    }
}

impl PathIds for () {
    fn parse<'a>(_: &mut impl Iterator<Item = &'a str>) -> Result<Self, String> {
        Ok(())
    }

    fn path(&self, route: &Access) -> String {
        route.path_with(&[])
    }

    fn take(_: &mut Members<'_>) -> Result<Self, String> {
        Ok(())
    }

    #[cfg(feature = "openapi")]
    fn schemas(_: &mut schemars::SchemaGenerator) -> Schemas {
        Vec::new()
    }
}

impl<T: PathId> PathIds for T {
    fn parse<'a>(values: &mut impl Iterator<Item = &'a str>) -> Result<Self, String> {
        T::from_segment(values.next().unwrap_or_default())
    }

    fn path(&self, route: &Access) -> String {
        route.path_with(&[self])
    }

    fn take(members: &mut Members<'_>) -> Result<Self, String> {
        members.take(T::NAME)
    }

    #[cfg(feature = "openapi")]
    fn schemas(generator: &mut schemars::SchemaGenerator) -> Schemas {
        vec![(T::NAME, generator.subschema_for::<T>())]
    }
}

impl<A: PathId, B: PathId> PathIds for (A, B) {
    fn parse<'a>(values: &mut impl Iterator<Item = &'a str>) -> Result<Self, String> {
        Ok((A::parse(values)?, B::parse(values)?))
    }

    fn path(&self, route: &Access) -> String {
        route.path_with(&[&self.0, &self.1])
    }

    fn take(members: &mut Members<'_>) -> Result<Self, String> {
        Ok((A::take(members)?, B::take(members)?))
    }

    #[cfg(feature = "openapi")]
    fn schemas(generator: &mut schemars::SchemaGenerator) -> Schemas {
        [A::schemas(generator), B::schemas(generator)].concat()
    }
}
