//! The parts that pages are made of. They hold plain text; `templates/console` turns them into HTML.

use std::time::Duration;

use admin_api::Unanswered;
use axum::http::StatusCode;
use inspect::amounts;

use super::charts::Charts;
use super::cluster_map::ClusterMap;
use super::form::Form;
use crate::limits::{CONSOLE_DETAIL_BYTES_MAX, CONSOLE_NAMES_MAX, CONSOLE_NEARLY_FULL_PERCENT};

pub(super) struct Page {
    pub(super) title: String,
    pub(super) subtitle: String,
    pub(super) buttons: Vec<Button>,
    pub(super) sections: Vec<Section>,
    pub(super) status: StatusCode,
    /// The path that selects the current entry of the menu, if it is not the page's own.
    pub(super) area: Option<&'static str>,
    /// The text in the search field.
    pub(super) search: String,
    /// Whether it is narrow, for one form or one message.
    pub(super) is_dialog: bool,
    /// Whether the cursor starts in the search field.
    pub(super) focuses_search: bool,
    /// The time after which the browser loads it again. That would empty the search field, so a link takes its place.
    pub(super) refresh: Option<Duration>,
    /// The page to show instead.
    pub(super) redirect: Option<String>,
}

impl Page {
    pub(super) fn new(title: &str) -> Self {
        Self {
            title: title.to_owned(),
            subtitle: String::new(),
            buttons: Vec::new(),
            sections: Vec::new(),
            status: StatusCode::OK,
            area: None,
            search: String::new(),
            is_dialog: false,
            focuses_search: false,
            refresh: None,
            redirect: None,
        }
    }

    pub(super) fn redirect(target: String) -> Self {
        Self {
            redirect: Some(target),
            ..Self::new("")
        }
    }

    pub(super) fn subtitle(self, text: &str) -> Self {
        Self {
            subtitle: text.to_owned(),
            ..self
        }
    }

    pub(super) fn status(self, status: StatusCode) -> Self {
        Self { status, ..self }
    }

    pub(super) fn area(self, path: &'static str) -> Self {
        Self {
            area: Some(path),
            ..self
        }
    }

    pub(super) fn dialog(self) -> Self {
        Self {
            is_dialog: true,
            ..self
        }
    }

    pub(super) fn buttons(mut self, buttons: impl IntoIterator<Item = Option<Button>>) -> Self {
        self.buttons.extend(buttons.into_iter().flatten());
        self
    }

    /// Adds a section, unless it is absent or empty.
    pub(super) fn with(mut self, section: impl Into<Option<Section>>) -> Self {
        self.sections
            .extend(section.into().filter(|section| !section.parts.is_empty()));
        self
    }
}

#[derive(Default)]
pub(super) struct Section {
    pub(super) heading: String,
    pub(super) buttons: Vec<Button>,
    pub(super) parts: Vec<Part>,
    /// Whether two of them stand side by side on a wide screen.
    pub(super) is_half: bool,
    /// Whether it has no frame.
    pub(super) is_plain: bool,
}

impl Section {
    pub(super) fn new(heading: &str) -> Self {
        Self {
            heading: heading.to_owned(),
            ..Self::default()
        }
    }

    pub(super) fn plain() -> Self {
        Self {
            is_plain: true,
            ..Self::default()
        }
    }

    /// Names the nodes whose part of a page is missing.
    pub(super) fn unanswered(nodes: &[Unanswered]) -> Self {
        Self::plain().with_all(nodes.iter().map(|Unanswered { node, error }| {
            let text = format!("What it knows is missing here. {}", sentence(error));
            Note::new(Tone::Warning, &format!("Node {node} does not answer"), &text)
        }))
    }

    pub(super) fn half(self) -> Self {
        Self { is_half: true, ..self }
    }

    pub(super) fn buttons(mut self, buttons: impl IntoIterator<Item = Option<Button>>) -> Self {
        self.buttons.extend(buttons.into_iter().flatten());
        self
    }

    pub(super) fn with(self, part: impl Into<Part>) -> Self {
        self.with_all([part])
    }

    pub(super) fn with_all(mut self, parts: impl IntoIterator<Item = impl Into<Part>>) -> Self {
        let parts = parts.into_iter().map(Into::into);
        self.parts
            .extend(parts.filter(|part: &Part| !matches!(part, Part::Buttons(buttons) if buttons.is_empty())));
        self
    }
}

pub(super) enum Part {
    Text(String),
    Hint(String),
    /// Lines to copy, such as those of a zone file.
    Code(String),
    /// A password or a token that is shown once.
    Secret(String),
    Buttons(Vec<Button>),
    Note(Note),
    Facts(Vec<(&'static str, Cell)>),
    /// Large figures, each with a link.
    Tiles(Vec<(&'static str, Cell)>),
    Table(Table),
    Charts(Charts),
    ClusterMap(ClusterMap),
    Form(Form),
}

impl Part {
    pub(super) fn hint(text: &str) -> Self {
        Self::Hint(text.to_owned())
    }

    /// Shows a new password.
    pub(super) fn password(headline: &str, password: &str) -> Vec<Self> {
        let note = Note::new(
            Tone::Good,
            headline,
            "Pass this password on to its owner. It is shown only now.",
        );
        vec![note.into(), Self::Secret(password.to_owned())]
    }

    pub(super) fn buttons(buttons: impl IntoIterator<Item = Option<Button>>) -> Self {
        Self::Buttons(buttons.into_iter().flatten().collect())
    }

    /// Leaves out the facts that have no value.
    pub(super) fn facts(mut facts: Vec<(&'static str, Cell)>) -> Self {
        facts.retain(|(_, cell)| !cell.text.is_empty());
        Self::Facts(facts)
    }

    /// A table, or `if_empty` in its place. The column of buttons has no title, and is left out if no row has one.
    pub(super) fn table(columns: &[&'static str], rows: impl IntoIterator<Item = Vec<Cell>>, if_empty: &str) -> Self {
        let (mut columns, rows) = (columns.to_vec(), Vec::from_iter(rows));
        if rows.is_empty() {
            return Self::hint(if_empty);
        }
        let has_buttons = rows
            .iter()
            .any(|row| row.last().is_some_and(|cell| !cell.buttons.is_empty()));
        columns.retain(|column| has_buttons || !column.is_empty());
        Self::Table(Table { columns, rows })
    }

    /// The link to the rows after `last`, if there are more.
    pub(super) fn next_page(path: &str, values: &[(&str, &str)], last: Option<String>) -> Self {
        Self::buttons([
            last.map(|last| Button::new("Next page", &url(path, &[values, &[("after", last.as_str())]].concat())))
        ])
    }
}

impl From<Note> for Part {
    fn from(note: Note) -> Self {
        Self::Note(note)
    }
}

impl From<Form> for Part {
    fn from(form: Form) -> Self {
        Self::Form(form)
    }
}

pub(super) struct Table {
    pub(super) columns: Vec<&'static str>,
    pub(super) rows: Vec<Vec<Cell>>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Tone {
    Plain,
    Good,
    Warning,
    Bad,
}

impl Tone {
    pub(super) fn class(self) -> &'static str {
        match self {
            Self::Plain => "",
            Self::Good => "good",
            Self::Warning => "warning",
            Self::Bad => "bad",
        }
    }

    pub(super) fn cell(self, text: &str) -> Cell {
        Cell {
            class: self.class(),
            ..Cell::from(text)
        }
    }
}

/// A finding, with the buttons that help.
pub struct Note {
    pub(super) tone: Tone,
    /// The main statement.
    pub headline: String,
    /// The details below the headline.
    pub text: String,
    pub(super) buttons: Vec<Button>,
    /// Whether screen readers announce it at once.
    pub(super) is_alert: bool,
}

impl Note {
    pub(super) fn new(tone: Tone, headline: &str, text: &str) -> Self {
        Self {
            tone,
            headline: headline.to_owned(),
            text: text.to_owned(),
            buttons: Vec::new(),
            is_alert: false,
        }
    }

    pub(super) fn alert(self) -> Self {
        Self { is_alert: true, ..self }
    }

    pub(super) fn buttons(mut self, buttons: impl IntoIterator<Item = Option<Button>>) -> Self {
        self.buttons.extend(buttons.into_iter().flatten());
        self
    }
}

/// A link that looks like a button.
pub(super) struct Button {
    pub(super) text: String,
    pub(super) href: String,
    pub(super) class: &'static str,
    /// Whether it is the selected one of several views.
    pub(super) is_current: bool,
}

impl Button {
    pub(super) fn new(text: &str, href: &str) -> Self {
        Self {
            text: text.to_owned(),
            href: href.to_owned(),
            class: "",
            is_current: false,
        }
    }

    pub(super) fn primary(self) -> Self {
        Self {
            class: "primary",
            ..self
        }
    }
}

/// A value in a table or in a list of facts.
#[derive(Default)]
pub(super) struct Cell {
    pub(super) text: String,
    /// A second line, in small print.
    pub(super) detail: String,
    pub(super) href: String,
    pub(super) class: &'static str,
    /// A percentage, and the class of its bar.
    pub(super) meter: Option<(u64, &'static str)>,
    pub(super) buttons: Vec<Button>,
}

impl Cell {
    pub(super) fn link(text: &str, path: &str, values: &[(&str, &str)]) -> Self {
        Self::from(text).leading_to(path, values)
    }

    /// A link to the page of an address, unless the node has replaced it because it is in another domain.
    pub(super) fn address(address: &str, path: &str) -> Self {
        if address.contains('@') {
            Self::link(address, path, &[("address", address)])
        } else {
            address.into()
        }
    }

    /// The subject of a message. It heads its row, so screen readers need a text even if there is none.
    pub(super) fn subject(text: &str) -> Self {
        Self::from(if text.trim().is_empty() { "(no subject)" } else { text })
    }

    /// A number or a time, which is not broken into lines.
    pub(super) fn short(text: impl ToString) -> Self {
        Self {
            class: "short",
            ..Self::from(text.to_string())
        }
    }

    /// A sentence, which may take most of its row.
    pub(super) fn wide(text: String) -> Self {
        Self {
            class: "wide",
            ..Self::from(text)
        }
    }

    /// Used space, with a bar if there is a limit.
    pub(super) fn space(used_bytes: u64, limit_bytes: Option<u64>) -> Self {
        let used = amounts::bytes(used_bytes);
        let Some(limit_bytes) = limit_bytes.filter(|bytes| *bytes > 0) else {
            return Self::from(format!("{used}, no limit"));
        };
        let percent = (used_bytes.saturating_mul(100) / limit_bytes).min(100);
        let tone = if percent >= CONSOLE_NEARLY_FULL_PERCENT {
            Tone::Warning
        } else {
            Tone::Good
        };
        Self {
            meter: Some((percent, tone.class())),
            ..Self::short(format!("{used} of {}", amounts::bytes(limit_bytes)))
        }
    }

    pub(super) fn leading_to(self, path: &str, values: &[(&str, &str)]) -> Self {
        Self {
            href: url(path, values),
            ..self
        }
    }

    pub(super) fn detail(self, text: &str) -> Self {
        Self {
            detail: text.to_owned(),
            ..self
        }
    }

    pub(super) fn has_long_detail(&self) -> bool {
        self.detail.len() > CONSOLE_DETAIL_BYTES_MAX
    }

    pub(super) fn buttons(buttons: impl IntoIterator<Item = Option<Button>>) -> Self {
        Self {
            buttons: buttons.into_iter().flatten().collect(),
            ..Self::default()
        }
    }
}

impl From<String> for Cell {
    fn from(text: String) -> Self {
        Self {
            text,
            ..Self::default()
        }
    }
}

impl From<&str> for Cell {
    fn from(text: &str) -> Self {
        text.to_owned().into()
    }
}

impl From<Option<String>> for Cell {
    fn from(text: Option<String>) -> Self {
        text.unwrap_or_default().into()
    }
}

/// A path with a query, which leaves out empty values.
pub fn url(path: &str, values: &[(&str, &str)]) -> String {
    let mut url = path.to_owned();
    for (name, value) in values.iter().filter(|(_, value)| !value.is_empty()) {
        url.push(if url.len() == path.len() { '?' } else { '&' });
        url.push_str(&format!("{name}={}", encode(value)));
    }
    url
}

/// Encodes a value of a query.
pub(super) fn encode(value: &str) -> String {
    mailing_list::path_segment(value).replace('+', "%2B")
}

/// Turns a message of the node, which is in lower case and has no full stop, into a sentence.
pub(super) fn sentence(text: &str) -> String {
    let stop = if text.is_empty() || text.ends_with(['.', '?']) {
        ""
    } else {
        "."
    };
    crate::wording::capitalized(text) + stop
}

/// A number with its noun, such as `2 messages`.
pub(super) fn counted(count: impl TryInto<u64>, noun: &str) -> String {
    match count.try_into().unwrap_or(u64::MAX) {
        1 => format!("1 {noun}"),
        count => format!("{count} {noun}s"),
    }
}

/// The first few of `items`, and how many others there are.
pub(super) fn abridged(items: &[impl ToString]) -> String {
    let shown = Vec::from_iter(items.iter().take(CONSOLE_NAMES_MAX).map(ToString::to_string)).join(", ");
    match items.len().saturating_sub(CONSOLE_NAMES_MAX) {
        0 => shown,
        others => format!("{shown} and {others} more"),
    }
}
