//! The ways in which a client shows that it knows a password.

use std::hash::{Hash, Hasher};
use std::sync::Arc;

use cluster_directory::{AppPassword, LoginRecord, Scope};
use mail_model::Secret;
use node_base::clock::now_ms;

use super::old_server::decides_password;
use super::scram::{ScramProof, ServerSignature};
use super::{app_password, password};

/// What a login is for. It decides which passwords of an account count.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Purpose {
    /// A mail protocol. App passwords with [`Scope::Mail`] count, too.
    Mail,
    /// CardDAV and CalDAV, which share their URLs. App passwords with [`Scope::Contacts`] or [`Scope::Calendars`] count, too.
    Dav,
    /// An LDAP bind. App passwords with [`Scope::Ldap`] count, too.
    Ldap,
    /// A change of the account by its owner, without a session.
    Owner,
    /// The web sign-in, which asks for the second factor next.
    WebSignIn,
}

impl Purpose {
    /// The app passwords of `record` that count now.
    fn app_passwords(self, record: &LoginRecord) -> impl Iterator<Item = &AppPassword> {
        let scopes: &'static [Scope] = match self {
            Self::Mail => &[Scope::Mail],
            Self::Dav => &[Scope::Contacts, Scope::Calendars],
            Self::Ldap => &[Scope::Ldap],
            Self::Owner | Self::WebSignIn => &[],
        };
        let apps = record.app_passwords.iter();
        apps.filter(move |app| scopes.iter().any(|scope| app.scopes().contains(scope)) && !app.is_expired(now_ms()))
    }
}

/// What a client has sent.
pub(super) enum Proof {
    Password(Arc<SentPassword>, Purpose),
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
    pub(super) fn from_password(password: &Secret, purpose: Purpose) -> Self {
        Self::Password(SentPassword::new(password), purpose)
    }

    pub(super) fn purpose(&self) -> Purpose {
        match self {
            Self::Password(_, purpose) => *purpose,
            Self::Scram(_) => Purpose::Mail,
        }
    }

    /// The password itself, if the client has sent it.
    pub(super) fn password(&self) -> Option<&Arc<SentPassword>> {
        match self {
            Self::Password(password, _) => Some(password),
            Self::Scram(_) => None,
        }
    }

    /// Runs all checks that need no slow hash.
    pub(super) fn check_quickly(&self, record: &LoginRecord) -> Option<VerifiedProof> {
        let apps = self.purpose().app_passwords(record);
        match self {
            Self::Password(password, _) => Some(VerifiedProof {
                app_password: Some(app_password::find(apps, &password.prepared)?),
                ..VerifiedProof::default()
            }),
            Self::Scram(proof) => {
                // Another server cannot check a SCRAM proof.
                let is_own = !decides_password(record) && record.source.is_none();
                let main = is_own.then_some((None, &record.credentials));
                let mut candidates = main.into_iter().chain(apps.map(|app| (Some(app.id), &app.credentials)));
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
        self.purpose().hash(state);
        match self {
            Self::Password(password, _) => password.sent.expose().hash(state),
            Self::Scram(proof) => proof.hash(state),
        }
    }
}
