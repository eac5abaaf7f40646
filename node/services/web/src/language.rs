//! Finds the language of a page: the one that the account has chosen, else that of the picker's cookie, else the browser's, else
//! the site's. Also has the picker.

use askama::Template;
use axum::Router;
use axum::body::Body;
use axum::extract::Request;
use axum::http::{Extensions, HeaderMap, HeaderName, HeaderValue, header};
use axum::middleware::{Next, from_fn};
use axum::response::Response;
use localization::Language;
use tokio::time::timeout;

use crate::cookie::Cookie;
use crate::limits::{LANGUAGE_COOKIE_TTL, PAGE_LANGUAGE_TIMEOUT};
use crate::translation::{Text, Translator};
use crate::{ErrorPage, render};

/// Holds a language tag. The picker sets it, and so does the script of webmail.
const LANGUAGE_COOKIE: Cookie = Cookie("language");

/// The site's language, as an extension of a request.
#[derive(Clone, Copy)]
struct SiteLanguage(Language);

/// A button that opens the list of languages. It needs no script.
#[derive(Template)]
#[template(path = "language_picker.html")]
pub(super) struct Picker {
    t: Translator,
    /// The form token of a session, whose account then stores the choice. Otherwise only the cookie does.
    token: Option<String>,
    /// The path to return to; empty for the account page.
    back: String,
}

impl Picker {
    pub(super) fn for_visitor(language: Language, back: impl Into<String>) -> Self {
        Self {
            t: Translator::new(language),
            token: None,
            back: back.into(),
        }
    }

    pub(super) fn for_session(language: Language, token: String) -> Self {
        Self {
            token: Some(token),
            ..Self::for_visitor(language, "")
        }
    }

    pub(super) fn returning_to(self, back: &str) -> Self {
        let back = back.to_owned();
        Self { back, ..self }
    }
}

/// The header that makes a browser keep a choice, or forget it.
pub(super) fn cookie_for(choice: Option<Language>) -> (HeaderName, String) {
    match choice {
        Some(language) => LANGUAGE_COOKIE.set_for_scripts(language.tag(), LANGUAGE_COOKIE_TTL),
        None => LANGUAGE_COOKIE.clear(),
    }
}

/// The language of a request, regardless of any account.
pub(super) fn of_request(headers: &HeaderMap, extensions: &Extensions) -> Language {
    let of_site = || extensions.get::<SiteLanguage>().map(|site| site.0);
    requested(headers).or_else(of_site).unwrap_or_default()
}

/// The language that a request asks for, if we have it.
pub(super) fn requested(headers: &HeaderMap) -> Option<Language> {
    let accepted = || Language::negotiate(headers.get(header::ACCEPT_LANGUAGE)?.to_str().ok()?);
    let picked = LANGUAGE_COOKIE.get(headers).and_then(Language::from_tag);
    picked.or_else(accepted)
}

/// The language that the owner of an account has chosen. `None` also if the account's group does not answer in time.
pub(super) async fn chosen_by(account: &mailstore::Account) -> Option<Language> {
    let languages = timeout(PAGE_LANGUAGE_TIMEOUT, Box::pin(account.languages())).await;
    Language::from_tag(&languages.ok()?.ok()?.chosen?)
}

/// Tells the handlers of `routes` the site's language, and marks their pages as negotiated. A response that has a [`Text`] as an
/// extension is an error page or a plain refusal with that text, and gets it in the language of the request.
pub fn apply_to(routes: Router, site: Language) -> Router {
    routes.layer(from_fn(move |request: Request, next: Next| {
        respond(site, request, next)
    }))
}

async fn respond(site: Language, mut request: Request, next: Next) -> Response {
    request.extensions_mut().insert(SiteLanguage(site));
    let language = of_request(request.headers(), request.extensions());
    let mut response = next.run(request).await;
    let media_type = response.headers().get(header::CONTENT_TYPE);
    let is_page = media_type.is_some_and(|media_type| media_type.as_bytes().starts_with(b"text/html"));
    if let Some(text) = response.extensions_mut().remove::<Text>() {
        let body = if is_page {
            render(&ErrorPage::in_language(response.status(), &text, language))
        } else {
            format!("{}\n", text.plain(language))
        };
        *response.body_mut() = Body::from(body);
        response.headers_mut().remove(header::CONTENT_LENGTH);
    }
    if is_page {
        let fields = HeaderValue::from_static("Accept-Language, Cookie");
        response.headers_mut().append(header::VARY, fields);
    }
    response
}
