//! Validates the keys of `[service]` for what is served over HTTPS: `jmap`, `carddav`, `calendars` and `people_book`.

use toml::Spanned;

use super::Report;
use crate::config::{NodeConfig, ServiceConfig};
use crate::file::ServiceTable;
use crate::limits::PEOPLE_BOOK_TITLE_CHARS_MAX;
use crate::listener::Listener;

pub(super) fn check(report: &mut Report<'_>, table: &ServiceTable, service: &ServiceConfig, nodes: &[NodeConfig]) {
    let has_https = nodes.iter().any(|node| node.listeners.contains_key(&Listener::Https));
    for (key, protocol, value) in [
        ("service: jmap", "JMAP", &table.jmap),
        ("service: carddav", "CardDAV", &table.carddav),
        ("service: calendars", "CalDAV", &table.calendars),
    ] {
        if let Some(value) = value.as_ref().filter(|value| *value.get_ref() && !has_https) {
            let what = format!("{protocol} is served over HTTPS, and no node has the listener https");
            report.add(Some(value.span()), key, what, "write web = true into [service]");
        }
    }
    if let Some(title) = &table.people_book {
        check_people_book(report, title, service);
    }
}

fn check_people_book(report: &mut Report<'_>, title: &Spanned<String>, service: &ServiceConfig) {
    let (key, text) = ("service: people_book", title.get_ref());
    if !service.carddav && !service.jmap {
        let what = "clients read this address book over CardDAV or JMAP, and both are off";
        let advice = "write carddav = true into [service], or remove this key";
        report.add(Some(title.span()), key, what, advice);
    }
    // XML cannot hold U+FFFE and U+FFFF.
    let is_unprintable = |c: char| c.is_control() || matches!(c, '\u{FFFE}' | '\u{FFFF}');
    let what = if text.trim().is_empty() {
        "the title is empty".to_owned()
    } else if text.chars().count() > PEOPLE_BOOK_TITLE_CHARS_MAX {
        format!("the title has more than {PEOPLE_BOOK_TITLE_CHARS_MAX} characters")
    } else if text.chars().any(is_unprintable) {
        "the title has a line break or another control character".to_owned()
    } else {
        return;
    };
    let advice = "write the name that clients show for the address book, as \"Staff\"";
    report.add(Some(title.span()), key, what, advice);
}
