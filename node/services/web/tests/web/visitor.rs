//! The origin and the device of a request.

use axum::http::{HeaderMap, header};
use localization::Language;
use web::visitor::{describe_device, device_name, is_from_another_site};

#[test]
fn without_sec_fetch_site_the_origin_has_to_be_this_host() {
    for (origin, is_foreign) in [
        (None, false),
        (Some("https://mail.a.org:8443"), false),
        (Some("https://mail.a.org"), true),
        (Some("http://mail.a.org:8443"), true),
        (Some("https://b.org:8443"), true),
        (Some("null"), true),
    ] {
        let headers = HeaderMap::from_iter(origin.map(|origin| (header::ORIGIN, origin.parse().unwrap())));
        assert_eq!(
            is_from_another_site(&headers, "mail.a.org:8443"),
            is_foreign,
            "{origin:?}"
        );
    }
}

#[test]
fn device_is_named_by_its_most_specific_marks() {
    for (user_agent, device) in [
        (
            "(Windows NT 10.0) Chrome/130.0 Safari/537.36 Edg/130.0",
            "Edge on Windows",
        ),
        (
            "(Linux; Android 14) Chrome/130.0 Mobile Safari/537.36",
            "Chrome on Android",
        ),
        (
            "(iPhone; CPU iPhone OS 18_0 like Mac OS X) Safari/604.1",
            "Safari on iPhone",
        ),
        ("<b>curl/8.0", "Unknown browser"),
    ] {
        assert_eq!(describe_device(user_agent), device);
        assert_eq!(device_name(device, Language::English), device);
    }
}
