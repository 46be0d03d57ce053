//! Creates an API key.

use crate::admission::work::PAIR;
use crate::commands::prelude::*;
use crate::{MAX_KEY_STORES, Roles, SecretHash};

pub struct CreateKey<'a> {
    pub name: &'a Actor,
    pub secret: SecretHash,
    pub roles: Roles,
    /// The stores that the key is restricted to, if any.
    pub stores: Option<&'a [StoreId]>,
}

impl<'a> Handler<'a> for CreateKey<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties::administrative(Target::ApiKey(self.name))
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        self.stores.unwrap_or_default().iter().map(StoreId::as_str).for_each(visit);
    }

    fn work(&self, scale: &Scale<'_>) -> Work {
        scale.once().plus(self.stores.map_or(0, <[_]>::len).min(MAX_KEY_STORES) as u64 * PAIR)
    }

    fn retry(&self, state: &Inventory, _: &Step, _: &Context<'_>) -> Retry {
        let known = state.api_keys.get(self.name).map(|key| (key.secret, key.roles, key.stores.as_deref()));
        let is_reached = known == Some((self.secret, self.roles, self.stores));
        retry_if(is_reached, Outcome::ApiKeyCreated(self.name.clone()), 0)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        state.create_api_key(self.name, self.secret, self.roles, self.stores)
    }
}
