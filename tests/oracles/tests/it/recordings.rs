//! Replays the histories in `tests/fixtures/histories`, of which there is a file for each released model version.

use holdfast_model::{MODEL_VERSION, VERSION_10};
use holdfast_oracles::commands::Recording;

/// The model version of the latest release. Only the one after it may still change, and so lack a file.
const RELEASED_VERSION: u32 = VERSION_10;
const _: () = assert!(MODEL_VERSION <= RELEASED_VERSION + 1);

#[test]
fn recorded_histories_give_the_same_replies_ledger_and_digests() {
    for version in 1..=RELEASED_VERSION {
        let path = format!("{}/../fixtures/histories/version-{version}.lz4", env!("CARGO_MANIFEST_DIR"));
        let recordings = Recording::decode_all(&std::fs::read(path).unwrap()).unwrap();
        assert!(!recordings.is_empty() && recordings.iter().all(|it| it.version == version));
        let changed = Vec::from_iter(recordings.iter().filter(|it| !it.replays_alike()).map(|it| it.seed));
        assert!(changed.is_empty(), "model version {version} has changed for the seeds {changed:?}");
    }
}
