//! The result of a form, and the texts of its failures.

use auth::{CredentialError, LoginError, PasswordRefusal};
use axum::http::StatusCode;
use cluster_directory::Rejection;
use cluster_directory::limits::APP_PASSWORDS_MAX;
use mail_model::Secret;

/// The result of a submitted form.
pub(super) struct Notice {
    pub(super) status: StatusCode,
    pub(super) text: String,
    /// Secrets that were just created, and what to do with them.
    pub(super) secrets: Vec<Secret>,
    pub(super) advice: &'static str,
}

/// The result of an action. Both sides are shown alike.
pub(super) type Outcome = Result<Notice, Notice>;

impl Notice {
    pub(super) fn new(status: StatusCode, text: impl Into<String>) -> Self {
        Self {
            status,
            text: text.into(),
            secrets: Vec::new(),
            advice: "",
        }
    }

    pub(super) fn done(text: impl Into<String>) -> Self {
        Self::new(StatusCode::OK, text)
    }

    pub(super) fn refused(reason: &str) -> Self {
        Self::new(
            StatusCode::UNPROCESSABLE_ENTITY,
            format!("{reason} Nothing was changed."),
        )
    }

    pub(super) fn needs_upgrade() -> Self {
        Self::refused("This comes when your administrator runs holdfast upgrade finish.")
    }

    pub(super) fn busy() -> Self {
        let text = "This cannot be done at the moment. Nothing was changed. Try again later.";
        Self::new(StatusCode::SERVICE_UNAVAILABLE, text)
    }

    pub(super) fn uncertain() -> Self {
        let text = "The servers cannot tell yet whether your change was made. Look again in a few minutes.";
        Self::new(StatusCode::GATEWAY_TIMEOUT, text)
    }
}

impl From<&LoginError> for Notice {
    fn from(error: &LoginError) -> Self {
        let forbidden = |text| Self::new(StatusCode::FORBIDDEN, text);
        match error {
            LoginError::Denied => {
                forbidden("The address or the password is wrong. App passwords do not work on this page.")
            }
            LoginError::Disabled => forbidden("This account is disabled. Ask your administrator."),
            LoginError::NeedsAppPassword => {
                forbidden("This account needs a second factor, so sign in first. Nothing was changed.")
            }
            LoginError::BadToken(_) => forbidden(
                "Your organisation's sign-in did not lead to an account here. If you have one, ask your administrator.",
            ),
            LoginError::NoIssuerKeys => Self::new(
                StatusCode::SERVICE_UNAVAILABLE,
                "Your organisation's sign-in cannot be reached at the moment. Try again later.",
            ),
            LoginError::Stopped => Self::new(
                StatusCode::TOO_MANY_REQUESTS,
                "Too many wrong passwords came from your network. Try again tomorrow, or from another network.",
            ),
            _ => Self::new(
                StatusCode::SERVICE_UNAVAILABLE,
                "Your password cannot be checked at the moment. Nothing was changed. Try again later.",
            ),
        }
    }
}

impl From<Rejection> for Notice {
    fn from(rejection: Rejection) -> Self {
        match rejection {
            Rejection::AppPasswordExists => Self::refused("You have an app password of this name already."),
            Rejection::NoSuchAppPassword => Self::refused("This app password is gone already."),
            Rejection::NoSecondFactor => Self::refused("You have no second factor."),
            Rejection::RecoveryNotAllowed => Self::refused("Your account cannot use a recovery address."),
            Rejection::InvalidRecoveryLink => Self::refused("This code or link is wrong, or has expired."),
            Rejection::NoSuchListRule { .. } => Self::refused("This rule is gone already."),
            Rejection::TooMany { what, .. } if what.starts_with("app passwords") => Self::refused(&format!(
                "You have {APP_PASSWORDS_MAX} app passwords. Revoke one first."
            )),
            Rejection::TooMany { .. } => Self::refused(&format!("This cannot be saved: {rejection}.")),
            _ => Self::refused("Somebody has changed your account just now."),
        }
    }
}

impl From<CredentialError> for Notice {
    fn from(error: CredentialError) -> Self {
        match error {
            CredentialError::Invalid(reason) => Self::refused(&format!("The new password does not do: {reason}.")),
            CredentialError::Busy | CredentialError::NoRandomness => Self::busy(),
        }
    }
}

impl From<PasswordRefusal> for Notice {
    fn from(refusal: PasswordRefusal) -> Self {
        match refusal {
            PasswordRefusal::OnOldServer => {
                Self::refused("Your mail is still on the old server. Change your password there.")
            }
            PasswordRefusal::AtSource => {
                Self::refused("Your password is the one of your organisation's directory. Change it there.")
            }
            PasswordRefusal::Unchanged => {
                Self::refused("The new password must differ from the one that you were given.")
            }
            PasswordRefusal::Weak(reason) => {
                Self::refused(&format!("The new password {reason}. Try some unrelated words."))
            }
            PasswordRefusal::Credential(error) => error.into(),
        }
    }
}
