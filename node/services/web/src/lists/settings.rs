//! The page on which owners change the settings of a list.
//!
//! Each field comes with a fingerprint of the value that it has shown. Only the fields that differ from it are stored, so a form
//! that was open for an hour does not undo the bans of that hour.

use askama::Template;
use axum::extract::Request;
use axum::http::StatusCode;
use axum::response::Response;
use cluster_directory::Read;
use list_server::{ListError, Role};
use localization::Language;
use mailing_list::{SETTINGS, Setting, SettingKind};

use super::failure::{Notice, Result, setting_title};
use super::form::Fields;
use super::frame::Frame;
use super::visit::Visit;
use crate::translation::{Text, Translator};

/// It would give an owner the addresses of any team.
const ADMINISTRATORS_KEY: &str = "team";

#[derive(Template)]
#[template(path = "lists/settings.html")]
struct Page<'a> {
    t: Translator,
    frame: &'a Frame,
    rows: Vec<Row<'a>>,
    asks_to_step_down: bool,
}

struct Row<'a> {
    setting: &'static Setting,
    value: &'a str,
    fingerprint: String,
    choices: Vec<Choice>,
    has_lines: bool,
    is_fixed: bool,
}

struct Choice {
    word: &'static str,
    label: String,
    is_chosen: bool,
}

pub(super) async fn show(visit: Visit) -> Result {
    visit.require(Role::Owner)?;
    Ok(page(&visit, None, &[]))
}

pub(super) async fn submit(mut visit: Visit, request: Request) -> Result {
    let fields = visit.form(Role::Owner, request).await?;
    let changes = changes_of(&visit, &fields);
    if let Err(notice) = Box::pin(check(&visit, &fields, &changes)).await {
        return Ok(page(&visit, Some(notice), &changes));
    }
    if let Err(error) = Box::pin(visit.list.change_settings(&changes)).await {
        return Ok(page(&visit, Some(error.into()), &changes));
    }
    let keys = Vec::from_iter(changes.iter().map(|(key, _)| key.as_str())).join(", ");
    visit.log(&format!("settings: {keys}"));
    visit.role = Box::pin(visit.list.role_of(&visit.identity.person)).await?;
    Ok(match visit.role {
        Role::Owner => page(&visit, Some(Notice::done(Text::new("lists-settings-saved"))), &[]),
        _ => visit
            .frame("lists-settings")
            .tell(Notice::done(Text::new("lists-settings-saved-no-owner"))),
    })
}

fn fingerprint(value: &str) -> String {
    blake3::hash(value.as_bytes()).to_string()
}

/// The fingerprint of what the form has shown. A form that does not say is taken to be current.
fn shown_fingerprint(visit: &Visit, fields: &Fields, key: &str) -> String {
    let sent = fields.find(&format!("was-{key}"));
    sent.map_or_else(|| fingerprint(visit.list.settings.get(key)), str::to_owned)
}

fn changes_of(visit: &Visit, fields: &Fields) -> Vec<(String, String)> {
    let change = |setting: &Setting| {
        let (key, value) = (setting.key, fields.find(setting.key)?.replace("\r\n", "\n"));
        let is_changed =
            fingerprint(&value) != shown_fingerprint(visit, fields, key) && value != visit.list.settings.get(key);
        is_changed.then(|| (key.to_owned(), value))
    };
    SETTINGS.iter().filter_map(change).collect()
}

async fn check(visit: &Visit, fields: &Fields, changes: &[(String, String)]) -> std::result::Result<(), Notice> {
    let mut settings = visit.list.settings.clone();
    for (key, value) in changes {
        if key == ADMINISTRATORS_KEY {
            return Err(Notice::new(
                StatusCode::FORBIDDEN,
                Text::new("lists-settings-team-is-fixed"),
            ));
        }
        if shown_fingerprint(visit, fields, key) != fingerprint(settings.get(key)) {
            let text = Text::new("lists-settings-conflict").with("setting", setting_title(key, visit.language));
            return Err(Notice::new(StatusCode::CONFLICT, text));
        }
        settings.set(key, value).map_err(ListError::from)?;
    }
    if settings.owners().is_empty() {
        return Err(Notice::refused(Text::new("lists-settings-need-owner")));
    }
    let (person, mut stays_owner) = (&visit.identity.person, false);
    for owner in settings.owners() {
        let Some(address) = owner.address() else { continue };
        let holder = visit
            .state
            .context
            .directory
            .holder_of(&address, Read::Local)
            .await
            .map_err(ListError::from)?;
        stays_owner |= person.addresses.contains(&address) || holder.is_some() && holder == person.account;
    }
    if stays_owner || fields.has("steps-down") {
        Ok(())
    } else {
        Err(Notice::refused(Text::new("lists-settings-would-step-down")))
    }
}

/// The values that a setting offers, each with its label.
fn choices_of(setting: &Setting, language: Language) -> Vec<(&'static str, String)> {
    match setting.kind {
        SettingKind::Choice(words) => {
            let labelled = words.iter().map(|&word| (word, language.text(choice_id(word))));
            labelled.collect()
        }
        SettingKind::Language => {
            let mut choices = vec![("", language.text("lists-choice-site-language"))];
            choices.extend(Language::ALL.map(|choice| (choice.tag(), choice.native_name().to_owned())));
            choices
        }
        _ => Vec::new(),
    }
}

/// The id of the label of a value; the value itself if it has none.
pub fn choice_id(word: &str) -> &str {
    match word {
        "yes" => "lists-choice-yes",
        "no" => "lists-choice-no",
        "public" => "lists-choice-public",
        "members" => "lists-choice-members",
        "owners" => "lists-choice-owners",
        "off" => "lists-choice-off",
        "open" => "lists-choice-open",
        "confirm" => "lists-choice-confirm",
        "approve" => "lists-choice-approve",
        "closed" => "lists-choice-closed",
        "anyone" => "lists-choice-anyone",
        "moderators" => "lists-choice-moderators",
        "hold" => "lists-choice-hold",
        "reject" => "lists-choice-reject",
        "discard" => "lists-choice-discard",
        "accept" => "lists-choice-accept",
        "needed" => "lists-choice-needed",
        "unaligned" => "lists-choice-unaligned",
        "always" => "lists-choice-always",
        "daily" => "lists-choice-daily",
        "weekly" => "lists-choice-weekly",
        other => other,
    }
}

/// `typed` has the changes that were refused.
fn page(visit: &Visit, notice: Option<Notice>, typed: &[(String, String)]) -> Response {
    let mut rows = Vec::new();
    for setting in SETTINGS {
        let (stored, is_fixed) = (visit.list.settings.get(setting.key), setting.key == ADMINISTRATORS_KEY);
        let change = typed.iter().find(|(key, _)| key == setting.key && !is_fixed);
        let value = change.map_or(stored, |(_, value)| value.as_str());
        rows.push(Row {
            setting,
            value,
            fingerprint: fingerprint(stored),
            choices: choices_of(setting, visit.language)
                .into_iter()
                .map(|(word, label)| Choice {
                    word,
                    label,
                    is_chosen: word == value,
                })
                .collect(),
            has_lines: matches!(
                setting.kind,
                SettingKind::Text | SettingKind::Addresses | SettingKind::Patterns
            ),
            is_fixed,
        });
    }
    let frame = visit.frame("lists-settings").in_tab("/settings").with(notice);
    frame.respond(&Page {
        t: frame.t,
        frame: &frame,
        rows,
        asks_to_step_down: typed.iter().any(|(key, _)| key == "owners"),
    })
}
