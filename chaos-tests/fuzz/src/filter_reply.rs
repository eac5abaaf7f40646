//! Fuzzes the replies of clamd, spamd and Rspamd. Checks for no panic, that a message passes only if the reply says so,
//! that a reply which is cut short never changes the action, and that a reply's text stays within one header field.

use std::ops::Deref;

use screening::limits::FILTER_QUOTE_CHARS_MAX;
use screening::{Action, Ground, field};
use serde_json::{Value, json};

// The source files are included, because their crate does not export the parsers. Nothing here opens a connection.
#[path = "../../../node/services/screening/src/filters/clamd.rs"]
#[allow(dead_code, reason = "its crate needs more of it")]
mod clamd;
#[path = "../../../node/services/screening/src/filters/link.rs"]
#[allow(dead_code, reason = "its crate needs more of it")]
mod link;
#[path = "../../../node/services/screening/src/filters/rspamd.rs"]
#[allow(dead_code, reason = "its crate needs more of it")]
mod rspamd;
#[path = "../../../node/services/screening/src/filters/spamd.rs"]
#[allow(dead_code, reason = "its crate needs more of it")]
mod spamd;

/// As in the parent module of the included files.
#[derive(Debug, PartialEq)]
struct FilterVerdict {
    action: Action,
    ground: Ground,
    details: String,
    blocked_lists: Vec<String>,
}

/// As in the parent module of the included files.
#[derive(Debug, PartialEq)]
enum FilterResponse {
    Verdict(FilterVerdict),
    TooLarge,
}

/// Lets the included files compile, which call a private method of the real envelope when they write a request.
#[allow(dead_code, reason = "no request is written")]
pub(crate) struct Envelope(screening::Envelope);

impl Envelope {
    fn trace_fields(&self) -> String {
        String::new()
    }
}

impl Deref for Envelope {
    type Target = screening::Envelope;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

pub(crate) fn run(input: &[u8]) {
    let reply: &str = &String::from_utf8_lossy(input);
    check_clamd(reply);
    check_spamd(reply);
    check_rspamd(reply);
    let error = link::protocol_error(reply).to_string();
    // An escape such as `\u{10ffff}` has ten characters.
    assert!(!error.contains(char::is_control) && error.len() <= 10 * FILTER_QUOTE_CHARS_MAX + 20);
}

/// Parses a reply, and checks what all filters have in common.
fn verdict_of(reply: &str, parse: impl Fn(&str) -> Option<FilterResponse>) -> Option<FilterVerdict> {
    let FilterResponse::Verdict(verdict) = parse(reply)? else {
        return None;
    };
    assert_ne!(verdict.action, Action::Allow);
    // The connection may break at any byte. Trying each would be slow for a long reply.
    for end in (0..reply.len()).rev().step_by(reply.len() / 64 + 1) {
        match reply.get(..end).and_then(&parse) {
            Some(FilterResponse::Verdict(partial)) => assert_eq!(partial.action, verdict.action),
            partial => assert_eq!(partial, None),
        }
    }
    let written = field("X-Holdfast-Filter", &verdict.details).replace("\r\n ", " ");
    assert!(!written.strip_suffix("\r\n").unwrap().contains(char::is_control));
    Some(verdict)
}

fn check_clamd(reply: &str) {
    let action = verdict_of(reply, clamd::parse_response).map(|verdict| verdict.action);
    assert_eq!(action == Some(Action::Pass), reply.starts_with("stream: OK\0"));
    if clamd::parse_response(reply) == Some(FilterResponse::TooLarge) {
        assert!(reply.starts_with("INSTREAM size limit exceeded"));
    }
    // No name of a virus lets the message pass, not even past a rule that allows its sender.
    let found = format!("stream: {} FOUND\0", reply.replace('\0', ""));
    let verdict = verdict_of(&found, clamd::parse_response).unwrap();
    assert_eq!((verdict.action, verdict.ground), (Action::Refuse, Ground::Virus));
}

fn check_spamd(reply: &str) {
    let action_of = |reply: &str, refuse_score| {
        verdict_of(reply, |reply| spamd::parse_response(reply, refuse_score)).map(|verdict| verdict.action)
    };
    let action = action_of(reply, None);
    match action {
        Some(Action::Junk) => assert!(action_of(reply, Some(15)) >= action),
        None | Some(Action::Pass) => assert_eq!(action_of(reply, Some(0)), action),
        Some(other) => panic!("spamd asks for {other:?} without a refuse_score"),
    }
    if action == Some(Action::Pass) {
        let (status, rest) = reply.split_once("\r\n").unwrap();
        assert!(status.starts_with("SPAMD/") && status.split(' ').nth(1) == Some("0"));
        let (_, after) = rest.split_once("\r\n\r\n").unwrap();
        let fields = rest.strip_suffix(after).unwrap();
        assert!(fields.contains("Spam: ") && (fields.contains("False") || fields.contains("No")));
    }
    // Nothing after the fields changes the verdict.
    let spam = format!("SPAMD/1.1 0 EX_OK\r\nSpam: True ; 15.0 / 5.0\r\n\r\n{reply}");
    assert_eq!(action_of(&spam, Some(15)), Some(Action::Refuse));
}

fn check_rspamd(reply: &str) {
    let is_harmless = |action: &str| matches!(action, "no action" | "greylist");
    let verdict = verdict_of(reply, rspamd::parse_response);
    let learned = rspamd::parse_statistics(reply);
    if verdict.is_some() || learned.is_some() {
        assert!(serde_json::from_str::<serde::de::IgnoredAny>(reply).is_ok());
    }
    if let (Some(verdict), Ok(Value::Object(report))) = (verdict, serde_json::from_str(reply)) {
        let passes = verdict.action == Action::Pass;
        assert_eq!(passes, is_harmless(report["action"].as_str().unwrap()));
        assert!(!passes || verdict.ground == Ground::Spam);
        assert!(verdict.blocked_lists.iter().all(|name| name.contains("_BLOCKED")));
    }
    // An action that we do not know never lets the message pass.
    let report = json!({"action": reply, "score": 0}).to_string();
    let passes = matches!(
        rspamd::parse_response(&report),
        Some(FilterResponse::Verdict(verdict)) if verdict.action <= Action::Pass
    );
    assert_eq!(passes, is_harmless(reply));
}
