//! Records what was put into accounts, for comparison with what is found there.
//!
//! Invariant: a delivered message is identified by the envelope sender in its trace headers. An appended message has no trace
//! headers, and is identified by its bytes.

use std::collections::{BTreeMap, BTreeSet};

/// Everything that a cluster has acknowledged.
#[derive(Clone, Debug, Default)]
pub struct Ledger {
    /// By the sender of the envelope.
    delivered: BTreeMap<String, Entry>,
    appended: Vec<Entry>,
}

#[derive(Clone, Debug)]
struct Entry {
    /// A readable name for the message and how it was sent.
    name: String,
    user: String,
    bytes: Vec<u8>,
}

impl Ledger {
    /// Records a delivery over SMTP or LMTP. The message is expected with trace headers prepended.
    ///
    /// # Panics
    /// When another message had the same sender.
    pub fn record_delivered(&mut self, sender: String, user: String, name: String, bytes: Vec<u8>) {
        let before = self.delivered.insert(sender, Entry { name, user, bytes });
        assert!(before.is_none(), "two messages of one sender: {before:?}");
    }

    /// Records an APPEND. The message is expected unchanged.
    pub fn record_appended(&mut self, user: String, name: String, bytes: Vec<u8>) {
        self.appended.push(Entry { name, user, bytes });
    }

    /// How many messages went to a user.
    #[must_use]
    pub fn count(&self, user: &str) -> usize {
        let entries = self.delivered.values().chain(&self.appended);
        entries.filter(|entry| entry.user == user).count()
    }

    /// Compares `stored`, all messages of one user, with the expected messages. `transform` is the protocol's transformation of
    /// outgoing bytes. Returns one sentence for each difference.
    #[must_use]
    pub fn differences(&self, user: &str, stored: &[Vec<u8>], transform: fn(&[u8]) -> Vec<u8>) -> Vec<String> {
        let mut faults = Vec::new();
        let mut seen_senders = BTreeSet::new();
        let mut appended: BTreeMap<Vec<u8>, Vec<&str>> = BTreeMap::new();
        for entry in self.appended.iter().filter(|entry| entry.user == user) {
            appended.entry(transform(&entry.bytes)).or_default().push(&entry.name);
        }
        for message in stored {
            if let Some((sender, entry)) = sender(message).and_then(|sender| self.delivered.get_key_value(sender)) {
                faults.extend(describe_mismatch(sender, entry, user, message, transform));
                if !seen_senders.insert(sender) {
                    faults.push(format!("{} is there twice", entry.name));
                }
            } else if appended.get_mut(message).and_then(Vec::pop).is_none() {
                faults.push(format!(
                    "nobody sent these {} octets: {}",
                    message.len(),
                    leading_excerpt(message)
                ));
            }
        }
        let lost = self
            .delivered
            .iter()
            .filter(|(sender, entry)| entry.user == user && !seen_senders.contains(sender));
        faults.extend(lost.map(|(_, entry)| format!("{} is lost", entry.name)));
        let lost = appended.into_values().flatten();
        faults.extend(lost.map(|name| format!("{name} is lost, or not as it was")));
        faults
    }
}

/// The sender in the Return-Path that a delivery puts first.
fn sender(message: &[u8]) -> Option<&str> {
    let rest = message.strip_prefix(b"Return-Path: <")?;
    let end = rest.iter().position(|byte| *byte == b'>')?;
    str::from_utf8(&rest[..end]).ok()
}

/// Describes what is wrong with one delivered message, if anything.
fn describe_mismatch(
    sender: &str,
    entry: &Entry,
    user: &str,
    found: &[u8],
    transform: fn(&[u8]) -> Vec<u8>,
) -> Option<String> {
    let name = &entry.name;
    if entry.user != user {
        return Some(format!("{name} is of {}", entry.user));
    }
    let expected = transform(&entry.bytes);
    let Some(trace) = found.strip_suffix(expected.as_slice()) else {
        let common_suffix = found
            .iter()
            .rev()
            .zip(expected.iter().rev())
            .take_while(|(one, other)| one == other);
        let common_suffix = common_suffix.count();
        let (wanted, found) = (before_last(&expected, common_suffix), before_last(found, common_suffix));
        let expected_len = expected.len();
        return Some(format!(
            "{name}: of {expected_len} octets the last {common_suffix} are right; before them {found} instead of {wanted}"
        ));
    };
    let trace = String::from_utf8_lossy(trace);
    (!is_trace(&trace, sender, user)).then(|| format!("{name} stands behind {trace:?}"))
}

/// Whether these are the trace headers of a delivery from `sender` to `user`, and nothing else.
fn is_trace(trace: &str, sender: &str, user: &str) -> bool {
    let envelope = format!("Return-Path: <{sender}>\r\nDelivered-To: {user}\r\n");
    let Some(received) = trace.strip_prefix(&envelope) else {
        return false;
    };
    let Some(lines) = received.strip_suffix("\r\n") else {
        return false;
    };
    let is_single_line = |line: &str| !line.contains(['\r', '\n']);
    let mut lines = lines.split("\r\n");
    let is_first = |line: &str| line.starts_with("Received: from ") && is_single_line(line);
    let is_well_formed =
        lines.next().is_some_and(is_first) && lines.all(|line| line.starts_with('\t') && is_single_line(line));
    is_well_formed && received.contains(&format!("for <{user}>"))
}

/// Returns the text before the last `count` octets, and some of those octets.
fn before_last(message: &[u8], count: usize) -> String {
    let offset = message.len() - count;
    let excerpt = &message[offset.saturating_sub(40)..message.len().min(offset + 20)];
    format!("{:?}", String::from_utf8_lossy(excerpt))
}

fn leading_excerpt(message: &[u8]) -> String {
    format!("{:?}", String::from_utf8_lossy(&message[..message.len().min(300)]))
}
