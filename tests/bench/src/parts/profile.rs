//! The processor time of a reservation stage by stage, on the leader and a follower, and the sum of the stages beside what the
//! kernel has accounted to each.

use super::batch::compact;
use super::peers::{ROWS, reserve};
use super::{Figures, Part};
use crate::failure::{During, Result};
use crate::holdfast::Holdfast;
use crate::profiler::{Profile, record, stages};
use crate::room::Room;
use crate::rounds::{Sample, Series, in_turn, tell};

/// How reservations come.
#[derive(Clone, Copy)]
enum Load {
    Single { connections: u64 },
    Batches,
}

const LOADS: [(&str, Load); 4] = [
    ("64", Load::Single { connections: 64 }),
    ("256", Load::Single { connections: 256 }),
    ("1,024", Load::Single { connections: 1024 }),
    ("batches", Load::Batches),
];
const ROLES: [&str; 2] = ["leader", "follower"];

/// Measures it. A sample is what the kernel has accounted; the stages are beside it.
pub async fn measure(room: &Room) -> Result<Figures> {
    let mut holdfast = Holdfast::start(room, 0, ROWS).await?;
    let mut all = ROLES.map(|role| LOADS.map(|(name, _)| Series::new(format!("{role}, {name}"), "µs")));
    for round in 0..room.rounds {
        for place in in_turn(round, LOADS.len()) {
            let samples = sampled(&mut holdfast, room, LOADS[place].1).await?;
            for (of_role, sample) in all.iter_mut().zip(samples) {
                tell(round, &of_role[place], &sample);
                of_role[place].samples.push(sample);
            }
        }
    }
    Ok(Figures::new(Part::Profile, all.concat(), vec![holdfast.check().await?]))
}

/// Microseconds for each reservation of one load, by role.
async fn sampled(holdfast: &mut Holdfast, room: &Room, load: Load) -> Result<[Sample; 2]> {
    holdfast.find_leader().await?;
    let pid = |node| holdfast.pid(node).during("a node");
    let pids = [pid(holdfast.leader)?, pid(holdfast.follower())?];
    let (file, before) = (room.dir.join("perf.data"), holdfast.acknowledged);
    let work = async {
        match load {
            Load::Single { connections } => reserve(holdfast, ROWS, connections).await,
            Load::Batches => compact(holdfast, 1000, 4).await,
        }
    };
    let seen = record(&pids, &file, work).await?;
    let (profile, commands) = (Profile::read(&file).await?, (holdfast.acknowledged - before) as f64);
    Ok(std::array::from_fn(|role| {
        let accounted = seen.beside.get(&format!("{}Micros", ROLES[role]));
        let mut sample = Sample::of(accounted.copied().unwrap_or_default());
        stages().for_each(|stage| sample.note(stage, profile.micros(pids[role], stage) / commands));
        sample
    }))
}
