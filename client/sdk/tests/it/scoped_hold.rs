//! Tests that `with_hold` confirms its hold if the closure succeeds, and releases it otherwise.

use std::time::Duration;

use holdfast_sdk::Error;
use holdfast_sdk::api::ErrorCode;
use tokio::sync::oneshot;

use crate::support::{Act, Node, client, held, hold};

const CONFIRM: &str = "/holds/H-0197f1d2-5a3b-7c4d-8e9f-a0b1c2d3e4f5/confirm";
const RELEASE: &str = "/holds/H-0197f1d2-5a3b-7c4d-8e9f-a0b1c2d3e4f5/release";

fn paths(node: &Node) -> Vec<String> {
    node.seen().into_iter().map(|request| request.path).collect()
}

#[tokio::test]
async fn a_successful_closure_confirms_the_hold_unless_an_order_owns_it() {
    for (confirmation, expected) in [
        (Act::json(&held()), Ok(7)),
        (Act::problem(ErrorCode::HoldOfOrder), Ok(7)),
        (Act::problem(ErrorCode::HoldReleased), Err(Some(ErrorCode::HoldReleased))),
        (Act::problem(ErrorCode::HoldExpired), Err(Some(ErrorCode::HoldExpired))),
    ] {
        let node = Node::start([Act::json(&held()), confirmation]).await;
        let result = client(&[&node.address]).with_hold(hold(), async |_| Ok::<_, Error>(7)).await;
        assert_eq!(result.map_err(|error| error.code()), expected);
        assert_eq!(paths(&node), ["/holds", CONFIRM]);
    }
}

#[tokio::test]
async fn a_hold_that_has_ended_does_not_run_the_closure() {
    let mut ended = held();
    ended["status"] = "RELEASED".into();
    let node = Node::start([Act::json(&ended)]).await;
    let result = client(&[&node.address]).with_hold(hold(), async |_| Ok::<_, Error>(())).await;
    assert!(matches!(result, Err(Error::Invalid(_))), "{result:?}");
    assert_eq!(paths(&node), ["/holds"]);
}

#[tokio::test]
async fn a_failed_closure_releases_the_hold_and_returns_its_own_error() {
    let node = Node::start([Act::json(&held()), Act::problem(ErrorCode::HoldConfirmed)]).await;
    let declined = async |_| Err::<(), _>(Error::Invalid("declined".to_owned()));
    let error = client(&[&node.address]).with_hold(hold(), declined).await.unwrap_err();
    assert_eq!(error.to_string(), "declined");
    assert_eq!(paths(&node), ["/holds", RELEASE]);
}

#[tokio::test]
async fn a_refused_hold_does_not_run_the_closure() {
    let node = Node::start([Act::problem(ErrorCode::InsufficientStock)]).await;
    let result = client(&[&node.address]).with_hold(hold(), async |_| Ok::<_, Error>(())).await;
    assert_eq!(result.unwrap_err().code(), Some(ErrorCode::InsufficientStock));
    assert_eq!(paths(&node), ["/holds"]);
}

#[tokio::test]
async fn a_cancelled_closure_releases_the_hold() {
    let node = Node::start([Act::json(&held())]).await;
    let client = client(&[&node.address]);
    let (started, has_started) = oneshot::channel();
    let task = tokio::spawn(async move {
        let work = |_| async move {
            started.send(()).unwrap();
            std::future::pending::<Result<(), Error>>().await
        };
        client.with_hold(hold(), work).await
    });
    has_started.await.unwrap();
    task.abort();
    let released = async {
        while paths(&node) != ["/holds", RELEASE] {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(30), released).await.expect("the hold is released");
}
