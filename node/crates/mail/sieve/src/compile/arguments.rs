//! Hands out the arguments of one command or test: first its tags, then the positional ones (RFC 5228 2.6).

use std::collections::VecDeque;

use crate::error::{Error, Position, quoted};
use crate::octets::into_text;
use crate::syntax::Argument;

pub(super) struct Arguments {
    /// The name of the command or test.
    pub(super) name: String,
    /// The position of the argument that was taken last.
    pub(super) position: Position,
    remaining: VecDeque<(Position, Argument)>,
    /// The groups of the tags so far.
    groups: Vec<&'static str>,
}

impl Arguments {
    pub(super) fn new(name: String, position: Position, arguments: Vec<(Position, Argument)>) -> Self {
        Self {
            name,
            position,
            remaining: arguments.into(),
            groups: Vec::new(),
        }
    }

    pub(super) fn error(&self, cause: impl Into<String>) -> Error {
        self.position.error(cause)
    }

    pub(super) fn len(&self) -> usize {
        self.remaining.len()
    }

    fn take(&mut self) -> Option<Argument> {
        let (position, argument) = self.remaining.pop_front()?;
        self.position = position;
        Some(argument)
    }

    /// Takes the next argument if it is a tag.
    pub(super) fn tag(&mut self) -> Option<String> {
        let (position, Argument::Tag(name)) = self.remaining.front_mut()? else {
            return None;
        };
        let name = std::mem::take(name);
        self.position = *position;
        self.remaining.pop_front();
        Some(name)
    }

    /// Fails if a tag of this group came before.
    pub(super) fn once(&mut self, group: &'static str) -> Result<(), Error> {
        if self.groups.contains(&group) {
            return Err(self.error(format!("{} takes only one {group}", self.name)));
        }
        self.groups.push(group);
        Ok(())
    }

    pub(super) fn unknown_tag(&self, tag: &str) -> Error {
        self.error(format!("{} has no tag {}", self.name, quoted(&format!(":{tag}"))))
    }

    fn expected(&self, what: &str, kind: &str) -> Error {
        self.error(format!("{} needs {what} here, as {kind}", self.name))
    }

    pub(super) fn number(&mut self, what: &str) -> Result<u64, Error> {
        match self.take() {
            Some(Argument::Number(number)) => Ok(number),
            _ => Err(self.expected(what, "a number")),
        }
    }

    pub(super) fn octets(&mut self, what: &str) -> Result<Vec<u8>, Error> {
        match self.take() {
            Some(Argument::String(text)) => Ok(text),
            Some(Argument::Tag(tag)) => Err(self.unknown_tag(&tag)),
            _ => Err(self.expected(what, "a string")),
        }
    }

    pub(super) fn octet_list(&mut self, what: &str) -> Result<Vec<Vec<u8>>, Error> {
        match self.take() {
            Some(Argument::String(text)) => Ok(vec![text]),
            Some(Argument::List(texts)) => Ok(texts),
            Some(Argument::Tag(tag)) => Err(self.unknown_tag(&tag)),
            _ => Err(self.expected(what, "a string or a list of strings")),
        }
    }

    /// Takes a string that is a name, and has no variables.
    pub(super) fn string(&mut self, what: &str) -> Result<String, Error> {
        self.octets(what).map(into_text)
    }

    pub(super) fn strings(&mut self, what: &str) -> Result<Vec<String>, Error> {
        Ok(self.octet_list(what)?.into_iter().map(into_text).collect())
    }

    pub(super) fn end(&mut self) -> Result<(), Error> {
        match self.take() {
            None => Ok(()),
            Some(Argument::Tag(tag)) => Err(self.error(format!(
                "{} takes no tag {} here",
                self.name,
                quoted(&format!(":{tag}"))
            ))),
            Some(_) => Err(self.error(format!("{} has too many arguments", self.name))),
        }
    }
}
