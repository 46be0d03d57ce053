//! Counts injected faults, so that the nemesis can rotate through them and the run can report one that never occurred.

use std::collections::BTreeMap;
use std::fmt;

use super::Fault;
use crate::damage::Damage;

/// The number of injections of each fault, and of each kind of corruption.
#[derive(Debug, Default, Clone, PartialEq, Eq)]
pub struct FaultCounts {
    faults: BTreeMap<Fault, u32>,
    damage: BTreeMap<Damage, u32>,
}

impl FaultCounts {
    /// How often a fault was injected.
    #[must_use]
    pub fn times(&self, fault: Fault) -> u32 {
        self.faults.get(&fault).copied().unwrap_or_default()
    }

    /// How often a kind of file was corrupted.
    #[must_use]
    pub fn times_damaged(&self, damage: Damage) -> u32 {
        self.damage.get(&damage).copied().unwrap_or_default()
    }

    /// Counts one injection of a fault.
    pub fn note(&mut self, fault: Fault) {
        *self.faults.entry(fault).or_default() += 1;
    }

    /// Counts one corruption of a kind of file.
    pub fn note_damaged(&mut self, damage: Damage) {
        *self.damage.entry(damage).or_default() += 1;
    }
}

impl fmt::Display for FaultCounts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let damage: Vec<String> =
            self.damage.iter().map(|(what, times)| format!("{what:?} {times}")).collect();
        let describe = |(fault, times): (&Fault, &u32)| match fault {
            Fault::Damage => format!("{fault} {times} ({})", damage.join(", ")),
            _ => format!("{fault} {times}"),
        };
        f.write_str(&self.faults.iter().map(describe).collect::<Vec<_>>().join(", "))
    }
}
