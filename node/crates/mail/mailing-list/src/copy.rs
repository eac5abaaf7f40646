//! Turns a post into the message that its copies share.
//!
//! Invariants
//! - By default the body and the author's own fields stay as they are, so the author's signature still passes.
//! - From is rewritten if the copy might otherwise be refused under DMARC, or if our signature would vouch for a forgery.

use localization::Language;
use mail_message::HeaderFilter;
use mail_model::{Address, ListRole};

use crate::field::{phrase, text_part, unstructured};
use crate::{Links, PostHeader, Settings};

/// What is known about the author of a post and the author's domain.
#[derive(Clone, Copy, Debug, Default)]
pub struct Authentication {
    /// Whether the author's address is proven.
    pub is_proven: bool,
    /// Whether the domain is known to have no DMARC record.
    pub has_lenient_policy: bool,
    /// Whether an aligned signature passes after the list has added its fields.
    pub has_lasting_signature: bool,
    /// Whether this cluster is going to sign the copies for the author's domain.
    pub is_signed_here: bool,
    /// Whether another list of this cluster has passed the post on.
    pub is_from_parent_list: bool,
}

/// What surrounds the body of a post in its copies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CopyFrame {
    /// The bytes before the empty line that ends the post's header.
    pub head: Vec<u8>,
    /// The bytes after the post's body.
    pub tail: Vec<u8>,
    /// Whether something has changed that the author may have signed.
    pub breaks_signature: bool,
    /// Whether From now names the list.
    pub is_from_rewritten: bool,
}

/// The header of a post while it is changed.
struct Draft<'a> {
    raw: &'a [u8],
    header: PostHeader,
    removed: Vec<String>,
    added: Vec<u8>,
}

impl CopyFrame {
    /// The frame of a post with the header `raw`. `post_id` is its name in the archive, and `boundary` is in no post.
    #[must_use]
    pub fn for_members(
        (links, settings, language): (&Links, &Settings, Language),
        raw: &[u8],
        known: Authentication,
        (post_id, boundary): (&str, &str),
    ) -> Self {
        let mut draft = Draft::new(raw);
        draft.prefix_subject(settings.get("subject-prefix"));
        match settings.get("reply-to") {
            "author" => {}
            "list" => draft.replace("Reply-To", links.list.quoted().as_bytes()),
            address => draft.replace("Reply-To", address.as_bytes()),
        }
        let footer = settings.get("footer");
        let is_changed = !draft.added.is_empty() || !footer.is_empty();
        let is_from_rewritten = draft.needs_new_from((links, settings.get("rewrite-from")), known, is_changed);
        if is_from_rewritten {
            draft.rewrite_from(links, ListRole::Post, language);
        }
        let (inner_head, tail) = match footer {
            "" => (Vec::new(), Vec::new()),
            footer => draft.wrap(footer, boundary),
        };
        let post_id = (!draft.header.refuses_archive()).then_some(post_id);
        let mut fields = links.shared_fields(settings, post_id);
        if known.is_from_parent_list {
            draft.keep_fields_of_parent(&mut fields);
        }
        let fields = fields.concat();
        Self {
            head: [draft.finish(&fields), inner_head].concat(),
            tail,
            breaks_signature: is_changed || is_from_rewritten,
            is_from_rewritten,
        }
    }

    /// The frame of a message to the owners.
    #[must_use]
    pub fn for_owners((links, language): (&Links, Language), raw: &[u8], known: Authentication) -> Self {
        let mut draft = Draft::new(raw);
        let is_from_rewritten = draft.needs_new_from((links, "needed"), known, false);
        if is_from_rewritten {
            draft.rewrite_from(links, ListRole::Owner, language);
        }
        let fields = format!("X-BeenThere: {}\r\n", links.address(ListRole::Owner, None).quoted());
        Self {
            head: draft.finish(&fields),
            tail: Vec::new(),
            breaks_signature: is_from_rewritten,
            is_from_rewritten,
        }
    }
}

/// The header for a copy of `list` whose body has to be converted for a server, which breaks the author's signature. It has the list
/// in From. `None` if the header `raw` can stay, because the list has not kept From for the sake of a signature.
#[must_use]
pub fn header_for_converted_copy(list: &Address, raw: &[u8]) -> Option<Vec<u8>> {
    let (header, list) = (PostHeader::read(raw), list.clone());
    if !header.has_field("DKIM-Signature") || header.author.as_ref()?.domain() == list.domain() {
        return None;
    }
    let links = Links { list, origin: None };
    let role = if header.has_been_at(&links.address(ListRole::Owner, None)) {
        ListRole::Owner
    } else {
        ListRole::Post
    };
    let has_list_reply_to = header.text("Reply-To") == links.list.quoted();
    let mut draft = Draft {
        raw,
        header,
        removed: Vec::new(),
        added: Vec::new(),
    };
    if has_list_reply_to {
        draft.replace("Reply-To", links.list.quoted().as_bytes());
    }
    // The settings of the list are not at hand where a copy is converted.
    draft.rewrite_from(&links, role, Language::English);
    Some(draft.finish(""))
}

/// The header `raw` with the address `forwarder` in From, in the form that a list gives its copies.
#[must_use]
pub fn header_for_forwarded_copy(forwarder: &Address, raw: &[u8], language: Language) -> Vec<u8> {
    let links = Links {
        list: forwarder.clone(),
        origin: None,
    };
    let mut draft = Draft::new(raw);
    // The message may come from a list, whose fields are still true.
    draft.removed.clear();
    draft.rewrite_from(&links, ListRole::Post, language);
    draft.finish("")
}

impl<'a> Draft<'a> {
    fn new(raw: &'a [u8]) -> Self {
        let header = PostHeader::read(raw);
        let removed = header.list_field_names();
        Self {
            raw,
            header,
            removed,
            added: Vec::new(),
        }
    }

    fn replace(&mut self, name: &str, value: &[u8]) {
        self.removed.push(name.to_ascii_lowercase());
        self.added.extend([name.as_bytes(), b": ", value, b"\r\n"].concat());
    }

    fn prefix_subject(&mut self, prefix: &str) {
        let subject = self.header.text("Subject");
        if !subject.contains(prefix) {
            self.replace("Subject", unstructured(&format!("{prefix} {subject}")).as_bytes());
        }
    }

    /// The first value of a field, with its folds.
    fn folded_value(&self, name: &str) -> Vec<u8> {
        let mut fields = Vec::new();
        HeaderFilter::new(&[name], false).push(self.raw, &mut |kept| fields.extend_from_slice(kept));
        let mut lines = fields.split_inclusive(|byte| *byte == b'\n');
        let start = lines
            .next()
            .and_then(|line| line.splitn(2, |byte| *byte == b':').nth(1));
        let folds = lines.take_while(|line| line.starts_with(b" ") || line.starts_with(b"\t"));
        Vec::from_iter(start.into_iter().chain(folds))
            .concat()
            .trim_ascii()
            .to_vec()
    }

    /// A sublist keeps the id of its parent (RFC 2919 section 7), and its archive if it has none (RFC 2369 section 4).
    fn keep_fields_of_parent(&mut self, own_fields: &mut Vec<String>) {
        if self.header.values("List-Id").next().is_some() {
            own_fields.retain(|field| !field.starts_with("List-Id:"));
        }
        let has_archive = own_fields.iter().any(|field| field.starts_with("List-Archive:"));
        self.removed
            .retain(|name| name != "list-id" && (has_archive || name != "list-archive"));
    }

    /// `rule` is a value of the setting `rewrite-from`.
    fn needs_new_from(&self, (links, rule): (&Links, &str), known: Authentication, is_changed: bool) -> bool {
        let Some(author) = self.header.author.as_ref().filter(|_| rule != "always") else {
            return true;
        };
        let (domain, ours) = (author.domain().as_str(), links.list.domain().as_str());
        // Under relaxed alignment, the list's signature speaks for its whole organisation. Two labels never name less than that.
        let is_related = domain.rsplit('.').take(2).eq(ours.rsplit('.').take(2));
        // Other sites refuse an author such as `root@host`.
        if is_related && !known.is_proven || !domain.contains('.') {
            return true;
        }
        let passes = domain == ours || known.is_signed_here || known.has_lasting_signature && !is_changed;
        !passes && (rule == "unaligned" || !known.has_lenient_policy)
    }

    fn rewrite_from(&mut self, links: &Links, role: ListRole, language: Language) {
        let (name, author) = (self.header.author_name(), self.header.author.clone());
        let shown = match &author {
            _ if !name.is_empty() => name.clone(),
            Some(author) => author.local().to_owned(),
            None => language.text("lists-from-unknown"),
        };
        // A name that looks like an address, or has invisible marks of direction, is a sign of phishing to many filters.
        let shown = language.format(
            "lists-from-via",
            &[
                ("author", shown.replace('@', " at ").into()),
                ("name", links.list.local().into()),
            ],
        );
        let shown = phrase(&shown.replace(['\u{2068}', '\u{2069}'], ""));
        self.replace(
            "From",
            format!("{shown}\r\n <{}>", links.address(role, None).quoted()).as_bytes(),
        );
        // Every signature covers From, so none of them can pass any more.
        self.removed.push("dkim-signature".to_owned());
        let from = self.folded_value("From");
        if !from.is_empty() {
            self.replace("X-Original-From", &from);
        }
        let Some(author) = author else { return };
        let mut original = if name.is_empty() {
            format!("<{}>", author.quoted())
        } else {
            format!("{}\r\n <{}>", phrase(&name), author.quoted())
        }
        .into_bytes();
        if self.removed.iter().any(|name| name == "reply-to") {
            // The list has taken Reply-To, so only a reply to all reaches the author.
            let others = self.folded_value("Cc");
            if !others.is_empty() {
                original.extend([b",\r\n ", &others[..]].concat());
            }
            if !self.header.addressees().contains(&author) {
                self.replace("Cc", &original);
            }
        } else if self.header.values("Reply-To").next().is_none() {
            self.replace("Reply-To", &original);
        }
    }

    /// Makes the post the first part of a multipart, and the footer the second. That works for any charset, encoding and
    /// signed content. Returns the start of the first part, and what follows it.
    fn wrap(&mut self, footer: &str, boundary: &str) -> (Vec<u8>, Vec<u8>) {
        let names = self.header.names().map(str::to_ascii_lowercase);
        let mut content = Vec::from_iter(names.filter(|name| name.starts_with("content-")));
        content.sort_unstable();
        content.dedup();
        let mut inner = format!("\r\n--{boundary}\r\n").into_bytes();
        HeaderFilter::new(&content, false).push(self.raw, &mut |kept| inner.extend_from_slice(kept));
        self.removed.extend(content);
        self.replace("MIME-Version", b"1.0");
        self.replace(
            "Content-Type",
            format!("multipart/mixed;\r\n boundary=\"{boundary}\"").as_bytes(),
        );
        if !matches!(
            &*self.header.text("Content-Transfer-Encoding").to_ascii_lowercase(),
            "7bit" | "base64" | "quoted-printable"
        ) {
            self.replace("Content-Transfer-Encoding", b"8bit");
        }
        (
            inner,
            format!("\r\n--{boundary}\r\n{}\r\n--{boundary}--\r\n", text_part(footer)).into_bytes(),
        )
    }

    /// The header without its empty line.
    fn finish(mut self, list_fields: &str) -> Vec<u8> {
        self.removed.sort_unstable();
        self.removed.dedup();
        let mut kept = Vec::with_capacity(self.raw.len());
        let mut filter = HeaderFilter::removing(&self.removed);
        filter.push(self.raw, &mut |bytes| kept.extend_from_slice(bytes));
        filter.finish(&mut |bytes| kept.extend_from_slice(bytes));
        if !kept.is_empty() && !kept.ends_with(b"\n") {
            kept.extend(b"\r\n");
        }
        [&kept, &self.added, list_fields.as_bytes()].concat()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const POST: &str = "From: Ann <ann@a.org>\r\nSubject: Hi\r\nContent-Type: text/html\r\n";

    /// `known` has a word for each of proven, lenient, lasting, here and parent that holds.
    fn frame(header: &str, settings: &[(&str, &str)], known: &str) -> CopyFrame {
        let links = Links {
            list: Address::new("news@lists.b.org").unwrap(),
            origin: Some("https://b.org".to_owned()),
        };
        let known = Authentication {
            is_proven: known.contains("proven"),
            has_lenient_policy: known.contains("lenient"),
            has_lasting_signature: known.contains("lasting"),
            is_signed_here: known.contains("here"),
            is_from_parent_list: known.contains("parent"),
        };
        CopyFrame::for_members(
            (&links, &Settings::of(settings), Language::English),
            header.as_bytes(),
            known,
            ("ID", "edge"),
        )
    }

    #[test]
    fn by_default_only_the_fields_of_lists_change() {
        let header = format!("List-Unsubscribe: <https://other>\r\n{POST}Disposition-Notification-To: ann@a.org\r\n");
        let frame = frame(&header, &[], "proven lasting");
        let head = String::from_utf8(frame.head).unwrap();
        assert!(
            head.starts_with(&format!("{POST}List-Id: <news.lists.b.org>\r\n")),
            "{head}"
        );
        assert!(
            head.contains("Archived-At: <https://b.org/lists/news@lists.b.org/post/ID>\r\n"),
            "{head}"
        );
        assert!(frame.tail.is_empty() && !frame.breaks_signature);
    }

    #[test]
    fn from_is_rewritten_only_where_dmarc_needs_it() {
        for change in [("subject-prefix", "[news]"), ("footer", "bye"), ("reply-to", "list")] {
            for (known, expected) in [
                ("proven lasting", true),
                ("proven lenient", false),
                ("proven here", false),
            ] {
                assert_eq!(
                    frame(POST, &[change], known).is_from_rewritten,
                    expected,
                    "{change:?} {known}"
                );
            }
        }
        assert!(
            frame(POST, &[], "proven").is_from_rewritten,
            "SPF alone does not survive"
        );
        assert!(!frame(POST, &[("subject-prefix", "Hi")], "proven lasting").is_from_rewritten);
        assert!(frame(POST, &[("rewrite-from", "always")], "proven lasting").is_from_rewritten);
        let unaligned = |known| frame(POST, &[("rewrite-from", "unaligned")], known).is_from_rewritten;
        assert!(unaligned("proven lenient") && !unaligned("proven lenient lasting"));
    }

    #[test]
    fn the_author_goes_to_cc_if_the_list_takes_reply_to() {
        let head = frame(
            &format!("Cc: b@a.org,\r\n c@a.org\r\n{POST}"),
            &[("reply-to", "list")],
            "proven",
        )
        .head;
        let header = PostHeader::read(&head);
        let addressees = Vec::from_iter(header.addressees().iter().map(Address::to_string));
        assert_eq!(addressees, ["ann@a.org", "b@a.org", "c@a.org"]);
        assert_eq!(header.text("Reply-To"), "news@lists.b.org");
    }

    #[test]
    fn a_converted_copy_gets_the_from_that_a_changed_post_gets() {
        let list = Address::new("news@lists.b.org").unwrap();
        let signed = format!("DKIM-Signature: v=1\r\n{POST}");
        let copy = frame(&signed, &[], "proven lasting").head;
        let header = PostHeader::read(&header_for_converted_copy(&list, &copy).unwrap());
        assert_eq!(header.author.as_ref(), Some(&list));
        assert_eq!(header.text("Reply-To"), "\"Ann\" <ann@a.org>");
        assert!(header.has_field("List-Id") && !header.has_field("DKIM-Signature"));

        let copy = frame(&signed, &[("reply-to", "list")], "proven lenient").head;
        let header = PostHeader::read(&header_for_converted_copy(&list, &copy).unwrap());
        assert_eq!(header.text("Cc"), "\"Ann\" <ann@a.org>");
        for unchanged in [frame(POST, &[], "proven lenient"), frame(&signed, &[], "proven")] {
            assert_eq!(header_for_converted_copy(&list, &unchanged.head), None);
        }
    }

    #[test]
    fn an_author_at_a_bare_host_name_is_rewritten() {
        assert!(frame(&POST.replace("a.org", "db1"), &[], "lenient").is_from_rewritten);
    }

    #[test]
    fn a_post_with_two_from_fields_leaves_with_one() {
        let header = PostHeader::read(&frame(&format!("{POST}From: bob@a.org\r\n"), &[], "").head);
        assert_eq!(header.author, Address::new("news@lists.b.org").ok());
        assert_eq!(header.text("X-Original-From"), "Ann <ann@a.org>");
    }

    #[test]
    fn the_authors_signature_stays_unless_from_is_rewritten() {
        for (known, expected) in [("proven lasting", 1), ("proven", 0)] {
            let head = frame(&format!("DKIM-Signature: v=1\r\n{POST}"), &[], known).head;
            assert_eq!(PostHeader::read(&head).values("DKIM-Signature").count(), expected);
        }
    }

    #[test]
    fn a_sublist_keeps_the_id_of_its_parent_and_its_archive_if_it_has_none() {
        let post = format!("{POST}List-Id: <all.b.org>\r\nList-Archive: <https://all>\r\n");
        for (archive, expected) in [("off", "https://all"), ("public", "/news@lists.b.org/archive")] {
            let header = PostHeader::read(&frame(&post, &[("archive", archive)], "proven lasting parent").head);
            assert_eq!(Vec::from_iter(header.values("List-Id")), [b"<all.b.org>"]);
            assert_eq!(header.values("List-Archive").count(), 1);
            assert!(header.text("List-Archive").contains(expected), "{archive}");
        }
    }

    #[test]
    fn the_list_does_not_vouch_for_an_unproven_author_of_its_own_domain() {
        for domain in ["b.org", "lists.b.org", "x.lists.b.org", "mail.b.org"] {
            assert!(
                frame(&POST.replace("a.org", domain), &[], "lenient").is_from_rewritten,
                "{domain}"
            );
        }
    }

    #[test]
    fn a_rewritten_post_keeps_its_author_and_its_content_type() {
        let frame = frame(POST, &[("footer", "bye"), ("subject-prefix", "[news]")], "proven");
        let message = [&frame.head[..], b"\r\n<p>text", &frame.tail].concat();
        let header = PostHeader::read(&message);
        assert_eq!(header.author, Address::new("news@lists.b.org").ok());
        assert_eq!(
            (header.author_name(), header.subject()),
            ("Ann via news".into(), "[news] Hi".into())
        );
        assert_eq!(header.text("Reply-To"), "\"Ann\" <ann@a.org>");
        assert_eq!(header.values("Content-Type").count(), 1);
        let text = String::from_utf8(message).unwrap();
        assert!(
            text.contains("\r\n\r\n--edge\r\nContent-Type: text/html\r\n\r\n<p>text\r\n--edge\r\n"),
            "{text}"
        );
        assert!(text.ends_with("\r\n\r\nbye\r\n\r\n--edge--\r\n"), "{text}");
    }
}
