//! The format of an encrypted backup, and its keys.
//!
//! ```text
//! header line | holdfast-encrypted recipients=FINGERPRINT | the whole plain file in the age format | CRC-32 of all before it
//! ```
//! The header line has only positions and digests. With it and the checksum, the scheduler continues, checks and prunes backups
//! that it cannot decrypt.

use std::fs::File;
use std::io::{self, BufRead, BufReader, BufWriter, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use age::stream::StreamWriter;
use age::{DecryptError, Decryptor, Encryptor, x25519};
use bytes::Bytes;
use futures_util::{Stream, StreamExt, TryStreamExt, stream};
use parking_lot::Mutex;
use sha2::{Digest, Sha256};

use super::header::{BackupHeader, ENCRYPTED_MAGIC};
use crate::output::failure::Failure;

const CHECKSUM_BYTES: u64 = 4;

/// An identity file has a few lines. The limit stops a backup that was passed by mistake from being read into memory.
const MAX_IDENTITY_FILE_BYTES: u64 = 1 << 20;

/// The public keys that backups are encrypted to. Without any, backups are plain.
#[derive(Debug, Clone, Default)]
pub struct Recipients(Vec<x25519::Recipient>);

impl Recipients {
    /// Parses age public keys. Blank values are ignored, so that an empty setting means no encryption.
    pub fn parse(texts: &[String]) -> Result<Self, Failure> {
        let parse = |text: &str| {
            text.parse().map_err(|why| {
                let shown = if text.to_uppercase().contains("AGE-SECRET-KEY") {
                    "the value is an identity, which must stay off this host".to_owned()
                } else {
                    format!("{text:?} is not an age X25519 recipient ({why})")
                };
                Failure::Usage(format!(
                    "--encrypt-to: {shown}; pass the public key, age1…, that `age-keygen -y FILE` prints"
                ))
            })
        };
        let texts = texts.iter().map(|text| text.trim()).filter(|text| !text.is_empty());
        texts.map(parse).collect::<Result<_, _>>().map(Self)
    }

    /// Identifies the set of recipients, whatever their order. Returns `None` if there are none.
    pub(in crate::backup) fn fingerprint(&self) -> Option<String> {
        let keys: std::collections::BTreeSet<String> = self.0.iter().map(ToString::to_string).collect();
        let digest = Sha256::digest(Vec::from_iter(keys).join(","));
        (!self.0.is_empty()).then(|| digest[..8].iter().map(|byte| format!("{byte:02x}")).collect())
    }

    /// Turns the chunks of the plain file with the header `head` into the chunks to store. `is_inconsistent` records that its state
    /// failed a check, which cannot be repeated without the identity.
    pub(in crate::backup) fn encrypt<S: Stream<Item = Result<Bytes, Failure>>>(
        &self,
        head: &BackupHeader,
        is_inconsistent: bool,
        parts: S,
    ) -> impl Stream<Item = Result<Bytes, Failure>> + use<S> {
        let Some(fingerprint) = self.fingerprint() else { return parts.left_stream() };
        let state = if is_inconsistent { " inconsistent=1" } else { "" };
        let clear = format!("{}\n{ENCRYPTED_MAGIC}recipients={fingerprint}{state}\n", head.line());
        let failed = |error: io::Error| Failure::Check(format!("cannot encrypt the backup: {error}"));
        let start = Some((Box::pin(parts), Encrypter::new(&self.0, clear)));
        let encrypted = stream::try_unfold(start, move |state| async move {
            let Some((mut parts, encrypter)) = state else { return Ok(None) };
            let mut encrypter = encrypter.map_err(failed)?;
            Ok::<_, Failure>(Some(match parts.try_next().await? {
                Some(part) => (encrypter.push(&part).map_err(failed)?, Some((parts, Ok(encrypter)))),
                None => (encrypter.finish().map_err(failed)?, None),
            }))
        });
        encrypted.right_stream()
    }
}

/// Collects the output of a [`StreamWriter`], which gives no access to the writer that it wraps.
#[derive(Clone)]
struct SharedBuffer(Arc<Mutex<Vec<u8>>>);

impl Write for SharedBuffer {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.lock().write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

struct Encrypter {
    writer: StreamWriter<SharedBuffer>,
    output: SharedBuffer,
    crc: crc32fast::Hasher,
}

impl Encrypter {
    fn new(recipients: &[x25519::Recipient], clear: String) -> io::Result<Self> {
        let output = SharedBuffer(Arc::new(Mutex::new(clear.into_bytes())));
        let encryptor = Encryptor::with_recipients(recipients.iter().map(|recipient| recipient as _));
        let writer = encryptor.map_err(io::Error::other)?.wrap_output(output.clone())?;
        Ok(Self { writer, output, crc: crc32fast::Hasher::new() })
    }

    /// Returns the output that `part` completes, which may be empty.
    fn push(&mut self, part: &[u8]) -> io::Result<Bytes> {
        self.writer.write_all(part)?;
        let output = std::mem::take(&mut *self.output.0.lock());
        self.crc.update(&output);
        Ok(output.into())
    }

    fn finish(mut self) -> io::Result<Bytes> {
        let mut output = std::mem::take(&mut *self.writer.finish()?.0.lock());
        self.crc.update(&output);
        output.extend(self.crc.finalize().to_le_bytes());
        Ok(output.into())
    }
}

/// Returns whether an encrypted file matches its checksum.
pub fn is_intact(path: &Path) -> io::Result<bool> {
    let file = File::open(path)?;
    let Some(size) = file.metadata()?.len().checked_sub(CHECKSUM_BYTES) else { return Ok(false) };
    let (mut content, mut crc) =
        (BufReader::with_capacity(1 << 16, file).take(size), crc32fast::Hasher::new());
    while let buffered @ [_, ..] = content.fill_buf()? {
        crc.update(buffered);
        let count = buffered.len();
        content.consume(count);
    }
    let mut stored = Vec::new();
    content.into_inner().read_to_end(&mut stored)?;
    Ok(stored == crc.finalize().to_le_bytes())
}

/// The private keys that `restore` and `backup verify` decrypt with.
#[derive(Clone, Default)]
pub struct Identities(Vec<x25519::Identity>);

impl Identities {
    /// Reads files as `age-keygen` writes them: one key a line, with comments.
    pub fn read(paths: &[PathBuf]) -> Result<Self, Failure> {
        let mut identities = Vec::new();
        for path in paths {
            let failed =
                |why: &dyn std::fmt::Display| Failure::Usage(format!("--identity {}: {why}", path.display()));
            let (mut bytes, before) = (Vec::new(), identities.len());
            let file = File::open(holdfast_process::expand_home(path).map_err(|error| failed(&error))?);
            file.and_then(|file| file.take(MAX_IDENTITY_FILE_BYTES).read_to_end(&mut bytes))
                .map_err(|error| failed(&error))?;
            for (number, line) in (1..).zip(String::from_utf8_lossy(&bytes).lines().map(str::trim)) {
                if !line.is_empty() && !line.starts_with('#') {
                    let invalid = |_| {
                        failed(&format!(
                            "line {number} is not a key from age-keygen (AGE-SECRET-KEY-1…); if the file has a passphrase, \
                             pass the output of `age -d`"
                        ))
                    };
                    identities.push(line.parse().map_err(invalid)?);
                }
            }
            if identities.len() == before {
                return Err(failed(&"the file contains no identity"));
            }
        }
        Ok(Self(identities))
    }

    /// Returns whether no identity was given.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Writes the plain text of an encrypted file to `plain`.
    pub fn decrypt(&self, path: &Path, plain: &File) -> io::Result<()> {
        let mut input = BufReader::new(File::open(path)?);
        let size = input.seek(SeekFrom::End(0))?;
        input.rewind()?;
        let mut input = input.take(size.saturating_sub(CHECKSUM_BYTES));
        input.skip_until(b'\n')?;
        input.skip_until(b'\n')?;
        let identities = self.0.iter().map(|identity| identity as _);
        let opened = Decryptor::new_buffered(input).and_then(|decryptor| decryptor.decrypt(identities));
        let mut reader = opened.map_err(|error| match error {
            DecryptError::NoMatchingKeys => {
                io::Error::other("it is encrypted to another key; add the --identity of its recipient")
            }
            error => io::Error::other(format!("cannot decrypt it: {error}")),
        })?;
        let mut plain = BufWriter::new(plain);
        io::copy(&mut reader, &mut plain)?;
        plain.flush()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn every_bit_flip_and_truncation_is_found_without_the_identity() {
        let identity = x25519::Identity::generate();
        let recipients = Recipients::parse(&[identity.to_public().to_string()]).unwrap();
        let plain = b"holdfast-backup 1 index=7\na webhook secret";
        let parts = stream::iter(plain.chunks(5).map(|part| Ok(Bytes::from_static(part))));
        let stored = recipients.encrypt(&BackupHeader::of(plain).unwrap(), true, parts);
        let stored = stored.try_collect::<Vec<_>>().await.unwrap().concat();
        assert!(!String::from_utf8_lossy(&stored).contains("secret"));
        let head = BackupHeader::of(&stored).unwrap();
        assert_eq!((head.recipients(), head.is_inconsistent()), (recipients.fingerprint().as_deref(), true));

        let dir = tempfile::tempdir().unwrap();
        let (path, output) = (dir.path().join("stored"), dir.path().join("plain"));
        let passes = |bytes: &[u8]| std::fs::write(&path, bytes).and_then(|()| is_intact(&path)).unwrap();
        for offset in 0..stored.len() {
            let mut corrupt = stored.clone();
            corrupt[offset] ^= 1 << (offset % 8);
            assert!(!passes(&corrupt) && !passes(&stored[..offset]), "byte {offset}");
        }
        assert!(passes(&stored));
        Identities(vec![identity]).decrypt(&path, &File::create(&output).unwrap()).unwrap();
        assert_eq!(std::fs::read(output).unwrap(), plain);
    }

    #[test]
    fn an_invalid_recipient_is_named_unless_it_is_a_secret() {
        let error = |text: &str| Recipients::parse(&[text.to_owned()]).unwrap_err().text();
        assert!(error("age1typo").contains("\"age1typo\" is not an age"));
        let text = error("AGE-SECRET-KEY-1ABC");
        assert!(text.contains("is an identity") && !text.contains("1ABC"), "{text}");
        assert_eq!(Recipients::parse(&[String::new()]).unwrap().fingerprint(), None);
    }
}
