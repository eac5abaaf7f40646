//! Downloads a file from a URL that a user has chosen.
//!
//! Invariant: each redirect is a new request, so its scheme and its addresses are checked like those of the first one.

use bytes::Bytes;
use hyper::Request;
use hyper::header::{IF_MODIFIED_SINCE, IF_NONE_MATCH};
use hyper::http::response;
use tokio::time::timeout;

use super::{HttpsUrl, PublicClient, RequestError};
use crate::limits::{PUBLIC_DOWNLOAD_TIMEOUT, PUBLIC_REDIRECTS_MAX};

/// What identifies a version of a file (RFC 9110 8.8).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Validators {
    /// The value of `ETag`.
    pub entity_tag: Option<String>,
    /// The value of `Last-Modified`.
    pub last_modified: Option<String>,
}

/// The last response to a download.
#[derive(Debug, PartialEq, Eq)]
pub struct Download {
    /// Its status. With 304, the file is still the known version.
    pub status: u16,
    /// The version of the file.
    pub validators: Validators,
    /// The file. Empty unless the status is 200.
    pub body: Vec<u8>,
}

impl PublicClient {
    /// Gets a file of at most `bytes_max` bytes, unless it is the version `known`. Cancel safe.
    ///
    /// # Errors
    /// If there is no complete response.
    pub async fn download(
        &self,
        mut url: HttpsUrl,
        known: &Validators,
        bytes_max: usize,
    ) -> Result<Download, RequestError> {
        for _ in 0..=PUBLIC_REDIRECTS_MAX {
            let mut request = Request::builder().method("GET");
            if let Some(tag) = &known.entity_tag {
                request = request.header(IF_NONE_MATCH, tag.as_str());
            }
            if let Some(time) = &known.last_modified {
                request = request.header(IF_MODIFIED_SINCE, time.as_str());
            }
            let permit = self.admit(url).await;
            let response = Box::pin(self.send(&permit.url, request, Bytes::new(), Some(bytes_max)));
            let response = timeout(PUBLIC_DOWNLOAD_TIMEOUT, response).await;
            let (head, body) = response.unwrap_or(Err(RequestError::Timeout))?;
            let status = head.status.as_u16();
            if !matches!(status, 301 | 302 | 303 | 307 | 308) {
                let validators = Validators {
                    entity_tag: field(&head, "etag"),
                    last_modified: field(&head, "last-modified"),
                };
                return Ok(Download {
                    status,
                    validators,
                    body,
                });
            }
            let location = field(&head, "location").ok_or(RequestError::Redirect)?;
            url = permit.url.join(&location).ok_or(RequestError::Redirect)?;
        }
        Err(RequestError::Redirect)
    }
}

fn field(head: &response::Parts, name: &str) -> Option<String> {
    Some(head.headers.get(name)?.to_str().ok()?.to_owned())
}

impl HttpsUrl {
    /// The target of a reference (RFC 3986 5.2). Its server removes any dot segments.
    fn join(&self, reference: &str) -> Option<Self> {
        let has_scheme = reference.split(['/', '?']).next().is_some_and(|it| it.contains(':'));
        let path = self.path_and_query.split('?').next()?;
        let base = match reference.as_bytes() {
            _ if has_scheme => String::new(),
            [b'/', b'/', ..] => "https:".to_owned(),
            [b'/', ..] => self.origin(),
            [b'?', ..] => self.origin() + path,
            _ => self.origin() + &path[..=path.rfind('/')?],
        };
        Self::parse(&(base + reference)).ok()
    }
}
