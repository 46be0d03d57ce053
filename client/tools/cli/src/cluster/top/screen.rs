//! Renders a sample of the cluster for `holdfast top`, truncated to the size of the terminal.

use console::{Style, truncate_str};
use holdfast_engines::output::row_name::row_name;
use holdfast_engines::output::tables::actor;
use holdfast_sdk::api::{Record, Status};
use serde_json::Value;

use super::heartbeats::Heartbeats;
use super::sample::ClusterSample;

const PLAIN: Style = Style::new();
const TITLE: Style = Style::new().bold();
const DIM: Style = Style::new().dim();
const GOOD: Style = Style::new().green();
const WARNING: Style = Style::new().yellow();
const BAD: Style = Style::new().red().bold();

/// A line of output, as a sequence of styled spans.
type Line = Vec<(Style, String)>;

/// The rows and columns to use when the output is not a terminal.
pub const DEFAULT_SIZE: (u16, u16) = (60, 120);

/// The settings for rendering one frame.
#[derive(Debug, Clone, Copy)]
pub struct Renderer {
    /// The rows and columns to which the output is truncated.
    pub size: (u16, u16),
    /// Whether to style the text.
    pub has_colours: bool,
    /// The number of new ledger records per second, or `None` until two samples have been taken.
    pub rate: Option<f64>,
}

/// The maximum number of entries shown in each list, except for the list of movements, which fills the rest of the screen.
const MAX_LIST_LINES: usize = 6;

/// The most stores that are named as silent, or as having duplicate agents. It leaves two lines of the list for the rest.
const MAX_NAMED_STORES: usize = MAX_LIST_LINES - 2;

impl Renderer {
    /// Renders one frame.
    pub fn text(&self, seen: &ClusterSample) -> String {
        let mut lines = vec![health(seen), figures(seen, self.rate), Vec::new()];
        lines.extend(nodes(seen));
        let lists = [heartbeats(seen), due(seen), refused(seen), stores(seen), letters(seen)];
        for list in lists.into_iter().filter(|list| !list.is_empty()) {
            lines.push(Vec::new());
            lines.extend(list);
        }
        lines.push(Vec::new());
        lines.push(title("movements"));
        lines.extend(seen.records.iter().map(record));
        // The terminal's last line stays empty, so that the screen does not scroll.
        lines.truncate(usize::from(self.size.0).saturating_sub(1));
        lines.iter().map(|line| self.line(line)).collect()
    }

    fn line(&self, line: &Line) -> String {
        let styled =
            line.iter().map(|(style, part)| style.apply_to(part).force_styling(self.has_colours).to_string());
        format!("{}\n", truncate_str(&String::from_iter(styled), self.size.1.into(), "").trim_end())
    }
}

fn title(text: &str) -> Line {
    vec![(TITLE, text.to_owned())]
}

fn plain(text: String) -> Line {
    vec![(PLAIN, text)]
}

fn statuses(seen: &ClusterSample) -> impl Iterator<Item = &Status> {
    seen.nodes.iter().filter_map(|(_, status)| status.as_ref().ok())
}

fn leader(seen: &ClusterSample) -> Option<&Status> {
    statuses(seen).filter(|status| status.role == "LEADER").max_by_key(|status| status.term)
}

fn health(seen: &ClusterSample) -> Line {
    let (all, answered) = (seen.nodes.len(), statuses(seen).count());
    let stopped = statuses(seen).find(|status| status.stopped.is_some());
    let judged = match (leader(seen), stopped) {
        (None, _) if answered == 0 => (BAD, "all nodes unreachable".to_owned()),
        (None, _) => (BAD, "no leader: writes are unavailable".to_owned()),
        (Some(_), Some(stopped)) => (WARNING, format!("node {} has stopped", stopped.node_id)),
        (Some(_), None) if answered < all => (WARNING, format!("{answered} of {all} nodes reachable")),
        (Some(leader), None) => (GOOD, format!("healthy, leader is node {}", leader.node_id)),
    };
    let epoch = statuses(seen).map(|status| status.epoch.as_str()).find(|epoch| !epoch.is_empty());
    vec![(TITLE, format!("holdfast {}  ", epoch.unwrap_or_default())), judged]
}

fn figures(seen: &ClusterSample, rate: Option<f64>) -> Line {
    let Some(status) = leader(seen).or_else(|| statuses(seen).next()) else { return Vec::new() };
    let rate = rate.map_or_else(|| "-".to_owned(), |rate| format!("{rate:.0}"));
    let mut line = plain(format!(
        "{rate} records/s  seq {}  rows {}  holds {}  orders {}  ",
        seen.seq().unwrap_or_default(),
        status.rows,
        status.holds_open,
        status.orders_placed
    ));
    for (name, count) in [
        ("overdue holds", status.holds_due),
        ("refunds due", status.refunds_due),
        ("dead letters", status.dead_letters),
    ] {
        line.push((if count > 0 { WARNING } else { PLAIN }, format!("{name} {count}  ")));
    }
    line
}

fn nodes(seen: &ClusterSample) -> Vec<Line> {
    let end = statuses(seen).map(|status| status.last_log_index).max().unwrap_or_default();
    let head = format!(
        "{:<5}{:<22}{:<11}{:>6}{:>12}{:>9}{:>8}{:>11}{:>11}{:>11}  digest",
        "node", "address", "role", "term", "applied", "lag", "queue", "log", "snapshot", "ledger"
    );
    let mut lines = vec![vec![(TITLE, head)]];
    for (endpoint, status) in &seen.nodes {
        let Ok(status) = status else {
            lines.push(vec![(BAD, format!("{:<5}{endpoint:<22}unreachable", "?"))]);
            continue;
        };
        let tone = match status.role.as_str() {
            "LEADER" => GOOD,
            "STOPPED" => BAD,
            _ => PLAIN,
        };
        let digest: String = status.digest.total.chars().take(12).collect();
        let size = |bytes: u64| indicatif::HumanBytes(bytes).to_string();
        lines.push(vec![
            (PLAIN, format!("{:<5}{endpoint:<22}", status.node_id)),
            (tone, format!("{:<11}", status.role.to_lowercase())),
            (
                PLAIN,
                format!(
                    "{:>6}{:>12}{:>9}{:>8}{:>11}{:>11}{:>11}  {digest}",
                    status.term,
                    status.applied_index,
                    end.saturating_sub(status.applied_index),
                    status.queued,
                    size(status.log_size_bytes),
                    size(status.snapshot_size_bytes),
                    size(status.ledger_size_bytes),
                ),
            ),
        ]);
    }
    lines
}

/// Renders a titled list, with a placeholder if it is empty or could not be fetched.
fn list(name: &str, lines: Option<Vec<Line>>) -> Vec<Line> {
    let lines = lines.unwrap_or_else(|| vec![vec![(DIM, "  unavailable".to_owned())]]);
    let nothing = || vec![vec![(DIM, "  none".to_owned())]];
    let lines = if lines.is_empty() { nothing() } else { lines };
    std::iter::once(title(name)).chain(lines.into_iter().take(MAX_LIST_LINES)).collect()
}

/// Renders nothing for a cluster in which no store sends heartbeats.
fn heartbeats(seen: &ClusterSample) -> Vec<Line> {
    const NAME: &str = "store heartbeats";
    let Some(Heartbeats { monitored, silent, duplicate_agents }) = &seen.heartbeats else {
        return list(NAME, None);
    };
    if *monitored == 0 {
        return Vec::new();
    }
    let more = |all: usize| (all > MAX_NAMED_STORES).then(|| format!("and {} more", all - MAX_NAMED_STORES));
    let tone = if silent.is_empty() { GOOD } else { BAD };
    let mut lines =
        vec![vec![(TITLE, format!("{NAME}  ")), (tone, format!("{} of {monitored} silent", silent.len()))]];
    lines.extend(silent.iter().take(MAX_NAMED_STORES).map(|store| {
        let (since, backlog) =
            (store.silent_since.as_deref().unwrap_or_default(), store.backlog.unwrap_or_default());
        vec![
            (PLAIN, format!("  {:<23} ", store.store_id.as_str())),
            (BAD, format!("silent since {since}")),
            (PLAIN, format!("  backlog {backlog}")),
        ]
    }));
    lines.extend(
        more(silent.len()).map(|more| plain(format!("  {more}: see holdfast store status --silent"))),
    );
    if !duplicate_agents.is_empty() {
        let names = duplicate_agents.iter().take(MAX_NAMED_STORES).map(ToString::to_string);
        let names = Vec::from_iter(names.chain(more(duplicate_agents.len()))).join(", ");
        lines.push(vec![(WARNING, format!("  duplicate agents: {names}"))]);
    }
    lines
}

fn due(seen: &ClusterSample) -> Vec<Line> {
    let lines = seen.holds.as_ref().map(|list| {
        let line = |hold: &holdfast_sdk::api::Hold| {
            let seconds = hold.expires_in_ms.unwrap_or_default() / 1000;
            let tone = if seconds < 60 { WARNING } else { PLAIN };
            let row = hold.lines.iter().find(|line| line.reserved > 0);
            let row =
                row.map(|line| format!("{} of {}", line.reserved, row_name(&line.store_id, &line.item_id)));
            let more = hold.lines.len().saturating_sub(1);
            let more = if more > 0 { format!(" and {more} more lines") } else { String::new() };
            vec![
                (tone, format!("{seconds:>8} s  ")),
                (PLAIN, format!("{}{more}  ", row.unwrap_or_default())),
                (DIM, hold.hold_id.clone()),
            ]
        };
        list.holds.iter().filter(|hold| hold.expires_in_ms.is_some()).map(line).collect()
    });
    list("holds about to expire", lines)
}

fn refused(seen: &ClusterSample) -> Vec<Line> {
    let lines = seen.refusals.as_ref().map(|refusals| {
        refusals
            .rows
            .iter()
            .map(|row| plain(format!("{:>8}    {}", row.count, row_name(&row.store_id, &row.item_id))))
            .collect()
    });
    list("rows with the most insufficient-stock refusals", lines)
}

fn stores(seen: &ClusterSample) -> Vec<Line> {
    let Some(Value::Array(stores)) = seen.stores.as_ref().map(|page| &page["stores"]) else {
        return Vec::new();
    };
    let number = |store: &Value, name: &str| store[name].as_u64().unwrap_or_default();
    let mut worst: Vec<&Value> = stores.iter().filter(|store| number(store, "subscriptions") > 0).collect();
    worst.sort_by_key(|store| std::cmp::Reverse((number(store, "failing"), number(store, "behind"))));
    let line = |store: &&Value| {
        let name = store["storeId"].as_str().unwrap_or_default();
        let (tone, state) = match (number(store, "failing"), store["behind"].as_u64()) {
            (1.., _) => (BAD, store["lastError"].as_str().unwrap_or("delivery failing").to_owned()),
            (0, None) => (WARNING, "reset pending".to_owned()),
            (0, Some(0)) => (GOOD, "up to date".to_owned()),
            (0, Some(behind)) => (WARNING, format!("{behind} records behind")),
        };
        vec![(PLAIN, format!("  {name:<24}")), (tone, state)]
    };
    list("webhook delivery by store", Some(worst.iter().map(line).collect()))
}

fn letters(seen: &ClusterSample) -> Vec<Line> {
    let lines = seen.letters.as_ref().map(|page| {
        let line = |letter: &holdfast_sdk::api::DeadLetter| {
            plain(format!("  {:<24}{}  {}", letter.store_id, letter.reason, letter.dead_letter_id))
        };
        page.dead_letters.iter().map(line).collect()
    });
    list("dead letters", lines)
}

fn record(record: &Record) -> Line {
    let mut line = match record {
        Record::Movement(movement) => vec![
            (DIM, format!("  {:>10}  ", movement.seq)),
            (
                PLAIN,
                format!(
                    "{:<13}{:>8}  {}  available {}  reserved {}",
                    movement.kind,
                    movement.qty,
                    row_name(&movement.store_id, &movement.item_id),
                    movement.available,
                    movement.reserved
                ),
            ),
        ],
        Record::Order(event) => vec![
            (DIM, format!("  {:>10}  ", event.seq)),
            (PLAIN, format!("{:<23}{} is {}", event.kind, event.order_id, event.status)),
        ],
    };
    line.extend(actor(record).map(|actor| (DIM, format!("  actor {actor}"))));
    line
}

#[cfg(test)]
mod tests {
    use holdfast_sdk::Error;
    use holdfast_sdk::api::{Refusals, RefusedRow};

    use super::*;

    fn sample() -> ClusterSample {
        let gone = Error::Unavailable { detail: "it is gone".to_owned(), problem: None };
        let row = RefusedRow { store_id: "S1".to_owned(), item_id: "A".to_owned(), count: 7 };
        ClusterSample {
            nodes: vec![("127.0.0.1:8082".to_owned(), Err(gone))],
            holds: None,
            refusals: Some(Refusals { codes: Vec::new(), rows: vec![row] }),
            stores: None,
            heartbeats: None,
            letters: None,
            records: Vec::new(),
        }
    }

    #[test]
    fn available_data_is_rendered_and_missing_data_is_marked() {
        let renderer = Renderer { size: DEFAULT_SIZE, has_colours: false, rate: None };
        let text = renderer.text(&sample());
        for part in ["all nodes unreachable", "  unreachable", "  unavailable", "       7    S1/A\n"] {
            assert!(text.contains(part), "{part}: {text}");
        }
        assert!(!text.contains('\u{1b}'));
    }

    #[test]
    fn a_wide_character_takes_two_columns() {
        let line = vec![(GOOD, "a東京店".to_owned()), (PLAIN, "b".to_owned())];
        let shown = |has_colours| Renderer { size: (1, 6), has_colours, rate: None }.line(&line);
        assert_eq!(shown(false), "a東京\n");
        assert_eq!(shown(true), "\u{1b}[32ma東京\u{1b}[0m\n");
    }

    #[test]
    fn the_output_fits_the_terminal_size() {
        let renderer = Renderer { size: (6, 20), has_colours: false, rate: Some(12.0) };
        let text = renderer.text(&sample());
        assert!(text.lines().count() <= 5);
        assert!(text.lines().all(|line| line.chars().count() <= 20), "{text}");
    }
}
