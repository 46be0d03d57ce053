//! Converts a view of releases 0.1 to 0.3, which is a sled database, when it is first opened.
//!
//! | key | value |
//! |---|---|
//! | `c` | [`ReleasedMark`] |
//! | `r` store NUL item | a row |
//! | `t` store NUL item NUL transfer | an open transfer to the row |
//! | `d`, `q` | present once the view has reached the details level 5, or 7 |
//! | `s` store | the [`Head`] of the store's outbox |
//! | `o` store NUL sequence | the byte 1, the store's previous sequence number, and a movement as JSON |
//! | `p` subscription | a delivery position |

use std::panic::{AssertUnwindSafe, catch_unwind};

use holdfast_api::Epoch;
use holdfast_sdk::model::SubscriptionId;
use serde::Deserialize;
use xxhash_rust::xxh3::xxh3_128;

use super::database::FILE_NAME;
use super::directory::{Directory, LOCK_NAME, retry_while_blocked};
use crate::view::error::ViewError;
use crate::view::generation::Generation;
use crate::view::outbox::StoreOutbox;
use crate::view::packed::PackedRow;
use crate::view::record::{Entry, Head, Mark, decode};
use crate::view::state::Change;

/// The file that identifies a sled database. Deleting it commits the conversion, and a crash before that starts it again.
const SLED_CONFIG: &str = "conf";
/// The size of sled's page cache.
const CACHE_BYTES: u64 = 64 << 20;
/// The kinds of keys in the order of conversion, in which an outbox's head precedes its entries.
const KINDS: [u8; 7] = *b"rtdqsop";
/// The kinds of keys that the mark's checksum covers.
const CHECKSUMMED: [u8; 5] = *b"rtdqs";

#[derive(Deserialize)]
struct ReleasedMark {
    epoch: Epoch,
    seq: u64,
    at_ms: i64,
    base: u64,
    rows: u64,
    /// The wrapping sum of [`checksum`].
    checksum: u128,
}

pub fn is_in(dir: &Directory) -> bool {
    dir.path.join(SLED_CONFIG).exists()
}

/// Converts the view in place, or returns `None` if its build was interrupted.
pub fn convert(dir: Directory, number: u64) -> Result<Option<Generation>, ViewError> {
    let converting = AssertUnwindSafe(|| {
        let config = sled::Config::new().path(&dir.path).cache_capacity(CACHE_BYTES);
        let db = retry_while_blocked(|| Ok(config.open()?))?;
        let Some(mark) = db.get(b"c")? else { return Ok(None) };
        let ReleasedMark { epoch, seq, at_ms, base, rows, checksum } = decode(&mark)?;
        tracing::info!(rows, "converting the view of an earlier release");
        dir.remove(|name| name.starts_with(FILE_NAME))?;
        let view = Generation::create(dir, number, Mark { epoch, seq, at_ms, base, details_level: 0 })?;
        if (copy(&db, &view)?, view.row_count()) != (checksum, rows) {
            return Err(ViewError::damaged("its rows do not match its checksum"));
        }
        view.finish()?;
        drop(db);
        view.dir.remove(|name| name == SLED_CONFIG)?;
        remove_remains(&view.dir)?;
        Ok(Some(view))
    });
    // sled panics on some kinds of corruption.
    catch_unwind(converting).unwrap_or_else(|_| Err(ViewError::damaged("sled panicked")))
}

/// Deletes what is left of sled's files in a converted view.
pub fn remove_remains(dir: &Directory) -> Result<(), ViewError> {
    dir.remove(|name| name != LOCK_NAME && !name.starts_with(FILE_NAME))
}

/// Copies the contents of `db`, and returns their checksum.
fn copy(db: &sled::Db, view: &Generation) -> Result<u128, ViewError> {
    let mut sum = 0_u128;
    for kind in KINDS {
        for pair in db.scan_prefix([kind]) {
            let (key, value) = pair?;
            if CHECKSUMMED.contains(&kind) {
                sum = sum.wrapping_add(checksum(&key, &value));
            }
            let mut state = view.state.write();
            match kind {
                b'd' => state.mark.details_level = 5,
                b'q' => state.mark.details_level = 7,
                _ => state
                    .change(change(&key, &value).ok_or_else(|| ViewError::damaged("a record is malformed"))?),
            }
            drop(state);
            view.limit_unsaved()?;
        }
    }
    Ok(sum)
}

/// The change that creates a stored value, or `None` if it is malformed.
pub fn change(key: &[u8], value: &[u8]) -> Option<Change> {
    let (kind, key) = key.split_first()?;
    let mut parts = key.splitn(3, |&byte| byte == 0);
    let mut part = || str::from_utf8(parts.next()?).ok();
    Some(match kind {
        b'r' => {
            Change::Row(part()?.parse().ok()?, part()?.parse().ok()?, Some(PackedRow::from_encoded(value)))
        }
        b't' => Change::Transfer(
            part()?.parse().ok()?,
            part()?.parse().ok()?,
            part()?.to_owned(),
            decode(value).ok()?,
        ),
        b's' => Change::Outbox(
            part()?.parse().ok()?,
            Box::new(StoreOutbox::ending_at(decode::<Head>(value).ok()?.last)),
        ),
        b'o' => {
            let (prev, json) = value.strip_prefix(&[1])?.split_first_chunk()?;
            let (seq, prev) = (u64::from_be_bytes(*key.last_chunk()?), u64::from_be_bytes(*prev));
            Change::Append(
                part()?.parse().ok()?,
                Entry { seq, prev, json: str::from_utf8(json).ok()?.to_owned() },
            )
        }
        b'p' => Change::Position(
            SubscriptionId::from_uuid(uuid::Uuid::from_slice(key).ok()?),
            Some(decode(value).ok()?),
        ),
        _ => return None,
    })
}

/// The hash that one key and value add to the mark's checksum.
pub fn checksum(key: &[u8], value: &[u8]) -> u128 {
    xxh3_128(&[&xxh3_128(key).to_le_bytes(), value].concat())
}
