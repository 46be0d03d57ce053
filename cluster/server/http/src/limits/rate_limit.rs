//! A rate limit per caller, used after authentication by the node and the sync service. The burst size equals the rate
//! per second.
//!
//! Each process counts on its own, so a caller gets the full rate from every process that it talks to.

use std::num::NonZeroU32;
use std::time::Instant;

use axum::http::{HeaderName, HeaderValue};
use axum::response::Response;
use governor::Quota;
use governor::clock::Clock;
use governor::middleware::StateInformationMiddleware;
use governor::state::keyed::HashMapStateStore;
use governor::state::{InMemoryState, NotKeyed};
use holdfast_api::{ErrorCode, Problem, header};
use smol_str::SmolStr;

const POLICY: HeaderName = HeaderName::from_static(header::RATE_LIMIT_POLICY);
const LEFT: HeaderName = HeaderName::from_static(header::RATE_LIMIT);

/// Limits the request rate of each caller. It keeps only the callers of the last three seconds, so the process's throughput
/// bounds its memory.
pub struct RateLimiter {
    per_second: u32,
    callers: Limiter<SmolStr, HashMapStateStore<SmolStr>>,
    /// Paces the eviction of callers whose quota is full again.
    evictions: Limiter<NotKeyed, InMemoryState>,
}

type Limiter<K, S> = governor::RateLimiter<K, S, TokioClock, StateInformationMiddleware>;

/// The runtime's clock, which tests can pause.
struct TokioClock;

impl Clock for TokioClock {
    type Instant = Instant;

    fn now(&self) -> Instant {
        tokio::time::Instant::now().into_std()
    }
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
    ///
    /// # Panics
    /// If `per_second` is 0.
    #[must_use]
    pub fn new(per_second: u32) -> Self {
        let quota = Quota::per_second(NonZeroU32::new(per_second).expect("a rate limit is at least 1"));
        Self {
            per_second,
            callers: Limiter::new(quota, HashMapStateStore::default(), TokioClock),
            evictions: Limiter::new(Quota::per_second(NonZeroU32::MIN), InMemoryState::default(), TokioClock),
        }
    }

    /// Counts a request against the caller's limit.
    pub fn count(&self, caller: &str) -> RateLimitStatus {
        if self.evictions.check().is_ok() {
            self.callers.retain_recent();
            self.callers.shrink_to_fit();
        }
        let left = self.callers.check_key(&caller.into()).ok().map(|state| state.remaining_burst_capacity());
        RateLimitStatus { per_second: self.per_second, left: left.unwrap_or(0), is_over: left.is_none() }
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
    use std::time::Duration;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn each_caller_has_its_own_rate_limit_that_refills_over_time() {
        let rate_limiter = RateLimiter::new(3);
        let over = |caller| rate_limiter.count(caller).is_over;
        assert_eq!([over("one"), over("one"), over("one"), over("one")], [false, false, false, true]);
        assert!(!over("other"), "each caller has its own limit");
        tokio::time::advance(Duration::from_millis(400)).await;
        assert_eq!([over("one"), over("one")], [false, true]);
        tokio::time::advance(Duration::from_secs(60)).await;
        assert_eq!(rate_limiter.count("one").left, 2, "the burst is capped at one second's requests");
    }

    #[tokio::test(start_paused = true)]
    async fn idle_callers_are_evicted_and_busy_ones_keep_their_count() {
        let rate_limiter = RateLimiter::new(1);
        assert!((0..1000).all(|caller| !rate_limiter.count(&caller.to_string()).is_over));
        tokio::time::advance(Duration::from_millis(1500)).await;
        assert!(!rate_limiter.count("early").is_over);
        tokio::time::advance(Duration::from_millis(900)).await;
        assert!(!rate_limiter.count("busy").is_over);
        tokio::time::advance(Duration::from_millis(200)).await;
        assert!(rate_limiter.count("busy").is_over);
        assert_eq!(rate_limiter.callers.len(), 2);
    }
}
