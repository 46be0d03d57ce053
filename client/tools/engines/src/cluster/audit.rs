//! `holdfast audit`: has every node check the six data invariants listed in `INVARIANTS`, and checks that the nodes have converged
//! on identical state. `replay` and `cluster wait` reuse these checks.

use std::cell::Cell;
use std::time::{Duration, Instant};

use comfy_table::Table;
use futures_util::future::join_all;
use holdfast_sdk::Client;
use holdfast_sdk::api::{Audit, HealthReport, Status};
use serde_json::{Value, json};

use crate::Task;
use crate::cluster::members::{NodeResponse, check_access, discover, fetch_statuses, statuses_of};
use crate::output::Output;
use crate::output::failure::{CliResult, Failure};
use crate::output::tables::{numbers, short_digest, table};

/// How often the nodes are polled while waiting for them to converge.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The maximum number of violations listed in the error message.
const MAX_LISTED_VIOLATIONS: usize = 20;
/// The number and column heading of each invariant.
const INVARIANTS: [(u8, &str); 6] =
    [(1, "1 sums"), (2, "2 reserved"), (3, "3 holds"), (4, "4 ledger"), (5, "5 keys"), (6, "6 orders")];
/// The number of the invariant that can only be checked against an untrimmed ledger.
const LEDGER: u8 = 4;

/// Which nodes to audit.
#[derive(Debug)]
pub struct AuditOptions {
    /// Maximum time to wait for all nodes to reach the same applied index, which may not happen while writes continue.
    pub within: Duration,
    /// Audit only the client's endpoints instead of all members.
    pub only_endpoints: bool,
}

/// The state on which the nodes have converged.
pub struct Agreement {
    /// The number of nodes that responded.
    pub nodes: usize,
    /// The last log index that all responding nodes have applied.
    pub applied_index: u64,
    /// The state digest that all responding nodes reported at `applied_index`.
    pub digest: String,
}

impl AuditOptions {
    /// Audits the nodes, and prints the result.
    #[inline(never)]
    pub fn run<'a>(self, client: &'a Client, out: &'a Output) -> Task<'a> {
        Box::pin(self.execute(client, out))
    }

    async fn execute(self, client: &Client, out: &Output) -> CliResult {
        let endpoints =
            if self.only_endpoints { client.endpoints().to_vec() } else { member_endpoints(client).await };
        let nodes = endpoints.len();
        let statuses = async || match self.only_endpoints {
            true => statuses_of(client, &endpoints).await,
            false => fetch_statuses(client).await,
        };
        let agreed = converge(client, statuses, nodes, self.within).await;
        if let Err(failure @ Failure::Sdk(_)) = agreed {
            return Err(failure);
        }
        let audited = audit_each(client, &endpoints, out).await;
        if out.is_json() {
            out.json(&value(&audited, agreed.as_ref().ok()))?;
        } else {
            show(out, &audited, agreed.as_ref().ok())?;
        }
        check(&audited, nodes)?;
        agreed.map(|_| ())
    }
}

/// Runs the audit on all members concurrently.
pub async fn audit_all(client: &Client, out: &Output) -> Vec<NodeResponse<Audit>> {
    audit_each(client, &member_endpoints(client).await, out).await
}

async fn member_endpoints(client: &Client) -> Vec<String> {
    discover(client).await.into_iter().map(|(endpoint, _)| endpoint).collect()
}

/// Audits the nodes concurrently, with one progress bar for the records of all of them.
async fn audit_each(client: &Client, endpoints: &[String], out: &Output) -> Vec<NodeResponse<Audit>> {
    let bar = out.progress(0, "auditing");
    let counts = vec![Cell::new((0, 0)); endpoints.len()];
    let audits = endpoints.iter().zip(&counts).map(async |(endpoint, own)| {
        let audit = client.audit_with_progress(endpoint, |progress| {
            own.set((progress.done, progress.total));
            bar.set_length(counts.iter().map(|count| count.get().1).sum());
            bar.set_position(counts.iter().map(|count| count.get().0).sum());
        });
        (endpoint.clone(), audit.await)
    });
    let audited = join_all(audits).await;
    bar.finish_and_clear();
    audited
}

/// Waits until at least `nodes` nodes respond and all responding nodes have the same applied index.
///
/// # Errors
/// Fails if that does not happen in the time `within`, or if the nodes' digests differ at that index.
pub async fn agree(client: &Client, nodes: usize, within: Duration) -> Result<Agreement, Failure> {
    converge(client, async || fetch_statuses(client).await, nodes, within).await
}

async fn converge(
    client: &Client,
    fetch: impl AsyncFn() -> Vec<NodeResponse<Status>>,
    nodes: usize,
    within: Duration,
) -> Result<Agreement, Failure> {
    let deadline = Instant::now() + within;
    loop {
        let responses = fetch().await;
        check_access(client, &responses)?;
        let running = responses.iter().filter_map(|(_, status)| status.as_ref().ok());
        if let Some(finding) = HealthReport::check_epochs(running.map(|it| (it.node_id, it.epoch.as_str()))) {
            return Err(Failure::Check(format!(
                "{} Their digests cannot be compared: run `holdfast doctor`.",
                finding.message
            )));
        }
        let statuses: Vec<_> = responses.into_iter().filter_map(|(_, status)| status.ok()).collect();
        let applied: Vec<u64> = statuses.iter().map(|status| status.applied_index).collect();
        let are_even = applied.windows(2).all(|pair| pair[0] == pair[1]);
        if statuses.len() >= nodes.max(1) && are_even {
            let digest = statuses[0].digest.total.clone();
            if statuses.iter().any(|status| status.digest.total != digest) {
                let index = applied[0];
                return Err(Failure::Check(format!("the nodes' digests differ at index {index}")));
            }
            return Ok(Agreement { nodes: statuses.len(), applied_index: applied[0], digest });
        }
        if Instant::now() >= deadline {
            let (answering, within) = (statuses.len(), within.as_secs_f64());
            return Err(Failure::Check(format!(
                "the nodes did not converge within {within} s: {answering} of {nodes} responded, with applied indexes {applied:?}"
            )));
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Returns the audit results as JSON.
pub fn value(audited: &[NodeResponse<Audit>], agreed: Option<&Agreement>) -> Value {
    let nodes = audited.iter().map(|(endpoint, audit)| match audit {
        Ok(audit) => json!({"endpoint": endpoint, "audit": audit}),
        Err(error) => json!({"endpoint": endpoint, "error": error.to_string()}),
    });
    let agreed = agreed.map(|agreed| {
        json!({"nodes": agreed.nodes, "appliedIndex": agreed.applied_index, "digest": agreed.digest})
    });
    json!({"nodes": nodes.collect::<Vec<Value>>(), "agreed": agreed})
}

/// Prints the audit results as a table.
pub fn show(out: &Output, audited: &[NodeResponse<Audit>], agreed: Option<&Agreement>) -> CliResult {
    out.line(&audit_table(audited).to_string())?;
    match agreed {
        Some(Agreement { nodes, applied_index, digest }) => {
            let subject = if *nodes == 1 { "1 node is".to_owned() } else { format!("{nodes} nodes agree") };
            out.line(&format!("{subject} at index {applied_index}: digest {digest}"))
        }
        None => Ok(()),
    }
}

/// Fails if an invariant is violated, if two nodes' stock differs at the same sequence number, or if fewer than `at_least` nodes
/// were audited.
pub fn check(audited: &[NodeResponse<Audit>], at_least: usize) -> CliResult {
    let found: Vec<&Audit> = audited.iter().filter_map(|(_, audit)| audit.as_ref().ok()).collect();
    let violations: Vec<_> = found.iter().flat_map(|audit| &audit.violations).collect();
    if !violations.is_empty() {
        let told = violations.iter().take(MAX_LISTED_VIOLATIONS);
        let told: Vec<String> =
            told.map(|it| format!("\n  invariant {}: {}", it.invariant, it.detail)).collect();
        return Err(Failure::Check(format!("{} invariant violations:{}", violations.len(), told.concat())));
    }
    let same_seq =
        |one: &&Audit, other: &&Audit| one.seq == other.seq && one.digest.stock != other.digest.stock;
    if found.iter().any(|one| found.iter().any(|other| same_seq(one, other))) {
        return Err(Failure::Check("the nodes' stock differs at the same sequence".to_owned()));
    }
    if found.len() < at_least.max(1) {
        let missing = audited.iter().filter_map(|(endpoint, audit)| Some((endpoint, audit.as_ref().err()?)));
        let missing: Vec<String> =
            missing.map(|(endpoint, error)| format!("\n  {endpoint}: {error}")).collect();
        return Err(Failure::Check(format!(
            "not every node could be audited (--only-endpoints skips members that are not in --endpoints):{}",
            missing.concat()
        )));
    }
    Ok(())
}

fn audit_table(audited: &[NodeResponse<Audit>]) -> Table {
    let mut header = vec!["node", "seq", "rows", "holds", "orders", "records"];
    header.extend(INVARIANTS.iter().map(|(_, name)| *name));
    header.push("digest");
    let mut table = table(&header);
    for (endpoint, audit) in audited {
        let mut cells = vec![endpoint.clone()];
        match audit {
            Ok(audit) => {
                cells.extend(
                    [audit.seq, audit.rows, audit.holds, audit.orders, audit.movements]
                        .map(|count| count.to_string()),
                );
                cells.extend(INVARIANTS.iter().map(|(number, _)| verdict(audit, *number)));
                cells.push(short_digest(&audit.digest.total));
            }
            Err(_) => cells.push("not audited".to_owned()),
        }
        table.add_row(cells);
    }
    numbers(table, 1)
}

fn verdict(audit: &Audit, invariant: u8) -> String {
    let violations = audit.violations.iter().filter(|violation| violation.invariant == invariant).count();
    let is_unchecked = invariant == LEDGER && audit.movements == 0 && audit.seq > 0;
    match violations {
        0 if is_unchecked => "not checked: trimmed".to_owned(),
        0 => "ok".to_owned(),
        violations => format!("{violations} violations"),
    }
}

#[cfg(test)]
mod tests {
    use holdfast_sdk::Error;
    use holdfast_sdk::api::{Digest, Violation};

    use super::*;

    fn audit(seq: u64, stock: &str, violations: &[u8]) -> Audit {
        let part = || "00".to_owned();
        let (total, stock) = (part(), stock.to_owned());
        let digest = Digest {
            total,
            stock,
            holds: part(),
            transfers: part(),
            orders: part(),
            registry: part(),
            keys: part(),
            config: part(),
        };
        let violation = |&invariant: &u8| Violation { invariant, detail: "S1/A".to_owned() };
        let violations = violations.iter().map(violation).collect();
        Audit { seq, rows: 1, holds: 0, orders: 0, movements: seq, digest, violations }
    }

    fn dead() -> NodeResponse<Audit> {
        ("b:2".to_owned(), Err(Error::Unavailable { detail: "refused".to_owned(), problem: None }))
    }

    fn checked(audited: &[NodeResponse<Audit>], at_least: usize) -> Result<(), String> {
        check(audited, at_least).map_err(|failure| failure.text())
    }

    #[test]
    fn an_audit_fails_on_a_violation_a_difference_and_a_missing_node() {
        let node = |audit| ("a:1".to_owned(), Ok(audit));
        assert_eq!(checked(&[node(audit(5, "aa", &[])), node(audit(5, "aa", &[]))], 2), Ok(()));
        assert_eq!(checked(&[node(audit(5, "aa", &[])), node(audit(6, "bb", &[]))], 2), Ok(()));
        assert!(
            checked(&[node(audit(5, "aa", &[])), node(audit(5, "bb", &[]))], 2)
                .unwrap_err()
                .contains("differs")
        );
        assert!(checked(&[node(audit(5, "aa", &[2]))], 1).unwrap_err().contains("invariant 2: S1/A"));
        assert_eq!(checked(&[node(audit(5, "aa", &[])), dead()], 1), Ok(()));
        assert!(checked(&[node(audit(5, "aa", &[])), dead()], 2).unwrap_err().contains("b:2"));
        assert!(checked(&[], 0).is_err());
    }

    #[test]
    fn an_invariant_that_needs_the_trimmed_ledger_is_reported_as_not_checked() {
        let mut trimmed = audit(5, "aa", &[1]);
        assert_eq!(verdict(&trimmed, 1), "1 violations");
        assert_eq!(verdict(&trimmed, 4), "ok");
        trimmed.movements = 0;
        assert_eq!(verdict(&trimmed, 4), "not checked: trimmed");
        assert_eq!(verdict(&trimmed, 5), "ok");
    }
}
