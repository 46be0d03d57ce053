//! Bodies for an item's launch: its timed start and its limit per owner.

use holdfast_model::{self as model, Action, Command, Inventory, ItemId, Owner, Quantity, UtcMillis};
use serde::{Deserialize, Deserializer};

use crate::wire::macros::{open_requests, open_responses};
use crate::wire::time::{Timestamp, parse_member, rfc3339};

open_requests! {
    /// Begins an item's launch, or replaces both of its terms and keeps its counters.
    NewLaunch {
        ;
        /// Until this time, carts and orders of the item and its kits are refused. If absent, the sale has started.
        #[serde(default, skip_serializing_if = "Option::is_none", deserialize_with = "start")]
        starts_at: Option<Timestamp>,
        /// The most units that one owner may hold and have bought, in all stores and kits. If absent, there is no limit.
        limit_per_owner?: Option<Quantity>,
        /// If set, the request is refused with `version_conflict` unless the launch has this `version`, or with 0 does not exist.
        if_version?: Option<u64>,
        /// Accepted and ignored, so that a caller can put back the terms as it read them.
        #[doc(hidden)]
        #[serde(default, skip_serializing)]
        #[cfg_attr(feature = "openapi", schemars(skip))]
        version: Option<u64>,
    }
}

open_responses! {
    /// The terms of an item's launch.
    Launch {
        /// When the sale starts, in RFC 3339.
        starts_at?: Option<String>,
        /// The most units that one owner may hold and have bought.
        limit_per_owner?: Option<u64>,
        /// A number that changes with the terms, for `ifVersion`.
        version?: Option<u64>,
    }

    /// An item's launch, and what owners have of it.
    LaunchStatus {
        /// The item, or the one that it was merged into.
        item_id: ItemId,
        /// The terms. Absent if the item has no launch.
        launch?: Option<Launch>,
        /// False while `startsAt` is in the future.
        started: bool,
        /// The number of owners that have counted units.
        owners: u64,
        /// The counted units of the `owner` that the request names.
        owner_qty?: Option<u64>,
        /// The units that this owner may still add. Absent if there is no limit.
        remaining?: Option<u64>,
    }

    /// An item that cannot be reserved yet.
    UpcomingItem {
        /// The item under a launch, or an alias or a kit of it.
        item_id: ItemId,
        /// When its sale starts, in RFC 3339.
        starts_at: Timestamp,
    }
}

/// The error of a [`Timestamp`] would name `occurredAt`.
fn start<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Timestamp>, D::Error> {
    let text = Option::<String>::deserialize(deserializer)?;
    Ok(parse_member("startsAt", text.as_deref()).map_err(serde::de::Error::custom)?.map(Timestamp::from))
}

impl NewLaunch {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, item: ItemId) -> Command {
        let starts_at = self.starts_at.map(Timestamp::get);
        Command::from(Action::SetLaunch { item, starts_at, limit_per_owner: self.limit_per_owner })
            .if_record_version(self.if_version)
    }
}

impl From<&model::Launch> for Launch {
    fn from(launch: &model::Launch) -> Self {
        Self {
            starts_at: launch.starts_at.map(rfc3339),
            limit_per_owner: launch.limit_per_owner.map(Quantity::get),
            version: Some(launch.version()),
        }
    }
}

impl LaunchStatus {
    /// Reads the launch of `item` as it is `now`.
    #[must_use]
    pub fn read(inventory: &Inventory, item: &ItemId, owner: Option<&Owner>, now: UtcMillis) -> Self {
        let launch = inventory.launch(item);
        let owner_qty = owner.map(|owner| inventory.launch_units(item, owner));
        let limit = launch.and_then(|launch| launch.limit_per_owner);
        Self {
            item_id: inventory.final_id(item).clone(),
            launch: launch.map(Into::into),
            started: launch.is_none_or(|launch| launch.starts_at <= Some(now)),
            owners: inventory.launch_owners(item),
            owner_qty,
            remaining: limit.zip(owner_qty).map(|(limit, qty)| limit.get().saturating_sub(qty)),
        }
    }
}
