//! Configures a client from the environment variables that the `holdfast` command reads.

use std::ffi::OsString;
use std::path::Path;

use crate::transport::endpoint::Endpoints;
use crate::{ApiKey, Client, Error, Options};

/// The nodes of a local cluster on its default ports.
const DEFAULT_ENDPOINTS: &str = "127.0.0.1:8082,127.0.0.1:8182,127.0.0.1:8282";

impl Client {
    /// Creates a client from environment variables. An empty variable counts as unset.
    ///
    /// | variable | meaning |
    /// |---|---|
    /// | `HOLDFAST_ENDPOINTS` | Comma-separated seeds, each `host:port` or a URL. The default is the local cluster. |
    /// | `HOLDFAST_CA` | A PEM file with the CA certificates to trust. Setting it turns on TLS. |
    /// | `HOLDFAST_API_KEY` | The API key. |
    /// | `HOLDFAST_API_KEY_FILE` | A file with the API key, [reloaded](ApiKey::from_file) when it changes. It is ignored if `HOLDFAST_API_KEY` is set. |
    ///
    /// # Errors
    /// Returns [`Error::Invalid`] if a value is invalid or a file cannot be used.
    pub fn from_env() -> Result<Self, Error> {
        Self::from_env_with(Options::default())
    }

    /// Like [`Client::from_env`], with the timeouts of `options`. A CA or an API key in `options` overrides the environment.
    ///
    /// # Errors
    /// As [`Client::from_env`].
    pub fn from_env_with(options: Options) -> Result<Self, Error> {
        Self::from_variables(options, |name| std::env::var_os(name))
    }

    fn from_variables(
        mut options: Options,
        lookup: impl Fn(&str) -> Option<OsString>,
    ) -> Result<Self, Error> {
        let variable = |name: &str| lookup(name).filter(|value| !value.is_empty());
        let text = |name: &str| {
            let value = variable(name).map(OsString::into_string).transpose();
            value.map_err(|_| Error::Invalid(format!("{name} is not valid UTF-8")))
        };
        options.ca = options.ca.or_else(|| variable("HOLDFAST_CA").map(Into::into));
        if options.api_key.is_none() {
            options.api_key = match (text("HOLDFAST_API_KEY")?, variable("HOLDFAST_API_KEY_FILE")) {
                (Some(key), _) => Some(ApiKey::new(&key)),
                (None, Some(file)) => Some(read_key(Path::new(&file))?),
                (None, None) => None,
            };
        }
        let endpoints = text("HOLDFAST_ENDPOINTS")?;
        let seeds = endpoints.as_deref().unwrap_or(DEFAULT_ENDPOINTS).split(',');
        Endpoints::parse(seeds.clone())
            .map_err(|error| Error::Invalid(format!("HOLDFAST_ENDPOINTS: {error}")))?;
        Self::new(seeds, options)
    }
}

fn read_key(file: &Path) -> Result<ApiKey, Error> {
    let invalid = |cause: &str| Error::Invalid(format!("HOLDFAST_API_KEY_FILE: {}: {cause}", file.display()));
    let key = ApiKey::from_file(file).map_err(|error| invalid(&error.to_string()))?;
    if key.is_empty() { Err(invalid("the file is empty")) } else { Ok(key) }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn client(options: Options, variables: &[(&str, &str)]) -> Result<Client, Error> {
        Client::from_variables(options, |wanted| {
            variables.iter().find(|(name, _)| *name == wanted).map(|(_, value)| OsString::from(*value))
        })
    }

    #[test]
    fn empty_variables_give_an_unauthenticated_client_of_the_local_cluster() {
        let names = ["HOLDFAST_ENDPOINTS", "HOLDFAST_CA", "HOLDFAST_API_KEY", "HOLDFAST_API_KEY_FILE"];
        let client = client(Options::default(), &names.map(|name| (name, ""))).unwrap();
        assert_eq!(client.endpoints(), ["127.0.0.1:8082", "127.0.0.1:8182", "127.0.0.1:8282"]);
        assert!(client.is_open());
    }

    #[test]
    fn options_override_the_key_and_the_key_overrides_the_file() {
        let variables = [("HOLDFAST_API_KEY", "variable"), ("HOLDFAST_API_KEY_FILE", "/no/such/file")];
        let key = |options| client(options, &variables).unwrap().options().api_key.clone();
        assert_eq!(key(Options::default()).as_deref(), Some("variable"));
        let options = Options { api_key: Some(ApiKey::new("option")), ..Options::default() };
        assert_eq!(key(options).as_deref(), Some("option"));
    }

    #[test]
    fn an_https_endpoint_turns_on_tls() {
        let client = client(Options::default(), &[("HOLDFAST_ENDPOINTS", "https://stock.example")]).unwrap();
        assert!(client.uses_tls() && !client.is_open());
        assert_eq!(client.endpoints(), ["stock.example:443"]);
    }

    #[test]
    fn an_error_names_the_variable() {
        for (name, value, cause) in [
            ("HOLDFAST_ENDPOINTS", "one:8082,two", "\"two\""),
            ("HOLDFAST_API_KEY_FILE", "/no/such/file", "/no/such/file"),
            ("HOLDFAST_API_KEY_FILE", "/dev/null", "the file is empty"),
        ] {
            let message = client(Options::default(), &[(name, value)]).unwrap_err().to_string();
            assert!(message.starts_with(name) && message.contains(cause), "{message}");
        }
    }
}
