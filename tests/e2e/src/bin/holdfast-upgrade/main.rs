//! Upgrades from released programs to this build, with real processes. `scripts/soak upgrade` runs it.

mod archived;
mod earlier;
mod load;
mod nodes;
mod rolling;
mod rollout;
mod shop;
mod shop_floor;

use std::panic::AssertUnwindSafe;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::Instant;

use futures_util::FutureExt;
use futures_util::future::LocalBoxFuture;

const USAGE: &str = "usage: holdfast-upgrade DIR NODE [RUN]...
DIR holds the previous release's programs, and NODE is the holdfast-node of release 0.5.
RUN is from-10, from-9, roll-back, dead-member or beside-0.5. The default is all of them.";

#[tokio::main(flavor = "current_thread")]
async fn main() -> ExitCode {
    let paths =
        std::env::args_os().skip(1).take(2).map(std::path::absolute).collect::<Result<Vec<PathBuf>, _>>();
    let Ok([released, node_of_0_5]) = paths.as_deref() else { return usage() };
    let runs: [(&str, LocalBoxFuture<'_, String>); 5] = [
        ("from-10", rolling::from_version_10(released).boxed_local()),
        ("from-9", rolling::from_version_9(released, node_of_0_5).boxed_local()),
        ("roll-back", rolling::roll_back(released).boxed_local()),
        ("dead-member", earlier::with_a_dead_member(node_of_0_5).boxed_local()),
        ("beside-0.5", earlier::node_by_node(node_of_0_5).boxed_local()),
    ];
    let selected = Vec::from_iter(std::env::args().skip(3));
    if !selected.iter().all(|wanted| runs.iter().any(|(name, _)| name == wanted)) {
        return usage();
    }

    let mut code = ExitCode::SUCCESS;
    for (name, run) in runs {
        if !selected.is_empty() && !selected.iter().any(|wanted| wanted == name) {
            continue;
        }
        let started = Instant::now();
        let result = AssertUnwindSafe(run).catch_unwind().await;
        let seconds = started.elapsed().as_secs();
        if let Ok(summary) = result {
            println!("upgrade {name}: PASSED in {seconds} s: {summary}");
        } else {
            println!("upgrade {name}: FAILED after {seconds} s, in the last step above");
            code = ExitCode::FAILURE;
        }
    }
    code
}

fn usage() -> ExitCode {
    eprintln!("{USAGE}");
    ExitCode::from(2)
}

fn step(text: &str) {
    println!("== {text}");
}
