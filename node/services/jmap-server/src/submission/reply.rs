//! Words a refusal of the delivery pipeline, for the owner of a submission and for the delivery log.

use std::fmt;

use delivery::Refusal;
use delivery::log::LoggedOutcome;
use jmap_wire::SetError;

/// A refusal in the form of an SMTP reply (RFC 8621 7, `smtpReply`).
pub(super) struct Reply {
    code: u16,
    enhanced: &'static str,
    pub(super) text: String,
    /// The type of its `SetError`.
    kind: &'static str,
}

impl From<&Refusal> for Reply {
    fn from(refusal: &Refusal) -> Self {
        let moved;
        let (code, enhanced, text) = match refusal {
            Refusal::SenderNotOwned => (553, "5.7.1", "the account may not send from this address"),
            Refusal::FromNotOwned => (550, "5.7.1", "the account may not use this From address"),
            Refusal::HeaderTooLarge => (552, "5.3.4", "the header is too large"),
            Refusal::NoSuchRecipient | Refusal::OnlyBounces => (550, "5.1.1", "there is no such address"),
            Refusal::NotOurDomain | Refusal::OutboundDisabled => {
                (550, "5.7.1", "this site sends no mail to other sites")
            }
            Refusal::NoSuchSite => (550, "5.1.2", "there is no such domain"),
            Refusal::Loop => (554, "5.4.6", "the message has been delivered to this address before"),
            Refusal::Screened(_) => (550, "5.7.1", "the site's filters reject the message"),
            Refusal::Filtered(text) => (550, "5.7.1", text.as_str()),
            Refusal::RecipientDisabled => (550, "5.2.1", "the mailbox is disabled"),
            Refusal::RecipientMoved(address) => {
                moved = format!("the recipient now has the address {address}");
                (551, "5.1.6", moved.as_str())
            }
            Refusal::TooLarge => (552, "5.2.3", "the message is larger than the recipient's quota"),
            Refusal::TooManyRecipients => (452, "4.5.3", "the message has too many recipients"),
            Refusal::TooMuchHeld => (451, "4.7.1", "the account has sent too much mail"),
            Refusal::Full => (452, "4.2.2", "the mailbox is full"),
            Refusal::NoSpace => (452, "4.3.1", "the server has no space left"),
            Refusal::Unscreened | Refusal::TryLater => (451, "4.3.0", "the server is not available"),
        };
        let kind = match refusal {
            Refusal::SenderNotOwned => "forbiddenMailFrom",
            Refusal::FromNotOwned => "forbiddenFrom",
            Refusal::HeaderTooLarge => "invalidEmail",
            _ => "forbiddenToSend",
        };
        let text = text.replace(char::is_control, " ");
        Self {
            code,
            enhanced,
            text,
            kind,
        }
    }
}

impl From<Refusal> for Reply {
    fn from(refusal: Refusal) -> Self {
        Self::from(&refusal)
    }
}

impl Reply {
    pub(super) fn account_is_locked() -> Self {
        Self {
            code: 550,
            enhanced: "5.7.13",
            text: "the sender's account is locked or disabled".to_owned(),
            kind: "forbiddenToSend",
        }
    }

    pub(super) fn password_has_changed() -> Self {
        Self {
            code: 550,
            enhanced: "5.7.8",
            text: "the sender's password was changed while the message was being sent".to_owned(),
            kind: "forbiddenToSend",
        }
    }

    pub(super) fn right_has_ended() -> Self {
        Self {
            code: 550,
            enhanced: "5.7.1",
            text: "the sender may no longer send for this account".to_owned(),
            kind: "forbiddenToSend",
        }
    }

    pub(super) fn is_permanent(&self) -> bool {
        self.code >= 500
    }

    pub(super) fn set_error(self) -> SetError {
        SetError::new(self.kind, self.text)
    }
}

impl fmt::Display for Reply {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {} {:.200}", self.code, self.enhanced, self.text)
    }
}

impl From<Reply> for LoggedOutcome {
    fn from(reply: Reply) -> Self {
        let (is_permanent, code, enhanced) = (reply.is_permanent(), reply.code, Some(reply.enhanced.to_owned()));
        if is_permanent {
            Self::Refused {
                code,
                enhanced,
                text: reply.text,
            }
        } else {
            Self::Deferred {
                code,
                enhanced,
                text: reply.text,
            }
        }
    }
}
