//! Runs a script against the model.
//!
//! Every entry is also applied to a second state, which is restored from a snapshot before each entry. Both must give the same outcome
//! and digest. The state is audited after every entry, and the ledger is replayed at the end of the script.

mod actions;
mod args;
mod fulfillment;
mod order_life;
mod queries;
mod requests;
mod shop_floor;
mod show;
mod stocktakes;
mod trading;
mod versions;

use std::error::Error;
use std::fmt::Write as _;

use goldenscript::{Command, Context, Runner};
use holdfast_model::{
    Applied, ClusterTime, Entry, Frozen, Inventory, Key, Movement, OrderStatus, Record, Replay, Request,
    RowKey, Seq, codec,
};

use args::{Args, Failure};
use show::Show;
pub use versions::check;

/// Long lists of records or replies are abbreviated to this many lines at each end.
const SHOWN_AT_EACH_END: usize = 3;

/// The script runner, with the state under test and its ledger.
pub struct Shop {
    live: Inventory,
    /// A copy of `live` that is restored from a snapshot before every entry.
    restored: Inventory,
    ledger: Vec<Record>,
    stamp: ClusterTime,
    utc_offset_ms: Option<i64>,
    /// The requests collected since a `begin` that has no `end` yet.
    begun: Option<Vec<Request>>,
}

impl Runner for Shop {
    type Command = Command;

    fn run(&mut self, command: &Command, _context: &Context) -> Result<String, Failure> {
        let mut args = Args::of(command);
        let output = match self.request(&command.name, &mut args)? {
            Some(requests) => self.take(requests),
            None => self.direct(&command.name, &mut args),
        }?;
        args.finish()?;
        Ok(output)
    }

    fn end_script(&mut self) -> Result<(), Failure> {
        if self.begun.is_some() {
            return Err("`begin` has no matching `end`".into());
        }
        if self.replay(Seq(1))?.stock_digest() != self.live.digest().stock {
            return Err("replaying the ledger does not reproduce the stock digest".into());
        }
        let kept = self.replay(self.live.ledger_start())?;
        clean(&self.live.freeze().audit_with(&kept).violations)
    }
}

impl Shop {
    pub fn new() -> Self {
        Self {
            live: Inventory::new(),
            restored: Inventory::new(),
            ledger: Vec::new(),
            stamp: ClusterTime(0),
            utc_offset_ms: None,
            begun: None,
        }
    }

    /// Replays the ledger from `first` on.
    fn replay(&self, first: Seq) -> Result<Replay, Failure> {
        let mut replay = Replay::starting_at(first);
        for record in self.ledger.iter().filter(|record| record.seq() >= first) {
            replay.apply(record).map_err(|violation| violation.detail)?;
        }
        Ok(replay)
    }

    /// Applies requests as one entry, or collects them if a `begin` is open.
    fn take(&mut self, requests: Vec<Request>) -> Result<String, Failure> {
        if let Some(begun) = &mut self.begun {
            begun.extend(requests);
            return Ok(String::new());
        }
        let entry = Entry { stamp: self.stamp, utc_offset_ms: self.utc_offset_ms.take(), requests };
        let applied = self.apply(&entry)?;
        Ok(show_applied(&applied))
    }

    fn apply(&mut self, entry: &Entry) -> Result<Applied, Failure> {
        self.restored = through_snapshot(&self.restored.freeze())?;
        let applied = self.live.apply(entry);
        if self.restored.apply(entry) != applied {
            return Err("the state restored from a snapshot gives a different outcome".into());
        }
        if self.restored.digest() != self.live.digest() {
            return Err("the state restored from a snapshot has a different digest".into());
        }
        if codec::decode::<Entry>(&codec::encode(entry))? != *entry {
            return Err("the entry does not survive a round trip through the codec".into());
        }
        clean(&self.live.freeze().audit().violations)?;
        self.ledger.extend(applied.records.iter().cloned());
        Ok(applied)
    }

    /// Runs a script command that is not a request to the model: setting the time, `begin` and `end`, a restart, or a read.
    fn direct(&mut self, name: &str, args: &mut Args) -> Result<String, Failure> {
        match name {
            "at" => self.stamp = ClusterTime(args.millis("a time")?),
            "utc" => self.utc_offset_ms = Some(args.signed("an offset in milliseconds")?),
            // An idle leader proposes an entry every second.
            "idle_until" => {
                let until = ClusterTime(args.millis("a time")?);
                while self.stamp < until {
                    self.stamp = self.stamp.plus(1000).min(until);
                    self.take(Vec::new())?;
                }
            }
            "begin" => self.begun = Some(Vec::new()),
            "end" => {
                let mut requests = self.begun.take().ok_or("`end` has no matching `begin`")?;
                if args.flag("atomic") {
                    let key = args.take("key").map(|text| key(&text, requests.len() as u64));
                    let command = holdfast_model::Command::Atomic { commands: requests.len().try_into()? };
                    requests.insert(0, Request { command, key, actor: None });
                }
                return self.take(requests);
            }
            "book" => {
                return self.take(vec![Request { command: self.booking(args)?, key: None, actor: None }]);
            }
            "restart" => self.live = through_snapshot(&self.live.freeze())?,
            _ => return self.read(name, args),
        }
        Ok(String::new())
    }

    fn read(&self, name: &str, args: &mut Args) -> Result<String, Failure> {
        Ok(match name {
            "row" => {
                let row = args.row()?;
                self.live.row(&row.store, &row.item).map_or_else(nothing, |row| show::full_row(&row))
            }
            "hold" => self.live.hold(args.hold()?).map_or_else(nothing, |hold| hold.show()),
            "transfer" => self.live.transfer(args.transfer()?).map_or_else(nothing, |it| it.show()),
            "order" => self.live.order(args.order()?).map_or_else(nothing, |order| order.show()),
            "orders" => self.orders(args)?,
            "subscription" => {
                self.live.subscription(args.subscription()?).map_or_else(nothing, |it| it.show())
            }
            "dead_letter" => self.live.dead_letter(args.letter()?).map_or_else(nothing, |it| it.show()),
            "subscriptions" | "dead_letters" => self.registry(name, args)?,
            "stocktake_lines" => self.stocktake_lines(args)?,
            "rows" => self.rows(args)?,
            "history" => self.history(&args.row()?),
            "arrivals" => show::arrivals(&self.ledger, &args.row()?),
            "blind" => self.live.is_stocktake_blind(stocktakes::id(args)?).to_string(),
            "letter_counts" => {
                let [failures, notices] =
                    [holdfast_model::LetterKind::Failure, holdfast_model::LetterKind::Notice]
                        .map(|kind| self.live.dead_letter_count(kind, None));
                let dropped = self.live.dropped_notices();
                format!(
                    "failures {failures}, notices {notices}, dropped {}, dropping {}",
                    dropped.count, dropped.is_dropping
                )
            }
            "settings" => self.live.config().show(),
            "stats" => show::stats(&self.live.stats()),
            "now" => show::time(self.live.now().0),
            "next_deadline" => self.live.next_deadline().map_or_else(nothing, |at| show::time(at.0)),
            "ledger_start" => self.live.ledger_start().show(),
            _ => self.read_tagged(name, args)?,
        })
    }

    fn rows(&self, args: &mut Args) -> Result<String, Failure> {
        let after = args.take("after").map(|after| after.parse()).transpose()?;
        let limit = args.take("limit").map_or(Ok(100), |limit| limit.parse())?;
        let page = match (args.take("store"), args.take("item")) {
            (Some(store), None) => self.live.rows_of_store(&store.parse()?, after, limit),
            (None, Some(item)) => self.live.rows_of_item(&item.parse()?, after, limit),
            _ => return Err("rows takes store= or item=".into()),
        };
        let mut lines: Vec<String> = page.items.iter().map(Show::show).collect();
        lines.extend(page.next.map(|next| format!("more after {next}")));
        Ok(lines.join("\n"))
    }

    /// Lists one page of subscriptions or dead letters, optionally filtered by `store=`.
    fn registry(&self, name: &str, args: &mut Args) -> Result<String, Failure> {
        let store = args.parse("store")?;
        let after = args.take("after").map(|after| after.parse()).transpose()?;
        let limit = args.take("limit").map_or(Ok(100), |limit| limit.parse())?;
        let (mut lines, next) = if name == "subscriptions" {
            let page = self.live.subscriptions(store.as_ref(), after, limit);
            (page.items.iter().map(Show::show).collect::<Vec<String>>(), page.next)
        } else {
            let page = self.live.dead_letters(store.as_ref(), None, after, limit);
            (page.items.iter().map(Show::show).collect(), page.next)
        };
        lines.extend(next.map(|next| format!("more after {next}")));
        Ok(if lines.is_empty() { nothing() } else { lines.join("\n") })
    }

    /// Lists one page of orders, optionally filtered by a status or by `refund_due`.
    fn orders(&self, args: &mut Args) -> Result<String, Failure> {
        let after = args.take("after").map(|after| after.parse()).transpose()?;
        let limit = args.take("limit").map_or(Ok(100), |limit| limit.parse())?;
        let page = match args.more().as_deref() {
            None => self.live.orders(None, after, limit),
            Some("refund_due") => self.live.orders_with_refund_due(after, limit),
            Some(word) => {
                let is_named = |status: &OrderStatus| format!("{status:?}").eq_ignore_ascii_case(word);
                let status = OrderStatus::all().find(is_named).ok_or("no such status")?;
                self.live.orders(Some(status), after, limit)
            }
        };
        let mut lines: Vec<String> = page.items.iter().map(Show::show).collect();
        lines.extend(page.next.map(|next| format!("more after {next}")));
        Ok(if lines.is_empty() { nothing() } else { lines.join("\n") })
    }

    /// Formats a row's stock movements, newest first, by following each movement's link to the previous one.
    fn history(&self, key: &RowKey) -> String {
        let mut output = String::new();
        let mut seq = self.live.row(&key.store, &key.item).map_or(Seq(0), |row| row.last_seq);
        while let Some(movement) = self.movements().find(|movement| movement.seq == seq) {
            let _ = writeln!(output, "{}", movement.show());
            seq = movement.prev_seq;
        }
        output
    }

    fn movements(&self) -> impl Iterator<Item = &Movement> {
        self.ledger.iter().filter_map(Record::movement)
    }

    /// A row's on-hand quantity as of `seq`, as the leader would look it up in the ledger.
    fn on_hand_at(&self, row: &RowKey, seq: Seq) -> Option<i64> {
        let of_row = |movement: &&Movement| movement.store == row.store && movement.item == row.item;
        let then = self.movements().filter(of_row).take_while(|movement| movement.seq <= seq);
        then.last().map(Movement::on_hand)
    }
}

fn through_snapshot(frozen: &Frozen) -> Result<Inventory, Box<dyn Error>> {
    frozen.check_snapshot(frozen.chunks())?;
    Ok(Inventory::restore(frozen.chunks())?)
}

fn clean(violations: &[holdfast_model::Violation]) -> Result<(), Failure> {
    match violations {
        [] => Ok(()),
        [first, ..] => Err(format!("invariant {}: {}", first.invariant, first.detail).into()),
    }
}

fn nothing() -> String {
    "none".to_owned()
}

fn show_applied(applied: &Applied) -> String {
    let records = applied.records.iter().map(|record| format!("  {}", record.show()));
    let replies = applied.replies.iter().map(Show::show);
    let dropped = applied.trim_before.map(|seq| format!("the ledger drops what is before {}", seq.show()));
    let lines: Vec<String> = ends_of(records).into_iter().chain(ends_of(replies)).chain(dropped).collect();
    lines.join("\n")
}

/// Abbreviates a long list to its first and last lines, with the number of lines omitted.
fn ends_of(lines: impl Iterator<Item = String>) -> Vec<String> {
    let mut lines: Vec<String> = lines.collect();
    let hidden = lines.len().saturating_sub(2 * SHOWN_AT_EACH_END);
    if hidden > 1 {
        let between = SHOWN_AT_EACH_END..SHOWN_AT_EACH_END + hidden;
        lines.splice(between, [format!("  … {hidden} more …")]);
    }
    lines
}

/// The idempotency key for a script's `key=` value.
fn key(text: &str, fingerprint: u64) -> Key {
    Key::new("script", None, text, fingerprint)
}
