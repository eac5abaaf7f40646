//! `holdfast class`: classes of shelves, and the groups and domains that use them.

use admin_api::{ClassRow, ListClasses, SetClass};
use clap::{Args, Subcommand};

use super::{Changed, Global};
use crate::admin_client::AdminClient;
use crate::output::{self, Cell, Rows};

/// Keep groups on one kind of shelf, such as fast or bulk, and send a domain's new accounts there
#[derive(Subcommand)]
#[command(after_help = "Examples:\n  holdfast class list\n  holdfast class set fast --group 1,2")]
pub(super) enum Class {
    /// List the classes with their shelves, groups and domains
    #[command(after_help = "Example:\n  holdfast class list")]
    List,
    /// Give shelves a class, bind groups to it, or make it the default of domains
    ///
    /// The replicas of a bound group move to shelves of the class at once, as far as those are as safe and have space. holdfast
    /// status says if that is not possible. Other groups may use any shelf. No account moves.
    #[command(
        after_help = "Examples:\n  holdfast class set fast --shelf n1/ssd,n2/ssd,n3/ssd --group 1,2\n  \
        holdfast class set fast --domain example.org"
    )]
    Set {
        /// The class: lower-case letters, digits and hyphens
        class: String,
        #[command(flatten)]
        subjects: Subjects,
    },
    /// Remove the class of shelves, groups or domains
    #[command(after_help = "Example:\n  holdfast class unset --group 2")]
    Unset(Subjects),
}

#[derive(Args)]
#[group(required = true, multiple = true)]
pub(super) struct Subjects {
    /// Shelves, separated by commas
    #[arg(long = "shelf", value_name = "NODE/SHELF", value_delimiter = ',')]
    shelves: Vec<String>,
    /// Mail groups, separated by commas
    #[arg(long = "group", value_name = "N", value_delimiter = ',')]
    groups: Vec<u32>,
    /// Domains, separated by commas; their new accounts go to the groups of the class
    #[arg(long = "domain", value_name = "DOMAIN", value_delimiter = ',')]
    domains: Vec<String>,
}

pub(super) fn run(global: &Global, command: &Class) -> anyhow::Result<()> {
    let client = global.client()?;
    let (class, subjects, done) = match command {
        Class::List => return list(global, &client),
        Class::Set { class, subjects } => (Some(class.clone()), subjects, "set"),
        Class::Unset(subjects) => (None, subjects, "unset"),
    };
    let call = SetClass {
        class,
        shelves: subjects.shelves.clone(),
        groups: subjects.groups.clone(),
        domains: subjects.domains.clone(),
    };
    global.block_on(client.call_any(&call))??;
    let text = format!("the class is {done}; holdfast plan show lists the replicas that move");
    global.report_done(&text, &Changed { what: "class", done })
}

fn list(global: &Global, client: &AdminClient) -> anyhow::Result<()> {
    let classes = global.block_on(client.call_any(&ListClasses {}))??;
    if global.json {
        return output::json(&classes);
    }
    let row = |row: ClassRow| {
        let groups = Vec::from_iter(row.groups.iter().map(u32::to_string));
        let texts = [
            row.class,
            row.shelves.join(" "),
            groups.join(" "),
            row.domains.join(" "),
        ];
        texts.map(Cell::from).to_vec()
    };
    Ok(output::rows(&Rows {
        kind: None,
        header: &["CLASS", "SHELVES", "GROUPS", "DOMAINS"],
        rows: &Vec::from_iter(classes.into_iter().map(row)),
        empty_text: "There are no classes. holdfast class set adds one.",
    })?)
}
