//! A device's connection to a node, and the stream that it keeps open.

use std::convert::Infallible;
use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use holdfast_kit::devices::{
    COUNT_LIST, DATE_LIST, DIRECTORY, PHONE_COPY, PHONE_REREADS, Request, STATUS, TIME_ZONE,
};
use tokio::time::{Instant, sleep};

use super::{Store, Token, World};
use crate::failure::{Failure, Result};
use crate::parts::chain::wire::{Caller, Progress};

/// A device whose stream broke waits for up to this long.
const RECONNECT_PAUSE: Duration = Duration::from_secs(2);

pub struct Connection {
    pub world: Arc<World>,
    pub caller: Caller,
    pub store: usize,
    /// Chosen at random for each stream, as by a load balancer.
    node: AtomicUsize,
}

impl Connection {
    pub fn new(world: &Arc<World>, caller: Caller, store: usize) -> Arc<Self> {
        let node = fastrand::usize(..world.nodes.len()).into();
        Arc::new(Self { world: world.clone(), caller, store, node })
    }

    pub fn store(&self) -> &Store {
        &self.world.stores[self.store]
    }

    pub fn node(&self) -> &str {
        &self.world.nodes[self.node.load(Relaxed)]
    }

    pub fn url(&self, request: Request) -> String {
        format!("{}{}", self.node(), request.path(self.store().id.as_str()))
    }

    /// Keeps a copy current, and records as `what` how long each connection takes to catch up.
    pub async fn follow_copy(&self, what: &'static str, copy: Request, token: &Token) {
        if copy == PHONE_COPY {
            self.world.count("phone's list of stores", self.caller.get(&self.url(DIRECTORY)).await);
            self.world.count("phone's time zone", self.caller.get(&self.url(TIME_ZONE)).await);
            self.world.count("phone's count list", self.caller.get(&self.url(COUNT_LIST)).await);
            self.world.count("phone's date list", self.caller.get(&self.url(DATE_LIST)).await);
        }
        loop {
            let Err(cause) = self.read_copy(what, copy, token).await;
            self.reconnect(what, cause).await;
        }
    }

    async fn read_copy(&self, what: &'static str, copy: Request, token: &Token) -> Result<Infallible> {
        let mut behind = Some((Instant::now(), self.world.catch_ups.read().await));
        if copy == PHONE_COPY {
            self.caller.get(&self.url(STATUS)).await?;
        }
        let resume = token.borrow().as_ref().map_or_default(|token| format!("&resume={token}"));
        let mut lines = self.caller.lines(&(self.url(copy) + &resume)).await?;
        loop {
            let progress: Progress = lines.next().await?;
            if let Some((since, _)) = behind.take_if(|_| progress.is_current()) {
                self.world.count(what, Ok(()));
                self.world.time(what, since);
                for read in PHONE_REREADS.into_iter().filter(|_| copy == PHONE_COPY) {
                    self.caller.get(&self.url(read)).await?;
                }
            }
            token.send_replace(Some(progress.resume));
        }
    }

    async fn reconnect(&self, what: &str, cause: Failure) {
        let _behind = self.world.catch_ups.read().await;
        self.world.count::<()>(what, Err(cause));
        self.node.store(fastrand::usize(..self.world.nodes.len()), Relaxed);
        sleep(RECONNECT_PAUSE.mul_f64(fastrand::f64())).await;
    }
}
