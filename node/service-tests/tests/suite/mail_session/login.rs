//! Which account a login asks for.

use auth::LoginError;
use mail_model::Address;
use mail_session::login::{is_same_user, requested_owner};

#[test]
fn authzid_and_login_name_must_ask_for_the_same_account() {
    let address = Address::new("ann@a.org").unwrap();
    for (authzid, name, expected) in [
        ("", "ann", Ok(None)),
        ("o@a.org", "ann", Ok(Some("o@a.org"))),
        ("", "o@a.org*ann", Ok(Some("o@a.org"))),
        ("o@a.org*ann", "o@a.org*ann", Ok(Some("o@a.org"))),
        ("O@a.org", "o@a.org*ann", Ok(Some("o@a.org"))),
        ("bob@a.org", "o@a.org*ann", Err(LoginError::Denied)),
    ] {
        assert_eq!(requested_owner(authzid, name, &address), expected, "{authzid} {name}");
    }
}

#[test]
fn authzid_of_another_user_is_recognized() {
    let address = Address::new("ann@a.org").unwrap();
    for same_user in ["", "Ann", "ann@A.org"] {
        assert!(is_same_user(same_user, "ann", &address), "{same_user}");
    }
    for other in ["bob", "bob@a.org", "ann@b.org"] {
        assert!(!is_same_user(other, "ann", &address), "{other}");
    }
}
