//! Follows the audit of one node for as long as it takes, for the CLI.

use std::time::Duration;

use holdfast_api::routes::ClusterRoute;
use holdfast_api::{Audit, AuditLine, AuditProgress, Problem};

use crate::streams::lines::{Encoding, LineStream, OpenResult};
use crate::{Client, Error};

/// A node that reports no progress for this long is considered dead.
const IDLE_TIMEOUT: Duration = Duration::from_secs(30);

impl Client {
    /// Like [`Self::audit_of`], but calls `on_progress` several times a second, and has no time limit while the node reports
    /// progress. Dropping the future stops the audit.
    ///
    /// # Errors
    /// See [`Error`].
    pub async fn audit_with_progress(
        &self,
        endpoint: &str,
        mut on_progress: impl FnMut(&AuditProgress),
    ) -> Result<Audit, Error> {
        let unavailable = |detail| Error::Unavailable { detail, problem: None };
        let path = &format!("{}?progress=true", ClusterRoute::Audit.access().path);
        let time_limit = self.options().call_timeout;
        let mut lines = match LineStream::open(
            self.transport(),
            endpoint,
            path,
            time_limit,
            IDLE_TIMEOUT,
            Encoding::Plain,
        )
        .await
        {
            OpenResult::Open(lines) => lines,
            OpenResult::Refused(problem) => return Err(of_problem(endpoint, problem)),
            OpenResult::TlsMismatch(detail) => {
                self.nodes().tls_mismatch(endpoint, detail.clone());
                return Err(unavailable(detail));
            }
            OpenResult::Failed(detail) => return Err(unavailable(detail)),
        };
        loop {
            match lines.next().await.map_err(unavailable)? {
                Some(AuditLine::Progress(progress)) => on_progress(&progress),
                Some(AuditLine::Audit(audit)) => return Ok(*audit),
                Some(AuditLine::Error(problem)) => return Err(of_problem(endpoint, problem)),
                Some(_) => {}
                None => return Err(unavailable(lines.failed("the audit ended without a report"))),
            }
        }
    }
}

fn of_problem(node: &str, problem: Box<Problem>) -> Error {
    if problem.code.retryable() {
        Error::Unavailable { detail: format!("{node}: {}", problem.detail), problem: Some(problem) }
    } else {
        Error::Refused(problem)
    }
}
