//! The labels of a list's settings.

use localization::Language;
use mailing_list::{SETTINGS, SettingKind};
use web::lists::settings::choice_id;

#[test]
fn every_choice_has_a_label_which_in_english_is_its_value() {
    for setting in SETTINGS {
        let SettingKind::Choice(words) = setting.kind else {
            continue;
        };
        for &word in words {
            assert_ne!(choice_id(word), word);
            assert_eq!(Language::English.text(choice_id(word)), word);
        }
    }
}
