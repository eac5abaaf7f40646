//! Tests of the module `mail_transfer::source::special_use`.

use mail_model::SpecialUse::{Drafts, Junk, Sent, Trash};
use mail_transfer::source::SourceFolder;
use mail_transfer::source::special_use::infer;

#[test]
fn usual_names_get_the_uses_that_no_folder_has() {
    let cases = [
        ("Deleted Messages", None, None),
        ("Deleted Items", None, Some(Trash)),
        ("mail/sent-mail", None, Some(Sent)),
        ("Work/Sent Items", None, None),
        ("Spam", None, None),
        ("Unwanted", Some(Junk), Some(Junk)),
        ("ENTWÜRFE", None, Some(Drafts)),
        ("Archives", None, None),
        ("Archive", None, None),
    ];
    let mut folders = cases.map(|(name, special_use, _)| SourceFolder {
        name: name.split('/').map(str::to_owned).collect(),
        special_use,
        view: None,
    });
    assert_eq!(infer(&mut folders).len(), 3);
    assert_eq!(
        folders.map(|folder| folder.special_use),
        cases.map(|(_, _, expected)| expected)
    );
}
