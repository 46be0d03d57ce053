//! Request and response bodies for enrolling a store's devices.

use std::fmt;

use holdfast_model::{Actor, ENROLMENT_TTL_MS, RoleName, StoreId, UtcMillis};
use serde::{Deserialize, Serialize};

use crate::wire::macros::{open_requests, open_responses};
use crate::wire::time::rfc3339;

open_requests! {
    /// Creates a code with which one device gets an API key for one store.
    NewEnrolment {
        /// The name of the device's key, which is recorded as the actor of its commands.
        name: Actor,
        /// The device's store.
        store_id: StoreId,
        ;
        /// The device's role: `floor`, which is the default, `stock`, `till` or `browse`. A store's agent needs `stock`.
        role?: Option<RoleName>,
    }
}

open_responses! {
    /// An enrolment that is not yet redeemed.
    Enrolment {
        /// The name of the device's key.
        name: Actor,
        /// The device's store.
        store_id: StoreId,
        /// When its code expires, in RFC 3339.
        expires_at: String,
        /// Whether that time has passed.
        expired: bool,
    }

    /// All enrolments that are not yet redeemed.
    EnrolmentList {
        /// The enrolments, sorted by name.
        enrolments: Vec<Enrolment>,
    }

    /// A device that has redeemed its enrolment.
    EnrolledDevice {
        /// The name of its key.
        name: Actor,
        /// Its store.
        store_id: StoreId,
        /// Its role if that is `browse`, `till` or `floor`. Absent for `stock`.
        limited_roles?: Vec<RoleName>,
    }
}

/// The response to creating an enrolment.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct EnrolmentCode {
    /// The name of the device's key.
    pub name: Actor,
    /// The device's store.
    pub store_id: StoreId,
    /// The code, which works once. It is never returned again.
    pub code: String,
    /// When the code expires, in RFC 3339.
    pub expires_at: String,
}

/// Redeems an enrolment. A retry with the same secret succeeds.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[non_exhaustive]
pub struct Redemption {
    /// The enrolment's code.
    pub code: String,
    /// The device's API key from now on: `hfk_` and 64 hexadecimal digits, which the device draws at random and stores first.
    #[cfg_attr(feature = "openapi", schemars(extend("pattern" = "^hfk_[0-9a-fA-F]{64}$")))]
    pub secret: String,
}

impl fmt::Debug for EnrolmentCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("EnrolmentCode").field("name", &self.name).finish_non_exhaustive()
    }
}

impl fmt::Debug for Redemption {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Redemption").finish_non_exhaustive()
    }
}

const fn expiry(created_at: UtcMillis) -> UtcMillis {
    UtcMillis(created_at.0.saturating_add_unsigned(ENROLMENT_TTL_MS))
}

impl Enrolment {
    /// Describes, as of `now`, an enrolment that was created at `created_at`.
    #[must_use]
    pub fn new(name: Actor, store_id: StoreId, created_at: UtcMillis, now: UtcMillis) -> Self {
        Self { name, store_id, expires_at: rfc3339(expiry(created_at)), expired: expiry(created_at) < now }
    }
}

impl EnrolmentList {
    /// Creates the body.
    #[must_use]
    pub const fn new(enrolments: Vec<Enrolment>) -> Self {
        Self { enrolments }
    }
}

impl EnrolledDevice {
    /// Creates the body.
    #[must_use]
    pub const fn new(name: Actor, store_id: StoreId) -> Self {
        Self { name, store_id, limited_roles: Vec::new() }
    }
}

impl EnrolmentCode {
    /// Creates the response to `request`.
    #[must_use]
    pub fn new(request: NewEnrolment, code: String, created_at: UtcMillis) -> Self {
        Self { name: request.name, store_id: request.store_id, code, expires_at: rfc3339(expiry(created_at)) }
    }
}

impl Redemption {
    /// Creates the body.
    #[must_use]
    pub const fn new(code: String, secret: String) -> Self {
        Self { code, secret }
    }
}
