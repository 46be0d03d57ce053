//! The members with which requests name lots, and the body of a recall.

use std::fmt;
use std::str::FromStr;

use holdfast_model::{Command, Lot, LotCode, MAX_LOTS, Reason, StatedLots};
use serde::{Deserialize, Serialize};

use crate::time;
use crate::wire::macros::open_requests;

/// A calendar date, such as `2027-01-31`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Date(
    /// The days since 1 January 1970.
    pub i32,
);

impl FromStr for Date {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        // A year of two digits would be read as one of the first century, and take the goods off sale.
        let day = time::parse_date(text).filter(|_| text.find('-') == Some(4) && !text.starts_with('0'));
        let day = day.and_then(|day| day.try_into().ok());
        day.map(Self).ok_or_else(|| format!("a date must be written as 2027-01-31, got {text:?}"))
    }
}

impl TryFrom<String> for Date {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        text.parse()
    }
}

impl fmt::Display for Date {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&time::date(self.0.into()))
    }
}

impl From<Date> for String {
    fn from(date: Date) -> Self {
        date.to_string()
    }
}

#[cfg(feature = "openapi")]
impl schemars::JsonSchema for Date {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> std::borrow::Cow<'static, str> {
        "Date".into()
    }

    fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
        schemars::json_schema!({"type": "string", "pattern": "^[1-9][0-9]{3}-[0-9]{2}-[0-9]{2}$", "examples": ["2027-01-31"]})
    }
}

open_requests! {
    /// Units of one lot. It has a `lot`, an `expiresOn`, or both.
    LotUnits {
        /// The number of units, as the item is stocked. In a count, 0 says that the lot is gone.
        #[cfg_attr(feature = "openapi", schemars(range(min = 0, max = crate::openapi::MAX_TOTAL)))]
        qty: u64,
        ;
        /// The lot's code.
        lot?: Option<LotCode>,
        /// The last day on which the lot may be sold.
        expires_on?: Option<Date>,
    }

    /// Recalls one lot in every store.
    NewLotStopSale {
        /// The reason that staff see, such as the number of a recall.
        reason: Reason,
        ;
    }
}

impl From<&(Lot, u64)> for LotUnits {
    fn from((lot, qty): &(Lot, u64)) -> Self {
        Self { qty: *qty, lot: lot.code.clone(), expires_on: lot.expires_on.map(Date) }
    }
}

/// The option of a command for a request's members `lot`, `expiresOn` and `lots`.
pub(crate) struct NamedLots(Vec<(Lot, u64)>);

impl NamedLots {
    /// The lot of all of a request's units, if it names one.
    pub(crate) fn one(lot: Option<&LotCode>, expires_on: Option<Date>) -> Self {
        Self(Vec::from_iter(Lot::of(lot.cloned(), expires_on.map(|date| date.0)).map(|lot| (lot, 0))))
    }

    /// The lots that a count has found among its `counted` units.
    pub(crate) fn counted(lots: &[LotUnits], counted: Option<u64>) -> Result<Self, String> {
        let sum = lots.iter().fold(0, |sum: u64, lot| sum.saturating_add(lot.qty));
        if lots.len() > MAX_LOTS {
            return Err(format!("lots may have {MAX_LOTS} entries, got {}", lots.len()));
        }
        if let Some(total) = counted.filter(|total| sum > *total) {
            return Err(format!("lots has {sum} units, but the request is about only {total}"));
        }
        let known =
            |it: &LotUnits| Some((Lot::of(it.lot.clone(), it.expires_on.map(|date| date.0))?, it.qty));
        let lots = lots.iter().map(known).collect::<Option<_>>();
        lots.map(Self).ok_or_else(|| "each entry of lots needs a lot or an expiresOn".to_owned())
    }

    /// Like [`Self::one`], for a request about `qty` units that may list several `lots` instead.
    pub(crate) fn or_several(self, lots: &[LotUnits], qty: Option<u64>) -> Result<Self, String> {
        match (&self.0[..], lots) {
            (_, []) => Ok(self),
            ([], _) if lots.iter().any(|lot| lot.qty == 0) => {
                Err("each entry of lots needs a qty above 0".to_owned())
            }
            ([], _) => Self::counted(lots, qty),
            _ => Err("send either lot and expiresOn, or lots, not both".to_owned()),
        }
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Refuses a lot for lines of several items, because it can be of only one.
    pub(crate) fn check_lines(&self, lines: &[crate::LineBody]) -> Result<(), String> {
        if self.is_empty() || lines.iter().all(|line| line.item_id == lines[0].item_id) {
            Ok(())
        } else {
            Err("a lot belongs to one item, so send the lines of each item in a request of their own"
                .to_owned())
        }
    }

    pub(crate) fn add_to(self, command: Command) -> Command {
        if self.is_empty() {
            return command;
        }
        let mut stated = StatedLots::default();
        stated.lots = self.0;
        command.with_tagged(|tagged| tagged.lots = Some(Box::new(stated)))
    }
}
