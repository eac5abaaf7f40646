//! `holdfast mailing-list add`, `show`, `set`, `pause` and `resume`.

use std::collections::BTreeMap;

use admin_api::mailing_lists::{ChangeList, CreateList, ListRow};
use anyhow::{Context, ensure};
use localization::Language;
use mailing_list::{SETTINGS, Setting, SettingKind, Settings};
use serde::Serialize;

use super::{find, report_change};
use crate::admin_client::AdminClient;
use crate::command::{Changed, Global, domain, note};
use crate::output::{self, Cell, Rows};

/// Create a mailing list; it has no members yet, and no mail is sent
#[derive(clap::Args)]
#[command(
    after_help = "Examples:\n  holdfast mailing-list add lab@example.org --owner ann@example.org --set archive=public\n  \
    holdfast mailing-list add news@example.org --owner ann@example.org --announcement --team staff"
)]
pub(in crate::command) struct Create {
    /// The address for posts
    address: String,
    /// Who changes settings and members on the web, and moderates; can be repeated
    #[arg(long, value_name = "ADDRESS")]
    owner: Vec<String>,
    /// One line that says what the list is for
    #[arg(long, value_name = "TEXT")]
    description: Option<String>,
    /// Only owners and moderators may post
    #[arg(long)]
    announcement: bool,
    /// The members of this team are members of the list, which then starts with join=closed and listed=no
    #[arg(long, value_name = "NAME")]
    team: Option<String>,
    /// Any other setting, as mailing-list set --help lists them; can be repeated
    #[arg(long, value_name = "KEY=VALUE")]
    set: Vec<String>,
}

/// Change settings of a list: all of them, or none if one is invalid
#[derive(clap::Args)]
#[command(after_help = format!("Examples:\n  holdfast mailing-list set lab@example.org archive=public join=approve\n  \
holdfast mailing-list set lab@example.org owners+=bob@example.org banned-=@example.net\n\nSettings:{}", describe_settings()))]
pub(in crate::command) struct Set {
    /// The address of the list
    list: String,
    /// An empty value restores the default. KEY+=VALUE adds a line to a setting of several lines, and KEY-=VALUE removes one
    #[arg(required = true, value_name = "KEY=VALUE")]
    changes: Vec<String>,
}

fn describe_settings() -> String {
    let describe = |setting: &Setting| {
        let values = match setting.kind {
            SettingKind::Choice(words) => words.join("|"),
            SettingKind::Line => "TEXT".to_owned(),
            SettingKind::Text => "LINES".to_owned(),
            SettingKind::Addresses => "ADDRESSES".to_owned(),
            SettingKind::Patterns => "PATTERNS".to_owned(),
            SettingKind::Number => "NUMBER".to_owned(),
            SettingKind::Size => "SIZE".to_owned(),
            SettingKind::ReplyTo => "author|list|ADDRESS".to_owned(),
            SettingKind::Language => Language::ALL.map(Language::tag).join("|"),
        };
        let default = match setting.default {
            "" => String::new(),
            default => format!(" [default: {default}]"),
        };
        let key = setting.key;
        let [title, help] = [setting.title_id, setting.help_id].map(|id| Language::English.text(id));
        format!("\n  {key}={values}{default}\n      {title}. {help}")
    };
    SETTINGS.iter().map(describe).collect()
}

/// The number of letters that have to be added, removed or replaced to turn one text into the other.
fn edit_distance(one: &str, other: &str) -> usize {
    let mut row = Vec::from_iter(0..=other.len());
    for letter in one.bytes() {
        let mut diagonal = row[0];
        row[0] += 1;
        for (index, other_letter) in other.bytes().enumerate() {
            let replaced = diagonal + usize::from(letter != other_letter);
            diagonal = row[index + 1];
            row[index + 1] = replaced.min(diagonal + 1).min(row[index] + 1);
        }
    }
    row[other.len()]
}

fn setting_named(key: &str) -> anyhow::Result<&'static Setting> {
    Setting::named(key).with_context(|| {
        let typed = key.to_lowercase();
        let keys = SETTINGS.iter().map(|setting| setting.key);
        let nearest = keys.min_by_key(|known| (!known.contains(&typed), edit_distance(&typed, known)));
        format!(
            "a mailing list has no setting {key:?}: did you mean {}? holdfast mailing-list set --help lists all",
            nearest.unwrap_or_default()
        )
    })
}

/// A value as a list stores it.
fn normalized(key: &str, text: &str) -> anyhow::Result<String> {
    let mut settings = Settings::default();
    settings.set(key, text)?;
    Ok(settings.get(key).to_owned())
}

/// Applies `KEY=VALUE`, `KEY+=VALUE` and `KEY-=VALUE` in order. Returns the new values of the settings that they name.
fn apply(current: &BTreeMap<String, String>, changes: &[String]) -> anyhow::Result<Vec<(String, String)>> {
    let mut changed: BTreeMap<String, String> = BTreeMap::new();
    for change in changes {
        let (left, text) = change
            .split_once('=')
            .with_context(|| format!("write {change:?} as KEY=VALUE"))?;
        let Setting { key, kind, .. } = *setting_named(left.strip_suffix(['+', '-']).unwrap_or(left))?;
        let given = normalized(key, text)?;
        let earlier = changed.get(key).or_else(|| current.get(key)).map_or("", String::as_str);
        let has_lines = matches!(kind, SettingKind::Text | SettingKind::Addresses | SettingKind::Patterns);
        ensure!(has_lines || left == key, "{key} has only one value: write {key}=VALUE");
        let value = if left == key {
            given
        } else if left.ends_with('+') {
            normalized(key, &format!("{earlier}\n{given}"))?
        } else {
            let mut lines = Vec::from_iter(earlier.lines());
            for unwanted in given.lines() {
                let count = lines.len();
                lines.retain(|line| !line.eq_ignore_ascii_case(unwanted));
                ensure!(lines.len() < count, "{key} does not have {unwanted:?}");
            }
            lines.join("\n")
        };
        changed.insert(key.to_owned(), value);
    }
    Ok(changed.into_iter().collect())
}

#[derive(Serialize)]
struct Created<'a> {
    #[serde(flatten)]
    changed: Changed<'a>,
    url: Option<&'a str>,
}

/// Says who may join, post and read, each with its setting.
fn describe_access(settings: &BTreeMap<String, String>) -> String {
    let value = |key: &str| settings.get(key).map_or("", String::as_str);
    let join = match value("join") {
        "open" | "confirm" => "anybody, also from other sites",
        "approve" => "anybody whom a moderator approves",
        _ if value("team").is_empty() => "only those whom an owner adds",
        _ => "only the team, and those whom an owner adds",
    };
    let post = match value("who-may-post") {
        "anyone" => "anybody",
        "members" => "members",
        _ => "owners and moderators",
    };
    let read = match value("archive") {
        "public" => "anybody",
        "members" => "members",
        "owners" => "owners and moderators",
        _ => "nobody, since posts are not kept",
    };
    let rows = [
        ("join", join, "join"),
        ("post", post, "who-may-post"),
        ("read the archive", read, "archive"),
    ];
    rows.map(|(action, who, key)| format!("who may {action}: {who} ({key}={})", value(key)))
        .join("\n")
}

pub(super) fn create(global: &Global, client: &AdminClient, create: &Create) -> anyhow::Result<()> {
    let mut changes = Vec::from_iter(create.owner.iter().map(|owner| format!("owners+={owner}")));
    changes.extend(create.description.iter().map(|text| format!("description={text}")));
    changes.extend(create.team.iter().map(|team| format!("team={team}")));
    changes.extend(create.announcement.then(|| "who-may-post=moderators".to_owned()));
    changes.extend(create.set.iter().cloned());
    let call = CreateList {
        address: create.address.clone(),
        settings: apply(&BTreeMap::new(), &changes)?,
    };
    global.block_on(domain::check_new_address(client, &create.address))??;
    let list = global.block_on(client.call_any(&call))??;
    let (what, url) = (list.address.as_str(), list.url.as_deref());
    if !global.quiet && list.settings.get("owners").is_none_or(String::is_empty) {
        note(&format!(
            "the list has no owner, so nobody hears of held posts: holdfast mailing-list set {what} owners+=ADDRESS adds one"
        ));
    }
    let page = url.map(|url| format!("; its page is {url}")).unwrap_or_default();
    let changed = Changed { what, done: "created" };
    global.report_done(
        &format!(
            "the mailing list {what} is created{page}\n{}",
            describe_access(&list.settings)
        ),
        &Created { changed, url },
    )
}

pub(super) fn set(global: &Global, client: &AdminClient, set: &Set) -> anyhow::Result<()> {
    let current = find(global, client, &set.list)?;
    let call = ChangeList {
        list: set.list.clone(),
        settings: apply(&current.settings, &set.changes)?,
    };
    global.block_on(client.call_any(&call))??;
    let sets_team = call
        .settings
        .iter()
        .any(|(key, value)| key == "team" && !value.is_empty());
    let keeps_join = call.settings.iter().all(|(key, _)| key != "join");
    let is_open = matches!(
        current.settings.get("join").map(String::as_str),
        Some("open" | "confirm")
    );
    if sets_team && keeps_join && is_open && !global.quiet {
        note(&format!(
            "people outside the team can still join: holdfast mailing-list set {} join=closed stops that",
            output::escaped(&current.address)
        ));
    }
    report_change(global, &set.list, "changed", &format!("{} is changed", set.list))
}

pub(super) fn set_paused(global: &Global, client: &AdminClient, list: &str, is_paused: bool) -> anyhow::Result<()> {
    let (value, done, text) = if is_paused {
        (
            "yes",
            "paused",
            "is paused: posts wait for holdfast mailing-list resume",
        )
    } else {
        ("no", "resumed", "sends posts again")
    };
    let call = ChangeList {
        list: list.to_owned(),
        settings: vec![("paused".to_owned(), value.to_owned())],
    };
    global.block_on(client.call_any(&call))??;
    report_change(global, list, done, &format!("{list} {text}"))
}

pub(super) fn show(global: &Global, list: &ListRow) -> anyhow::Result<()> {
    if global.json {
        return output::json(list);
    }
    let mut fields = vec![
        ("address", list.addresses.join(" ")),
        ("url", list.url.clone().unwrap_or_default()),
    ];
    let counts = [
        ("members", list.members),
        ("held posts", list.held),
        ("requests to join", list.requests),
        ("incoming", list.incoming),
        ("outgoing", list.outgoing),
        ("posts for the digest", list.digest),
        ("set aside by a restore", list.restored),
    ];
    fields.extend(counts.map(|(name, count)| (name, count.to_string())));
    let keys = SETTINGS.iter().map(|setting| setting.key);
    fields.extend(keys.filter_map(|key| Some((key, list.settings.get(key)?.clone()))));
    let rows = fields
        .into_iter()
        .map(|(name, value)| vec![Cell::from(name), Cell::from(value)]);
    Ok(output::rows(&Rows {
        kind: None,
        header: &["FIELD", "VALUE"],
        rows: &Vec::from_iter(rows),
        empty_text: "",
    })?)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn applied(changes: &[&str]) -> Result<String, String> {
        let current = BTreeMap::from([("owners".to_owned(), "Ann@a.org\nbob@a.org".to_owned())]);
        let changes = Vec::from_iter(changes.iter().copied().map(str::to_owned));
        let values = apply(&current, &changes).map_err(|error| error.to_string())?;
        Ok(Vec::from_iter(values.iter().map(|(key, value)| format!("{key}={value}"))).join(";"))
    }

    #[test]
    fn lines_are_added_and_removed_in_order() {
        assert_eq!(
            applied(&["owners+=eve@a.org", "owners-=ann@A.org", "info=a=b", "archive="]).unwrap(),
            "archive=members;info=a=b;owners=bob@a.org\neve@a.org"
        );
    }

    #[test]
    fn access_is_described_with_its_settings() {
        let values = [
            ("join", "closed"),
            ("team", "staff"),
            ("who-may-post", "moderators"),
            ("archive", "members"),
        ];
        let settings = BTreeMap::from(values.map(|(key, value)| (key.to_owned(), value.to_owned())));
        assert_eq!(
            describe_access(&settings),
            "who may join: only the team, and those whom an owner adds (join=closed)\n\
             who may post: owners and moderators (who-may-post=moderators)\n\
             who may read the archive: members (archive=members)"
        );
    }

    #[test]
    fn a_mistake_is_named_with_its_remedy() {
        for (change, expected) in [
            ("archvie=public", "did you mean archive?"),
            ("owner+=eve@a.org", "did you mean owners?"),
            ("prefix=[a]", "did you mean subject-prefix?"),
            ("archive", "as KEY=VALUE"),
            ("archive+=public", "only one value"),
            ("owners-=eve@a.org", "does not have"),
            ("join=opne", "none of open"),
        ] {
            let error = applied(&[change]).unwrap_err();
            assert!(error.contains(expected), "{change}: {error}");
        }
    }
}
