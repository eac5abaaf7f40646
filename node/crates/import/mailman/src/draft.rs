//! A list under translation, and the rules that both versions of Mailman share.

use std::collections::{BTreeSet, HashSet};

use localization::Language;
use mail_model::Address;
use serde_json::Value;

use crate::limits::ANNOUNCERS_MAX;
use crate::patterns::{is_address, matches_any};
use crate::{Dropped, List, Member, text};

/// Settings without a counterpart that share a remark: the remark, and each name with Mailman's default.
pub(crate) type Unsupported = (&'static str, &'static [(&'static str, &'static str)]);

/// The settings without a counterpart that have the same name and default in both versions.
const UNSUPPORTED: &[Unsupported] = &[
    (
        "check: posts now show the name and address of their author",
        &[("anonymous_list", "0")],
    ),
    (
        "check: attachments and HTML are no longer removed from posts",
        &[("filter_content", "0")],
    ),
    (
        "there is no gateway to newsgroups",
        &[("gateway_to_news", "0"), ("gateway_to_mail", "0")],
    ),
    (
        "add these as aliases if mail is sent to them",
        &[("acceptable_aliases", "")],
    ),
    (
        "posts are not held for their To and Cc fields",
        &[("require_explicit_destination", "1"), ("max_num_recipients", "10")],
    ),
    ("digests are sent once a day", &[("digest_send_periodic", "1")]),
    ("each copy has the List-* fields", &[("include_rfc2369_headers", "1")]),
    (
        "Holdfast's own notices are sent",
        &[
            ("admin_immed_notify", "1"),
            ("admin_notify_mchanges", "0"),
            ("respond_to_post_requests", "1"),
            ("bounce_notify_owner_on_disable", "1"),
            ("bounce_notify_owner_on_removal", "1"),
            ("bounce_notify_owner_on_bounce_increment", "0"),
            ("dmarc_moderation_notice", ""),
            ("dmarc_wrapped_message_text", ""),
        ],
    ),
    (
        "there is no such setting",
        &[
            ("first_strip_reply_to", "0"),
            ("max_days_to_hold", "0"),
            ("bounce_you_are_disabled_warnings", "3"),
        ],
    ),
];

/// What Mailman does with a post.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Action {
    Accept,
    Hold,
    Reject,
    Discard,
}

/// Who may post, in Mailman's terms.
pub(crate) struct Posting {
    /// For posts by others than members.
    pub nonmembers: Action,
    /// For posts by moderated members.
    pub moderated: Action,
    pub are_new_members_moderated: bool,
    /// Patterns of senders with an action of their own, and the setting that holds each.
    pub senders: Vec<(&'static str, Action, String)>,
    /// Patterns that ban from posting as well as from joining.
    pub bans: Vec<String>,
}

/// Mailman's settings, and what has been made of them so far.
pub(crate) struct Draft<'a> {
    pub config: &'a Value,
    pub list: List,
}

/// The strings in an array.
pub(crate) fn strings(value: &Value) -> impl Iterator<Item = &str> {
    value
        .as_array()
        .into_iter()
        .flatten()
        .filter_map(Value::as_str)
        .map(str::trim)
        .filter(|text| !text.is_empty())
}

/// A value as text. Booleans are 0 and 1, as Mailman 2 mixes both.
fn shown(value: &Value) -> String {
    match value {
        Value::Null => String::new(),
        Value::Bool(is_set) => u8::from(*is_set).to_string(),
        Value::Number(number) => number.as_f64().unwrap_or_default().to_string(),
        Value::String(text) => text.trim().to_owned(),
        Value::Array(items) => items.iter().map(shown).collect::<Vec<_>>().join(", "),
        Value::Object(items) => items.keys().cloned().collect::<Vec<_>>().join(", "),
    }
}

impl<'a> Draft<'a> {
    pub(crate) fn new(address: Address, config: &'a Value) -> Self {
        Self {
            config,
            list: List {
                address,
                settings: Vec::new(),
                members: Vec::new(),
                dropped: Vec::new(),
            },
        }
    }

    pub(crate) fn text(&self, name: &str) -> &'a str {
        self.config[name].as_str().unwrap_or_default()
    }

    /// A number, rounded up, or a boolean as 0 or 1.
    pub(crate) fn number(&self, name: &str) -> Option<u64> {
        let value = &self.config[name];
        value
            .as_bool()
            .map(u64::from)
            .or_else(|| value.as_f64().map(|number| number.ceil() as u64))
    }

    pub(crate) fn is_on(&self, name: &str) -> bool {
        self.number(name).is_some_and(|number| number != 0)
    }

    pub(crate) fn set(&mut self, key: &'static str, value: impl Into<String>) {
        self.list.settings.push((key, value.into()));
    }

    fn set_flag(&mut self, key: &'static str, is_on: bool) {
        self.set(key, if is_on { "yes" } else { "no" });
    }

    pub(crate) fn report(&mut self, setting: &str, value: &str, remark: &str) {
        self.list.dropped.push(Dropped::new(setting, value, remark));
    }

    /// Reports the setting `name` with its value.
    pub(crate) fn report_setting(&mut self, name: &str, remark: &str) {
        self.report(name, &shown(&self.config[name]), remark);
    }

    /// Reports a count, unless it is zero.
    pub(crate) fn report_count(&mut self, setting: &str, count: usize, remark: &str) {
        if count > 0 {
            self.report(setting, &count.to_string(), remark);
        }
    }

    pub(crate) fn add_member(&mut self, member: Member) {
        if is_address(&member.address) {
            self.list.members.push(Member {
                name: text::one_line(&member.name),
                ..member
            });
        } else {
            self.report("member", &member.address, "the address is invalid");
        }
    }

    /// Sets `owners` or `moderators`.
    pub(crate) fn set_addresses<'b>(&mut self, key: &'static str, addresses: impl Iterator<Item = &'b str>) {
        let (valid, invalid): (BTreeSet<_>, _) = addresses.partition(|address| is_address(address));
        for address in invalid {
            self.report(key, address, "the address is invalid");
        }
        self.set(key, Vec::from_iter(valid).join("\n"));
    }

    /// Sets `reply-to` from Mailman's choice: 0 for the author, 1 for the list, 2 for `reply_to_address`.
    pub(crate) fn set_reply_to(&mut self, choice: u64) {
        let written = self.text("reply_to_address");
        let address = written
            .rsplit_once('<')
            .map_or(written, |(_, rest)| rest)
            .trim()
            .trim_end_matches('>');
        let value = match choice {
            0 => "author",
            1 => "list",
            _ if is_address(address) => address,
            _ => {
                self.report_setting(
                    "reply_to_address",
                    "the address is invalid, so replies go to the author",
                );
                "author"
            }
        };
        self.set("reply-to", value);
    }

    pub(crate) fn set_subject_prefix(&mut self, prefix: &str) {
        let mut pieces = prefix.split('%');
        let mut plain = pieces.next().unwrap_or_default().to_owned();
        for piece in pieces {
            match piece
                .trim_start_matches(|letter: char| letter.is_ascii_digit())
                .strip_prefix('d')
            {
                Some(rest) => plain = format!("{}{rest}", plain.trim_end_matches([' ', ':', '-', '#'])),
                None => plain.extend(["%", piece]),
            }
        }
        if plain != prefix {
            self.report_setting("subject_prefix", "the prefix has no sequence number");
        }
        self.set("subject-prefix", text::one_line(&plain));
    }

    /// Sets who may post. Call it after members, owners and moderators are known.
    pub(crate) fn set_posting(&mut self, posting: Posting) {
        let refuses = matches!(posting.moderated, Action::Reject | Action::Discard);
        let posters = || self.list.members.iter().filter(|member| !member.is_moderated);
        let is_announcement = posting.are_new_members_moderated
            && refuses
            && posting.nonmembers != Action::Accept
            && posters().count() <= ANNOUNCERS_MAX;
        let moderated = self.list.members.iter().filter(|member| member.is_moderated);
        let moderated = HashSet::from_iter(moderated.map(|member| member.address.to_lowercase()));
        let mut accepted = BTreeSet::new();
        let (who, others) = if is_announcement {
            accepted.extend(posters().map(|member| member.address.clone()));
            self.list
                .members
                .iter_mut()
                .for_each(|member| member.is_moderated = false);
            ("moderators", posting.moderated)
        } else {
            (
                if posting.nonmembers == Action::Accept {
                    "anyone"
                } else {
                    "members"
                },
                posting.nonmembers,
            )
        };
        let word = |action| match action {
            Action::Accept | Action::Hold => "hold",
            Action::Reject => "reject",
            Action::Discard => "discard",
        };
        if is_announcement && others != posting.nonmembers {
            self.report(
                "action for nonmembers",
                word(posting.nonmembers),
                "their posts are treated like those of members",
            );
        } else if refuses && !is_announcement {
            self.report(
                "action for moderated members",
                word(posting.moderated),
                "their posts are held",
            );
        }
        self.set("who-may-post", who);
        self.set("other-posts", word(others));
        self.set_flag(
            "moderate-new-members",
            posting.are_new_members_moderated && !is_announcement,
        );
        self.set_patterns(posting, accepted, &moderated);
    }

    fn set_patterns(&mut self, posting: Posting, mut accepted: BTreeSet<String>, moderated: &HashSet<String>) {
        // Mailman applies its sender patterns to nonmembers only, and accepts first. A ban here would silence these people.
        let staff = ["owners", "moderators"]
            .into_iter()
            .filter_map(|key| self.list.setting(key))
            .flat_map(str::lines);
        let allowed = posting
            .senders
            .iter()
            .filter(|sender| sender.1 == Action::Accept)
            .map(|sender| sender.2.as_str());
        let expressions = allowed.clone().filter(|pattern| pattern.starts_with('^'));
        let expressions = Vec::from_iter(expressions.map(str::to_owned));
        let is_accepted = |address: &str| {
            let address = HashSet::from([address.to_lowercase()]);
            expressions
                .iter()
                .any(|pattern| matches_any(pattern, &address) == Ok(true))
        };
        let members = self.list.members.iter().map(|member| member.address.as_str());
        let posters: HashSet<_> = members.chain(staff).chain(allowed).map(str::to_lowercase).collect();
        let (mut banned, mut widened) = (BTreeSet::new(), Vec::new());
        for (setting, action, pattern) in posting.senders {
            match (action, matches_any(&pattern, &posters)) {
                (Action::Accept, Ok(_)) if matches_any(&pattern, moderated) == Ok(true) => {
                    self.report(setting, &pattern, "check: not accepted: it matches a moderated member");
                }
                (Action::Accept, Ok(_)) => _ = accepted.insert(pattern),
                (Action::Accept, Err(problem)) => self.report(setting, &pattern, problem),
                // In Mailman 3, the action for one nonmember comes before the patterns.
                (Action::Hold, _) if setting == "nonmembers" && is_accepted(&pattern) => {
                    self.report(
                        setting,
                        &pattern,
                        "check: not held: a pattern in accept-from matches it",
                    );
                }
                (Action::Hold, _) if posting.nonmembers == Action::Hold => {}
                (Action::Hold, _) => self.report(
                    setting,
                    &pattern,
                    "check: these posts are treated like those of other nonmembers",
                ),
                (_, Err(problem)) => self.report(setting, &pattern, &format!("check: not banned: {problem}")),
                (_, Ok(true)) => self.report(setting, &pattern, "check: not banned: it matches somebody who may post"),
                (_, Ok(false)) => {
                    if !expressions.is_empty() && (pattern.starts_with('^') || is_accepted(&pattern)) {
                        self.report(setting, &pattern, "check: now banned, even if accept-from matches too")
                    } else {
                        widened.push(setting)
                    }
                    banned.insert(pattern);
                }
            }
        }
        widened.sort_unstable();
        for same in widened.chunk_by(|left, right| left == right) {
            self.report_count(
                same[0],
                same.len(),
                "these are now banned: they cannot join, and their posts are discarded",
            );
        }
        for pattern in posting.bans {
            match matches_any(&pattern, &HashSet::new()) {
                Ok(_) => _ = banned.insert(pattern),
                Err(problem) => self.report("ban", &pattern, &format!("check: not banned: {problem}")),
            }
        }
        self.set("accept-from", Vec::from_iter(accepted).join("\n"));
        self.set("banned", Vec::from_iter(banned).join("\n"));
    }

    /// Sets `digest` and `bounce-days` from the switches of these names. Mailman adds one point for each day with a bounce.
    pub(crate) fn set_delivery(&mut self, digests: &str, bounces: &str) {
        let has_digests = self.is_on(digests) || self.list.members.iter().any(|member| member.is_digest);
        if has_digests && !self.is_on(digests) {
            self.report_setting(digests, "digests stay on, because members get them");
        }
        self.set("digest", if has_digests { "daily" } else { "off" });
        let days = if self.is_on(bounces) {
            self.number("bounce_score_threshold").unwrap_or(5).max(1)
        } else {
            0
        };
        self.set("bounce-days", days.to_string());
    }

    /// Sets `language`. English is Mailman's default, so it does not override the language of the site.
    fn set_language(&mut self) {
        let code = self.text("preferred_language");
        match Language::from_tag(&code.replace('_', "-")) {
            Some(Language::English) => {}
            Some(language) => self.set("language", language.tag()),
            None if code.is_empty() => {}
            None => self.report_setting("preferred_language", "Holdfast does not have this language"),
        }
    }

    /// Translates what both versions name alike, and reports each unsupported setting that differs from its default.
    pub(crate) fn finish(mut self, unsupported: &[Unsupported]) -> List {
        self.set_flag("listed", self.is_on("advertised"));
        self.set_flag("moderate-all", self.is_on("emergency"));
        self.set(
            "size-limit",
            self.number("max_message_size")
                .unwrap_or(0)
                .saturating_mul(1024)
                .to_string(),
        );
        self.set("large-posts", "hold");
        if self.number("administrivia") == Some(0) {
            self.set("administrivia", "accept");
        }
        self.set_language();
        for (remark, settings) in UNSUPPORTED.iter().chain(unsupported) {
            for &(name, default) in *settings {
                if !self.config[name].is_null() && shown(&self.config[name]) != default {
                    self.report_setting(name, remark);
                }
            }
        }
        self.list
            .members
            .sort_by_cached_key(|member| member.address.to_lowercase());
        self.list
            .members
            .dedup_by(|left, right| left.address.eq_ignore_ascii_case(&right.address));
        self.list
    }
}
