//! Switches to the rules of a later model version, and repairs what the earlier rules have left behind.

use crate::commands::prelude::*;
use crate::version::Rules;
use crate::{MODEL_VERSION, SHOP_FLOOR_VERSION, VERSION_8};

pub struct RaiseModelVersion {
    pub to: u32,
}

impl<'a> Handler<'a> for RaiseModelVersion {
    fn properties(&self) -> Properties<'a> {
        Properties::administrative(Target::Cluster)
    }

    fn retry(&self, state: &Inventory, _: &Step, _: &Context<'_>) -> Retry {
        retry_if(self.to == state.clock.model_version, Outcome::ModelVersion(self.to), 0)
    }

    fn apply(&self, state: &mut Inventory, step: &mut Step, cx: &Context<'_>) -> Decision {
        let to = self.to;
        let current = state.clock.model_version;
        if to < current {
            // The refusal may be stored under an idempotency key, so it must be the same in every release. Release 0.4 reports 8.
            return Err(Refusal::ModelVersion { current, supported: current.max(VERSION_8) });
        }
        if to > MODEL_VERSION {
            return Err(Refusal::ModelVersion { current, supported: MODEL_VERSION });
        }
        let (old, new) = (state.rules(), Rules::for_version(to));
        state.clock.model_version = to;
        // Each migration runs once, when its rule first comes into force.
        if new.fixed_creation_times && !old.fixed_creation_times {
            state.pin_letter_times();
            state.pin_api_key_times();
        }
        if current == SHOP_FLOOR_VERSION && new.removed_rows_return {
            state.restore_stranded_units(step, cx.by);
            state.dissolve_kit_rows(step, cx.by);
            state.review_older_refunds(step, cx.by);
        }
        if new.clock_corrections && !old.clock_corrections {
            state.repair_future_counts(step);
        }
        if new.short_lines_checked && !old.short_lines_checked {
            state.clock.version_10_after = state.clock.last_seq;
        }
        if new.incoming_needs_consent && !old.incoming_needs_consent {
            state.mark_older_preorders();
        }
        Ok(Success::applied(Outcome::ModelVersion(to)))
    }
}
