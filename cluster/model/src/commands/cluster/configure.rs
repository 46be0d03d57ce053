//! Changes replicated settings, all or none.

use crate::commands::prelude::*;
use crate::{Config, ConfigChange, Setting};

pub struct Configure<'a> {
    /// The settings that are numbers.
    pub changes: &'a [ConfigChange],
    pub require_known_stores: Option<bool>,
    pub receipt_notices: Option<bool>,
}

impl<'a> Handler<'a> for Configure<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties::administrative(Target::Cluster)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        let mut config = state.config.clone();
        let retention = &mut config.retention;
        retention.require_known_stores = self.require_known_stores.unwrap_or(retention.require_known_stores);
        retention.receipt_notices = self.receipt_notices.unwrap_or(retention.receipt_notices);
        for &change in self.changes {
            let (min, max) = change.setting.range();
            if change.value < min || change.value > max {
                return Err(Refusal::SettingOutOfRange { setting: change.setting, min, max });
            }
            config.set(change);
        }
        check_windows(&config, self.changes)?;
        state.config = config;
        Ok(Success::applied(Outcome::Configured(state.config.clone())))
    }
}

/// Refuses to retain ended holds for less time than idempotency keys, because a stored reply refers to its hold only by id.
fn check_windows(config: &Config, changes: &[ConfigChange]) -> Result<(), Refusal> {
    if config.ended_window_ms >= config.key_window_ms {
        return Ok(());
    }
    // The refusal names the setting that the caller has changed, with the range that the other one leaves for it.
    let names_ended = changes.iter().any(|change| change.setting == Setting::EndedWindowMs);
    let (setting, min, max) = if names_ended {
        (Setting::EndedWindowMs, config.key_window_ms, Setting::EndedWindowMs.range().1)
    } else {
        (Setting::KeyWindowMs, Setting::KeyWindowMs.range().0, config.ended_window_ms)
    };
    Err(Refusal::SettingOutOfRange { setting, min, max })
}
