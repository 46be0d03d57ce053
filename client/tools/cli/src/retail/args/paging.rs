//! Queries filtered lists page by page, for the `list` subcommands.

use clap::ValueEnum;
use comfy_table::Table;
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::CliResult;
use holdfast_sdk::Error;
use serde::Serialize;

/// The largest page that every list route accepts.
const MAX_PAGE_SIZE: usize = 1000;

/// The API's spelling of a filter value: `REFUND_DUE` for `refund-due`.
pub fn api_name(value: impl ValueEnum) -> Option<String> {
    Some(value.to_possible_value()?.get_name().replace('-', "_").to_ascii_uppercase())
}

/// Fetches pages until there are `limit` records or the list ends. `fetch` takes a page's cursor and size, and returns its records
/// and the next cursor.
pub async fn collect<T, C>(
    limit: usize,
    mut fetch: impl AsyncFnMut(Option<C>, usize) -> Result<(Vec<T>, Option<C>), Error>,
) -> Result<Vec<T>, Error> {
    let (mut found, mut after) = (Vec::new(), None);
    while found.len() < limit {
        let (records, next) = fetch(after, MAX_PAGE_SIZE.min(limit - found.len())).await?;
        found.extend(records);
        after = next;
        if after.is_none() {
            break;
        }
    }
    found.truncate(limit);
    Ok(found)
}

/// The number of records to fetch so that [`print()`] can tell whether the list goes on after `limit`.
pub fn one_more(limit: usize) -> usize {
    limit.saturating_add(1)
}

/// Prints the first `limit` records, and notes on standard error if there are more.
pub fn print<T: Serialize>(
    out: &Output,
    found: &[T],
    limit: usize,
    table: impl FnOnce(&[T]) -> Table,
) -> CliResult {
    out.print(&found[..limit.min(found.len())], table)?;
    if found.len() > limit {
        out.note(&format!("showing the first {limit}; raise --limit to see more"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Lists the numbers below 2,500, and returns them with the sizes of the requested pages.
    async fn numbers(limit: usize) -> (Vec<usize>, Vec<usize>) {
        let mut sizes = Vec::new();
        let found = collect(limit, async |after: Option<usize>, size| {
            sizes.push(size);
            let start = after.unwrap_or(0);
            let end = (start + size).min(2500);
            Ok(((start..end).collect(), (end < 2500).then_some(end)))
        });
        (found.await.unwrap(), sizes)
    }

    #[tokio::test]
    async fn pages_are_fetched_until_the_limit_or_the_end() {
        assert_eq!(numbers(0).await, (vec![], vec![]));
        assert_eq!(numbers(1200).await, ((0..1200).collect(), vec![1000, 200]));
        assert_eq!(numbers(usize::MAX).await, ((0..2500).collect(), vec![1000; 3]));
    }
}
