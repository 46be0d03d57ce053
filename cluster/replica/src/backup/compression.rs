//! Decompresses the records of a backup for `record`. A node streams them uncompressed, and the CLI stores them as:
//!
//! ```text
//! header line | one Zstandard frame with all records | a skippable frame with the CRC-32 of that frame
//! ```
//! Some bit flips in a frame do not change what it decodes to. The CRC-32 finds those too, so that failing media is noticed.

use std::io::{self, BufRead, BufReader, Read};

use zstd::stream::read::Decoder;

/// The first bytes of a Zstandard frame. As the length of an uncompressed record they would exceed the maximum.
const FRAME_MAGIC: [u8; 4] = [0x28, 0xb5, 0x2f, 0xfd];

/// The start of a skippable frame with four bytes of content.
const TRAILER_START: [u8; 8] = [0x50, 0x2a, 0x4d, 0x18, 4, 0, 0, 0];

/// Returns the records that follow the header line in `input`, whether they are compressed or not.
pub fn records(mut input: impl BufRead + 'static) -> io::Result<Box<dyn BufRead>> {
    let mut start = Vec::new();
    input.by_ref().take(FRAME_MAGIC.len() as u64).read_to_end(&mut start)?;
    let is_compressed = start == FRAME_MAGIC;
    let input = io::Cursor::new(start).chain(input);
    if !is_compressed {
        return Ok(Box::new(input));
    }
    let decoder = Decoder::with_buffer(Checksummed { input, crc: crc32fast::Hasher::new() })?.single_frame();
    Ok(Box::new(BufReader::new(Decompressed { decoder, is_finished: false })))
}

/// The contents of the frame. Its end is reported only after the trailer has been checked.
struct Decompressed<R: BufRead> {
    decoder: Decoder<'static, Checksummed<R>>,
    is_finished: bool,
}

impl<R: BufRead> Read for Decompressed<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.is_finished || buffer.is_empty() {
            return Ok(0);
        }
        let count = self.decoder.read(buffer)?;
        if count == 0 {
            let Checksummed { input, crc } = self.decoder.get_mut();
            let expected = [&TRAILER_START[..], &crc.clone().finalize().to_le_bytes()].concat();
            let mut trailer = Vec::new();
            input.take(expected.len() as u64 + 1).read_to_end(&mut trailer)?;
            if trailer != expected {
                let text = "the checksum at the end of its compressed data is missing or wrong";
                return Err(io::Error::new(io::ErrorKind::InvalidData, text));
            }
            self.is_finished = true;
        }
        Ok(count)
    }
}

/// Computes the CRC-32 of the bytes that are consumed.
struct Checksummed<R> {
    input: R,
    crc: crc32fast::Hasher,
}

impl<R: BufRead> Read for Checksummed<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.input.read(buffer)?;
        self.crc.update(&buffer[..count]);
        Ok(count)
    }
}

impl<R: BufRead> BufRead for Checksummed<R> {
    fn fill_buf(&mut self) -> io::Result<&[u8]> {
        self.input.fill_buf()
    }

    fn consume(&mut self, count: usize) {
        // The bytes to consume are buffered, so this does no I/O.
        if count > 0
            && let Ok(buffered) = self.input.fill_buf()
        {
            self.crc.update(&buffered[..count]);
        }
        self.input.consume(count);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(bytes: &[u8]) -> io::Result<Vec<u8>> {
        let mut all = Vec::new();
        records(BufReader::with_capacity(7, io::Cursor::new(bytes.to_vec())))?.read_to_end(&mut all)?;
        Ok(all)
    }

    #[test]
    fn no_bit_flip_truncation_or_appended_byte_goes_unnoticed() {
        let plain = b"a sale, a receipt, ".repeat(40);
        let frame = zstd::encode_all(&plain[..], 3).unwrap();
        let stored = [&frame[..], &TRAILER_START, &crc32fast::hash(&frame).to_le_bytes()].concat();
        assert_eq!((read(&stored).unwrap(), read(&plain).unwrap()), (plain.clone(), plain));
        for offset in FRAME_MAGIC.len()..stored.len() {
            assert!(read(&stored[..offset]).is_err(), "{offset} bytes");
            for bit in 0..8 {
                let mut corrupt = stored.clone();
                corrupt[offset] ^= 1 << bit;
                assert!(read(&corrupt).is_err(), "bit {bit} of byte {offset}");
            }
        }
        assert!(read(&[&stored[..], &[0]].concat()).is_err());
    }
}
