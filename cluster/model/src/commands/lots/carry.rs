//! Writes a row's lots into the ledger again, so that a node which lacks the records before a trim can derive them.

use crate::commands::prelude::*;
use crate::{LetterBody, LotNote, NotePurpose};

pub struct CarryLots<'a> {
    pub row: RowName<'a>,
    pub as_of: Seq,
    pub figures: &'a LetterBody,
}

impl<'a> Handler<'a> for CarryLots<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties::administrative(Target::Row(self.row.store, self.row.item))
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let row = state.known_row(self.row)?;
        if self.as_of > state.clock.last_seq {
            return Err(Refusal::SeqAhead { last: state.clock.last_seq });
        }
        let purpose = Some(NotePurpose::Carried { as_of: self.as_of, figures: self.figures.clone() });
        state.book_lot_note(step, cx.by, row, LotNote { purpose, ..LotNote::default() });
        Ok(Success::applied(OutcomeRef::Ticked))
    }
}
