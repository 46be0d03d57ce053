//! The openraft type configuration, and the plain records that represent openraft's types on disk and on the wire. The records
//! keep both formats stable when openraft's own types change between releases.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::io;
use std::marker::PhantomData;
use std::sync::Arc;

use bytes::Bytes;
use holdfast_model::{Applied, Entry, codec};
use openraft::alias::{LogIdOf, StoredMembershipOf, VoteOf};
use openraft::errors::ErrorSource;
use openraft::impls::leader_id_std;
use openraft::vote::RaftLeaderId;
use openraft::{EntryPayload, RaftTypeConfig};
use parking_lot::Mutex;
use serde::{Deserialize, Deserializer, Serialize};

use crate::host::Host;
use crate::types::{Member, NodeId};

/// The openraft type configuration for host `H`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Types<H>(PhantomData<H>);

impl<H: Host> RaftTypeConfig for Types<H> {
    type D = Proposal;
    type R = Option<Box<Applied>>;
    type NodeId = NodeId;
    type Node = Peer;
    type Term = u64;
    type LeaderId = leader_id_std::LeaderId<u64, NodeId>;
    type Vote = openraft::impls::Vote<Self::LeaderId>;
    type Membership = openraft::Membership<NodeId, Peer>;
    type MembershipEdit = openraft::ChangeMembers<NodeId, Peer>;
    type Payload = EntryPayload<Proposal, Self::Membership>;
    type Entry = openraft::Entry<<Self::LeaderId as RaftLeaderId>::Committed, Self::Payload>;
    type AsyncRuntime = H::Runtime;
    type Responder<T>
        = openraft::impls::OneshotResponder<Self, T>
    where
        T: openraft::OptionalSend + 'static;
    type Batch<T>
        = openraft::impls::InlineBatch<T>
    where
        T: openraft::OptionalSend + 'static;
    type ErrorSource = Cause;
}

/// The source of an openraft error, kept as its message.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Cause(Box<str>);

impl ErrorSource for Cause {
    fn from_error<E: std::error::Error + 'static>(error: &E) -> Self {
        Self::from_string(error)
    }

    fn from_string(text: impl ToString) -> Self {
        Self(text.to_string().into())
    }
}

/// The decoding limit on the number of members in one record. Real clusters are far smaller.
pub const MAX_MEMBERS: usize = 256;

/// A cluster's id, chosen at random during bootstrap. The feed's epoch is derived from it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct ClusterId(pub u128);

impl ClusterId {
    /// Returns the feed's epoch: the first 8 hex digits of the ID, which precede the sequence number in a feed cursor.
    pub fn epoch(self) -> String {
        self.to_string()[..8].to_owned()
    }
}

impl fmt::Display for ClusterId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&uuid::Uuid::from_u128(self.0), f)
    }
}

/// A member as recorded in the cluster's membership.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Peer {
    /// The member's id and addresses.
    pub member: Member,
    /// A random id of the member's data directory. It changes when the directory is wiped.
    pub incarnation: u128,
}

/// The payload of a normal log entry. It is encoded once, and decoded at most once on each member.
#[derive(Clone)]
pub struct Proposal {
    /// The encoded batch of commands (the model's `Entry`), starting with the codec's format byte.
    pub bytes: Bytes,
    /// The unencoded batch of commands, present if this member proposed it, so that it need not decode `bytes`.
    pub entry: Option<CachedEntry>,
}

/// The entry size, in bytes, from which applying the entry costs more than sending a message to a peer. It corresponds to a hundred
/// commands or more.
const HEAVY_BYTES: usize = 4 << 10;

/// Whether an entry is large enough to be slow to apply.
pub fn is_heavy(payload: &EntryPayload<Proposal, openraft::Membership<NodeId, Peer>>) -> bool {
    matches!(payload, EntryPayload::Normal(proposal) if proposal.bytes.len() >= HEAVY_BYTES)
}

/// A shared slot for the unencoded form of a locally proposed entry. Applying the entry empties the slot to free memory, because
/// the Raft log keeps the proposal for longer and needs only its encoded bytes.
pub type CachedEntry = Arc<Mutex<Option<Entry>>>;

impl fmt::Debug for Proposal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} bytes", self.bytes.len())
    }
}

impl fmt::Display for Proposal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self, f)
    }
}

impl PartialEq for Proposal {
    fn eq(&self, other: &Self) -> bool {
        self.bytes == other.bytes
    }
}

/// The serialized form of a log id.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct LogIdRecord {
    /// The Raft term of the leader that proposed the entry.
    pub term: u64,
    /// The entry's position in the Raft log.
    pub index: u64,
}

impl LogIdRecord {
    /// Converts from openraft's log id.
    pub fn of<H: Host>(id: &LogIdOf<Types<H>>) -> Self {
        Self { term: **id.committed_leader_id(), index: id.index() }
    }

    /// Converts to openraft's log id.
    pub fn log_id<H: Host>(self) -> LogIdOf<Types<H>> {
        LogIdOf::<Types<H>>::new_term_index(self.term, self.index)
    }
}

/// The serialized form of a vote.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct VoteRecord {
    /// The Raft term in which the vote was cast.
    pub term: u64,
    /// The candidate that was voted for.
    pub node: NodeId,
    /// Whether a quorum granted the vote, which makes `node` the leader of that term.
    pub committed: bool,
}

impl VoteRecord {
    /// Converts from openraft's vote.
    pub fn of<H: Host>(vote: &VoteOf<Types<H>>) -> Self {
        Self { term: vote.leader_id.term(), node: *vote.leader_id.node_id(), committed: vote.committed }
    }

    /// Converts to openraft's vote.
    pub fn vote<H: Host>(self) -> VoteOf<Types<H>> {
        let mut vote = VoteOf::<Types<H>>::new(self.term, self.node);
        vote.committed = self.committed;
        vote
    }
}

/// The serialized form of the cluster's membership.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MembershipRecord {
    /// The ID of the log entry that set this membership, or `None` if no membership has been set yet.
    pub log_id: Option<LogIdRecord>,
    /// The voter sets. There are two during a joint-consensus change, and one otherwise.
    #[serde(deserialize_with = "codec::at_most::<MAX_MEMBERS, _, _>")]
    pub voters: Vec<BTreeSet<NodeId>>,
    /// All members of the cluster, both voters and learners, by ID.
    #[serde(deserialize_with = "bounded_peers")]
    pub peers: BTreeMap<NodeId, Peer>,
}

/// Decodes the peer map with a length limit. A map has the same encoding as a list of its pairs.
fn bounded_peers<'de, D: Deserializer<'de>>(deserializer: D) -> Result<BTreeMap<NodeId, Peer>, D::Error> {
    codec::at_most::<MAX_MEMBERS, (NodeId, Peer), D>(deserializer).map(|pairs| pairs.into_iter().collect())
}

impl MembershipRecord {
    /// Converts from openraft's stored membership.
    pub fn of<H: Host>(stored: &StoredMembershipOf<Types<H>>) -> Self {
        let log_id = stored.log_id().as_ref().map(LogIdRecord::of::<H>);
        Self { log_id, ..Self::of_plain(stored.membership()) }
    }

    /// Converts from a membership whose log id is stored elsewhere.
    pub fn of_plain(membership: &openraft::Membership<NodeId, Peer>) -> Self {
        Self {
            log_id: None,
            voters: membership.get_joint_config().clone(),
            peers: membership.nodes().map(|(&id, peer)| (id, peer.clone())).collect(),
        }
    }

    /// Converts to openraft's membership, without the log id.
    ///
    /// # Errors
    /// Fails if a voter is not among the peers, which cannot happen for a record made by [`Self::of`].
    pub fn membership(self) -> io::Result<openraft::Membership<NodeId, Peer>> {
        openraft::Membership::new(self.voters, self.peers)
            .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error.to_string()))
    }

    /// Converts to openraft's stored membership.
    ///
    /// # Errors
    /// See [`Self::membership`].
    pub fn stored<H: Host>(self) -> io::Result<StoredMembershipOf<Types<H>>> {
        let log_id = self.log_id.map(LogIdRecord::log_id::<H>);
        Ok(StoredMembershipOf::<Types<H>>::new(log_id, self.membership()?))
    }
}

/// The serialized form of an entry's payload. A proposal's bytes are stored separately, because they are already encoded and are
/// copied verbatim.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum PayloadRecord {
    /// The no-op entry that a new leader appends.
    Blank,
    /// An entry with client commands. Their encoded bytes follow this record.
    Normal,
    /// A membership change.
    Membership(MembershipRecord),
}
