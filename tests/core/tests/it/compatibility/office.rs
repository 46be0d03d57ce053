//! This build's back office has every route, job and job parameter of a released one.

use holdfast_kit::compat::read_json;
use holdfast_kit::scenario::upgrade::fixture_dir;
use holdfast_kit::{Cluster, Office, SignInProvider};
use serde_json::json;

#[tokio::test]
async fn the_back_office_has_every_route_of_4f4417c() {
    let mut cluster = Cluster::start_with_auth(1, &[]).await;
    cluster.leader().await;
    let provider = SignInProvider::start(json!({})).await;
    let flags = provider.office_flags();
    let office =
        Office::start(&cluster, &Vec::from_iter(flags.iter().flat_map(|(flag, value)| [*flag, value]))).await;
    let http = office.http();

    let mut changes = Vec::new();
    for route in read_json(&fixture_dir("4f4417c").join("office-routes.json")).as_array().unwrap() {
        let [method, path] = ["method", "path"].map(|name| route[name].as_str().unwrap());
        let body = Some(route["body"].clone()).filter(|body| !body.is_null());
        let response = http.send(method.parse().unwrap(), path, &[("Idempotency-Key", "k")], body).await;
        let fields = route["fields"].as_array().unwrap();
        let is_alike = route["status"] == response.status
            && route["contentType"] == response.header("content-type")
            && route["code"] == response.code()
            && fields.iter().all(|field| response.body.get(field.as_str().unwrap()).is_some());
        if !is_alike {
            changes.push(format!("{route} is now {} {:.200}", response.status, response.text));
        }
    }
    assert!(changes.is_empty(), "routes of the back office have changed:\n{}", changes.join("\n"));
}
