//! Subscriptions and dead letters, as a node keeps them.

use holdfast_model::StoreId;

use super::Document;
use super::answers::{DeadLetterRef, SubscriptionRef};
use crate::routes::{RegistryRoute, Route};
use crate::{
    DeadLetter, DeadLetterPage, ErrorCode as Code, NewDeadLetter, NewSubscription, Retire, Subscription,
    SubscriptionPage,
};

const SECRETS: &str = "`1` shows the secrets.";

/// What is kept for stores.
pub fn describe_registry(document: &mut Document) {
    document.tag("Subscriptions and dead letters");
    for &route in RegistryRoute::ALL {
        match route {
            RegistryRoute::Subscribe => document
                .operation(route, "createSubscription", "A subscription, or another secret for one")
                .takes::<NewSubscription>()
                .changes()
                .creates::<SubscriptionRef>("The subscription")
                .refuses(&[Code::SubscriptionExists, Code::SubscriptionsFull]),
            RegistryRoute::ListSubscriptions => document
                .operation(route, "subscriptions", "Subscriptions")
                .query::<StoreId>("storeId", "Only this store's.")
                .query::<u64>("after", "`next` of the page before.")
                .query_of("secrets", &["0", "1"], SECRETS)
                .pages()
                .looks()
                .answers::<SubscriptionPage>(200, "Some subscriptions."),
            RegistryRoute::GetSubscription => document
                .operation(route, "subscription", "One subscription")
                .query_of("secrets", &["0", "1"], SECRETS)
                .looks()
                .answers::<Subscription>(200, "The subscription.")
                .refuses(&[Code::UnknownSubscription]),
            RegistryRoute::Unsubscribe => document
                .operation(route, "removeSubscription", "Ends a subscription")
                .changes()
                .answers::<SubscriptionRef>(200, "The subscription.")
                .refuses(&[Code::UnknownSubscription, Code::UnsupportedMediaType]),
            RegistryRoute::KeepLetter => document
                .operation(route, "keepDeadLetter", "Keeps what could not be delivered")
                .takes::<NewDeadLetter>()
                .changes()
                .creates::<DeadLetterRef>("The letter")
                .refuses(&[Code::DeadLetterExists, Code::DeadLetterTooLarge, Code::DeadLettersFull]),
            RegistryRoute::ListLetters => document
                .operation(route, "deadLetters", "Dead letters")
                .query::<StoreId>("storeId", "Only this store's.")
                .query_of("status", &["DEAD", "REQUEUED"], "Only those that stand there.")
                .query::<u64>("after", "`next` of the page before.")
                .pages()
                .looks()
                .answers::<DeadLetterPage>(200, "Some letters."),
            RegistryRoute::GetLetter => document
                .operation(route, "deadLetter", "One dead letter")
                .looks()
                .answers::<DeadLetter>(200, "The letter.")
                .refuses(&[Code::UnknownDeadLetter]),
            RegistryRoute::RemoveLetter => document
                .operation(route, "removeDeadLetter", "Takes a letter away")
                .changes()
                .answers::<DeadLetterRef>(200, "The letter.")
                .refuses(&[Code::UnknownDeadLetter, Code::UnsupportedMediaType]),
            RegistryRoute::RequeueLetter => document
                .operation(route, "requeueDeadLetter", "Marks a letter to be tried again")
                .may_take::<Retire>()
                .changes()
                .answers::<DeadLetterRef>(200, "The letter.")
                .refuses(&[Code::UnknownDeadLetter]),
        };
    }
}
