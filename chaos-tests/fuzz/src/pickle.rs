//! Fuzzes the readers of Mailman 2's files: pickles, and the pages and headers of an archive. Checks for no panic.

use mailman::pipermail::{Page, PostHeader};

pub(crate) fn run(input: &[u8]) {
    _ = mailman::v2::read_config("lab", input);
    _ = mailman::v2::read_requests(input);
    _ = Page::parse("2005/000001.html", input);
    _ = PostHeader::parse(input);
}
