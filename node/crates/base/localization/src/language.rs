//! The languages that have a catalogue, and the choice among them.

/// A language that has a catalogue.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Language {
    /// `en`, from which the others are translated.
    #[default]
    English,
    /// `de`
    German,
    /// `fr`
    French,
    /// `es`
    Spanish,
    /// `it`
    Italian,
    /// `pt`
    Portuguese,
    /// `nl`
    Dutch,
    /// `pl`
    Polish,
    /// `ja`
    Japanese,
    /// `zh`, in simplified characters.
    Chinese,
    /// `ar`
    Arabic,
}

impl Language {
    /// All languages, English first.
    pub const ALL: [Self; 11] = [
        Self::English,
        Self::German,
        Self::French,
        Self::Spanish,
        Self::Italian,
        Self::Portuguese,
        Self::Dutch,
        Self::Polish,
        Self::Japanese,
        Self::Chinese,
        Self::Arabic,
    ];

    /// The language of a tag such as `de-AT` or `pt_BR`, in any letter case. Only the first subtag counts.
    #[must_use]
    pub fn from_tag(tag: &str) -> Option<Self> {
        let primary = tag.trim().split(['-', '_']).next()?;
        Self::ALL
            .into_iter()
            .find(|language| language.tag().eq_ignore_ascii_case(primary))
    }

    /// The language with the highest weight in an `Accept-Language` field (RFC 9110 section 12.5.4), or the first of several such.
    /// Ignores `*` and malformed entries.
    #[must_use]
    pub fn negotiate(accept_language: &str) -> Option<Self> {
        let (mut best, mut best_weight) = (None, 0.0);
        for (language, weight) in accept_language.split(',').filter_map(weighted_language) {
            if weight > best_weight {
                (best, best_weight) = (Some(language), weight);
            }
        }
        best
    }

    /// The tag, which is also the name of the catalogue's directory.
    #[must_use]
    pub const fn tag(self) -> &'static str {
        match self {
            Self::English => "en",
            Self::German => "de",
            Self::French => "fr",
            Self::Spanish => "es",
            Self::Italian => "it",
            Self::Portuguese => "pt",
            Self::Dutch => "nl",
            Self::Polish => "pl",
            Self::Japanese => "ja",
            Self::Chinese => "zh",
            Self::Arabic => "ar",
        }
    }

    /// What its speakers call it.
    #[must_use]
    pub const fn native_name(self) -> &'static str {
        match self {
            Self::English => "English",
            Self::German => "Deutsch",
            Self::French => "Français",
            Self::Spanish => "Español",
            Self::Italian => "Italiano",
            Self::Portuguese => "Português",
            Self::Dutch => "Nederlands",
            Self::Polish => "Polski",
            Self::Japanese => "日本語",
            Self::Chinese => "中文",
            Self::Arabic => "العربية",
        }
    }

    /// `ltr` or `rtl`, as in HTML.
    #[must_use]
    pub fn direction(self) -> &'static str {
        if self == Self::Arabic { "rtl" } else { "ltr" }
    }

    /// What stands between two sentences of a paragraph.
    #[must_use]
    pub fn sentence_separator(self) -> &'static str {
        match self {
            Self::Japanese | Self::Chinese => "",
            _ => " ",
        }
    }

    /// What stands between the items of a list in a line.
    #[must_use]
    pub fn list_separator(self) -> &'static str {
        match self {
            Self::Japanese | Self::Chinese => "、",
            Self::Arabic => "، ",
            _ => ", ",
        }
    }
}

/// Reads one entry of `Accept-Language`, such as `de-AT;q=0.8`.
fn weighted_language(entry: &str) -> Option<(Language, f32)> {
    let (tag, parameter) = entry.split_once(';').unwrap_or((entry, "q=1"));
    let weight: f32 = parameter
        .trim()
        .strip_prefix(['q', 'Q'])?
        .strip_prefix('=')?
        .parse()
        .ok()?;
    let language = Language::from_tag(tag)?;
    (0.0..=1.0).contains(&weight).then_some((language, weight))
}
