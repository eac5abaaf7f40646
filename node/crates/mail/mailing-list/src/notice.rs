//! The mail that a list writes by itself.
//!
//! Invariant: a notice to an address that is not proven has no text from whoever has asked for it. So it cannot carry spam.
//!
//! URLs and the list's addresses for commands stand outside the translated texts. No translation can change them, and no mark of
//! direction ends up in a link.

use localization::{Argument, Language};
use mail_model::{Address, InternalDate, ListRole, Mailbox};
use minicbor::{Decode, Encode};

use crate::field::phrase;
use crate::links::list_id;
use crate::{JoinPolicy, Links, Member, Reason, Settings};

/// A notice, before it has a recipient.
#[derive(Clone, Debug, PartialEq, Eq, Encode, Decode)]
pub struct Notice {
    /// The address that replies go to.
    #[n(0)]
    from: Address,
    #[n(1)]
    subject: String,
    #[n(2)]
    text: String,
    /// The tag of its language, unless that is English. From level 26 on.
    #[n(3)]
    language: Option<String>,
}

impl Notice {
    /// The whole message. `id` is unique, and has only letters and digits.
    #[must_use]
    pub fn message(&self, list: &Address, to: &Mailbox, id: &str, date: InternalDate) -> Vec<u8> {
        let notice = mail_message::Notice {
            from: &self.from,
            to,
            subject: &self.subject,
            date,
            id,
            body: &self.text,
            language: self.language.as_deref().unwrap_or("en"),
        };
        let list_id = format!("List-Id: <{}>\r\n", list_id(list));
        [list_id.into_bytes(), notice.message_from(&phrase(list.local()))].concat()
    }
}

/// Writes the notices of one list.
#[derive(Clone, Copy, Debug)]
pub struct Notices<'a> {
    /// Its addresses and URLs.
    pub links: &'a Links,
    /// Its settings.
    pub settings: &'a Settings,
    /// The recipient's language.
    pub language: Language,
}

impl Notices<'_> {
    /// Asks the owner of an address whether it wants to join.
    #[must_use]
    pub fn confirmation(self, token: &str) -> Notice {
        let how = match self.links.url(&format!("/confirm/{token}")) {
            Some(url) => format!("{}\n\n{url}", self.language.text("lists-mail-confirm-by-link")),
            None => self.language.text("lists-mail-confirm-by-reply"),
        };
        let paragraphs = [
            self.about_list("lists-mail-confirm"),
            how,
            self.language.text("lists-mail-confirm-ignore"),
        ];
        Notice {
            from: self.links.address(ListRole::Confirm, Some(token)),
            ..self.notice(self.about_list("lists-mail-confirm-subject"), &paragraphs)
        }
    }

    /// Greets a new member.
    #[must_use]
    pub fn welcome(self) -> Notice {
        let paragraphs = [
            self.about_list("lists-mail-welcome"),
            self.settings.get("welcome").to_owned(),
            self.usage(),
        ];
        self.notice(self.about_list("lists-mail-welcome-subject"), &paragraphs)
    }

    /// Answers a request with the text `id` of the catalogue, and the list's addresses.
    #[must_use]
    pub fn answer(self, id: &str) -> Notice {
        let paragraphs = [self.language.text(id), self.usage()];
        self.notice(self.about_list("lists-mail-answer-subject"), &paragraphs)
    }

    /// Lets a member or a moderator open the list's pages.
    #[must_use]
    pub fn sign_in(self, url: &str) -> Notice {
        let paragraphs = [
            self.about_list("lists-mail-sign-in"),
            url.to_owned(),
            self.language.text("lists-mail-sign-in-ignore"),
        ];
        self.notice(self.about_list("lists-mail-sign-in-subject"), &paragraphs)
    }

    /// Tells an author that a post waits.
    #[must_use]
    pub fn held(self, subject: &str, reason: &Reason) -> Notice {
        let arguments = [
            self.list(),
            ("subject", subject.into()),
            ("reason", reason.text(self.language).into()),
        ];
        let paragraphs = [
            self.language.format("lists-mail-held", &arguments),
            self.language.text("lists-mail-held-advice"),
        ];
        self.notice(self.about_list("lists-mail-held-subject"), &paragraphs)
    }

    /// Tells the author of a post that looks like a request where to send it instead.
    #[must_use]
    pub fn held_request(self, subject: &str) -> Notice {
        let arguments = [self.list(), ("subject", subject.into())];
        let paragraphs = [
            self.language.format("lists-mail-held-request", &arguments),
            self.language.text("lists-mail-held-request-advice"),
            self.usage(),
        ];
        self.notice(self.about_list("lists-mail-held-subject"), &paragraphs)
    }

    /// Tells an author that a post is not sent. `reason` is the text of a [`Reason`], or what a moderator has typed, which may be
    /// nothing.
    #[must_use]
    pub fn rejected(self, subject: &str, reason: &str) -> Notice {
        let reason = match reason {
            "" => self.language.text("lists-reason-moderator"),
            given => given.to_owned(),
        };
        let arguments = [self.list(), ("subject", subject.into())];
        let paragraphs = [
            self.language.format("lists-mail-rejected", &arguments),
            self.language.format("lists-mail-reason", &[("reason", reason.into())]),
        ];
        self.notice(self.about_list("lists-mail-rejected-subject"), &paragraphs)
    }

    /// Tells the moderators what waits for them. `posts` has a line for some of the held posts.
    #[must_use]
    pub fn moderation(self, (held, requests): (usize, usize), posts: &[String]) -> Notice {
        let language = self.language;
        let mut lines = vec![language.format("lists-mail-moderation-posts", &[("count", held.into())])];
        lines.extend(posts.iter().map(|post| format!("  {post}")));
        lines.push(language.format("lists-mail-moderation-requests", &[("count", requests.into())]));
        let place = match self.links.url("/moderate") {
            Some(url) => format!("{}\n\n{url}", language.text("lists-mail-moderation-link")),
            None => self.with_command("lists-mail-moderation-command", "held", ""),
        };
        self.notice(
            self.about_list("lists-mail-moderation-subject"),
            &[lines.join("\n"), place],
        )
    }

    /// Tests an address whose mail has bounced.
    #[must_use]
    pub fn probe(self) -> Notice {
        let paragraphs = [
            self.about_list("lists-mail-probe"),
            self.language.text("lists-mail-probe-advice"),
        ];
        self.notice(self.about_list("lists-mail-probe-subject"), &paragraphs)
    }

    /// Tells the owners that a member gets no more mail.
    #[must_use]
    pub fn disabled(self, member: &Member, reason: &str) -> Notice {
        let language = self.language;
        let arguments = [self.list(), ("address", member.address.to_string().into())];
        let paragraphs = [
            language.format("lists-mail-disabled", &arguments),
            language.format("lists-mail-last-reason", &[("reason", reason.into())]),
            language.text("lists-mail-disabled-advice"),
        ];
        self.notice(language.format("lists-mail-disabled-subject", &arguments), &paragraphs)
    }

    /// Tells the postmaster that an owner or a moderator gets no mail.
    #[must_use]
    pub fn unreachable_owner(self, owner: &Address, reason: &str) -> Notice {
        let arguments = [self.list(), ("address", owner.to_string().into())];
        let paragraphs = [
            self.language.format("lists-mail-unreachable", &arguments),
            self.language.format("lists-mail-reason", &[("reason", reason.into())]),
            self.with_command("lists-mail-unreachable-command", "show", ""),
        ];
        self.notice(self.about_list("lists-mail-unreachable-subject"), &paragraphs)
    }

    /// Tells the owners or the postmaster which roles have stopped because of what became of their accounts. Each role has the
    /// key of its setting, or `members`.
    #[must_use]
    pub fn stopped_roles(self, roles: &[(&str, Address)]) -> Notice {
        let mut lines = Vec::with_capacity(roles.len());
        for (key, address) in roles {
            let label = self.language.text(match *key {
                "owners" => "lists-mail-roles-owners",
                "moderators" => "lists-mail-roles-moderators",
                "accept-from" => "lists-mail-roles-accepted",
                _ => "lists-mail-roles-members",
            });
            lines.push(format!("  {label} {address}"));
        }
        let mut paragraphs = vec![
            self.about_list("lists-mail-roles"),
            lines.join("\n"),
            self.language.text("lists-mail-roles-advice"),
        ];
        if self.settings.owners().is_empty() {
            paragraphs.push(self.with_command("lists-mail-roles-no-owner", "set", " owners+=ADDRESS"));
        }
        self.notice(self.about_list("lists-mail-roles-subject"), &paragraphs)
    }

    /// The list's addresses, in a column after their labels.
    fn usage(self) -> String {
        let address = |role| Some(self.links.address(role, None).quoted());
        let is_open = self.settings.join() != JoinPolicy::Closed;
        let rows = [
            ("lists-mail-usage-post", address(ListRole::Post)),
            ("lists-mail-usage-join", address(ListRole::Join).filter(|_| is_open)),
            ("lists-mail-usage-leave", address(ListRole::Leave)),
            ("lists-mail-usage-owners", address(ListRole::Owner)),
            ("lists-mail-usage-web", self.links.url("")),
        ];
        let rows = rows.map(|(id, value)| (self.language.text(id), value));
        let width = rows.iter().map(|(label, _)| label.chars().count()).max().unwrap_or(0);
        let lines = rows
            .into_iter()
            .filter_map(|(label, value)| value.map(|value| format!("{label:width$}  {value}")));
        Vec::from_iter(lines).join("\n")
    }

    fn list(self) -> (&'static str, Argument) {
        ("list", self.links.list.to_string().into())
    }

    /// A text whose only argument is the list's address.
    fn about_list(self, id: &str) -> String {
        self.language.format(id, &[self.list()])
    }

    /// A text that introduces a subcommand of `holdfast mailing-list`, and that command.
    fn with_command(self, id: &str, subcommand: &str, rest: &str) -> String {
        let (text, list) = (self.language.text(id), &self.links.list);
        format!("{text} holdfast mailing-list {subcommand} {list}{rest}")
    }

    /// Leaves out empty paragraphs.
    fn notice(self, subject: String, paragraphs: &[String]) -> Notice {
        let paragraphs = paragraphs.iter().map(String::as_str).filter(|text| !text.is_empty());
        Notice {
            from: self.links.address(ListRole::Owner, None),
            subject,
            text: Vec::from_iter(paragraphs).join("\n\n"),
            language: (self.language != Language::English).then(|| self.language.tag().to_owned()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::digest::{DigestFrame, DigestItem};
    use crate::{PostHeader, header_len};

    const DATE: InternalDate = InternalDate {
        utc_seconds: 0,
        offset_minutes: 0,
    };

    fn links() -> Links {
        Links {
            list: Address::new("news@b.org").unwrap(),
            origin: Some("https://b.org".to_owned()),
        }
    }

    fn written(language: Language, write: impl Fn(Notices<'_>) -> Notice) -> Notice {
        write(Notices {
            links: &links(),
            settings: &Settings::default(),
            language,
        })
    }

    fn message(notice: &Notice) -> Vec<u8> {
        notice.message(&links().list, &Mailbox::parse("ann@a.org").unwrap(), "1", DATE)
    }

    /// Without blanks and marks of direction, which a header field need not keep.
    fn letters(text: &str) -> String {
        text.replace(
            |letter: char| letter.is_whitespace() || matches!(letter, '\u{2068}' | '\u{2069}'),
            "",
        )
    }

    #[track_caller]
    fn assert_subject(message: &[u8], expected: &str) {
        let header = String::from_utf8_lossy(&message[..header_len(message).unwrap()]);
        assert!(header.is_ascii(), "{header}");
        let (_, rest) = header.split_once("Subject:").unwrap();
        let (folded, _) = rest.split_once("\r\nDate:").unwrap();
        assert!(
            format!("Subject:{folded}").lines().all(|line| line.len() <= 76),
            "{header}"
        );
        assert_eq!(letters(&PostHeader::read(message).subject()), letters(expected));
    }

    #[test]
    fn a_confirmation_keeps_its_token_and_its_link_in_every_language() {
        for language in Language::ALL {
            let notice = written(language, |notices| notices.confirmation("abc"));
            let link = "\n\nhttps://b.org/lists/news@b.org/confirm/abc\n\n";
            assert!(notice.text.contains(link), "{}", notice.text);
            let message = message(&notice);
            let from = PostHeader::read(&message).author.unwrap();
            assert_eq!(from.to_string(), "news-confirm+abc@b.org");
            assert_subject(&message, &notice.subject);
        }
    }

    #[test]
    fn a_long_subject_in_another_script_is_encoded_and_folded() {
        for subject in ["メーリングリスト".repeat(9), "القائمة البريدية ".repeat(7)] {
            let notice = Notice {
                subject,
                ..written(Language::English, |notices| notices.probe())
            };
            assert_subject(&message(&notice), &notice.subject);
        }
    }

    #[test]
    fn a_digest_counts_its_posts_in_every_language() {
        let item = DigestItem {
            accepted_ms: 0,
            author: "Ann".to_owned(),
            subject: "Hello".to_owned(),
        };
        let head = |language, count| {
            let items = vec![item.clone(); count];
            DigestFrame::new((&links(), &Settings::default(), language), &items, "1", DATE).head
        };
        assert_subject(head(Language::English, 1).as_bytes(), "news digest: 1 post");
        assert_subject(head(Language::English, 2).as_bytes(), "news digest: 2 posts");
        for language in Language::ALL {
            let arguments = [("name", "news".into()), ("count", 5_usize.into())];
            let subject = language.format("lists-digest-subject", &arguments);
            assert_subject(head(language, 5).as_bytes(), &subject);
        }
    }

    #[test]
    fn the_addresses_of_a_list_stand_in_one_column() {
        let notice = written(Language::English, |notices| notices.welcome());
        let expected = "You are now a member of the mailing list news@b.org.\n\n\
                        Post:        news@b.org\nJoin:        news-join@b.org\nLeave:       news-leave@b.org\n\
                        The owners:  news-owner@b.org\nOn the web:  https://b.org/lists/news@b.org";
        assert_eq!(notice.text, expected);
    }

    #[test]
    fn an_english_notice_is_stored_as_older_releases_store_it() {
        let notice = written(Language::English, |notices| notices.probe());
        let fields = (&notice.from, &notice.subject, &notice.text);
        assert_eq!(minicbor::to_vec(&notice).unwrap(), minicbor::to_vec(fields).unwrap());
    }
}
