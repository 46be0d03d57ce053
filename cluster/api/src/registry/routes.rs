//! The routes of webhook subscriptions and dead letters, with their batch operations and OpenAPI descriptions.

use holdfast_model::{Command, DeadLetterId, LetterAction, SubscriptionAction, SubscriptionId};

use super::bodies::{NewDeadLetter, NewFilteredSubscription};
use crate::wire::operation::operations;
use crate::wire::parameters::Retire;
use crate::wire::route::{ADMIN, STOCK, families};

// Columns: method, path, what the caller needs, where the store is named.
families! {
    /// Routes for subscriptions and dead letters. Reads need the admin role too, because they can reveal webhook secrets.
    /// The exception is the list of dead letters, in which the stock role sees those that came from a store.
    RegistryRoute {
        Subscribe: ("POST", "/subscriptions", ADMIN, Named),
        ListSubscriptions: ("GET", "/subscriptions", ADMIN, Parameter),
        GetSubscription: ("GET", "/subscriptions/{subscriptionId}", ADMIN, AllStores),
        Unsubscribe: ("DELETE", "/subscriptions/{subscriptionId}", ADMIN, Named),
        KeepLetter: ("POST", "/dead-letters", ADMIN, Named),
        ListLetters: ("GET", "/dead-letters", STOCK, Parameter),
        GetLetter: ("GET", "/dead-letters/{deadLetterId}", ADMIN, AllStores),
        RemoveLetter: ("DELETE", "/dead-letters/{deadLetterId}", ADMIN, AllStores),
        RequeueLetter: ("POST", "/dead-letters/{deadLetterId}/requeue", ADMIN, AllStores),
        GroupLetters: ("GET", "/dead-letter-groups", STOCK, Parameter),
    }
}

operations! {
    registry_commands:

    Command::Subscription {
        action: SubscriptionAction::Subscribe { .. } | SubscriptionAction::SubscribeToSignals { .. }, ..
    } =>
        "subscribe" [] (body: NewFilteredSubscription) => body.into_command()?;
    Command::Subscription { action: SubscriptionAction::Unsubscribe, .. } =>
        "unsubscribe" ["subscriptionId" subscription: SubscriptionId] (_: Retire) =>
        Command::Subscription { subscription, action: SubscriptionAction::Unsubscribe };
    Command::DeadLetter { action: LetterAction::Keep { .. }, .. } =>
        "deadLetter" [] (body: NewDeadLetter) => body.into_command()?;
    Command::DeadLetter { action: LetterAction::Requeue, .. } =>
        "requeueDeadLetter" ["deadLetterId" letter: DeadLetterId] (_: Retire) =>
        Command::DeadLetter { letter, action: LetterAction::Requeue };
    Command::DeadLetter { action: LetterAction::Remove, .. } =>
        "removeDeadLetter" ["deadLetterId" letter: DeadLetterId] (_: Retire) =>
        Command::DeadLetter { letter, action: LetterAction::Remove };
}

#[cfg(feature = "openapi")]
pub(crate) mod openapi {
    use holdfast_model::{ItemId, StoreId};

    use super::RegistryRoute;
    use crate::openapi::{DeadLetterRef, Document};
    use crate::problem::ErrorCode as Code;
    use crate::registry::{
        DeadLetter, DeadLetterGroups, DeadLetterPage, NewDeadLetter, NewFilteredSubscription, Subscription,
        SubscriptionPage, SubscriptionResult,
    };
    use crate::wire::parameters::Retire;
    use crate::wire::route::Route;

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
                    .creates::<SubscriptionResult>("The subscription")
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
                    .answers::<SubscriptionResult>(200, "The subscription.")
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
                RegistryRoute::GroupLetters => document
                    .operation(route, "deadLetterGroups", "Count dead letters by cause and item")
                    .query::<StoreId>("storeId", "Filter by store.")
                    .query::<String>("cause", "Only groups with this cause, such as `unknown_item`.")
                    .query::<ItemId>("itemId", "Only groups about this item.")
                    .query::<holdfast_model::Code>("code", "Only groups about this barcode.")
                    .query::<u64>(
                        "letters",
                        "How many of each group's oldest letters to list. Defaults to 1.",
                    )
                    .pages()
                    .looks()
                    .answers::<DeadLetterGroups>(200, "The largest groups."),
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
}
