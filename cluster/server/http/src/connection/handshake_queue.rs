//! Orders TLS handshakes when clients connect faster than the server can answer.
//!
//! A client that times out connects again. If the server answered in order of arrival, it would answer only clients that have left,
//! and never recover. So it skips those, and answers only a few late ones for each pass over the ready connections. That keeps a pass
//! short, both for new clients and for the connections that are open.

use std::time::Duration;

use tokio::sync::Semaphore;
use tokio::task::yield_now;
use tokio::time::Instant;

use super::arrival::CloseAware;

/// A quarter of the time after which the SDKs give up on a connection.
const LATE_AFTER: Duration = Duration::from_millis(250);
/// How many late handshakes may be among the ready connections.
const MAX_LATE: usize = 64;

pub(crate) struct HandshakeQueue {
    late: Semaphore,
}

impl HandshakeQueue {
    pub(crate) const fn new() -> Self {
        Self { late: Semaphore::const_new(MAX_LATE) }
    }

    /// Waits for the client's first bytes and for its turn. Returns false if it has left.
    pub(crate) async fn admit(&self, stream: &CloseAware, accepted_at: Instant) -> bool {
        let is_open = stream.is_open_when_readable().await;
        if !is_open || accepted_at.elapsed() < LATE_AFTER {
            return is_open;
        }
        let _turn = self.late.acquire().await;
        yield_now().await;
        stream.is_open_when_readable().await
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use tokio::io::AsyncWriteExt;
    use tokio::net::{TcpListener, TcpStream};
    use tokio::task::JoinSet;

    use super::*;

    async fn connection(leaves: bool) -> (TcpStream, Arc<CloseAware>) {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let mut client = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
        client.write_all(b"hello").await.unwrap();
        if leaves {
            client.shutdown().await.unwrap();
        }
        (client, Arc::new(CloseAware::new(listener.accept().await.unwrap().0).unwrap().0))
    }

    #[tokio::test]
    async fn a_client_that_has_left_is_skipped() {
        for (leaves, age) in [false, true].into_iter().flat_map(|it| [(it, Duration::ZERO), (it, LATE_AFTER)])
        {
            let (_client, stream) = connection(leaves).await;
            assert_eq!(HandshakeQueue::new().admit(&stream, Instant::now() - age).await, !leaves);
        }
    }

    #[tokio::test]
    async fn a_new_client_overtakes_late_ones_which_are_all_admitted() {
        let (queue, (_client, stream)) = (Arc::new(HandshakeQueue::new()), connection(false).await);
        assert!(stream.is_open_when_readable().await);
        tokio::time::pause();
        let mut clients = JoinSet::new();
        for age in [LATE_AFTER; 10 * MAX_LATE].into_iter().chain([Duration::ZERO]) {
            let (queue, stream) = (queue.clone(), stream.clone());
            clients.spawn(async move { queue.admit(&stream, Instant::now() - age).await.then_some(age) });
        }
        let admitted = clients.join_all().await;
        assert!(admitted.iter().all(Option::is_some));
        let position = admitted.iter().position(|age| *age == Some(Duration::ZERO)).unwrap();
        assert!(position <= MAX_LATE, "{position}");
    }
}
