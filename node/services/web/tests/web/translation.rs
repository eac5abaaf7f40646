//! Escaping and nesting in translated texts.

use localization::Language;
use web::translation::{Text, Translator};

#[test]
fn arguments_and_attributes_are_escaped() {
    let phrase = Translator::default().text("common-size-bytes");
    let phrase = phrase.with("amount", "<a>\"&</a>").link("/?a=\"><b>");
    assert_eq!(phrase.to_string(), "&#60;a&#62;&#34;&#38;&#60;/a&#62; B");
    assert_eq!(
        phrase.with_markup("<a>x</a>"),
        "<a href=\"/?a=&#34;&#62;&#60;b&#62;\">x</a>"
    );
}

#[test]
fn translation_can_add_no_markup_of_its_own() {
    let phrase = Translator::default().text("common-help");
    assert_eq!(
        phrase.with_markup("<strong>\"a\"</strong><script><a href=x>"),
        "<strong>&#34;a&#34;</strong>&#60;script>&#60;a href=x>"
    );
}

#[test]
fn sentences_are_joined_and_texts_nested() {
    let size = Text::new("common-size-bytes").count("amount", 1_000_u32);
    let text = Text::new("common-size-bytes").nested("amount", size.clone());
    assert_eq!(text.then(None).then(size).plain(Language::English), "1,000 B B 1,000 B");
}
