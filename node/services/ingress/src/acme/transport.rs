//! The HTTPS transport to the CA, with time and size limits. It records the `Retry-After` of an error, which the ACME library
//! drops.

use std::path::Path;
use std::pin::Pin;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use anyhow::anyhow;
use bytes::Bytes;
use http_body_util::{BodyExt, Full, Limited};
use hyper::header::RETRY_AFTER;
use hyper::{Request, Response};
use instant_acme::{BodyWrapper, BytesResponse, Error, HttpClient};
use jiff::fmt::rfc2822::DateTimeParser;
use net::http::{HttpsClient, https_client};
use parking_lot::Mutex;
use tokio::time::timeout;

use super::limits::{CA_REQUEST_TIMEOUT, CA_RESPONSE_BYTES_MAX};

/// An HTTPS client for the CA. Cheap to clone.
#[derive(Clone)]
pub(super) struct Transport {
    client: HttpsClient<BodyWrapper<Bytes>>,
    retry_after: Arc<Mutex<Option<Duration>>>,
}

impl Transport {
    /// Trusts the certificates in `root` and no others. Without that file it trusts those of the machine. Blocks.
    pub(super) fn new(root: Option<&Path>) -> anyhow::Result<Self> {
        Ok(Self {
            client: https_client(root)?,
            retry_after: Arc::default(),
        })
    }

    /// The `Retry-After` of the last response, if that was an error.
    pub(super) fn retry_after(&self) -> Option<Duration> {
        *self.retry_after.lock()
    }

    async fn exchange(&self, request: Request<BodyWrapper<Bytes>>) -> anyhow::Result<Response<Full<Bytes>>> {
        let (head, body) = self.client.request(request).await?.into_parts();
        let requested_delay = head.headers.get(RETRY_AFTER).filter(|_| !head.status.is_success());
        let requested_delay =
            requested_delay.and_then(|value| parse_retry_after(value.to_str().ok()?, SystemTime::now()));
        *self.retry_after.lock() = requested_delay;
        let body = Limited::new(body, CA_RESPONSE_BYTES_MAX).collect().await;
        let body = body.map_err(|error| anyhow!(error))?.to_bytes();
        // The error page of a proxy or another web server would otherwise be reported as bad JSON.
        anyhow::ensure!(
            head.status.is_success() || body.trim_ascii_start().starts_with(b"{"),
            "the server returned status {}",
            head.status
        );
        Ok(Response::from_parts(head, Full::new(body)))
    }
}

impl HttpClient for Transport {
    fn request(
        &self,
        request: Request<BodyWrapper<Bytes>>,
    ) -> Pin<Box<dyn Future<Output = Result<BytesResponse, Error>> + Send>> {
        let (transport, url) = (self.clone(), request.uri().clone());
        Box::pin(async move {
            let response = timeout(CA_REQUEST_TIMEOUT, transport.exchange(request)).await;
            let response = response.unwrap_or_else(|_| Err(anyhow!("timed out waiting for the response")));
            let failed = |error| Error::Other(format!("request to {url} failed: {error:#}").into());
            response.map(BytesResponse::from).map_err(failed)
        })
    }
}

/// Parses a `Retry-After` value: seconds or a date (RFC 9110 section 10.2.3).
pub(super) fn parse_retry_after(value: &str, now: SystemTime) -> Option<Duration> {
    if let Ok(seconds) = value.trim().parse() {
        return Some(Duration::from_secs(seconds));
    }
    let date = DateTimeParser::new().parse_timestamp(value).ok()?;
    SystemTime::try_from(date).ok()?.duration_since(now).ok()
}

#[cfg(test)]
mod tests {
    use std::time::UNIX_EPOCH;

    use super::*;

    #[test]
    fn retry_after_is_parsed_as_seconds_or_date() {
        let wait = |value| parse_retry_after(value, UNIX_EPOCH + Duration::from_secs(60)).map(|wait| wait.as_secs());
        assert_eq!(wait("120"), Some(120));
        assert_eq!(wait("Thu, 01 Jan 1970 01:00:00 GMT"), Some(3_540));
        assert_eq!(["Thu, 01 Jan 1970 00:00:00 GMT", "-1", "soon"].map(wait), [None; 3]);
    }
}
