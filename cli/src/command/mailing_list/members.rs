//! `holdfast mailing-list member`: adds, removes, lists and changes the members of a list.

use std::io::stdout;
use std::path::PathBuf;
use std::process::ExitCode;

use admin_api::mailing_lists::{
    AddMembers, ChangeMember, DeliveryState, MemberAddress, MemberChange, MemberOutcome, NewMember, RemoveMembers,
};
use anyhow::Context;
use clap::builder::BoolishValueParser;
use clap::{ArgGroup, Subcommand};
use encoding_rs::Encoding;
use mail_model::Address;
use mailing_list::limits::MEMBERS_PER_CALL;
use serde::Serialize;
use serde_json::json;
use user_files::members::{self, LeftOut, parse_address};

use super::{counted, find, member_file, member_table, report_change};
use crate::admin_client::{AdminClient, CallError};
use crate::command::{Global, block_on, note};
use crate::exit::{NEEDS_ATTENTION, NOT_DONE};
use crate::limits::IMPORT_ERRORS_SHOWN_MAX;
use crate::{input_file, output};

const ADDED: &str = "added";

/// Add, remove, list and change members
#[derive(Subcommand)]
#[command(after_help = "Example:\n  holdfast mailing-list member add lab@example.org ann@example.org")]
pub(in crate::command) enum Member {
    /// Add members without asking them; those who are members stay as they are
    #[command(
        after_help = "Examples:\n  holdfast mailing-list member add lab@example.org 'Bob Smith <bob@example.net>' --welcome\n  \
        holdfast mailing-list member add lab@example.org --file members.csv\n  \
        holdfast mailing-list member add lab@example.org --file /var/spool/mlmmj/lab\n\n\
        A table has the column address or email, and may have name, state, digest and moderated, as member list --csv writes them.\n\
        --file also reads Sympa's member.dump and subscribers.db.dump, lines of the form ADDRESS NAME, the CSV export of Google Groups,\n\
        and the directory of an mlmmj list. Digests, mail that is off and bouncing addresses stay so. Joined with cat, the files of\n\
        mlmmj no longer say who has mail off: give the directory. Banned and invited addresses are refused. Owners and moderators\n\
        are named, and get no role.\n\
        Exits with status 3 if some lines are refused; the others are added."
    )]
    Add {
        #[command(flatten)]
        given: Given,
        /// They get digests in place of single posts
        #[arg(long)]
        digest: bool,
        /// Their posts wait for a moderator
        #[arg(long)]
        moderated: bool,
        /// Send the list's welcome to each new member
        #[arg(long)]
        welcome: bool,
    },
    /// Remove members, and tell nobody; a member of the list's team is paused instead
    #[command(
        after_help = "Example:\n  holdfast mailing-list member remove lab@example.org bob@example.net\n\n\
        Exits with status 3 if some lines are refused; the others are removed."
    )]
    Remove(Given),
    /// List the members, with their state and bounces
    #[command(after_help = "Example:\n  holdfast mailing-list member list lab@example.org --csv")]
    List {
        /// The address of the list
        list: String,
        /// Write a table that member add --file can read
        #[arg(long)]
        csv: bool,
    },
    /// Change one member
    #[command(
        after_help = "Example:\n  holdfast mailing-list member set lab@example.org bob@example.net --digest yes",
        group(ArgGroup::new("change").args(["digest", "paused", "moderated", "name"]).required(true).multiple(true))
    )]
    Set {
        /// The address of the list
        list: String,
        /// The address of the member
        #[arg(value_name = "ADDRESS")]
        member: String,
        /// Whether the member gets digests in place of single posts
        #[arg(long, value_name = "yes|no", value_parser = BoolishValueParser::new(), hide_possible_values = true)]
        digest: Option<bool>,
        /// Whether mail to the member is stopped; no also enables a member that bounces have disabled
        #[arg(long, value_name = "yes|no", value_parser = BoolishValueParser::new(), hide_possible_values = true)]
        paused: Option<bool>,
        /// Whether the member's posts wait for a moderator
        #[arg(long, value_name = "yes|no", value_parser = BoolishValueParser::new(), hide_possible_values = true)]
        moderated: Option<bool>,
        /// The member's name; an empty text clears it
        #[arg(long, value_name = "TEXT")]
        name: Option<String>,
    },
}

#[derive(clap::Args)]
pub(in crate::command) struct Given {
    /// The address of the list
    list: String,
    /// Addresses, each alone or as 'Name <address>'
    #[arg(value_name = "ADDRESS", required_unless_present = "file")]
    addresses: Vec<String>,
    /// A file with one address on each line, CSV with headings, or the members of another list server; - is standard input
    #[arg(long, value_name = "FILE")]
    file: Option<PathBuf>,
    /// The encoding of a file that is not in UTF-8 or UTF-16, such as windows-1252
    #[arg(long, value_name = "NAME", value_parser = input_file::parse_encoding)]
    encoding: Option<&'static Encoding>,
}

#[derive(Serialize)]
struct Refused {
    /// `None` for an argument.
    line: Option<usize>,
    error: String,
}

/// What a command names.
#[derive(Default)]
struct Input {
    /// The members, each with its line.
    entries: Vec<(Option<usize>, NewMember)>,
    errors: Vec<Refused>,
    /// The owners and moderators in the file, each with the setting for that role.
    roles: Vec<(&'static str, String)>,
}

impl Given {
    fn read(&self, is_removal: bool) -> anyhow::Result<Input> {
        let parse = |text: &String| match parse_address(text) {
            // Earlier releases have stored addresses with invisible characters, and those must be removable.
            Err(_) if is_removal && !text.is_ascii() && Address::new(text).is_ok() => Ok(members::Member {
                address: text.clone(),
                ..members::Member::default()
            }),
            entry => entry,
        };
        let mut parsed = Vec::from_iter(self.addresses.iter().map(|text| (None, parse(text))));
        if let Some(path) = &self.file {
            let entries = member_file::read(path, self.encoding);
            parsed.extend(entries.with_context(|| format!("read {}", path.display()))?);
        }
        let (mut input, has_members) = (Input::default(), parsed.iter().any(|(_, entry)| entry.is_ok()));
        for (line, entry) in parsed {
            match entry {
                Ok(member) => {
                    let key = member.role.map(member_file::setting_of);
                    input.roles.extend(key.map(|key| (key, member.address.clone())));
                    input.entries.push((line, member_file::new_member(member)));
                }
                // A table of those who have unsubscribed is what a removal is given.
                Err(
                    LeftOut::Banned(address)
                    | LeftOut::NotJoined(address, _)
                    | LeftOut::StatusWithoutHeading(address, _),
                ) if is_removal => {
                    let member = NewMember {
                        address,
                        ..NewMember::default()
                    };
                    input.entries.push((line, member));
                }
                Err(LeftOut::OnlyRole(address, role)) if has_members => {
                    input.roles.push((member_file::setting_of(role), address));
                }
                Err(left_out) => {
                    let error = match &left_out {
                        LeftOut::Banned(address) => {
                            format!("{left_out}; to keep that, use holdfast mailing-list set with banned+={address}")
                        }
                        _ => left_out.to_string(),
                    };
                    input.errors.push(Refused { line, error });
                }
            }
        }
        Ok(input)
    }
}

pub(super) fn run(global: &Global, client: &AdminClient, command: &Member) -> anyhow::Result<ExitCode> {
    match command {
        Member::Add {
            given,
            digest,
            moderated,
            welcome,
        } => change_many(global, client, given, ADDED, async |mut members: Vec<NewMember>| {
            for member in &mut members {
                member.is_digest |= *digest;
                member.is_moderated |= *moderated;
            }
            let call = AddMembers {
                list: given.list.clone(),
                members,
                sends_welcome: *welcome,
            };
            client.call_with_retries(&call).await
        }),
        Member::Remove(given) => change_many(global, client, given, "removed", async |members: Vec<NewMember>| {
            let addresses = members.into_iter().map(|member| member.address);
            let call = RemoveMembers {
                list: given.list.clone(),
                members: addresses.map(|address| MemberAddress { address }).collect(),
            };
            client.call_any(&call).await
        }),
        Member::List { list, csv } => {
            let members = global.block_on(member_table::fetch_sorted(client, list))??;
            match (global.json, *csv) {
                (true, _) => output::json(&members)?,
                (false, true) => member_table::write_csv(stdout().lock(), &members)?,
                (false, false) => member_table::show(&members)?,
            }
            Ok(ExitCode::SUCCESS)
        }
        Member::Set {
            list,
            member,
            digest,
            paused,
            moderated,
            name,
        } => {
            let call = ChangeMember {
                list: list.clone(),
                address: member.clone(),
                change: MemberChange {
                    name: name.clone(),
                    is_digest: *digest,
                    is_paused: *paused,
                    is_moderated: *moderated,
                },
            };
            global.block_on(client.call_any(&call))??;
            report_change(global, member, "changed", &format!("{member} is changed in {list}"))?;
            Ok(ExitCode::SUCCESS)
        }
    }
}

/// Why an address was not added or removed, if that needs attention.
pub(in crate::command) fn refusal(address: &str, outcome: MemberOutcome) -> Option<String> {
    let reason = match outcome {
        MemberOutcome::Done | MemberOutcome::Existing | MemberOutcome::Paused => return None,
        MemberOutcome::Absent => "is not a member",
        MemberOutcome::Banned => "is banned by the list",
        MemberOutcome::OwnAddress => "is an address of the list itself",
        MemberOutcome::Invalid => "is not an address",
    };
    Some(format!("{address} {reason}"))
}

/// Sends the given members in batches, and reports the outcome.
fn change_many(
    global: &Global,
    client: &AdminClient,
    given: &Given,
    done: &str,
    send: impl AsyncFn(Vec<NewMember>) -> Result<Vec<MemberOutcome>, CallError>,
) -> anyhow::Result<ExitCode> {
    let list = find(global, client, &given.list)?.address;
    let Input {
        entries,
        mut errors,
        roles,
    } = given.read(done != ADDED)?;
    let (bar, mut outcomes) = (global.progress(), Vec::<MemberOutcome>::new());
    let result = block_on(&bar, async {
        for batch in entries.chunks(MEMBERS_PER_CALL) {
            bar.set_count("members", outcomes.len(), entries.len());
            let members = Vec::from_iter(batch.iter().map(|(_, member)| member.clone()));
            outcomes.extend(Box::pin(send(members)).await?);
        }
        Ok::<(), CallError>(())
    })?;
    drop(bar);
    match result {
        Ok(()) => {}
        Err(error) if outcomes.is_empty() || error.is_uncertain() => return Err(error.into()),
        Err(error) => errors.push(Refused {
            line: entries.get(outcomes.len()).and_then(|(line, _)| *line),
            error: format!("the members from here on are not {done}; repeat the command: {error}"),
        }),
    }
    for ((line, member), outcome) in entries.iter().zip(&outcomes) {
        errors.extend(refusal(&member.address, *outcome).map(|error| Refused { line: *line, error }));
    }
    note_errors(&errors);
    if done == ADDED {
        note_roles(&roles);
    }
    let domain = |address: &str| Some(address.rsplit_once('@')?.1.to_lowercase());
    let is_elsewhere = |(_, member): &(_, NewMember)| domain(&member.address) != domain(&list);
    if done == ADDED && !client.has_token() && client.config().outbound.is_none() && entries.iter().any(is_elsewhere) {
        note("members at other sites get no mail, because the cluster file has no [outbound]");
    }
    let count = |wanted: MemberOutcome| outcomes.iter().filter(|outcome| **outcome == wanted).count();
    let [changed, existing, paused] = [MemberOutcome::Done, MemberOutcome::Existing, MemberOutcome::Paused].map(count);
    let mut parts = vec![format!("{list}: {} {done}", counted(changed, "member"))];
    let is_without_mail = |((_, member), outcome): &(&(_, NewMember), &MemberOutcome)| {
        done == ADDED && **outcome == MemberOutcome::Done && member.state != DeliveryState::Active
    };
    let without_mail = entries.iter().zip(&outcomes).filter(is_without_mail).count();
    parts.extend((without_mail > 0).then(|| format!("{without_mail} of them paused or disabled as in the file")));
    parts.extend((existing > 0).then(|| format!("{existing} already in the list")));
    parts.extend((paused > 0).then(|| format!("{paused} paused instead, because of the list's team")));
    parts.extend((!errors.is_empty()).then(|| format!("{} refused", errors.len())));
    global.report_done(
        &parts.join(", "),
        &json!({"what": list, "done": done, "members": changed, "existing": existing, "paused": paused, "errors": errors}),
    )?;
    Ok(match (errors.len(), changed + existing + paused) {
        (0, _) => ExitCode::SUCCESS,
        (_, 0) => NOT_DONE.into(),
        _ => NEEDS_ATTENTION.into(),
    })
}

/// A file of members must not hand out more than membership, so the administrator decides on these.
fn note_roles(roles: &[(&str, String)]) {
    for (key, address) in roles.iter().take(IMPORT_ERRORS_SHOWN_MAX) {
        note(&output::escaped(&format!(
            "{address} is among the {key} of the old list; to keep that, use holdfast mailing-list set with {key}+={address}"
        )));
    }
    if roles.len() > IMPORT_ERRORS_SHOWN_MAX {
        note(&format!("and {} more roles", roles.len() - IMPORT_ERRORS_SHOWN_MAX));
    }
}

fn note_errors(errors: &[Refused]) {
    for Refused { line, error } in errors.iter().take(IMPORT_ERRORS_SHOWN_MAX) {
        let place = line.map(|line| format!("line {line}: ")).unwrap_or_default();
        note(&output::escaped(&format!("{place}{error}")));
    }
    if errors.len() > IMPORT_ERRORS_SHOWN_MAX {
        let more = errors.len() - IMPORT_ERRORS_SHOWN_MAX;
        note(&format!("and {more} more; --json has all"));
    }
}
