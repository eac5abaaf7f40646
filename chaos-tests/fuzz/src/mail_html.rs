//! Fuzzes the sanitiser of HTML mail. Checks for no panic, and that the output has only safe elements, attributes and URLs.

#[path = "../../../node/crate-tests/tests/suite/mail_html/check.rs"]
mod check;

pub(crate) fn run(input: &[u8]) {
    let html = &String::from_utf8_lossy(input);
    if let Ok(output) = mail_html::sanitize(html) {
        check::assert_safe(&output);
    }
}
