//! A closed pipe, as with `| head`, ends a program quietly and does not change its exit code.

use std::io::PipeWriter;
use std::process::Stdio;

use holdfast_kit::{WAIT_LIMIT, binary};
use tokio::io::{AsyncBufReadExt, BufReader};
use tokio::process::{Child, Command};

use crate::cli::support::Shell;

fn closed_pipe() -> PipeWriter {
    std::io::pipe().unwrap().1
}

/// Returns a process's exit code and what it wrote to a piped standard error.
async fn finish(child: Child) -> (Option<i32>, String) {
    let output = tokio::time::timeout(WAIT_LIMIT, child.wait_with_output())
        .await
        .expect("the process exits in time")
        .unwrap();
    (output.status.code(), String::from_utf8(output.stderr).unwrap())
}

async fn assert_quiet(command: &mut Command) {
    let child = command.stdout(closed_pipe()).stderr(Stdio::piped()).spawn().unwrap();
    assert_eq!(finish(child).await, (Some(0), String::new()), "{:?}", command.as_std().get_args());
}

#[tokio::test]
async fn commands_end_quietly_without_a_reader() {
    let shell = Shell::start().await;
    for line in [
        "sku create S1/A 5",
        "-o json movements",
        "top",
        "watch",
        "export rows",
        "export movements --form jsonl",
        "export rows --form parquet",
        "backup full.backup",
        "backup verify full.backup",
    ] {
        assert_quiet(&mut shell.command(line)).await;
    }
    assert_eq!(shell.json("sku get S1/A").await["onHand"], 5);
    for (line, code) in [("sku get S1/B", 1), ("-o json sku get S1/B", 1), ("backup verify admin-key", 2)] {
        let child = shell.command(line).stderr(closed_pipe()).spawn().unwrap();
        assert_eq!(finish(child).await.0, Some(code), "{line}");
    }
    let full = std::fs::File::create("/dev/full").unwrap();
    let child = shell.command("export rows").stdout(full).stderr(Stdio::piped()).spawn().unwrap();
    let (code, error) = finish(child).await;
    assert!(code == Some(2) && error.contains("cannot write the export"), "{code:?}: {error}");
}

#[tokio::test]
async fn watch_ends_when_its_reader_leaves_an_idle_feed() {
    let shell = Shell::start().await;
    shell.json("sku create S1/A 5").await;
    let mut watch =
        shell.command("watch --after 0").stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
    let mut lines = BufReader::new(watch.stdout.take().unwrap()).lines();
    let first = tokio::time::timeout(WAIT_LIMIT, lines.next_line()).await.unwrap().unwrap().unwrap();
    assert!(first.contains("S1/A"), "{first}");
    drop(lines);
    assert_eq!(finish(watch).await, (Some(0), String::new()));
}

#[tokio::test]
async fn every_program_survives_a_closed_pipe_for_help_completions_and_errors() {
    for program in ["holdfast", "holdfast-node", "holdfast-order", "holdfast-sync", "holdfast-agent"] {
        for args in [&["--help"][..], &["--version"], &["completions", "bash"]] {
            assert_quiet(Command::new(binary(program)).args(args)).await;
        }
        let child =
            Command::new(binary(program)).arg("--no-such-flag").stderr(closed_pipe()).spawn().unwrap();
        assert_eq!(finish(child).await.0, Some(2), "{program}");
    }
}
