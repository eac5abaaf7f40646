//! The redirect from HTTP to HTTPS.

use axum::http::header;
use mail_model::Domain;
use web::redirect::{Origin, requested_host};

fn location(host: &str, target: &str, port: u16) -> String {
    let names = ["mail.a.org", "old.a.org"].map(|name| Domain::new(name).unwrap());
    let (uri, headers) = (target.parse().unwrap(), [(header::HOST, host.parse().unwrap())]);
    let requested = requested_host(&uri, &headers.into_iter().collect());
    Origin::new(names.into(), port).location(requested.as_ref(), &uri)
}

#[test]
fn i27_http_redirects_to_https_at_a_service_name() {
    for (host, target, expected) in [
        ("mail.a.org", "/", "https://mail.a.org/"),
        ("OLD.a.org.:80", "/x?y=z", "https://old.a.org/x?y=z"),
        ("autoconfig.b.org", "/mail?a=b", "https://mail.a.org/mail?a=b"),
        ("[::1]", "//b.org/", "https://mail.a.org//b.org/"),
        ("old.a.org", "http://b.org/x", "https://mail.a.org/x"),
        ("a b", "*", "https://mail.a.org/"),
    ] {
        assert_eq!(location(host, target, 443), expected);
    }
    assert_eq!(location("", "/", 8_443), "https://mail.a.org:8443/");
}
