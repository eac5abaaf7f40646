//! Finds and formats texts. The catalogue of a language is parsed when its first text is needed.

use std::borrow::Cow;
use std::sync::LazyLock;

use fluent_bundle::concurrent::FluentBundle;
use fluent_bundle::types::{FluentNumber, FluentNumberOptions};
use fluent_bundle::{FluentArgs, FluentResource, FluentValue};

use crate::argument::{Argument, isolated};
use crate::language::Language;

type Bundle = FluentBundle<FluentResource>;

macro_rules! bundle {
    ($language:ident, $directory:literal) => {{
        static BUNDLE: LazyLock<Bundle> = LazyLock::new(|| {
            let files = [
                include_str!(concat!("../catalogues/", $directory, "/common.ftl")),
                include_str!(concat!("../catalogues/", $directory, "/account.ftl")),
                include_str!(concat!("../catalogues/", $directory, "/lists.ftl")),
                include_str!(concat!("../catalogues/", $directory, "/mail.ftl")),
            ];
            let mut bundle = parse(Language::$language, files);
            // Fluent takes a function pointer, so each language needs a function of its own.
            bundle.set_formatter(Some(|value, _| format_number(Language::$language, value)));
            bundle
        });
        LazyLock::force(&BUNDLE)
    }};
}

fn bundle_of(language: Language) -> &'static Bundle {
    match language {
        Language::English => bundle!(English, "en"),
        Language::German => bundle!(German, "de"),
        Language::French => bundle!(French, "fr"),
        Language::Spanish => bundle!(Spanish, "es"),
        Language::Italian => bundle!(Italian, "it"),
        Language::Portuguese => bundle!(Portuguese, "pt"),
        Language::Dutch => bundle!(Dutch, "nl"),
        Language::Polish => bundle!(Polish, "pl"),
        Language::Japanese => bundle!(Japanese, "ja"),
        Language::Chinese => bundle!(Chinese, "zh"),
        Language::Arabic => bundle!(Arabic, "ar"),
    }
}

fn parse(language: Language, files: [&str; 4]) -> Bundle {
    let mut bundle = Bundle::new_concurrent(vec![language.tag().parse().expect("our tags are valid")]);
    // Fluent would put its marks around every variable, also within a URL.
    bundle.set_use_isolating(false);
    for file in files {
        // A syntax error loses only the text that has it.
        let resource = FluentResource::try_new(file.to_owned()).unwrap_or_else(|(resource, _)| resource);
        bundle.add_resource_overriding(resource);
    }
    bundle
}

/// In Arabic, the last two digits choose between the forms `few` and `many` (CLDR), but Fluent's rules look at the whole number. So
/// Fluent gets those digits, and the text to show is in the option `currency`, which nothing else uses.
fn count_value(language: Language, count: u64) -> FluentNumber {
    if language != Language::Arabic || count < 100 || count % 100 < 3 {
        return FluentNumber::from(count);
    }
    let options = FluentNumberOptions {
        currency: Some(language.number(count)),
        ..FluentNumberOptions::default()
    };
    FluentNumber::new((count % 100) as f64, options)
}

fn format_number(language: Language, value: &FluentValue<'_>) -> Option<String> {
    let FluentValue::Number(number) = value else {
        return None;
    };
    let text = number.options.currency.clone();
    Some(text.unwrap_or_else(|| language.number(number.value as u64)))
}

impl Language {
    /// The text with this id, which has no variables.
    #[must_use]
    pub fn text(self, id: &str) -> String {
        self.format(id, &[])
    }

    /// The text with this id, with the values of its variables. An id that not even English has is returned as it is.
    #[must_use]
    pub fn format(self, id: &str, arguments: &[(&str, Argument)]) -> String {
        self.resolve(id, arguments, self.direction() == "rtl")
    }

    /// Like [`Self::format`], for the parts of a date or a size, which need no isolation from each other.
    pub(crate) fn format_parts(self, id: &str, arguments: &[(&str, Argument)]) -> String {
        self.resolve(id, arguments, false)
    }

    fn resolve(self, id: &str, arguments: &[(&str, Argument)], is_isolating: bool) -> String {
        let mut values = FluentArgs::with_capacity(arguments.len());
        for (name, argument) in arguments {
            let value = match argument {
                Argument::Text(text) if is_isolating => FluentValue::String(isolated(text)),
                Argument::Text(text) => FluentValue::String(Cow::Borrowed(text.as_str())),
                Argument::Number(number) => FluentValue::Number(count_value(self, *number)),
            };
            values.set(*name, value);
        }
        let (bundle, mut errors) = (bundle_of(self), Vec::new());
        let pattern = bundle.get_message(id).and_then(|message| message.value());
        let text = pattern.map(|pattern| bundle.format_pattern(pattern, Some(&values), &mut errors).into_owned());
        if self == Self::English {
            return text.unwrap_or_else(|| id.to_owned());
        }
        let text = text.filter(|_| errors.is_empty());
        text.unwrap_or_else(|| Self::English.resolve(id, arguments, false))
    }
}
