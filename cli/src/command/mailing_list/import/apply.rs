//! Imports one list: first its settings, then its members, then its archives. Each step can be repeated.

use std::collections::BTreeMap;

use admin_api::mailing_lists::{
    AddMembers, ChangeList, CreateList, FindImported, GetList, MarkImported, MemberOutcome,
};
use mail_model::{Address, Level};
use mailing_list::MemberKey;
use mailing_list::limits::{IMPORT_KEYS_PER_CALL, MEMBERS_PER_CALL};

use super::plan::{self, OldList};
use super::report::ListReport;
use super::{Run, archive};
use crate::command::mailing_list::members::refusal;
use crate::command::{domain, level};

const SETTINGS_KEY: &str = "settings";
/// The settings that a cluster refuses below a level.
const LEVELS_OF_SETTINGS: [(&str, Level); 2] = [
    ("administrivia", Level::LIST_RELAY_POSTS),
    ("language", Level::LANGUAGES),
];

/// The list that an import writes to.
pub(super) struct Target<'r> {
    pub(super) run: &'r Run<'r>,
    pub(super) address: &'r Address,
    /// Whether the list existed before this import.
    existed: bool,
}

impl Target<'_> {
    /// The address, as calls name it.
    pub(super) fn list(&self) -> String {
        self.address.to_string()
    }

    /// For each key, whether an import has brought what it stands for.
    pub(super) async fn were_imported(&self, keys: &[String]) -> anyhow::Result<Vec<bool>> {
        if self.run.is_dry_run && !self.existed {
            return Ok(vec![false; keys.len()]);
        }
        let mut found = Vec::with_capacity(keys.len());
        for batch in keys.chunks(IMPORT_KEYS_PER_CALL) {
            let (list, import_keys) = (self.list(), batch.to_vec());
            let call = FindImported { list, import_keys };
            found.extend(Box::pin(self.run.client.call_with_retries(&call)).await?);
        }
        anyhow::ensure!(found.len() == keys.len(), "the node's reply is incomplete");
        Ok(found)
    }

    pub(super) async fn mark_imported(&self, keys: &[String]) -> anyhow::Result<()> {
        for batch in keys.chunks(IMPORT_KEYS_PER_CALL) {
            let (list, import_keys) = (self.list(), batch.to_vec());
            let call = MarkImported { list, import_keys };
            Box::pin(self.run.client.call_with_retries(&call)).await?;
        }
        Ok(())
    }
}

pub(super) async fn import(run: &Run<'_>, old: &OldList, report: &mut ListReport) -> anyhow::Result<()> {
    let (client, list) = (run.client, old.list.address.to_string());
    let (mut settings, dropped) = plan::settings(&old.list);
    (report.address, report.dropped) = (list.clone(), dropped);
    for (name, needed) in LEVELS_OF_SETTINGS {
        if let Some(index) = settings.iter().position(|(key, _)| key == name)
            && !Box::pin(level::may_have_reached(client, needed)).await?
        {
            let (setting, value) = settings.remove(index);
            report.dropped.push(plan::DroppedRow {
                setting,
                value,
                remark: "set it after holdfast upgrade finish".to_owned(),
                needs_check: false,
            });
        }
    }
    run.bar.set_message(format!("{list}: settings"));
    Box::pin(domain::check_new_address(client, &list)).await?;
    let existing = Box::pin(client.call_with_retries(&GetList { list: list.clone() })).await?;
    let target = Target {
        run,
        address: &old.list.address,
        existed: existing.is_some(),
    };
    let keys = [SETTINGS_KEY.to_owned()];
    let was_imported = target.existed && target.were_imported(&keys).await? == [true];
    if let Some(existing) = existing.as_ref().filter(|_| !was_imported) {
        keep_stricter_access(&mut settings, &existing.settings, report);
    }
    if let Some(existing) = existing.filter(|_| was_imported) {
        let differing = settings
            .iter()
            .filter(|(key, value)| existing.settings.get(key) != Some(value));
        report.kept_settings = differing.map(|(key, _)| key.clone()).collect();
    } else if !run.is_dry_run {
        if target.existed {
            Box::pin(client.call_with_retries(&ChangeList { list, settings })).await?;
        } else {
            let address = list;
            Box::pin(client.call_any(&CreateList { address, settings })).await?;
        }
        target.mark_imported(&keys).await?;
    }
    report.settings = Some(match (target.existed, was_imported) {
        (false, _) => "created",
        (true, false) => "replaced",
        (true, true) => "kept",
    });
    Box::pin(import_members(&target, &old.list.members, report)).await?;
    for path in &old.archives {
        Box::pin(archive::import(&target, path, old.pages.as_deref(), report)).await?;
    }
    if old.archives.is_empty() && old.list.setting("archive") != Some("off") {
        let text = "no posts are imported: Mailman 2 has no mbox for the list, or no --archive names one for Mailman 3";
        report.notes.push(text.to_owned());
    }
    Ok(())
}

/// A list that exists here may have private posts, which Mailman's settings must not open.
fn keep_stricter_access(
    settings: &mut Vec<(String, String)>,
    here: &BTreeMap<String, String>,
    report: &mut ListReport,
) {
    const LOOSEST_FIRST: [&str; 8] = [
        "public", "members", "owners", "off", "open", "confirm", "approve", "closed",
    ];
    let rank = |value: &str| LOOSEST_FIRST.iter().position(|known| *known == value);
    settings.retain(|(key, value)| {
        let is_looser = |own: &&String| matches!(&**key, "archive" | "join") && rank(value) < rank(own);
        let Some(own) = here.get(key).filter(is_looser) else {
            return true;
        };
        report.notes.push(format!(
            "{key} stays {own}, although Mailman has {value}: the list was here before"
        ));
        false
    });
}

async fn import_members(
    target: &Target<'_>,
    members: &[mailman::Member],
    report: &mut ListReport,
) -> anyhow::Result<()> {
    let run = target.run;
    let key =
        |member: &mailman::Member| anyhow::Ok(format!("member/{}", MemberKey::of(&Address::new(&member.address)?)));
    let keys = members.iter().map(key).collect::<anyhow::Result<Vec<String>>>()?;
    let were_imported = target.were_imported(&keys).await?;
    let all = members.iter().zip(keys).zip(were_imported);
    let new: Vec<(&mailman::Member, String)> = all.filter(|(_, was)| !was).map(|(member, _)| member).collect();
    report.members_skipped = members.len() - new.len();
    if run.is_dry_run {
        report.members_added = new.len();
        return Ok(());
    }
    for (index, batch) in new.chunks(MEMBERS_PER_CALL).enumerate() {
        let (list, sent) = (target.list(), index * MEMBERS_PER_CALL);
        run.bar.set_message(format!("{list}: {sent} of {} members", new.len()));
        let call = AddMembers {
            list,
            members: batch.iter().map(|(member, _)| plan::member(member)).collect(),
            sends_welcome: false,
        };
        let outcomes = Box::pin(run.client.call_with_retries(&call)).await?;
        let mut done = Vec::new();
        for ((member, key), outcome) in batch.iter().zip(outcomes) {
            report.members_added += usize::from(outcome == MemberOutcome::Done);
            report.members_skipped += usize::from(outcome == MemberOutcome::Existing);
            match refusal(&member.address, outcome) {
                Some(error) => report.missing.push(format!("the member {error}")),
                None => done.push(key.clone()),
            }
        }
        target.mark_imported(&done).await?;
    }
    Ok(())
}
