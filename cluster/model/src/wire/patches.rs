//! Rewrites a patch of a catalog entry for a cluster that is still at model version 10.

use crate::{CatalogRefusal, Command, Inventory};

impl Inventory {
    /// Converts a patch, which changes some fields of an entry, into a put of the whole entry, which model version 10 accepts. The put is
    /// conditional on the entry's current version, so it cannot undo a concurrent change. `None` if `command` is not a patch.
    #[must_use]
    pub fn patch_as_put(&self, command: &Command) -> Option<Result<Command, CatalogRefusal>> {
        let Command::PutCatalogItem(stated) = command.plain() else { return None };
        let mut options = command.options().clone();
        options.tagged.item_patch.take()?;
        Some(command.options().tagged.put_item(stated).result(self).map(|mut entry| {
            let attributes = std::mem::take(&mut entry.tagged).attributes;
            let version = self.catalog.get(&entry.item).map_or(0, |it| it.version());
            options.tagged.item_details.get_or_insert_default().attributes = Some(attributes);
            options.tagged.if_version.get_or_insert(version);
            Command::PutCatalogItem(Box::new(entry)).with_options(options)
        }))
    }
}
