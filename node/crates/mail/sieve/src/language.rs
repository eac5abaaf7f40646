//! The version of the language that a script is written in.

use mail_model::Level;

use crate::extension::Extension;

/// Which extensions a script may require or find with `ihave`, and what its `keep` means.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Language {
    is_extended: bool,
    has_edit_header: bool,
}

impl Language {
    /// The language of scripts that were saved below [`Level::SIEVE_EXTENSIONS`]. Their `keep` stores in INBOX, even spam.
    pub const LEGACY: Self = Self {
        is_extended: false,
        has_edit_header: false,
    };

    /// Everything that this release knows, including `editheader`.
    pub const LATEST: Self = Self {
        is_extended: true,
        has_edit_header: true,
    };

    /// The language of a script that is saved at `level`. `allows_edit_header` is the site's setting.
    #[must_use]
    pub fn at(level: Level, allows_edit_header: bool) -> Self {
        let is_extended = level >= Level::SIEVE_EXTENSIONS;
        Self {
            is_extended,
            has_edit_header: is_extended && allows_edit_header,
        }
    }

    /// Whether it is [`Self::LEGACY`].
    #[must_use]
    pub fn is_legacy(self) -> bool {
        !self.is_extended
    }

    /// Why a script cannot use `extension`, as the end of a sentence about it. `None` if it can.
    pub(crate) fn why_unavailable(self, extension: Extension) -> Option<&'static str> {
        use Extension::{EditHeader, Environment, ExtractText, ForEveryPart, Mime, Notify, UnicodeCasemap};
        match extension {
            EditHeader | Environment | ExtractText | ForEveryPart | Mime | Notify | UnicodeCasemap
                if self.is_legacy() =>
            {
                Some("is not supported in a script that was saved before holdfast upgrade finish; save it afterwards")
            }
            EditHeader if !self.has_edit_header => Some("is not supported, because this site has not switched it on"),
            _ => None,
        }
    }

    pub(crate) fn has(self, extension: Extension) -> bool {
        self.why_unavailable(extension).is_none()
    }
}
