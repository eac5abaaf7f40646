//! Fuzzes the private parsers of the services: SCRAM, passkey challenges, MTA-STS, pushback replies, SRS addresses, the
//! mark for a new From field, subscribed lists, the headers Authorization, Cookie and Accept-Encoding, names of assets,
//! paths and sync tokens of DAV, states, ids and search terms of JMAP, filters and cursors of the admin API, typed
//! members of a list, and the text of archived posts. Checks for no panic, that a value survives being written, that a
//! SCRAM proof belongs to its exchange, that only an SRS address or a challenge that we have signed is accepted, that
//! no filter for a removal is blank, and that no asset is outside its directory.

use std::collections::BTreeSet;
use std::num::NonZeroU32;
use std::path::{Component, Path};

use admin_api::MessageFilter;
use auth::Salt;
use auth::limits::SCRAM_MESSAGE_BYTES_MAX;
use axum::http::{HeaderMap, HeaderValue, header};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use cluster_directory::{ChallengeKey, PasskeyChallenge, RuleEffect};
use mail_message::limits::SEARCH_KEY_BYTES_MAX;
use mail_model::{Address, Domain, Grantee, GroupId, Mailbox, SASL_TEXT_BYTES_MAX, StatusCode};
use mailbox::Filter;

use self::challenge::Ceremony;
use self::cookie::SESSION_COOKIE;
use self::credentials::Credentials;
use self::dav_path::Target;
use self::page_end::QueuePageEnd;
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
#[path = "../../../node/services/auth/src/passkey/challenge.rs"]
mod challenge;
#[path = "../../../node/services/web/src/cookie.rs"]
#[allow(dead_code, reason = "its crate needs more of it")]
mod cookie;
#[path = "../../../node/services/web/src/mail_client/credentials.rs"]
mod credentials;
#[path = "../../../node/services/dav-server/src/path.rs"]
#[allow(dead_code, reason = "its crate needs more of it")]
mod dav_path;
#[path = "../../../node/services/mail-session/src/sasl/gs2.rs"]
#[allow(dead_code, reason = "its crate needs more of it")]
mod gs2;
#[path = "../../../node/services/jmap-server/src/ids.rs"]
mod ids;
#[path = "../../../node/services/admin/src/messages/filter.rs"]
#[allow(dead_code, reason = "its crate needs more of it")]
mod message_filter;
#[path = "../../../node/services/delivery/src/new_from.rs"]
mod new_from;
#[path = "../../../node/services/admin/src/queue/page_end.rs"]
mod page_end;
#[path = "../../../node/services/screening/src/lists/pattern.rs"]
mod pattern;
#[path = "../../../node/services/outbound/src/smtp_client/sts/policy.rs"]
mod policy;
#[path = "../../../node/services/web/src/lists/text.rs"]
mod post_text;
#[path = "../../../node/services/outbound/src/smtp_client/pushback.rs"]
mod pushback;
#[path = "../../../node/services/screening/src/lists/reading.rs"]
mod reading;
#[path = "../../../node/services/mail-session/src/sasl/scram.rs"]
mod scram;
#[path = "../../../node/services/jmap-server/src/search_terms.rs"]
mod search_terms;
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
#[path = "../../../node/services/web/src/lists/members/typed.rs"]
mod typed_members;
#[path = "../../../node/services/web/src/webmail/files.rs"]
#[allow(dead_code, reason = "its crate needs more of it")]
mod webmail_files;

/// The limits that the included files read. Most are low, so that short inputs reach them.
pub(crate) mod limits {
    use std::time::Duration;

    pub(crate) use screening::lists::limits::{
        LIST_IPV4_ADDRESSES_MAX, LIST_IPV6_SITES_MAX, LIST_QUOTE_CHARS_MAX, RULE_FIELDS_BYTES_MAX, RULE_LETTERS_MIN,
    };

    pub(crate) const JMAP_CARD_TERMS_MAX: usize = 8;
    pub(crate) const LIST_QUOTE_LINES_MAX: usize = 2;
    pub(crate) const POLICY_HOSTS_MAX: usize = 4;
    pub(crate) const POLICY_REFRESH_INTERVAL: Duration = Duration::from_secs(100);
    pub(crate) const POLICY_TTL_MAX: Duration = Duration::from_secs(1_000);
    pub(crate) const SRS_DAYS: u64 = 21;
    pub(crate) const SRS_LOCAL_BYTES_MAX: usize = 64;
}

/// Takes the place of the admin service's error in `message_filter`.
pub(crate) mod failure {
    pub(crate) struct ApiError;

    impl ApiError {
        pub(crate) fn refused(_: impl std::fmt::Display) -> Self {
            Self
        }
    }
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
    check_jmap_ids(text);
    check_search_terms(text);
    check_admin_cursors(text);
    check_admin_filter(input, text);
    check_challenge(input, text);
    check_new_from(input, text);
    check_dav_path(text);
    check_post_text(text);
    check_typed_members(text);
    check_asset_request(text);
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

fn check_jmap_ids(text: &str) {
    let (account, principal) = (ids::parse_account_id(text), ids::parse_principal_id(text));
    assert!(principal.is_none_or(|grantee| ids::principal_id(grantee) == text));
    match principal {
        Some(Grantee::Account(id)) => assert_eq!((account, ids::account_id(id).as_str()), (Some(id), text)),
        _ => assert_eq!(account, None),
    }
}

fn check_search_terms(text: &str) {
    let mut count = 1;
    if let Ok(terms) = search_terms::parse(text, &mut count) {
        assert!(count == terms.len() + 1 && count <= limits::JMAP_CARD_TERMS_MAX);
        assert!(terms.iter().all(|term| term.len() <= SEARCH_KEY_BYTES_MAX));
        assert_eq!(terms.is_empty(), text.trim().is_empty());
    }
    let phrase = format!("\"{}\"", text.replace('\\', "\\\\").replace('"', "\\\""));
    if let Ok(terms) = search_terms::parse(&phrase, &mut 0) {
        assert_eq!(terms, [mail_message::fold_ignoring_accents(text)]);
    }
}

fn check_admin_cursors(text: &str) {
    let (queued, scheduled) = (QueuePageEnd::parse(text), page_end::parse_scheduled_cursor(text));
    if let Some(end) = queued {
        assert_eq!(QueuePageEnd::parse(&end.to_string()), queued);
        // A cursor is valid only for its own list.
        assert_eq!(scheduled, None);
    }
    if let Some(end) = scheduled {
        assert_eq!(
            page_end::parse_scheduled_cursor(&page_end::scheduled_cursor(end)),
            scheduled
        );
    }
}

/// The first eight bytes are also a time.
fn check_admin_filter(input: &[u8], text: &str) {
    let time_ms = input.first_chunk().copied().map(u64::from_le_bytes);
    let period = MessageFilter {
        since_ms: time_ms,
        before_ms: time_ms,
        ..MessageFilter::default()
    };
    assert!(message_filter::parse(&period).is_ok() && message_filter::parse_for_removal(&period).is_err());
    let mut with_term = [period.clone(), period.clone(), period];
    with_term[0].message_id = Some(text.to_owned());
    with_term[1].from = Some(text.to_owned());
    with_term[2].subject = Some(text.to_owned());
    for filter in with_term.iter().flat_map(message_filter::parse_for_removal) {
        let Filter::And(conditions) = filter else {
            panic!("the conditions need not all be met");
        };
        assert_eq!(conditions.len(), if time_ms.is_some() { 3 } else { 1 });
        match &conditions[0] {
            Filter::MessageId(id) => assert!(!id.is_empty()),
            // A blank key would match all mail.
            Filter::Address(_, key) | Filter::Subject(key) => {
                assert!(!mail_message::fold(key).trim().is_empty() && key.contains(text.trim()));
            }
            other => panic!("the term has become {other:?}"),
        }
    }
}

fn check_challenge(input: &[u8], text: &str) {
    // This key signs nothing.
    assert_eq!(
        challenge::decode(&ChallengeKey([1; 32]), Ceremony::SignIn, text, NOW_MS),
        None
    );
    let issued = PasskeyChallenge {
        issued_ms: NOW_MS,
        nonce: input.first_chunk().copied().unwrap_or_default(),
    };
    let key = ChallengeKey([2; 32]);
    let signed = challenge::encode(&key, Ceremony::SecondFactor(text), &issued);
    let read = |ceremony| challenge::decode(&key, ceremony, &signed, NOW_MS);
    assert_eq!(read(Ceremony::SecondFactor(text)), Some(issued));
    assert_eq!(read(Ceremony::Registration(text)), None);
}

fn check_new_from(input: &[u8], text: &str) {
    assert!(input.ends_with(new_from::split_new_from(input).1));
    if let Ok(address) = Address::new(text) {
        let prefix = [new_from::mark(&address).as_bytes(), input].concat();
        assert_eq!(new_from::split_new_from(&prefix), (Some(address), input));
    }
}

fn check_dav_path(text: &str) {
    let Some((target, owner)) = Target::parse("/dav/calendars/ann/", text) else {
        return;
    };
    let href = target.href(owner.as_deref().unwrap_or_default());
    // Percent-encoding may make it too long.
    if dav_wire::path_segments("/", &href).is_some() {
        assert_eq!(Target::parse("/", &href), Some((target, owner)));
    }
}

fn check_post_text(text: &str) {
    let text = post_text::clean(text);
    let spans = post_text::spans(&text);
    assert_eq!(String::from_iter(spans.iter().map(|span| span.text.as_str())), text);
    for link in spans.iter().filter(|span| span.is_link) {
        assert!(link.text.starts_with("http://") || link.text.starts_with("https://"));
        assert!(!link.text.contains(['"', '<', '>', ' ', '\n']));
    }
    for passage in post_text::passages(&text) {
        assert!(passage.line_count > 0 && !passage.spans.is_empty() && (passage.is_quote || !passage.is_folded));
    }
    // Nothing before or after an address keeps it from being hidden.
    let shown = post_text::hide_addresses(&format!("{text} ann@a.test {text}"), "hidden");
    assert!(shown.contains(" [hidden] "));
}

fn check_typed_members(text: &str) {
    // No line hides the member on the next one.
    let (members, _) = typed_members::parse_members(&format!("{text}\nAnn <ann@a.test>"));
    assert_eq!(members.last().unwrap().address.to_string(), "ann@a.test");
    assert!(members.iter().all(|member| !member.name().contains(['\r', '\n'])));
}

fn check_asset_request(text: &str) {
    if webmail_files::media_type(text).is_some() {
        assert!(
            Path::new(text)
                .components()
                .all(|part| matches!(part, Component::Normal(_)))
        );
    }
    let is_accepted = webmail_files::accepts(text, "br");
    assert!(!is_accepted || text.to_ascii_lowercase().contains("br"));
    assert_eq!(webmail_files::accepts(&format!("{text}, br;q=0"), "br"), is_accepted);
}
