//! The kinds of chain that are simulated. They were fixed before their first run. Do not change them to improve a result.

use crate::scenario::{HOUR, Scenario};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Goods {
    /// Real baskets, and deliveries in cases.
    Grocery,
    /// Slow sellers with 1 to 3 units a row, which are sold, lost and delivered one at a time.
    Fashion,
    /// A long tail of slow sellers, of which tradespeople sometimes buy dozens.
    Hardware,
}

/// The probability of each mistake that staff make.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Mistakes {
    /// A count is off by 1 or 2 units, either way.
    pub miscount: f64,
    /// A picker confirms the record without looking.
    pub blind_confirmation: f64,
    /// An empty shelf is not scanned.
    pub missed_gap: f64,
    /// Stock in the back room is overlooked, and counted as 0.
    pub missed_back_room: f64,
}

impl Mistakes {
    const NONE: Self =
        Self { miscount: 0.0, blind_confirmation: 0.0, missed_gap: 0.0, missed_back_room: 0.0 };
}

pub const GROCERY: Scenario = Scenario {
    goods: Goods::Grocery,
    items: 500,
    prior_days: 0,
    warm_up_days: 28,
    measured_days: 28,
    count_cycle_days: 50,
    loss_share: 0.02,
    has_correlated_losses: false,
    mistakes: Mistakes::NONE,
    time_to_pick: HOUR,
    is_grouped: true,
    setup: None,
};

/// The ledger grows to about the 90 days that `holdfast plan` reads.
pub const YEARLY_COUNTS: Scenario =
    Scenario { prior_days: 364, warm_up_days: 63, count_cycle_days: 364, ..GROCERY };

/// A missing size leaves no obvious gap on a rail.
pub const FASHION: Scenario = Scenario {
    goods: Goods::Fashion,
    items: 1000,
    mistakes: Mistakes { missed_gap: 0.5, ..Mistakes::NONE },
    ..GROCERY
};

pub const COUNTING_ERRORS: Scenario = Scenario {
    has_correlated_losses: true,
    mistakes: Mistakes { miscount: 0.1, blind_confirmation: 0.2, missed_gap: 0.2, missed_back_room: 0.1 },
    ..GROCERY
};

pub const WORLDS: [(&str, Scenario); 4] = [
    ("grocery", GROCERY),
    ("yearly counts", YEARLY_COUNTS),
    ("fashion", FASHION),
    ("counting errors", COUNTING_ERRORS),
];
