//! Which renewals are loaded, alone and among other members.

use std::time::{Duration, SystemTime};

use rcgen::ExtendedKeyUsagePurpose::{ClientAuth, ServerAuth};
use rcgen::{
    BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair, KeyUsagePurpose,
    date_time_ymd,
};
use tempfile::TempDir;
use tokio::net::TcpListener;

use crate::{MemberAddress, Tls, Use, certificate_expiries, certificate_problems};

type Authority = CertifiedIssuer<'static, KeyPair>;
type Edit = fn(&mut CertificateParams);

const ADDRESS: &str = "db.shop.test:8087";
const EXPIRED: Edit = |params| params.not_after = date_time_ymd(2001, 1, 1);

fn authority_params(name: &str) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name.push(DnType::CommonName, name);
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    params
}

/// All of these have the same name, like those of `holdfast cert dev`.
fn authority() -> Authority {
    CertifiedIssuer::self_signed(authority_params("CA"), KeyPair::generate().unwrap()).unwrap()
}

fn name(params: &mut CertificateParams, host: &str) {
    params.subject_alt_names =
        CertificateParams::new(["localhost", host].map(str::to_owned)).unwrap().subject_alt_names;
}

struct Directory(TempDir);

impl Directory {
    fn new(issuer: &Authority) -> Self {
        let dir = Self(TempDir::new().unwrap());
        dir.replace(issuer);
        dir
    }

    fn write(&self, file: &str, text: &str) {
        std::fs::write(self.0.path().join(file), text).unwrap();
    }

    fn replace(&self, issuer: &Authority) {
        self.trust(&[issuer]);
        self.issue(issuer, |_| {});
    }

    fn trust(&self, authorities: &[&Authority]) {
        self.write("ca.crt", &authorities.iter().map(|authority| authority.pem()).collect::<String>());
    }

    fn issue(&self, issuer: &Authority, edit: impl FnOnce(&mut CertificateParams)) -> String {
        let mut params = CertificateParams::default();
        name(&mut params, "db.shop.test");
        edit(&mut params);
        let key = KeyPair::generate().unwrap();
        let pem = params.signed_by(&key, issuer).unwrap().pem();
        self.write("tls.crt", &pem);
        self.write("tls.key", &key.serialize_pem());
        pem
    }

    fn member(&self, purpose: Use) -> Tls {
        Tls::open_for_member(self.0.path(), purpose, ADDRESS).unwrap()
    }

    fn service(&self) -> Tls {
        Tls::open(self.0.path(), Use::Clients).unwrap()
    }

    /// Whether each reported problem is in use.
    fn problems(&self) -> Vec<bool> {
        let own = certificate_problems().into_iter().filter(|problem| problem.path == self.0.path());
        own.map(|problem| problem.is_in_use).collect()
    }

    #[track_caller]
    fn assert_rejected(&self, tls: &Tls, cause: &str) {
        let before = tls.client();
        let error = tls.reload().unwrap_err().to_string();
        assert!(error.contains(cause), "{error}");
        assert!(std::sync::Arc::ptr_eq(&before, &tls.client()));
        assert_eq!(self.problems(), [false]);
    }
}

#[test]
fn a_faulty_renewal_is_rejected_and_reported_until_it_is_repaired() {
    let ca = authority();
    let faults: [(Edit, &str); 4] = [
        (EXPIRED, "expired at 2001-01-01T00:00:00Z"),
        (|params| params.not_before = date_time_ymd(3000, 1, 1), "not valid yet"),
        (|params| name(params, "other.shop.test"), "not valid for the host db.shop.test"),
        (|params| params.extended_key_usages = vec![ClientAuth], "serverAuth"),
    ];
    for purpose in [Some(Use::Peers), Some(Use::Clients), None] {
        let dir = Directory::new(&ca);
        let tls = purpose.map_or_else(|| dir.service(), |purpose| dir.member(purpose));
        dir.trust(&[&authority()]);
        dir.assert_rejected(&tls, "any CA in ca.crt");
        dir.trust(&[&ca]);
        dir.issue(&authority(), |_| {});
        dir.assert_rejected(&tls, "any CA in ca.crt");
        for (edit, cause) in faults {
            dir.issue(&ca, edit);
            dir.assert_rejected(&tls, cause);
        }
        if purpose == Some(Use::Peers) {
            dir.issue(&ca, |params| params.extended_key_usages = vec![ServerAuth]);
            dir.assert_rejected(&tls, "clientAuth");
            dir.replace(&authority());
            dir.assert_rejected(&tls, "other members do not trust");
        } else {
            dir.issue(&ca, |params| params.key_usages = vec![KeyUsagePurpose::KeyEncipherment]);
            dir.assert_rejected(&tls, "digitalSignature");
        }
        dir.replace(&ca);
        assert!(tls.reload().unwrap());
        assert!(dir.problems().is_empty());
    }
}

#[test]
fn an_intermediate_must_be_included_and_valid() {
    let ca = authority();
    let dir = Directory::new(&ca);
    let tls = dir.member(Use::Peers);
    let intermediate = |edit: Edit| {
        let mut params = authority_params("Intermediate");
        edit(&mut params);
        CertifiedIssuer::signed_by(params, KeyPair::generate().unwrap(), &ca).unwrap()
    };
    let expired = intermediate(EXPIRED);
    dir.write("tls.crt", &[dir.issue(&expired, |_| {}), expired.pem()].concat());
    dir.assert_rejected(&tls, "expired");
    let valid = intermediate(|_| {});
    let certificate = dir.issue(&valid, |_| {});
    dir.assert_rejected(&tls, "intermediates");
    dir.write("tls.crt", &[certificate, valid.pem()].concat());
    assert!(tls.reload().unwrap());
}

#[test]
fn an_early_renewal_is_loaded_when_it_becomes_valid() {
    let ca = authority();
    let dir = Directory::new(&ca);
    let tls = dir.member(Use::Peers);
    let start = SystemTime::now() + Duration::from_secs(2);
    dir.issue(&ca, |params| params.not_before = start.into());
    while tls.reload().is_err() {
        assert!(SystemTime::now() < start + Duration::from_secs(60));
        std::thread::sleep(Duration::from_millis(50));
    }
    // A certificate's times are whole seconds.
    assert!(SystemTime::now() + Duration::from_secs(1) >= start);
    assert!(dir.problems().is_empty());
}

#[test]
fn a_process_starts_with_an_expired_certificate_and_takes_any_valid_one() {
    let ca = authority();
    let dir = Directory::new(&ca);
    dir.issue(&ca, EXPIRED);
    let tls = dir.member(Use::Peers);
    assert!(!tls.reload().unwrap());
    assert_eq!(dir.problems(), [true]);
    let expiry =
        certificate_expiries().into_iter().find(|expiry| expiry.path == dir.0.path().join("tls.crt"));
    assert_eq!(expiry.unwrap().not_after_seconds, 978_307_200);
    dir.replace(&authority());
    assert!(tls.reload().unwrap());
    assert!(dir.problems().is_empty());
}

#[test]
fn a_service_renews_with_wildcards_and_with_an_issuer_that_its_directory_never_had() {
    let ca = authority();
    let dir = Directory::new(&ca);
    dir.trust(&[&authority()]);
    let tls = dir.service();
    for host in ["*.shop.test", "*.shop.test", "db.shop.test"] {
        assert!(dir.problems().is_empty());
        dir.issue(&ca, |params| name(params, host));
        assert!(tls.reload().unwrap());
    }
}

struct Member {
    dir: Directory,
    tls: Tls,
    address: MemberAddress,
}

impl Member {
    async fn start(ca: &Authority, purpose: Use) -> Self {
        let dir = Directory::new(ca);
        let tls = dir.member(purpose);
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let dialled = listener.local_addr().unwrap().to_string();
        let server = tls.clone();
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                drop(server.accept(stream).await);
            }
        });
        Self { dir, tls, address: MemberAddress { advertised: ADDRESS.to_owned(), dialled } }
    }

    async fn reload(&self, other: &Self) -> Result<bool, String> {
        self.tls.reload_among(std::slice::from_ref(&other.address)).await.map_err(|error| error.to_string())
    }
}

#[tokio::test]
async fn a_directory_from_another_ca_is_loaded_only_when_every_member_has_one() {
    let [old, new] = [authority(), authority()];
    for purpose in [Use::Peers, Use::Clients] {
        let a = Member::start(&old, purpose).await;
        let b = Member::start(&old, purpose).await;
        a.dir.replace(&new);
        assert!(a.reload(&b).await.unwrap_err().contains("other members do not trust"));
        b.dir.replace(&authority());
        assert!(b.reload(&a).await.is_err());
        b.dir.replace(&new);
        assert_eq!(b.reload(&a).await, Ok(true));
        assert_eq!(a.reload(&b).await, Ok(true));
    }
}

#[tokio::test]
async fn each_stage_of_a_ca_rotation_waits_for_the_previous_one_on_every_member() {
    let [old, new] = [authority(), authority()];
    for purpose in [Use::Peers, Use::Clients] {
        let a = Member::start(&old, purpose).await;
        let b = Member::start(&old, purpose).await;
        a.dir.trust(&[&old, &new]);
        assert_eq!(a.reload(&b).await, Ok(true));
        a.dir.issue(&new, |_| {});
        assert!(a.reload(&b).await.unwrap_err().contains("other members do not trust"));
        b.dir.trust(&[&old, &new]);
        assert_eq!(b.reload(&a).await, Ok(true));
        assert_eq!(a.reload(&b).await, Ok(true));
        a.dir.trust(&[&new]);
        assert!(a.reload(&b).await.unwrap_err().contains("drops a CA"));
        b.dir.issue(&new, |_| {});
        assert_eq!(b.reload(&a).await, Ok(true));
        assert_eq!(a.reload(&b).await, Ok(true));
    }
}

#[tokio::test]
async fn a_member_that_is_down_does_not_hold_up_a_staged_rotation() {
    let [old, new] = [authority(), authority()];
    let dir = Directory::new(&old);
    let tls = dir.member(Use::Peers);
    let closed = tokio::net::TcpSocket::new_v4().unwrap();
    closed.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    let down =
        [MemberAddress { advertised: ADDRESS.to_owned(), dialled: closed.local_addr().unwrap().to_string() }];
    dir.trust(&[&old, &new]);
    assert!(tls.reload_among(&down).await.unwrap());
    dir.issue(&new, |_| {});
    assert!(tls.reload_among(&down).await.unwrap());
    dir.trust(&[&new]);
    assert!(tls.reload_among(&down).await.unwrap());
}
