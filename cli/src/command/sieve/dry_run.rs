//! `holdfast sieve test`: what a script would do with a message.

use std::fs::File;
use std::path::PathBuf;
use std::process::ExitCode;

use anyhow::{Context, anyhow};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use mail_model::{Address, Domain, InternalDate, Mailbox, SpecialUse, TypedAddress};
use serde::Serialize;
use sieve::{
    Action, ActionKind, Content, Facts, KnownMailbox, Language, Message, Outcome, Program, RunOptions, Settings,
};
use user_files::date;

use super::{read_script, read_valid_script};
use crate::command::Global;
use crate::command::filter::read_message;
use crate::exit::NEEDS_ATTENTION;
use crate::output;

/// Show what a script would do with a message, line by line. Needs no cluster, and delivers nothing
///
/// An included script is read from NAME.sieve next to the script. The cluster's own scripts do not run, no message is a duplicate, and
/// only the usual folders exist. Whether the cluster allows an address of `redirect` or `notify` shows only at delivery.
#[derive(clap::Args)]
#[command(
    after_help = "Example:\n  holdfast sieve test rules.sieve message.eml --to ann+lists@example.org\n\n\
    Exit status: 0 the script runs; 1 it is invalid, or a file cannot be read; 2 wrong usage; 3 it fails on this message"
)]
pub(in crate::command) struct Test {
    /// The script; - is standard input
    script: PathBuf,
    /// The message with its header
    message: PathBuf,
    /// The sender in MAIL FROM; '' for a bounce [default: Return-Path, else From]
    #[arg(long, value_name = "ADDRESS")]
    from: Option<String>,
    /// The recipient in RCPT TO [default: Delivered-To, else To]
    #[arg(long, value_name = "ADDRESS")]
    to: Option<String>,
    /// Deliver it at noon of this day [default: now]
    #[arg(long, value_name = "DAY")]
    date: Option<String>,
    /// Run it as a script that was saved before the upgrade to release 0.25: keep stores spam in INBOX, and some extensions are missing
    #[arg(long)]
    legacy: bool,
}

/// One line of the result.
#[derive(Serialize)]
struct Line {
    script: Option<String>,
    line: Option<u32>,
    text: String,
}

#[derive(Serialize)]
struct Report {
    steps: Vec<Line>,
    failure: Option<Line>,
    actions: Vec<Line>,
}

impl Line {
    fn new(source: Option<&sieve::Source>, text: String) -> Self {
        Self {
            script: source.map(|source| source.script.to_string()),
            line: source.map(|source| source.line),
            text,
        }
    }

    fn print(&self) -> std::io::Result<()> {
        let place = self
            .script
            .as_ref()
            .zip(self.line)
            .map(|(script, line)| format!("{script}:{line}: "));
        output::line(&output::escaped(&format!(
            "  {}{}",
            place.unwrap_or_default(),
            self.text
        )))
    }
}

pub(super) fn run(global: &Global, test: &Test) -> anyhow::Result<ExitCode> {
    let program = test.program()?;
    let bytes =
        read_message(&test.message).with_context(|| format!("read the message in {}", test.message.display()))?;
    let content = Content::from_bytes(&bytes);
    let message = Message::new(b"", &content);
    let options = RunOptions {
        keeps_log: true,
        ..RunOptions::default()
    };
    let Outcome {
        actions,
        failures,
        skipped,
        log,
        ..
    } = program.run(&message, &test.facts(&message)?, options);
    let report = Report {
        steps: log
            .into_iter()
            .map(|line| Line::new(Some(&line.source), line.text))
            .collect(),
        failure: (failures.into_iter().chain(skipped).next())
            .map(|failure| Line::new(Some(&failure.at), failure.cause)),
        actions: actions
            .iter()
            .map(|action| Line::new(action.source.as_ref(), describe(action)))
            .collect(),
    };
    if global.json {
        output::json(&report)?;
    } else {
        for (heading, lines) in [
            ("Steps:", &report.steps[..]),
            ("The script fails:", report.failure.as_slice()),
            ("Result:", &report.actions),
        ] {
            lines.first().map_or(Ok(()), |_| output::line(heading))?;
            lines.iter().try_for_each(Line::print)?;
        }
    }
    Ok(report.failure.map_or(ExitCode::SUCCESS, |_| NEEDS_ATTENTION.into()))
}

fn describe(action: &Action) -> String {
    match &action.kind {
        ActionKind::LegacyKeep(_) => format!("{action} (in INBOX, even spam)"),
        ActionKind::Notify(notification) => format!("{action} with the subject {:?}", notification.subject),
        _ => action.to_string(),
    }
}

impl Test {
    fn program(&self) -> anyhow::Result<Program> {
        let name = self.script.file_stem().unwrap_or_default().to_string_lossy();
        let mut program = Program::new(Default::default(), Some(&name), &Settings::default());
        let language = if self.legacy {
            Language::LEGACY
        } else {
            Language::LATEST
        };
        program.add(&name, &read_valid_script(&self.script, language)?, language);
        while let Some(name) = program.next_missing() {
            let file = self.script.with_file_name(format!("{}.sieve", name.replace('/', "_")));
            if let Ok(source) = File::open(file).and_then(read_script) {
                program.add(&name, &source, language);
            }
        }
        Ok(program)
    }

    fn facts(&self, message: &Message<'_>) -> anyhow::Result<Facts> {
        for text in self.from.iter().chain(&self.to).filter(|text| !text.is_empty()) {
            TypedAddress::parse_bare(text).with_context(|| format!("{text:?} is not an address"))?;
        }
        let in_header = |names: [&str; 2]| names.iter().find_map(|name| message.first_address(name));
        let sender = self
            .from
            .clone()
            .or_else(|| in_header(["Return-Path", "From"]))
            .unwrap_or_default();
        let recipient = self.to.clone().or_else(|| in_header(["Delivered-To", "To"]));
        let recipient = recipient.unwrap_or_else(|| "recipient@example.org".to_owned());
        let own = Address::new(&recipient).with_context(|| format!("{recipient:?} is not an address"))?;
        let sender = (!sender.is_empty())
            .then(|| Mailbox::parse(&sender).with_context(|| format!("{sender:?} is not an address")));
        let usual = SpecialUse::DEFAULTS.map(|special| (special.mailbox(), vec![special]));
        let known = |(name, uses): (&str, _)| KnownMailbox {
            name: name.to_owned(),
            uses,
        };
        Ok(Facts {
            host: Domain::new("localhost").ok(),
            own_addresses: vec![own.split_detail().map_or(own.clone(), |(base, _)| base)],
            mailboxes: usual.into_iter().chain([("INBOX", Vec::new())]).map(known).collect(),
            ..Facts::new(sender.transpose()?, recipient, self.now()?)
        })
    }

    fn now(&self) -> anyhow::Result<InternalDate> {
        let (zone, mut now) = (TimeZone::system(), Timestamp::now());
        if let Some(text) = &self.date {
            let day = date::parse(text, None).map_err(|cause| anyhow!("{text:?} {cause}"))?;
            now = zone.to_timestamp(day.at(12, 0, 0, 0))?;
        }
        Ok(InternalDate {
            utc_seconds: now.as_second(),
            offset_minutes: i16::try_from(zone.to_offset(now).seconds() / 60)?,
        })
    }
}
