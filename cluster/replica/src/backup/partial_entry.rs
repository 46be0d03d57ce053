//! Applies a prefix of a log entry, for a restore whose target lies inside that entry.

use holdfast_model::{Command, Entry, Inventory, Request, Seq};

/// Applies the longest prefix of `entry` that produces no ledger record after `seq`, found by binary search. The whole entry must be
/// known to exceed `seq`. Returns `None` if the state should stay as it is, for example because the hold expiries that run before the
/// commands already exceed `seq`.
///
/// Records are archived before any command runs, and fewer commands only lower the limit on how many. A prefix therefore archives a
/// prefix of the entry's records, and the archive blocks in the backup remain valid.
pub(super) fn apply_prefix(inventory: &Inventory, entry: &Entry, seq: Seq) -> Option<Inventory> {
    // Without its look-up, every command of the prefix would be refused.
    let has_lookup =
        entry.requests.last().is_some_and(|last| matches!(last.command, Command::ArchiveLookup(_)));
    let (commands, lookup) = entry.requests.split_at(entry.requests.len() - usize::from(has_lookup));
    let (before, lengths) = (inventory.freeze(), prefix_lengths(commands));
    let with = |length: usize| {
        let mut inventory =
            Inventory::restore(before.chunks()).expect("the caller has checked that it loads");
        let requests = [&commands[..length], lookup].concat();
        inventory.apply_unasked(&Entry { stamp: entry.stamp, utc_offset_ms: entry.utc_offset_ms, requests });
        Some(inventory).filter(|inventory| inventory.last_seq() <= seq)
    };
    let (mut fits, mut low, mut high) = (with(0)?, 0, lengths.len());
    while low + 1 < high {
        let middle = usize::midpoint(low, high);
        match with(lengths[middle]) {
            Some(inventory) => (fits, low) = (inventory, middle),
            None => high = middle,
        }
    }
    // If the prefix only advances the clock, that time belongs to what follows the target.
    (low > 0 || fits.last_seq() > before.last_seq()).then_some(fits)
}

/// The lengths of the proper prefixes of `commands` that do not end inside an atomic batch, in ascending order.
fn prefix_lengths(commands: &[Request]) -> Vec<usize> {
    let (mut lengths, mut length) = (Vec::new(), 0);
    while let Some(request) = commands.get(length) {
        lengths.push(length);
        length += 1;
        if let Command::Atomic { commands } = request.command {
            length += commands as usize;
        }
    }
    lengths
}
