//! Chooses the API key from the global flags and their environment variables.

use std::path::PathBuf;

use clap::error::ErrorKind;
use clap::parser::ValueSource;
use clap::{ArgMatches, Args, Command, FromArgMatches};
use holdfast_sdk::ApiKey;

use crate::output::failure::Failure;

// These do not use clap's `conflicts_with`, which also counts values from the environment.
#[derive(Args)]
struct KeyFlags {
    /// API key to authenticate with. Prefer the environment variable or --api-key-file: other users can see command-line
    /// arguments
    #[arg(long, global = true, env = "HOLDFAST_API_KEY", hide_env_values = true, value_name = "KEY")]
    api_key: Option<String>,
    /// File containing the API key. Either flag overrides both variables, and HOLDFAST_API_KEY overrides
    /// HOLDFAST_API_KEY_FILE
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
    /// Returns the key, reading its file if necessary.
    pub fn read(&self) -> Result<Option<ApiKey>, Failure> {
        match self {
            Self::None => Ok(None),
            Self::Key(key) => Ok(Some(key.clone())),
            Self::File(path) => {
                let text = holdfast_process::read_text(path).map_err(|error| {
                    let fix =
                        "set --api-key-file or HOLDFAST_API_KEY_FILE to a readable file with the API key";
                    Failure::file(path, &format!("{error}; {fix}"))
                })?;
                Ok(Some(ApiKey::new(&text)))
            }
        }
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
