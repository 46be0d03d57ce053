//! `holdfast catalog`: manages the entries of items.

mod details;
mod launch;
mod merge;
pub mod recall;

use std::slice;

use clap::{Args, Subcommand};
use comfy_table::Table;
use futures_util::StreamExt;
use holdfast_engines::cluster::known_items;
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::tables::{numbers, one_row, or_blank, sparse_table};
use holdfast_files::columns::KnownItems;
use holdfast_files::money;
use holdfast_sdk::api::time::Timestamp;
use holdfast_sdk::api::{
    AttributeChanges, CatalogCode, CatalogDeletion, CatalogEntry, CatalogItem, CatalogPage, CatalogPatch,
    Category, Component, ItemCode, LabelLot,
};
use holdfast_sdk::model::{Code, ItemId, ItemName, Metadata, Quantity, ScaleLabel, Unit, to_decimal};
use holdfast_sdk::{CatalogQuery, Client, Error};
use serde::Serialize;
use serde_json::json;

use self::details::{DetailArgs, DetailFilter, change, note_later_cost, print_cost_history};
use self::launch::LaunchCommand;
use self::merge::MergeArgs;
use self::recall::{OrderArgs, StopArgs};
use crate::retail::args::paging;
use crate::retail::stock::sku::quantity;

/// Subcommands of `holdfast catalog`.
#[derive(Debug, Subcommand)]
pub enum CatalogCommand {
    /// Create an item's entry, or change the fields that the command names. The others stay as they are
    ///
    /// Example: holdfast catalog put MUG --name 'Blue mug' --code 4006381333931 --pack MUG-CASE=12
    ///
    /// Example: holdfast catalog put MUG --cost 3.20 --currency EUR
    ///
    /// Example: holdfast catalog put GIFT-SET --component MUG=2 --component TEA=1
    ///
    /// Example: holdfast catalog put CHEESE --code 00123 --unit kg --decimals 3 --category Dairy --cost 12.99 --currency EUR
    Put(Box<PutArgs>),
    /// Show an item's entry
    Get {
        /// Item ID
        item: ItemId,
    },
    /// Find items by barcode or by the words of their names
    ///
    /// A single word that is an item's barcode finds that item. No match is not an error.
    ///
    /// Example: holdfast catalog find blue mu
    Find(FindArgs),
    /// List entries, in the order in which they were first put
    List(ListArgs),
    /// List the categories, with their numbers of items
    Categories,
    /// Stop the sale of an item and its kits in every store, and list its open and shipped orders
    ///
    /// Units that arrive later are not sellable either. Open orders keep their units, but cannot be handed over. Running it again
    /// changes the reason.
    ///
    /// Example: holdfast catalog stop-sale MUG --reason 'Recall 26-114'
    StopSale(StopArgs),
    /// End an item's stop-sale
    ResumeSale {
        /// Item ID
        item: ItemId,
    },
    /// Give an item a start time for carts and orders, and a limit per owner
    #[command(subcommand)]
    Launch(LaunchCommand),
    /// List the open and the shipped orders of an item, as for a recall
    Orders(OrderArgs),
    /// Show or change the rules by which the labels of the stores' scales are read
    ///
    /// Example: holdfast catalog scale-labels --set 21IIIIIWWWWW --set 22IIIIIPPPPP
    ScaleLabels(ScaleLabelArgs),
    /// Rename an item, or merge it into another. This cannot be undone
    ///
    /// Stock, open orders, incoming goods and barcodes move, and the old ID stays an alias. If the command is interrupted, run it again.
    ///
    /// Example: holdfast catalog merge MUG --into MUG-BLUE --dry-run
    ///
    /// Example: holdfast catalog merge MUG --into MUG-BLUE --balances keep
    Merge(MergeArgs),
    /// Delete an item's entry, which frees its barcodes. Its rows, its stop-sale and its launch stay
    Delete {
        /// Item ID
        item: ItemId,
        /// The change corrects a mistake, so it also applies to events that occurred earlier and arrive late
        #[arg(long)]
        correction: bool,
        /// Change nothing unless the entry has this version, which catalog get shows
        #[arg(long, value_name = "VERSION")]
        if_version: Option<u64>,
    },
}

/// Arguments of `holdfast catalog put`.
#[derive(Debug, Args)]
pub struct PutArgs {
    /// Item ID
    item: ItemId,
    /// Name that people know the item by
    #[arg(long)]
    name: Option<ItemName>,
    /// Remove the name
    #[arg(long, conflicts_with = "name")]
    no_name: bool,
    /// Barcode of one unit, which is added to the item's others. May be repeated
    #[arg(long)]
    code: Vec<Code>,
    /// Barcode of several units, such as a case, which is added likewise. May be repeated
    #[arg(long, value_name = "CODE=QTY", value_parser = pack)]
    pack: Vec<ItemCode>,
    /// Remove this barcode. May be repeated
    #[arg(long, value_name = "CODE", conflicts_with_all = ["no_codes", "replace"])]
    remove_code: Vec<Code>,
    /// Remove all barcodes but those of --code and --pack
    #[arg(long)]
    no_codes: bool,
    /// Item that is part of this kit, with its units in one kit. Repeat it for every part, because they replace the earlier ones
    #[arg(long, value_name = "ITEM=QTY", value_parser = component)]
    component: Vec<Component>,
    /// Remove all components, so that the item is no longer a kit
    #[arg(long, conflicts_with = "component")]
    no_components: bool,
    /// With false, the item's events move nothing, as for a bag or a fee
    #[arg(long)]
    tracked: Option<bool>,
    /// Unit in which files, tills and pages state quantities, such as kg
    #[arg(long, requires = "decimals")]
    unit: Option<String>,
    /// Decimals of the unit. With kg and 3, the API counts grams
    #[arg(long, requires = "unit")]
    decimals: Option<u8>,
    /// Remove the unit
    #[arg(long, conflicts_with = "unit")]
    no_unit: bool,
    #[command(flatten)]
    details: DetailArgs,
    /// Remove this attribute. May be repeated
    #[arg(long, value_name = "KEY", conflicts_with_all = ["no_attributes", "replace"])]
    remove_attribute: Vec<String>,
    /// Replace the entry as PUT does: remove the name, barcodes and components that the command leaves out, and with --attribute the
    /// other attributes
    #[arg(long)]
    replace: bool,
    /// Confirm that the stored quantities are meant in the new unit, so that 5000 becomes 5.000 kg
    #[arg(long)]
    keep_quantities: bool,
    /// The change corrects a mistake, so it also applies to events that occurred earlier and arrive late
    #[arg(long)]
    correction: bool,
    /// Change nothing unless the entry has this version, which catalog get shows. With 0, it must not exist
    #[arg(long, value_name = "VERSION")]
    if_version: Option<u64>,
}

/// Arguments of `holdfast catalog scale-labels`.
#[derive(Debug, Args)]
pub struct ScaleLabelArgs {
    /// A label's 12 digits before its check digit: the prefix, I for the item, W for the weight or P for the price, and X to ignore
    /// one. A weight is in grams, unless a unit follows, as in 02IIIIIXWWWW:lb:2. May be repeated. Rules with other prefixes stay
    #[arg(long, value_name = "PATTERN[:UNIT:DECIMALS]", value_parser = scale_label)]
    set: Vec<ScaleLabel>,
    /// Remove all rules but those of --set
    #[arg(long)]
    clear: bool,
}

/// Arguments of `holdfast catalog find`.
#[derive(Debug, Args)]
pub struct FindArgs {
    /// Words, each of which starts a word of the item's name, or one barcode
    #[arg(required_unless_present = "code")]
    words: Vec<String>,
    /// Find only the item with this barcode. Any form of a GTIN finds it
    #[arg(long, conflicts_with_all = ["words", "kits", "category", "supplier", "attribute", "stopped"])]
    code: Option<Code>,
    #[command(flatten)]
    list: ListArgs,
}

/// Arguments of `holdfast catalog list`.
#[derive(Debug, Args)]
pub struct ListArgs {
    /// List only kits
    #[arg(long)]
    kits: bool,
    #[command(flatten)]
    filter: DetailFilter,
    /// Maximum number of items to list
    #[arg(long, default_value_t = 100)]
    limit: usize,
}

/// An entry that was found by a barcode.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct ScannedItem {
    #[serde(flatten)]
    entry: CatalogItem,
    /// Null for the label of a weighed item that states no weight.
    code_qty: Option<Quantity>,
    /// The lot and the expiry date from a GS1 label.
    #[serde(skip_serializing_if = "Option::is_none")]
    label: Option<LabelLot>,
}

/// Parses `CODE=QTY`. The quantity follows the last equals sign.
fn pack(text: &str) -> Result<ItemCode, String> {
    let (code, qty) = text.rsplit_once('=').ok_or("expected CODE=QTY")?;
    let mut pack = ItemCode::new(code.parse::<Code>().map_err(|error| error.to_string())?);
    pack.qty = Some(quantity(qty)?);
    Ok(pack)
}

/// Parses `ITEM=QTY`. The quantity follows the last equals sign.
fn component(text: &str) -> Result<Component, String> {
    let (item, qty) = text.rsplit_once('=').ok_or("expected ITEM=QTY")?;
    Ok(Component::new(item.parse::<ItemId>().map_err(|error| error.to_string())?, quantity(qty)?))
}

fn scale_label(text: &str) -> Result<ScaleLabel, String> {
    let Some((pattern, unit)) = text.split_once(':') else { return Ok(ScaleLabel::new(text)) };
    let unit = unit.split_once(':').and_then(|(name, decimals)| Some((name, decimals.parse().ok()?)));
    let (name, decimals) = unit.ok_or("expected PATTERN or PATTERN:UNIT:DECIMALS")?;
    let mut rule = ScaleLabel::new(pattern);
    rule.unit = Some(Unit::new(name, decimals).map_err(|error| error.to_string())?);
    Ok(rule)
}

impl CatalogCommand {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let entry = match self {
            Self::Put(args) => args.run(client, out).await?,
            Self::Categories => {
                let line = |category: &Category| vec![category.name.to_string(), category.items.to_string()];
                return out.print(&client.categories().await?.categories, |all| {
                    numbers(sparse_table(&["category", "items"], &[], all.iter().map(line).collect()), 1)
                });
            }
            Self::StopSale(args) => return args.run(client, out).await,
            Self::ResumeSale { item } => client.resume_sale(&item).await?,
            Self::Launch(command) => return command.run(client, out).await,
            Self::Orders(args) => return args.run(client, out).await,
            Self::ScaleLabels(args) => return args.run(client, out).await,
            Self::Get { item } => {
                let entry = client.catalog_item(&item).await?;
                out.print(&entry, |entry| table(slice::from_ref(entry)))?;
                print_cost_history(out, &entry)?;
                entry.version.inspect(|version| out.note(&format!("version {version}")));
                return Ok(());
            }
            Self::Merge(args) if args.dry_run => return args.preview(client, out).await,
            Self::Merge(args) => args.run(client, out).await?,
            Self::Find(args) => return args.run(client, out).await,
            Self::List(args) => return args.run(client, out, None).await,
            Self::Delete { item, correction, if_version } => {
                let mut body = CatalogDeletion::new();
                (body.correction, body.if_version) = (correction, if_version);
                client.delete_catalog_item_with(&item, &body).await?;
                return out
                    .print(&json!({"itemId": item}), |_| one_row(&["deleted"], vec![item.to_string()]));
            }
        };
        out.print(&entry, |entry| table(slice::from_ref(entry)))?;
        print_cost_history(out, &entry)
    }
}

impl PutArgs {
    async fn run(self, client: &Client, out: &Output) -> Result<CatalogItem, Failure> {
        let before = match client.catalog_item(&self.item).await {
            Err(Error::Refused(_)) => None,
            entry => Some(entry?),
        };
        let is_described = self.name.is_some()
            || !(self.code.is_empty() && self.pack.is_empty() && self.component.is_empty());
        let may_be_typo = before.is_none()
            && !(is_described || self.replace)
            && client.rows_of_item(&self.item).next().await.is_none();
        if may_be_typo {
            let mut known = KnownItems::default();
            known_items::add_spellings(client, &mut known).await?;
            if let Some(meant) = known.look_alike(&self.item) {
                return Err(Failure::Check(format!(
                    "{} is new, and looks like another way to write {meant}; correct the ID, or add --name if it is another item",
                    self.item
                )));
            }
        }
        let (entry, cost_from) = self.send(client).await?;
        if let Some(from) = cost_from {
            note_later_cost(out, &entry, from.get());
        }
        if may_be_typo {
            out.note(&format!(
                "created a new item: {} had no entry, and no store has a row of it",
                entry.item_id
            ));
        }
        Ok(entry)
    }

    /// Returns the new entry, and the time of its dated cost.
    async fn send(self, client: &Client) -> Result<(CatalogItem, Option<Timestamp>), Failure> {
        let unit = self.unit.zip(self.decimals).map(|(name, decimals)| Unit::new(name, decimals));
        let unit = unit.transpose().map_err(|error| Failure::Usage(error.to_string()))?;
        let mut entry = CatalogEntry::new();
        entry.codes = self.code.into_iter().map(ItemCode::new).chain(self.pack).collect();
        (entry.name, entry.components, entry.correction) = (self.name, self.component, self.correction);
        (entry.tracked, entry.keep_quantities) = (self.tracked, self.keep_quantities);
        entry.unit = (self.no_unit || unit.is_some()).then_some(unit);
        entry.if_version = self.if_version;
        self.details.apply(client, &self.item, &mut entry).await?;
        let cost_from = entry.cost_from;
        if self.replace {
            return Ok((client.put_catalog_item(self.item, entry).await?, cost_from));
        }
        let mut patch = CatalogPatch::new();
        patch.name = change(self.no_name, entry.name);
        patch.codes = self.no_codes.then(Vec::new);
        (patch.add_codes, patch.remove_codes) = (entry.codes, self.remove_code);
        patch.components = Some(entry.components).filter(|parts| self.no_components || !parts.is_empty());
        (patch.tracked, patch.unit, patch.keep_quantities) =
            (entry.tracked, entry.unit, entry.keep_quantities);
        (patch.category, patch.supplier) = (entry.category, entry.supplier);
        let attributes = entry.attributes.unwrap_or_else(|| Some(Metadata::default()));
        patch.attributes =
            Some(attributes.map(|set| AttributeChanges { set, removed: self.remove_attribute }));
        (patch.cost, patch.cost_from) = (entry.cost, cost_from);
        patch.min_shelf_life_days = entry.min_shelf_life_days;
        patch.replace_later_costs = entry.replace_later_costs;
        (patch.correction, patch.if_version) = (entry.correction, entry.if_version);
        Ok((client.patch_catalog_item(self.item, patch).await?, cost_from))
    }
}

impl ScaleLabelArgs {
    async fn run(self, client: &Client, out: &Output) -> CliResult {
        let labels = if self.clear || !self.set.is_empty() {
            let prefix =
                |rule: &ScaleLabel| String::from_iter(rule.pattern.chars().take_while(char::is_ascii_digit));
            let mut kept = if self.clear { Vec::new() } else { client.scale_labels().await?.rules };
            kept.retain(|old| self.set.iter().all(|new| prefix(new) != prefix(old)));
            // The new rules come first, because a refusal names a rule by its position.
            client.set_scale_labels([self.set, kept].concat()).await?
        } else {
            client.scale_labels().await?
        };
        let line = |rule: &ScaleLabel| vec![rule.pattern.clone(), smallest_step(rule.unit.as_ref())];
        out.print(&labels, |labels| {
            sparse_table(&["pattern"], &["unit"], labels.rules.iter().map(line).collect())
        })
    }
}

impl FindArgs {
    async fn run(self, client: &Client, out: &Output) -> CliResult {
        let code = self.code.or_else(|| match &self.words[..] {
            [word] => word.parse().ok(),
            _ => None,
        });
        // A word that is only an id, such as MUG, still searches the names.
        if let Some(code) = &code
            && self.list.filter.is_empty()
            && let CatalogPage { mut items, code_qty, label, .. } = client.scan(code).await?
            && let Some(entry) = items.pop()
            && (self.words.is_empty()
                || entry.item_id.as_str() != code.as_str()
                || entry.codes.iter().any(|it| it.code == *code))
            && !(self.list.kits && entry.components.is_empty())
        {
            out.print(&[ScannedItem { entry, code_qty, label: label.clone() }], |[found]| {
                table(slice::from_ref(&found.entry))
            })?;
            let units =
                code_qty.map_or_else(|| "the label states no weight".to_owned(), |qty| qty.get().to_string());
            out.line(&format!("units per scan: {units}"))?;
            let Some(LabelLot { lot, expires_on, status, .. }) = label else { return Ok(()) };
            let cells =
                vec![or_blank(lot), or_blank(expires_on), status.unwrap_or_else(|| "may be sold".to_owned())];
            return out
                .line(&format!("\n{}", sparse_table(&["lot", "expires on", "status"], &[], vec![cells])));
        }
        match self.words.join(" ").parse::<ItemName>() {
            Ok(words) if !self.words.is_empty() => self.list.run(client, out, Some(words)).await,
            Err(error) if code.is_none() => Err(Failure::Usage(format!("invalid words: {error}"))),
            // An unknown code that cannot be part of a name.
            _ => out.print(&[][..], table),
        }
    }
}

impl ListArgs {
    async fn run(self, client: &Client, out: &Output, words: Option<ItemName>) -> CliResult {
        let mut query = CatalogQuery::default();
        (query.words, query.kits) = (words, self.kits);
        self.filter.apply(&mut query);
        let found = paging::collect(paging::one_more(self.limit), async |after, size| {
            (query.after, query.limit) = (after, Some(size));
            client.catalog(&query).await.map(|page| (page.items, page.next))
        });
        paging::print(out, &found.await?, self.limit, table)
    }
}

/// What a quantity of 1 is, such as `0.001 kg`.
fn smallest_step(unit: Option<&Unit>) -> String {
    or_blank(unit.map(|unit| format!("{} {}", to_decimal(1, unit.decimals()), unit.name())))
}

/// Formats entries, with packs and components in the notation of the arguments.
fn table(entries: &[CatalogItem]) -> Table {
    let code = |code: &CatalogCode| match code.qty.get() {
        1 => code.code.to_string(),
        qty => format!("{}={qty}", code.code),
    };
    let line = |entry: &CatalogItem| {
        let components = entry.components.iter().map(|part| format!("{}={}", part.item_id, part.qty.get()));
        let attributes = entry.attributes.iter().flat_map(Metadata::as_map);
        vec![
            entry.item_id.to_string(),
            or_blank(entry.name.as_ref()),
            Vec::from_iter(entry.codes.iter().map(code)).join(" "),
            Vec::from_iter(components).join(" "),
            smallest_step(entry.unit.as_ref()),
            or_blank((!entry.tracked).then_some("no")),
            or_blank(entry.merged_into.as_ref()),
            or_blank(entry.category.as_ref()),
            or_blank(entry.supplier.as_ref()),
            Vec::from_iter(attributes.map(|(key, value)| format!("{key}={value}"))).join("; "),
            or_blank(entry.exact().map(money::format_cost)),
            or_blank(entry.stop_sale.as_ref().map(|stop| format!("{} (since {})", stop.reason, stop.since))),
            or_blank(entry.launch.as_ref().map(launch::summary)),
            or_blank(Some(entry.min_shelf_life_days).filter(|days| *days > 0)),
        ]
    };
    sparse_table(
        &["item", "name"],
        &[
            "codes",
            "components",
            "unit",
            "tracked",
            "merged into",
            "category",
            "supplier",
            "attributes",
            "cost",
            "sale stopped",
            "launch",
            "min shelf life days",
        ],
        entries.iter().map(line).collect(),
    )
}
