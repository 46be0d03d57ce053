//! The read routes of webhook subscriptions and dead letters, with their OpenAPI descriptions.

use crate::wire::route::{ADMIN, STOCK, families};

// Columns: method, path, what the caller needs, where the store is named.
families! {
    /// Routes for subscriptions and dead letters. Reads need the admin role too, because they can reveal webhook secrets.
    /// The exception is the list of dead letters, in which the stock role sees those that came from a store.
    RegistryRoute {
        ListSubscriptions: ("GET", "/subscriptions", ADMIN, Parameter),
        GetSubscription: ("GET", "/subscriptions/{subscriptionId}", ADMIN, AllStores),
        ListLetters: ("GET", "/dead-letters", STOCK, Parameter),
        GetLetter: ("GET", "/dead-letters/{deadLetterId}", ADMIN, AllStores),
        GroupLetters: ("GET", "/dead-letter-groups", STOCK, Parameter),
    }
}

#[cfg(feature = "openapi")]
pub(crate) mod openapi {
    use holdfast_model::{ItemId, StoreId};

    use super::RegistryRoute;
    use crate::openapi::Document;
    use crate::problem::ErrorCode as Code;
    use crate::registry::{DeadLetter, DeadLetterGroups, DeadLetterPage, Subscription, SubscriptionPage};
    use crate::wire::route::Route;

    const SECRETS: &str = "`1` includes the secrets.";

    /// Adds the operations for subscriptions and dead letters.
    pub fn describe_registry(document: &mut Document) {
        document.tag("Subscriptions and dead letters");
        for &route in RegistryRoute::ALL {
            match route {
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
            };
        }
        crate::writes::registry(document);
    }
}
