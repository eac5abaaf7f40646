//! Fuzzes the readers of Mailman 2's files: pickles, and the pages and headers of an archive. Checks for no panic.
#![no_main]

use libfuzzer_sys::fuzz_target;
use mailman::pipermail::{Page, PostHeader};

fuzz_target!(|input: &[u8]| {
    _ = mailman::v2::read_config("lab", input);
    _ = mailman::v2::read_requests(input);
    _ = Page::parse("2005/000001.html", input);
    _ = PostHeader::parse(input);
});
