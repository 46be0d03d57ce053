//! Draws a command of a given kind. Most commands fit the state, so that they are accepted, and some are careless or extreme.

mod admin;
mod holds;
mod lots;
mod money;
mod options;
mod orders;
mod periods;
mod rows;
mod shortages;
mod stocktakes;
mod stories;
mod trading;
mod transfers;
mod values;

use fastrand::Rng;
use holdfast_model::{
    Action, ApiKeyAction, Command, History, Inventory, LetterAction, Record, RowKey, Seq, SubscriptionAction,
    UtcMillis,
};
pub use money::RefundKeys;
pub use values::{ITEMS, parsed};

use super::kind::Kind;

/// What stays the same throughout a seed.
pub struct Habits {
    stores: usize,
    items: usize,
    has_catalog: bool,
    /// Whether every story is a long one about a payment. Single draws seldom change one refund several times.
    follows_money: bool,
    /// The share of values that are at or beyond their limit.
    extreme_percent: u8,
    /// The share of choices that ignore the state.
    careless_percent: u8,
    /// The probability of each option that concerns a command.
    option_percent: u8,
}

impl Habits {
    pub fn new(rng: &mut Rng) -> Self {
        Self {
            stores: rng.usize(2..=3),
            items: rng.usize(1..=2),
            has_catalog: rng.u8(..3) == 0,
            follows_money: rng.u8(..10) == 0,
            extreme_percent: [0, 0, 0, 4, 15, 40][rng.usize(..6)],
            careless_percent: [1, 4, 12][rng.usize(..3)],
            option_percent: [10, 25, 50][rng.usize(..3)],
        }
    }
}

/// A drawn value, or the kind of command that the state needs first.
type Drawn<T = Command> = Result<T, Kind>;

pub struct Draw<'a> {
    pub rng: &'a mut Rng,
    pub habits: &'a Habits,
    pub refund_keys: &'a mut RefundKeys,
    pub state: &'a History<'a>,
    pub ledger: &'a [Record],
}

impl Draw<'_> {
    /// A command of `kind`, or one that brings the state closer to accepting it.
    pub fn command(&mut self, kind: Kind) -> Command {
        // Without new stock, a long run would end in refusals.
        if matches!(kind, Kind::Reserve | Kind::Place | Kind::Checkout) && self.rng.bool() {
            let RowKey { store, item } = self.row_with(1);
            match self.state.row(&store, &item) {
                None => return Command::CreateSku { store, item, opening: self.number(40) },
                Some(row) if row.retired => return Command::ReactivateSku { store, item },
                Some(row) if row.sellable() < 1 => return self.command(Kind::Receive),
                Some(_) => {}
            }
        }
        match self.plain(kind) {
            Ok(command) => self.with_options(command),
            Err(prerequisite) => self.command(prerequisite),
        }
    }

    fn plain(&mut self, kind: Kind) -> Drawn {
        Ok(match kind {
            Kind::CreateSku => self.create_sku(),
            Kind::Adjust => self.adjust(),
            Kind::Count => self.fact(Self::count).into_command(),
            Kind::RecordSale => self.fact(Self::sale).into_command(),
            Kind::Receive => self.fact(Self::receipt).into_command(),
            Kind::Fact => Command::Fact(Box::new(self.fact(Self::fact_kind))),
            Kind::Agree => self.agree(),
            Kind::AdjustmentEvent => self.adjustment_event(),
            Kind::WithdrawAgreement => self.withdraw_agreement(),
            Kind::SetPolicy => self.set_policy(false),
            Kind::SetLowStock => self.set_policy(true),
            Kind::RetireSku => self.retire_sku()?,
            Kind::ReactivateSku => self.reactivate_sku()?,
            Kind::Reverse => self.reverse()?,
            Kind::Void => self.void(),
            Kind::Scan => self.scan()?,
            Kind::Reserve => self.reserve(false),
            Kind::ReserveSourced => self.reserve(true),
            Kind::Confirm => self.confirm()?,
            Kind::Release => self.release()?,
            Kind::Extend => Command::Extend { hold: self.cart()?.hold, ttl_ms: self.ttl_ms() },
            Kind::ReplaceHoldLines => self.replace_hold_lines()?,
            Kind::Block => self.block(),
            Kind::Unblock => self.unblock()?,
            Kind::WasteEvent => self.waste_event()?,
            Kind::Transfer => self.transfer(),
            Kind::Ship => self.ship(),
            Kind::ReceiveTransfer => self.receive_transfer()?,
            Kind::CloseTransfer => self.close_transfer()?,
            Kind::CancelTransfer => self.cancel_transfer()?,
            Kind::Reschedule => self.reschedule()?,
            Kind::AmendDelivery => self.amend_delivery()?,
            Kind::ShipRequest => self.ship_request(),
            Kind::ReceiptEvent => self.receipt_event()?,
            Kind::Place => self.place(),
            Kind::Checkout => self.checkout(),
            Kind::ReplaceLines => self.replace_lines(false)?,
            Kind::ReplaceSourced => self.replace_lines(true)?,
            Kind::Pay => self.pay(false)?,
            Kind::PayForHold => self.pay(true)?,
            Kind::Cancel => self.cancel()?,
            Kind::Refund => self.refund()?,
            Kind::ExtendOrder => self.extend_order()?,
            Kind::Fulfil => self.fulfil()?,
            Kind::CancelLines => self.cancel_lines()?,
            Kind::RefundLines => self.refund_lines()?,
            Kind::Return => self.take_back()?,
            Kind::Commit => self.commit()?,
            Kind::Edit => self.edit()?,
            Kind::Pick => self.pick()?,
            Kind::Reroute => self.reroute()?,
            Kind::RequestRefund => self.request_refund()?,
            Kind::Chargeback => self.chargeback()?,
            Kind::ReverseChargeback => self.reverse_chargeback()?,
            Kind::ReleaseRefund => self.release_refund()?,
            Kind::DismissRefund => self.dismiss_refund()?,
            Kind::FulfillmentEvent => self.fulfillment_event()?,
            Kind::ReturnEvent => self.return_event()?,
            Kind::TakeBack => self.take_back_event()?,
            Kind::Substitution => self.substitution_event()?,
            Kind::SetScaleLabels => self.set_scale_labels(),
            Kind::PutCatalogItem => self.put_catalog_item(),
            Kind::DeleteCatalogItem => Command::DeleteCatalogItem { item: self.any_item() },
            Kind::Merge => self.merge(),
            Kind::SetGroup if self.chance(6) => Command::SetGroup { group: self.group(), stores: Vec::new() },
            Kind::SetGroup => Command::SetGroup { group: self.group(), stores: self.stores() },
            Kind::DeleteGroup => Command::DeleteGroup { group: self.group() },
            Kind::Heartbeat => self.heartbeat(),
            Kind::PauseWriteBack => self.pause_write_back(),
            Kind::StopMonitoring => Command::StopMonitoring { store: self.store() },
            Kind::PutStore => self.put_store(),
            Kind::DeleteStore => Action::DeleteStore { store: self.store() }.into(),
            Kind::SetStopSale => self.set_stop_sale(),
            Kind::SetLotStopSale => self.set_lot_stop_sale(),
            Kind::CarryLots => self.carry_lots(),
            Kind::SetTimeZone => self.set_time_zone(),
            Kind::Period => self.period(),
            Kind::SetLaunch => self.set_launch(),
            Kind::EndLaunch => Action::EndLaunch { item: self.item_or_kit() }.into(),
            Kind::OpenStocktake => self.open_stocktake(),
            Kind::Tally => self.tally()?,
            Kind::PostStocktake => self.post_stocktake()?,
            Kind::CancelStocktake => self.cancel_stocktake()?,
            Kind::BookStocktake => self.book_stocktake()?,
            Kind::FinishStocktake => self.finish_stocktake()?,
            Kind::TallyAsFact => self.tally_as_fact()?,
            Kind::PostLateTallies => self.post_late_tallies()?,
            Kind::ReportCounter => self.report_counter()?,
            Kind::Subscribe => self.subscribe(false),
            Kind::SubscribeToSignals => self.subscribe(true),
            Kind::Unsubscribe => self.subscription(SubscriptionAction::Unsubscribe),
            Kind::KeepLetter => self.keep_letter(),
            Kind::RequeueLetter => self.letter(LetterAction::Requeue),
            Kind::RemoveLetter => self.letter(LetterAction::Remove),
            Kind::CreateApiKey => self.create_api_key(),
            Kind::RevokeApiKey => self.api_key(ApiKeyAction::Revoke),
            Kind::RotateKey => self.rotate_key()?,
            Kind::ExpireSecrets => self.expire_secrets()?,
            Kind::Enrol => self.enrol(),
            Kind::Redeem => self.redeem()?,
            Kind::Tick => Command::Tick,
            Kind::Configure => self.configure(),
            Kind::TrimLedger => Command::TrimLedger { before: self.seq() },
            Kind::TrimArchive => self.trim_archive(),
            // The generator's caller decides when the version really rises.
            Kind::RaiseModelVersion => {
                Command::RaiseModelVersion { to: self.rng.u32(..=self.state.model_version()) }
            }
            Kind::Atomic | Kind::ArchiveLookup => unreachable!("{kind:?} has no weight"),
        })
    }

    /// One of `candidates`, each half as likely as the one before. Unless the choice is careless, it `fits`.
    fn prefer<T>(&mut self, candidates: impl Iterator<Item = T>, fits: impl Fn(&T) -> bool) -> Option<T> {
        let (is_careless, skipped) = (self.is_careless(), self.rng.u32(..).trailing_zeros() as usize);
        candidates.filter(|candidate| is_careless || fits(candidate)).take(skipped + 1).last()
    }

    /// The distinct values that `id_of` finds in the ledger, the most recently used first. Their records may be archived.
    fn recent<T: PartialEq>(&self, id_of: impl Fn(&Record) -> Option<T>) -> Vec<T> {
        let mut ids = Vec::new();
        for id in self.ledger.iter().rev().filter_map(id_of) {
            if !ids.contains(&id) {
                ids.push(id);
            }
        }
        ids
    }
}

pub fn utc_now(state: &Inventory) -> UtcMillis {
    state.now().to_utc(state.utc_offset_ms().unwrap_or(0))
}

pub fn read(ledger: &[Record], seq: Seq) -> Result<Record, Seq> {
    ledger.binary_search_by_key(&seq, Record::seq).map(|position| ledger[position].clone()).map_err(|_| seq)
}
