//! A clock that the benchmark puts forward, so that a node's retention windows and days pass in seconds.

use std::fs;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use chrono::{DateTime, TimeDelta, Timelike, Utc};

use crate::delays::compile_library;
use crate::failure::{During, Result};

/// Long enough for a node's timers to fire, and for it to close the connections that now look idle.
const SETTLE: Duration = Duration::from_millis(150);

pub struct Clock {
    library: PathBuf,
    file: PathBuf,
    ahead: TimeDelta,
}

impl Clock {
    pub fn prepare(dir: &Path) -> Result<Self> {
        let library = compile_library(dir, "fast_clock", include_str!("fast_clock.c"))?;
        let file = dir.join("seconds-ahead");
        fs::write(&file, 0_i64.to_ne_bytes()).during(file.display())?;
        Ok(Self { library, file, ahead: TimeDelta::zero() })
    }

    /// The environment variables that give a program this clock.
    pub fn environment(&self) -> Vec<(&'static str, PathBuf)> {
        vec![("LD_PRELOAD", self.library.clone()), ("HOLDFAST_BENCH_CLOCK_FILE", self.file.clone())]
    }

    pub fn now(&self) -> DateTime<Utc> {
        DateTime::<Utc>::from(std::time::SystemTime::now()) + self.ahead
    }

    /// Moves on to the next time at which it is `hour` o'clock in UTC.
    pub async fn advance_to(&mut self, hour: u32) -> Result<()> {
        let seconds = i64::from(hour * 3600) - i64::from(self.now().num_seconds_from_midnight());
        self.ahead += TimeDelta::seconds(seconds.rem_euclid(86_400));
        // The file is overwritten in place, because the programs have it memory-mapped.
        let file = fs::File::options().write(true).open(&self.file).during(self.file.display())?;
        file.write_all_at(&self.ahead.num_seconds().to_ne_bytes(), 0).during(self.file.display())?;
        tokio::time::sleep(SETTLE).await;
        Ok(())
    }
}
