//! Tests by the sections of RFC 4918. `dav-server` tests whole requests.

mod any_request;
mod clients;
mod object;
mod rfc4791;

use dav_wire as wire;
use dav_wire::limits::*;
use dav_wire::*;

const SYNC: &str = "<?xml version='1.0'?><sync-collection xmlns='DAV:' xmlns:c='urn:c'><sync-token>a&amp;&#13;\
    <![CDATA[<]]></sync-token><limit><nresults>5</nresults></limit><prop><getetag/><c:x y='1'/></prop></sync-collection>";

fn refusal(xml: &str) -> (u16, String) {
    let refusal = Element::parse(xml.as_bytes()).unwrap_err();
    (refusal.status, refusal.text)
}

#[test]
fn s8_2_namespaces_are_resolved_in_their_scope() {
    let root = Element::parse(b"<a xmlns='1' xmlns:p='2'><p:b xmlns:p='3'/><p:b/><b xmlns=''/><b/></a>").unwrap();
    let namespaces = Vec::from_iter(root.children.iter().map(|child| child.name().namespace));
    assert_eq!(namespaces, ["3", "2", "", "1"]);
}

#[test]
fn s8_2_utf_16_and_a_byte_order_mark_are_read() {
    let marked = format!("\u{feff}{SYNC}");
    let utf_16 = |order: fn(u16) -> [u8; 2]| Vec::from_iter(marked.encode_utf16().flat_map(order));
    for bytes in [
        marked.clone().into(),
        utf_16(u16::to_le_bytes),
        utf_16(u16::to_be_bytes),
    ] {
        let report = SyncCollection::parse(&Element::parse(&bytes).unwrap()).unwrap();
        assert_eq!((report.token.as_deref(), report.limit), (Some("a&\r<"), Some(5)));
    }
}

#[test]
fn s8_2_malformed_xml_is_refused() {
    for xml in [
        "",
        "<a>",
        "</a>",
        "<a></b>",
        "<a/><a/>",
        "<a/>x",
        "<p:a/>",
        "<a xmlns:p=''/>",
        "<a b='1' b='2'/>",
        "<a>&b;</a>",
        "<a>&</a>",
        "<a\"b\"/>",
        "<1/>",
    ] {
        assert_eq!(refusal(xml).0, 400, "{xml}");
    }
}

#[test]
fn s20_6_dtd_and_xml_beyond_a_limit_are_refused_with_the_cause() {
    let attributes = |name: &str, count| String::from_iter((0..=count).map(|number| format!(" {name}{number}='x'")));
    for (xml, status, cause) in [
        ("<!DOCTYPE a [<!ENTITY b 'c'>]><a>&b;</a>".to_owned(), 400, "DTD"),
        ("<a>".repeat(1 << 20), 400, "levels"),
        (" ".repeat(DAV_XML_BYTES_MAX + 1), 413, "bytes"),
        (format!("<a>{}", "<b/>".repeat(DAV_XML_ELEMENTS_MAX)), 413, "elements"),
        (
            format!("<a{}/>", attributes("b", DAV_XML_ATTRIBUTES_MAX)),
            400,
            "attributes",
        ),
        (
            format!("<a{}/>", attributes("xmlns:b", DAV_XML_NAMESPACES_MAX)),
            400,
            "namespaces",
        ),
        (
            format!("<a xmlns='{}'/>", "b".repeat(DAV_XML_NAME_BYTES_MAX + 1)),
            400,
            "too long",
        ),
    ] {
        let refusal = refusal(&xml);
        assert!(refusal.0 == status && refusal.1.contains(cause), "{refusal:?}");
    }
}

#[test]
fn s9_1_propfind_names_each_property_once_and_not_too_many() {
    let selection = |content: &str| {
        let body = Element::parse(format!("<propfind xmlns='DAV:'>{content}</propfind>").as_bytes()).unwrap();
        Selection::of_propfind(Some(&body))
    };
    assert_eq!(
        selection("<prop><a/><a/></prop><other/>"),
        selection("<prop><a/></prop>")
    );
    assert_eq!(selection("<allprop/>"), Selection::of_propfind(None));
    let many = format!("<prop>{}</prop>", "<a/>".repeat(DAV_PROPERTIES_MAX + 1));
    for content in ["", "<allprop/><propname/>", &many] {
        assert_eq!(selection(content).unwrap_err().status, 400);
    }
}

#[test]
fn s9_2_repeated_instructions_count_against_the_limit() {
    let count_updates = |count| {
        let properties = "<a/>".repeat(count);
        let xml = format!("<propertyupdate xmlns='DAV:'><set><prop>{properties}</prop></set></propertyupdate>");
        let body = Element::parse(xml.as_bytes()).unwrap();
        PropertyUpdate::of_proppatch(&body).map(|updates| updates.len())
    };
    assert_eq!(count_updates(DAV_PROPERTIES_MAX), Ok(1));
    assert_eq!(count_updates(DAV_PROPERTIES_MAX + 1).unwrap_err().status, 400);
}

#[test]
fn s4_3_dead_property_keeps_its_names_attributes_language_and_order() {
    let stored = |property: &str| {
        let xml = format!(
            "<propertyupdate xmlns='DAV:' xmlns:p='urn:p' xmlns:q='urn:q' xmlns:r='urn:q'><set xml:lang='de'>\
             <prop>{property}</prop></set></propertyupdate>"
        );
        let body = Element::parse(xml.as_bytes()).unwrap();
        let value = PropertyUpdate::of_proppatch(&body).unwrap()[0].dead_value();
        value.map(|xml| xml.unwrap().replace('"', "'"))
    };
    for (property, expected) in [
        (
            "<p:a q:b='&lt;&#10;' c=''> 1<p:d/>&amp;<![CDATA[<]]><e/>😀&#13;</p:a>",
            "<p:a xmlns:p='urn:p' xmlns:q='urn:q' q:b='&lt;&#10;' c='' xml:lang='de'> 1<p:d></p:d>&amp;&lt;\
             <e xmlns='DAV:'></e>😀&#13;</p:a>",
        ),
        ("<a xmlns='' xml:lang='fr'/>", "<a xmlns='' xml:lang='fr'></a>"),
    ] {
        assert_eq!(stored(property).as_deref(), Ok(expected));
    }
    for (property, error) in [
        ("<quota-used-bytes/>", DeadPropertyError::Protected),
        ("<a s:b=''/>", DeadPropertyError::Malformed),
        ("<a q:b='' r:b=''/>", DeadPropertyError::Malformed),
        ("<a 1=''/>", DeadPropertyError::Malformed),
        (
            &*format!("<a>{}</a>", "x".repeat(DAV_DEAD_PROPERTY_BYTES_MAX)),
            DeadPropertyError::TooLarge,
        ),
    ] {
        assert_eq!(stored(property), Err(error), "{property:.50}");
    }
}

#[test]
fn s14_5_error_has_only_its_condition() {
    let (_, body) = Refusal::new(403, "a --- b -->").violating(Name::dav("c")).body();
    let children = Element::parse(body.as_bytes()).unwrap().children;
    assert_eq!(Vec::from_iter(children.iter().map(Element::name)), [Name::dav("c")]);
    assert!(body.ends_with("<!-- a - - - b - -&gt; -->\n"), "{body}");
}

#[test]
fn s8_3_every_spelling_of_an_href_gives_the_same_segments() {
    for href in [
        "/a@b/ü %.vcf",
        " /a%40b//%c3%BC%20%25.vcf/?x#y\n",
        "https://host:1/a@b/%C3%BC%20%25.vcf",
        "ü%20%25.vcf",
    ] {
        assert_eq!(path_segments("/a@b/", href).unwrap(), ["a@b", "ü %.vcf"], "{href}");
    }
    assert_eq!(path_segments("/", "/%ff"), None);
    assert_eq!(path_segments("/", &"/a".repeat(DAV_HREF_BYTES_MAX)), None);
    assert_eq!(encode_segment("a@b/ü:"), "a@b%2F%C3%BC%3A");
}

#[test]
fn s8_6_weak_tag_counts_only_in_if_none_match() {
    assert_eq!(
        EntityTags::strong("\"a\", W/\"b\",c"),
        EntityTags::OneOf(vec!["a", "c"])
    );
    assert_eq!(EntityTags::weak("W/\"b\""), EntityTags::OneOf(vec!["b"]));
    assert_eq!(EntityTags::weak(" * "), EntityTags::Any);
}

#[test]
fn s10_4_if_header_has_lists_for_resources() {
    let lists = IfList::parse("</a> (<x:1> not [\"t\"]) (Not <DAV:no-lock>)").unwrap();
    assert_eq!(
        lists[0].tests,
        [(IfTest::Token("x:1"), true), (IfTest::Tag("\"t\""), false)]
    );
    assert_eq!((lists.len(), lists[1].resource), (2, Some("/a")));
    for header in ["", "()", "(<a>", "</a>", "(a)", &"(<a>)".repeat(DAV_IF_LISTS_MAX + 1)] {
        assert_eq!(IfList::parse(header).unwrap_err().status, 400, "{header}");
    }
}

#[test]
fn s15_7_date_is_that_of_http() {
    assert_eq!(http_date(784_111_777_999).unwrap(), "Sun, 06 Nov 1994 08:49:37 GMT");
}

#[test]
fn no_mutation_of_a_request_breaks_the_reader_or_the_writer() {
    check_mutations(SYNC, 3_000);
}

/// Checks inputs that differ a little from `request`.
fn check_mutations(request: &str, count: usize) {
    let pieces = [
        "<", ">", "/", "'", "\"", "&", "&#1;", ":", " ", "\r", "\0", "é", "\u{ffff}", "]]>", "<a>", "(", "%",
    ];
    let (mut seed, mut documents) = (1_u64, 0);
    let mut below = |bound: usize| {
        seed = seed.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (seed >> 33) as usize % bound
    };
    for _ in 0..count {
        let mut input = request.as_bytes().to_vec();
        for _ in 0..=below(2) {
            let start = below(input.len() - 2);
            input.splice(start..start + below(3), pieces[below(pieces.len())].bytes());
        }
        documents += usize::from(any_request::check(&input));
    }
    assert!(documents > count / 30, "{documents}");
}
