//! The bounds of the HTTP server and its pages.

use std::time::Duration;

use inspect::limits::{PROBE_ACCEPTED_WITHIN, PROBE_TALK_WITHIN};

/// Connections to the ports for HTTP and HTTPS at once. They take no place from mail programs.
pub const WEB_CONNECTIONS_MAX: usize = 1_024;
/// Those of one client. A browser has up to six, and many people can share one address.
pub const WEB_CONNECTIONS_PER_CLIENT_MAX: usize = 64;
/// Time after which a client may make one more connection, once it has made that many.
pub const WEB_CONNECTION_EVERY: Duration = Duration::from_millis(50);
/// Requests that one client may make at once.
pub const WEB_REQUESTS_AT_ONCE: u64 = 200;
/// Time after which it may make that many again.
pub const WEB_REQUESTS_REFILLED_AFTER: Duration = Duration::from_secs(10);
/// Requests that are open on one connection of HTTP/2.
pub const WEB_STREAMS_MAX: u32 = 16;
/// Largest head of a request.
pub const WEB_HEAD_BYTES_MAX: u32 = 16 << 10;
/// Largest body of a request.
pub const WEB_BODY_BYTES_MAX: usize = 16 << 10;
/// Bytes of bodies that a client of HTTP/2 may send before the node has read them.
pub const WEB_WINDOW_BYTES: u32 = 64 << 10;
/// How long a client of HTTP/1.1 may take for the head of a request.
pub const WEB_HEAD_WITHIN: Duration = Duration::from_secs(10);
/// How long the body of a request and its answer may take.
pub const WEB_ANSWER_WITHIN: Duration = Duration::from_secs(15);
/// A connection takes new requests for so long. It ends with their answers, whatever the client does.
pub const WEB_CONNECTION_KEPT: Duration = Duration::from_secs(45);

/// A node measures the services at most this often, and only while somebody looks at its page.
pub const MEASURED_EVERY: Duration = Duration::from_secs(10);
/// Time in which all mail groups have to answer for a page. A change of leader takes less.
pub const GROUPS_ANSWER_WITHIN: Duration = Duration::from_secs(4);
/// Mail groups that a page asks at once.
pub const GROUPS_ASKED_AT_ONCE: usize = 256;
/// Time in which another node has to give its report for the administrator's page.
pub const REPORT_WITHIN: Duration = Duration::from_secs(3);
/// Newest events from which the service page tells what happened.
pub const HISTORY_EVENTS_MAX: u32 = 2_000;
/// Items that it makes of them.
pub const HISTORY_ITEMS_MAX: usize = 20;
/// Trouble that comes back within this time is one item there.
pub const TROUBLES_JOINED_WITHIN: Duration = Duration::from_secs(60);
/// The newest announcement stands at the top of the page for so long.
pub const ANNOUNCEMENT_ON_TOP_FOR: Duration = Duration::from_secs(7 * 86_400);
/// Time for the directory to take what an owner changes on the page. After it the page says that the outcome is unknown.
pub const OWNERS_CHANGE_WITHIN: Duration = Duration::from_secs(8);
/// Time to read the app passwords again after that. A new one is shown even without the list.
pub const OWNERS_LIST_WITHIN: Duration = Duration::from_secs(2);

const _: () = assert!(OWNERS_CHANGE_WITHIN.as_secs() + OWNERS_LIST_WITHIN.as_secs() < WEB_ANSWER_WITHIN.as_secs());
const _: () = assert!(PROBE_ACCEPTED_WITHIN.as_millis() + PROBE_TALK_WITHIN.as_millis() < MEASURED_EVERY.as_millis());
const _: () = assert!(MEASURED_EVERY.as_millis() < WEB_ANSWER_WITHIN.as_millis());
const _: () = assert!(WEB_CONNECTIONS_PER_CLIENT_MAX < WEB_CONNECTIONS_MAX);
const _: () = assert!(WEB_BODY_BYTES_MAX <= WEB_WINDOW_BYTES as usize);

mail_model::limits_table!("node: web":
    WEB_CONNECTIONS_MAX, WEB_CONNECTIONS_PER_CLIENT_MAX, WEB_CONNECTION_EVERY, WEB_REQUESTS_AT_ONCE,
    WEB_REQUESTS_REFILLED_AFTER, WEB_STREAMS_MAX, WEB_HEAD_BYTES_MAX, WEB_BODY_BYTES_MAX, WEB_WINDOW_BYTES, WEB_HEAD_WITHIN,
    WEB_ANSWER_WITHIN, WEB_CONNECTION_KEPT, MEASURED_EVERY, GROUPS_ANSWER_WITHIN, GROUPS_ASKED_AT_ONCE, REPORT_WITHIN,
    HISTORY_EVENTS_MAX, HISTORY_ITEMS_MAX, TROUBLES_JOINED_WITHIN, ANNOUNCEMENT_ON_TOP_FOR, OWNERS_CHANGE_WITHIN, OWNERS_LIST_WITHIN,
);
