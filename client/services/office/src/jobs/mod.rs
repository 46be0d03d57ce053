//! Runs imports, undos, plans and the settling of dead letters.
//!
//! A job is the `holdfast` command of that name, in a process of its own and with the viewer's credentials. The page therefore gets
//! exactly the command line's results, and a file that exhausts memory cannot take the server down. One request is one job: its response
//! streams the progress and ends with the result. The browser keeps an uploaded file, and sends it again to apply what it has previewed.

mod process;
mod result;
mod token;
mod upload;

use std::collections::HashSet;
use std::convert::Infallible;
use std::path::PathBuf;
use std::sync::Arc;

use axum::body::Body;
use axum::extract::{Path, Query, Request, State};
use axum::http::header::AUTHORIZATION;
use axum::http::{HeaderMap, HeaderValue};
use holdfast_http::response::{HandlerResult, malformed, with_body};
use holdfast_job::{Connection, Job, JobRequest};
use holdfast_sdk::Client;
use holdfast_sdk::api::{ErrorCode, NDJSON, Problem, header};
use holdfast_service::of_cluster;
use parking_lot::Mutex;
use sha2::{Digest, Sha256};
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};

use self::process::JobProcess;
use self::token::JobToken;
use crate::app::{App, staff_name};
use crate::config::JobLimits;

/// The progress lines that wait for a slow browser. Further ones are dropped, since each replaces the last.
const BUFFERED_LINES: usize = 16;

pub struct Jobs {
    program: PathBuf,
    limits: JobLimits,
    slots: Arc<Semaphore>,
    /// The fingerprints of the running jobs that write.
    writing: Arc<Mutex<HashSet<[u8; 32]>>>,
}

/// Keeps a second copy of a job from starting while the first runs. Each would work out what is left to do, and both would do it.
struct Claim(Arc<Mutex<HashSet<[u8; 32]>>>, [u8; 32]);

impl Drop for Claim {
    fn drop(&mut self) {
        self.0.lock().remove(&self.1);
    }
}

impl Jobs {
    pub fn new(program: PathBuf, limits: JobLimits) -> Self {
        Self {
            program,
            limits,
            slots: Arc::new(Semaphore::new(limits.max_jobs.into())),
            writing: Arc::default(),
        }
    }

    /// Takes a slot for a viewer whom the cluster knows, so that nobody else can use up the slots or the disk.
    async fn admit(&self, viewer: &Client) -> Result<OwnedSemaphorePermit, Problem> {
        let identity = viewer.identity().await.map_err(of_cluster)?;
        if identity.roles.is_empty()
            && !identity.limited_roles.contains(&holdfast_sdk::model::RoleName::Floor)
        {
            return Err(Problem::new(ErrorCode::Forbidden, "a job needs a role that may read the stock"));
        }
        self.slots.clone().try_acquire_owned().map_err(|_| {
            let detail = format!(
                "the limit of {} running jobs is reached; retry when one has ended",
                self.limits.max_jobs
            );
            Problem::new(ErrorCode::Overloaded, detail).with("maxJobs", self.limits.max_jobs)
        })
    }

    fn claim(&self, fingerprint: [u8; 32]) -> Result<Claim, Problem> {
        if self.writing.lock().insert(fingerprint) {
            return Ok(Claim(self.writing.clone(), fingerprint));
        }
        let detail = "the same job is still running; retry when it has ended, to see its result";
        Err(Problem::new(ErrorCode::Overloaded, detail).with("stillRunning", true))
    }
}

pub async fn start(State(app): State<App>, Path(kind): Path<String>, request: Request) -> HandlerResult {
    let (parts, body) = request.into_parts();
    // Another site's page cannot send this header, which matters when authentication is off.
    if !parts.headers.contains_key(header::IDEMPOTENCY_KEY) {
        return Err(malformed("a job needs an Idempotency-Key").into());
    }
    let Query(pairs) = Query::<Vec<(String, String)>>::try_from_uri(&parts.uri)
        .map_err(|error| malformed(format!("the query cannot be read: {error}")))?;
    let mut request = JobRequest::from_query(&kind, &pairs)?;
    if let Some(file) = request.file_mut() {
        *file = upload::safe_name(file);
    }
    let writes = request.writes();
    let jobs = &app.jobs;
    upload::check_length(&parts.headers, jobs.limits)?;
    let slot = jobs.admit(&app.viewer(&parts.headers)?).await?;
    let token = JobToken::start(&app, &parts.headers).await?;
    let dir = upload::directory()?;
    let mut fingerprint =
        Sha256::new_with_prefix(serde_json::to_vec(&request).expect("a request has string keys"));
    if let Some(file) = request.file_mut() {
        upload::save(body, &dir.path().join(file), jobs.limits, &mut fingerprint).await?;
    }
    let claim = writes.then(|| jobs.claim(fingerprint.finalize().into())).transpose()?;

    let job = Job { connection: connection(&app, &parts.headers, token.as_ref())?, request };
    let process = JobProcess::spawn(&jobs.program, dir.path(), job, jobs.limits)?;
    let (sender, mut lines) = mpsc::channel(BUFFERED_LINES);
    tokio::spawn(async move {
        let last = process.run(&sender).await;
        tracing::info!(kind, writes, succeeded = last.has_succeeded(), "a job has ended");
        // The page may start its next job as soon as it has the result.
        drop((slot, claim, dir, token));
        let _ = sender.send(last.into_line()).await;
    });
    let lines = futures_util::stream::poll_fn(move |context| {
        lines.poll_recv(context).map(|line| line.map(|line| Ok::<_, Infallible>(format!("{line}\n"))))
    });
    let mut response = with_body(200, NDJSON, Vec::new());
    // A reverse proxy would otherwise hold the progress back.
    response.headers_mut().insert("x-accel-buffering", HeaderValue::from_static("no"));
    *response.body_mut() = Body::from_stream(lines);
    Ok(response)
}

fn bearer(headers: &HeaderMap) -> Option<&str> {
    Some(headers.get(AUTHORIZATION)?.to_str().ok()?.split_once(' ')?.1)
}

/// The cluster, with the viewer's credentials.
fn connection(app: &App, headers: &HeaderMap, token: Option<&JobToken>) -> Result<Connection, Problem> {
    Ok(Connection {
        endpoints: app.cluster.endpoints.clone(),
        ca: app.cluster.ca.as_ref().and_then(|ca| std::path::absolute(ca).ok()).map(Into::into),
        timeout: app.cluster.timeout,
        api_key: bearer(headers).map(str::to_owned),
        token_file: token.map(|token| token.file().into()),
        staff: staff_name(headers)?.map(|name| name.to_string()),
    })
}
