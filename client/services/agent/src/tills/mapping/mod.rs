//! Turns a row of a file or of a query into a store event.

mod lots;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use holdfast_files::TimeReader;
use holdfast_files::columns::meaning::{FileKind, Role};
use holdfast_files::columns::{DecimalMark, TillField, is_total_label, variant_id};
use holdfast_sdk::model::{QtyCounts, Unit};
use jiff::Timestamp;
use serde_json::{Value, json};

use self::lots::{LOT_MEMBERS, LotSettings};
pub use super::row::Fields;
use super::row::{Row, Skip, TillEvent, zero_filled};
use super::values::{DECIMALS, Decimal};
use crate::hours::time_zone;

/// The members of an event that a column can supply.
const MEMBERS: [&str; 19] = [
    "eventId",
    "occurredAt",
    "type",
    "itemId",
    "code",
    "qty",
    "counted",
    "reason",
    "reference",
    "orderId",
    "orderReference",
    "transferId",
    "blockId",
    "toSupplier",
    "voidsEventId",
    "lines",
    "lot",
    "expiresOn",
    "lots",
];
/// A row needs one member of each of these groups.
const REQUIRED: [&[&str]; 3] = [&["occurredAt"], &["itemId", "code"], &["qty", "counted"]];
/// The types that a value of the `type` column can stand for.
const TYPES: [&str; 9] =
    ["SALE", "RETURN", "RECEIPT", "COUNT", "WASTE", "ADJUSTMENT", "FULFILLMENT", "VOID", "SKIP"];
/// In `types` only, this stands for a `WASTE` whose units went back to their supplier.
const SUPPLIER_RETURN: &str = "SUPPLIER_RETURN";
/// A row that is dated this long before `since`, which is ten years, comes from a clock that was reset.
const RESET_CLOCK_MS: i64 = 3653 * 86_400_000;

const MIDNIGHT: &str = "T00:00:00";

pub struct MappingSettings {
    pub since: Option<String>,
    pub time_zone: Option<String>,
    pub time_format: Option<String>,
    pub time_of_day: Option<String>,
    pub day_first: Option<bool>,
    pub signed_quantities: Option<bool>,
    pub decimal_mark: Option<char>,
    pub qty_counts: Option<String>,
    pub event_id_prefix: String,
    pub columns: BTreeMap<String, Vec<String>>,
    pub types: BTreeMap<String, String>,
    pub only: BTreeMap<String, String>,
    pub ignore_columns: Vec<String>,
    pub one_unit_per_line: bool,
    pub split_variants: bool,
}

#[derive(Debug, Clone)]
pub struct Mapping {
    /// For each member, the columns whose values make it up. By default that is the column with the member's name.
    columns: BTreeMap<&'static str, Vec<String>>,
    /// The columns that the settings name, and that must therefore exist.
    named: Vec<String>,
    has_order_setting: bool,
    lot_settings: LotSettings,
    types: BTreeMap<String, String>,
    only: BTreeMap<String, String>,
    ignore_columns: Vec<String>,
    one_unit_per_line: bool,
    /// With `split_variants`, the file's columns of sizes and colours, which complete an `itemId`.
    variants: Option<Vec<String>>,
    times: TimeReader,
    zone_name: Option<String>,
    has_clock_times: bool,
    has_time_format: bool,
    /// Whether the rows are from a workbook, which gives a date the time 00:00.
    pub is_workbook: bool,
    /// Whether quantities are changes of the stock, so that a sale is negative.
    pub signed_quantities: Option<bool>,
    decimal_mark: Option<DecimalMark>,
    qty_counts: Option<QtyCounts>,
    since: Option<Timestamp>,
    event_id_prefix: String,
}

/// Whether two column names are the same but for case, spaces and underscores. PostgreSQL folds names to lower case.
pub fn is_same_name(one: &str, other: &str) -> bool {
    fn letters(name: &str) -> impl Iterator<Item = char> {
        name.chars().filter(|letter| !matches!(letter, ' ' | '_' | '-')).flat_map(char::to_lowercase)
    }
    letters(one).eq(letters(other))
}

/// Whether a column has a usual name for an order's number, such as `Web Order` or `Nº de pedido`.
fn is_order_column(name: &str) -> bool {
    const NOUNS: [&str; 7] = ["order", "pedido", "orden", "encomenda", "commande", "bestellung", "bestell"];
    const QUALIFIERS: [&str; 13] =
        ["", "web", "online", "id", "n", "no", "nr", "num", "number", "numero", "nummer", "ref", "reference"];
    let mut letters = name.to_lowercase().replace('ú', "u").replace('é', "e");
    letters.retain(|letter| letter.is_ascii_alphabetic());
    NOUNS.iter().filter_map(|noun| letters.split_once(noun)).any(|(before, after)| {
        let before = before.trim_end_matches("de").trim_end_matches("do");
        QUALIFIERS.contains(&before) && QUALIFIERS.contains(&after)
    })
}

/// Reads `toSupplier` as databases and spreadsheets write it, in the languages whose column names are recognised.
fn supplier_flag(text: &str) -> Result<bool, String> {
    match text.to_lowercase().as_str() {
        "true" | "t" | "yes" | "y" | "1" | "x" | "sí" | "si" | "sim" | "verdadero" | "verdadeiro" => {
            Ok(true)
        }
        "false" | "f" | "no" | "n" | "0" | "não" | "nao" | "falso" => Ok(false),
        _ => Err(format!("toSupplier must be true or false, got {text:?}")),
    }
}

/// The value of a column, unless it is null.
pub fn field<'a>(fields: &'a Fields, column: &str) -> Option<&'a Value> {
    let similar = || fields.iter().find(|(name, _)| is_same_name(name, column)).map(|(_, value)| value);
    fields.get(column).or_else(similar).filter(|value| !value.is_null())
}

pub fn text_of(fields: &Fields, column: &str) -> Option<String> {
    let value = field(fields, column)?;
    Some(value.as_str().map_or_else(|| value.to_string(), |text| text.trim().to_owned()))
        .filter(|text| !text.is_empty())
}

impl Mapping {
    pub fn new(settings: MappingSettings) -> Result<Self, String> {
        let mut columns: BTreeMap<_, _> = MEMBERS.map(|member| (member, vec![member.to_owned()])).into();
        // It changes what a sale books, so a till that happens to have such a column must not start to use it.
        columns.insert("orderReference", Vec::new());
        let named = settings.columns.values().flatten().chain(settings.only.keys()).cloned().collect();
        let has_order_setting = settings.columns.keys().any(|name| is_same_name(name, "orderReference"));
        let lot_settings = LotSettings::new(&settings);
        for (name, chosen) in settings.columns {
            let member = MEMBERS.into_iter().find(|member| is_same_name(member, &name));
            columns.insert(
                member.ok_or_else(|| format!("columns has {name:?}; expected {}", MEMBERS.join(", ")))?,
                chosen,
            );
        }
        let is_type = |kind: &str| TYPES.contains(&kind) || kind == SUPPLIER_RETURN;
        if let Some(unknown) = settings.types.values().find(|kind| !is_type(kind)) {
            return Err(format!("types has {unknown:?}; expected {}, {SUPPLIER_RETURN}", TYPES.join(", ")));
        }
        let decimal_mark = match settings.decimal_mark {
            None => None,
            Some('.') => Some(DecimalMark::Point),
            Some(',') => Some(DecimalMark::Comma),
            Some(mark) => return Err(format!("decimal_mark must be a dot or a comma, got {mark:?}")),
        };
        let qty_counts = match settings.qty_counts.as_deref() {
            None => None,
            Some("labels") => Some(QtyCounts::Labels),
            Some("units") => Some(QtyCounts::Units),
            Some(other) => return Err(format!("qty_counts must be labels or units, got {other:?}")),
        };
        let zone = settings.time_zone.as_deref().map(time_zone).transpose()?;
        let iso = TimeReader::new(zone.clone(), None, Some("00:00"))?;
        let since = settings.since.map(|text| iso.read(&text).map(|(time, _)| time));
        Ok(Self {
            columns,
            named,
            has_order_setting,
            lot_settings,
            types: settings.types,
            only: settings.only,
            ignore_columns: settings.ignore_columns,
            one_unit_per_line: settings.one_unit_per_line,
            variants: settings.split_variants.then(Vec::new),
            has_time_format: settings.time_format.is_some(),
            is_workbook: false,
            times: TimeReader::new(zone, settings.time_format, settings.time_of_day.as_deref())?,
            zone_name: settings.time_zone,
            has_clock_times: settings.time_of_day.is_none(),
            signed_quantities: settings.signed_quantities,
            decimal_mark,
            qty_counts,
            since: since.transpose().map_err(|error| format!("since: {error}"))?,
            event_id_prefix: settings.event_id_prefix,
        })
    }

    /// Refuses a format that would misdate sales. That stops the source but not the agent, which has other tills to serve and
    /// must start with the settings of release 0.3.
    pub fn check_time_format(&self) -> Result<(), String> {
        self.times.check()
    }

    /// The mapping of a file with these columns. A required member that has none takes the only column with a usual name for it.
    pub fn for_header(&self, header: &[String]) -> Result<Self, String> {
        let mut mapping = self.clone();
        let fields = [
            ("occurredAt", TillField::Time),
            ("itemId", TillField::Item),
            ("code", TillField::Code),
            ("qty", TillField::Quantity),
        ];
        let open = Vec::from_iter(header.iter().filter(|name| !self.is_ignored(name)).cloned());
        let usual = fields.map(|(member, field)| {
            (member, Some(field.columns(&open)).filter(|it| it.len() == 1).unwrap_or_default())
        });
        let others = fields.map(|(member, field)| (member, field.columns_of_sales_log(&open)));
        for (member, columns) in usual.into_iter().chain(others) {
            if !columns.is_empty() && mapping.lacking(header).iter().any(|members| members.contains(&member))
            {
                mapping
                    .columns
                    .insert(member, columns.into_iter().map(|column| open[column].clone()).collect());
            }
        }
        if let Some(variants) = &mut mapping.variants {
            variants.extend(
                open.into_iter().filter(|name| Role::of(name, FileKind::Sales) == Some(Role::Variant)),
            );
        }
        mapping.check_columns(header).map(|()| mapping)
    }

    fn is_ignored(&self, column: &str) -> bool {
        self.ignore_columns.iter().any(|ignored| is_same_name(ignored, column))
    }

    /// Whether the settings select, translate or dismiss the values of a column. Its use in an id or a reference does none of that.
    pub fn settles(&self, column: &str) -> bool {
        let mut used = ["type", "qty", "counted", "toSupplier"]
            .iter()
            .flat_map(|member| &self.columns[member])
            .chain(self.only.keys());
        self.is_ignored(column) || used.any(|name| is_same_name(name, column))
    }

    /// Whether the value of a column decides whether and how a row is booked.
    pub fn selects_by(&self, column: &str) -> bool {
        self.columns["type"].iter().chain(self.only.keys()).any(|name| is_same_name(name, column))
    }

    /// The groups of required members that have no column.
    fn lacking(&self, header: &[String]) -> Vec<&'static [&'static str]> {
        let exists = |column: &String| header.iter().any(|name| is_same_name(name, column));
        let has = |member: &&str| !self.columns[member].is_empty() && self.columns[member].iter().all(exists);
        REQUIRED.into_iter().filter(|members| !members.iter().any(has)).collect()
    }

    /// Checks that a table with these columns can have events.
    pub fn check_columns(&self, header: &[String]) -> Result<(), String> {
        if let Some(column) =
            self.named.iter().find(|column| !header.iter().any(|name| is_same_name(name, column)))
        {
            return Err(format!("there is no column {column:?} among {header:?}"));
        }
        let mut lacking = self.lacking(header);
        let lacks_quantity = lacking.last().is_some_and(|members| members.contains(&"qty"));
        if self.one_unit_per_line && lacking.pop_if(|_| lacks_quantity).is_none() {
            return Err(format!("one_unit_per_line is for rows without a quantity, but {header:?} has one"));
        }
        let hint = if lacks_quantity && !self.one_unit_per_line {
            ", or set one_unit_per_line = true if each row is one unit"
        } else {
            ""
        };
        let lacking = Vec::from_iter(lacking.iter().map(|members| members.join(" or ")));
        if lacking.is_empty() {
            return Ok(());
        }
        Err(format!(
            "no column of {header:?} is {}; name one in the source's columns{hint}",
            lacking.join(", and none is ")
        ))
    }

    /// The row's column for an order number, if the settings do not use it.
    pub fn ignored_order_column<'a>(&self, fields: &'a Fields) -> Option<&'a String> {
        if self.has_order_setting {
            return None;
        }
        let is_used = |name: &str| {
            let has_order_id = || text_of(fields, name).is_none_or(|id| id.starts_with("O-"));
            self.is_ignored(name)
                || self.named.iter().any(|named| is_same_name(name, named))
                || (is_same_name(name, "orderId") && has_order_id())
        };
        fields.keys().find(|name| is_order_column(name) && !is_used(name))
    }

    /// The row's own event id, if it has one.
    pub fn event_id(&self, fields: &Fields) -> Option<String> {
        self.text(fields, "eventId", "-").map(|id| format!("{}{id}", self.event_id_prefix))
    }

    /// The row's `itemId` or `code`.
    pub fn item_text(&self, fields: &Fields) -> Option<String> {
        self.item(fields).map(|(_, text)| text)
    }

    pub fn reference(&self, fields: &Fields) -> Option<String> {
        self.text(fields, "reference", " ")
    }

    /// The first column of `occurredAt`.
    pub fn time_column(&self) -> Option<&str> {
        self.columns["occurredAt"].first().map(String::as_str)
    }

    /// Reads a row. `default_id` makes up an id for a row without one.
    pub fn row(&self, fields: &Fields, default_id: impl FnOnce() -> String) -> Row {
        if self.excluded_by(fields).is_some() {
            return Row::Skipped(Skip::Only);
        }
        let id = self.event_id(fields).unwrap_or_else(default_id);
        let kind = self.kind(fields);
        if kind == "SKIP" {
            return Row::Skipped(Skip::Type);
        }
        if self.is_total(fields) {
            return Row::Skipped(Skip::Total);
        }
        let row = self.event(fields, &id, kind).and_then(|row| match row {
            Row::Event(event) => self.with_supplier_flag(fields, event).map(Row::Event),
            other => Ok(other),
        });
        row.unwrap_or_else(|reason| Row::invalid(&id, fields.clone(), reason))
    }

    /// Marks waste that went back to its supplier. A negative receipt or waste has become an adjustment, which is no loss anyway.
    fn with_supplier_flag(&self, fields: &Fields, event: TillEvent) -> Result<TillEvent, String> {
        let by_type = self.text(fields, "type", " ").and_then(|kind| self.types.get(&kind));
        let is_set = by_type.is_some_and(|kind| kind == SUPPLIER_RETURN)
            || self.text(fields, "toSupplier", " ").map_or(Ok(false), |text| supplier_flag(&text))?;
        match event.members["type"].as_str() {
            Some("WASTE") => Ok(TillEvent { to_supplier: is_set, ..event }),
            Some(kind @ ("SALE" | "RETURN" | "RECEIPT")) if is_set => Err(format!(
                "toSupplier is set on a {kind}; goods that go back to their supplier need the type WASTE"
            )),
            _ => Ok(event),
        }
    }

    /// The type of a row, after `types` has translated it.
    pub fn kind(&self, fields: &Fields) -> String {
        match self.text(fields, "type", " ") {
            Some(kind) => match self.types.get(&kind).map(String::as_str) {
                Some(SUPPLIER_RETURN) => "WASTE".to_owned(),
                translated => translated.map_or_else(|| kind.to_uppercase(), str::to_owned),
            },
            None => "SALE".to_owned(),
        }
    }

    /// A hash of the settings that say which column is which.
    pub fn fingerprint(&self) -> u64 {
        // The hash is stored, and a new one makes a source read all of its rows again.
        let mut columns = self.columns.clone();
        columns.retain(|member, _| *member != "toSupplier" && !LOT_MEMBERS.contains(member));
        xxhash_rust::xxh3::xxh3_64(json!([columns, self.types, self.event_id_prefix]).to_string().as_bytes())
    }

    pub fn since_ms(&self) -> Option<i64> {
        self.since.map(Timestamp::as_millisecond)
    }

    /// Whether the rows tell their time of day, as opposed to a date alone.
    pub const fn has_clock_times(&self) -> bool {
        self.has_clock_times
    }

    /// The zone of the times that have no offset, as the settings spell it.
    pub fn zone_name(&self) -> Option<&str> {
        self.zone_name.as_deref()
    }

    /// The sale that a row would be, whatever its type and `only` say.
    pub fn as_sale(&self, fields: &Fields) -> Option<TillEvent> {
        let Ok(Row::Event(event)) = self.event(fields, "", "SALE".to_owned()) else { return None };
        Some(event)
    }

    /// The column for which `only` leaves a row out, the row's value, and the wanted one.
    pub fn excluded_by(&self, fields: &Fields) -> Option<(&str, String, &str)> {
        let mut values = self.only.iter().map(|(column, wanted)| {
            (column.as_str(), text_of(fields, column).unwrap_or_default(), wanted.as_str())
        });
        values.find(|(_, value, wanted)| value != wanted)
    }

    /// Whether a row sums up others. A product may be called Total, so the label must stand in for the item or for the time.
    fn is_total(&self, fields: &Fields) -> bool {
        let is_label = |value: &Value| value.as_str().is_some_and(|text| is_total_label(text.trim()));
        let mut times = self.columns["occurredAt"].iter().filter_map(|column| text_of(fields, column));
        if times.any(|time| is_total_label(&time) || time.split(' ').any(is_total_label)) {
            return true;
        }
        match self.item(fields) {
            None => fields.values().any(is_label) && self.text(fields, "voidsEventId", "-").is_none(),
            Some((_, item)) => is_total_label(&item) && self.occurred_ms(fields).is_none(),
        }
    }

    /// Tills often record both the id and the code, and the cluster takes one.
    fn item(&self, fields: &Fields) -> Option<(&'static str, String)> {
        let Some(item) = self.text(fields, "itemId", " ") else {
            return Some(("code", self.text(fields, "code", " ")?));
        };
        let variants =
            Vec::from_iter(self.variants.iter().flatten().filter_map(|column| text_of(fields, column)));
        Some(("itemId", variant_id(&item, variants.iter().map(String::as_str))))
    }

    fn text(&self, fields: &Fields, member: &str, separator: &str) -> Option<String> {
        let parts: Vec<String> =
            self.columns[member].iter().map(|column| text_of(fields, column)).collect::<Option<_>>()?;
        Some(parts.join(separator)).filter(|text| !text.is_empty())
    }

    /// A value that is a number in its source has a dot for its decimals, whatever the till's texts have.
    fn quantity(&self, fields: &Fields, member: &str) -> Option<Result<Decimal, String>> {
        let text = self.text(fields, member, " ")?;
        let float = match &self.columns[member][..] {
            [column] => field(fields, column).filter(|value| value.is_f64()).and_then(Value::as_f64),
            _ => None,
        };
        Some(match float {
            // Rounding removes the error of floating point, as in 0.35000000000000003.
            Some(float) => {
                Decimal::read(&format!("{float:.*}", usize::from(DECIMALS)), Some(DecimalMark::Point))
            }
            None => Decimal::read(&text, self.decimal_mark),
        })
    }

    /// A row's time, without the midnight that a spreadsheet adds to a date, and without the day that it adds to a time.
    fn time_text(&self, fields: &Fields) -> Option<String> {
        let text = self.text(fields, "occurredAt", " ")?;
        Some(match self.columns["occurredAt"].len() {
            _ if self.has_time_format => text,
            1 if self.is_workbook && !self.has_clock_times => text.replace(MIDNIGHT, ""),
            2 => text.replace("T00:00:00 ", " ").replace(" 00:00:00 ", " ").replace("1899-12-31T", ""),
            _ => text,
        })
    }

    /// The weight, volume or length in which an event's row states its quantity, if it has a column for that.
    pub fn stated_measure(&self, event: &TillEvent) -> Option<Unit> {
        let measure = |name: &String| {
            let unit = Unit::new(text_of(&event.fields, name)?, DECIMALS).ok().filter(Unit::is_measure)?;
            (!self.is_ignored(name) && Role::of(name, FileKind::Sales) == Some(Role::Unit)).then_some(unit)
        };
        event.fields.keys().find_map(measure)
    }

    /// The time of a row, if it can be read.
    pub fn occurred_ms(&self, fields: &Fields) -> Option<i64> {
        Some(self.times.read(&self.time_text(fields)?).ok()?.0.as_millisecond())
    }

    fn event(&self, fields: &Fields, id: &str, mut kind: String) -> Result<Row, String> {
        let text = |member| self.text(fields, member, " ");
        let time = self.time_text(fields).ok_or("the row has no occurredAt")?;
        let (occurred_at, repeated_at) = self.times.read(&time)?;
        match self.since.map(|since| since.as_millisecond() - occurred_at.as_millisecond()) {
            Some(RESET_CLOCK_MS..) => {
                return Err(format!(
                    "the row is dated {occurred_at}, over ten years before since; was the till's clock reset?"
                ));
            }
            Some(1..) => return Ok(Row::Skipped(Skip::BeforeSince)),
            _ => {}
        }
        if !TYPES.contains(&kind.as_str()) {
            let kind = text("type").unwrap_or(kind);
            return Err(format!("the type {kind:?} is unknown; add it to the source's types"));
        }
        let goods = |member: &str, qty: Decimal| {
            let item = self.item(fields).map(|(member, item)| (member, item.into()));
            item.into_iter().chain([(member, qty.to_json())]).collect::<Value>()
        };
        let lines =
            self.columns["lines"].first().and_then(|column| field(fields, column)).filter(|it| it.is_array());
        let counted = self.quantity(fields, "counted").filter(|_| kind == "COUNT");
        let one = || (self.one_unit_per_line && kind != "COUNT").then(|| Decimal::read("1", None));
        let qty = counted.or_else(|| self.quantity(fields, "qty")).or_else(one);
        let (mut members, quantity) = match (kind.as_str(), qty) {
            ("VOID", _) => {
                let voided =
                    self.text(fields, "voidsEventId", "-").map(|id| format!("{}{id}", self.event_id_prefix));
                (json!({"voidsEventId": voided}), None)
            }
            ("FULFILLMENT", _) if lines.is_some() => (json!({"lines": lines}), None),
            ("FULFILLMENT", qty) => {
                let qty =
                    self.item(fields).and(qty).ok_or("a FULFILLMENT needs lines, or an item and qty")??;
                (json!({"lines": [goods("qty", qty)]}), Some((qty, "/lines/0/qty")))
            }
            (_, None) => return Err("the row has no qty".to_owned()),
            (_, Some(Err(reason))) => return Err(reason),
            ("COUNT", Some(Ok(counted))) => (goods("counted", counted), Some((counted, "/counted"))),
            (_, Some(Ok(mut qty))) => {
                if self.signed_quantities == Some(true) && matches!(kind.as_str(), "SALE" | "WASTE") {
                    qty = qty.with_millionths(-qty.millionths());
                }
                match (kind.as_str(), qty.signum()) {
                    (_, 0) => return Ok(Row::Skipped(Skip::Zero)),
                    ("SALE" | "RETURN", -1) => kind = "RETURN".to_owned(),
                    _ => {}
                }
                // A negative delivery or waste undoes an earlier one.
                if kind == "ADJUSTMENT" || (qty.signum() < 0 && kind != "RETURN") {
                    let delta = if kind == "WASTE" { qty.abs() } else { qty };
                    "ADJUSTMENT".clone_into(&mut kind);
                    (goods("delta", delta), Some((delta, "/delta")))
                } else {
                    (goods("qty", qty.abs()), Some((qty.abs(), "/qty")))
                }
            }
        };
        let of_kind: &[&str] = match kind.as_str() {
            "FULFILLMENT" | "RETURN" => &["orderId"],
            "RECEIPT" => &["transferId"],
            "WASTE" => &["blockId"],
            _ => &[],
        };
        for &member in of_kind.iter().chain(&["reason", "reference"]) {
            if let Some(value) = text(member) {
                members[member] = value.into();
            }
        }
        let (occurred_ms, repeated_ms) =
            (occurred_at.as_millisecond(), repeated_at.map(Timestamp::as_millisecond));
        members["occurredAt"] =
            holdfast_api::time::unclamped(holdfast_sdk::model::UtcMillis(occurred_ms)).into();
        let takes_order = matches!(kind.as_str(), "SALE" | "RETURN") && members.get("orderId").is_none();
        let order_reference = text("orderReference").filter(|_| takes_order);
        let has_code = members["lines"]
            .as_array()
            .into_iter()
            .flatten()
            .chain([&members])
            .any(|goods| goods.get("code").is_some());
        let lots = self.lots(fields, &kind);
        members["type"] = kind.into();
        Ok(Row::Event(TillEvent {
            id: id.to_owned(),
            occurred_ms,
            repeated_ms,
            quantity,
            members,
            order_reference,
            qty_counts: self.qty_counts.filter(|_| has_code),
            to_supplier: false,
            lots,
            is_at_midnight: self.has_clock_times && time.ends_with(MIDNIGHT),
            padded_item: self.item(fields).and_then(|(member, _)| match &self.columns[member][..] {
                [column] => zero_filled(fields, column).map(str::to_owned),
                _ => None,
            }),
            plain_item: self
                .text(fields, "itemId", " ")
                .filter(|id| self.variants.is_some() && self.item_text(fields).as_ref() != Some(id)),
            fields: fields.clone(),
        }))
    }
}
