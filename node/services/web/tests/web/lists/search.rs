//! The words and phrases of a search in an archive.

use web::lists::search::words_of;

#[test]
fn phrase_is_one_word_in_the_quotation_marks_of_each_language() {
    for query in [
        "old \"summer plans\" new ideas",
        "old “summer plans” new ideas",
        "old „summer plans“ new ideas",
        "old „summer plans” new ideas",
        "old «summer plans» new ideas",
        "old «\u{a0}summer plans\u{202f}» new ideas",
        "old »summer plans« new ideas",
        "old「summer plans」new\u{3000}ideas",
    ] {
        assert_eq!(words_of(query), ["old", "summer plans", "new", "ideas"], "{query}");
    }
}
