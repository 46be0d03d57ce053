//! The summaries in sled: the figures of each store and day, the lines of the orders that are open, the evidence of the count lists,
//! and the ledger position that they include. A save is one atomic batch, so after a crash they agree with each other.
//!
//! | key | value |
//! |---|---|
//! | `d`, the store, a zero byte, the day | a [`StoreDay`] |
//! | `e` or `j`, the store, a zero byte, an offset | a piece of its evidence or [journal](super::journal) |
//! | `h`, the store, a zero byte | the lengths of those two |
//! | `o`, the order's UUID | its [`PromisedLines`] |
//! | `p` | the [`Position`] |
//!
//! Each value ends with a checksum of itself and its key.

use std::fs;
use std::io;
use std::ops::RangeInclusive;
use std::path::Path;
use std::time::Duration;

use holdfast_model::{OrderId, Seq, StoreId, UtcMillis, codec};
use holdfast_replica::storage::block_log::catch_panic;
use holdfast_replica::storage::derived_dir;
use holdfast_report::{Changes, Day, PromisedLines, StoreDay};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

/// Part of the directory's name. A release that computes or encodes the figures differently raises it, and so rebuilds them.
const FORMAT: u32 = 4;

/// sled accounts for a page by its encoded size, and takes a few times this much memory.
const CACHE_BYTES: u64 = 2 << 20;

/// sled's threads release its file lock shortly after the last handle is dropped, and a killed process shortly after the signal.
const LOCK_TRIES: u32 = 100;
const LOCK_PAUSE: Duration = Duration::from_millis(10);

const POSITION_KEY: &[u8] = b"p";

/// How far the summaries reach.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    /// The last ledger record that they include.
    pub through: Seq,
    /// The time of the oldest record after some that were trimmed before they had been read.
    pub trimmed_until: Option<UtcMillis>,
    /// See [`holdfast_report::Summary::pending`].
    pub pending: Vec<u8>,
}

pub struct SummaryStore(pub(super) sled::Db);

pub fn corrupt() -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, "a value does not match its checksum")
}

pub fn encode(key: &[u8], value: &impl Serialize) -> Vec<u8> {
    sealed(key, codec::encode(value))
}

/// Appends the checksum.
pub fn sealed(key: &[u8], mut bytes: Vec<u8>) -> Vec<u8> {
    bytes.extend(xxh3_64_with_seed(&bytes, xxh3_64(key)).to_le_bytes());
    bytes
}

pub fn decode<T: DeserializeOwned>(key: &[u8], bytes: &[u8]) -> io::Result<T> {
    codec::decode(checked(key, bytes)?).map_err(|_| corrupt())
}

/// Verifies and removes the checksum.
pub fn checked<'a>(key: &[u8], bytes: &'a [u8]) -> io::Result<&'a [u8]> {
    let (value, sum) = bytes.split_last_chunk().ok_or_else(corrupt)?;
    let is_intact = xxh3_64_with_seed(value, xxh3_64(key)) == u64::from_le_bytes(*sum);
    if is_intact { Ok(value) } else { Err(corrupt()) }
}

/// An id has no control character, so one store's keys never lie between another's.
fn day_key(store: &StoreId, day: Day) -> Vec<u8> {
    [b"d", store.as_str().as_bytes(), &[0], &(day.0 ^ i64::MIN).to_be_bytes()].concat()
}

fn parse_day_key(key: &[u8]) -> Option<(StoreId, Day)> {
    let (prefix, day) = key.strip_prefix(b"d")?.split_last_chunk()?;
    let store = std::str::from_utf8(prefix.strip_suffix(&[0])?).ok()?.parse().ok()?;
    Some((store, Day(i64::from_be_bytes(*day) ^ i64::MIN)))
}

fn order_key(order: OrderId) -> Vec<u8> {
    [b"o", &order.uuid().as_bytes()[..]].concat()
}

impl SummaryStore {
    /// Keeps the summaries of an earlier release, because a trimmed ledger could not rebuild their days. Those of 0.6 leave late counts
    /// out, and those of 0.5 also lack the count lists' evidence, the sales and the exact times of losses.
    pub fn adopt_previous(root: &Path, epoch: &str) -> io::Result<()> {
        let [current, previous @ ..] = [FORMAT, 3, 2].map(|format| root.join(format!("{epoch}-{format}")));
        let previous = previous.into_iter().find(|dir| dir.is_dir() && !current.exists());
        previous.map_or(Ok(()), |previous| fs::rename(previous, current))
    }

    /// Opens the summaries of the cluster with this `epoch`, and deletes all others.
    pub fn open(root: &Path, epoch: &str) -> io::Result<Self> {
        let dir = derived_dir::open(root, &format!("{epoch}-{FORMAT}"))?;
        let config = sled::Config::new().path(dir).cache_capacity(CACHE_BYTES).flush_every_ms(None);
        for _ in 1..LOCK_TRIES {
            match catch_panic(|| config.open()) {
                // That is how sled reports a lock that is held.
                Err(error) if error.kind() == io::ErrorKind::Other => std::thread::sleep(LOCK_PAUSE),
                opened => return opened.map(Self),
            }
        }
        catch_panic(|| config.open()).map(Self)
    }

    /// Closes the store after a failure. sled panics if its last fsync fails.
    pub fn close(self) {
        let _ = catch_panic(|| {
            drop(self);
            Ok(())
        });
    }

    pub fn delete(root: &Path) -> io::Result<()> {
        if root.is_dir() { fs::remove_dir_all(root) } else { fs::remove_file(root) }
    }

    pub(super) fn get<T: DeserializeOwned>(&self, key: &[u8]) -> io::Result<Option<T>> {
        catch_panic(|| self.0.get(key))?.map(|bytes| decode(key, &bytes)).transpose()
    }

    /// `None` if nothing has been saved.
    pub fn position(&self) -> io::Result<Option<Position>> {
        match self.get(POSITION_KEY)? {
            None if catch_panic(|| self.0.first())?.is_some() => Err(corrupt()),
            position => Ok(position),
        }
    }

    pub fn order(&self, order: OrderId) -> io::Result<Option<PromisedLines>> {
        self.get(&order_key(order))
    }

    /// Adds `changes` and the journals' `batch`, which reach up to `position`. A store that begins a day loses those before `oldest`.
    pub fn save(
        &self,
        mut batch: sled::Batch,
        changes: Changes,
        position: &Position,
        oldest: Day,
    ) -> io::Result<()> {
        for (store, day, added) in changes.days.into_iter().filter(|(_, day, _)| *day >= oldest) {
            let key = day_key(&store, day);
            let figures = if let Some(mut saved) = self.get::<StoreDay>(&key)? {
                saved.merge(&added);
                saved
            } else {
                let old = self.0.range(day_key(&store, Day(i64::MIN))..day_key(&store, oldest)).keys();
                catch_panic(|| old.collect::<Result<Vec<_>, _>>())?
                    .into_iter()
                    .for_each(|key| batch.remove(key));
                added
            };
            batch.insert(&key[..], encode(&key, &figures));
        }
        for (order, lines) in changes.orders {
            let key = order_key(order);
            match lines {
                Some(lines) => batch.insert(&key[..], encode(&key, &lines)),
                None => batch.remove(key),
            }
        }
        batch.insert(POSITION_KEY, encode(POSITION_KEY, position));
        catch_panic(|| self.0.apply_batch(batch).and_then(|()| self.0.flush())).map(drop)
    }

    /// Calls `visit` with the saved `days` of `stores`, or of all stores.
    pub fn visit_days(
        &self,
        stores: Option<&[StoreId]>,
        days: RangeInclusive<Day>,
        mut visit: impl FnMut(&StoreId, Day, &StoreDay),
    ) -> io::Result<()> {
        let stores = match stores {
            Some(stores) => stores.iter().cloned().collect(),
            None => self.stores()?,
        };
        for store in &stores {
            let mut saved = self.0.range(day_key(store, *days.start())..=day_key(store, *days.end()));
            while let Some((key, bytes)) = catch_panic(|| saved.next().transpose())? {
                let (_, day) = parse_day_key(&key).ok_or_else(corrupt)?;
                visit(store, day, &decode(&key, &bytes)?);
            }
        }
        Ok(())
    }

    fn stores(&self) -> io::Result<std::collections::BTreeSet<StoreId>> {
        let (mut stores, mut after) = (std::collections::BTreeSet::new(), b"d".to_vec());
        while let Some((key, _)) =
            catch_panic(|| self.0.get_gt(&after))?.filter(|(key, _)| key.starts_with(b"d"))
        {
            let (store, _) = parse_day_key(&key).ok_or_else(corrupt)?;
            after = day_key(&store, Day(i64::MAX));
            stores.insert(store);
        }
        Ok(stores)
    }
}
