//! Exchanges the code of an enrolment for the device's API key.

use crate::commands::prelude::*;
use crate::{ENROLMENT_TTL_MS, RoleName, SecretHash};

pub struct Redeem<'a> {
    pub name: &'a Actor,
    pub code: SecretHash,
    pub secret: SecretHash,
}

impl<'a> Handler<'a> for Redeem<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties { idempotent: true, ..Properties::administrative(Target::ApiKey(self.name)) }
    }

    fn retry(&self, state: &Inventory, _: &Step, _: &Context<'_>) -> Retry {
        let is_reached = state.api_keys.get(self.name).is_some_and(|key| key.secret == self.secret);
        retry_if(is_reached, Outcome::ApiKeyCreated(self.name.clone()), 0)
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        let key = state.api_keys.get(self.name).ok_or(Refusal::InvalidEnrolment)?;
        let (now, _) = state.clock.utc();
        let is_fresh = key.at_utc.is_some_and(|at| now.0 <= at.0.saturating_add_unsigned(ENROLMENT_TTL_MS));
        if key.secret != self.code.of_enrolment() || !is_fresh {
            return Err(Refusal::InvalidEnrolment);
        }
        let roles = if state.rules().enrolments_have_roles { key.roles } else { RoleName::Stock.into() };
        let stores = key.stores.clone();
        state.replace_enrolment(self.name, self.secret, roles, stores.as_deref())
    }
}
