//! Renders the node's metrics in the Prometheus format for `GET /metrics`.
//!
//! Every node reports the cluster-wide figures (holds, the ledger) from the state that it has applied. An alert
//! or a panel must therefore take their maximum across nodes, not their sum.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};

use holdfast_api::{DeadLetterCounts, ErrorCode, HealthCheck, Problem};
use holdfast_metrics::{Text, process};
use holdfast_model::{Inventory, Stats};
use holdfast_replica::{Role, Status};

use crate::http::{App, limit_metrics, store_metrics};

/// Renders all metrics in the Prometheus text format.
pub fn text(app: &App) -> String {
    let mut out = Text::default();
    let status = app.replica().status();
    let (stats, awaiting_fulfillment) =
        app.replica().read(|inventory| (inventory.stats(), inventory.orders_awaiting_fulfillment()));
    consensus(&mut out, app, &status);
    health(&mut out, app);
    commands(&mut out, app, &status);
    times(&mut out, app);
    sizes(&mut out, &status);
    state(&mut out, &stats, awaiting_fulfillment, app.replica().read(Inventory::held_refund_count));
    dead_letters(&mut out, app);
    store_metrics::write(&mut out, app);
    archive(&mut out, app);
    limit_metrics::write(&mut out, app);
    refusals(&mut out, app);
    feed(&mut out, app, &status);
    backups(&mut out, app, &status);
    holdfast_tls::certificate_metrics(&mut out);
    process(&mut out);
    out.into_string()
}

fn consensus(out: &mut Text, app: &App, status: &Status) {
    let (id, version) = (status.me.id.to_string(), env!("CARGO_PKG_VERSION"));
    let cluster = status.cluster_id.as_deref().unwrap_or_default();
    out.gauges("holdfast_node_info", "The node ID, cluster ID and release, as labels.")
        .value(&[("node", &id), ("cluster", cluster), ("version", version)], 1);
    let has_quorum = app.health().has_quorum() && status.leader.is_some();
    out.gauge("holdfast_quorum", "Whether this node has recent contact with a quorum.", u8::from(has_quorum));
    let leads = status.role == Role::Leader;
    out.gauge(
        "holdfast_leader",
        "Whether this node is the leader and has a quorum.",
        u8::from(leads && has_quorum),
    );
    let knows = u8::from(status.leader.is_some());
    out.gauge(
        "holdfast_leader_known",
        "Whether this node knows of a leader, which may have lost its quorum.",
        knows,
    );
    out.gauge("holdfast_term", "The current Raft term.", status.term);
    let model_version = app.replica().read(Inventory::model_version);
    out.gauge("holdfast_model_version", "The version of the state machine's rules.", model_version);
    let applied_at =
        app.replica().read(|inventory| inventory.now().to_utc(inventory.utc_offset_ms().unwrap_or_default()));
    out.gauge(
        "holdfast_applied_timestamp_seconds",
        "Unix time of the last entry that was applied.",
        applied_at.0 / 1000,
    );
    let changes = app.replica().meters().leader_changes.load(Ordering::Relaxed);
    out.counter("holdfast_leader_changes_total", "Leader changes seen by this node.", changes);
    out.gauge(
        "holdfast_stopped",
        "Whether this node has stopped by itself.",
        u8::from(status.stopped.is_some()),
    );
    let is_low = u8::from(app.storage().is_low());
    out.gauge("holdfast_storage_low", "Whether disk space is too low to accept new data.", is_low);
    out.gauge(
        "holdfast_snapshot_check_failed",
        "Whether this node's last snapshot would not load, so that its log is not compacted.",
        u8::from(app.replica().has_snapshot_check_failed()),
    );
    out.gauge("holdfast_members", "Members of the cluster.", status.members.len());
    let voters = status.members.iter().filter(|member| member.voter).count();
    out.gauge("holdfast_voters", "Voting members of the cluster.", voters);
    let mut lag = out.gauges(
        "holdfast_peer_lag_entries",
        "Log entries that a member has not acknowledged. Only the leader reports it.",
    );
    for member in status.members.iter().filter(|member| leads && member.member.id != status.me.id) {
        let behind = status.last_log_index.saturating_sub(member.matched_index.unwrap_or_default());
        lag.value(&[("peer", &member.member.id.to_string())], behind);
    }
}

fn health(out: &mut Text, app: &App) {
    let about =
        "How far this node's clock is ahead of the time that it uses. 0 while it agrees with a majority.";
    out.gauge(
        "holdfast_clock_offset_seconds",
        about,
        app.replica().clock_verdict().ahead_ms() as f64 / 1000.0,
    );
    let findings = app.health().report(app.health().has_quorum()).findings;
    let mut family =
        out.gauges("holdfast_health_findings", "Findings of this node's health checks, by code and level.");
    for check in HealthCheck::ALL {
        let count = findings.iter().filter(|finding| finding.code == check.code()).count();
        family.value(&[("code", check.code()), ("level", check.level().label())], count);
    }
}

fn commands(out: &mut Text, app: &App, status: &Status) {
    let meters = app.replica().meters();
    let load = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
    out.counters("holdfast_proposals_total", "Commands that this node proposed, by outcome.")
        .value(&[("outcome", "applied")], load(&meters.applied_here))
        .value(&[("outcome", "not_handed")], load(&meters.not_handed))
        .value(&[("outcome", "unknown")], load(&meters.unknown));
    let about = "Holds and orders that this node refused as the leader without a log entry.";
    out.counter("holdfast_unlogged_refusals_total", about, load(&meters.unlogged));
    let about = "Commands that this node applied, whichever node proposed them.";
    out.counter("holdfast_commands_applied_total", about, load(&meters.commands));
    out.gauge("holdfast_commands_queued", "Commands that wait to be proposed.", status.queued);
    out.histograms("holdfast_entry_commands", "Commands in an entry that this node proposed.")
        .value(&[], &meters.entry_commands);
}

fn times(out: &mut Text, app: &App) {
    let (replica, meters) = (app.replica(), app.replica().meters());
    let about = "Time from proposing an entry to applying it, on the leader.";
    out.histograms("holdfast_commit_seconds", about).value(&[], &meters.commit);
    out.histograms("holdfast_apply_seconds", "Time to apply an entry, including its ledger records.")
        .value(&[], &meters.apply);
    out.histograms("holdfast_fsync_seconds", "Time to fsync one group commit of the log.")
        .value(&[], replica.syncs());
    let about = "Round-trip time of requests to a peer. Those with entries include the peer's fsync.";
    let mut calls = out.histograms("holdfast_peer_round_trip_seconds", about);
    for (peer, channel, times) in meters.round_trips() {
        calls.value(&[("peer", &peer.to_string()), ("channel", channel)], &*times);
    }
}

fn sizes(out: &mut Text, status: &Status) {
    for (name, help, value) in [
        ("holdfast_log_last_index", "Last entry in the log.", status.last_log_index),
        ("holdfast_applied_index", "Last entry that was applied.", status.applied_index),
        ("holdfast_applied_seq", "Last record of the ledger.", status.applied_seq.0),
        ("holdfast_snapshot_index", "Last entry in the newest snapshot.", status.snapshot_index),
        ("holdfast_purged_index", "Last entry removed by log compaction.", status.purged_index),
        ("holdfast_log_size_bytes", "Size of the log on disk.", status.log_size_bytes),
        ("holdfast_snapshot_size_bytes", "Size of the newest snapshot on disk.", status.snapshot_size_bytes),
        ("holdfast_ledger_size_bytes", "Size of the ledger on disk.", status.ledger_size_bytes),
    ] {
        out.gauge(name, help, value);
    }
}

fn state(out: &mut Text, stats: &Stats, awaiting_fulfillment: u64, refunds_held: u64) {
    out.gauge("holdfast_rows", "Stock rows.", stats.rows);
    out.gauges("holdfast_holds", "Open and recent holds, by status. Archived ones are not counted.")
        .value(&[("status", "held")], stats.holds_open)
        .value(&[("status", "confirmed")], stats.holds_confirmed)
        .value(&[("status", "released")], stats.holds_released)
        .value(&[("status", "expired")], stats.holds_expired);
    let about = "Open holds whose deadline has passed and that have not been ended yet.";
    out.gauge("holdfast_holds_due", about, stats.holds_due);
    out.gauges(
        "holdfast_orders",
        "Open and recent orders, by whether they await payment. Archived ones are not counted.",
    )
    .value(&[("status", "placed")], stats.orders_placed)
    .value(&[("status", "ended")], stats.orders_ended);
    for (name, help, value) in [
        (
            "holdfast_orders_awaiting_fulfillment",
            "Paid orders that have committed units.",
            awaiting_fulfillment,
        ),
        ("holdfast_refunds_due", "Orders for which money is owed.", stats.refunds_due),
        ("holdfast_refunds_held", "Orders with a refund that waits for a person's decision.", refunds_held),
        ("holdfast_transfers_open", "Transfers with goods in transit.", stats.transfers_open),
        ("holdfast_subscriptions", "Webhook subscriptions.", stats.subscriptions),
        ("holdfast_dead_letters", "Dead letters of both kinds: failures and notices.", stats.dead_letters),
        ("holdfast_keys", "Idempotency keys in memory.", stats.keys),
        ("holdfast_events", "Ids of store events in memory.", stats.events),
    ] {
        out.gauge(name, help, value);
    }
}

fn dead_letters(out: &mut Text, app: &App) {
    let (letters, dropped) =
        app.replica().read(|inventory| (DeadLetterCounts::from(inventory), inventory.dropped_notices()));
    let about = "Dead letters whose event was not booked, or whose webhook message was not delivered.";
    out.gauge("holdfast_dead_letter_failures", about, letters.failures);
    out.gauge("holdfast_notices", "Dead letters that are notices.", letters.notices);
    let about = "Notices that only ask for a count, because a delivery may have been booked twice or lost.";
    out.gauge("holdfast_receipt_notices", about, letters.receipt_notices);
    let about = "Notices that found no space.";
    out.counter("holdfast_notices_dropped_total", about, dropped.count);
}

fn archive(out: &mut Text, app: &App) {
    let (status, recent_bytes) =
        (app.replica().archive_status(), app.replica().read(Inventory::recent_history_bytes));
    let last = status.bounds.last.0;
    out.counter("holdfast_archive_records_total", "Records that the cluster has archived.", last);
    for (name, help, value) in [
        (
            "holdfast_recent_history_bytes",
            "Memory of the ended holds, orders and transfers, event ids and idempotency keys that are not archived yet.",
            recent_bytes,
        ),
        ("holdfast_archive_size_bytes", "Size of the archive on disk.", status.size_bytes),
        (
            "holdfast_archive_index_size_bytes",
            "Size of the archive's index on disk.",
            status.index_size_bytes,
        ),
        (
            "holdfast_archive_index_lag_records",
            "Archived records that this node has not indexed.",
            last.saturating_sub(status.indexed.0),
        ),
        (
            "holdfast_archive_missing_records",
            "Archived records that this node lacks and must fetch from other members.",
            status.gap.map_or(0, |(after, upto)| upto.0.saturating_sub(after.0)),
        ),
        (
            "holdfast_archive_lost_records",
            "Archived records that no member has, unless their loss was accepted.",
            status.lost.map_or(0, |(first, last)| last.next().0.saturating_sub(first.0)),
        ),
    ] {
        out.gauge(name, help, value);
    }
    out.counters("holdfast_archive_lookups_total", "Ids that this node looked up in its archive, by result.")
        .value(&[("result", "hit")], status.hits)
        .value(&[("result", "miss")], status.misses);
}

/// The number of commands that this node has refused as the leader, by error code. Several kinds of refusal can share a code.
pub fn refusal_counts(app: &App) -> BTreeMap<ErrorCode, u64> {
    let mut counts = BTreeMap::new();
    for (refusal, count) in app.replica().meters().refusals() {
        *counts.entry(Problem::from(&refusal).code).or_default() += count;
    }
    counts
}

fn refusals(out: &mut Text, app: &App) {
    let about = "Commands and dead letters that this node refused as the leader, by code. Add up the nodes for the cluster's total.";
    let mut refused = out.counters("holdfast_refusals_total", about);
    let mut counts = refusal_counts(app);
    let rejected_letters = app.dead_letter_shares().rejected();
    if rejected_letters > 0 {
        *counts.entry(ErrorCode::DeadLettersFull).or_default() += rejected_letters;
    }
    for (code, count) in counts {
        refused.value(&[("code", code.as_str())], count);
    }
    let mut problems = out.counters("holdfast_problems_total", "Error responses of this node, by code.");
    for (code, count) in app.problems().by_code() {
        problems.value(&[("code", code.as_str())], count);
    }
}

fn feed(out: &mut Text, app: &App, status: &Status) {
    let (subscribers, slowest) = app.feed().subscribers();
    out.gauge("holdfast_feed_subscribers", "Subscribers of the feed on this node.", subscribers);
    let lag = slowest.map_or(0, |seq| status.applied_seq.0.saturating_sub(seq.0));
    out.gauge("holdfast_feed_lag_records", "Records that the slowest subscriber has not read.", lag);
}

fn backups(out: &mut Text, app: &App, status: &Status) {
    out.gauge(
        "holdfast_backup_last_success_timestamp_seconds",
        "Unix time at which a backup from this node was last completed, or 0 if none was. Take the maximum across nodes.",
        app.last_backup().unix_seconds(status.cluster_id.as_deref().unwrap_or_default()),
    );
    out.gauge(
        "holdfast_backup_last_full_success_timestamp_seconds",
        "Unix time at which a full backup from this node was last completed, or 0 if none was. Take the maximum across nodes.",
        app.last_backup().full_unix_seconds(status.cluster_id.as_deref().unwrap_or_default()),
    );
}
