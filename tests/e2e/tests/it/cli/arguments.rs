//! The CLI's arguments: row names, durations, list filters, the choice of API key, and help.

use holdfast_kit::binary;
use serde_json::json;
use tokio::process::Command;

use crate::cli::support::{Shell, output, text_of};

#[tokio::test]
async fn a_row_is_one_argument_or_two() {
    let shell = Shell::start().await;
    for (line, on_hand) in [
        ("sku create S1/7 20", 20),
        ("sku adjust S1/7 -3 --reason lost", 17),
        ("sku adjust S1 7 -1 --reason lost", 16),
        ("sku sale S1/7 2", 14),
        ("sku receive S1/7 4", 18),
        ("sku count S1/7 12", 12),
        ("sku policy S1/7 --safety-stock 1", 12),
        ("sku retire S1/7", 12),
        ("sku reactivate S1/7", 12),
        ("sku get S1/7", 12),
        ("movements S1/7 --at-seq 1", 20),
    ] {
        let row = shell.json(line).await;
        assert_eq!(
            [&row["storeId"], &row["itemId"], &row["onHand"]],
            [&json!("S1"), &json!("7"), &json!(on_hand)]
        );
    }
    assert_eq!(shell.json("order at-risk S1/7").await["shortBy"], 0);
    assert_eq!(shell.json("sku create S1/7 7 5").await["storeId"], "S1/7");
    assert_eq!(shell.json("sku get /S1%2F7/7").await["onHand"], 5);
    shell
        .shows("sku sale S1 7", 2, &["missing", "Usage: holdfast sku sale [OPTIONS] <STORE/ITEM> <QTY>"])
        .await;

    shell.json("sku create S2/7 0").await;
    for (line, from, to) in [
        ("transfer ship 7 S1 S2 1", "S1", "S2"),
        ("transfer ship S1/7 S2 1", "S1", "S2"),
        ("transfer ship S1/7 S2/7 1", "S1", "S2"),
        ("transfer ship 7 S1 S1/7 1", "S1", "S1/7"),
        ("transfer ship /S1%2F7/7 S2 1", "S1/7", "S2"),
    ] {
        let transfer = shell.json(line).await;
        assert_eq!(
            ["itemId", "fromStoreId", "toStoreId"].map(|name| text_of(&transfer, name)),
            ["7", from, to]
        );
    }
    assert_eq!(shell.json("transfer expect S2/7 3 --supplier Acme").await["toStoreId"], "S2");
    shell.shows("transfer ship S1/7 S2/B 1", 2, &["a row of the same item"]).await;
}

#[tokio::test]
async fn filters_select_only_the_named_rows_owner_or_reference() {
    let shell = Shell::start().await;
    for row in ["S1/A 1", "S1/B 20", "S2/A 300", "S2/B 4000"] {
        shell.json(&format!("sku create {row}")).await;
    }
    let found = shell.json("availability S1/A S2/B S3/A").await;
    assert_eq!([&found["items"][0]["total"], &found["items"][1]["total"]], [1, 4000]);
    assert_eq!(found["unknown"], json!([{"storeId": "S3", "itemId": "A"}]));
    let watched = shell.shows("watch S1/A S2/B --after 0 --count 2", 0, &["S1/A", "S2/B"]).await;
    assert!(!watched.contains("S1/B") && !watched.contains("S2/A"), "{watched}");

    for (row, owner) in [("S1/B", "ann"), ("S2/A", "bob"), ("S2/B", "ann")] {
        shell.json(&format!("reserve {row}=1 --owner {owner}")).await;
    }
    assert_eq!(shell.listed("hold list S2/A", "owner").await, ["bob"]);
    assert_eq!(shell.listed("hold list --owner ann", "owner").await, ["ann", "ann"]);
    shell.shows("hold list --limit 2", 0, &["showing the first 2; raise --limit"]).await;
    assert!(!shell.shows("hold list --limit 3", 0, &[]).await.contains("--limit"));
    for (what, lines) in [("rows", 1), ("holds", 1), ("movements", 2)] {
        let exported = shell.shows(&format!("export {what} S2/A --form jsonl"), 0, &[]).await;
        let counts =
            [r#""storeId""#, r#""storeId":"S2","itemId":"A""#].map(|part| exported.matches(part).count());
        assert_eq!(counts, [lines; 2], "{exported}");
    }

    shell.json("order place S2/A=1 --reference web-1").await;
    shell.json("order place S2/B=1 --reference web-2").await;
    assert_eq!(shell.listed("order list S2/B", "reference").await, ["web-2"]);
    shell.json("transfer ship S2/A S1 1 --reference van-1").await;
    shell.json("transfer ship S2/B S1 1 --reference van-2").await;
    assert_eq!(shell.listed("transfer list --reference van-2", "itemId").await, ["B"]);
    assert_eq!(shell.listed("transfer list S1/A", "itemId").await, ["A"]);
    assert_eq!(shell.listed("movements --reference van-2", "itemId").await, ["B"]);
    assert_eq!(shell.listed("movements S2/A --reference van-1", "itemId").await, ["A"]);
    assert_eq!(shell.json("movements S2/A --reference van-2").await, json!([]));
}

#[tokio::test]
async fn durations_reach_the_cluster_in_its_units() {
    let shell = Shell::start().await;
    shell.json("sku create S1/A 9").await;
    let expires_in = async |line: &str, seconds: u64| {
        let made = shell.json(line).await;
        let left = made["expiresInMs"].as_u64().expect(line) / 1000;
        assert!((seconds - 60..=seconds).contains(&left), "{line}: {made}");
        made
    };
    expires_in("reserve S1/A=1 --ttl 600", 600).await;
    let hold = text_of(&expires_in("reserve S1/A=1 --ttl 10m", 600).await, "holdId");
    expires_in(&format!("extend {hold} 1h30m"), 5400).await;
    let order = text_of(&expires_in("order place S1/A=1 --ttl 15m", 900).await, "orderId");
    expires_in(&format!("order extend {order} 2d"), 172_800).await;
    assert_eq!(shell.json("cluster config set maxTtlMs=7d").await["maxTtlMs"], 604_800_000);
    assert_eq!(shell.json("cluster wait --nodes 1 --within 1m --timeout 1m").await["nodes"], 1);
    shell.shows("reserve S1/A=1 --ttl 1500ms", 2, &["whole number of seconds"]).await;
    shell.shows("reserve S1/A=1 --ttl 0s", 2, &["greater than zero"]).await;
    shell.shows("status --timeout 18446744073709551615", 2, &["at most 100years"]).await;
}

#[tokio::test]
async fn a_flag_overrides_the_environment_and_a_key_overrides_a_key_file() {
    let shell = Shell::start().await;
    let mut keys = Vec::new();
    for name in ["from-key", "from-file"] {
        keys.push(text_of(&shell.json(&format!("key create {name} --role read")).await, "secret"));
    }
    std::fs::write(shell.dir.path().join("key"), &keys[1]).unwrap();
    let key = keys[0].as_str();
    for (line, key, file, code, expected) in [
        ("key whoami", key, "key", 0, "from-key"),
        ("key whoami", key, "missing", 0, "from-key"),
        ("key whoami", key, "", 0, "from-key"),
        ("key whoami", "", "key", 0, "from-file"),
        ("key whoami", "", "", 1, "unauthenticated"),
        ("key whoami --api-key-file key", key, "missing", 0, "from-file"),
        ("--api-key-file key key whoami", key, "", 0, "from-file"),
        (&format!("key whoami --api-key {key}"), "wrong", "key", 0, "from-key"),
        ("key whoami --api-key wrong --api-key-file key", "", "", 2, "cannot be used with"),
    ] {
        let mut command = shell.command(line);
        let text =
            output(command.env("HOLDFAST_API_KEY", key).env("HOLDFAST_API_KEY_FILE", file), code).await;
        assert!(text.contains(expected), "{line} with the file {file:?}: {text}");
    }
}

#[tokio::test]
async fn movement_tables_show_the_actor() {
    let shell = Shell::start().await;
    shell.json("sku create S1/A 9").await;
    let key = text_of(&shell.json("key create till-3 --role sell").await, "secret");
    let order = text_of(&shell.json(&format!("order place S1/A=1 --api-key {key}")).await, "orderId");
    shell.shows("movements S1/A", 0, &["by actor reason", &format!("{order} till-3")]).await;
    shell.shows("movements", 0, &[&format!("ORDER_PLACED {order} till-3")]).await;
    shell.shows("watch --after 1 --count 1", 0, &["actor till-3"]).await;
    shell.shows("top --once", 0, &["actor till-3"]).await;
}

#[tokio::test]
async fn help_opens_with_an_example_and_lists_global_options_apart() {
    let help = async |line: &str| output(Command::new(binary("holdfast")).args(line.split(' ')), 0).await;
    for flag in ["-h", "--help"] {
        let top = help(flag).await;
        let (opening, _) = top.split_once("Usage:").unwrap();
        assert!(opening.contains("holdfast dev up") && opening.contains("holdfast sku sale"), "{top}");
        for command in ["sku adjust", "reserve", "dev up", "dead-letter replay"] {
            let text = help(&format!("{command} {flag}")).await;
            let (own, global) = text.split_once("Global options:").expect(command);
            for option in ["--endpoints <", "--ca <", "--api-key <", "--api-key-file <", "--timeout <"] {
                assert!(global.contains(option) && !own.contains(option), "{option}: {text}");
            }
            assert_eq!(
                global.matches(" <").count(),
                7,
                "only the global options follow their heading: {text}"
            );
        }
    }
    let usage = "Usage: holdfast sku adjust [OPTIONS] --reason <REASON> <STORE/ITEM> <DELTA> \
                 holdfast sku adjust [OPTIONS] --reason <REASON> <STORE> <ITEM> <DELTA>";
    assert!(help("sku adjust -h").await.contains(usage));
}
