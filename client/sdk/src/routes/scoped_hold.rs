//! Holds stock for a block of code: sells it if the block succeeds, and releases it otherwise.

use holdfast_api::{ErrorCode, Hold, HoldConfirmation, NewSourcedHold, ReleaseHold};
use holdfast_model::HoldId;
use tokio::runtime::Handle;

use crate::{Client, Error};

/// The refusals of a confirmation which show that the units are sold, or belong to an order.
const ENDED_BY_WORK: [ErrorCode; 2] = [ErrorCode::HoldConfirmed, ErrorCode::HoldOfOrder];

impl Client {
    /// Creates a hold, runs `work` with it and returns its result. If `work` succeeds, the hold is confirmed, unless `work` has
    /// confirmed it or handed it to an order. If `work` fails, the hold is released before this returns. If `work` panics or is
    /// cancelled, the hold is released in the background.
    ///
    /// Set `ttl_seconds`: a hold that cannot be released, because the cluster is unreachable or this process ends, must expire.
    ///
    /// # Errors
    /// Returns the error of [`Client::hold_sourced`], of `work` or of [`Client::confirm_hold`], whichever fails. The last is
    /// `hold_expired` if `work` outlasted the hold, and `hold_released` if anyone released it, because nothing was then sold.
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
            Err(error) if !error.code().is_some_and(|code| ENDED_BY_WORK.contains(&code)) => {
                Err(error.about(&format!("confirm the hold {id} again")).into())
            }
            _ => Ok(value),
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
