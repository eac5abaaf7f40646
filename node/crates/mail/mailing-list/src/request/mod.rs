//! Recognizes a request to the list itself, such as one to leave: in mail to `-request`, and in a post (administrivia).
//!
//! A line is a request if it has one command word, and otherwise only words that add no other topic. A word such as "help" or
//! "remove" is also a normal subject or answer, so in a post it counts only if the message has nothing else.

#[cfg(test)]
mod tests;
mod words;

use mail_model::Address;

use self::words::has;
use crate::limits::{LINE_BYTES_MAX, REQUEST_WORDS_MAX};
use crate::own_text::OwnText;

/// What somebody asks a list for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Request {
    /// To join.
    Join,
    /// To leave.
    Leave,
    /// For help, or for something that is not done by mail.
    Other,
}

/// The subject and the author's own text of a message to a list.
#[derive(Debug)]
pub struct RequestText<'a> {
    list: &'a Address,
    /// Without `Re:` and `[tag]`.
    subject: &'a str,
    is_reply: bool,
    text: OwnText,
}

/// A line that is a request.
#[derive(Clone, Copy)]
struct Match {
    request: Request,
    /// Whether the line can hardly mean anything else.
    is_certain: bool,
}

impl<'a> RequestText<'a> {
    /// `message` may be only the beginning of one.
    #[must_use]
    pub fn read(list: &'a Address, subject: &'a str, message: &[u8]) -> Self {
        let (subject, is_reply) = without_marks(subject);
        Self {
            list,
            subject,
            is_reply,
            text: OwnText::read(message),
        }
    }

    /// Whether a post is a request, and not meant for the members.
    #[must_use]
    pub fn is_administrivia(&self) -> bool {
        let mut lines = self.text.lines.iter().filter(|line| !is_greeting(line));
        let (first_line, has_more) = (lines.next(), lines.next().is_some() || self.text.has_attachment);
        let (in_subject, in_text) = (
            self.match_line(self.subject),
            first_line.and_then(|line| self.match_line(line)),
        );
        let is_bare = !has_more
            && (self.subject.is_empty() || in_subject.is_some())
            && (first_line.is_none() || in_text.is_some());
        // A reply with text of its own is help for whoever has asked.
        let repeats_subject = !self.is_reply || first_line.is_none_or(|line| is_me_too(line));
        in_subject.is_some_and(|found| found.is_certain && repeats_subject || is_bare && !self.is_reply)
            || in_text.is_some_and(|found| found.is_certain || is_bare)
    }

    /// What mail from `author` to `-request` asks for. A request for another address is not carried out for the author.
    #[must_use]
    pub fn command(&self, author: &Address) -> Request {
        let names_other_address = |line: &str| {
            let mut named = line.split(is_address_separator).filter(|word| word.contains('@'));
            named.any(|word| {
                let address = Address::new(word.trim_end_matches('.'));
                !address.is_ok_and(|address| address == *author || address.local() == self.list.local())
            })
        };
        // The arguments may be a password, options or a name. A subject has no other purpose here, so it may have any.
        let by_first_word = |line: &str, is_subject: bool| {
            let words = words_of(line);
            match words.first()?.as_str() {
                _ if words.len() > 4 && !is_subject => None,
                "join" if is_subject => Some(Request::Join),
                "leave" if is_subject => Some(Request::Leave),
                "subscribe" => Some(Request::Join),
                "unsubscribe" => Some(Request::Leave),
                _ => None,
            }
        };
        let lines = self.text.lines.iter().map(|line| (line.as_str(), false));
        for (line, is_subject) in [(self.subject, true)].into_iter().chain(lines) {
            let request = by_first_word(line, is_subject).or_else(|| Some(self.match_line(line)?.request));
            match request {
                None | Some(Request::Other) => {}
                Some(_) if names_other_address(line) => return Request::Other,
                Some(request) => return request,
            }
        }
        Request::Other
    }

    fn match_line(&self, line: &str) -> Option<Match> {
        let is_code = line.contains("()") || line.contains(['{', '}', '`']);
        if line.len() > LINE_BYTES_MAX || is_code {
            return None;
        }
        let words = words_of(line);
        if words.len() > REQUEST_WORDS_MAX {
            return None;
        }
        self.match_with_arguments(&words).or_else(|| self.match_phrase(&words))
    }

    /// The commands of other list servers that have arguments.
    fn match_with_arguments(&self, words: &[String]) -> Option<Match> {
        let (first, arguments) = words.split_first()?;
        let name = words_of(self.list.local());
        // `subscribe LIST Ann Smith`
        let is_for_list = arguments.starts_with(&name) && arguments.len() <= name.len() + 3;
        let is_token = |word: &str| word.len() >= 20 && word.bytes().all(|byte| byte.is_ascii_hexdigit());
        let is_option = |word: &String| has(words::OPTIONS, word);
        let (request, is_certain) = match (first.as_str(), arguments) {
            ("subscribe", _) if is_for_list => (Request::Join, true),
            ("confirm", [token]) if is_token(token) => (Request::Other, true),
            ("set", [_] | [_, _] | [_, _, _]) if arguments.iter().any(is_option) => (Request::Other, false),
            ("password", [_, _]) => (Request::Other, false),
            _ => return None,
        };
        Some(Match { request, is_certain })
    }

    fn match_phrase(&self, words: &[String]) -> Option<Match> {
        let name = words_of(self.list.local());
        let has_any = |table| words.iter().any(|word| has(table, word));
        let (names_list, names_author) = (has_any(words::LIST), has_any(words::AUTHOR));
        let is_filler = |word: &String| {
            let tables = [words::FILLER, words::GREETING, words::AUTHOR, words::LIST];
            tables.iter().any(|table| has(table, word))
                || name.contains(word)
                || names_list && has(words::QUESTION, word)
        };
        let is_command = |word: &String| {
            let tables = [words::LEAVE, words::JOIN, words::MAYBE_LEAVE, words::MAYBE_JOIN];
            tables.iter().any(|table| has(table, word)) || words.len() == 1 && has(words::OTHER, word)
        };
        let [command] = Vec::from_iter(words.iter().filter(|word| is_command(word) || !is_filler(word)))[..] else {
            return None;
        };
        // "Remove me" and "take me off this list" are about the list. "Remove this" and "take me" may be about anything.
        let is_about_membership = names_author && (names_list || command == "remove");
        let is_plain = |word: &String| word == command || name.contains(word) || word == "please" || word == "bitte";
        let is_one_word = words.iter().all(is_plain);
        let is_alone = is_one_word || names_list;
        let (request, is_certain) = match command.as_str() {
            word if has(words::LEAVE, word) => (Request::Leave, true),
            word if has(words::JOIN, word) => (Request::Join, is_one_word || names_author),
            word if has(words::MAYBE_LEAVE, word) && (is_alone || names_author) => {
                (Request::Leave, is_about_membership)
            }
            word if has(words::MAYBE_JOIN, word) && is_alone => (Request::Join, false),
            word if has(words::OTHER, word) && words.len() == 1 => (Request::Other, false),
            _ => return None,
        };
        Some(Match { request, is_certain })
    }
}

fn is_address_separator(letter: char) -> bool {
    letter.is_whitespace() || matches!(letter, '<' | '>' | '(' | ')' | '=' | ',' | ';' | ':' | '"')
}

/// The words of a line in lower case, without addresses.
fn words_of(line: &str) -> Vec<String> {
    let line = line.to_lowercase().replace("un-subscribe", "unsubscribe");
    let without_addresses = line.split(is_address_separator).filter(|word| !word.contains('@'));
    let words = without_addresses.flat_map(|word| word.split(|letter: char| !letter.is_alphanumeric()));
    words.filter(|word| !word.is_empty()).map(str::to_owned).collect()
}

fn is_greeting(line: &str) -> bool {
    let words = words_of(line);
    !words.is_empty() && words.iter().all(|word| has(words::GREETING, word))
}

fn is_me_too(line: &str) -> bool {
    let tables = [words::ALSO, words::AUTHOR, words::FILLER, words::GREETING];
    let is_known = |word: &String| tables.iter().any(|table| has(table, word));
    let words = words_of(line);
    words.iter().any(|word| has(words::ALSO, word)) && words.iter().all(is_known)
}

/// A subject without `Re:` and `[tag]` at its start, and whether it had a mark of the first kind.
fn without_marks(subject: &str) -> (&str, bool) {
    let (mut rest, mut is_reply) = (subject.trim(), false);
    loop {
        let after_tag = rest.strip_prefix('[').and_then(|inside| inside.split_once(']'));
        let after_mark = rest.split_once([':', '：']).filter(|(mark, _)| {
            // As in `Re[2]:` and `Re :`
            let mark = mark.trim_end_matches(|letter: char| !letter.is_alphabetic());
            has(words::REPLY_MARKS, &mark.to_lowercase())
        });
        is_reply |= after_mark.is_some();
        match after_tag.or(after_mark) {
            Some((_, after)) => rest = after.trim_start(),
            None => return (rest, is_reply),
        }
    }
}
