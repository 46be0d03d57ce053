//! Configures `lsm-tree`, translates its failures, and does the file handling that it lacks.

use std::collections::HashSet;
use std::fs::{self, File};
use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use std::sync::Arc;

use lsm_tree::compaction::{Factory, Leveled};
use lsm_tree::config::PinningPolicy;
use lsm_tree::file::{CURRENT_VERSION_FILE, TABLES_FOLDER};
use lsm_tree::{AbstractTree, AnyTree, Cache, Config, DescriptorTable, SequenceNumberCounter, Table};
use xxhash_rust::xxh3::xxh3_128;

use crate::storage::block_log::is_corrupt;

/// The most table files that stay open for look-ups.
const OPEN_FILES: usize = 64;

/// The size of the tables that a compaction writes.
pub const TABLE_BYTES: u64 = 32 << 20;

/// How many flushed runs are merged at once. More of them mean less write amplification, and more filters for a look-up to probe.
const RUNS_PER_MERGE: u8 = 6;

/// The size of a level relative to the one above it.
const LEVEL_RATIO: f32 = 6.0;

pub fn corrupt(why: impl std::fmt::Display) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, why.to_string())
}

/// Calls the engine, and reports every sign of corruption as [`io::ErrorKind::InvalidData`]. That includes a panic, which is how its
/// decoders reject some input. The tree is then discarded, so a broken invariant in it does no harm.
pub fn call<T>(work: impl FnOnce() -> lsm_tree::Result<T>) -> io::Result<T> {
    match catch_unwind(AssertUnwindSafe(work)) {
        Ok(Ok(done)) => Ok(done),
        Ok(Err(lsm_tree::Error::Io(error))) if !is_corrupt(&error) => Err(error),
        Ok(Err(error)) => Err(corrupt(error)),
        Err(_) => Err(corrupt("the storage engine panicked")),
    }
}

/// Opens or creates a tree. `versions` advances whenever its set of tables changes.
pub fn open(
    dir: &Path,
    cache_bytes: u64,
    versions: &SequenceNumberCounter,
    filter: Option<Arc<dyn Factory>>,
) -> io::Result<AnyTree> {
    // Filters and block indexes are partitioned and not pinned, so that they count against the cache.
    let config = Config::new(dir, versions.clone(), SequenceNumberCounter::default())
        .use_cache(Arc::new(Cache::with_capacity_bytes(cache_bytes)))
        .use_descriptor_table(Some(Arc::new(DescriptorTable::new(OPEN_FILES))))
        .filter_block_partitioning_policy(PinningPolicy::all(true))
        .index_block_partitioning_policy(PinningPolicy::all(true))
        .filter_block_pinning_policy(PinningPolicy::disabled())
        .index_block_pinning_policy(PinningPolicy::disabled())
        .with_compaction_filter_factory(filter);
    call(|| {
        let tree = config.open()?;
        versions.fetch_max(tree.get_highest_persisted_seqno().map_or(0, |highest| highest + 1));
        Ok(tree)
    })
}

pub fn strategy() -> Arc<Leveled> {
    let leveled = Leveled::default().with_l0_threshold(RUNS_PER_MERGE).with_table_target_size(TABLE_BYTES);
    Arc::new(leveled.with_level_ratio_policy(vec![LEVEL_RATIO]))
}

/// Returns whether `dir` has a tree, and verifies the checksum of its manifest. The engine writes that checksum but never reads it,
/// so a bit flip could drop a table, and its ids would be taken for new ones.
pub fn has_intact_manifest(dir: &Path) -> io::Result<bool> {
    let current = match fs::read(dir.join(CURRENT_VERSION_FILE)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(false),
        read => read?,
    };
    let (version, checksum) =
        current.split_first_chunk().ok_or_else(|| corrupt("its manifest has no name"))?;
    let manifest = fs::read(dir.join(format!("v{}", u64::from_le_bytes(*version))))?;
    if checksum.starts_with(&xxh3_128(&manifest).to_le_bytes()) {
        Ok(true)
    } else {
        Err(corrupt("the checksum of its manifest is wrong"))
    }
}

/// Deletes the files that a failed flush or compaction left. The engine does so only when it opens, which is too late for a full
/// disk. Nothing else may use the tree meanwhile.
pub fn remove_orphans(dir: &Path, tree: &AnyTree) -> io::Result<()> {
    let live: HashSet<u64> = call(|| Ok(tree.current_version().iter_tables().map(Table::id).collect()))?;
    for file in fs::read_dir(dir.join(TABLES_FOLDER))? {
        let file = file?;
        let id = file.file_name().to_str().and_then(|name| name.parse().ok());
        if id.is_some_and(|id| !live.contains(&id)) {
            fs::remove_file(file.path())?;
        }
    }
    Ok(())
}

/// Makes `dir` an empty directory. The pointer to the manifest goes first, and durably, so that a crash cannot revive the tree.
pub fn reset(dir: &Path) -> io::Result<()> {
    if dir.is_file() {
        fs::remove_file(dir)?;
    }
    fs::create_dir_all(dir)?;
    let current = dir.join(CURRENT_VERSION_FILE);
    if current.is_file() {
        fs::remove_file(current)?;
        File::open(dir)?.sync_all()?;
    }
    for file in fs::read_dir(dir)? {
        let file = file?;
        if file.file_type()?.is_dir() {
            fs::remove_dir_all(file.path())?;
        } else {
            fs::remove_file(file.path())?;
        }
    }
    Ok(())
}
