//! Who somebody is: making and checking passwords, checking tokens, and log-in over the directory (DESIGN D16, D22).
//!
//! [`Authenticator`] checks every log-in, and makes the credentials of new passwords. [`Access`] ends the sessions of whoever is
//! locked out.
//!
//! Invariants
//! - A password exists in clear only between the wire and the check; it is neither stored nor printed.
//! - A right password lets in by what the local replica knows. "Wrong" is said only once ReadIndex has shown that nothing
//!   newer is known; otherwise the answer is temporary.
//! - An unknown name costs what a wrong password costs.
//! - Failures slow down whoever makes them, also when they come all at once, and stop a guesser in the end (`throttle.rs`).
//!
//! Must not know: protocols, and how they word a refusal.

mod access;
mod app_password;
mod argon2id;
mod authenticator;
mod credential;
mod denials;
mod errands;
mod issuer;
mod known;
pub mod limits;
mod notes;
mod password;
mod pool;
mod proof;
mod scram;
mod scram_offer;
mod success_cache;
mod tally;
mod throttle;
mod turns;

#[cfg(any(test, feature = "testing"))]
pub mod testing;

pub use self::denials::report_denial;
pub use access::{Access, Pass};
pub use authenticator::{Authenticator, LoggedIn, LoginError, MakeError};
pub use authenticator::{LOGIN_OUTCOMES, counted};
pub use issuer::IssuerWatch;
pub use notes::LoginNotes;
pub use password::UnfitPassword;
pub use scram::{Salt, ScramProof};
pub use scram_offer::{ScramWatch, without_scram};
