//! Replays the examples of docs/reference/http-api.md against a new cluster, and compares the responses and the services' outgoing
//! messages with the page.
//!
//! `HOLDFAST_REWRITE_DOCS=1` writes the real responses into the page instead of comparing them. For a stream, the test reads as many
//! lines as the page shows.

use std::fmt::Write as _;

use holdfast_kit::{Cluster, Http, HttpResponse, OrderService, Receiver, Refunder, Stream, Sync, eventually};
use reqwest::Method;
use serde_json::Value;

const PAGE: &str = "reference/http-api.md";

/// The fences that open an example: a request with its response, or a message that a service sends. Tags may follow on the same line.
const OPENING_FENCES: [&str; 2] = ["```http", "```json "];
const CLOSING_FENCE: &str = "```\n";

/// The epoch that the page shows in place of the cluster's real one.
const EPOCH: &str = "8410246e";
/// The webhook URL, the refund URL and the webhook signing secret that the page shows.
const HOOK: &str = "http://127.0.0.1:9000/hook";
const REFUNDS: &str = "http://127.0.0.1:9000/refunds";
const SECRET: &str = "whsec_aG9sZGZhc3QtZXhhbXBsZS1zZWNyZXQx";

/// JSON fields whose values differ between runs. Only their structure and types are compared.
const VARYING: &[&str] = &[
    "appliedIndex",
    "at",
    "behind",
    "catalogDigest",
    "closedAt",
    "clusterId",
    "clusterTimeMs",
    "committedAt",
    "countedAt",
    "createdAt",
    "deliveredSeq",
    "digest",
    "endedAt",
    "epoch",
    "expiresAt",
    "expiresInMs",
    "index",
    "lagMs",
    "lastHeartbeatAt",
    "lastLogIndex",
    "lastUsedAt",
    "leader",
    "ledgerSizeBytes",
    "logSizeBytes",
    "matchedIndex",
    "members",
    "newestAt",
    "nodeId",
    "nodes",
    "now",
    "openedAt",
    "paidAt",
    "purgedIndex",
    "readyAt",
    "role",
    "shippedAt",
    "silentSince",
    "since",
    "snapshotIndex",
    "snapshotSizeBytes",
    "term",
    "timestamp",
    "today",
    "usesSince",
];

/// One example: the text that precedes it in the page, its opening fence, its request and the documented response.
struct Example<'a> {
    before: &'a str,
    fence: &'a str,
    request: &'a str,
    response: &'a str,
}

impl<'a> Example<'a> {
    /// Parses the first example in `page`, and returns it with the remaining text.
    fn next(page: &'a str) -> Option<(Self, &'a str)> {
        let at = OPENING_FENCES.iter().filter_map(|fence| page.find(fence)).min()?;
        let (before, rest) = page.split_at(at);
        let (fence, rest) = rest.split_once('\n').expect("the opening fence ends with a newline");
        let (block, after) = rest.split_once(CLOSING_FENCE).expect("the example has a closing fence");
        let (request, response) = if fence.starts_with("```json") {
            ("", block)
        } else {
            block.split_once("\n\n").unwrap_or((block.trim_end(), ""))
        };
        Some((Self { before, fence, request, response: response.trim_end() }, after))
    }

    fn has_tag(&self, tag: &str) -> bool {
        self.fence.split(' ').any(|word| word == tag)
    }

    /// Renders the preceding text and the example as Markdown, with `response` in place of the documented one.
    fn render_with(&self, response: &str) -> String {
        let Self { before, fence, request, .. } = self;
        let request = if request.is_empty() { String::new() } else { format!("{request}\n\n") };
        format!("{before}{fence}\n{request}{response}\n{CLOSING_FENCE}")
    }
}

/// The order and sync services, and the mock endpoints that receive their webhooks and refunds.
struct Services {
    order: OrderService,
    sync: Sync,
    receiver: Receiver,
    refunder: Refunder,
}

/// The processes that the examples run against.
struct Deployment {
    cluster: Cluster,
    /// Index in `cluster.nodes` of the node that the membership examples promote and remove.
    fourth: usize,
    epoch: String,
    /// Started by the first example that needs a service.
    services: Option<Services>,
}

#[tokio::test]
async fn http_api_examples_match_real_responses() {
    let mut deployment = Deployment::start().await;
    deployment.join_fourth_node();
    let page = super::read(PAGE);
    let allows_new_fields = super::release_docs().is_some();
    let (mut rewritten, mut rest) = (String::new(), page.as_str());
    let (mut results, mut mismatches) = (Vec::new(), Vec::new());
    while let Some((example, after)) = Example::next(rest) {
        let line = page[..page.len() - rest.len() + example.before.len()].lines().count() + 1;
        let shown = {
            let real = deployment.response(&example).await;
            deployment.with_placeholders(&real)
        };
        let is_match = responses_match(example.response, &shown, allows_new_fields);
        if !is_match {
            let Example { request, response, .. } = &example;
            mismatches.push(format!("line {line}:\n{request}\n\nshown:\n{response}\n\nreal:\n{shown}\n"));
        }
        results.push((line, is_match));
        write!(rewritten, "{}", example.render_with(&shown)).expect("writing to a string cannot fail");
        rest = after;
    }
    super::report(PAGE, results);
    if std::env::var_os("HOLDFAST_REWRITE_DOCS").is_some() {
        std::fs::write(super::path(PAGE), rewritten + rest).expect("the page can be written");
    } else {
        assert!(
            mismatches.is_empty(),
            "docs/{PAGE} differs from the real responses:\n{}",
            mismatches.join("\n")
        );
    }
}

impl Deployment {
    async fn start() -> Self {
        let mut cluster = Cluster::start(3).await;
        let fourth = cluster.add_node(4);
        let status = cluster.leader_http().await.get("/cluster").await.expect(200).body;
        let epoch = status["epoch"].as_str().expect("the status has an epoch").to_owned();
        Self { cluster, fourth, epoch, services: None }
    }

    /// Starts the member that the membership examples promote and remove.
    fn join_fourth_node(&mut self) {
        let peer = self.cluster.nodes[0].peer_address.clone();
        self.cluster.nodes[self.fourth].start(&["--join", &peer]);
    }

    async fn services(&mut self) -> &Services {
        if self.services.is_none() {
            let (receiver, refunder) = (Receiver::start().await, Refunder::start(204).await);
            receiver.add_secret(SECRET);
            let order = OrderService::start(&self.cluster, &["--refund-url", &refunder.url]).await;
            let sync = Sync::start(&self.cluster, &[]).await;
            self.services = Some(Services { order, sync, receiver, refunder });
        }
        self.services.as_ref().expect("the services are running")
    }

    /// Pairs of a placeholder in the page (epoch, address or URL) and its real value in this run.
    fn placeholders(&self) -> Vec<(String, String)> {
        let mut placeholders = vec![(EPOCH.to_owned(), self.epoch.clone())];
        for node in &self.cluster.nodes {
            let port = 8082 + 100 * (node.id - 1);
            placeholders.push((format!("127.0.0.1:{port}"), node.http_address.clone()));
            placeholders.push((format!("127.0.0.1:{}", port + 5), node.peer_address.clone()));
        }
        if let Some(Services { receiver, refunder, .. }) = &self.services {
            placeholders.push((HOOK.to_owned(), receiver.url()));
            placeholders.push((REFUNDS.to_owned(), refunder.url.clone()));
        }
        placeholders
    }

    fn with_placeholders(&self, text: &str) -> String {
        self.placeholders().iter().fold(text.to_owned(), |text, (shown, real)| text.replace(real, shown))
    }

    fn with_real_values(&self, text: &str) -> String {
        self.placeholders().iter().fold(text.to_owned(), |text, (shown, real)| text.replace(shown, real))
    }

    /// Returns the real response to an example's request, or the messages that a service has sent.
    async fn response(&mut self, example: &Example<'_>) -> String {
        let lines = example.response.lines().count();
        if example.has_tag("webhook") {
            return self.webhooks(lines).await;
        }
        if example.has_tag("refund") {
            return self.refunds(lines).await;
        }
        if example.request.starts_with("DELETE /cluster/members/4") {
            // A removed member knows no leader, so stop it before the later examples look for one.
            self.cluster.nodes[self.fourth].kill().await;
        }
        let address = self.address(example).await;
        let request = Request::parse(&self.with_real_values(example.request));
        if example.has_tag("stream") {
            return request.stream(&address, lines).await;
        }
        let response = request.send(&address).await;
        if example.has_tag("sync")
            && request.method == Method::POST
            && request.path.ends_with("/subscriptions")
        {
            // A new subscription first receives the store's current balances. Wait for that message, so that later changes arrive
            // separately.
            self.webhooks(1).await;
        }
        response
    }

    /// Returns the address that an example is sent to. For the sync service, it first waits until the view has caught up with the leader.
    async fn address(&mut self, example: &Example<'_>) -> String {
        if example.has_tag("order") {
            return self.services().await.order.address.clone();
        }
        let leader = self.cluster.leader().await;
        if !example.has_tag("sync") {
            return self.cluster.nodes[leader].http_address.clone();
        }
        let last = self.cluster.http(leader).get("/cluster").await.expect(200).body["appliedSeq"].as_u64();
        let sync = &self.services().await.sync;
        let http = sync.http();
        eventually("the sync view catches up with the leader", || async {
            let page = http.get("/state/S1").await;
            (page.status == 200 && page.body["seq"].as_u64() >= last).then_some(())
        })
        .await;
        sync.address.clone()
    }

    /// Waits for `count` webhook messages, and returns the first `count`, one per line.
    async fn webhooks(&mut self, count: usize) -> String {
        let receiver = &self.services().await.receiver;
        let messages = eventually("the webhooks are delivered", || async {
            let received = receiver.received();
            (received.len() >= count).then_some(received)
        })
        .await;
        messages.iter().take(count).map(|message| message.text.as_str()).collect::<Vec<_>>().join("\n")
    }

    /// Waits until no refund is due, and returns the first `count` refund messages in the order of their idempotency keys.
    async fn refunds(&mut self, count: usize) -> String {
        let leader = self.cluster.leader_http().await;
        let refunder = &self.services().await.refunder;
        eventually("the refunds are settled", || async {
            let is_settled = leader.get("/cluster").await.body["refundsDue"] == 0;
            (is_settled && refunder.asked().len() >= count).then_some(())
        })
        .await;
        refunder
            .asked()
            .values()
            .take(count)
            .map(|attempts| attempts[0].to_string())
            .collect::<Vec<_>>()
            .join("\n")
    }
}

/// A request in the page's notation: a line with the method and path, then headers, then an optional JSON body.
struct Request {
    method: Method,
    path: String,
    headers: Vec<(String, String)>,
    body: Option<Value>,
}

impl Request {
    fn parse(text: &str) -> Self {
        let (head, body) = match text.find("\n{").or_else(|| text.find("\n[")) {
            Some(at) => (&text[..at], Some(serde_json::from_str(&text[at..]).expect("the body is JSON"))),
            None => (text, None),
        };
        let mut lines = head.lines();
        let (method, path) = lines
            .next()
            .and_then(|line| line.split_once(' '))
            .expect("the first line has a method and a path");
        Self {
            method: Method::from_bytes(method.as_bytes()).expect("the method is valid"),
            path: path.to_owned(),
            headers: lines
                .filter_map(|line| line.split_once(": "))
                .map(|(a, b)| (a.to_owned(), b.to_owned()))
                .collect(),
            body,
        }
    }

    fn headers(&self) -> Vec<(&str, &str)> {
        self.headers.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect()
    }

    async fn send(&self, address: &str) -> String {
        let Self { method, path, body, .. } = self;
        let http = Http::new(address);
        // A membership change is refused while the previous one is still in progress.
        let response = eventually(&format!("a response to {method} {path}"), || async {
            let response = http.send(method.clone(), path, &self.headers(), body.clone()).await;
            (response.status != 503 && response.code() != "membership_busy").then_some(response)
        })
        .await;
        format_response(&response)
    }

    /// Opens the stream, and returns its first `lines` lines, of which the first is the status.
    async fn stream(&self, address: &str, lines: usize) -> String {
        let stream = Stream::try_open_with(address, &self.path, &self.headers()).await;
        let (mut stream, mut text) = (stream.expect("the stream opens"), "200".to_owned());
        for _ in 1..lines {
            let line = stream.line().await.expect("the stream has as many lines as the page shows");
            write!(text, "\n{}", line.trim_end()).expect("writing to a string cannot fail");
        }
        text
    }
}

/// Formats a response in the page's notation.
fn format_response(response: &HttpResponse) -> String {
    let replayed = match response.header("idempotency-replayed") {
        "" => String::new(),
        value => format!("\nIdempotency-Replayed: {value}"),
    };
    format!("{}{replayed}\n{}", response.status, response.text).trim_end().to_owned()
}

/// Whether two responses are equal, apart from the values of the `VARYING` fields. With `allows_new_fields`, the real one
/// may have fields that are not shown.
fn responses_match(shown: &str, real: &str, allows_new_fields: bool) -> bool {
    let (shown, real): (Vec<&str>, Vec<&str>) = (shown.lines().collect(), real.lines().collect());
    shown.len() == real.len()
        && shown.iter().zip(&real).all(|(shown, real)| lines_match(shown, real, allows_new_fields))
}

/// Compares two lines as JSON if both are JSON, with or without an SSE `data: ` prefix, and otherwise as text.
fn lines_match(shown: &str, real: &str, allows_new_fields: bool) -> bool {
    let json = |line: &str| serde_json::from_str(line.strip_prefix("data: ").unwrap_or(line)).ok();
    match (json(shown), json(real)) {
        (Some(shown), Some(real)) => json_matches(&shown, &real, true, allows_new_fields),
        _ => shown == real,
    }
}

/// Whether two values are equal or, if `exactly` is false, have the same structure and types.
fn json_matches(shown: &Value, real: &Value, exactly: bool, allows_new_fields: bool) -> bool {
    match (shown, real) {
        (Value::Object(shown), Value::Object(real)) => {
            (allows_new_fields || shown.len() == real.len())
                && shown.iter().all(|(name, value)| {
                    // The examples' tallies state no time, so they occur on arrival.
                    let is_tally_time = name == "occurredAt" && shown.contains_key("tallyId");
                    // A stocktake's version is a hash that covers those times.
                    let is_stocktake_version = name == "version" && shown.contains_key("stocktakeId");
                    // So are those of a stop-sale and of its entry, which cover its start.
                    let is_stopped_version =
                        name == "version" && (shown.contains_key("stopSale") || shown.contains_key("since"));
                    // A report's period ends today.
                    let is_report_day = matches!(name.as_str(), "from" | "to")
                        && (shown.contains_key("items") || shown.contains_key("stores"));
                    let exactly = exactly
                        && !is_tally_time
                        && !is_stocktake_version
                        && !is_stopped_version
                        && !is_report_day
                        && !VARYING.contains(&name.as_str());
                    real.get(name).is_some_and(|real| json_matches(value, real, exactly, allows_new_fields))
                })
        }
        (Value::Array(shown), Value::Array(real)) => {
            shown.len() == real.len()
                && shown
                    .iter()
                    .zip(real)
                    .all(|(shown, real)| json_matches(shown, real, exactly, allows_new_fields))
        }
        _ if exactly => shown == real,
        // A member reports null for a value that it does not know yet, so null matches any type.
        _ => {
            shown.is_null() || real.is_null() || std::mem::discriminant(shown) == std::mem::discriminant(real)
        }
    }
}

#[test]
fn comparison_ignores_only_varying_values() {
    let shown = "200\n{\"a\":1,\"at\":\"x\"}";
    for allows_new_fields in [false, true] {
        assert!(responses_match(shown, "200\n{\"a\":1,\"at\":\"y\"}", allows_new_fields));
        for other in [
            "201\n{\"a\":1,\"at\":\"x\"}",
            "200\n{\"a\":2,\"at\":\"x\"}",
            "200\n{\"a\":1}",
            "200\n{\"a\":1,\"at\":3}",
            "200\n{\"a\":1,\"at\":\"x\"}\n{}",
            "200\nid: 1\n{\"a\":1,\"at\":\"x\"}",
        ] {
            assert!(!responses_match(shown, other, allows_new_fields), "{other}");
        }
    }
}

#[test]
fn new_fields_match_only_if_they_are_allowed() {
    let (shown, real) = ("200\n{\"a\":[{\"b\":1}]}", "200\n{\"a\":[{\"b\":1,\"c\":2}],\"d\":3}");
    assert!(responses_match(shown, real, true));
    assert!(!responses_match(shown, real, false));
}
