//! Validates webhook URLs at the API boundary, using a parser that follows the URL standard.
//!
//! The model's own check is deliberately weaker. It also runs on entries that are already in the log, so it must give the same
//! result in every release, whereas a URL parser depends on IDNA tables that change between its versions.

use holdfast_model::{Command, SubscriptionAction, WebhookUrl};
use serde::{Deserialize, Deserializer, de};
use url::Url;

/// Why a URL cannot be used as a webhook target.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("url: not a valid webhook URL: {0}")]
pub struct PostUrlError(String);

/// Checks that a URL can be a webhook target: it must have a valid host and a port other than 0.
///
/// # Errors
/// Fails if the URL does not parse or its port is 0.
pub fn check_post_url(url: &WebhookUrl) -> Result<(), PostUrlError> {
    let parsed = Url::parse(url.as_str()).map_err(|error| PostUrlError(error.to_string()))?;
    if parsed.port() == Some(0) {
        return Err(PostUrlError("the port must not be 0".to_owned()));
    }
    Ok(())
}

/// Deserializes and validates a webhook URL.
///
/// # Errors
/// Fails if the value is not a valid webhook URL.
pub fn read_post_url<'de, D: Deserializer<'de>>(deserializer: D) -> Result<WebhookUrl, D::Error> {
    let url = WebhookUrl::deserialize(deserializer)?;
    check_post_url(&url).map_err(de::Error::custom)?;
    Ok(url)
}

/// Validates the webhook URL in a command, if it has one. Commands that did not arrive as JSON need this check.
///
/// # Errors
/// Fails if the URL is not a valid webhook target.
pub fn check_post_url_in(command: &Command) -> Result<(), PostUrlError> {
    match command.plain() {
        Command::Subscription {
            action:
                SubscriptionAction::Subscribe { url, .. } | SubscriptionAction::SubscribeToSignals { url, .. },
            ..
        } => check_post_url(url),
        _ => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// URLs that the model accepts and that are valid webhook targets.
    const GOOD: &[&str] = &[
        "http://127.0.0.1:9000/hook",
        "https://shop.example/a?b=c#d",
        "http://[::1]:8090/hook",
        "http://user:word@shop/",
        "http://xn--mnchen-3ya.example:65535",
    ];

    /// URLs that the model accepts but that are not valid webhook targets.
    const BAD: &[&str] = &[
        "http://[",
        "http://[::1",
        "http://[zz]/",
        "http://]",
        "http://shop:99999/",
        "http://shop:port/",
        "http://shop:0/",
        "http://1.2.3.4.5/",
        "http://999.1.1.1/",
        "http://user@/",
        "http://a<b/",
        "http://%zz/",
        "http://xn--a/",
    ];

    #[test]
    fn invalid_webhook_urls_are_rejected() {
        for good in GOOD {
            assert_eq!(check_post_url(&good.parse().unwrap()), Ok(()), "{good}");
        }
        for bad in BAD {
            let error =
                check_post_url(&bad.parse().expect("the model accepts the URL")).expect_err(bad).to_string();
            assert!(error.starts_with("url: not a valid webhook URL: "), "{error}");
        }
    }
}
