//! Operates the back office as a person does: with real clicks and keys, on what is visible.

use std::cell::Cell;
use std::path::{Path, PathBuf};
use std::time::Duration;

use calamine::{Reader, Xlsx, open_workbook};
use holdfast_browser_tests::all_axe_findings;
use holdfast_kit::{Browser, WAIT_LIMIT, eventually};
use serde_json::json;

pub const ENTER: &str = "\u{e007}";

/// Collects what must never happen in a page.
const WATCH: &str = "
    const record = (fault) => sessionStorage.setItem('faults', `${sessionStorage.getItem('faults') ?? ''}${fault}\\n`);
    addEventListener('error', (event) => record(event.error?.stack ?? event.message));
    addEventListener('unhandledrejection', (event) => record(event.reason?.stack ?? event.reason));
    addEventListener('securitypolicyviolation', (event) => record(event.violatedDirective));";

/// The identity provider has a CA of its own.
const ANY_CERTIFICATE: &str = "--ignore-certificate-errors";
const IS_IDLE: &str = "document.querySelector('h1') && !document.querySelector('[aria-busy]')";

/// Names the elements that hide content sideways or reach beyond the window. Those of one pixel are for screen readers.
const CLIPPED: &str = "
    const isClipped = (it) => it.getBoundingClientRect().right > document.documentElement.clientWidth + 1
        || (it.scrollWidth > it.clientWidth + 1 && getComputedStyle(it).overflowX !== 'visible' && !it.matches('input, select'));
    const isShown = (it) => it.checkVisibility() && it.clientWidth > 1 && !it.closest('thead, svg');
    return [...document.querySelectorAll('body *')].filter((it) => isShown(it) && isClipped(it)).map((it) => it.cloneNode().outerHTML);";

pub struct Desk {
    pub browser: Browser,
    origin: String,
    clicks: Cell<u32>,
}

/// An expression for the first visible and enabled element that matches `selector` and contains `text`. An open dialog hides the rest.
pub fn visible(selector: &str, text: &str) -> String {
    format!(
        "[...(document.querySelector('dialog') ?? document).querySelectorAll({})]
            .find((it) => (it.closest('select') ?? it).checkVisibility() && !it.matches(':disabled') && it.textContent.includes({}))",
        json!(selector),
        json!(text)
    )
}

impl Desk {
    pub async fn start(origin: &str) -> Option<Self> {
        Some(Self::with_browser(Browser::start_with(&[ANY_CERTIFICATE.to_owned()]).await?, origin).await)
    }

    /// Like [`Self::start`], in a [whole browser](Browser::start_whole).
    pub async fn start_whole(origin: &str) -> Option<Self> {
        Some(Self::with_browser(Browser::start_whole(&[ANY_CERTIFICATE.to_owned()]).await?, origin).await)
    }

    async fn with_browser(browser: Browser, origin: &str) -> Self {
        browser.resize(1280, 800, false).await;
        browser.run_in_every_page(WATCH).await;
        let desk = Self { browser, origin: origin.to_owned(), clicks: Cell::new(0) };
        desk.browser.prefer("en-GB").await;
        desk
    }

    pub async fn open(&self, path: &str) {
        self.browser.open(&format!("{}{path}", self.origin)).await;
        self.idle().await;
    }

    pub async fn sign_in(&self, key: &str) {
        self.fill("#key", &format!("{key}{ENTER}")).await;
        self.sees(".o-top", "").await;
        self.idle().await;
    }

    async fn idle(&self) {
        self.browser.until("the screen has loaded", IS_IDLE).await;
    }

    pub async fn click(&self, selector: &str, text: &str) {
        self.idle().await;
        self.browser.click(&visible(selector, text)).await;
        self.clicks.set(self.clicks.get() + 1);
    }

    pub async fn section(&self, name: &str) {
        self.click(".o-nav a", name).await;
    }

    pub async fn follow(&self, link: &str) {
        self.click("main a", link).await;
    }

    pub async fn act(&self, name: &str) {
        self.click(&format!("[data-action='{name}']"), "").await;
    }

    /// Opening a list and choosing from it are two clicks.
    pub async fn choose(&self, name: &str, option: &str) {
        self.click(&format!("[name='{name}'] option"), option).await;
        self.clicks.set(self.clicks.get() + 1);
    }

    /// Replaces a field's text. Reaching the field counts as a click.
    pub async fn fill(&self, selector: &str, text: &str) {
        self.idle().await;
        let field = visible(selector, "");
        self.browser.until(selector, &field).await;
        self.browser.run(&format!("({field}).value = '';")).await;
        self.browser.type_into(&field, text).await;
        self.clicks.set(self.clicks.get() + 1);
    }

    pub async fn search(&self, text: &str, title: &str) {
        self.fill("#search", &format!("{text}{ENTER}")).await;
        self.sees("h1", title).await;
    }

    /// Submits the open form, and waits for its message of success.
    pub async fn save(&self, message: &str) {
        self.click(".o-form [type=submit]", "").await;
        self.sees(".s-toast", message).await;
    }

    pub async fn sees(&self, selector: &str, text: &str) {
        let element = visible(selector, text);
        let waiting = self.browser.until(selector, &element);
        // This limit comes before that of `until`, so that the failure can quote the page.
        if tokio::time::timeout(WAIT_LIMIT - Duration::from_secs(5), waiting).await.is_err() {
            panic!("no {selector} shows {text:?} in:\n{}", self.browser.text("body").await);
        }
    }

    pub async fn count(&self, selector: &str) -> u64 {
        self.idle().await;
        let script = format!("return document.querySelectorAll({}).length;", json!(selector));
        self.browser.run(&script).await.as_u64().unwrap()
    }

    /// Downloads a list, and returns its workbook's rows as texts, the titles first.
    pub async fn download(&self, list: &str) -> Vec<Vec<String>> {
        self.download_into(list, tempfile::tempdir().unwrap().path()).await.1
    }

    /// Like [`Self::download`], and keeps the workbook in the empty directory `dir`.
    pub async fn download_into(&self, list: &str, dir: &Path) -> (PathBuf, Vec<Vec<String>>) {
        let behaviour = json!({"behavior": "allow", "downloadPath": dir});
        self.browser.command("Browser.setDownloadBehavior", behaviour).await;
        self.click(&format!("[data-list='{list}'] [data-action=download]"), "").await;
        let saved = eventually("the workbook is saved", || async {
            let mut files = std::fs::read_dir(dir).ok()?.flatten().map(|entry| entry.path());
            let path = files.find(|path| path.extension().is_some_and(|extension| extension == "xlsx"))?;
            Some((open_workbook::<Xlsx<_>, _>(&path).ok()?, path))
        });
        let (mut workbook, path) = saved.await;
        let sheet = workbook.worksheet_range_at(0).unwrap().unwrap();
        (path, sheet.rows().map(|row| row.iter().map(ToString::to_string).collect()).collect())
    }

    /// The clicks since the last call.
    pub fn take_clicks(&self) -> u32 {
        self.clicks.take()
    }

    /// Checks that the screen and its dialog fit a small phone.
    pub async fn fits_a_phone(&self, name: &str) {
        let size = self.browser.run("return [innerWidth, innerHeight];").await;
        let [width, height] = serde_json::from_value(size).unwrap();
        self.browser.resize(360, 780, false).await;
        assert_eq!(self.browser.run(CLIPPED).await, json!([]), "{name} is clipped on a phone");
        self.browser.resize(width, height, false).await;
    }

    /// Checks the screen for faults, accessibility and clipping, and saves a screenshot of it.
    pub async fn inspect(&self, name: &str) {
        self.idle().await;
        self.browser.screenshot_of_viewport(&format!("office-{name}")).await;
        assert_eq!(self.browser.run("return sessionStorage.getItem('faults');").await, json!(null), "{name}");
        let findings = all_axe_findings(&self.browser).await;
        assert!(findings.is_empty(), "{name}: {findings:#?}");
        self.fits_a_phone(name).await;
    }
}
