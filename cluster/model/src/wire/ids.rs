//! Lists the store, item, event and payment ids in a command, for the checks that depend on their text: the model version gate,
//! the normalization check of binary requests, and memory estimates.

use crate::types::values::id_rules::{Rule, is_ascii_id};
use crate::{
    Action, ApiKeyAction, Command, EnrolmentAction, Event, ItemRef, LetterAction, Line, Occurred,
    OrderAction, Origin, PaymentId, RefundId, Source, StocktakeAction, StocktakeScope, StoreEventKind,
    SubscriptionAction,
};

impl Command {
    /// Whether the command has an id that is longer than 64 bytes, or has a character other than ASCII letters, digits and
    /// `- _ . : ~ @ + = ,`. Older releases cannot decode such an id, so a cluster refuses the command until it has been raised to
    /// [`crate::UNICODE_IDS_VERSION`].
    #[must_use]
    pub fn has_unicode_id(&self) -> bool {
        let mut found = false;
        self.for_each_id(|id| found |= !is_ascii_id(id));
        found
    }

    /// An id of the command that is not in Unicode Normalization Form C, if there is one. Only binary decoding can produce such an
    /// id, because it does not normalize.
    #[must_use]
    pub fn unnormalized_id(&self) -> Option<&str> {
        let mut found = None;
        self.for_each_id(|id| {
            if !id.is_ascii() && Rule::UnicodeId.normalize(id) != id {
                found = Some(id);
            }
        });
        found
    }

    /// Calls `visit` with every store, item, event and payment id. The match has no wildcard, so that a new command cannot bypass
    /// the model version gate.
    #[inline]
    pub(crate) fn for_each_id<'a>(&'a self, mut visit: impl FnMut(&'a str)) {
        match self.plain() {
            Self::StoreEvent(event) => {
                visit(event.store.as_str());
                visit(event.event.id.as_str());
                for (named, _) in event.items() {
                    if let ItemRef::Id(item) = named {
                        visit(item.as_str());
                    }
                }
                if let StoreEventKind::Substitution { replaced: (item, _), .. } = &event.kind {
                    visit(item.as_str());
                }
                if let StoreEventKind::Void { event } = &event.kind {
                    visit(event.as_str());
                }
            }
            Self::CreateSku { store, item, .. }
            | Self::Adjust { store, item, .. }
            | Self::SetPolicy { store, item, .. }
            | Self::RetireSku { store, item, .. }
            | Self::SetLowStock { store, item, .. }
            | Self::ReactivateSku { store, item } => {
                visit(store.as_str());
                visit(item.as_str());
            }
            Self::Count { store, item, event, .. }
            | Self::RecordSale { store, item, event, .. }
            | Self::Receive { store, item, event, .. } => {
                visit(store.as_str());
                visit(item.as_str());
                if let Some(Event { id, .. }) = event {
                    visit(id.as_str());
                }
            }
            Self::Fact(fact) => {
                visit(fact.store.as_str());
                visit(fact.item.as_str());
                match &fact.occurred {
                    Occurred::Event(event) => visit(event.id.as_str()),
                    Occurred::Unstated | Occurred::At(_) => {}
                }
            }
            Self::Reserve { lines, .. }
            | Self::Confirm { lines: Some(lines), .. }
            | Self::Release { lines: Some(lines), .. }
            | Self::Block { lines, .. }
            | Self::Unblock { lines: Some(lines), .. }
            | Self::Order {
                action: OrderAction::Place { lines, .. } | OrderAction::ReplaceLines { lines, .. },
                ..
            } => {
                visit_lines(lines, &mut visit);
            }
            Self::ReserveSourced { .. }
            | Self::ReplaceHoldLines { .. }
            | Self::Order {
                action: OrderAction::Checkout(_) | OrderAction::ReplaceSourced { .. } | OrderAction::Edit(_),
                ..
            } => {
                for line in self.sourced_lines() {
                    visit(match &line.source {
                        Source::Store(store) => store.as_str(),
                        Source::Group { group, .. } => group.as_str(),
                    });
                    visit(line.item.as_str());
                }
            }
            Self::Order { action: OrderAction::Fulfil { fulfillment, lines }, .. } => {
                visit(fulfillment.as_str());
                visit_lines(lines.as_deref().unwrap_or_default(), &mut visit);
            }
            Self::Order { action: OrderAction::CancelLines { refund, lines, .. }, .. } => {
                if let Some(refund) = refund {
                    visit(refund.as_str());
                }
                visit_lines(lines.as_deref().unwrap_or_default(), &mut visit);
            }
            Self::Order { action: OrderAction::RefundLines { refund }, .. } => visit(refund.as_str()),
            Self::Order { action: OrderAction::Return(request), .. } => {
                visit(request.id.as_str());
                if let Some(to) = &request.to {
                    visit(to.as_str());
                }
                visit_lines(&request.lines, &mut visit);
            }
            Self::Ship { item, from, to, .. } => {
                visit(item.as_str());
                if let Origin::Store(from) = &**from {
                    visit(from.as_str());
                }
                visit(to.as_str());
            }
            Self::SetGroup { group, stores } => {
                visit(group.as_str());
                for store in stores {
                    visit(store.as_str());
                }
            }
            Self::Action(action) => {
                if let Action::Merge(merge) = &**action {
                    visit(merge.item.as_str());
                    visit(merge.into.as_str());
                }
                if let Action::PauseWriteBack { store, .. }
                | Action::PutStore { store, .. }
                | Action::DeleteStore { store } = &**action
                {
                    visit(store.as_str());
                }
                if let Action::SetStopSale { item, .. }
                | Action::SetLaunch { item, .. }
                | Action::EndLaunch { item } = &**action
                {
                    visit(item.as_str());
                }
                if let Action::Agree(rows) = &**action {
                    visit(rows.store.as_str());
                }
                if let Action::WithdrawAgreement { store, items, .. } = &**action {
                    visit(store.as_str());
                    items.iter().map(crate::ItemId::as_str).for_each(&mut visit);
                }
                let (payment, refund) = action.ids();
                payment
                    .map(PaymentId::as_str)
                    .into_iter()
                    .chain(refund.map(RefundId::as_str))
                    .for_each(visit);
            }
            Self::Heartbeat(heartbeat) => visit(heartbeat.store.as_str()),
            Self::StopMonitoring { store } => visit(store.as_str()),
            Self::Stocktake { action, .. } => visit_stocktake(action, &mut visit),
            Self::Enrolment { action, .. } => match &**action {
                EnrolmentAction::Create { store, .. } | EnrolmentAction::CreateWithRoles { store, .. } => {
                    visit(store.as_str());
                }
                EnrolmentAction::Redeem { .. } => {}
            },
            Self::DeleteGroup { group } => visit(group.as_str()),
            Self::PutCatalogItem(entry) => {
                visit(entry.item.as_str());
                entry.components.iter().for_each(|(item, _)| visit(item.as_str()));
            }
            Self::DeleteCatalogItem { item } => visit(item.as_str()),
            Self::Order { action: OrderAction::Pick { lines, cleared }, .. } => {
                visit_lines(lines.as_deref().unwrap_or_default(), &mut visit);
                cleared.iter().flat_map(|row| [row.store.as_str(), row.item.as_str()]).for_each(visit);
            }
            Self::Transfer { item, from, to, .. } => {
                visit(item.as_str());
                visit(from.as_str());
                visit(to.as_str());
            }
            Self::Order {
                action:
                    OrderAction::Pay { payment, .. }
                    | OrderAction::PayForHold { payment, .. }
                    | OrderAction::Refund { payment },
                ..
            } => {
                visit(payment.as_str());
            }
            Self::Subscription {
                action:
                    SubscriptionAction::Subscribe { store, .. }
                    | SubscriptionAction::SubscribeToSignals { store, .. },
                ..
            }
            | Self::DeadLetter { action: LetterAction::Keep { store, .. }, .. } => visit(store.as_str()),
            Self::ApiKey { action: ApiKeyAction::Create { stores, .. }, .. } => {
                for store in stores.iter().flatten() {
                    visit(store.as_str());
                }
            }
            Self::Tick
            | Self::Qualified(_)
            | Self::Reverse(_)
            | Self::Reschedule { .. }
            | Self::Confirm { lines: None, .. }
            | Self::Release { lines: None, .. }
            | Self::Extend { .. }
            | Self::ReceiveTransfer { .. }
            | Self::CloseTransfer { .. }
            | Self::CancelTransfer { .. }
            | Self::Order {
                action:
                    OrderAction::Cancel { .. }
                    | OrderAction::Extend { .. }
                    | OrderAction::Commit
                    | OrderAction::Reroute { .. },
                ..
            }
            | Self::Unblock { lines: None, .. }
            | Self::Atomic { .. }
            | Self::ArchiveLookup(_)
            | Self::TrimArchive { .. }
            | Self::Subscription { action: SubscriptionAction::Unsubscribe, .. }
            | Self::DeadLetter { action: LetterAction::Requeue | LetterAction::Remove, .. }
            | Self::Configure { .. }
            | Self::TrimLedger { .. }
            | Self::RaiseModelVersion { .. }
            | Self::ApiKey { action: ApiKeyAction::Revoke, .. } => {}
        }
    }
}

#[inline]
fn visit_lines<'a>(lines: &'a [Line], visit: &mut impl FnMut(&'a str)) {
    for Line { store, item, .. } in lines {
        visit(store.as_str());
        visit(item.as_str());
    }
}

fn visit_stocktake<'a>(action: &'a StocktakeAction, visit: &mut impl FnMut(&'a str)) {
    match action {
        StocktakeAction::Open { store, scope, .. } => {
            visit(store.as_str());
            if let StocktakeScope::Items(items) = &**scope {
                items.iter().for_each(|item| visit(item.as_str()));
            }
        }
        StocktakeAction::Tally(tallies) | StocktakeAction::TallyAsFact(tallies) => {
            for tally in tallies {
                if let ItemRef::Id(item) = &tally.item {
                    visit(item.as_str());
                }
            }
        }
        StocktakeAction::Book(counts) => counts.iter().for_each(|(item, _)| visit(item.as_str())),
        StocktakeAction::Post(_)
        | StocktakeAction::Cancel
        | StocktakeAction::Finish
        | StocktakeAction::PostLate
        | StocktakeAction::Counter(_) => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{StoreId, codec};

    /// Builds a command with exactly this text as its item, as binary decoding does.
    fn create(item: &str) -> Command {
        let item = codec::decode(&codec::encode(item)).unwrap();
        Command::CreateSku { store: StoreId::new("S1").unwrap(), item, opening: 0 }
    }

    #[test]
    fn only_ids_that_older_releases_cannot_decode_count_as_unicode_ids() {
        for id in ["A", "a-b_c.d:e~f@g+h=i,j", &"x".repeat(64)] {
            assert!(!create(id).has_unicode_id(), "{id}");
        }
        for id in ["a b", "a/b", "3%", "ö", &"x".repeat(65)] {
            assert!(create(id).has_unicode_id(), "{id}");
        }
    }

    #[test]
    fn an_unnormalized_id_is_detected() {
        assert_eq!(create("K\u{f6}ln").unnormalized_id(), None);
        assert_eq!(create("Ko\u{308}ln").unnormalized_id(), Some("Ko\u{308}ln"));
    }
}
