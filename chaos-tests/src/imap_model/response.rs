//! Parses the responses that the model's commands may get (RFC 9051, section 9). Anything else is rejected.

use std::collections::BTreeMap;

use super::command::{Content, Flags};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Status {
    Ok,
    No,
    Bad,
    Bye,
}

/// A response code in upper case, except for an id. The name is empty if there is no code.
#[derive(Clone, Debug, Default)]
pub(super) struct Code {
    pub(super) name: String,
    pub(super) arguments: Vec<String>,
}

impl Code {
    pub(super) fn number<N: std::str::FromStr>(&self, index: usize) -> Option<N> {
        self.arguments.get(index)?.parse().ok()
    }

    pub(super) fn set(&self, index: usize) -> Option<Vec<u32>> {
        expand_set(self.arguments.get(index)?)
    }
}

/// The items of one FETCH response.
#[derive(Clone, Debug, Default)]
pub(super) struct Fetched {
    pub(super) uid: Option<u32>,
    pub(super) flags: Option<Flags>,
    pub(super) is_recent: bool,
    pub(super) modseq: Option<u64>,
    pub(super) content: Option<Content>,
    pub(super) email_id: Option<String>,
    pub(super) thread_id: Option<String>,
}

/// The data of ESEARCH (RFC 4731).
#[derive(Clone, Debug, Default)]
pub(super) struct EsearchData {
    pub(super) tag: String,
    pub(super) by_uid: bool,
    pub(super) min: Option<u32>,
    pub(super) max: Option<u32>,
    pub(super) count: Option<u32>,
}

#[derive(Clone, Debug)]
pub(super) enum Response {
    Continue,
    Tagged(String, Status, Code),
    Untagged(Status, Code),
    Enabled(Vec<String>),
    Flags,
    Exists(u32),
    Recent(u32),
    Expunge(u32),
    Vanished(Vec<u32>),
    VanishedEarlier(Vec<u32>),
    Fetch(u32, Fetched),
    SearchResult(Vec<u32>, Option<EsearchData>),
    Status(String, BTreeMap<String, u64>),
    /// A name and its attributes. The attributes are in upper case.
    List(String, Vec<String>),
}

/// Returns the length of the first response in `input`, including literals and CRLF, if it is complete.
pub(super) fn complete_length(input: &[u8]) -> Option<usize> {
    let mut offset = 0;
    loop {
        let line = input.get(offset..)?;
        let end = line.windows(2).position(|pair| pair == b"\r\n")?;
        offset += end + 2;
        match literal_size(&line[..end]) {
            Some(size) => offset = offset.checked_add(size)?,
            None => return Some(offset),
        }
    }
}

fn literal_size(line: &[u8]) -> Option<usize> {
    let (_, size) = str::from_utf8(line.strip_suffix(b"}")?).ok()?.rsplit_once('{')?;
    size.parse().ok()
}

/// Reads one response without its last CRLF.
pub(super) fn parse(line: &str) -> Option<Response> {
    let (tag, rest) = line.split_once(' ')?;
    if tag == "+" {
        return Some(Response::Continue);
    }
    let (word, text) = rest.split_once(' ').unwrap_or((rest, ""));
    let status = match word {
        "OK" => Status::Ok,
        "NO" => Status::No,
        "BAD" => Status::Bad,
        "BYE" => Status::Bye,
        _ if tag == "*" => return parse_data_response(&Reader(rest).items(None)?),
        _ => return None,
    };
    let mut code = Code::default();
    if let Some(text) = text.strip_prefix('[') {
        let mut words = text.split_once("] ")?.0.split(' ').map(str::to_owned);
        code.name = words.next()?.to_ascii_uppercase();
        code.arguments = words.collect();
        if code.name != "MAILBOXID" {
            code.arguments.iter_mut().for_each(|word| word.make_ascii_uppercase());
        }
    }
    Some(match tag {
        "*" => Response::Untagged(status, code),
        _ => Response::Tagged(tag.to_owned(), status, code),
    })
}

enum Item<'a> {
    /// An atom, or the text of a string.
    Word(&'a str),
    List(Vec<Item<'a>>),
}

use Item::{List, Word};

struct Reader<'a>(&'a str);

impl<'a> Reader<'a> {
    /// Parses items separated by single spaces, up to `end` or the end of the line.
    fn items(&mut self, end: Option<char>) -> Option<Vec<Item<'a>>> {
        let mut items = Vec::new();
        while self.0.chars().next() != end {
            if !items.is_empty() {
                self.0 = self.0.strip_prefix(' ')?;
            }
            items.push(self.item()?);
        }
        self.0 = &self.0[end.map_or(0, char::len_utf8)..];
        Some(items)
    }

    fn item(&mut self) -> Option<Item<'a>> {
        if let Some(rest) = self.0.strip_prefix('(') {
            self.0 = rest;
            return self.items(Some(')')).map(List);
        }
        let (word, rest) = if let Some(rest) = self.0.strip_prefix('"') {
            rest.split_once('"')?
        } else if let Some(rest) = self.0.strip_prefix('{') {
            let (size, rest) = rest.split_once("}\r\n")?;
            rest.split_at_checked(size.parse().ok()?)?
        } else {
            let end = self.0.find([' ', '(', ')']).unwrap_or(self.0.len());
            (end > 0).then(|| self.0.split_at(end))?
        };
        self.0 = rest;
        Some(Word(word))
    }
}

fn atoms<'a>(items: &[Item<'a>]) -> Option<Vec<&'a str>> {
    let word = |item: &Item<'a>| match item {
        Word(word) => Some(*word),
        List(_) => None,
    };
    items.iter().map(word).collect()
}

fn uppercase_atoms(items: &[Item<'_>]) -> Option<Vec<String>> {
    Some(atoms(items)?.into_iter().map(str::to_ascii_uppercase).collect())
}

fn nonzero(word: &str) -> Option<u32> {
    word.parse().ok().filter(|number| *number > 0)
}

/// The numbers of a set without `*`, in its order.
fn expand_set(set: &str) -> Option<Vec<u32>> {
    /// No mailbox of a run gets this many messages.
    const RANGE_MAX: u32 = 10_000;
    let mut numbers = Vec::new();
    for range in set.split(',') {
        let (from, to) = range.split_once(':').unwrap_or((range, range));
        let (from, to) = (nonzero(from)?, nonzero(to)?);
        numbers.extend((from.abs_diff(to) < RANGE_MAX).then(|| from.min(to)..=from.max(to))?);
    }
    Some(numbers)
}

fn parse_data_response(items: &[Item<'_>]) -> Option<Response> {
    Some(match items {
        [Word(count), Word("EXISTS")] => Response::Exists(count.parse().ok()?),
        [Word(count), Word("RECENT")] => Response::Recent(count.parse().ok()?),
        [Word(number), Word("EXPUNGE")] => Response::Expunge(nonzero(number)?),
        [Word(number), Word("FETCH"), List(items)] => Response::Fetch(nonzero(number)?, parse_fetch_items(items)?),
        [Word("FLAGS"), List(_)] => Response::Flags,
        [Word("ENABLED"), names @ ..] => Response::Enabled(uppercase_atoms(names)?),
        [Word("VANISHED"), Word(set)] => Response::Vanished(expand_set(set)?),
        [Word("VANISHED"), List(tag), Word(set)] if atoms(tag)? == ["EARLIER"] => {
            Response::VanishedEarlier(expand_set(set)?)
        }
        [Word("SEARCH"), found @ ..] => {
            Response::SearchResult(atoms(found)?.into_iter().map(nonzero).collect::<Option<_>>()?, None)
        }
        [Word("ESEARCH"), List(tag), rest @ ..] => parse_esearch(&atoms(tag)?, &atoms(rest)?)?,
        [Word("STATUS"), Word(name), List(items)] => {
            let pair = |pair: &[&str]| Some((pair[0].to_owned(), pair.get(1)?.parse().ok()?));
            let values = atoms(items)?.chunks(2).map(pair).collect::<Option<_>>()?;
            Response::Status((*name).to_owned(), values)
        }
        [Word("LIST"), List(attributes), Word("/"), Word(name), ..] => {
            Response::List((*name).to_owned(), uppercase_atoms(attributes)?)
        }
        _ => return None,
    })
}

fn parse_fetch_items(items: &[Item<'_>]) -> Option<Fetched> {
    let mut fetched = Fetched::default();
    for pair in items.chunks(2) {
        match pair {
            [Word("UID"), Word(uid)] => fetched.uid = Some(nonzero(uid)?),
            [Word("MODSEQ"), List(modseq)] => fetched.modseq = Some(atoms(modseq)?.join(" ").parse().ok()?),
            [Word("BODY[]"), Word(text)] => fetched.content = Some(Content::parse(text)?),
            [Word("EMAILID"), List(id)] => fetched.email_id = Some(atoms(id)?.join(" ")),
            [Word("THREADID"), List(id)] => fetched.thread_id = Some(atoms(id)?.join(" ")),
            [Word("FLAGS"), List(names)] => {
                let mut flags = Flags::default();
                for name in atoms(names)? {
                    match name {
                        "\\Recent" => fetched.is_recent = true,
                        _ => flags.0 |= 1 << Flags::NAMES.iter().position(|known| known.eq_ignore_ascii_case(name))?,
                    }
                }
                fetched.flags = Some(flags);
            }
            _ => return None,
        }
    }
    Some(fetched)
}

fn parse_esearch(tag: &[&str], rest: &[&str]) -> Option<Response> {
    let ["TAG", tag] = tag else { return None };
    let pairs = rest.strip_prefix(&["UID"]);
    let mut extended = EsearchData {
        tag: (*tag).to_owned(),
        by_uid: pairs.is_some(),
        ..EsearchData::default()
    };
    let mut matches = Vec::new();
    for pair in pairs.unwrap_or(rest).chunks(2) {
        match pair {
            ["MIN", number] => extended.min = Some(nonzero(number)?),
            ["MAX", number] => extended.max = Some(nonzero(number)?),
            ["COUNT", count] => extended.count = Some(count.parse().ok()?),
            ["ALL", set] => matches = expand_set(set)?,
            _ => return None,
        }
    }
    Some(Response::SearchResult(matches, Some(extended)))
}
