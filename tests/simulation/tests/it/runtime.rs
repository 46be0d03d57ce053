//! Checks the simulated runtime's tasks, timers and channels against what openraft expects of a runtime.

use holdfast_simulation::Simulated;
use openraft_rt::testing::Suite;

#[test]
fn the_runtime_passes_the_conformance_suite_of_openraft() {
    Suite::test_all_on(&mut Simulated);
}
