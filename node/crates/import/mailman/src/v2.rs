//! Translates `config.pck` and `request.pck` of Mailman 2.1. Names and numbers are those of its `Defaults.py`.

mod unsupported;

use mail_model::Address;
use serde_json::Value;

use crate::draft::{Action, Draft, Posting, strings};
use crate::text::{lines, one_line, unescape};
use crate::{Dropped, Error, List, Member, footer, pickle};

/// The bit of `user_options` for a moderated member.
const MODERATE: u64 = 128;

/// The `delivery_status` after too many bounces. 0 is enabled, and the others are pauses.
const BY_BOUNCE: u64 = 4;

/// Translates `lists/NAME/config.pck`. The list's name is that of the directory: `real_name` stays behind when a list is copied.
///
/// # Errors
/// Fails if the file is damaged or is not the configuration of a list.
pub fn read_config(name: &str, pickle: &[u8]) -> Result<List, Error> {
    let config = pickle::read(pickle)?;
    let host = config["host_name"].as_str().ok_or(Error::Invalid("host_name"))?;
    let address = Address::new(&format!("{name}@{host}"));
    let mut draft = Draft::new(address.map_err(|_| Error::Invalid("the name or host_name"))?, &config);
    add_members(&mut draft)?;
    draft.set_addresses("owners", strings(&config["owner"]));
    draft.set_addresses("moderators", strings(&config["moderator"]));
    draft.set("description", one_line(&unescape(draft.text("description"))));
    draft.set("info", lines(&unescape(draft.text("info"))));
    draft.set("welcome", lines(&unescape(draft.text("welcome_msg"))));
    draft.set_subject_prefix(&unescape(draft.text("subject_prefix")));
    draft.set_reply_to(draft.number("reply_goes_to_list").unwrap_or(0));
    draft.set_posting(posting(&draft));
    draft.set_delivery("digestable", "bounce_processing");
    set_access(&mut draft);
    set_footer(&mut draft);
    set_rewriting(&mut draft);
    unsupported::report_others(&mut draft);
    Ok(draft.finish(unsupported::SETTINGS))
}

/// Sums up what waits for a moderator in `lists/NAME/request.pck`. None of it is imported.
///
/// # Errors
/// Fails if the file is damaged.
pub fn read_requests(pickle: &[u8]) -> Result<Vec<Dropped>, Error> {
    let requests = pickle::read(pickle)?;
    let requests = requests.as_object().ok_or(Error::Invalid("the table of requests"))?;
    let kinds = [(1, "held posts"), (2, "requests to join"), (3, "requests to leave")];
    let summary = kinds.into_iter().filter_map(|(kind, name)| {
        let count = requests.values().filter(|request| request[0] == kind).count();
        (count > 0).then(|| Dropped::new(name, &count.to_string(), "decide on them in Mailman, then import again"))
    });
    Ok(summary.collect())
}

fn add_members(draft: &mut Draft<'_>) -> Result<(), Error> {
    let config = draft.config;
    for (table, is_digest) in [("members", false), ("digest_members", true)] {
        // The key is in lower case. The value is the address as it was written, or 0 if that is the same.
        for (key, written) in config[table].as_object().ok_or(Error::Invalid(table))? {
            let status = config["delivery_status"][key][0].as_u64().unwrap_or(0);
            draft.add_member(Member {
                address: written.as_str().unwrap_or(key).to_owned(),
                name: unescape(config["usernames"][key].as_str().unwrap_or_default()),
                is_digest,
                is_paused: status != 0 && status != BY_BOUNCE,
                is_disabled_by_bounces: status == BY_BOUNCE,
                is_moderated: config["user_options"][key].as_u64().unwrap_or(0) & MODERATE != 0,
            });
        }
    }
    Ok(())
}

fn posting(draft: &Draft<'_>) -> Posting {
    let settings = [
        ("accept_these_nonmembers", Action::Accept),
        ("hold_these_nonmembers", Action::Hold),
        ("reject_these_nonmembers", Action::Reject),
        ("discard_these_nonmembers", Action::Discard),
        // It bans only from joining, so it may match a member.
        ("ban_list", Action::Discard),
    ];
    let patterns = |(name, action)| strings(&draft.config[name]).map(move |pattern| (name, action, pattern.to_owned()));
    Posting {
        nonmembers: match draft.number("generic_nonmember_action") {
            Some(0) => Action::Accept,
            Some(2) => Action::Reject,
            Some(3) => Action::Discard,
            _ => Action::Hold,
        },
        moderated: match draft.number("member_moderation_action") {
            Some(1) => Action::Reject,
            Some(2) => Action::Discard,
            _ => Action::Hold,
        },
        are_new_members_moderated: draft.is_on("default_member_moderation"),
        senders: settings.into_iter().flat_map(patterns).collect(),
        bans: Vec::new(),
    }
}

fn set_access(draft: &mut Draft<'_>) {
    let policy = draft.number("subscribe_policy");
    if policy == Some(2) {
        draft.report_setting(
            "subscribe_policy",
            "people confirm their address before a moderator approves",
        );
    }
    let join = match policy {
        Some(0) => "open",
        Some(1) => "confirm",
        _ => "approve",
    };
    draft.set("join", join);
    let archive = match (draft.number("archive"), draft.number("archive_private")) {
        (Some(0), _) => "off",
        (_, Some(0)) => "public",
        _ => "members",
    };
    draft.set("archive", archive);
}

fn set_footer(draft: &mut Draft<'_>) {
    let template = unescape(draft.text("msg_footer"));
    let (name, description) = (
        draft.list.address.local().to_owned(),
        one_line(&unescape(draft.text("description"))),
    );
    let values = [
        ("real_name", draft.text("real_name")),
        ("host_name", draft.text("host_name")),
        ("list_name", &name),
        ("_internal_name", &name),
        ("description", &description),
    ];
    let mut kept = Vec::new();
    if !footer::is_default(&template) {
        for line in template.lines() {
            match footer::fill(line, draft.is_on("use_dollar_strings"), &values) {
                Some(line) => kept.push(line),
                None => draft.report(
                    "msg_footer",
                    line,
                    "the line is left out, because a placeholder has no value",
                ),
            }
        }
    }
    draft.set("footer", lines(&kept.join("\n")));
}

fn set_rewriting(draft: &mut Draft<'_>) {
    let rule = match () {
        () if draft.is_on("from_is_list") => "always",
        () if draft.is_on("dmarc_moderation_action") && draft.is_on("dmarc_none_moderation_action") => "unaligned",
        () => "needed",
    };
    draft.set("rewrite-from", rule);
    for name in ["from_is_list", "dmarc_moderation_action"] {
        if draft.number(name) > Some(1) {
            draft.report_setting(name, "From is rewritten; posts are not wrapped or refused for DMARC");
        }
    }
}

/// The values of a table by member.
fn by_member<'a>(draft: &Draft<'a>, table: &str) -> impl Iterator<Item = &'a Value> + use<'a> {
    draft.config[table]
        .as_object()
        .into_iter()
        .flat_map(|table| table.values())
}
