//! The states in which ordinary requests leave release 0.3 unable to restart, to follow the feed or to pass its audit.

/// A fault of release 0.3 that has a fixture of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    /// A cancelled transfer has booked five units onto the removed row `POP/A`. A second transfer would do the same to `KIOSK/A`.
    StrandedUnits,
    /// A delivery is expected in the year 10000, at which the sync service has stopped.
    FarDate,
    /// An order with a deposit and a final payment of 0 is cancelled, as is one whose final payment was charged back. The audit
    /// reports both.
    ZeroPayment,
}

impl Fault {
    /// The fixture's directory within that of the release.
    #[must_use]
    pub const fn dir(self) -> &'static str {
        match self {
            Self::StrandedUnits => "stranded-units",
            Self::FarDate => "far-date",
            Self::ZeroPayment => "zero-payment",
        }
    }
}
