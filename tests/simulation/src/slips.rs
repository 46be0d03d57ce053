//! An operator's slips: with members down or cut off, the operator removes or promotes the wrong one. Every change that would leave no
//! quorum must be refused, every other one must succeed, and writes must go on.
//!
//! It runs after the failover, whose killed leader is still down.

use std::collections::BTreeSet;
use std::time::Duration;

use holdfast_replica::{AdminError, Member, NodeId, Replica};

use crate::clients::client::{self, ClientContext};
use crate::coverage::Fault;
use crate::host::SimHost;
use crate::network::Net;
use crate::scheduler::process::sim_nanos;
use crate::world::World;

const ADMIN_TIMEOUT: Duration = Duration::from_secs(10);

/// How often the operator tries a change or a write, while the leadership moves or a ledger is fetched.
const ATTEMPTS: u32 = 100;

#[derive(Debug, Clone)]
enum Step {
    Remove(NodeId),
    AddLearner(Member),
    Promote(NodeId),
}

struct Operator<'a> {
    context: &'a ClientContext,
    voters: BTreeSet<NodeId>,
    /// The members that are down or cut off.
    silent: BTreeSet<NodeId>,
}

pub async fn check_slips(context: &ClientContext, net: &Net) {
    let ClientContext { cluster, world, .. } = context;
    let down = (0..cluster.len()).filter(|place| cluster.replica(*place).is_none());
    let silent: BTreeSet<NodeId> = down.map(|place| cluster.id(place)).collect();
    let Some(&dead) = silent.first() else { return };
    let mut operator = Operator { context, voters: cluster.ids().into_iter().collect(), silent };
    if cluster.len() == 5 && world.chance(40) {
        let Some(one) = operator.pick_live_voter() else { return };
        operator.cut_off(net, one.id);
    }
    let mut removed = None;
    while let Some(wrong) = operator.pick_live_voter() {
        if !operator.attempt(Step::Remove(wrong.id)).await {
            break;
        }
        removed = Some(wrong);
    }
    if let Some(learner) = removed {
        operator.attempt(Step::AddLearner(learner.clone())).await;
        operator.cut_off(net, learner.id);
        operator.attempt(Step::Promote(learner.id)).await;
        operator.attempt(Step::Remove(learner.id)).await;
    }
    operator.attempt(Step::Remove(dead)).await;
}

impl Operator<'_> {
    fn pick_live_voter(&self) -> Option<Member> {
        let ClientContext { cluster, world, .. } = self.context;
        let running = (0..cluster.len()).filter_map(|place| Some(cluster.replica(place)?.1.me().clone()));
        world.pick(&Vec::from_iter(running.filter(|member| self.is_live_voter(member.id))))
    }

    fn is_live_voter(&self, id: NodeId) -> bool {
        self.voters.contains(&id) && !self.silent.contains(&id)
    }

    fn cut_off(&mut self, net: &Net, one: NodeId) {
        for other in self.context.cluster.ids() {
            net.sever(one, other);
        }
        self.silent.insert(one);
    }

    /// The machine of the leader that has a quorum. A leader that is cut off may still believe that it leads.
    fn leader(&self) -> Option<usize> {
        let cluster = &self.context.cluster;
        (0..cluster.len()).find(|place| cluster.leads(*place) && self.is_live_voter(cluster.id(*place)))
    }

    /// Tries a change and checks its result. Returns whether it was made.
    async fn attempt(&mut self, step: Step) -> bool {
        let world = &self.context.world;
        if world.finding().is_some() {
            return false;
        }
        let mut resulting = self.voters.clone();
        match &step {
            Step::Remove(id) => _ = resulting.remove(id),
            Step::Promote(id) => _ = resulting.insert(*id),
            Step::AddLearner(_) => {}
        }
        let is_safe = 2 * resulting.difference(&self.silent).count() > resulting.len();
        let situation =
            format!("{step:?} with voters {:?}, of which {:?} are silent", self.voters, self.silent);
        world.trace(&[u64::from(is_safe)], || situation.clone());
        match (self.send(&step).await, is_safe) {
            (Ok(()), true) => self.voters = resulting,
            (Err(AdminError::NoMajority(_)), false) => world.fault(match step {
                Step::Promote(_) => Fault::WrongMemberPromoted,
                Step::Remove(_) | Step::AddLearner(_) => Fault::WrongMemberRemoved,
            }),
            (result, _) => world.report("membership", format!("{situation} gave {result:?}")),
        }
        if !self.accepts_writes().await {
            world.report(
                "membership",
                format!("no write succeeds on voters {:?} after {situation}", self.voters),
            );
        }
        is_safe
    }

    async fn send(&self, step: &Step) -> Result<(), AdminError> {
        let mut result = Err(AdminError::NoLeader);
        for _ in 0..ATTEMPTS {
            World::sleep(Duration::from_millis(100)).await;
            let Some(leader) = self.leader() else { continue };
            let step = step.clone();
            let change = move |replica: Replica<SimHost>| async move {
                match step {
                    Step::Remove(id) if replica.status().members.iter().all(|it| it.member.id != id) => {
                        Ok(())
                    }
                    Step::Remove(id) => replica.remove_member(id, ADMIN_TIMEOUT).await,
                    Step::AddLearner(member) => replica.add_member(member, false, ADMIN_TIMEOUT).await,
                    Step::Promote(id) => replica.promote(id, ADMIN_TIMEOUT).await,
                }
            };
            let response = self.context.cluster.with(leader, ADMIN_TIMEOUT, change).await;
            result = response.unwrap_or(Err(AdminError::OutcomeUnknown));
            if matches!(result, Ok(()) | Err(AdminError::NoMajority(_))) {
                break;
            }
        }
        result
    }

    /// Whether a write succeeds on a leader that has the expected voters.
    async fn accepts_writes(&self) -> bool {
        let ClientContext { cluster, oracle, .. } = self.context;
        for _ in 0..ATTEMPTS {
            if let Some(leader) = self.leader()
                && client::tick(cluster, oracle, leader, &format!("slip-{}", sim_nanos())).await
                && let Some((_, replica)) = cluster.replica(leader)
            {
                let voters = replica.status().members.into_iter().filter(|it| it.voter);
                return voters.map(|it| it.member.id).eq(self.voters.iter().copied());
            }
            World::sleep(Duration::from_millis(100)).await;
        }
        false
    }
}
