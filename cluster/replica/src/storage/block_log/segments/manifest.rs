//! The manifest: the layout and the notes as of the last flush. Writing it is the store's only commit point.
//!
//! There are two copies, overwritten in place one after the other. A torn write or a bit flip leaves the other copy, and
//! trimming can commit on a full disk. A copy has the body's length and CRC-32 (u32), then the body: the format version (u32),
//! the generation (u64) and the encoded `Manifest`.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use bytes::{Buf, BufMut};
use holdfast_model::codec;
use serde::{Deserialize, Serialize};

use super::layout::Layout;
use crate::storage::block_log::is_corrupt;
use crate::types::Blob;

const COPIES: [&str; 2] = ["manifest-a", "manifest-b"];
const FORMAT_VERSION: u32 = 1;

#[derive(Clone, Default, Serialize, Deserialize)]
pub(super) struct Manifest {
    pub layout: Layout,
    pub notes: BTreeMap<String, Blob>,
}

pub(super) struct ManifestFiles {
    dir: PathBuf,
    generation: u64,
    /// The copy to overwrite first. The other one is intact and durable.
    stale: usize,
    /// The encoded manifest that both copies hold, if they agree.
    committed: Option<Vec<u8>>,
    /// The error of a failed fsync. The kernel may have dropped the dirty pages, so no later flush may succeed.
    failure: Option<(io::ErrorKind, String)>,
}

impl ManifestFiles {
    /// Also returns the newest intact manifest, if there is one.
    pub fn open(dir: &Path) -> io::Result<(Self, Option<Manifest>)> {
        let copies = [read(&dir.join(COPIES[0]))?, read(&dir.join(COPIES[1]))?];
        let newest = usize::from(copies[1] > copies[0]);
        let mut files =
            Self { dir: dir.to_owned(), generation: 0, stale: 1 - newest, committed: None, failure: None };
        let Some((generation, encoded)) = &copies[newest] else { return Ok((files, None)) };
        files.generation = *generation;
        // A killed process may have left a copy in the page cache only.
        for (name, _) in COPIES.iter().zip(&copies).filter(|(_, copy)| copy.is_some()) {
            files.sync(&File::open(dir.join(name))?)?;
        }
        files.committed = (copies[0] == copies[1]).then(|| encoded.clone());
        let manifest = codec::decode(encoded)
            .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, format!("the manifest: {error}")))?;
        Ok((files, Some(manifest)))
    }

    /// Fails if an earlier fsync did.
    pub fn check(&self) -> io::Result<()> {
        self.failure.as_ref().map_or(Ok(()), |(kind, text)| Err(io::Error::new(*kind, text.clone())))
    }

    pub fn sync(&mut self, file: &File) -> io::Result<()> {
        file.sync_all().inspect_err(|error| self.failure = Some((error.kind(), error.to_string())))
    }

    pub fn sync_dir(&mut self) -> io::Result<()> {
        self.sync(&File::open(&self.dir)?)
    }

    /// Makes `manifest` durable. The frames that it refers to must be durable already.
    pub fn commit(&mut self, manifest: &Manifest) -> io::Result<()> {
        let encoded = codec::encode(manifest);
        if self.committed.as_ref() == Some(&encoded) {
            return Ok(());
        }
        let may_create = self.committed.take().is_none();
        self.generation += 1;
        let body = [&FORMAT_VERSION.to_le_bytes()[..], &self.generation.to_le_bytes(), &encoded].concat();
        let mut bytes = Vec::with_capacity(8 + body.len());
        bytes.put_u32_le(u32::try_from(body.len()).map_err(io::Error::other)?);
        bytes.put_u32_le(crc32fast::hash(&body));
        bytes.put_slice(&body);
        for _ in COPIES {
            let path = self.dir.join(COPIES[self.stale]);
            let file = File::options().write(true).create(true).truncate(false).open(path)?;
            file.write_all_at(&bytes, 0)?;
            self.sync(&file)?;
            if may_create {
                self.sync_dir()?;
            }
            self.stale = 1 - self.stale;
        }
        self.committed = Some(encoded);
        Ok(())
    }
}

/// Returns a copy's generation and encoded manifest, or `None` if it is missing or corrupt.
fn read(path: &Path) -> io::Result<Option<(u64, Vec<u8>)>> {
    let bytes = match fs::read(path) {
        Err(error) if is_corrupt(&error) => return Ok(None),
        read => read?,
    };
    let parse = |mut bytes: &[u8]| {
        let (length, crc) = (bytes.try_get_u32_le().ok()?, bytes.try_get_u32_le().ok()?);
        let mut body = bytes.get(..length as usize).filter(|body| crc32fast::hash(body) == crc)?;
        Some((body.try_get_u32_le().ok()?, body.try_get_u64_le().ok()?, body.to_vec()))
    };
    match parse(&bytes) {
        None => Ok(None),
        Some((FORMAT_VERSION, generation, encoded)) => Ok(Some((generation, encoded))),
        Some((version, ..)) => Err(io::Error::new(
            io::ErrorKind::Unsupported,
            format!("{} has format version {version}, which needs a newer release", path.display()),
        )),
    }
}
