//! Keeps a job's access token valid for as long as the job runs, whether or not its page is open.
//!
//! The token is in a file that only this user can read, because the SDK follows a key file. The job never sees the refresh token.

use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::time::Duration;

use axum::http::HeaderMap;
use holdfast_sdk::api::{ErrorCode, Problem};
use tempfile::{NamedTempFile, TempDir};
use tokio::task::JoinHandle;
use tokio::time::sleep;

use super::{bearer, upload};
use crate::app::App;
use crate::sign_in::oidc::{Session, remaining_lifetime};

/// The header with the secret of the viewer's session.
const SESSION: &str = "holdfast-session";
const REFRESH_TOKEN: &str = "holdfast-refresh-token";
const FILE_NAME: &str = "access-token";
/// Protects a provider that states a lifetime of zero.
const MIN_RENEWAL_PAUSE: Duration = Duration::from_millis(500);
/// The pause after a failure of the provider. It allows 30 attempts in the second half of a token of five minutes.
const RETRY_PAUSE: Duration = Duration::from_secs(5);

/// Renews the token until it is dropped.
pub struct JobToken {
    dir: TempDir,
    renewing: JoinHandle<()>,
}

impl JobToken {
    /// Returns `None` if the request's credential cannot be renewed, as with an API key. Call it once the job is admitted.
    pub async fn start(app: &App, headers: &HeaderMap) -> Result<Option<Self>, Problem> {
        let header = |name| headers.get(name).and_then(|value| value.to_str().ok());
        let (Some(provider), Some(secret), Some(token)) = (&app.provider, header(SESSION), bearer(headers))
        else {
            return Ok(None);
        };
        let Some(lifetime) = remaining_lifetime(token) else { return Ok(None) };
        let session = app.sessions.open(provider, secret, header(REFRESH_TOKEN)).await?;
        let dir = upload::directory()?;
        let path = dir.path().to_owned();
        save(&path, token).map_err(upload::cannot_save)?;
        let renewing = tokio::spawn(async move { keep_renewing(session, &path, lifetime).await });
        Ok(Some(Self { dir, renewing }))
    }

    /// The key file, for `ApiKey::from_file`.
    pub fn file(&self) -> PathBuf {
        self.dir.path().join(FILE_NAME)
    }
}

impl Drop for JobToken {
    fn drop(&mut self) {
        self.renewing.abort();
    }
}

/// Renews at half of each token's lifetime, which leaves the other half for an outage of the provider.
async fn keep_renewing(session: Session, dir: &Path, lifetime: Duration) {
    let mut pause = lifetime / 2;
    loop {
        sleep(pause).await;
        pause = match renew(session.clone(), dir).await {
            Ok(Some(lifetime)) => MIN_RENEWAL_PAUSE.max(lifetime / 2),
            Ok(None) => return,
            Err(problem) => {
                tracing::warn!("a job's token cannot be renewed: {}", problem.detail);
                if problem.code == ErrorCode::Unauthenticated {
                    return;
                }
                RETRY_PAUSE
            }
        };
    }
}

/// Returns the new token's lifetime, if it has one.
async fn renew(session: Session, dir: &Path) -> Result<Option<Duration>, Problem> {
    let tokens = session.renew_for_job().await?;
    save(dir, &tokens.access_token).map_err(upload::cannot_save)?;
    Ok(tokens
        .expires_in_seconds
        .map(Duration::from_secs)
        .or_else(|| remaining_lifetime(&tokens.access_token)))
}

/// Replaces the file atomically, so that the job never reads half a token.
fn save(dir: &Path, token: &str) -> io::Result<()> {
    let mut file = NamedTempFile::new_in(dir)?;
    file.write_all(token.as_bytes())?;
    file.persist(dir.join(FILE_NAME))?;
    Ok(())
}
