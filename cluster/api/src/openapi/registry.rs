//! Describes the node's routes for subscriptions and dead letters.

use holdfast_model::StoreId;

use super::Document;
use super::answers::{DeadLetterRef, SubscriptionRef};
use crate::routes::{RegistryRoute, Route};
use crate::{
    DeadLetter, DeadLetterPage, ErrorCode as Code, NewDeadLetter, NewFilteredSubscription, Retire,
    Subscription, SubscriptionPage,
};

const SECRETS: &str = "`1` includes the secrets.";

/// Adds the operations for subscriptions and dead letters.
pub fn describe_registry(document: &mut Document) {
    document.tag("Subscriptions and dead letters");
    for &route in RegistryRoute::ALL {
        match route {
            RegistryRoute::Subscribe => document
                .operation(route, "createSubscription", "Create a subscription or rotate its secret")
                .takes::<NewFilteredSubscription>()
                .changes()
                .creates::<SubscriptionRef>("The subscription")
                .refuses(&[Code::SubscriptionExists, Code::SubscriptionsFull]),
            RegistryRoute::ListSubscriptions => document
                .operation(route, "subscriptions", "List subscriptions")
                .query::<StoreId>("storeId", "Filter by store.")
                .query::<u64>("after", "The `next` value of the previous page.")
                .query_of("secrets", &["0", "1"], SECRETS)
                .pages()
                .looks()
                .answers::<SubscriptionPage>(200, "A page of subscriptions."),
            RegistryRoute::GetSubscription => document
                .operation(route, "subscription", "Get a subscription")
                .query_of("secrets", &["0", "1"], SECRETS)
                .looks()
                .answers::<Subscription>(200, "The subscription.")
                .refuses(&[Code::UnknownSubscription]),
            RegistryRoute::Unsubscribe => document
                .operation(route, "removeSubscription", "Delete a subscription")
                .changes()
                .answers::<SubscriptionRef>(200, "The subscription.")
                .refuses(&[Code::UnknownSubscription, Code::UnsupportedMediaType]),
            RegistryRoute::KeepLetter => document
                .operation(route, "keepDeadLetter", "Store a dead letter")
                .takes::<NewDeadLetter>()
                .changes()
                .creates::<DeadLetterRef>("The dead letter")
                .refuses(&[Code::DeadLetterExists, Code::DeadLetterTooLarge, Code::DeadLettersFull]),
            RegistryRoute::ListLetters => document
                .operation(route, "deadLetters", "List dead letters")
                .query::<StoreId>("storeId", "Filter by store.")
                .query_of("status", &["DEAD", "REQUEUED"], "Filter by status.")
                .query::<u64>("after", "The `next` value of the previous page.")
                .pages()
                .looks()
                .answers::<DeadLetterPage>(200, "A page of dead letters."),
            RegistryRoute::GetLetter => document
                .operation(route, "deadLetter", "Get a dead letter")
                .looks()
                .answers::<DeadLetter>(200, "The dead letter.")
                .refuses(&[Code::UnknownDeadLetter]),
            RegistryRoute::RemoveLetter => document
                .operation(route, "removeDeadLetter", "Delete a dead letter")
                .changes()
                .answers::<DeadLetterRef>(200, "The dead letter.")
                .refuses(&[Code::UnknownDeadLetter, Code::UnsupportedMediaType]),
            RegistryRoute::RequeueLetter => document
                .operation(route, "requeueDeadLetter", "Mark a dead letter for retry")
                .may_take::<Retire>()
                .changes()
                .answers::<DeadLetterRef>(200, "The dead letter.")
                .refuses(&[Code::UnknownDeadLetter]),
        };
    }
}
