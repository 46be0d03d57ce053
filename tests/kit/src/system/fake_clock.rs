//! A wrong wall clock for one program, through libfaketime. Its monotonic clock and the machine's clock are untouched.

use std::fs;
use std::path::PathBuf;

use tempfile::TempDir;

use crate::{Requirement, skip};

/// A wall clock that can be set while its program runs. It starts correct, and must outlive the program.
pub struct FakeClock {
    library: PathBuf,
    dir: TempDir,
}

impl FakeClock {
    /// Creates a clock. Without libfaketime, reports a skip and returns `None`.
    #[must_use]
    pub fn create() -> Option<Self> {
        let debian = format!("/usr/lib/{}-linux-gnu", std::env::consts::ARCH);
        let paths = [&debian, "/usr/lib64", "/usr/lib", "/usr/local/lib"]
            .map(|dir| PathBuf::from(dir).join("faketime/libfaketimeMT.so.1"));
        let Some(library) = paths.into_iter().find(|path| path.exists()) else {
            skip(Requirement::Faketime, "libfaketimeMT.so.1 was not found");
            return None;
        };
        let clock =
            Self { library, dir: TempDir::with_prefix("holdfast-clock-").expect("a temporary directory") };
        clock.set_ahead_ms(0);
        Some(clock)
    }

    /// Steps the clock to this far ahead of the machine's, or behind it if negative. The program's next reading shows it.
    pub fn set_ahead_ms(&self, ahead_ms: i64) {
        let next = self.dir.path().join("next");
        fs::write(&next, format!("{:+.3}\n", ahead_ms as f64 / 1000.0)).expect("the offset is written");
        fs::rename(next, self.dir.path().join("offset")).expect("the offset is replaced");
    }

    /// The command prefix that runs a program with this clock.
    #[must_use]
    pub fn inside(&self) -> Vec<String> {
        let dir = self.dir.path().display();
        let line = [
            "sh",
            "-c",
            r#"echo $$ >>"$0" && exec env -u FAKETIME "$@""#,
            &format!("{dir}/pids"),
            &format!("LD_PRELOAD={}", self.library.display()),
            &format!("FAKETIME_TIMESTAMP_FILE={dir}/offset"),
            "FAKETIME_NO_CACHE=1",
            "FAKETIME_DONT_FAKE_MONOTONIC=1",
            "NO_FAKE_STAT=1",
        ];
        line.map(str::to_owned).into()
    }
}

/// libfaketime creates shared memory for each process, and cannot remove that of one that is killed.
impl Drop for FakeClock {
    fn drop(&mut self) {
        for pid in fs::read_to_string(self.dir.path().join("pids")).unwrap_or_default().lines() {
            for name in ["faketime_shm", "sem.faketime_sem"] {
                drop(fs::remove_file(format!("/dev/shm/{name}_{pid}")));
            }
        }
    }
}
