//! Creates a stock row.

use crate::CatalogRefusal;
use crate::commands::prelude::*;

pub struct CreateRow<'a> {
    pub row: RowName<'a>,
    /// The initial quantity on hand.
    pub opening: u64,
}

impl<'a> Handler<'a> for CreateRow<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties {
            effect: Effect::Creates,
            allows_floor_role: self.opening == 0,
            ..Properties::new(Role::Stock, Target::Row(self.row.store, self.row.item))
        }
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let Self { row: name, opening } = *self;
        state.check_store(name.store, Some(name.item))?;
        if let Some(ix) = state.find_row(name.store, name.item) {
            let current_version = state.rows.get(ix).version.get();
            return Err(Refusal::SkuExists { row: name.key(), current_version });
        }
        if state.catalog.components(name.item).is_some() {
            return Err(CatalogRefusal::IsKit(name.item.clone()).into());
        }
        state.check_not_alias(name.item)?;
        if opening > MAX_TOTAL {
            return Err(out_of_range(name.key()));
        }
        Ok(Success::applied(state.create_row(step, cx.by, name, opening).slot()))
    }
}
