//! Parses the script commands, command options and scope checks that model version 7 adds.

use std::sync::Arc;

use holdfast_model::{
    Command, CommandOptions, Line, Reverse, RowKey, Seq, StoreEvent, StoreEventKind, StoreId, UtcMillis,
};

use super::args::{self, Args, Failure};
use super::requests::event;

/// The command that `name` stands for, or `None` if it is not a command of the model.
pub fn command(name: &str, args: &mut Args) -> Result<Option<Command>, Failure> {
    let (store, kind) = match name {
        "reverse" => {
            let seq = Seq(args.number("a sequence number")?);
            let reason = args.take("reason").as_deref().unwrap_or("mistake").parse()?;
            return Ok(Some(Reverse::command(seq, reason)));
        }
        "void" => {
            let store = args.word("a store")?.parse()?;
            (store, StoreEventKind::Void { event: args.word("an event")?.parse()? })
        }
        "handed_over" => {
            let (order, lines) = (args.order()?, args.lines()?);
            let store = lines.first().ok_or("a line is missing")?.store.clone();
            let items = lines.into_iter().map(|line| (line.item, line.qty)).collect();
            (store, StoreEventKind::Fulfillment { order, items })
        }
        "delivered" => {
            let (transfer, Line { store, item, qty }) = (args.transfer()?, one_line(args)?);
            (store, StoreEventKind::Receipt { transfer, item, qty })
        }
        "brought_back" => {
            let (order, Line { store, item, qty }) = (args.order()?, one_line(args)?);
            (store, StoreEventKind::Return { order, item, qty })
        }
        "waste" => {
            let Line { store, item, qty } = one_line(args)?;
            (store, StoreEventKind::Waste { block: args.parse("block")?.map(args::hold), item, qty })
        }
        _ => return Ok(None),
    };
    let event = event(args)?.ok_or("event= is missing")?;
    Ok(Some(StoreEvent::new(store, event, kind).into_command()))
}

fn one_line(args: &mut Args) -> Result<Line, Failure> {
    let [line] = <[Line; 1]>::try_from(args.lines()?).map_err(|_| "exactly one line is needed")?;
    Ok(line)
}

/// Parses the command options `occurred=`, `force`, `from_block=`, `if_hold=` and `if_open=`.
pub fn options(args: &mut Args) -> Result<CommandOptions, Failure> {
    let mut options = CommandOptions::default();
    options.occurred_at = args.parse("occurred")?.map(UtcMillis);
    options.force = args.flag("force");
    options.from_block = args.parse("from_block")?.map(args::hold);
    options.if_hold = args.parse("if_hold")?.map(args::hold);
    options.if_open_qty = args.parse("if_open")?;
    Ok(options)
}

/// Parses the restrictions on a command: one `scope=` per store that the caller's API key may access, and `only_row=` for the stock row
/// in the request's URL.
pub fn add_guards(command: &mut Command, args: &mut Args) -> Result<(), Failure> {
    let stores: Arc<[StoreId]> = args.all("scope")?.into();
    if !stores.is_empty() {
        command.restrict_to_stores(&stores);
    }
    if let Some(row) = args.take("only_row") {
        let row: RowKey = args::row(&row)?;
        command.restrict_to_row(row);
    }
    Ok(())
}
