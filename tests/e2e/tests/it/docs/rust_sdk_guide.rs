//! Runs the Rust SDK's examples, the first of which is the program in docs/guides/rust-sdk.md, and the checkout of docs/guides/sdks.md.

use std::path::{Path, PathBuf};

use holdfast_kit::compat::json::assert_contains;
use holdfast_kit::{ADMIN_KEY, Cluster, WAIT_LIMIT, binary};
use holdfast_sdk::api::{ErrorCode, NewOrder, NewSku, NewSourcedHold, ReportPayment, Sale, SourcedLineBody};
use holdfast_sdk::model::{ItemId, Quantity, StoreId};
use holdfast_sdk::{Client, Options};
use serde_json::json;
use tokio::process::Command;

/// Each example with its output.
const EXAMPLES: [(&str, &str); 3] = [
    ("first_sale", "ACCEPTED FULFILLED\n"),
    ("fulfillment", "PLACED at EXAMPLE\nPAID\nFULFILLED\nreturned: 1 unit\n"),
    ("follow_feed", "RECEIVED 3: 3 on hand\nSOLD 3: 0 on hand\n"),
];

fn in_repository(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(path)
}

fn guide_blocks(language: &str) -> Vec<String> {
    let guide = std::fs::read_to_string(in_repository("docs/guides/rust-sdk.md")).unwrap();
    let fence = format!("```{language}\n");
    guide
        .split(&fence)
        .skip(1)
        .map(|rest| rest.split_once("```").expect("the block ends").0.to_owned())
        .collect()
}

#[test]
fn the_program_of_the_guide_is_the_first_example() {
    let directory = in_repository("client/sdk/examples");
    let (name, output) = EXAMPLES[0];
    assert_eq!(
        guide_blocks("rust"),
        [std::fs::read_to_string(directory.join(format!("{name}.rs"))).unwrap()]
    );
    assert_eq!(guide_blocks("text"), [output]);
    assert_eq!(directory.read_dir().unwrap().count(), EXAMPLES.len(), "every example must be run");
}

#[tokio::test]
async fn the_examples_print_their_output_and_can_run_twice() {
    let (mut cluster, certificates) = Cluster::prepare_secure(1);
    let dir = tempfile::tempdir().unwrap();
    let key_file = dir.path().join("admin-key");
    std::fs::write(&key_file, format!("{ADMIN_KEY}\n")).unwrap();
    let (listing, tls) = (cluster.listing(), certificates.node_flags());
    let mut flags = vec!["--cluster", &listing, "--admin-key-file", key_file.to_str().unwrap()];
    flags.extend(tls.iter().map(String::as_str));
    cluster.nodes[0].use_key(ADMIN_KEY);
    cluster.nodes[0].start(&flags);
    let http = cluster.leader_http().await;

    for (name, expected) in EXAMPLES.repeat(2) {
        let mut example = Command::new(binary("holdfast-conformance"));
        example.args(["example", name]).env_clear().kill_on_drop(true);
        example.env("HOLDFAST_ENDPOINTS", cluster.endpoints().join(","));
        example.env("HOLDFAST_CA", certificates.ca()).env("HOLDFAST_API_KEY_FILE", &key_file);
        let output =
            tokio::time::timeout(WAIT_LIMIT, example.output()).await.expect("the example ends").unwrap();
        assert!(output.status.success(), "{name}: {output:?}");
        assert_eq!(String::from_utf8_lossy(&output.stdout), expected, "{name}");
    }

    // Each lamp was sold and then returned, which counts as a second receipt.
    for (item, received, sold, on_hand) in [("MUG", 4, 4, 0), ("LAMP", 4, 2, 2), ("PEN", 6, 6, 0)] {
        let row = http.get(&format!("/inventory/EXAMPLE/items/{item}")).await.expect(200);
        let expected = json!({"received": received, "sold": sold, "onHand": on_hand, "reserved": 0});
        assert_contains(item, &expected, &row.body);
    }
    cluster.audit().await;
}

#[tokio::test]
async fn a_checkout_needs_no_options_and_with_hold_releases_what_a_till_has_sold() {
    let cluster = Cluster::start(1).await;
    let connect = || Client::new(cluster.endpoints(), Options::default()).unwrap();
    let (item, two) = (ItemId::new("MUG").unwrap(), Quantity::new(2).unwrap());
    for (client, store) in [(connect(), "PLAIN"), (connect().with_coalescing(), "COALESCING")] {
        let store = StoreId::new(store).unwrap();
        client.create_sku(&NewSku::new(store.clone(), item.clone(), 6)).await.unwrap();
        let basket = NewSourcedHold::new(vec![SourcedLineBody::of_store(store.clone(), item.clone(), two)]);

        let cart = client.hold_sourced(basket.clone()).await.unwrap();
        assert_eq!(cart.expires_in_ms, Some(900_000));
        let checkout = NewOrder::of_cart(cart.hold_id.parse().unwrap());
        let id = client.check_out(checkout.clone()).await.unwrap().order_id;
        assert_eq!(client.check_out(checkout).await.unwrap().order_id, id);
        let payment = ReportPayment::succeeded("pay-1".parse().unwrap());
        assert_eq!(client.report_payment(id.parse().unwrap(), &payment).await.unwrap().status, "PAID");

        let mut lasting = basket;
        lasting.expires = Some(false);
        let sale = Sale::new(Quantity::new(3).unwrap());
        let sold = client.with_hold(lasting, async |hold| {
            assert_eq!(hold.expires_in_ms, None);
            client.sale(&store, &item, &sale).await
        });
        assert_eq!(sold.await.unwrap_err().code(), Some(ErrorCode::InsufficientStock));
        // Only the paid order's units are reserved.
        let row = client.row(&store, &item).await.unwrap();
        assert_eq!((row.on_hand, row.reserved), (3, 2));
    }
}
