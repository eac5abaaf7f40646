//! The commands of ManageSieve (RFC 5804 2).

use mail_model::ScriptName;

use crate::tokens::Word;

/// A command on the scripts of the user who has logged in.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Request {
    /// HAVESPACE: whether a script of this size would fit.
    HaveSpace(ScriptName, u64),
    /// PUTSCRIPT.
    Put(ScriptName, Vec<u8>),
    /// LISTSCRIPTS.
    List,
    /// SETACTIVE; `None` for no script.
    SetActive(Option<ScriptName>),
    /// GETSCRIPT.
    Get(ScriptName),
    /// DELETESCRIPT.
    Delete(ScriptName),
    /// RENAMESCRIPT.
    Rename(ScriptName, ScriptName),
    /// CHECKSCRIPT.
    Check(Vec<u8>),
}

pub(crate) enum Command {
    /// With the mechanism, and the initial response in base64.
    Authenticate(String, Option<Vec<u8>>),
    StartTls,
    Logout,
    Capability,
    Noop(Option<Vec<u8>>),
    Request(Request),
}

pub(crate) enum BadCommand {
    Unknown,
    Invalid(String),
}

const USAGES: [&str; 13] = [
    "AUTHENTICATE \"mechanism\" [\"response\"]",
    "STARTTLS",
    "LOGOUT",
    "CAPABILITY",
    "NOOP [\"tag\"]",
    "HAVESPACE \"name\" size",
    "PUTSCRIPT \"name\" script",
    "LISTSCRIPTS",
    "SETACTIVE \"name\"",
    "GETSCRIPT \"name\"",
    "DELETESCRIPT \"name\"",
    "RENAMESCRIPT \"old\" \"new\"",
    "CHECKSCRIPT script",
];

impl Command {
    pub(crate) fn parse(words: &mut [Word]) -> Result<Self, BadCommand> {
        use Word::{Atom, String as Text};
        use std::mem::take;
        let [Atom(verb), arguments @ ..] = words else {
            return Err(BadCommand::Unknown);
        };
        let usage = USAGES.iter().find(|usage| usage.split(' ').next() == Some(verb));
        let usage = usage.ok_or(BadCommand::Unknown)?;
        let misuse = || BadCommand::Invalid(format!("expected {usage}"));
        let lossy = |text: &[u8]| String::from_utf8_lossy(text).into_owned();
        Ok(Self::Request(match (verb.as_str(), arguments) {
            ("AUTHENTICATE", [Text(mechanism)]) => return Ok(Self::Authenticate(lossy(mechanism), None)),
            ("AUTHENTICATE", [Text(mechanism), Text(initial)]) => {
                return Ok(Self::Authenticate(lossy(mechanism), Some(take(initial))));
            }
            ("STARTTLS", []) => return Ok(Self::StartTls),
            ("LOGOUT", []) => return Ok(Self::Logout),
            ("CAPABILITY", []) => return Ok(Self::Capability),
            ("NOOP", []) => return Ok(Self::Noop(None)),
            ("NOOP", [Text(tag)]) => return Ok(Self::Noop(Some(take(tag)))),
            ("HAVESPACE", [Text(text), Atom(size)]) => {
                Request::HaveSpace(name(text)?, size.parse().map_err(|_| misuse())?)
            }
            ("PUTSCRIPT", [Text(text), Text(script)]) => Request::Put(name(text)?, take(script)),
            ("LISTSCRIPTS", []) => Request::List,
            ("SETACTIVE", [Text(text)]) => Request::SetActive((!text.is_empty()).then(|| name(text)).transpose()?),
            ("GETSCRIPT", [Text(text)]) => Request::Get(name(text)?),
            ("DELETESCRIPT", [Text(text)]) => Request::Delete(name(text)?),
            ("RENAMESCRIPT", [Text(from), Text(to)]) => Request::Rename(name(from)?, name(to)?),
            ("CHECKSCRIPT", [Text(script)]) => Request::Check(take(script)),
            _ => return Err(misuse()),
        }))
    }
}

fn name(text: &[u8]) -> Result<ScriptName, BadCommand> {
    let text =
        std::str::from_utf8(text).map_err(|_| BadCommand::Invalid("the name of a script must be UTF-8".to_owned()))?;
    ScriptName::new(text).map_err(|error| BadCommand::Invalid(error.to_string()))
}
