//! Clients that read once, and from then on only apply `changes` (RFC 8620, section 5.2) or `queryChanges` (5.6). Each request
//! ends with a fresh read. If that is of the state which the client has reached, the two must be equal.
//!
//! Nothing in a run makes the server forget a state. The only cause for `cannotCalculateChanges` is therefore a single change that
//! concerns more mailboxes than `maxChanges`.

use std::collections::BTreeMap;

use rand::SeedableRng;
use rand::rngs::StdRng;
use rand::seq::SliceRandom;
use serde_json::{Value, json};

use super::requester::Requester;
use super::snapshot::by_id;
use super::{Failure, items, text};
use crate::imap_model::client::Servers;
use crate::imap_model::connection::required;
use crate::imap_model::{Breach, Rule, require};

const QUERIES_PER_RUN: usize = 3;
/// Requests of a follower while the other clients run.
const STEPS: usize = 10;
const PAUSE_MS_MAX: u32 = 100;
/// No run has this many mailboxes.
const MAILBOXES_MAX: usize = 50;
const MAX_CHANGES: [usize; 5] = [1, 2, 3, 5, MAILBOXES_MAX];
/// Stands for the id of the inbox in a query.
const INBOX: &str = "the inbox";

fn filters() -> [Value; 8] {
    [
        Value::Null,
        json!({"inMailbox": INBOX}),
        json!({"inMailboxOtherThan": [INBOX]}),
        json!({"inMailbox": INBOX, "notKeyword": "$seen"}),
        json!({"someInThreadHaveKeyword": "$flagged"}),
        json!({"noneInThreadHaveKeyword": "$one"}),
        json!({"operator": "OR", "conditions": [{"hasKeyword": "$two"}, {"allInThreadHaveKeyword": "$seen"}]}),
        json!({"operator": "NOT", "conditions": [{"subject": "m002x"}, {"hasKeyword": "$draft"}]}),
    ]
}

fn sorts() -> [Value; 5] {
    [
        json!([{"property": "receivedAt", "isAscending": false}]),
        json!([{"property": "size"}, {"property": "receivedAt"}]),
        json!([{"property": "subject", "isAscending": false}]),
        json!([{"property": "hasKeyword", "keyword": "$seen"}]),
        json!([{"property": "someInThreadHaveKeyword", "keyword": "$flagged"}, {"property": "subject"}]),
    ]
}

/// A client's copy of something, and the state of that copy.
pub(crate) struct Follower {
    /// `None` before the first read.
    state: Option<String>,
    copy: Followed,
}

enum Followed {
    /// All objects of a type. One that was gone when the client fetched it is `null`.
    Objects(&'static str, BTreeMap<String, Value>),
    /// The arguments of an `Email/query`, and its results.
    Query(Value, Vec<String>),
}

impl Follower {
    /// One follower for each type, and some for random queries.
    pub(super) fn choose(seed: u64) -> Vec<Self> {
        let (mut filters, mut sorts, mut rng) = (filters(), sorts(), StdRng::seed_from_u64(seed));
        filters.shuffle(&mut rng);
        sorts.shuffle(&mut rng);
        let queries = (seed..)
            .zip(filters.into_iter().zip(sorts))
            .map(|(number, (filter, sort))| {
                let query = json!({"filter": filter, "sort": sort, "collapseThreads": number.is_multiple_of(2)});
                Followed::Query(query, Vec::new())
            });
        let types = ["Email", "Thread", "Mailbox"].map(|kind| Followed::Objects(kind, BTreeMap::new()));
        let all = types.into_iter().chain(queries.take(QUERIES_PER_RUN));
        all.map(|copy| Self { state: None, copy }).collect()
    }

    pub(super) async fn run<S: Servers>(&mut self, mut requester: Requester<'_, S>) {
        for _ in 0..STEPS {
            requester.pause(PAUSE_MS_MAX).await;
            if requester.history().has_failed() {
                return;
            }
            self.step(&mut requester).await;
        }
    }

    /// Brings the copy to a newer state. Returns whether it was compared with a fresh read.
    pub(super) async fn step<S: Servers>(&mut self, requester: &mut Requester<'_, S>) -> bool {
        let progress = match (&mut self.copy, &self.state) {
            (Followed::Objects(kind, objects), None) => read_objects(requester, kind, objects).await,
            (Followed::Objects(kind, objects), Some(since)) => follow_objects(requester, kind, objects, since).await,
            (Followed::Query(query, ids), None) => read_query(requester, query, ids).await,
            (Followed::Query(query, ids), Some(since)) => follow_query(requester, query, ids, since).await,
        };
        let Some((state, is_compared)) = progress else {
            return false;
        };
        self.state = Some(state);
        is_compared
    }
}

/// The new state, and whether the copy was compared. `None` if the copy is as it was.
type Progress = Option<(String, bool)>;

/// A `/get` of the objects that the reference `path` of the call `c` names, or of all.
fn get(kind: &str, path: Option<&str>) -> Value {
    let reference = |path| json!({"resultOf": "c", "name": format!("{kind}/changes"), "path": path});
    let mut arguments = path.map_or(json!({"ids": null}), |path| json!({"#ids": reference(path)}));
    match (kind, path) {
        ("Email", _) => arguments["properties"] = json!(["threadId", "keywords", "mailboxIds", "size", "receivedAt"]),
        ("Mailbox", Some("/updated")) => arguments["#properties"] = reference("/updatedProperties"),
        _ => {}
    }
    json!([format!("{kind}/get"), arguments, "g"])
}

async fn read_objects<S: Servers>(
    requester: &mut Requester<'_, S>,
    kind: &str,
    objects: &mut BTreeMap<String, Value>,
) -> Progress {
    let read = requester.call([get(kind, None)]).await;
    let [all] = requester.expect_success(read)?;
    *objects = by_id(&all);
    Some((text(&all["state"]), false))
}

async fn follow_objects<S: Servers>(
    requester: &mut Requester<'_, S>,
    kind: &str,
    objects: &mut BTreeMap<String, Value>,
    since: &str,
) -> Progress {
    let calls = |max: Option<usize>| {
        let changes = json!([format!("{kind}/changes"), {"sinceState": since, "maxChanges": max}, "c"]);
        [
            changes,
            get(kind, Some("/created")),
            get(kind, Some("/updated")),
            get(kind, None),
        ]
    };
    let mut max = Some(MAX_CHANGES[requester.chooser.random_below(MAX_CHANGES.len() as u32) as usize]);
    let mut outcome = requester.call(calls(max)).await;
    let may_be_too_small = kind == "Mailbox" && max < Some(MAILBOXES_MAX);
    if may_be_too_small && matches!(&outcome, Err(Failure::Error(error)) if error == "cannotCalculateChanges") {
        requester.history().report.count("changes beyond maxChanges");
        max = None;
        outcome = requester.call(calls(max)).await;
    }
    let [changes, created, updated, fresh] = requester.expect_success(outcome)?;
    requester.check(apply_changes(objects, (since, max), &changes, [&created, &updated]))?;
    if changes["hasMoreChanges"] == true {
        requester.history().report.count("hasMoreChanges");
    }
    let is_comparable = changes["newState"] == fresh["state"];
    if is_comparable {
        requester.history().report.count("copies compared");
        let is_equal = (*objects == by_id(&fresh)).then_some(());
        requester.check(required(
            is_equal,
            Rule::Changes,
            &format!("the copy {}", json!(objects)),
        ))?;
    }
    Some((text(&changes["newState"]), is_comparable))
}

fn apply_changes(
    objects: &mut BTreeMap<String, Value>,
    (since, max): (&str, Option<usize>),
    changes: &Value,
    fetched: [&Value; 2],
) -> Result<(), Breach> {
    let [created, updated, destroyed] = ["created", "updated", "destroyed"].map(|name| items(&changes[name]));
    let count = created.len() + updated.len() + destroyed.len();
    require!(max.is_none_or(|max| count <= max), Changes, "more than maxChanges");
    require!(changes["oldState"] == since, Changes, "oldState is not {since}");
    let has_advanced = changes["newState"] != since;
    require!(
        has_advanced || count == 0 && changes["hasMoreChanges"] == false,
        Changes,
        "the state does not advance"
    );
    for id in updated.iter().chain(destroyed).map(text) {
        require!(objects.contains_key(&id), Changes, "{id} was never created");
    }
    for id in created.iter().map(text) {
        require!(!objects.contains_key(&id), Changes, "{id} exists already");
        objects.insert(id, Value::Null);
    }
    objects.retain(|id, _| destroyed.iter().all(|gone| gone != id));
    for (id, object) in fetched.into_iter().flat_map(by_id) {
        for (name, value) in object.as_object().into_iter().flatten() {
            objects.entry(id.clone()).or_default()[name] = value.clone();
        }
    }
    Ok(())
}

async fn read_query<S: Servers>(
    requester: &mut Requester<'_, S>,
    query: &mut Value,
    ids: &mut Vec<String>,
) -> Progress {
    if query.to_string().contains(INBOX) {
        let read = requester.call([json!(["Mailbox/query", {"filter": {"role": "inbox"}}, "m"])]);
        let read = read.await;
        let [inbox] = requester.expect_success(read)?;
        *query = serde_json::from_str(&query.to_string().replace(INBOX, &text(&inbox["ids"][0]))).ok()?;
    }
    let read = requester.call([json!(["Email/query", query, "q"])]).await;
    let [results] = requester.expect_success(read)?;
    *ids = items(&results["ids"]).iter().map(text).collect();
    Some((text(&results["queryState"]), false))
}

async fn follow_query<S: Servers>(
    requester: &mut Requester<'_, S>,
    query: &Value,
    ids: &mut Vec<String>,
    since: &str,
) -> Progress {
    let mut arguments = query.clone();
    arguments["sinceQueryState"] = since.into();
    arguments["calculateTotal"] = requester.chooser.one_in(2).into();
    let calls = [
        json!(["Email/queryChanges", arguments, "c"]),
        json!(["Email/query", query, "q"]),
    ];
    let outcome = requester.call(calls).await;
    let [changes, fresh] = requester.expect_success(outcome)?;
    requester.check(splice(ids, &changes))?;
    let is_comparable = changes["newQueryState"] == fresh["queryState"];
    if is_comparable {
        requester.history().report.count("queries compared");
        let is_equal = (json!(ids) == fresh["ids"]).then_some(());
        requester.check(required(is_equal, Rule::QueryChanges, &format!("the results {ids:?}")))?;
    }
    Some((text(&changes["newQueryState"]), is_comparable))
}

fn splice(ids: &mut Vec<String>, changes: &Value) -> Result<(), Breach> {
    ids.retain(|id| items(&changes["removed"]).iter().all(|removed| removed != id));
    for added in items(&changes["added"]) {
        let (id, index) = (text(&added["id"]), added["index"].as_u64().unwrap_or(u64::MAX));
        let fits = index <= ids.len() as u64 && !ids.contains(&id);
        require!(fits, QueryChanges, "{added} does not fit into {ids:?}");
        ids.insert(index as usize, id);
    }
    let total = changes["total"].as_u64();
    require!(
        total.is_none_or(|total| total == ids.len() as u64),
        QueryChanges,
        "the total is not that of {ids:?}"
    );
    Ok(())
}
