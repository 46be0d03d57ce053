//! Parses the script commands for the catalog, heartbeats, re-dated deliveries, and committing, editing and picking orders.

use holdfast_model::{CatalogItem, Command, EditRequest, Heartbeat, OrderAction, Quantity, UtcMillis};

use super::args::{self, Args, Failure};
use super::requests::part;

/// The command that `name` stands for, or `None` if it is not a command of the model.
pub fn command(name: &str, args: &mut Args) -> Result<Option<Command>, Failure> {
    Ok(Some(match name {
        "catalog" => {
            let mut entry = CatalogItem::new(args.word("an item")?.parse()?);
            entry.name = args.parse("name")?;
            for (code, qty) in counted(args, "code")? {
                entry.codes.push((code.parse()?, qty));
            }
            for (item, qty) in counted(args, "part")? {
                entry.components.push((item.parse()?, qty));
            }
            Command::PutCatalogItem(Box::new(entry))
        }
        "uncatalog" => Command::DeleteCatalogItem { item: args.word("an item")?.parse()? },
        "reschedule" => Command::Reschedule {
            transfer: args.transfer()?,
            expected_at: args.parse("expected")?.map(UtcMillis),
        },
        "heartbeat" => {
            let (store, through) = (args.word("a store")?.parse()?, args.millis("a time")?);
            let mut heartbeat =
                Heartbeat::new(store, UtcMillis(through.try_into()?), args.millis("a limit")?);
            (heartbeat.backlog, heartbeat.agent) =
                (args.parse("backlog")?.unwrap_or(0), args.parse("agent")?);
            Command::Heartbeat(Box::new(heartbeat))
        }
        "unmonitor" => Command::StopMonitoring { store: args.word("a store")?.parse()? },
        "commit" => Command::Order { order: args.order()?, action: OrderAction::Commit },
        "reroute" => {
            Command::Order { order: args.order()?, action: OrderAction::Reroute { hold: args.hold_or(401)? } }
        }
        "pick" => {
            let cleared =
                args.all::<String>("clear")?.iter().map(|row| args::row(row)).collect::<Result<_, _>>()?;
            Command::Order { order: args.order()?, action: OrderAction::Pick { lines: part(args)?, cleared } }
        }
        "edit" => {
            let (order, id) = (args.order()?, args.word("an edit")?.parse()?);
            let mut edit = EditRequest::new(id, args.hold_or(301)?, args.sourced_lines()?);
            (edit.refund, edit.reason) = (args.amount()?, args.parse("reason")?);
            Command::Order { order, action: OrderAction::Edit(Box::new(edit)) }
        }
        _ => return super::stocktakes::command(name, args),
    }))
}

/// Consumes every `key=TEXT` and `key=TEXT*QTY`.
pub fn counted(args: &mut Args, key: &str) -> Result<Vec<(String, Quantity)>, Failure> {
    let parse = |value: String| {
        let (text, qty) = value.split_once('*').unwrap_or((&value, "1"));
        Ok((text.to_owned(), Quantity::new(qty.parse()?)?))
    };
    args.all::<String>(key)?.into_iter().map(parse).collect()
}
