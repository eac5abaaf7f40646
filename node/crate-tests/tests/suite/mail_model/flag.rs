//! Tests of the module `mail_model::flag`.

use mail_model::{FlagSet, KEYWORD_BYTES_MAX, Keyword, SystemFlags};

#[test]
fn flag_names_are_case_insensitive() {
    assert_eq!(SystemFlags::by_name("\\sEEn"), Some(SystemFlags::SEEN));
    assert_eq!(SystemFlags::by_name("\\Recent"), None);
}

#[test]
fn a_keyword_is_an_atom_and_compares_without_case() {
    assert_eq!(Keyword::new("$Junk").unwrap(), Keyword::new("$junk").unwrap());
    for bad in [
        "",
        "a b",
        "\\Seen",
        "a(b",
        "ö",
        "x]",
        &"k".repeat(KEYWORD_BYTES_MAX + 1),
    ] {
        assert!(Keyword::new(bad).is_err(), "{bad}");
    }
}

#[test]
fn flag_set_deduplicates_keywords() {
    let mut set = FlagSet::from(SystemFlags::SEEN | SystemFlags::DRAFT);
    set.add_keyword(Keyword::new("Work").unwrap());
    set.add_keyword(Keyword::new("WORK").unwrap());
    assert_eq!(set.keywords.len(), 1);
    assert_eq!(set.system.without(SystemFlags::SEEN), SystemFlags::DRAFT);
}
