//! `scripts/lib/test-report` never counts a skip or a failed step as passed.

use std::path::Path;
use std::process::Command;

const TEN_PASSED: &str = "     Summary [ 1.000s] 10 tests run: 10 passed (1 slow), 0 skipped\n";
const NO_BROWSER: &str = "dashboard::opens\tbrowser\tapt-get install chromium\n";

/// Returns the exit code and the output for `steps`, each of which is a name, a result and a log.
fn report(steps: &[(&str, &str, &str)], skips: &str, ci: &str) -> (i32, String) {
    let dir = tempfile::tempdir().unwrap();
    std::fs::create_dir(dir.path().join("logs")).unwrap();
    let mut table = String::new();
    for (name, result, log) in steps {
        std::fs::write(dir.path().join("logs").join(name), log).unwrap();
        table += &format!("{name}\t{result}\t2\t1\n");
    }
    std::fs::write(dir.path().join("steps"), table).unwrap();
    std::fs::write(dir.path().join("skips"), skips).unwrap();
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../scripts/lib/test-report");
    let output = Command::new(script).arg(dir.path()).env("CI", ci).output().unwrap();
    (output.status.code().unwrap(), String::from_utf8(output.stdout).unwrap())
}

fn outcome((code, text): &(i32, String)) -> (i32, &str) {
    (*code, text.lines().last().unwrap())
}

#[test]
fn a_skipped_test_is_listed_once_with_its_remedy_and_is_not_counted_as_passed() {
    let run = report(&[("tests", "passed", TEN_PASSED)], &NO_BROWSER.repeat(2), "");
    assert_eq!(outcome(&run), (0, "9 passed, 0 failed, 1 skipped"));
    assert!(
        run.1.contains("skipped: dashboard::opens needs browser: apt-get install chromium\n"),
        "{}",
        run.1
    );
}

#[test]
fn in_ci_a_skip_fails_unless_the_machine_cannot_provide_what_it_lacks() {
    let steps = [("tests", "passed", TEN_PASSED), ("Python SDK", "skipped", "")];
    let skips = format!("{NO_BROWSER}disk::stalls\tfuse\trun as root\nPython SDK\ttools\tinstall python3\n");
    assert_eq!(outcome(&report(&steps, &skips, "true")), (1, "8 passed, 2 failed, 1 skipped"));
    assert_eq!(outcome(&report(&steps, &skips, "")), (0, "8 passed, 0 failed, 3 skipped"));
}

#[test]
fn a_failed_step_counts_even_if_it_reports_no_failed_test() {
    let steps =
        [("format", "passed", ""), ("tests", "failed", TEN_PASSED), ("lints", "failed", "unused import")];
    let run = report(&steps, "", "");
    assert_eq!(outcome(&run), (1, "11 passed, 2 failed, 0 skipped"));
    assert!(run.1.contains("FAILED: lints\nunused import"), "{}", run.1);
}

#[test]
fn an_excused_skip_does_not_hide_another_skip_of_the_same_test() {
    let skips = format!("dashboard::opens\tfuse\trun as root\n{NO_BROWSER}");
    let run = report(&[("tests", "passed", TEN_PASSED)], &skips, "true");
    assert_eq!(outcome(&run), (1, "9 passed, 1 failed, 0 skipped"));
    assert!(run.1.contains("apt-get install chromium; and fuse: run as root"), "{}", run.1);
}

#[test]
fn a_step_with_an_unknown_result_or_an_unexplained_skip_has_failed() {
    let steps = [("chaos", "killed", ""), ("Python SDK", "skipped", "")];
    assert_eq!(outcome(&report(&steps, "", "")), (1, "0 passed, 2 failed, 0 skipped"));
}
