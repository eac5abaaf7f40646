//! Tests of the choice of a language, and of texts, numbers and dates.

use ::localization::Language;
use jiff::civil::date;
use jiff::tz::TimeZone;
use proptest::prelude::*;

#[test]
fn tag_is_recognized_by_its_first_subtag() {
    for language in Language::ALL {
        assert_eq!(Language::from_tag(language.tag()), Some(language));
    }
    assert_eq!(Language::from_tag("DE-at"), Some(Language::German));
    assert_eq!(Language::from_tag("pt_BR"), Some(Language::Portuguese));
    for tag in ["", "sv", "deu", "x-de", "*"] {
        assert_eq!(Language::from_tag(tag), None, "{tag}");
    }
}

#[test]
fn accepted_language_with_the_highest_weight_wins() {
    for (field, expected) in [
        ("de-CH, de;q=0.9, en;q=0.8", Some("de")),
        ("sv, en;q=0.3, fr ; Q=0.7", Some("fr")),
        ("ja, zh", Some("ja")),
        ("pl;q=0, *", None),
        ("it;q=NaN, es;q=7, nl;x, ar;q=0.001", Some("ar")),
        ("", None),
    ] {
        assert_eq!(Language::negotiate(field).map(Language::tag), expected, "{field}");
    }
}

proptest! {
    #[test]
    fn negotiated_language_is_named_in_the_field(field in "(de|EN|ar|q=|[-_;,.01 *]|\\PC){0,24}") {
        if let Some(language) = Language::negotiate(&field) {
            prop_assert!(field.to_ascii_lowercase().contains(language.tag()));
        }
    }
}

#[test]
fn digits_are_grouped_as_the_language_does() {
    for (language, number, expected) in [
        (Language::English, 0, "0"),
        (Language::English, 999, "999"),
        (Language::English, 1_234_567, "1,234,567"),
        (Language::German, 1_234, "1.234"),
        (Language::French, 123_456, "123\u{202f}456"),
        (Language::Polish, 1_234, "1234"),
        (Language::Polish, 12_345, "12\u{a0}345"),
    ] {
        assert_eq!(language.number(number), expected);
    }
    let text = Language::English.format("common-size-bytes", &[("amount", 12_345_u32.into())]);
    assert_eq!(text, "12,345 B");
}

#[test]
fn arabic_plural_follows_the_last_two_digits() {
    let words = |count: u64| {
        let text = Language::Arabic.format("mail-held-subject", &[("count", count.into())]);
        let digits = Language::Arabic.number(count);
        assert!(text.contains(&digits), "{text}");
        text.replace(&digits, "")
    };
    for (count, same_form) in [(103, 3), (1_010, 10), (111, 11), (102, 100)] {
        assert_eq!(words(count), words(same_form), "{count}");
    }
}

#[test]
fn size_has_a_binary_unit_and_the_local_decimal_separator() {
    assert_eq!(Language::English.size(1_023), "1023 B");
    assert_eq!(Language::English.size(3 << 19), "1.5 MiB");
    assert_eq!(Language::English.size(1 << 50), "1024.0 TiB");
    assert!(Language::German.size(3 << 19).starts_with("1,5"));
}

#[test]
fn dates_follow_the_patterns_of_the_catalogue() {
    let (english, day) = (Language::English, date(2025, 9, 3));
    let time = day.at(14, 5, 0, 0).to_zoned_datetime(TimeZone::UTC).unwrap();
    assert_eq!(english.date_time(&time), "3 September 2025, 14:05 UTC");
    assert_eq!(english.short_date_time(&time), "3 Sep 2025, 14:05");
    assert_eq!(english.month(date(2025, 12, 1)), "December 2025");
    assert_eq!(Language::German.date(day), "3. September 2025");
    assert_eq!(Language::Polish.date(day), "3 września 2025");
    assert_eq!(Language::Japanese.date(day), "2025年9月3日");
}

#[test]
fn unknown_id_and_missing_variable_do_not_fail() {
    assert_eq!(Language::German.text("no-such-text"), "no-such-text");
    assert_eq!(Language::French.text("common-size-bytes"), "{$amount} B");
}

#[test]
fn only_arabic_isolates_arguments_and_none_that_people_copy() {
    let is_isolated = |language: Language, value: &str| {
        let text = language.format("common-size-bytes", &[("amount", value.into())]);
        assert!(text.contains(value), "{text}");
        text.contains(['\u{2068}', '\u{2069}'])
    };
    assert!(is_isolated(Language::Arabic, "Plans (2025)!"));
    assert!(!is_isolated(Language::German, "Plans (2025)!"));
    for copied in [
        "https://a.org/reset?account=1&key=2",
        "jürgen@müller.example",
        "confirm 12ab-34cd",
        "One line,\nand another.",
    ] {
        assert!(!is_isolated(Language::Arabic, copied), "{copied}");
    }
}
