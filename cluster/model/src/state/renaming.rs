//! Replaces the ids of merged items (aliases) in a command before it is applied. Facts and tallies are left to the rules that resolve their
//! codes. Creating, retiring and reactivating a row never follow an alias, or retiring the old id would retire the new one.

use crate::{Command, Goods, Inventory, ItemId, Line, OrderAction, RowKey, Source, SourcedLine, StoreId};

/// An item that a command names, and its store unless a group supplies it.
type Named<'a> = (Option<&'a StoreId>, &'a mut ItemId);

impl Inventory {
    /// A copy of `command` with each alias replaced by the id that it resolves to, or `None` if nothing would change.
    pub(crate) fn without_aliases(&self, command: &Command) -> Option<Command> {
        if !self.catalog.has_aliases() {
            return None;
        }
        // Avoid the clone if no id is an alias. A qualified command is always examined, because its options name rows too.
        let mut may_have_alias = matches!(command, Command::Qualified(_));
        command.for_each_id(|id| {
            may_have_alias |= ItemId::verbatim(id).is_ok_and(|item| self.merged_into(&item).is_some());
        });
        let mut renamed = may_have_alias.then(|| command.clone())?;
        for (store, item) in named_items(&mut renamed) {
            *item = match store {
                Some(store) if command.order().is_some() => self.ordered_as(store, item),
                Some(store) => self.stocked_as(store, item),
                None => self.follow_aliases(item, |alias| self.has_rows(alias)).clone(),
            };
        }
        (renamed != *command).then_some(renamed)
    }

    /// Like [`Self::stocked_as`], for a command on an order. A row that was removed before the merge keeps its id until the store has a row
    /// for the merge's target, because ended orders still name it.
    fn ordered_as(&self, store: &StoreId, item: &ItemId) -> ItemId {
        let slot = self.row_slot(store, item).map(|slot| self.current_slot(slot));
        slot.map_or_else(|| self.stocked_as(store, item), |slot| self.row_key(slot).item)
    }
}

/// Mutable references to the item ids in `command` that follow aliases, each with its store.
fn named_items(command: &mut Command) -> Vec<Named<'_>> {
    match command {
        Command::Qualified(qualified) => {
            let options = &mut qualified.options;
            let picked = options.if_picked.iter_mut().map(|(row, _)| row);
            let rows = options.forced.iter_mut().chain(picked).chain(&mut qualified.only_row);
            rows.map(of_row).chain(named_items(&mut qualified.command)).collect()
        }
        Command::Adjust { store, item, .. }
        | Command::SetPolicy { store, item, .. }
        | Command::SetLowStock { store, item, .. }
        | Command::Transfer { to: store, item, .. }
        | Command::Ship { to: store, item, .. } => vec![(Some(store), item)],
        Command::Reserve { lines, .. }
        | Command::Block { lines, .. }
        | Command::Confirm { lines: Some(lines), .. }
        | Command::Release { lines: Some(lines), .. }
        | Command::Unblock { lines: Some(lines), .. } => of_lines(lines),
        Command::ReserveSourced { lines, .. } | Command::ReplaceHoldLines { lines, .. } => of_sourced(lines),
        Command::Order { action, .. } => match action {
            OrderAction::Place { lines, .. }
            | OrderAction::ReplaceLines { lines, .. }
            | OrderAction::Fulfil { lines: Some(lines), .. }
            | OrderAction::CancelLines { lines: Some(lines), .. } => of_lines(lines),
            OrderAction::Return(request) => of_lines(&mut request.lines),
            OrderAction::ReplaceSourced { lines, .. } => of_sourced(lines),
            OrderAction::Edit(request) => of_sourced(&mut request.lines),
            OrderAction::Checkout(checkout) => match &mut checkout.goods {
                Goods::Lines { lines, .. } => of_sourced(lines),
                Goods::Cart(_) => Vec::new(),
            },
            OrderAction::Pick { lines, cleared } => {
                let picked = of_lines(lines.as_deref_mut().unwrap_or_default());
                cleared.iter_mut().map(of_row).chain(picked).collect()
            }
            _ => Vec::new(),
        },
        _ => Vec::new(),
    }
}

const fn of_row(row: &mut RowKey) -> Named<'_> {
    (Some(&row.store), &mut row.item)
}

fn of_lines(lines: &mut [Line]) -> Vec<Named<'_>> {
    lines.iter_mut().map(|line| (Some(&line.store), &mut line.item)).collect()
}

fn of_sourced(lines: &mut [SourcedLine]) -> Vec<Named<'_>> {
    let named = lines.iter_mut().map(|line| match &line.source {
        Source::Store(store) => (Some(store), &mut line.item),
        Source::Group { .. } => (None, &mut line.item),
    });
    named.collect()
}
