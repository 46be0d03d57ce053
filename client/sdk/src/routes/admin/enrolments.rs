//! The enrolment of a store's devices.

use holdfast_api::routes::EnrolmentRoute;
use holdfast_api::{EnrolledDevice, Enrolment, EnrolmentCode, EnrolmentList, NewEnrolment, Redemption};

use crate::routes::write::{Idempotency, at};
use crate::transport::url::path;
use crate::{Client, Error};

/// Enrolments. [`Client::revoke_api_key`] revokes one, or the device that redeemed it.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Creates a code with which one device gets the stock role in one store. It replaces an unredeemed code of the same name.
    pub async fn create_enrolment(&self, body: NewEnrolment) -> Result<EnrolmentCode, Error> {
        self.change(at(EnrolmentRoute::Create, &[]), Idempotency::Inherent, &body).await
    }

    /// Lists the enrolments that are not yet redeemed.
    pub async fn enrolments(&self) -> Result<Vec<Enrolment>, Error> {
        let list: EnrolmentList = self.get(&path(EnrolmentRoute::List, &[])).await?;
        Ok(list.enrolments)
    }

    /// Makes `secret` the device's API key. It is `hfk_` and 64 random hexadecimal digits, and the device must store it first. The
    /// request needs no credentials.
    pub async fn redeem_enrolment(&self, code: &str, secret: &str) -> Result<EnrolledDevice, Error> {
        let body = Redemption::new(code.to_owned(), secret.to_owned());
        self.change(at(EnrolmentRoute::Redeem, &[]), Idempotency::Inherent, &body).await
    }
}
