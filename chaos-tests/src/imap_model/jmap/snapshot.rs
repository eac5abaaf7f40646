//! Reads all mailboxes, emails and threads in one request, and claims that each list was complete and true at one instant.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::requester::Requester;
use super::{items, text, wire};
use crate::imap_model::account::jmap::{Emails, JmapClaim, Listed, Operation, Places};
use crate::imap_model::account::{Claim, Line};
use crate::imap_model::client::Servers;
use crate::imap_model::command::Content;
use crate::imap_model::connection::required;
use crate::imap_model::history::History;
use crate::imap_model::{Breach, Rule, require};

const COUNTS: [&str; 4] = ["totalEmails", "unreadEmails", "totalThreads", "unreadThreads"];

/// What a client has read.
pub(super) struct Snapshot {
    pub(super) mailboxes: BTreeMap<String, Listed>,
    pub(super) mailbox_state: String,
    pub(super) emails: Emails,
    pub(super) email_state: String,
}

/// `None` after a fault, or if changes between the calls have left an id unexplained.
pub(super) async fn read<S: Servers>(requester: &mut Requester<'_, S>) -> Option<Snapshot> {
    let responses = requester.call([
        json!(["Mailbox/get", {"ids": null}, "m"]),
        json!(["Email/get", {"ids": null, "properties": ["threadId", "keywords", "mailboxIds"]}, "e"]),
        json!(["Thread/get", {"ids": null}, "t"]),
        json!(["Email/get", {"ids": null, "properties": ["threadId", "subject"]}, "s"]),
    ]);
    let responses = responses.await;
    let responses = requester.expect_success(responses)?;
    let snapshot = check(&responses, requester.begin, &mut requester.history());
    requester.check(snapshot)?
}

fn check(responses: &[Value; 4], begin: Line, history: &mut History) -> Result<Option<Snapshot>, Breach> {
    let [mailboxes, emails, threads, subjects] = responses;
    for (kind, response) in [("Mailbox", mailboxes), ("Email", emails), ("Thread", threads)] {
        let (state, objects) = (text(&response["state"]), by_id(response));
        let earlier = history.states.entry((kind, state.clone())).or_insert(objects.clone());
        require!(*earlier == objects, State, "the {kind} state {state} was {earlier:?}");
    }
    check_subjects(subjects, begin, history)?;
    if emails["state"] == subjects["state"] {
        check_threads(threads, emails)?;
    }
    let listed = required(parse_mailboxes(mailboxes), Rule::Form, "a tree of mailboxes")?;
    let claim = Claim::Jmap(JmapClaim::Mailboxes(listed.clone()));
    let step = history.claim(Rule::Objects, begin, None, claim);
    let mut all = Emails::new();
    for email in items(&emails["list"]) {
        let flags = required(
            wire::parse_keywords(&email["keywords"]),
            Rule::Objects,
            "known keywords",
        )?;
        let places = required(email["mailboxIds"].as_object(), Rule::Form, "mailboxIds")?;
        let places = Places::from_iter(places.keys().cloned());
        let are_listed = places.iter().all(|id| listed.values().any(|it| it.id == *id));
        let id = text(&email["id"]);
        let Some(content) = history.email_ids.content_of(&id).filter(|_| are_listed) else {
            return Ok(None);
        };
        history.email_ids.record(content, &id, &text(&email["threadId"]))?;
        all.insert(content, (flags, places));
    }
    history.report.count("JMAP snapshots");
    let claim = Claim::Jmap(JmapClaim::Emails(all.clone()));
    history.claim(Rule::Objects, begin, Some(step), claim);
    Ok(Some(Snapshot {
        mailboxes: listed,
        mailbox_state: text(&mailboxes["state"]),
        emails: all,
        email_state: text(&emails["state"]),
    }))
}

/// The objects in the response to a `/get`.
pub(super) fn by_id(response: &Value) -> BTreeMap<String, Value> {
    let objects = items(&response["list"]).iter();
    objects.map(|object| (text(&object["id"]), object.clone())).collect()
}

/// Learns which content each id stands for. An email may be missing only if it was gone at some time during the request.
fn check_subjects(response: &Value, begin: Line, history: &mut History) -> Result<(), Breach> {
    for email in items(&response["list"]) {
        let content = Content::with_subject(&text(&email["subject"]));
        let content = required(content, Rule::Content, "a subject that a client has sent")?;
        (history.email_ids).record(content, &text(&email["id"]), &text(&email["threadId"]))?;
    }
    for id in items(&response["notFound"]) {
        if let Some(content) = history.email_ids.content_of(&text(id)) {
            let is_gone = JmapClaim::Refused(Operation::DestroyEmail(content), "notFound".to_owned());
            history.claim(Rule::Existence, begin, None, Claim::Jmap(is_gone));
        }
    }
    Ok(())
}

fn check_threads(threads: &Value, emails: &Value) -> Result<(), Breach> {
    let mut expected = BTreeMap::<_, BTreeSet<_>>::new();
    for (id, email) in by_id(emails) {
        expected.entry(text(&email["threadId"])).or_default().insert(id);
    }
    let members = |thread: &Value| BTreeSet::from_iter(items(&thread["emailIds"]).iter().map(text));
    let shown = BTreeMap::from_iter(by_id(threads).into_iter().map(|(id, thread)| (id, members(&thread))));
    require!(shown == expected, Objects, "the emails form the threads {expected:?}");
    Ok(())
}

/// Leaves out the mailboxes that every new account has besides INBOX. No client uses them.
fn parse_mailboxes(response: &Value) -> Option<BTreeMap<String, Listed>> {
    let (objects, mut listed) = (by_id(response), BTreeMap::new());
    for (id, object) in &objects {
        let name = match object["role"].as_str() {
            Some("inbox") => "INBOX".to_owned(),
            Some(_) => continue,
            None => full_name(&objects, id, objects.len())?,
        };
        let mailbox = Listed {
            id: id.clone(),
            is_level: !object["myRights"]["mayAddItems"].as_bool()?,
            counts: COUNTS.map(|name| object[name].as_u64().map_or(usize::MAX, |count| count as usize)),
        };
        listed.insert(name, mailbox).is_none().then_some(())?;
    }
    Some(listed)
}

fn full_name(objects: &BTreeMap<String, Value>, id: &str, depth_max: usize) -> Option<String> {
    let object = objects.get(id)?;
    let leaf = object["name"].as_str()?;
    Some(match object["parentId"].as_str() {
        None => leaf.to_owned(),
        Some(parent) => format!("{}/{leaf}", full_name(objects, parent, depth_max.checked_sub(1)?)?),
    })
}
