//! Parses script commands into requests to the model.

use holdfast_model::{
    Command, ConfigChange, CountBasis, Direction, Event, Fact, FactKind, Fetched, HoldId, LetterAction,
    LetterBody, Line, Occurred, OrderAction, OrderId, Origin, PaymentOutcome, ReceiptKind, Request, RowKey,
    Seq, Setting, Signal, Signals, SubscriptionAction, UtcMillis, fingerprint,
};
use uuid::Uuid;

use super::args::{self, Args, Failure, millis, number};
use super::{Shop, fulfillment, key, shop_floor};

/// The offsets of default hold ids: order 1 gets hold 101, and hold 201 when its lines are replaced.
const ORDER_HOLDS: u64 = 100;
const REPLACED_HOLDS: u64 = 200;

impl Shop {
    /// The requests for the script command `name`, or `None` if it is not a command of the model.
    pub(super) fn request(&self, name: &str, args: &mut Args) -> Result<Option<Vec<Request>>, Failure> {
        if name == "crowd" {
            return crowd(args).map(Some);
        }
        // A server-generated id is not part of the request fingerprint, which is used to recognise a retry.
        let generated = args.take("generated").map(|id| number(&id)).transpose()?;
        let Some(mut command) = self.command(name, generated.is_some(), args)? else { return Ok(None) };
        if matches!(command, Command::RecordSale { .. } | Command::Receive { .. } | Command::Count { .. })
            && let Some(at) = args.parse("occurred")?
        {
            command = with_time(command, UtcMillis(at))?;
        }
        let options = shop_floor::options(args)?;
        let seen = fingerprint(&as_sent(&command).with_options(options.clone()));
        command = command.with_options(options);
        shop_floor::add_guards(&mut command, args)?;
        self.look_up(&mut command)?;
        match (&mut command, generated) {
            (Command::Reserve { hold, .. } | Command::ReserveSourced { hold, .. }, Some(id)) => {
                *hold = args::hold(id);
            }
            (Command::Order { order, action: OrderAction::Place { hold, .. } }, Some(id)) => {
                (*order, *hold) = (args::order(id), args::hold(ORDER_HOLDS + id));
            }
            _ => {}
        }
        let key = args.take("key").map(|text| key(&text, seen));
        let actor = args.parse("by")?;
        Ok(Some(vec![Request { command, key, actor }]))
    }

    fn command(&self, name: &str, generated: bool, args: &mut Args) -> Result<Option<Command>, Failure> {
        Ok(Some(match name {
            "tick" => Command::Tick,
            "reserve" => reserve(generated, args)?,
            "confirm" => {
                let reacquire = args.flag("reacquire");
                Command::Confirm { hold: args.hold()?, lines: part(args)?, reacquire }
            }
            "release" => {
                Command::Release { hold: args.hold()?, lines: part(args)?, reason: args.parse("reason")? }
            }
            "extend" => Command::Extend { hold: args.hold()?, ttl_ms: args.millis("how long")? },
            "create" | "adjust" | "count" | "sale" | "receive" | "policy" | "retire" | "reactivate"
            | "remove" => {
                let row = args.row()?;
                self.row_command(name, row, args)?
            }
            "place" => place(generated, args)?,
            "lines" | "pay" | "cancel_order" | "refund" => order_command(name, args)?,
            "subscribe" | "unsubscribe" => subscription_command(name, args)?,
            "keep" | "requeue" | "drop" => letter_command(name, args)?,
            "ship" | "expect" | "arrive" | "close" | "cancel" => transfer_command(name, args)?,
            "configure" => Command::Configure { changes: changes(args)? },
            "trim" => Command::TrimLedger { before: Seq(args.number("a sequence")?) },
            "raise" if args.flag("current") => Command::RaiseModelVersion { to: self.live.model_version() },
            "raise" => Command::RaiseModelVersion { to: u32::try_from(args.number("a version")?)? },
            _ => return fulfillment::command(name, args),
        }))
    }

    fn row_command(&self, name: &str, row: RowKey, args: &mut Args) -> Result<Command, Failure> {
        let expected_version = args.parse("version")?;
        let RowKey { store, item } = row.clone();
        Ok(match name {
            "create" => {
                let opening = args.word("the opening stock")?;
                Command::CreateSku { store, item, opening: number(&opening)? }
            }
            "adjust" => Command::Adjust {
                store,
                item,
                delta: delta(args)?,
                reason: args.take("reason").as_deref().unwrap_or("shrinkage").parse()?,
                reference: args.parse("ref")?,
                expected_version,
            },
            "count" => Command::Count {
                store,
                item,
                counted: number(&args.word("what was counted")?)?,
                as_of: self.basis(&row, args)?,
                reason: args.parse("reason")?,
                reference: args.parse("ref")?,
                event: event(args)?,
            },
            "sale" => {
                let (qty, reason, reference) = (args.quantity()?, args.parse("reason")?, args.parse("ref")?);
                Command::RecordSale { store, item, qty, reason, reference, event: event(args)? }
            }
            "receive" => {
                let kind = if args.flag("return") { ReceiptKind::Return } else { ReceiptKind::Delivery };
                let (qty, reason, reference) = (args.quantity()?, args.parse("reason")?, args.parse("ref")?);
                Command::Receive { store, item, qty, kind, reason, reference, event: event(args)? }
            }
            "policy" => {
                let units = |text: Option<String>| text.map(|text| number(&text)).transpose();
                let safety_stock = units(args.take("safety"))?;
                let backorder_limit = units(args.take("backorder"))?;
                match args.take("low") {
                    None => {
                        Command::SetPolicy { store, item, safety_stock, backorder_limit, expected_version }
                    }
                    Some(level) => {
                        let low_stock_at = units(Some(level).filter(|level| level != "none"))?;
                        Command::SetLowStock {
                            store,
                            item,
                            low_stock_at,
                            safety_stock,
                            backorder_limit,
                            expected_version,
                        }
                    }
                }
            }
            "reactivate" => Command::ReactivateSku { store, item },
            _ => Command::RetireSku { store, item, remove: name == "remove" },
        })
    }

    /// Attaches the ledger data that a late stock count, a reversal or a voided event needs, as the leader does before proposing it.
    fn look_up(&self, command: &mut Command) -> Result<(), Failure> {
        let offset = self.utc_offset_ms.or(self.live.utc_offset_ms()).unwrap_or_default();
        let kept = || self.ledger.iter().filter(|record| record.seq() >= self.live.ledger_start());
        let read = |seq| kept().find(|record| record.seq() == seq).cloned().ok_or("a record is not kept");
        if let Some(query) = self.live.count_query(command, self.stamp.to_utc(offset)) {
            command.attach_lookup(query.run(read)?);
        }
        if let Some(query) = self.live.history(&Fetched::default()).reversal_query(command) {
            command.attach_originals(query.run(read, |movement| self.live.row_head(movement))?);
        }
        Ok(())
    }

    /// Parses the point at which a stock count was taken: the sequence number `as_of=` and the on-hand quantity then. `said=` overrides
    /// that quantity.
    fn basis(&self, row: &RowKey, args: &mut Args) -> Result<Option<CountBasis>, Failure> {
        let Some(seq) = args.parse("as_of")?.map(Seq) else { return Ok(None) };
        let on_hand = match args.parse("said")? {
            Some(said) => Some(said),
            None => self.on_hand_at(row, seq),
        };
        Ok(Some(CountBasis { seq, on_hand }))
    }
}

/// Converts a sale, receipt or stock count that has `occurred=` but no `event=` into a `Fact` command with that timestamp.
fn with_time(command: Command, at: UtcMillis) -> Result<Command, Failure> {
    let (store, item, kind, notes) = match command {
        Command::RecordSale { store, item, qty, reason, reference, .. } => {
            (store, item, FactKind::Sale(qty), (reason, reference))
        }
        Command::Receive { store, item, qty, kind, reason, reference, .. } => {
            (store, item, FactKind::Receipt(qty, kind), (reason, reference))
        }
        Command::Count { store, item, counted, as_of, reason, reference, .. } => (
            store,
            item,
            FactKind::Count { counted, as_of_seq: as_of.map(|basis| basis.seq) },
            (reason, reference),
        ),
        _ => return Err("only a fact takes occurred=".into()),
    };
    let mut fact = Fact::new(store, item, kind, Occurred::At(at));
    (fact.reason, fact.reference) = notes;
    Ok(fact.into_command())
}

/// The command as the client sent it, without the ledger data that the leader attaches.
fn as_sent(command: &Command) -> Command {
    let mut original = command.clone();
    if let Command::Count { as_of: Some(basis), .. } = &mut original {
        basis.on_hand = None;
    }
    original
}

fn place(generated: bool, args: &mut Args) -> Result<Command, Failure> {
    let nil = (OrderId::from_uuid(Uuid::nil()), HoldId::from_uuid(Uuid::nil()));
    let (order, hold) = if generated {
        nil
    } else {
        let number = args.number("an order")?;
        (args::order(number), args.hold_or(ORDER_HOLDS + number)?)
    };
    let ttl_ms = args.ttl()?;
    let (owner, reference) = (args.parse("owner")?, args.parse("ref")?);
    let action = match fulfillment::checkout(hold, args)? {
        Some(mut checkout) => {
            (checkout.ttl_ms, checkout.owner, checkout.reference) = (ttl_ms, owner, reference);
            OrderAction::Checkout(Box::new(checkout))
        }
        None => OrderAction::Place { hold, lines: args.lines()?, ttl_ms, owner, reference },
    };
    Ok(Command::Order { order, action })
}

fn order_command(name: &str, args: &mut Args) -> Result<Command, Failure> {
    let number = args.number("an order")?;
    let action = match name {
        "lines" => {
            let hold = args.hold_or(REPLACED_HOLDS + number)?;
            if args.has_group_lines() {
                OrderAction::ReplaceSourced { hold, lines: args.sourced_lines()? }
            } else {
                OrderAction::ReplaceLines { hold, lines: args.lines()? }
            }
        }
        "pay" => {
            use PaymentOutcome::{Authorized, Failed, Pending, Revoked, Succeeded};
            let reacquire = args.flag("reacquire");
            let mut others = [Failed, Pending, Authorized, Revoked].into_iter();
            let outcome = others.find(|it| args.flag(&format!("{it:?}").to_lowercase())).unwrap_or(Succeeded);
            let (payment, amount) = (args.payment()?, args.amount()?);
            match args.parse("hold")?.map(args::hold) {
                Some(hold) => OrderAction::PayForHold { hold, payment, outcome, amount, reacquire },
                None => OrderAction::Pay { payment, outcome, amount, reacquire },
            }
        }
        "cancel_order" => OrderAction::Cancel { reason: args.parse("reason")? },
        _ => OrderAction::Refund { payment: args.payment()? },
    };
    Ok(Command::Order { order: args::order(number), action })
}

fn subscription_command(name: &str, args: &mut Args) -> Result<Command, Failure> {
    let subscription = args.subscription()?;
    let action = if name == "unsubscribe" {
        SubscriptionAction::Unsubscribe
    } else {
        let store = args.word("a store")?.parse()?;
        let url = args.take("url").as_deref().unwrap_or("http://store/hook").parse()?;
        let (secret, description) = (args.secret()?, args.parse("description")?);
        let signals: Signals = args.all::<Signal>("signal")?.into_iter().collect();
        if signals.is_empty() {
            SubscriptionAction::Subscribe { store, url, secret, description }
        } else {
            SubscriptionAction::SubscribeToSignals { store, url, secret, description, signals }
        }
    };
    Ok(Command::Subscription { subscription, action })
}

/// Parses the dead-letter commands `keep`, `requeue` and `drop`. `keep` takes a store in `to=` or `from=`, and either a body text or a
/// body length in `bytes=`.
fn letter_command(name: &str, args: &mut Args) -> Result<Command, Failure> {
    let letter = args.letter()?;
    let action = match name {
        "requeue" => LetterAction::Requeue,
        "drop" => LetterAction::Remove,
        _ => {
            let (direction, store) = match (args.take("to"), args.take("from")) {
                (Some(store), None) => (Direction::ToStore, store.parse()?),
                (None, Some(store)) => (Direction::FromStore, store.parse()?),
                _ => return Err("keep takes to= or from=".into()),
            };
            let reason = args.take("reason").as_deref().unwrap_or("refused").parse()?;
            let body = match args.parse("bytes")? {
                Some(bytes) => LetterBody::new(vec![0; bytes]),
                None => LetterBody::new(args.word("a text")?.into_bytes()),
            };
            LetterAction::Keep { store, direction, reason, body }
        }
    };
    Ok(Command::DeadLetter { letter, action })
}

fn reserve(generated: bool, args: &mut Args) -> Result<Command, Failure> {
    let allow_partial = args.flag("partial");
    let hold = if generated { HoldId::from_uuid(Uuid::nil()) } else { args.hold()? };
    let ttl_ms = args.ttl()?;
    let owner = args.parse("owner")?;
    if args.has_group_lines() {
        return Ok(Command::ReserveSourced {
            hold,
            lines: args.sourced_lines()?,
            ttl_ms,
            allow_partial,
            owner,
        });
    }
    Ok(Command::Reserve { hold, lines: args.lines()?, ttl_ms, allow_partial, owner })
}

/// Parses `crowd FIRST LAST STORE/ITEM=QTY ttl=…`, which makes the same reservation for a range of hold ids in one entry.
fn crowd(args: &mut Args) -> Result<Vec<Request>, Failure> {
    let (first, last) = (args.number("the first hold")?, args.number("the last hold")?);
    let ttl_ms = args.ttl()?;
    let lines = args.lines()?;
    let reserve = |id: u64| {
        let (hold, lines) = (args::hold(id), lines.clone());
        let command = Command::Reserve { hold, lines, ttl_ms, allow_partial: false, owner: None };
        Request { command, key: None, actor: None }
    };
    Ok((first..=last).map(reserve).collect())
}

/// The lines of a partial operation. No lines mean the whole hold or order, and the flag `nothing` means an empty list.
pub(super) fn part(args: &mut Args) -> Result<Option<Vec<Line>>, Failure> {
    let is_empty_part = args.flag("nothing");
    let lines = args.lines()?;
    Ok((is_empty_part || !lines.is_empty()).then_some(lines))
}

fn delta(args: &mut Args) -> Result<i64, Failure> {
    let signed = |text: String| Ok::<_, Failure>(i64::try_from(number(&text)?)?);
    match (args.take("add"), args.take("take")) {
        (Some(add), None) => signed(add),
        (None, Some(take)) => Ok(-signed(take)?),
        _ => Err("adjust takes add= or take=".into()),
    }
}

pub(super) fn event(args: &mut Args) -> Result<Option<Event>, Failure> {
    let Some(id) = args.parse("event")? else { return Ok(None) };
    Ok(Some(Event { id, occurred_at: UtcMillis(args.parse("occurred")?.unwrap_or_default()) }))
}

fn transfer_command(name: &str, args: &mut Args) -> Result<Command, Failure> {
    let transfer = args.transfer()?;
    let at_once = args.flag("at_once");
    Ok(match name {
        "ship" | "expect" => {
            let (item, qty) = (args.word("an item")?.parse()?, args.quantity()?);
            let from = match name {
                "ship" => Origin::Store(args.parse("from")?.ok_or("from= is missing")?),
                _ => Origin::Supplier(args.parse("supplier")?),
            };
            let to = args.take("to").ok_or("to= is missing")?.parse()?;
            let (reason, reference) = (args.parse("reason")?, args.parse("ref")?);
            match (from, args.parse("expected")?.map(UtcMillis)) {
                (Origin::Store(from), None) => {
                    Command::Transfer { transfer, item, from, to, qty, at_once, reason, reference }
                }
                (from, expected_at) => Command::Ship {
                    transfer,
                    item,
                    from: Box::new(from),
                    to,
                    qty,
                    expected_at,
                    reason,
                    reference,
                },
            }
        }
        "arrive" => {
            let qty = args.more().map(|qty| qty.parse::<u64>()).transpose()?;
            Command::ReceiveTransfer { transfer, qty: qty.map(TryInto::try_into).transpose()? }
        }
        "close" => {
            let reason = args.take("reason").as_deref().unwrap_or("lost").parse()?;
            Command::CloseTransfer { transfer, reason }
        }
        _ => Command::CancelTransfer { transfer, reason: args.parse("reason")? },
    })
}

/// Parses `NAME=VALUE` settings, where each value is a number or a duration.
fn changes(args: &mut Args) -> Result<Vec<ConfigChange>, Failure> {
    let mut changes = Vec::new();
    for setting in Setting::all() {
        if let Some(value) = args.take(setting.name()) {
            let value = value.parse().or_else(|_| millis(&value))?;
            changes.push(ConfigChange { setting, value });
        }
    }
    Ok(changes)
}
