//! Fuzzes the sanitiser of HTML mail. Checks for no panic, and that the output has only safe elements, attributes and URLs.
#![no_main]

use libfuzzer_sys::fuzz_target;

#[path = "../../../node/crates/mail/mail-html/src/check.rs"]
mod check;

fuzz_target!(|html: &str| {
    if let Ok(output) = mail_html::sanitize(html) {
        check::assert_safe(&output);
    }
});
