//! The back office's sign-in against a mock of each common provider, and the mapping of groups to roles and stores.

use holdfast_kit::scenario::requests::assert_fields;
use holdfast_kit::{Cluster, HttpResponse, Office, ProviderProfile, SignInProvider, eventually};
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

const GROUPS: &str = "group = [
    {name = 'Leeds managers', roles = ['stock'], stores = ['Leeds']},
    {name = 'York managers', roles = ['stock', 'sell'], stores = ['York']},
    {name = 'Auditors of Hull', roles = ['read'], stores = ['Hull']},
    {name = 'York staff', roles = ['floor'], stores = ['York']},
    {name = 'Support', roles = ['sell'], stores = ['*']},
    {name = 'Everyone', roles = ['read'], stores = ['*']},
    {name = 'Head office', roles = ['admin'], stores = ['*']},
]";
const OFFLINE: &str = "--oidc-scopes=profile,offline_access";

struct Company {
    provider: SignInProvider,
    cluster: Cluster,
    office: Office,
}

fn arguments<'a>(flags: &'a [(&str, String)], more: &[&'a str]) -> Vec<&'a str> {
    flags.iter().flat_map(|(flag, value)| [*flag, value]).chain(more.iter().copied()).collect()
}

impl Company {
    async fn start(profile: ProviderProfile, groups_claim: &str, office_flags: &[&str]) -> Self {
        let claims = json!({"sub": "ana", "name": "Ana Ruiz", groups_claim: ["Everyone", "Leeds managers"]});
        let provider = SignInProvider::start_as(profile, claims).await;
        let file = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&file, GROUPS).unwrap();
        let path = file.path().to_str().unwrap();
        let flags = ["--jwt-groups-file", path, "--jwt-groups-claim", groups_claim, "--jwt-leeway-seconds=0"];
        let cluster = Cluster::start_with_auth(1, &arguments(&provider.node_flags(), &flags)).await;
        let office = Office::start(&cluster, &arguments(&provider.office_flags(), office_flags)).await;
        Self { provider, cluster, office }
    }

    async fn post(&self, step: &str, body: &Value) -> HttpResponse {
        self.office.http().post(&format!("/office/sign-in/{step}"), body.clone()).await
    }

    async fn sign_in(&self) -> HttpResponse {
        let mut attempt = self.post("start", &json!({})).await.expect(200).body;
        attempt["code"] = json!(self.provider.approve(attempt["url"].as_str().unwrap()));
        self.post("finish", &attempt).await
    }

    async fn who_am_i(&self, tokens: &Value) -> HttpResponse {
        self.cluster.http(0).with_key(tokens["accessToken"].as_str()).get("/whoami").await
    }

    async fn next_identity(&self) -> HttpResponse {
        self.who_am_i(&self.sign_in().await.expect(200).body).await
    }

    /// Signs in, renews across an outage and a lost response, and signs out.
    async fn check_session(&self, can_revoke: bool) {
        let first = self.sign_in().await.expect(200).body;
        assert_eq!(first["name"], "Ana Ruiz");
        for status in [503, 500, 429] {
            self.provider.fail_with(Some(status));
            self.post("refresh", &first).await.expect_problem(503, "overloaded");
        }
        self.provider.fail_with(None);
        let (one, other) = tokio::join!(self.post("refresh", &first), self.post("refresh", &first));
        for renewed in [one, other] {
            let identity = self.who_am_i(&renewed.expect(200).body).await.expect(200).body;
            assert_eq!([&identity["roles"], &identity["stores"]], [&json!(["stock"]), &json!(["Leeds"])]);
        }
        assert_eq!(self.post("revoke", &first).await.expect(200).body["revoked"], can_revoke);
        self.post("refresh", &first).await.expect_problem(401, "unauthenticated");
        assert_eq!(self.provider.open_sessions(), usize::from(!can_revoke));
        assert_eq!(self.provider.replays(), 0);
    }

    async fn check_opaque_token(&self) {
        let refused = self.sign_in().await.expect_problem(401, "unauthenticated");
        assert!(refused.text.contains("opaque access token"), "{refused:?}");
    }
}

#[tokio::test]
async fn a_keycloak_session_is_renewed_and_is_revoked_after_an_outage() {
    let company = Company::start(ProviderProfile::Keycloak, "groups", &[]).await;
    company.check_session(true).await;

    let tokens = company.sign_in().await.body;
    company.provider.fail_with(Some(503));
    company.post("revoke", &tokens).await.expect(503);
    company.provider.fail_with(None);
    eventually("the token is revoked", || async { (company.provider.open_sessions() == 0).then_some(()) })
        .await;
}

#[tokio::test]
async fn auth0_signs_in_only_with_an_audience() {
    let flags = [OFFLINE, "--oidc-audience=back-office"];
    let mut company = Company::start(ProviderProfile::Auth0, "https://shop.example/groups", &flags).await;
    company.check_session(true).await;
    company.office = Office::start(&company.cluster, &arguments(&company.provider.office_flags(), &[])).await;
    company.check_opaque_token().await;
}

#[tokio::test]
async fn entra_id_gets_the_scope_at_each_renewal_and_its_group_overage_is_named() {
    let flags = ["--oidc-scopes=profile,offline_access,api://back-office/access"];
    let company = Company::start(ProviderProfile::EntraId, "groups", &flags).await;
    company.check_session(false).await;
    company.provider.set_claim("groups", json!(Vec::from_iter((0..=200).map(|id| id.to_string()))));
    let refused = company.next_identity().await.expect_problem(403, "forbidden");
    assert!(refused.text.contains("group overage"), "{refused:?}");
}

#[tokio::test]
async fn okta_signs_in_and_no_role_reaches_a_store_that_its_group_lacks() {
    let company = Company::start(ProviderProfile::Okta, "groups", &[OFFLINE]).await;
    company.check_session(true).await;
    // The roles claim does not add to a listed group.
    company.provider.set_claim("roles", json!(["admin"]));
    for (groups, roles, stores) in [
        (json!("Leeds managers"), json!(["stock"]), json!(["Leeds"])),
        (json!(["York managers", "Leeds managers"]), json!(["stock"]), json!(["Leeds", "York"])),
        (json!(["Leeds managers", "York staff"]), json!(["stock"]), json!(["Leeds"])),
        (json!(["Leeds managers", "Support"]), json!(["sell", "stock"]), json!(["Leeds"])),
        (json!(["Auditors of Hull", "York staff"]), json!(["read"]), json!(["Hull"])),
        (json!(["Everyone", "Head office", "Choir"]), json!(["read", "admin"]), json!(null)),
    ] {
        company.provider.set_claim("groups", groups.clone());
        let identity = company.next_identity().await.expect(200).body;
        assert_eq!([&identity["roles"], &identity["stores"]], [&roles, &stores], "{groups}");
    }
    company.provider.set_claim("groups", json!(["Choir"]));
    let refused = company.next_identity().await.expect_problem(403, "forbidden");
    assert!(refused.text.contains("--jwt-groups-file"), "{refused:?}");
    company.provider.set_claim("stores", json!(["York"]));
    for groups in [json!([]), json!(["Head office"]), json!(["Leeds managers", "York managers"])] {
        company.provider.set_claim("groups", groups);
        assert_eq!(company.next_identity().await.expect(200).body["stores"], json!(["York"]));
    }
}

#[tokio::test]
async fn googles_opaque_access_token_is_named_by_the_back_office_and_by_a_node() {
    let company = Company::start(ProviderProfile::Google, "groups", &[]).await;
    company.check_opaque_token().await;
    let refused = company.who_am_i(&json!({"accessToken": "ya29.a0AfH6SMBx"})).await.expect(401);
    assert!(refused.text.contains("opaque access token"), "{refused:?}");
}

#[tokio::test]
async fn an_import_outlives_its_token_and_its_page_and_the_session_continues() {
    let company = Company::start(ProviderProfile::Okta, "groups", &[OFFLINE, "--timeout=60s"]).await;
    let Company { provider, cluster, office } = &company;
    provider.set_lifetime_seconds(4);
    let tokens = company.sign_in().await.expect(200).body;
    let [access, session, refresh] =
        ["accessToken", "session", "refreshToken"].map(|name| tokens[name].as_str().unwrap());
    let file = "store,item,quantity\nLeeds,MUG,7\n";
    let head = format!(
        "POST /office/jobs/import?file=a.csv HTTP/1.1\r\nhost: office\r\nidempotency-key: k\r\nauthorization: Bearer {access}\r\n\
         holdfast-session: {session}\r\nholdfast-refresh-token: {refresh}\r\ncontent-length: {}\r\n\r\n",
        file.len()
    );
    let mut page = TcpStream::connect(&office.address).await.unwrap();
    page.write_all(head.as_bytes()).await.unwrap();
    eventually("the job is admitted", || async { (office.job_directories() > 0).then_some(()) }).await;
    // The job waits for the node while its first token expires.
    cluster.nodes[0].signal("STOP").await;
    page.write_all(file.as_bytes()).await.unwrap();
    page.read_u8().await.unwrap();
    drop(page);
    eventually("three renewals", || async { (provider.renewals() >= 3).then_some(()) }).await;
    cluster.nodes[0].signal("CONT").await;
    company.who_am_i(&tokens).await.expect(401);

    eventually("the job has ended", || async { (office.job_directories() == 0).then_some(()) }).await;
    let ledger = cluster.http(0).get("/movements").await.body;
    assert_fields(&ledger["movements"][0], json!({"actor": "jwt:ana", "onHand": 7}));
    company.post("refresh", &tokens).await.expect(200);
    assert_eq!(provider.replays(), 0);
}
