//! Parsing Outlook's Autodiscover request.

use web::settings::autodiscover::element;

#[test]
fn address_element_matches_any_spelling_without_entity_expansion() {
    let address_in = |xml: &str| element(xml, "EMailAddress");
    let request = "\u{feff}<A><!-- <EMailAddress> --><a:EmailAddress>r&amp;d@a.org</a:EmailAddress></A>";
    assert_eq!(address_in(request).as_deref(), Some("r&d@a.org"));
    let entity = "<!DOCTYPE A [<!ENTITY e 'ann@a.org'>]><EMailAddress>&e;</EMailAddress>";
    for invalid in ["", "<EMailAddress>ann@a.org", entity, &"<a>".repeat(5_000)] {
        assert_eq!(address_in(invalid), None);
    }
}
