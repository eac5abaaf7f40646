//! A response that a browser saves as a file.

use axum::body::Body;
use axum::http::header;
use axum::response::{IntoResponse, Response};

use crate::RouteKind;

/// A download, with its name in ASCII and in UTF-8 (RFC 6266 section 4.3).
pub(crate) fn file(media_type: &str, name: &str, body: Body) -> Response {
    let is_plain = |letter: char| letter.is_ascii_alphanumeric() || ".-_ ".contains(letter);
    let ascii = name.replace(|letter: char| !is_plain(letter), "_");
    let encoded = mailing_list::path_segment(name).replace('@', "%40");
    let headers = [
        (header::CONTENT_TYPE, media_type.to_owned()),
        (
            header::CONTENT_DISPOSITION,
            format!("attachment; filename=\"{ascii}\"; filename*=UTF-8''{encoded}"),
        ),
    ];
    RouteKind::Transfer.with_headers((headers, body).into_response())
}
