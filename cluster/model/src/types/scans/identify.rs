//! Tries the readings of a scan against a catalog. What the catalog has literally wins over every other reading.

use serde::{Deserialize, Serialize};

use super::{Contents, Reading, gs1, retail};
use crate::types::values::barcode::{key_of, without_symbology};
use crate::{CatalogRefusal, Code, ItemId, ItemRef, Quantity, ScaleLabel, Unit};

/// The look-ups that [`identify`] needs of a catalog.
#[allow(clippy::missing_errors_doc, reason = "the errors are the implementer's")]
pub trait CodeIndex {
    /// The failure of a look-up.
    type Error;

    /// Whether an item has a row or a catalog entry.
    fn is_item(&self, item: &ItemId) -> Result<bool, Self::Error>;

    /// The item that has a code with this [`crate::Code::key`], and the units that the code stands for.
    fn item_with_key(&self, key: &str) -> Result<Option<(ItemId, Quantity)>, Self::Error>;

    /// An item's unit.
    fn unit(&self, item: &ItemId) -> Result<Option<Unit>, Self::Error>;
}

/// What one scan stands for, in whole units of its item.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum PerScan {
    /// A number of units.
    Units(u64),
    /// The weight, volume or length on the label of a measured item.
    Weight(u64),
    /// The label of a measured item has a price, a count, or a measure that does not convert to the item's unit.
    Unweighed,
}

/// What the quantity beside a code counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "SCREAMING_SNAKE_CASE")]
#[non_exhaustive]
pub enum QtyCounts {
    /// Packs with this code. Each has the weight on its label, or the code's quantity in the catalog.
    Labels,
    /// Whole units of the item, such as grams. The code only names the item.
    Units,
}

/// How the quantity beside a code is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum QtyRule {
    /// As its sender has stated.
    Stated(QtyCounts),
    /// As in [`Identified::units`].
    Till,
    /// Like `Till`, but one label without a weight is never taken for one gram.
    Delivery,
    /// Like `Delivery`. Part of a pack can be wasted, so a number between 1 and the label's weight is ambiguous too.
    Waste,
}

/// The meaning of an id or a scan.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Identified {
    /// The item, which may be a kit or an alias.
    pub item: ItemId,
    /// What one scan stands for.
    pub per_scan: PerScan,
    /// Whether the code names a weighed item, and neither it nor the catalog has a weight for it.
    pub(crate) lacks_weight: bool,
}

impl From<ItemId> for Identified {
    fn from(item: ItemId) -> Self {
        Self { item, per_scan: PerScan::Units(1), lacks_weight: false }
    }
}

impl Identified {
    /// Converts the quantity that a till sent with a scan to stock units. For a weighed item, some tills send the number of labels and
    /// others the weight. With a label for 350 g, 2 means 700 g, but 350 or more is taken as the weight itself.
    /// It is refused if neither the label nor the till states a weight.
    pub fn units(&self, stated: u64) -> Result<u64, CatalogRefusal> {
        match self.per_scan {
            PerScan::Weight(weight) if stated >= weight => Ok(stated),
            PerScan::Units(each) | PerScan::Weight(each) => Ok(stated.saturating_mul(each)),
            PerScan::Unweighed if stated == 1 => Err(CatalogRefusal::WeightRequired(self.item.clone())),
            PerScan::Unweighed => Ok(stated),
        }
    }

    /// The units that `stated` means under `rule`. It is refused if a weight is missing or ambiguous: with a label for 350 g, a waste of 2
    /// could be two packs or two grams.
    pub fn units_by(&self, stated: u64, rule: QtyRule) -> Result<u64, CatalogRefusal> {
        let weight_required = || Err(CatalogRefusal::WeightRequired(self.item.clone()));
        match (rule, self.per_scan) {
            _ if stated == 0 => Ok(0),
            (QtyRule::Stated(QtyCounts::Units), _) => Ok(stated),
            (QtyRule::Stated(QtyCounts::Labels), _) if self.lacks_weight => weight_required(),
            (QtyRule::Stated(QtyCounts::Labels), _) => Ok(stated.saturating_mul(self.units(1)?)),
            (QtyRule::Delivery | QtyRule::Waste, _) if self.lacks_weight && stated == 1 => weight_required(),
            (QtyRule::Waste, PerScan::Weight(weight)) if (2..weight).contains(&stated) => weight_required(),
            (QtyRule::Till | QtyRule::Delivery | QtyRule::Waste, _) => self.units(stated),
        }
    }

    /// The units that one scan stands for, if the label tells.
    #[must_use]
    pub fn code_qty(&self) -> Option<Quantity> {
        Quantity::new(self.units(1).ok()?).ok()
    }
}

/// Resolves a store's item id or barcode to an item and the units per scan, or `None` if nothing matches. An unknown id is tried as a code
/// and vice versa, because many tills have one field for both.
pub fn identify<I: CodeIndex>(
    index: &I,
    labels: &[ScaleLabel],
    named: &ItemRef,
) -> Result<Option<Identified>, I::Error> {
    let text = match named {
        ItemRef::Id(item) if index.is_item(item)? => return Ok(Some(item.clone().into())),
        ItemRef::Id(item) => item.as_str(),
        ItemRef::Code(code) => code.as_str(),
    };
    for Reading { names, contents } in readings(text, labels) {
        for name in names {
            // Each name is tried as a barcode first, and then as an item's id.
            let (item, qty) = match (index.item_with_key(&key_of(&name))?, ItemId::verbatim(&name)) {
                (Some(found), _) => found,
                (None, Ok(item)) if index.is_item(&item)? => (item, Quantity::ONE),
                (None, _) => continue,
            };
            let unit = index.unit(&item)?;
            let is_weighed = unit.as_ref().is_some_and(Unit::is_fine_grained);
            let per_scan = per_scan(&contents, qty.get(), unit);
            let lacks_weight = is_weighed && matches!(per_scan, PerScan::Units(1) | PerScan::Unweighed);
            return Ok(Some(Identified { item, per_scan, lacks_weight }));
        }
    }
    Ok(None)
}

impl Code {
    /// If this is a GS1 or scale label, the code that all labels of its item share: the GTIN, or the label with a value of zero.
    #[must_use]
    pub fn without_contents(&self, labels: &[ScaleLabel]) -> Option<Self> {
        let data = without_symbology(self.as_str());
        let names = gs1::read(data).or_else(|| labels.iter().find_map(|rule| rule.read(data)))?.names;
        let gtin_14 = names.first()?;
        Self::new(gtin_14.strip_prefix('0').unwrap_or(gtin_14)).ok()
    }
}

/// The ways to read a scan, in order of priority: as a GS1 label or literally, as other spellings of a GTIN, and as a scale label.
fn readings<'a>(text: &'a str, labels: &'a [ScaleLabel]) -> impl Iterator<Item = Reading> + 'a {
    let data = without_symbology(text);
    let plain = |names| Reading { names, contents: Contents::default() };
    let literal = plain(vec![text.to_owned(), data.to_owned()]);
    // The key of a GS1 label is its GTIN, so the literal reading would find the item and lose the weight.
    let first = match gs1::read(data) {
        Some(gs1) if gs1.contents.packs.is_none() => [Some(gs1), Some(literal)],
        gs1 => [Some(literal), gs1],
    };
    let respelled = [data].into_iter().chain(retail::before_add_on(data)).map(retail::spellings).map(plain);
    first.into_iter().flatten().chain(respelled).chain(labels.iter().filter_map(move |rule| rule.read(data)))
}

/// What one scan stands for, given the label's `contents`, the catalog's quantity for the code (`per_code`) and the item's `unit`.
fn per_scan(contents: &Contents, per_code: u64, unit: Option<Unit>) -> PerScan {
    let Contents { measure, pieces, packs, has_price } = contents;
    let packed = per_code.saturating_mul(packs.unwrap_or(1));
    match (unit.filter(Unit::is_measure), measure) {
        (None, _) => PerScan::Units(pieces.unwrap_or(packed)),
        (Some(unit), Some((qty, stated))) => {
            unit.convert(*qty, stated).filter(|&qty| qty > 0).map_or(PerScan::Unweighed, PerScan::Weight)
        }
        // Only the code of a pack with a fixed weight has a quantity.
        (Some(_), None) if per_code == 1 && (*has_price || pieces.or(*packs).is_some()) => PerScan::Unweighed,
        (Some(_), None) => PerScan::Units(packed),
    }
}
