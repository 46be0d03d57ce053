//! The ways of booking deliveries on which rankings of counts are compared, and their staff's mistakes. Every number is an assumption.
//! They were fixed before the count list's first run. Do not change them to improve a result.

use crate::scenario::Scenario;
use crate::world::{GROCERY, Goods};

/// How a delivery reaches the books.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Booking {
    /// Staff receive expected deliveries.
    Announced,
    Unannounced,
    /// Both report it, under the delivery note's number.
    TillAndStaff,
    /// Staff book it, and the ERP takes it over. The ERP's nightly file overwrites the balances.
    StaffAndFile,
    /// It is keyed into the ERP, and only the file reports it.
    FileOnly,
    /// Each item is either announced or not.
    Mixed,
}

/// Why books and shelf differ. The first [`LINE_MISTAKES`] concern a delivery line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Mistake {
    Twice,
    Never,
    Tenfold,
    CasesForPieces,
    PiecesForCases,
    WrongItem,
    WrongStore,
    /// Staff count the goods before their receipt is booked.
    CountedFirst,
    /// A short line is booked as ordered.
    UnseenShortage,
    MistypedCount,
    Loss,
    /// The receipt is still on its way to the books.
    LatePaperwork,
}

pub const LINE_MISTAKES: usize = 8;

impl Mistake {
    #[rustfmt::skip]
    pub const ALL: [Self; 12] = [
        Self::Twice, Self::Never, Self::Tenfold, Self::CasesForPieces, Self::PiecesForCases, Self::WrongItem, Self::WrongStore,
        Self::CountedFirst, Self::UnseenShortage, Self::MistypedCount, Self::Loss, Self::LatePaperwork,
    ];
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Setup {
    pub booking: Booking,
    /// Whether stores order by looking at the shelf, instead of from the books.
    pub orders_from_shelf: bool,
    /// Without them, all customers walk in.
    pub has_online_orders: bool,
    pub deliveries_per_week: usize,
    /// Each item has one of these case sizes.
    pub cases: &'static [i64],
    /// The share of fast sellers that come daily, and of all items that have a second supplier.
    pub daily_share: f64,
    pub second_supplier_share: f64,
    /// The shares of trucks that come one or two days late, and of lines that come short.
    pub late_share: f64,
    pub short_share: f64,
    /// The share of trucks that are booked after the morning's counts, and of lines that miss the ERP's next file.
    pub late_paperwork_share: f64,
    /// The share of rows that staff count each day of their own accord.
    pub own_count_share: f64,
    /// The share of delivery lines with a mistake, and the weight of each kind, in the order of [`Mistake`].
    pub wrong_line_share: f64,
    pub mistake_weights: [f64; LINE_MISTAKES],
    pub unseen_shortage_share: f64,
    pub mistyped_count_share: f64,
}

const USUAL: Setup = Setup {
    booking: Booking::Unannounced,
    orders_from_shelf: false,
    has_online_orders: false,
    deliveries_per_week: 2,
    cases: &[6, 6, 12, 12, 24],
    daily_share: 0.1,
    second_supplier_share: 0.02,
    late_share: 0.08,
    short_share: 0.03,
    late_paperwork_share: 0.04,
    own_count_share: 0.002,
    wrong_line_share: 0.02,
    mistake_weights: [28.0, 24.0, 6.0, 4.0, 10.0, 12.0, 6.0, 10.0],
    unseen_shortage_share: 0.2,
    mistyped_count_share: 0.02,
};

const fn chain(setup: Setup) -> Scenario {
    Scenario { prior_days: 14, count_cycle_days: 100, is_grouped: false, setup: Some(setup), ..GROCERY }
}

/// Never tune on this chain. It shows whether a ranking holds up under other goods and other rates.
pub const HELD_OUT: &str = "held-out";

pub const SETUPS: [(&str, Scenario); 6] = [
    ("announced", chain(Setup { booking: Booking::Announced, has_online_orders: true, ..USUAL })),
    ("unannounced", chain(Setup { orders_from_shelf: true, ..USUAL })),
    ("till-and-staff", chain(Setup { booking: Booking::TillAndStaff, ..USUAL })),
    ("erp", chain(Setup { booking: Booking::StaffAndFile, orders_from_shelf: true, ..USUAL })),
    ("erp-only", chain(Setup { booking: Booking::FileOnly, ..USUAL })),
    (
        HELD_OUT,
        Scenario {
            goods: Goods::Hardware,
            items: 800,
            loss_share: 0.035,
            ..chain(Setup {
                booking: Booking::Mixed,
                has_online_orders: true,
                deliveries_per_week: 1,
                cases: &[2, 5, 10, 10, 20, 50],
                daily_share: 0.03,
                second_supplier_share: 0.06,
                late_share: 0.2,
                short_share: 0.06,
                late_paperwork_share: 0.1,
                own_count_share: 0.004,
                wrong_line_share: 0.035,
                mistake_weights: [15.0, 30.0, 3.0, 6.0, 14.0, 20.0, 4.0, 8.0],
                mistyped_count_share: 0.04,
                ..USUAL
            })
        },
    ),
];
