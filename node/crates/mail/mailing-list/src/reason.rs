//! Why a post does not go to the members.

use std::fmt;

use localization::Language;
use minicbor::{Decode, Encode};

/// Why a post is held, rejected or discarded. It is displayed in English, for logs, SMTP replies and the admin API.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub enum Reason {
    /// It has been through the list before.
    #[n(0)]
    Loop,
    /// It is a bounce or an automatic reply.
    #[n(1)]
    AutomaticReply,
    /// Its author is banned.
    #[n(2)]
    Banned,
    /// Only moderators may post.
    #[n(3)]
    OnlyModerators,
    /// Only members may post.
    #[n(4)]
    OnlyMembers,
    /// Its size and the limit, in bytes.
    #[n(5)]
    TooLarge(#[n(0)] u64, #[n(1)] u64),
    /// It looks like spam.
    #[n(6)]
    Spam,
    /// Its From field does not name one author.
    #[n(7)]
    NoAuthor,
    /// Its author is not proven.
    #[n(8)]
    Unproven,
    /// `moderate-all` is on.
    #[n(9)]
    AllModerated,
    /// A program has written it.
    #[n(10)]
    Generated,
    /// Its author's posts are moderated.
    #[n(11)]
    MemberModerated,
    /// It looks like a request to the list itself.
    #[n(12)]
    Administrivia,
    /// Its host of `relay_from` is over the rate limit.
    #[n(13)]
    RelayLimit,
    /// A post with its Message-ID has been sent before.
    #[n(14)]
    Repeated,
    /// Its copies cannot be made, because of this error.
    #[n(15)]
    Unsendable(#[n(0)] String),
}

impl Reason {
    /// A clause without a full stop.
    #[must_use]
    pub fn text(&self, language: Language) -> String {
        match self {
            Self::Loop => language.text("lists-reason-loop"),
            Self::AutomaticReply => language.text("lists-reason-automatic-reply"),
            Self::Banned => language.text("lists-reason-banned"),
            Self::OnlyModerators => language.text("lists-reason-only-moderators"),
            Self::OnlyMembers => language.text("lists-reason-only-members"),
            Self::TooLarge(bytes, limit) => language.format(
                "lists-reason-too-large",
                &[
                    ("size", bytes.div_ceil(1_000).into()),
                    ("limit", (*limit / 1_000).into()),
                ],
            ),
            Self::Spam => language.text("lists-reason-spam"),
            Self::NoAuthor => language.text("lists-reason-no-author"),
            Self::Unproven => language.text("lists-reason-unproven"),
            Self::AllModerated => language.text("lists-reason-all-moderated"),
            Self::Generated => language.text("lists-reason-generated"),
            Self::MemberModerated => language.text("lists-reason-member-moderated"),
            Self::Administrivia => language.text("lists-reason-administrivia"),
            Self::RelayLimit => language.text("lists-reason-relay-limit"),
            Self::Repeated => language.text("lists-reason-repeated"),
            Self::Unsendable(error) => language.format("lists-reason-unsendable", &[("error", error.into())]),
        }
    }
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text(Language::English))
    }
}
