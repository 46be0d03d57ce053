//! Calls that follow each other on one connection.

use std::future::{Future, pending};
use std::time::Duration;

use bytes::Bytes;
use tokio::io::AsyncReadExt;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Barrier;
use tokio::time::timeout;

use crate::host::network::{Channel, Network};
use crate::host::tcp::{self, AddressOverrides, TcpNetwork};

const PATIENCE: Duration = Duration::from_secs(60);

/// Where a member answers as it is said.
async fn member<PeerResponse>(answer: impl Fn(Bytes) -> PeerResponse + Clone + Send + 'static) -> String
where
    PeerResponse: Future<Output = Bytes> + Send + 'static,
{
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    tokio::spawn(tcp::serve(listener, None, answer, pending()));
    address
}

#[tokio::test]
async fn entries_do_not_wait_until_others_are_answered() {
    let all_are_there = std::sync::Arc::new(Barrier::new(3));
    let address = member(move |message| {
        let all_are_there = all_are_there.clone();
        async move {
            all_are_there.wait().await;
            message
        }
    })
    .await;
    let network = TcpNetwork::new(AddressOverrides::new(), None);
    let call = async |message| {
        network.call(&address, Channel::Entries, Bytes::from_static(message), PATIENCE).await.unwrap()
    };
    let answers = tokio::join!(call(b"one"), call(b"two"), call(b"three"));
    assert_eq!(answers, ("one".into(), "two".into(), "three".into()));
}

#[tokio::test]
async fn after_a_call_that_was_given_up_nobody_gets_the_answer_of_another() {
    let address =
        member(async |message: Bytes| if message == "never" { pending().await } else { message }).await;
    let network = TcpNetwork::new(AddressOverrides::new(), None);
    for channel in [Channel::Entries, Channel::Control] {
        let call = async |message, patience| {
            network.call(&address, channel, Bytes::from_static(message), patience).await
        };
        let (given_up, behind) =
            tokio::join!(call(b"never", Duration::from_millis(50)), call(b"behind", PATIENCE));
        assert_eq!(given_up.unwrap_err().kind(), std::io::ErrorKind::TimedOut);
        match channel {
            Channel::Entries => assert!(behind.is_err(), "it was on the same connection"),
            _ => assert_eq!(behind.unwrap(), "behind"),
        }
        assert_eq!(call(b"later", PATIENCE).await.unwrap(), "later");
    }
}

#[tokio::test]
async fn connections_that_were_given_up_while_a_member_started_leave_room_for_the_next() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    for _ in 0..tcp::MAX_CONNECTIONS {
        drop(TcpStream::connect(address).await.unwrap());
    }
    let network = TcpNetwork::new(AddressOverrides::new(), None);
    let (address, message) = (address.to_string(), Bytes::from_static(b"first"));
    let call = network.call(&address, Channel::Entries, message, PATIENCE);
    tokio::select! {
        answer = call => assert_eq!(answer.unwrap(), "first"),
        () = tcp::serve(listener, None, async |message| message, pending()) => {}
    }
}

/// A peer that sends a long answer would hang in it, and keep it in memory.
#[tokio::test]
async fn the_connection_of_a_call_that_was_given_up_is_closed() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let network = TcpNetwork::new(AddressOverrides::new(), None);
    let call = network.call(&address, Channel::Bulk, Bytes::from_static(b"never"), Duration::from_millis(50));
    let (answer, accepted) = tokio::join!(call, listener.accept());
    assert!(answer.is_err());
    let (mut stream, _) = accepted.unwrap();
    let closed = timeout(PATIENCE / 6, stream.read_to_end(&mut Vec::new())).await;
    assert!(closed.is_ok(), "nobody will call again");
    drop(network);
}
