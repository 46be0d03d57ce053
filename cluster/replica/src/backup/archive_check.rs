//! Compares the archive in a backup chain with the records that replaying its log archives. Verification calls it.

use std::io;
use std::ops::RangeInclusive;

use holdfast_model::{ArchivedRecord, Seq, codec};

use super::chain::Chain;
use crate::storage::archive::block;

/// A checksum of the archived records after one position, without those that the chain is known to lack.
#[derive(Clone)]
pub(super) struct ArchiveChecksum {
    after: Seq,
    /// The last position that was added or skipped.
    reached: Seq,
    lost: Vec<RangeInclusive<Seq>>,
    hasher: crc32fast::Hasher,
}

impl ArchiveChecksum {
    /// Starts a checksum for a replay from a snapshot whose last archived record is `after`.
    pub fn new(chain: &Chain, after: Seq) -> Self {
        let after = after.max(Seq(chain.archive_start().0.saturating_sub(1)));
        let lost = chain.files.iter().flat_map(|file| file.lost.iter().cloned()).collect();
        Self { after, reached: after, lost, hasher: crc32fast::Hasher::new() }
    }

    pub fn reached(&self) -> Seq {
        self.reached
    }

    pub fn add(&mut self, record: &ArchivedRecord) {
        let position = record.position();
        if position > self.reached && !self.lost.iter().any(|lost| lost.contains(&position)) {
            self.hasher.update(&codec::encode(record));
        }
        self.reached = self.reached.max(position);
    }

    /// Describes the violation if the chain's blocks have other records than those that were added.
    pub fn compare(&self, chain: &Chain) -> io::Result<Option<String>> {
        let (after, upto) = (self.after, self.reached);
        let mut stored = Self::new(chain, after);
        chain.archive_blocks(|header, bytes| {
            if header.last > after && header.first <= upto {
                let (_, records) = block::decode(&bytes).map_err(io::Error::other)?;
                records
                    .iter()
                    .filter(|record| record.position() <= upto)
                    .for_each(|record| stored.add(record));
            }
            Ok(())
        })?;
        let is_same = stored.hasher.finalize() == self.hasher.clone().finalize();
        Ok((!is_same).then(|| {
            format!("between archived records {after} and {upto} the archive does not match the log")
        }))
    }
}
