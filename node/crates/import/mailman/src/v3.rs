//! Reads lists from the REST API of Mailman 3.3, without I/O of its own.
//!
//! The API does not give the text of templates, and does not know those that are files. Preferences other than the mode and
//! the status of delivery would take a request for each member, and are not read.

mod settings;

use std::collections::{HashMap, HashSet};

use mail_model::Address;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde_json::Value;

use crate::draft::{Action, Draft};
use crate::limits::{API_ENTRIES_PER_REQUEST, API_PAGE_ENTRIES, API_PAGES_MAX};
use crate::{Error, List, Member};
use settings::action;

/// Access to Mailman's REST API.
pub trait Api {
    /// Sends GET for `path`, which is below `/3.1/`, percent-encoded, and may have a query. Returns the JSON of the answer, or
    /// what failed. A status other than 200 is a failure.
    fn get(&self, path: &str) -> impl Future<Output = Result<Value, String>>;
}

/// The addresses of all lists, also of those that are not advertised.
///
/// # Errors
/// Fails if a request fails or an answer is not Mailman's.
pub async fn lists(api: &impl Api) -> Result<Vec<Address>, Error> {
    let address = |list| Address::new(field(list, "fqdn_listname")).map_err(|_| Error::Invalid("fqdn_listname"));
    entries(api, "lists").await?.iter().map(address).collect()
}

/// Translates the list at `address`.
///
/// # Errors
/// Fails if a request fails or an answer is not Mailman's.
pub async fn read_list(api: &impl Api, address: &Address) -> Result<List, Error> {
    let list = get(api, &format!("lists/{}", encoded(&address.to_string()))).await?;
    let id = encoded(list["list_id"].as_str().ok_or(Error::Invalid("list_id"))?);
    let config = get(api, &format!("lists/{id}/config")).await?;
    let mut draft = Draft::new(address.clone(), &config);
    let default = action(&config["default_member_action"]).ok_or(Error::Invalid("default_member_action"))?;
    add_members(api, &id, default, &mut draft).await?;
    for (key, role) in [("owners", "owner"), ("moderators", "moderator")] {
        let roster = entries(api, &format!("lists/{id}/roster/{role}")).await?;
        draft.set_addresses(key, roster.iter().map(|entry| field(entry, "email")));
    }
    let nonmembers = entries(api, &format!("lists/{id}/roster/nonmember")).await?;
    let mut bans = entries(api, &format!("lists/{id}/bans")).await?;
    bans.extend(entries(api, "bans").await?);
    draft.set_posting(settings::posting(&config, default, &nonmembers, &bans));
    for rule in entries(api, &format!("lists/{id}/header-matches")).await? {
        let rule = format!("{}: {}", field(&rule, "header"), field(&rule, "pattern"));
        draft.report(
            "header-matches",
            &rule,
            "check: posts are no longer filtered by this header",
        );
    }
    // Only the name is shown: the URI may hold a password.
    for template in entries(api, &format!("lists/{id}/uris")).await? {
        draft.report(
            "template",
            field(&template, "name"),
            "the API does not give its text; set footer or welcome by hand",
        );
    }
    for (path, name) in [("held", "held posts"), ("requests", "requests to join")] {
        let count = count(api, &format!("lists/{id}/{path}")).await?;
        draft.report_count(name, count, "decide on them in Mailman, then import again");
    }
    Ok(settings::finish(draft))
}

async fn add_members(api: &impl Api, id: &str, default: Action, draft: &mut Draft<'_>) -> Result<(), Error> {
    let roster = entries(api, &format!("lists/{id}/roster/member")).await?;
    // The search compares the effective status, which a member may inherit from the address or the user.
    let mut statuses = HashMap::new();
    for status in ["by_user", "by_moderator", "unknown", "by_bounces"] {
        let found = entries(
            api,
            &format!("members/find?list_id={id}&role=member&delivery_status={status}"),
        )
        .await?;
        statuses.extend(found.iter().map(|entry| (field(entry, "email").to_owned(), status)));
    }
    let written = written_addresses(api, &roster).await?;
    let mut refused = 0;
    for entry in &roster {
        let (email, own) = (field(entry, "email"), action(&entry["moderation_action"]));
        let is_disabled_by_bounces = statuses.get(email) == Some(&"by_bounces");
        refused += usize::from(own != Some(default) && matches!(own, Some(Action::Reject | Action::Discard)));
        draft.add_member(Member {
            address: written.get(email).map_or(email, String::as_str).to_owned(),
            name: field(entry, "display_name").to_owned(),
            is_digest: field(entry, "delivery_mode").ends_with("_digests"),
            is_paused: statuses.contains_key(email) && !is_disabled_by_bounces,
            is_disabled_by_bounces,
            is_moderated: own.unwrap_or(default) != Action::Accept,
        });
    }
    draft.report_count(
        "members whose posts are rejected or discarded",
        refused,
        "they are moderated",
    );
    let scored = roster
        .iter()
        .filter(|entry| entry["bounce_score"].as_f64() > Some(0.0))
        .count();
    draft.report_count(
        "members with a bounce score",
        scored,
        "the count of bounces starts again at zero",
    );
    Ok(())
}

/// Maps the addresses of a roster, which are in lower case, to how they were written.
async fn written_addresses(api: &impl Api, roster: &[Value]) -> Result<HashMap<String, String>, Error> {
    let emails: HashSet<_> = roster.iter().map(|entry| field(entry, "email")).collect();
    let mut records = Vec::new();
    if emails.len() * API_ENTRIES_PER_REQUEST < count(api, "addresses").await? {
        // A small list of a large site. Mailman cannot route an address with a slash, even an encoded one.
        for email in emails.iter().filter(|email| !email.contains('/')) {
            records.push(get(api, &format!("addresses/{}", encoded(email))).await?);
        }
    } else {
        records = entries(api, "addresses").await?;
    }
    let pair = |record: &Value| {
        Some((
            field(record, "email").to_owned(),
            record["original_email"].as_str()?.to_owned(),
        ))
    };
    Ok(records.iter().filter_map(pair).collect())
}

async fn get(api: &impl Api, path: &str) -> Result<Value, Error> {
    api.get(path).await.map_err(|problem| failure(path, &problem))
}

/// One page of a collection, and the size of the collection.
async fn page(api: &impl Api, path: &str, count: usize, number: usize) -> Result<(Vec<Value>, usize), Error> {
    let separator = if path.contains('?') { '&' } else { '?' };
    let mut answer = get(api, &format!("{path}{separator}count={count}&page={number}")).await?;
    let total = answer["total_size"]
        .as_u64()
        .ok_or_else(|| failure(path, "the answer is not a collection"))?;
    let entries = answer
        .get_mut("entries")
        .and_then(Value::as_array_mut)
        .map(std::mem::take);
    Ok((entries.unwrap_or_default(), total as usize))
}

async fn count(api: &impl Api, path: &str) -> Result<usize, Error> {
    Ok(page(api, path, 1, 1).await?.1)
}

async fn entries(api: &impl Api, path: &str) -> Result<Vec<Value>, Error> {
    let mut all = Vec::new();
    for number in 1..=API_PAGES_MAX {
        let (entries, total) = page(api, path, API_PAGE_ENTRIES, number).await?;
        if entries.is_empty() && all.len() < total {
            return Err(failure(path, "the collection ends too early"));
        }
        all.extend(entries);
        if all.len() >= total {
            return Ok(all);
        }
    }
    Err(failure(path, "the collection is too large"))
}

fn failure(path: &str, problem: &str) -> Error {
    Error::Api {
        path: path.to_owned(),
        problem: problem.to_owned(),
    }
}

fn field<'a>(entry: &'a Value, name: &str) -> &'a str {
    entry[name].as_str().unwrap_or_default()
}

fn encoded(text: &str) -> String {
    const ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'@');
    utf8_percent_encode(text, ESCAPED).to_string()
}
