//! Parses the arguments of a script command.

use std::collections::VecDeque;
use std::error::Error;
use std::str::FromStr;

use goldenscript::{Argument, Command};
use holdfast_model::{
    Amount, DeadLetterId, HoldId, ItemId, Line, OrderId, PaymentId, Quantity, RowKey, Secret, Source,
    SourcedLine, StoreId, SubscriptionId, TransferId, notice_id,
};
use uuid::Uuid;

pub type Failure = Box<dyn Error>;

/// A command's arguments, which the parser consumes one by one. Any that is left over is an error in the script.
pub struct Args {
    words: VecDeque<String>,
    pairs: Vec<(String, String)>,
}

impl Args {
    pub fn of(command: &Command) -> Self {
        let mut args = Self { words: VecDeque::new(), pairs: Vec::new() };
        for argument in &command.args {
            match argument {
                Argument::KeyValue(key, value) => args.pairs.push((key.clone(), value.clone())),
                other => args.words.push_back(match other {
                    Argument::Positional(word) => word.clone(),
                    unknown => unknown.to_string(),
                }),
            }
        }
        args
    }

    /// Fails if any argument was not consumed.
    pub fn finish(self) -> Result<(), Failure> {
        let pairs = self.pairs.into_iter().map(|(key, value)| format!("{key}={value}"));
        match self.words.into_iter().chain(pairs).next() {
            Some(word) => Err(format!("{word} is not an argument of this command").into()),
            None => Ok(()),
        }
    }

    pub fn word(&mut self, what: &str) -> Result<String, Failure> {
        self.words.pop_front().ok_or_else(|| format!("{what} is missing").into())
    }

    /// Consumes the next positional argument, if there is one.
    pub fn more(&mut self) -> Option<String> {
        self.words.pop_front()
    }

    /// Consumes the positional argument `word`, and returns whether it was present.
    pub fn flag(&mut self, word: &str) -> bool {
        let place = self.words.iter().position(|other| other == word);
        place.is_some_and(|place| self.words.remove(place).is_some())
    }

    /// Consumes the value of `key=`, if it is present.
    pub fn take(&mut self, key: &str) -> Option<String> {
        let place = self.pairs.iter().position(|(other, _)| other == key)?;
        Some(self.pairs.remove(place).1)
    }

    /// Consumes and parses the value of `key=`, if it is present.
    pub fn parse<T: FromStr<Err: Error + 'static>>(&mut self, key: &str) -> Result<Option<T>, Failure> {
        Ok(self.take(key).map(|value| value.parse()).transpose()?)
    }

    pub fn number(&mut self, what: &str) -> Result<u64, Failure> {
        Ok(self.word(what)?.parse()?)
    }

    pub fn signed(&mut self, what: &str) -> Result<i64, Failure> {
        Ok(self.word(what)?.parse()?)
    }

    pub fn millis(&mut self, what: &str) -> Result<u64, Failure> {
        millis(&self.word(what)?)
    }

    pub fn quantity(&mut self) -> Result<Quantity, Failure> {
        quantity(&self.word("a quantity")?)
    }

    pub fn hold(&mut self) -> Result<HoldId, Failure> {
        Ok(hold(self.number("a hold")?))
    }

    pub fn transfer(&mut self) -> Result<TransferId, Failure> {
        Ok(TransferId::from_uuid(Uuid::from_u128(u128::from(self.number("a transfer")?))))
    }

    pub fn order(&mut self) -> Result<OrderId, Failure> {
        Ok(order(self.number("an order")?))
    }

    /// The hold given by `hold=`, or the hold numbered `usual` by default.
    pub fn hold_or(&mut self, usual: u64) -> Result<HoldId, Failure> {
        Ok(hold(self.parse("hold")?.unwrap_or(usual)))
    }

    pub fn subscription(&mut self) -> Result<SubscriptionId, Failure> {
        Ok(SubscriptionId::from_uuid(Uuid::from_u128(self.number("a subscription")?.into())))
    }

    /// A number, or `STORE/EVENT` for the notice of that event's conflict.
    pub fn letter(&mut self) -> Result<DeadLetterId, Failure> {
        let word = self.word("a dead letter")?;
        Ok(match word.split_once('/') {
            Some((store, event)) => notice_id(store, event),
            None => DeadLetterId::from_uuid(Uuid::from_u128(word.parse()?)),
        })
    }

    /// Builds a webhook secret by repeating the letter given by `secret=`.
    pub fn secret(&mut self) -> Result<Secret, Failure> {
        let name = self.take("secret").ok_or("secret= is missing")?;
        Ok(format!("whsec_{}", name.repeat(32)).parse()?)
    }

    pub fn payment(&mut self) -> Result<PaymentId, Failure> {
        Ok(self.word("a payment")?.parse()?)
    }

    /// An amount as minor units and currency: `1999EUR`.
    pub fn amount(&mut self) -> Result<Option<Amount>, Failure> {
        self.amount_of("amount")
    }

    pub fn amount_of(&mut self, key: &str) -> Result<Option<Amount>, Failure> {
        let Some(text) = self.take(key) else { return Ok(None) };
        let (units, currency) = text.split_at(text.len().saturating_sub(3));
        Ok(Some(Amount::new(number(units)?, currency.parse()?)?))
    }

    pub fn row(&mut self) -> Result<RowKey, Failure> {
        row(&self.word("a row")?)
    }

    /// Consumes every `store/item=quantity` argument.
    pub fn lines(&mut self) -> Result<Vec<Line>, Failure> {
        let (lines, pairs) = self.pairs.drain(..).partition(|(key, _)| key.contains('/'));
        self.pairs = pairs;
        lines.into_iter().map(|(key, value): (String, String)| line(&key, &value)).collect()
    }

    /// Whether any `store/item=quantity` argument has a store group (`any.GROUP` or `split.GROUP`) in place of the store.
    pub fn has_group_lines(&self) -> bool {
        self.pairs.iter().any(|(key, _)| key.starts_with("any.") || key.starts_with("split."))
    }

    /// Like `lines`, but also accepts a store group in place of the store: `any.GROUP`, or `split.GROUP` to allow several stores.
    pub fn sourced_lines(&mut self) -> Result<Vec<SourcedLine>, Failure> {
        let sourced = |Line { store, item, qty }| {
            let source = match store.as_str().split_once('.') {
                Some((mode @ ("any" | "split"), group)) => {
                    Source::Group { group: group.parse()?, allow_split: mode == "split" }
                }
                _ => Source::Store(store),
            };
            Ok(SourcedLine { source, item, qty })
        };
        self.lines()?.into_iter().map(sourced).collect()
    }

    /// Consumes and parses all remaining positional arguments.
    pub fn rest<T: FromStr<Err: Error + 'static>>(&mut self) -> Result<Vec<T>, Failure> {
        self.words.drain(..).map(|word| Ok(word.parse()?)).collect()
    }

    /// Consumes and parses the value of every `key=` argument.
    pub fn all<T: FromStr<Err: Error + 'static>>(&mut self, key: &str) -> Result<Vec<T>, Failure> {
        std::iter::from_fn(|| self.parse(key).transpose()).collect()
    }

    pub fn ttl(&mut self) -> Result<Option<u64>, Failure> {
        self.take("ttl").map(|ttl| millis(&ttl)).transpose()
    }
}

pub fn hold(number: u64) -> HoldId {
    HoldId::from_uuid(Uuid::from_u128(u128::from(number)))
}

pub fn order(number: u64) -> OrderId {
    OrderId::from_uuid(Uuid::from_u128(u128::from(number)))
}

fn line(key: &str, value: &str) -> Result<Line, Failure> {
    let RowKey { store, item } = row(key)?;
    Ok(Line { store, item, qty: quantity(value)? })
}

pub fn row(text: &str) -> Result<RowKey, Failure> {
    let (store, item) = text.split_once('/').ok_or("a row is store/item")?;
    Ok(RowKey { store: StoreId::new(store)?, item: ItemId::new(item)? })
}

/// Parses a quantity. `max` stands for `MAX_TOTAL`.
fn quantity(text: &str) -> Result<Quantity, Failure> {
    Ok(Quantity::new(number(text)?)?)
}

/// Parses a number. `max` stands for `MAX_TOTAL`.
pub fn number(text: &str) -> Result<u64, Failure> {
    if text == "max" { Ok(holdfast_model::MAX_TOTAL) } else { Ok(text.parse()?) }
}

/// Parses a duration such as `30d`, `24h`, `5m`, `60s` or `1500ms` into milliseconds.
pub fn millis(text: &str) -> Result<u64, Failure> {
    let digits = text.trim_end_matches(|c: char| c.is_ascii_alphabetic());
    let unit = match &text[digits.len()..] {
        "ms" => 1,
        "s" => 1000,
        "m" => 60_000,
        "h" => 3_600_000,
        "d" => 86_400_000,
        other => return Err(format!("{other:?} is not a unit of time").into()),
    };
    Ok(digits.parse::<u64>()? * unit)
}
