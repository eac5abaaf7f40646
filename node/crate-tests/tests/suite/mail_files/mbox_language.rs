//! Tests of the module `mail_files::mbox::language`.

use mail_files::mbox::language::{ENGLISH, MEANINGS, OTHER_LANGUAGES};

#[test]
fn every_language_has_every_label_in_lower_case() {
    for language in OTHER_LANGUAGES.iter().chain([&ENGLISH]) {
        assert_eq!(language.labels.split(',').count(), MEANINGS.len());
        for (variants, meaning) in language.labels.split(',').zip(MEANINGS) {
            assert!(
                variants
                    .split('|')
                    .all(|label| language.meaning(label).as_ref() == Some(&meaning))
            );
        }
    }
}
