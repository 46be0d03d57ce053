//! The script commands for stores' records, stop-sales, lots, launches, transfer requests, periods and the details of catalog entries.

use std::error::Error;
use std::str::FromStr;

use holdfast_model::{
    Action, Amount, Command, Cost, Inventory, ItemDetails, ItemPatch, Lot, PeriodAction, PeriodBounds,
    PeriodStep, RerouteSearches, StatedLots, StoreChange, UtcMillis,
};

use super::args::{Args, Failure, number};
use super::show::Show;

/// The length of a day in the scripts on periods.
const DAY_MS: i64 = 10_000;

/// The command that `name` stands for, or `None` if it is not a command of the model.
pub fn command(name: &str, args: &mut Args) -> Result<Option<Command>, Failure> {
    let action = match name {
        "put_store" => {
            let (store, mut change) = (args.word("a store")?.parse()?, StoreChange::default());
            change.state = args.more().map(|state| serde_json::from_value(state.into())).transpose()?;
            change.name = changed(args, "name")?;
            change.paused_from = changed(args, "pause_from")?.map(|at| at.map(UtcMillis));
            change.paused_until = changed(args, "pause_until")?.map(|at| at.map(UtcMillis));
            Action::PutStore { store, change }
        }
        "delete_store" => Action::DeleteStore { store: args.word("a store")?.parse()? },
        "stop_sale" | "resume_sale" => Action::SetStopSale {
            item: args.word("an item")?.parse()?,
            reason: (name == "stop_sale").then(|| "recall".parse()).transpose()?,
        },
        "recall" | "end_recall" => Action::SetLotStopSale {
            item: args.word("an item")?.parse()?,
            code: args.word("a lot")?.parse()?,
            reason: (name == "recall")
                .then(|| args.take("reason").as_deref().unwrap_or("recall").parse())
                .transpose()?,
        },
        "launch" => Action::SetLaunch {
            item: args.word("an item")?.parse()?,
            starts_at: args.parse("starts")?.map(UtcMillis),
            limit_per_owner: args.parse::<u64>("limit")?.map(TryInto::try_into).transpose()?,
        },
        "end_launch" => Action::EndLaunch { item: args.word("an item")?.parse()? },
        "ship_request" => Action::ShipRequest {
            transfer: args.transfer()?,
            qty: args.more().map(|qty| number(&qty)).transpose()?,
        },
        "time_zone" => Action::SetTimeZone(args.word("a zone")?.parse()?),
        "close_period" => {
            let through: i64 = args.word("a day")?.parse()?;
            let (time_zone, end) = ("Europe/Madrid".parse()?, UtcMillis((through + 1) * DAY_MS - 1));
            let bounds = Some(PeriodBounds { time_zone, end, trimmed_until: None });
            Action::Period(PeriodAction::Close { through, accepts_loss: false, bounds })
        }
        "reopen" => Action::Period(PeriodAction::Reopen { through: args.word("a day")?.parse()? }),
        "advance" => {
            let close = number(&args.word("a close")?)?;
            let (mut averages, seals) = (Vec::new(), args.flag("seal"));
            while let Some(item) = args.more() {
                let amount = Amount::new(number(&args.word("an average")?)?, "EUR".parse()?)?;
                averages.push((item.parse()?, amount.into()));
            }
            let step = match seals {
                true => PeriodStep::Seal { parts: 1, first_movement_at: None },
                false if averages.is_empty() => PeriodStep::Continue,
                false => PeriodStep::Averages(0, averages),
            };
            Action::Period(PeriodAction::Advance { close, step })
        }
        _ => return Ok(None),
    };
    Ok(Some(action.into()))
}

pub fn item_details(args: &mut Args) -> Result<Option<ItemDetails>, Failure> {
    let mut details = ItemDetails::default();
    (details.category, details.supplier) = (changed(args, "category")?, changed(args, "supplied_by")?);
    let per = args.parse::<u64>("cost_per")?.unwrap_or(1).try_into()?;
    let cost = args.amount_of("cost")?.map(|amount| Cost::new(amount, per));
    if args.flag("no_cost") || cost.is_some() {
        details.set_cost(cost);
    }
    details.replaces_later_costs = args.flag("replace_later");
    details.cost_from = args.parse("cost_from")?.map(UtcMillis);
    Ok((details != ItemDetails::default()).then_some(details))
}

/// Consumes every `lot=CODE@DAY*QTY`, in which each part is optional. Day 0 is 1 January 1970.
pub fn lots(args: &mut Args) -> Result<Option<StatedLots>, Failure> {
    let mut stated = StatedLots::default();
    for text in args.all::<String>("lot")? {
        let (lot, qty) = text.split_once('*').unwrap_or((&text, "0"));
        let (code, day) = lot.split_once('@').map_or((lot, None), |(code, day)| (code, Some(day)));
        let lot = Lot { code: code.parse().ok(), expires_on: day.map(str::parse).transpose()? };
        stated.lots.push((lot, number(qty)?));
    }
    Ok((!stated.lots.is_empty()).then_some(stated))
}

/// `keeps=name,codes,parts` makes a put a patch.
pub fn item_patch(args: &mut Args) -> Result<Option<ItemPatch>, Failure> {
    let Some(kept) = args.take("keeps") else { return Ok(None) };
    let mut patch = ItemPatch::default();
    [patch.keep_name, patch.keep_codes, patch.keep_components] =
        ["name", "codes", "parts"].map(|field| kept.contains(field));
    for (code, qty) in super::order_life::counted(args, "add_code")? {
        patch.added_codes.push((code.parse()?, qty));
    }
    patch.removed_codes = args.all("remove_code")?;
    Ok(Some(patch))
}

/// The value `none` removes a field.
#[expect(clippy::option_option, reason = "it is the form of the model's changes")]
fn changed<T: FromStr<Err: Error + 'static>>(
    args: &mut Args,
    key: &str,
) -> Result<Option<Option<T>>, Failure> {
    Ok(args.take(key).map(|text| (text != "none").then(|| text.parse()).transpose()).transpose()?)
}

pub fn query(inventory: &Inventory, name: &str, args: &mut Args) -> Result<Vec<String>, Failure> {
    Ok(match name {
        "store_records" => Vec::from_iter(inventory.store_records().map(|(store, it)| {
            let [from, until] = [it.paused_from, it.paused_until]
                .map(|at| at.map_or_else(String::new, |at| at.0.to_string()));
            let name = it.name.as_ref().map_or("without a name", |name| name.as_str());
            format!("{store} {name}: {}, pause {from}..{until}", it.state.name())
        })),
        "costs" => {
            let tags = inventory.item_tags(&args.word("an item")?.parse()?);
            let costs = tags.costs().into_iter().map(|(from, cost)| {
                let per =
                    cost.filter(|cost| cost.is_exact()).map_or_default(|cost| format!(" per {}", cost.per()));
                format!(
                    "{}{per} from {}",
                    cost.map_or_else(|| "none".to_owned(), |cost| cost.amount().show()),
                    from.0
                )
            });
            vec![Vec::from_iter(costs).join(", ")]
        }
        "stopped_items" => inventory.stopped_items().iter().map(ToString::to_string).collect(),
        "recalls" => Vec::from_iter(inventory.stopped_lots().iter().filter_map(|it| {
            Some(format!(
                "{} {} since {}: {}",
                it.item.as_ref()?,
                it.code.as_ref()?,
                it.since.0,
                it.reason.as_ref()?
            ))
        })),
        "has_lots" => {
            let has_dates = inventory.has_had_expiry(&args.word("an item")?.parse()?);
            vec![format!("any lots: {}, dates of the item: {has_dates}", inventory.has_lots())]
        }
        "counted" => {
            let item = args.word("an item")?.parse()?;
            let mut text = format!("{item}: owners {}", inventory.launch_owners(&item));
            while let Some(owner) = args.more() {
                text = format!("{text}, {owner} has {}", inventory.launch_units(&item, &owner.parse()?));
            }
            vec![text]
        }
        "upcoming" => {
            let starts = inventory.upcoming_starts(inventory.now().to_utc(0));
            starts.iter().map(|(item, start)| format!("{item} starts at {}", start.0)).collect()
        }
        "stays" => {
            let (order, store) = (args.order()?, args.word("a store")?.parse()?);
            let reason = inventory.stay_reason(order, &store, &mut RerouteSearches::default());
            Vec::from_iter(reason.map(|reason| reason.name().to_owned()))
        }
        _ => return Err(format!("no such command: {name}").into()),
    })
}
