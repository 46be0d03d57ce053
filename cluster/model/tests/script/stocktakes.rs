//! The script commands for stocktakes and enrolments. `book` does the leader's part of a posting.

use std::convert::Infallible;

use holdfast_model::{
    Command, EnrolmentAction, LineCursor, LineQuery, Record, SecretHash, Seq, StocktakeAction, StocktakeId,
    StocktakeScope, TallyRequest, Uncounted, UtcMillis,
};
use uuid::Uuid;

use super::Shop;
use super::args::{Args, Failure};
use super::shop_floor::goods;
use super::show::Show;

pub fn id(args: &mut Args) -> Result<StocktakeId, Failure> {
    Ok(StocktakeId::from_uuid(Uuid::from_u128(args.number("a stocktake")?.into())))
}

/// The hash that a number stands for in a script.
pub fn hash(args: &mut Args, what: &str) -> Result<SecretHash, Failure> {
    Ok(SecretHash::new([args.number(what)?.try_into()?; 32]))
}

/// The command that `name` stands for, or `None` if it is not a command of the model.
pub fn command(name: &str, args: &mut Args) -> Result<Option<Command>, Failure> {
    let (stocktake, action) = match name {
        "open_stocktake" => {
            let (stocktake, store) = (id(args)?, args.word("a store")?.parse()?);
            let (prefix, items) = (args.take("prefix"), args.rest()?);
            let listed = if items.is_empty() { StocktakeScope::Store } else { StocktakeScope::Items(items) };
            let listed = args.parse("category")?.map_or(listed, StocktakeScope::Category);
            let scope = Box::new(prefix.map_or(listed, StocktakeScope::Prefix));
            (stocktake, StocktakeAction::Open { store, scope, reference: None })
        }
        "tally" => (id(args)?, StocktakeAction::Tally(tallies(args)?)),
        "tally_as_fact" => (id(args)?, StocktakeAction::TallyAsFact(tallies(args)?)),
        "post_late" => (id(args)?, StocktakeAction::PostLate),
        "post" => (
            id(args)?,
            StocktakeAction::Post(if args.flag("zero") { Uncounted::Zero } else { Uncounted::Keep }),
        ),
        "cancel_stocktake" => (id(args)?, StocktakeAction::Cancel),
        "finish" => (id(args)?, StocktakeAction::Finish),
        "enrol" | "redeem" => {
            let (device, code) = (args.word("a name")?.parse()?, hash(args, "a code")?);
            let action = if name == "enrol" {
                EnrolmentAction::Create { code, store: args.word("a store")?.parse()? }
            } else {
                EnrolmentAction::Redeem { code, secret: hash(args, "a secret")? }
            };
            return Ok(Some(Command::Enrolment { name: device, action: Box::new(action) }));
        }
        _ => return super::actions::command(name, args),
    };
    Ok(Some(Command::Stocktake { stocktake, action }))
}

/// Parses any number of `ID ITEM QTY`. The options apply to all of them.
fn tallies(args: &mut Args) -> Result<Vec<TallyRequest>, Failure> {
    let (place, counted_at) = (args.parse("place")?, args.parse("counted_at")?.map(UtcMillis));
    let (revision, withdrawn) = (args.parse("revision")?.unwrap_or(0), args.flag("withdrawn"));
    let mut tallies = Vec::new();
    while let Some(id) = args.more() {
        let mut tally =
            TallyRequest::new(id.parse()?, goods(args.word("an item")?.parse()?), args.number("a quantity")?);
        (tally.occurred_at, tally.revision, tally.withdrawn) = (counted_at, revision, withdrawn);
        tally.place.clone_from(&place);
        tallies.push(tally);
    }
    Ok(tallies)
}

impl Shop {
    /// Formats all lines of a stocktake.
    pub(super) fn stocktake_lines(&self, args: &mut Args) -> Result<String, Failure> {
        let mut lines = Vec::new();
        for query in self.line_queries(id(args)?) {
            lines.push(query.run(|seq| Ok::<_, Infallible>(self.record(seq)))?.show());
        }
        Ok(lines.join("\n"))
    }

    /// Looks up the counts of the named items, or of all lines, and returns the command that books them.
    pub(super) fn booking(&self, args: &mut Args) -> Result<Command, Failure> {
        let (stocktake, items) = (id(args)?, args.rest()?);
        let mut counts = Vec::new();
        for query in self.line_queries(stocktake) {
            if items.is_empty() || items.contains(query.item()) {
                counts
                    .push((query.item().clone(), query.lookup(|seq| Ok::<_, Infallible>(self.record(seq)))?));
            }
        }
        Ok(Command::Stocktake { stocktake, action: StocktakeAction::Book(counts) })
    }

    /// Reads one line at a time, which exercises every cursor.
    fn line_queries(&self, stocktake: StocktakeId) -> Vec<LineQuery> {
        let (mut queries, mut next) = (Vec::new(), Some(LineCursor::Counted(None)));
        while let Some(cursor) = next {
            let scan = self.live.scan_stocktake(stocktake, &cursor, 1);
            queries.extend(scan.lines.into_iter().map(|(_, query)| query));
            next = scan.resume;
        }
        queries
    }

    fn record(&self, seq: Seq) -> Record {
        self.ledger.iter().find(|record| record.seq() == seq).expect("the script keeps every record").clone()
    }
}
