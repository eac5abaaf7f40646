//! The bounds of the HTTP server.

use std::time::Duration;

/// Connections to the ports for HTTP and HTTPS at once. They take no place from mail programs.
pub(crate) const WEB_CONNECTIONS_MAX: usize = 1_024;
/// Those of one client. A browser has up to six, and many people can share one address.
pub(crate) const WEB_CONNECTIONS_PER_CLIENT_MAX: usize = 64;
/// Time after which a client may make one more connection, once it has made that many.
pub(crate) const WEB_CONNECTION_EVERY: Duration = Duration::from_millis(50);
/// Requests that one client may make at once.
pub(crate) const WEB_REQUESTS_AT_ONCE: u64 = 200;
/// Time after which it may make that many again.
pub(crate) const WEB_REQUESTS_REFILLED_AFTER: Duration = Duration::from_secs(10);
/// Requests that are open on one connection of HTTP/2.
pub(crate) const WEB_STREAMS_MAX: u32 = 16;
/// Largest head of a request.
pub(crate) const WEB_HEAD_BYTES_MAX: u32 = 16 << 10;
/// Largest body of a request.
pub(crate) const WEB_BODY_BYTES_MAX: usize = 16 << 10;
/// Bytes of bodies that a client of HTTP/2 may send before the node has read them.
pub(crate) const WEB_WINDOW_BYTES: u32 = 64 << 10;
/// How long a client of HTTP/1.1 may take for the head of a request.
pub(crate) const WEB_HEAD_WITHIN: Duration = Duration::from_secs(10);
/// How long the body of a request and its answer may take.
pub(crate) const WEB_ANSWER_WITHIN: Duration = Duration::from_secs(15);
/// A connection takes new requests for so long. It ends with their answers, whatever the client does.
pub(crate) const WEB_CONNECTION_KEPT: Duration = Duration::from_secs(45);

const _: () = assert!(WEB_CONNECTIONS_PER_CLIENT_MAX < WEB_CONNECTIONS_MAX);
const _: () = assert!(WEB_BODY_BYTES_MAX <= WEB_WINDOW_BYTES as usize);

mail_model::limits_table!("node: web":
    WEB_CONNECTIONS_MAX, WEB_CONNECTIONS_PER_CLIENT_MAX, WEB_CONNECTION_EVERY, WEB_REQUESTS_AT_ONCE,
    WEB_REQUESTS_REFILLED_AFTER, WEB_STREAMS_MAX, WEB_HEAD_BYTES_MAX, WEB_BODY_BYTES_MAX, WEB_WINDOW_BYTES, WEB_HEAD_WITHIN,
    WEB_ANSWER_WITHIN, WEB_CONNECTION_KEPT,
);
