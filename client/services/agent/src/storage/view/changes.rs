//! Applies the stream of a store's changes. Each line is stored with its resume token, so a load continues after a restart.

use holdfast_api::{Epoch, StoreChanges};
use holdfast_sdk::CopyStart;
use serde::{Deserialize, Serialize};

use super::{Copy, View, to_json};

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct StreamPosition {
    epoch: Epoch,
    /// `None` until the first line.
    token: Option<String>,
    load: Option<Load>,
    /// An agent up to release 0.6 has dropped `minShelfLifeDays` from the entries that it received, so its catalog is loaded again.
    #[serde(default)]
    keeps_shelf_lives: bool,
}

/// A load that is incomplete. Look-ups use the previous copy meanwhile.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
struct Load {
    has_rows: bool,
    started_ms: i64,
}

impl View {
    /// Tells where the stream starts in the history `epoch`, and prepares a load if it cannot resume.
    pub fn start_stream(
        &mut self,
        epoch: &Epoch,
        must_reload: bool,
        now_ms: i64,
    ) -> rusqlite::Result<CopyStart> {
        let known = self.state.stream.as_ref().filter(|it| it.epoch == *epoch && !must_reload);
        if let Some(token) = known.filter(|it| it.keeps_shelf_lives).and_then(|it| it.token.clone()) {
            return Ok(CopyStart::Resume(token));
        }
        let wants_rows = must_reload || known.and_then(|it| it.load).is_some_and(|load| load.has_rows);
        let cursor = self.state.cursor.clone().filter(|it| it.epoch.as_ref() == Some(epoch) && !wants_rows);
        let load = Some(Load { has_rows: cursor.is_none(), started_ms: now_ms });
        self.write(|view| {
            Copy::ALL.into_iter().try_for_each(|copy| view.begin_copy(copy))?;
            view.state.stream =
                Some(StreamPosition { epoch: epoch.clone(), token: None, load, keeps_shelf_lives: true });
            Ok(())
        })?;
        Ok(cursor.map_or(CopyStart::Load, CopyStart::RowsAt))
    }

    /// Applies one line of the stream that [`Self::start_stream`] has started, and tells whether it completes a load.
    pub fn apply_changes(
        &mut self,
        changes: StoreChanges,
        now_ms: i64,
        current_at_ms: Option<i64>,
    ) -> rusqlite::Result<bool> {
        self.write(|view| {
            let position = view.state.stream.as_mut().expect("the stream has been started");
            let load = if changes.loading { position.load } else { position.load.take() };
            position.token = Some(changes.resume.clone());
            if changes.catalog_digest.is_some() {
                view.state.scale_labels.clone_from(&changes.scale_labels);
            }
            if let Some(load) = load {
                view.load(&changes, load, now_ms)?;
            }
            if changes.loading {
                return Ok(false);
            }
            view.change(changes, now_ms, current_at_ms).map(|()| load.is_some())
        })
    }

    fn load(&mut self, changes: &StoreChanges, load: Load, now_ms: i64) -> rusqlite::Result<()> {
        self.load_rows(&changes.rows, now_ms)?;
        self.load_catalog(&changes.items)?;
        self.put_transfers("new_incoming", &changes.transfers)?;
        if changes.loading {
            return Ok(());
        }
        if load.has_rows {
            self.finish_copy(Copy::Rows, |state| state.current_at_ms = load.started_ms)?;
        }
        self.finish_copy(Copy::Incoming, |_| {})?;
        self.finish_catalog(load.started_ms)
    }

    fn change(
        &mut self,
        changes: StoreChanges,
        now_ms: i64,
        current_at_ms: Option<i64>,
    ) -> rusqlite::Result<()> {
        self.apply_feed(changes.movements, changes.cursor, now_ms, current_at_ms)?;
        self.put_transfers("incoming", &changes.transfers)?;
        for (table, column, ids) in
            [("stock", "item", changes.removed_rows), ("incoming", "transfer", changes.removed_transfers)]
        {
            if !ids.is_empty() {
                let sql = format!("DELETE FROM {table} WHERE {column} IN (SELECT value FROM json_each(?))");
                self.connection.execute(&sql, [to_json(&ids)])?;
            }
        }
        self.state.catalog_digest = changes.catalog_digest.or(self.state.catalog_digest.take());
        self.change_catalog(&changes.items, &changes.removed_items, now_ms)
    }
}
