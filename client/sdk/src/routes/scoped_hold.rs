//! Holds stock for a block of code: sells it if the block succeeds, and releases it otherwise.

use holdfast_api::{ErrorCode, Hold, HoldConfirmation, NewSourcedHold, ReleaseHold};
use holdfast_model::HoldId;
use reqwest::StatusCode;
use tokio::runtime::Handle;

use crate::{Client, Error};

/// The refusals of a confirmation which show that the units are sold, or belong to an order.
const ENDED_BY_WORK: [ErrorCode; 2] = [ErrorCode::HoldConfirmed, ErrorCode::HoldOfOrder];

/// The refusals of a confirmation which leave nothing to release.
const ENDED_UNSOLD: [ErrorCode; 2] = [ErrorCode::HoldExpired, ErrorCode::HoldReleased];

impl Client {
    /// Creates a hold, runs `work` with it and returns its result. If `work` succeeds, the hold is confirmed, unless `work` has
    /// confirmed it or handed it to an order. If `work` fails, the hold is released before this returns. If `work` panics or is
    /// cancelled, the hold is released in the background.
    ///
    /// # Errors
    /// Returns the error of [`Client::hold_sourced`], of `work` or of [`Client::confirm_hold`], whichever fails. The last is
    /// `insufficient_stock` if the goods are gone, `hold_expired` if `work` outlasted the hold, and `hold_released` if anyone released
    /// it. Nothing is then sold or stays reserved.
    /// A failed release never replaces the error of `work`. Returns
    /// [`Error::Invalid`] without running `work` if the body names a hold that has already ended.
    pub async fn with_hold<T, E, F>(&self, body: NewSourcedHold, work: impl FnOnce(Hold) -> F) -> Result<T, E>
    where
        F: Future<Output = Result<T, E>>,
        E: From<Error>,
    {
        let hold = self.hold_sourced(body).await?;
        if hold.status != "HELD" {
            let message = format!("{} is already {}; use a new hold ID", hold.hold_id, hold.status);
            return Err(Error::Invalid(message).into());
        }
        let id = hold.hold_id.parse::<HoldId>().map_err(|error| Error::Protocol(error.to_string()))?;
        let mut guard = ReleaseOnDrop { client: self, hold: Some(id) };
        let result = work(hold).await;
        if result.is_err() {
            release(self.clone(), id).await;
        }
        guard.hold = None;
        let value = result?;
        match self.confirm_hold(id, &HoldConfirmation::new()).await {
            Ok(_) => Ok(value),
            Err(Error::Refused(problem)) if ENDED_BY_WORK.contains(&problem.code) => Ok(value),
            Err(Error::Refused(problem))
                if problem.status == StatusCode::CONFLICT && !ENDED_UNSOLD.contains(&problem.code) =>
            {
                release(self.clone(), id).await;
                Err(Error::Refused(problem).into())
            }
            Err(error) => Err(error.about(&format!("confirm the hold {id} again")).into()),
        }
    }
}

struct ReleaseOnDrop<'a> {
    client: &'a Client,
    hold: Option<HoldId>,
}

impl Drop for ReleaseOnDrop<'_> {
    fn drop(&mut self) {
        if let (Some(hold), Ok(runtime)) = (self.hold, Handle::try_current()) {
            runtime.spawn(release(self.client.clone(), hold));
        }
    }
}

async fn release(client: Client, hold: HoldId) {
    // The cluster refuses this if the hold was confirmed or belongs to an order. Neither should be undone.
    let _ = client.release(hold, &ReleaseHold::new()).await;
}
