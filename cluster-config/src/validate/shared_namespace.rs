//! Reads and checks the key `shared_namespace` of `[service]`.

use mail_model::{MailboxName, SEPARATOR};

use super::Report;
use crate::demo;
use crate::file::ServiceTable;
use crate::limits::SHARED_NAMESPACE_CHARS_MAX;

pub(super) fn read(report: &mut Report<'_>, table: &ServiceTable) -> Option<String> {
    let Some(value) = &table.shared_namespace else {
        let is_demo = report.text.contains(demo::SHARED_NAMESPACE_LINE);
        return is_demo.then(|| demo::SHARED_NAMESPACE.to_owned());
    };
    if let Some(what) = problem_of(value.get_ref()) {
        let advice = "write the name of one folder, as \"Shared\" or \"Other Users\"";
        report.add(Some(value.span()), "service: shared_namespace", what, advice);
        return None;
    }
    Some(value.get_ref().clone())
}

fn problem_of(text: &str) -> Option<String> {
    // One `#` may begin the name of a namespace (RFC 3501, section 5.1.2).
    let name = text.strip_prefix('#').unwrap_or(text);
    if name.trim().is_empty() {
        return Some("the name is empty".to_owned());
    }
    if text.trim() != text {
        return Some("the name begins or ends with a space".to_owned());
    }
    if text.chars().count() > SHARED_NAMESPACE_CHARS_MAX {
        return Some(format!(
            "the name has more than {SHARED_NAMESPACE_CHARS_MAX} characters"
        ));
    }
    if text.contains([SEPARATOR, '%', '*']) {
        return Some(format!("the name is a single level, without {SEPARATOR}, % and *"));
    }
    match MailboxName::new(name) {
        Ok(name) => name.is_inbox().then(|| "INBOX is each person's own".to_owned()),
        Err(error) => Some(error.to_string()),
    }
}
