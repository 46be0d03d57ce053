//! The instructions that `up` prints, and the commands that error messages suggest. Each can be pasted into a shell.

use std::path::{Path, PathBuf};

use holdfast_engines::output::failure::Failure;
use holdfast_sdk::model::StoreId;
use serde_json::{Value, json};

use super::agent::recorded_store;
use super::component::Component;
use super::directory::is_same_file;
use super::layout::Layout;
use super::programs::{admin_cli, current_exe, in_path};

/// The row of the first sale. Its store is not one that the guides use.
const ROW: [&str; 2] = ["DEMO", "MUG"];

pub struct Welcome<'a> {
    layout: &'a Layout,
    dashboard: String,
    first_sale: [String; 4],
    /// The store of the agent, if `up` has started one.
    agent: Option<StoreId>,
    /// The link that signs in to the back office, if `up` has started that.
    office: Option<String>,
    has_sample: bool,
}

impl<'a> Welcome<'a> {
    pub async fn new(layout: &'a Layout, has_sample: bool) -> Result<Self, Failure> {
        // Creating the row would be refused if an earlier session has already done so.
        let lookup = admin_cli(layout)?.args(["sku", "get"]).args(ROW).output().await;
        let stock = if lookup.is_ok_and(|output| output.status.success()) { "receive" } else { "create" };
        let (holdfast, row) = (holdfast(), ROW.join(" "));
        Ok(Self {
            layout,
            dashboard: layout.dashboard_url(),
            first_sale: [
                format!(". {}", quote(&layout.env_file())),
                format!("{holdfast} sku {stock} {row} 12"),
                format!("{holdfast} sku sale {row} 1"),
                format!("{holdfast} sku get {row}"),
            ],
            agent: recorded_store(layout).filter(|_| layout.starts_agent()),
            office: layout.starts_office().then(|| super::office::new_link(layout)).transpose()?,
            has_sample,
        })
    }

    pub fn text(&self) -> String {
        let Self { layout, dashboard, first_sale, agent, office, has_sample } = self;
        let mut lines = vec![
            "the cluster is ready".to_owned(),
            format!("  holdfast:   . {} && {} status", quote(&layout.env_file()), holdfast()),
        ];
        if layout.is_secure() {
            let (key, ca) = (quote(&layout.admin_key_file()), quote(&layout.ca_file()));
            lines.extend([
                format!("  curl:       curl -K {} {dashboard}cluster", quote(&layout.curl_file())),
                format!("  dashboard:  {dashboard}; sign in with the key in {key}"),
                format!(
                    "              (a browser warns about the certificate until it trusts the CA in {ca})"
                ),
            ]);
        } else {
            lines.extend([
                format!("  curl:       curl {dashboard}cluster"),
                format!("  dashboard:  {dashboard}"),
                "  security is OFF: anyone who can reach a port has full access".to_owned(),
            ]);
        }
        if let Some(store) = agent {
            let config = if layout.is_secure() {
                format!("-K {} ", quote(&layout.curl_file()))
            } else {
                String::new()
            };
            lines.extend([
                format!("  agent:      curl {config}{}/status", layout.url(Component::Agent)),
                format!(
                    "              (to take store {store} offline: {})",
                    dev_command(layout, "kill link")
                ),
            ]);
        }
        lines.push(format!("  stop:       {}", dev_command(layout, "down")));
        if !has_sample {
            lines.push("make a first sale (stock 12 mugs, sell one, see what is left):".to_owned());
            lines.extend(first_sale.iter().map(|command| format!("  {command}")));
        }
        if let Some(link) = office {
            let what = if *has_sample {
                "the sample chain is trading; open its back office"
            } else {
                "open the back office"
            };
            let note = if layout.is_secure() {
                " (the link signs you in once, within an hour; each up prints a new one)"
            } else {
                ""
            };
            lines.extend([format!("{what}{note}:"), format!("  {link}")]);
        }
        lines.join("\n")
    }

    pub fn json(&self) -> Value {
        let Self { layout, dashboard, first_sale, agent, office, has_sample } = self;
        let if_secure = |path: PathBuf| layout.is_secure().then_some(path);
        let (url, key_file) = (layout.url(Component::Agent), layout.service_key_file(Component::Agent));
        json!({
            "endpoints": layout.node_components().map(|node| layout.address(node)).collect::<Vec<_>>(),
            "dashboard": dashboard,
            "envFile": layout.env_file(),
            "curlFile": if_secure(layout.curl_file()),
            "ca": if_secure(layout.ca_file()),
            "apiKeyFile": if_secure(layout.admin_key_file()),
            "firstSale": first_sale,
            "office": office,
            "sample": has_sample,
            "agent": agent.as_ref().map(|store| json!({"storeId": store, "url": url, "apiKeyFile": if_secure(key_file)})),
        })
    }
}

/// A `holdfast dev` command for this cluster that works from any directory.
pub fn dev_command(layout: &Layout, arguments: &str) -> String {
    format!("{} dev {arguments} --dir {}", holdfast(), quote(&layout.dir))
}

/// The shell word that runs this executable.
fn holdfast() -> String {
    let Ok(this) = current_exe() else { return "holdfast".to_owned() };
    let is_in_path =
        in_path("holdfast").and_then(|it| it.metadata().ok()).is_some_and(|it| is_same_file(&this, &it));
    if is_in_path { "holdfast".to_owned() } else { quote(&this) }
}

/// Quotes a path as one shell word.
pub fn quote(path: &Path) -> String {
    shlex::try_quote(&path.to_string_lossy()).expect("a path has no NUL byte").into_owned()
}
