//! Test support for authentication: an in-memory directory with one account.

use std::net::{IpAddr, Ipv4Addr};
use std::num::NonZeroU32;
use std::sync::atomic::{AtomicU64, Ordering};

use cluster_directory::testing::{SystemGroup, address, empty_group_at};
use cluster_directory::{
    ActivateAccount, AddAccount, AddDomain, BootstrapCluster, Credential, Directory, DirectoryCommand, NewNode,
    NewReplica, NewShelf, SetCredentials,
};
use jsonwebtoken::jwk::Jwk;
use jsonwebtoken::{Algorithm, EncodingKey, Header};
use mail_model::{AccountId, ClusterId, Domain, GroupId, Level, LevelMark, NodeId, ReplicaId, Secret, ShelfId};
use serde_json::{Value, json};

use super::authenticator::{Authenticator, LoggedIn};
use super::error::LoginError;
use super::limits::SCRAM_ITERATIONS_MIN;
use super::{argon2id, scram};

/// The client address from which [`Cluster::log_in`] logs in.
pub const HOME_IP: IpAddr = IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1));
/// A client address in another network than [`HOME_IP`].
pub const OTHER_IP: IpAddr = IpAddr::V4(Ipv4Addr::new(198, 51, 100, 7));

pub(super) fn secret(text: &str) -> Secret {
    Secret::new(text.to_owned())
}

/// Valid credentials of an ASCII password at the lowest costs. Real costs would take most of the time of a test that logs in.
pub fn cheap_credentials(password: &str) -> Vec<Credential> {
    let mut credentials = vec![Credential {
        scheme: argon2id::SCHEME.to_owned(),
        value: argon2id::hash_with_memory(password.as_bytes(), argon2::Params::MIN_M_COST).expect("random bytes"),
    }];
    let mut salt = scram::Salt::for_account(&credentials);
    salt.iterations = const { NonZeroU32::new(SCRAM_ITERATIONS_MIN).unwrap() };
    credentials.extend(scram::make_credentials(password, &salt));
    credentials
}

/// A wrong password that nobody has tried yet.
pub fn another_guess() -> Secret {
    static NEXT: AtomicU64 = AtomicU64::new(0);
    Secret::new(NEXT.fetch_add(1, Ordering::Relaxed).to_string())
}

/// A private key of an issuer of tokens.
pub struct Signer {
    id: &'static str,
    key: EncodingKey,
}

impl Signer {
    /// Generates an ES256 key pair with the key id `id`.
    pub fn new(id: &'static str) -> Self {
        let key = EncodingKey::from_ec_der(
            &rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)
                .expect("a key")
                .serialize_der(),
        );
        Self { id, key }
    }

    /// The claims of a valid token for the audience `mail`.
    pub fn claims(issuer: &str, email: &str) -> Value {
        let exp = jsonwebtoken::get_current_timestamp() + 3_600;
        json!({ "iss": issuer, "aud": "mail", "exp": exp, "email": email })
    }

    /// The public key as a JSON Web Key, with its key id.
    pub fn jwk(&self) -> Value {
        let mut jwk = Jwk::from_encoding_key(&self.key, Algorithm::ES256).expect("a public key");
        jwk.common.key_id = Some(self.id.to_owned());
        json!(jwk)
    }

    /// Returns an ES256 JWT with these claims and the key id in its header.
    pub fn sign(&self, claims: &Value) -> String {
        let mut header = Header::new(Algorithm::ES256);
        header.kid = Some(self.id.to_owned());
        jsonwebtoken::encode(&header, claims, &self.key).expect("signs")
    }
}

impl Authenticator {
    /// Runs one round of the SCRAM worker. `lacking` is its state between rounds.
    pub async fn refresh_scram_offer(&self, directory: &Directory, lacking: &mut Option<crate::scram_offer::Lacking>) {
        assert_eq!(self.scram.refresh(directory, lacking).await, Ok(true));
    }

    /// Waits until the background writes of earlier log-ins have finished.
    pub async fn wait_for_post_login_writes(&self) {
        let mut running = self.post_login_writes.running.subscribe();
        running
            .wait_for(|running| running.is_empty())
            .await
            .expect("the sender is alive");
    }
}

/// A cluster of one node whose one account is Ann's.
pub struct Cluster {
    #[cfg_attr(not(test), expect(dead_code, reason = "only the tests of this crate read it"))]
    pub(super) client: SystemGroup,
    pub(super) directory: Directory,
    /// Checks logins against the directory of this test cluster.
    pub authenticator: Authenticator,
    pub(super) ann: AccountId,
}

impl Cluster {
    /// Bootstraps a cluster with the account of Ann, who has this password.
    pub async fn with_ann(password: &str) -> Self {
        Self::with_ann_at(Level::FIRST, password).await
    }

    pub(super) async fn with_ann_at(level: Level, password: &str) -> Self {
        let client = empty_group_at(level);
        let directory = Directory::new(client.clone());
        let authenticator = Authenticator::new(directory.clone()).expect("random");
        let mut cluster = Self {
            client,
            directory,
            authenticator,
            ann: AccountId(0),
        };
        let level = LevelMark::of(level);
        cluster
            .change(BootstrapCluster {
                level,
                ..bootstrap_command()
            })
            .await;
        let domain = Domain::new("a.org").expect("a domain");
        cluster.change(AddDomain { domain }).await;
        let account = cluster.add_inactive_account("ann@a.org", password).await;
        cluster.change(ActivateAccount { account }).await;
        cluster.ann = account;
        cluster
    }

    async fn make_credentials(&self, password: &str) -> Vec<Credential> {
        let password = secret(password);
        self.authenticator
            .make_credentials(&password)
            .await
            .expect("hashing succeeds")
    }

    pub(super) async fn change(&self, command: impl Into<DirectoryCommand>) {
        self.directory
            .change(command)
            .await
            .expect("the directory accepts the command");
    }

    pub(super) async fn add_inactive_account(&self, name: &str, password: &str) -> AccountId {
        let command = AddAccount {
            address: address(name),
            credentials: self.make_credentials(password).await,
            quota_bytes: None,
        };
        self.directory.add_account(command).await.expect("added").account
    }

    #[cfg(test)]
    pub(super) async fn change_login_rules(&self, change: cluster_directory::LoginChange) {
        self.change(cluster_directory::testing::update_account(self.ann, &[change]))
            .await;
    }

    /// Replaces Ann's credentials with those for `password`.
    pub async fn set_password(&self, password: &str) {
        let (account, credentials) = (self.ann, self.make_credentials(password).await);
        self.change(SetCredentials { account, credentials }).await;
    }

    /// Tries a password login from [`HOME_IP`].
    pub async fn log_in(&self, name: &str, password: &str) -> Result<LoggedIn, LoginError> {
        self.authenticator.log_in(name, &secret(password), HOME_IP).await
    }
}

/// One node with one shelf, and a mail group beside the system group.
pub fn bootstrap_command() -> BootstrapCluster {
    let (node, shelf) = (NodeId([1; 16]), ShelfId([2; 16]));
    let replica = |group: u32| NewReplica {
        id: ReplicaId(u64::from(group) + 1),
        group: GroupId(group),
        shelf,
        learner: false,
    };
    BootstrapCluster {
        cluster: ClusterId([7; 16]),
        version: 1,
        nodes: vec![NewNode {
            id: node,
            name: "n1".to_owned(),
            site: None,
        }],
        shelves: vec![NewShelf {
            id: shelf,
            node,
            name: "shelf1".to_owned(),
        }],
        groups: vec![GroupId(0), GroupId(1)],
        replicas: vec![replica(0), replica(1)],
        sealed_authority_key: Some("sealed".to_owned()),
        level: LevelMark::default(),
        policy: None,
    }
}
