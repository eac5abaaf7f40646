//! Finds SMTP and LMTP acknowledgements in a trace, and checks their durability.

use std::path::PathBuf;

use super::Call;

/// The end of a message's data, and the reply to it.
#[derive(Clone, Debug)]
pub struct Acknowledgement<'a> {
    /// The read that received the terminating dot.
    pub end_of_data: &'a Call,
    /// The write that carried the reply.
    pub reply: &'a Call,
}

/// Every end of data that was read at a port, in order, with the next reply on its connection.
#[must_use]
pub fn acknowledgements(calls: &[Call], port: u16) -> Vec<Acknowledgement<'_>> {
    let at_port = || calls.iter().filter(move |call| call.is_at_port(port));
    let ends = at_port().filter(|call| call.is_read() && call.arguments.contains(r#"\r\n.\r\n""#));
    let reply = |end_of_data: &Call| {
        let is_reply = |call: &&Call| {
            call.is_write() && call.target == end_of_data.target && call.began_us >= end_of_data.ended_us
        };
        calls.iter().find(is_reply)
    };
    let pairs = ends.map(|end_of_data| (end_of_data, reply(end_of_data)));
    pairs
        .filter_map(|(end_of_data, reply)| {
            Some(Acknowledgement {
                end_of_data,
                reply: reply?,
            })
        })
        .collect()
}

/// Returns those of `shelves` on which the message was durable when the reply was sent. `marker` occurs only in this message. It
/// must have been written to the shelf's write-ahead log after the end of data, and a sync of that log must have begun after the
/// write and ended before the reply.
#[must_use]
pub fn shelves_with_durable_copy<'a>(
    calls: &[Call],
    acknowledgement: &Acknowledgement<'_>,
    marker: &str,
    shelves: &'a [PathBuf],
) -> Vec<&'a PathBuf> {
    let (from, until) = (acknowledgement.end_of_data.ended_us, acknowledgement.reply.began_us);
    let between = || {
        calls
            .iter()
            .filter(move |call| call.began_us >= from && call.ended_us <= until)
    };
    let has_durable_copy = |shelf: &&PathBuf| {
        let writes =
            between().filter(|call| call.is_write() && call.is_on_log_of(shelf) && call.arguments.contains(marker));
        writes.into_iter().any(|write| {
            between().any(|call| call.is_sync() && call.target == write.target && call.began_us >= write.ended_us)
        })
    };
    shelves.iter().filter(has_durable_copy).collect()
}
