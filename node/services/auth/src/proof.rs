//! The ways in which a client shows that it knows a password.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use cluster_directory::LoginRecord;
use mail_model::Secret;

use super::scram::{ScramProof, ServerSignature};
use super::{app_password, password};

/// What a client has sent.
pub(super) enum Proof {
    /// A prepared password, which may be an app password.
    AnyPassword(Arc<Secret>),
    /// A prepared password, which must be the account's own.
    OwnPassword(Arc<Secret>),
    Scram(ScramProof),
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
        Self::AnyPassword(Arc::new(password::prepare(password)))
    }

    pub(super) fn account_password(password: &Secret) -> Self {
        Self::OwnPassword(Arc::new(password::prepare(password)))
    }

    /// The password itself, if the client has sent it.
    pub(super) fn password(&self) -> Option<&Arc<Secret>> {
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
                app_password: Some(app_password::find(&record.app_passwords, password)?),
                ..VerifiedProof::default()
            }),
            Self::Scram(proof) => {
                let apps = record.app_passwords.iter().map(|app| (Some(app.id), &app.credentials));
                let mut candidates = [(None, &record.credentials)].into_iter().chain(apps);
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
            Self::AnyPassword(password) | Self::OwnPassword(password) => password.expose().hash(state),
            Self::Scram(proof) => proof.hash(state),
        }
    }
}
