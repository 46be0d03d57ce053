//! Kafka's SCRAM exchange. librdkafka's mock broker has no SASL, so the test plays the broker's side of RFC 5802.

use std::num::NonZeroU32;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use holdfast_kit::{Cluster, Sync, WAIT_LIMIT};
use ring::{digest, hmac, pbkdf2};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;

const METADATA: i16 = 3;
const SASL_HANDSHAKE: i16 = 17;
const API_VERSIONS: i16 = 18;
const SASL_AUTHENTICATE: i16 = 36;
const UNSUPPORTED_VERSION: u8 = 35;

const SALT: &[u8] = b"a salt for this test";
const ITERATIONS: NonZeroU32 = NonZeroU32::new(4096).unwrap();

/// The broker's end of a connection.
struct Connection {
    stream: TcpStream,
    correlation_id: [u8; 4],
}

impl Connection {
    /// Reads a request, which must be for `api_key`. Returns its version and body.
    async fn request(&mut self, api_key: i16) -> (i16, Vec<u8>) {
        let mut frame = vec![0_u8; self.stream.read_u32().await.expect("a request") as usize];
        self.stream.read_exact(&mut frame).await.expect("a whole request");
        let number = |at: usize| i16::from_be_bytes([frame[at], frame[at + 1]]);
        assert_eq!(number(0), api_key);
        self.correlation_id.copy_from_slice(&frame[4..8]);
        let client_id_bytes = usize::try_from(number(8)).expect("a client ID");
        (number(2), frame[10 + client_id_bytes..].to_vec())
    }

    async fn respond(&mut self, body: &[u8]) {
        let size = (body.len() as u32 + 4).to_be_bytes();
        let frame = [&size[..], &self.correlation_id[..], body].concat();
        self.stream.write_all(&frame).await.expect("the response is sent");
    }

    async fn negotiate(&mut self, mechanism: &str) {
        while self.request(API_VERSIONS).await.0 > 0 {
            self.respond(&[0, UNSUPPORTED_VERSION, 0, 0, 0, 0]).await;
        }
        // The ApiVersions response: error code 0, and a list of three APIs with their lowest and highest versions.
        let versions = [0, 0, 3, METADATA, 0, 4, SASL_HANDSHAKE, 1, 1, SASL_AUTHENTICATE, 0, 0];
        self.respond(&versions.map(i16::to_be_bytes).concat()).await;
        let (_, requested) = self.request(SASL_HANDSHAKE).await;
        assert_eq!(&requested[2..], mechanism.as_bytes());
        // The SaslHandshake response: error code 0, and a list that contains only the requested mechanism.
        self.respond(&[&[0_u8, 0, 0, 0, 0, 1][..], &requested[..]].concat()).await;
    }

    async fn read_token(&mut self) -> String {
        let (_, body) = self.request(SASL_AUTHENTICATE).await;
        String::from_utf8(body[4..].to_vec()).expect("a SCRAM message")
    }

    async fn write_token(&mut self, token: &str) {
        let size = (token.len() as u32).to_be_bytes();
        // The SaslAuthenticate response: error code 0, a null error message, and the length-prefixed token.
        self.respond(&[&[0_u8, 0, 0xff, 0xff][..], &size[..], token.as_bytes()].concat()).await;
    }
}

async fn authenticate(listener: &TcpListener, mechanism: &str, kdf: pbkdf2::Algorithm, mac: hmac::Algorithm) {
    let (stream, _) = listener.accept().await.expect("a connection");
    let mut connection = Connection { stream, correlation_id: [0; 4] };
    connection.negotiate(mechanism).await;

    let client_first = connection.read_token().await;
    let client_first = client_first.strip_prefix("n,,").expect("Kafka refuses channel binding");
    let nonce = client_first.strip_prefix("n=till,r=").expect("the user and a nonce");
    let server_first = format!("r={nonce}server,s={},i={ITERATIONS}", STANDARD.encode(SALT));
    connection.write_token(&server_first).await;

    let client_final = connection.read_token().await;
    let (without_proof, proof) = client_final.rsplit_once(",p=").expect("a proof");
    assert_eq!(without_proof, format!("c=biws,r={nonce}server"));
    let transcript = format!("{client_first},{server_first},{without_proof}");
    let sign =
        |key: &[u8], text: &str| hmac::sign(&hmac::Key::new(mac, key), text.as_bytes()).as_ref().to_vec();
    let mut salted = vec![0_u8; mac.digest_algorithm().output_len()];
    pbkdf2::derive(kdf, ITERATIONS, SALT, b"s3cret@x", &mut salted);
    let client_key = sign(&salted, "Client Key");
    let signature = sign(digest::digest(mac.digest_algorithm(), &client_key).as_ref(), &transcript);
    let expected: Vec<u8> = client_key.iter().zip(&signature).map(|(a, b)| a ^ b).collect();
    assert_eq!(proof, STANDARD.encode(expected));
    let server_signature = sign(&sign(&salted, "Server Key"), &transcript);
    connection.write_token(&format!("v={}", STANDARD.encode(server_signature))).await;

    // The client continues only if it accepts the server's signature.
    connection.request(METADATA).await;
}

#[tokio::test]
async fn a_kafka_sink_authenticates_with_scram() {
    let cluster = Cluster::start(1).await;
    for (mechanism, kdf, mac) in [
        ("SCRAM-SHA-256", pbkdf2::PBKDF2_HMAC_SHA256, hmac::HMAC_SHA256),
        ("SCRAM-SHA-512", pbkdf2::PBKDF2_HMAC_SHA512, hmac::HMAC_SHA512),
    ] {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let address = listener.local_addr().expect("an address");
        let url = format!("kafka://till:s3cret%40x@{address}/holdfast?sasl={}", mechanism.to_lowercase());
        let sync = Sync::start(&cluster, &["--sink", &url]).await;
        timeout(WAIT_LIMIT, authenticate(&listener, mechanism, kdf, mac))
            .await
            .expect("the sink authenticates");
        assert!(!sync.output().contains("s3cret"), "no password is logged");
    }
}
