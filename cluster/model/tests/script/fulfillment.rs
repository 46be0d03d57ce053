//! Parses the script commands that model version 5 adds. `requests` parses the new options of older commands.

use holdfast_model::{Checkout, Command, FulfillmentMode, Goods, HoldId, OrderAction, ReturnRequest};

use super::args::{self, Args, Failure};
use super::requests::part;

/// The command that `name` stands for, or `None` if it is not a command of the model.
pub fn command(name: &str, args: &mut Args) -> Result<Option<Command>, Failure> {
    Ok(Some(match name {
        "hold_lines" => Command::ReplaceHoldLines { hold: args.hold()?, lines: args.sourced_lines()? },
        "block" => Command::Block {
            hold: args.hold()?,
            lines: args.lines()?,
            reason: args.take("reason").as_deref().unwrap_or("damaged").parse()?,
            reference: args.parse("ref")?,
        },
        "unblock" | "write_off" => Command::Unblock {
            hold: args.hold()?,
            lines: part(args)?,
            write_off: name == "write_off",
            reason: args.parse("reason")?,
            reference: args.parse("ref")?,
        },
        "group" => {
            let (group, mut stores) = (args.word("a group")?.parse()?, args.rest()?);
            // `stores=N` stands for S1 to SN.
            for number in 1..=args.parse("stores")?.unwrap_or(0_u32) {
                stores.push(format!("S{number}").parse()?);
            }
            Command::SetGroup { group, stores }
        }
        "delete_group" => Command::DeleteGroup { group: args.word("a group")?.parse()? },
        "marker" => Command::Atomic { commands: args.number("a number of commands")?.try_into()? },
        "extend_order" | "fulfil" | "cancel_lines" | "refund_lines" | "return" => {
            Command::Order { order: args.order()?, action: order_action(name, args)? }
        }
        _ => return super::shop_floor::command(name, args),
    }))
}

fn order_action(name: &str, args: &mut Args) -> Result<OrderAction, Failure> {
    Ok(match name {
        "extend_order" => OrderAction::Extend { ttl_ms: args.millis("a time to live")? },
        "fulfil" => {
            OrderAction::Fulfil { fulfillment: args.word("a fulfillment")?.parse()?, lines: part(args)? }
        }
        "cancel_lines" => OrderAction::CancelLines {
            refund: args.parse("refund")?,
            lines: part(args)?,
            amount: args.amount()?,
            reason: args.parse("reason")?,
        },
        "refund_lines" => OrderAction::RefundLines { refund: args.word("a refund")?.parse()? },
        _ => {
            let mut request = ReturnRequest::new(args.word("a return")?.parse()?, args.lines()?);
            request.to = args.parse("to")?;
            request.block = args.parse("block")?.map(args::hold);
            request.reason = args.parse("reason")?;
            OrderAction::Return(Box::new(request))
        }
    })
}

/// Parses the checkout options of a `place` command: `deferred`, `cart=` and lines from a store group. `None` if it has none of them.
pub fn checkout(hold: HoldId, args: &mut Args) -> Result<Option<Checkout>, Failure> {
    let is_deferred = args.flag("deferred");
    let goods = match args.parse("cart")? {
        Some(cart) => Goods::Cart(args::hold(cart)),
        None if is_deferred || args.has_group_lines() => Goods::Lines { hold, lines: args.sourced_lines()? },
        None => return Ok(None),
    };
    Ok(Some(Checkout::new(
        goods,
        if is_deferred { FulfillmentMode::Deferred } else { FulfillmentMode::Immediate },
    )))
}
