//! `holdfast sieve`: the filters of an account.

mod dry_run;
pub(super) mod files;

use std::fs::File;
use std::io::{Read, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use admin_api::{
    ActivateScript, CheckScript, DeleteScript, GetScript, ListScripts, PutScript, ScriptRow, StopOwnForwarding,
};
use anyhow::{Context, anyhow, bail};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use clap::Subcommand;
use mail_model::limits::SCRIPT_BYTES_MAX;
use sieve::{Language, Script};

use super::{Changed, Global};
use crate::admin_client::{AdminClient, CallError, if_known};
use crate::output::{self, Cell, Rows, Tone};

/// Show, change and test the Sieve filters of accounts
#[derive(Subcommand)]
#[command(after_help = "Example:\n  holdfast sieve put ann@example.org rules rules.sieve --activate")]
pub(super) enum Sieve {
    /// List the scripts of an account, and what its account page has set
    ///
    /// Warnings name invalid addresses, and lines that keep their meaning from before an upgrade.
    #[command(after_help = "Example:\n  holdfast sieve list ann@example.org")]
    List {
        /// An address of the account
        account: String,
    },
    /// Print a script, byte for byte
    #[command(after_help = "Example:\n  holdfast sieve get ann@example.org > rules.sieve")]
    Get {
        /// An address of the account
        account: String,
        /// The name of the script [default: the active one]
        name: Option<String>,
    },
    /// Check a script and store it, in place of one with that name
    #[command(after_help = "Example:\n  holdfast sieve put ann@example.org rules rules.sieve --activate")]
    Put {
        /// An address of the account
        account: String,
        /// The name of the script
        name: String,
        /// The script; - is standard input
        file: PathBuf,
        /// Make it the script that runs
        #[arg(long)]
        activate: bool,
    },
    /// Choose the script that runs
    #[command(after_help = "Example:\n  holdfast sieve activate ann@example.org rules")]
    Activate {
        /// An address of the account
        account: String,
        /// The name of the script
        name: String,
    },
    /// Run no script, and switch off the forwarding that the owner has set on the account page
    #[command(after_help = "Example:\n  holdfast sieve deactivate ann@example.org")]
    Deactivate {
        /// An address of the account
        account: String,
    },
    /// Remove a script that is not active
    #[command(after_help = "Example:\n  holdfast sieve remove ann@example.org old-rules")]
    Remove {
        /// An address of the account
        account: String,
        /// The name of the script
        name: String,
    },
    /// Check a script. Needs no cluster
    ///
    /// It accepts all extensions of this release. sieve put also checks that the cluster offers them.
    #[command(after_help = "Example:\n  holdfast sieve check rules.sieve")]
    Check {
        /// The script; - is standard input
        file: PathBuf,
    },
    Test(dry_run::Test),
}

pub(super) fn run(global: &Global, command: &Sieve) -> anyhow::Result<ExitCode> {
    let client = || global.strict_client();
    let report = |what: &str, done: &str| {
        global.report_done(&output::escaped(&format!("{what}: {done}")), &Changed { what, done })
    };
    match command {
        Sieve::List { account } => list(global, &client()?, account)?,
        Sieve::Get { account, name } => get(global, &client()?, account, name.clone())?,
        Sieve::Put {
            account,
            name,
            file,
            activate,
        } => {
            let (source, client) = (read_valid_script(file, Language::LATEST)?, client()?);
            let answer = global.block_on(client.call_any(&check_call(account, &source, false)))?;
            if let Some(error) = script_error(answer, &source)? {
                bail!("{}, {error}", file.display());
            }
            global.block_on(client.call_any(&put_call(account, name, &source, *activate)))??;
            report(name, if *activate { "stored and active" } else { "stored" })?;
        }
        Sieve::Activate { account, name } => {
            global.block_on(client()?.call_any(&activate_call(account, Some(name))))??;
            report(name, "active")?;
        }
        Sieve::Deactivate { account } => {
            let client = client()?;
            global.block_on(client.call_any(&activate_call(account, None)))??;
            global.block_on(client.call_any(&StopOwnForwarding {
                account: account.clone(),
            }))??;
            report(account, "no script is active")?;
        }
        Sieve::Remove { account, name } => {
            let call = DeleteScript {
                account: account.clone(),
                name: name.clone(),
            };
            global.block_on(client()?.call_any(&call))??;
            report(name, "removed")?;
        }
        Sieve::Check { file } => {
            read_valid_script(file, Language::LATEST)?;
            report(&file.display().to_string(), "valid")?;
        }
        Sieve::Test(test) => return dry_run::run(global, test),
    }
    Ok(ExitCode::SUCCESS)
}

pub(super) fn put_call(account: &str, name: &str, source: &[u8], activate: bool) -> PutScript {
    PutScript {
        account: account.to_owned(),
        name: name.to_owned(),
        script_base64: STANDARD.encode(source),
        activate,
        is_import: false,
    }
}

pub(super) fn check_call(account: &str, source: &[u8], is_import: bool) -> CheckScript {
    CheckScript {
        account: account.to_owned(),
        script_base64: STANDARD.encode(source),
        is_import,
    }
}

/// Reads the answer to [`CheckScript`]. A node that does not know the call has only the legacy language.
pub(super) fn script_error(
    answer: Result<Option<String>, CallError>,
    source: &[u8],
) -> Result<Option<String>, CallError> {
    let legacy_error = || {
        Script::compile(source, Language::LEGACY)
            .err()
            .map(|error| error.to_string())
    };
    Ok(if_known(answer)?.unwrap_or_else(legacy_error))
}

fn activate_call(account: &str, name: Option<&String>) -> ActivateScript {
    ActivateScript {
        account: account.to_owned(),
        name: name.cloned(),
    }
}

/// Reads at most one byte more than a script may have.
fn read_script(input: impl Read) -> std::io::Result<Vec<u8>> {
    let mut source = Vec::new();
    input
        .take(SCRIPT_BYTES_MAX as u64 + 1)
        .read_to_end(&mut source)
        .map(|_| source)
}

fn read_valid_script(file: &Path, language: Language) -> anyhow::Result<Vec<u8>> {
    let source = if file == Path::new("-") {
        read_script(std::io::stdin())
    } else {
        File::open(file).and_then(read_script)
    };
    let source = source.with_context(|| format!("read the script in {}", file.display()))?;
    // A script of the legacy language is one that is stored already.
    let compile = if language.is_legacy() {
        Script::compile_stored
    } else {
        Script::compile
    };
    compile(&source, language).map_err(|error| anyhow!("{}, {error}", file.display()))?;
    Ok(source)
}

fn list(global: &Global, client: &AdminClient, account: &str) -> anyhow::Result<()> {
    let account = account.to_owned();
    let report = global.block_on(client.call_any(&ListScripts { account }))??;
    if global.json {
        return output::json(&report);
    }
    let row = |script: &ScriptRow| -> Vec<Cell> {
        let state = if script.is_active {
            Tone::Good.cell("active")
        } else {
            Tone::Faint.cell("inactive")
        };
        vec![script.name.as_str().into(), state, output::bytes(script.bytes).into()]
    };
    output::rows(&Rows {
        kind: Some("script"),
        header: &["SCRIPT", "STATE", "SIZE"],
        rows: &Vec::from_iter(report.scripts.iter().map(row)),
        empty_text: "no scripts",
    })?;
    output::gap()?;
    let forwarding = report.forward_to.map_or("off".to_owned(), |to| format!("to {to}"));
    let settings = format!(
        "account page: vacation reply {}, forwarding {forwarding}",
        report.vacation_state
    );
    output::line(&output::escaped(&settings))?;
    let warn = |text: String| {
        output::line(&format!(
            "{} {}",
            Tone::Warning.paint("warning:"),
            output::escaped(&text)
        ))
    };
    for script in &report.scripts {
        for warning in &script.warnings {
            warn(format!("script {:?}, {warning}", script.name))?;
        }
    }
    if let Some(error) = report.forward_error {
        warn(format!("the account page forwards no mail, because {error}"))?;
    }
    Ok(())
}

fn get(global: &Global, client: &AdminClient, account: &str, name: Option<String>) -> anyhow::Result<()> {
    let account = account.to_owned();
    let name = match name {
        Some(name) => name,
        None => {
            let report = global.block_on(client.call_any(&ListScripts {
                account: account.clone(),
            }))??;
            let active = report.scripts.into_iter().find(|script| script.is_active);
            active
                .context("no script is active: name one from holdfast sieve list")?
                .name
        }
    };
    let source = STANDARD.decode(global.block_on(client.call_any(&GetScript { account, name }))??)?;
    let text = sieve::readable_text(&source);
    if global.json {
        output::json(&text)
    } else if output::is_terminal() {
        Ok(text
            .lines()
            .try_for_each(|line| output::line(&output::escaped(&line.replace('\t', "    "))))?)
    } else {
        Ok(std::io::stdout().write_all(&source)?)
    }
}
