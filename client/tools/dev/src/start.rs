//! `holdfast dev up` and `start`. Both run every check before they write a file or start a process.

use std::io::ErrorKind;
use std::net::{Ipv4Addr, TcpListener};

use holdfast_engines::cluster::time_zone::InitialZone;
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_sdk::Error;
use serde_json::json;
use tokio::process::Command;

use super::component::Component;
use super::directory::{check_usable, claim, has_node_data, require_cluster};
use super::layout::Layout;
use super::process::{Process, first_running};
use super::readiness::{await_listening, await_ready};
use super::report::{Report, State};
use super::welcome::{Welcome, dev_command};
use super::{agent, credentials, office, programs, sample};

pub async fn up(layout: &Layout, insecure: bool, time_zone: Option<String>, out: &Output) -> CliResult {
    let nodes: Vec<Component> = layout.node_components().collect();
    let services = if layout.has_services { &Component::SERVICES[..] } else { &[] };
    let store = if layout.starts_agent() { &Component::STORE[..] } else { &[] };
    let office: &[Component] = match (layout.starts_office(), insecure) {
        (true, false) => &[Component::Pages, Component::Office],
        (true, true) => &[Component::Office],
        (false, _) => &[],
    };
    let trade = if layout.starts_trade() { &[Component::Trade][..] } else { &[] };
    let files = [layout.env_file(), layout.curl_file(), layout.credentials(), layout.staged_credentials()];
    check_usable(layout, files)?;
    check_security(layout, insecure)?;
    check_startable(layout, &[&nodes, services, store, office, trade].concat()).await?;

    credentials::prepare(layout, !insecure).await?;
    if layout.starts_agent() {
        agent::prepare(layout).await?;
    }
    let mut report = Report::new(layout, out);
    start_group(layout, &nodes, &mut report).await?;
    // The services' keys can only be created once the nodes have a leader.
    credentials::replace_admin_sync_key(layout).await?;
    set_time_zone(layout, &InitialZone::choose(time_zone), out).await?;
    for group in [services, store, office] {
        start_group(layout, group, &mut report).await?;
    }
    if layout.requests_sample {
        sample::load(layout, out).await?;
    }
    let has_sample = layout.starts_trade() && sample::is_loaded(layout).await?;
    if has_sample {
        start_group(layout, trade, &mut report).await?;
    }
    let welcome = Welcome::new(layout, has_sample).await?;
    out.line(&welcome.text())?;
    report.finish(welcome.json())
}

async fn set_time_zone(layout: &Layout, zone: &InitialZone, out: &Output) -> CliResult {
    match zone.apply(sample::Callers::new(layout)?.admin(), out).await {
        // The data of an earlier release must start, so that its model version can be raised.
        Err(failure @ Failure::Sdk(Error::Refused(_))) if !zone.overrides => {
            out.note(&format!(
                "warning: the chain has no time zone, so dates are in UTC: {}",
                failure.text()
            ));
            Ok(())
        }
        result => result,
    }
}

async fn start_group(layout: &Layout, group: &[Component], report: &mut Report<'_>) -> CliResult {
    let mut processes = Vec::new();
    for &component in group {
        processes.push((component, ensure_running(layout, component, report).await?));
    }
    await_ready(layout, &processes).await
}

pub async fn start(layout: &Layout, component: Component, out: &Output) -> CliResult {
    require_cluster(layout)?;
    check_startable(layout, &[component]).await?;
    let mut report = Report::new(layout, out);
    let process = ensure_running(layout, component, &mut report).await?;
    await_listening(layout, component, &process).await?;
    report.finish(json!({}))
}

fn check_security(layout: &Layout, insecure: bool) -> CliResult {
    if insecure && layout.is_secure() {
        return Err(Failure::Check(format!(
            "the cluster in {} requires API keys: omit --insecure, or first delete it with: {}",
            layout.dir.display(),
            dev_command(layout, "wipe")
        )));
    }
    if !insecure
        && !layout.is_secure()
        && let Some(running) = first_running(layout)
    {
        return Err(Failure::Check(format!(
            "{running} runs without security: pass --insecure again, or first stop the cluster with: {}",
            dev_command(layout, "down")
        )));
    }
    Ok(())
}

async fn check_startable(layout: &Layout, components: &[Component]) -> CliResult {
    check_topology(layout)?;
    agent::check_store(layout)?;
    let stopped = || components.iter().copied().filter(|it| Process::running(layout, *it).is_none());
    for component in stopped() {
        programs::of(component)?;
    }
    check_usable(layout, stopped().map(|component| layout.data_dir(component)))?;
    for component in stopped() {
        Process::await_previous(layout, component).await?;
        check_ports(layout, component)?;
    }
    Ok(())
}

/// Refuses a `--nodes` or `--base-port` that the existing cluster cannot follow.
fn check_topology(layout: &Layout) -> CliResult {
    let Some((nodes, base_port)) = layout.recorded else { return Ok(()) };
    let fits_size = nodes == layout.nodes || !has_node_data(layout);
    if fits_size && (base_port == layout.base_port || can_change_ports(layout)) {
        return Ok(());
    }
    Err(Failure::Check(format!(
        "the cluster in {} has --nodes {nodes} --base-port {base_port}: keep those values, choose another --dir, or first \
         delete it with: {}",
        layout.dir.display(),
        dev_command(layout, "wipe")
    )))
}

/// Nodes store each other's addresses, so only a stopped cluster that is new or has a single node can move.
fn can_change_ports(layout: &Layout) -> bool {
    first_running(layout).is_none() && (layout.nodes == 1 || !has_node_data(layout))
}

fn check_ports(layout: &Layout, component: Component) -> CliResult {
    for port in layout.ports(component) {
        let Err(error) = TcpListener::bind((Ipv4Addr::LOCALHOST, port)) else { continue };
        let problem = match error.kind() {
            ErrorKind::AddrInUse => "is taken by another process".to_owned(),
            _ => format!("cannot be used ({error})"),
        };
        let remedy = if can_change_ports(layout) {
            "choose another --base-port"
        } else {
            "stop that process, because this cluster cannot change its --base-port"
        };
        return Err(Failure::Check(format!("port {port} of {component} {problem}: {remedy}")));
    }
    Ok(())
}

async fn ensure_running(
    layout: &Layout,
    component: Component,
    report: &mut Report<'_>,
) -> Result<Process, Failure> {
    if let Some(process) = Process::running(layout, component) {
        report.add(component, State::AlreadyRunning(process.pid));
        return Ok(process);
    }
    credentials::ensure_service_key(layout, component).await?;
    let process = spawn(layout, component)?;
    report.add(component, State::Started(process.pid));
    Ok(process)
}

fn spawn(layout: &Layout, component: Component) -> Result<Process, Failure> {
    let mut command = programs::command(&programs::of(component)?);
    add_arguments(&mut command, layout, component)?;

    command.stdout(claim(layout, component)?).stderr(claim(layout, component)?);
    Process::spawn(layout, component, command)
}

fn add_arguments(command: &mut Command, layout: &Layout, component: Component) -> CliResult {
    let (dir, credentials) = (layout.data_dir(component), layout.credentials());
    command.args(component.subcommand().unwrap_or_default());
    match component {
        Component::Node(id) => {
            let peer = |id| format!("127.0.0.1:{}", layout.peer_port(id));
            let member = |id| format!("{id}={}/{}", peer(id), layout.address(Component::Node(id)));
            let members = (1..=layout.nodes).map(member).collect::<Vec<_>>().join(",");
            command.args(["--id", &id.to_string(), "--dir"]).arg(dir);
            command.args(["--peer", &peer(id), "--cluster", &members]);
            if layout.has_services {
                command.args(["--sync-address", &layout.address(Component::Sync)]);
            }
        }
        Component::Order => {
            command.arg("--log-dir").arg(dir.join("log")).args(["--endpoints", &layout.endpoints()]);
        }
        Component::Sync => {
            command.arg("--dir").arg(dir).args(["--endpoints", &layout.endpoints()]);
        }
        Component::Link | Component::Pages | Component::Trade => {
            command.arg("--dir").arg(&layout.dir);
            return Ok(());
        }
        Component::Office => {
            office::add_arguments(command, layout);
            return Ok(());
        }
        Component::Agent => {
            command.arg("--dir").arg(dir).arg(format!("--store={}", agent::require_store(layout)?));
            command.args(["--endpoints", &layout.address(Component::Link)]);
            command.arg("--ca").arg(layout.link_credentials().join("server/ca.crt"));
        }
    }
    command.args(["--http", &layout.address(component)]);
    if !layout.is_secure() {
        return Ok(());
    }
    command.arg("--tls").arg(credentials.join("server"));
    if component.is_node() {
        command.arg("--peer-tls").arg(credentials.join("peer"));
        command.arg("--admin-key-file").arg(layout.admin_key_file());
        return Ok(());
    }
    command.arg("--api-key-file").arg(layout.service_key_file(component));
    if component == Component::Agent {
        // The `curl` file then works at the agent too.
        command.arg("--till-key-file").arg(layout.admin_key_file());
    } else {
        command.arg("--ca").arg(layout.ca_file());
    }
    Ok(())
}
