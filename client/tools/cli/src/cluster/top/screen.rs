//! Renders a sample of the cluster for `holdfast top`, truncated to the size of the terminal.

use holdfast_engines::output::row_name::row_name;
use holdfast_engines::output::tables::actor;
use holdfast_sdk::api::{Record, Status};
use serde_json::Value;
use unicode_width::UnicodeWidthChar;

use super::heartbeats::Heartbeats;
use super::sample::ClusterSample;

/// An ANSI text style.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Style {
    Plain,
    Title,
    Dim,
    Good,
    Warning,
    Bad,
}

impl Style {
    const fn code(self) -> &'static str {
        match self {
            Self::Plain => "0",
            Self::Title => "1",
            Self::Dim => "2",
            Self::Good => "32",
            Self::Warning => "33",
            Self::Bad => "1;31",
        }
    }
}

/// A line of output, as a sequence of styled spans.
type Line = Vec<(Style, String)>;

/// The size of the screen, in characters.
#[derive(Debug, Clone, Copy)]
pub struct Size {
    width: usize,
    height: usize,
}

impl Default for Size {
    /// The size to use when the output is not a terminal.
    fn default() -> Self {
        Self { width: 120, height: 60 }
    }
}

impl Size {
    /// Returns the terminal's size, or the default if it is unknown.
    pub fn of_terminal() -> Self {
        terminal_size::terminal_size().map_or_else(Self::default, |(width, height)| Self {
            width: usize::from(width.0),
            height: usize::from(height.0),
        })
    }
}

/// The settings for rendering one frame.
#[derive(Debug, Clone, Copy)]
pub struct Renderer {
    /// The size to which the output is truncated.
    pub size: Size,
    /// Whether to emit ANSI escape sequences.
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
        lines.truncate(self.size.height.saturating_sub(1));
        lines.iter().map(|line| self.line(line)).collect()
    }

    fn line(&self, line: &Line) -> String {
        let (mut text, mut left) = (String::new(), self.size.width);
        for (tone, part) in line {
            let part = take_columns(part, &mut left);
            if self.has_colours && *tone != Style::Plain {
                text.push_str(&format!("\u{1b}[{}m{part}\u{1b}[0m", tone.code()));
            } else {
                text.push_str(part);
            }
        }
        // Erase the rest of the line, which may still show the previous frame.
        let rest = if self.has_colours { "\u{1b}[K" } else { "" };
        format!("{}{rest}\n", if self.has_colours { text.as_str() } else { text.trim_end() })
    }
}

/// Returns the start of `text` that fits in `left` terminal columns, and subtracts its width. A CJK character takes two.
fn take_columns<'a>(text: &'a str, left: &mut usize) -> &'a str {
    for (index, character) in text.char_indices() {
        let Some(rest) = left.checked_sub(character.width().unwrap_or(1)) else {
            *left = 0;
            return &text[..index];
        };
        *left = rest;
    }
    text
}

fn title(text: &str) -> Line {
    vec![(Style::Title, text.to_owned())]
}

fn plain(text: String) -> Line {
    vec![(Style::Plain, text)]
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
        (None, _) if answered == 0 => (Style::Bad, "all nodes unreachable".to_owned()),
        (None, _) => (Style::Bad, "no leader: writes are unavailable".to_owned()),
        (Some(_), Some(stopped)) => (Style::Warning, format!("node {} has stopped", stopped.node_id)),
        (Some(_), None) if answered < all => (Style::Warning, format!("{answered} of {all} nodes reachable")),
        (Some(leader), None) => (Style::Good, format!("healthy, leader is node {}", leader.node_id)),
    };
    let epoch = statuses(seen).map(|status| status.epoch.as_str()).find(|epoch| !epoch.is_empty());
    vec![(Style::Title, format!("holdfast {}  ", epoch.unwrap_or_default())), judged]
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
        line.push((if count > 0 { Style::Warning } else { Style::Plain }, format!("{name} {count}  ")));
    }
    line
}

fn nodes(seen: &ClusterSample) -> Vec<Line> {
    let end = statuses(seen).map(|status| status.last_log_index).max().unwrap_or_default();
    let head = format!(
        "{:<5}{:<22}{:<11}{:>6}{:>12}{:>9}{:>8}{:>11}{:>11}{:>11}  digest",
        "node", "address", "role", "term", "applied", "lag", "queue", "log", "snapshot", "ledger"
    );
    let mut lines = vec![vec![(Style::Title, head)]];
    for (endpoint, status) in &seen.nodes {
        let Ok(status) = status else {
            lines.push(vec![(Style::Bad, format!("{:<5}{endpoint:<22}unreachable", "?"))]);
            continue;
        };
        let tone = match status.role.as_str() {
            "LEADER" => Style::Good,
            "STOPPED" => Style::Bad,
            _ => Style::Plain,
        };
        let digest: String = status.digest.total.chars().take(12).collect();
        let size = |bytes: u64| indicatif::HumanBytes(bytes).to_string();
        lines.push(vec![
            (Style::Plain, format!("{:<5}{endpoint:<22}", status.node_id)),
            (tone, format!("{:<11}", status.role.to_lowercase())),
            (
                Style::Plain,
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
    let lines = lines.unwrap_or_else(|| vec![vec![(Style::Dim, "  unavailable".to_owned())]]);
    let nothing = || vec![vec![(Style::Dim, "  none".to_owned())]];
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
    let tone = if silent.is_empty() { Style::Good } else { Style::Bad };
    let mut lines = vec![vec![
        (Style::Title, format!("{NAME}  ")),
        (tone, format!("{} of {monitored} silent", silent.len())),
    ]];
    lines.extend(silent.iter().take(MAX_NAMED_STORES).map(|store| {
        let (since, backlog) =
            (store.silent_since.as_deref().unwrap_or_default(), store.backlog.unwrap_or_default());
        vec![
            (Style::Plain, format!("  {:<23} ", store.store_id.as_str())),
            (Style::Bad, format!("silent since {since}")),
            (Style::Plain, format!("  backlog {backlog}")),
        ]
    }));
    lines.extend(
        more(silent.len()).map(|more| plain(format!("  {more}: see holdfast store status --silent"))),
    );
    if !duplicate_agents.is_empty() {
        let names = duplicate_agents.iter().take(MAX_NAMED_STORES).map(ToString::to_string);
        let names = Vec::from_iter(names.chain(more(duplicate_agents.len()))).join(", ");
        lines.push(vec![(Style::Warning, format!("  duplicate agents: {names}"))]);
    }
    lines
}

fn due(seen: &ClusterSample) -> Vec<Line> {
    let lines = seen.holds.as_ref().map(|list| {
        let line = |hold: &holdfast_sdk::api::Hold| {
            let seconds = hold.expires_in_ms.unwrap_or_default() / 1000;
            let tone = if seconds < 60 { Style::Warning } else { Style::Plain };
            let row = hold.lines.iter().find(|line| line.reserved > 0);
            let row =
                row.map(|line| format!("{} of {}", line.reserved, row_name(&line.store_id, &line.item_id)));
            let more = hold.lines.len().saturating_sub(1);
            let more = if more > 0 { format!(" and {more} more lines") } else { String::new() };
            vec![
                (tone, format!("{seconds:>8} s  ")),
                (Style::Plain, format!("{}{more}  ", row.unwrap_or_default())),
                (Style::Dim, hold.hold_id.clone()),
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
            (1.., _) => (Style::Bad, store["lastError"].as_str().unwrap_or("delivery failing").to_owned()),
            (0, None) => (Style::Warning, "reset pending".to_owned()),
            (0, Some(0)) => (Style::Good, "up to date".to_owned()),
            (0, Some(behind)) => (Style::Warning, format!("{behind} records behind")),
        };
        vec![(Style::Plain, format!("  {name:<24}")), (tone, state)]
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
            (Style::Dim, format!("  {:>10}  ", movement.seq)),
            (
                Style::Plain,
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
            (Style::Dim, format!("  {:>10}  ", event.seq)),
            (Style::Plain, format!("{:<23}{} is {}", event.kind, event.order_id, event.status)),
        ],
    };
    line.extend(actor(record).map(|actor| (Style::Dim, format!("  actor {actor}"))));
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
        let renderer = Renderer { size: Size::default(), has_colours: false, rate: None };
        let text = renderer.text(&sample());
        for part in ["all nodes unreachable", "  unreachable", "  unavailable", "       7    S1/A\n"] {
            assert!(text.contains(part), "{part}: {text}");
        }
        assert!(!text.contains('\u{1b}'));
    }

    #[test]
    fn a_wide_character_takes_two_columns() {
        let mut left = 6;
        assert_eq!(take_columns("a東京店", &mut left), "a東京");
        assert_eq!(take_columns("b", &mut left), "");
    }

    #[test]
    fn the_output_fits_the_terminal_size() {
        let renderer = Renderer { size: Size { width: 20, height: 6 }, has_colours: false, rate: Some(12.0) };
        let text = renderer.text(&sample());
        assert!(text.lines().count() <= 5);
        assert!(text.lines().all(|line| line.chars().count() <= 20), "{text}");
    }
}
