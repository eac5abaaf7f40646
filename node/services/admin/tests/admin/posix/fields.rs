//! Changes of a person's POSIX fields and SSH keys.

use admin::internals::posix::fields::changed_fields;
use admin_api::{AccountDetails, PosixDetails, PosixFields, PosixNumber};
use cluster_directory::PosixChange;

const KEY: &str = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIABPxdHAq/tPOufu4ta2w3AZBuUedGUm7ZB46pJ446q7";

fn changed(wanted: &PosixFields) -> Result<(Vec<String>, Option<Box<PosixChange>>), String> {
    let current = AccountDetails {
        posix: Some(PosixDetails {
            uid_number: 2_000,
            gid_number: 100,
            home: "/srv/ann".to_owned(),
            shell: String::new(),
            gecos: String::new(),
        }),
        ssh_keys: vec![KEY.to_owned()],
        ..AccountDetails::default()
    };
    let mut names = Vec::new();
    let change = changed_fields(&current, wanted, false, &mut names).map_err(|error| error.to_string())?;
    Ok((names, change))
}

#[test]
fn same_values_change_nothing_and_a_key_with_new_options_replaces_its_line() {
    let mut wanted = PosixFields {
        uid_number: Some(PosixNumber::Given(2_000)),
        gid_number: Some(100),
        home: Some("/srv/ann".to_owned()),
        add_ssh_keys: vec![KEY.to_owned()],
        ..PosixFields::default()
    };
    assert_eq!(changed(&wanted), Ok((Vec::new(), None)));
    wanted.add_ssh_keys = vec![format!("restrict {KEY}")];
    let (names, change) = changed(&wanted).unwrap();
    assert_eq!(names, ["SSH keys"]);
    assert_eq!(change.unwrap().remove_keys, [KEY]);
}

#[test]
fn person_without_a_number_is_excluded_from_automatic_ones_once() {
    let wanted = PosixFields {
        uid_number: Some(PosixNumber::Removed),
        ..PosixFields::default()
    };
    for is_posix_removed in [false, true] {
        let current = AccountDetails {
            uuid: Some("1".repeat(32)),
            is_posix_removed,
            ..AccountDetails::default()
        };
        let change = changed_fields(&current, &wanted, false, &mut Vec::new()).unwrap();
        assert_eq!(change.is_none(), is_posix_removed);
    }
}

#[test]
fn values_that_would_break_a_line_of_passwd_or_authorized_keys_are_refused() {
    type Fill = fn(&mut PosixFields);
    let cases: [(Fill, &str); 6] = [
        (|fields| fields.gecos = Some("Ann:0".to_owned()), "colon"),
        (|fields| fields.shell = Some("/bin/sh\nx".to_owned()), "line break"),
        (|fields| fields.home = Some("home/ann".to_owned()), "slash"),
        (|fields| fields.add_ssh_keys.push(format!("{KEY}\n{KEY}")), "line break"),
        (|fields| fields.add_ssh_keys.push("ssh-rsa AAAA".to_owned()), "damaged"),
        (
            |fields| fields.remove_ssh_keys.push("SHA256:x".to_owned()),
            "no SSH key",
        ),
    ];
    for (fill, cause) in cases {
        let mut wanted = PosixFields::default();
        fill(&mut wanted);
        assert!(changed(&wanted).unwrap_err().contains(cause), "{cause}");
    }
}
