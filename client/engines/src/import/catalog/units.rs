//! Gives new items the unit in which a file states their stock, so that 12.5 kg can be imported.

use futures_util::TryStreamExt;
use holdfast_files::columns::{CatalogLine, StockReader};
use holdfast_sdk::Client;
use holdfast_sdk::model::VERSION_8;

use super::{CatalogTable, obstacle};
use crate::cluster::model_version;
use crate::output::failure::Failure;
use crate::output::quantity;

/// Adds the units to `entries` and tells `reader` of them. Returns a warning if there are any. An item that has a row in any store
/// gets none, because that would change what its balance means.
pub async fn introduce_units(
    client: &Client,
    reader: &mut StockReader,
    entries: &mut CatalogTable,
) -> Result<Option<String>, Failure> {
    let mut needed = Vec::from_iter(reader.needed_units()?);
    let known = reader.known_items();
    needed.retain(|(item, _)| {
        known.unit_of(item).is_none() && known.target(item) == item && !known.is_untracked(item)
    });
    if needed.is_empty()
        || !model_version::is_reached(client, VERSION_8).await?
        || obstacle(client).await?.is_some()
    {
        return Ok(None);
    }
    needed.sort_by_key(|(_, (line, _))| *line);
    let mut introduced = Vec::new();
    for (item, (line, unit)) in needed {
        if client.rows_of_item(&item).try_next().await?.is_none() {
            known.set_unit(item.clone(), unit.clone());
            entries.add(line, CatalogLine { unit: Some(unit.clone()), ..CatalogLine::new(item.clone()) });
            introduced.push((item, unit));
        }
    }
    Ok(introduced.first().map(|(item, unit)| {
        format!(
            "{} the file's unit; 1 {} of {item} is {} in the API and in this report",
            quantity(introduced.len(), "new item gets", "new items get"),
            unit.name(),
            10_u64.pow(unit.decimals().into())
        )
    }))
}
