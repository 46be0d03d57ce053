//! The workloads that Holdfast, PostgreSQL and Valkey are compared on, and the closed loop that sends them. Each system implements
//! [`System`] and [`Session`], so all three get the same requests from the same load generator, and the same verification.

mod holdfast;
pub mod postgres;
mod resp;
pub mod sdk;
pub mod valkey;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use futures_util::future::try_join_all;
use uuid::Uuid;

use crate::failure::{During, Result, fail};
use crate::load::LoadResult;
use crate::parts::ROWS;
use crate::rounds::{Sample, with_cpu};
use crate::stats::quantile_millis;

pub const CONNECTIONS: usize = 64;
const ORDER_LINES: usize = 3;
/// The stock of a measured launch. The measurement ends early if it sells out.
const LAUNCH_UNITS: u64 = 50_000;
/// The stock of the launch that is sold out before its refusals are measured.
const FEW_UNITS: u64 = 100;
/// One in this many requests of a launch comes from an owner who already has the one unit that is allowed.
const REPEAT_EVERY: u64 = 5;
/// Far longer than any system needs to sell [`FEW_UNITS`].
const SELL_OUT_TIMEOUT: Duration = Duration::from_secs(60);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Workload {
    /// One unit of a random row.
    Reserve,
    /// An order of three random rows, and then its payment. The two requests count as one operation.
    Checkout,
    /// Requests for one row while it has stock.
    Launch,
    /// Requests for one row after it has sold out.
    SoldOut,
}

/// An order for one unit of each row.
pub struct Order {
    pub id: Uuid,
    pub owner: String,
    /// Distinct and ascending, which is the order in which PostgreSQL locks them.
    pub rows: [u64; ORDER_LINES],
}

/// A row with a start time and a limit of one unit for each owner.
#[derive(Clone, Copy)]
pub struct Launch {
    pub number: u32,
    pub units: u64,
    pub has_started: bool,
}

/// The response to a request for a unit of a launch.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Claim {
    Held,
    NotStarted,
    OwnerLimit,
    SoldOut,
}

/// The acknowledged writes of one system.
#[derive(Debug, Clone, Copy, Default)]
pub struct Tally {
    pub reservations: u64,
    pub checkouts: u64,
    pub claims: u64,
}

/// One caller, with one request in flight.
pub trait Session: Send + 'static {
    fn reserve(&mut self, row: u64) -> impl Future<Output = Result<()>> + Send;
    fn place(&mut self, order: &Order) -> impl Future<Output = Result<()>> + Send;
    fn pay(&mut self, order: &Order) -> impl Future<Output = Result<()>> + Send;
    fn claim(&mut self, launch: u32, owner: &str) -> impl Future<Output = Result<Claim>> + Send;
}

/// Three replicated servers with [`ROWS`] rows.
pub trait System {
    type Session: Session;

    async fn sessions(&mut self, count: usize) -> Result<Vec<Self::Session>>;
    /// [`CONNECTIONS`] callers that pipeline their requests on so many `connections`, unless the client chooses that itself.
    async fn pipelined_sessions(&mut self, _connections: usize) -> Result<Vec<Self::Session>> {
        self.sessions(CONNECTIONS).await
    }
    async fn create_launch(&mut self, launch: Launch) -> Result<()>;
    /// The servers' process IDs by role.
    fn servers(&self) -> Vec<(String, u32)>;
    /// Checks that the system stores exactly what it has acknowledged.
    async fn verify(&mut self, tally: Tally) -> Result<String>;
}

/// A system, with what it has been sent.
pub struct Contender<S> {
    pub system: S,
    pub connections: usize,
    is_pipelined: bool,
    tally: Tally,
    launches: u32,
    sold_out: Option<u32>,
}

impl<S: System> Contender<S> {
    pub fn new(system: S, is_pipelined: bool) -> Self {
        Self {
            system,
            connections: CONNECTIONS,
            is_pipelined,
            tally: Tally::default(),
            launches: 0,
            sold_out: None,
        }
    }

    /// Measures operations per second. Any response but the expected one is an error.
    pub async fn measure(&mut self, workload: Workload, time: Duration) -> Result<Sample> {
        let launch = match workload {
            Workload::Reserve | Workload::Checkout => 0,
            Workload::Launch => self.new_launch(LAUNCH_UNITS, true).await?,
            Workload::SoldOut => self.sold_out_launch().await?,
        };
        let sessions = match self.is_pipelined {
            true => self.system.pipelined_sessions(self.connections).await?,
            false => self.system.sessions(self.connections).await?,
        };
        let load = drive(sessions, workload, launch, time, &mut self.tally);
        let (result, sample) = with_cpu(self.system.servers(), load).await?;
        result.checked("a measurement").map(|_| sample)
    }

    /// Checks the rules that a measurement does not reach, and then the stored data.
    pub async fn verify(&mut self, workloads: &[Workload]) -> Result<String> {
        let mut session = self.system.sessions(1).await?.pop().during("a connection")?;
        if workloads.contains(&Workload::Checkout) {
            let order = Order::random();
            for _ in 0..2 {
                session.place(&order).await?;
                session.pay(&order).await?;
            }
            self.tally.checkouts += 1;
        }
        if workloads.contains(&Workload::Launch) {
            let launch = self.new_launch(1, false).await?;
            let claim = session.claim(launch, &new_owner()).await?;
            if claim != Claim::NotStarted {
                return fail(format!("a request before the launch's start got {claim:?}"));
            }
        }
        self.system.verify(self.tally).await
    }

    async fn new_launch(&mut self, units: u64, has_started: bool) -> Result<u32> {
        self.launches += 1;
        self.system.create_launch(Launch { number: self.launches, units, has_started }).await?;
        Ok(self.launches)
    }

    async fn sold_out_launch(&mut self) -> Result<u32> {
        if let Some(launch) = self.sold_out {
            return Ok(launch);
        }
        let launch = self.new_launch(FEW_UNITS, true).await?;
        let sessions = self.system.sessions(self.connections).await?;
        let before = self.tally.claims;
        drive(sessions, Workload::Launch, launch, SELL_OUT_TIMEOUT, &mut self.tally).await?;
        match self.tally.claims - before {
            FEW_UNITS => Ok(*self.sold_out.insert(launch)),
            held => fail(format!("{held} of {FEW_UNITS} units were held")),
        }
    }
}

impl Order {
    fn random() -> Self {
        loop {
            let mut rows: [u64; ORDER_LINES] = std::array::from_fn(|_| fastrand::u64(0..ROWS));
            rows.sort_unstable();
            if rows.is_sorted_by(|left, right| left < right) {
                return Self { id: Uuid::now_v7(), owner: new_owner(), rows };
            }
        }
    }
}

impl Claim {
    /// Parses what the peers' functions return.
    fn parse(text: &str) -> Result<Self> {
        match text {
            "NOT_STARTED" => Ok(Self::NotStarted),
            "OWNER_LIMIT" => Ok(Self::OwnerLimit),
            "SOLD_OUT" => Ok(Self::SoldOut),
            hold => Uuid::try_parse(hold.trim_start_matches("hold:")).map(|_| Self::Held).during(hold),
        }
    }
}

impl Tally {
    /// Compares a peer's counts of reserved units, sold units, holds, paid orders, movements and owners with these writes.
    fn check(self, stored: &[u64]) -> Result<()> {
        let holds = self.reservations + self.claims;
        let sold = self.checkouts * ORDER_LINES as u64;
        let expected = [holds, sold, holds, self.checkouts, holds + 2 * sold, self.claims];
        if stored == expected {
            Ok(())
        } else {
            fail(format!("{stored:?} are stored, expected {expected:?}"))
        }
    }

    fn describe(self, system: &str) -> String {
        let Self { reservations, checkouts, claims } = self;
        format!(
            "{system}: {reservations} reservations, {checkouts} checkouts and {claims} holds of a launch, all stored"
        )
    }
}

fn expect(expected: &str, response: String) -> Result<()> {
    if response == expected {
        Ok(())
    } else {
        fail(format!("the response is {response}, expected {expected}"))
    }
}

fn new_owner() -> String {
    format!("buyer-{:016x}", fastrand::u64(..))
}

/// Runs one closed loop on each session, for `time` or until a launch sells out.
async fn drive<S: Session>(
    sessions: Vec<S>,
    workload: Workload,
    launch: u32,
    time: Duration,
    tally: &mut Tally,
) -> Result<LoadResult> {
    let (began, has_sold_out) = (Instant::now(), Arc::new(AtomicBool::new(false)));
    let clients = sessions.into_iter().map(|session| {
        let client = Client { session, launch, tally: Tally::default(), holder: None };
        tokio::spawn(client.run(workload, began + time, has_sold_out.clone()))
    });
    let (mut latencies, mut last) = (Vec::new(), began);
    for client in try_join_all(clients).await.during("a client")? {
        let (written, completed) = client?;
        tally.reservations += written.reservations;
        tally.checkouts += written.checkouts;
        tally.claims += written.claims;
        last = completed.last().copied().unwrap_or(began).max(last);
        let starts = std::iter::once(&began).chain(&completed);
        latencies.extend(completed.iter().zip(starts).map(|(&end, &start)| end - start));
    }
    let [p50_ms, p99_ms] = [0.5, 0.99].map(|rank| quantile_millis(&mut latencies, rank).unwrap_or_default());
    let seconds = if has_sold_out.load(Ordering::Relaxed) { last - began } else { time }.as_secs_f64();
    Ok(LoadResult { ok: latencies.len() as u64, seconds, p50_ms, p99_ms, ..LoadResult::default() })
}

struct Client<S> {
    session: S,
    launch: u32,
    tally: Tally,
    /// The last owner who got a unit through this client.
    holder: Option<String>,
}

impl<S: Session> Client<S> {
    /// Returns the writes, and when each operation completed. The one that outlasts the measurement is written but not timed: once
    /// the load stops, Valkey can wait a second for a replica's periodic acknowledgement.
    async fn run(
        mut self,
        workload: Workload,
        end: Instant,
        has_sold_out: Arc<AtomicBool>,
    ) -> Result<(Tally, Vec<Instant>)> {
        let mut completed = Vec::new();
        loop {
            if !self.operate(workload, completed.len() as u64 + 1).await? {
                has_sold_out.store(true, Ordering::Relaxed);
            }
            let now = Instant::now();
            if now >= end || has_sold_out.load(Ordering::Relaxed) {
                return Ok((self.tally, completed));
            }
            completed.push(now);
        }
    }

    /// Returns false if the launch has just sold out.
    async fn operate(&mut self, workload: Workload, number: u64) -> Result<bool> {
        match workload {
            Workload::Reserve => {
                self.session.reserve(fastrand::u64(0..ROWS)).await?;
                self.tally.reservations += 1;
            }
            Workload::Checkout => {
                let order = Order::random();
                self.session.place(&order).await?;
                self.session.pay(&order).await?;
                self.tally.checkouts += 1;
            }
            Workload::Launch | Workload::SoldOut => {
                let repeater = self.holder.take_if(|_| number.is_multiple_of(REPEAT_EVERY));
                let is_repeat = repeater.is_some();
                let owner = repeater.unwrap_or_else(new_owner);
                match (self.session.claim(self.launch, &owner).await?, is_repeat) {
                    (Claim::Held, false) => {
                        self.tally.claims += 1;
                        self.holder = Some(owner);
                    }
                    (Claim::OwnerLimit, true) => {}
                    (Claim::SoldOut, _) => return Ok(workload == Workload::SoldOut),
                    (claim, true) => return fail(format!("an owner at the limit got {claim:?}")),
                    (claim, false) => return fail(format!("a new owner got {claim:?}")),
                }
            }
        }
        Ok(true)
    }
}
