//! This build's store view delivers the work that the one of release 0.3 has stored, exactly once.

use holdfast_kit::Browser;
use holdfast_kit::compat::fixture::Fixture;
use holdfast_kit::compat::json::assert_contains;
use holdfast_kit::compat::{delivered_state, phone};
use holdfast_kit::scenario::upgrade::{check_model_version, fixture_dir, start};

#[tokio::test]
async fn an_upgraded_page_delivers_the_queue_of_a_phone() {
    let Some(browser) = Browser::start().await else { return };
    let fixture = Fixture::unpack(&fixture_dir("0bb03c7/phone"));
    let (mut cluster, node) = start(&fixture, fixture.prepare_cluster(), "node").await;
    phone::open(&browser, &cluster.nodes[0].http_address, fixture.dir()).await;
    phone::wait_for_delivery(&browser).await;
    assert_contains("the cluster", &fixture.expected["delivered"], &delivered_state(&node).await);
    check_model_version(&node, &fixture.expected).await;
    cluster.audit().await;
}
