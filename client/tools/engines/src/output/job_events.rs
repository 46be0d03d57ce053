//! Writes a job's events, which the back office passes on to its page.

use std::io;

use holdfast_job::{JobEvent, Progress};
use holdfast_process::write_stdout;
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle, TermLike};
use serde_json::value::RawValue;

const LINES_PER_SECOND: u8 = 5;

/// Writes an event as one line of standard output. A failure is ignored, because a job that writes must run to its end even if its
/// reader has gone.
pub fn emit(event: &JobEvent) {
    drop(write_stdout((event.encode() + "\n").as_bytes()));
}

pub(super) fn emit_report(json: &str) {
    // A line feed in JSON text is never part of a string.
    emit(&JobEvent::Report(RawValue::from_string(json.replace('\n', "")).expect("a report is valid JSON")));
}

/// A progress bar that is drawn as events.
pub(super) fn bar(total: u64, what: &'static str) -> ProgressBar {
    let target = ProgressDrawTarget::term_like_with_hz(Box::new(JsonLines), LINES_PER_SECOND);
    let style = ProgressStyle::with_template("{pos} {len} {msg}");
    let bar = ProgressBar::with_draw_target(Some(total), target);
    bar.with_style(style.expect("the template is valid")).with_message(what)
}

fn parse_bar(text: &str) -> Option<Progress> {
    let (done, rest) = text.trim().split_once(' ')?;
    let (total, step) = rest.split_once(' ')?;
    Some(Progress { step: step.to_owned(), done: done.parse().ok()?, total: total.parse().ok()? })
}

/// A terminal that keeps the bar's text, and ignores the padding and the cursor movements around it.
#[derive(Debug)]
struct JsonLines;

impl TermLike for JsonLines {
    fn width(&self) -> u16 {
        200
    }

    fn write_str(&self, text: &str) -> io::Result<()> {
        if let Some(progress) = parse_bar(text) {
            emit(&JobEvent::Progress(progress));
        }
        Ok(())
    }

    fn write_line(&self, text: &str) -> io::Result<()> {
        self.write_str(text)
    }

    fn move_cursor_up(&self, _: usize) -> io::Result<()> {
        Ok(())
    }

    fn move_cursor_down(&self, _: usize) -> io::Result<()> {
        Ok(())
    }

    fn move_cursor_right(&self, _: usize) -> io::Result<()> {
        Ok(())
    }

    fn move_cursor_left(&self, _: usize) -> io::Result<()> {
        Ok(())
    }

    fn clear_line(&self) -> io::Result<()> {
        Ok(())
    }

    fn flush(&self) -> io::Result<()> {
        Ok(())
    }
}
