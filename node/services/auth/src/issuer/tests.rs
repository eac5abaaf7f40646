//! Tokens against an issuer on loopback.

use axum::Router;
use axum::http::StatusCode;
use axum::routing::{get, post};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use jsonwebtoken::EncodingKey;
use parking_lot::Mutex;
use rustls::ServerConfig;
use rustls::crypto::aws_lc_rs::default_provider;
use rustls::pki_types::PrivatePkcs8KeyDer;
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;

use super::*;
use crate::testing::{Cluster, HOME_IP, Signer, secret};

/// The keys that the issuer serves, and how often they were requested. Without keys the issuer is down.
#[derive(Default)]
struct IssuerState {
    keys: Option<Vec<Value>>,
    fetches: u32,
    /// The responses of the token and the userinfo endpoint.
    tokens: Value,
    user_info: Value,
    /// The last form that the token endpoint got.
    token_request: String,
}

struct Rig {
    issuer: Issuer,
    served: Arc<Mutex<IssuerState>>,
    _dir: tempfile::TempDir,
}

impl Rig {
    async fn new(keys: &[&Signer]) -> Self {
        let (dir, socket) = (
            tempfile::tempdir().unwrap(),
            TcpListener::bind("127.0.0.1:0").await.unwrap(),
        );
        let url = format!("https://{}", socket.local_addr().unwrap());
        let certificate = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap();
        let root = dir.path().join("root.pem");
        std::fs::write(&root, certificate.cert.pem()).unwrap();
        let key = PrivatePkcs8KeyDer::from(certificate.signing_key.serialize_der());
        let tls = ServerConfig::builder_with_provider(Arc::new(default_provider()))
            .with_safe_default_protocol_versions()
            .unwrap()
            .with_no_client_auth()
            .with_single_cert(vec![certificate.cert.der().clone()], key.into());
        let tls = TlsAcceptor::from(Arc::new(tls.unwrap()));
        let issuer_state = Arc::new(Mutex::new(IssuerState::default()));
        let routes = routes(&url, issuer_state.clone());
        tokio::spawn(async move {
            while let Ok((stream, _)) = socket.accept().await {
                if let Ok(stream) = tls.accept(stream).await {
                    net::http::serve(stream, routes.clone()).await;
                }
            }
        });
        let issuer = Issuer::new(OauthConfig {
            issuer: url,
            audience: "mail".to_owned(),
            account_claim: "email".to_owned(),
            require_verified_email: None,
            pairwise_subjects: true,
            strict_id_tokens: false,
            scope: None,
            keys: KeySource::Discovery,
            root: Some(root),
            web_client: Some(cluster_config::OpenidClient {
                id: "web".to_owned(),
                secret_file: None,
                scopes: "openid email".to_owned(),
            }),
        });
        let rig = Self {
            issuer,
            served: issuer_state,
            _dir: dir,
        };
        rig.publish(keys);
        rig
    }

    fn publish(&self, keys: &[&Signer]) {
        self.served.lock().keys = Some(keys.iter().map(|signer| signer.jwk()).collect());
    }

    fn fetches(&self) -> u32 {
        self.served.lock().fetches
    }

    /// Makes the last fetch appear to have happened long ago.
    fn age_last_fetch(&self) {
        self.issuer.cache.send_modify(|known| known.fetch_started = None);
    }

    fn claims(&self) -> Value {
        Signer::claims(&self.issuer.config.issuer, "ann@a.org")
    }

    /// The claims of a valid ID token for `flow`, with `changes`. A null removes a claim.
    fn id_claims(&self, flow: &code_flow::CodeFlow, changes: &Value) -> Value {
        let now = jsonwebtoken::get_current_timestamp();
        let valid = json!({ "aud": "web", "sub": "1", "iat": now, "auth_time": now, "nonce": flow.derive("nonce") });
        changed(changed(self.claims(), &valid), changes)
    }

    async fn check(&self, signer: &Signer) -> Result<Identity, LoginError> {
        self.issuer.validate_token(&secret(&signer.sign(&self.claims()))).await
    }
}

fn routes(url: &str, issuer_state: Arc<Mutex<IssuerState>>) -> Router {
    let discovery = json!({
        "issuer": url,
        "jwks_uri": format!("{url}/keys"),
        "authorization_endpoint": format!("{url}/auth?tenant=1"),
        "token_endpoint": format!("{url}/token"),
        "userinfo_endpoint": format!("{url}/user"),
    });
    let (discovery, for_tokens, for_user) = (discovery.to_string(), issuer_state.clone(), issuer_state.clone());
    let tokens = move |form: String| {
        let mut issuer_state = for_tokens.lock();
        issuer_state.token_request = form;
        std::future::ready(issuer_state.tokens.to_string())
    };
    let user_info = move || std::future::ready(for_user.lock().user_info.to_string());
    let keys = move || {
        let mut issuer_state = issuer_state.lock();
        issuer_state.fetches += 1;
        let set = issuer_state
            .keys
            .as_ref()
            .map(|keys| json!({ "keys": keys }).to_string());
        std::future::ready(set.ok_or(StatusCode::BAD_GATEWAY))
    };
    let routes = Router::new().route("/.well-known/openid-configuration", get(discovery));
    let routes = routes.route("/token", post(tokens)).route("/user", get(user_info));
    routes.route("/keys", get(keys))
}

fn changed(mut claims: Value, changes: &Value) -> Value {
    let fields = claims.as_object_mut().unwrap();
    fields.extend(changes.as_object().unwrap().clone());
    fields.retain(|_, value| !value.is_null());
    claims
}

fn is_invalid<T>(outcome: &Result<T, LoginError>) -> bool {
    matches!(outcome, Err(LoginError::BadToken(_)))
}

#[tokio::test]
async fn rfc_7519_4_1_issuer_audience_and_times_are_validated() {
    let signer = Signer::new("one");
    let (rig, now) = (Rig::new(&[&signer]).await, jsonwebtoken::get_current_timestamp());
    for (claim, value, is_valid) in [
        ("aud", json!(["other", "mail"]), true),
        ("nbf", json!(now), true),
        ("email_verified", json!(true), true),
        ("iss", json!("https://other.test"), false),
        ("iss", Value::Null, false),
        ("aud", json!("other"), false),
        ("aud", Value::Null, false),
        ("exp", json!(now - 3_600), false),
        ("exp", Value::Null, false),
        ("nbf", json!(now + 3_600), false),
        ("email", Value::Null, false),
        ("email", json!(["ann@a.org"]), false),
        ("email_verified", json!(false), false),
        ("email_verified", json!("false"), false),
        ("xms_edov", json!(true), true),
        ("xms_edov", json!(false), false),
        ("xms_edov", json!("0"), false),
        ("typ", json!("Bearer"), true),
        ("typ", json!("ID"), false),
    ] {
        let mut claims = rig.claims();
        claims[claim] = value;
        claims.as_object_mut().unwrap().retain(|_, value| !value.is_null());
        let outcome = rig.issuer.validate_token(&secret(&signer.sign(&claims))).await;
        if is_valid {
            assert_eq!(outcome.unwrap().name, "ann@a.org", "{claims}")
        } else {
            assert!(is_invalid(&outcome), "{claims}: {outcome:?}")
        }
    }
    assert_eq!(rig.fetches(), 1);
}

#[tokio::test]
async fn the_cluster_file_can_demand_a_verified_address_and_a_scope() {
    let signer = Signer::new("one");
    let mut rig = Rig::new(&[&signer]).await;
    rig.issuer.config.require_verified_email = Some(true);
    rig.issuer.config.scope = Some("mail".to_owned());
    for (extra_claims, is_valid) in [
        (json!({ "scope": "openid mail", "email_verified": true }), true),
        (json!({ "scp": ["mail"], "xms_edov": "1" }), true),
        (json!({ "scope": "mail" }), false),
        (
            json!({ "scope": "mail", "email_verified": true, "xms_edov": false }),
            false,
        ),
        (json!({ "scope": "email", "email_verified": true }), false),
        (json!({ "email_verified": true }), false),
    ] {
        let mut claims = rig.claims();
        claims
            .as_object_mut()
            .unwrap()
            .extend(extra_claims.as_object().unwrap().clone());
        let outcome = rig.issuer.validate_token(&secret(&signer.sign(&claims))).await;
        assert!(
            if is_valid {
                outcome.is_ok()
            } else {
                is_invalid(&outcome)
            },
            "{extra_claims}: {outcome:?}"
        );
    }
}

#[tokio::test]
async fn rfc_8725_3_1_only_the_issuers_signature_is_accepted() {
    let signer = Signer::new("one");
    let rig = Rig::new(&[]).await;
    let shared = json!({ "kty": "oct", "k": URL_SAFE_NO_PAD.encode("shared") });
    rig.served.lock().keys = Some(vec![json!({ "kty": "new" }), shared, signer.jwk()]);
    let by_secret = jsonwebtoken::encode(
        &Header::default(),
        &rig.claims(),
        &EncodingKey::from_secret(b"shared").unwrap(),
    );
    let parts = [r#"{"alg":"none"}"#.to_owned(), rig.claims().to_string()].map(|part| URL_SAFE_NO_PAD.encode(part));
    let by_stranger = Signer::new("one").sign(&rig.claims());
    for token in [
        by_secret.unwrap(),
        parts.join(".") + ".",
        by_stranger,
        "a.b.c".to_owned(),
        String::new(),
    ] {
        assert!(is_invalid(&rig.issuer.validate_token(&secret(&token)).await), "{token}");
    }
    assert!(rig.check(&signer).await.is_ok());
}

#[tokio::test]
async fn a_new_key_is_fetched_at_a_bounded_rate_and_a_withdrawn_one_is_forgotten() {
    let (old, new, unknown) = (Signer::new("old"), Signer::new("new"), Signer::new("unknown"));
    let rig = Rig::new(&[&old]).await;
    assert!(rig.check(&old).await.is_ok());
    rig.publish(&[&new]);
    rig.age_last_fetch();
    let outcomes = futures::future::join_all([&unknown, &new, &unknown, &new].map(|signer| rig.check(signer))).await;
    assert!(is_invalid(&outcomes[0]) && outcomes[1].is_ok() && outcomes[2].is_err() && outcomes[3].is_ok());
    // The issuer may have published the key since the last fetch.
    assert_eq!(rig.check(&old).await, Err(LoginError::NoIssuerKeys));
    assert_eq!(rig.fetches(), 2);
    rig.age_last_fetch();
    assert!(is_invalid(&rig.check(&old).await));
}

#[tokio::test]
async fn issuer_outage_keeps_cached_keys_and_fails_others_temporarily() {
    let (old, new) = (Signer::new("old"), Signer::new("new"));
    let rig = Rig::new(&[&old]).await;
    assert!(rig.check(&old).await.is_ok());
    rig.served.lock().keys = None;
    rig.age_last_fetch();
    assert_eq!(rig.check(&new).await, Err(LoginError::NoIssuerKeys));
    assert!(!LoginError::NoIssuerKeys.is_permanent() && rig.check(&old).await.is_ok());
    rig.publish(&[&old, &new]);
    rig.age_last_fetch();
    assert!(rig.check(&new).await.is_ok());
}

#[tokio::test]
async fn a_discovery_document_of_another_issuer_gives_no_keys() {
    let signer = Signer::new("one");
    let mut rig = Rig::new(&[&signer]).await;
    rig.issuer.config.issuer.push('/');
    assert_eq!(rig.check(&signer).await, Err(LoginError::NoIssuerKeys));
    rig.issuer.config.keys = KeySource::Url(format!("{}keys", rig.issuer.config.issuer));
    rig.age_last_fetch();
    assert!(rig.check(&signer).await.is_ok());
}

#[tokio::test]
async fn id_token_counts_only_for_the_flow_and_the_client_that_asked_for_it() {
    let signer = Signer::new("one");
    let rig = Rig::new(&[&signer]).await;
    let flow = code_flow::CodeFlow::new("https://mail.a.org/back".to_owned());
    let url = url::Url::parse(&rig.issuer.authorization_url(&flow, false).await.unwrap()).unwrap();
    let query = std::collections::BTreeMap::from_iter(url.query_pairs().into_owned());
    assert_eq!((query["tenant"].as_str(), &query["state"]), ("1", &flow.state()));

    let (ann, bob) = (Some("ann@a.org"), Some("bob@a.org"));
    for (claim, value, subject_of_user_info, expected) in [
        ("azp", json!("web"), "1", ann),
        ("azp", json!("other"), "1", None),
        ("aud", json!("mail"), "1", None),
        ("nonce", json!("other"), "1", None),
        ("nonce", Value::Null, "1", None),
        ("email_verified", json!(false), "1", None),
        ("email", Value::Null, "1", bob),
        ("email", Value::Null, "2", None),
    ] {
        let mut claims = rig.id_claims(&flow, &json!({ "nonce": query["nonce"] }));
        claims[claim] = value.clone();
        claims.as_object_mut().unwrap().retain(|_, value| !value.is_null());
        {
            let mut served = rig.served.lock();
            served.tokens = json!({ "id_token": signer.sign(&claims), "access_token": "t" });
            served.user_info = json!({ "sub": subject_of_user_info, "email": bob });
        }
        match rig.issuer.redeem_code(&flow, "c").await {
            Err(LoginError::BadToken(_)) => assert_eq!(expected, None, "{claim} = {value}"),
            outcome => assert_eq!(Some(outcome.unwrap().0.name.as_str()), expected, "{claim} = {value}"),
        }
    }

    let verifier = flow.derive("verifier");
    let challenge = aws_lc_rs::digest::digest(&aws_lc_rs::digest::SHA256, verifier.as_bytes());
    assert_eq!(query["code_challenge"], URL_SAFE_NO_PAD.encode(challenge));
    let form = rig.served.lock().token_request.clone();
    assert!(form.contains(&format!("code_verifier={verifier}")), "{form}");
}

#[tokio::test]
async fn openid_login_has_the_time_of_the_login_at_the_issuer() {
    let signer = Signer::new("one");
    let (rig, mut cluster) = (Rig::new(&[&signer]).await, Cluster::with_ann("pencil").await);
    cluster.authenticator.set_issuer(Some(rig.issuer.config.clone()));
    let flow = code_flow::CodeFlow::new("https://mail.a.org/back".to_owned());
    let yesterday = jsonwebtoken::get_current_timestamp() - 86_400;
    let claims = rig.id_claims(&flow, &json!({ "auth_time": yesterday }));
    rig.served.lock().tokens = json!({ "id_token": signer.sign(&claims) });
    let login = cluster.authenticator.log_in_by_openid(&flow, "c", HOME_IP);
    let (user, login_ms) = login.await.unwrap();
    assert_eq!((user.account, login_ms), (cluster.ann, yesterday * 1_000));
}

#[tokio::test]
async fn openid_core_3_1_3_7_id_token_needs_subject_times_and_trusted_audiences() {
    let signer = Signer::new("one");
    let mut rig = Rig::new(&[&signer]).await;
    let flow = code_flow::CodeFlow::new("https://mail.a.org/back".to_owned());
    let now = jsonwebtoken::get_current_timestamp();
    let too_old = now - crate::limits::OPENID_LOGIN_AGE_MAX.as_secs() - 3_600;
    // Whether the token is valid by default, and with `strict_id_tokens`.
    for (changes, expected) in [
        (json!({}), [true, true]),
        (json!({ "sub": null }), [false, false]),
        (json!({ "sub": "" }), [false, false]),
        (json!({ "iat": null }), [false, false]),
        (json!({ "aud": ["web", "mail"] }), [true, true]),
        (json!({ "aud": ["web", "other"] }), [false, false]),
        (json!({ "aud": ["web", "other"], "azp": "web" }), [true, false]),
        (json!({ "auth_time": too_old }), [false, false]),
        (json!({ "auth_time": too_old as f64 + 0.5 }), [false, false]),
        (json!({ "auth_time": null }), [true, false]),
        (json!({ "auth_time": 0 }), [true, false]),
    ] {
        rig.served.lock().tokens = json!({ "id_token": signer.sign(&rig.id_claims(&flow, &changes)) });
        for (is_strict, is_valid) in [false, true].into_iter().zip(expected) {
            rig.issuer.config.strict_id_tokens = is_strict;
            let outcome = rig.issuer.redeem_code(&flow, "c").await;
            let found = (outcome.is_ok(), is_invalid(&outcome));
            assert_eq!(found, (is_valid, !is_valid), "{changes} {is_strict}: {outcome:?}");
        }
    }
}

/// Whether an access token with Ann's address and these claims logs in.
async fn logs_in(cluster: &Cluster, rig: &Rig, signer: &Signer, changes: &Value) -> bool {
    let token = secret(&signer.sign(&changed(rig.claims(), changes)));
    let outcome = cluster.authenticator.log_in_by_token("", &token, HOME_IP).await;
    assert!(outcome.is_ok() || is_invalid(&outcome), "{changes}: {outcome:?}");
    outcome.is_ok()
}

#[tokio::test]
async fn revocation_refuses_the_tokens_of_earlier_logins() {
    let signer = Signer::new("one");
    let rig = Rig::new(&[&signer]).await;
    let mut cluster = Cluster::with_ann_at(mail_model::Level::ACCOUNT_ITEMS, "pencil").await;
    cluster.authenticator.set_issuer(Some(rig.issuer.config.clone()));
    assert!(logs_in(&cluster, &rig, &signer, &json!({ "iat": 0 })).await);
    let account = cluster.ann;
    cluster.change(cluster_directory::RevokeSessions { account }).await;
    let record = cluster.directory.account(account, cluster_directory::Read::Fresh).await;
    let before = record.unwrap().unwrap().login_rules.tokens_revoked_ms.unwrap() / 1_000;
    let after = before + 1;
    let far_end = jsonwebtoken::get_current_timestamp().max(after) + 2 * UNDATED_TOKEN_LIFETIME.as_secs();
    for (changes, is_admitted) in [
        (json!({ "iat": before }), false),
        (json!({ "iat": after }), true),
        (json!({ "iat": after, "auth_time": before }), false),
        (json!({ "iat": after, "auth_time": after }), true),
        (json!({ "iat": after, "auth_time": 0 }), true),
        (json!({ "exp": far_end }), true),
    ] {
        assert_eq!(
            logs_in(&cluster, &rig, &signer, &changes).await,
            is_admitted,
            "{changes}"
        );
    }
    assert_eq!(
        latest_login_ms(&json!({ "exp": UNDATED_TOKEN_LIFETIME.as_secs() + 5 })),
        5_000
    );
}

#[tokio::test]
async fn openid_core_5_7_account_belongs_to_its_first_subject_on_every_way_in() {
    let signer = Signer::new("one");
    let mut rig = Rig::new(&[&signer]).await;
    let mut cluster = Cluster::with_ann_at(mail_model::Level::OPENID_SUBJECTS, "pencil").await;
    cluster.authenticator.set_issuer(Some(rig.issuer.config.clone()));
    assert!(logs_in(&cluster, &rig, &signer, &json!({})).await, "binds nothing");
    let flow = code_flow::CodeFlow::new("https://mail.a.org/back".to_owned());
    for (subject, is_admitted) in [("ann", true), ("eve", false), ("ann", true)] {
        let claims = rig.id_claims(&flow, &json!({ "sub": subject, "email_verified": true }));
        rig.served.lock().tokens = json!({ "id_token": signer.sign(&claims) });
        let outcome = cluster.authenticator.log_in_by_openid(&flow, "c", HOME_IP).await;
        assert_eq!(outcome.is_ok(), is_admitted, "{subject}: {outcome:?}");
    }
    for (claims, is_admitted) in [
        (json!({ "sub": "eve", "azp": "phone" }), false),
        (json!({ "azp": "phone" }), false),
        (json!({ "sub": "ann", "azp": "phone" }), true),
        (json!({ "sub": "eve", "azp": "phone", "email_verified": true }), false),
        (
            json!({ "sub": "ann at laptop", "client_id": "laptop", "email_verified": true }),
            true,
        ),
    ] {
        assert_eq!(logs_in(&cluster, &rig, &signer, &claims).await, is_admitted, "{claims}");
    }

    rig.issuer.config.pairwise_subjects = false;
    cluster.authenticator.set_issuer(Some(rig.issuer.config.clone()));
    let successor = json!({ "sub": "eve", "azp": "tablet", "email_verified": true });
    assert!(!logs_in(&cluster, &rig, &signer, &successor).await);
    let account = cluster.ann;
    cluster.change(cluster_directory::ResetOpenidSubjects { account }).await;
    let record = cluster.directory.account(account, cluster_directory::Read::Fresh).await;
    let reset_s = record.unwrap().unwrap().login_rules.tokens_revoked_ms.unwrap() / 1_000;
    let old_token = json!({ "sub": "ann", "azp": "phone", "iat": reset_s });
    assert!(!logs_in(&cluster, &rig, &signer, &old_token).await);
    let successor = changed(successor, &json!({ "iat": reset_s + 1 }));
    assert!(logs_in(&cluster, &rig, &signer, &successor).await);
}

#[tokio::test]
async fn no_subject_is_bound_before_the_upgrade_is_finished() {
    let signer = Signer::new("one");
    let rig = Rig::new(&[&signer]).await;
    let mut cluster = Cluster::with_ann_at(mail_model::Level(22), "pencil").await;
    cluster.authenticator.set_issuer(Some(rig.issuer.config.clone()));
    for subject in ["ann", "eve"] {
        assert!(logs_in(&cluster, &rig, &signer, &json!({ "sub": subject })).await);
    }
}
