//! The commands that change settings, trim the ledger and raise the model version, and the reads of global state.

use holdfast_model::{
    ClusterTime, Command, Config, ConfigChange, HoldStatus, MODEL_VERSION, OrderStatus, Outcome, Refusal,
    Seq, Setting, Stats, TransferStatus, VERSION_10,
};

use super::{Decision, Naive};

impl Naive {
    pub fn now(&self) -> ClusterTime {
        self.now
    }

    pub fn utc_offset_ms(&self) -> Option<i64> {
        self.utc_offset_ms
    }

    pub fn config(&self) -> &Config {
        &self.config
    }

    pub fn ledger_start(&self) -> Seq {
        self.ledger_start
    }

    pub fn model_version(&self) -> u32 {
        self.model_version
    }

    pub fn next_deadline(&self) -> Option<ClusterTime> {
        self.holds.iter().filter(|hold| hold.ended.is_none()).filter_map(|hold| hold.deadline).min()
    }

    pub fn stats(&self) -> Stats {
        let count = |matching: usize| matching as u64;
        let holds =
            |status: HoldStatus| count(self.holds.iter().filter(|hold| hold.status() == status).count());
        let shipped = |status: TransferStatus| status == TransferStatus::Shipped;
        let is_placed = |status: OrderStatus| status == OrderStatus::Placed;
        Stats {
            rows: count(self.rows.len()),
            holds_open: count(self.holds.iter().filter(|hold| hold.ended.is_none()).count()),
            holds_ended: count(self.holds.iter().filter(|hold| hold.ended.is_some()).count()),
            holds_confirmed: holds(HoldStatus::Confirmed),
            holds_released: holds(HoldStatus::Released),
            holds_expired: holds(HoldStatus::Expired),
            holds_due: count(self.holds.iter().filter(|hold| hold.is_due(self.now)).count()),
            transfers_open: count(
                self.transfers.iter().filter(|transfer| shipped(transfer.view.status)).count(),
            ),
            orders_placed: count(self.orders.iter().filter(|order| is_placed(order.status)).count()),
            orders_ended: count(self.orders.iter().filter(|order| !is_placed(order.status)).count()),
            refunds_due: count(self.orders.iter().filter(|order| order.is_refund_due()).count()),
            subscriptions: count(self.subscriptions.len()),
            dead_letters: count(self.letters.len()),
            keys: count(self.keys.len()),
            events: count(self.events.len()),
        }
    }

    /// Model version 10 refuses a default deadline for holds before it looks at the request's idempotency key.
    pub(super) fn unknown_setting(&self, command: &Command) -> Option<Refusal> {
        let Command::Configure { changes } = command.plain() else { return None };
        let is_unknown = self.model_version == VERSION_10
            && changes.iter().any(|it| it.setting == Setting::DefaultHoldTtlMs);
        is_unknown.then_some(Refusal::ModelVersion { current: VERSION_10, supported: VERSION_10 + 1 })
    }

    pub(super) fn configure(&mut self, changes: &[ConfigChange], receipt_notices: Option<bool>) -> Decision {
        let mut config = self.config.clone();
        config.retention.receipt_notices = receipt_notices.unwrap_or(config.retention.receipt_notices);
        for change in changes {
            let (min, max) = change.setting.range();
            if !(min..=max).contains(&change.value) {
                return Err(Refusal::SettingOutOfRange { setting: change.setting, min, max });
            }
            *setting_of(&mut config, change.setting) = change.value;
        }
        if config.ended_window_ms < config.key_window_ms {
            let is_set = |setting| changes.iter().any(|change| change.setting == setting);
            let (setting, min, max) = if is_set(Setting::EndedWindowMs) {
                (Setting::EndedWindowMs, config.key_window_ms, Setting::EndedWindowMs.range().1)
            } else {
                (Setting::KeyWindowMs, Setting::KeyWindowMs.range().0, config.ended_window_ms)
            };
            return Err(Refusal::SettingOutOfRange { setting, min, max });
        }
        self.config = config;
        Ok((Outcome::Configured(self.config.clone()), None))
    }

    pub(super) fn trim(&mut self, before: Seq) -> Decision {
        let last = self.last_seq();
        if before > last.next() {
            return Err(Refusal::SeqAhead { last });
        }
        if before > self.ledger_start {
            self.ledger_start = before;
            self.trimmed = Some(before);
        }
        Ok((Outcome::Trimmed(self.ledger_start), None))
    }

    pub(super) fn raise(&mut self, to: u32) -> Decision {
        if to == self.model_version {
            return Ok((Outcome::ModelVersion(to), Some(Seq(0))));
        }
        if (self.model_version..=MODEL_VERSION).contains(&to) {
            self.model_version = to;
            return Ok((Outcome::ModelVersion(to), None));
        }
        let supported = if to > MODEL_VERSION { MODEL_VERSION } else { self.model_version };
        Err(Refusal::ModelVersion { current: self.model_version, supported })
    }
}

fn setting_of(config: &mut Config, setting: Setting) -> &mut u64 {
    match setting {
        Setting::KeyWindowMs => &mut config.key_window_ms,
        Setting::KeyTableCapBytes => &mut config.key_table_cap_bytes,
        Setting::EventWindowMs => &mut config.event_window_ms,
        Setting::EventTableCapBytes => &mut config.event_table_cap_bytes,
        Setting::EndedWindowMs => &mut config.ended_window_ms,
        Setting::ExpiriesPerEntry => &mut config.expiries_per_entry,
        Setting::MaxHoldLines => &mut config.max_hold_lines,
        Setting::MaxTtlMs => &mut config.max_ttl_ms,
        Setting::MaxOrderPayments => &mut config.max_order_payments,
        Setting::MaxSubscriptions => &mut config.max_subscriptions,
        Setting::MaxDeadLetters => &mut config.max_dead_letters,
        Setting::DeadLetterCapBytes => &mut config.dead_letter_cap_bytes,
        Setting::MaxDeadLetterBytes => &mut config.max_dead_letter_bytes,
        Setting::DefaultOrderTtlMs => &mut config.retention.unpaid_order_ms,
        Setting::DefaultHoldTtlMs => &mut config.retention.hold_ms,
        Setting::RecentHistoryBytes | Setting::LedgerRetentionMs | Setting::LedgerRetentionBytes => {
            unreachable!("the generator does not draw {setting:?}")
        }
    }
}
