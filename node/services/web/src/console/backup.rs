//! The state of the backup, and restoring one account from it.

use admin_api::{
    BackupGroupRow, BackupReport, Call, FindAccount, GetBackupStatus, GetLabel, GetNode, GetRestore, ListRestores,
    Password, RestoreSpec, RestoredAccount, RunBackup, ScheduleBackup, StartRestore, StopRestore,
};
use axum::http::StatusCode;
use cluster_config::limits::RESTORED_DAYS_DEFAULT;
use inspect::amounts;

use super::Shown;
use super::action::{Action, AnyAction, Dialog, Extra, Outcome, Risk, done};
use super::form::{Control, Field, Input};
use super::view::{Button, Cell, Note, Page, Part, Section, Tone, abridged, counted, sentence, url};
use super::visit::{Fault, Visit};
use crate::limits::{CONSOLE_PROGRESS_REFRESH_INTERVAL, CONSOLE_ROWS_MAX};

pub(super) static ACTIONS: &[&dyn AnyAction] = &[&RUN, &SCHEDULE, &RESTORE, &STOP];

const NO_BACKUP: &str =
    "The destination needs the administrator's certificate, so it is set with the tool: holdfast backup run --help";

const ACCEPT_NEWER: Field = Field::check("newer", "Restore even if the account was created after that time");

pub(super) async fn show(visit: Visit) -> Shown {
    let (status, restores) = tokio::join!(visit.call(&GetBackupStatus {}), restores(&visit));
    let status = status?;
    let (report, page) = (
        status.report,
        Page::new("Backup").with(Section::unanswered(&status.unanswered)),
    );
    let Some(place) = &report.place else {
        return Ok(page.with(Section::plain().with(Note::new(Tone::Warning, "There is no backup", NO_BACKUP))));
    };
    let troubles = report
        .troubles
        .iter()
        .map(|text| Note::new(Tone::Bad, &sentence(text), ""));
    let period = match report.schedule.every_days {
        1 => "day".to_owned(),
        days => format!("{days} days"),
    };
    let schedule = format!(
        "every {period} at {} ({})",
        time_of_day(&report),
        report.schedule.time_zone
    );
    let facts = Part::facts(vec![
        ("Destination", place.as_str().into()),
        ("Full copies", schedule.into()),
        (
            "Changes",
            format!("every {}", amounts::duration(report.schedule.log_every_s.into())).into(),
        ),
        ("Last run", report.run_ms.map(|time_ms| visit.time(time_ms)).into()),
        ("Next run", report.next_run_ms.map(|time_ms| visit.time(time_ms)).into()),
    ]);
    let mut groups = Vec::from_iter(&report.groups);
    groups.sort_by_key(|group| (group.error.is_none(), group.base.is_some()));
    let rows = groups
        .into_iter()
        .take(CONSOLE_ROWS_MAX)
        .map(|group| group_row(&visit, group));
    Ok(page
        .buttons([
            visit.button(&RESTORE, &[]),
            visit.button(&RUN, &[]).map(Button::primary),
        ])
        .with(Section::plain().with_all(troubles))
        .with(restores)
        .with(
            Section::new("Schedule")
                .buttons([visit.button(&SCHEDULE, &[])])
                .with(facts),
        )
        .with(Section::new("Groups").with(Part::table(&["Group", "State", "Full copy", "Changes up to"], rows, ""))))
}

/// The restores of all nodes, newest first, if there are any.
async fn restores(visit: &Visit) -> Option<Section> {
    if !visit.allows(&ListRestores::INFO) {
        return None;
    }
    let section = Section::new("Restores");
    let nodes = match visit.call_each(&ListRestores {}).await {
        Ok(nodes) => nodes.replies,
        Err(fault) => return Some(section.with(fault.note())),
    };
    let mut all = Vec::new();
    for node in &nodes {
        all.extend(node.reply.iter().map(|restore| (node.node.as_str(), restore)));
    }
    all.sort_by_key(|(_, restore)| std::cmp::Reverse(restore.started_ms));
    let rows = all.iter().take(CONSOLE_ROWS_MAX).map(|(node, restore)| {
        let job = restore.job.to_string();
        let state = if restore.is_over { "Show the result" } else { "Running" };
        vec![
            Cell::from(restore.address.as_str()),
            visit.time_cell(restore.started_ms).detail(&restore.started_by),
            Cell::link(state, "/backup/restore", &[("node", *node), ("job", job.as_str())]),
        ]
    });
    (!all.is_empty()).then(|| section.with(Part::table(&["Account", "Started", "State"], rows, "")))
}

fn time_of_day(report: &BackupReport) -> String {
    format!(
        "{:02}:{:02}",
        report.schedule.at_minute / 60,
        report.schedule.at_minute % 60
    )
}

fn group_row(visit: &Visit, group: &BackupGroupRow) -> Vec<Cell> {
    let has_gap = group.gap.as_ref().is_some_and(|gap| gap.until_ms.is_none());
    let state = match (&group.error, &group.base) {
        (Some(error), _) => Tone::Bad
            .cell("Fails")
            .detail(&format!("at {}: {}", error.node, error.text)),
        _ if group.running.is_some() => "Being copied".into(),
        (None, None) => Tone::Warning.cell("No full copy yet"),
        (None, Some(base)) if base.missing_pieces > 0 => Tone::Bad.cell("Incomplete"),
        _ if has_gap => Tone::Warning.cell("Has a gap"),
        _ => Tone::Good.cell("Complete"),
    };
    vec![
        if group.group == 0 {
            "Directory".into()
        } else {
            format!("Group {}", group.group).into()
        },
        state,
        group.base.as_ref().map(|base| visit.time(base.began_ms)).into(),
        group.archived_ms.map(|time_ms| visit.time(time_ms)).into(),
    ]
}

async fn load_schedule(visit: &mut Visit) -> Result<(), Fault> {
    let report = visit.call(&GetBackupStatus {}).await?.report;
    visit.input.preset("at", &time_of_day(&report));
    visit.input.preset("days", &report.schedule.every_days.to_string());
    Ok(())
}

fn schedule(input: &Input) -> Result<ScheduleBackup, Fault> {
    let minute = || {
        let (hour, minute) = input.text("at").split_once(':')?;
        let (hour, minute) = (hour.parse::<u32>().ok()?, minute.parse::<u32>().ok()?);
        (hour < 24 && minute < 60).then(|| hour * 60 + minute)
    };
    Ok(ScheduleBackup {
        at_minute: Some(minute().ok_or_else(|| Fault::invalid("Type a time of day, such as 02:30."))?),
        every_days: input.number("days")?,
        log_every_s: None,
    })
}

/// Finds the destination, and a node that can read it.
async fn load_archive(visit: &mut Visit) -> Result<(), Fault> {
    let place = visit.call(&GetBackupStatus {}).await?.report.place;
    let place = place.ok_or_else(|| Fault::not_found(&format!("There is no backup. {NO_BACKUP}")))?;
    let call = GetLabel {
        place,
        place_password: None,
    };
    let mut fault = Fault::not_found("No node answers.");
    let nodes = visit.call_each(&GetNode {}).await?.replies;
    for node in nodes {
        match visit.call_on(&node.node, &call).await {
            Ok(_) => {
                visit.input.preset("place", &call.place);
                visit.input.preset("node", &node.node);
                return Ok(());
            }
            Err(error) => fault = error,
        }
    }
    Err(fault)
}

/// If the account that had the address at the chosen time is gone, the node restores its mail into the present one.
async fn ensure_same_holder(visit: &Visit) -> Result<(), Fault> {
    let input = &visit.input;
    let (Some(at_ms), false) = (input.time_ms("at")?, input.has(ACCEPT_NEWER.name)) else {
        return Ok(());
    };
    let address = input.string("address");
    match visit.call(&FindAccount { address }).await {
        Ok(account) if account.created_ms > at_ms => Err(Fault::invalid(
            "This account was created after that time, so the mail may be another person's. If both accounts belong \
             to the same person, check the box below.",
        )),
        // A former address has no account.
        Err(fault) if fault.status != StatusCode::NOT_FOUND => Err(fault),
        _ => Ok(()),
    }
}

fn restore(input: &Input) -> Result<StartRestore, Fault> {
    let order = RestoreSpec {
        accounts: Some(vec![input.string("address")]),
        folders: Vec::from_iter(input.optional("folder")),
        at_ms: input.time_ms("at")?,
        in_place: input.text("into") == "place",
        keep_days: RESTORED_DAYS_DEFAULT,
        show: true,
        ..RestoreSpec::default()
    };
    Ok(StartRestore {
        archive: GetLabel {
            place: input.string("place"),
            place_password: None,
        },
        key_password: Password(input.string("key")),
        order,
    })
}

/// Loads itself again until the restore has ended.
pub(super) async fn progress(visit: Visit) -> Shown {
    let call = GetRestore {
        job: visit.input.id("job")?,
        known: 0,
        known_members: 0,
    };
    let report = visit.call_on(visit.input.text("node"), &call).await?;
    let mut page = Page::new("Restore");
    if !report.is_over {
        page.refresh = Some(CONSOLE_PROGRESS_REFRESH_INTERVAL);
        let text = format!(
            "{} You can close this page. The page Backup leads back to it.",
            sentence(&report.doing)
        );
        let of_job = ["node", "job"].map(|key| (key, visit.input.text(key)));
        return Ok(page
            .dialog()
            .buttons([visit.button(&STOP, &of_job)])
            .with(Section::plain().with(Note::new(Tone::Plain, "The restore is running", &text))));
    }
    let nothing = report
        .accounts
        .is_empty()
        .then(|| "the backup has no such account at that time".to_owned());
    let trouble = report
        .trouble
        .or(nothing)
        .map(|text| Note::new(Tone::Bad, "The restore has failed", &sentence(&text)));
    let page = page.with(Section::plain().with_all(trouble));
    Ok(report
        .accounts
        .iter()
        .fold(page, |page, account| page.with(result(&visit, account))))
}

fn result(visit: &Visit, account: &RestoredAccount) -> Section {
    let left_out = account.left_out.iter().map(|row| {
        let tone = if row.needs_attention { Tone::Bad } else { Tone::Plain };
        let headline = format!("Not restored: {}", counted(row.count, &row.kind));
        Note::new(
            tone,
            &headline,
            &format!("{} {}", sentence(&row.reason), abridged(&row.names)),
        )
    });
    let faults = [
        account.trouble.as_deref().map(sentence),
        (account.lacking > 0).then(|| format!("The backup lacks the text of {}.", counted(account.lacking, "message"))),
        account
            .is_before_gap
            .then(|| "The backup has a gap, so later changes are not restored.".to_owned()),
        (account.metadata_left_out + account.cards_left_out + account.events_left_out > 0)
            .then(|| "The account has no room for some cards, events or settings.".to_owned()),
    ];
    let faults = Vec::from_iter(faults.into_iter().flatten());
    let messages = counted(
        account.folders.iter().map(|folder| folder.messages).sum::<u64>(),
        "message",
    );
    let state = account
        .state_ms
        .map(|time_ms| format!("From the state of {}.", visit.time(time_ms)));
    let summary = if faults.is_empty() && account.left_out.iter().all(|row| !row.needs_attention) {
        Note::new(Tone::Good, &format!("Restored: {messages}"), &state.unwrap_or_default())
    } else {
        Note::new(
            Tone::Bad,
            &format!("The restore is incomplete. Restored: {messages}"),
            &faults.join(" "),
        )
    };
    let rows = account.folders.iter().map(|folder| {
        vec![
            folder.name.as_str().into(),
            folder.into.as_str().into(),
            Cell::short(folder.messages),
            Cell::short(folder.present),
        ]
    });
    let open = Button::new(
        "Open the account",
        &url("/accounts/show", &[("address", &account.address)]),
    );
    Section::new(&account.address)
        .buttons([Some(open)])
        .with(summary)
        .with_all(left_out)
        .with(Part::table(
            &["Folder", "Restored into", "Messages", "There already"],
            rows,
            "No folder matches.",
        ))
}

static RUN: Action<RunBackup> = Action {
    dialog: Dialog {
        name: "run-backup",
        button: "Back up now",
        title: "Back up now",
        effect: "A full copy of each group is written now, in the background. Only what has changed takes new space.",
        keys: &[],
        fields: &[],
        risk: Risk::Low,
        done: "The backup has started.",
        back: "/backup",
    },
    extra: Extra::None,
    call: |_| Ok(RunBackup {}),
    outcome: done,
};

static SCHEDULE: Action<ScheduleBackup> = Action {
    dialog: Dialog {
        name: "backup-schedule",
        button: "Change schedule",
        title: "Schedule of the backup",
        effect: "Between the full copies, changes are saved all the time.",
        keys: &[],
        fields: &[
            Field::new("at", "Time of day", Control::Line("time")).required(),
            Field::text("days", "Days between full copies").required(),
        ],
        risk: Risk::Low,
        done: "The schedule is saved.",
        back: "/backup",
    },
    extra: Extra::Load(|visit| Box::pin(load_schedule(visit))),
    call: schedule,
    outcome: done,
};

static STOP: Action<StopRestore> = Action {
    dialog: Dialog {
        name: "stop-restore",
        button: "Stop the restore",
        title: "Stop the restore",
        effect: "What restore {job} at node {node} has brought back so far stays in the account.",
        keys: &["node", "job"],
        fields: &[],
        risk: Risk::Low,
        done: "The restore is stopped.",
        back: "/backup",
    },
    extra: Extra::None,
    call: |input| Ok(StopRestore { job: input.id("job")? }),
    outcome: done,
};

pub(super) static RESTORE: Action<StartRestore> = Action {
    dialog: Dialog {
        name: "restore",
        button: "Restore from backup",
        title: "Restore an account",
        effect: "Node {node} reads the mail from {place}. Nothing that the account has now is changed or deleted.",
        keys: &["node", "place"],
        fields: &[
            Field::text("address", "Account").required(),
            Field::new("at", "As it was at", Control::Line("datetime-local")).hint("Empty for the latest state."),
            ACCEPT_NEWER,
            Field::text("folder", "Only this folder").hint("Empty for all."),
            Field::choice(
                "into",
                "Put the mail",
                &[
                    ("folder", "into a new folder, which expires in two weeks"),
                    ("place", "back into its folders, where it is missing"),
                ],
            ),
            Field::new("key", "Backup key", Control::Line("password"))
                .hint("The text of the file backup.key. The node forgets it afterwards.")
                .required(),
        ],
        risk: Risk::Access,
        done: "",
        back: "/backup",
    },
    extra: Extra::LoadAndCheck(
        |visit| Box::pin(load_archive(visit)),
        |visit| Box::pin(ensure_same_holder(visit)),
    ),
    call: restore,
    outcome: |input, job| {
        Outcome::Elsewhere(url(
            "/backup/restore",
            &[("node", input.text("node")), ("job", &job.to_string())],
        ))
    },
};
