//! Counts the instructions of each microbenchmark under valgrind: `./scripts/bench instructions [--record]`. Counts barely depend on
//! machine load, so a single run reveals a regression.
//!
//! Without `--record`, the run fails if a count exceeds the recorded one by more than 3 %. Counts depend on the compiler and the CPU
//! model, so record them again when either changes.

mod parts;

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::process::{Command, ExitCode};

use parts::Microbenchmark;

/// The same allocator as the node's.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// The largest allowed ratio of a count to the recorded count.
const MAX_RATIO: f64 = 1.03;
/// Uncounted runs that come first, so that one-time initialisation is excluded.
const WARM_UP: usize = 10;

/// Instruction counts by microbenchmark name.
type Counts = BTreeMap<String, u64>;

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).filter(|argument| argument != "--bench").collect();
    let done = match arguments.iter().map(String::as_str).collect::<Vec<_>>()[..] {
        ["--counted", name] => {
            counted(name);
            return ExitCode::SUCCESS;
        }
        [] => count_all().and_then(|counts| compare(&counts)),
        ["--record"] => count_all().and_then(|counts| record(&counts)),
        _ => Err("usage: instructions [--record]".to_owned()),
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("instructions: {error}");
            ExitCode::FAILURE
        }
    }
}

/// Runs in the child process under valgrind: warms up a microbenchmark, and then runs it once while instructions are counted.
fn counted(name: &str) {
    let benchmark =
        parts::all().into_iter().find(|part| part.name == name).expect("a microbenchmark has this name");
    let mut part = (benchmark.make)();
    for _ in 0..WARM_UP {
        part.prepare();
        part.run();
    }
    part.prepare();
    holdfast_bench_counted(part.as_mut());
}

/// Valgrind counts only inside this function, which `--toggle-collect` selects by name.
#[inline(never)]
fn holdfast_bench_counted(part: &mut dyn parts::Part) {
    part.run();
}

fn count_all() -> Result<Counts, String> {
    let mut counts = Counts::new();
    for part in parts::all() {
        let count = count(&part)?;
        println!("{:<36} {:>12} instructions, {:>8} each", part.name, count, count / part.commands);
        counts.insert(part.name.to_owned(), count);
    }
    Ok(counts)
}

fn count(part: &Microbenchmark) -> Result<u64, String> {
    let own = std::env::current_exe().map_err(|error| error.to_string())?;
    let mut valgrind = Command::new("valgrind");
    valgrind.args(["--tool=callgrind", "--callgrind-out-file=/dev/null"]);
    valgrind.arg("--toggle-collect=*holdfast_bench_counted*");
    let output = valgrind.arg(own).args(["--counted", part.name]).output();
    let output = output.map_err(|error| format!("cannot start valgrind: {error}"))?;
    let text = String::from_utf8_lossy(&output.stderr);
    let found = text.lines().find_map(|line| line.split_once("Collected :")?.1.trim().parse::<u64>().ok());
    match found {
        Some(count @ 1..) if output.status.success() => Ok(count),
        _ => Err(format!("{}: nothing was counted: {text}", part.name)),
    }
}

fn file() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("instructions.json")
}

fn record(counts: &Counts) -> Result<(), String> {
    let text = serde_json::to_string_pretty(counts).expect("all map keys are strings");
    fs::write(file(), text + "\n").map_err(|error| format!("{}: {error}", file().display()))
}

fn compare(counts: &Counts) -> Result<(), String> {
    let text = fs::read_to_string(file()).map_err(|error| format!("{}: {error}", file().display()))?;
    let recorded: Counts =
        serde_json::from_str(&text).map_err(|error| format!("{}: {error}", file().display()))?;
    let mut regressions = Vec::new();
    for (name, &count) in counts {
        match recorded.get(name) {
            None => regressions.push(format!("{name}: never recorded")),
            Some(&was) if count as f64 > was as f64 * MAX_RATIO => {
                let percent = (count as f64 / was as f64 - 1.0) * 100.0;
                regressions.push(format!("{name}: {count} instead of {was}, {percent:.1} % more"));
            }
            Some(_) => {}
        }
    }
    if regressions.is_empty() {
        Ok(())
    } else {
        Err(format!("instruction counts regressed:\n  {}", regressions.join("\n  ")))
    }
}
