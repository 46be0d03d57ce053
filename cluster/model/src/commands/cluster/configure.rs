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
        if let Some(is_required) = self.require_known_stores {
            config.retention.require_known_stores = is_required;
        }
        if let Some(is_on) = self.receipt_notices {
            config.retention.receipt_notices = is_on;
        }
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
    let names_ended = changes.iter().any(|change| change.setting == Setting::EndedWindowMs);
    let (setting, min, max) = if names_ended {
        (Setting::EndedWindowMs, config.key_window_ms, Setting::EndedWindowMs.range().1)
    } else {
        (Setting::KeyWindowMs, Setting::KeyWindowMs.range().0, config.ended_window_ms)
    };
    Err(Refusal::SettingOutOfRange { setting, min, max })
}
