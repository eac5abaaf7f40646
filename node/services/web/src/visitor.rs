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
pub struct Visitor {
    /// The address that the request came from.
    pub client: IpAddr,
    /// The host and port that the browser has asked for.
    pub authority: String,
    /// The headers of the request.
    pub headers: HeaderMap,
    /// The limits that the server has put on the request.
    pub limits: Option<RequestLimits>,
    /// The language of the request. The choice of an account goes before it.
    pub language: Language,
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
pub fn is_from_another_site(headers: &HeaderMap, authority: &str) -> bool {
    if let Some(site) = headers.get("sec-fetch-site") {
        return site != "same-origin" && site != "none";
    }
    headers.get(header::ORIGIN).is_some_and(|origin| {
        let origin = origin.as_bytes().strip_prefix(b"https://");
        !origin.is_some_and(|origin| origin.eq_ignore_ascii_case(authority.as_bytes()))
    })
}

/// Names the browser and the operating system of a `User-Agent` header, in English.
pub fn describe_device(user_agent: &str) -> String {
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
pub fn device_name(device: &str, language: Language) -> String {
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
