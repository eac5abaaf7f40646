//! The fuzz targets, one module each. They are a library, so that every build of the tests compiles them without libFuzzer.
#![allow(unreachable_pub, reason = "some targets include source files of other crates")]

mod archive;
mod arguments;
mod bounce;
mod calendar;
mod cluster_file;
mod dav;
mod disks;
mod filter_reply;
mod forwarded;
mod frames;
mod imap;
mod index;
mod jmap;
mod jscontact;
mod ldap;
mod legacy_hash;
mod mail_client;
mod mail_files;
mod mail_html;
mod mail_report;
mod managesieve;
mod mdn;
mod mime;
mod pickle;
mod pop3;
mod proxy_header;
mod records;
mod remote_reply;
mod report_uri;
mod senders;
mod service_text;
mod sheet;
mod short_text;
mod sieve;
mod smtp;
mod smtp_client;
mod spf;
mod vcard;

// The included source files look for these at the root of the crate.
use screening::{Action, Content, Ground};

use self::disks as shelves;
use self::filter_reply::Envelope;
use self::mime::own_text;
use self::remote_reply::text;
use self::service_text::failure;

mod limits {
    pub(crate) use auth::limits::PASSKEY_CHALLENGE_TTL;
    pub(crate) use screening::limits::{FILTER_QUOTE_CHARS_MAX, FILTER_RECIPIENTS_MAX, FILTER_RESPONSE_BYTES_MAX};

    pub(crate) use crate::disks::limits::*;
    pub(crate) use crate::mime::limits::*;
    pub(crate) use crate::remote_reply::limits::*;
    pub(crate) use crate::service_text::limits::{JMAP_CARD_TERMS_MAX, LIST_QUOTE_LINES_MAX};
}

/// Returns the target with this name. A target panics if its input shows a fault.
pub const fn target(name: &str) -> Option<fn(&[u8])> {
    Some(match name.as_bytes() {
        b"archive" => archive::run,
        b"arguments" => arguments::run,
        b"bounce" => bounce::run,
        b"calendar" => calendar::run,
        b"cluster_file" => cluster_file::run,
        b"dav" => dav::run,
        b"disks" => disks::run,
        b"filter_reply" => filter_reply::run,
        b"forwarded" => forwarded::run,
        b"frames" => frames::run,
        b"imap" => imap::run,
        b"index" => index::run,
        b"jmap" => jmap::run,
        b"jscontact" => jscontact::run,
        b"ldap" => ldap::run,
        b"legacy_hash" => legacy_hash::run,
        b"mail_client" => mail_client::run,
        b"mail_files" => mail_files::run,
        b"mail_html" => mail_html::run,
        b"mail_report" => mail_report::run,
        b"managesieve" => managesieve::run,
        b"mdn" => mdn::run,
        b"mime" => mime::run,
        b"pickle" => pickle::run,
        b"pop3" => pop3::run,
        b"proxy_header" => proxy_header::run,
        b"records" => records::run,
        b"remote_reply" => remote_reply::run,
        b"report_uri" => report_uri::run,
        b"senders" => senders::run,
        b"service_text" => service_text::run,
        b"sheet" => sheet::run,
        b"short_text" => short_text::run,
        b"sieve" => sieve::run,
        b"smtp" => smtp::run,
        b"smtp_client" => smtp_client::run,
        b"spf" => spf::run,
        b"vcard" => vcard::run,
        _ => return None,
    })
}
