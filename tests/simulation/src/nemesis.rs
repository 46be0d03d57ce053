//! The nemesis injects random faults, which often overlap. It injects only what a cluster must survive: at most a minority of the
//! members has lost data at any time.

mod damage;
mod depose;
mod kind;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use holdfast_replica::{NodeId, Replica};

use crate::cluster::{Cluster, HOUR_MS, ProcessStatus};
use crate::coverage::Fault;
use crate::host::SimHost;
use crate::network::{LinkQuality, Net};
use crate::oracle::Oracle;
use crate::oracle::time::MAX_DRIFT_PPM;
use crate::scheduler::executor;
use crate::storage::block_store::{BlockDisk, StoreFaults, StoreKind};
use crate::storage::disk::DiskFaults;
use crate::storage::memory_disk::Crash;
use crate::world::World;
use kind::{KINDS, Kind};

/// The timeout of a membership change or a leadership transfer.
const ADMIN_TIMEOUT: Duration = Duration::from_secs(10);

/// The fault injector of one simulation.
pub struct Nemesis {
    world: World,
    cluster: Cluster,
    net: Net,
    oracle: Oracle,
    /// Machines that have lost data and have not recovered it yet.
    degraded: BTreeMap<usize, Loss>,
    /// Machines whose member cannot restart, and must be replaced.
    lost: BTreeSet<usize>,
    /// Machines whose corruption is recoverable, so their members must restart without an operator.
    must_start: BTreeSet<usize>,
    /// For each machine, the log index up to which entries may be missing because of earlier corruption or a crash. A snapshot older
    /// than this index cannot be used for recovery.
    begins_after: BTreeMap<usize, u64>,
    /// The kinds of faults that this seed injects.
    kinds: Vec<Kind>,
}

/// The data loss of one machine.
struct Loss {
    /// The machine has recovered once it has applied the entry with this index.
    floor: u64,
    /// Whether its files were corrupted. Otherwise it is a new member that started empty.
    is_damage: bool,
}

impl Nemesis {
    /// Creates a nemesis that injects either a random subset of the kinds of faults, or all of them.
    pub fn new(world: World, cluster: Cluster, net: Net, oracle: Oracle) -> Self {
        let mut kinds = KINDS.to_vec();
        if world.chance(60) {
            let count = world.draw(|rng| {
                rng.shuffle(&mut kinds);
                rng.usize(3..9)
            });
            kinds.truncate(count);
        }
        Self {
            world,
            cluster,
            net,
            oracle,
            degraded: BTreeMap::new(),
            lost: BTreeSet::new(),
            must_start: BTreeSet::new(),
            begins_after: BTreeMap::new(),
            kinds,
        }
    }

    /// Injects faults until the virtual time `until_nanos`.
    pub async fn run(&mut self, until_nanos: u64) {
        for place in 0..self.cluster.len() {
            if self.world.chance(40) {
                self.drift(place);
            }
        }
        while crate::scheduler::process::sim_nanos() < until_nanos {
            World::sleep(self.world.micros(100_000, 2_500_000)).await;
            self.supervise();
            let Some(kind) = self.world.pick(&self.kinds) else { return };
            self.world.trace(&[kind as u64], || format!("fault: {kind:?}"));
            self.inject_fault(kind).await;
            if kind.is_damage() && self.world.chance(50) {
                // In a cluster of five, this can corrupt a second member.
                self.inject_fault(kind).await;
            }
        }
    }

    async fn inject_fault(&mut self, kind: Kind) {
        match kind {
            Kind::Storm => self.storm(),
            Kind::Partition => self.partition(),
            Kind::OneWay => self.one_way(),
            Kind::SlowLink => self.slow_link(),
            Kind::Kill => self.kill(),
            Kind::PowerLoss => self.power_loss(),
            Kind::PowerLossAtStep => self.power_loss_at_step(),
            Kind::AllDown => self.all_down().await,
            Kind::Pause => self.pause(),
            Kind::DamageLog => self.damage_log(),
            Kind::CutLogEnd => self.cut_log_end(),
            Kind::DamageVote => self.damage_vote(),
            Kind::DamageSnapshot => self.damage_snapshot(),
            Kind::DamageLedger => self.damage_store(StoreKind::Ledger),
            Kind::DamageArchive => self.damage_store(StoreKind::Archive),
            Kind::DamageIndex => self.damage_index(),
            Kind::FullDisk => self.full_disk(),
            Kind::Errors => self.errors(),
            Kind::FailedSync => self.failed_sync(),
            Kind::StalledSync => self.stalled_sync(),
            Kind::Clocks => self.clocks(),
            Kind::Depose => self.depose().await,
            Kind::Transfer => self.transfer(),
            Kind::Replace => self.replace(false).await,
            Kind::WipeOld => self.replace(true).await,
            Kind::Lag => self.lag().await,
        }
    }

    /// Picks the leader's machine a third of the time, and otherwise a random one.
    fn pick_machine(&self) -> usize {
        match self.cluster.leader().filter(|_| self.world.chance(33)) {
            Some(leader) => leader,
            None => self.world.draw(|rng| rng.usize(0..self.cluster.len())),
        }
    }

    /// Restarts most stopped members, and notes which members have recovered and which are permanently lost.
    fn supervise(&mut self) {
        for place in 0..self.cluster.len() {
            self.cluster.reap(place);
            if self.world.chance(60) {
                self.restart_if_ledger_broken(place);
            }
            if self.world.chance(30) {
                self.cluster.archive(place).0.scrub();
            }
            match self.cluster.process_status(place) {
                ProcessStatus::Up if self.cluster.replica(place).is_some() => {
                    self.must_start.remove(&place);
                }
                ProcessStatus::Up => {}
                ProcessStatus::Down if self.world.chance(60) => self.cluster.start(place),
                ProcessStatus::Stopped(stop_reason) if is_final(&stop_reason) => {
                    self.check_may_stop(place, &stop_reason);
                    self.lost.insert(place);
                    self.degraded.remove(&place);
                }
                ProcessStatus::Stopped(_) if self.world.chance(60) => self.cluster.start(place),
                ProcessStatus::Down | ProcessStatus::Stopped(_) => {}
            }
        }
        let cluster = &self.cluster;
        self.degraded.retain(|place, loss| !has_recovered(cluster, *place, loss.floor));
    }

    /// Restarts a member whose ledger store is broken, as an operator would. Until then the member runs without its ledger.
    fn restart_if_ledger_broken(&mut self, place: usize) {
        let (_, ledger) = self.cluster.disks(place);
        if self.cluster.replica(place).is_some() && ledger.is_broken() {
            self.must_start.insert(place);
            self.cluster.kill(place);
            self.cluster.start(place);
        }
    }

    /// Fails the `recovery` check if a member was permanently lost to corruption that it should have recovered from.
    fn check_may_stop(&self, place: usize, stop_reason: &str) {
        if self.must_start.contains(&place) {
            self.world.report(
                "recovery",
                format!("a member was lost to corruption that it should have recovered from: {stop_reason}"),
            );
        }
    }

    /// Whether this machine can lose data while a majority of the members stays intact.
    fn may_lose_data(&self, place: usize) -> bool {
        let mut degraded: BTreeSet<usize> = self.degraded.keys().copied().collect();
        if degraded.contains(&place) {
            return false;
        }
        degraded.extend(&self.lost);
        degraded.insert(place);
        degraded.len() * 2 < self.cluster.len()
    }

    fn mark_degraded(&mut self, place: usize, is_damage: bool) {
        self.degraded.insert(place, Loss { floor: self.oracle.last().0, is_damage });
        let damaged = self.degraded.values().filter(|loss| loss.is_damage).count() + self.lost.len();
        if is_damage && damaged > 1 {
            self.world.fault(Fault::MinorityDamaged);
        }
    }

    fn storm(&self) {
        let world = &self.world;
        let percent = |most: u8| world.draw(|rng| rng.u8(0..=most));
        let quality = LinkQuality {
            loss: percent(30),
            replay: percent(15),
            late: percent(30),
            delay_micros: (50, world.draw(|rng| rng.u64(500..20_000))),
        };
        self.net.set_quality(quality);
        let net = self.net.clone();
        self.later(world.micros(500_000, 8_000_000), move || net.set_quality(LinkQuality::HEALTHY));
    }

    /// Runs `what` after a delay.
    fn later(&self, after: Duration, what: impl FnOnce() + Send + 'static) {
        drop(executor::spawn(async move {
            World::sleep(after).await;
            what();
        }));
    }

    fn restore_links_later(&self) {
        let net = self.net.clone();
        self.later(self.world.micros(300_000, 6_000_000), move || net.restore_links());
    }

    fn partition(&self) {
        let ids = self.cluster.ids();
        let one = self.cluster.id(self.pick_machine());
        let with: Vec<NodeId> =
            ids.iter().copied().filter(|id| *id == one || (ids.len() > 3 && self.world.chance(30))).collect();
        for a in &ids {
            for b in ids.iter().filter(|b| with.contains(a) != with.contains(b)) {
                self.net.cut(*a, *b);
            }
        }
        if with.len() < ids.len() {
            self.world.fault(Fault::Partition);
        }
        self.restore_links_later();
    }

    fn one_way(&self) {
        let one = self.cluster.id(self.pick_machine());
        let is_deaf = self.world.chance(50);
        for other in self.cluster.ids().into_iter().filter(|other| *other != one) {
            if self.world.chance(80) {
                let (from, to) = if is_deaf { (other, one) } else { (one, other) };
                self.net.cut(from, to);
                self.world.fault(Fault::OneWayPartition);
            }
        }
        self.restore_links_later();
    }

    fn slow_link(&self) {
        let one = self.cluster.id(self.pick_machine());
        for other in self.cluster.ids().into_iter().filter(|other| *other != one) {
            self.net.slow(one, other);
            if self.world.chance(50) {
                self.net.slow(other, one);
            }
        }
        self.restore_links_later();
    }

    fn kill(&self) {
        let place = self.pick_machine();
        if self.cluster.process_status(place) == ProcessStatus::Up {
            self.world.fault(Fault::ProcessKilled);
        }
        self.cluster.kill(place);
    }

    fn crash(&self) -> Crash {
        let kept = self.world.pick(&[0, 0, 90, 170, 255]).unwrap_or(0);
        Crash { kept, zeros: self.world.chance(30) }
    }

    fn power_loss(&self) {
        self.world.fault(Fault::PowerLoss);
        self.cluster.power_loss(self.pick_machine(), self.crash());
    }

    fn power_loss_at_step(&self) {
        let (steps, crash) = (self.world.draw(|rng| rng.u64(0..60)), self.crash());
        self.cluster.inject(self.pick_machine(), |injected| injected.die_after = Some((steps, crash)));
    }

    async fn all_down(&self) {
        self.world.fault(Fault::AllDown);
        let is_power = self.world.chance(70);
        for place in 0..self.cluster.len() {
            if is_power {
                self.cluster.power_loss(place, self.crash());
            } else {
                self.cluster.kill(place);
            }
        }
        World::sleep(self.world.micros(10_000, 2_000_000)).await;
        for place in 0..self.cluster.len() {
            if self.cluster.process_status(place) == ProcessStatus::Down {
                self.cluster.start(place);
            }
        }
    }

    fn pause(&self) {
        let Some((process, _)) = self.cluster.replica(self.pick_machine()) else { return };
        self.world.fault(Fault::ProcessPaused);
        process.pause(true);
        self.later(self.world.micros(100_000, 5_000_000), move || process.pause(false));
    }

    fn full_disk(&self) {
        let place = self.pick_machine();
        let ((machine, _), stores) = (self.cluster.disks(place), self.cluster.stores(place));
        machine.files.limit_room(Some(self.world.draw(|rng| rng.usize(0..20_000))));
        for store in &stores {
            let free_bytes = self.world.draw(|rng| rng.usize(0..10_000));
            store.inject(|injected| injected.free_bytes = Some(free_bytes));
        }
        self.later(self.world.micros(500_000, 6_000_000), move || {
            machine.files.limit_room(None);
            for store in &stores {
                store.inject(|injected| injected.free_bytes = None);
            }
        });
    }

    /// The ledger or the archive of a machine.
    fn any_store(&self, place: usize) -> BlockDisk {
        let [ledger, archive] = self.cluster.stores(place);
        if self.world.chance(50) { ledger } else { archive }
    }

    fn errors(&self) {
        let place = self.pick_machine();
        if self.world.chance(40) {
            let writes = self.world.draw(|rng| rng.u64(0..10));
            return self.any_store(place).inject(|injected| injected.fail_write_after = Some(writes));
        }
        let accesses = self.world.draw(|rng| rng.u64(0..80));
        self.cluster.inject(place, |injected| injected.fail_after = Some(accesses));
    }

    fn failed_sync(&self) {
        let place = self.pick_machine();
        let (machine, _) = self.cluster.disks(place);
        if self.world.chance(50) {
            let flushes = self.world.draw(|rng| rng.u64(0..3));
            return self.any_store(place).inject(|injected| injected.fail_flush_after = Some(flushes));
        }
        machine.files.fail_sync_after(self.world.draw(|rng| rng.u64(0..10)));
    }

    fn stalled_sync(&self) {
        let place = self.pick_machine();
        self.cluster.inject(place, |injected| injected.is_stalled = true);
        let cluster = self.cluster.clone();
        let after = self.world.micros(300_000, 5_000_000);
        self.later(after, move || cluster.inject(place, |injected| injected.is_stalled = false));
    }

    fn clocks(&self) {
        let some = self.world.draw(|rng| rng.i64(-HOUR_MS..=HOUR_MS));
        let jump = self.world.pick(&[HOUR_MS, -HOUR_MS, some]).unwrap_or(some);
        let place = self.pick_machine();
        self.cluster.move_wall_clock(place, jump);
        self.world.trace(&[jump.cast_unsigned()], || {
            format!("the wall clock of machine {place} jumps by {jump} ms")
        });
        self.drift(self.pick_machine());
    }

    fn drift(&self, place: usize) {
        self.cluster.set_drift(place, self.world.draw(|rng| rng.i64(-MAX_DRIFT_PPM..=MAX_DRIFT_PPM)));
    }

    fn transfer(&self) {
        let Some(leader) = self.cluster.leader() else { return };
        let me = self.cluster.id(leader);
        let others: Vec<NodeId> = self.cluster.ids().into_iter().filter(|id| *id != me).collect();
        let (to, cluster, world) = (self.world.pick(&others), self.cluster.clone(), self.world.clone());
        drop(executor::spawn(async move {
            let transfer = move |replica: Replica<SimHost>| async move {
                replica.transfer_leadership(to, ADMIN_TIMEOUT).await
            };
            if let Some(Ok(())) = cluster.with(leader, ADMIN_TIMEOUT, transfer).await {
                world.fault(Fault::LeadershipTransferred);
            }
        }));
    }

    /// Keeps a member down until it needs a snapshot, and then interrupts the snapshot's transfer.
    async fn lag(&self) {
        let place = self.pick_machine();
        self.cluster.kill(place);
        World::sleep(self.world.micros(2_000_000, 8_000_000)).await;
        self.net.cut_snapshots(true);
        self.cluster.start(place);
        let net = self.net.clone();
        self.later(self.world.micros(500_000, 4_000_000), move || net.cut_snapshots(false));
    }

    /// Replaces a member with an empty one that has a new node id. With `is_old_tried`, the wiped machine first tries to rejoin under
    /// the old id.
    async fn replace(&mut self, is_old_tried: bool) {
        let place = self.lost.first().copied().unwrap_or_else(|| self.pick_machine());
        if !self.may_lose_data(place) {
            return;
        }
        if self.world.chance(40) {
            self.partition();
        }
        self.cluster.kill(place);
        self.oracle.must_not_vote(self.cluster.id(place));
        if is_old_tried {
            self.world.fault(Fault::WipedUnderOldId);
            self.cluster.wipe(place, false);
            self.cluster.start(place);
            World::sleep(self.world.micros(1_000_000, 4_000_000)).await;
            self.cluster.kill(place);
        }
        self.start_replacement(place).await;
        if self.world.chance(50) {
            self.cut_one_link(place);
        }
    }

    /// Cuts the link between a member and one random peer. The member must still be able to join the cluster.
    fn cut_one_link(&self, place: usize) {
        let one = self.cluster.id(place);
        let others: Vec<NodeId> = self.cluster.ids().into_iter().filter(|id| *id != one).collect();
        if let Some(other) = self.world.pick(&others) {
            self.net.cut(one, other);
            self.net.cut(other, one);
            self.restore_links_later();
        }
    }

    /// Wipes a machine and starts a member with a new node id on it. [`operate`] later removes the old member.
    pub async fn start_replacement(&mut self, place: usize) {
        self.world.fault(Fault::MemberReplaced);
        let old = self.cluster.id(place);
        let new = self.cluster.wipe(place, true);
        self.lost.remove(&place);
        self.must_start.remove(&place);
        self.begins_after.remove(&place);
        self.mark_degraded(place, false);
        self.world.trace(&[old, new], || format!("member {new} replaces {old}"));
        self.cluster.start(place);
    }

    /// Clears all network, disk and clock drift faults, and resumes paused processes.
    pub async fn heal(&mut self) {
        self.net.restore_links();
        self.net.set_quality(LinkQuality::HEALTHY);
        for place in 0..self.cluster.len() {
            let (machine, _) = self.cluster.disks(place);
            machine.files.revive();
            for store in self.cluster.stores(place) {
                store.inject(|injected| *injected = StoreFaults::default());
            }
            self.cluster.archive(place).1.set_unwritable(false);
            *machine.injected.lock() = DiskFaults::default();
            self.cluster.set_drift(place, 0);
            if let Some((process, _)) = self.cluster.replica(place) {
                process.pause(false);
            }
        }
    }

    /// Restarts stopped members after healing, and replaces those that are permanently lost.
    pub async fn restart_stopped(&mut self) {
        for place in 0..self.cluster.len() {
            self.cluster.reap(place);
            self.restart_if_ledger_broken(place);
            self.cluster.archive(place).0.scrub();
            match self.cluster.process_status(place) {
                ProcessStatus::Up => {}
                ProcessStatus::Stopped(stop_reason) if is_final(&stop_reason) => {
                    self.check_may_stop(place, &stop_reason);
                    self.oracle.must_not_vote(self.cluster.id(place));
                    self.start_replacement(place).await;
                }
                ProcessStatus::Down | ProcessStatus::Stopped(_) => self.cluster.start(place),
            }
        }
    }
}

/// Whether a member's error means that it can never restart under its node id.
fn is_final(stop_reason: &str) -> bool {
    stop_reason.contains("new id")
        || stop_reason.contains("another release")
        || stop_reason.contains("format")
}

/// Whether a machine's member has recovered all the data that it lost.
fn has_recovered(cluster: &Cluster, place: usize, floor: u64) -> bool {
    let Some((_, replica)) = cluster.replica(place) else { return false };
    if cluster.disks(place).1.is_damaged() || !cluster.has_whole_archive(place) {
        return false;
    }
    let status = replica.status();
    let is_voter = status.members.iter().any(|it| it.member.id == status.me.id && it.voter);
    let start = replica.ledger_start();
    is_voter
        && status.members.len() == cluster.len()
        && status.applied_index >= floor
        && !cluster.has_file(place, "suspect")
        && replica.movements(holdfast_model::Seq(start.0.saturating_sub(1)), usize::MAX).is_ok()
}

/// Acts as the operator: removes each replaced member from the cluster once its replacement is a voter.
pub async fn operate(cluster: Cluster) {
    loop {
        World::sleep(Duration::from_millis(300)).await;
        let Some(leader) = cluster.leader() else { continue };
        let Some((_, replica)) = cluster.replica(leader) else { continue };
        let (ids, members) = (cluster.ids(), replica.status().members);
        let are_in = ids.iter().all(|id| members.iter().any(|it| it.member.id == *id && it.voter));
        let gone = members.iter().map(|it| it.member.id).find(|id| !ids.contains(id));
        if let Some(gone) = gone.filter(|_| are_in) {
            let remove = move |replica: Replica<SimHost>| async move {
                replica.remove_member(gone, ADMIN_TIMEOUT).await
            };
            // A failed removal is retried in the next round.
            drop(cluster.with(leader, ADMIN_TIMEOUT, remove).await);
        }
    }
}
