//! All scripts that see the mail of one account, in their order.
//!
//! | script | runs if |
//! |---|---|
//! | the site's `before` | always |
//! | the account's active script | the message is still kept |
//! | the site's `after` | the message is still kept |
//! | the account's [`Settings`] | the message is not discarded or rejected |
//!
//! A script that fails counts as one that has kept the message.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::action::Outcome;
use crate::ast::{Include, Needs, Script};
use crate::error::{Error, Position};
use crate::facts::Facts;
use crate::language::Language;
use crate::limits::{PROGRAM_BYTES_MAX, STEPS_MAX};
use crate::message::Message;
use crate::settings::{SETTINGS_SCRIPT, Settings};

/// A script with its name. An invalid one fails when it is reached.
#[derive(Debug)]
pub(crate) struct Named {
    pub(crate) name: Arc<str>,
    pub(crate) is_site: bool,
    pub(crate) script: Result<Script, Error>,
}

impl Named {
    fn new(name: &str, is_site: bool, source: &[u8], language: Language) -> Self {
        Self {
            name: name.into(),
            is_site,
            script: Script::compile_stored(source, language),
        }
    }
}

/// The scripts of the site.
#[derive(Debug, Default)]
pub struct SiteScripts {
    pub(crate) before: Option<Named>,
    pub(crate) after: Option<Named>,
    /// The scripts for `include :global`.
    global: BTreeMap<String, Named>,
}

impl SiteScripts {
    /// Compiles the scripts.
    #[must_use]
    pub fn new(
        before: Option<&str>,
        after: Option<&str>,
        global: &BTreeMap<String, String>,
        language: Language,
    ) -> Self {
        let named = |name: &str, source: &str| Named::new(name, true, source.as_bytes(), language);
        Self {
            before: before.map(|source| named("before", source)),
            after: after.map(|source| named("after", source)),
            global: BTreeMap::from_iter(global.iter().map(|(name, source)| (name.clone(), named(name, source)))),
        }
    }

    /// Each script by its name, or why it cannot run.
    pub fn all(&self) -> impl Iterator<Item = (&str, Result<&Script, &Error>)> {
        let scripts = self.before.iter().chain(&self.after).chain(self.global.values());
        scripts.map(|named| (&*named.name, named.script.as_ref()))
    }
}

/// How to run a program.
#[derive(Clone, Copy, Debug)]
pub struct RunOptions {
    /// The budget of each of the scripts in the table above.
    pub steps_max: u64,
    /// Whether to fill [`Outcome::log`].
    pub keeps_log: bool,
}

impl Default for RunOptions {
    fn default() -> Self {
        Self {
            steps_max: STEPS_MAX,
            keeps_log: false,
        }
    }
}

/// The scripts of one account, with those of the site.
#[derive(Debug, Default)]
pub struct Program {
    pub(crate) site: Arc<SiteScripts>,
    active: Option<String>,
    personal: BTreeMap<String, Named>,
    pub(crate) settings: Option<Named>,
    /// The scripts that the account's scripts include, and that were not reported by `next_missing` yet.
    missing: Vec<String>,
    needs: Needs,
}

impl Program {
    /// Begins a program. Add the scripts that [`Self::next_missing`] names.
    #[must_use]
    pub fn new(site: Arc<SiteScripts>, active: Option<&str>, settings: &Settings) -> Self {
        let settings = settings.script();
        let mut program = Self {
            site: site.clone(),
            active: active.map(str::to_owned),
            missing: Vec::from_iter(active.map(str::to_owned)),
            ..Self::default()
        };
        let settings = settings.map(|source| Named::new(SETTINGS_SCRIPT, false, source.as_bytes(), Language::LEGACY));
        let site_scripts = site.before.iter().chain(&site.after).chain(site.global.values());
        site_scripts
            .chain(&settings)
            .for_each(|named| program.note_needs(named));
        program.settings = settings;
        program
    }

    fn note_needs(&mut self, named: &Named) {
        if let Ok(script) = &named.script {
            self.needs = self.needs.or(script.needs);
            self.missing.extend(script.personal_includes());
        }
    }

    /// Names a script of the account that the program may run and does not have yet.
    pub fn next_missing(&mut self) -> Option<String> {
        std::iter::from_fn(|| self.missing.pop()).find(|name| !self.personal.contains_key(name))
    }

    /// Compiles and adds a script of the account.
    pub fn add(&mut self, name: &str, source: &[u8], language: Language) {
        let mut named = Named::new(name, false, source, language);
        let bytes = named.script.as_ref().map_or(0, |script| script.bytes);
        if self.bytes() + bytes > PROGRAM_BYTES_MAX {
            named.script = Err(Position::START.error("the scripts of the account are too large together"));
        }
        self.note_needs(&named);
        self.personal.insert(name.to_owned(), named);
    }

    /// Whether it has no script to run.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.active().is_none() && self.settings.is_none() && self.site.before.is_none() && self.site.after.is_none()
    }

    /// Whether it was begun with these scripts of the site.
    #[must_use]
    pub fn has_site(&self, site: &Arc<SiteScripts>) -> bool {
        Arc::ptr_eq(&self.site, site)
    }

    /// What any of its scripts needs.
    #[must_use]
    pub fn needs(&self) -> Needs {
        self.needs
    }

    /// About how much memory the scripts of the account take.
    #[must_use]
    pub fn bytes(&self) -> usize {
        let scripts = self.personal.values().chain(&self.settings);
        scripts.flat_map(|named| &named.script).map(|script| script.bytes).sum()
    }

    /// Decides what to do with a message.
    #[must_use]
    pub fn run(&self, message: &Message<'_>, facts: &Facts, options: RunOptions) -> Outcome {
        crate::run::run(self, message, facts, options)
    }

    pub(crate) fn active(&self) -> Option<&Named> {
        self.personal.get(self.active.as_ref()?)
    }

    pub(crate) fn included(&self, include: &Include) -> Option<&Named> {
        if include.is_global {
            self.site.global.get(&include.name)
        } else {
            self.personal.get(&include.name)
        }
    }
}
