//! Compresses a backup while it is downloaded, so that the work falls on this machine and not on the node.
//!
//! The header line stays readable, because it names the base of the next incremental backup. The rest becomes one Zstandard frame,
//! followed by a skippable frame with its CRC-32. `holdfast-node` reads this in `holdfast_replica::backup`.

use std::io::{self, Write};

use bytes::Bytes;
use futures_util::{Stream, StreamExt, TryStreamExt, stream};
use zstd::stream::write::Encoder;

use crate::output::failure::Failure;

/// Zstandard's default. Higher levels save little, and a node disconnects a reader that falls behind.
const LEVEL: i32 = 3;

/// The start of a skippable frame with four bytes of content.
const TRAILER_START: [u8; 8] = [0x50, 0x2a, 0x4d, 0x18, 4, 0, 0, 0];

/// How a backup is stored.
#[derive(Debug, Clone, Copy)]
pub struct Compression {
    /// Store the backup uncompressed.
    pub no_compress: bool,
}

impl Compression {
    /// Turns the chunks that a node sends into the chunks to store.
    pub(in crate::backup) fn apply(
        self,
        parts: impl Stream<Item = Result<Bytes, Failure>>,
    ) -> impl Stream<Item = Result<Bytes, Failure>> {
        if self.no_compress {
            return parts.left_stream();
        }
        let failed = |error: io::Error| Failure::Check(format!("cannot compress the backup: {error}"));
        let start = Some((Box::pin(parts), Compressor::new()));
        let compressed = stream::try_unfold(start, move |state| async move {
            let Some((mut parts, compressor)) = state else { return Ok(None) };
            let mut compressor = compressor.map_err(failed)?;
            Ok::<_, Failure>(Some(match parts.try_next().await? {
                Some(part) => (compressor.push(&part).map_err(failed)?, Some((parts, Ok(compressor)))),
                None => (compressor.finish().map_err(failed)?, None),
            }))
        });
        compressed.right_stream()
    }
}

struct Compressor {
    encoder: Encoder<'static, Vec<u8>>,
    crc: crc32fast::Hasher,
    is_in_header: bool,
}

impl Compressor {
    fn new() -> io::Result<Self> {
        Ok(Self {
            encoder: Encoder::new(Vec::new(), LEVEL)?,
            crc: crc32fast::Hasher::new(),
            is_in_header: true,
        })
    }

    /// Returns the output that `part` completes, which may be empty.
    fn push(&mut self, part: &[u8]) -> io::Result<Bytes> {
        let mut header_bytes = 0;
        if self.is_in_header {
            let newline = part.iter().position(|&byte| byte == b'\n');
            self.is_in_header = newline.is_none();
            header_bytes = newline.map_or(part.len(), |offset| offset + 1);
        }
        let (header, records) = part.split_at(header_bytes);
        self.encoder.write_all(records)?;
        let compressed = std::mem::take(self.encoder.get_mut());
        self.crc.update(&compressed);
        Ok([header, &compressed].concat().into())
    }

    fn finish(mut self) -> io::Result<Bytes> {
        let compressed = self.encoder.finish()?;
        self.crc.update(&compressed);
        Ok([&compressed[..], &TRAILER_START, &self.crc.finalize().to_le_bytes()].concat().into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn the_header_stays_readable_wherever_the_chunks_are_split() {
        let (header, records) = (b"holdfast-backup 1 index=7\n", b"a record\n".repeat(500));
        let backup = [&header[..], &records].concat();
        for chunk_bytes in [1, header.len() - 1, header.len(), header.len() + 1, backup.len()] {
            let parts = stream::iter(backup.chunks(chunk_bytes).map(|part| Ok(Bytes::copy_from_slice(part))));
            let stored: Vec<Bytes> =
                Compression { no_compress: false }.apply(parts).try_collect().await.unwrap();
            let stored = stored.concat();
            assert!(stored.len() < backup.len() / 10);
            assert_eq!(zstd::decode_all(stored.strip_prefix(header).unwrap()).unwrap(), records);
        }
    }
}
