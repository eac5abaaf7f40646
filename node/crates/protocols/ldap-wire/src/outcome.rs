//! The result of an operation (RFC 4511 section 4.1.9).

use std::borrow::Cow;

use crate::ber::Malformed;

/// The result codes that this server sends. RFC 4511 appendix A explains them; the VLV draft adds 60, 61 and 76.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the names are those of the RFC")]
pub enum Code {
    Success = 0,
    OperationsError = 1,
    ProtocolError = 2,
    TimeLimitExceeded = 3,
    SizeLimitExceeded = 4,
    CompareFalse = 5,
    CompareTrue = 6,
    AuthMethodNotSupported = 7,
    AdminLimitExceeded = 11,
    UnavailableCriticalExtension = 12,
    ConfidentialityRequired = 13,
    NoSuchAttribute = 16,
    UndefinedAttributeType = 17,
    InappropriateMatching = 18,
    ConstraintViolation = 19,
    InvalidAttributeSyntax = 21,
    NoSuchObject = 32,
    InvalidDnSyntax = 34,
    InvalidCredentials = 49,
    InsufficientAccessRights = 50,
    Busy = 51,
    Unavailable = 52,
    UnwillingToPerform = 53,
    SortControlMissing = 60,
    OffsetRangeError = 61,
    VirtualListViewError = 76,
    Other = 80,
}

impl Code {
    /// The outcome with this code and a diagnostic message.
    pub fn because(self, message: impl Into<Cow<'static, str>>) -> Outcome {
        Outcome {
            code: self,
            matched_dn: String::new(),
            message: message.into(),
        }
    }
}

/// An LDAPResult.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outcome {
    /// The result code.
    pub code: Code,
    /// With [`Code::NoSuchObject`], the nearest ancestor that exists.
    pub matched_dn: String,
    /// The text for the user.
    pub message: Cow<'static, str>,
}

impl From<Code> for Outcome {
    fn from(code: Code) -> Self {
        code.because("")
    }
}

impl From<Malformed> for Outcome {
    fn from(Malformed: Malformed) -> Self {
        Code::ProtocolError.because("the request is malformed")
    }
}
