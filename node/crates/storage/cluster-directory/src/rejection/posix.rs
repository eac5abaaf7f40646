//! The reasons for rejecting a POSIX number or name.

use minicbor::{Decode, Encode};

/// Why a POSIX number or name cannot be used. `what` is `uid number` or `gid number`.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode, thiserror::Error)]
#[allow(missing_docs, reason = "the messages say what the fields are")]
pub enum PosixRejection {
    #[n(0)]
    #[error("the {what} {number} is reserved for root or nobody")]
    Reserved {
        #[n(0)]
        what: String,
        #[n(1)]
        number: u32,
    },
    #[n(1)]
    #[error(
        "the {what} {number} is below {lowest}, where machines have their system accounts; holdfast posix set \
         --lowest-number allows it"
    )]
    TooLow {
        #[n(0)]
        what: String,
        #[n(1)]
        number: u32,
        #[n(2)]
        lowest: u32,
    },
    #[n(2)]
    #[error("the {what} {number} belongs to {holder}")]
    Taken {
        #[n(0)]
        what: String,
        #[n(1)]
        number: u32,
        #[n(2)]
        holder: String,
    },
    #[n(3)]
    #[error(
        "the {what} {number} belonged to {holder}, whose files may still have it; holdfast account set and team set \
         take it with --reuse-number"
    )]
    UsedBefore {
        #[n(0)]
        what: String,
        #[n(1)]
        number: u32,
        #[n(2)]
        holder: String,
    },
    #[n(4)]
    #[error("numbers are not assigned automatically: holdfast posix set --range switches that on")]
    NoRange,
    #[n(5)]
    #[error("the range of automatic numbers is used up: holdfast posix set --range gives another")]
    RangeUsedUp,
    #[n(6)]
    #[error("a range must ascend, begin at {lowest} or above, and include neither 65534 nor 65535")]
    BadRange {
        #[n(0)]
        lowest: u32,
    },
    #[n(7)]
    #[error("a gid number, home, shell or gecos needs a uid number")]
    NoUidNumber,
    #[n(8)]
    #[error("a name on Unix machines must not be root, be a number, begin with one of - + . or contain one of : , /")]
    BadName,
    #[n(9)]
    #[error(
        "machines have a user or group of this name, whose rights it would get; give a number yourself if that is meant"
    )]
    SystemName,
}
