//! The vacation reply of the account page.

use backup::one_line;
use delivery::filtering::settings::{Change, today};
use futures::future::BoxFuture;
use sieve::AutoReply;

use super::kind::{Event, Item, ItemKind, Person, Step};
use crate::CallContext;
use crate::failure::ApiError;
use crate::scripts::{read_settings, store_settings};

pub(super) struct Vacation;

impl ItemKind for Vacation {
    fn list<'a>(&'a self, node: &'a CallContext, person: &'a Person) -> BoxFuture<'a, Result<Vec<Item>, ApiError>> {
        Box::pin(async move {
            let reply = read_settings(&person.mail(node)).await?.auto_reply;
            let item = || Item::new(reply.state(&today(&node.delivery)).to_string(), excerpt(&reply));
            Ok(Vec::from_iter((reply != AutoReply::default()).then(item)))
        })
    }

    fn plan<'a>(
        &'a self,
        node: &'a CallContext,
        person: &'a Person,
        event: &'a Event,
    ) -> BoxFuture<'a, Result<Vec<Step<'a>>, ApiError>> {
        Box::pin(async move {
            let new_text = match event {
                Event::Leave { reply, .. } => reply.as_ref(),
                Event::Secure { .. } => None,
                Event::Rename { .. } | Event::Remove | Event::Erase => return Ok(Vec::new()),
            };
            let new_reply = new_text.map(|text| AutoReply {
                is_on: true,
                text: text.replace("\r\n", "\n"),
                ..AutoReply::default()
            });
            if let Some(Err(reason)) = new_reply.as_ref().map(|reply| reply.check(&today(&node.delivery))) {
                return Ok(vec![Step::blocker(format!(
                    "the automatic reply cannot be used: {reason}"
                ))]);
            }
            let account = person.mail(node);
            let current = read_settings(&account).await?.auto_reply;
            let (text, wanted) = match new_reply {
                Some(reply) if reply.clone().with_html_of(current.clone()) != current => {
                    (format!("set the automatic reply {:?}", excerpt(&reply)), reply)
                }
                None if current.is_on => {
                    let text = format!(
                        "switch off the vacation reply, and keep its text {:?}",
                        excerpt(&current)
                    );
                    let is_on = false;
                    (text, AutoReply { is_on, ..current })
                }
                Some(_) | None => return Ok(Vec::new()),
            };
            Ok(vec![Step::change(text, async move {
                store_settings(node, &account, Change::AutoReply(wanted)).await
            })])
        })
    }
}

/// The start of the text, in one line.
fn excerpt(reply: &AutoReply) -> String {
    match reply.html.as_deref() {
        Some(html) if reply.text.trim().is_empty() => one_line(html),
        _ => one_line(reply.text.trim()),
    }
}
