//! What goes wrong: one thing after another and often several at once, as the seed says. It keeps to what a cluster must
//! survive: no more members than a minority have lost something at the same time.

mod damage;
mod depose;
mod kind;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use holdfast_replica::{NodeId, Replica};
use openraft_rt::AsyncRuntime;
use openraft_rt_sim::SimRuntime;

use crate::block_store::{BlockDisk, Holds, StoreIlls};
use crate::cluster::{Cluster, HOUR_MS, Standing};
use crate::coverage::Fault;
use crate::disk::Ills;
use crate::host::SimHost;
use crate::memory_disk::Crash;
use crate::network::{Net, Weather};
use crate::oracle::Oracle;
use crate::oracle::time::MAX_DRIFT_PPM;
use crate::world::World;
use kind::{KINDS, Kind};

/// How long a change of the cluster may take before it is left.
const CHANGE: Duration = Duration::from_secs(10);

/// What may go wrong in one simulation.
pub struct Nemesis {
    world: World,
    cluster: Cluster,
    net: Net,
    oracle: Oracle,
    /// Machines that have lost something.
    hurt: BTreeMap<usize, Loss>,
    /// Machines whose member must be replaced by another.
    lost: BTreeSet<usize>,
    /// Machines whose damage costs nothing: their members must come up by themselves.
    must_start: BTreeSet<usize>,
    /// Machines whose log may begin only after this entry, though they had an older snapshot: damage before, or a crash, took
    /// what was between.
    begins_after: BTreeMap<usize, u64>,
    /// Kinds of faults of this seed.
    kinds: Vec<Kind>,
}

/// What a machine has lost.
struct Loss {
    /// The entry that makes it good once it is applied there.
    floor: u64,
    /// Files of it are damaged; otherwise it is new and has none.
    is_damage: bool,
}

impl Nemesis {
    /// The trouble of a simulation: a few kinds of it, or any.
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
            hurt: BTreeMap::new(),
            lost: BTreeSet::new(),
            must_start: BTreeSet::new(),
            begins_after: BTreeMap::new(),
            kinds,
        }
    }

    /// Makes trouble until it is stopped.
    pub async fn run(&mut self, until_nanos: u64) {
        for place in 0..self.cluster.len() {
            if self.world.chance(40) {
                self.drift(place);
            }
        }
        while crate::process::sim_nanos() < until_nanos {
            World::sleep(self.world.micros(100_000, 2_500_000)).await;
            self.look_after();
            let Some(kind) = self.world.pick(&self.kinds) else { return };
            self.world.trace(&[kind as u64], || format!("trouble: {kind:?}"));
            self.make(kind).await;
            if kind.is_damage() && self.world.chance(50) {
                // To another member as well, where a minority is more than one.
                self.make(kind).await;
            }
        }
    }

    async fn make(&mut self, kind: Kind) {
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
            Kind::DamageLedger => self.damage_store(Holds::Ledger),
            Kind::DamageArchive => self.damage_store(Holds::Archive),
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

    /// A machine, the leader's in a third of the cases.
    fn any(&self) -> usize {
        match self.cluster.leader().filter(|_| self.world.chance(33)) {
            Some(leader) => leader,
            None => self.world.draw(|rng| rng.usize(0..self.cluster.len())),
        }
    }

    /// Starts what is down, most times, and takes note of who is whole again and of who never will be.
    fn look_after(&mut self) {
        for place in 0..self.cluster.len() {
            self.cluster.reap(place);
            if self.world.chance(60) {
                self.restart_if_told(place);
            }
            if self.world.chance(30) {
                self.cluster.archive(place).0.scrub();
            }
            match self.cluster.standing(place) {
                Standing::Up if self.cluster.replica(place).is_some() => {
                    self.must_start.remove(&place);
                }
                Standing::Up => {}
                Standing::Down if self.world.chance(60) => self.cluster.start(place),
                Standing::Stopped(said) if is_final(&said) => {
                    self.check_may_stop(place, &said);
                    self.lost.insert(place);
                    self.hurt.remove(&place);
                }
                Standing::Stopped(_) if self.world.chance(60) => self.cluster.start(place),
                Standing::Down | Standing::Stopped(_) => {}
            }
        }
        let cluster = &self.cluster;
        self.hurt.retain(|place, loss| !is_whole(cluster, *place, loss.floor));
    }

    /// A member that has found its ledger damaged says so, and goes on without it until it is started again.
    fn restart_if_told(&mut self, place: usize) {
        let (_, ledger) = self.cluster.disks(place);
        if self.cluster.replica(place).is_some() && ledger.is_broken() {
            self.must_start.insert(place);
            self.cluster.kill(place);
            self.cluster.start(place);
        }
    }

    /// A damage that must cost nothing has cost a member.
    fn check_may_stop(&self, place: usize, said: &str) {
        if self.must_start.contains(&place) {
            self.world.report(
                "recovery",
                format!("what was damaged is there a second time, and the member is lost: {said}"),
            );
        }
    }

    /// Whether a machine may lose something now.
    fn may_hurt(&self, place: usize) -> bool {
        let mut hurt: BTreeSet<usize> = self.hurt.keys().copied().collect();
        if hurt.contains(&place) {
            return false;
        }
        hurt.extend(&self.lost);
        hurt.insert(place);
        hurt.len() * 2 < self.cluster.len()
    }

    fn hurt(&mut self, place: usize, is_damage: bool) {
        self.hurt.insert(place, Loss { floor: self.oracle.last().0, is_damage });
        let damaged = self.hurt.values().filter(|loss| loss.is_damage).count() + self.lost.len();
        if is_damage && damaged > 1 {
            self.world.fault(Fault::MinorityDamaged);
        }
    }

    fn storm(&self) {
        let world = &self.world;
        let percent = |most: u8| world.draw(|rng| rng.u8(0..=most));
        let weather = Weather {
            loss: percent(30),
            replay: percent(15),
            late: percent(30),
            delay_micros: (50, world.draw(|rng| rng.u64(500..20_000))),
        };
        self.net.set_weather(weather);
        let net = self.net.clone();
        self.later(world.micros(500_000, 8_000_000), move || net.set_weather(Weather::CALM));
    }

    /// Does something after a while.
    fn later(&self, after: Duration, what: impl FnOnce() + Send + 'static) {
        drop(SimRuntime::spawn(async move {
            World::sleep(after).await;
            what();
        }));
    }

    fn mend_later(&self) {
        let net = self.net.clone();
        self.later(self.world.micros(300_000, 6_000_000), move || net.mend());
    }

    fn partition(&self) {
        let ids = self.cluster.ids();
        let one = self.cluster.id(self.any());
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
        self.mend_later();
    }

    fn one_way(&self) {
        let one = self.cluster.id(self.any());
        let is_deaf = self.world.chance(50);
        for other in self.cluster.ids().into_iter().filter(|other| *other != one) {
            if self.world.chance(80) {
                let (from, to) = if is_deaf { (other, one) } else { (one, other) };
                self.net.cut(from, to);
                self.world.fault(Fault::OneWayPartition);
            }
        }
        self.mend_later();
    }

    fn slow_link(&self) {
        let one = self.cluster.id(self.any());
        for other in self.cluster.ids().into_iter().filter(|other| *other != one) {
            self.net.slow(one, other);
            if self.world.chance(50) {
                self.net.slow(other, one);
            }
        }
        self.mend_later();
    }

    fn kill(&self) {
        let place = self.any();
        if self.cluster.standing(place) == Standing::Up {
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
        self.cluster.power_loss(self.any(), self.crash());
    }

    fn power_loss_at_step(&self) {
        let (steps, crash) = (self.world.draw(|rng| rng.u64(0..60)), self.crash());
        self.cluster.ail(self.any(), |ills| ills.die_after = Some((steps, crash)));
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
            if self.cluster.standing(place) == Standing::Down {
                self.cluster.start(place);
            }
        }
    }

    fn pause(&self) {
        let Some((process, _)) = self.cluster.replica(self.any()) else { return };
        self.world.fault(Fault::ProcessPaused);
        process.pause(true);
        self.later(self.world.micros(100_000, 5_000_000), move || process.pause(false));
    }

    fn full_disk(&self) {
        let place = self.any();
        let ((machine, _), stores) = (self.cluster.disks(place), self.cluster.stores(place));
        machine.files.limit_room(Some(self.world.draw(|rng| rng.usize(0..20_000))));
        for store in &stores {
            let room = self.world.draw(|rng| rng.usize(0..10_000));
            store.ail(|ills| ills.room = Some(room));
        }
        self.later(self.world.micros(500_000, 6_000_000), move || {
            machine.files.limit_room(None);
            for store in &stores {
                store.ail(|ills| ills.room = None);
            }
        });
    }

    /// The ledger or the archive of a machine.
    fn any_store(&self, place: usize) -> BlockDisk {
        let [ledger, archive] = self.cluster.stores(place);
        if self.world.chance(50) { ledger } else { archive }
    }

    fn errors(&self) {
        let place = self.any();
        if self.world.chance(40) {
            let writes = self.world.draw(|rng| rng.u64(0..10));
            return self.any_store(place).ail(|ills| ills.fail_write_after = Some(writes));
        }
        let accesses = self.world.draw(|rng| rng.u64(0..80));
        self.cluster.ail(place, |ills| ills.fail_after = Some(accesses));
    }

    fn failed_sync(&self) {
        let place = self.any();
        let (machine, _) = self.cluster.disks(place);
        if self.world.chance(50) {
            let flushes = self.world.draw(|rng| rng.u64(0..3));
            return self.any_store(place).ail(|ills| ills.fail_flush_after = Some(flushes));
        }
        machine.files.fail_sync_after(self.world.draw(|rng| rng.u64(0..10)));
    }

    fn stalled_sync(&self) {
        let place = self.any();
        self.cluster.ail(place, |ills| ills.is_stalled = true);
        let cluster = self.cluster.clone();
        let after = self.world.micros(300_000, 5_000_000);
        self.later(after, move || cluster.ail(place, |ills| ills.is_stalled = false));
    }

    fn clocks(&self) {
        let some = self.world.draw(|rng| rng.i64(-HOUR_MS..=HOUR_MS));
        let jump = self.world.pick(&[HOUR_MS, -HOUR_MS, some]).unwrap_or(some);
        let place = self.any();
        self.cluster.move_wall_clock(place, jump);
        self.world.trace(&[jump.cast_unsigned()], || {
            format!("the wall clock of machine {place} jumps by {jump} ms")
        });
        self.drift(self.any());
    }

    fn drift(&self, place: usize) {
        self.cluster.set_drift(place, self.world.draw(|rng| rng.i64(-MAX_DRIFT_PPM..=MAX_DRIFT_PPM)));
    }

    fn transfer(&self) {
        let Some(leader) = self.cluster.leader() else { return };
        let me = self.cluster.id(leader);
        let others: Vec<NodeId> = self.cluster.ids().into_iter().filter(|id| *id != me).collect();
        let (to, cluster, world) = (self.world.pick(&others), self.cluster.clone(), self.world.clone());
        drop(SimRuntime::spawn(async move {
            let transfer =
                move |replica: Replica<SimHost>| async move { replica.transfer_leadership(to, CHANGE).await };
            if let Some(Ok(())) = cluster.with(leader, CHANGE, transfer).await {
                world.fault(Fault::LeadershipTransferred);
            }
        }));
    }

    /// Makes a member fall behind, so that it gets a snapshot, which is cut off half-way.
    async fn lag(&self) {
        let place = self.any();
        self.cluster.kill(place);
        World::sleep(self.world.micros(2_000_000, 8_000_000)).await;
        self.net.cut_snapshots(true);
        self.cluster.start(place);
        let net = self.net.clone();
        self.later(self.world.micros(500_000, 4_000_000), move || net.cut_snapshots(false));
    }

    /// A member is lost with its machine; another takes its place under a new number, in a first attempt under the old one
    /// when `is_old_tried`.
    async fn replace(&mut self, is_old_tried: bool) {
        let place = self.lost.first().copied().unwrap_or_else(|| self.any());
        if !self.may_hurt(place) {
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
        self.take_in(place).await;
        if self.world.chance(50) {
            self.cut_one_link(place);
        }
    }

    /// Cuts a member off from one other, without which it can get into the cluster all the same.
    fn cut_one_link(&self, place: usize) {
        let one = self.cluster.id(place);
        let others: Vec<NodeId> = self.cluster.ids().into_iter().filter(|id| *id != one).collect();
        if let Some(other) = self.world.pick(&others) {
            self.net.cut(one, other);
            self.net.cut(other, one);
            self.mend_later();
        }
    }

    /// Puts another member on a machine, and takes the one before it out of the cluster.
    pub async fn take_in(&mut self, place: usize) {
        self.world.fault(Fault::MemberReplaced);
        let old = self.cluster.id(place);
        let new = self.cluster.wipe(place, true);
        self.lost.remove(&place);
        self.must_start.remove(&place);
        self.begins_after.remove(&place);
        self.hurt(place, false);
        self.world.trace(&[old, new], || format!("member {new} takes the place of {old}"));
        self.cluster.start(place);
    }

    /// Ends all trouble: everything works from now on, and whoever cannot come back is replaced.
    pub async fn heal(&mut self) {
        self.net.mend();
        self.net.set_weather(Weather::CALM);
        for place in 0..self.cluster.len() {
            let (machine, _) = self.cluster.disks(place);
            machine.files.revive();
            for store in self.cluster.stores(place) {
                store.ail(|ills| *ills = StoreIlls::default());
            }
            self.cluster.archive(place).1.set_unwritable(false);
            *machine.ills.lock() = Ills::default();
            self.cluster.set_drift(place, 0);
            if let Some((process, _)) = self.cluster.replica(place) {
                process.pause(false);
            }
        }
    }

    /// Starts whoever is down after everything was healed, and replaces whoever said that it cannot come back.
    pub async fn raise(&mut self) {
        for place in 0..self.cluster.len() {
            self.cluster.reap(place);
            self.restart_if_told(place);
            self.cluster.archive(place).0.scrub();
            match self.cluster.standing(place) {
                Standing::Up => {}
                Standing::Stopped(said) if is_final(&said) => {
                    self.check_may_stop(place, &said);
                    self.oracle.must_not_vote(self.cluster.id(place));
                    self.take_in(place).await;
                }
                Standing::Down | Standing::Stopped(_) => self.cluster.start(place),
            }
        }
    }
}

/// Whether what a member said means that it never comes back under its number.
fn is_final(said: &str) -> bool {
    said.contains("new id") || said.contains("another release") || said.contains("format")
}

/// Whether a machine's member has made good what it lost.
fn is_whole(cluster: &Cluster, place: usize, floor: u64) -> bool {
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

/// Takes members out of the cluster whose machines are others' now, once those are in.
pub async fn operate(cluster: Cluster) {
    loop {
        World::sleep(Duration::from_millis(300)).await;
        let Some(leader) = cluster.leader() else { continue };
        let Some((_, replica)) = cluster.replica(leader) else { continue };
        let (ids, members) = (cluster.ids(), replica.status().members);
        let are_in = ids.iter().all(|id| members.iter().any(|it| it.member.id == *id && it.voter));
        let gone = members.iter().map(|it| it.member.id).find(|id| !ids.contains(id));
        if let Some(gone) = gone.filter(|_| are_in) {
            let remove =
                move |replica: Replica<SimHost>| async move { replica.remove_member(gone, CHANGE).await };
            // What did not come about is tried again.
            drop(cluster.with(leader, CHANGE, remove).await);
        }
    }
}
