//! `holdfast ldap`: the applications that bind to the LDAP server, its entries as LDIF, and copies from another server.

mod export;
pub(super) mod names;
mod source;
mod sync;

use std::process::ExitCode;

use admin_api::{ApplicationRow, ListApplications, RemoveApplication, SetApplication};
use anyhow::Context;
use clap::Subcommand;
use cluster_config::LdapConfig;
use mail_model::Level;
use serde::Serialize;

use super::{Changed, Global, level, note};
use crate::admin_client::AdminClient;
use crate::output::{self, Cell, Rows};

/// Manage the websites that use LDAP, export its entries, and copy accounts from another server
#[derive(Subcommand)]
#[command(after_help = "Examples:\n  holdfast ldap application add wiki\n  holdfast ldap export\n  holdfast ldap sync")]
pub(super) enum Ldap {
    #[command(subcommand)]
    Application(Application),
    /// Write all persons and teams to standard output, as LDIF that account import reads; passwords are not included
    #[command(after_help = "Example:\n  holdfast ldap export")]
    Export,
    Sync(sync::SyncArguments),
    #[command(subcommand)]
    Source(source::Source),
}

/// Manage the websites and programs that search LDAP with a password of their own
#[derive(Subcommand)]
#[command(after_help = "Example:\n  holdfast ldap application add wiki")]
pub(super) enum Application {
    /// Add an application, and show its DN and password once
    #[command(after_help = "Example:\n  holdfast ldap application add wiki")]
    Add {
        /// A name of your choice
        name: String,
    },
    /// Replace the password of an application, and show the new one once
    #[command(after_help = "Example:\n  holdfast ldap application password wiki")]
    Password {
        /// The application
        name: String,
    },
    /// List all applications
    #[command(after_help = "Example:\n  holdfast ldap application list")]
    List,
    /// Remove an application
    #[command(after_help = "Example:\n  holdfast ldap application remove wiki")]
    Remove {
        /// The application
        name: String,
    },
}

#[derive(Serialize)]
struct Credentials<'a> {
    name: &'a str,
    dn: String,
    password: String,
}

pub(super) fn run(global: &Global, command: &Ldap) -> anyhow::Result<ExitCode> {
    let client = &AdminClient::new(global.cluster()?)?;
    match command {
        Ldap::Sync(arguments) => return sync::run(global, client, arguments),
        Ldap::Source(command) => return source::run(global, client, command),
        Ldap::Export => export::run(global, client, server_config(global, client)?)?,
        Ldap::Application(command) => application(global, client, server_config(global, client)?, command)?,
    }
    Ok(ExitCode::SUCCESS)
}

/// Fails unless the cluster serves LDAP.
fn server_config<'a>(global: &Global, client: &'a AdminClient) -> anyhow::Result<&'a LdapConfig> {
    let config = client.config().ldap.as_ref().with_context(|| {
        let page = cluster_config::page("docs/admin/ldap.md");
        format!("the cluster file has no table [ldap]; {page} says how to add it")
    })?;
    global.block_on(level::ensure_reached(client, Level::LDAP))??;
    Ok(config)
}

fn application(
    global: &Global,
    client: &AdminClient,
    config: &LdapConfig,
    command: &Application,
) -> anyhow::Result<()> {
    match command {
        Application::Add { name } => set_password(global, client, config, name, true),
        Application::Password { name } => set_password(global, client, config, name, false),
        Application::List => list(global, client, config),
        Application::Remove { name } => {
            global.block_on(client.call_any(&RemoveApplication { name: name.clone() }))??;
            let text = format!("application {} is removed", output::escaped(name));
            global.report_done(
                &text,
                &Changed {
                    what: name,
                    done: "removed",
                },
            )
        }
    }
}

fn set_password(
    global: &Global,
    client: &AdminClient,
    config: &LdapConfig,
    name: &str,
    is_new: bool,
) -> anyhow::Result<()> {
    let call = SetApplication {
        name: name.to_owned(),
        is_new,
    };
    let (dn, password) = (
        names::application(config, name),
        global.block_on(client.call_any(&call))??.0,
    );
    if global.json {
        return output::json(&Credentials { name, dn, password });
    }
    output::line(&format!("bind DN   {dn}\npassword  {password}"))?;
    if !global.quiet {
        note("copy the password into the application now: it cannot be shown again");
    }
    Ok(())
}

fn list(global: &Global, client: &AdminClient, config: &LdapConfig) -> anyhow::Result<()> {
    let applications = global.block_on(client.fetch_all(ListApplications { after: None }))??;
    if global.json {
        return output::json(&applications);
    }
    let row = |row: &ApplicationRow| {
        let dn = names::application(config, &row.name);
        Vec::from([row.name.clone(), dn, output::time(row.created_ms)].map(Cell::from))
    };
    Ok(output::rows(&Rows {
        kind: None,
        header: &["APPLICATION", "BIND DN", "ADDED (UTC)"],
        rows: &Vec::from_iter(applications.iter().map(row)),
        empty_text: "there are no applications: holdfast ldap application add NAME adds one",
    })?)
}
