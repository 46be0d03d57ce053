//! Fuzz tests for peer messages, identity files and snapshots: corrupt or arbitrary input must not cause a panic or unbounded
//! memory use.

use std::time::Duration;

use bytes::Bytes;
use holdfast_fuzz::{anything, cases, damaged, edits, peak_bytes, within};
use holdfast_model::{Seq, codec};
use proptest::prelude::*;
use proptest::sample::{Index, select};
use serde::Serialize;
use tempfile::TempDir;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

use super::inventory;
use crate::host::file_disk::FileDisk;
use crate::host::network::{Channel, Network};
use crate::host::tcp::{self, AddressOverrides, TcpNetwork};
use crate::storage::identity::Identity;
use crate::storage::snapshot::{SnapshotHead, Snapshots};
use crate::transport::message::{
    Append, AppendResponse, EntryRecord, Envelope, PeerRequest, PeerResponse, ProbeResponse, Refused,
    VoteRequestRecord,
};
use crate::types::{Blob, ClusterId, LogIdRecord, Member, MembershipRecord, PayloadRecord, Peer, VoteRecord};

/// The bytes of memory that decoding may allocate per byte of a message.
const FACTOR: u64 = 32;

/// The memory limit for loading a snapshot, in bytes. Loading needs a read buffer and a small inventory.
const SNAPSHOT_BYTES: u64 = 8 << 20;

const ID: Option<LogIdRecord> = Some(LogIdRecord { term: 7, index: 300 });

const VOTE: VoteRecord = VoteRecord { term: 7, node: 2, committed: true };

fn peer() -> Peer {
    let address = |port: u16| format!("127.0.0.1:{port}");
    Peer { member: Member { id: 2, peer: address(8187), http: address(8182) }, incarnation: 77 }
}

fn membership() -> MembershipRecord {
    let peers = (1..=3).map(|id| (id, peer())).collect();
    MembershipRecord { log_id: ID, voters: vec![[1, 2, 3].into(), [1, 2].into()], peers }
}

fn requests() -> Vec<Vec<u8>> {
    let blob = || Blob(Bytes::from_static(b"some bytes"));
    let entry = |payload| EntryRecord { log_id: ID.unwrap(), payload, bytes: blob() };
    let entries = vec![
        entry(PayloadRecord::Blank),
        entry(PayloadRecord::Normal),
        entry(PayloadRecord::Membership(membership())),
    ];
    let vote = || VoteRequestRecord { vote: VOTE, last: ID, leadership_transfer: true };
    let requests = [
        PeerRequest::Probe { founders: vec![peer().member; 3] },
        PeerRequest::Join,
        PeerRequest::Append(Append { vote: VOTE, prev: ID, entries, commit: ID }),
        PeerRequest::PreVote(vote()),
        PeerRequest::Vote(vote()),
        PeerRequest::TransferLeader { from_leader: VOTE, last: ID },
        PeerRequest::ReadIndex,
        PeerRequest::SnapshotPart {
            name: "snapshot-1-1".to_owned(),
            offset: 7,
            bytes: blob(),
            install: Some(VOTE),
        },
        PeerRequest::LedgerBlocks { after: Seq(1), upto: Seq(9) },
        PeerRequest::Digest { index: 9 },
        PeerRequest::ModelVersion,
        PeerRequest::LedgerGap,
        PeerRequest::ClusterTime,
        PeerRequest::Impediment,
        PeerRequest::Fence(ClusterId(5)),
    ];
    let envelope =
        |ask| Envelope { cluster: Some(ClusterId(5)), from: peer(), to: 1, to_incarnation: 9, ask };
    requests.into_iter().map(|ask| codec::encode(&envelope(ask))).collect()
}

fn responses() -> Vec<Vec<u8>> {
    let probe = ProbeResponse {
        me: peer(),
        cluster: Some(ClusterId(5)),
        membership: Some(membership()),
        founders: vec![peer().member],
    };
    let responses = [
        PeerResponse::Probe(probe),
        PeerResponse::NotLeader(Some(peer().member)),
        PeerResponse::Append(AppendResponse::Partial(ID)),
        PeerResponse::Append(AppendResponse::HigherVote(VOTE)),
        PeerResponse::Vote { vote: VOTE, granted: true, last: ID },
        PeerResponse::TransferRefused("no".to_owned()),
        PeerResponse::ReadIndex(9),
        PeerResponse::LedgerBlocks(vec![(Seq(1), Blob(Bytes::from_static(b"block"))); 3]),
        PeerResponse::Refused(Refused::Invalid("no".to_owned())),
        PeerResponse::Digest(Some(u128::MAX)),
        PeerResponse::ModelVersion(9),
        PeerResponse::LedgerGap(Some((Seq(1), Seq(9)))),
    ];
    responses.iter().map(codec::encode).collect()
}

fn decode_message(bytes: &[u8]) {
    drop(within(FACTOR, bytes, codec::decode::<Envelope>));
    drop(within(FACTOR, bytes, codec::decode::<PeerResponse>));
}

proptest! {
    #![proptest_config(cases(1))]

    #[test]
    fn decoding_a_corrupt_message_uses_bounded_memory(intact in select([requests(), responses()].concat()), edits in edits()) {
        decode_message(&damaged(&intact, &edits));
    }

    #[test]
    fn decoding_arbitrary_bytes_uses_bounded_memory(bytes in anything()) {
        decode_message(&bytes);
        decode_message(&[&[codec::FORMAT], &bytes[..]].concat());
    }
}

/// Encodes `message` with one of its empty lists replaced by `count` copies of `element`. The list's length prefix is
/// `length_at_end` bytes from the end of the encoding, and any fields after it are dropped.
fn long_list(message: &impl Serialize, length_at_end: usize, element: &[u8], count: u32) -> Vec<u8> {
    let mut bytes = codec::encode(message);
    bytes.truncate(bytes.len() - length_at_end);
    bytes.push(252);
    bytes.extend_from_slice(&count.to_le_bytes());
    (0..count).for_each(|_| bytes.extend_from_slice(element));
    bytes
}

/// A few encoded bytes can decode to a large element, so the decoder must reject a list that exceeds the limit for its type.
#[test]
fn oversized_lists_are_rejected_before_they_are_fully_decoded() {
    let envelope = |ask| Envelope { cluster: None, from: peer(), to: 0, to_incarnation: 0, ask };
    let probe = envelope(PeerRequest::Probe { founders: Vec::new() });
    let append =
        envelope(PeerRequest::Append(Append { vote: VOTE, prev: None, entries: Vec::new(), commit: None }));
    let count = 1 << 20;
    for bytes in [
        long_list(&probe, 1, &[0, 0, 0], count),
        // The entry list is the second-to-last field: the commit index follows it.
        long_list(&append, 2, &[0, 0, 0, 0], count),
        long_list(&PeerResponse::LedgerBlocks(Vec::new()), 1, &[0, 0], count),
    ] {
        let error = within(2, &bytes, |bytes| {
            let envelope = codec::decode::<Envelope>(bytes).map(drop);
            envelope.and(codec::decode::<PeerResponse>(bytes).map(drop))
        });
        assert!(error.is_err());
        let is_too_long = |error: codec::CodecError| error.to_string().contains(codec::TOO_MANY);
        let errors = [codec::decode::<Envelope>(&bytes).err(), codec::decode::<PeerResponse>(&bytes).err()];
        assert!(errors.into_iter().flatten().any(is_too_long));
    }
    let record = MembershipRecord::default();
    for bytes in [long_list(&record, 1, &[0, 0, 0, 0, 0], count), long_list(&record, 2, &[0], count)] {
        let error = within(2, &bytes, codec::decode::<MembershipRecord>).unwrap_err().to_string();
        assert!(error.contains(codec::TOO_MANY), "{error}");
    }
}

proptest! {
    #![proptest_config(cases(4))]

    #[test]
    fn a_corrupt_identity_is_rejected(edits in edits(), bytes in anything()) {
        let dir = TempDir::new().unwrap();
        let disk = FileDisk::open(dir.path()).unwrap();
        Identity::open_or_create(disk.clone(), 1, 77).unwrap().found(ClusterId(5)).unwrap();
        let file = dir.path().join("identity");
        let intact = std::fs::read(&file).unwrap();
        for bytes in [damaged(&intact, &edits), bytes] {
            std::fs::write(&file, &bytes).unwrap();
            let opened = Identity::open(disk.clone(), 1);
            prop_assert!(opened.is_err() || bytes == intact);
        }
    }

    #[test]
    fn a_corrupt_snapshot_is_rejected(edits in edits()) {
        let (dir, name, intact) = snapshot();
        let bytes = damaged(&intact, &edits);
        std::fs::write(dir.path().join(&name), &bytes).unwrap();
        prop_assert!(load(&dir, &name).is_none() || bytes == intact);
    }

    /// A faulty peer can send a snapshot whose contents are wrong but whose checksums are valid.
    #[test]
    fn an_altered_snapshot_record_with_a_valid_checksum_is_rejected_or_harmless(edits in edits(), record in any::<Index>()) {
        let (dir, name, intact) = snapshot();
        let mut records = split(&intact);
        let at = record.index(records.len());
        records[at] = damaged(&records[at], &edits);
        std::fs::write(dir.path().join(&name), join(&records)).unwrap();
        let digest = inventory(40).0.digest();
        prop_assert!(load(&dir, &name).is_none_or(|found| found == digest));
    }
}

/// Writes a snapshot of 40 rows, and returns its directory, file name and contents.
fn snapshot() -> (TempDir, String, Vec<u8>) {
    let dir = TempDir::new().unwrap();
    let frozen = inventory(40).0.freeze();
    let head =
        SnapshotHead { last: ID, membership: membership(), seq: frozen.last_seq(), digest: frozen.digest() };
    let name =
        Snapshots::open(FileDisk::open(dir.path()).unwrap()).unwrap().write(head, frozen).unwrap().name;
    let bytes = std::fs::read(dir.path().join(&name)).unwrap();
    (dir, name, bytes)
}

/// Returns the digest of the state loaded from a snapshot, or `None` if the snapshot is rejected.
fn load(dir: &TempDir, name: &str) -> Option<holdfast_model::Digest> {
    let snapshots = Snapshots::open(FileDisk::open(dir.path()).unwrap()).unwrap();
    let (loaded, peak) = peak_bytes(|| snapshots.load(name));
    assert!(peak < SNAPSHOT_BYTES, "{peak} bytes of memory");
    loaded.ok().map(|(_, inventory)| inventory.digest())
}

/// Splits a file into its records, dropping the length and checksum that precede each one.
pub(crate) fn split(mut bytes: &[u8]) -> Vec<Vec<u8>> {
    let mut records = Vec::new();
    while let Some((length, rest)) = bytes.split_first_chunk() {
        let length = u32::from_le_bytes(*length) as usize;
        let (record, rest) = rest[4..].split_at(length);
        records.push(record.to_vec());
        bytes = rest;
    }
    records
}

/// The inverse of [`split`]: prefixes each record with its length and a valid checksum.
pub(crate) fn join(records: &[Vec<u8>]) -> Vec<u8> {
    let mut bytes = Vec::new();
    for record in records {
        bytes.extend_from_slice(&u32::try_from(record.len()).unwrap().to_le_bytes());
        bytes.extend_from_slice(&crc32fast::hash(record).to_le_bytes());
        bytes.extend_from_slice(record);
    }
    bytes
}

/// Sends `bytes` to a peer listener, then asserts that the listener still serves a well-formed request.
async fn send_to_peer_port(bytes: &[u8]) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let echo = |message: Bytes| async move { message };
    let serving = tokio::spawn(tcp::serve(listener, None, echo, std::future::pending()));
    let mut stream = TcpStream::connect(&address).await.unwrap();
    // The server may close the connection before it has read all the bytes.
    let _ = stream.write_all(bytes).await;
    let _ = stream.shutdown().await;
    let mut response = Vec::new();
    let _ = stream.read_to_end(&mut response).await;
    assert!(response.len() <= bytes.len(), "the response must not be longer than the request");
    let request = Bytes::from_static(b"a message");
    let timeout = Duration::from_secs(60);
    let network = TcpNetwork::new(AddressOverrides::new(), None);
    let result = network.call(&address, Channel::Control, request.clone(), timeout).await;
    assert_eq!(result.unwrap(), request);
    assert!(!serving.is_finished());
    serving.abort();
}

proptest! {
    #![proptest_config(cases(4))]

    #[test]
    fn the_peer_listener_survives_arbitrary_input(edits in edits(), bytes in anything(), is_damaged in any::<bool>()) {
        let frame = [b"HOLDFAST\x01\x02".as_slice(), &9_u32.to_le_bytes(), b"a message", &2_u32.to_le_bytes(), b"ab"];
        let bytes = if is_damaged { damaged(&frame.concat(), &edits) } else { bytes };
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        runtime.block_on(send_to_peer_port(&bytes));
    }
}
