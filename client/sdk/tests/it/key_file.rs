//! Tests a client whose API key follows a file.

use futures_util::StreamExt;
use holdfast_sdk::api::{ErrorCode, Problem};
use holdfast_sdk::{ApiKey, Client, FeedFilter, Options};
use serde_json::json;
use tempfile::NamedTempFile;

use crate::support::{Act, Node, held, hold};

const OLD: &str = "the-old-key-of-at-least-32-characters";
const NEW: &str = "the-new-key-of-at-least-32-characters";

fn client(node: &Node) -> (Client, ApiKey, NamedTempFile) {
    let file = NamedTempFile::new().unwrap();
    std::fs::write(&file, OLD).unwrap();
    let key = ApiKey::from_file(&file).unwrap();
    let options = Options { api_key: Some(key.clone()), ..Options::default() };
    (Client::new([&node.address], options).unwrap(), key, file)
}

fn keys(node: &Node) -> Vec<String> {
    node.seen()
        .iter()
        .map(|it| it.header("authorization").unwrap_or_default().replace("Bearer ", ""))
        .collect()
}

#[tokio::test]
async fn a_refused_request_is_repeated_only_with_a_new_key_of_its_own() {
    let refusal = Act::problem(ErrorCode::Unauthenticated);
    let node = Node::start([refusal.clone(), refusal.clone(), refusal, Act::json(&held())]).await;
    let (client, _, file) = client(&node);
    client.hold_sourced(hold()).await.unwrap_err();
    std::fs::write(&file, format!("{NEW}\r\n{OLD}\r\n")).unwrap();
    client.on_behalf(None).hold_sourced(hold()).await.unwrap_err();
    client.hold_sourced(hold()).await.unwrap();
    assert_eq!(keys(&node), [OLD, "", OLD, NEW]);
    assert_eq!(node.seen()[2].body, node.seen()[3].body);
}

#[tokio::test]
async fn an_unusable_file_leaves_the_working_key_in_use() {
    let node = Node::start([Act::json(&held())]).await;
    let (client, key, file) = client(&node);
    let labelled = format!("secret: {NEW}");
    for (contents, cause) in [
        (&b" \n"[..], "empty"),
        (b"the-new", "at least 32"),
        (labelled.as_bytes(), "without spaces"),
        (b"\xf6", "UTF-8"),
    ] {
        std::fs::write(&file, contents).unwrap();
        let error = key.file().unwrap().reload().unwrap_err();
        assert!(error.contains(cause) && !error.contains("the-new"), "{error}");
    }
    drop(file);
    key.file().unwrap().reload().unwrap_err();
    client.hold_sourced(hold()).await.unwrap();
    assert_eq!(keys(&node), [OLD]);
}

#[tokio::test]
async fn a_feed_whose_key_expires_resumes_with_the_new_one() {
    let expiry = json!({"error": Problem::new(ErrorCode::Unauthenticated, "expired")});
    let stream =
        |seq| Act::Answer(200, Vec::new(), format!("{{\"cursor\":\"0197f1d2.{seq}\"}}\n{expiry}\n").into());
    let refusal = Act::problem(ErrorCode::Unauthenticated);
    let node = Node::start([stream(5), refusal.clone(), stream(5), refusal]).await;
    let (client, _, file) = client(&node);
    let mut feed = client.subscribe(None, &FeedFilter::default());
    feed.next().await.unwrap().unwrap();
    std::fs::write(&file, NEW).unwrap();
    feed.next().await.unwrap().unwrap();
    assert!(feed.next().await.unwrap().unwrap_err().is_final(), "there is no third key");
    assert_eq!(keys(&node), [OLD, OLD, NEW, NEW]);
    assert_eq!(node.seen()[2].path, "/feed?after=0197f1d2.5");
}
