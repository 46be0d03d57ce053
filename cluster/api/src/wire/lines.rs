//! The lines of holds, blocks and orders, each of which names a store or a group of stores.

use holdfast_model::{
    CommandOptions, GroupId, HoldId, ItemId, Line, Quantity, RowKey, Source, SourcedLine, StoreId,
};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use super::time;

/// A quantity of one item in one store.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct LineBody {
    /// The store whose stock this line refers to.
    pub store_id: StoreId,
    /// The item that this line refers to.
    pub item_id: ItemId,
    /// The number of units of the item.
    pub qty: Quantity,
}

impl LineBody {
    /// Creates a line.
    #[must_use]
    pub const fn new(store_id: StoreId, item_id: ItemId, qty: Quantity) -> Self {
        Self { store_id, item_id, qty }
    }
}

/// Converts request lines into the model's lines.
#[must_use]
pub fn lines_of(lines: Vec<LineBody>) -> Vec<Line> {
    lines.into_iter().map(|line| Line { store: line.store_id, item: line.item_id, qty: line.qty }).collect()
}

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
    /// Whether to reserve the units even beyond what is sellable, because they are in the caller's hand. It needs a `storeId` and
    /// the `stock` role, and can leave the row oversold.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub force: bool,
}

impl SourcedLineBody {
    /// Creates a line that has no source yet.
    #[must_use]
    pub const fn new(item_id: ItemId, qty: Quantity) -> Self {
        Self { store_id: None, item_id, qty, group_id: None, allow_split: None, force: false }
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

/// The options of a request that reserves `lines`.
pub(crate) fn reserving(
    lines: &[SourcedLineBody],
    accept_until: Option<&str>,
    live_only: bool,
) -> Result<CommandOptions, String> {
    let mut options = CommandOptions::default();
    options.live_only = live_only;
    options.accept_until = time::parse_member("acceptUntil", accept_until)?;
    for (position, line) in lines.iter().enumerate().filter(|(_, line)| line.force) {
        let store = line
            .store_id
            .clone()
            .ok_or_else(|| format!("lines[{position}] has force, so it needs a storeId"))?;
        options.forced.push(RowKey { store, item: line.item_id.clone() });
    }
    options.forced.sort_unstable();
    options.forced.dedup();
    Ok(options)
}

/// The caller's hold id, or the nil id that the leader replaces.
pub(crate) fn or_generated(hold: Option<HoldId>) -> HoldId {
    hold.unwrap_or(HoldId::from_uuid(Uuid::nil()))
}
