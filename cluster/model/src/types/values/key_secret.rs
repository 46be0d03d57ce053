//! The secrets of an API key. A rotation gives the key a new secret, and the old ones an expiry.

use crate::UtcMillis;
use crate::codec::tagged::tagged;

/// The most secrets that a key stores. A rotation needs two, and the others allow for attempts whose response was lost.
pub const MAX_KEY_SECRETS: usize = 8;

/// The longest time for which a replaced secret stays valid: a year, which covers stores that close for a season.
pub const MAX_OVERLAP_MS: u64 = 365 * 86_400_000;

tagged! {
    /// The lifetime of one of an API key's secrets.
    pub struct KeySecret {
        /// 1 for the key's first secret, and one more for each rotation.
        1 => pub number: u64,
        /// When the key got this secret.
        2 => pub created_at: UtcMillis,
        /// When the secret stops authenticating. The newest has no expiry.
        3 => pub expires_at: Option<UtcMillis>,
        /// Set once a command has ended the secret or found it expired, so that no clock that is behind accepts it.
        4 => pub(crate) has_ended: bool,
    }
}

impl KeySecret {
    /// Whether the secret no longer authenticates at `now`. The caller supplies the time, because that of an idle cluster's state
    /// stands still.
    #[must_use]
    pub fn is_expired(&self, now: UtcMillis) -> bool {
        self.has_ended || self.expires_at.is_some_and(|at| at <= now)
    }

    /// Makes the secret expire `within_ms` after `now`, unless it expires sooner.
    pub(crate) fn expire(&mut self, now: UtcMillis, within_ms: u64) {
        let latest = UtcMillis(now.0.saturating_add_unsigned(within_ms));
        self.expires_at = Some(self.expires_at.map_or(latest, |at| at.min(latest)));
        self.has_ended = self.is_expired(now);
    }
}
