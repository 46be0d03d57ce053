//! Completes the further lines of an order from its first line. Shopify and other shops write an order's status, date and store
//! only once, and leave those cells blank beside its other items.
//!
//! A blank cell may also mean that its own line is ordinary, as under a till's `Void?`. Only the columns that describe the whole
//! order are therefore completed.

use std::collections::HashMap;
use std::ops::ControlFlow;

use super::sale_times::{DATE, TIME, created_at};
use crate::columns::header::{Field, Header, is_listed};
use crate::columns::ids::is_total_label;
use crate::columns::meaning::{FileKind, LineState, Role};
use crate::columns::source::{Source, text_of};
use crate::columns::vocabulary::words;
use crate::columns::words::{LINE_ITEM, RECEIPT, RECEIPT_ES_PT, RECEIPT_ID};
use crate::input::{CellKind, Record};

/// A column whose name has one of these words describes its own line.
const LINE_WORDS: &str = "line lineitem item product linea linha producto produto articulo artigo";
/// The names of an order's number that [`Role::Document`] lacks, because they may mean something else in a stock file.
const ORDERS: &str = "order pedido orden encomenda numeroorden salesorder salesrecordnumber";

/// Whose value a column has.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Level {
    /// The order's. Every sale has a date and a store, so a blank one says nothing by itself.
    Order,
    /// The order's, until a further line has a value of its own.
    LikelyOrder,
    /// The line's, until a further line lacks a value that every sale has.
    LikelyLine,
    Line,
}

/// The orders of one file. The default changes no record.
#[derive(Clone, Default)]
pub struct OrderLines {
    /// The column of the order's number.
    number: usize,
    columns: Vec<(usize, Level)>,
    times: Vec<usize>,
    /// Whether the file is in Shopify's layout, whose orders have unique numbers. The lines of an order may then lie apart.
    has_line_items: bool,
    current: String,
    /// The cells of each order in `columns`. Without `has_line_items`, it has only the current order.
    orders: HashMap<String, Vec<(String, CellKind)>>,
}

/// Returns the column of the order's number in Shopify's layout, which Squarespace shares.
pub(super) fn line_items_order(header: &Header) -> Option<usize> {
    header.position("name").or_else(|| header.position("orderid")).filter(|_| header.has(LINE_ITEM))
}

impl OrderLines {
    /// Starts a file with these column names. `selects` says whether the user selects lines by a column.
    pub fn new(names: &[String], selects: impl Fn(usize) -> bool) -> Self {
        Self::of(&Header::new(names, &[]), selects)
    }

    /// Makes `source` complete its records. Unless it is a pipe, a first pass shows which columns describe whole orders.
    pub(super) fn attach(source: &mut Source) {
        let filter = std::mem::take(&mut source.filter);
        let mut lines = Self::of(&source.header, |column| filter.has(column));
        if lines.columns.iter().any(|(_, level)| lines.has_line_items || *level != Level::Order) {
            // If the file is unreadable, the main pass reports that when it gets there.
            let _ = source.scan(|record| {
                lines.complete(&mut record.clone());
                ControlFlow::Continue(())
            });
        }
        (source.filter, source.order_lines) = (filter, lines.restarted());
    }

    fn of(header: &Header, selects: impl Fn(usize) -> bool) -> Self {
        let has_line_items = header.has(LINE_ITEM);
        let order = line_items_order(header)
            .or_else(|| header.with_role(Role::Document, FileKind::Sales).first().copied())
            .or_else(|| header.position(ORDERS));
        let receipts = || header.best(&[&["basketid"], &[RECEIPT_ID], &[RECEIPT], &[RECEIPT_ES_PT]]);
        let Some(number) = order.or(header.chosen(Field::Basket).pop()).or_else(|| receipts().pop()) else {
            return Self::default();
        };
        let times = [header.candidates(&DATE), header.candidates(&TIME), created_at(header)].concat();
        let stores = header.chosen(Field::Store);
        let level = |column: usize| {
            let name = header.name(column);
            let is_of_line = words(name).iter().any(|word| is_listed(LINE_WORDS, word));
            let of_state = if order.is_some() { Level::LikelyOrder } else { Level::LikelyLine };
            Some(match Role::of(name, FileKind::Sales) {
                _ if column == number || is_of_line => return None,
                role if role == Some(Role::Store) || times.contains(&column) || stores.contains(&column) => {
                    Level::Order
                }
                Some(Role::Status) => of_state,
                Some(Role::Flag(LineState::Void) | Role::VoidReason) if order.is_some() => of_state,
                None if selects(column) => of_state,
                _ => return None,
            })
        };
        let columns = (0..header.width()).filter_map(|column| Some((column, level(column)?))).collect();
        Self { number, columns, times, has_line_items, ..Self::default() }
    }

    /// Prepares another pass over the file, with what the earlier ones have shown.
    #[must_use]
    pub fn restarted(&self) -> Self {
        let orders = if self.has_line_items { self.orders.clone() } else { HashMap::new() };
        Self {
            columns: self.columns.clone(),
            times: self.times.clone(),
            current: String::new(),
            orders,
            ..*self
        }
    }

    /// Takes the file's next record. If it continues an order, its blank cells get that order's values, and the result is true.
    pub fn complete(&mut self, record: &mut Record) -> bool {
        if self.columns.is_empty() || !self.find_order(record) {
            return false;
        }
        let cell = |column: usize| {
            let kind = record.cell(column).map_or(CellKind::Text, |cell| cell.kind);
            (text_of(record, column).to_owned(), kind)
        };
        let own = Vec::from_iter(self.columns.iter().map(|(column, _)| cell(*column)));
        let Some(order) = self.orders.get_mut(&self.current) else {
            self.orders.insert(self.current.clone(), own);
            return false;
        };
        let mut is_sparse = false;
        for (((_, level), first), own) in self.columns.iter_mut().zip(order.iter_mut()).zip(&own) {
            if own.0.is_empty() {
                let is_usual = || matches!(LineState::of(Role::Status, &first.0), LineState::Ordinary);
                is_sparse |= !first.0.is_empty() && (*level == Level::Order || is_usual());
            } else if self.has_line_items || *level == Level::Order {
                first.clone_from(own);
            } else if own.0 != first.0 {
                *level = Level::Line;
            }
        }
        for (((column, level), (text, kind)), own) in self.columns.iter_mut().zip(order.iter()).zip(&own) {
            if is_sparse && *level == Level::LikelyLine {
                *level = Level::LikelyOrder;
            }
            if own.0.is_empty() && !text.is_empty() && matches!(level, Level::Order | Level::LikelyOrder) {
                record.set(*column, text, *kind);
            }
        }
        true
    }

    /// Makes the record's order the current one, and returns whether it has one. Odoo leaves even the number blank.
    fn find_order(&mut self, record: &mut Record) -> bool {
        if record.problem().is_some() {
            self.current.clear();
            return false;
        }
        let number = text_of(record, self.number);
        let is_undated =
            !self.times.is_empty() && self.times.iter().all(|at| text_of(record, *at).is_empty());
        if number.is_empty() && is_undated && !self.current.is_empty() {
            if (0..record.width()).any(|column| is_total_label(text_of(record, column))) {
                return false;
            }
            record.set(self.number, &self.current, CellKind::Text);
        } else if number != self.current {
            number.clone_into(&mut self.current);
            if !self.has_line_items {
                self.orders.clear();
            }
        }
        !self.current.is_empty()
    }
}
