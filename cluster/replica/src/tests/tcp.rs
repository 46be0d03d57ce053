//! Tests request pipelining and timeouts on TCP connections between peers.

use std::future::{Future, pending};
use std::time::Duration;

use bytes::Bytes;
use tokio::io::AsyncReadExt;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Barrier;
use tokio::time::timeout;

use crate::host::network::{Channel, Network};
use crate::host::tcp::{self, AddressOverrides, TcpNetwork};

const TIMEOUT: Duration = Duration::from_secs(60);

/// Starts a server for peer requests that responds with `handler`, and returns its address.
async fn start_peer<ResponseFuture>(
    handler: impl Fn(Bytes) -> ResponseFuture + Clone + Send + 'static,
) -> String
where
    ResponseFuture: Future<Output = Bytes> + Send + 'static,
{
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    tokio::spawn(tcp::serve(listener, None, handler, pending()));
    address
}

#[tokio::test]
async fn requests_on_the_entries_channel_are_pipelined() {
    let barrier = std::sync::Arc::new(Barrier::new(3));
    let address = start_peer(move |message| {
        let barrier = barrier.clone();
        async move {
            barrier.wait().await;
            message
        }
    })
    .await;
    let network = TcpNetwork::new(AddressOverrides::new(), None);
    let call = async |message| {
        network.call(&address, Channel::Entries, Bytes::from_static(message), TIMEOUT).await.unwrap()
    };
    let responses = tokio::join!(call(b"one"), call(b"two"), call(b"three"));
    assert_eq!(responses, ("one".into(), "two".into(), "three".into()));
}

#[tokio::test]
async fn responses_are_not_mismatched_after_a_call_times_out() {
    let address =
        start_peer(async |message: Bytes| if message == "never" { pending().await } else { message }).await;
    let network = TcpNetwork::new(AddressOverrides::new(), None);
    for channel in [Channel::Entries, Channel::Control] {
        let call = async |message, call_timeout| {
            network.call(&address, channel, Bytes::from_static(message), call_timeout).await
        };
        let (timed_out, behind) =
            tokio::join!(call(b"never", Duration::from_millis(50)), call(b"behind", TIMEOUT));
        assert_eq!(timed_out.unwrap_err().kind(), std::io::ErrorKind::TimedOut);
        match channel {
            Channel::Entries => {
                assert!(behind.is_err(), "a request pipelined behind the timed-out one fails too");
            }
            _ => assert_eq!(behind.unwrap(), "behind"),
        }
        assert_eq!(call(b"later", TIMEOUT).await.unwrap(), "later");
    }
}

#[tokio::test]
async fn connections_abandoned_during_startup_do_not_exhaust_the_connection_limit() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    for _ in 0..tcp::MAX_CONNECTIONS {
        drop(TcpStream::connect(address).await.unwrap());
    }
    let network = TcpNetwork::new(AddressOverrides::new(), None);
    let (address, message) = (address.to_string(), Bytes::from_static(b"first"));
    let call = network.call(&address, Channel::Entries, message, TIMEOUT);
    tokio::select! {
        response = call => assert_eq!(response.unwrap(), "first"),
        () = tcp::serve(listener, None, async |message| message, pending()) => {}
    }
}

/// If the connection stayed open, a peer sending a large response would block on the write and keep the response in memory.
#[tokio::test]
async fn the_connection_of_a_timed_out_call_is_closed() {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    let network = TcpNetwork::new(AddressOverrides::new(), None);
    let call = network.call(&address, Channel::Bulk, Bytes::from_static(b"never"), Duration::from_millis(50));
    let (response, accepted) = tokio::join!(call, listener.accept());
    assert!(response.is_err());
    let (mut stream, _) = accepted.unwrap();
    let closed = timeout(TIMEOUT / 6, stream.read_to_end(&mut Vec::new())).await;
    assert!(closed.is_ok(), "the connection must close without waiting for another call");
    drop(network);
}
