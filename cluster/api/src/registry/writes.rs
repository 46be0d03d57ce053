//! The write routes of webhook subscriptions and dead letters.
#![allow(missing_docs, reason = "a route's summary describes it")]

use holdfast_model::{Command, DeadLetterId, LetterAction, SubscriptionAction, SubscriptionId};

use crate::problem::ErrorCode::*;
use crate::wire::route::ADMIN;
use crate::wire::route::Scope::{AllStores, Named};
use crate::wire::write::BodyRule::{AbsentCheckedFirst, OptionalCheckedFirst};
use crate::wire::write::{Visitor, Write, route};
use crate::{DeadLetterRef, NewDeadLetter, NewFilteredSubscription, Retire, SubscriptionResult};

/// Visits the routes that change subscriptions and dead letters.
pub fn registry(visitor: &mut impl Visitor) {
    visitor.visit(&CREATE_SUBSCRIPTION);
    visitor.visit(&REMOVE_SUBSCRIPTION);
    visitor.visit(&KEEP_DEAD_LETTER);
    visitor.visit(&REQUEUE_DEAD_LETTER);
    visitor.visit(&REMOVE_DEAD_LETTER);
}

pub const CREATE_SUBSCRIPTION: Write<(), NewFilteredSubscription, SubscriptionResult> =
    route("POST", "/subscriptions", ADMIN, Named)
        .label("subscriptions")
        .batch_op("subscribe")
        .summary("createSubscription", "Create a subscription or rotate its secret")
        .creates("The subscription")
        .refuses(&[&[SubscriptionExists, SubscriptionsFull]])
        .command(|body, ()| body.into_command());

pub const REMOVE_SUBSCRIPTION: Write<SubscriptionId, Retire, SubscriptionResult> =
    route("DELETE", "/subscriptions/{subscriptionId}", ADMIN, Named)
        .label("subscriptions/delete")
        .batch_op("unsubscribe")
        .body(AbsentCheckedFirst)
        .summary("removeSubscription", "Delete a subscription")
        .responds("The subscription.")
        .refuses(&[&[UnknownSubscription]])
        .command(|_, subscription| {
            Ok(Command::Subscription { subscription, action: SubscriptionAction::Unsubscribe })
        });

pub const KEEP_DEAD_LETTER: Write<(), NewDeadLetter, DeadLetterRef> =
    route("POST", "/dead-letters", ADMIN, Named)
        .label("dead-letters")
        .batch_op("deadLetter")
        .summary("keepDeadLetter", "Store a dead letter")
        .creates("The dead letter")
        .refuses(&[&[DeadLetterExists, DeadLetterTooLarge, DeadLettersFull]])
        .command(|body, ()| body.into_command());

pub const REQUEUE_DEAD_LETTER: Write<DeadLetterId, Retire, DeadLetterRef> =
    route("POST", "/dead-letters/{deadLetterId}/requeue", ADMIN, AllStores)
        .label("dead-letters/requeue")
        .batch_op("requeueDeadLetter")
        .body(OptionalCheckedFirst)
        .summary("requeueDeadLetter", "Mark a dead letter for retry")
        .responds("The dead letter.")
        .refuses(&[&[UnknownDeadLetter]])
        .command(|_, letter| Ok(Command::DeadLetter { letter, action: LetterAction::Requeue }));

pub const REMOVE_DEAD_LETTER: Write<DeadLetterId, Retire, DeadLetterRef> =
    route("DELETE", "/dead-letters/{deadLetterId}", ADMIN, AllStores)
        .label("dead-letters/delete")
        .batch_op("removeDeadLetter")
        .body(AbsentCheckedFirst)
        .summary("removeDeadLetter", "Delete a dead letter")
        .responds("The dead letter.")
        .refuses(&[&[UnknownDeadLetter]])
        .command(|_, letter| Ok(Command::DeadLetter { letter, action: LetterAction::Remove }));
