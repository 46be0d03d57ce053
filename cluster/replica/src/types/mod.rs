//! Value types that every layer above the host shares: options, errors, status, and the records of Raft.

mod blob;
mod error;
mod model_faults;
mod options;
mod peer_health;
mod records;
mod status;
mod stop;

pub use self::blob::Blob;
pub use self::error::{AdminError, ArchiveError, LedgerError, ReadError, StartError, SubmitError, Submitted};
pub(crate) use self::model_faults::{catch_panic, crashing_entry, stranded_units_warning};
pub use self::options::{Member, NodeId, Options, Timing};
pub use self::peer_health::{ClockVerdict, PeerHealth};
pub use self::records::{
    CachedEntry, Cause, ClusterId, LogIdRecord, MAX_MEMBERS, MembershipRecord, PayloadRecord, Peer, Proposal,
    Types, VoteRecord, is_heavy,
};
pub use self::status::{ArchiveStatus, Impediment, MemberStatus, Role, Status};
pub(crate) use self::stop::Stop;
