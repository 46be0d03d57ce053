//! `holdfast cluster archive` and `holdfast cluster accept-archive-loss`: report each member's copy of the archive, and give up
//! the records that no member has.

use comfy_table::Table;
use futures_util::future::join_all;
use holdfast_engines::cluster::members::{check_access, discover_live};
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::tables::table;
use holdfast_sdk::api::{ArchiveRange, ArchiveStatus};
use holdfast_sdk::{Client, Error};
use serde_json::{Value, json};

const CONSEQUENCE: &str = "\
The holds, orders and transfers among them can no longer be read, paid or returned. Their ids, and the lost event ids and
idempotency keys, count as new: a retry of such a request takes effect a second time. Stock and the ledger are not changed.";

/// One member's response.
struct MemberArchive {
    endpoint: String,
    node_id: Option<u64>,
    status: Result<ArchiveStatus, Error>,
}

impl MemberArchive {
    fn value(&self) -> Value {
        let error = self.status.as_ref().err().map(ToString::to_string);
        json!({"endpoint": self.endpoint, "nodeId": self.node_id, "archive": self.status.as_ref().ok(), "error": error})
    }
}

/// Requests the status of every member's archive. Fails if no member reports one.
async fn fetch(client: &Client) -> Result<Vec<MemberArchive>, Failure> {
    let members = discover_live(client).await;
    check_access(client, &members)?;
    let mut archives = join_all(members.into_iter().map(async |(endpoint, status)| match status {
        Ok(member) => {
            let status = client.archive_status_of(&endpoint).await;
            MemberArchive { endpoint, node_id: Some(member.node_id), status }
        }
        Err(error) => MemberArchive { endpoint, node_id: None, status: Err(error) },
    }))
    .await;
    if archives.iter().all(|member| member.status.is_err())
        && let Some(MemberArchive { status: Err(error), .. }) = archives.pop()
    {
        return Err(error.into());
    }
    Ok(archives)
}

/// Prints a row for each member.
pub async fn show(client: &Client, out: &Output) -> CliResult {
    let members = fetch(client).await?;
    let values: Vec<Value> = members.iter().map(MemberArchive::value).collect();
    out.print(&values, |_| members_table(&members))?;
    for member in &members {
        if let Err(error) = &member.status {
            out.note(&format!("{}: {error}", member.endpoint));
        }
    }
    Ok(())
}

fn members_table(members: &[MemberArchive]) -> Table {
    let mut table =
        table(&["node", "member", "start", "last", "indexed", "missing", "lost", "bytes", "index bytes"]);
    let range = |range: Option<ArchiveRange>| range.map_or("none".to_owned(), |range| range.to_string());
    for MemberArchive { endpoint, node_id, status } in members {
        let mut row = vec![endpoint.clone(), node_id.map_or("?".to_owned(), |id| id.to_string())];
        match status {
            Ok(status) => {
                row.extend([status.start, status.last, status.indexed].map(|position| position.to_string()));
                row.extend([status.gap, status.lost].map(range));
                row.extend([status.size_bytes, status.index_size_bytes].map(|bytes| bytes.to_string()));
            }
            Err(_) => row.push("unavailable".to_owned()),
        }
        table.add_row(row);
    }
    table
}

/// Accepts the loss that a member reports. Unless `is_confirmed`, only prints what would happen.
pub async fn accept_loss(client: &Client, out: &Output, is_confirmed: bool) -> CliResult {
    let members = fetch(client).await?;
    let found =
        members.iter().find_map(|member| Some((&member.endpoint, member.status.as_ref().ok()?.lost?)));
    let Some((endpoint, mut lost)) = found else {
        return Err(Failure::Check(
            "no member reports lost archived records; missing records count as lost only while every member responds and none \
             has them (see `holdfast cluster archive`)"
                .to_owned(),
        ));
    };
    if is_confirmed {
        lost = client.accept_archive_loss_on(endpoint).await?;
    }
    if out.is_json() {
        return out.json(&json!({"endpoint": endpoint, "lost": lost, "accepted": is_confirmed}));
    }
    out.line(&if is_confirmed {
        format!("Archived records {lost} were given up.\n{CONSEQUENCE}")
    } else {
        format!(
            "No member has archived records {lost}. If you accept their loss:\n{CONSEQUENCE}\n\
             Nothing was changed. Restore a backup to keep them, or add --accept-data-loss to proceed."
        )
    })
}
