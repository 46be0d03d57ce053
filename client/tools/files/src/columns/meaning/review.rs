//! Runs the survey for a reader of the command line, and turns its doubts into the choices that the file needs.

use holdfast_model::UtcMillis;
use jiff::civil::Date;
use jiff::{Timestamp, ToSpan};

use super::roles::is_document_title;
use super::{Doubt, FileKind, Finding, LineState, Role, Survey, SurveyedLine, possible_dates};
use crate::columns::header::Field;
use crate::columns::source::{Source, text_of};
use crate::input::Record;
use crate::message::{Message, argument, codes, listed, quoted};

/// The command's options that determine which unused columns matter.
#[derive(Debug, Clone, Copy, Default)]
pub struct Intent {
    /// Whether the person has asked for the lines of one row to be added up.
    pub sums_duplicates: bool,
    /// The time at which the quantities are taken to be true, if the person has not stated it.
    pub assumed_time: Option<UtcMillis>,
}

/// The survey of a [`Source`]'s lines.
pub struct Review {
    kind: FileKind,
    pub survey: Survey,
    store: Option<usize>,
    items: Vec<usize>,
    barcode: Option<usize>,
    part: Option<usize>,
    quantities: Vec<usize>,
}

impl Review {
    /// Surveys the columns that `source.mapping` does not use.
    pub fn new(source: &Source, kind: FileKind) -> Self {
        let (header, mapping) = (&source.header, &source.mapping);
        let store = mapping.columns_of(&[Field::Store, Field::To]).next();
        let is_settled = |column: usize, role: Role| {
            let is_surveyed = |field: &Field| matches!(field, Field::Name | Field::Lot | Field::ExpiresOn);
            let is_used =
                mapping.columns.iter().any(|(field, used, _)| *used == column && !is_surveyed(field));
            is_used
                || header.is_ignored(column)
                || (source.filter.has(column) && !matches!(role, Role::Lot | Role::Expiry | Role::Date))
                || source.split_variants.contains(&column)
                || source.replaced_store == Some(column)
                || match role {
                    // A further column can only divide a store, and `--column store=` dismisses them all.
                    Role::Store => store.is_some() || header.is_chosen(Field::Store),
                    Role::Unit => true,
                    _ => false,
                }
        };
        let mut survey = Survey::new(kind, header.names(), is_settled);
        // `--column` may name others.
        survey.lots.extend(mapping.columns_of(&[Field::Lot, Field::ExpiresOn]));
        Self {
            kind,
            survey,
            store,
            items: mapping.columns_of(&[Field::Item]).chain(mapping.columns_of(&[Field::Code])).collect(),
            barcode: mapping.columns_of(&[Field::Code]).next(),
            part: mapping.columns_of(&[Field::Place, Field::Reference]).next(),
            quantities: mapping.columns_of(&[Field::Quantity]).collect(),
        }
    }

    /// Adds a line of data.
    pub fn add(&mut self, record: &Record) {
        if self.survey.is_empty() {
            return;
        }
        let cell = |column: usize| text_of(record, column);
        let is_zero = |column: &usize| !cell(*column).contains(|c: char| matches!(c, '1'..='9'));
        let line = SurveyedLine {
            store: self.store.map_or("", cell),
            item: self.items.iter().map(|column| cell(*column)).find(|text| !text.is_empty()).unwrap_or(""),
            barcode: self.barcode.map_or("", cell),
            part: self.part.map_or("", cell),
            is_empty: !self.quantities.is_empty() && self.quantities.iter().all(is_zero),
            is_return: false,
        };
        if !line.item.is_empty() || self.items.is_empty() {
            self.survey.add(line, cell);
        }
    }

    /// Surveys the whole file, for a refusal of its header that is to name the other choices too.
    pub fn of_whole_file(source: &Source, kind: FileKind) -> Self {
        let mut review = Self::new(source, kind);
        // The refusal stands even if the rest of the file is unreadable.
        let _ = source.scan(|record| {
            review.add(record);
            std::ops::ControlFlow::Continue(())
        });
        review
    }

    pub fn lot(&self, record: &Record) -> Option<u64> {
        self.survey.lot(|column| text_of(record, column))
    }

    /// The states that the record's status cells and flags give it.
    pub fn states<'a>(&'a self, record: &'a Record) -> impl Iterator<Item = LineState> + 'a {
        self.survey
            .columns()
            .filter(|(_, role)| !matches!(role, Role::Lot | Role::Place))
            .map(|(column, role)| LineState::of(role, text_of(record, column)))
    }

    /// Returns the choices that the file needs, and adds the lesser doubts to the warnings of `source`.
    pub fn choices(&self, source: &mut Source, intent: Intent) -> Vec<Message> {
        let mut choices = Vec::new();
        for doubt in self.survey.doubts() {
            match self.judge(source, &doubt, intent) {
                Some(Err(choice)) => choices.push(choice),
                Some(Ok(warning)) => source.warnings.add(warning),
                None => {}
            }
        }
        let has_several_dates = choices.iter().any(|choice| choice.code == "unused_dates");
        choices.extend(self.earlier_date(source, intent, has_several_dates));
        choices
    }

    /// Like [`Self::choices`], for a file that is refused for the `known` ones already. Those settle a doubt about its stores.
    pub fn further_choices(&self, source: &mut Source, intent: Intent, known: &[Message]) -> Vec<Message> {
        let asks_for_store = known.iter().any(|choice| {
            choice
                .params
                .get("flag")
                .and_then(|flag| flag.as_str())
                .is_some_and(|flag| flag.starts_with("--column store="))
        });
        let mut choices = self.choices(source, intent);
        choices.retain(|choice| !asks_for_store || choice.code != "unused_stores");
        choices
    }

    /// Returns a choice as an error, and a warning otherwise.
    fn judge(&self, source: &Source, doubt: &Doubt, intent: Intent) -> Option<Result<Message, Message>> {
        let name = source.header.name(doubt.column);
        let (column, values, item) = (quoted(name), listed(&doubt.values), quoted(&doubt.item));
        let only = |value: Option<&String>| {
            format!("--only {}", argument(&format!("{name}={}", value.map_or("VALUE", String::as_str))))
        };
        // Selecting only the first of them would lose the stock in the others.
        let further = doubt.ordinary.iter().skip(1).map(Some);
        let only_ordinary =
            Vec::from_iter([doubt.ordinary.first()].into_iter().chain(further).map(only)).join(" ");
        let ignore = format!("--ignore-column {}", argument(name));
        let adds =
            if self.kind == FileKind::Stock { format!("{ignore} --sum-duplicates") } else { ignore.clone() };
        let with =
            |state| doubt.values.iter().filter(move |value| LineState::of(Role::Status, value) == state);
        let has = |state| with(state).next().is_some();
        Some(match doubt.finding {
            Finding::Stores => Err(codes::unused_stores(column, values, only(doubt.values.first()), ignore)),
            // A sales log's reader leaves out cancelled lines and subtracts returns itself.
            Finding::States if self.kind == FileKind::Sales && !has(LineState::Inbound) => {
                return has(LineState::Pending)
                    .then(|| Ok(codes::unknown_states(column, listed(with(LineState::Pending)))));
            }
            Finding::States => Err(codes::unused_states(column, values, only_ordinary, ignore)),
            Finding::UnknownStates if self.kind == FileKind::Stock => {
                Err(codes::unused_states(column, values, only_ordinary, adds))
            }
            Finding::UnknownStates => Ok(codes::unknown_states(column, values)),
            Finding::Units => return None,
            Finding::Variants { in_one_store, has_barcodes }
                if has_barcodes
                    || matches!(self.kind, FileKind::Stock | FileKind::Transfers)
                    || (in_one_store && !intent.sums_duplicates) =>
            {
                Err(codes::unused_variants(column, item, values, "--split-variants", adds))
            }
            Finding::Dates => {
                let latest = self
                    .survey
                    .values(doubt.column)
                    .max_by_key(|value| possible_dates(value).into_iter().min());
                Err(codes::unused_dates(column, item, values, only(latest), adds))
            }
            Finding::Variants { .. } => Ok(codes::lines_told_apart(column, item, values)),
        })
    }

    /// Refuses quantities that are dated before yesterday, but would be taken as of the assumed time.
    fn earlier_date(&self, source: &Source, intent: Intent, has_several_dates: bool) -> Option<Message> {
        let today = source.items.date_at(Timestamp::from_millisecond(intent.assumed_time?.0).ok()?);
        let (column, values) = self.survey.filled(Role::Date)?;
        let latest_reading = |text: &&str| {
            let dates = possible_dates(text);
            dates.iter().copied().filter(|date| *date <= today + 1.day()).max().or(dates.first().copied())
        };
        let dates: Vec<Date> = values.iter().map(latest_reading).collect::<Option<_>>()?;
        let latest = dates.iter().copied().max()?;
        // Various dates in a stock file say when each row was added or has last moved.
        let dates_all =
            has_several_dates || self.kind == FileKind::Counts || dates.iter().all(|date| *date == latest);
        let flag = if self.kind == FileKind::Counts { "--occurred-at TIME" } else { "--as-of TIME" };
        let name = source.header.name(column);
        (dates_all && latest < today - 1.day()).then(|| {
            codes::earlier_date(
                quoted(name),
                latest.to_string(),
                flag,
                format!("--ignore-column {}", argument(name)),
            )
        })
    }

    /// Refuses an order, a delivery note or a list of transfers that is read as stock.
    pub fn goods_document(&self, source: &Source) -> Option<Message> {
        let filled = |role| self.survey.filled(role).filter(|(_, values)| !values.is_empty());
        let has_lots = self.survey.columns().any(|(_, role)| matches!(role, Role::Lot | Role::Expiry));
        let today = source.items.date_at(Timestamp::now());
        let is_due = |(_, values): &(usize, Vec<&str>)| {
            values.iter().all(|text| possible_dates(text).iter().any(|date| *date >= today))
        };
        // A list of lots may name the order that brought each. One document has few numbers for its lines.
        let document = filled(Role::Document).filter(|(_, numbers)| !has_lots || numbers.len() == 1);
        let has_destination =
            source.header.has("to tostore tostoreid destination tolocation destino tiendadestino");
        let origin = filled(Role::Source).filter(|_| has_destination);
        let kind = if origin.is_some() { "shipments" } else { "deliveries" };
        let evidence = match document.or(origin).or_else(|| filled(Role::DueDate).filter(is_due)) {
            Some((column, _)) => format!("the column {}", quoted(source.header.name(column))),
            None if is_document_title(source.title()) => format!("the title {}", quoted(source.title())),
            None => return None,
        };
        Some(codes::goods_document(evidence, argument(&source.path().to_string_lossy()), kind))
    }
}
