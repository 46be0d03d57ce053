//! The tasks that talk to the cluster. None of them blocks a till, and each retries for ever.

mod balances;
mod batch;
mod batch_size;
mod deliver;
mod follow;
mod gaps;
mod heartbeat;
mod overtake;
mod paired;
mod recalls;
mod restored_counts;
mod reused_ids;
mod waiting;

use std::time::Duration;

use holdfast_api::DeadLetter;
use tokio::task::JoinSet;

pub use self::balances::{Balance, Balances};
pub use self::batch::is_backlog;
pub use self::batch_size::BatchSize;
use crate::app::App;

/// The longest pause after a failure. It is random, so that the stores of a chain do not all return at the same instant.
const MAX_RETRY_DELAY: Duration = Duration::from_secs(2);

const LETTERS_PER_PAGE: usize = 500;

pub fn spawn(app: &App, tasks: &mut JoinSet<()>) {
    tasks.spawn(deliver::run(app.clone()));
    tasks.spawn(follow::run(app.clone()));
    tasks.spawn(overtake::run(app.clone()));
    tasks.spawn(recalls::run(app.clone()));
}

async fn pause_after_failure() {
    tokio::time::sleep(MAX_RETRY_DELAY.mul_f64(0.1 + 0.9 * fastrand::f64())).await;
}

/// Visits the dead letters that the cluster has from this store.
pub async fn visit_letters(app: &App, mut visit: impl FnMut(&DeadLetter)) -> Result<(), String> {
    let mut after = None;
    loop {
        let page = app.client.dead_letter_page(Some(&app.config.store), after, LETTERS_PER_PAGE).await;
        let page = page.map_err(|error| format!("cannot list the store's dead letters: {error}"))?;
        page.dead_letters.iter().filter(|letter| letter.is_from_store()).for_each(&mut visit);
        after = page.next;
        if after.is_none() {
            return Ok(());
        }
    }
}

fn text(error: impl std::fmt::Display) -> String {
    error.to_string()
}
