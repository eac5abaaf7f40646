//! Decides what an import sends: the settings that a list takes, the archives of each list, and the date of a post. No I/O.

use std::path::{Path, PathBuf};

use admin_api::mailing_lists::{DeliveryState, NewMember};
use anyhow::Context;
use mail_model::Address;
use mailing_list::Settings;
use serde::Serialize;

use crate::command::mailing_list::member_file::short_name;

/// 1985. An earlier Date comes from a clock that was never set.
const FIRST_PLAUSIBLE_DATE_S: i64 = 473_385_600;
const DAY_S: i64 = 86_400;

/// A list as Mailman has it.
pub(super) struct OldList {
    pub(super) list: mailman::List,
    /// The files or Maildirs with its posts.
    pub(super) archives: Vec<PathBuf>,
    /// The directory with the pages that pipermail has made from its only archive.
    pub(super) pages: Option<PathBuf>,
}

/// Something that the list does not have here.
#[derive(Debug, Serialize)]
pub(super) struct DroppedRow {
    pub(super) setting: String,
    pub(super) value: String,
    pub(super) remark: String,
    /// Whether mail or names may now reach people whom they did not reach before.
    pub(super) needs_check: bool,
}

/// Returns the settings as a list stores them, and what is dropped, with the rows that need a check first.
pub(super) fn settings(list: &mailman::List) -> (Vec<(String, String)>, Vec<DroppedRow>) {
    let row = |setting: &str, value: String, remark: String| DroppedRow {
        setting: setting.to_owned(),
        value,
        needs_check: remark.starts_with("check:"),
        remark,
    };
    let from_mailman = list.dropped.iter();
    let mut dropped = Vec::from_iter(from_mailman.map(|it| row(&it.setting, it.value.clone(), it.remark.clone())));
    let (mut checked, mut values) = (Settings::default(), Vec::new());
    for (key, value) in &list.settings {
        match checked.set(key, value) {
            Ok(()) => values.push(((*key).to_owned(), checked.get(key).to_owned())),
            Err(error) => {
                let mark = if *key == "banned" { "check: " } else { "" };
                let remark = format!("{mark}it is not imported ({error})");
                dropped.push(row(key, short_name(value), remark));
            }
        }
    }
    dropped.sort_by_key(|row| !row.needs_check);
    (values, dropped)
}

pub(super) fn member(old: &mailman::Member) -> NewMember {
    NewMember {
        address: old.address.clone(),
        name: short_name(&old.name),
        state: match (old.is_disabled_by_bounces, old.is_paused) {
            (true, _) => DeliveryState::Disabled,
            (false, true) => DeliveryState::Paused,
            (false, false) => DeliveryState::Active,
        },
        is_digest: old.is_digest,
        is_moderated: old.is_moderated,
    }
}

/// The time of a post. The time in an archive file may be that of a move or an export, so a plausible Date field counts first.
pub(super) fn post_time_s(date_s: Option<i64>, archived_s: i64) -> i64 {
    let is_plausible = |date_s: &i64| {
        *date_s >= FIRST_PLAUSIBLE_DATE_S && (*date_s <= archived_s + DAY_S || archived_s < FIRST_PLAUSIBLE_DATE_S)
    };
    date_s.filter(is_plausible).unwrap_or(archived_s)
}

/// Returns the archives of each list. The posts of a private list must not land in another list, so nothing is guessed.
pub(super) fn assign_archives(arguments: &[String], lists: &[Address]) -> anyhow::Result<Vec<Vec<PathBuf>>> {
    let mut archives = vec![Vec::new(); lists.len()];
    for argument in arguments {
        let named = argument.split_once('=').filter(|(left, _)| !left.contains('/'));
        let named = named.and_then(|(left, path)| Some((Address::new(left).ok()?, path)));
        let (index, path) = match named {
            Some((address, path)) => {
                let index = lists.iter().position(|list| *list == address);
                let index = index.with_context(|| format!("--archive names {address}, which is not imported"))?;
                (index, path)
            }
            None => {
                let advice = || format!("name the list of this archive, as in --archive ADDRESS={argument}");
                (list_of_file(argument, lists).with_context(advice)?, argument.as_str())
            }
        };
        archives[index].push(PathBuf::from(path));
    }
    Ok(archives)
}

/// HyperKitty names an export `ADDRESS.mbox.gz`, or `ADDRESS-2026-03.mbox.gz`.
fn list_of_file(path: &str, lists: &[Address]) -> Option<usize> {
    let name = Path::new(path).file_name()?.to_string_lossy().to_lowercase();
    let is_named = |list: &Address| {
        let rest = name.strip_prefix(&list.to_string());
        rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(".mbox") || rest.starts_with('-'))
    };
    let only = (lists.len() == 1 && !name.contains('@')).then_some(0);
    lists.iter().position(is_named).or(only)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refused_value_is_dropped_and_the_other_settings_stay() {
        let list = mailman::List {
            address: Address::new("lab@a.org").unwrap(),
            settings: vec![
                ("description", "a".repeat(999)),
                ("archive", "owners".to_owned()),
                ("banned", "^(".to_owned()),
            ],
            members: Vec::new(),
            dropped: Vec::new(),
        };
        let (values, dropped) = settings(&list);
        assert_eq!(values, [("archive".to_owned(), "owners".to_owned())]);
        let dropped = Vec::from_iter(dropped.iter().map(|row| (row.setting.as_str(), row.needs_check)));
        assert_eq!(dropped, [("banned", true), ("description", false)]);
    }

    #[test]
    fn an_archive_goes_only_to_a_list_that_it_names() {
        let lists = ["lab@a.org", "board@a.org"].map(|text| Address::new(text).unwrap());
        let index = |argument: &str, lists: &[Address]| {
            let archives = assign_archives(&[argument.to_owned()], lists).ok()?;
            archives.iter().position(|paths| !paths.is_empty())
        };
        assert_eq!(index("Board@a.org=old.mbox", &lists), Some(1));
        assert_eq!(index("/tmp/a=b/board@a.org-2026-03.mbox.gz", &lists), Some(1));
        assert_eq!(index("old.mbox", &lists[..1]), Some(0));
        assert_eq!(index("old.mbox", &lists), None);
        assert_eq!(index("board@a.org.mbox.gz", &lists[..1]), None);
    }

    #[test]
    fn a_post_has_its_own_date_unless_that_is_implausible() {
        let archived_s = 1_700_000_000;
        let times = [Some(1_100_000_000), Some(0), Some(2_000_000_000), None].map(|date| post_time_s(date, archived_s));
        assert_eq!(times, [1_100_000_000, archived_s, archived_s, archived_s]);
    }
}
