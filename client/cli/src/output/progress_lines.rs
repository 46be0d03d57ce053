//! Reports a progress bar as JSON lines on standard error, which the back office passes on to its page.

use std::io;

use holdfast_process::print_stderr;
use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle, TermLike};

const LINES_PER_SECOND: u8 = 5;

/// `what` must need no escaping in JSON.
pub fn bar(total: u64, what: &'static str) -> ProgressBar {
    let target = ProgressDrawTarget::term_like_with_hz(Box::new(JsonLines), LINES_PER_SECOND);
    let style = ProgressStyle::with_template(r#""step":"{msg}","done":{pos},"total":{len}"#);
    let bar = ProgressBar::with_draw_target(Some(total), target);
    bar.with_style(style.expect("the template is valid")).with_message(what)
}

/// A terminal that keeps the bar's text, and ignores the padding and the cursor movements around it.
#[derive(Debug)]
struct JsonLines;

impl TermLike for JsonLines {
    fn width(&self) -> u16 {
        200
    }

    fn write_str(&self, text: &str) -> io::Result<()> {
        if !text.trim().is_empty() {
            print_stderr(format_args!(r#"{{"progress":{{{}}}}}"#, text.trim()));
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
