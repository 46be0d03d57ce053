//! Sales, receipts and counts under model versions 1 and 2, which apply them as they arrive. That is wrong for late ones, but old log
//! entries and backups replay under these rules. `facts` has the current ones.

use crate::commands::prelude::*;
use crate::types::stores::fact::FactRef;
use crate::{CountBasis, FactKind};

impl Inventory {
    /// Books a fact regardless of when it occurred. A count is compared with the balance in `basis`, or else with the current one.
    pub(crate) fn report_on_arrival(
        &mut self,
        step: &mut Step,
        by: Attribution<'_>,
        fact: &FactRef<'_>,
        basis: Option<&CountBasis>,
    ) -> Decision {
        let name = RowName { store: fact.store, item: fact.item };
        let ix = self.known_row(name)?;
        let row = self.rows.get(ix.slot());
        let cause = fact.event.map_or(Cause::Row, |event| Cause::Event { event: event.id.clone() });
        let (kind, qty) = match fact.kind {
            FactKind::Sale(qty) => (MovementKind::Sold, signed(qty.get())),
            FactKind::Receipt(qty, _) => (MovementKind::Received, signed(qty.get())),
            FactKind::Count { counted, .. } => {
                let then = basis.map_or(Ok(row.on_hand()), |basis| self.on_hand_at(name, basis))?;
                if counted > MAX_TOTAL || then.unsigned_abs() > MAX_TOTAL {
                    return Err(out_of_range(name.key()));
                }
                (MovementKind::Counted, signed(counted) - then)
            }
        };
        self.check_bookable(ix.slot(), kind, qty)?;
        self.book(step, by, ix, (kind, qty, cause));
        Ok(Success::applied(ix.slot()))
    }

    /// The row's on-hand quantity when a stock count was taken, as the leader recorded it in `basis`. Refuses if the count's
    /// sequence number is uncommitted or trimmed from the ledger, or if the row did not exist then.
    fn on_hand_at(&self, name: RowName<'_>, basis: &CountBasis) -> Result<i64, Refusal> {
        let (last, oldest) = (self.clock.last_seq, self.clock.ledger_start);
        if basis.seq > last {
            return Err(Refusal::SeqAhead { last });
        }
        if basis.seq.next() < oldest {
            return Err(Refusal::CursorCompacted { oldest });
        }
        basis.on_hand.ok_or_else(|| name.unknown())
    }
}
