//! `holdfast dead-letter groups`, and the filter with which the other subcommands select a group.

use std::collections::{BTreeMap, BTreeSet};

use clap::{Args, ValueEnum};
use comfy_table::Table;
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::CliResult;
use holdfast_engines::output::tables::{or_blank, sparse_table};
use holdfast_sdk::api::DeadLetter;
use holdfast_sdk::model::{
    Code, DeadLetterId, IdError, ItemId, LetterKind, LetterSummary, ScaleLabel, StoreId,
};
use holdfast_sdk::{Client, Error};
use serde::{Serialize, Serializer};

use crate::retail::args::paging;

/// Pages are small because each letter comes with its body, which may have 1 MiB.
const PAGE_SIZE: usize = 50;

/// The most stores whose letters are counted separately before a deletion.
const MAX_NAMED_STORES: usize = 10;

/// Selects the letters that meet every given condition.
#[derive(Debug, Default, Args)]
pub struct Filter {
    /// Only this store's letters
    #[arg(long)]
    pub store: Option<StoreId>,
    /// Only letters of this kind
    #[arg(long, value_enum, ignore_case = true)]
    pub kind: Option<Kind>,
    /// Only letters with this cause, such as `unknown_item`
    #[arg(long)]
    pub cause: Option<String>,
    /// Only letters that name this item
    #[arg(long, conflicts_with = "code")]
    pub item: Option<ItemId>,
    /// Only letters that name this barcode, in any of its forms
    #[arg(long)]
    pub code: Option<Code>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Kind {
    /// Nothing was booked or delivered.
    Failure,
    /// Something needs a decision, and there is nothing to replay.
    Notice,
}

#[derive(Serialize)]
pub struct Summarized {
    #[serde(flatten, serialize_with = "without_summary")]
    pub letter: DeadLetter,
    #[serde(flatten)]
    pub summary: LetterSummary,
}

fn without_summary<S: Serializer>(letter: &DeadLetter, serializer: S) -> Result<S::Ok, S::Error> {
    let mut letter = letter.clone();
    (letter.kind, letter.cause, letter.event_id, letter.item_id, letter.code) = Default::default();
    letter.serialize(serializer)
}

impl Summarized {
    pub fn id(&self) -> Result<DeadLetterId, Error> {
        self.letter.dead_letter_id.parse().map_err(|error: IdError| Error::Protocol(error.to_string()))
    }

    pub fn is_notice(&self) -> bool {
        self.summary.kind == LetterKind::Notice
    }
}

impl Filter {
    /// Reads up to `limit` letters that also satisfy `wanted`, oldest first. A label's item code replaces it, in them and in the filter.
    pub async fn read(
        &mut self,
        client: &Client,
        limit: usize,
        wanted: impl Fn(&Summarized) -> bool,
    ) -> Result<Vec<Summarized>, Error> {
        let labels = client.scale_labels().await?.rules;
        replace_label(&mut self.item, &mut self.code, &labels);
        paging::collect(limit, async |after, _| {
            let page = client.dead_letter_page(self.store.as_ref(), after, PAGE_SIZE).await?;
            let all = page.dead_letters.into_iter().map(|letter| {
                let mut summary = letter.summary();
                replace_label(&mut summary.item_id, &mut summary.code, &labels);
                Summarized { letter, summary }
            });
            Ok((all.filter(|it| self.matches(&it.summary) && wanted(it)).collect(), page.next))
        })
        .await
    }

    fn matches(&self, summary: &LetterSummary) -> bool {
        self.kind.is_none_or(|kind| (kind == Kind::Notice) == (summary.kind == LetterKind::Notice))
            && self.cause.as_ref().is_none_or(|cause| *cause == summary.cause)
            && (self.item.is_none() || self.item == summary.item_id)
            && self.code.as_ref().is_none_or(|code| Some(code.key()) == summary.code.as_ref().map(Code::key))
    }
}

/// Puts all labels of an item into one group, whatever their weight or price. Some tills send a label as the item's ID.
fn replace_label(item: &mut Option<ItemId>, code: &mut Option<Code>, labels: &[ScaleLabel]) {
    let scanned = code.clone().or_else(|| Code::new(item.as_ref()?.as_str()).ok());
    if let Some(shared) = scanned.and_then(|scanned| scanned.without_contents(labels)) {
        (*item, *code) = (None, Some(shared));
    }
}

/// Describes the loss of `count` letters, by store for those that are `known`.
pub fn describe_deletion(count: usize, known: &[Summarized]) -> String {
    let mut stores = BTreeMap::<&str, usize>::new();
    for it in known {
        *stores.entry(&it.letter.store_id).or_default() += 1;
    }
    let named =
        stores.iter().take(MAX_NAMED_STORES).map(|(store, count)| format!("{count} of store {store}"));
    let mut parts: Vec<String> = named.collect();
    if stores.len() > MAX_NAMED_STORES {
        parts.push(format!("and those of {} more stores", stores.len() - MAX_NAMED_STORES));
    }
    let stores = if parts.is_empty() { String::new() } else { format!(" ({})", parts.join(", ")) };
    format!(
        "This permanently deletes {count} dead letters{stores}. Their events and messages are never applied or delivered."
    )
}

/// Arguments of `holdfast dead-letter groups`.
#[derive(Debug, Args)]
pub struct GroupsArgs {
    #[command(flatten)]
    filter: Filter,
    /// Maximum number of groups to list
    #[arg(long, default_value_t = 100)]
    limit: usize,
}

/// The letters with one kind, cause and item or code.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Group {
    #[serde(flatten)]
    summary: LetterSummary,
    count: usize,
    store_ids: BTreeSet<String>,
    oldest_at: String,
}

impl GroupsArgs {
    pub async fn run(mut self, client: &Client, out: &Output) -> CliResult {
        let mut groups = BTreeMap::new();
        for Summarized { letter, mut summary } in self.filter.read(client, usize::MAX, |_| true).await? {
            summary.event_id = None;
            let code = summary.code.as_ref().map(|code| code.key().into_owned());
            let key = (summary.kind, summary.cause.clone(), summary.item_id.clone(), code);
            let empty = Group { summary, count: 0, store_ids: BTreeSet::new(), oldest_at: letter.at };
            let group = groups.entry(key).or_insert(empty);
            group.count += 1;
            group.store_ids.insert(letter.store_id);
        }
        let mut groups = Vec::from_iter(groups.into_values());
        groups.sort_by_key(|group| std::cmp::Reverse(group.count));
        paging::print(out, &groups, self.limit, group_table)
    }
}

fn group_table(groups: &[Group]) -> Table {
    let line = |Group { summary, count, store_ids, oldest_at }: &Group| {
        vec![
            count.to_string(),
            store_ids.len().to_string(),
            oldest_at.clone(),
            format!("{:?}", summary.kind).to_uppercase(),
            summary.cause.clone(),
            or_blank(summary.item_id.as_ref()),
            or_blank(summary.code.as_ref()),
        ]
    };
    sparse_table(
        &["letters", "stores", "oldest", "kind", "cause"],
        &["item", "code"],
        groups.iter().map(line).collect(),
    )
}
