//! Changes settings, trims the ledger and raises the model version.

use crate::commands::{Attribution, Decision, Step, Success};
use crate::version::Rules;
use crate::{
    Config, ConfigChange, Inventory, MODEL_VERSION, Outcome, Refusal, SHOP_FLOOR_VERSION, Seq, Setting,
    TaggedOptions, VERSION_8,
};

impl Inventory {
    pub(crate) fn configure(&mut self, changes: &[ConfigChange], tagged: &TaggedOptions) -> Decision {
        let mut config = self.config.clone();
        if let Some(is_required) = tagged.require_known_stores {
            config.retention.require_known_stores = is_required;
        }
        if let Some(is_on) = tagged.receipt_notices {
            config.retention.receipt_notices = is_on;
        }
        for &change in changes {
            let (min, max) = change.setting.range();
            if change.value < min || change.value > max {
                return Err(Refusal::SettingOutOfRange { setting: change.setting, min, max });
            }
            config.set(change);
        }
        check_windows(&config, changes)?;
        self.config = config;
        Ok(Success::applied(Outcome::Configured(self.config.clone())))
    }

    pub(crate) fn trim_ledger(&mut self, step: &mut Step, before: Seq) -> Decision {
        let last = self.clock.last_seq;
        if before > last.next() {
            return Err(Refusal::SeqAhead { last });
        }
        if before > self.clock.ledger_start {
            self.clock.ledger_start = before;
            step.trim_before = Some(before);
            if self.rules().timed_facts {
                self.timeline.note_trim(&mut self.sums.keys, self.clock.utc().0);
            }
        }
        Ok(Success::applied(Outcome::Trimmed(self.clock.ledger_start)))
    }

    pub(crate) fn raise_model_version(&mut self, step: &mut Step, by: Attribution<'_>, to: u32) -> Decision {
        let current = self.clock.model_version;
        if to < current {
            // A refusal can be stored under a key, so this one must not depend on the release that replays it. That of 0.4 said 8.
            return Err(Refusal::ModelVersion { current, supported: current.max(VERSION_8) });
        }
        if to > MODEL_VERSION {
            return Err(Refusal::ModelVersion { current, supported: MODEL_VERSION });
        }
        let (old, new) = (self.rules(), Rules::for_version(to));
        self.clock.model_version = to;
        if new.fixed_creation_times && !old.fixed_creation_times {
            self.pin_letter_times();
            self.pin_api_key_times();
        }
        if current == SHOP_FLOOR_VERSION && new.removed_rows_return {
            self.restore_stranded_units(step, by);
            self.dissolve_kit_rows(step, by);
            self.review_older_refunds(step, by);
        }
        if new.clock_corrections && !old.clock_corrections {
            self.repair_future_counts(step);
        }
        if new.short_lines_checked && !old.short_lines_checked {
            self.clock.version_10_after = self.clock.last_seq;
        }
        if new.incoming_needs_consent && !old.incoming_needs_consent {
            self.mark_older_preorders();
        }
        Ok(Success::applied(Outcome::ModelVersion(to)))
    }
}

/// Refuses settings that retain ended holds for less time than idempotency keys, because a stored reply refers to a hold only by
/// id.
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
