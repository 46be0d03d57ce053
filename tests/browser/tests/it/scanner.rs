//! A keyboard scanner whose keys go through the browser's own input handling.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use holdfast_kit::Browser;
use serde_json::{Value, json};

/// The bits of the DevTools Protocol's `modifiers`.
const ALT: u8 = 1;
const CTRL: u8 = 2;

/// The keys that a scanner sends for GS1's separator.
#[derive(Debug, Clone, Copy)]
pub enum Separator {
    /// Ctrl+] of a US keyboard, with the name that the computer's layout gives that key.
    Ctrl(&'static str),
    AltCode(&'static str),
    Key(&'static str),
}

impl Separator {
    fn events(self) -> Vec<Value> {
        match self {
            Self::Ctrl(key) => vec![
                json!({"key": "Control", "modifiers": CTRL}),
                json!({"key": key, "code": "BracketRight", "modifiers": CTRL}),
            ],
            Self::AltCode(digits) => {
                let press = |digit| json!({"key": digit, "code": format!("Numpad{digit}"), "modifiers": ALT});
                let mut events = vec![json!({"key": "Alt", "modifiers": ALT})];
                events.extend(digits.chars().map(press));
                events.push(json!({"type": "keyUp", "key": "Alt"}));
                events
            }
            Self::Key(key) => vec![json!({"key": key})],
        }
    }
}

/// Scans `label`, in which `|` stands for the separator. The events carry their times, so a loaded machine does not slow the scanner.
pub async fn scan_label(browser: &Browser, label: &str, separator: Separator) {
    if browser.run("return navigator.userAgent.includes('Firefox');").await == true {
        // Firefox has no DevTools Protocol, so its scanner always sends F8.
        return browser.press(&format!("{}\u{e007}", label.replace('|', "\u{e038}"))).await;
    }
    let keys = label.chars().flat_map(|key| match key {
        '|' => separator.events(),
        _ => vec![json!({"key": key, "text": key})],
    });
    let mut at = SystemTime::now().duration_since(UNIX_EPOCH).expect("a time after 1970");
    for mut event in keys.chain([json!({"key": "Enter", "text": "\r", "windowsVirtualKeyCode": 13})]) {
        at += Duration::from_millis(1);
        event["timestamp"] = json!(at.as_secs_f64());
        event["type"] = json!(event["type"].as_str().unwrap_or("keyDown"));
        browser.command("Input.dispatchKeyEvent", event).await;
    }
}
