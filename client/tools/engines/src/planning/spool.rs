//! Sorts the lines of a plan in bounded memory: sorted runs go to a temporary file, and are merged when read.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::fs::File;
use std::io::{self, BufReader, BufWriter, Read, Seek};
use std::os::unix::fs::FileExt;

use bincode::config::standard;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::output::failure::{CliResult, Failure};

/// A plan with fewer lines needs no file.
const RUN_LINES: usize = 10_000;
const READ_BUFFER_BYTES: usize = 2048;

/// Lines that are read back in the order of their keys. Lines with equal keys keep their order.
pub struct Spool<T, K> {
    key: fn(&T) -> K,
    pending: Vec<T>,
    file: Option<File>,
    /// The offset and the number of lines of each run.
    runs: Vec<(u64, usize)>,
}

impl<T: Serialize + DeserializeOwned + Clone, K: Ord> Spool<T, K> {
    pub const fn new(key: fn(&T) -> K) -> Self {
        Self { key, pending: Vec::new(), file: None, runs: Vec::new() }
    }

    pub fn push(&mut self, line: T) -> CliResult {
        self.pending.push(line);
        if self.pending.len() < RUN_LINES { Ok(()) } else { self.write_run().map_err(|error| failed(&error)) }
    }

    fn write_run(&mut self) -> io::Result<()> {
        let file = self.file.take().map_or_else(tempfile::tempfile, Ok)?;
        let file = self.file.insert(file);
        self.runs.push((file.stream_position()?, self.pending.len()));
        self.pending.sort_by_cached_key(self.key);
        let mut writer = BufWriter::new(file);
        for line in self.pending.drain(..) {
            bincode::serde::encode_into_std_write(line, &mut writer, standard()).map_err(io::Error::other)?;
        }
        io::Write::flush(&mut writer)
    }

    /// Returns the lines in order.
    pub fn sorted(&mut self) -> impl Iterator<Item = Result<T, Failure>> {
        self.pending.sort_by_cached_key(self.key);
        let mut sources: Vec<Source<'_, T>> = Vec::new();
        for (file, &(offset, lines)) in self.file.iter().cycle().zip(&self.runs) {
            let mut run = BufReader::with_capacity(READ_BUFFER_BYTES, ReadAt { file, offset });
            let read = move |_| bincode::serde::decode_from_std_read(&mut run, standard());
            sources.push(Box::new((0..lines).map(read).map(|line| line.map_err(|error| failed(&error)))));
        }
        sources.push(Box::new(self.pending.iter().cloned().map(Ok)));
        let mut heads = Vec::from_iter(sources.iter().map(|_| None));
        let (key, mut order) = (self.key, BinaryHeap::new());
        let mut to_read = Vec::from_iter(0..sources.len());
        std::iter::from_fn(move || {
            while let Some(source) = to_read.pop() {
                heads[source] = match sources[source].next().transpose() {
                    Ok(line) => line.inspect(|line| order.push(Reverse((key(line), source)))),
                    Err(failure) => return Some(Err(failure)),
                };
            }
            let Reverse((_, source)) = order.pop()?;
            to_read.push(source);
            heads[source].take().map(Ok)
        })
    }
}

type Source<'a, T> = Box<dyn Iterator<Item = Result<T, Failure>> + 'a>;

/// A reader with its own position in a shared file.
struct ReadAt<'a> {
    file: &'a File,
    offset: u64,
}

impl Read for ReadAt<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.file.read_at(buffer, self.offset).inspect(|&bytes| self.offset += bytes as u64)
    }
}

fn failed(error: &dyn std::fmt::Display) -> Failure {
    Failure::Usage(format!("cannot keep the plan in {}: {error}; set TMPDIR", std::env::temp_dir().display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_come_back_sorted_and_stable_across_runs() {
        let mut lines = Vec::from_iter((0..RUN_LINES * 5 / 2).map(|number| (number * 7919 % 1000, number)));
        let mut spool = Spool::new(|line: &(usize, usize)| line.0);
        lines.iter().for_each(|line| spool.push(*line).ok().unwrap());
        lines.sort_by_key(|line| line.0);
        for _ in 0..2 {
            assert_eq!(spool.sorted().collect::<Result<Vec<_>, _>>().ok().unwrap(), lines);
        }
    }
}
