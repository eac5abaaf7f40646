//! Fuzzes the private parsers of the services: SCRAM, MTA-STS, pushback replies, SRS addresses, subscribed lists, the headers
//! Authorization and Cookie, sync tokens of DAV, and states of JMAP. Checks for no panic, that a value survives being written, that
//! a SCRAM proof belongs to its exchange, and that only an SRS address that we have signed is reversed.

use std::collections::BTreeSet;
use std::num::NonZeroU32;

use auth::Salt;
use auth::limits::SCRAM_MESSAGE_BYTES_MAX;
use axum::http::{HeaderMap, HeaderValue, header};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_directory::RuleEffect;
use mail_model::{Domain, GroupId, Mailbox, SASL_TEXT_BYTES_MAX, StatusCode};

use self::cookie::SESSION_COOKIE;
use self::credentials::Credentials;
// The files of the lists look for it in their parent.
use self::pattern::Pattern;
use self::policy::{Policy, policy_id};
use self::pushback::Pushback;
use self::scram::{ClientFirst, ServerFirst};
use self::srs::SrsKeys;
use self::state::StateFormat;
use self::sync_token::SyncToken;
use self::table::MatchInput;

// The source files are included, because their crates do not export the parsers.
#[path = "../../../node/services/screening/src/lists/breadth.rs"]
mod breadth;
#[path = "../../../node/services/web/src/cookie.rs"]
#[allow(dead_code, reason = "its crate needs more of it")]
mod cookie;
#[path = "../../../node/services/web/src/mail_client/credentials.rs"]
mod credentials;
#[path = "../../../node/services/mail-session/src/sasl/gs2.rs"]
#[allow(dead_code, reason = "its crate needs more of it")]
mod gs2;
#[path = "../../../node/services/screening/src/lists/pattern.rs"]
mod pattern;
#[path = "../../../node/services/outbound/src/smtp_client/sts/policy.rs"]
mod policy;
#[path = "../../../node/services/outbound/src/smtp_client/pushback.rs"]
mod pushback;
#[path = "../../../node/services/screening/src/lists/reading.rs"]
mod reading;
#[path = "../../../node/services/mail-session/src/sasl/scram.rs"]
mod scram;
#[path = "../../../node/services/delivery/src/srs.rs"]
mod srs;
#[path = "../../../node/services/jmap-server/src/state.rs"]
#[allow(dead_code, reason = "its crate needs more of it")]
mod state;
#[path = "../../../node/services/dav-server/src/sync_token.rs"]
mod sync_token;
#[path = "../../../node/services/screening/src/lists/table.rs"]
#[allow(dead_code, reason = "its crate needs more of it")]
mod table;

/// The limits that the included files read. Those of MTA-STS are low, so that short inputs reach them.
pub(crate) mod limits {
    use std::time::Duration;

    pub(crate) use screening::lists::limits::{
        LIST_IPV4_ADDRESSES_MAX, LIST_IPV6_SITES_MAX, LIST_QUOTE_CHARS_MAX, RULE_FIELDS_BYTES_MAX, RULE_LETTERS_MIN,
    };

    pub(crate) const POLICY_HOSTS_MAX: usize = 4;
    pub(crate) const POLICY_REFRESH_INTERVAL: Duration = Duration::from_secs(100);
    pub(crate) const POLICY_TTL_MAX: Duration = Duration::from_secs(1_000);
    pub(crate) const SRS_DAYS: u64 = 21;
    pub(crate) const SRS_LOCAL_BYTES_MAX: usize = 64;
}

const DAY_MS: u64 = 86_400_000;
/// SRS writes this day as `ra`.
const NOW_MS: u64 = 20_000 * DAY_MS;

pub(crate) fn run(input: &[u8]) {
    let text: &str = &String::from_utf8_lossy(input);
    check_scram(text);
    check_mta_sts(text);
    check_pushback(text);
    check_srs_round_trip(text);
    check_srs_forgery(text);
    check_list(input);
    check_authorization(input, text);
    check_cookie(input);
    check_jmap_state(text);
    if let Some(token) = SyncToken::parse(text) {
        assert_eq!(SyncToken::parse(&token.to_string()), Some(token));
    }
}

/// A line feed separates the client's two messages.
fn check_scram(text: &str) {
    let (first, last) = text.split_once('\n').unwrap_or((text, ""));
    let Ok(client) = ClientFirst::read(first.as_bytes()) else {
        return;
    };
    assert!((1..=SASL_TEXT_BYTES_MAX).contains(&client.name.len()) && !client.name.contains('\0'));
    let salt = Salt {
        bytes: vec![1],
        iterations: NonZeroU32::MIN,
    };
    let server = ServerFirst::new(client, b"", "ours", salt);
    let gs2_header = server.client.header.text.as_str();
    let bare = first.strip_prefix(gs2_header).unwrap();
    let (nonce, _) = server.message.split_once(',').unwrap();
    let start = format!("c={},{nonce},", STANDARD.encode(gs2_header));
    let honest = format!("{start}p={}", STANDARD.encode([7_u8; 32]));
    let is_accepted = |message: &str| {
        let Ok(Some(proof)) = server.read_final(message.as_bytes()) else {
            return false;
        };
        assert!(message.starts_with(&start));
        let (without_proof, _) = message.rsplit_once(",p=").unwrap();
        assert_eq!(proof.auth_message, format!("{bare},{},{without_proof}", server.message));
        true
    };
    is_accepted(last);
    assert_eq!(is_accepted(&honest), honest.len() <= SCRAM_MESSAGE_BYTES_MAX);
}

fn check_mta_sts(text: &str) {
    if let Some(id) = policy_id(text.lines().map(str::to_owned)) {
        assert_eq!(policy_id(std::iter::once(format!("v=STSv1; id={id}"))), Some(id));
    }
    let Some(policy) = Policy::parse(text, "1", 0) else {
        return;
    };
    assert!(policy.hosts().len() <= limits::POLICY_HOSTS_MAX);
    let mut names = policy
        .hosts()
        .iter()
        .filter_map(|host| Domain::new(&host.replace('*', "a")).ok());
    assert!(names.all(|name| policy.allows(&name)));
    assert!(policy.is_valid(10_000) || !policy.is_fresh(10_000));
    assert!(!policy.is_valid(DAY_MS));
    assert_eq!(Policy::parse(&policy.lines().join("\n"), "1", 0), Some(policy));
}

fn check_pushback(text: &str) {
    let quoted = format!("<{text}>: rejected");
    for (code, status) in [
        (450, StatusCode(4, 2, 1)),
        (451, StatusCode(4, 7, 1)),
        (550, StatusCode(5, 7, 1)),
    ] {
        let [of_mx, of_smarthost] = [false, true].map(|is_smarthost| Pushback::of(code, status, text, is_smarthost));
        assert!(of_mx.is_none() || (code < 500 && of_smarthost.is_some()));
        // A sender chooses the address that a reply quotes.
        assert_eq!(Pushback::of(code, status, &quoted, true), None);
    }
}

fn check_srs_round_trip(text: &str) {
    let Some(sender) = Mailbox::parse(text) else { return };
    let (keys, ours) = (SrsKeys::new(&[1; 32], 0).unwrap(), Domain::new("ours.test").unwrap());
    if let Some(address) = keys.rewrite(&sender, &ours, NOW_MS) {
        let target = keys.reverse(&address, NOW_MS).unwrap();
        // The bounce of mail that was forwarded before goes to the first forwarder.
        assert!(target == sender || (srs::is_rewritten(sender.local()) && target.local().starts_with("SRS0")));
        assert_eq!(keys.reverse(&address, NOW_MS + (limits::SRS_DAYS + 1) * DAY_MS), None);
    }
    let (short, stored) = keys.shorten(&sender, &ours, GroupId::SYSTEM, NOW_MS).unwrap();
    assert!(srs::is_short_enough(&short));
    assert_eq!(
        srs::token_in(&keys.reverse(&short, NOW_MS).unwrap()),
        Some(stored.token)
    );
}

fn check_srs_forgery(text: &str) {
    // These two keys sign nothing. The fuzzer sees the operands of comparisons, and would learn a signature from them.
    let unused_keys = SrsKeys::new(&[2; 64], NOW_MS).unwrap();
    assert_eq!(
        Mailbox::parse(text).and_then(|address| unused_keys.reverse(&address, NOW_MS)),
        None
    );

    let (keys, ours) = (SrsKeys::new(&[3; 32], 0).unwrap(), Domain::new("ours.test").unwrap());
    for sender in ["ann@a.test", "SRS0=h=t=a.test=ann@b.test"] {
        let signed = keys
            .rewrite(&Mailbox::parse(sender).unwrap(), &ours, NOW_MS)
            .unwrap()
            .to_string();
        // The text follows a genuine tag and hash.
        let Some(address) = Mailbox::parse(&format!("{}{text}", &signed[.."SRS0=HASHHASH".len()])) else {
            continue;
        };
        let is_genuine = address.to_string().eq_ignore_ascii_case(&signed);
        assert_eq!(keys.reverse(&address, NOW_MS).is_some(), is_genuine);
    }
}

fn check_list(file: &[u8]) {
    let mut everybody = MatchInput::default();
    everybody.add_domain(&Domain::new("com").unwrap(), true);
    for effect in [RuleEffect::Allow, RuleEffect::Deny] {
        let Ok(entries) = reading::read(file, effect) else {
            continue;
        };
        assert_eq!(entries.table.decide(&everybody, 0), None);
        assert_eq!(entries.table.field_names().count(), 0);
        let warning = entries.skipped.unwrap_or_default();
        assert!(warning.chars().count() <= 2 * limits::LIST_QUOTE_CHARS_MAX);
    }
}

fn check_authorization(input: &[u8], text: &str) {
    match HeaderValue::from_bytes(input)
        .ok()
        .as_ref()
        .and_then(Credentials::parse)
    {
        Some(Credentials::Password(name, password)) => {
            assert!(!name.contains(':') && name.len().max(password.expose().len()) <= SASL_TEXT_BYTES_MAX);
        }
        Some(Credentials::Token(token)) => assert!(text.trim_end().ends_with(token.expose())),
        None => {}
    }
    let basic = HeaderValue::from_str(&format!("Basic {}", STANDARD.encode(text))).unwrap();
    match Credentials::parse(&basic) {
        Some(Credentials::Password(name, password)) => assert_eq!(format!("{name}:{}", password.expose()), text),
        Some(Credentials::Token(_)) => panic!("a password is read as a token"),
        None => assert!(!text.contains(':') || text.len() > SASL_TEXT_BYTES_MAX),
    }
}

fn check_cookie(line: &[u8]) {
    let session_in = |line: &[u8]| {
        let mut headers = HeaderMap::new();
        headers.insert(header::COOKIE, HeaderValue::from_bytes(line).unwrap());
        SESSION_COOKIE.get(&headers).map(str::to_owned)
    };
    if HeaderValue::from_bytes(line).is_err() {
        return;
    }
    // No other cookie hides ours.
    let value = session_in(line).unwrap_or_else(|| "ours".to_owned());
    let with_ours = [line, b"; __Host-session=ours".as_slice()].concat();
    assert_eq!(session_in(&with_ours).as_ref(), Some(&value));
    let (_, written) = SESSION_COOKIE.set(&value, None);
    assert_eq!(session_in(written.as_bytes()), Some(value));
}

fn check_jmap_state(text: &str) {
    let (owner, guest) = (StateFormat::default(), StateFormat::of_emails(Some(&BTreeSet::new())));
    let versioned = guest.clone().with_version(Some(1));
    _ = (
        guest.parse(text),
        versioned.parse(text),
        state::parse_notifications(text),
    );
    let Some(position) = owner.parse(text) else { return };
    assert_eq!(owner.format(position), text);
    // A state is valid only in its own view.
    assert_eq!(guest.parse(text), None);
    for view in [guest, versioned] {
        let written = view.format(position);
        assert_eq!((view.parse(&written), owner.parse(&written)), (Some(position), None));
    }
}
