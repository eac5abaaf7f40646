//! The worker that registers and renews the key of this node, and maintains the secrets of the cluster.
//!
//! Invariant: each round derives its step from the key file and the directory, so it can be interrupted at any point.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use cluster_config::{Inventory, tls};
use cluster_directory::{Directory, Keyring, Read, SealedSecret, SecretName, SetNodeKey, SetSecret, Subject};
use futures::future::BoxFuture;
use mail_model::{Level, NodeId};
use node_base::clock::now_ms;
use node_base::events::EventKind;
use node_base::poll::next_poll_at;
use node_base::worker::Worker;
use parking_lot::Mutex;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, timeout_at};

use crate::context::NodeContext;
use crate::keys::own::Keys;
use crate::keys::plan::{self, KeyStep, SealStatus, SecretContext, SecretStep};
use crate::keys::seal::{DecryptionKey, Recipients, Sealer};
use crate::keys::{Tickets, reissue_instructions, tickets, wrappers};
use crate::limits::{KEY_CHECK_INTERVAL, KEY_REGISTRATION_TIMEOUT, SECRET_SEAL_TIMEOUT};

/// Receives the SRS secret and its creation time in milliseconds since 1970.
pub type SrsKeySink = Box<dyn Fn(&[u8], u64) + Send + Sync>;

/// The worker that rotates keys and secrets.
pub struct KeyRotator {
    local: Arc<NodeContext>,
    directory: Directory,
    tickets: Arc<Tickets>,
    srs_keys: SrsKeySink,
    /// The public key of the CA.
    authority: Vec<u8>,
    /// An offset added to the clock when the age of the key is computed. Tests set it.
    clock_offset: Duration,
    /// The last decryption of each secret.
    decryptions: Mutex<Vec<Decryption>>,
}

/// The result of decrypting a secret, with everything that it depends on.
struct Decryption {
    name: SecretName,
    sealed: SealedSecret,
    public_keys: Vec<[u8; 32]>,
    content: Option<Vec<u8>>,
}

/// A secret, as this node has read it.
struct OpenedSecret {
    name: SecretName,
    keyring: Keyring,
    /// The decrypted secret. `None` if this node cannot open it.
    content: Option<Vec<u8>>,
}

impl OpenedSecret {
    /// The decrypted secret, or an empty slice if this node cannot open it.
    fn bytes(&self) -> &[u8] {
        self.content.as_deref().unwrap_or_default()
    }

    fn created_ms(&self) -> u64 {
        self.keyring.secret.as_ref().map_or(0, |secret| secret.created_ms)
    }
}

/// When this node first saw each pending condition.
#[derive(Default)]
struct PendingSince {
    /// This node's key is not registered in the directory.
    registering: Option<Instant>,
    /// A secret is not sealed to exactly the current keys.
    unsealed: Option<Instant>,
    stability: Stability,
}

/// Measures how long the dead nodes and the keys have been unchanged. A node that returns needs time to reseal a secret for the
/// others.
#[derive(Default)]
pub(super) struct Stability(Option<(BTreeSet<NodeId>, Vec<Recipients>, Instant)>);

impl Stability {
    pub(super) fn update(&mut self, dead: &BTreeSet<NodeId>, keys: Vec<Recipients>, now: Instant) -> Duration {
        self.0.take_if(|last| (&last.0, &last.1) != (dead, &keys));
        now - self.0.get_or_insert_with(|| (dead.clone(), keys, now)).2
    }
}

impl Worker for KeyRotator {
    const NAME: &'static str = "keys";

    fn work(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let machines = &self.local.machines;
            machines.wait_for_level(Level::NODE_KEYS).await;
            let (mut updates, mut since) = (machines.subscribe(), PendingSince::default());
            loop {
                if let Err(error) = self.rotate_once(&mut since).await {
                    tracing::debug!(%error, "key rotation failed, will retry");
                }
                let _ = timeout_at(next_poll_at(KEY_CHECK_INTERVAL), updates.changed()).await;
            }
        })
    }
}

impl KeyRotator {
    /// Reads the certificate of the CA. Blocks.
    pub fn new(
        local: Arc<NodeContext>,
        directory: Directory,
        srs_keys: SrsKeySink,
        tickets: Arc<Tickets>,
        clock_offset: Duration,
    ) -> anyhow::Result<Self> {
        let authority = tls::authority_key(&local.key.state_dir().join(tls::AUTHORITY_FILE))?;
        Ok(Self {
            local,
            directory,
            tickets,
            srs_keys,
            authority,
            clock_offset,
            decryptions: Mutex::default(),
        })
    }

    async fn rotate_once(&self, since: &mut PendingSince) -> anyhow::Result<()> {
        // Read the inventory first. It can then be ahead of the directory only if the directory has lost data.
        let inventory = self.local.machines.current();
        let keys = self.local.key.keys();
        let decryption_keys = keys.decryption_keys()?;
        let certificate_keys = if self.local.machines.has_reached(Level::SERVICE_ADDRESSES) {
            Some(self.open(SecretName::CertificateKeys, &decryption_keys).await?)
        } else {
            None
        };
        let srs = if self.local.machines.has_reached(Level::OUTBOUND_MAIL) {
            Some(self.open(SecretName::SrsKeys, &decryption_keys).await?)
        } else {
            None
        };
        if let Some(srs) = &srs {
            (self.srs_keys)(srs.bytes(), srs.created_ms());
        }
        let tickets = self.open(SecretName::TicketKeys, &decryption_keys).await?;
        self.tickets.set(tickets.bytes(), tickets.created_ms());
        let secrets = Vec::from_iter([tickets].into_iter().chain(certificate_keys).chain(srs));
        let keyrings = Vec::from_iter(secrets.iter().map(|secret| &secret.keyring));

        let now_s = now_ms() / 1_000 + self.clock_offset.as_secs();
        let former = decryption_keys.get(1).map(|former| former.public);
        let step = plan::key_step(
            &keys.lineage(),
            former,
            (&keyrings, inventory.key(self.local.id)),
            now_s,
        );
        let registering_since = since.registering.take().unwrap_or_else(Instant::now);
        let (name, dir) = (&self.local.name, self.local.key.state_dir());
        let problem = match step {
            KeyStep::Wait => None,
            KeyStep::Register => {
                *since = PendingSince {
                    registering: Some(registering_since),
                    ..PendingSince::default()
                };
                let failure = self.register_key(&keys, &decryption_keys[0], keyrings[0]).await.err();
                let persistent_failure = failure.filter(|_| registering_since.elapsed() >= KEY_REGISTRATION_TIMEOUT);
                persistent_failure.map(|error| {
                    format!("it cannot register its key in the directory, so the former key is still valid: {error}")
                })
            }
            KeyStep::DeleteFormer | KeyStep::Renew => {
                let failure = self.replace_key(keys, step, now_s).await.err();
                failure.map(|error| format!("it cannot renew its key, and will retry: {error:#}"))
            }
            KeyStep::Outdated => {
                self.set_warning(Some(format!(
                    "its key is no longer valid: {}",
                    reissue_instructions(name, dir)
                )));
                return Ok(());
            }
            KeyStep::Exhausted => Some(format!(
                "its key has reached the renewal limit: {}",
                reissue_instructions(name, dir)
            )),
        };
        let (steps, waited) = self.plan_secrets(&secrets, &inventory, since);
        let missing_secrets = steps.iter().find_map(|(.., step)| match step {
            SecretStep::Await(holders) if waited >= SECRET_SEAL_TIMEOUT => Some(self.missing_secrets_warning(holders)),
            _ => None,
        });
        self.set_warning(problem.or(missing_secrets));
        for (secret, recipients, step) in &steps {
            self.maintain_secret(secret, recipients, step).await?;
        }
        Ok(())
    }

    /// Returns the recipients and the step for each secret, and how long any secret has been sealed to the wrong set of keys.
    fn plan_secrets<'s>(
        &self,
        secrets: &'s [OpenedSecret],
        inventory: &Inventory,
        PendingSince {
            unsealed,
            stability: stable,
            ..
        }: &mut PendingSince,
    ) -> (Vec<(&'s OpenedSecret, Recipients, SecretStep)>, Duration) {
        let recipients = |secret: &OpenedSecret| plan::recipients(&secret.keyring, inventory);
        let is_unsealed = secrets.iter().any(|secret| {
            let sealed = secret.keyring.secret.as_ref();
            sealed.is_some_and(|sealed| plan::seal_status(sealed, &recipients(secret)) != SealStatus::Complete)
        });
        *unsealed = is_unsealed.then(|| unsealed.unwrap_or_else(Instant::now));
        let waited = unsealed.map_or(Duration::ZERO, |since| since.elapsed());
        let dead = self.local.replicator.health().dead;
        let keys = secrets.iter().map(recipients).collect();
        let stable = stable.update(&dead, keys, Instant::now()).min(waited);
        let planned = secrets.iter().map(|secret| {
            let context = SecretContext {
                node_id: self.local.id,
                can_open: secret.content.is_some(),
                is_irreplaceable: secret.name != SecretName::TicketKeys,
                dead: &dead,
                unsealed_for: waited,
                stable_for: stable,
            };
            let secret_recipients = recipients(secret);
            let step = plan::secret_step(&secret.keyring, &secret_recipients, context);
            (secret, secret_recipients, step)
        });
        (planned.collect(), waited)
    }

    fn missing_secrets_warning(&self, holders: &[NodeId]) -> String {
        let holders = Vec::from_iter(holders.iter().map(|node| self.local.names.node(*node))).join(" or ");
        format!(
            "it does not have the secrets for certificates, DKIM and the backup, which only {holders} can pass on: start or \
             restart that node, or restore or replace it if it is lost"
        )
    }

    fn sealer(&self, name: SecretName) -> Sealer {
        Sealer::new(self.local.plan.cluster, name, self.authority.clone())
    }

    async fn open(&self, name: SecretName, decryption_keys: &[DecryptionKey]) -> anyhow::Result<OpenedSecret> {
        let keyring = self.directory.keyring(name, Read::Local).await?;
        let content = keyring
            .secret
            .as_ref()
            .and_then(|secret| self.decrypt(name, secret, decryption_keys));
        Ok(OpenedSecret { name, keyring, content })
    }

    /// Decrypts a secret, unless the last result is for the same cipher text and the same keys.
    fn decrypt(&self, name: SecretName, sealed: &SealedSecret, decryption_keys: &[DecryptionKey]) -> Option<Vec<u8>> {
        let public_keys = Vec::from_iter(decryption_keys.iter().map(|key| key.public));
        let mut decryptions = self.decryptions.lock();
        decryptions.retain(|last| last.name != name || (last.sealed == *sealed && last.public_keys == public_keys));
        if let Some(last) = decryptions.iter().find(|last| last.name == name) {
            return last.content.clone();
        }
        let content = self.sealer(name).open(sealed, decryption_keys);
        decryptions.push(Decryption {
            name,
            sealed: sealed.clone(),
            public_keys,
            content: content.clone(),
        });
        content
    }

    /// Sets or clears the key warning. Consecutive failures produce one event.
    fn set_warning(&self, warning: Option<String>) {
        let NodeContext {
            key,
            journal,
            name: node,
            id,
            ..
        } = &*self.local;
        if let Some(warning) = warning.as_ref().filter(|_| key.warning().is_none()) {
            journal.record(
                EventKind::KeyFailed,
                Subject::Node(*id),
                format!("node {node}: {warning}"),
            );
        }
        key.set_warning(warning);
    }

    async fn register_key(&self, keys: &Keys, decryption_key: &DecryptionKey, keyring: &Keyring) -> anyhow::Result<()> {
        let (node, key) = keys.directory_entry(decryption_key);
        let replaces = keyring.keys.get(&node).copied();
        self.directory.change(SetNodeKey { node, replaces, key }).await?;
        if replaces.is_some() {
            let text = format!(
                "node {} has a new key, and its former one is no longer valid",
                self.local.name
            );
            self.local
                .journal
                .record(EventKind::KeyRenewed, Subject::Node(node), text);
        }
        Ok(())
    }

    /// Renews the key, or deletes the former one.
    async fn replace_key(&self, keys: Arc<Keys>, step: KeyStep, now_s: u64) -> anyhow::Result<()> {
        let local = self.local.clone();
        let replace = move || {
            if step == KeyStep::DeleteFormer {
                return local.key.replace(keys.without_former());
            }
            local.key.replace(keys.renewed(now_s)?)?;
            local.machines.peers.own_key_changed();
            Ok(())
        };
        spawn_blocking(replace).await?
    }

    /// Creates, replaces or reseals a secret, if this node is responsible for that.
    async fn maintain_secret(
        &self,
        secret: &OpenedSecret,
        recipients: &Recipients,
        step: &SecretStep,
    ) -> anyhow::Result<()> {
        let (name, old) = (secret.name, secret.keyring.secret.as_ref());
        if matches!(step, SecretStep::Idle | SecretStep::Await(_)) {
            return Ok(());
        }
        let opened = old.zip(secret.content.as_deref());
        let opened = opened.map(|(old, content)| (plan::seal_status(old, recipients), content, old.created_ms));
        let next = match name {
            SecretName::TicketKeys => tickets::next_secret(opened, now_ms())?,
            SecretName::CertificateKeys | SecretName::SrsKeys => wrappers::next_secret(opened, now_ms())?,
        };
        let Some((content, created_ms)) = next else {
            return Ok(());
        };
        let version = old.map_or(0, |old| old.version) + 1;
        let secret = self.sealer(name).seal(&content, recipients, version, created_ms)?;
        self.directory.change(SetSecret { name, secret }).await?;
        if (name, step) == (SecretName::CertificateKeys, &SecretStep::Replace) {
            let text = "no node can open the secrets of the cluster, so it has made new ones. Certificates and DKIM keys are \
                        replaced, and a backup needs holdfast backup run --to PLACE again";
            let subject = Subject::Node(self.local.id);
            self.local
                .journal
                .record(EventKind::SecretsLost, subject, text.to_owned());
        }
        Ok(())
    }
}
