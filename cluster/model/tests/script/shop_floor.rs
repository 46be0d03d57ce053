//! Parses the script commands, command options and scope checks that model version 7 adds.

use std::collections::BTreeMap;
use std::sync::Arc;

use holdfast_model::{
    Command, CommandOptions, Cost, ExpectedLine, FactKind, ItemId, ItemRef, Line, ReceiptKind, Reverse,
    RowKey, Seq, SignalBasis, StoreEvent, StoreEventKind, StoreId, UtcMillis,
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
            let items = lines.into_iter().map(|line| (goods(line.item), line.qty)).collect();
            (store, StoreEventKind::Fulfillment { order, items })
        }
        "delivered" => {
            let (transfer, Line { store, item, qty }) = (args.transfer()?, one_line(args)?);
            (store, StoreEventKind::Receipt { transfer, item: goods(item), qty })
        }
        "brought_back" => {
            let (order, Line { store, item, qty }) = (args.order()?, one_line(args)?);
            (store, StoreEventKind::Return { order, item: goods(item), qty })
        }
        "taken_back" => {
            let (order, Line { store, item, qty }) =
                (args.word("an order's reference")?.parse()?, one_line(args)?);
            (store, StoreEventKind::TakeBack { order, item: goods(item), qty })
        }
        "substituted" => {
            let order = args.order()?;
            let [old, Line { store, item, qty }] =
                <[Line; 2]>::try_from(args.lines()?).map_err(|_| "two lines are needed")?;
            (
                store,
                StoreEventKind::Substitution { order, replaced: (old.item, old.qty), item: goods(item), qty },
            )
        }
        "waste" => {
            let Line { store, item, qty } = one_line(args)?;
            (
                store,
                StoreEventKind::Waste { block: args.parse("block")?.map(args::hold), item: goods(item), qty },
            )
        }
        "gained" | "dropped" => {
            let Line { store, item, qty } = one_line(args)?;
            (store, StoreEventKind::Adjustment { item: goods(item), qty, is_gain: name == "gained" })
        }
        "scan" => {
            let (store, code) = (args.word("a store")?.parse()?, args.word("a code")?.parse()?);
            let kind = match args.word("sale, return, receipt or count")?.as_str() {
                "sale" => FactKind::Sale(args.quantity()?),
                "return" => FactKind::Receipt(args.quantity()?, ReceiptKind::Return),
                "receipt" => FactKind::Receipt(args.quantity()?, ReceiptKind::Delivery),
                _ => FactKind::Count {
                    counted: args.number("what was counted")?,
                    as_of_seq: args.parse("as_of")?.map(Seq),
                },
            };
            (store, StoreEventKind::Scan { code, kind })
        }
        _ => return super::order_life::command(name, args),
    };
    let event = event(args)?.ok_or("event= is missing")?;
    let mut event = StoreEvent::new(store, event, kind);
    (event.reason, event.reference) = (args.parse("reason")?, args.parse("ref")?);
    Ok(Some(event.into_command()))
}

/// An item that is written `code.CODE` stands for that code.
pub fn goods(item: ItemId) -> ItemRef {
    let code = item.as_str().strip_prefix("code.").and_then(|code| code.parse().ok());
    code.map_or(ItemRef::Id(item), ItemRef::Code)
}

fn one_line(args: &mut Args) -> Result<Line, Failure> {
    let [line] = <[Line; 1]>::try_from(args.lines()?).map_err(|_| "exactly one line is needed")?;
    Ok(line)
}

/// Parses the options that any command may have.
pub fn options(args: &mut Args) -> Result<CommandOptions, Failure> {
    let mut options = CommandOptions::default();
    options.occurred_at = args.parse("occurred")?.map(UtcMillis);
    options.force = args.flag("force");
    options.from_block = args.parse("from_block")?.map(args::hold);
    options.if_hold = args.parse("if_hold")?.map(args::hold);
    options.if_open_qty = args.parse("if_open")?;
    options.withdraw_count = args.flag("withdraw_count");
    if let Some(row) = args.take("if_row") {
        options.if_picked.push((args::row(&row)?, args.parse("picked")?.unwrap_or(0)));
    }
    options.planned_safety_stock = args.parse("planned")?;
    let allow_split = args.flag("reroute_split");
    options.rerouting =
        args.parse("reroute")?.map(|group| holdfast_model::Rerouting::new(group, allow_split));
    options.accept_until = args.parse("until")?.map(UtcMillis);
    options.forced =
        args.all::<String>("forced")?.iter().map(|row| args::row(row)).collect::<Result<_, _>>()?;
    let labels = args.all::<String>("label")?.into_iter().map(|label| (label.clone(), label.to_uppercase()));
    options.metadata = labels.collect::<BTreeMap<_, _>>().try_into()?;
    options.live_only = args.flag("live_only");
    options.partial = args.flag("deposit");
    options.no_refund = args.flag("no_refund");
    options.charged_back = args.all("charged_back")?;
    options.allow_excess = args.flag("excess");
    options.signal_basis = args
        .take("basis")
        .map(|basis| if basis == "shelf" { SignalBasis::Shelf } else { SignalBasis::Sellable });
    options.tagged = super::actions::tagged_options(args)?;
    options.tagged.reporter =
        args.take("reporter").map(|name| serde_json::from_value(name.to_uppercase().into())).transpose()?;
    options.tagged.order_reference = args.parse("order_ref")?;
    options.tagged.hold_refund = args.flag("hold_refund");
    options.tagged.if_short =
        args.take("if_short").map(|name| serde_json::from_value(name.to_uppercase().into())).transpose()?;
    for (item, qty) in super::order_life::counted(args, "expect")? {
        options.tagged.expected_lines.push(ExpectedLine::new(item.parse()?, qty));
    }
    options.tagged.merge = args.flag("merged");
    options.tagged.paid = args.flag("already_paid");
    options.tagged.row_receipt = args.flag("row_receipt");
    if let Some(amount) = args.amount_of("invoice")? {
        options.tagged.cost =
            Some(Cost::new(amount, args.parse::<u64>("invoice_per")?.unwrap_or(1).try_into()?));
    }
    options.tagged.keeps_qty = args.flag("keeps_qty");
    options.tagged.no_deadline = args.flag("no_deadline");
    options.tagged.is_default_ttl = args.flag("default_ttl");
    options.tagged.no_reacquire = args.flag("no_reacquire");
    options.tagged.within_launches = args.flag("within_launches");
    options.tagged.refund_failed = args.flag("has_failed");
    options.tagged.refund_key = args.parse("sent_as")?;
    options.tagged.order_events = args.flag("order_events");
    options.tagged.ranking_buffer = args.parse("ranking")?;
    options.tagged.strategy =
        args.take("strategy").map(|name| serde_json::from_value(name.to_uppercase().into())).transpose()?;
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
