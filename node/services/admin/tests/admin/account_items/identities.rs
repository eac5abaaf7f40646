//! The sender identities of a renamed account.

use admin::internals::account_items::identities::carried_over;
use delivery::identity::IdentitySettings;
use mail_model::Address;

#[test]
fn rename_overwrites_nothing_that_the_new_address_has() {
    let settings = |email: &str, name: &str, signature: &str| IdentitySettings {
        email: email.to_owned(),
        name: name.to_owned(),
        text_signature: signature.to_owned(),
        ..IdentitySettings::default()
    };
    let (source, new) = (
        settings("old@a.org", "Ann", "Lab 1"),
        Address::new("new@a.org").unwrap(),
    );
    let cases = [
        (None, ("Ann", "Lab 1")),
        (Some(settings("new@a.org", "Ann B", "")), ("Ann B", "Lab 1")),
        (Some(settings("new@a.org", "", "Lab 2")), ("Ann", "Lab 2")),
    ];
    for (existing, (name, signature)) in cases {
        let expected = settings("new@a.org", name, signature);
        assert_eq!(carried_over(&source, existing.as_ref(), &new), expected);
    }
}
