//! What a request says about the browser that sends it.

use std::net::IpAddr;

use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use axum::http::{HeaderMap, Method, StatusCode, header};
use localization::Language;

use crate::connection::ClientAddress;
use crate::translation::Text;
use crate::{ErrorPage, RequestLimits, language};

/// A request from a script with the session cookie has to carry this header, with any value. A page of another origin cannot.
pub(super) const OWN_HEADER: &str = "x-holdfast-request";

const UNKNOWN_BROWSER: &str = "Unknown browser";

/// The sender of a request. Extracting it refuses a form from another site, which could act with its visitor's cookie or use up
/// the login attempts of that visitor's network.
pub(super) struct Visitor {
    pub(super) client: IpAddr,
    /// The host and port that the browser has asked for.
    pub(super) authority: String,
    pub(super) headers: HeaderMap,
    pub(super) limits: Option<RequestLimits>,
    /// The language of the request. The choice of an account goes before it.
    pub(super) language: Language,
}

impl<S: Sync> FromRequestParts<S> for Visitor {
    type Rejection = ErrorPage;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, ErrorPage> {
        let authority = requested_authority(parts).to_owned();
        if parts.method == Method::POST && is_from_another_site(&parts.headers, &authority) {
            let text = Text::new("common-error-other-site");
            return Err(ErrorPage::translated(StatusCode::FORBIDDEN, text));
        }
        let ClientAddress(client) = *parts.extensions.get().expect("the server adds it to every request");
        Ok(Self {
            client,
            authority,
            headers: parts.headers.clone(),
            limits: parts.extensions.get().cloned(),
            language: language::of_request(&parts.headers, &parts.extensions),
        })
    }
}

impl Visitor {
    /// The browser and its system, such as `Firefox on Linux`.
    pub(super) fn device(&self) -> String {
        let user_agent = self.headers.get(header::USER_AGENT).and_then(|text| text.to_str().ok());
        describe_device(user_agent.unwrap_or_default())
    }
}

/// The host and port that a request names, as the client has sent them.
pub(super) fn requested_authority(parts: &Parts) -> &str {
    let host = parts.headers.get(header::HOST).and_then(|host| host.to_str().ok());
    let authority = parts.uri.authority().map(|authority| authority.as_str()).or(host);
    authority.unwrap_or_default()
}

/// Browsers that send no `Sec-Fetch-Site` send `Origin`. A request with neither header is not from a browser.
pub(super) fn is_from_another_site(headers: &HeaderMap, authority: &str) -> bool {
    if let Some(site) = headers.get("sec-fetch-site") {
        return site != "same-origin" && site != "none";
    }
    headers.get(header::ORIGIN).is_some_and(|origin| {
        let origin = origin.as_bytes().strip_prefix(b"https://");
        !origin.is_some_and(|origin| origin.eq_ignore_ascii_case(authority.as_bytes()))
    })
}

fn describe_device(user_agent: &str) -> String {
    // Each browser also names those that follow it here, and so does each system.
    const BROWSERS: [(&str, &str); 8] = [
        ("Edg", "Edge"),
        ("OPR/", "Opera"),
        ("SamsungBrowser/", "Samsung Internet"),
        ("FxiOS/", "Firefox"),
        ("Firefox/", "Firefox"),
        ("CriOS/", "Chrome"),
        ("Chrome/", "Chrome"),
        ("Safari/", "Safari"),
    ];
    const SYSTEMS: [(&str, &str); 7] = [
        ("iPhone", "iPhone"),
        ("iPad", "iPad"),
        ("Android", "Android"),
        ("CrOS", "ChromeOS"),
        ("Windows", "Windows"),
        ("Mac OS", "macOS"),
        ("Linux", "Linux"),
    ];
    let find = |names: &[(&str, &'static str)]| {
        let found = names.iter().find(|(mark, _)| user_agent.contains(mark));
        found.map(|(_, name)| *name)
    };
    let browser = find(&BROWSERS).unwrap_or(UNKNOWN_BROWSER);
    find(&SYSTEMS).map_or_else(|| browser.to_owned(), |system| format!("{browser} on {system}"))
}

/// Translates a [`Visitor::device`], which sessions store in English.
pub(super) fn device_name(device: &str, language: Language) -> String {
    let browser_name = |browser: &str| match browser {
        UNKNOWN_BROWSER => language.text("account-sessions-unknown-browser"),
        _ => browser.to_owned(),
    };
    let Some((browser, system)) = device.split_once(" on ") else {
        return browser_name(device);
    };
    let text = Text::new("account-sessions-device").with("browser", browser_name(browser));
    text.with("system", system).plain(language)
}

#[cfg(test)]
mod tests {
    use super::*;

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
}
