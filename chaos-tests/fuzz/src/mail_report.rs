//! Fuzzes the unpacking of an incoming report, the rewriting of its XML, and the search for its reporter. Checks for no
//! panic, that the budget holds, that the rewritten XML is complete, and that a reporter is the domain of the author.

use screening::AuthorCheck;

// The source files are included, because their crate would bring in the whole node.
#[path = "../../../node/services/mail-reports/src/incoming/reporter.rs"]
mod reporter;
#[path = "../../../node/services/mail-reports/src/incoming/unpack.rs"]
mod unpack;
#[path = "../../../node/services/mail-reports/src/incoming/xml.rs"]
mod xml;

/// The limits that `xml` reads. Values are cut early, so that short inputs reach that code.
mod limits {
    pub(crate) const REPORT_UNPACKED_BYTES_MAX: usize = usize::MAX / 2;
    pub(crate) const REPORT_VALUE_BYTES_MAX: usize = 32;
}

const BUDGET: usize = 1 << 16;

pub(crate) fn run(input: &[u8]) {
    check_reporter(input);
    let mut budget = BUDGET;
    let files = unpack::unpack(input.to_vec(), 8, &mut budget).unwrap_or_default();
    assert!(files.iter().map(Vec::len).sum::<usize>() <= BUDGET.max(input.len()));
    for file in files {
        if let Ok(output) = xml::normalize(&String::from_utf8_lossy(&file), 100, 1_000) {
            assert!(output.starts_with("<feedback>") && output.ends_with("</feedback>"));
            assert_eq!(output.matches('<').count(), 2 * output.matches("</").count());
            assert!(xml::normalize(&output, 100, 1_000).is_ok());
        }
    }
}

/// The input serves as the trace fields and as the message.
fn check_reporter(input: &[u8]) {
    let reporters = [
        reporter::confirmed(input, input),
        reporter::confirmed_for_tls(input, input),
    ];
    for domain in reporters.into_iter().flatten() {
        assert!(domain.as_str().ends_with(reporter::organization(&domain)));
        assert_eq!(AuthorCheck::claimed_domain(input), Some(domain));
    }
    // Nothing in a message that was not checked confirms its reporter.
    assert_eq!(reporter::confirmed(b"", input), None);
    assert_eq!(reporter::confirmed_for_tls(b"", input), None);
}
