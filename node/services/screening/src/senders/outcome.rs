//! The result of one check, in the terms of RFC 8601 section 2.7.

use super::lookups::LookupFailed;

/// The result of a check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    /// There is nothing to check.
    None,
    Pass,
    Fail,
    SoftFail,
    Neutral,
    /// The DNS lookup failed. Another attempt may have a different result.
    TempError,
    /// A record or a field is malformed, or exceeds a limit.
    PermError,
}

/// An outcome, with a reason if the outcome alone does not explain it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct CheckResult {
    pub(super) outcome: Outcome,
    /// Our own text, without quotes. May be empty.
    pub(super) reason: &'static str,
}

impl Outcome {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::None => "none",
            Self::Pass => "pass",
            Self::Fail => "fail",
            Self::SoftFail => "softfail",
            Self::Neutral => "neutral",
            Self::TempError => "temperror",
            Self::PermError => "permerror",
        }
    }

    pub(super) fn with_reason(self, reason: &'static str) -> CheckResult {
        CheckResult { outcome: self, reason }
    }
}

impl From<Outcome> for CheckResult {
    fn from(outcome: Outcome) -> Self {
        outcome.with_reason("")
    }
}

impl From<LookupFailed> for CheckResult {
    fn from(LookupFailed: LookupFailed) -> Self {
        Outcome::TempError.with_reason("the DNS gave no answer")
    }
}
