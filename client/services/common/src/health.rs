//! Reports a service's health to the nodes, for `holdfast doctor`, and explains a rejected key, for `/readyz`.

use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::Duration;

use holdfast_api::routes::KeyRoute;
use holdfast_api::{HealthCheck, ServiceReport};
use holdfast_sdk::{Answer, Client, Relay};
use tokio::sync::watch;
use tokio::time::timeout;

const REPORT_INTERVAL: Duration = Duration::from_secs(5);

/// The first report waits this long, so that the client has found the members.
const FIRST_REPORT_DELAY: Duration = Duration::from_millis(500);

/// Less than the default timeout of a Kubernetes probe.
const KEY_CHECK_TIMEOUT: Duration = Duration::from_millis(500);

/// Reports the instance of `kind` that listens on `http` until `stop` is set, and then reports its shutdown. `problem` returns what
/// fails at present. It is passed on only if the previous call found something too, so that one failed attempt is no finding.
pub async fn report_health(
    client: Client,
    kind: &'static str,
    http: SocketAddr,
    mut stop: watch::Receiver<bool>,
    problem: impl Fn() -> Option<(HealthCheck, String)>,
) {
    let mut healthy = ServiceReport::new(kind, &instance_name(http), REPORT_INTERVAL);
    let (mut delay, mut had_problem) = (FIRST_REPORT_DELAY, false);
    while timeout(delay, stop.wait_for(|stop| *stop)).await.is_err() {
        let current = problem();
        let is_lasting = std::mem::replace(&mut had_problem, current.is_some());
        let report = match current.filter(|_| is_lasting) {
            Some((check, message)) => healthy.clone().with_problem(check, message),
            None => healthy.clone(),
        };
        client.report_service(&report).await;
        delay = REPORT_INTERVAL;
    }
    healthy.stopping = true;
    client.report_service(&healthy).await;
}

/// The listen address, with the host's name in place of an IP address that every host has.
fn instance_name(http: SocketAddr) -> String {
    let ip = http.ip();
    let is_generic = ip.is_unspecified() || ip == Ipv4Addr::LOCALHOST || ip == Ipv6Addr::LOCALHOST;
    match std::fs::read_to_string("/proc/sys/kernel/hostname") {
        Ok(host) if is_generic => format!("{}:{}", host.trim(), http.port()),
        _ => http.to_string(),
    }
}

/// Says so if `response`, to one of the service's own requests, rejects the service's key.
#[must_use]
pub fn key_rejection(response: &Answer) -> Option<String> {
    if !matches!(response.status, 401 | 403) {
        return None;
    }
    let problem: serde_json::Value = serde_json::from_slice(&response.body).unwrap_or_default();
    let detail = problem["detail"].as_str().unwrap_or("no reason was given");
    Some(format!("the cluster rejects this service's API key (--api-key-file): {detail}"))
}

/// Asks the cluster whether it rejects the service's key. A cluster that does not respond has rejected nothing.
pub async fn check_key(client: &Client) -> Option<String> {
    key_rejection(&client.relay(&Relay::get(KeyRoute::WhoAmI.access().path, KEY_CHECK_TIMEOUT)).await.ok()?)
}

/// Adds the `reason` for which the key is rejected to the `body` of `/readyz`, and a failed check if the body lists checks.
pub fn name_rejected_key(body: &mut serde_json::Value, reason: String) {
    body["reason"] = reason.into();
    if let Some(checks) = body.get_mut("checks") {
        checks["keyAccepted"] = false.into();
    }
}
