//! Fuzzes the readers of Mailman 2's files: pickles, and the pages and headers of an archive. Also fuzzes the answers of
//! Mailman 3's API. Checks for no panic.

use mail_model::Address;
use mailman::pipermail::{Page, PostHeader};
use mailman::v3::{self, Api};
use serde_json::Value;

/// An API with one answer for all paths. Its collections end after the first page.
struct OneAnswer(Value);

impl Api for OneAnswer {
    async fn get(&self, path: &str) -> Result<Value, String> {
        match path.rsplit_once("&page=") {
            None | Some((_, "1")) => Ok(self.0.clone()),
            Some(_) => Err("there is no such page".to_owned()),
        }
    }
}

pub(crate) fn run(input: &[u8]) {
    _ = mailman::v2::read_config("lab", input);
    _ = mailman::v2::read_requests(input);
    _ = Page::parse("2005/000001.html", input);
    _ = PostHeader::parse(input);
    if let Ok(answer) = serde_json::from_slice(input) {
        let (api, list) = (OneAnswer(answer), Address::new("lab@a.org").unwrap());
        let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
        _ = runtime.block_on(v3::lists(&api));
        _ = runtime.block_on(v3::read_list(&api, &list));
    }
}
