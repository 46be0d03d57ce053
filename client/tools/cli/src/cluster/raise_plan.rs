//! `holdfast cluster raise-model-version --dry-run`.

use comfy_table::Table;
use holdfast_engines::cluster::members::status_with_leader;
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::CliResult;
use holdfast_engines::output::tables::table;
use holdfast_sdk::api::{ErrorCode, Problem, RaisePlan};
use holdfast_sdk::{Client, Error};

pub async fn run(client: &Client, out: &Output, to: Option<u32>) -> CliResult {
    // The leader's view decides a real raise.
    let status = status_with_leader(client).await?;
    let node = status.leader.as_ref().map_or(&client.endpoints()[0], |leader| &leader.http);
    let plan = client.raise_plan_of(node, to).await?;
    out.line(&format!("current model version: {}", plan.current))?;
    out.line(&format!("target model version: {}", plan.target))?;
    out.print(&plan, members_table)?;
    for change in &plan.changes {
        out.line(&format!("version {}: {}", change.version, change.summary))?;
        for result in &change.results {
            out.line(&format!("  - {result}"))?;
        }
    }
    if plan.irreversible {
        out.line("The raise cannot be undone: a release that lacks the version can then no longer run a node or restore a newer backup.")?;
    } else if plan.current == plan.target {
        out.line("The cluster is already at the target version.")?;
    }
    let newest = plan.members.iter().filter_map(|member| member.highest).max();
    if let Some(newest) = newest.filter(|newest| to.is_none() && *newest > plan.target) {
        let older = plan.members.iter().filter(|member| member.highest < Some(newest));
        let older = Vec::from_iter(older.map(|member| member.id.to_string())).join(", ");
        out.line(&format!("The target is the leader's highest version. For version {newest}, first upgrade these members: {older}."))?;
    }
    out.line("This was a dry run: nothing was changed.")?;
    match plan.refusal {
        Some(reason) => Err(Error::Refused(Box::new(Problem::new(ErrorCode::ModelVersion, reason))).into()),
        None => Ok(()),
    }
}

fn members_table(plan: &RaisePlan) -> Table {
    let mut shown = table(&["member", "highest version", "supports target"]);
    for member in &plan.members {
        let supports = match &member.error {
            Some(error) => format!("unknown: {error}"),
            None if member.supports_target => "yes".to_owned(),
            None => "no".to_owned(),
        };
        let highest = member.highest.map_or_else(|| "-".to_owned(), |version| version.to_string());
        shown.add_row(vec![member.id.to_string(), highest, supports]);
    }
    shown
}
