//! The steps of the `ledger` benchmark. Each runs in a child process, so that it starts with empty caches and its memory can be
//! measured in isolation. A step prints one `name<TAB>unit<TAB>value` line per measurement.

use std::error::Error;
use std::fs;
use std::io::{self, BufRead, BufReader, Read};
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::process::{Command as Process, Stdio};
use std::sync::Arc;
use std::time::Instant;

use holdfast_replica::storage::block_log::{DirLocation, SledLocation, Store, StoreLocation};
use holdfast_sdk::model::{
    ClusterTime, Command, Entry, HoldId, Inventory, Line, Quantity, Request, Seq, codec,
};
use uuid::Uuid;

type Result<T> = std::result::Result<T, Box<dyn Error>>;

/// The environment variable that makes this program run one step: `STEP STORE BYTES DIRECTORY`.
const STEP_VARIABLE: &str = "HOLDFAST_BENCH_LEDGER_STEP";

/// The step that is killed with unflushed writes.
const CRASH: &str = "crash";
const STEPS: [&str; 6] = ["write", "open", CRASH, "recover", "trim", "trimmed"];

const UNITS: [&str; 7] = ["records/s", "millions", "bytes", "MiB", "s", "ms", "µs"];

const RECORDS_PER_BLOCK: u64 = 32;
const ROWS: u64 = 10_000;
/// The number of distinct ledger blocks. They are encoded once and written repeatedly, so that only storage is measured. Both backends
/// compress about 12 KiB at a time, so neither profits from the repetition.
const DISTINCT_BLOCKS: u64 = 256;
/// The number of ledger blocks between flushes: about 64 MiB, which is what a node writes between two snapshots.
const BLOCKS_PER_FLUSH: u64 = 25_000;
/// The number of ledger blocks deleted per trim step, which is the same as in a node.
const BLOCKS_PER_TRIM: u64 = 1000;
const READS: usize = 5000;
const MIB: f64 = (1 << 20) as f64;

/// A measured value.
pub struct Figure {
    pub name: String,
    pub unit: &'static str,
    pub value: f64,
}

/// Runs all steps on a new store (`sled` or `segments`) in `dir` that grows to `bytes` on disk, and deletes it.
pub fn measure(store: &str, bytes: u64, dir: &Path) -> Result<Vec<Figure>> {
    let mut figures = Vec::new();
    for step in STEPS {
        let mut child = Process::new(std::env::current_exe()?)
            .env(STEP_VARIABLE, format!("{step} {store} {bytes} {}", dir.display()))
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()?;
        let mut lines = BufReader::new(child.stdout.take().ok_or("the step has no output")?).lines();
        if step == CRASH {
            lines.next().ok_or("the step `crash` ended before it was killed")??;
            child.kill()?;
        }
        let lines: io::Result<Vec<String>> = lines.collect();
        if !child.wait()?.success() && step != CRASH {
            return Err(format!("the step `{step}` failed for {store}").into());
        }
        for line in lines? {
            let [name, unit, value] = line.split('\t').collect::<Vec<_>>()[..] else {
                return Err(format!("unexpected output: {line}").into());
            };
            eprintln!("  {store}, {name}: {value} {unit}");
            let name = format!("{store}, {name}");
            let unit =
                UNITS.into_iter().find(|known| *known == unit).ok_or("a figure has an unknown unit")?;
            figures.push(Figure { name, unit, value: value.parse()? });
        }
    }
    fs::remove_dir_all(dir)?;
    Ok(figures)
}

/// If [`measure`] started this process as a child, runs the requested benchmark step and exits.
pub fn run_step_if_child() {
    let Ok(arguments) = std::env::var(STEP_VARIABLE) else { return };
    let done = run_step(&arguments).inspect_err(|error| eprintln!("{arguments}: {error}"));
    std::process::exit(i32::from(done.is_err()));
}

fn run_step(arguments: &str) -> Result<()> {
    let [step, store, bytes, dir] = arguments.splitn(4, ' ').collect::<Vec<_>>()[..] else {
        return Err(format!("{STEP_VARIABLE} needs four fields").into());
    };
    let dir = Path::new(dir);
    let blocks = if matches!(step, "write" | CRASH) { reservation_blocks()? } else { Vec::new() };
    let (idle, began) = (resident_mib()?, Instant::now());
    let store: Arc<dyn Store> =
        if store == "sled" { SledLocation::new(dir).open()? } else { DirLocation::new(dir).open()? };
    let stored = store.upto(Seq(u64::MAX))?.map_or(0, |(first, _)| first.0 / RECORDS_PER_BLOCK + 1);
    let open_ms = began.elapsed().as_secs_f64() * 1000.0;
    match step {
        "write" => {
            write(&*store, &blocks, bytes.parse()?, dir)?;
            print("memory after writing", "MiB", resident_mib()? - idle);
        }
        "open" => {
            print("open after a clean stop", "ms", open_ms);
            print("memory after opening", "MiB", resident_mib()? - idle);
            read(&*store, stored)?;
            print("memory after reading", "MiB", resident_mib()? - idle);
        }
        CRASH => {
            append(&*store, &blocks, stored..stored + BLOCKS_PER_FLUSH)?;
            println!("written");
            io::stdin().read_to_end(&mut Vec::new())?;
        }
        "recover" => print("open after kill -9", "ms", open_ms),
        "trim" => {
            print("disk before trimming", "MiB", disk_bytes(dir)? as f64 / MIB);
            let began = Instant::now();
            for step in 1..=(stored / 2).div_ceil(BLOCKS_PER_TRIM) {
                store.remove(Seq(0)..=first_of((step * BLOCKS_PER_TRIM).min(stored / 2) - 1))?;
            }
            store.flush()?;
            print("trimming half", "s", began.elapsed().as_secs_f64());
            print("disk after trimming half", "MiB", disk_bytes(dir)? as f64 / MIB);
        }
        "trimmed" => print("disk after trimming and reopening", "MiB", disk_bytes(dir)? as f64 / MIB),
        _ => return Err(format!("there is no step `{step}`").into()),
    }
    Ok(store.flush()?)
}

fn print(name: &str, unit: &str, value: f64) {
    println!("{name}\t{unit}\t{value:.2}");
}

fn first_of(block: u64) -> Seq {
    Seq(block * RECORDS_PER_BLOCK + 1)
}

fn append(store: &dyn Store, blocks: &[Vec<u8>], numbers: std::ops::Range<u64>) -> Result<()> {
    for number in numbers {
        let seqs = first_of(number)..=Seq(first_of(number + 1).0 - 1);
        store.insert(seqs, &blocks[usize::try_from(number % DISTINCT_BLOCKS)?])?;
    }
    Ok(())
}

fn write(store: &dyn Store, blocks: &[Vec<u8>], bytes: u64, dir: &Path) -> Result<()> {
    let (began, mut count) = (Instant::now(), 0);
    while disk_bytes(dir)? < bytes {
        append(store, blocks, count..count + BLOCKS_PER_FLUSH)?;
        store.flush()?;
        count += BLOCKS_PER_FLUSH;
    }
    let records = (count * RECORDS_PER_BLOCK) as f64;
    print("write rate", "records/s", records / began.elapsed().as_secs_f64());
    print("records written", "millions", records / 1e6);
    print("disk per record", "bytes", disk_bytes(dir)? as f64 / records);
    Ok(())
}

fn read(store: &dyn Store, stored: u64) -> Result<()> {
    let mut micros = Vec::new();
    for _ in 0..READS {
        let (first, began) = (first_of(fastrand::u64(..stored)), Instant::now());
        if store.upto(first)?.is_none_or(|(found, _)| found != first) {
            return Err(format!("the block at {first} is missing").into());
        }
        micros.push(began.elapsed().as_secs_f64() * 1e6);
    }
    micros.sort_by(f64::total_cmp);
    print("random read, p50", "µs", micros[READS / 2]);
    print("random read, p99", "µs", micros[READS * 99 / 100]);
    Ok(())
}

/// Encodes the movements of single reservations with random ids, spread over all rows.
fn reservation_blocks() -> Result<Vec<Vec<u8>>> {
    let mut inventory = Inventory::new();
    let mut apply = |stamp: u64, commands: Result<Vec<Command>>| -> Result<Vec<u8>> {
        let requests = commands?.into_iter().map(|command| Request { command, key: None, actor: None });
        let entry = Entry { stamp: ClusterTime(stamp), requests: requests.collect(), ..Entry::default() };
        Ok(codec::encode_fast(&inventory.apply(&entry).records))
    };
    let line = |row: u64| -> Result<Line> {
        let (store, item) = (format!("S{}", row % 100).parse()?, format!("ITEM-{}", row / 100).parse()?);
        Ok(Line { store, item, qty: Quantity::new(1)? })
    };
    let create =
        |row| line(row).map(|Line { store, item, .. }| Command::CreateSku { store, item, opening: 1000 });
    apply(0, (0..ROWS).map(create).collect())?;
    let reserve = |_| {
        Ok(Command::Reserve {
            hold: HoldId::from_uuid(Uuid::from_u128(fastrand::u128(..))),
            lines: vec![line(fastrand::u64(..ROWS))?],
            ttl_ms: None,
            allow_partial: false,
            owner: None,
        })
    };
    (1..=DISTINCT_BLOCKS).map(|stamp| apply(stamp, (0..RECORDS_PER_BLOCK).map(reserve).collect())).collect()
}

fn resident_mib() -> Result<f64> {
    let status = fs::read_to_string("/proc/self/status")?;
    let line = status.lines().find_map(|line| line.strip_prefix("RssAnon:")).ok_or("RssAnon is missing")?;
    Ok(line.trim().trim_end_matches(" kB").parse::<f64>()? / 1024.0)
}

fn disk_bytes(dir: &Path) -> io::Result<u64> {
    let mut bytes = 0;
    for entry in fs::read_dir(dir)? {
        let entry = entry?;
        // sled deletes files in the background.
        let Ok(metadata) = entry.metadata() else { continue };
        bytes += if metadata.is_dir() { disk_bytes(&entry.path())? } else { metadata.blocks() * 512 };
    }
    Ok(bytes)
}
