//! Credentials, and the two forms in which a server takes them: SASL PLAIN, or a name and a password.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use mail_model::Secret;

use crate::error::{ClientError, Result};

/// How to log in to an account on the old server.
#[derive(Clone, Debug)]
pub enum Login {
    /// With the account's own password.
    Password {
        /// The account.
        user: String,
        /// Its password.
        password: Secret,
    },
    /// As a master user, who may open every account. This uses SASL PLAIN with an authorization identity. If the server does not
    /// offer PLAIN, it uses the name `user*master`.
    Master {
        /// The account.
        user: String,
        /// The master user.
        master: String,
        /// The master user's password.
        password: Secret,
    },
}

impl Login {
    /// Whether SASL PLAIN suits these credentials better than LOGIN or USER, which are defined only for ASCII.
    pub(crate) fn prefers_plain(&self) -> bool {
        let is_printable = |text: &str| text.bytes().all(|byte| matches!(byte, b' '..=b'~'));
        match self {
            Self::Password { user, password } => !is_printable(user) || !is_printable(password.expose()),
            Self::Master { .. } => true,
        }
    }

    /// Refuses credentials that a server would read as those of another account.
    pub(crate) fn validate(&self) -> Result<()> {
        let (Self::Password { user, .. } | Self::Master { user, .. }) = self;
        // With an empty authorization identity, the master user would open their own account.
        if user.is_empty() {
            return Err(unsendable("the name is empty"));
        }
        if self.plain_fields().iter().any(|field| field.contains('\0')) {
            return Err(unsendable("the name or the password contains NUL"));
        }
        Ok(())
    }

    /// The client's response in SASL PLAIN (RFC 4616), in base64.
    pub(crate) fn plain_response(&self) -> String {
        STANDARD.encode(self.plain_fields().join("\0"))
    }

    /// The arguments of LOGIN, or of USER and PASS.
    pub(crate) fn name_and_password(&self) -> Result<(String, &str)> {
        match self {
            Self::Password { user, password } => Ok((user.clone(), password.expose())),
            Self::Master { user, .. } if user.contains('*') => Err(unsendable("the name contains *")),
            Self::Master { user, master, password } => Ok((format!("{user}*{master}"), password.expose())),
        }
    }

    fn plain_fields(&self) -> [&str; 3] {
        match self {
            Self::Password { user, password } => ["", user, password.expose()],
            Self::Master { user, master, password } => [user, master, password.expose()],
        }
    }
}

/// The error for credentials that the protocol cannot carry. No account can have them, so they count as wrong.
pub(crate) fn unsendable(reason: &str) -> ClientError {
    ClientError::LoginRefused(reason.to_owned())
}
