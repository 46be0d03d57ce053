//! Revokes an API key.

use crate::commands::prelude::*;

pub struct RevokeKey<'a> {
    pub name: &'a Actor,
}

impl<'a> Handler<'a> for RevokeKey<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties::administrative(Target::ApiKey(self.name))
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        let unknown = || Refusal::UnknownApiKey { name: self.name.clone() };
        let key = state.remove_api_key(self.name).ok_or_else(unknown)?;
        Ok(Success::applied(Outcome::ApiKeyRevoked(key.name)))
    }
}
