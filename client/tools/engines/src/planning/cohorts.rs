//! Chooses the stores that are read together. A row borrows its estimates from the other stores of its cohort, so a plan's memory
//! depends on the size of a cohort and not on that of the chain.

use holdfast_sdk::model::StoreId;

/// A cohort of small stores grows to this many rows.
const COHORT_ROWS: u64 = 50_000;

/// Divides `stores`, given with their numbers of rows, into cohorts in which each store has at least `peers` others.
pub fn divide(stores: &[(StoreId, u64)], peers: usize) -> Vec<Vec<StoreId>> {
    let (mut cohorts, mut cohort, mut rows) = (Vec::new(), Vec::new(), 0);
    for (position, (store, store_rows)) in stores.iter().enumerate() {
        let rest = stores.len() - position;
        if cohort.len() > peers && rest > peers && rows + store_rows > COHORT_ROWS {
            cohorts.push(std::mem::take(&mut cohort));
            rows = 0;
        }
        cohort.push(store.clone());
        rows += store_rows;
    }
    cohorts.push(cohort);
    cohorts
}

/// Returns `store` and `peers` others: first its `mates`, and then the stores whose ids follow its own.
pub fn around(stores: &[(StoreId, u64)], store: &StoreId, mates: &[StoreId], peers: usize) -> Vec<StoreId> {
    let mut others = Vec::from_iter(stores.iter().map(|(id, _)| id).filter(|id| *id != store));
    others.sort_by_key(|id| (!mates.contains(id), *id < store));
    let mut cohort = Vec::from_iter(others.into_iter().take(peers).chain([store]).cloned());
    cohort.sort();
    cohort
}

#[cfg(test)]
mod tests {
    use super::*;

    fn chain(stores: usize, rows: u64) -> Vec<(StoreId, u64)> {
        (0..stores).map(|number| (format!("S{number:02}").parse().unwrap(), rows)).collect()
    }

    #[test]
    fn no_cohort_is_left_without_peers() {
        let sizes = |stores, rows| Vec::from_iter(divide(&chain(stores, rows), 3).iter().map(Vec::len));
        assert_eq!(sizes(2, 90_000), [2]);
        assert_eq!(sizes(11, 20_000), [4, 7]);
        assert_eq!(sizes(12, 20_000), [4, 4, 4]);
        assert_eq!(sizes(60, 2_000), [25, 25, 10]);
    }

    #[test]
    fn a_store_prefers_the_members_of_its_groups() {
        let stores = chain(9, 1);
        let cohort = around(&stores, &stores[7].0, &[stores[3].0.clone()], 3);
        assert_eq!(Vec::from_iter(cohort.iter().map(StoreId::as_str)), ["S00", "S03", "S07", "S08"]);
    }
}
