//! Cluster administration, settings and API keys.

use holdfast_api::routes::{ClusterRoute, KeyRoute, ModelVersionRoute, SecretRoute, SettingsRoute};
use holdfast_api::{
    ACCEPT_DATA_LOSS, AddMember, Audit, Identity, KeyList, KeyRotation, KeySecrets, MadeApiKey, NewKey,
    RaiseModelVersion, RaisePlan, SecretExpiry, Settings, Status, TransferLeadership, TrimLedger, writes,
};
use holdfast_model::Actor;
use reqwest::Method;
use serde_json::{Value, json};

use crate::client::payload;
use crate::routes::write::{Idempotency, at};
use crate::transport::attempt::Call;
use crate::transport::url::path;
use crate::{Client, Error};

/// Cluster administration, settings and API keys.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Returns the replicated settings.
    pub async fn settings(&self) -> Result<Settings, Error> {
        self.get(&path(SettingsRoute::Get, &[])).await
    }

    /// Atomically changes the replicated settings that are present in `settings`, and returns all settings.
    pub async fn configure(&self, settings: &Settings) -> Result<Settings, Error> {
        self.change(at(SettingsRoute::Configure, &[]), Idempotency::Keyed, settings).await
    }

    /// Like [`Self::configure`], but allows a ledger retention below its floor of one day or 100 MB.
    pub async fn configure_accepting_data_loss(&self, settings: &Settings) -> Result<Settings, Error> {
        let address = at(SettingsRoute::Configure, &[]).with_flag(ACCEPT_DATA_LOSS);
        self.change(address, Idempotency::Keyed, settings).await
    }

    /// Deletes ledger records older than `before`, and returns the oldest sequence number that remains.
    pub async fn trim_ledger(&self, before: u64) -> Result<Value, Error> {
        self.write_as(&writes::TRIM_LEDGER, (), &TrimLedger { before }).await
    }

    /// Creates an API key. The caller should generate and keep the secret and send only its hash, which makes the request
    /// idempotent. Without a hash, the request is not retried once it may have been applied.
    pub async fn create_key(&self, key: &NewKey) -> Result<MadeApiKey, Error> {
        let idempotency = if key.secret_hash.is_some() { Idempotency::Inherent } else { Idempotency::Never };
        self.change(at(KeyRoute::Create, &[]), idempotency, key).await
    }

    /// Gives an API key a new secret, and its old ones an expiry. As with [`Self::create_key`], send the hash of a secret that you
    /// have stored: without one, the request is not retried once it may have been applied.
    pub async fn rotate_key(&self, name: &Actor, rotation: &KeyRotation) -> Result<KeySecrets, Error> {
        let idempotency =
            if rotation.secret_hash.is_some() { Idempotency::Keyed } else { Idempotency::Never };
        self.change(at(SecretRoute::Rotate, &[name]), idempotency, rotation).await
    }

    /// Ends old secrets of an API key now. The newest stays valid.
    pub async fn expire_secrets(&self, name: &Actor, expiry: &SecretExpiry) -> Result<KeySecrets, Error> {
        self.change(at(SecretRoute::Expire, &[name]), Idempotency::Keyed, expiry).await
    }

    /// Lists all API keys.
    pub async fn keys(&self) -> Result<KeyList, Error> {
        self.get(&path(KeyRoute::List, &[])).await
    }

    /// Revokes an API key.
    pub async fn revoke_api_key(&self, name: &Actor) -> Result<MadeApiKey, Error> {
        self.write(&writes::REVOKE_API_KEY, name.clone(), &holdfast_api::Retire {}).await
    }

    /// Returns the principal that the cluster authenticates this client as.
    pub async fn identity(&self) -> Result<Identity, Error> {
        self.get(&path(KeyRoute::WhoAmI, &[])).await
    }

    /// Returns one node's status, without retries.
    pub async fn status_of(&self, endpoint: &str) -> Result<Status, Error> {
        self.call_once(endpoint, &Call::get(ClusterRoute::Status.access().path)).await
    }

    /// Makes the node at `endpoint` check its state against the inventory invariants, and returns its report. The request is not
    /// retried.
    pub async fn audit_of(&self, endpoint: &str) -> Result<Audit, Error> {
        self.call_once(endpoint, &Call::get(ClusterRoute::Audit.access().path)).await
    }

    /// Takes a snapshot on one node and returns its log index.
    pub async fn snapshot_of(&self, endpoint: &str) -> Result<Value, Error> {
        let payload = payload(&json!({}))?;
        let call = Call {
            method: Method::POST,
            path: ClusterRoute::TakeSnapshot.access().path,
            key: None,
            payload,
            is_repeatable: true,
        };
        self.call_once(endpoint, &call).await
    }

    /// Adds a node that is waiting to join the cluster.
    pub async fn add_member(&self, body: &AddMember) -> Result<Status, Error> {
        self.change(at(ClusterRoute::AddMember, &[]), Idempotency::Inherent, body).await
    }

    /// Promotes a learner to a voter.
    pub async fn promote(&self, id: u64) -> Result<Status, Error> {
        self.change(at(ClusterRoute::PromoteMember, &[&id]), Idempotency::Inherent, &json!({})).await
    }

    /// Removes a member permanently. The request is not retried once it may have been applied, because the retry would report an
    /// unknown member.
    pub async fn remove_member(&self, id: u64) -> Result<Status, Error> {
        self.change(at(ClusterRoute::RemoveMember, &[&id]), Idempotency::Never, &json!({})).await
    }

    /// Transfers leadership. The request is not retried once it may have been applied, because the retry could transfer
    /// leadership again.
    pub async fn transfer_leadership(&self, to: Option<u64>) -> Result<Status, Error> {
        self.change(at(ClusterRoute::TransferLeadership, &[]), Idempotency::Never, &TransferLeadership { to })
            .await
    }

    /// Asks one node what [`Self::raise_model_version`] would do, without retries. It changes nothing.
    pub async fn raise_plan_of(&self, endpoint: &str, to: Option<u32>) -> Result<RaisePlan, Error> {
        let query = to.map_or_default(|to| format!("?to={to}"));
        self.call_once(endpoint, &Call::get(&(path(ModelVersionRoute::Plan, &[]) + &query))).await
    }

    /// Raises the cluster's model version (the version of the state machine's rules) to `to`. If `to` is `None`, raises it to the
    /// highest version that the leader supports.
    pub async fn raise_model_version(&self, to: Option<u32>) -> Result<Status, Error> {
        self.change(
            at(ClusterRoute::RaiseModelVersion, &[]),
            Idempotency::Inherent,
            &RaiseModelVersion { to },
        )
        .await
    }
}
