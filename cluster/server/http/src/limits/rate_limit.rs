//! A token bucket per caller, used after authentication by the node and the sync service. The burst size equals the rate
//! per second.
//!
//! Each process counts on its own, so a caller gets the full rate from every process that it talks to.

use std::collections::HashMap;
use std::time::Duration;

use axum::http::{HeaderName, HeaderValue};
use axum::response::Response;
use holdfast_api::{ErrorCode, Problem, header};
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::limits::MAX_CALLERS;

const POLICY: HeaderName = HeaderName::from_static(header::RATE_LIMIT_POLICY);
const LEFT: HeaderName = HeaderName::from_static(header::RATE_LIMIT);

/// The time in which an empty token bucket refills completely. A caller idle for this long has a full bucket, like a new caller, so
/// its entry can be evicted.
const WINDOW: Duration = Duration::from_secs(1);

/// Limits the request rate of each caller.
pub struct RateLimiter {
    per_second: u32,
    callers: Mutex<Callers>,
}

struct Callers {
    known: HashMap<Box<str>, Bucket>,
    /// The token bucket shared by all callers that get no entry in `known` because that table is full.
    others: Bucket,
    forgot_at: Instant,
}

/// A caller's remaining tokens, and when they were last refilled.
#[derive(Clone, Copy)]
struct Bucket {
    left: f64,
    at: Instant,
}

/// A caller's remaining quota after a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RateLimitStatus {
    /// The limit, in requests per second.
    pub per_second: u32,
    /// How many more requests are allowed immediately.
    pub left: u32,
    /// Whether this request exceeded the limit.
    pub is_over: bool,
}

impl RateLimiter {
    /// Creates a limiter that allows each caller `per_second` requests per second.
    #[must_use]
    pub fn new(per_second: u32) -> Self {
        let now = Instant::now();
        let others = Bucket { left: f64::from(per_second), at: now };
        Self { per_second, callers: Mutex::new(Callers { known: HashMap::new(), others, forgot_at: now }) }
    }

    /// Counts a request against the caller's limit.
    pub fn count(&self, caller: &str) -> RateLimitStatus {
        let (now, most) = (Instant::now(), f64::from(self.per_second));
        let mut callers = self.callers.lock();
        let bucket = callers.bucket(caller, Bucket { left: most, at: now });
        let since = now.duration_since(bucket.at).as_secs_f64();
        bucket.left = (bucket.left + since * most).min(most);
        bucket.at = now;
        let is_over = bucket.left < 1.0;
        if !is_over {
            bucket.left -= 1.0;
        }
        RateLimitStatus { per_second: self.per_second, left: bucket.left as u32, is_over }
    }

    /// Returns one token to the caller's bucket, for a request that another process has already counted.
    pub fn uncount(&self, caller: &str) {
        if let Some(bucket) = self.callers.lock().known.get_mut(caller) {
            bucket.left = (bucket.left + 1.0).min(f64::from(self.per_second));
        }
    }
}

impl Callers {
    /// Returns the caller's token bucket. A new caller gets the bucket `full`, or the shared overflow bucket if the table of
    /// callers is at its size limit.
    fn bucket(&mut self, caller: &str, full: Bucket) -> &mut Bucket {
        if !self.known.contains_key(caller) {
            self.evict_idle(full.at);
            if self.known.len() < MAX_CALLERS {
                self.known.insert(caller.into(), full);
            }
        }
        self.known.get_mut(caller).unwrap_or(&mut self.others)
    }

    /// Evicts idle callers if the table of callers is full. It scans at most once per `WINDOW`, the time it takes a caller to
    /// become idle.
    fn evict_idle(&mut self, now: Instant) {
        if self.known.len() >= MAX_CALLERS && now.duration_since(self.forgot_at) >= WINDOW {
            self.known.retain(|_, bucket| now.duration_since(bucket.at) < WINDOW);
            self.forgot_at = now;
        }
    }
}

impl RateLimitStatus {
    /// Builds the error (a problem document) for a request that exceeded the caller's rate limit.
    #[must_use]
    pub fn problem(self, caller: &str) -> Problem {
        let detail = format!("{caller} is limited to {} requests per second", self.per_second);
        Problem::new(ErrorCode::RateLimited, detail).with("perSecond", self.per_second)
    }

    /// Adds the rate limit headers (draft-ietf-httpapi-ratelimit-headers) to a response.
    pub fn add_headers(self, response: &mut Response) {
        let headers = response.headers_mut();
        let policy = HeaderValue::try_from(format!("\"caller\";q={};w=1", self.per_second));
        let left = HeaderValue::try_from(format!("\"caller\";r={};t=1", self.left));
        headers.extend(policy.into_iter().map(|value| (POLICY, value)));
        headers.extend(left.into_iter().map(|value| (LEFT, value)));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn each_caller_has_its_own_rate_limit_that_refills_over_time() {
        let rate_limiter = RateLimiter::new(3);
        let over = |caller| rate_limiter.count(caller).is_over;
        assert_eq!([over("one"), over("one"), over("one"), over("one")], [false, false, false, true]);
        assert!(!over("other"), "each caller has its own limit");
        tokio::time::advance(Duration::from_millis(400)).await;
        assert_eq!([over("one"), over("one")], [false, true]);
        rate_limiter.uncount("one");
        assert_eq!([over("one"), over("one")], [false, true], "uncounting a request refunds it");
        tokio::time::advance(Duration::from_secs(60)).await;
        assert_eq!(rate_limiter.count("one").left, 2, "the burst is capped at one second's requests");
    }

    #[tokio::test(start_paused = true)]
    async fn callers_beyond_the_tracking_limit_share_one_rate_limit() {
        let rate_limiter = RateLimiter::new(1);
        let send_request = |callers: std::ops::Range<usize>| {
            callers.filter(|caller| !rate_limiter.count(&caller.to_string()).is_over).count()
        };
        assert_eq!(send_request(0..MAX_CALLERS + 10), MAX_CALLERS + 1);
        assert_eq!(rate_limiter.callers.lock().known.len(), MAX_CALLERS);
        tokio::time::advance(WINDOW).await;
        assert_eq!(send_request(MAX_CALLERS..MAX_CALLERS + 10), 10, "idle callers are evicted");
        assert_eq!(rate_limiter.callers.lock().known.len(), 10);
    }
}
