//! Parses the actions and the tagged options, and reads the fields that need model version 8 or later.

use holdfast_model::{
    Action, AgentReport, ApiKeyAction, Command, DeadLetterId, LetterCause, LetterKind, Merge, MergeBalances,
    Owed, RoleName, RunId, ScaleLabel, Seq, TaggedOptions, Unit, UtcMillis, WriteBackMode,
};
use uuid::Uuid;

use super::args::{Args, Failure, number};
use super::show::{self, Show};
use super::stocktakes::hash;
use super::{Shop, nothing, queries};

/// The command that `name` stands for, or `None` if it is not a command of the model.
pub fn command(name: &str, args: &mut Args) -> Result<Option<Command>, Failure> {
    let action = match name {
        "request_refund" => Action::Refund {
            order: args.order()?,
            refund: args.word("a refund")?.parse()?,
            amount: args.amount()?.ok_or("amount= is missing")?,
            payment: args.parse("payment")?,
            reason: args.parse("reason")?,
        },
        "chargeback" => Action::Chargeback { order: args.order()?, payment: args.payment()? },
        "dispute_won" => Action::ReverseChargeback { order: args.order()?, payment: args.payment()? },
        "release_refund" => {
            Action::ReleaseRefund { order: args.order()?, refund: owed(args)?, amount: args.amount()? }
        }
        "dismiss_refund" => Action::DismissRefund { order: args.order()?, refund: owed(args)? },
        "merge" => {
            let balances = args.flag("add").then_some(MergeBalances::Add);
            let balances = balances.or(args.flag("keep").then_some(MergeBalances::Keep));
            let mut merge =
                Merge::new(args.word("an item")?.parse()?, args.word("its target")?.parse()?, balances);
            merge.max_stores = args.parse("max_stores")?.unwrap_or(merge.max_stores);
            Action::Merge(merge)
        }
        "scale_labels" => Action::SetScaleLabels {
            rules: std::iter::from_fn(|| args.more()).map(ScaleLabel::new).collect(),
        },
        "create_key" | "revoke_key" => {
            let key = args.word("a name")?.parse()?;
            let action = if name == "create_key" {
                ApiKeyAction::Create {
                    secret: hash(args, "a secret")?,
                    roles: RoleName::Stock.into(),
                    stores: None,
                }
            } else {
                ApiKeyAction::Revoke
            };
            return Ok(Some(Command::ApiKey { name: key, action }));
        }
        "pause_write_back" | "resume_write_back" => Action::PauseWriteBack {
            store: args.word("a store")?.parse()?,
            paused: name == "pause_write_back",
        },
        "rotate_key" => Action::RotateKey {
            name: args.word("a name")?.parse()?,
            secret: hash(args, "a secret")?,
            overlap_ms: args.millis("an overlap")?,
        },
        "expire_secrets" => {
            Action::ExpireSecrets { name: args.word("a name")?.parse()?, number: args.parse("number")? }
        }
        "amend" => Action::AmendDelivery {
            transfer: args.transfer()?,
            qty: args.quantity()?,
            expected_at: match args.take("expected").as_deref() {
                None => None,
                Some("none") => Some(None),
                Some(at) => Some(Some(UtcMillis(at.parse()?))),
            },
        },
        _ => return super::trading::command(name, args),
    };
    Ok(Some(action.into()))
}

pub fn tagged_options(args: &mut Args) -> Result<TaggedOptions, Failure> {
    let mut options = TaggedOptions::default();
    options.if_version = args.parse("if_version")?;
    options.if_record_version = args.parse("if_record")?;
    options.run = args.parse("run")?.map(run);
    options.book_entry = args.flag("book_entry");
    options.deficit = args.parse("deficit")?.unwrap_or(0);
    options.undoable = args.flag("undoable");
    options.seq_is_last_seen = args.flag("last_seen");
    options.staff = args.parse("staff")?;
    options.own_only = args.flag("own_only");
    options.qty_counts =
        args.take("counts").map(|name| serde_json::from_value(name.to_uppercase().into())).transpose()?;
    options.letter_cause = letter_cause(args)?.map(Box::new);
    options.agent_report = agent_report(args)?.map(Box::new);
    options
        .closed_notices
        .extend(args.parse("closes")?.map(|number| DeadLetterId::from_uuid(Uuid::from_u128(number))));
    options.correction = args.flag("correction");
    options.tracked = args.parse("tracked")?;
    let decimals = args.parse("decimals")?.unwrap_or(0);
    options.unit = args.take("unit").map(|name| Unit::new(name, decimals).ok());
    options.keep_quantities = args.flag("keep_quantities");
    options.refunded = args.amount_of("refunded")?;
    options.requested = args.flag("requested");
    options.require_known_stores = args.parse("known_stores")?;
    options.receipt_notices = args.parse("receipt_notices")?;
    options.blind = args.parse("blind")?.unwrap_or(false);
    options.item_details = super::trading::item_details(args)?.map(Box::new);
    options.item_patch = super::trading::item_patch(args)?.map(Box::new);
    options.lots = super::trading::lots(args)?.map(Box::new);
    Ok(options)
}

fn agent_report(args: &mut Args) -> Result<Option<AgentReport>, Failure> {
    let Some(mode) = args.take("write_back") else { return Ok(None) };
    let mut report = AgentReport::default();
    report.mode = Some(serde_json::from_value::<WriteBackMode>(mode.to_uppercase().into())?);
    let differing: Option<u64> = args.parse("differing")?;
    report.compared_rows = differing.map(|_| 16);
    report.differing_rows = differing.unwrap_or(0);
    report.ready_after_ms = 2000;
    Ok(Some(report))
}

fn letter_cause(args: &mut Args) -> Result<Option<LetterCause>, Failure> {
    let Some(code) = args.parse("cause")? else { return Ok(None) };
    let mut cause = LetterCause::new(LetterKind::Failure, code);
    cause.event = args.parse("of_event")?;
    cause.item = args.parse("of_item")?;
    cause.barcode = args.parse("of_code")?;
    Ok(Some(cause))
}

/// A posted stocktake's run has the stocktake's number.
fn run(number: u64) -> RunId {
    RunId::from_uuid(Uuid::from_u128(number.into()))
}

impl Shop {
    /// Other commands omit the tagged fields, so that a script has the same output at every version unless it asks for them.
    pub(super) fn read_tagged(&self, name: &str, args: &mut Args) -> Result<String, Failure> {
        let shown = match name {
            "account" => self.live.order(args.order()?).and_then(|order| Some(order.detail?.tagged.show())),
            "links" => {
                let first = args.number("a sequence number")?;
                let seqs = Seq(first)..=Seq(args.more().map_or(Ok(u64::MAX), |last| number(&last))?);
                let movements = self.movements().filter(|movement| seqs.contains(&movement.seq));
                Some(Vec::from_iter(movements.map(show::links)).join("\n"))
            }
            "run" => {
                let records = self.live.run_records(run(args.number("a run")?));
                records.map(|(first, last)| format!("from {} to {}", first.show(), last.show()))
            }
            "key_of" => self.live.api_key_of_any_secret(&hash(args, "a secret")?).map(|(key, lifetime)| {
                let now = self.live.now().to_utc(self.live.utc_offset_ms().unwrap_or_default());
                let lifetime = lifetime.unwrap_or_default();
                match lifetime.expires_at {
                    None => key.name.to_string(),
                    Some(at) if lifetime.is_expired(now) => format!("{}, expired at {}", key.name, at.0),
                    Some(at) => format!("{}, until {}", key.name, at.0),
                }
            }),
            "pending" => Some(format!("pending lines {}", self.live.pending_match_lines())),
            "transfer_ref" => {
                let transfer = self.live.transfer(args.transfer()?);
                transfer.and_then(|it| it.detail.tagged.reference).map(|it| format!("ref {it}"))
            }
            _ => return queries::query(&self.live, name, args),
        };
        Ok(shown.filter(|text| !text.is_empty()).unwrap_or_else(nothing))
    }
}

fn owed(args: &mut Args) -> Result<Owed, Failure> {
    Ok(match args.parse("payment")? {
        Some(payment) => Owed::Payment(payment),
        None => Owed::Refund(args.word("a refund")?.parse()?),
    })
}
