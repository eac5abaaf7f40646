//! A call whose types are erased, so that the code that connects, waits and fails over is compiled once, and not for each of
//! the hundreds of calls.

use std::any::Any;
use std::time::Duration;

use admin_api::{Call, Place};
use cluster_config::limits::REPLY_BYTES_MAX;
use hyper::body::Bytes;
use inspect::call::RawCall;
use serde::de::DeserializeOwned;

use super::{CallError, failover};

/// The decoded reply to a [`JsonCall`]. [`typed`] restores its type.
pub(super) type AnyReply = Box<dyn Any + Send>;

/// An encoded [`Call`], with the decoder of its reply.
pub(super) struct JsonCall {
    path: &'static str,
    body: serde_json::Result<Bytes>,
    decode: fn(&[u8]) -> serde_json::Result<AnyReply>,
    pub(super) is_change: bool,
    pub(super) place: Place,
    /// See [`failover::first_reply`].
    pub(super) sequential_time: Option<Duration>,
}

impl JsonCall {
    pub(super) fn new<C: Call>(call: &C) -> Self {
        Self {
            path: C::PATH,
            body: serde_json::to_vec(call).map(Bytes::from),
            decode: decode::<C::Reply>,
            is_change: C::IS_CHANGE,
            place: C::INFO.place,
            sequential_time: failover::sequential_time::<C>(),
        }
    }

    /// The request to send to `node`.
    pub(super) fn request(&self, node: &str) -> Result<RawCall, CallError> {
        match &self.body {
            Ok(body) => Ok(RawCall {
                path: self.path,
                content_type: "application/json",
                body: body.clone(),
                reply_bytes_max: REPLY_BYTES_MAX,
            }),
            Err(error) => Err(self.no_answer(node, error.to_string())),
        }
    }

    /// Decodes the reply of `node`. An unreadable reply counts as no answer, so a read fails over to the next node.
    pub(super) fn reply(&self, node: &str, body: &[u8]) -> Result<AnyReply, CallError> {
        (self.decode)(body).map_err(|error| self.no_answer(node, format!("failed to parse the response: {error}")))
    }

    pub(super) fn no_answer(&self, node: &str, detail: String) -> CallError {
        CallError::NoAnswer {
            node: node.to_owned(),
            is_change: self.is_change,
            detail,
        }
    }
}

fn decode<R: DeserializeOwned + Send + 'static>(body: &[u8]) -> serde_json::Result<AnyReply> {
    Ok(Box::new(serde_json::from_slice::<R>(body)?))
}

/// Restores the type of a reply. `R` must be the [`Call::Reply`] of the call that was sent.
pub(super) fn typed<R: 'static>(outcome: Result<AnyReply, CallError>) -> Result<R, CallError> {
    Ok(*outcome?
        .downcast()
        .expect("the decoder of a call returns the type of its reply"))
}

#[cfg(test)]
mod tests {
    use admin_api::{DomainRow, ListDomains, Page, RunBackup};

    use super::*;

    #[test]
    fn reply_has_the_type_that_its_call_declares() {
        let call = JsonCall::new(&ListDomains { after: None });
        let page: Page<DomainRow> = typed(call.reply("n1", br#"{"rows": [], "more": true}"#)).unwrap();
        assert!(page.more);
    }

    #[test]
    fn unreadable_reply_lets_only_a_read_fail_over() {
        let read = JsonCall::new(&ListDomains { after: None });
        assert!(read.reply("n1", b"{").unwrap_err().had_no_effect());
        let change = JsonCall::new(&RunBackup {});
        assert!(change.reply("n1", b"{").unwrap_err().is_uncertain());
    }
}
