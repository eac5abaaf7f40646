//! Whole requests, the session and event sources, where [`Client`] would fill in or hide too much.

use jmap_server::{EventSource, Problem, PushOptions, Urls};
use serde_json::{Value, json};

use crate::jmap_server::client::{Client, text};

pub(crate) const CORE: &str = "urn:ietf:params:jmap:core";

/// Sends a Request object as it is.
pub(crate) async fn request(client: &Client, request: Value) -> Result<Value, Problem> {
    client.jmap.process(&client.user, request.to_string().as_bytes()).await
}

/// The problem details of a request that is refused.
pub(crate) async fn refusal(client: &Client, body: impl AsRef<[u8]>) -> Value {
    let response = client.jmap.process(&client.user, body.as_ref()).await;
    response.map(drop).unwrap_err().to_json()
}

/// The URN of a problem type.
pub(crate) fn problem_type(name: &str) -> String {
    format!("urn:ietf:params:jmap:error:{name}")
}

pub(crate) async fn session(client: &Client) -> Value {
    let urls = Urls {
        api: "api".to_owned(),
        download: "download".to_owned(),
        upload: "upload".to_owned(),
        event_source: "events".to_owned(),
    };
    client.jmap.session(&client.user, &urls).await.unwrap()
}

/// A limit that the core capability announces.
pub(crate) async fn core_limit(client: &Client, name: &str) -> usize {
    let limit = session(client).await["capabilities"][CORE][name].as_u64().unwrap();
    limit.try_into().unwrap()
}

/// A ResultReference object.
pub(crate) fn reference(call_id: &str, name: &str, path: &str) -> Value {
    json!({"resultOf": call_id, "name": name, "path": path})
}

/// The strings of a list, sorted.
#[track_caller]
pub(crate) fn sorted(list: &Value) -> Vec<String> {
    let mut strings = Vec::from_iter(list.as_array().unwrap().iter().map(text));
    strings.sort_unstable();
    strings
}

/// Imports a short message into the inbox, received on this day of January 2020.
pub(crate) async fn import_on_day(client: &Client, day: u8) -> String {
    let message = format!("Message-ID: <{day}@a.test>\nSubject: day {day}\n\ntext\n");
    let properties = json!({"receivedAt": format!("2020-01-{day:02}T00:00:00Z")});
    client.import(&message, properties).await
}

/// Opens an event source with the variables `types`, `closeafter` and `ping`.
pub(crate) async fn listen(
    client: &Client,
    [types, close_after, ping]: [&str; 3],
    last_id: Option<&str>,
) -> EventSource {
    let options = PushOptions::parse(types, close_after, ping).unwrap();
    let source = client.jmap.event_source(client.user.clone(), options, last_id);
    source.await.unwrap()
}

/// A server-sent event.
pub(crate) struct Event {
    pub(crate) name: String,
    pub(crate) id: Option<String>,
    pub(crate) data: Value,
}

pub(crate) async fn next_event(source: &mut EventSource) -> Event {
    let event = source.next().await.unwrap();
    assert!(event.ends_with("\n\n"), "{event}");
    let field = |prefix: &str| {
        event
            .lines()
            .find_map(|line| line.strip_prefix(prefix).map(str::to_owned))
    };
    Event {
        name: field("event: ").unwrap(),
        id: field("id: "),
        data: field("data: ").unwrap().parse().unwrap(),
    }
}

/// The states in the next event.
pub(crate) async fn next_states(client: &Client, source: &mut EventSource) -> Value {
    next_event(source).await.data["changed"][client.user.account_id()].clone()
}
