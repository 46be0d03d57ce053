//! Gives items the unit in which a file states their stock, so that 12.5 kg can be imported.

use std::collections::HashSet;

use futures_util::TryStreamExt;
use holdfast_files::columns::{CatalogLine, StockReader};
use holdfast_files::message::{Message, codes};
use holdfast_sdk::Client;
use holdfast_sdk::model::{ItemId, UtcMillis};

use super::{CatalogTable, Conversion, obstacle};
use crate::output::failure::Failure;
use crate::output::quantity;

/// The most items that get a warning each for keeping their whole numbers.
const MAX_NAMED_ITEMS: usize = 20;

/// Adds the units of new items to `entries`, and tells `reader` of them. An item that has a row in any store gets its unit only with
/// `adopt_at`, the time as of which its stock is converted. Returns those conversions, and the warnings.
pub async fn introduce_units(
    client: &Client,
    reader: &mut StockReader,
    entries: &mut CatalogTable,
    adopt_at: Option<UtcMillis>,
) -> Result<(Vec<Conversion>, Vec<Message>), Failure> {
    let mut needed = Vec::from_iter(reader.needed_units()?);
    let known = reader.known_items();
    needed.retain(|(item, _)| {
        known.unit_of(item).is_none() && known.target(item) == item && !known.is_untracked(item)
    });
    let (mut conversions, mut warnings) = (Vec::new(), Vec::new());
    if needed.is_empty() {
        return Ok((conversions, warnings));
    }
    match (obstacle(client).await?, adopt_at) {
        (Some(reason), Some(_)) => {
            return Err(Failure::Check(format!("--adopt-units cannot be applied: {reason}")));
        }
        (Some(_), None) => return Ok((conversions, warnings)),
        (None, _) => {}
    }
    needed.sort_by_key(|(_, (line, _))| *line);
    let in_packs: HashSet<ItemId> = known.with_stated_quantities().into_iter().cloned().collect();
    let mut introduced = Vec::new();
    for (item, (line, unit)) in needed {
        if client.rows_of_item(&item).try_next().await?.is_none() {
            known.set_unit(item.clone(), unit.clone());
            entries.add(line, CatalogLine { unit: Some(unit.clone()), ..CatalogLine::new(item.clone()) });
            introduced.push((item, unit));
        } else if let Some(at) = adopt_at {
            let conversion = Conversion { item: item.clone(), unit: unit.clone(), at };
            let obstacle = if in_packs.contains(&item) {
                Some("a kit or a case states a quantity of it")
            } else {
                conversion.obstacle(client).await?
            };
            if let Some(reason) = obstacle {
                warnings.push(codes::unit_not_adopted(item, reason));
            } else {
                known.set_unit(item, unit);
                conversions.push(conversion);
            }
        }
    }
    warnings.truncate(MAX_NAMED_ITEMS);
    warnings.extend(introduced.first().map(|(item, unit)| {
        let items = quantity(introduced.len(), "new item gets", "new items get");
        codes::units_adopted(introduced.len(), items, unit.name(), item, 10_u64.pow(unit.decimals().into()))
    }));
    Ok((conversions, warnings))
}
