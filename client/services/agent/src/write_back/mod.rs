//! Gives the store's own system its balances, through a statement on its database or through a file.

mod baseline;
mod comparison;
mod files;
mod lags;
mod memory;
mod notices;
mod plan;
mod repeats;
mod rollback;
mod round;
mod stock_table;
mod summary;
mod trial;

use std::path::Path;

use tokio::task::JoinSet;

pub use self::rollback::roll_back;
use self::round::Writer;
use self::stock_table::TillStock;
pub use self::trial::try_write;
use crate::app::App;
use crate::tills::write_back::{BalanceKind, WriteBack};

pub fn spawn(app: &App, tasks: &mut JoinSet<()>) {
    if let Some(settings) = &app.config.write_back {
        tasks.spawn(run(app.clone(), settings.clone()));
    }
}

/// Checks the query and the statement, and writes nothing.
pub async fn preview(settings: &WriteBack, dir: &Path) -> Result<String, String> {
    let mut text = String::from("write_back:\n");
    if let Some(table) = &settings.stock_table {
        let copies =
            tempfile::tempdir().map_err(|error| format!("cannot create a temporary directory: {error}"))?;
        let rows = TillStock::new(table, copies.path())
            .check()
            .await
            .map_err(|error| format!("write_back: {error}"))?;
        text += &format!("  the till's stock has {} rows\n", rows.len());
        let trial = trial::untested(table, dir);
        text += &format!("  {}\n", trial.as_deref().unwrap_or("the write has passed --try-write"));
        if settings.balance == BalanceKind::Available {
            text += "  with balance = \"available\", a count must reach Holdfast as a COUNT row: a difference lacks the reserved units\n";
        }
    }
    text.extend(settings.file.iter().map(|file| format!("  the balances go to {}\n", file.display())));
    text.extend(settings.is_shadow.then_some("  nothing is written in shadow mode\n"));
    Ok(text)
}

async fn run(app: App, settings: WriteBack) {
    let mut writer = Writer::new(&app, &settings);
    loop {
        // The cluster calls no store with a warning ready to cut over, so this precedes the first comparison.
        if settings.is_shadow {
            let untested = |app: &App| {
                trial::untested(app.config.write_back.as_ref()?.stock_table.as_ref()?, &app.config.dir)
            };
            let warning = app.blocking(untested).await.map(|text| format!("write-back: {text}"));
            app.set_warning("write_back/untested", warning);
        }
        let error = writer.run_round().await.err();
        app.set_warning("write_back", error.as_ref().map(|error| format!("write-back: {error}")));
        writer.status.error = error;
        *app.write_back.lock() = Some(writer.status.clone());
        tokio::time::sleep(settings.interval).await;
    }
}
