//! Cuts a file into the components that stand directly in its calendars, without reading them.
//!
//! Invariant: a component that lacks its end stops where the next event, task, zone or calendar begins.

use std::collections::HashMap;

use vcard::{Line, split_lines};

use crate::CalendarError;
use crate::component::Delimiter;
use crate::error::Result;
use crate::limits::COMPONENTS_PER_FILE;
use crate::view::{ACCESS_PROPERTY, restriction};

/// The components that stand in no other one but a calendar.
const OUTERMOST: [&str; 5] = ["VEVENT", "VTODO", "VJOURNAL", "VFREEBUSY", "VTIMEZONE"];
/// The properties of a calendar that an import passes on.
const HEADINGS: [&str; 7] = [
    "NAME",
    "X-WR-CALNAME",
    "DESCRIPTION",
    "X-WR-CALDESC",
    "COLOR",
    "X-APPLE-CALENDAR-COLOR",
    "X-WR-TIMEZONE",
];

pub(super) struct Section<'t> {
    pub(super) name: String,
    /// The number of its first line.
    pub(super) line: usize,
    /// It differs between the calendars of a file, which may give one name to different zones.
    pub(super) calendar: usize,
    pub(super) text: &'t str,
}

#[derive(Default)]
pub(super) struct Sections<'t> {
    pub(super) sections: Vec<Section<'t>>,
    /// The first text of each of [`HEADINGS`].
    pub(super) headings: HashMap<String, String>,
    /// The calendars that Apple's mark makes private, each with the value of the mark.
    pub(super) access: HashMap<usize, &'static str>,
    /// The number of the file's last line, if the file ends before its calendar does.
    pub(super) cut_at: Option<usize>,
}

impl<'t> Sections<'t> {
    pub(super) fn read(text: &'t str) -> Result<Self> {
        let mut file = Self::default();
        // The section that is being read, with the offset of its start.
        let mut open = None::<(Section<'t>, usize)>;
        let mut calendar = 0;
        let mut is_in_calendar = false;
        let mut number = 1;
        let mut offset = 0;
        for original in split_lines(text) {
            let line = Line::parse(original);
            let end = offset + original.len();
            match Delimiter::of(&line) {
                // Joining files that lack their last line end gives `END:VCALENDARBEGIN:VCALENDAR`.
                Some(Delimiter::Begin(name) | Delimiter::End(name)) if name.starts_with("VCALENDAR") => {
                    file.close(open.take(), &text[..offset])?;
                    is_in_calendar = line.property().name == "BEGIN" || name.contains("BEGIN");
                    calendar += 1;
                }
                Some(Delimiter::Begin(name)) if open.is_none() || OUTERMOST.contains(&name.as_str()) => {
                    file.close(open.take(), &text[..offset])?;
                    let section = Section {
                        name,
                        line: number,
                        calendar,
                        text: "",
                    };
                    open = Some((section, offset));
                }
                Some(Delimiter::End(name)) => {
                    file.close(open.take_if(|(section, _)| section.name == name), &text[..end])?;
                }
                None if open.is_none() && is_in_calendar => file.add_heading(&line, calendar)?,
                _ => {}
            }
            number += original.matches('\n').count();
            offset = end;
        }
        if calendar == 0 {
            return Err(CalendarError::NotACalendar);
        }
        file.cut_at = (is_in_calendar && open.is_none()).then(|| text.lines().count());
        file.close(open, text)?;
        Ok(file)
    }

    /// `text` is the file up to the end of the section.
    fn close(&mut self, open: Option<(Section<'t>, usize)>, text: &'t str) -> Result<()> {
        if let Some((mut section, start)) = open {
            section.text = &text[start..];
            self.sections.push(section);
        }
        if self.sections.len() > COMPONENTS_PER_FILE {
            return Err(CalendarError::FileTooLarge);
        }
        Ok(())
    }

    fn add_heading(&mut self, line: &Line, calendar: usize) -> Result<()> {
        let property = line.property();
        if property.name == "VERSION" && property.value.trim() == "1.0" {
            return Err(CalendarError::UnsupportedVersion);
        }
        if property.name == ACCESS_PROPERTY
            && let Some(access) = restriction(std::iter::once(property))
        {
            self.access.insert(calendar, access);
        }
        if HEADINGS.contains(&property.name.as_str()) && !property.value.trim().is_empty() {
            let text = || property.to_text().trim().to_owned();
            self.headings.entry(property.name.clone()).or_insert_with(text);
        }
        Ok(())
    }
}
