//! A real browser without a screen, by the WebDriver protocol (W3C) and Chromium's own commands beside it.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdout, Command, Stdio};
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use reqwest::Method;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::{Requirement, WAIT_LIMIT, eventually, skip};

/// The program that starts and steers the browser: Debian's package chromium-driver.
const DRIVER: &str = "chromedriver";

/// The driver's messages for a script that a page load interrupted. WebDriver has no error code of its own for that.
const NAVIGATION_ERRORS: [&str; 3] = ["document unloaded", "aborted by navigation", "execution context"];

/// How long saying goodbye to the driver may take.
const GOODBYE: Duration = Duration::from_secs(5);

/// A browser with one page.
pub struct Browser {
    driver: Child,
    address: String,
    session: String,
    client: reqwest::Client,
    /// Stays open: the driver may say more.
    _said: BufReader<ChildStdout>,
    _profile: TempDir,
}

impl Browser {
    /// Starts one; none, with a line that says so, when there is no driver on this machine.
    ///
    /// # Panics
    /// When the driver is there and does not work.
    pub async fn start() -> Option<Self> {
        let started =
            Command::new(DRIVER).arg("--port=0").stdout(Stdio::piped()).stderr(Stdio::null()).spawn();
        let Ok(mut driver) = started else {
            skip(Requirement::Browser, &format!("{DRIVER} cannot be started"));
            return None;
        };
        let mut said = BufReader::new(driver.stdout.take().expect("it was asked for"));
        let port = said.by_ref().lines().map_while(Result::ok).find_map(|line| {
            line.split_once("started successfully on port ")?.1.trim_end_matches('.').parse::<u16>().ok()
        });
        let address = format!("127.0.0.1:{}", port.expect("the driver says where it listens"));
        let client = reqwest::Client::builder().no_proxy().timeout(5 * WAIT_LIMIT).build().expect("a client");
        let profile = TempDir::with_prefix("holdfast-browser-").expect("a temporary directory");
        let mut browser =
            Self { driver, address, session: String::new(), client, _said: said, _profile: profile };
        let profile = format!("--user-data-dir={}", browser._profile.path().display());
        // A test may run as root, where the browser wants no sandbox, and on a machine with little shared memory.
        let flags = ["--headless=new", "--no-sandbox", "--disable-dev-shm-usage", "--disable-gpu", &profile];
        let millis = (4 * WAIT_LIMIT).as_millis();
        let wishes = json!({"capabilities": {"alwaysMatch": {
            "goog:chromeOptions": {"args": flags},
            // Where tests share a machine, looking at a whole page may take long.
            "timeouts": {"script": millis, "pageLoad": millis},
        }}});
        let made = browser.call(Method::POST, "/session", Some(wishes)).await;
        browser.session = made["sessionId"].as_str().expect("a session").to_owned();
        Some(browser)
    }

    /// Opens an address.
    pub async fn open(&self, url: &str) {
        self.ask("url", json!({"url": url})).await;
    }

    /// Opens the same address again.
    pub async fn reload(&self) {
        self.ask("refresh", json!({})).await;
    }

    /// What a script returns.
    pub async fn run(&self, script: &str) -> Value {
        self.ask("execute/sync", json!({"script": script, "args": []})).await
    }

    /// What a script gives to its last argument, which is a function.
    pub async fn run_async(&self, script: &str) -> Value {
        self.ask("execute/async", json!({"script": script, "args": []})).await
    }

    /// Waits until a script returns something true, also across a page load that the page itself starts.
    pub async fn until(&self, what: &str, script: &str) {
        let script = format!("return !!({script});");
        let path = format!("/session/{}/execute/sync", self.session);
        eventually(what, || async {
            let value = self.send(Method::POST, &path, Some(json!({"script": script, "args": []}))).await;
            let message = value["message"].as_str().unwrap_or_default();
            let is_navigating = NAVIGATION_ERRORS.iter().any(|error| message.contains(error));
            assert!(value["error"].is_null() || is_navigating, "{what}: {value}");
            (value == true).then_some(())
        })
        .await;
    }

    /// The text of the first element that fits a selector; empty when none does.
    pub async fn text(&self, selector: &str) -> String {
        let found =
            self.run(&format!("return document.querySelector({})?.innerText ?? '';", json!(selector))).await;
        found.as_str().unwrap_or_default().to_owned()
    }

    /// Presses keys, as they come, where the focus is. `\u{e007}` is Enter, `\u{e004}` the tabulator.
    pub async fn press(&self, keys: &str) {
        let press = keys.chars().flat_map(|key| {
            [json!({"type": "keyDown", "value": key}), json!({"type": "keyUp", "value": key})]
        });
        let keyboard = json!({"type": "key", "id": "keyboard", "actions": press.collect::<Vec<_>>()});
        self.ask("actions", json!({"actions": [keyboard]})).await;
    }

    /// Gives the page this size, in pixels, as a telephone or a screen has it.
    pub async fn resize(&self, width: u32, height: u32, is_telephone: bool) {
        let size = json!({"width": width, "height": height, "deviceScaleFactor": 1, "mobile": is_telephone});
        self.command("Emulation.setDeviceMetricsOverride", size).await;
    }

    /// Keeps a picture of the whole page under `target/screenshots`; returns where.
    ///
    /// # Panics
    /// When it cannot be written.
    pub async fn picture(&self, name: &str) -> PathBuf {
        // The head of the page stays in view, and would lie over its middle.
        self.run("scrollTo(0, 0);").await;
        let wish = json!({"format": "png", "captureBeyondViewport": true});
        let taken = self.command("Page.captureScreenshot", wish).await;
        let bytes = STANDARD.decode(taken["data"].as_str().expect("a picture")).expect("base64");
        let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../target/screenshots");
        std::fs::create_dir_all(&dir).expect("a directory");
        let path = dir.join(format!("{name}.png"));
        std::fs::write(&path, bytes).expect("a file");
        path
    }

    /// Does something that is not in the protocol.
    async fn command(&self, name: &str, parameters: Value) -> Value {
        self.ask("goog/cdp/execute", json!({"cmd": name, "params": parameters})).await
    }

    async fn ask(&self, path: &str, body: Value) -> Value {
        self.call(Method::POST, &format!("/session/{}/{path}", self.session), Some(body)).await
    }

    async fn call(&self, method: Method, path: &str, body: Option<Value>) -> Value {
        let value = self.send(method, path, body).await;
        assert!(value["error"].is_null(), "{path}: {value}");
        value
    }

    /// Returns the `value` of the driver's response, which may describe an error.
    async fn send(&self, method: Method, path: &str, body: Option<Value>) -> Value {
        let mut request = self.client.request(method, format!("http://{}{path}", self.address));
        if let Some(body) = body {
            request = request.header("content-type", "application/json").body(body.to_string());
        }
        let text = request.send().await.expect("the driver answers").text().await.expect("an answer");
        let mut answer: Value = serde_json::from_str(&text).expect("an answer is JSON");
        answer["value"].take()
    }

    /// Ends the browser, which outlives a driver that is killed.
    fn close(&self) -> std::io::Result<()> {
        let mut stream = TcpStream::connect(&self.address)?;
        stream.set_read_timeout(Some(GOODBYE))?;
        let (session, address) = (&self.session, &self.address);
        write!(stream, "DELETE /session/{session} HTTP/1.1\r\nHost: {address}\r\nConnection: close\r\n\r\n")?;
        stream.read_to_end(&mut Vec::new()).map(drop)
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        // The driver is ended all the same.
        let _ = self.close();
        let _ = self.driver.kill();
        let _ = self.driver.wait();
    }
}
