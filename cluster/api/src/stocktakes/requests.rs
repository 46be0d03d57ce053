//! Request bodies and parameters for stocktakes.

use holdfast_model::{
    self as model, Code, Command, CounterId, CounterStatus, ItemId, ItemRef, MAX_STOCKTAKE_ITEMS,
    MAX_TALLIES_PER_COMMAND, Place, Reference, StocktakeAction, StocktakeId, StocktakeScope, StoreId,
    TallyId, TallyRequest,
};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::wire::macros::open_requests;
use crate::wire::time;

open_requests! {
    /// Opens a stocktake. Without `itemIds`, `prefix` or `category` it covers the whole store.
    NewStocktake {
        /// The store that is counted.
        store_id: StoreId,
        ;
        /// The stocktake's id, which makes retries idempotent. Without it, the cluster generates one.
        stocktake_id?: Option<StocktakeId>,
        /// Covers only these items.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = MAX_STOCKTAKE_ITEMS)))]
        item_ids?: Option<Vec<ItemId>>,
        /// Covers only the items whose id starts with this text.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = model::MAX_ID_BYTES)))]
        prefix?: Option<String>,
        /// Covers only the items of this category, up to 10,000.
        category?: Option<Reference>,
        /// A label, such as the aisle.
        reference?: Option<Reference>,
        /// Whether pages hide the book figures from those who count. The API still returns them.
        blind?: bool,
    }

    /// The units of one item that were found in one place. It names the item by `itemId` or by `code`.
    NewTally {
        /// The caller's id. Sending a known id again corrects that tally.
        tally_id: TallyId,
        /// How many were found. With the code of a case, it is the number of cases.
        #[cfg_attr(feature = "openapi", schemars(range(max = model::MAX_TALLY_QTY)))]
        qty: u64,
        ;
        /// The item.
        item_id?: Option<ItemId>,
        /// A barcode of the item.
        code?: Option<Code>,
        /// Where they were found. The item's count occurs at its last tally in `SALES_FLOOR`, or else at its last tally.
        place?: Option<Place>,
        /// When they were counted, in RFC 3339. Without it, a new tally occurs on arrival and a correction keeps its time.
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        occurred_at?: Option<String>,
        /// Raise it with each correction. A lower revision than the stored one is ignored, so a delayed retry cannot undo a correction.
        #[serde(default)]
        #[cfg_attr(feature = "openapi", schemars(range(max = u32::MAX)))]
        revision: u32,
        /// Whether the tally is taken back. That differs from a quantity of 0, which counts the place as empty.
        withdrawn?: bool,
        /// Keeps the tally even if the stocktake is no longer open. All tallies of a request must agree on it.
        accept_late?: bool,
    }

    /// Says how far a device or a person is with counting.
    CounterReport {
        /// The caller's id. A known id replaces that counter's report.
        counter_id: CounterId,
        /// How far it is.
        status: CounterStatus,
        ;
        /// The name by which colleagues know it.
        name?: Option<Reference>,
    }

    /// Posts a stocktake.
    StocktakePosting {
        /// What happens to the rows that nobody has tallied.
        uncounted: Uncounted,
        ;
    }

    /// Posts a stocktake, optionally only as it was reviewed.
    #[cfg_attr(feature = "openapi", schemars(rename = "StocktakePosting"))]
    NewPosting {
        /// What happens to the rows that nobody has tallied.
        uncounted: Uncounted,
        ;
        /// If given, the request is refused unless this is still the stocktake's `version`.
        if_version?: Option<u64>,
        /// Posts although a counter is still `COUNTING`, which is otherwise refused with `version_conflict`.
        force?: bool,
    }

    /// Books the held items of a posted stocktake.
    LatePosting {
        ;
        /// If given, the request is refused unless this is still the stocktake's `version`.
        if_version?: Option<u64>,
    }
}

/// What posting does with the rows that nobody has tallied.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
#[non_exhaustive]
pub enum Uncounted {
    /// Their balances stay.
    Keep,
    /// They are counted as empty at the opening, or at the first tally if that is earlier. Goods that have arrived since then stay.
    Zero,
}

/// Selects lines of a stocktake.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum LineFilter {
    /// The items that have a tally.
    Counted,
    /// The rows that have none.
    Uncounted,
    /// The counted items whose count differs from the books.
    Variance,
    /// The items whose stock changed between their first tally and their last.
    Moved,
    /// The items whose count cannot be booked.
    Failed,
    /// The items whose row has a later count, which stands.
    Superseded,
}

impl LineFilter {
    /// Every filter.
    pub const ALL: [Self; 6] =
        [Self::Counted, Self::Uncounted, Self::Variance, Self::Moved, Self::Failed, Self::Superseded];

    /// The filter's value in a query.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Counted => "counted",
            Self::Uncounted => "uncounted",
            Self::Variance => "variance",
            Self::Moved => "moved",
            Self::Failed => "failed",
            Self::Superseded => "superseded",
        }
    }

    /// Whether the filter selects `line`.
    #[must_use]
    pub fn selects(self, line: &model::StocktakeLine) -> bool {
        match self {
            Self::Counted => line.counted.is_some(),
            Self::Uncounted => line.counted.is_none(),
            Self::Variance => line.counted.is_some() && line.variance.is_some_and(|variance| variance != 0),
            Self::Moved => line.moved != 0,
            Self::Failed => line.result == Some(model::CountResult::Failed),
            Self::Superseded => line.result == Some(model::CountResult::Superseded),
        }
    }
}

impl NewStocktake {
    /// Converts the body into its command.
    ///
    /// # Errors
    /// If it has more than one of `itemIds`, `prefix` and `category`, or one of them is empty or too long.
    pub fn into_command(self) -> Result<Command, String> {
        let scope = match (self.item_ids, self.prefix) {
            (None, None) => self.category.map_or(StocktakeScope::Store, StocktakeScope::Category),
            _ if self.category.is_some() => {
                return Err("a stocktake of a category has no itemIds or prefix".to_owned());
            }
            (Some(_), Some(_)) => return Err("a stocktake has itemIds or a prefix, not both".to_owned()),
            (Some(items), None) if !(1..=MAX_STOCKTAKE_ITEMS).contains(&items.len()) => {
                return Err(format!(
                    "itemIds must have 1 to {MAX_STOCKTAKE_ITEMS} items, got {}",
                    items.len()
                ));
            }
            (Some(mut items), None) => {
                items.sort();
                items.dedup();
                StocktakeScope::Items(items)
            }
            (None, Some(prefix)) => {
                // The start of an id may end in a space, which a whole id may not. Parsing also normalizes it.
                let words = prefix.trim_end();
                let start = words.parse::<ItemId>().ok().filter(|_| prefix.len() <= model::MAX_ID_BYTES);
                let start =
                    start.ok_or_else(|| format!("prefix must be the start of an item id, got {prefix:?}"))?;
                StocktakeScope::Prefix(format!("{start}{}", &prefix[words.len()..]))
            }
        };
        let stocktake = self.stocktake_id.unwrap_or(StocktakeId::from_uuid(Uuid::nil()));
        let action =
            StocktakeAction::Open { store: self.store_id, scope: Box::new(scope), reference: self.reference };
        Ok(Command::Stocktake { stocktake, action }.with_tagged(|tagged| tagged.blind = self.blind))
    }
}

impl NewTally {
    /// Converts tallies into their command.
    ///
    /// # Errors
    /// If there are none or too many, or one names both or neither of an item and a code, or its time is invalid.
    pub fn into_command(tallies: Vec<Self>, stocktake: StocktakeId) -> Result<Command, String> {
        if !(1..=MAX_TALLIES_PER_COMMAND).contains(&tallies.len()) {
            return Err(format!(
                "a request must have 1 to {MAX_TALLIES_PER_COMMAND} tallies, got {}",
                tallies.len()
            ));
        }
        let mut seen = std::collections::BTreeMap::new();
        for tally in &tallies {
            if seen.insert((&tally.tally_id, tally.revision), tally).is_some_and(|other| other != tally) {
                return Err(format!(
                    "two different tallies have the id {} and the same revision; give each its own id",
                    tally.tally_id
                ));
            }
        }
        let accept_late = tallies[0].accept_late;
        if tallies.iter().any(|tally| tally.accept_late != accept_late) {
            return Err("acceptLate must be set on all tallies of a request or on none".to_owned());
        }
        let tallies = tallies.into_iter().map(Self::into_request).collect::<Result<_, _>>()?;
        let action =
            if accept_late { StocktakeAction::TallyAsFact(tallies) } else { StocktakeAction::Tally(tallies) };
        Ok(Command::Stocktake { stocktake, action })
    }

    fn into_request(self) -> Result<TallyRequest, String> {
        let id = self.tally_id;
        let item = match (self.item_id, self.code) {
            (Some(item), None) => ItemRef::Id(item),
            (None, Some(code)) => ItemRef::Code(code),
            _ => return Err(format!("tally {id} must have exactly one of itemId and code")),
        };
        let occurred_at = time::parse_member("occurredAt", self.occurred_at.as_deref());
        let occurred_at = occurred_at.map_err(|error| format!("tally {id}: {error}"))?;
        let mut request = TallyRequest::new(id, item, self.qty);
        (request.place, request.occurred_at) = (self.place, occurred_at);
        (request.revision, request.withdrawn) = (self.revision, self.withdrawn);
        Ok(request)
    }
}

impl CounterReport {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, stocktake: StocktakeId) -> Command {
        let report = model::CounterReport::new(self.counter_id, self.name, self.status);
        Command::Stocktake { stocktake, action: StocktakeAction::Counter(Box::new(report)) }
    }
}

impl StocktakePosting {
    /// Converts the body into its command.
    #[must_use]
    pub const fn into_command(self, stocktake: StocktakeId) -> Command {
        let uncounted = match self.uncounted {
            Uncounted::Keep => model::Uncounted::Keep,
            Uncounted::Zero => model::Uncounted::Zero,
        };
        Command::Stocktake { stocktake, action: StocktakeAction::Post(uncounted) }
    }
}

impl NewPosting {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, stocktake: StocktakeId) -> Command {
        StocktakePosting::new(self.uncounted)
            .into_command(stocktake)
            .with_tagged(|tagged| tagged.if_version = self.if_version)
    }
}

impl LatePosting {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, stocktake: StocktakeId) -> Command {
        Command::Stocktake { stocktake, action: StocktakeAction::PostLate }
            .with_tagged(|tagged| tagged.if_version = self.if_version)
    }
}
