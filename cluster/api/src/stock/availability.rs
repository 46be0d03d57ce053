//! Bodies for bulk availability, which nodes and the sync service both serve, and for store groups.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use holdfast_model::{
    Command, GroupId, GroupView, ItemId, MAX_TOTAL, PairAvailability, Refusal, StoreId, Strategy, UtcMillis,
};

use crate::wire::macros::{open_requests, open_responses};
use crate::wire::time;
use crate::{ErrorCode, Problem};

open_requests! {
    /// Asks for the availability of every listed item in every listed store, up to 125,000 pairs and 10,000 ids in a list. Exactly one
    /// of `storeIds` and `groupId` is required. A repeated id counts once, and a kit once for each component.
    AvailabilityQuery {
        /// The items.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        item_ids: Vec<ItemId>,
        ;
        /// The stores.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1)))]
        store_ids?: Option<Vec<StoreId>>,
        /// A group whose stores are read.
        group_id?: Option<GroupId>,
        /// If given, `sellable` and `total` include the incoming units that are due between now and this time, in RFC 3339.
        #[cfg_attr(feature = "openapi", schemars(schema_with = "crate::openapi::optional_utc"))]
        accept_until?: Option<String>,
        /// Whether nothing is sellable in a store that is silent.
        live_only?: bool,
    }

    /// Creates or replaces a group.
    GroupStores {
        /// The stores in order of preference. A repeated store keeps its first position.
        #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = holdfast_model::Caps::LATEST.group_stores)))]
        store_ids: Vec<StoreId>,
        ;
        /// How the group chooses among stores that can supply equally many lines. If absent, a new group is `ORDERED` and an existing
        /// one keeps its strategy.
        strategy?: Option<Strategy>,
        /// If set, the request is refused with `version_conflict` unless the group has this `version`, or with 0 does not exist.
        if_version?: Option<u64>,
    }
}

open_responses! {
    /// The group that was deleted.
    #[cfg_attr(feature = "openapi", schemars(deny_unknown_fields))]
    GroupRef {
        /// The group's id.
        group_id: GroupId,
    }

    /// The availability of items in stores, all at one sequence number.
    Availability {
        /// The sequence number of the last movement that the quantities include.
        seq: u64,
        /// From the sync service only: an upper bound on how far its view is behind the cluster, in milliseconds.
        lag_ms?: Option<u64>,
        /// The items, in request order.
        items: Vec<ItemAvailability>,
        /// The pairs that have no row.
        unknown: Vec<UnknownPair>,
    }

    /// The availability of one item.
    ItemAvailability {
        /// The item.
        item_id: ItemId,
        /// Whether the item's sale is stopped, so that nothing is sellable. Absent if not.
        sale_stopped?: bool,
        /// When the item's launch starts, in RFC 3339. Until then carts and orders are refused, whatever is `sellable`. Absent afterwards.
        starts_at?: Option<String>,
        /// The sum of `sellable` over the stores where it is positive.
        total: u64,
        /// The stores that have a row for the item, in request or group order.
        stores: Vec<StoreAvailability>,
    }

    /// The availability of an item in one store.
    StoreAvailability {
        /// The store.
        store_id: StoreId,
        /// The quantity that a new hold could reserve. It is negative if the row is overcommitted.
        sellable: i64,
        /// The quantity that is physically present according to the books.
        on_hand: i64,
        /// The quantities in transit to the store, earliest first and the undated one last. Absent if there are none.
        incoming?: Vec<DatedQuantity>,
        /// Whether the store's events are overdue, so that it may have less. Absent if not.
        silent?: bool,
        /// `PAUSED` or `CLOSED` if the store takes no new orders, so that nothing is sellable there. Absent if it is open.
        trading_state?: Option<holdfast_model::TradingState>,
    }

    /// The quantity that is expected at one time.
    DatedQuantity {
        /// The number of units.
        qty: u64,
        /// When they are expected, in RFC 3339. Absent if the sender stated no time.
        expected_at?: Option<String>,
    }

    /// An item that a store has no row for.
    UnknownPair {
        /// The store.
        store_id: StoreId,
        /// The item.
        item_id: ItemId,
    }

    /// An ordered list of stores.
    Group {
        /// The id by which lines and availability reads name the group.
        group_id: GroupId,
        /// The stores in order of preference.
        store_ids: Vec<StoreId>,
        /// `DEEPEST` if ties between stores go to the deepest stock. Absent for `ORDERED`.
        strategy?: Option<String>,
        /// A number that changes with the group, for `ifVersion`.
        version?: Option<u64>,
    }

    /// One page of groups.
    GroupPage {
        /// The groups, ordered by id.
        groups: Vec<Group>,
        /// The value of `after` for the next page, or null on the last page.
        next: Option<GroupId>,
    }
}

/// The most items, and the most stores, that a query lists.
const MAX_LISTED_IDS: u64 = 10_000;

impl AvailabilityQuery {
    /// The most pairs in one read: 25 items in 5,000 stores. Releases up to 0.3 accept [`holdfast_model::MAX_PAIRS`].
    pub const MAX_PAIRS: u64 = 125_000;

    /// Checks the number of rows that a read looks up.
    ///
    /// # Errors
    /// If it exceeds [`Self::MAX_PAIRS`].
    pub fn check_pairs(pairs: u64) -> Result<(), Problem> {
        check_size(pairs, Self::MAX_PAIRS, "item and store pairs")
    }

    /// A query for `items` in `stores`.
    #[must_use]
    pub fn in_stores(items: Vec<ItemId>, stores: Vec<StoreId>) -> Self {
        Self { store_ids: Some(stores), ..Self::new(items) }
    }

    /// A query for `items` in the stores of `group`.
    #[must_use]
    pub fn in_group(items: Vec<ItemId>, group: GroupId) -> Self {
        Self { group_id: Some(group), ..Self::new(items) }
    }

    /// The times at which incoming units must be due to count as sellable, if the query accepts any.
    ///
    /// # Errors
    /// If `acceptUntil` is not a time.
    pub fn accepted_times(&self, now: UtcMillis) -> Result<Option<RangeInclusive<UtcMillis>>, Problem> {
        let until = time::parse_member("acceptUntil", self.accept_until.as_deref());
        Ok(until.map_err(|detail| Problem::new(ErrorCode::Malformed, detail))?.map(|until| now..=until))
    }

    /// The distinct items and stores to read. `stores_of` looks a group up.
    ///
    /// # Errors
    /// If a list is empty, the query has both or neither of stores and a group, the group is unknown, or there are too many pairs.
    pub fn resolve(
        self,
        stores_of: impl FnOnce(&GroupId) -> Option<Vec<StoreId>>,
    ) -> Result<(Vec<ItemId>, Vec<StoreId>), Problem> {
        let stores = match (self.store_ids, self.group_id) {
            (Some(stores), None) => stores,
            (None, Some(group)) => {
                stores_of(&group).ok_or_else(|| Problem::from(&Refusal::UnknownGroup { group }))?
            }
            _ => {
                return Err(Problem::new(
                    ErrorCode::Malformed,
                    "the query must have either storeIds or a groupId",
                ));
            }
        };
        if self.item_ids.is_empty() || stores.is_empty() {
            return Err(Problem::new(ErrorCode::Malformed, "itemIds and storeIds must not be empty"));
        }
        // A list that is too long by itself is refused before any work on it.
        check_size(self.item_ids.len().max(stores.len()) as u64, MAX_LISTED_IDS, "ids in one list")?;
        let (items, stores) = (distinct(self.item_ids), distinct(stores));
        Self::check_pairs((items.len() * stores.len()) as u64)?;
        Ok((items, stores))
    }
}

fn check_size(got: u64, limit: u64, what: &str) -> Result<(), Problem> {
    if got <= limit {
        return Ok(());
    }
    Err(Problem::new(ErrorCode::TooManyPairs, format!("{got} {what}, at most {limit} are allowed"))
        .with("limit", limit))
}

fn distinct<T: Ord + Clone>(mut ids: Vec<T>) -> Vec<T> {
    let mut seen = BTreeSet::new();
    ids.retain(|id| seen.insert(id.clone()));
    ids
}

impl Availability {
    /// Builds the response from `pairs`, which has the first item in each store, then the second item, and so on.
    #[must_use]
    pub fn of(
        seq: u64,
        items: Vec<ItemId>,
        stores: &[StoreId],
        pairs: Vec<Option<PairAvailability>>,
    ) -> Self {
        let (mut pairs, mut unknown) = (pairs.into_iter(), Vec::new());
        let of_item = |item_id: ItemId| {
            let (mut total, mut found) = (0, Vec::with_capacity(stores.len()));
            for (store, pair) in stores.iter().zip(&mut pairs) {
                let store_id = store.clone();
                let Some(PairAvailability { sellable, on_hand, incoming, .. }) = pair else {
                    unknown.push(UnknownPair { store_id, item_id: item_id.clone() });
                    continue;
                };
                total = MAX_TOTAL.min(total + sellable.max(0).unsigned_abs());
                let incoming = incoming
                    .into_iter()
                    .map(|(at, qty)| DatedQuantity { qty, expected_at: at.map(time::rfc3339) });
                found.push(StoreAvailability {
                    store_id,
                    sellable,
                    on_hand,
                    incoming: incoming.collect(),
                    silent: false,
                    trading_state: None,
                });
            }
            ItemAvailability { item_id, sale_stopped: false, starts_at: None, total, stores: found }
        };
        let items = items.into_iter().map(of_item).collect();
        Self { seq, lag_ms: None, items, unknown }
    }

    /// Marks the `silent` stores. With `live_only`, nothing is sellable in them.
    #[must_use]
    pub fn with_silent(mut self, silent: &BTreeSet<StoreId>, live_only: bool) -> Self {
        for item in self.items.iter_mut().filter(|_| !silent.is_empty()) {
            for store in item.stores.iter_mut().filter(|store| silent.contains(&store.store_id)) {
                store.silent = true;
                store.sellable = if live_only { store.sellable.min(0) } else { store.sellable };
            }
            item.update_total();
        }
        self
    }

    /// Gives each item the time for which `upcoming` says that it waits.
    #[must_use]
    pub fn with_starts(mut self, upcoming: impl Fn(&ItemId) -> Option<UtcMillis>) -> Self {
        for item in &mut self.items {
            item.starts_at = upcoming(&item.item_id).map(time::rfc3339);
        }
        self
    }

    /// Marks the `stopped` items and the stores that are `not_open`, and makes nothing sellable of them or in them.
    #[must_use]
    pub fn with_off_sale(
        mut self,
        stopped: &BTreeSet<ItemId>,
        not_open: &std::collections::BTreeMap<StoreId, holdfast_model::TradingState>,
    ) -> Self {
        for item in self.items.iter_mut().filter(|_| !stopped.is_empty() || !not_open.is_empty()) {
            item.sale_stopped = stopped.contains(&item.item_id);
            for store in &mut item.stores {
                store.trading_state = not_open.get(&store.store_id).copied();
                if item.sale_stopped || store.trading_state.is_some() {
                    store.sellable = 0;
                }
            }
            item.update_total();
        }
        self
    }
}

impl ItemAvailability {
    fn update_total(&mut self) {
        let sellable = self.stores.iter().map(|store| store.sellable.max(0).unsigned_abs());
        self.total = sellable.fold(0, |total, units| MAX_TOTAL.min(total + units));
    }
}

impl GroupStores {
    /// Converts the body into its command.
    #[must_use]
    pub fn into_command(self, group: GroupId) -> Command {
        Command::SetGroup { group, stores: self.store_ids }
            .with_tagged(|tagged| tagged.strategy = self.strategy)
            .if_record_version(self.if_version)
    }
}

impl Group {
    /// Creates the body.
    #[must_use]
    pub const fn new(group_id: GroupId, store_ids: Vec<StoreId>) -> Self {
        Self { group_id, store_ids, strategy: None, version: None }
    }
}

impl From<&GroupView> for Group {
    fn from(view: &GroupView) -> Self {
        view.clone().into()
    }
}

impl From<GroupView> for Group {
    fn from(view: GroupView) -> Self {
        let strategy = view.strategy.unless_default().map(|strategy| strategy.name().to_owned());
        Self { version: Some(view.version()), group_id: view.group, store_ids: view.stores, strategy }
    }
}

impl GroupPage {
    /// Creates a page.
    #[must_use]
    pub const fn new(groups: Vec<Group>, next: Option<GroupId>) -> Self {
        Self { groups, next }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ids<T: std::str::FromStr<Err: std::fmt::Debug>>(numbers: impl IntoIterator<Item = u64>) -> Vec<T> {
        numbers.into_iter().map(|number| number.to_string().parse().unwrap()).collect()
    }

    fn refusal(query: AvailabilityQuery) -> ErrorCode {
        query.resolve(|_| None).unwrap_err().code
    }

    #[test]
    fn only_a_stated_strategy_needs_model_version_8() {
        let command = |json| {
            serde_json::from_str(json).map(|body: GroupStores| body.into_command("G".parse().unwrap()))
        };
        let released = Command::SetGroup { group: "G".parse().unwrap(), stores: ids([1]) };
        assert_eq!(command(r#"{"storeIds":["1"]}"#).unwrap(), released);
        let deepest = command(r#"{"storeIds":["1"],"strategy":"DEEPEST"}"#).unwrap();
        assert_eq!(deepest.options().tagged.strategy, Some(Strategy::Deepest));
        assert_eq!(deepest.model_version(), 8);
        let error = command(r#"{"storeIds":["1"],"strategy":"NEAREST"}"#).unwrap_err().to_string();
        assert!(error.contains("`ORDERED` or `DEEPEST`"), "{error}");
    }

    #[test]
    fn a_repeated_id_counts_once_and_keeps_its_first_position() {
        let query = AvailabilityQuery::in_stores(ids([2, 1, 2]), ids([9, 9, 3]));
        assert_eq!(query.resolve(|_| None).unwrap(), (ids([2, 1]), ids([9, 3])));
        let repeated = AvailabilityQuery::in_stores(ids([1; 200]), ids([1; 200]));
        assert_eq!(repeated.resolve(|_| None).unwrap(), (ids([1]), ids([1])));
    }

    #[test]
    fn the_pair_limit_is_exact_and_covers_groups() {
        let stores = || ids(0..100);
        let most = AvailabilityQuery::MAX_PAIRS / 100;
        assert!(AvailabilityQuery::in_stores(ids(0..most), stores()).resolve(|_| None).is_ok());
        assert_eq!(refusal(AvailabilityQuery::in_stores(ids(0..=most), stores())), ErrorCode::TooManyPairs);
        let by_group = |items| AvailabilityQuery::in_group(items, "north".parse().unwrap());
        assert_eq!(by_group(ids(0..most)).resolve(|_| Some(stores())).unwrap().1, stores());
        let problem = by_group(ids(0..=most)).resolve(|_| Some(stores())).unwrap_err();
        assert_eq!(problem.code, ErrorCode::TooManyPairs);
        let one_long_list = AvailabilityQuery::in_stores(ids((0..=MAX_LISTED_IDS).map(|_| 1)), ids([1]));
        assert_eq!(refusal(one_long_list), ErrorCode::TooManyPairs);
    }

    #[test]
    fn a_query_needs_items_and_exactly_one_source_of_stores() {
        let by_group = AvailabilityQuery::in_group(ids([1]), "north".parse().unwrap());
        assert_eq!(refusal(by_group.clone()), ErrorCode::UnknownGroup);
        for query in [
            AvailabilityQuery::new(ids([1])),
            AvailabilityQuery { store_ids: Some(ids([1])), ..by_group },
            AvailabilityQuery::in_stores(Vec::new(), ids([1])),
            AvailabilityQuery::in_stores(ids([1]), Vec::new()),
        ] {
            assert_eq!(refusal(query.clone()), ErrorCode::Malformed, "{query:?}");
        }
    }
}
