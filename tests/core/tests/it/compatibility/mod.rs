//! Checks that this build is compatible with the stored data and the public interfaces of earlier releases.
//! `tests/fixtures/README.md` describes the fixtures.

mod devices;
mod faults;
mod office;
mod stored_data;
mod unclamped_retries;
mod webhooks;
mod write_back;

// This SDK program is a frozen fixture, so later lints and deprecations must not force an edit.
#[rustfmt::skip]
#[allow(deprecated, clippy::all, clippy::pedantic)]
#[path = "../../../../fixtures/42a3f96/sdk_program.rs"]
mod sdk_program_42a3f96;

#[allow(deprecated)]
#[path = "../../../../fixtures/6adace1/sdk_program.rs"]
mod sdk_program_6adace1;

#[allow(deprecated)]
#[path = "../../../../fixtures/0bb03c7/sdk_program.rs"]
mod sdk_program_0bb03c7;

#[allow(deprecated)]
#[path = "../../../../fixtures/dc21c3a/sdk_program.rs"]
mod sdk_program_dc21c3a;

#[allow(deprecated)]
#[path = "../../../../fixtures/4f4417c/sdk_program.rs"]
mod sdk_program_4f4417c;

use std::error::Error;
use std::path::Path;

use holdfast_kit::compat::current_bin;
use holdfast_kit::compat::surface::Surface;
use holdfast_kit::scenario::upgrade::fixture_dir;
use holdfast_kit::{ADMIN_KEY, Cluster, WAIT_LIMIT};

#[tokio::test]
async fn the_public_interface_has_no_breaking_change_since_any_release() {
    let scripts = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../scripts");
    let current = Surface::capture(&current_bin(), &scripts).await;
    for release in ["42a3f96", "6adace1", "0bb03c7", "dc21c3a", "4f4417c"] {
        let changes = current.breaking_changes(&Surface::read(&fixture_dir(release)));
        assert!(
            changes.is_empty(),
            "programs written against {release} would break:\n{}",
            changes.join("\n")
        );
    }
}

#[tokio::test]
async fn a_program_written_against_the_sdk_of_42a3f96_runs_unchanged() {
    run_on_a_new_cluster(sdk_program_42a3f96::run).await;
}

#[tokio::test]
async fn a_program_written_against_the_sdk_of_6adace1_runs_unchanged() {
    run_on_a_new_cluster(sdk_program_6adace1::run).await;
}

#[tokio::test]
async fn a_program_written_against_the_sdk_of_0bb03c7_runs_unchanged() {
    run_on_a_new_cluster(sdk_program_0bb03c7::run).await;
}

#[tokio::test]
async fn a_program_written_against_the_sdk_of_dc21c3a_runs_unchanged() {
    run_on_a_new_cluster(sdk_program_dc21c3a::run).await;
}

#[tokio::test]
async fn a_program_written_against_the_sdk_of_4f4417c_runs_unchanged() {
    run_on_a_new_cluster(sdk_program_4f4417c::run).await;
}

async fn run_on_a_new_cluster(program: impl AsyncFnOnce(Vec<String>, &str) -> Result<(), Box<dyn Error>>) {
    let mut cluster = Cluster::start_with_auth(3, &[]).await;
    let program = program(cluster.endpoints(), ADMIN_KEY);
    tokio::time::timeout(WAIT_LIMIT, program).await.expect("the program ends").expect("the program succeeds");
    cluster.equal_digests().await;
    cluster.audit().await;
}
