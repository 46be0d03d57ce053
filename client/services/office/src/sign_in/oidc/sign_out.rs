//! Ends the browser's session at the provider (OpenID Connect RP-Initiated Logout 1.0, section 2).
//!
//! An ID token grows with the person's groups, and providers refuse long URLs. Okta requires the token, and Keycloak and Auth0 ask for
//! confirmation without a hint. A token that does not fit is therefore posted, which every provider must support. Entra ID does not use
//! the token, so there it is left out.

use axum::http::header::CONTENT_SECURITY_POLICY;
use axum::response::{Html, IntoResponse, Response};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use reqwest::Url;
use sha2::{Digest, Sha256};

use super::id_token::IdToken;

/// The path of [`SignOut::form_page`].
pub const FORM_PATH: &str = "/office/sign-out";
/// The token arrives in the fragment, which the browser sends to no server and no proxy.
const SCRIPT: &str = "const form = document.forms[0]; form.id_token_hint.value = location.hash.slice(1); \
                      history.replaceState(null, '', '/'); form.submit();";

/// The parts of a logout request that are the same for every session.
pub struct SignOut<'a> {
    pub endpoint: Url,
    pub client_id: &'a str,
    pub public_url: &'a Url,
}

impl SignOut<'_> {
    /// The URL that the browser opens to end the session of a verified ID token.
    pub fn url(&self, id_token: &IdToken, max_bytes: usize) -> Url {
        let is_entra = id_token.entra.tid.is_string()
            && ["/oauth2/v2.0/logout", "/oauth2/logout"]
                .iter()
                .any(|end| self.endpoint.path().ends_with(end));
        // With this optional claim, Entra ID does not ask which account to sign out.
        let account = id_token.entra.login_hint.as_str().filter(|_| is_entra);
        let with = |name, value| {
            let mut url = self.endpoint.clone();
            url.query_pairs_mut()
                .append_pair(name, value)
                .append_pair("post_logout_redirect_uri", self.public_url.as_str())
                .extend_pairs(account.map(|account| ("logout_hint", account)));
            url
        };
        let url = with("id_token_hint", id_token.text.as_str());
        if url.as_str().len() <= max_bytes {
            return url;
        }
        if is_entra {
            return with("client_id", self.client_id);
        }
        let mut url = self.public_url.join(FORM_PATH).expect("the URL is an origin");
        url.set_fragment(Some(id_token.text.as_str()));
        url
    }

    /// A page that posts the ID token in its fragment to the provider. The main page's policy forbids submitting a form.
    pub fn form_page(&self) -> Response {
        let [action, back] = [&self.endpoint, self.public_url]
            .map(|url| url.as_str().replace('&', "&amp;").replace('"', "&quot;"));
        let page = format!(
            r#"<!doctype html><title>Holdfast</title><form method="post" action="{action}">
<input type="hidden" name="id_token_hint"><input type="hidden" name="post_logout_redirect_uri" value="{back}">
</form><script>{SCRIPT}</script>"#
        );
        // There is no `form-action`, because browsers apply it to redirects, and a provider may redirect to an upstream one.
        let hash = STANDARD.encode(Sha256::digest(SCRIPT));
        let policy = format!(
            "default-src 'none'; script-src 'sha256-{hash}'; base-uri 'none'; frame-ancestors 'none'"
        );
        ([(CONTENT_SECURITY_POLICY, policy)], Html(page)).into_response()
    }
}
