//! The ways in which a client shows that it knows a password.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use cluster_directory::LoginRecord;
use mail_model::Secret;

use super::old_server::decides_password;
use super::scram::{ScramProof, ServerSignature};
use super::{app_password, password};

/// What a client has sent.
pub(super) enum Proof {
    /// A password, which may be an app password.
    AnyPassword(Arc<SentPassword>),
    /// A password, which must be the account's own.
    OwnPassword(Arc<SentPassword>),
    Scram(ScramProof),
}

/// A password from a client.
pub(super) struct SentPassword {
    /// The form that our own credentials use.
    pub(super) prepared: Secret,
    /// The form that other systems use.
    pub(super) sent: Secret,
}

impl SentPassword {
    fn new(sent: &Secret) -> Arc<Self> {
        Arc::new(Self {
            prepared: password::prepare(sent),
            sent: sent.clone(),
        })
    }
}

/// The result of a valid proof.
#[derive(Clone, Copy, Default)]
pub(super) struct VerifiedProof {
    /// The id of the app password; `None` for the account's own password.
    pub(super) app_password: Option<u64>,
    /// The server's signature, which answers a SCRAM proof.
    pub(super) signature: ServerSignature,
}

impl Proof {
    pub(super) fn any_password(password: &Secret) -> Self {
        Self::AnyPassword(SentPassword::new(password))
    }

    pub(super) fn account_password(password: &Secret) -> Self {
        Self::OwnPassword(SentPassword::new(password))
    }

    /// The password itself, if the client has sent it.
    pub(super) fn password(&self) -> Option<&Arc<SentPassword>> {
        match self {
            Self::AnyPassword(password) | Self::OwnPassword(password) => Some(password),
            Self::Scram(_) => None,
        }
    }

    /// Runs all checks that need no slow hash.
    pub(super) fn check_quickly(&self, record: &LoginRecord) -> Option<VerifiedProof> {
        match self {
            Self::OwnPassword(_) => None,
            Self::AnyPassword(password) => Some(VerifiedProof {
                app_password: Some(app_password::find(&record.app_passwords, &password.prepared)?),
                ..VerifiedProof::default()
            }),
            Self::Scram(proof) => {
                let apps = record.app_passwords.iter().map(|app| (Some(app.id), &app.credentials));
                // The old server cannot check a SCRAM proof.
                let main = (!decides_password(record)).then_some((None, &record.credentials));
                let mut candidates = main.into_iter().chain(apps);
                candidates.find_map(|(app_password, credentials)| {
                    let signature = proof.check(credentials)?;
                    Some(VerifiedProof {
                        app_password,
                        signature,
                    })
                })
            }
        }
    }
}

/// The throttle recognizes a repeated wrong proof by this hash. An app password that fails on the web page is a different proof
/// in a mail client.
impl Hash for Proof {
    fn hash<H: Hasher>(&self, state: &mut H) {
        std::mem::discriminant(self).hash(state);
        match self {
            Self::AnyPassword(password) | Self::OwnPassword(password) => password.sent.expose().hash(state),
            Self::Scram(proof) => proof.hash(state),
        }
    }
}
