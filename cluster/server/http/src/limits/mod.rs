//! Every bound that the server puts on the cost of its clients, with its unit and its reason.

pub mod descriptors;
pub mod memory_budget;
pub mod rate_limit;
pub mod response_budget;

use std::time::Duration;

/// The default limit on concurrent client connections, set higher than the limit on change feed subscribers. Even if every
/// connection fills [`MAX_HEAD_BYTES`] and its buffers, they use less than 400 MiB together.
pub const DEFAULT_CONNECTIONS: usize = 8192;

/// The highest configurable connection limit. Each connection takes a file descriptor, and by default a process cannot open more
/// descriptors than about this many.
pub const MAX_CONNECTIONS: usize = 1_000_000;

/// The listen backlog. After an election all clients connect at once, and one that overflows the backlog retries only after a
/// second. The kernel caps it at `net.core.somaxconn`.
pub const LISTEN_BACKLOG: u32 = 4096;

/// The size limit for the request line and headers, in bytes. The longest IDs, keys and cursors take 2 KiB.
pub const MAX_HEAD_BYTES: usize = 32 << 10;

/// The size of one read from a connection, in bytes. A typical reservation request is about 300 bytes.
pub const PIECE_BYTES: usize = 8 << 10;

/// The default write timeout: a connection is closed when its client has read nothing for this long.
pub const STALL_TIMEOUT: Duration = Duration::from_secs(30);

/// The most unsent bytes that the kernel queues for a connection. By default it queues megabytes, and accepts more only when a third
/// has gone, so that a slow reader looks stalled.
#[cfg(target_os = "linux")]
pub const MAX_UNSENT_BYTES: u32 = 256 << 10;

/// The memory budget, in bytes, for request bodies in flight. A body's decoded form is charged too if it can be much larger than
/// the body. The budget fits a few of the largest batch requests.
pub const BODIES_BYTES: usize = 256 << 20;

/// The memory budget, in bytes, for responses above 16 KiB that are being sent. It fits a few dozen of the largest paginated
/// responses, whose clients may be slow to read them.
pub const RESPONSES_BYTES: usize = 128 << 20;

/// Responses up to this size, in bytes, are exempt from the response memory budget. A connection sends one response at a time, and
/// one this small fits in the buffers that the connection has anyway.
pub const SMALL_RESPONSE_BYTES: u64 = 16 << 10;

/// The longest time that a closing connection keeps discarding input after its last response (a lingering close). Closing with
/// unread data would reset the connection and could discard that response.
pub const LINGER: Duration = Duration::from_secs(5);

/// A closing connection stops discarding input (ends its lingering close) when none has arrived for this long.
pub const LINGER_SILENCE: Duration = Duration::from_secs(1);

/// The most input bytes that a closing connection discards during its lingering close. It equals the largest request body.
pub const LINGER_BYTES: usize = 64 << 20;

/// How many connections beyond the limit are sent a 503 concurrently. Further ones are closed without a response.
pub const MAX_CONCURRENT_REJECTIONS: usize = 64;

/// How long a rejected client has to read the 503 response.
pub const REJECTION_TIMEOUT: Duration = Duration::from_secs(1);

/// The minimum interval between log lines about rejected connections.
pub const REJECTION_LOG_INTERVAL: Duration = Duration::from_secs(10);

/// The delay after a failed `accept`, which gives open connections time to end.
pub const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(100);

/// The interval of the heartbeat that detects a pause of the process.
pub const PAUSE_HEARTBEAT: Duration = Duration::from_millis(50);

/// A gap between heartbeats of at least this length is a pause. Shorter ones are ordinary scheduling delays under load.
pub const PAUSE_THRESHOLD: Duration = Duration::from_millis(250);

/// The connection settings of an HTTP server that an operator can configure.
#[derive(Debug, Clone, Copy)]
pub struct Limits {
    /// The maximum number of concurrent connections.
    pub connections: usize,
    /// How long a client may read nothing before its connection is closed.
    pub stall: Duration,
    /// Whether simple requests are served by the HTTP/1 fast path. If not, hyper serves every request.
    pub http1_fast_path: bool,
}

impl Default for Limits {
    fn default() -> Self {
        Self { connections: DEFAULT_CONNECTIONS, stall: STALL_TIMEOUT, http1_fast_path: true }
    }
}
