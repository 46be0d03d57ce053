//! Enrols a device. The enrolment is stored as an API key that cannot authenticate, with a one-time code that `redeem` exchanges.

use crate::commands::prelude::*;
use crate::{Roles, SecretHash};

pub struct Enrol<'a> {
    pub name: &'a Actor,
    pub code: SecretHash,
    pub store: &'a StoreId,
    pub roles: Roles,
}

impl<'a> Handler<'a> for Enrol<'a> {
    fn properties(&self) -> Properties<'a> {
        Properties { idempotent: true, ..Properties::administrative(Target::ApiKey(self.name)) }
    }

    fn visit_ids(&self, visit: &mut dyn FnMut(&str)) {
        visit(self.store.as_str());
    }

    fn apply(&self, state: &mut Inventory, _: &mut Step, _: &Context<'_>) -> Decision {
        state.check_no_look_alike(self.store)?;
        let stores = std::slice::from_ref(self.store);
        state.replace_enrolment(self.name, self.code.of_enrolment(), self.roles, Some(stores))
    }
}
