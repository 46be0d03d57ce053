//! Finds the columns that a source does not use, although they would change what it books: a store, a status, a unit or a web order.
//!
//! A new source waits until its settings decide each. One that has booked events goes on, and holds back only the rows in doubt.

use std::collections::BTreeSet;

use holdfast_files::columns::key;
use holdfast_files::columns::meaning::{Doubt, FileKind, Finding, Role, Survey, SurveyedLine};
use holdfast_files::message::{listed, quoted};

use super::mapping::{Mapping, text_of};
use super::row::{Fields, Row, TillEvent};
use super::signs::Signs;

/// The most sets of columns that are followed. Each line of JSON could have its own.
const MAX_HEADERS: usize = 32;

/// One negative row may be a return that happens to come first.
const MIN_NEGATIVE_ROWS: usize = 2;

/// The survey of one source's events, across its files.
pub struct ColumnSurvey {
    /// The agent's store.
    store: String,
    by_header: Vec<(Vec<String>, Survey)>,
    /// Whether any event has a time of day other than a workbook's midnight.
    has_times: bool,
    orders: Option<OrderColumn>,
    pub signs: Signs,
    /// The time of the newest row whose lot or date was left out, and why.
    lot_fault: Option<(i64, String)>,
}

/// An unused column that is named like an order's number.
#[derive(Default)]
struct OrderColumn {
    name: String,
    has_value: bool,
    /// Many tills call every receipt an order. Web orders are named so, or only some rows have one.
    looks_like_web: bool,
}

impl ColumnSurvey {
    pub fn new(store: &str) -> Self {
        Self {
            store: store.to_owned(),
            by_header: Vec::new(),
            has_times: false,
            orders: None,
            signs: Signs::default(),
            lot_fault: None,
        }
    }

    pub fn add(&mut self, mapping: &Mapping, row: &Row) {
        let Row::Event(event) = row else { return };
        self.has_times |= !event.is_at_midnight;
        self.signs.add(mapping, row);
        self.lot_fault =
            self.lot_fault.take().max(event.lots.fault.clone().map(|it| (event.occurred_ms, it)));
        if let Some(name) = mapping.ignored_order_column(&event.fields).filter(|_| event.kind() == "SALE") {
            let value = text_of(&event.fields, name);
            let is_web = |text: &str| ["web", "online"].iter().any(|word| key(text).contains(word));
            let orders = self.orders.get_or_insert_default();
            orders.name.clone_from(name);
            orders.has_value |= value.is_some();
            orders.looks_like_web |= is_web(name) || value.as_deref().is_none_or(is_web);
        }
        if let Some((header, survey)) = self.survey_of(mapping, &event.fields) {
            add_line(survey, header, event);
        }
    }

    fn survey_of(&mut self, mapping: &Mapping, fields: &Fields) -> Option<&mut (Vec<String>, Survey)> {
        if let Some(known) = self.by_header.iter().position(|(header, _)| header.iter().eq(fields.keys())) {
            return self.by_header.get_mut(known);
        }
        if self.by_header.len() == MAX_HEADERS {
            return None;
        }
        let header = Vec::from_iter(fields.keys().cloned());
        let survey = Survey::new(FileKind::Sales, &header, |column, _| mapping.settles(&header[column]));
        self.by_header.push((header, survey));
        self.by_header.last_mut()
    }

    /// Describes everything for which a new source waits.
    pub fn choices(&self) -> Option<String> {
        let of_times = (!self.has_times && !self.by_header.is_empty()).then(|| {
            "every row is dated at 00:00, before the day's counts: set time_of_day, such as \"20:00\""
                .to_owned()
        });
        joined(
            self.undecided_columns().into_iter().chain(of_times).chain(self.signs.doubts(MIN_NEGATIVE_ROWS)),
        )
    }

    pub fn undecided_columns(&self) -> Option<String> {
        let mut columns = BTreeSet::new();
        let doubts = self
            .by_header
            .iter()
            .flat_map(|(header, survey)| survey.doubts().into_iter().map(|it| (&header[it.column], it)));
        let texts =
            doubts.filter(|(name, _)| columns.insert(*name)).filter_map(|(name, doubt)| advice(name, &doubt));
        let of_store = self.by_header.iter().find_map(|(_, survey)| self.other_store(survey));
        joined(texts.chain(of_store).chain(self.web_orders().map(order_advice)))
    }

    /// What the preview says about a source that need not wait.
    pub fn remarks(&self) -> Vec<String> {
        let own_orders = self.orders.as_ref().filter(|it| it.has_value && !it.looks_like_web).map(|it| {
            let column = quoted(&it.name);
            format!(
                "every sale has a value in {column}, so that is taken for the till's own number; if Holdfast has these orders, set \
                 columns.orderReference = {column}"
            )
        });
        self.signs.doubts(1).into_iter().chain(own_orders).chain(self.lot_fault(i64::MIN)).collect()
    }

    /// Says why a row from `since_ms` on has lost its lot or its date.
    pub fn lot_fault(&self, since_ms: i64) -> Option<String> {
        let (_, fault) = self.lot_fault.as_ref().filter(|(at_ms, _)| *at_ms >= since_ms)?;
        Some(format!("rows are booked without their lot or date, because {fault}"))
    }

    /// Turns a row into an invalid one if an undecided column may change what it books. Returns whether it did.
    pub fn hold_back(&self, row: &mut Row) -> bool {
        let Row::Event(event) = row else { return false };
        let Some(reason) = self.objection(event) else { return false };
        *row = Row::Invalid { text: event.letter_text(), reason };
        true
    }

    fn objection(&self, event: &TillEvent) -> Option<String> {
        let cell = |name: &str| text_of(&event.fields, name);
        if let Some(column) = self.web_orders().filter(|column| cell(column).is_some()) {
            return Some(order_advice(column));
        }
        let (header, survey) =
            self.by_header.iter().find(|(header, _)| header.iter().eq(event.fields.keys()))?;
        let concerns_row = |doubt: &Doubt| {
            let (value, mut values) =
                (cell(&header[doubt.column]), survey.values(doubt.column).filter(|it| !it.is_empty()));
            match doubt.finding {
                Finding::Stores => {
                    let own = survey.values(doubt.column).find(|name| key(name) == key(&self.store));
                    value.is_some() && value.as_ref() != own.or_else(|| values.next())
                }
                // The source has been booking the first value.
                Finding::UnknownStates => value.is_some_and(|it| {
                    doubt.values.contains(&it) && survey.values(doubt.column).next() != Some(&it)
                }),
                _ => {
                    let mut alone = Survey::new(FileKind::Sales, header, |column, _| column != doubt.column);
                    add_line(&mut alone, header, event);
                    !alone.doubts().is_empty()
                }
            }
        };
        let doubt = survey.doubts().into_iter().find(concerns_row);
        doubt.and_then(|doubt| advice(&header[doubt.column], &doubt)).or_else(|| self.other_store(survey))
    }

    fn web_orders(&self) -> Option<&str> {
        self.orders.as_ref().filter(|it| it.has_value && it.looks_like_web).map(|it| it.name.as_str())
    }

    fn other_store(&self, survey: &Survey) -> Option<String> {
        let (_, names) = survey.filled(Role::Store)?;
        (names.len() == 1 && has_other_number(names[0], &self.store)).then(|| {
            format!("all rows name the store {}: check that the source is this store's till, and then confirm that with only", quoted(names[0]))
        })
    }
}

fn add_line(survey: &mut Survey, header: &[String], event: &TillEvent) {
    let cells =
        Vec::from_iter(survey.columns().map(|(column, _)| (column, text_of(&event.fields, &header[column]))));
    let item = ["itemId", "code"].iter().find_map(|member| event.members[member].as_str());
    let line = SurveyedLine {
        item: item.unwrap_or_default(),
        is_return: event.kind() == "RETURN",
        ..SurveyedLine::default()
    };
    survey.add(line, |wanted| {
        cells
            .iter()
            .find(|(column, _)| *column == wanted)
            .and_then(|(_, text)| text.as_deref())
            .unwrap_or_default()
    });
}

fn joined(texts: impl Iterator<Item = String>) -> Option<String> {
    Some(Vec::from_iter(texts).join("; and ")).filter(|text| !text.is_empty())
}

fn order_advice(name: &str) -> String {
    let column = quoted(name);
    format!(
        "the unused column {column} names orders, whose goods would be booked twice: set columns.orderReference = {column}, or to [] \
         if Holdfast has none of them"
    )
}

/// Whether two names differ only in their numbers, as `S1` and `S2` do. A till may well have a name of its own for the store.
fn has_other_number(one: &str, other: &str) -> bool {
    let parts = |name: &str| {
        let (digits, letters): (String, String) = key(name).chars().partition(char::is_ascii_digit);
        Some((letters, digits.parse::<u64>().ok()?))
    };
    parts(one).zip(parts(other)).is_some_and(|(one, other)| one.0 == other.0 && one.1 != other.1)
}

fn advice(name: &str, doubt: &Doubt) -> Option<String> {
    let (column, values) = (quoted(name), listed(&doubt.values));
    let (finding, remedy) = match doubt.finding {
        Finding::Stores => (
            format!("names several stores, such as {values}"),
            format!("select this one with only = {{ {column} = \"VALUE\" }}"),
        ),
        Finding::States | Finding::UnknownStates => (
            format!("marks rows as {values}"),
            format!(
                "select the rows that count with only, or set columns.type = {column} and give each value SALE, RETURN or SKIP in types (a negative row that takes back another is a RETURN)"
            ),
        ),
        Finding::Units => (
            format!("has units such as {values}"),
            "export single units, or identify each pack by its own barcode".to_owned(),
        ),
        Finding::Variants { .. } | Finding::Dates => return None,
    };
    Some(format!(
        "the unused column {column} {finding}: {remedy}, or add it to ignore_columns if all rows count alike"
    ))
}
