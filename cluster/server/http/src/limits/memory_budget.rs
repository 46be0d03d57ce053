//! A memory budget shared by many requests, used for request bodies and large responses. A request that does not fit is
//! rejected, so that the process does not grow without bound.

use std::sync::Arc;

use axum::body::{Body, Bytes, HttpBody};
use http_body_util::BodyExt;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

/// The granularity of the memory budget, in bytes. Every reservation of memory is rounded up to a multiple of it.
const PIECE_BYTES: usize = 1 << 10;

/// The cap on a body buffer's initial capacity, in bytes, so that a declared length alone cannot allocate much memory.
const FIRST_BYTES: usize = 64 << 10;

/// A shared budget of bytes. It is a handle, so cloning is cheap.
#[derive(Debug, Clone)]
pub struct MemoryBudget(Arc<Semaphore>);

/// A share of a budget, which is released on drop.
#[derive(Debug)]
pub struct MemoryPermit(Option<OwnedSemaphorePermit>);

/// Why a body was not read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BodyError {
    /// The body exceeds the size limit.
    TooLong,
    /// The body ended early.
    Truncated,
    /// The budget has too little left for the body.
    OverBudget,
}

impl MemoryBudget {
    /// Creates a budget of `bytes`.
    #[must_use]
    pub fn new(bytes: usize) -> Self {
        Self(Arc::new(Semaphore::new(bytes / PIECE_BYTES)))
    }

    /// Takes `bytes` from the budget, or returns `None` if too little is left.
    #[must_use]
    pub fn take(&self, bytes: usize) -> Option<MemoryPermit> {
        let pieces = u32::try_from(bytes.div_ceil(PIECE_BYTES)).ok()?;
        self.0.clone().try_acquire_many_owned(pieces).ok().map(|permit| MemoryPermit(Some(permit)))
    }

    /// Reads a body of up to `max_bytes`. Data is charged to the budget as it arrives, until the returned permit is dropped.
    ///
    /// # Errors
    /// If the body is too long or truncated, or the budget is exhausted.
    pub async fn read(&self, mut body: Body, max_bytes: usize) -> Result<(Bytes, MemoryPermit), BodyError> {
        let told = usize::try_from(body.size_hint().lower()).unwrap_or(usize::MAX);
        if told > max_bytes {
            return Err(BodyError::TooLong);
        }
        let mut held = MemoryPermit(None);
        let (mut only, mut rest) = (Bytes::new(), Vec::new());
        while let Some(frame) = body.frame().await {
            let Ok(data) = frame.map_err(|_| BodyError::Truncated)?.into_data() else { continue };
            let length = only.len() + rest.len() + data.len();
            if length > max_bytes {
                return Err(BodyError::TooLong);
            }
            held.grow(self, length).ok_or(BodyError::OverBudget)?;
            if only.is_empty() && rest.is_empty() {
                // Most bodies arrive in one frame, which is not copied.
                only = data;
                continue;
            }
            if rest.is_empty() {
                rest.reserve(told.min(FIRST_BYTES).max(length));
                rest.extend_from_slice(&std::mem::take(&mut only));
            }
            rest.extend_from_slice(&data);
        }
        Ok((if rest.is_empty() { only } else { rest.into() }, held))
    }
}

impl MemoryPermit {
    /// Grows the permit to cover `bytes`, or returns `None` if the budget has too little left.
    fn grow(&mut self, budget: &MemoryBudget, bytes: usize) -> Option<()> {
        let has = self.0.as_ref().map_or(0, |permit| permit.num_permits() * PIECE_BYTES);
        let MemoryPermit(more) = budget.take(bytes.saturating_sub(has))?;
        match (&mut self.0, more) {
            (Some(held), Some(more)) => held.merge(more),
            (held @ None, more) => *held = more,
            (Some(_), None) => {}
        }
        Some(())
    }
}

#[cfg(test)]
mod tests {
    use futures_util::stream;

    use super::*;

    fn chunks(count: usize, bytes: usize) -> Body {
        let chunk = Bytes::from(vec![7; bytes]);
        Body::from_stream(stream::iter((0..count).map(move |_| Ok::<_, std::io::Error>(chunk.clone()))))
    }

    #[tokio::test]
    async fn a_body_is_read_in_full_and_its_budget_is_released() {
        let budget = MemoryBudget::new(10 << 10);
        for (count, bytes) in [(0, 0), (1, 10), (3, 1000), (10, 1024), (5000, 1)] {
            let (read, held) = budget.read(chunks(count, bytes), 10 << 10).await.unwrap();
            assert_eq!(read, vec![7; count * bytes]);
            drop(held);
            assert!(budget.take(10 << 10).is_some(), "{count} chunks of {bytes}");
        }
    }

    #[tokio::test]
    async fn an_oversized_over_budget_or_truncated_body_is_refused_and_leaks_no_budget() {
        let budget = MemoryBudget::new(4 << 10);
        let broken = stream::iter([Ok(Bytes::from_static(b"x")), Err(std::io::Error::other("gone"))]);
        assert_eq!(budget.read(chunks(3, 1000), 2999).await.unwrap_err(), BodyError::TooLong);
        assert_eq!(budget.read(Body::from(vec![0; 3000]), 2999).await.unwrap_err(), BodyError::TooLong);
        assert_eq!(budget.read(chunks(5, 1000), 1 << 20).await.unwrap_err(), BodyError::OverBudget);
        assert_eq!(budget.read(Body::from_stream(broken), 100).await.unwrap_err(), BodyError::Truncated);
        let (_, held) = budget.read(chunks(3, 1024), 1 << 20).await.unwrap();
        assert_eq!(budget.read(chunks(2, 1024), 1 << 20).await.unwrap_err(), BodyError::OverBudget);
        drop(held);
        assert!(budget.take(4 << 10).is_some());
    }
}
