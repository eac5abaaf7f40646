//! The fuzz targets, one module each. They are a library, so that every build of the tests compiles them without libFuzzer.
#![allow(unreachable_pub, reason = "some targets include source files of other crates")]

mod archive;
mod arguments;
mod bounce;
mod calendar;
mod cluster_file;
mod dav;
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

// The files that `mime` includes look for these at the root of the crate.
use mime::{limits, own_text};

/// Returns the target with this name. A target panics if its input shows a fault.
pub const fn target(name: &str) -> Option<fn(&[u8])> {
    Some(match name.as_bytes() {
        b"archive" => archive::run,
        b"arguments" => arguments::run,
        b"bounce" => bounce::run,
        b"calendar" => calendar::run,
        b"cluster_file" => cluster_file::run,
        b"dav" => dav::run,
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
