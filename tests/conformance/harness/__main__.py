"""Runs the scenario for each language and prints one result row for each."""

import argparse
import os
import signal
import subprocess
import sys
import time
from collections import Counter
from pathlib import Path

from . import Failure, MissingTools, scenario
from .cluster import ROOT
from .driver import MISSING_TOOLS

# With this flag the Python SDK retries with new ids, and the scenario must notice.
PLANTED_BUG = "--planted-bug"
# The script that installs and runs each driver, and the driver's flags. The Rust driver is a program of its own.
SCRIPTS = {
    "typescript": ("sdk-typescript", []),
    "typescript-coalesced": ("sdk-typescript", ["--coalesce"]),
    "python": ("sdk-python", []),
    "python-async": ("sdk-python", ["--async"]),
    "python-coalesced": ("sdk-python", ["--async", "--coalesce"]),
    "java": ("sdk-java", []),
    "java-async": ("sdk-java", ["--async"]),
    "java-coalesced": ("sdk-java", ["--async", "--coalesce"]),
    "planted": ("sdk-python", [PLANTED_BUG]),
    "planted-coalesced": ("sdk-python", [PLANTED_BUG, "--async", "--coalesce"]),
}
COLUMNS = [
    "paid",
    "refused",
    "receipts",
    "feed records",
    "in flight (kill, pause)",
    "responses lost",
    "longest stall",
    "duration",
]
MAX_PRINTED_VIOLATIONS = 20


def driver_command(language: str, rust_driver: Path | None) -> list[str]:
    """Installs the driver's tools beforehand, so that a download does not count against the scenario's timeouts."""
    if language == "rust":
        if rust_driver is None:
            raise MissingTools
        return [str(rust_driver)]
    name, flags = SCRIPTS[language]
    script = str(ROOT / "scripts" / name)
    code = subprocess.run([script, "install"], stdin=subprocess.DEVNULL, stdout=sys.stderr).returncode
    if code == MISSING_TOOLS:
        raise MissingTools
    if code != 0:
        raise Failure(f"scripts/{name} install exited with {code}")
    return [script, "conformance", *flags]


def figures(report: scenario.Report, seconds: float) -> list[str]:
    history, faults = report.history, report.faults
    outcomes = Counter(event.get("outcome") for event in history.outcomes.values())
    return [
        *(str(outcomes[name]) for name in ("paid", "refused", "ok")),
        str(len(history.feed)),
        ", ".join(str(fault.in_flight) for fault in faults),
        ", ".join(str(len(fault.lost_responses)) for fault in faults),
        f"{report.longest_stall_seconds:.1f} s",
        f"{seconds:.1f} s",
    ]


def missed_duplicates(report: scenario.Report) -> list[str]:
    """With the planted bug, each write that lost its response must be reported as a violation."""
    return [
        f"the planted bug was not caught for {write.reference}"
        for fault in report.faults
        for write in fault.lost_responses
        if not any(write.reference in violation for violation in report.violations)
    ]


def print_row(language: str, result: str, cells: list[str]) -> None:
    aligned = "".join(cell.rjust(len(column) + 2) for cell, column in zip(cells, COLUMNS, strict=False))
    print(f"{language:<22}{result:<7}{aligned}".rstrip(), flush=True)


def run_language(language: str, binaries: Path, rust_driver: Path | None) -> str:
    cells: list[str] = []
    try:
        command = driver_command(language, rust_driver)
        started = time.monotonic()
        report = scenario.run(command, binaries)
        cells, problems = figures(report, time.monotonic() - started), report.violations
        if PLANTED_BUG in command:
            problems = missed_duplicates(report)
        result = "FAILED" if problems else "caught" if PLANTED_BUG in command else "ok"
    except MissingTools:
        result, problems = "skipped", ["its tools are missing"]
        # scripts/test counts the skips in this log.
        if log := os.environ.get("HOLDFAST_SKIP_LOG"):
            with open(log, "a", encoding="utf-8") as skips:
                skips.write(f"SDK conformance in {language}\ttools\trun scripts/conformance {language} to see which\n")
    except Failure as failure:
        result, problems = "FAILED", [str(failure)]
    print_row(language, result, cells)
    for problem in problems[:MAX_PRINTED_VIOLATIONS]:
        print(f"  {problem}", flush=True)
    if len(problems) > MAX_PRINTED_VIOLATIONS:
        print(f"  and {len(problems) - MAX_PRINTED_VIOLATIONS} more", flush=True)
    return result


def main() -> int:
    parser = argparse.ArgumentParser(prog="harness")
    parser.add_argument("--bin", type=Path, required=True, help="the directory with holdfast and holdfast-node")
    parser.add_argument("--rust-driver", type=Path, help="holdfast-conformance; without it, Rust is skipped")
    parser.add_argument("languages", nargs="+", choices=["rust", *SCRIPTS])
    arguments = parser.parse_args()
    # The nodes run in sessions of their own, so they stop only if the harness unwinds.
    for number in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda received, _: sys.exit(128 + received))

    print_row("language", "result", COLUMNS)
    results = Counter(
        run_language(language, arguments.bin.resolve(), arguments.rust_driver) for language in arguments.languages
    )
    passed = results["ok"] + results["caught"]
    if not passed and not results["FAILED"]:
        print("scripts/conformance: every language was skipped", file=sys.stderr)
        return MISSING_TOOLS
    print(f"test result: {'FAILED' if results['FAILED'] else 'ok'}. {passed} passed; {results['FAILED']} failed")
    return 1 if results["FAILED"] else 0


if __name__ == "__main__":
    sys.exit(main())
