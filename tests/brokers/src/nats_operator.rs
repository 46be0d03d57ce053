//! Generates the keys and JWTs for a NATS server in operator mode, as the `nsc` tool would.

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use nkeys::KeyPair;
use serde_json::{Value, json};

/// Returns a server configuration with one JetStream account, and the `.creds` file of a user in that account.
pub fn generate() -> (String, String) {
    let (operator, user) = (KeyPair::new_operator(), KeyPair::new_user());
    let (system, account) = (KeyPair::new_account(), KeyPair::new_account());
    let limits = json!({
        "subs": -1, "data": -1, "payload": -1, "conn": -1,
        "mem_storage": -1, "disk_storage": -1, "streams": -1, "consumer": -1,
    });
    let operator_jwt = jwt(&operator, &operator, json!({"type": "operator", "version": 2}));
    let system_jwt = jwt(&operator, &system, json!({"type": "account", "version": 2}));
    let account_jwt = jwt(&operator, &account, json!({"type": "account", "version": 2, "limits": limits}));
    let user_claims = json!({"type": "user", "version": 2, "subs": -1, "data": -1, "payload": -1});
    let user_jwt = jwt(&account, &user, user_claims);
    let (system, account, seed) = (system.public_key(), account.public_key(), user.seed().expect("a seed"));
    let config = format!(
        "operator: {operator_jwt:?}\nsystem_account: {system:?}\nresolver: MEMORY\n\
         resolver_preload: {{\n{system:?}: {system_jwt:?}\n{account:?}: {account_jwt:?}\n}}\n"
    );
    let creds = format!(
        "-----BEGIN NATS USER JWT-----\n{user_jwt}\n------END NATS USER JWT------\n\n\
         -----BEGIN USER NKEY SEED-----\n{seed}\n------END USER NKEY SEED------\n"
    );
    (config, creds)
}

fn jwt(issuer: &KeyPair, subject: &KeyPair, nats: Value) -> String {
    let header = json!({"typ": "JWT", "alg": "ed25519-nkey"});
    let claims = json!({"iat": 1, "iss": issuer.public_key(), "sub": subject.public_key(), "nats": nats});
    let signed = [header, claims].map(|part| URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
    let signature = issuer.sign(signed.as_bytes()).expect("the issuer has a private key");
    format!("{signed}.{}", URL_SAFE_NO_PAD.encode(signature))
}
