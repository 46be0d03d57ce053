//! Discovers the cluster's members from `--endpoints`, which are only seeds, and fetches each member's status. The subcommands
//! that report on every node use it.

use std::collections::BTreeSet;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::future::join_all;
use futures_util::stream::FuturesUnordered;
use holdfast_sdk::api::{Nodes, Status};
use holdfast_sdk::{Client, Error, Relay};

use crate::output::failure::{CliResult, Failure};

/// The time limit for the status of a discovered member, so that a paused one does not hold up every command.
const MEMBER_TIMEOUT: Duration = Duration::from_secs(2);

/// The time limit for having a seed fetch the other members' status.
const PROXY_TIMEOUT: Duration = Duration::from_secs(3);

/// An endpoint and the result of a request to it.
pub type NodeResponse<T> = (String, Result<T, Error>);

/// Requests the status of the given nodes concurrently.
pub async fn statuses_of(client: &Client, endpoints: &[String]) -> Vec<NodeResponse<Status>> {
    join_all(endpoints.iter().map(async |endpoint| (endpoint.clone(), client.status_of(endpoint).await)))
        .await
}

/// Returns one entry per member, under a seed's address if the member responds there, and otherwise under its advertised one.
/// A seed that is not a member is left out, unless it belongs to another cluster or to none. If no seed knows a cluster, returns
/// the seeds.
pub async fn discover(client: &Client) -> Vec<NodeResponse<Status>> {
    add_members(client, statuses_of(client, client.endpoints()).await).await
}

/// Like [`discover`], but without the nodes of a cluster that a standby has replaced. It is for commands that act on the nodes.
pub async fn discover_live(client: &Client) -> Vec<NodeResponse<Status>> {
    let mut seeds = statuses_of(client, client.endpoints()).await;
    let replaced = client.replaced_epochs().await;
    seeds.retain(|(_, status)| !status.as_ref().is_ok_and(|status| replaced.contains(&status.epoch)));
    add_members(client, seeds).await
}

async fn add_members(client: &Client, mut responses: Vec<NodeResponse<Status>>) -> Vec<NodeResponse<Status>> {
    loop {
        let missing = unasked_members(&responses);
        if missing.is_empty() {
            return one_per_member(responses, client.endpoints());
        }
        responses.extend(join_all(missing.into_iter().map(|member| member_status(client, member))).await);
    }
}

async fn member_status(client: &Client, member: String) -> NodeResponse<Status> {
    let status = tokio::time::timeout(MEMBER_TIMEOUT, client.status_of(&member)).await;
    let timed_out =
        |_| Error::Unavailable { detail: format!("{member}: the request timed out"), problem: None };
    let status = status.map_err(timed_out).and_then(|status| status);
    (member, status)
}

/// Like [`discover`], but has a seed fetch the status of members whose advertised address is unreachable from here.
pub async fn fetch_statuses(client: &Client) -> Vec<NodeResponse<Status>> {
    let mut members = discover(client).await;
    if !members.iter().any(|(endpoint, status)| status.is_err() && !client.endpoints().contains(endpoint)) {
        return members;
    }
    let response = client.relay(&Relay::get("/cluster/nodes", PROXY_TIMEOUT)).await.ok();
    let proxied = response.and_then(|response| serde_json::from_slice::<Nodes>(&response.body).ok());
    for node in proxied.into_iter().flat_map(|proxied| proxied.nodes) {
        let failed = members.iter_mut().find(|(endpoint, status)| *endpoint == node.http && status.is_err());
        if let (Some((_, slot)), Some(status)) = (failed, node.status) {
            *slot = Ok(status);
        }
    }
    members
}

/// Fails if no node responded for a reason that waiting will not change: a missing API key or the wrong TLS settings.
pub fn check_access(client: &Client, nodes: &[NodeResponse<Status>]) -> CliResult {
    if nodes.iter().any(|(_, status)| status.is_ok()) {
        return Ok(());
    }
    for (_, status) in nodes {
        if let Err(Error::Refused(problem)) = status {
            return Err(Error::Refused(problem.clone()).into());
        }
    }
    client.tls_error().map_or(Ok(()), |error| Err(error.into()))
}

/// The newest view of the first responding seed's cluster. A removed or partitioned node may report an older membership.
fn newest_view(responses: &[NodeResponse<Status>]) -> Option<&Status> {
    let views = responses.iter().filter_map(|(_, status)| status.as_ref().ok());
    let mut views = views.filter(|status| !status.members.is_empty()).peekable();
    let cluster = views.peek()?.cluster_id.clone();
    views
        .filter(|status| status.cluster_id == cluster)
        .max_by_key(|status| (status.term, status.applied_index))
}

/// The advertised addresses of the members that have neither responded nor been asked.
fn unasked_members(responses: &[NodeResponse<Status>]) -> Vec<String> {
    let Some(view) = newest_view(responses) else { return Vec::new() };
    let unasked = view.members.iter().filter(|member| {
        !responses.iter().any(|(endpoint, status)| {
            *endpoint == member.http
                || status.as_ref().is_ok_and(|it| it.cluster_id == view.cluster_id && it.node_id == member.id)
        })
    });
    unasked.map(|member| member.http.clone()).collect()
}

fn one_per_member(responses: Vec<NodeResponse<Status>>, seeds: &[String]) -> Vec<NodeResponse<Status>> {
    let Some(view) = newest_view(&responses).cloned() else { return responses };
    let mut silent: BTreeSet<u64> = view.members.iter().map(|member| member.id).collect();
    let mut kept = Vec::new();
    let mut errors = Vec::new();
    for (endpoint, status) in responses {
        match status {
            Ok(status) if status.cluster_id == view.cluster_id && silent.remove(&status.node_id) => {
                kept.push((endpoint, Ok(status)));
            }
            Ok(status) if status.cluster_id != view.cluster_id && seeds.contains(&endpoint) => {
                // It stands in for a member that should be at this address.
                silent.retain(|id| !view.members.iter().any(|it| it.id == *id && it.http == endpoint));
                kept.push((endpoint, Ok(status)));
            }
            Ok(_) => {}
            Err(error) => errors.push((endpoint, error)),
        }
    }
    for member in view.members.iter().filter(|member| silent.contains(&member.id)) {
        let error = match errors.iter().position(|(endpoint, _)| *endpoint == member.http) {
            Some(index) => errors.swap_remove(index).1,
            None => Error::Unavailable {
                detail: format!("{} is not member {}", member.http, member.id),
                problem: None,
            },
        };
        kept.push((member.http.clone(), Err(error)));
    }
    kept.sort_by_key(|(endpoint, _)| seeds.iter().position(|seed| seed == endpoint).unwrap_or(seeds.len()));
    kept
}

/// Returns the status of the most up-to-date node that reports a current leader.
pub async fn status_with_leader(client: &Client) -> Result<Status, Failure> {
    let nodes = discover_live(client).await;
    check_access(client, &nodes)?;
    let mut last = Error::Unavailable { detail: "no leader is known".to_owned(), problem: None };
    let statuses = nodes.into_iter().filter_map(|(_, status)| status.map_err(|error| last = error).ok());
    let newest = statuses.filter(|it| it.leader.is_some()).max_by_key(|it| (it.term, it.applied_index));
    newest.ok_or_else(|| last.into())
}

/// The epoch of the cluster.
pub(crate) async fn epoch(client: &Client) -> Result<String, Error> {
    Ok(status(client).await?.epoch)
}

/// The status of the first node that responds and has not been replaced.
pub(crate) async fn status(client: &Client) -> Result<Status, Error> {
    let replaced = client.replaced_epochs().await;
    let mut probes = FuturesUnordered::from_iter(client.endpoints().iter().map(|it| client.status_of(it)));
    let mut failure = Error::Unavailable { detail: "no node stated its epoch".to_owned(), problem: None };
    while let Some(response) = probes.next().await {
        match response {
            Ok(status) if status.epoch.is_empty() || replaced.contains(&status.epoch) => {}
            Ok(status) => return Ok(status),
            Err(error) => failure = error,
        }
    }
    Err(failure)
}
