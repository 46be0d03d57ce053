//! Finds the column that holds a field, by the names that people and products give it or by `--column`.

use std::str::FromStr;

use holdfast_model::Unit;

use super::meaning::{FileKind, Role};
use super::vocabulary::{likelihood, words};
use super::words::{PARTICLES, SHOP, SHOP_ES_PT, SITE, SITE_ES_PT, STORE_NAME, STORE_NAME_ES_PT};
use crate::input::is_separator;
use crate::message::{Listed, Message, codes, listed, quoted};

/// The names of the store's column, in stock files and in basket files.
pub const STORE_NAMES: Names = Names {
    field: Field::Store,
    exact: "storeId store_id",
    tiers: &[&["storeid"], &[SHOP, SITE], &[STORE_NAME], &[SHOP_ES_PT], &[STORE_NAME_ES_PT], &[SITE_ES_PT]],
};

/// A value that a column can hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[allow(missing_docs, reason = "`Field::name` relates each to the manual")]
pub enum Field {
    Store,
    Item,
    Quantity,
    Reserved,
    Blocked,
    /// The available units, beside a quantity on hand.
    ForSale,
    SafetyStock,
    BackorderLimit,
    LowStockAt,
    Retired,
    Basket,
    Date,
    Time,
    Place,
    Unit,
    Name,
    Tracked,
    Code,
    CodeQty,
    CaseCode,
    CaseQty,
    Component,
    ComponentQty,
    Category,
    Supplier,
    Attributes,
    Cost,
    CostPer,
    Currency,
    StopSale,
    MinShelfLife,
    State,
    PausedFrom,
    PausedUntil,
    From,
    To,
    Reference,
    ExpectedAt,
    Lot,
    ExpiresOn,
    /// A column that `--location` names.
    Location,
    /// A column that `--ignore-column` names.
    Ignored,
}

impl Field {
    /// The fields of an item's catalog entry.
    pub const CATALOG: [Self; 17] = [
        Self::Unit,
        Self::Tracked,
        Self::Name,
        Self::Code,
        Self::CodeQty,
        Self::CaseCode,
        Self::CaseQty,
        Self::Component,
        Self::ComponentQty,
        Self::Category,
        Self::Supplier,
        Self::Attributes,
        Self::Cost,
        Self::CostPer,
        Self::Currency,
        Self::StopSale,
        Self::MinShelfLife,
    ];

    /// Returns the name of the field in `--column` and in reports.
    pub fn name(self) -> &'static str {
        match self {
            Self::Store => "store",
            Self::Item => "item",
            Self::Quantity => "quantity",
            Self::Reserved => "reserved",
            Self::Blocked => "blocked",
            Self::ForSale => "forSale",
            Self::SafetyStock => "safetyStock",
            Self::BackorderLimit => "backorderLimit",
            Self::LowStockAt => "lowStockAt",
            Self::Retired => "retired",
            Self::Basket => "basket",
            Self::Date => "date",
            Self::Time => "time",
            Self::Place => "place",
            Self::Unit => "unit",
            Self::Tracked => "tracked",
            Self::Name => "name",
            Self::Code => "barcode",
            Self::CodeQty => "barcodeQty",
            Self::CaseCode => "caseBarcode",
            Self::CaseQty => "caseQty",
            Self::Component => "component",
            Self::ComponentQty => "componentQty",
            Self::Category => "category",
            Self::Supplier => "supplier",
            Self::Attributes => "attributes",
            Self::Cost => "cost",
            Self::CostPer => "costPer",
            Self::Currency => "currency",
            Self::StopSale => "stopSale",
            Self::MinShelfLife => "minShelfLifeDays",
            Self::Lot => "lot",
            Self::ExpiresOn => "expiresOn",
            Self::State => "tradingState",
            Self::PausedFrom => "pausedFrom",
            Self::PausedUntil => "pausedUntil",
            Self::From => "from",
            Self::To => "to",
            Self::Reference => "reference",
            Self::ExpectedAt => "expectedAt",
            Self::Location => "location",
            Self::Ignored => "ignored",
        }
    }
}

/// One `--column FIELD=HEADER`.
#[derive(Debug, Clone)]
pub struct ColumnChoice {
    field: Field,
    /// Empty if the field is to be read from no column.
    header: String,
}

impl ColumnChoice {
    pub fn new(field: Field, header: &str) -> Self {
        Self { field, header: header.trim().to_owned() }
    }
}

impl FromStr for ColumnChoice {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (field, header) = text.split_once('=').ok_or("must be FIELD=HEADER, such as quantity=Stock")?;
        let field = match key(field).as_str() {
            "store" | "storeid" | "location" => Field::Store,
            "item" | "itemid" | "sku" | "product" | "productid" => Field::Item,
            "quantity" | "qty" | "available" | "onhand" => Field::Quantity,
            "reserved" | "committed" => Field::Reserved,
            "blocked" | "damaged" => Field::Blocked,
            "safetystock" => Field::SafetyStock,
            "backorderlimit" => Field::BackorderLimit,
            "lowstockat" | "reorderlevel" => Field::LowStockAt,
            "retired" => Field::Retired,
            "basket" | "basketid" => Field::Basket,
            "date" => Field::Date,
            "time" | "occurredat" => Field::Time,
            "place" => Field::Place,
            "unit" | "uom" => Field::Unit,
            "tracked" => Field::Tracked,
            "name" => Field::Name,
            "barcode" | "barcodes" | "code" | "codes" => Field::Code,
            "barcodeqty" | "codeqty" => Field::CodeQty,
            "casebarcode" => Field::CaseCode,
            "caseqty" => Field::CaseQty,
            "component" | "components" => Field::Component,
            "componentqty" => Field::ComponentQty,
            "category" => Field::Category,
            "supplier" => Field::Supplier,
            "attributes" => Field::Attributes,
            "cost" => Field::Cost,
            "costper" => Field::CostPer,
            "currency" => Field::Currency,
            "stopsale" => Field::StopSale,
            "minshelflifedays" => Field::MinShelfLife,
            "lot" | "batch" => Field::Lot,
            "expireson" | "expiry" => Field::ExpiresOn,
            "tradingstate" | "state" => Field::State,
            "pausedfrom" => Field::PausedFrom,
            "pauseduntil" => Field::PausedUntil,
            "from" | "fromstoreid" => Field::From,
            "to" | "tostoreid" => Field::To,
            "reference" => Field::Reference,
            "expectedat" => Field::ExpectedAt,
            _ => {
                return Err(format!(
                    "{field:?} is not a field; use store, item, quantity, reserved, blocked, unit, safetyStock, backorderLimit, lowStockAt, retired, name, tracked, barcode, barcodeQty, caseBarcode, caseQty, component, componentQty, category, supplier, attributes, cost, costPer, currency, stopSale, minShelfLifeDays, lot, expiresOn, basket, date, time, place, tradingState, pausedFrom, pausedUntil, from, to, reference or expectedAt"
                ));
            }
        };
        Ok(Self { field, header: header.trim().to_owned() })
    }
}

/// The names under which a field is found.
pub struct Names {
    pub field: Field,
    /// Holdfast's own spellings, which win over other columns of the same tier.
    pub exact: &'static str,
    /// Lists of keys, best tier first. The first tier that matches decides, and two matches within it compete.
    pub tiers: &'static [&'static [&'static str]],
}

/// The column names of a table.
pub struct Header {
    names: Vec<String>,
    keys: Vec<String>,
    /// The keys without [`PARTICLES`], under which the table of words lists a Spanish or Portuguese name.
    stems: Vec<String>,
    choices: Vec<ColumnChoice>,
    ignored: Vec<usize>,
}

impl Header {
    pub fn new(names: &[String], choices: &[ColumnChoice]) -> Self {
        let mut header = Self {
            names: names.iter().map(|name| name.trim().to_owned()).collect(),
            keys: names.iter().map(|name| key(name)).collect(),
            stems: names.iter().map(|name| stem(name)).collect(),
            choices: choices.to_vec(),
            ignored: Vec::new(),
        };
        header.ignored = header.chosen(Field::Ignored);
        for &column in &header.ignored {
            (header.keys[column], header.stems[column]) = Default::default();
        }
        header
    }

    /// Returns the columns that the options name for `field`.
    pub fn chosen(&self, field: Field) -> Vec<usize> {
        let choices = self.choices.iter().filter(|choice| choice.field == field);
        choices.flat_map(|choice| self.named(&choice.header)).collect()
    }

    /// Returns whether `--ignore-column` names the column. It then has no key.
    pub fn is_ignored(&self, column: usize) -> bool {
        self.ignored.contains(&column)
    }

    pub fn names(&self) -> &[String] {
        &self.names
    }

    /// Returns the columns that have this role, unless they are ignored.
    pub fn with_role(&self, role: Role, kind: FileKind) -> Vec<usize> {
        self.columns(|column| !self.is_ignored(column) && Role::of(&self.names[column], kind) == Some(role))
    }

    pub fn width(&self) -> usize {
        self.names.len()
    }

    pub fn name(&self, column: usize) -> &str {
        &self.names[column]
    }

    pub fn key(&self, column: usize) -> &str {
        &self.keys[column]
    }

    /// Returns the first column that has one of the `keys`.
    pub fn position(&self, keys: &str) -> Option<usize> {
        (0..self.width()).find(|column| self.is_named(*column, keys))
    }

    /// Returns whether `column` has one of the `keys`.
    pub fn is_named(&self, column: usize, keys: &str) -> bool {
        keys.split_ascii_whitespace().any(|key| key == self.keys[column] || key == self.stems[column])
    }

    /// Returns whether a column has one of the `keys`.
    pub fn has(&self, keys: &str) -> bool {
        self.position(keys).is_some()
    }

    /// Returns whether a column is spelled exactly like `name`.
    pub fn has_spelling(&self, name: &str) -> bool {
        self.names.iter().any(|spelled| spelled == name)
    }

    /// Returns the columns that have a key from one of the `lists`, apart from those that `--column` names.
    pub fn unclaimed(&self, lists: &[&str]) -> Vec<usize> {
        let taken: Vec<usize> = self.choices.iter().flat_map(|choice| self.named(&choice.header)).collect();
        self.columns(|column| {
            lists.iter().any(|keys| self.is_named(column, keys)) && !taken.contains(&column)
        })
    }

    /// Returns whether `--column` names this column for a field other than the quantity.
    pub fn is_claimed_for_other(&self, column: usize) -> bool {
        let mut others =
            self.choices.iter().filter(|choice| !matches!(choice.field, Field::Quantity | Field::Location));
        others.any(|choice| self.named(&choice.header).contains(&column))
    }

    /// Returns whether `--column` was given for `field`.
    pub fn is_chosen(&self, field: Field) -> bool {
        self.choice(field).is_some()
    }

    /// Checks that `--column` names only the `fields` that the command reads, and each only once.
    pub fn check_choices(&self, fields: &[Field]) -> Result<(), Message> {
        for (index, choice) in self.choices.iter().enumerate() {
            let name = choice.field.name();
            if matches!(choice.field, Field::Location | Field::Ignored) {
                continue;
            }
            if !fields.contains(&choice.field) {
                let detail = format!("--column names the field {name}, which this command does not read");
                return Err(codes::invalid_option(detail));
            }
            if self.choices[..index].iter().any(|earlier| earlier.field == choice.field) {
                return Err(codes::invalid_option(format!("--column names the field {name} twice")));
            }
        }
        Ok(())
    }

    /// Returns whether at least one column could hold the field.
    pub fn offers(&self, names: &Names) -> bool {
        !self.candidates(names).is_empty()
    }

    /// Returns the column of a field, if it has one. Fails if several compete, or if `--column` names one that is absent.
    pub fn find(&self, names: &Names) -> Result<Option<usize>, Message> {
        self.pick(names.field, self.candidates(names))
    }

    /// Returns the column that `--column` names for a field, or else the only one of the `candidates`. Fails like `find`.
    pub fn pick(&self, wanted: Field, candidates: Vec<usize>) -> Result<Option<usize>, Message> {
        let field = wanted.name();
        let mut candidates = self.choice(wanted).map_or(candidates, |header| self.named(header));
        candidates.sort_unstable();
        match candidates[..] {
            [] => match self.choice(wanted) {
                Some(header) if !header.is_empty() => {
                    Err(codes::unknown_column(quoted(header), field, self.likely_first(wanted)))
                }
                _ => Ok(None),
            },
            [column] => Ok(Some(column)),
            [first, second, ..] if self.names[first] == self.names[second] => {
                Err(codes::competing_twins(quoted(&self.names[first]), first + 1, second + 1))
            }
            ref several => Err(codes::competing_columns(
                field,
                self.listed(several.iter().copied()),
                format!("--column {field}=HEADER"),
            )),
        }
    }

    /// Returns the column of a required field. `usual` is the name that an error gives it.
    pub fn require(&self, names: &Names, usual: &str) -> Result<usize, Message> {
        self.find(names)?.ok_or_else(|| self.missing(names.field, usual))
    }

    /// Returns the message for a required field that has no column.
    pub fn missing(&self, field: Field, usual: &str) -> Message {
        if let Some(separator) = self.unused_separator() {
            let argument = if separator == '\t' { "tab".to_owned() } else { separator.to_string() };
            return codes::single_column(quoted(&self.names[0]), format!("{separator:?}"), quoted(&argument));
        }
        let (name, columns) = (field.name(), self.likely_first(field));
        match field {
            Field::Store => codes::missing_store(usual, columns, "--column store=HEADER (or --store STORE)"),
            _ => codes::missing_column(name, usual, columns, format!("--column {name}=HEADER")),
        }
    }

    /// Returns the character that seems to separate the fields of a header that was read as one column.
    fn unused_separator(&self) -> Option<char> {
        let [name] = &self.names[..] else { return None };
        let count = |c: char| name.matches(c).count();
        let is_in_names = |c: char| " _-./()#".contains(c);
        let marks = name.chars().filter(|c| u8::try_from(*c).is_ok_and(is_separator));
        marks.filter(|c| !is_in_names(*c) || count(*c) > 1).max_by_key(|c| (!is_in_names(*c), count(*c)))
    }

    /// Lists all columns, starting with those whose names fit `field`, so that the end of a long list hides none of them.
    fn likely_first(&self, field: Field) -> Listed {
        let mut columns: Vec<usize> = (0..self.width()).collect();
        columns.sort_by_cached_key(|column| likelihood(field, &self.names[*column]));
        self.listed(columns.into_iter())
    }

    /// Lists the names of `columns` for a message.
    pub fn listed(&self, columns: impl Iterator<Item = usize>) -> Listed {
        listed(columns.map(|column| &self.names[column]))
    }

    fn choice(&self, field: Field) -> Option<&str> {
        self.choices.iter().find(|choice| choice.field == field).map(|choice| choice.header.as_str())
    }

    /// Returns the columns of the best tier that matches, or those that `--column` names.
    pub fn candidates(&self, names: &Names) -> Vec<usize> {
        if let Some(header) = self.choice(names.field) {
            return self.named(header);
        }
        let mut found = self.best(names.tiers);
        if found.is_empty() && names.field == Field::Quantity {
            let bare = |name: &String| split_measure(name).map_or("", |(bare, _)| bare).to_owned();
            found = Self::new(&Vec::from_iter(self.names.iter().map(bare)), &[]).best(names.tiers);
        }
        let exact: Vec<usize> =
            found.iter().copied().filter(|column| is_listed(names.exact, &self.names[*column])).collect();
        if exact.is_empty() { found } else { exact }
    }

    /// Returns the unclaimed columns of the first of the `tiers` that has any.
    pub fn best(&self, tiers: &[&[&str]]) -> Vec<usize> {
        tiers.iter().map(|tier| self.unclaimed(tier)).find(|found| !found.is_empty()).unwrap_or_default()
    }

    /// Returns the columns that are spelled like `header` or, if there are none, those that have its key.
    pub fn named(&self, header: &str) -> Vec<usize> {
        let exact = self.columns(|column| !header.is_empty() && self.names[column] == header);
        let wanted = key(header);
        if exact.is_empty() && !wanted.is_empty() {
            self.columns(|column| self.keys[column] == wanted)
        } else {
            exact
        }
    }

    fn columns(&self, accepts: impl Fn(usize) -> bool) -> Vec<usize> {
        (0..self.width()).filter(|column| accepts(*column)).collect()
    }
}

/// Collects what a header leaves open, so that one refusal names every choice.
#[derive(Default)]
pub struct Choices(pub Vec<Message>);

impl Choices {
    /// Returns the value, or notes why there is none.
    pub fn take<T>(&mut self, result: Result<T, Message>) -> Option<T> {
        result.map_err(|choice| self.add(choice)).ok()
    }

    pub fn add(&mut self, choice: Message) {
        if !self.0.contains(&choice) {
            self.0.push(choice);
        }
    }

    /// Returns the columns, which may be absent only if a choice is open.
    pub fn finish<T>(self, columns: Option<T>) -> Result<T, Vec<Message>> {
        columns.filter(|_| self.0.is_empty()).ok_or(self.0)
    }
}

/// Returns whether `word` is in a list that is separated by spaces.
pub fn is_listed(list: &str, word: &str) -> bool {
    list.split_ascii_whitespace().any(|listed| listed == word)
}

/// Reduces a name to the key by which it is compared: its letters and digits, in lower case and without accents.
pub fn key(name: &str) -> String {
    key_chars(name).collect()
}

/// Splits a name such as `Stock (kg)` into its start and its measure.
pub fn split_measure(name: &str) -> Option<(&str, &str)> {
    let parts = name.strip_suffix(')')?.rsplit_once('(');
    parts.filter(|(_, unit)| Unit::new(unit, 0).is_ok_and(|unit| unit.is_measure()))
}

/// Returns the key of a name without the particles between its words.
fn stem(name: &str) -> String {
    // `words` drops digits, by which `Qty 2` differs from `Qty`.
    if name.contains(char::is_numeric) {
        return key(name);
    }
    let words = words(name);
    let is_kept = |at: &usize| *at == 0 || at + 1 == words.len() || !is_listed(PARTICLES, &words[*at]);
    (0..words.len()).filter(is_kept).map(|at| words[at].as_str()).collect()
}

/// Yields the characters of a name's key.
pub fn key_chars(name: &str) -> impl Iterator<Item = char> {
    name.chars().map(half_width).filter(|c| c.is_alphanumeric()).flat_map(char::to_lowercase).map(unaccented)
}

fn unaccented(c: char) -> char {
    match c {
        'à'..='å' | 'ª' => 'a',
        'ç' => 'c',
        'è'..='ë' => 'e',
        'ì'..='ï' => 'i',
        'ñ' => 'n',
        'ò'..='ö' | 'º' => 'o',
        'ù'..='ü' => 'u',
        _ => c,
    }
}

/// Maps the full-width form of an ASCII character, which East Asian keyboards type, to that character.
pub fn half_width(c: char) -> char {
    match c {
        '\u{ff01}'..='\u{ff5e}' => char::from_u32(u32::from(c) - 0xfee0).unwrap_or(c),
        _ => c,
    }
}
