//! The extensions that a script may require.

use crate::language::Language;

macro_rules! extensions {
    ($($name:ident $text:literal,)*) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub(crate) enum Extension {
            $($name,)*
        }

        impl Extension {
            const ALL: &[Self] = &[$(Self::$name,)*];

            pub(crate) fn name(self) -> &'static str {
                match self {
                    $(Self::$name => $text,)*
                }
            }
        }
    };
}

extensions! {
    Body "body",
    AsciiCasemap "comparator-i;ascii-casemap",
    AsciiNumeric "comparator-i;ascii-numeric",
    Octet "comparator-i;octet",
    UnicodeCasemap "comparator-i;unicode-casemap",
    Copy "copy",
    Date "date",
    Duplicate "duplicate",
    EditHeader "editheader",
    EncodedCharacter "encoded-character",
    Notify "enotify",
    Envelope "envelope",
    Environment "environment",
    Ereject "ereject",
    ExtractText "extracttext",
    FileInto "fileinto",
    ForEveryPart "foreverypart",
    Ihave "ihave",
    Flags "imap4flags",
    Include "include",
    Index "index",
    Mailbox "mailbox",
    Mime "mime",
    Regex "regex",
    Reject "reject",
    Relational "relational",
    SpamTest "spamtest",
    SpamTestPlus "spamtestplus",
    SpecialUse "special-use",
    Subaddress "subaddress",
    Vacation "vacation",
    VacationSeconds "vacation-seconds",
    Variables "variables",
    VirusTest "virustest",
}

impl Extension {
    /// Capability names are case-sensitive (RFC 5228 6).
    pub(crate) fn by_name(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|extension| extension.name() == name)
    }
}

/// The names of the extensions of a language.
pub fn capabilities(language: Language) -> impl Iterator<Item = &'static str> {
    let all = Extension::ALL.iter().copied();
    all.filter(move |extension| language.has(*extension))
        .map(Extension::name)
}

/// The extensions that a script has enabled.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Extensions(u64);

impl Extensions {
    pub(crate) fn insert(&mut self, extension: Extension) {
        self.0 |= 1 << extension as u32;
        match extension {
            // RFC 6131 2, RFC 5235 3.2.
            Extension::VacationSeconds => self.insert(Extension::Vacation),
            Extension::SpamTestPlus => self.insert(Extension::SpamTest),
            _ => {}
        }
    }

    pub(crate) fn contains(self, extension: Extension) -> bool {
        self.0 & (1 << extension as u32) != 0
    }
}
