//! Fuzzes the parsers of one short text: addresses, patterns, networks, backup destinations, keys, ids, dates, DNS
//! names, URLs, SASL responses, and the settings and tokens of a list. Checks for no panic, that a value survives being
//! written, that an object id has one spelling, and that no text passes for a signed token.

use std::fmt::{Debug, Display};
use std::str::FromStr;

use admin_api::matches_pattern;
use auth::second_factor;
use backup_archive::{BackupKey, destination};
use cli::bootstrap::RecoveryKey;
use cluster_config::{CalendarLink, Network, SourceServer, new_address};
use dns_client::{name_to_string, parse_name};
use localization::Language;
use mail_model::{
    AccountId, Address, ClusterId, EmailId, ItemTag, ListAddress, LoginExchange, MailboxObjectId, Rights,
    SASL_TEXT_BYTES_MAX, TypedAddress, original_address, read_plain, typed_address,
};
use mail_session::sasl::bearer::Bearer;
use mail_session::sasl::gs2;
use mailing_list::archive::month_range;
use mailing_list::{ListSecret, Purpose, SETTINGS, Settings};
use net::public_https::HttpsUrl;
use net::web_push::DeviceKeys;
use screening::lists::Pattern;
use user_files::date::{self, DateOrder};

const SECRET: ListSecret = ListSecret([7; 32]);

pub(crate) fn run(input: &[u8]) {
    let text: &str = &String::from_utf8_lossy(input);
    check_round_trip::<Pattern>(text);
    check_round_trip::<Network>(text);
    check_round_trip::<Rights>(text);
    check_round_trip::<BackupKey>(text);
    check_round_trip::<RecoveryKey>(text);
    // A destination has at most 1,024 bytes, and may grow when it is written.
    if text.len() <= 900 {
        check_round_trip::<destination::Address>(text);
    }
    for order in [None, Some(DateOrder::Dmy), Some(DateOrder::Mdy)] {
        if let Ok(day) = date::parse(text, order) {
            assert_eq!(date::parse(&day.to_string(), None), Ok(day));
        }
    }
    if let Some(name) = parse_name(text) {
        assert_eq!(parse_name(&name_to_string(&name)), Some(name));
    }
    if let Some(key) = second_factor::parse_key(text) {
        assert_eq!(second_factor::parse_key(&second_factor::format_key(&key)), Some(key));
    }
    check_ids(text);
    check_account_pattern(text);
    check_addresses(text);
    check_http(text);
    check_sasl(input, text);
    check_lists(text);
}

fn check_round_trip<T: FromStr + Display + Debug + PartialEq>(text: &str) {
    if let Ok(value) = text.parse::<T>() {
        assert_eq!(value.to_string().parse::<T>().ok(), Some(value));
    }
}

/// One id stands for each family that a macro defines.
fn check_ids(text: &str) {
    check_round_trip::<ClusterId>(text);
    assert!(EmailId::parse(text).is_none_or(|id| id.to_string() == text));
    if let Some(mailbox) = MailboxObjectId::parse(AccountId(1), text) {
        assert_eq!(MailboxObjectId(AccountId(1), mailbox).to_string(), text);
        assert_eq!(MailboxObjectId::parse(AccountId(2), text), None);
    }
}

fn check_account_pattern(pattern: &str) {
    let lower_case = pattern.to_lowercase();
    for filling in ["", "a@a"] {
        assert!(matches_pattern(pattern, &lower_case.replace('*', filling)));
    }
    // Each character but the star needs one of its own in the address.
    let mut too_short = lower_case.replace('*', "");
    assert!(too_short.pop().is_none() || !matches_pattern(pattern, &too_short));
}

fn check_addresses(text: &str) {
    _ = (new_address(text), original_address(text), text.parse::<SourceServer>());
    if let Ok(typed) = TypedAddress::parse(text) {
        let again = TypedAddress::parse_bare(&typed.mailbox.to_string()).unwrap();
        assert_eq!((again.mailbox, again.address), (typed.mailbox, typed.address));
    }
    let Ok(address) = Address::new(text) else { return };
    let quoted = address.quoted();
    assert_eq!(Address::new(&quoted).unwrap(), address);
    let (kind, ascii) = typed_address(&quoted);
    assert_eq!(original_address(&format!("{kind};{ascii}")), Some(quoted));
    _ = ListAddress::split(&address).and_then(|parts| parts.join());
    let pass = SECRET.pass(Purpose::Cookie, &address, 1);
    assert_eq!(SECRET.read_pass(Purpose::Cookie, &pass, 0), Some((address, 1)));
}

fn check_http(text: &str) {
    _ = Language::negotiate(text);
    if let Some((point, secret)) = text.split_once(' ') {
        _ = DeviceKeys::parse(point, secret);
    }
    if let Ok(url) = HttpsUrl::parse(text) {
        assert_eq!(HttpsUrl::parse(&url.origin()).unwrap().origin(), url.origin());
    }
    if let Some(link) = CalendarLink::parse(text) {
        assert!(CalendarLink::parse(&link.path()) == Some(link));
    }
    if let Some(tag) = ItemTag::parse(text) {
        assert_eq!(ItemTag::parse(&tag.to_string()), Some(tag));
    }
}

fn check_sasl(response: &[u8], text: &str) {
    _ = (LoginExchange::new().answer(response), auth::split_login_name(text));
    if let Ok(plain) = read_plain(response) {
        let again = [plain.authzid.as_str(), plain.authcid.as_str(), plain.password.expose()].join("\0");
        // Text in Windows-1252 grows, and may become too long.
        assert!(read_plain(again.as_bytes()).ok().is_none_or(|read| read == plain));
    }
    let bearers = [Bearer::parse_oauthbearer(response), Bearer::parse_xoauth2(response)];
    for bearer in bearers.into_iter().flatten() {
        assert!(bearer.name.len() <= SASL_TEXT_BYTES_MAX && !bearer.token.expose().contains('\u{1}'));
    }
    if let Ok(name) = gs2::parse_name(&text.replace('=', "=3D").replace(',', "=2C")) {
        assert_eq!(name, text);
    }
}

fn check_lists(text: &str) {
    assert!(!SECRET.accepts(Purpose::Bounce, text));
    assert_eq!(SECRET.read_pass(Purpose::Cookie, text, 0), None);
    assert!(month_range(text).is_none_or(|(start, end)| start < end));
    for setting in SETTINGS {
        let (mut settings, mut again) = (Settings::default(), Settings::default());
        // The stored value may be refused, for example because quotes have made it too long.
        if settings.set(setting.key, text).is_ok() && again.set(setting.key, settings.get(setting.key)).is_ok() {
            assert_eq!(again, settings);
        }
    }
}
