//! `holdfast backup restore`: starts a restore job on a node, and follows its progress.

use std::path::PathBuf;
use std::process::ExitCode;

use admin_api::{
    GetLabel, GetRestore, Password, RestoreReport, RestoreSpec, RestoredAccount, RestoredFolder, StartCalendarsRestore,
    StartContactsRestore, StartRestore,
};
use anyhow::{Context, anyhow, bail, ensure};
use backup_archive::destination::Address;
use backup_archive::{KeyId, Label};
use clap::builder::RangedU64ValueParser;
use clap::{ArgGroup, Args};
use cluster_config::NodeConfig;
use cluster_config::limits::{RESTORED_DAYS_DEFAULT, RESTORED_DAYS_MAX};
use mail_model::{ClusterId, CollectionKind};
use serde_json::json;
use tokio::time::{Instant, sleep};

use super::access::{KeyOption, LocationOptions};
use super::rebuild::{self, RestoreSource};
use super::{new_holder, restored_members};
use crate::admin_client::{AdminClient, CallError, if_known};
use crate::command::mailbox::deleted::{counted, describe_existing_copies, non_empty_text};
use crate::command::{Global, block_on, moment, note};
use crate::exit::{NEEDS_ATTENTION, UNCERTAIN};
use crate::limits::{NOTE_NAMES_SHOWN_MAX, RESTORE_POLL_INTERVAL, RESTORE_REPLY_TIMEOUT};
use crate::output::{self, Cell, Rows};
use crate::progress::Progress;
use crate::shell;

/// Restore mail, contacts, calendars or the whole cluster from an archive, to any point in time
#[derive(Args)]
#[command(
    group(ArgGroup::new("what").args(["account", "all_accounts", "cluster"]).required(true)),
    group(ArgGroup::new("only_contacts").args(["contacts", "book"]).multiple(true)
        .conflicts_with_all(["folder", "from", "subject", "show", "keep_days", "copies", "members_csv"])),
    group(ArgGroup::new("only_calendars").args(["calendars", "calendar"]).multiple(true)
        .conflicts_with_all(["contacts", "book", "folder", "from", "subject", "show", "keep_days", "copies", "members_csv"])),
    group(ArgGroup::new("into_account").args(["in_place", "contacts", "book", "calendars", "calendar"]).multiple(true)),
    mut_arg("cluster", |cluster| cluster.conflicts_with_all(["contacts", "book", "calendars", "calendar", "folder", "from", "subject", "to", "show", "keep_days", "in_place", "copies", "over_quota", "members_csv"])),
    after_help = "\
The mail goes below a folder such as 'Restored 2026-03-01 14.30.00', which does not count towards the quota and expires automatically. Mail clients \
find it only by its name, unless you give --show. With --in-place, missing mail is restored into its original folders. A whole account \
then also gets its scripts, cards and events back; overwritten ones come beside the present ones. No script or forwarding is switched on.
--contacts and --book restore only the cards that the account lacks, into their books, and no mail. --calendars and --calendar do \
the same for events. A restore books rooms again, and invites no person.
At the end the node compares the result with the archive, and the tool names whatever is not there.
A restore is refused, or stops, before a shelf gets so full that deleted mail is dropped early. --dry-run shows what it needs.
A node reads the archive, so a directory has to be on one of them. That node gets the backup key, and keeps it in memory only.
Repeating the command with the exact --at that it printed resumes an interrupted restore without duplicates.
With --cluster it creates a new cluster, and asks for the recovery key unless --key names a file. It reads the whole state \
first, and exits with 3 if bodies or accounts are incomplete or a log ends early. If the archive has lost them, it proceeds only with --accept-gap.

Examples:
  holdfast backup restore /mnt/backup --account ann@example.org --folder Projects --at yesterday --show
  holdfast backup restore /mnt/backup --account ann@example.org --at '2026-03-01 14:30' --in-place
  holdfast backup restore /mnt/backup --account bob@example.org --at 30d --subject budget --to ann@example.org
  holdfast backup restore /mnt/backup --account ann@example.org --book Club --at 7d
  holdfast backup restore /mnt/backup --cluster --node n1

Exit status: 0 done; 1 nothing was done; 3 done in part, or something is missing; 5 the outcome is unknown"
)]
pub(in crate::command) struct Restore {
    /// The location of the archive; s3://BUCKET/PREFIX@versions reads the originals of overwritten and deleted files
    pub(super) place: Address,
    /// A former or current address of the account; repeatable
    #[arg(long, value_name = "ADDRESS", value_parser = non_empty_text)]
    account: Vec<String>,
    /// All accounts that existed at that time, except those with the copies of a case
    #[arg(long, conflicts_with_all = ["to", "folder"])]
    all_accounts: bool,
    /// The point in time: 2h, 7d, yesterday, or '2026-03-01 14:30:05'; in UTC, unless a zone such as Europe/Berlin follows
    /// [default: the latest archived state]
    #[arg(long, value_name = "TIME", value_parser = moment::parse)]
    at: Option<u64>,
    /// If the time falls in a gap of the archive or after its end, use the last state before that time. With --cluster, also
    /// continue without messages that the archive has lost
    #[arg(long)]
    accept_gap: bool,
    /// Only this folder and its subfolders, by its name at that time; repeatable
    #[arg(long, value_name = "NAME", value_parser = non_empty_text)]
    folder: Vec<String>,
    /// Only mail with this text in the name or address of its sender, ignoring case
    #[arg(long, visible_alias = "sender", value_name = "TEXT", value_parser = non_empty_text)]
    from: Option<String>,
    /// Only mail with this text in its subject, ignoring case
    #[arg(long, value_name = "TEXT", value_parser = non_empty_text)]
    subject: Option<String>,
    /// Only the address books and cards that the account lacks, and no mail
    #[arg(long)]
    contacts: bool,
    /// Like --contacts, for this address book, by its title at that time; repeatable
    #[arg(long, value_name = "TITLE", value_parser = non_empty_text, conflicts_with = "all_accounts")]
    book: Vec<String>,
    /// Only the calendars and events that the account lacks, and no mail
    #[arg(long)]
    calendars: bool,
    /// Like --calendars, for this calendar, by its title at that time; repeatable
    #[arg(long, value_name = "TITLE", value_parser = non_empty_text, conflicts_with = "all_accounts")]
    calendar: Vec<String>,
    /// Restore the mail into this account. With --in-place, a mailing list also gets the members that it lacks
    #[arg(long, value_name = "ADDRESS", value_parser = non_empty_text)]
    to: Option<String>,
    /// Subscribe the restored folders, and let mail clients list them
    #[arg(long)]
    show: bool,
    /// Days until the restored folders expire
    #[arg(long, value_name = "DAYS", default_value_t = RESTORED_DAYS_DEFAULT,
          value_parser = RangedU64ValueParser::<u32>::new().range(1..=u64::from(RESTORED_DAYS_MAX)))]
    keep_days: u32,
    /// Restore missing mail into its original folders
    #[arg(long, conflicts_with_all = ["show", "keep_days"])]
    in_place: bool,
    /// With --in-place: also restore messages that were moved to another folder, such as Trash
    #[arg(long, requires = "in_place")]
    copies: bool,
    /// With --in-place, --contacts or --calendars: restore even beyond the quota; the account then refuses new mail until it is below its quota
    #[arg(long, requires = "into_account")]
    over_quota: bool,
    /// For one mailing list: write the members that it has lost to this new file, even with --dry-run
    #[arg(long, value_name = "FILE", conflicts_with = "all_accounts")]
    members_csv: Option<PathBuf>,
    /// Show what would be restored, and change nothing
    #[arg(long)]
    dry_run: bool,
    #[command(flatten)]
    key: KeyOption,
    #[command(flatten)]
    whole: rebuild::Options,
    #[command(flatten)]
    options: LocationOptions,
}

impl Restore {
    fn to_request(&self) -> RestoreSpec {
        RestoreSpec {
            accounts: (!self.all_accounts).then(|| self.account.clone()),
            folders: self.folder.clone(),
            from: self.from.clone(),
            subject: self.subject.clone(),
            at_ms: self.at,
            accept_gap: self.accept_gap,
            to: self.to.clone(),
            in_place: self.in_place,
            copies: self.copies,
            over_quota: self.over_quota,
            keep_days: self.keep_days,
            show: self.show,
            dry_run: self.dry_run,
            with_members: self.members_csv.is_some() || self.adds_members(),
        }
    }

    /// Set if it restores address books or calendars, and no mail.
    fn only_kind(&self) -> Option<CollectionKind> {
        let books = (self.contacts || !self.book.is_empty()).then_some(CollectionKind::Books);
        books.or((self.calendars || !self.calendar.is_empty()).then_some(CollectionKind::Calendars))
    }

    /// Starts the job, and returns its number.
    async fn start(&self, client: &AdminClient, node: &NodeConfig, call: &StartRestore) -> anyhow::Result<u64> {
        let (job, what) = match self.only_kind() {
            None => return Ok(client.call(node, call).await?),
            Some(CollectionKind::Books) => {
                let (restore, books) = (call.clone(), self.book.clone());
                let call = StartContactsRestore { restore, books };
                (client.call(node, &call).await, "contacts")
            }
            Some(CollectionKind::Calendars) => {
                let (restore, calendars) = (call.clone(), self.calendar.clone());
                let call = StartCalendarsRestore { restore, calendars };
                (client.call(node, &call).await, "calendars")
            }
        };
        if_known(job)?.with_context(|| format!("node {} cannot restore {what} without mail: upgrade it", node.name))
    }

    /// Whether the list that `--to` names gets the former members.
    fn adds_members(&self) -> bool {
        let is_whole = self.folder.is_empty() && self.from.is_none() && self.subject.is_none();
        self.to.is_some() && self.in_place && is_whole && self.only_kind().is_none() && !self.dry_run
    }
}

/// Finds a node that can read an archive, and reads the key. Also returns the request that names the archive. Without location
/// options, the node uses its own credential for the location.
pub(in crate::command) fn reach_archive<'c>(
    global: &Global,
    client: &'c AdminClient,
    (place, options): (&Address, &LocationOptions),
    key: &KeyOption,
) -> anyhow::Result<(&'c NodeConfig, GetLabel, Password)> {
    let credential = match options.credential(place) {
        // A token may only use the node's credential, also for a directory, and whatever the environment has.
        _ if client.has_token() && !options.is_specified() => None,
        Err(_) if !options.is_specified() => None,
        credential => Some(serde_json::to_string(&credential?)?),
    };
    let archive = GetLabel {
        place: place.to_string(),
        place_password: credential.map(Password),
    };
    let (node, label) = global.block_on(find_node_for_archive(client, &archive))??;
    Ok((node, archive, Password(key.key(global, &label)?.to_string())))
}

pub(super) fn run(global: &Global, restore: &Restore) -> anyhow::Result<ExitCode> {
    if restore.whole.cluster {
        let source = RestoreSource {
            place: &restore.place,
            access: &restore.options,
            key: &restore.key,
            at: restore.at,
            accepts_gap: restore.accept_gap,
        };
        return rebuild::run(global, &source, &restore.whole, restore.dry_run);
    }
    restore.at.map_or(Ok(()), moment::ensure_past)?;
    if let Some(file) = &restore.members_csv {
        ensure!(
            restore.account.len() == 1,
            "--members-csv takes the members of one list"
        );
        ensure!(
            !file.exists(),
            "{} exists: give --members-csv a new file",
            file.display()
        );
    }
    let client = global.strict_client()?;
    let (node, archive, key_password) =
        reach_archive(global, &client, (&restore.place, &restore.options), &restore.key)?;
    let call = StartRestore {
        archive,
        key_password,
        order: restore.to_request(),
    };
    if let Some(at_ms) = restore.at.filter(|_| !global.quiet) {
        note(&format!("the exact time is --at {}", moment::format_exact(at_ms)));
    }
    new_holder::confirm(global, &client, &call.order)?;
    let (progress, mut report) = (global.progress(), RestoreReport::default());
    let follow_result = block_on(&progress, async {
        let job = restore.start(&client, node, &call).await?;
        anyhow::Ok(follow((&client, node), job, &progress, &mut report).await)
    })??;
    drop(progress);
    let is_outcome_unknown = follow_result.is_err();
    report.trouble = follow_result.err().map(|error| error.to_string()).or(report.trouble);
    if let ([account], None) = (&mut report.accounts[..], &report.trouble)
        && account.trouble.is_none()
        && call.order.with_members
    {
        let wishes = (restore.members_csv.as_deref(), restore.adds_members());
        let outcome = restored_members::deliver(global, &client, wishes, account, &report.members);
        account.trouble = outcome.err().map(|error| format!("{error:#}"));
    }

    let problems = report.accounts.iter().filter_map(|account| {
        let text = account.trouble.as_ref()?;
        Some(output::escaped(&format!("{}: {text}", account.address)))
    });
    let problems: Vec<_> = problems.chain(report.trouble.as_deref().map(output::escaped)).collect();
    let was_processed = |account: &RestoredAccount| account.has_changed || account.trouble.is_none();
    if !is_outcome_unknown && !report.accounts.iter().any(was_processed) {
        ensure!(problems.is_empty(), problems.join("\n"));
        bail!("there was no account at that time");
    }
    if problems.is_empty() {
        ensure_something_matches(restore, &report)?;
    }
    show(global, restore, &report)?;
    problems.iter().for_each(|text| note(text));
    if !problems.is_empty() {
        note(&format!(
            "the restore is incomplete: {} restores the rest",
            retry_command(restore, &report)
        ));
    }
    let has_unaccepted_gap = !restore.accept_gap && report.accounts.iter().any(|account| account.is_before_gap);
    let is_complete = problems.is_empty() && !has_unaccepted_gap && report.accounts.iter().all(is_fully_restored);
    Ok(match (is_outcome_unknown, is_complete) {
        (true, _) => UNCERTAIN.into(),
        (false, false) => NEEDS_ATTENTION.into(),
        (false, true) => ExitCode::SUCCESS,
    })
}

fn ensure_something_matches(restore: &Restore, report: &RestoreReport) -> anyhow::Result<()> {
    let is_empty = |account: &RestoredAccount| match restore.only_kind() {
        Some(kind) => account.items(kind).selected == 0 && !account.has_changed,
        None => account.folders.is_empty(),
    };
    let kind = restore.only_kind().map_or("message", CollectionKind::item_noun);
    ensure!(
        !report
            .accounts
            .iter()
            .all(|account| is_empty(account) && is_fully_restored(account)),
        "no {kind} of that time matches, and nothing changed"
    );
    Ok(())
}

fn is_fully_restored(account: &RestoredAccount) -> bool {
    let skipped = account.lacking + account.metadata_left_out + account.cards_left_out + account.events_left_out;
    skipped == 0 && account.left_out.iter().all(|row| !row.needs_attention)
}

/// Returns the first node that can reach the archive, and the archive's label.
async fn find_node_for_archive<'c>(
    client: &'c AdminClient,
    archive: &GetLabel,
) -> anyhow::Result<(&'c NodeConfig, Label)> {
    let mut errors = Vec::new();
    for node in &client.config().nodes {
        match client.call_in_order([node], archive).await {
            Ok(row) => {
                let label = Label {
                    cluster: ClusterId(row.cluster),
                    key: KeyId(row.key),
                    sealed_key: row.sealed_key,
                    sealed_authority_key: row.sealed_authority_key,
                };
                return Ok((node, label));
            }
            Err(CallError::AllNodesFailed(node_errors)) => errors.extend(node_errors),
            Err(error) => return Err(error.into()),
        }
    }
    Err(CallError::AllNodesFailed(errors).into())
}

/// Accumulates the reports of a job in `combined` until the job ends.
pub(in crate::command) async fn follow(
    (client, node): (&AdminClient, &NodeConfig),
    job: u64,
    progress: &Progress,
    combined: &mut RestoreReport,
) -> anyhow::Result<()> {
    let mut last_reply_at = Instant::now();
    while !combined.is_over {
        sleep(RESTORE_POLL_INTERVAL).await;
        let call = GetRestore {
            job,
            known: combined.accounts.len(),
            known_members: combined.members.len(),
        };
        match client.call(node, &call).await {
            Ok(report) => {
                progress.set_message(output::escaped(&report.doing));
                combined.accounts.extend(report.accounts);
                combined.members.extend(report.members);
                (combined.is_over, combined.trouble, last_reply_at) = (report.is_over, report.trouble, Instant::now());
            }
            Err(error)
                if matches!(error, CallError::Failed { .. }) || last_reply_at.elapsed() > RESTORE_REPLY_TIMEOUT =>
            {
                return Err(anyhow!("more may have been restored than is shown: {error}"));
            }
            Err(_) => progress.set_message(format!("waiting for node {}", node.name)),
        }
    }
    Ok(())
}

/// Describes how to request the same state again. A relative time such as `2h`, or no time, would select a later state.
fn retry_command(restore: &Restore, report: &RestoreReport) -> String {
    let states = report.accounts.iter().filter_map(|account| account.state_ms);
    let at = restore.at.or(states.max()).map(moment::format_exact);
    format!("the same command with --at {}", at.as_deref().unwrap_or("TIME"))
}

fn sum(folders: &[&RestoredFolder], field: fn(&RestoredFolder) -> u64) -> u64 {
    folders.iter().map(|folder| field(folder)).sum()
}

fn show(global: &Global, restore: &Restore, report: &RestoreReport) -> anyhow::Result<()> {
    if global.json {
        let folders: Vec<_> = report.accounts.iter().flat_map(|account| &account.folders).collect();
        return output::json(&json!({
            "dry_run": restore.dry_run,
            "messages": sum(&folders, |folder| folder.messages),
            "bytes": sum(&folders, |folder| folder.bytes),
            "present": sum(&folders, |folder| folder.present),
            "folders": folders,
            "accounts": report.accounts,
            "trouble": report.trouble,
        }));
    }
    if let Some(kind) = restore.only_kind() {
        for account in &report.accounts {
            if account.items(kind).selected > 0 && (!global.quiet || restore.dry_run) {
                output::line(&output::escaped(&describe_items(restore, account, kind)))?;
            }
            note_left_out(global, restore, account);
        }
        return Ok(());
    }
    if let ([account], false) = (&report.accounts[..], global.quiet && !restore.dry_run) {
        output::rows(&Rows {
            kind: Some("folder"),
            header: &["FOLDER", "INTO", "MESSAGES", "SIZE", "THERE ALREADY"],
            rows: &account.folders.iter().map(cells).collect::<Vec<_>>(),
            empty_text: "no folder was restored",
        })?;
    }
    for account in &report.accounts {
        if !account.folders.is_empty() {
            print_account_summary(global, restore, account).context("write the result")?;
        }
        note_left_out(global, restore, account);
    }
    if !restore.in_place && !restore.dry_run && !global.quiet {
        let days = counted(restore.keep_days.into(), "day");
        note(&format!(
            "the restored folders expire in {days}; to keep one, move it out or rename the top folder"
        ));
        if !restore.show {
            let command = retry_command(restore, report);
            note(&format!(
                "mail clients find them only by name: {command} --show lists and subscribes them"
            ));
        }
        if report
            .accounts
            .iter()
            .any(|account| account.trouble.is_none() && !account.is_shown_in_jmap)
        {
            note(
                "JMAP and webmail show restored folders only from level 22 on: for their users, restore with --in-place",
            );
        }
    }
    Ok(())
}

/// The result of a restore of contacts, or of calendars.
fn describe_items(restore: &Restore, account: &RestoredAccount, kind: CollectionKind) -> String {
    let (items, noun, collection) = (account.items(kind), kind.item_noun(), kind.collection_noun());
    let overwritten = match items.overwritten {
        0 => String::new(),
        count => format!("; overwritten {noun}s among them, in {collection}s named 'Restored ...': {count}"),
    };
    format!(
        "{} {} {} back, of {} in the state of {} UTC{overwritten}",
        account.to.as_ref().unwrap_or(&account.address),
        if restore.dry_run { "would get" } else { "has" },
        counted(items.restored, noun),
        items.selected,
        output::time(account.state_ms.unwrap_or_default())
    )
}

fn cells(folder: &RestoredFolder) -> Vec<Cell> {
    let fields = [
        folder.name.clone(),
        folder.into.clone(),
        folder.messages.to_string(),
        output::bytes(folder.bytes),
        folder.present.to_string(),
    ];
    fields.map(Cell::from).into()
}

fn print_account_summary(global: &Global, restore: &Restore, account: &RestoredAccount) -> std::io::Result<()> {
    let folders: Vec<_> = account.folders.iter().collect();
    let top_folder = folders.first().filter(|_| !restore.in_place);
    let top_folder = top_folder.and_then(|folder| folder.into.split('/').next());
    if !global.quiet || restore.dry_run {
        output::line(&output::escaped(&format!(
            "{} {} {} ({}) back {}, from the state of {} UTC",
            account.to.as_ref().unwrap_or(&account.address),
            if restore.dry_run { "would get" } else { "has" },
            counted(sum(&folders, |folder| folder.messages), "message"),
            output::bytes(sum(&folders, |folder| folder.bytes)),
            top_folder.map_or_else(|| "in place".to_owned(), |top_folder| format!("in '{top_folder}'")),
            output::time(account.state_ms.unwrap_or_default())
        )))?;
    }
    if account.metadata_entries > 0 && (!global.quiet || restore.dry_run) {
        output::line(&format!("metadata entries: {}", account.metadata_entries))?;
    }
    if account.scripts > 0 && (!global.quiet || restore.dry_run) {
        let names = Some(account.script_names.join(", ")).filter(|names| !names.is_empty());
        let names = names.map(|names| format!(", not active: {names}")).unwrap_or_default();
        output::line(&output::escaped(&format!("Sieve scripts: {}{names}", account.scripts)))?;
    }
    if account.identities > 0 && (!global.quiet || restore.dry_run) {
        output::line(&format!("identities: {}", account.identities))?;
    }
    for kind in CollectionKind::ALL {
        let (items, noun, collection) = (account.items(kind), kind.item_noun(), kind.collection_noun());
        if items.restored > 0 && (!global.quiet || restore.dry_run) {
            output::line(&format!("{noun}s in {collection}s: {}", items.restored))?;
        }
        if items.overwritten > 0 && (!global.quiet || restore.dry_run) {
            let count = items.overwritten;
            output::line(&format!(
                "of these, overwritten {noun}s in {collection}s named 'Restored ...': {count}"
            ))?;
        }
    }
    if account.added_members > 0 && !global.quiet {
        output::line(&format!("members added to the list: {}", account.added_members))?;
    }
    if let Some(needed) = account.needed_bytes.filter(|_| restore.dry_run).map(output::bytes) {
        let free_space = account.room_bytes.map(output::bytes);
        let free_space = free_space.map_or_else(String::new, |free_space| {
            format!(", and the fullest shelf has room for {free_space}")
        });
        output::line(&format!(
            "that needs up to {needed} on each shelf of its group{free_space}"
        ))?;
    }
    if account.metadata_left_out > 0 && !account.is_compared {
        let (address, count) = (&account.address, account.metadata_left_out);
        note(&output::escaped(&format!(
            "{address} has no room for {count} of its metadata entries: select fewer folders, or remove entries"
        )));
    }
    if account.cards_left_out > 0 && !account.is_compared {
        let (address, count) = (&account.address, account.cards_left_out);
        note(&output::escaped(&format!(
            "{address} has no room for {count} of its cards: delete other cards, and repeat the restore"
        )));
    }
    if let Some(folders) = describe_existing_copies(&account.still_there) {
        note(&format!("left out without --copies, since they have moved: {folders}"));
    }
    for message in &account.lacking_first {
        note(&output::escaped(&format!(
            "the backup lacks the body of UID {} in {}, from {}: {}",
            message.uid, message.folder, message.from, message.subject
        )));
    }
    if account.lacking > 0 {
        let (address, lacking) = (&account.address, counted(account.lacking, "message"));
        note(&format!(
            "{address} did not get {lacking} back: holdfast backup check names the faults, and another --at may have them"
        ));
    }
    Ok(())
}

/// Prints what the comparison has found. `--quiet` hides what is only a note.
fn note_left_out(global: &Global, restore: &Restore, account: &RestoredAccount) {
    let (address, say) = (&account.address, |text: String| note(&output::escaped(&text)));
    for row in account
        .left_out
        .iter()
        .filter(|row| row.needs_attention || !global.quiet)
    {
        let things = match (row.kind.strip_suffix('y'), row.count) {
            (Some(stem), 2..) => format!("{} {stem}ies", row.count),
            _ => counted(row.count, &row.kind),
        };
        say(format!("{address}: {things} not restored: {}", row.reason));
        let shown = if row.needs_attention {
            row.names.len()
        } else {
            NOTE_NAMES_SHOWN_MAX
        };
        row.names.iter().take(shown).for_each(|name| say(format!("  {name}")));
        if row.names.len() > shown {
            note("  and more, which --json names");
        }
    }
    if account.is_before_gap {
        let time = moment::format_exact(account.state_ms.unwrap_or_default());
        say(format!(
            "{address}: the archive has a gap, so changes after {time} are not restored"
        ));
    }
    if let Some(script) = &account.inactive_script {
        let (owner, script) = (
            shell::quote(account.to.as_ref().unwrap_or(address)),
            shell::quote(script),
        );
        say(format!(
            "the script that was active then is not active now. Read it first, since it may redirect mail: holdfast sieve get \
             {owner} {script}; holdfast sieve activate {owner} {script} activates it"
        ));
    }
    if !account.is_compared && account.trouble.is_none() && !restore.dry_run {
        say(format!(
            "{address}: the node has a release before 0.23.0, which does not compare the result with the archive, and may \
             have activated a restored script"
        ));
    }
}
