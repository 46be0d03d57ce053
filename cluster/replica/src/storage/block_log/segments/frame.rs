//! The format of a segment file: a sequence of frames, each holding consecutive blocks.
//!
//! A frame's header has the first and last record number (u64), the payload's length and CRC-32, and the CRC-32 of the preceding
//! 24 bytes (u32), all little-endian. The payload is the uncompressed length (u32) and the LZ4 compression of the blocks, each
//! preceded by its last record number (u64) and its length (u32).

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;

use bytes::{Buf, BufMut, Bytes};
use lz4_flex::block::{compress_prepend_size, decompress_size_prepended};

const HEADER_BYTES: usize = 28;

#[derive(Clone)]
pub(super) struct Block {
    pub first: u64,
    pub last: u64,
    pub bytes: Bytes,
}

/// The verified header of a frame.
pub(super) struct Header {
    pub first: u64,
    pub last: u64,
    offset: u64,
    payload_bytes: u32,
    payload_crc: u32,
}

/// Encodes consecutive blocks, of which there must be at least one.
pub(super) fn encode(blocks: &[Block]) -> io::Result<Vec<u8>> {
    let length = |bytes: &[u8]| {
        u32::try_from(bytes.len()).map_err(|_| io::Error::other("a block is larger than 4 GiB"))
    };
    let mut plain = Vec::with_capacity(blocks.iter().map(|block| 12 + block.bytes.len()).sum());
    for block in blocks {
        plain.put_u64_le(block.last);
        plain.put_u32_le(length(&block.bytes)?);
        plain.put_slice(&block.bytes);
    }
    let payload = compress_prepend_size(&plain);
    let mut frame = Vec::with_capacity(HEADER_BYTES + payload.len());
    frame.put_u64_le(blocks[0].first);
    frame.put_u64_le(blocks[blocks.len() - 1].last);
    frame.put_u32_le(length(&payload)?);
    frame.put_u32_le(crc32fast::hash(&payload));
    frame.put_u32_le(crc32fast::hash(&frame));
    frame.put_slice(&payload);
    Ok(frame)
}

/// Returns false if the file ends too early.
fn read_at(file: &File, bytes: &mut [u8], offset: u64) -> io::Result<bool> {
    match file.read_exact_at(bytes, offset) {
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => Ok(false),
        read => read.map(|()| true),
    }
}

impl Header {
    /// Returns `None` if the header is corrupt or the file ends in it.
    pub fn read(file: &File, offset: u64) -> io::Result<Option<Self>> {
        let mut bytes = [0; HEADER_BYTES];
        if !read_at(file, &mut bytes, offset)? {
            return Ok(None);
        }
        let (mut fields, mut crc) = bytes.split_at(HEADER_BYTES - 4);
        Ok((crc32fast::hash(fields) == crc.get_u32_le()).then(|| Self {
            first: fields.get_u64_le(),
            last: fields.get_u64_le(),
            offset,
            payload_bytes: fields.get_u32_le(),
            payload_crc: fields.get_u32_le(),
        }))
    }

    /// Returns the offset of the next frame.
    pub fn end(&self) -> u64 {
        self.offset + HEADER_BYTES as u64 + u64::from(self.payload_bytes)
    }

    /// Returns `None` if the payload is corrupt or the file ends in it.
    pub fn read_blocks(&self, file: &File) -> io::Result<Option<Vec<Block>>> {
        let mut payload = vec![0; self.payload_bytes as usize];
        let is_intact = read_at(file, &mut payload, self.offset + HEADER_BYTES as u64)?
            && crc32fast::hash(&payload) == self.payload_crc;
        Ok(is_intact.then(|| self.decode(&payload)).flatten())
    }

    fn decode(&self, payload: &[u8]) -> Option<Vec<Block>> {
        let mut plain = Bytes::from(decompress_size_prepended(payload).ok()?);
        let (mut blocks, mut first) = (Vec::new(), self.first);
        while !plain.is_empty() {
            let (last, length) = (plain.try_get_u64_le().ok()?, plain.try_get_u32_le().ok()? as usize);
            if length > plain.len() {
                return None;
            }
            blocks.push(Block { first, last, bytes: plain.split_to(length) });
            first = last.saturating_add(1);
        }
        (blocks.last()?.last == self.last).then_some(blocks)
    }
}
