//! All replies that the server sends, in one place for consistent wording (RFC 5321 4.2.2, RFC 3463). The state machine's own
//! replies come first, then the replies that the session sends on behalf of the cluster.

use line_wire::Fault;

use crate::reply::{Detail, Reply};

pub(crate) fn greeting(host: &str, service: &str) -> Reply {
    Reply::plain(220, &format!("{host} {service} ready"))
}

pub(crate) fn hello(host: &str, client: &str, capabilities: &[String]) -> Reply {
    let mut text = format!("{host} greets {client}");
    for capability in capabilities {
        text.push('\n');
        text.push_str(capability);
    }
    Reply::plain(250, &text)
}

pub(crate) fn ok() -> Reply {
    Reply::new(250, Detail(0, 0), "ok")
}

pub(crate) fn sender_ok() -> Reply {
    Reply::new(250, Detail(1, 0), "sender ok")
}

pub(crate) fn recipient_ok() -> Reply {
    Reply::new(250, Detail(1, 5), "recipient ok")
}

pub(crate) fn send_data() -> Reply {
    Reply::plain(354, "send the message, end with a dot on a line of its own")
}

pub(crate) fn chunk_ok(bytes: u64) -> Reply {
    Reply::new(250, Detail(0, 0), &format!("{bytes} octets received"))
}

pub(crate) fn goodbye(host: &str) -> Reply {
    Reply::new(221, Detail(0, 0), &format!("{host} closes the connection"))
}

pub(crate) fn ready_for_tls() -> Reply {
    Reply::new(220, Detail(0, 0), "ready for TLS")
}

pub(crate) fn authenticated() -> Reply {
    Reply::new(235, Detail(7, 0), "authenticated")
}

pub(crate) fn help() -> Reply {
    Reply::new(214, Detail(0, 0), "see RFC 5321, RFC 2033 and RFC 6409")
}

pub(crate) fn not_verified() -> Reply {
    Reply::new(252, Detail(0, 0), "send a message and see")
}

pub(crate) fn no_expansion() -> Reply {
    Reply::new(502, Detail(7, 0), "lists are not shown")
}

pub(crate) fn unknown_command() -> Reply {
    Reply::new(500, Detail(5, 1), "unknown command")
}

pub(crate) fn other_protocol() -> Reply {
    Reply::new(421, Detail(7, 0), "this port speaks another protocol")
}

pub(crate) fn bad_line(fault: Fault) -> Reply {
    match fault {
        Fault::BareLineFeed => Reply::new(500, Detail(5, 2), "command lines end with CR LF"),
        Fault::TooLong { is_auth: false } => Reply::new(500, Detail(5, 2), "the line is too long"),
        Fault::TooLong { is_auth: true } => Reply::new(500, Detail(5, 6), "the line is too long"),
        Fault::Cancelled => Reply::new(501, Detail(0, 0), "authentication cancelled"),
        Fault::NotBase64 => bad_base64(),
    }
}

pub(crate) fn bad_response() -> Reply {
    Reply::new(
        501,
        Detail(5, 2),
        "the response does not have the form of its mechanism",
    )
}

pub(crate) fn control_character() -> Reply {
    Reply::new(500, Detail(5, 2), "a command holds no control characters")
}

/// Has no enhanced code, because it replies to HELO, EHLO or LHLO (RFC 2034 3).
pub(crate) fn bad_hello() -> Reply {
    Reply::plain(501, "say your name")
}

/// Has no enhanced code, because it replies to HELO, EHLO or LHLO (RFC 2034 3).
pub(crate) fn wrong_hello(expected: &str) -> Reply {
    Reply::plain(500, &format!("this port wants {expected}"))
}

pub(crate) fn no_argument_allowed() -> Reply {
    Reply::new(501, Detail(5, 4), "this command has no argument")
}

pub(crate) fn usage(usage: &str) -> Reply {
    Reply::new(501, Detail(5, 4), &format!("expected {usage}"))
}

pub(crate) fn bad_sender() -> Reply {
    Reply::new(501, Detail(1, 7), "the sender is not an address in angle brackets")
}

pub(crate) fn bad_recipient() -> Reply {
    Reply::new(501, Detail(1, 3), "the recipient is not an address in angle brackets")
}

pub(crate) fn no_smtputf8() -> Reply {
    Reply::new(553, Detail(6, 7), "an address beyond ASCII needs MAIL with SMTPUTF8")
}

pub(crate) fn bad_parameter() -> Reply {
    Reply::new(501, Detail(5, 4), "a parameter has no legal value")
}

pub(crate) fn unknown_parameter() -> Reply {
    Reply::new(555, Detail(5, 4), "a parameter is not supported")
}

pub(crate) fn no_binarymime() -> Reply {
    Reply::new(555, Detail(6, 1), "BODY=BINARYMIME is not supported")
}

pub(crate) fn hello_required() -> Reply {
    Reply::new(503, Detail(5, 1), "say who you are first")
}

pub(crate) fn nested_mail() -> Reply {
    Reply::new(503, Detail(5, 1), "a transaction is open, send RSET to give it up")
}

pub(crate) fn mail_required() -> Reply {
    Reply::new(503, Detail(5, 1), "MAIL comes first")
}

pub(crate) fn recipient_required() -> Reply {
    Reply::new(503, Detail(5, 1), "no valid recipients")
}

pub(crate) fn bdat_in_progress() -> Reply {
    Reply::new(503, Detail(5, 1), "the message has begun with BDAT")
}

pub(crate) fn tls_absent() -> Reply {
    Reply::new(502, Detail(5, 1), "TLS is not offered")
}

pub(crate) fn tls_active() -> Reply {
    Reply::new(503, Detail(5, 1), "TLS is already in use")
}

pub(crate) fn auth_absent() -> Reply {
    Reply::new(502, Detail(5, 1), "authentication is not offered")
}

pub(crate) fn auth_requires_tls() -> Reply {
    Reply::new(
        538,
        Detail(7, 11),
        "passwords are taken over TLS only, send STARTTLS first",
    )
}

pub(crate) fn auth_misplaced() -> Reply {
    Reply::new(503, Detail(5, 1), "not within a transaction, and only once")
}

pub(crate) fn auth_required() -> Reply {
    Reply::new(530, Detail(7, 0), "authentication is required")
}

pub(crate) fn unknown_mechanism(offered: &[&str]) -> Reply {
    Reply::new(504, Detail(5, 4), &format!("the mechanisms are {}", offered.join(", ")))
}

pub(crate) fn bad_base64() -> Reply {
    Reply::new(501, Detail(5, 2), "the response is not base64")
}

pub(crate) fn nul_byte() -> Reply {
    Reply::new(550, Detail(6, 0), "the message has a NUL byte")
}

pub(crate) fn too_large() -> Reply {
    Reply::new(552, Detail(3, 4), "the message is larger than this server takes")
}

pub(crate) fn mail_loop() -> Reply {
    Reply::new(
        554,
        Detail(4, 6),
        "the message has passed too many servers, it is in a loop",
    )
}

pub(crate) fn too_many_errors() -> Reply {
    Reply::new(421, Detail(7, 0), "too many errors")
}

pub(crate) fn too_many_commands() -> Reply {
    Reply::new(421, Detail(7, 0), "too many commands that lead to no message")
}

pub(crate) fn too_many_transactions() -> Reply {
    Reply::new(
        421,
        Detail(7, 0),
        "too many transactions on one connection, open another",
    )
}

pub(crate) fn too_much_discarded() -> Reply {
    Reply::new(421, Detail(7, 0), "too much was sent of messages that were refused")
}

pub(crate) fn timed_out() -> Reply {
    Reply::new(421, Detail(4, 2), "the client was silent or too slow")
}

pub(crate) fn shutting_down() -> Reply {
    Reply::new(421, Detail(3, 2), "this node is shutting down, another one takes over")
}

pub(crate) fn locked_out() -> Reply {
    Reply::new(
        421,
        Detail(7, 0),
        "the owner or an administrator ended this session, log in again",
    )
}

/// Sent instead of a greeting when this client, or the node, has too many connections.
#[must_use]
pub fn too_many_connections() -> Reply {
    Reply::new(421, Detail(7, 0), "too many connections, try later")
}

/// The message is committed under `id`, which appears in the delivery log.
#[must_use]
pub fn delivered(id: &str) -> Reply {
    Reply::new(250, Detail(0, 0), &format!("delivered as {id}"))
}

/// The message is committed to a queue under `id`. For each recipient, it will be delivered or bounced (DESIGN M13).
#[must_use]
pub fn queued(id: &str) -> Reply {
    Reply::new(250, Detail(0, 0), &format!("queued as {id}"))
}

/// The same message was delivered before, as `id` (DESIGN M14).
#[must_use]
pub fn delivered_before(id: &str) -> Reply {
    Reply::new(250, Detail(0, 0), &format!("delivered before as {id}"))
}

/// The address does not exist.
#[must_use]
pub fn no_such_recipient() -> Reply {
    Reply::new(550, Detail(1, 1), "no such recipient here")
}

/// The account exists but does not accept mail.
#[must_use]
pub fn recipient_disabled() -> Reply {
    Reply::new(550, Detail(2, 1), "the recipient takes no mail")
}

/// The recipient has left, and has another address (RFC 5321 3.4, RFC 3463 3.2).
#[must_use]
pub fn recipient_moved(new_address: &str) -> Reply {
    let text = format!("the recipient has moved, please try <{new_address}>");
    Reply::new(551, Detail(1, 6), &text)
}

/// The recipient's filter rejects the message, with the recipient's own text (RFC 5429 2.1.1).
#[must_use]
pub fn rejected_by_filter(text: &str) -> Reply {
    let text = if text.is_empty() {
        "the recipient refuses this message"
    } else {
        text
    };
    Reply::new(550, Detail(7, 1), text)
}

/// The transaction has reached its recipient limit (RFC 5321 4.5.3.1.10).
#[must_use]
pub fn too_many_recipients() -> Reply {
    Reply::new(
        452,
        Detail(5, 3),
        "too many recipients, send the others in a transaction of their own",
    )
}

/// The recipient is over quota. The failure is temporary, because the user can free space.
#[must_use]
pub fn over_quota() -> Reply {
    Reply::new(452, Detail(2, 2), "the recipient's mailbox is full")
}

/// The message is larger than the recipient's entire quota.
#[must_use]
pub fn larger_than_quota() -> Reply {
    Reply::new(
        552,
        Detail(2, 2),
        "the message is larger than the recipient's mailbox may be",
    )
}

/// The domain is not local, and the client may not relay.
#[must_use]
pub fn relay_refused() -> Reply {
    Reply::new(550, Detail(7, 1), "mail to other sites is not accepted here")
}

/// The client has logged in, but this cluster has no outbound delivery.
#[must_use]
pub fn outbound_not_configured() -> Reply {
    Reply::new(
        550,
        Detail(7, 1),
        "this server is not set up to send to other sites, ask your administrator",
    )
}

/// The recipient's domain is not a valid destination for outbound mail.
#[must_use]
pub fn no_such_destination() -> Reply {
    Reply::new(550, Detail(1, 2), "the address needs a full domain name after its @")
}

/// The recipient is an SRS address, and the message has a sender.
#[must_use]
pub fn only_bounces() -> Reply {
    Reply::new(550, Detail(7, 1), "this address accepts only bounces")
}

/// The message has been forwarded for one of its recipients before.
#[must_use]
pub fn forwarding_loop() -> Reply {
    Reply::new(
        554,
        Detail(4, 6),
        "the message was forwarded from here before, it is in a loop",
    )
}

/// The envelope sender is not one of the account's addresses.
#[must_use]
pub fn sender_not_owned() -> Reply {
    Reply::new(553, Detail(7, 1), "the sender is none of your addresses")
}

/// The From field has an address that the account may not send as.
#[must_use]
pub fn from_not_owned() -> Reply {
    Reply::new(550, Detail(7, 1), "you may not send as the address in the From field")
}

/// The header of a submitted message is too large for the server to add the missing fields.
#[must_use]
pub fn header_too_large() -> Reply {
    Reply::new(552, Detail(3, 4), "the header of the message is too large")
}

/// The author's domain does not authenticate the message (RFC 7372).
#[must_use]
pub fn forged() -> Reply {
    Reply::new(
        550,
        Detail(7, 26),
        "the domain in the From field does not confirm this message",
    )
}

/// The client is on a DNS block list.
#[must_use]
pub fn client_listed() -> Reply {
    Reply::new(550, Detail(7, 1), "your address is on a block list")
}

/// A rule of the site or of the recipient denies the message.
#[must_use]
pub fn denied_by_rule() -> Reply {
    Reply::new(550, Detail(7, 1), "the recipient does not take this message")
}

/// A spam filter refuses the message.
#[must_use]
pub fn spam() -> Reply {
    Reply::new(550, Detail(7, 1), "the message looks like spam")
}

/// A scanner has found a virus.
#[must_use]
pub fn virus() -> Reply {
    Reply::new(550, Detail(7, 1), "the message has a virus")
}

/// A filter has no verdict yet; the client keeps the message.
#[must_use]
pub fn not_checked() -> Reply {
    Reply::new(451, Detail(7, 1), "not checked for now, try later")
}

/// Nothing was committed, or the outcome of the commit was not known in time. The client keeps the message.
#[must_use]
pub fn try_later() -> Reply {
    Reply::new(451, Detail(3, 0), "not stored for now, try later")
}

/// The shelves have no free space.
#[must_use]
pub fn no_space() -> Reply {
    Reply::new(452, Detail(3, 1), "no space for now, try later")
}

/// Incomplete messages have used up their memory or disk limit.
#[must_use]
pub fn too_many_concurrent_messages() -> Reply {
    Reply::new(452, Detail(3, 1), "too many messages are arriving at once, try later")
}

/// The network or account has exceeded its rate limit for messages or bytes.
#[must_use]
pub fn too_much_mail() -> Reply {
    Reply::new(
        451,
        Detail(7, 1),
        "too much mail from your network or account, try later",
    )
}

/// The account has reached its connection limit.
#[must_use]
pub fn too_many_account_connections() -> Reply {
    Reply::new(
        454,
        Detail(7, 0),
        "this account has too many connections, close some of them",
    )
}

/// Name or password is wrong.
#[must_use]
pub fn bad_credentials() -> Reply {
    Reply::new(535, Detail(7, 8), "name or password is wrong")
}

/// The bearer token is not valid.
#[must_use]
pub fn bad_token() -> Reply {
    Reply::new(535, Detail(7, 8), "the token is not valid")
}

/// The SCRAM channel binding does not match the connection.
#[must_use]
pub fn bad_binding() -> Reply {
    Reply::new(535, Detail(7, 8), "the channel binding does not fit this connection")
}

/// Name and password are right, but the account is disabled (RFC 5248 2.4).
#[must_use]
pub fn account_disabled() -> Reply {
    Reply::new(525, Detail(7, 13), "the account is disabled")
}

/// Name and password are right, but the owner has to set a new password.
#[must_use]
pub fn must_change_password() -> Reply {
    Reply::new(535, Detail(7, 8), "change your password on the account page first")
}

/// Name and password are right, but only an app password opens the account.
#[must_use]
pub fn needs_app_password() -> Reply {
    Reply::new(535, Detail(7, 8), "use an app password from the account page")
}

/// Passwords cannot be checked now.
#[must_use]
pub fn cannot_authenticate() -> Reply {
    Reply::new(454, Detail(7, 0), "passwords cannot be checked for now, try later")
}

/// TLS cannot be started now (RFC 3207 4).
#[must_use]
pub fn tls_unavailable() -> Reply {
    Reply::new(454, Detail(7, 0), "TLS cannot be started for now")
}
