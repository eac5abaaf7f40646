//! Apple's configuration profile.

use web::render;
use web::settings::apple::Profile;

use super::servers_of_site;

#[test]
fn profile_has_accounts_for_contacts_and_calendars_only_if_they_are_on() {
    let [without, with] = [false, true].map(|has_dav| {
        let (servers, [contacts, calendars]) = servers_of_site(has_dav);
        render(&Profile {
            name: "mail.a.org",
            address: "ann@a.org".to_owned(),
            incoming: &servers[0],
            outgoing: &servers[2],
            contacts: contacts.as_ref(),
            calendars: calendars.as_ref(),
            authority: None,
        })
    });
    let (mail, end) = without.split_at(without.rfind("\n  </array>").unwrap());
    assert!(mail.ends_with("IncomingPassword</key><true/>\n  </dict>"), "{mail}");
    let added = with.strip_prefix(mail).unwrap().strip_suffix(end).unwrap();
    for part in [
        "<string>com.apple.carddav.account</string>",
        "<key>CardDAVHostName</key><string>mail.a.org</string>",
        "<key>CardDAVPort</key><integer>8443</integer>",
        "<key>CardDAVUseSSL</key><true/>",
        "<key>CardDAVUsername</key><string>ann@a.org</string>",
        "<string>com.apple.caldav.account</string>",
        "<key>CalDAVHostName</key><string>mail.a.org</string>",
        "<key>CalDAVPort</key><integer>8443</integer>",
        "<key>CalDAVUsername</key><string>ann@a.org</string>",
    ] {
        assert!(added.contains(part), "no {part} in {added}");
    }
}
