//! The addresses and URLs of a list, and the `List-*` fields that name them (RFC 2369, RFC 2919, RFC 5064, RFC 8058).

use mail_model::{Address, ListAddress, ListRole, is_atom_byte};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

use crate::field::phrase;
use crate::{ArchiveAccess, JoinPolicy, Settings, WhoMayPost};

/// The addresses and URLs of one list.
#[derive(Clone, Debug)]
pub struct Links {
    /// The address for posts.
    pub list: Address,
    /// The origin of the pages, such as `https://mail.example.org`; `None` if the node serves none.
    pub origin: Option<String>,
}

impl Links {
    /// One of the list's addresses.
    #[must_use]
    pub fn address(&self, role: ListRole, token: Option<&str>) -> Address {
        let (list, token) = (self.list.clone(), token.map(str::to_owned));
        let address = ListAddress { list, role, token }.join();
        address.expect("the name of a list is short enough for any suffix")
    }

    /// The path of one of the list's pages. `rest` is empty, or begins with a slash.
    #[must_use]
    pub fn path(&self, rest: &str) -> String {
        format!("/lists/{}{rest}", path_segment(&self.list.quoted()))
    }

    /// Like [`Self::path`], as a whole URL.
    #[must_use]
    pub fn url(&self, rest: &str) -> Option<String> {
        self.origin
            .as_ref()
            .map(|origin| format!("{origin}{}", self.path(rest)))
    }

    /// The fields that all copies of a post have, each with its CRLF. `post_id` is its name in the archive.
    #[must_use]
    pub fn shared_fields(&self, settings: &Settings, post_id: Option<&str>) -> Vec<String> {
        let name = match settings.get("description") {
            "" => String::new(),
            description => phrase(description) + "\r\n ",
        };
        let mut fields = vec![
            format!("List-Id: {name}<{}>", list_id(&self.list)),
            match settings.who_may_post() {
                WhoMayPost::Moderators => "List-Post: NO".to_owned(),
                _ => format!("List-Post: <{}>", self.mailto(ListRole::Post, None)),
            },
            format!("List-Help: <{}?subject=help>", self.mailto(ListRole::Request, None)),
            format!("List-Owner: <{}>", self.mailto(ListRole::Owner, None)),
        ];
        if settings.join() != JoinPolicy::Closed {
            let join = self.url("").unwrap_or_else(|| self.mailto(ListRole::Join, None));
            fields.push(format!("List-Subscribe: <{join}>"));
        }
        if matches!(settings.archive(), ArchiveAccess::Public | ArchiveAccess::Members) {
            fields.extend(self.url("/archive").map(|url| format!("List-Archive: <{url}>")));
            let post = post_id.and_then(|id| self.url(&format!("/post/{id}")));
            fields.extend(post.map(|url| format!("Archived-At: <{url}>")));
        }
        fields.extend([
            "Precedence: list".to_owned(),
            format!("X-BeenThere: {}", self.list.quoted()),
        ]);
        fields.into_iter().map(|field| field + "\r\n").collect()
    }

    /// The fields of one member's copy. `token` lets that member leave.
    #[must_use]
    pub fn member_fields(&self, token: &str) -> String {
        let mailto = self.mailto(ListRole::Leave, Some(token));
        match self.url(&format!("/unsubscribe/{token}")) {
            Some(url) => format!(
                "List-Unsubscribe: <{url}>,\r\n <{mailto}>\r\nList-Unsubscribe-Post: List-Unsubscribe=One-Click\r\n"
            ),
            None => format!("List-Unsubscribe: <{mailto}>\r\n"),
        }
    }

    /// One of the list's addresses, as a URL (RFC 6068).
    #[must_use]
    pub fn mailto(&self, role: ListRole, token: Option<&str>) -> String {
        format!("mailto:{}", path_segment(&self.address(role, token).quoted()))
    }
}

/// Percent-encodes text for the path of a URL.
#[must_use]
pub fn path_segment(text: &str) -> String {
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC
        .remove(b'-')
        .remove(b'.')
        .remove(b'_')
        .remove(b'~')
        .remove(b'@')
        .remove(b'+');
    utf8_percent_encode(text, ESCAPED).to_string()
}

/// The id of a list, as Mailman forms it, so that people's filters keep working.
pub(crate) fn list_id(list: &Address) -> String {
    let keep = |byte: u8| {
        if byte == b'.' || byte.is_ascii() && is_atom_byte(byte) {
            char::from(byte)
        } else {
            '-'
        }
    };
    format!(
        "{}.{}",
        String::from_iter(list.local().bytes().map(keep)),
        list.domain()
    )
}
