//! Reads a list of stores, with their names, states and pauses, for `store import`.

use std::path::Path;
use std::sync::Arc;

use holdfast_api::StoreEntry;
use holdfast_model::{ItemName, StoreId, TradingState, UtcMillis};

use super::baseline::{NOT_EDITED, keep_edited_store};
use super::catalog::{exact_name, tidy_name};
use super::header::{Field, Header, Names, is_listed, key};
use super::lists::{List, ListArgs, Parsed, filled, read_all};
use super::source::{Mapping, Source};
use super::stock::layout::Layout;
use super::stock::plan::StoreSource;
use super::words::{SHOP, SHOP_ES_PT, SITE, SITE_ES_PT, STORE_NAME, STORE_NAME_ES_PT};
use crate::FileError;
use crate::message::{Message, codes, quoted};

const STORE: Names = Names {
    field: Field::Store,
    exact: "storeId",
    tiers: &[&["storeid"], &[SHOP], &[SITE], &[SHOP_ES_PT], &[SITE_ES_PT], &["id code codigo clave"]],
};
const NAME: Names = Names {
    field: Field::Name,
    exact: "name",
    tiers: &[&[STORE_NAME], &["name"], &[STORE_NAME_ES_PT], &["nombre nome"]],
};
/// `State` and `Estado` rank last, because they are often part of an address.
const STATE: Names = Names {
    field: Field::State,
    exact: "tradingState",
    tiers: &[&["tradingstate"], &["status estatus situacion situacao"], &["state estado"]],
};
const PAUSED_FROM: Names = Names {
    field: Field::PausedFrom,
    exact: "",
    tiers: &[&["pausedfrom pausadadesde enpausadesde pausadaapartirde pausadesde iniciopausa"]],
};
const PAUSED_UNTIL: Names = Names {
    field: Field::PausedUntil,
    exact: "",
    tiers: &[&["pauseduntil pausadahasta enpausahasta pausahasta pausadaate finpausa fimpausa"]],
};

const STATES: [(TradingState, &str); 3] = [
    (TradingState::Open, "open active abierta abierto activa activo aberta aberto ativa ativo"),
    (TradingState::Paused, "paused pausada pausado enpausa empausa"),
    (TradingState::Closed, "closed cerrada cerrado fechada fechado encerrada"),
];

/// What a record states about a store. `None` leaves a value as it is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoreLine {
    /// The store.
    pub store: StoreId,
    /// The name that people know it by.
    pub name: Option<ItemName>,
    /// Whether it trades.
    pub state: Option<TradingState>,
    /// The start of a pause.
    pub paused_from: Option<UtcMillis>,
    /// The end of that pause.
    pub paused_until: Option<UtcMillis>,
}

struct Columns {
    store: usize,
    name: Option<usize>,
    state: Option<usize>,
    paused_from: Option<usize>,
    paused_until: Option<usize>,
}

/// Reads a list of stores for the cluster with this `epoch` and `directory`. Of that cluster's own export, it keeps the edited cells.
///
/// # Errors
/// Fails if the file cannot be read to its end, has no column for the store, or has several that compete for a field.
pub fn read_stores(
    path: &Path,
    args: &ListArgs,
    epoch: &str,
    directory: &[StoreEntry],
) -> Result<List<StoreLine>, FileError> {
    let mut source = args.open(path, None, |header: &Header| header.offers(&STORE))?;
    source.baselines.compare_with(epoch, true);
    for store in directory {
        Arc::make_mut(&mut source.baselines.originals).add_store(store);
    }
    let find = |source: &mut Source| match_columns(source).map_err(|choice| vec![choice]);
    read_all(&mut source, None, find, |source, columns, _| {
        let mut line = parse(source, columns, args)?;
        Ok(if keep_edited_store(source, &mut line)? {
            Parsed::Skipped(NOT_EDITED)
        } else {
            Parsed::Data(line)
        })
    })
}

fn match_columns(source: &mut Source) -> Result<Columns, Message> {
    let (header, fields) =
        (&source.header, [Field::Store, Field::Name, Field::State, Field::PausedFrom, Field::PausedUntil]);
    header.check_choices(&fields)?;
    let found = Columns {
        store: header.find(&STORE)?.ok_or_else(|| {
            codes::missing_column(
                "store",
                "storeId",
                header.listed(0..header.width()),
                "--column store=HEADER",
            )
        })?,
        name: header.find(&NAME)?,
        state: header.find(&STATE)?,
        paused_from: header.find(&PAUSED_FROM)?,
        paused_until: header.find(&PAUSED_UNTIL)?,
    };
    let used = fields.into_iter().zip([
        Some(found.store),
        found.name,
        found.state,
        found.paused_from,
        found.paused_until,
    ]);
    let columns = used.filter_map(|(field, column)| Some((field, column?, None))).collect();
    source.mapping = Mapping { layout: Layout::Plain.name(), columns };
    Ok(found)
}

fn parse(source: &mut Source, columns: &Columns, args: &ListArgs) -> Result<StoreLine, Message> {
    source.check_names_something(columns.store)?;
    let store = source.store(&StoreSource::Column(columns.store))?;
    let read_name = if source.header.has_spelling("tradingState") { exact_name } else { tidy_name };
    let name = columns.name.map(|column| read_name(source, column)).transpose()?;
    let name = name.filter(|name| !name.is_empty()).map(ItemName::new).transpose();
    let time = |column: Option<usize>| {
        filled(source, column).map(|column| args.time(source, column, ("00:00", None))).transpose()
    };
    Ok(StoreLine {
        store,
        name: name.map_err(|error| codes::invalid_value(error.to_string()))?,
        state: filled(source, columns.state).map(|column| state(source, column)).transpose()?,
        paused_from: time(columns.paused_from)?,
        paused_until: time(columns.paused_until)?,
    })
}

fn state(source: &Source, column: usize) -> Result<TradingState, Message> {
    let text = source.text(column);
    STATES
        .iter()
        .find(|(_, words)| is_listed(words, &key(text)))
        .map(|(state, _)| *state)
        .ok_or_else(|| codes::not_a_state(source.header.name(column), quoted(text)))
}
