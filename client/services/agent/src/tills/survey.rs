//! Finds the columns that a source does not use, although they would change what it books: a store, a status or a unit.

use std::collections::BTreeSet;

use holdfast_files::columns::meaning::{Doubt, FileKind, Finding, Role, Survey, SurveyedLine};
use holdfast_files::message::{listed, quoted};

use super::mapping::{Mapping, text_of};
use super::row::{Fields, Row};

/// The most sets of columns that are followed. Each line of JSON could have its own.
const MAX_HEADERS: usize = 32;

/// The survey of one source's events, across its files.
#[derive(Default)]
pub struct ColumnSurvey {
    by_header: Vec<(Vec<String>, Survey)>,
    /// Whether any event has a time of day other than a workbook's midnight.
    has_times: bool,
}

impl ColumnSurvey {
    pub fn add(&mut self, mapping: &Mapping, row: &Row) {
        let Row::Event(event) = row else { return };
        self.has_times |= !event.is_at_midnight;
        let Some((header, survey)) = self.survey_of(mapping, &event.fields) else { return };
        let cells = Vec::from_iter(
            survey.columns().map(|(column, _)| (column, text_of(&event.fields, &header[column]))),
        );
        let item = ["itemId", "code"].iter().find_map(|member| event.members[member].as_str());
        let line = SurveyedLine {
            item: item.unwrap_or_default(),
            is_return: event.members["type"] == "RETURN",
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

    /// Describes every column for which a new source waits.
    pub fn choices(&self) -> Option<String> {
        let lacks_times = !self.has_times && !self.by_header.is_empty();
        let of_times = lacks_times.then(|| {
            "every row is dated at 00:00, before the day's counts: set time_of_day, such as \"20:00\""
                .to_owned()
        });
        self.describe(|finding| finding != Finding::UnknownStates, of_times)
    }

    /// Describes the lesser doubts of the agent of `store`, in spite of which the rows are booked.
    pub fn warnings(&self, store: &str) -> Option<String> {
        let mut stores = self.by_header.iter().filter_map(|(_, survey)| Some(survey.filled(Role::Store)?.1));
        let other = stores.find(|names| names.len() == 1 && has_other_number(names[0], store));
        let of_store = other.map(|names| {
            format!(
                "all rows name the store {}: check the source, or confirm that with only",
                quoted(names[0])
            )
        });
        self.describe(|finding| finding == Finding::UnknownStates, of_store)
    }

    fn describe(&self, selects: impl Fn(Finding) -> bool, more: Option<String>) -> Option<String> {
        let mut columns = BTreeSet::new();
        let doubts = self
            .by_header
            .iter()
            .flat_map(|(header, survey)| survey.doubts().into_iter().map(|it| (&header[it.column], it)));
        let doubts = doubts.filter(|(name, doubt)| selects(doubt.finding) && columns.insert(*name));
        let texts = Vec::from_iter(doubts.filter_map(|(name, doubt)| advice(name, &doubt)).chain(more));
        (!texts.is_empty()).then(|| texts.join("; and "))
    }
}

/// Whether two names differ only in their numbers, as `S1` and `S2` do. A till may well have a name of its own for the store.
fn has_other_number(one: &str, other: &str) -> bool {
    let parts = |name: &str| {
        let (digits, letters): (String, String) =
            holdfast_files::columns::key(name).chars().partition(char::is_ascii_digit);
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
        Finding::Variants { .. } | Finding::Dates { .. } => return None,
    };
    Some(format!(
        "the unused column {column} {finding}: {remedy}, or add it to ignore_columns if all rows count alike"
    ))
}
