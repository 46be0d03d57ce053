//! Captures a build's public interfaces (commands, flags, settings, metrics and HTTP APIs) by running its programs, and checks that
//! nothing from an earlier release is missing.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use serde_json::{Value, json};
use tempfile::TempDir;

use super::help::{CommandLines, config_keys};
use super::{openapi, read_json, scripts};
use crate::own_address;
use crate::{Agent, Cli, Cluster, Http, OrderService, Sync, eventually};

const SERVICES: [&str; 3] = ["node", "order", "sync"];
const FACTS: &str = "surface.txt";
const REQUIRED: &str = "required-arguments.json";

/// The quick build of `scripts/test` has no brokers, and so no metrics of sinks. Every other build must have them.
fn has_brokers() -> bool {
    std::env::var_os("HOLDFAST_QUICK_BUILD").is_none()
}

/// Everything that a program written against a build may rely on, apart from the Rust API.
#[derive(Clone, Default)]
pub struct Surface {
    /// One line for each command, flag, setting, metric, label, error code and field of `-o json`.
    facts: BTreeSet<String>,
    /// The number of required arguments, by command.
    required: BTreeMap<String, usize>,
    /// The OpenAPI documents, by service.
    documents: BTreeMap<&'static str, Value>,
}

impl Surface {
    /// Captures the public interfaces of the programs in `bin` and the scripts in `scripts_dir`.
    ///
    /// # Panics
    /// When a program does not run.
    pub async fn capture(bin: &Path, scripts_dir: &Path) -> Self {
        let work = TempDir::with_prefix("holdfast-surface-").expect("a temporary directory");
        let mut commands = CommandLines::default();
        commands.add(bin, &["holdfast"]);
        let mut facts = scripts::facts(scripts_dir);
        let agent = has_agent(bin).then_some("agent");
        for program in SERVICES.into_iter().chain(agent).map(|service| format!("holdfast-{service}")) {
            commands.add(bin, &[&program]);
            let keys = config_keys(&bin.join(&program), work.path());
            facts.extend(keys.iter().map(|key| format!("config-file {program} {key}")));
        }
        facts.extend(commands.facts);
        let mut surface = Self { facts, required: commands.required, documents: BTreeMap::new() };
        surface.add_running(bin, work.path()).await;
        surface
    }

    /// Loads the public interfaces that were recorded in `dir`.
    ///
    /// # Panics
    /// When it is incomplete.
    #[must_use]
    pub fn read(dir: &Path) -> Self {
        let facts = std::fs::read_to_string(dir.join(FACTS)).expect("the record can be read");
        let document = |service| (service, read_json(&dir.join(format!("openapi-{service}.json"))));
        Self {
            facts: facts.lines().map(str::to_owned).collect(),
            required: serde_json::from_value(read_json(&dir.join(REQUIRED))).expect("numbers by command"),
            documents: SERVICES.map(document).into(),
        }
    }

    /// Saves these public interfaces as files in `dir`.
    ///
    /// # Panics
    /// When it cannot be written.
    pub fn write(&self, dir: &Path) {
        let write = |name: &str, text: String| std::fs::write(dir.join(name), text + "\n").expect("a file");
        write(FACTS, Vec::from_iter(self.facts.iter().cloned()).join("\n"));
        write(REQUIRED, format!("{:#}", json!(self.required)));
        for (service, document) in &self.documents {
            write(&format!("openapi-{service}.json"), document.to_string());
        }
    }

    /// Lists the parts of the `released` interfaces that this build has removed or changed incompatibly.
    #[must_use]
    pub fn breaking_changes(&self, released: &Self) -> Vec<String> {
        let is_built = |fact: &&String| has_brokers() || !fact.starts_with("metric sync holdfast_sync_sink_");
        let removed = released.facts.difference(&self.facts).filter(is_built);
        let mut changes = Vec::from_iter(removed.map(|fact| format!("removed: {fact}")));
        for (command, before) in &released.required {
            if let Some(now) = self.required.get(command).filter(|now| *now > before) {
                changes.push(format!("{command} requires {now} arguments instead of {before}"));
            }
        }
        for (service, document) in &released.documents {
            let found =
                openapi::breaking_changes(document, self.documents.get(service).unwrap_or(&Value::Null));
            changes.extend(found.iter().map(|change| format!("{service}: {change}")));
        }
        changes
    }

    /// Captures the interfaces that only running services expose: OpenAPI documents, metrics, settings and the CLI's JSON output.
    async fn add_running(&mut self, bin: &Path, work: &Path) {
        let mut cluster = Cluster::prepare(3, &[]);
        for index in 0..3 {
            cluster.nodes[index].run_program(Some(bin.join("holdfast-node")));
            cluster.start_node(index);
        }
        let node = cluster.leader_http().await;
        let mut order = OrderService::prepare(&cluster, &[]);
        // The sync service exports its broker metrics only if `--sink` is set. The broker need not exist, and nothing listens at this
        // address.
        let sink = ["--sink", &format!("nats://{}:4222/holdfast", own_address())];
        let mut sync = Sync::prepare(&cluster, if has_brokers() { &sink } else { &[] });
        for service in [&mut *order, &mut *sync] {
            service.run_from(bin);
            service.run();
            service.ready().await;
        }
        self.add_json_output(&Cli::new(bin, &cluster, work), work, &sync.address).await;

        // A label appears with the first sample of its metric, so each service gets a success and a refusal.
        for (qty, status) in [(1, 201), (1000, 409)] {
            let body = json!({"lines": [{"storeId": "S1", "itemId": "A", "qty": qty}]});
            order.http().post("/orders", body).await.expect(status);
        }
        cluster.equal_digests().await;
        for index in 0..3 {
            self.add_service("node", &cluster.http(index)).await;
        }
        self.add_service("order", &order.http()).await;
        self.add_service("sync", &sync.http()).await;
        let settings = node.get("/config").await.expect(200).body;
        let names = settings.as_object().expect("settings by name").keys();
        self.facts.extend(names.map(|name| format!("replicated-setting {name}")));
        let codes = openapi::values_of(&self.documents["node"], "ErrorCode");
        assert!(!codes.is_empty(), "the node's OpenAPI document lists no error codes");
        self.facts.extend(codes.iter().map(|code| format!("error-code {code}")));
        if has_agent(bin) {
            self.add_agent(bin, &cluster, work).await;
        }
    }

    /// Adds the agent's metrics and the fields of its responses. It has no OpenAPI document.
    async fn add_agent(&mut self, bin: &Path, cluster: &Cluster, work: &Path) {
        let entry = json!({"op": "putCatalogItem", "itemId": "A", "name": "Pen", "codes": [{"code": "PEN"}]});
        cluster.http(0).post("/batch", json!({"commands": [entry]})).await.expect(200);
        let sources = work.join("sources.toml");
        std::fs::create_dir(work.join("export")).expect("a folder");
        std::fs::write(&sources, "[[source]]\nname = 'till'\nfolder = 'export'\n").expect("a file");
        let mut agent =
            Agent::prepare(&cluster.endpoints(), "S1", &[&format!("--sources={}", sources.display())]);
        agent.run_from(bin);
        super::agent::start(&mut agent).await;
        let http = agent.http();
        eventually("the agent has the rows and the catalog", || async {
            http.get("/state/S1/PEN").await.body["lagMs"].as_u64()
        })
        .await;
        for path in
            ["/livez", "/readyz", "/status", "/state/S1", "/state/S1/A", "/catalog?code=PEN", "/catalog/A"]
        {
            add_fields(
                &mut self.facts,
                &format!("agent GET {path} "),
                &http.get(path).await.expect(200).body,
            );
        }
        // The sale takes a reserved unit, so its result has a warning.
        let sale = json!({"eventId": "e1", "type": "SALE", "itemId": "A", "qty": 10, "occurredAt": "2100-01-01T00:00:00Z"});
        for (path, body, status) in [
            ("/availability", json!({"itemIds": ["A"], "storeIds": ["S1"]}), 200),
            ("/stores/S1/events", json!([sale, {"eventId": "invalid"}]), 207),
        ] {
            add_fields(
                &mut self.facts,
                &format!("agent POST {path} "),
                &http.post(path, body).await.expect(status).body,
            );
        }
        self.add_metrics("agent", &http).await;
    }

    /// Adds the output of the commands whose JSON is not a response of the HTTP API.
    async fn add_json_output(&mut self, cli: &Cli, work: &Path, sync_address: &str) {
        std::fs::write(work.join("rows.csv"), "storeId,itemId,available\nS1,A,10\n").expect("a file");
        let baskets = "basket_id,store_id,product_id,quantity\n1,S2,A,1\n2,S2,A,2\n";
        std::fs::write(work.join("baskets.csv"), baskets).expect("a file");
        let commands: [(&str, &[&str]); 7] = [
            ("import", &["rows.csv"]),
            ("replay", &["baskets.csv"]),
            ("status", &[]),
            ("audit", &[]),
            ("compare", &["--sync", sync_address]),
            ("backup", &["full.backup"]),
            ("backup verify", &["full.backup"]),
        ];
        for (command, args) in commands {
            let output = cli.json(&[&Vec::from_iter(command.split(' ')), args].concat()).await;
            add_fields(&mut self.facts, &format!("json-output {command} "), &output);
        }
    }

    async fn add_service(&mut self, service: &'static str, http: &Http) {
        self.documents.insert(service, http.get("/openapi.json").await.expect(200).body);
        self.add_metrics(service, http).await;
    }

    async fn add_metrics(&mut self, service: &str, http: &Http) {
        let metrics = http.get("/metrics").await.expect(200).text;
        self.facts.extend(metric_facts(&metrics).map(|fact| format!("metric {service} {fact}")));
    }
}

/// Releases 0.1 and 0.2 have no agent.
fn has_agent(bin: &Path) -> bool {
    bin.join("holdfast-agent").exists()
}

fn add_fields(facts: &mut BTreeSet<String>, path: &str, value: &Value) {
    for item in value.as_array().into_iter().flatten() {
        add_fields(facts, &format!("{path}[]"), item);
    }
    for (name, field) in value.as_object().into_iter().flatten() {
        let path = format!("{path}.{name}");
        add_fields(facts, &path, field);
        facts.insert(path);
    }
}

/// The type of each metric and the names of its labels, from the Prometheus text format.
fn metric_facts(text: &str) -> impl Iterator<Item = String> {
    text.lines().flat_map(|line| match (line.strip_prefix("# TYPE "), line.split_once('{')) {
        (Some(name_and_type), _) => vec![name_and_type.to_owned()],
        (None, Some((name, labels))) if !line.starts_with('#') => {
            let names = labels.split("\",").filter_map(|label| Some(label.split_once('=')?.0));
            names.map(|label| format!("{name} label {label}")).collect()
        }
        _ => Vec::new(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn surface(metrics: &str, required: usize) -> Surface {
        let required = BTreeMap::from([("holdfast backup".to_owned(), required)]);
        Surface { facts: metric_facts(metrics).collect(), required, documents: BTreeMap::new() }
    }

    #[test]
    fn additions_pass_and_removals_are_reported() {
        let released = surface("# TYPE calls counter\ncalls{route=\"/holds/{id}\",code=\"200\"} 1", 1);
        let grown = surface("# TYPE calls counter\ncalls{code=\"409\",store=\"S\",route=\"/\"} 5", 0);
        assert_eq!(grown.breaking_changes(&released), [""; 0]);
        let expected = [
            "removed: calls counter",
            "removed: calls label code",
            "holdfast backup requires 2 arguments instead of 1",
        ];
        assert_eq!(
            surface("# TYPE calls gauge\ncalls{route=\"/\"} 1", 2).breaking_changes(&released),
            expected
        );
    }
}
