//! The first step of an import: reads the whole file, with what the cluster knows about its items and its exports.

use std::collections::BTreeMap;
use std::path::Path;

use holdfast_files::FileError;
use holdfast_files::columns::{Intent, KnownItems, StockReader};
use holdfast_files::message::{WarningList, codes};
use holdfast_sdk::Client;
use holdfast_sdk::api::time::rfc3339;
use holdfast_sdk::model::{Code, ItemId, StoreId, UtcMillis};
use serde_json::Value;

use super::catalog::{self, CatalogTable, Conversion};
use super::modes::as_of;
use super::rejections::Rejections;
use super::table::StockTable;
use super::{ImportOptions, Mode, lots, originals, variants};
use crate::clock;
use crate::cluster::known_stores::StoreCheck;
use crate::cluster::{known_items, known_stores, members, time_zone};
use crate::files::rejects::Rejects;
use crate::output::Output;
use crate::output::failure::Failure;
use crate::output::row_name::RowId;

/// A file that has been read.
pub struct ImportFile {
    pub table: StockTable,
    pub entries: CatalogTable,
    pub conversions: Vec<Conversion>,
    /// With `--no-catalog`, the items whose lines have the barcode of another.
    pub foreign_codes: Vec<(ItemId, Code)>,
    pub known: KnownItems,
    pub rejections: Rejections,
    pub warnings: WarningList,
    /// In `--mode set`, the time of the quantities that have no baseline.
    pub as_of: Option<UtcMillis>,
    /// Whether it is an export of this cluster, of which only the edited cells apply.
    pub edits_only: bool,
    /// The time of that export, if it has rows.
    pub exported_at: Option<UtcMillis>,
    pub has_quantities: bool,
    pub is_catalog_only: bool,
    /// In `--mode set`, the unsellable units in the lines that `--only` has left out.
    pub left_out: BTreeMap<RowId, u64>,
    /// The rows that have a dash for their quantity, each with its line.
    pub dashes: Vec<(u64, RowId)>,
    pub detected: Value,
    pub store_hint: String,
    pub doubtful_stores: Vec<StoreId>,
}

impl ImportFile {
    pub async fn read(
        options: &ImportOptions,
        client: &Client,
        out: &Output,
        reject_path: &Path,
    ) -> Result<Self, Failure> {
        let as_of = match options.mode {
            Mode::Set => Some(as_of::resolve(client, options.as_of, &options.file, options.saved_at).await?),
            Mode::Create => None,
        };
        let assumed_time = as_of.filter(|_| options.as_of.is_none());
        let mut args = options.stock.clone();
        args.import.intent = Intent { sums_duplicates: options.sum_duplicates, assumed_time };
        let bar = out.byte_progress(0, "read");
        let mut reader = StockReader::open(&options.file, &args, &bar)?;
        let has_quantities = reader.has_quantities();
        let applies_edits = if has_quantities { assumed_time.is_some() } else { !options.correction };
        *reader.known_items() = if reader.baselines().are_present() {
            let known = originals::provide(client, &mut reader).await?;
            let epoch = members::epoch(client).await?;
            reader.baselines().compare_with(&epoch, applies_edits);
            known
        } else {
            known_items::fetch(client, None).await?
        };
        time_zone::fill(client, &mut reader.known_items().time_zone).await?;
        known_items::add_spellings(client, reader.known_items()).await?;
        let file = if options.dry_run { None } else { Some(Rejects::create(reject_path, args.raw)?) };
        let mut rejections = Rejections::new(file, options.max_listed);
        let mut entries = CatalogTable::default();
        variants::choose(client, &mut reader).await?;
        let foreign_codes = reader.unread_foreign_codes();
        let adopt_at = args.import.adopt_units.then(|| as_of.unwrap_or_else(clock::now));
        let (conversions, mut found) =
            catalog::introduce_units(client, &mut reader, &mut entries, adopt_at).await?;
        let mut stores = StoreCheck::fetch(client, known_stores::are_required(client).await?).await?;
        let reject = |line, reason: &_, record: &_| rejections.add(line, reason, record);
        let mut table =
            StockTable::read(&mut reader, options.sum_duplicates, &mut stores, &mut entries, reject)?;
        rejections.flush()?;
        let left_out = if as_of.is_some() { reader.unsellable_left_out()? } else { BTreeMap::new() };
        table.add_empty(left_out.keys());
        bar.finish_and_clear();
        for line in reader.describe().lines() {
            out.note(line);
        }
        if reader.is_catalog_only() {
            out.note("only the catalog is imported from this file, and no stock");
        } else if !has_quantities {
            out.note("the file has settings and no quantity, so the stock stays as it is");
        }

        let baselines = reader.baseline_summary();
        let edits_only = applies_edits && baselines.is_own;
        if edits_only {
            out.note("the file is an export of this cluster, so only its edited cells apply");
        }
        let uses_time = table.rows.iter().any(|row| row.has_quantity && row.exported().is_none());
        if let Some(time) = assumed_time.filter(|_| uses_time) {
            found.splice(..0, options.saved_at.is_none().then(|| codes::modification_time(rfc3339(time))));
            found.extend(baselines.is_foreign.then(codes::other_cluster));
            if reader.lacks_baseline() {
                let cause = codes::export_without_baseline("--as-of TIME");
                return Err(FileError::of(&options.file, vec![cause]).into());
            }
        }
        found.extend_from_slice(reader.warnings());
        if edits_only && !baselines.has_edits && !options.zero_absent && rejections.count() == 0 {
            let mut warning = codes::nothing_edited();
            if has_quantities {
                // At the file's own time, every later sale and count would still stand.
                warning.text += " --as-of now";
            }
            found.push(warning);
        }
        found.extend(
            (baselines.is_own && has_quantities && options.as_of.is_some()).then(codes::baseline_overridden),
        );
        let mut warnings = WarningList::default();
        for warning in found {
            out.warn(&mut warnings, warning);
        }

        let known = std::mem::take(reader.known_items());
        // An item for which the file has an entry may stop being a kit, so that is decided with the catalog.
        table.skip_kits(|item| !known.components(item).is_empty() && !entries.contains(item));
        let dates = (options.file.as_path(), reader.expiry_column().unwrap_or_default());
        if let Some(warning) = lots::prepare(client, &mut table.rows, (&known, &entries), dates).await? {
            out.warn(&mut warnings, warning);
        }
        Ok(Self {
            table,
            entries,
            conversions,
            foreign_codes,
            known,
            rejections,
            warnings,
            as_of,
            edits_only,
            exported_at: baselines.latest.filter(|_| has_quantities).map(|point| point.at),
            has_quantities,
            is_catalog_only: reader.is_catalog_only(),
            left_out,
            dashes: std::mem::take(&mut reader.dashes),
            detected: reader.detected(),
            store_hint: reader.store_hint(),
            doubtful_stores: reader.doubtful_stores(),
        })
    }

    /// In `--mode set`, when the file was a complete list of its stores' stock.
    pub fn complete_at(&self) -> Option<UtcMillis> {
        self.exported_at.or(self.as_of).filter(|_| self.has_quantities || self.is_catalog_only)
    }
}
