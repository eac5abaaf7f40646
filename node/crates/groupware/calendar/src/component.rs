//! A component, with the original text of each line.
//!
//! Invariant: an edit writes only the lines that it adds or changes, and gives them the line end of their component.

mod parse;

use std::fmt;

use vcard::{Line, Property};

pub(crate) use self::parse::Delimiter;

#[derive(Clone, Debug, PartialEq, Eq)]
enum Child {
    Line(Line),
    Component(Component),
}

/// `Display` gives its bytes. All methods take names in upper case.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Component {
    name: String,
    /// The text of the line `BEGIN`.
    begin: String,
    children: Vec<Child>,
    /// The text of the line `END`.
    end: String,
    line_end: &'static str,
}

impl Component {
    /// An empty component.
    #[must_use]
    pub fn new(name: &str) -> Self {
        let name = name.replace(|letter: char| !letter.is_ascii_alphanumeric(), "-");
        let name = name.to_ascii_uppercase();
        Self {
            begin: format!("BEGIN:{name}\r\n"),
            children: Vec::new(),
            end: format!("END:{name}\r\n"),
            line_end: "\r\n",
            name,
        }
    }

    /// Its name, in upper case.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.name
    }

    /// Its own lines, without those of its components.
    pub fn lines(&self) -> impl Iterator<Item = &Line> {
        self.children.iter().filter_map(|child| match child {
            Child::Line(line) => Some(line),
            Child::Component(_) => None,
        })
    }

    /// The meaning of each of [`Self::lines`].
    pub fn properties(&self) -> impl Iterator<Item = &Property> {
        self.lines().map(Line::property)
    }

    /// The properties with this name.
    pub fn all<'c>(&'c self, name: &'c str) -> impl Iterator<Item = &'c Property> {
        self.properties().filter(move |property| property.name == name)
    }

    /// The first of [`Self::all`].
    #[must_use]
    pub fn first(&self, name: &str) -> Option<&Property> {
        self.properties().find(|property| property.name == name)
    }

    /// The unescaped and trimmed value of [`Self::first`], unless it is empty.
    #[must_use]
    pub fn text(&self, name: &str) -> Option<String> {
        let text = self.first(name)?.to_text();
        Some(text.trim().to_owned()).filter(|text| !text.is_empty())
    }

    /// Whether [`Self::first`] has this value, in any letter case.
    #[must_use]
    pub fn has(&self, name: &str, value: &str) -> bool {
        self.first(name)
            .is_some_and(|property| property.value.trim().eq_ignore_ascii_case(value))
    }

    /// Its `SEQUENCE`, or 0.
    #[must_use]
    pub fn sequence(&self) -> i64 {
        let number = self.text("SEQUENCE").and_then(|text| text.parse::<i32>().ok());
        number.map_or(0, i64::from)
    }

    /// The components directly in it.
    pub fn components(&self) -> impl Iterator<Item = &Component> {
        self.children.iter().filter_map(|child| match child {
            Child::Line(_) => None,
            Child::Component(component) => Some(component),
        })
    }

    /// The same, for editing.
    pub fn components_mut(&mut self) -> impl Iterator<Item = &mut Component> {
        self.children.iter_mut().filter_map(|child| match child {
            Child::Line(_) => None,
            Child::Component(component) => Some(component),
        })
    }

    /// Adds a property after the last one.
    pub fn push(&mut self, property: Property) {
        let last = self.children.iter().rposition(|child| matches!(child, Child::Line(_)));
        let line = Child::Line(Line::new(property, self.line_end));
        self.children.insert(last.map_or(0, |last| last + 1), line);
    }

    /// Makes this the only property of its name. It takes the place of the first one.
    pub fn set(&mut self, property: Property) {
        let (name, line_end) = (property.name.clone(), self.line_end);
        let mut pending = Some(property);
        self.children.retain_mut(|child| match child {
            Child::Line(line) if line.property().name == name => {
                let Some(property) = pending.take() else {
                    return false;
                };
                if *line.property() != property {
                    *line = Line::new(property, line_end);
                }
                true
            }
            _ => true,
        });
        if let Some(property) = pending {
            self.push(property);
        }
    }

    /// Removes the properties with this name.
    pub fn remove(&mut self, name: &str) {
        self.retain(|property| property.name != name);
    }

    /// Removes the properties for which `keep` is false. It sees them in order.
    pub fn retain(&mut self, mut keep: impl FnMut(&Property) -> bool) {
        self.children.retain(|child| match child {
            Child::Line(line) => keep(line.property()),
            Child::Component(_) => true,
        });
    }

    /// Passes each property to `change`, in order. Those that it leaves as they are keep their bytes.
    pub fn edit(&mut self, mut change: impl FnMut(&mut Property)) {
        for child in &mut self.children {
            if let Child::Line(line) = child {
                let mut property = line.property().clone();
                change(&mut property);
                if property != *line.property() {
                    *line = Line::new(property, self.line_end);
                }
            }
        }
    }

    /// Adds a component at the end, but a time zone before the components that may use it.
    pub fn push_component(&mut self, mut component: Self) {
        component.set_line_end(self.line_end);
        let is_no_zone = |child: &Child| matches!(child, Child::Component(other) if other.name != "VTIMEZONE");
        let place = if component.name == "VTIMEZONE" {
            self.children.iter().position(is_no_zone)
        } else {
            None
        };
        let place = place.unwrap_or(self.children.len());
        self.children.insert(place, Child::Component(component));
    }

    /// Removes the components for which `keep` is false. It sees them in order.
    pub fn retain_components(&mut self, mut keep: impl FnMut(&Self) -> bool) {
        self.children.retain(|child| match child {
            Child::Line(_) => true,
            Child::Component(component) => keep(component),
        });
    }

    pub(crate) fn set_line_end(&mut self, line_end: &'static str) {
        if self.line_end == line_end {
            return;
        }
        let convert = |text: &str| String::from_iter(text.lines().flat_map(|part| [part, line_end]));
        self.line_end = line_end;
        self.begin = convert(&self.begin);
        self.end = convert(&self.end);
        for child in &mut self.children {
            match child {
                Child::Line(line) => *line = Line::parse(&convert(line.as_str())),
                Child::Component(component) => component.set_line_end(line_end),
            }
        }
    }

    /// A copy without the properties that have these names.
    pub(crate) fn without(&self, names: &[&str]) -> Self {
        let is_kept = |child: &&Child| match child {
            Child::Line(line) => !names.contains(&line.property().name.as_str()),
            Child::Component(_) => true,
        };
        Self {
            name: self.name.clone(),
            begin: self.begin.clone(),
            children: self.children.iter().filter(is_kept).cloned().collect(),
            end: self.end.clone(),
            line_end: self.line_end,
        }
    }

    /// An estimate of the memory that a copy takes.
    pub(crate) fn memory_bytes(&self) -> usize {
        let of_child = |child: &Child| match child {
            Child::Line(line) => {
                let parameters = line.property().parameters.iter();
                2 * line.as_str().len() + parameters.map(|(name, _)| 64 + name.len()).sum::<usize>()
            }
            Child::Component(component) => component.memory_bytes(),
        };
        let own = self.name.len() + self.begin.len() + self.end.len() + size_of_val(self.children.as_slice());
        own + self.children.iter().map(of_child).sum::<usize>()
    }
}

impl fmt::Display for Component {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.begin)?;
        for child in &self.children {
            match child {
                Child::Line(line) => f.write_str(line.as_str())?,
                Child::Component(component) => fmt::Display::fmt(component, f)?,
            }
        }
        f.write_str(&self.end)
    }
}
