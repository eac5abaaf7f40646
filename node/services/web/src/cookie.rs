//! Reads and sets cookies. With the `__Host-` prefix, browsers accept a cookie from no other host of the domain.

use std::time::Duration;

use axum::http::{HeaderMap, HeaderName, header};

/// Holds the web session of an account.
pub(super) const SESSION_COOKIE: Cookie = Cookie("session");

/// A cookie, by its name without the prefix.
#[derive(Clone, Copy)]
pub(super) struct Cookie<'a>(pub(super) &'a str);

impl Cookie<'_> {
    /// The value that a request carries.
    pub(super) fn get(self, headers: &HeaderMap) -> Option<&str> {
        let lines = headers.get_all(header::COOKIE).iter();
        // Another site of the domain may have set a cookie that is not ASCII.
        let mut cookies = lines.flat_map(|line| line.as_bytes().split(|byte| *byte == b';'));
        cookies.find_map(|cookie| {
            let cookie = std::str::from_utf8(cookie).ok()?.trim();
            cookie.strip_prefix("__Host-")?.strip_prefix(self.0)?.strip_prefix('=')
        })
    }

    /// The header that sets it. Without a lifetime, the browser keeps it until it is closed.
    pub(super) fn set(self, value: &str, lifetime: Option<Duration>) -> (HeaderName, String) {
        self.header(value, lifetime, " HttpOnly;")
    }

    /// Like [`Self::set`], for a cookie that scripts may read and replace.
    pub(super) fn set_for_scripts(self, value: &str, lifetime: Duration) -> (HeaderName, String) {
        self.header(value, Some(lifetime), "")
    }

    fn header(self, value: &str, lifetime: Option<Duration>, http_only: &str) -> (HeaderName, String) {
        let max_age = lifetime.map_or_else(String::new, |lifetime| format!(" Max-Age={};", lifetime.as_secs()));
        // `Lax` sends the cookie with a link from another site, such as the redirect from an OpenID provider, but not with a form.
        let cookie = format!(
            "__Host-{}={value};{max_age} Path=/; Secure;{http_only} SameSite=Lax",
            self.0
        );
        (header::SET_COOKIE, cookie)
    }

    /// The header that removes it.
    pub(super) fn clear(self) -> (HeaderName, String) {
        self.set("", Some(Duration::ZERO))
    }
}
