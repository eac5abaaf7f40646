//! Thunderbird's autoconfig document.

use mail_model::Domain;
use web::render;
use web::settings::autoconfig::AutoconfigResponse;

use super::servers_of_site;

#[test]
fn address_book_and_calendar_follow_the_mail_provider_only_if_they_are_on() {
    let [without, with] = [false, true].map(|has_dav| {
        let (servers, [contacts, calendars]) = servers_of_site(has_dav);
        let text = render(&AutoconfigResponse {
            domain: &Domain::new("a.org").unwrap(),
            servers: &servers,
            contacts: contacts.as_ref(),
            calendars: calendars.as_ref(),
        });
        text.split_once("</emailProvider>").unwrap().1.to_owned()
    });
    assert_eq!(without.trim_end(), "\n</clientConfig>");
    assert!(with.starts_with("\n  <addressBook type=\"carddav\">"), "{with}");
    assert!(with.contains("</addressBook>\n  <calendar type=\"caldav\">"), "{with}");
    assert!(with.contains("<serverURL>https://mail.a.org:8443/dav/<"), "{with}");
}
