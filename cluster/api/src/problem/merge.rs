//! The problems of merging items.

use holdfast_model::{MAX_MERGED_RECORDS, MergeRefusal};

use crate::{ErrorCode, Problem};

pub(super) fn problem(cause: &MergeRefusal) -> Problem {
    let detail = match cause {
        MergeRefusal::SameItem => "an item cannot be merged into itself".to_owned(),
        MergeRefusal::DifferentUnits => {
            "the items differ in `unit` or `tracked`; make their catalog entries agree first".to_owned()
        }
        MergeRefusal::BothRows(store) => format!(
            "{store} has rows of both items; set `balances` to ADD if they count different goods, or to KEEP if the target's \
             count includes the same goods, as after an import. KEEP is refused if goods have moved under the old id since \
             then: count or import the target again in the stores that the merge preview names"
        ),
        MergeRefusal::Stocktake(store, id) => {
            format!("stocktake {id} in {store} counts one of the items; post or cancel it first")
        }
        MergeRefusal::TooManyRecords(store) => format!(
            "the item's open holds, orders and transfers in {store} exceed the limit of {MAX_MERGED_RECORDS}; retry once some have ended"
        ),
        MergeRefusal::EarlierCount(item) => format!(
            "{item} was counted before its balance was added to another item's; count that item instead"
        ),
    };
    Problem::new(ErrorCode::MergeConflict, detail)
}
