//! The reasons for rejecting a change or a use of a passkey.

use minicbor::{Decode, Encode};

/// Why a passkey cannot be changed or used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Encode, Decode, thiserror::Error)]
#[cbor(index_only)]
#[allow(missing_docs, reason = "the messages say it")]
pub enum PasskeyRejection {
    #[n(0)]
    #[error("passkeys are switched off")]
    Off,
    #[n(1)]
    #[error(
        "passkeys have another domain, which holdfast policy show names. With a new domain, no existing passkey works: \
         --replace-passkey-domain confirms that"
    )]
    OtherDomain,
    #[n(2)]
    #[error("the account has no such passkey")]
    NoSuchPasskey,
    #[n(3)]
    #[error("the account has a passkey of this name already")]
    NameTaken,
    #[n(4)]
    #[error("the name of a passkey is empty, too long, or has control characters")]
    BadName,
    #[n(5)]
    #[error("the challenge has been used")]
    ChallengeUsed,
    #[n(6)]
    #[error("the signature counter of the passkey has not grown")]
    CounterBehind,
    #[n(7)]
    #[error("the account has no passkey that could take the place of the authenticator app")]
    AppIsOnlyFactor,
}
