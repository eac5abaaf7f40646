//! What a moderator does: `holdfast mailing-list held`, `approve`, `reject`, `discard`, `digest`, `remove-post` and `restored`.

use std::process::ExitCode;

use admin_api::mailing_lists::{
    HeldPostRow, ListHeld, MemberRow, Moderate, Moderation, PostName, RemovePost, SendDigest, SettleRestored,
};
use anyhow::Context;
use mailing_list::archive::post_id;
use serde_json::json;

use super::{counted, find, report_change};
use crate::admin_client::AdminClient;
use crate::command::{Global, note};
use crate::exit::{NEEDS_ATTENTION, NOT_DONE};
use crate::output::{self, Cell, Rows, Tone};
use crate::prompt;

#[derive(clap::Args)]
pub(in crate::command) struct Items {
    /// The address of the list
    pub(super) list: String,
    /// The numbers of posts, and the addresses of people who ask to join, as mailing-list held shows them
    #[arg(required = true, value_name = "NUMBER|ADDRESS")]
    pub(super) items: Vec<String>,
}

/// Send or drop the messages that a restore of the cluster has set aside
///
/// They were waiting in the list at the time of the backup, so the members may have got them since.
#[derive(clap::Args)]
#[command(after_help = "Example:\n  holdfast mailing-list restored lab@example.org drop")]
pub(in crate::command) struct Restored {
    /// The address of the list
    list: String,
    /// What to do with them
    action: RestoredAction,
    /// Do not ask for confirmation; implied without a terminal
    #[arg(long)]
    yes: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum RestoredAction {
    Send,
    Drop,
}

pub(super) fn held(global: &Global, client: &AdminClient, list: &str) -> anyhow::Result<()> {
    let list = list.to_owned();
    let report = global.block_on(client.call_any(&ListHeld { list }))??;
    if global.json {
        return output::json(&report);
    }
    let post_row = |post: &HeldPostRow| -> Vec<Cell> {
        let author = post.author.as_deref().unwrap_or("unknown");
        let prefix = if post.is_for_owners { "for the owners: " } else { "" };
        vec![
            post.number.to_string().into(),
            output::time(post.held_ms).into(),
            if post.is_proven {
                author.into()
            } else {
                Tone::Warning.cell(format!("{author} (unproven)"))
            },
            output::bytes(post.bytes).into(),
            post.subject.as_str().into(),
            format!("{prefix}{}", post.reason).into(),
        ]
    };
    output::rows(&Rows {
        kind: Some("post"),
        header: &["NUMBER", "HELD (UTC)", "FROM", "SIZE", "SUBJECT", "REASON"],
        rows: &Vec::from_iter(report.posts.iter().map(post_row)),
        empty_text: "no post is held",
    })?;
    output::gap()?;
    let request_row = |row: &MemberRow| -> Vec<Cell> {
        vec![
            row.member.address.as_str().into(),
            output::time(row.joined_ms).into(),
            row.member.name.as_str().into(),
        ]
    };
    Ok(output::rows(&Rows {
        kind: Some("request"),
        header: &["ASKS TO JOIN", "SINCE (UTC)", "NAME"],
        rows: &Vec::from_iter(report.requests.iter().map(request_row)),
        empty_text: "nobody asks to join",
    })?)
}

/// Goes on after an item that is refused: another moderator may have decided on it.
pub(super) fn decide(
    global: &Global,
    client: &AdminClient,
    list: &str,
    items: &[String],
    decision: &Moderation,
) -> anyhow::Result<ExitCode> {
    let list = find(global, client, list)?.address;
    let (mut decided, mut errors) = (Vec::new(), Vec::new());
    for item in items {
        let call = Moderate {
            list: list.clone(),
            item: item.clone(),
            decision: decision.clone(),
        };
        match global.block_on(client.call_any(&call))? {
            Ok(_) => decided.push(item.as_str()),
            Err(error) if error.is_uncertain() => return Err(anyhow::Error::new(error).context(output::escaped(item))),
            Err(error) => {
                note(&output::escaped(&format!("{item}: {error}")));
                errors.push(json!({"item": item, "error": error.to_string()}));
            }
        }
    }
    let done = match decision {
        Moderation::Approve => "approved",
        Moderation::Reject(_) => "rejected",
        Moderation::Discard => "discarded",
    };
    if global.json || !decided.is_empty() {
        global.report_done(
            &output::escaped(&format!("{done} in {list}: {}", decided.join(" "))),
            &json!({"what": list, "done": done, "items": decided, "errors": errors}),
        )?;
    }
    Ok(match (errors.is_empty(), decided.is_empty()) {
        (true, _) => ExitCode::SUCCESS,
        (false, true) => NOT_DONE.into(),
        (false, false) => NEEDS_ATTENTION.into(),
    })
}

pub(super) fn send_digest(global: &Global, client: &AdminClient, list: &str) -> anyhow::Result<()> {
    let posts = global.block_on(client.call_any(&SendDigest { list: list.to_owned() }))??;
    let text = match posts {
        0 => format!("no post waits for a digest of {list}"),
        _ => format!("{list} sends a digest of {}", counted(posts, "post")),
    };
    global.report_done(&text, &json!({"what": list, "done": "digest sent", "posts": posts}))
}

/// `None` for a URL that does not name one post.
fn post_name(text: &str) -> Option<PostName> {
    let is_id = |word: &&str| word.len() == 32 && word.bytes().all(|byte| matches!(byte, b'A'..=b'Z' | b'2'..=b'7'));
    let text = text.trim().trim_start_matches('<').trim_end_matches('>');
    let url_starts = ["https://", "http://", "/lists/", "/pipermail/"];
    if !url_starts.iter().any(|start| text.starts_with(start)) {
        return Some(PostName::Id(if is_id(&text) { text.to_owned() } else { post_id(text) }));
    }
    let (url, fragment) = text.split_once('#').unwrap_or((text, ""));
    let path = url.split_once('?').map_or(url, |(path, _)| path);
    let (parent, last) = path.trim_end_matches('/').rsplit_once('/')?;
    // HyperKitty calls a post a message. The id in the URL of a thread need not be that of the post that is meant.
    let in_path = (parent.ends_with("/post") || parent.ends_with("/message")).then_some(last);
    match [fragment].into_iter().chain(in_path).find(is_id) {
        Some(id) => Some(PostName::Id(id.to_owned())),
        None => last.strip_suffix(".html")?.parse().ok().map(PostName::OldPage),
    }
}

pub(super) fn remove_post(global: &Global, client: &AdminClient, list: &str, post: &str) -> anyhow::Result<()> {
    let call = RemovePost {
        list: list.to_owned(),
        post: post_name(post).context("the URL does not name one post: copy the link of the post, which has /post/")?,
    };
    global.block_on(client.call_any(&call))??;
    let text = format!("the post is removed from the archive of {list}");
    report_change(global, post, "removed", &text)
}

pub(super) fn settle_restored(global: &Global, client: &AdminClient, restored: &Restored) -> anyhow::Result<()> {
    let list = find(global, client, &restored.list)?;
    let sends = restored.action == RestoredAction::Send;
    let (verb, done) = if sends { ("Send", "sent") } else { ("Drop", "dropped") };
    if list.restored > 0 && !restored.yes {
        let messages = counted(list.restored, "message");
        prompt::confirm(&format!(
            "{verb} {messages} of {}? This cannot be undone.",
            list.address
        ))?;
    }
    let call = SettleRestored {
        list: list.address,
        sends,
    };
    let messages = global.block_on(client.call_any(&call))??;
    global.report_done(
        &format!("{}: {} {done}", call.list, counted(messages, "message")),
        &json!({"what": call.list, "done": done, "messages": messages}),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_post_is_named_by_its_id_its_message_id_or_its_url() {
        let id = post_id("post@example.org");
        for text in [
            id.clone(),
            "post@example.org".to_owned(),
            "<post@example.org>".to_owned(),
            format!("<https://a.org/lists/lab@a.org/post/{id}>"),
            format!("https://a.org/hyperkitty/list/lab@a.org/message/{id}/?a=b"),
            format!("https://a.org/lists/lab@a.org/thread/{}#{id}", post_id("other")),
        ] {
            assert_eq!(post_name(&text), Some(PostName::Id(id.clone())), "{text}");
        }
        assert_eq!(
            post_name("http://a.org/pipermail/lab/2005-March/000017.html"),
            Some(PostName::OldPage(17))
        );
        assert_eq!(post_name(&format!("https://a.org/lists/lab@a.org/thread/{id}")), None);
    }
}
