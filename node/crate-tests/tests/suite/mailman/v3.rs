//! A list from an imitation of the REST API.

use std::cell::Cell;
use std::task::{Context, Poll, Waker};

use mail_model::Address;
use mailman::Member;
use mailman::v3::{Api, lists, read_list};
use serde_json::{Value, json};

/// Counts the requests.
struct Site(Cell<usize>);

impl Api for Site {
    async fn get(&self, path: &str) -> Result<Value, String> {
        self.0.set(self.0.get() + 1);
        let Some((path, paging)) = path.split_once("count=") else {
            return match path {
                "lists/lab@example.org" => Ok(json!({"list_id": "lab.example.org"})),
                "lists/lab.example.org/config" => Ok(json!({
                    "default_member_action": "defer", "default_nonmember_action": "reject", "archive_policy": "private",
                    "digest_size_threshold": 30.0, "anonymous_list": false, "moderator_password": "secret",
                })),
                _ => Err("404 Not Found".to_owned()),
            };
        };
        let member =
            |n| json!({"email": format!("m{n:04}@example.net"), "moderation_action": (n == 3).then_some("hold")});
        let all = match path[..path.len() - 1].rsplit(['/', '=']).next().unwrap() {
            "lists" => vec![json!({"fqdn_listname": "lab@example.org"})],
            "member" => (0..1500).map(member).collect(),
            "by_user" => vec![member(1)],
            "by_bounces" => vec![member(2)],
            "addresses" => vec![json!({"email": "m0000@example.net", "original_email": "M0000@example.net"})],
            "nonmember" => vec![
                json!({"email": "a@example.com", "moderation_action": "defer"}),
                json!({"email": "b@example.com"}),
            ],
            "bans" => vec![json!({"email": if path == "bans?" { "^spam" } else { "x@example.com" }})],
            "held" => vec![json!({}); 2],
            _ => return Ok(json!({"total_size": 0})),
        };
        let (count, page) = paging.split_once("&page=").unwrap();
        let entries = all
            .chunks(count.parse().unwrap())
            .nth(page.parse::<usize>().unwrap() - 1);
        Ok(json!({"total_size": all.len(), "entries": entries}))
    }
}

fn now<T>(future: impl Future<Output = T>) -> T {
    let Poll::Ready(value) = std::pin::pin!(future).poll(&mut Context::from_waker(Waker::noop())) else {
        panic!("it waits")
    };
    value
}

#[test]
fn a_list_is_read_by_pages() {
    let site = Site(Cell::new(0));
    let list = now(read_list(&site, &now(lists(&site)).unwrap()[0])).unwrap();
    assert!(list.members.len() == 1500 && site.0.get() < 25);
    let [cased, paused, bouncing, moderated, ..] = &list.members[..] else {
        panic!("too few members")
    };
    assert_eq!(
        cased,
        &Member {
            address: "M0000@example.net".to_owned(),
            ..Member::default()
        }
    );
    assert!(paused.is_paused && bouncing.is_disabled_by_bounces && !bouncing.is_paused && moderated.is_moderated);
    let values = ["archive", "other-posts", "accept-from", "banned"].map(|key| list.setting(key).unwrap());
    assert_eq!(values, ["members", "reject", "a@example.com", "^spam\nx@example.com"]);
    let dropped: Vec<_> = list
        .dropped
        .iter()
        .map(|dropped| (&*dropped.setting, &*dropped.value))
        .collect();
    assert_eq!(dropped, [("held posts", "2"), ("moderator_password", "(not shown)")]);
    let error = now(read_list(&site, &Address::new("no@example.org").unwrap())).unwrap_err();
    assert_eq!(
        error.to_string(),
        "get lists/no@example.org from Mailman: 404 Not Found"
    );
}
