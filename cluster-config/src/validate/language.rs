//! Reads and checks the key `language` of `[service]`.

use super::Report;
use crate::file::ServiceTable;

pub(super) fn read(report: &mut Report<'_>, table: &ServiceTable) -> Option<String> {
    let value = table.language.as_ref()?;
    let tag = value.get_ref();
    let Err(known_tags) = (report.syntax.language)(tag) else {
        return Some(tag.clone());
    };
    let what = format!("Holdfast has no texts in the language {tag:?}");
    let advice = format!("write one of {known_tags}");
    report.add(Some(value.span()), "service: language", what, advice);
    None
}
