//! Reads the lot and the expiry date of a row. They never make it invalid, and are no part of its identity.

use std::sync::Arc;

use holdfast_api::LotUnits;
use holdfast_files::columns::TillField;
use holdfast_files::lots::{
    ExpiryError, is_blank, is_expiry_column, is_lot_column, may_have_serials, parse_expiry,
};
use holdfast_files::message::{listed, quoted};
use holdfast_sdk::model::{Code, Lot, LotCode};
use parking_lot::Mutex;
use serde::Deserialize;

use super::{Fields, Mapping, field, is_same_name, text_of};
use crate::tills::row::{RowLots, zero_filled};

/// The members of an event that name its lots.
pub const LOT_MEMBERS: [&str; 3] = ["lot", "expiresOn", "lots"];

/// A source's settings for lots, with the columns of its latest header. Classifying names for every row would slow a long file down.
#[derive(Debug, Clone)]
pub struct LotSettings {
    /// Whether `columns` has `lot`, and whether it has `expiresOn`.
    is_named: [bool; 2],
    is_day_first: Option<bool>,
    latest: Arc<Mutex<Arc<LotColumns>>>,
}

#[derive(Debug, Default)]
struct LotColumns {
    header: Vec<String>,
    code: Vec<String>,
    date: Vec<String>,
    /// The columns of barcodes, which may be GS1 labels.
    labels: Vec<String>,
    /// Says that several columns compete.
    doubt: Option<String>,
}

impl LotSettings {
    pub fn new(settings: &super::MappingSettings) -> Self {
        let is_named = |member| settings.columns.keys().any(|name| is_same_name(name, member));
        Self {
            is_named: ["lot", "expiresOn"].map(is_named),
            is_day_first: settings.day_first.or_else(|| is_day_first(settings.time_format.as_deref()?)),
            latest: Arc::default(),
        }
    }
}

/// A format that starts with the year does not tell how the till orders other dates.
fn is_day_first(time_format: &str) -> Option<bool> {
    let mut letters =
        time_format.split('%').skip(1).filter_map(|it| it.chars().find(char::is_ascii_alphabetic));
    match letters.find(|letter| "demDYyF".contains(*letter))? {
        'd' | 'e' => Some(true),
        'm' | 'D' => Some(false),
        _ => None,
    }
}

impl Mapping {
    /// The lots of a row that is an event of the type `kind`.
    pub(super) fn lots(&self, fields: &Fields, kind: &str) -> RowLots {
        let mut found = RowLots::default();
        let listed = self.columns["lots"].first().and_then(|column| field(fields, column));
        if let Some(list) = listed.filter(|it| it.is_array() && matches!(kind, "RECEIPT" | "COUNT")) {
            match Vec::<LotUnits>::deserialize(list) {
                Ok(lots) => found.several = lots,
                Err(error) => found.fault = Some(format!("lots cannot be read: {error}")),
            }
        }
        // A count sets the whole row, whichever lot its line names.
        if !found.several.is_empty() || matches!(kind, "COUNT" | "FULFILLMENT" | "VOID") {
            return found;
        }
        let columns = self.lot_columns(fields);
        let text = |columns: &[String]| {
            let cell = |name: &String| {
                zero_filled(fields, name).map(str::to_owned).or_else(|| text_of(fields, name))
            };
            let cells: Vec<String> = columns.iter().map(cell).collect::<Option<_>>()?;
            Some(cells.join("-")).filter(|text| !is_blank(text))
        };
        let code = text(&columns.code)
            .map(|text| LotCode::new(&text).map_err(|error| error.to_string()))
            .transpose();
        let date = text(&columns.date).map_or(Ok(None), |text| self.expiry(&text));
        let fault = code.as_ref().err().or(date.as_ref().err()).or(columns.doubt.as_ref());
        found.fault = fault.cloned().or(found.fault);
        // The cluster reads a label itself, unless the row's id is sent in its place.
        let on_label = |name: &String| Code::new(&text_of(fields, name)?).ok()?.lot();
        let label = columns.labels.iter().find_map(on_label);
        let label = label.filter(|_| self.text(fields, "itemId", " ").is_some()).unwrap_or_default();
        found.one =
            Lot::of(code.unwrap_or_default().or(label.code), date.unwrap_or_default().or(label.expires_on));
        found
    }

    fn expiry(&self, text: &str) -> Result<Option<i32>, String> {
        parse_expiry(text, self.lot_settings.is_day_first).map_err(|error| match error {
            ExpiryError::Ambiguous => {
                format!("the expiry date {text:?} is ambiguous; set the source's day_first to true or false")
            }
            ExpiryError::Invalid => {
                format!("the expiry date {text:?} cannot be read; write it as 2027-01-31")
            }
        })
    }

    fn lot_columns(&self, fields: &Fields) -> Arc<LotColumns> {
        let mut latest = self.lot_settings.latest.lock();
        if !latest.header.iter().eq(fields.keys()) {
            *latest = Arc::new(self.find_lot_columns(Vec::from_iter(fields.keys().cloned())));
        }
        latest.clone()
    }

    fn find_lot_columns(&self, header: Vec<String>) -> LotColumns {
        // A `Batch` that is part of an id or a reference numbers the till's receipts.
        let is_open =
            |name: &&String| !self.is_ignored(name) && !self.named.iter().any(|it| is_same_name(it, name));
        let (open, mut doubt) = (Vec::from_iter(header.iter().filter(is_open).cloned()), None);
        let mut find = |member: &str, is_named: bool, is_usual: fn(&str) -> bool| {
            if is_named {
                return self.columns[member].clone();
            }
            let matching =
                |fits: &dyn Fn(&str) -> bool| Vec::from_iter(open.iter().filter(|it| fits(it)).cloned());
            let exact = matching(&|name| is_same_name(name, member));
            let found = if exact.is_empty() { matching(&is_usual) } else { exact };
            if found.len() <= 1 {
                return found;
            }
            doubt = Some(format!(
                "{} could each be {}; name one in the source's columns",
                listed(&found),
                quoted(member)
            ));
            Vec::new()
        };
        let [has_code, has_date] = self.lot_settings.is_named;
        let code = find("lot", has_code, |name| is_lot_column(name) && !may_have_serials(name));
        let date = find("expiresOn", has_date, is_expiry_column);
        let barcodes = TillField::Code.columns(&open).into_iter().map(|at| open[at].clone());
        let own = self.columns["code"].iter().filter(|name| !self.is_ignored(name)).cloned();
        LotColumns { code, date, labels: own.chain(barcodes).collect(), doubt, header }
    }
}
