//! Replaces the rules for parsing the barcodes that a store's scales print for weighed goods.

use crate::commands::prelude::*;
use crate::{CatalogRefusal, MAX_SCALE_LABELS, ScaleLabel};

pub struct SetScaleLabels<'a> {
    pub rules: &'a [ScaleLabel],
}

impl<'a> Handler<'a> for SetScaleLabels<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties::new(Role::Stock, Target::Cluster)
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(MAX_SCALE_LABELS as u64 * RESERVATION)
    }

    fn record_version(&self, state: &Inventory) -> Option<u64> {
        Some(ScaleLabel::version(state.scale_labels()).unwrap_or(0))
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        let rules = self.rules;
        for (position, rule) in rules.iter().enumerate() {
            let overlaps_earlier = || rules[..position].iter().any(|earlier| earlier.overlaps(rule));
            if position == MAX_SCALE_LABELS || !rule.is_valid() || overlaps_earlier() {
                return Err(CatalogRefusal::InvalidScaleLabel(position as u64).into());
            }
        }
        state.sums.registry =
            state.sums.registry.wrapping_add(state.catalog.set_scale_labels(rules.to_vec()));
        Ok(Success::applied(OutcomeRef::Ticked))
    }
}
