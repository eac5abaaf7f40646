//! Sharing: what somebody may do in another account, and who that is.
//!
//! Invariant: rights name ids, never addresses, so a new account under an old address inherits nothing.

use std::borrow::Cow;
use std::fmt::{self, Write};
use std::ops::{BitAnd, BitOr, BitOrAssign, Sub};
use std::str::FromStr;

use minicbor::{Decode, Encode};
use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::{AccountId, SystemFlags};

/// A set of the rights of RFC 4314, without `p`. As text, and in JSON, it is their letters.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(transparent)]
pub struct Rights(#[n(0)] u16);

/// Text that is neither a preset nor a string of rights.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{text:?} is not read, write, manage, or letters from lrswikxtea (RFC 4314)")]
pub struct InvalidRights {
    text: String,
}

impl Rights {
    /// No right.
    pub const NONE: Self = Self(0);
    /// `l`: the mailbox or address book is listed.
    pub const LOOKUP: Self = Self(1);
    /// `r`: read messages or cards, and their counts.
    pub const READ: Self = Self(1 << 1);
    /// `s`: change `\Seen`.
    pub const SEEN: Self = Self(1 << 2);
    /// `w`: change keywords, and flags other than `\Seen` and `\Deleted`; change cards.
    pub const WRITE: Self = Self(1 << 3);
    /// `i`: add messages or cards.
    pub const INSERT: Self = Self(1 << 4);
    /// `k`: create mailboxes below this one.
    pub const CREATE: Self = Self(1 << 5);
    /// `x`: delete or rename the mailbox.
    pub const DELETE_MAILBOX: Self = Self(1 << 6);
    /// `t`: change `\Deleted`.
    pub const DELETE_MESSAGES: Self = Self(1 << 7);
    /// `e`: expunge.
    pub const EXPUNGE: Self = Self(1 << 8);
    /// `a`: read and change grants.
    pub const ADMINISTER: Self = Self(1 << 9);

    /// `te`: remove messages or cards in one step, as MOVE does.
    pub const REMOVE: Self = Self::DELETE_MESSAGES.union(Self::EXPUNGE);
    /// `l` on a calendar: see when it is busy. Its events also need `r`.
    pub const BUSY_TIMES: Self = Self::LOOKUP;
    /// Every right. An owner has these.
    pub const ALL: Self = Self((1 << 10) - 1);

    /// The preset "read": `lr`. It changes nothing, not even `\Seen`.
    pub const PRESET_READ: Self = Self::LOOKUP.union(Self::READ);
    /// The preset "write": everything but `a`.
    pub const PRESET_WRITE: Self = Self::ALL.without(Self::ADMINISTER);
    /// The preset "manage": everything.
    pub const PRESET_MANAGE: Self = Self::ALL;

    /// Each right with its letter, in the order of RFC 4314.
    pub const LETTERS: [(char, Self); 10] = [
        ('l', Self::LOOKUP),
        ('r', Self::READ),
        ('s', Self::SEEN),
        ('w', Self::WRITE),
        ('i', Self::INSERT),
        ('k', Self::CREATE),
        ('x', Self::DELETE_MAILBOX),
        ('t', Self::DELETE_MESSAGES),
        ('e', Self::EXPUNGE),
        ('a', Self::ADMINISTER),
    ];

    /// The presets with their names, smallest first.
    pub const PRESETS: [(&'static str, Self); 3] = [
        ("read", Self::PRESET_READ),
        ("write", Self::PRESET_WRITE),
        ("manage", Self::PRESET_MANAGE),
    ];

    /// The right with this letter.
    #[must_use]
    pub fn from_letter(letter: char) -> Option<Self> {
        let found = Self::LETTERS.iter().find(|(known, _)| *known == letter);
        found.map(|(_, right)| *right)
    }

    /// The rights with these letters. `None` if one is unknown.
    #[must_use]
    pub fn from_letters(letters: &str) -> Option<Self> {
        (letters.chars()).try_fold(Self::NONE, |rights, letter| Some(rights | Self::from_letter(letter)?))
    }

    /// The name of the preset that has exactly these rights.
    #[must_use]
    pub fn preset(self) -> Option<&'static str> {
        let found = Self::PRESETS.iter().find(|(_, rights)| *rights == self);
        found.map(|(name, _)| *name)
    }

    /// Whether it has all of `other`.
    #[must_use]
    pub const fn contains(self, other: Self) -> bool {
        self.0 & other.0 == other.0
    }

    /// Whether it has any of `other`.
    #[must_use]
    pub const fn intersects(self, other: Self) -> bool {
        self.0 & other.0 != 0
    }

    /// Whether it has no right.
    #[must_use]
    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// The rights of both.
    #[must_use]
    pub const fn union(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    /// Its rights that `other` lacks.
    #[must_use]
    pub const fn without(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }

    /// The system flags that these rights may change (RFC 4314, section 4). Keywords need [`Rights::WRITE`].
    #[must_use]
    pub fn changeable_flags(self) -> SystemFlags {
        let flags = [
            (Self::SEEN, SystemFlags::SEEN),
            (Self::DELETE_MESSAGES, SystemFlags::DELETED),
            (Self::WRITE, SystemFlags::ANSWERED),
            (Self::WRITE, SystemFlags::FLAGGED),
            (Self::WRITE, SystemFlags::DRAFT),
        ];
        let allowed = flags.into_iter().filter(|(right, _)| self.contains(*right));
        allowed.fold(SystemFlags::NONE, |all, (_, flag)| all | flag)
    }
}

impl BitOr for Rights {
    type Output = Self;

    fn bitor(self, other: Self) -> Self {
        self.union(other)
    }
}

impl BitOrAssign for Rights {
    fn bitor_assign(&mut self, other: Self) {
        self.0 |= other.0;
    }
}

impl BitAnd for Rights {
    type Output = Self;

    fn bitand(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }
}

impl Sub for Rights {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        self.without(other)
    }
}

/// The letters.
impl fmt::Display for Rights {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut letters = Self::LETTERS.iter().filter(|(_, right)| self.contains(*right));
        letters.try_for_each(|(letter, _)| f.write_char(*letter))
    }
}

impl fmt::Debug for Rights {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Rights({self})")
    }
}

/// Reads the name of a preset, or letters. "write" is the preset, although it consists of letters of rights.
impl FromStr for Rights {
    type Err = InvalidRights;

    fn from_str(text: &str) -> Result<Self, InvalidRights> {
        let preset = Self::PRESETS.iter().find(|(name, _)| *name == text);
        (preset.map(|(_, rights)| *rights))
            .or_else(|| Self::from_letters(text))
            .ok_or_else(|| InvalidRights { text: text.to_owned() })
    }
}

impl Serialize for Rights {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Rights {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        String::deserialize(deserializer)?
            .parse()
            .map_err(serde::de::Error::custom)
    }
}

impl JsonSchema for Rights {
    fn schema_name() -> Cow<'static, str> {
        "Rights".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({
            "type": "string",
            "description": "Letters of RFC 4314. A request may also name a preset: read, write or manage.",
            "pattern": "^(read|write|manage|[lrswikxtea]*)$",
        })
    }
}

/// Who is given rights.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
pub enum Grantee {
    /// One person.
    #[n(0)]
    Account(#[n(0)] AccountId),
    /// The direct and nested members of the team with this UUID.
    #[n(1)]
    Team(#[cbor(n(0), with = "minicbor::bytes")] [u8; 16]),
    /// Everybody who can log in.
    #[n(2)]
    Everyone,
}

/// How somebody may use the addresses of another account as the sender.
#[derive(
    Clone,
    Copy,
    Debug,
    Default,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Encode,
    Decode,
    Serialize,
    Deserialize,
    JsonSchema,
)]
#[cbor(index_only)]
#[serde(rename_all = "snake_case")]
pub enum SendRight {
    /// Not at all.
    #[default]
    #[n(0)]
    None,
    /// With a `Sender` field that names the person.
    #[n(1)]
    OnBehalf,
    /// Like the owner.
    #[n(2)]
    As,
}
