//! Gives the store's own system its balances, through a statement on its database or through a file.
//!
//! A round reads the till's stock, then drains the sources, and then reads the balances. Those therefore include every sale that the
//! stock included. A later sale changes the stock, so that the compare-and-set of its row fails until the next round.

mod comparison;
mod files;
mod stock_table;

use holdfast_api::time::rfc3339;
use holdfast_sdk::model::UtcMillis;
use tokio::task::JoinSet;

use self::comparison::{Finding, compare};
use self::stock_table::TillStock;
use crate::app::App;
use crate::link::Balances;
use crate::sources;
use crate::tills::write_back::{WriteBack, WriteBackStatus};

/// The file in the agent's directory that lists the rows which differ or are skipped.
const DIFFERENCES_FILE: &str = "differences.csv";

pub fn spawn(app: &App, tasks: &mut JoinSet<()>) {
    if let Some(settings) = &app.config.write_back {
        tasks.spawn(run(app.clone(), settings.clone()));
    }
}

/// Checks the query and the statement, and writes nothing.
pub async fn preview(settings: &WriteBack) -> Result<String, String> {
    let mut text = String::from("write_back:\n");
    if let Some(table) = &settings.stock_table {
        let dir =
            tempfile::tempdir().map_err(|error| format!("cannot create a temporary directory: {error}"))?;
        let rows = TillStock::new(table, dir.path())
            .check()
            .await
            .map_err(|error| format!("write_back: {error}"))?;
        text += &format!("  the till's stock has {rows} rows\n");
    }
    text.extend(settings.file.iter().map(|file| format!("  the balances go to {}\n", file.display())));
    text.extend(settings.is_shadow.then_some("  nothing is written in shadow mode\n"));
    Ok(text)
}

async fn run(app: App, settings: WriteBack) {
    let mut till = settings.stock_table.as_ref().map(|table| TillStock::new(table, &app.config.dir));
    let (mut balances, mut status) = (Balances::default(), WriteBackStatus::default());
    loop {
        let error = run_round(&app, &settings, till.as_mut(), &mut balances, &mut status).await.err();
        app.set_warning("write_back", error.as_ref().map(|error| format!("write-back: {error}")));
        status.error = error;
        *app.write_back.lock() = Some(status.clone());
        tokio::time::sleep(settings.interval).await;
    }
}

async fn run_round(
    app: &App,
    settings: &WriteBack,
    mut till: Option<&mut TillStock<'_>>,
    balances: &mut Balances,
    status: &mut WriteBackStatus,
) -> Result<(), String> {
    let stock = match &mut till {
        Some(till) => till.read().await?,
        None => Vec::new(),
    };
    sources::drained(app).await?;
    let balances = balances.read(app).await?;
    if balances.is_empty() {
        status.paused = Some(
            "the store's balances are incomplete: they are loading, or an outbox_lost or cluster_restored notice is open"
                .to_owned(),
        );
        return Ok(());
    }
    status.paused = reason_to_pause(app, settings).await?;
    if let Some(path) = settings.file.clone().filter(|_| status.paused.is_none()) {
        let text = files::balances(&balances, settings.balance);
        app.blocking(move |_| files::replace(&path, &text)).await?;
    }
    let Some(till) = till else { return Ok(()) };
    let (source, kind) = (till.table.source.clone(), settings.balance);
    let mut rows = app.blocking(move |app| compare(app, &source, stock, &balances, kind)).await?;
    let result =
        if status.paused.is_none() { till.write(&mut rows, &mut status.written).await } else { Ok(()) };
    (status.agreeing, status.differing, status.skipped) = (0, 0, 0);
    for row in &rows {
        match row.finding {
            Finding::Agrees => status.agreeing += 1,
            Finding::Differs { .. } => status.differing += 1,
            Finding::Skipped(_) => status.skipped += 1,
        }
    }
    app.blocking(move |app| {
        files::replace(&app.config.dir.join(DIFFERENCES_FILE), &files::differences(&rows))
    })
    .await?;
    result
}

/// An upload job copies the till's stock to the cluster. With write-back, each would overwrite the other's changes.
async fn reason_to_pause(app: &App, settings: &WriteBack) -> Result<Option<String>, String> {
    if settings.is_shadow {
        return Ok(Some("shadow mode".to_owned()));
    }
    let imported_ms =
        app.with_view(|view| Ok(view.state().imported_at_ms)).await.map_err(|error| error.to_string())?;
    let resume_ms =
        imported_ms.map(|at| at.saturating_add_unsigned(settings.pause_after_import.as_secs() * 1000));
    Ok(resume_ms.filter(|at| *at > app.clock.now_ms()).map(|at| {
        format!(
            "an import has set this store's balances, as an upload job does; write-back resumes at {}",
            rfc3339(UtcMillis(at))
        )
    }))
}
