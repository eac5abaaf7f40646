//! Runs scripts on one message. This file has the control flow, and its modules the tests and the actions.

mod actions;
mod body;
mod conditions;
mod edit_header;
mod environment;
mod notify;
mod parts;
mod sequence;
mod vacation;
pub(crate) mod values;
mod variables;

use std::sync::Arc;

use self::actions::Actions;
use self::edit_header::FieldStore;
use self::variables::{LastMatch, Variables, modify};
use crate::action::{LogLine, Outcome, Source};
use crate::ast::{Branch, Command, CommandKind, FlagChange, Include, Modifier};
use crate::error::{Failure, quoted};
use crate::facts::{DuplicateCheck, Facts};
use crate::flags::FlagList;
use crate::limits::{INCLUDE_DEPTH_MAX, LOG_LINES_MAX, STATEMENT_BYTES_MAX, STATEMENT_STEPS};
use crate::matching::{Budget, OutOfSteps};
use crate::message::{Message, Unreadable};
use crate::octets;
use crate::program::{Named, Program, RunOptions};
use crate::template::{Template, Variable};

/// Why a block ends early.
enum Stop {
    /// `stop`.
    All,
    /// `return`.
    Script,
    /// `break`, with the number of further loops that it ends.
    Loop(usize),
    Failed(String),
    OutOfSteps,
}

impl From<String> for Stop {
    fn from(cause: String) -> Self {
        Self::Failed(cause)
    }
}

impl From<OutOfSteps> for Stop {
    fn from(_: OutOfSteps) -> Self {
        Self::OutOfSteps
    }
}

impl From<Unreadable> for Stop {
    fn from(_: Unreadable) -> Self {
        Self::Failed("the server failed to read the message".to_owned())
    }
}

/// The state of one script in a run.
struct Frame {
    /// The current command.
    source: Source,
    locals: Variables,
    last_match: LastMatch,
}

impl Frame {
    fn new(script: Arc<str>, is_site: bool) -> Self {
        Self {
            source: Source {
                script,
                is_site,
                line: 1,
            },
            locals: Variables::new(),
            last_match: LastMatch::default(),
        }
    }
}

/// The state of one run.
struct Run<'a> {
    program: &'a Program,
    message: &'a Message<'a>,
    facts: &'a Facts,
    field_store: &'a FieldStore,
    /// What the current script has left.
    budget: Budget,
    /// The size of each budget.
    steps_max: u64,
    /// The account's scripts share one budget, wherever they are included.
    account_steps_left: u64,
    /// The most that was taken from one budget.
    steps_taken: u64,
    /// The memory that the current command or test has taken.
    statement_bytes: usize,
    frame: Frame,
    /// The index of the MIME part that the innermost loop has reached.
    current_part: Option<usize>,
    has_read_parts: bool,
    globals: Variables,
    /// The scripts that are running, outermost first.
    stack: Vec<&'a Named>,
    /// The scripts that have begun to run.
    included: Vec<&'a Named>,
    /// The flags of a keep or fileinto that has no `:flags`.
    flags: FlagList,
    actions: Actions,
    duplicate_checks: Vec<DuplicateCheck>,
    failures: Vec<Failure>,
    skipped: Vec<Failure>,
    log: Option<Vec<LogLine>>,
}

pub(crate) fn run(program: &Program, message: &Message<'_>, facts: &Facts, options: RunOptions) -> Outcome {
    let field_store = FieldStore::default();
    let mut run = Run {
        program,
        message,
        facts,
        field_store: &field_store,
        budget: Budget(options.steps_max),
        steps_max: options.steps_max,
        account_steps_left: options.steps_max,
        steps_taken: 0,
        statement_bytes: 0,
        frame: Frame::new("".into(), false),
        current_part: None,
        has_read_parts: false,
        globals: Variables::new(),
        stack: Vec::new(),
        included: Vec::new(),
        flags: FlagList::default(),
        actions: Actions::default(),
        duplicate_checks: Vec::new(),
        failures: Vec::new(),
        skipped: Vec::new(),
        log: options.keeps_log.then(Vec::new),
    };
    run.all_scripts();
    Outcome {
        actions: run.actions.finish(&run.flags),
        failures: run.failures,
        skipped: run.skipped,
        duplicate_checks: run.duplicate_checks,
        log: run.log.unwrap_or_default(),
        steps: run.steps_taken,
    }
}

impl<'a> Run<'a> {
    /// After a failure, the frame stays that of the failed script.
    fn script(&mut self, named: &'a Named) -> Result<(), Stop> {
        let outer = std::mem::replace(&mut self.frame, Frame::new(named.name.clone(), named.is_site));
        let script = named.script.as_ref().map_err(|error| {
            self.frame.source.line = error.position.line;
            error.cause.clone()
        })?;
        self.stack.push(named);
        match self.block(&script.commands) {
            Err(Stop::Script) | Ok(()) => {}
            Err(stop) => return Err(stop),
        }
        self.stack.pop();
        self.frame = outer;
        Ok(())
    }

    fn block(&mut self, commands: &'a [Command]) -> Result<(), Stop> {
        for command in commands {
            self.frame.source.line = command.position.line;
            self.begin_statement()?;
            self.command(&command.kind)?;
        }
        Ok(())
    }

    /// Whether the current script has the legacy language.
    fn is_legacy(&self) -> bool {
        let script = self.stack.last().and_then(|named| named.script.as_ref().ok());
        script.is_some_and(|script| script.language.is_legacy())
    }

    fn begin_statement(&mut self) -> Result<(), Stop> {
        self.statement_bytes = 0;
        Ok(self.budget.spend(STATEMENT_STEPS)?)
    }

    /// Counts memory that the current command or test holds.
    fn hold(&mut self, bytes: usize) -> Result<(), Stop> {
        self.statement_bytes += bytes;
        if self.statement_bytes > STATEMENT_BYTES_MAX {
            Err("the values of the variables are too large".to_owned().into())
        } else {
            Ok(())
        }
    }

    fn log(&mut self, text: impl FnOnce() -> String) {
        if let Some(log) = self.log.as_mut().filter(|log| log.len() < LOG_LINES_MAX) {
            let source = self.frame.source.clone();
            log.push(LogLine { source, text: text() });
        }
    }

    fn command(&mut self, command: &'a CommandKind) -> Result<(), Stop> {
        match command {
            CommandKind::If(branches) => self.branches(branches),
            CommandKind::ForEveryPart(commands) => self.for_every_part(commands),
            CommandKind::Break(outer_loops) => Err(Stop::Loop(*outer_loops)),
            CommandKind::ExtractText(command) => self.extract_text(command),
            CommandKind::Stop => {
                self.log(|| "stop".to_owned());
                Err(Stop::All)
            }
            CommandKind::Return => Err(Stop::Script),
            CommandKind::Fail(cause) => {
                let cause = self.expand(cause)?;
                Err(cause[..cause.floor_char_boundary(400)]
                    .replace(char::is_control, " ")
                    .into())
            }
            CommandKind::Discard => self.discard(),
            CommandKind::Keep { flags, is_legacy } => self.keep(flags.as_deref(), *is_legacy),
            CommandKind::FileInto(command) => self.file_into(command),
            CommandKind::Redirect { address, is_copy } => self.redirect(address, *is_copy),
            CommandKind::Reject { reason, is_extended } => self.reject(reason, *is_extended),
            CommandKind::Vacation(command) => self.vacation(command),
            CommandKind::Notify(command) => self.notify(command),
            CommandKind::AddHeader { name, value, is_last } => self.add_header(name, value, *is_last),
            CommandKind::DeleteHeader(command) => self.delete_header(command),
            CommandKind::Set {
                variable,
                modifiers,
                value,
            } => self.assign(variable, modifiers, value),
            CommandKind::ChangeFlags {
                change,
                variable,
                flags,
            } => self.change_flags(*change, variable.as_ref(), flags),
            CommandKind::Include {
                script,
                is_once,
                is_optional,
            } => self.include(script, *is_once, *is_optional),
        }
    }

    fn branches(&mut self, branches: &'a [Branch]) -> Result<(), Stop> {
        for branch in branches {
            self.frame.source.line = branch.position.line;
            let is_true = self.test(&branch.test)?;
            self.log(|| if is_true { "matches" } else { "does not match" }.to_owned());
            if is_true {
                return self.block(&branch.commands);
            }
        }
        Ok(())
    }

    fn assign(&mut self, variable: &Variable, modifiers: &[Modifier], value: &Template) -> Result<(), Stop> {
        let value = self.expand_octets(value)?.into_owned();
        self.set_modified(variable, modifiers, value)
    }

    fn set_modified(&mut self, variable: &Variable, modifiers: &[Modifier], value: Vec<u8>) -> Result<(), Stop> {
        self.budget.spend(8 * modifiers.len() * value.len())?;
        let value = modifiers.iter().copied().fold(value, modify);
        self.log(|| format!("set {} to {}", variable.name(), quoted(&octets::text(&value))));
        self.set(variable, value)
    }

    /// Parses lists of flags. Each flag is compared with those before it.
    fn flag_list(&mut self, texts: &[impl AsRef<str>]) -> Result<FlagList, Stop> {
        let mut list = FlagList::default();
        for text in texts {
            self.budget.spend(64 * text.as_ref().len())?;
            list.add(text.as_ref());
        }
        Ok(list)
    }

    fn change_flags(
        &mut self,
        change: FlagChange,
        variable: Option<&Variable>,
        flags: &[Template],
    ) -> Result<(), Stop> {
        let before = match (change, variable) {
            (FlagChange::Set, _) => String::new(),
            (_, Some(variable)) => octets::text(self.get(variable)).into_owned(),
            (_, None) => self.flags.to_text(),
        };
        let (mut list, texts) = (self.flag_list(&[before])?, self.expand_all(flags)?);
        let named = self.flag_list(&texts)?.to_text();
        match change {
            FlagChange::Set | FlagChange::Add => list.add(&named),
            FlagChange::Remove => list.remove(&named),
        }
        self.log(|| format!("the flags are now {}", quoted(&list.to_text())));
        match variable {
            Some(variable) => self.set(variable, list.to_text().into())?,
            None => self.flags = list,
        }
        Ok(())
    }

    /// RFC 6609 3.2.
    fn include(&mut self, include: &Include, is_once: bool, is_optional: bool) -> Result<(), Stop> {
        let name = quoted(&include.name);
        let enters_account = !include.is_global && self.is_in_site_rules();
        let script = match self.program.included(include) {
            Some(script) => script,
            None if is_optional => return Ok(()),
            None if enters_account => {
                self.skip(format!("the account has no script {name}"));
                return Ok(());
            }
            None => return Err(format!("the included script {name} does not exist").into()),
        };
        let is_among = |scripts: &[&Named]| scripts.iter().any(|other| std::ptr::eq(*other, script));
        let (is_running, was_included) = (is_among(&self.stack), is_among(&self.included));
        if is_once && (is_running || was_included) {
            return Ok(());
        }
        if is_running {
            return Err(format!("the script {name} includes itself").into());
        }
        if self.stack.len() > INCLUDE_DEPTH_MAX {
            return Err(format!("includes are nested more than {INCLUDE_DEPTH_MAX} deep").into());
        }
        self.included.extend((!was_included).then_some(script));
        self.log(|| format!("include {name}"));
        if enters_account {
            self.isolated(script)
        } else {
            self.script(script)
        }
    }
}
