//! `holdfast top`: a live, read-only terminal view of the cluster.

mod heartbeats;
mod sample;
mod screen;

use std::io::IsTerminal;
use std::time::{Duration, Instant};

use clap::Args;
use console::Term;
use holdfast_engines::cluster::members::check_access;
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::CliResult;
use holdfast_sdk::Client;

use self::sample::ClusterSample;
use self::screen::{DEFAULT_SIZE, Renderer};
use crate::duration;

/// Switches to the terminal's alternate screen and hides the cursor.
const ENTER_SCREEN: &str = "\u{1b}[?1049h\u{1b}[?25l";
/// Shows the cursor and returns to the main screen.
const LEAVE_SCREEN: &str = "\u{1b}[?25h\u{1b}[?1049l";

/// Arguments of `holdfast top`.
#[derive(Debug, Args)]
pub struct Top {
    /// Time between refreshes, such as 500ms or 5s. A bare number is in seconds
    #[arg(long, value_name = "DURATION", default_value = "1s", value_parser = interval)]
    interval: Duration,
    /// Print once and exit, as when standard output is not a terminal
    #[arg(long)]
    once: bool,
}

fn interval(text: &str) -> Result<Duration, String> {
    let seconds = text.parse().or_else(|_| duration::wait(text).map(|interval| interval.as_secs_f64()))?;
    if (0.1..=3600.0).contains(&seconds) {
        Ok(Duration::from_secs_f64(seconds))
    } else {
        Err("must be between 100ms and 1h".to_owned())
    }
}

impl Top {
    pub async fn run(self, client: &Client, out: &Output) -> CliResult {
        let is_live = std::io::stdout().is_terminal() && !self.once && !out.is_json();
        if !is_live {
            let seen = ClusterSample::fetch(client).await;
            check_access(client, &seen.nodes)?;
            if out.is_json() {
                return out.json(&seen.value());
            }
            let look = Renderer { size: DEFAULT_SIZE, has_colours: false, rate: None };
            return out.raw(look.text(&seen).as_bytes());
        }
        out.raw(ENTER_SCREEN.as_bytes())?;
        let shown = tokio::select! {
            shown = self.show(client, out) => shown,
            _ = tokio::signal::ctrl_c() => Ok(()),
        };
        out.raw(LEAVE_SCREEN.as_bytes())?;
        shown
    }

    async fn show(&self, client: &Client, out: &Output) -> CliResult {
        let has_colours = std::env::var_os("NO_COLOR").is_none_or(|value| value.is_empty());
        let mut last: Option<(u64, Instant)> = None;
        loop {
            let seen = ClusterSample::fetch(client).await;
            check_access(client, &seen.nodes)?;
            let now = Instant::now();
            let rate = match (last, seen.seq()) {
                (Some((before, at)), Some(seq)) => Some(per_second(seq.saturating_sub(before), now - at)),
                _ => None,
            };
            last = seen.seq().map(|seq| (seq, now)).or(last);
            let size = Term::stdout().size_checked().unwrap_or(DEFAULT_SIZE);
            // The frame overwrites the previous one, and erases what is left of each line and of the screen.
            let frame = Renderer { size, has_colours, rate }.text(&seen).replace('\n', "\u{1b}[K\n");
            if !out.stream(format!("\u{1b}[H{frame}\u{1b}[J"))? {
                return Ok(());
            }
            tokio::time::sleep(self.interval).await;
        }
    }
}

fn per_second(count: u64, time: Duration) -> f64 {
    count as f64 / time.as_secs_f64().max(f64::EPSILON)
}
