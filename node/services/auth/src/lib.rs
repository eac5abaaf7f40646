//! Authentication: password hashing and checking, token validation, and log-in against the directory (DESIGN D16, D22).
//!
//! [`Authenticator`] checks every log-in, and creates the credentials of new passwords. [`Access`] ends the sessions of
//! locked-out users.
//!
//! Invariants
//! - A password exists in cleartext only between the wire and the check; it is neither stored nor printed.
//! - The local replica is enough to accept a password. A denial is permanent only after ReadIndex has shown that nothing newer
//!   exists; otherwise the failure is temporary.
//! - An unknown name costs as much as a wrong password.
//! - Failures delay the client that causes them, even if they are concurrent, and eventually block that client (`throttle.rs`).
//!
//! Must not know: protocols, and how they word a refusal.

mod access;
mod app_password;
mod argon2id;
mod attempt_queue;
mod authenticator;
mod credential;
mod daily_counter;
mod denials;
mod error;
mod issuer;
mod issuer_watch;
mod known_clients;
mod last_login;
pub mod limits;
mod login_recorder;
mod login_rules;
mod old_server;
pub mod passkey;
mod password;
mod password_change;
mod password_source;
mod pool;
mod post_login;
mod proof;
mod refusals;
mod scram;
mod scram_offer;
mod scram_watch;
pub mod second_factor;
mod shared_login;
mod shared_use;
mod source;
mod success_cache;
mod throttle;

#[cfg(any(test, feature = "testing"))]
pub mod testing;

pub use self::denials::report_denial;
pub use self::error::{LoginError, PasskeyError};
pub use access::{Access, Pass};
pub use authenticator::Authenticator;
pub use authenticator::CredentialError;
pub use authenticator::LoggedIn;
pub use authenticator::{LOGIN_OUTCOMES, count_login};
pub use credential::legacy_credential;
pub use issuer::code_flow::CodeFlow;
pub use issuer_watch::IssuerWatch;
pub use login_recorder::LoginRecorder;
pub use old_server::{Duplex, MailProtocol, OldServer, Upstream};
pub use password::InvalidPassword;
pub use password_change::{AcceptedPassword, PasswordRefusal};
pub use password_source::{PasswordSource, SourceAnswer};
pub use proof::Purpose;
pub use refusals::RefusedClient;
pub use scram::{Salt, ScramProof};
pub use scram_offer::without_scram;
pub use scram_watch::ScramWatch;
pub use shared_login::split_login_name;
pub use shared_use::{SharedLogin, SharedUse};
