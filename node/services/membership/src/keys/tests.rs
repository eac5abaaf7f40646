//! Tests key renewal and verification, the sealing of secrets, and session tickets.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::sync::Arc;
use std::time::Duration;

use aws_lc_rs::encoding::AsBigEndian;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_ASN1_SIGNING, EcdsaKeyPair};
use bytes::Bytes;
use cluster_config::keys::{KeyEntry, KnownKeys};
use cluster_config::limits::KEY_RENEWALS_MAX;
use cluster_config::tls::{self, CertificateFiles, Credentials};
use cluster_config::{Inventory, RemovedNodeEntry};
use cluster_directory::{Keyring, NodeKey, SealedSecret, SecretName};
use mail_model::{ClusterId, NodeId};
use node_base::clock::now_ms;
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, IsCa, Issuer, KeyPair, date_time_ymd};
use replication::quic::{PeerTable, QuicConfig, QuicTimeouts, QuicTransport};
use replication::{BoxFuture, Class, Handler, Transport};
use rustls::crypto::aws_lc_rs::Ticketer;
use rustls::crypto::aws_lc_rs::hpke::DH_KEM_P256_HKDF_SHA256_AES_256;
use rustls::crypto::hpke::{EncapsulatedSecret, Hpke};
use rustls::pki_types::PrivateKeyDer;
use rustls::server::ProducesTickets;
use tempfile::TempDir;
use tokio_rustls::{TlsAcceptor, TlsConnector};

use super::own::Keys;
use super::plan::{
    KeyStep, SealStatus, SecretContext, SecretStep, choose_sealer, key_step, recipients, seal_status, secret_step,
};
use super::seal::{Recipients, Sealer};
use super::tickets::next_secret;
use super::{OwnKey, Tickets, WrappingKeys, file};
use crate::key_rotation::Stability;
use crate::limits::{KEY_RENEWAL_INTERVAL, SECRET_LOSS_TIMEOUT, SECRET_SEAL_TIMEOUT, TICKET_KEY_RENEWAL_INTERVAL};

const MONTH_S: u64 = KEY_RENEWAL_INTERVAL.as_secs();
const PERIOD_MS: u64 = TICKET_KEY_RENEWAL_INTERVAL.as_secs() * 1_000;
const CLUSTER: ClusterId = ClusterId([9; 16]);

fn id(node: u8) -> NodeId {
    NodeId([node; 16])
}

struct Ca(CertifiedIssuer<'static, KeyPair>);

/// The state directory of a node, and its key.
struct Member(TempDir, Arc<OwnKey>);

impl Ca {
    fn new() -> Self {
        let mut params = CertificateParams::default();
        params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
        Self(
            CertifiedIssuer::self_signed(params, KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap())
                .unwrap(),
        )
    }

    fn admit(&self, node: u8, admission: u64) -> Member {
        self.admit_until(node, admission, 4000)
    }

    fn admit_until(&self, node: u8, admission: u64, year: i32) -> Member {
        let (dir, key) = (
            tempfile::tempdir().unwrap(),
            KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap(),
        );
        let mut params = CertificateParams::new([tls::node_name(id(node))]).unwrap();
        (params.serial_number, params.not_after) = (Some(admission.into()), date_time_ymd(year, 1, 1));
        let certificate = params.signed_by(&key, &self.0).unwrap();
        for (name, text) in [
            ("node.pem", certificate.pem()),
            ("node.key", key.serialize_pem()),
            (tls::AUTHORITY_FILE, self.0.pem()),
        ] {
            fs::write(dir.path().join(name), text).unwrap();
        }
        let own_key = OwnKey::load("n1", dir.path()).unwrap();
        Member(dir, own_key)
    }

    fn seal(&self, cluster: ClusterId) -> Sealer {
        self.seal_of(cluster, SecretName::CertificateKeys)
    }

    fn seal_of(&self, cluster: ClusterId, name: SecretName) -> Sealer {
        let key = tls::authority_key(&self.admit(1, 1).0.path().join(tls::AUTHORITY_FILE));
        Sealer::new(cluster, name, key.unwrap())
    }
}

impl Member {
    fn renew(&self, times: u32) {
        let renewed = |keys: Keys, _| keys.renewed(MONTH_S).unwrap();
        let keys = (0..times).fold(self.1.keys().without_former(), renewed);
        self.1.replace(keys).unwrap();
    }

    /// Returns a copy of the keys, as a thief or a backup would have.
    fn copy(&self) -> Self {
        let dir = tempfile::tempdir().unwrap();
        for file in fs::read_dir(self.0.path()).unwrap().map(Result::unwrap) {
            fs::copy(file.path(), dir.path().join(file.file_name())).unwrap();
        }
        let own_key = OwnKey::load("n1", dir.path()).unwrap();
        Self(dir, own_key)
    }

    fn entry(&self) -> KeyEntry {
        self.1.keys().lineage().entry()
    }

    fn row(&self) -> (NodeId, NodeKey) {
        let entry = self.entry();
        let key = NodeKey {
            admission: entry.admission,
            renewals: entry.renewals,
            fingerprint: entry.fingerprint,
            encryption: self.1.keys().decryption_keys().unwrap()[0].public,
        };
        (entry.node, key)
    }

    fn credentials(&self) -> Credentials {
        let files = CertificateFiles::named(self.0.path(), "node");
        Credentials::load(&files, &self.0.path().join(tls::AUTHORITY_FILE)).unwrap()
    }

    /// Whether this member accepts `other` as its node, given these known keys. The result must not depend on which side
    /// connects.
    async fn accepts(&self, other: &Self, known_keys: &[KeyEntry]) -> bool {
        let calling = self.handshake_succeeds(other, known_keys, true).await;
        assert_eq!(self.handshake_succeeds(other, known_keys, false).await, calling);
        calling
    }

    async fn handshake_succeeds(&self, other: &Self, known_entries: &[KeyEntry], is_caller: bool) -> bool {
        let (own_credentials, other_credentials) = (self.credentials(), other.credentials());
        let known: &KnownKeys = own_credentials.known_keys();
        known.set(known_entries);
        let (mut caller, mut called) = ((self, &own_credentials), (other, &other_credentials));
        if !is_caller {
            std::mem::swap(&mut caller, &mut called);
        }
        let mut client = tls::node_client_config(caller.1).unwrap();
        let mut server = tls::node_server_config(called.1).unwrap();
        client.client_auth_cert_resolver = caller.0.1.clone();
        server.cert_resolver = called.0.1.clone();
        let (client_end, server_end) = tokio::io::duplex(1 << 18);
        let connect = TlsConnector::from(Arc::new(client)).connect(tls::server_name(called.0.entry().node), client_end);
        let (Ok(client), Ok(server)) = tokio::join!(connect, TlsAcceptor::from(Arc::new(server)).accept(server_end))
        else {
            return false;
        };
        let presented_chain = if is_caller {
            client.get_ref().1.peer_certificates()
        } else {
            server.get_ref().1.peer_certificates()
        };
        known.accepts(presented_chain.unwrap())
    }

    fn step(&self, keyring: &Keyring, inventory_entry: Option<KeyEntry>, now_s: u64) -> KeyStep {
        let keys = self.1.keys();
        let former = keys.decryption_keys().unwrap().get(1).map(|former| former.public);
        key_step(&keys.lineage(), former, (&[keyring], inventory_entry.as_ref()), now_s)
    }

    fn open(&self, seal: &Sealer, secret: &SealedSecret) -> Option<Vec<u8>> {
        seal.open(secret, &self.1.keys().decryption_keys().unwrap())
    }
}

fn keyring(members: &[&Member]) -> Keyring {
    let keys = members.iter().map(|member| member.row()).collect();
    Keyring { keys, secret: None }
}

fn recipients_of(members: &[&Member]) -> Recipients {
    let rows = members.iter().map(|member| member.row());
    rows.map(|(node, key)| (node, key.encryption)).collect()
}

#[tokio::test]
async fn peer_that_missed_all_renewals_accepts_the_current_key() {
    let ca = Ca::new();
    let (peer, node) = (ca.admit(1, 1), ca.admit(2, 1));
    let first = node.entry();
    node.renew(KEY_RENEWALS_MAX);
    for known_keys in [&[][..], &[first], &[node.entry()]] {
        assert!(peer.accepts(&node, known_keys).await);
    }
    assert_eq!(node.copy().1.keys().chain(), node.1.keys().chain());
    node.1.replace(node.1.keys().without_former()).unwrap();
    assert_eq!(node.step(&keyring(&[&node]), None, 2 * MONTH_S), KeyStep::Exhausted);
}

struct Echo;

impl Handler for Echo {
    fn handle(&self, _: NodeId, request: Bytes) -> BoxFuture<'_, Bytes> {
        Box::pin(async { request })
    }
}

#[tokio::test]
async fn handshake_succeeds_with_the_longest_lineage() {
    const LONG_TIMEOUT: Duration = Duration::from_secs(40);
    let (ca, peers) = (Ca::new(), PeerTable::new());
    let [caller, called] = [1, 2].map(|node| {
        let member = ca.admit(node, 1);
        member.renew(KEY_RENEWALS_MAX);
        let mut config = QuicConfig {
            node: id(node),
            bind: ([127, 0, 0, 1], 0).into(),
            peers: peers.clone(),
            server: tls::node_server_config(&member.credentials()).unwrap(),
            client: tls::node_client_config(&member.credentials()).unwrap(),
            reset_key: [node; 32],
            timeouts: QuicTimeouts {
                dial: LONG_TIMEOUT,
                handshake: LONG_TIMEOUT,
                idle: LONG_TIMEOUT,
            },
        };
        config.server.cert_resolver = member.1.clone();
        config.client.client_auth_cert_resolver = member.1;
        QuicTransport::bind(config, Arc::new(Echo)).unwrap()
    });
    peers.set(id(2), vec![called.local_addr()]);
    assert_eq!(
        caller.call(id(2), Class::Vote, "a".into(), LONG_TIMEOUT).await,
        Ok("a".into())
    );
}

#[tokio::test]
async fn stolen_former_key_is_rejected_even_after_renewals() {
    let ca = Ca::new();
    let (peer, node) = (ca.admit(1, 1), ca.admit(2, 1));
    let thief = node.copy();
    node.renew(1);
    for _ in 0..3 {
        assert!(!peer.accepts(&thief, &[node.entry()]).await);
        thief.renew(1);
    }
}

#[tokio::test]
async fn new_admission_is_accepted_and_revokes_keys_of_the_old_one() {
    let ca = Ca::new();
    let (peer, old, restored) = (ca.admit(1, 1), ca.admit(2, 1), ca.admit(2, 2));
    old.renew(2);
    assert!(peer.accepts(&restored, &[old.entry()]).await);
    assert!(!peer.accepts(&old, &[restored.entry()]).await);
    assert!(!peer.accepts(&Ca::new().admit(2, 3), &[restored.entry()]).await);
}

#[tokio::test]
async fn node_cannot_renew_the_key_of_another_node() {
    let ca = Ca::new();
    let (peer, victim, thief) = (ca.admit(1, 1), ca.admit(2, 1), ca.admit(3, 1));
    let signer = KeyPair::try_from(thief.1.keys().private_keys().next().unwrap()).unwrap();
    let params = CertificateParams::new([tls::node_name(id(2))]).unwrap();
    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
    let forged = params.signed_by(&key, &Issuer::from_params(&params, signer)).unwrap();
    for rest in [victim.1.keys(), thief.1.keys()] {
        let chain = [&[forged.der().clone()], rest.chain()].concat();
        let keys = Keys::new(chain, PrivateKeyDer::Pkcs8(key.serialize_der().into()), None);
        thief.1.replace(keys.unwrap()).unwrap();
        assert!(!peer.accepts(&thief, &[victim.entry()]).await);
        assert!(!peer.accepts(&thief, &[]).await);
    }
}

#[tokio::test]
async fn validity_dates_apply_only_until_the_admission_is_known() {
    let ca = Ca::new();
    let (peer, node) = (ca.admit(1, 1), ca.admit_until(2, 2, 2000));
    assert!(!peer.accepts(&node, &[]).await);
    assert!(!peer.accepts(&node, &[ca.admit(2, 1).entry()]).await);
    assert!(peer.accepts(&node, &[node.entry()]).await);
}

#[test]
fn renewed_key_is_used_once_durable_and_superseded_by_new_certificate() {
    let ca = Ca::new();
    let node = ca.admit(1, 1);
    let (first, path) = (node.entry(), node.0.path().join(file::FILE));
    fs::create_dir(&path).unwrap();
    assert!(node.1.replace(node.1.keys().renewed(0).unwrap()).is_err());
    assert_eq!(node.entry(), first);
    fs::remove_dir(&path).unwrap();
    node.renew(1);
    assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);

    let restored = ca.admit(1, 2);
    fs::copy(&path, restored.0.path().join(file::FILE)).unwrap();
    assert_eq!(restored.copy().entry(), restored.entry());
    fs::write(&path, "").unwrap();
    let error = OwnKey::load("n1", node.0.path()).unwrap_err().to_string();
    assert!(error.contains("delete it, run holdfast ca issue --node n1"), "{error}");
}

#[test]
fn renewal_resumes_from_any_step() {
    let ca = Ca::new();
    let (node, seal) = (ca.admit(1, 1), ca.seal(CLUSTER));
    // Each step is computed by a node that has just restarted.
    let step = |keyring: &Keyring, now_s| node.copy().step(keyring, None, now_s);
    let created_s = node.1.keys().lineage().key_created_s();
    assert_eq!(step(&Keyring::default(), created_s + MONTH_S), KeyStep::Register);
    let mut ring = keyring(&[&node]);
    ring.secret = Some(seal.seal(b"secret", &recipients_of(&[&node]), 1, 0).unwrap());
    assert_eq!(step(&ring, created_s + MONTH_S - 1), KeyStep::Wait);
    assert_eq!(step(&ring, created_s + MONTH_S), KeyStep::Renew);
    assert_eq!(step(&ring, created_s - MONTH_S), KeyStep::Renew, "its clock was ahead");
    node.renew(1);
    assert_eq!(step(&ring, 9 * MONTH_S), KeyStep::Register);
    ring.keys = keyring(&[&node]).keys;
    assert_eq!(step(&ring, 9 * MONTH_S), KeyStep::Wait);
    assert_eq!(
        node.copy().open(&seal, ring.secret.as_ref().unwrap()).unwrap(),
        b"secret"
    );
    let old = ring
        .secret
        .replace(seal.seal(b"secret", &recipients_of(&[&node]), 2, 0).unwrap());
    assert_eq!(step(&ring, MONTH_S), KeyStep::DeleteFormer);
    node.1.replace(node.1.keys().without_former()).unwrap();
    assert_eq!(node.copy().open(&seal, &old.unwrap()), None);
    assert_eq!(step(&ring, MONTH_S), KeyStep::Wait);
}

#[test]
fn recovered_directory_gets_current_key_and_stale_keys_get_no_secret() {
    let ca = Ca::new();
    let (node, refused, other) = (ca.admit(1, 1), ca.admit(2, 1), ca.admit(3, 1));
    let (recovered, thief) = (keyring(&[&node, &refused, &other]), node.copy());
    node.renew(3);
    assert_eq!(node.step(&recovered, Some(node.entry()), 0), KeyStep::Register);
    assert_eq!(thief.step(&recovered, Some(node.entry()), 0), KeyStep::Outdated);
    assert_eq!(thief.step(&keyring(&[&node]), None, 0), KeyStep::Outdated);
    let inventory = Inventory {
        cluster: CLUSTER,
        revision: (1, 0),
        is_as_founded: false,
        nodes: Vec::new(),
        removed: vec![RemovedNodeEntry {
            id: id(2),
            name: "n2".to_owned(),
            is_refused: true,
        }],
        keys: vec![node.entry()],
        roles: cluster_config::SiteRolesEntry::default(),
    };
    assert_eq!(recipients(&recovered, &inventory), recipients_of(&[&other]));
}

#[test]
fn secret_opens_only_for_its_recipients_and_ca_key_in_its_cluster() {
    let ca = Ca::new();
    let (node, stranger, seal) = (ca.admit(1, 1), ca.admit(2, 1), ca.seal(CLUSTER));
    let secret = seal.seal(b"secret", &recipients_of(&[&node]), 1, 0).unwrap();
    assert_eq!(node.open(&seal, &secret).unwrap(), b"secret");
    assert_eq!(stranger.open(&seal, &secret), None);
    assert_eq!(node.open(&ca.seal(ClusterId([8; 16])), &secret), None);

    let key = EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_ASN1_SIGNING, ca.0.key().serialized_der()).unwrap();
    let key = key.private_key().as_be_bytes().unwrap().as_ref().to_vec();
    let (encapsulated, ciphertext) = secret.for_recovery.split_at(65);
    let encapsulated = EncapsulatedSecret(encapsulated.to_vec());
    let opened = DH_KEM_P256_HKDF_SHA256_AES_256.open(&encapsulated, &seal.info, &[], ciphertext, &key.into());
    assert_eq!(opened.unwrap(), b"secret");
}

#[test]
fn holder_reseals_the_secret_and_replaces_it_after_a_node_removal() {
    let ca = Ca::new();
    let (new, a, b) = (ca.admit(1, 1), ca.admit(2, 1), ca.admit(3, 1));
    let secret = ca
        .seal(CLUSTER)
        .seal(b"secret", &recipients_of(&[&a, &b]), 1, 0)
        .unwrap();
    assert_eq!(seal_status(&secret, &recipients_of(&[&a, &b])), SealStatus::Complete);
    assert_eq!(
        seal_status(&secret, &recipients_of(&[&new, &a, &b])),
        SealStatus::Incomplete
    );
    assert_eq!(seal_status(&secret, &recipients_of(&[&new, &a])), SealStatus::Leaked);
    a.renew(1);
    assert_eq!(seal_status(&secret, &recipients_of(&[&a, &b])), SealStatus::Incomplete);
    let all_recipients = recipients_of(&[&new, &a, &b]);
    let sealer_without = |dead: &[u8]| {
        choose_sealer(
            Some(&secret),
            &all_recipients,
            &BTreeSet::from_iter(dead.iter().copied().map(id)),
        )
    };
    assert_eq!(
        [sealer_without(&[]), sealer_without(&[3]), sealer_without(&[2, 3])],
        [3, 2, 1].map(|n| Some(id(n)))
    );
}

/// Returns the step of each of these members for an irreplaceable secret.
fn secret_steps(ca: &Ca, secret: &SealedSecret, members: &[&Member], dead: &[u8], waited: Duration) -> Vec<SecretStep> {
    let (mut ring, dead) = (keyring(members), BTreeSet::from_iter(dead.iter().copied().map(id)));
    ring.secret = Some(secret.clone());
    let running = members.iter().filter(|member| !dead.contains(&member.entry().node));
    let step = |member: &&Member| {
        let context = SecretContext {
            node_id: member.entry().node,
            can_open: member.open(&ca.seal(CLUSTER), secret).is_some(),
            is_irreplaceable: true,
            dead: &dead,
            unsealed_for: waited,
            stable_for: waited,
        };
        secret_step(&ring, &recipients_of(members), context)
    };
    running.map(step).collect()
}

#[test]
fn a_restored_node_waits_for_the_last_node_that_can_open_the_secret() {
    use SecretStep::{Await, Idle, Maintain, Replace};
    let ca = Ca::new();
    let (lost, holder) = (ca.admit(1, 1), ca.admit(2, 1));
    let secret = ca
        .seal(CLUSTER)
        .seal(b"secret", &recipients_of(&[&lost, &holder]), 1, 0)
        .unwrap();
    let restored = ca.admit(1, 2);
    let steps = |other: &Member, dead: &[u8], waited| secret_steps(&ca, &secret, &[&restored, other], dead, waited);
    let waits = || Await(vec![id(2)]);
    assert_eq!(steps(&holder, &[], Duration::ZERO), [waits(), Maintain]);
    assert_eq!(steps(&holder, &[2], Duration::MAX), [waits()]);
    assert_eq!(steps(&ca.admit(2, 2), &[], Duration::ZERO), [Replace, Idle]);
    assert_eq!(secret_steps(&ca, &secret, &[&restored], &[], Duration::ZERO), [Replace]);

    // Only the holder's former key opens the secret now.
    holder.renew(1);
    assert_eq!(steps(&holder, &[2], Duration::MAX), [waits()]);
    assert_eq!(steps(&holder, &[], SECRET_SEAL_TIMEOUT), [waits(), Maintain]);
    // Simulates a directory that has reverted to a secret sealed to keys that no node has any more.
    holder.renew(1);
    assert_eq!(steps(&holder, &[], SECRET_LOSS_TIMEOUT), [Replace, Idle]);
}

#[test]
fn resealing_timeout_restarts_when_a_node_returns_or_renews_its_key() {
    let ca = Ca::new();
    let (lost, holder, restored) = (ca.admit(1, 1), ca.admit(2, 1), ca.admit(1, 2));
    let secret = ca
        .seal(CLUSTER)
        .seal(b"secret", &recipients_of(&[&lost, &holder]), 1, 0)
        .unwrap();
    let (mut stability, start) = (Stability::default(), tokio::time::Instant::now());
    let mut step_after = |periods: u32, dead: &[NodeId]| {
        let (members, dead) = ([&restored, &holder], BTreeSet::from_iter(dead.iter().copied()));
        let (mut ring, waited) = (keyring(&members), SECRET_LOSS_TIMEOUT * periods);
        ring.secret = Some(secret.clone());
        let context = SecretContext {
            node_id: id(1),
            can_open: false,
            is_irreplaceable: true,
            dead: &dead,
            unsealed_for: waited,
            stable_for: stability.update(&dead, vec![recipients_of(&members)], start + waited),
        };
        secret_step(&ring, &recipients_of(&members), context)
    };
    let waits = SecretStep::Await(vec![id(2)]);
    assert_eq!(step_after(0, &[]), waits);
    holder.renew(1);
    assert_eq!(step_after(2, &[]), waits);
    assert_eq!(step_after(2, &[id(2)]), waits);
    assert_eq!(step_after(4, &[]), waits);
    assert_eq!(step_after(5, &[]), SecretStep::Replace);
}

#[test]
fn another_node_seals_the_secret_if_the_first_one_does_not() {
    use SecretStep::{Await, Idle, Maintain};
    let ca = Ca::new();
    let (first, second, new) = (ca.admit(1, 1), ca.admit(2, 1), ca.admit(3, 1));
    let secret = ca
        .seal(CLUSTER)
        .seal(b"secret", &recipients_of(&[&first, &second]), 1, 0)
        .unwrap();
    let steps = |waited| secret_steps(&ca, &secret, &[&first, &second, &new], &[], waited);
    assert_eq!(steps(Duration::ZERO), [Maintain, Idle, Await(vec![id(1), id(2)])]);
    assert_eq!(steps(SECRET_SEAL_TIMEOUT)[..2], [Maintain, Maintain]);
}

#[test]
fn ca_key_cannot_decrypt_ticket_keys() {
    let ca = Ca::new();
    let (node, seal) = (ca.admit(1, 1), ca.seal_of(CLUSTER, SecretName::TicketKeys));
    let secret = seal.seal(b"secret", &recipients_of(&[&node]), 1, 0).unwrap();
    assert_eq!(node.open(&seal, &secret).unwrap(), b"secret");
    assert!(secret.for_recovery.is_empty());
}

#[test]
fn former_key_is_retained_until_every_secret_is_resealed() {
    let ca = Ca::new();
    let (node, seal) = (ca.admit(1, 1), ca.seal(CLUSTER));
    let secret = Some(seal.seal(b"secret", &recipients_of(&[&node]), 1, 0).unwrap());
    node.renew(1);
    let (resealed, keys) = (keyring(&[&node]), node.1.keys());
    let not_resealed = Keyring {
        secret,
        ..resealed.clone()
    };
    let former = Some(keys.decryption_keys().unwrap()[1].public);
    let step = |keyrings: &[&Keyring]| key_step(&keys.lineage(), former, (keyrings, None), MONTH_S);
    assert_eq!(step(&[&resealed, &not_resealed]), KeyStep::Wait);
    assert_eq!(step(&[&resealed, &resealed]), KeyStep::DeleteFormer);
}

#[test]
fn after_removal_old_keys_unwrap_and_removed_node_cannot_unwrap_new_ones() {
    let before = WrappingKeys::fresh();
    let after = before.after_a_removal();
    let (old, new) = (before.wrap(b"old").unwrap(), after.wrap(b"new").unwrap());
    assert_eq!(after.unwrap_key(&old).unwrap(), b"old");
    assert_eq!(before.unwrap_key(&new), None);
    assert!(after.is_wrapped_by_current(&new) && !after.is_wrapped_by_current(&old));
    assert!((0..new.len()).all(|len| after.unwrap_key(&new[..len]).is_none()));
}

fn tickets((secret, created_ms): &(Vec<u8>, u64)) -> Arc<Tickets> {
    let tickets = Tickets::new(Ticketer::new().unwrap());
    tickets.set(secret, *created_ms);
    tickets
}

#[test]
fn ticket_survives_one_rotation_but_not_a_node_refusal() {
    let now = now_ms();
    let next = |status, old: &(Vec<u8>, u64), age_ms| next_secret(Some((status, &old.0, now - age_ms)), now).unwrap();
    let first = next_secret(None, now).unwrap().unwrap();
    let ticket = tickets(&first).encrypt(b"session").unwrap();
    let opens = |secret: &(Vec<u8>, u64)| {
        tickets(secret)
            .decrypt(&ticket)
            .is_some_and(|plain| plain == b"session")
    };
    assert_eq!(next(SealStatus::Complete, &first, PERIOD_MS - 1), None);
    assert_eq!(
        next(SealStatus::Incomplete, &first, 7),
        Some((first.0.clone(), now - 7))
    );
    let second = next(SealStatus::Complete, &first, PERIOD_MS).unwrap();
    assert!(opens(&first) && opens(&second));
    assert_eq!(
        tickets(&first).decrypt(&tickets(&second).encrypt(b"later").unwrap()),
        None
    );
    assert!(!opens(&next(SealStatus::Complete, &second, PERIOD_MS).unwrap()));
    assert!(!opens(&next(SealStatus::Complete, &first, 2 * PERIOD_MS).unwrap()));
    assert!(!opens(&next(SealStatus::Leaked, &first, 0).unwrap()));
    assert!((0..ticket.len()).all(|len| tickets(&first).decrypt(&ticket[..len]).is_none()));
}

#[test]
fn stale_ticket_secret_falls_back_to_the_local_key() {
    let created_ms = now_ms() - 2 * PERIOD_MS;
    let old = next_secret(None, created_ms).unwrap().unwrap();
    let (local_tickets, remote_tickets) = (tickets(&old), tickets(&old));
    let ticket = local_tickets.encrypt(b"session").unwrap();
    assert!(local_tickets.decrypt(&ticket).is_some() && remote_tickets.decrypt(&ticket).is_none());
    assert!(Duration::from_secs(local_tickets.lifetime().into()) >= TICKET_KEY_RENEWAL_INTERVAL);
}
