//! Request bodies for holds whose lines may name a group, for replacing a cart's lines, and for blocked stock.
//!
//! A body that extends a released one converts to the released command whenever it uses nothing new. Fingerprints are hashes of the
//! command, so a retry is recognised across an upgrade, and such a request does not raise the model version. Such a body
//! also takes over the released body's schema name, so that generated clients keep their type names.

use holdfast_model::{
    Command, GroupId, HoldId, ItemId, Line, Owner, Quantity, Reason, Reference, Source, SourcedLine, StoreId,
};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::goods::{dated, only_if};
use crate::macros::open_requests;
use crate::time::Timestamp;
use crate::{LineBody, lines_of, ttl_ms};

/// A quantity of an item, from a store or from a group of stores. Exactly one of `storeId` and `groupId` is required.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[non_exhaustive]
pub struct SourcedLineBody {
    // The first three fields keep the order of `LineBody`, because serde also accepts a line as an array of its fields.
    /// The store that supplies the line.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub store_id: Option<StoreId>,
    /// The item to reserve.
    pub item_id: ItemId,
    /// The number of units.
    pub qty: Quantity,
    /// The group from which the cluster chooses a store.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group_id: Option<GroupId>,
    /// Whether several stores of the group may share the line. It overrides the request's `allowSplit`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allow_split: Option<bool>,
}

open_requests! {
    /// Reserves stock in a new hold. Each line names a store or a group of stores.
    #[cfg_attr(feature = "openapi", schemars(rename = "NewHold"))]
    NewSourcedHold {
        /// The lines to reserve.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines: Vec<SourcedLineBody>,
        ;
        /// The time to live in seconds. Without it, the hold never expires.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(range(min = 1, max = crate::openapi::MAX_TTL_SECONDS)))]
        ttl_seconds: Option<u64>,
        /// The caller's id for the hold, which makes retries idempotent. Without it, one is generated.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        hold_id: Option<HoldId>,
        /// The caller's label for the hold's owner, such as a cart id.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        owner: Option<Owner>,
        /// Whether to reserve as much of each line as is available, instead of all or nothing.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        allow_partial: bool,
        /// Whether several stores may share a group line that no single store can supply.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        allow_split: bool,
    }

    /// Replaces what an open hold reserves, all or nothing. Its own units count as available to it.
    NewHoldLines {
        /// The lines that the hold reserves afterwards.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines: Vec<SourcedLineBody>,
        ;
        /// Whether several stores may share a group line that no single store can supply.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        allow_split: bool,
    }

    /// Takes units off sale until they are released or written off. It is never refused for lack of stock.
    NewBlock {
        /// The units to block.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines: Vec<LineBody>,
        /// Why the units must not be sold, such as "damaged", "quarantined" or "recalled".
        reason: Reason,
        ;
        /// The caller's id for the block, which makes retries idempotent. Without it, one is generated.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        hold_id: Option<HoldId>,
        /// The business document behind the block, such as a recall notice.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reference: Option<Reference>,
    }

    /// Releases or writes off blocked units.
    EndBlock {
        ;
        /// The units to end, which requires an `Idempotency-Key`. Without it, all that are still blocked.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        lines: Option<Vec<LineBody>>,
        /// A free-text reason. Without it, a write-off repeats the reason of the block.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reason: Option<Reason>,
        /// The business document behind the change.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        reference: Option<Reference>,
        /// When written-off units were thrown away, in RFC 3339. With it, on hand may fall below zero. A release moves no goods, and
        /// ignores it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        occurred_at: Option<Timestamp>,
        /// If given, the request is refused unless this many units are open: on the rows of `lines`, or else in all.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        if_open_qty: Option<u64>,
    }
}

impl SourcedLineBody {
    /// Creates a line that has no source yet.
    #[must_use]
    pub const fn new(item_id: ItemId, qty: Quantity) -> Self {
        Self { store_id: None, item_id, qty, group_id: None, allow_split: None }
    }

    /// A line from one store.
    #[must_use]
    pub fn of_store(store: StoreId, item: ItemId, qty: Quantity) -> Self {
        Self { store_id: Some(store), ..Self::new(item, qty) }
    }

    /// A line from a store of `group`.
    #[must_use]
    pub fn of_group(group: GroupId, item: ItemId, qty: Quantity) -> Self {
        Self { group_id: Some(group), ..Self::new(item, qty) }
    }
}

impl From<LineBody> for SourcedLineBody {
    fn from(line: LineBody) -> Self {
        Self::of_store(line.store_id, line.item_id, line.qty)
    }
}

/// A request's lines, in the form that the released commands take if none names a group.
pub(crate) enum Lines {
    Fixed(Vec<Line>),
    Sourced(Vec<SourcedLine>),
}

impl Lines {
    pub fn of(lines: Vec<SourcedLineBody>, allow_split: bool) -> Result<Self, String> {
        if let Some(position) =
            lines.iter().position(|line| line.store_id.is_some() == line.group_id.is_some())
        {
            return Err(format!("lines[{position}] must have either a storeId or a groupId"));
        }
        if lines.iter().all(|line| line.group_id.is_none()) {
            let fixed = |line: SourcedLineBody| {
                Some(Line { store: line.store_id?, item: line.item_id, qty: line.qty })
            };
            return Ok(Self::Fixed(lines.into_iter().filter_map(fixed).collect()));
        }
        let sourced = |line: SourcedLineBody| {
            let allow_split = line.allow_split.unwrap_or(allow_split);
            let source = line
                .store_id
                .map(Source::Store)
                .or(line.group_id.map(|group| Source::Group { group, allow_split }))?;
            Some(SourcedLine { source, item: line.item_id, qty: line.qty })
        };
        Ok(Self::Sourced(lines.into_iter().filter_map(sourced).collect()))
    }

    pub fn into_sourced(self) -> Vec<SourcedLine> {
        match self {
            Self::Fixed(lines) => lines.into_iter().map(SourcedLine::from).collect(),
            Self::Sourced(lines) => lines,
        }
    }
}

/// The caller's hold id, or the nil id that the leader replaces.
pub(crate) fn or_generated(hold: Option<HoldId>) -> HoldId {
    hold.unwrap_or(HoldId::from_uuid(Uuid::nil()))
}

impl NewSourcedHold {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If a line names both or neither of a store and a group.
    pub fn into_command(self) -> Result<Command, String> {
        let (hold, ttl_ms) = (or_generated(self.hold_id), ttl_ms(self.ttl_seconds));
        let Self { allow_partial, owner, .. } = self;
        Ok(match Lines::of(self.lines, self.allow_split)? {
            Lines::Fixed(lines) => Command::Reserve { hold, lines, ttl_ms, allow_partial, owner },
            Lines::Sourced(lines) => Command::ReserveSourced { hold, lines, ttl_ms, allow_partial, owner },
        })
    }
}

impl NewHoldLines {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If a line names both or neither of a store and a group.
    pub fn into_command(self, hold: HoldId) -> Result<Command, String> {
        Ok(Command::ReplaceHoldLines { hold, lines: Lines::of(self.lines, self.allow_split)?.into_sourced() })
    }
}

impl NewBlock {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self) -> Command {
        let Self { lines, reason, hold_id, reference } = self;
        Command::Block { hold: or_generated(hold_id), lines: lines_of(lines), reason, reference }
    }
}

impl EndBlock {
    /// The command that makes the units sellable again.
    #[must_use]
    pub fn into_release(self, hold: HoldId) -> Command {
        self.into_command(hold, false)
    }

    /// The command that removes the units from on hand.
    #[must_use]
    pub fn into_write_off(self, hold: HoldId) -> Command {
        self.into_command(hold, true)
    }

    fn into_command(self, hold: HoldId, write_off: bool) -> Command {
        let options = only_if(dated(self.occurred_at.filter(|_| write_off)), None, self.if_open_qty);
        Command::Unblock {
            hold,
            lines: self.lines.map(lines_of),
            write_off,
            reason: self.reason,
            reference: self.reference,
        }
        .with_options(options)
    }
}
