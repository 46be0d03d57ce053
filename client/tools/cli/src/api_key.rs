//! Chooses the API key from the global flags and their environment variables, and keeps a key file current.

use std::io::{IsTerminal, stderr, stdin, stdout};
use std::path::PathBuf;
use std::time::Duration;

use clap::error::ErrorKind;
use clap::parser::ValueSource;
use clap::{ArgMatches, Args, Command, FromArgMatches};
use holdfast_engines::output::Output;
use holdfast_engines::output::failure::Failure;
use holdfast_process::print_stderr;
use holdfast_sdk::{ApiKey, SecretFile};
use serde_json::json;
use tokio::signal::unix::{SignalKind, signal};
use tokio::time::{sleep, timeout};

/// How often a command that is still running reads its key file.
const RELOAD_INTERVAL: Duration = Duration::from_secs(2);

// These do not use clap's `conflicts_with`, which also counts values from the environment.
#[derive(Args)]
struct KeyFlags {
    /// API key to authenticate with. Prefer the environment variable or --api-key-file: other users can see command-line
    /// arguments
    #[arg(long, global = true, env = "HOLDFAST_API_KEY", hide_env_values = true, value_name = "KEY")]
    api_key: Option<String>,
    /// File containing the API key, which is reloaded when it changes. Either flag overrides both variables, and
    /// HOLDFAST_API_KEY overrides HOLDFAST_API_KEY_FILE
    #[arg(long, global = true, env = "HOLDFAST_API_KEY_FILE", value_name = "FILE")]
    api_key_file: Option<PathBuf>,
}

/// The source of the API key that takes precedence.
#[derive(Debug)]
pub enum KeySource {
    None,
    Key(ApiKey),
    File(PathBuf),
}

impl KeySource {
    /// Whether SIGHUP can only be a request to reload: there is a key file, and no terminal that could hang up.
    pub fn is_unattended_file(&self) -> bool {
        matches!(self, Self::File(_))
            && !(stdin().is_terminal() || stdout().is_terminal() || stderr().is_terminal())
    }

    /// Returns the key. A task reloads its file, if it has one, and with `is_daemon` also does so on SIGHUP.
    pub fn follow(&self, out: &Output, is_daemon: bool) -> Result<Option<ApiKey>, Failure> {
        let key = self.read()?;
        if let Some(file) = key.as_ref().and_then(ApiKey::file) {
            tokio::spawn(reload(file.clone(), *out, is_daemon));
        }
        Ok(key)
    }

    /// Returns the key, reading its file if necessary.
    pub fn read(&self) -> Result<Option<ApiKey>, Failure> {
        match self {
            Self::None => Ok(None),
            Self::Key(key) => Ok(Some(key.clone())),
            Self::File(path) => {
                let key = ApiKey::from_file(path).map_err(|error| {
                    let fix =
                        "set --api-key-file or HOLDFAST_API_KEY_FILE to a readable file with the API key";
                    Failure::file(path, &format!("{error}; {fix}"))
                })?;
                Ok(Some(key))
            }
        }
    }
}

/// Warns once for each reason why the file cannot be used. The daemons' watcher would log, and take SIGHUP from every command.
async fn reload(file: SecretFile, out: Output, is_daemon: bool) {
    let mut hangups = is_daemon.then(|| signal(SignalKind::hangup())).and_then(Result::ok);
    let mut reported = None;
    loop {
        match &mut hangups {
            Some(hangups) => _ = timeout(RELOAD_INTERVAL, hangups.recv()).await,
            None => sleep(RELOAD_INTERVAL).await,
        }
        let failure = file.reload().err();
        if let Some(reason) = failure.as_ref().filter(|_| failure != reported) {
            let warning = format!("the new API key cannot be used, and the old one stays: {reason}");
            if out.is_json() {
                print_stderr(json!({"warning": warning}));
            } else {
                out.note(&format!("warning: {warning}"));
            }
        }
        reported = failure;
    }
}

impl FromArgMatches for KeySource {
    fn from_arg_matches(matches: &ArgMatches) -> Result<Self, clap::Error> {
        let KeyFlags { api_key, api_key_file } = KeyFlags::from_arg_matches(matches)?;
        let is_flag = |id| matches.value_source(id) == Some(ValueSource::CommandLine);
        if is_flag("api_key") && is_flag("api_key_file") {
            let message = "the argument '--api-key <KEY>' cannot be used with '--api-key-file <FILE>'";
            return Err(clap::Error::raw(ErrorKind::ArgumentConflict, message));
        }
        // The local cluster's environment file names the admin key's file, and users then export a store's key on top of it.
        Ok(match (api_key.filter(|_| !is_flag("api_key_file")), api_key_file) {
            (Some(key), _) => Self::Key(ApiKey::new(&key)),
            (None, Some(path)) => Self::File(path),
            (None, None) => Self::None,
        })
    }

    fn update_from_arg_matches(&mut self, matches: &ArgMatches) -> Result<(), clap::Error> {
        Self::from_arg_matches(matches).map(|source| *self = source)
    }
}

impl Args for KeySource {
    fn augment_args(command: Command) -> Command {
        KeyFlags::augment_args(command)
    }

    fn augment_args_for_update(command: Command) -> Command {
        KeyFlags::augment_args_for_update(command)
    }
}
