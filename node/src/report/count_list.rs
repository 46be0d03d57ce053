//! Computes a store's count list from its saved evidence, its journal and its rows.

use std::collections::VecDeque;
use std::time::Instant;

use holdfast_api::time::rfc3339;
use holdfast_api::{CountList, CountListReason, CountListResults, CountListRow, RankBy};
use holdfast_model::{Seq, StoreId, UtcMillis};
use holdfast_report::count_list::{Evidence, Ranked, Reason, RowState, Signs};

use super::{LedgerSource, LedgerSummary, SummaryError};

/// A list also changes with time alone, so a cached one lasts this long at most.
const CACHE_MS: i64 = 300_000;
/// The cache keeps the rows of each list, at about 100 bytes each.
const CACHE_ROWS: usize = 100_000;
const CACHE_LISTS: usize = 32;

const DAY_MS: i64 = 86_400_000;

/// A request for a count list.
#[derive(PartialEq)]
pub struct CountListQuery {
    store: StoreId,
    limit: usize,
    rows: Vec<RowState>,
}

impl CountListQuery {
    pub fn new(store: StoreId, mut rows: Vec<RowState>, limit: usize, rank_by: RankBy) -> Self {
        if rank_by == RankBy::Value {
            let mut costs = Vec::from_iter(rows.iter().filter_map(|row| row.cost));
            costs.sort_unstable_by(f64::total_cmp);
            // An unknown cost is no reason to leave a row uncounted.
            let median = costs.get(costs.len() / 2).copied().unwrap_or(1.0);
            for row in &mut rows {
                row.weight = row.cost.unwrap_or(median);
            }
        }
        Self { store, limit, rows }
    }

    fn rank(&self, evidence: &Evidence, now: UtcMillis) -> CountList {
        let ranked = evidence.rank(self.rows.iter().cloned(), now, Signs::ALL, self.limit);
        let (found, mut results) = (evidence.results(now), CountListResults::default());
        (results.days, results.counts, results.errors_found) =
            (found.days.into(), found.counts, found.errors_found);
        CountList::new(
            self.store.clone(),
            ranked.into_iter().map(|row| row_of(row, now)).collect(),
            true,
            results,
        )
    }
}

/// The latest lists, each with its query, its store's last entry, and its period of [`CACHE_MS`]. The query has the rows, because a
/// change of the catalog or a delivery that falls due makes no entry.
pub type Cache = VecDeque<(CountListQuery, (Seq, i64), CountList)>;

impl LedgerSummary {
    /// Reads towards the record `last` like [`Self::report`], and ranks the rows without the summary's mutex.
    pub fn count_list(
        &self,
        ledger: &impl LedgerSource,
        query: CountListQuery,
        (last, began): (Seq, Instant),
    ) -> Result<CountList, SummaryError> {
        let (now, store) = (ledger.now(), &query.store);
        let (through, version, cached) = self.with_open(ledger, |open| {
            open.read_towards(ledger, (last, began))?;
            let unsaved = open.journals.get(store);
            let last_entry = unsaved.map_or_else(|| open.store.last_entry(store), |unsaved| Ok(unsaved.last));
            let version = (last_entry?, now.0 / CACHE_MS);
            if let Some((.., list)) =
                self.count_lists.lock().iter().find(|it| it.1 == version && it.0 == query)
            {
                return Ok((open.position.through, version, Ok(list.clone())));
            }
            let mut unfolded = open.store.unfolded(store, drop)?;
            if let Some(unsaved) = unsaved {
                unfolded.append(unsaved);
            }
            Ok((open.position.through, version, Err(unfolded)))
        })?;
        let mut list = match cached {
            Ok(list) => list,
            Err(unfolded) => {
                let list = query.rank(&unfolded.fold(now)?, now);
                let mut cache = self.count_lists.lock();
                cache.retain(|it| it.0.store != query.store || it.1 == version);
                cache.push_back((query, version, list.clone()));
                while cache.len() > CACHE_LISTS
                    || cache.iter().map(|it| it.0.rows.len()).sum::<usize>() > CACHE_ROWS
                {
                    cache.pop_front();
                }
                list
            }
        };
        list.complete = through >= last;
        Ok(list)
    }
}

fn row_of(ranked: Ranked, now: UtcMillis) -> CountListRow {
    let mut row = CountListRow::new(ranked.item, ranked.on_hand, ranked.likely_error_qty);
    row.last_counted_at = ranked.last_counted_at.map(rfc3339);
    row.uncounted_days = ((now.0 - ranked.uncounted_since.0) / DAY_MS).max(0) as u64;
    row.reasons = ranked.reasons.iter().map(reason_of).collect();
    row
}

fn reason_of(found: &Reason) -> CountListReason {
    let mut reason = CountListReason::default();
    found.sign.code().clone_into(&mut reason.code);
    (reason.qty, reason.usual_qty, reason.at) = (found.qty, found.usual_qty, found.at.map(rfc3339));
    reason
}
