//! Nests content lines into components (RFC 5545 3.4, 3.6), without recursion.

use vcard::{Line, split_lines};

use super::{Child, Component};
use crate::CalendarError;
use crate::error::{Result, quote};
use crate::limits::{COMPONENT_DEPTH_MAX, LINES_PER_OBJECT, OBJECT_BYTES_MAX, PARAMETERS_PER_OBJECT};

/// A line that begins or ends the component of this name, which is in upper case.
pub(crate) enum Delimiter {
    Begin(String),
    End(String),
}

impl Delimiter {
    pub(crate) fn of(line: &Line) -> Option<Self> {
        let property = line.property();
        let name = || property.value.trim().to_ascii_uppercase();
        match property.name.as_str() {
            "BEGIN" => Some(Self::Begin(name())),
            "END" => Some(Self::End(name())),
            _ => None,
        }
    }
}

impl Component {
    /// Reads one component named `root`. Lines may end with CRLF or LF, and those that are not properties are kept.
    pub(crate) fn parse(text: &str, root: &str) -> Result<Self> {
        if text.len() > OBJECT_BYTES_MAX {
            return Err(CalendarError::TooLarge);
        }
        let body = text.trim_start_matches(['\u{feff}', ' ', '\t', '\r', '\n']);
        let mut lines = split_lines(body);
        let first = lines.next().ok_or(CalendarError::NotACalendar)?;
        let mut current = match Delimiter::of(&Line::parse(first)) {
            Some(Delimiter::Begin(name)) if name == root => Self::begun(name, first),
            _ => return Err(CalendarError::NotACalendar),
        };
        current.begin.insert_str(0, &text[..text.len() - body.len()]);
        let mut parents = Vec::new();
        let mut line_count = 1;
        let mut parameter_count = 0;
        while let Some(line) = lines.next().map(Line::parse) {
            line_count += 1;
            parameter_count += line.property().parameters.len();
            if line_count > LINES_PER_OBJECT || parameter_count > PARAMETERS_PER_OBJECT {
                return Err(CalendarError::TooLarge);
            }
            match Delimiter::of(&line) {
                None => current.children.push(Child::Line(line)),
                Some(Delimiter::Begin(_)) if parents.len() + 1 == COMPONENT_DEPTH_MAX => {
                    return Err(CalendarError::TooDeep);
                }
                Some(Delimiter::Begin(name)) => {
                    parents.push(std::mem::replace(&mut current, Self::begun(name, line.as_str())));
                }
                Some(Delimiter::End(name)) if name != current.name => break,
                Some(Delimiter::End(_)) => {
                    current.end = line.as_str().to_owned();
                    let Some(parent) = parents.pop() else {
                        return lines.next().map_or(Ok(current), |_| Err(CalendarError::TextAfterEnd));
                    };
                    let finished = std::mem::replace(&mut current, parent);
                    current.children.push(Child::Component(finished));
                }
            }
        }
        Err(CalendarError::Unclosed(quote(&current.name)))
    }

    fn begun(name: String, line: &str) -> Self {
        Self {
            name,
            begin: line.to_owned(),
            children: Vec::new(),
            end: String::new(),
            line_end: if line.contains("\r\n") { "\r\n" } else { "\n" },
        }
    }
}
