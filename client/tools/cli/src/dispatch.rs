//! Connects to the cluster, and starts the subcommand.

use std::net::SocketAddr;
use std::path::PathBuf;

use clap::CommandFactory;
use holdfast_engines::Task;
use holdfast_engines::output::failure::{CliResult, Failure};
use holdfast_engines::output::{Output, closed_pipe};
use holdfast_sdk::model::Description;
use holdfast_sdk::{Client, Options};

use crate::cluster::{doctor, status};
use crate::command_line::{Cli, Command};
use crate::retail::stock::transfers::TransferCommand;
use crate::retail::stores;

/// The environment variable with the name that a command's movements record as their `staff`.
pub const STAFF_VARIABLE: &str = "HOLDFAST_STAFF";

pub async fn run(cli: Cli, staff: Option<String>, out: &Output) -> CliResult {
    if let Command::Dev(command) = cli.command {
        return command.run(out).await;
    }
    if let Command::Setup(command) = cli.command {
        return command.run(out, cli.timeout).await;
    }
    if let Command::Cert(command) = cli.command {
        return command.run(out);
    }
    let ca = ca_file(&cli)?;
    if let Command::Office(settings) = cli.command {
        let cluster = holdfast_office::Cluster { endpoints: cli.endpoints, ca, timeout: cli.timeout };
        return holdfast_office::run(*settings, cluster, holdfast_dev::current_exe()?)
            .await
            .map_err(Failure::Usage);
    }
    let is_daemon = cli.is_daemon();
    let options = Options {
        call_timeout: cli.timeout,
        ca,
        api_key: cli.api_key.follow(out, is_daemon)?,
        ..Options::default()
    };
    let client = Client::new(&cli.endpoints, options.clone())?;
    let client = staff_name(staff)?.map_or_else(|| client.clone(), |name| client.with_staff(&name));
    let makes_many_changes = matches!(
        cli.command,
        Command::Import(_)
            | Command::Undo(_)
            | Command::Store(stores::StoreCommand::Remove { .. } | stores::StoreCommand::Import(_))
            | Command::Transfer(TransferCommand::Import(_) | TransferCommand::Document(_))
            | Command::Plan(_)
            | Command::Replay(_)
            | Command::Bench(_)
            | Command::Lag(_)
    ) || matches!(&cli.command, Command::DeadLetter(command) if command.makes_many_changes())
        || matches!(&cli.command, Command::Stocktake(command) if command.makes_many_changes());
    let client = match &cli.idempotency_key {
        Some(_) if makes_many_changes => {
            return Err(Failure::Usage(
                "--idempotency-key applies to a single write, but this command makes many; omit it"
                    .to_owned(),
            ));
        }
        Some(key) => client.with_key(key)?,
        None => client,
    };
    start(cli, &client, options, out).await
}

/// Each subcommand is boxed, so that they are not compiled into one state machine.
fn start<'a>(cli: Cli, client: &'a Client, options: Options, out: &'a Output) -> Task<'a> {
    match cli.command {
        Command::Status => Box::pin(status::status(client, out)),
        Command::Doctor { forget } => Box::pin(doctor::doctor(client, forget, out)),
        Command::Top(command) => Box::pin(command.run(client, out)),
        Command::Sku(command) => Box::pin(command.run(client, out)),
        Command::Availability(command) => Box::pin(command.run(client, out)),
        Command::Store(command) => Box::pin(command.run(client, out)),
        Command::Catalog(command) => Box::pin(command.run(client, out)),
        Command::Group(command) => Box::pin(command.run(client, out)),
        Command::Reserve(command) => Box::pin(command.run(client, out)),
        Command::Confirm(command) => Box::pin(command.run(client, out)),
        Command::Release(command) => Box::pin(command.run(client, out)),
        Command::Extend(command) => Box::pin(command.run(client, out)),
        Command::Hold(command) => Box::pin(command.run(client, out)),
        Command::Block(command) => Box::pin(command.run(client, out)),
        Command::Lot(command) => Box::pin(command.run(client, out)),
        Command::Order(command) => Box::pin(command.run(client, out)),
        Command::Transfer(command) => Box::pin(command.run(client, out)),
        Command::Stocktake(command) => Box::pin(command.run(client, out)),
        Command::Plan(command) => Box::pin(command.run(client, out)),
        Command::Report(command) => Box::pin(command.run(client, out)),
        Command::Period(command) => Box::pin(command.run(client, out)),
        Command::TimeZone(command) => Box::pin(command.run(client, out)),
        Command::Batch(command) => Box::pin(command.run(client, out, cli.idempotency_key)),
        Command::Movements(command) => Box::pin(command.run(client, out)),
        Command::Reverse(command) => Box::pin(command.run(client, out)),
        Command::Watch(command) => Box::pin(closed_pipe::while_stdout_is_read(command.run(client, out))),
        Command::Import(args) => args.into_options().run(client, out),
        Command::Undo(args) => args.into_options().run(client, out),
        Command::Export(args) => args.into_options().run(client, out),
        Command::Download(file) => holdfast_engines::export::download::run(file, client, out),
        Command::Replay(args) => args.into_options().run(client, out),
        Command::Audit(args) => args.into_options().run(client, out),
        Command::Cluster(command) => Box::pin(command.run(client, out, options)),
        Command::Sink(command) => Box::pin(command.run(client, out)),
        Command::Subscription(command) => Box::pin(command.run(client, out, cli.timeout)),
        Command::DeadLetter(command) => Box::pin(command.run(client, out)),
        Command::Ledger(command) => Box::pin(command.run(client, out)),
        Command::Bench(args) => args.into_options().run(client, out),
        Command::Compare(args) => args.into_options().run(client, out),
        Command::Lag(args) => args.into_options().run(client, out),
        Command::Backup(command) => Box::pin(command.run(client, out)),
        Command::Restore(args) => args.into_options().run(out),
        Command::Key(command) => Box::pin(command.run(client, out, client.uses_tls())),
        Command::Cert(_) | Command::Dev(_) | Command::Office(_) | Command::Setup(_) => {
            unreachable!("it was run above")
        }
        Command::Recover(args) => args.into_options().run(out),
        Command::Manual(manual) => Box::pin(async move {
            let written = manual.write(Cli::command());
            written.map_err(|error| {
                Failure::Usage(format!("cannot write the manual pages or completions: {error}"))
            })
        }),
    }
}

fn staff_name(name: Option<String>) -> Result<Option<Description>, Failure> {
    let invalid = |error| Failure::Usage(format!("{STAFF_VARIABLE}: {error}"));
    name.filter(|name| !name.is_empty()).map(|name| name.parse().map_err(invalid)).transpose()
}

/// Checks that the file of `--ca`, if it is set, can be read. An empty `HOLDFAST_CA` counts as unset, unless the key would then cross
/// the network without TLS.
fn ca_file(cli: &Cli) -> Result<Option<PathBuf>, Failure> {
    if cli.ca.is_none()
        && std::env::var_os("HOLDFAST_CA").is_some_and(|file| file.is_empty())
        && !cli.endpoints.iter().any(|endpoint| endpoint.trim().to_lowercase().starts_with("https://"))
        && let Some(remote) = cli.endpoints.iter().find(|endpoint| !is_loopback(endpoint))
    {
        return Err(Failure::Usage(format!(
            "HOLDFAST_CA is empty, so {remote} would be called without TLS; set it to a PEM file with the nodes' CA certificate, or unset it if they have no TLS"
        )));
    }
    if let Some(path) = &cli.ca
        && let Err(error) = holdfast_process::read_pem(path)
    {
        return Err(Failure::Usage(format!(
            "ca: cannot read {}: {error}; set --ca or HOLDFAST_CA to a PEM file with the nodes' CA certificate, such as their ca.crt",
            path.display()
        )));
    }
    Ok(cli.ca.clone())
}

fn is_loopback(endpoint: &str) -> bool {
    let address = endpoint.trim().trim_start_matches("http://").trim_end_matches('/');
    address.starts_with("localhost:")
        || address.parse::<SocketAddr>().is_ok_and(|address| address.ip().is_loopback())
}
