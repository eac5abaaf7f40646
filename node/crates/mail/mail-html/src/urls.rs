//! Decides which URLs of links and images stay, and in which form.

use percent_encoding::{AsciiSet, CONTROLS, utf8_percent_encode};
use url::Url;

const ID_PREFIX: &str = "mail-";
const DATA_TYPES: [&str; 5] = ["image/png", "image/gif", "image/jpeg", "image/jpg", "image/webp"];

/// An id or the name of an anchor. The prefix keeps it from shadowing a global variable or an id of the page.
pub(crate) fn id(name: &str) -> String {
    format!("{ID_PREFIX}{}", name.strip_prefix(ID_PREFIX).unwrap_or(name))
}

/// The target of a link.
pub(crate) fn link(text: &str) -> Option<String> {
    match text.trim_ascii().strip_prefix('#') {
        Some("") => Some("#".to_owned()),
        Some(fragment) => Some(format!("#{}", id(fragment))),
        None => absolute(text)
            .filter(|url| matches!(url.scheme(), "http" | "https" | "mailto" | "tel"))
            .map(String::from),
    }
}

/// The source of an image, in an attribute.
pub(crate) fn image(text: &str) -> Option<String> {
    let mut url = absolute(text)?;
    match url.scheme() {
        "cid" => Some(url.into()),
        "data" => {
            let (media_type, _) = url.path().split_once([';', ','])?;
            let is_raster = DATA_TYPES.iter().any(|known| known.eq_ignore_ascii_case(media_type));
            is_raster.then(|| url.into())
        }
        "http" | "https" => url.set_scheme("https").ok().map(|()| format!("remote:{url}")),
        _ => None,
    }
}

/// The source of an image, as a `url()` of CSS.
pub(crate) fn css_image(text: &str) -> Option<String> {
    const ESCAPED: &AsciiSet = &CONTROLS
        .add(b' ')
        .add(b'"')
        .add(b'\'')
        .add(b'\\')
        .add(b'(')
        .add(b')')
        .add(b'<')
        .add(b'>');
    Some(format!("url(\"{}\")", utf8_percent_encode(&image(text)?, ESCAPED)))
}

fn absolute(text: &str) -> Option<Url> {
    let text = text.trim_ascii();
    if text.starts_with("//") {
        Url::parse(&format!("https:{text}")).ok()
    } else {
        Url::parse(text).ok()
    }
}
