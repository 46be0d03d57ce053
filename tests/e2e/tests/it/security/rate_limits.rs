//! Each caller has its own rate limit in every service.

use holdfast_api::{CALLS_PATH, OCTET_STREAM, WireAnswer, WireCall, WireCalls};
use holdfast_kit::{Cluster, OrderService, Sync, eventually};
use holdfast_model::codec;
use reqwest::Method;

use super::authorization::{key, service_key_file};

#[tokio::test]
async fn a_forwarded_write_counts_only_at_the_leader() {
    let mut cluster = Cluster::start_with_auth(3, &["--rate-limit", "20"]).await;
    let admin = cluster.leader_http().await;
    let boss = key(&admin, "boss", &["admin"], None).await;
    let follower = cluster.follower_http().await.with_key(Some(&boss));
    let write = || follower.send(Method::DELETE, "/keys/nobody", &[], None);
    let first = write().await.expect_problem(404, "unknown_api_key");
    assert_eq!(first.header("ratelimit"), "\"caller\";r=19;t=1");
    eventually("the writes are rate limited", || async {
        let responses = futures_util::future::join_all((0..60).map(|_| write())).await;
        responses.into_iter().find(|response| response.status == 429)
    })
    .await;
    assert_eq!(follower.get("/whoami").await.expect(200).header("ratelimit"), "\"caller\";r=19;t=1");
}

#[tokio::test]
async fn the_rate_limit_applies_to_each_caller_separately() {
    let mut cluster = Cluster::start_with_auth(1, &["--rate-limit", "20"]).await;
    // The rate limit also applies to the administrator, whose quota may be used up by the polling during startup.
    let admin = cluster.leader_http().await;
    let service_key = service_key_file(&admin).await;
    let service_key = ["--api-key-file", service_key.path().to_str().unwrap()];
    let order = OrderService::start(&cluster, &service_key).await;
    let sync = Sync::start(&cluster, &[&service_key[..], &["--rate-limit", "10"]].concat()).await;
    let services = [
        ("node", admin.clone(), "/config", 20),
        ("order", order.http(), "/orders?status=PLACED", 20),
        ("sync", sync.http(), "/stores", 10),
    ];
    for (service, http, path, quota) in services {
        let [fast, other] = [format!("{service}-fast"), format!("{service}-other")];
        let fast = http.with_key(Some(&key(&admin, &fast, &["read"], None).await));
        let other = http.with_key(Some(&key(&admin, &other, &["read"], None).await));
        let first = fast.get(path).await.expect(200);
        assert_eq!(first.header("ratelimit-policy"), format!("\"caller\";q={quota};w=1"));
        assert_eq!(first.header("ratelimit"), format!("\"caller\";r={};t=1", quota - 1));
        let limited = eventually("the caller is rate limited", || async {
            let responses = futures_util::future::join_all((0..60).map(|_| fast.get(path))).await;
            responses.into_iter().find(|response| response.status != 200)
        })
        .await;
        let limited = limited.expect_problem(429, "rate_limited");
        assert_eq!((limited.header("retry-after"), limited.header("ratelimit")), ("1", "\"caller\";r=0;t=1"));
        other.get(path).await.expect(200);
        fast.get("/livez").await.expect(200);
    }
    let guess = admin.with_key(Some("hfk_nobody-knows-this-one"));
    guess.get("/config").await.expect_problem(401, "unauthenticated");
    let limited = eventually("requests with an unknown key are rate limited", || async {
        let responses = futures_util::future::join_all((0..200).map(|_| guess.get("/config"))).await;
        responses.into_iter().find(|response| response.status != 401)
    })
    .await;
    limited.expect_problem(429, "rate_limited");
    let valid = key(&admin, "known", &["read"], None).await;
    admin.with_key(Some(&valid)).get("/config").await.expect(200);
}

#[tokio::test]
async fn a_coalesced_request_counts_as_its_calls_and_no_more() {
    let mut cluster = Cluster::start_with_auth(1, &["--rate-limit", "20"]).await;
    let secret = key(&cluster.leader_http().await, "shop", &["sell"], None).await;
    let call =
        WireCall { method: "POST".into(), path: "/holds".into(), headers: Vec::new(), body: "{}".into() };
    let url = format!("http://{}{CALLS_PATH}", cluster.nodes[0].http_address);
    let request =
        holdfast_kit::plain_client().post(url).bearer_auth(secret).header("content-type", OCTET_STREAM);
    let response = request.body(codec::encode(&WireCalls(vec![call; 20]))).send().await.unwrap();
    let answers: Vec<WireAnswer> = codec::decode(&response.bytes().await.unwrap()).unwrap();
    assert_eq!(Vec::from_iter(answers.iter().map(|answer| answer.status)), [400; 20], "{answers:?}");
}
