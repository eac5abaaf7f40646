//! Decides what happens to a post.
//!
//! Invariant: a From field gives a right only if it is proven, by a log-in or by DMARC, SPF or DKIM. A host of `relay_from` may name
//! any author, so its word counts only for `accept-from` and `who-may-post=anyone`, never for a member or a moderator.

use mail_model::Address;

use crate::{Automation, Member, PostHeader, Reason, Settings, Treatment, WhoMayPost};

/// A post, and what is known about its sender.
#[derive(Clone, Copy, Debug)]
pub struct Submission<'a> {
    /// Its header.
    pub header: &'a PostHeader,
    /// Its size.
    pub bytes: u64,
    /// Whether the author's address is proven.
    pub is_proven: bool,
    /// See [`mail_model::ListFacts::relay_author`].
    pub relay_author: Option<&'a Address>,
    /// Whether the author is an owner or a moderator.
    pub is_moderator: bool,
    /// Whether `accept-from` covers the author.
    pub is_accepted: bool,
    /// The author's membership.
    pub member: Option<&'a Member>,
    /// The list of this cluster that has passed the post on.
    pub parent_list: Option<&'a Address>,
    /// Whether it came from `<>`.
    pub has_null_sender: bool,
    /// Whether screening or a script of the site has kept it out of INBOX.
    pub is_junk: bool,
}

/// What happens to a post.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// It goes to the members.
    Accept,
    /// It goes to the members only because it was written on a host of `relay_from`. Such posts have a rate limit.
    AcceptFromRelayHost,
    /// It does not, for this reason.
    Stop(Treatment, Reason),
}

/// Whether the settings let the host of `relay_from` that has written this post do so.
fn is_from_allowed_host(settings: &Settings, post: &Submission<'_>) -> bool {
    if post.relay_author.is_none() {
        return false;
    }
    let is_reply = !post.header.ancestors().is_empty();
    if post.has_null_sender && (is_reply || post.header.is_report()) {
        return false;
    }
    // A ticket system may answer each post. Monitoring sends replies too, but it can be named in `accept-from`.
    let is_moderated = post.member.is_some_and(|member| member.is_moderated);
    post.is_accepted || settings.who_may_post() == WhoMayPost::Anyone && !is_reply && !is_moderated
}

/// Decides on a post to `list`.
#[must_use]
pub fn decide(list: &Address, settings: &Settings, post: &Submission<'_>) -> Verdict {
    let (author, automation) = (
        post.header.author.as_ref().or(post.relay_author),
        post.header.automation(),
    );
    let is_host_allowed = is_from_allowed_host(settings, post);
    if post.header.has_been_at(list) {
        return Verdict::Stop(Treatment::Discard, Reason::Loop);
    }
    if post.has_null_sender && !is_host_allowed || automation == Automation::Reply {
        return Verdict::Stop(Treatment::Discard, Reason::AutomaticReply);
    }
    if author.is_some_and(|author| settings.banned().matches(author)) {
        return Verdict::Stop(Treatment::Discard, Reason::Banned);
    }
    let is_named = post.is_moderator || post.is_accepted;
    let is_passed_on = post.parent_list.is_some_and(|parent| settings.accepts(parent));
    let who = settings.who_may_post();
    let needs_no_proof = is_passed_on || who == WhoMayPost::Anyone;
    if !(needs_no_proof || is_named || who == WhoMayPost::Members && post.member.is_some()) {
        let reason = match who {
            WhoMayPost::Moderators => Reason::OnlyModerators,
            _ => Reason::OnlyMembers,
        };
        return Verdict::Stop(settings.treatment("other-posts"), reason);
    }
    if let Some(limit) = settings.number("size-limit").filter(|limit| post.bytes > *limit) {
        return Verdict::Stop(settings.treatment("large-posts"), Reason::TooLarge(post.bytes, limit));
    }
    let is_trusted = is_passed_on || is_named && post.is_proven;
    let is_open_to_it = who == WhoMayPost::Anyone && automation == Automation::None;
    let needs_host = post.has_null_sender || !is_trusted && !is_open_to_it;
    let reason = match () {
        () if post.is_junk => Reason::Spam,
        () if author.is_none() => Reason::NoAuthor,
        () if !(post.is_proven || needs_no_proof || is_host_allowed) => Reason::Unproven,
        () if post.is_moderator && post.is_proven => return Verdict::Accept,
        () if settings.is_on("moderate-all") => Reason::AllModerated,
        () if is_host_allowed && needs_host => return Verdict::AcceptFromRelayHost,
        () if is_trusted => return Verdict::Accept,
        () if automation == Automation::Generated => Reason::Generated,
        () if post.member.is_some_and(|member| member.is_moderated) => Reason::MemberModerated,
        () => return Verdict::Accept,
    };
    Verdict::Stop(Treatment::Hold, reason)
}

#[cfg(test)]
mod tests {
    use mail_model::Mailbox;

    use super::*;
    use Treatment::{Discard, Hold, Reject};

    /// `facts` has a word for each of member, moderated, proven, relay, junk, null, large and parent that holds.
    fn treatment(settings: &[(&str, &str)], fields: &str, facts: &str) -> Option<Treatment> {
        let header = PostHeader::read(format!("From: Ann <ann@a.org>\r\n{fields}\r\n").as_bytes());
        let mut member = Member::new(&Mailbox::parse("ann@a.org").unwrap(), "", 0).unwrap();
        member.is_moderated = facts.contains("moderated");
        let parent = Address::new("all@b.org").unwrap();
        let settings = Settings::of(settings);
        let post = Submission {
            is_moderator: !settings.moderators().is_empty(),
            is_accepted: settings.accepts(&member.address),
            header: &header,
            bytes: if facts.contains("large") { 1 << 30 } else { 1 },
            is_proven: facts.contains("proven"),
            relay_author: facts.contains("relay").then_some(&member.address),
            member: facts.contains("member").then_some(&member),
            parent_list: facts.contains("parent").then_some(&parent),
            has_null_sender: facts.contains("null"),
            is_junk: facts.contains("junk"),
        };
        match decide(&Address::new("news@b.org").unwrap(), &settings, &post) {
            Verdict::Accept | Verdict::AcceptFromRelayHost => None,
            Verdict::Stop(treatment, _) => Some(treatment),
        }
    }

    #[test]
    fn a_from_field_alone_gives_no_right() {
        for right in [
            ("owners", "ann@a.org"),
            ("accept-from", "@a.org"),
            ("who-may-post", "members"),
        ] {
            let settings = [right, ("other-posts", "reject")];
            assert_eq!(treatment(&settings, "", "member proven"), None, "{right:?}");
            assert_eq!(treatment(&settings, "", "member"), Some(Hold), "{right:?}");
        }
        assert_eq!(treatment(&[], "From: bob@a.org\r\n", "proven"), Some(Hold));
    }

    #[test]
    fn loops_and_automatic_replies_end_whoever_sends_them() {
        let owner = [("owners", "ann@a.org")];
        for field in [
            "List-Id: News <NEWS.b.org>",
            "X-BeenThere: news@b.org",
            "Auto-Submitted: auto-replied (vacation)",
        ] {
            assert_eq!(
                treatment(&owner, &format!("{field}\r\n"), "proven"),
                Some(Discard),
                "{field}"
            );
        }
        assert_eq!(treatment(&owner, "", "proven null"), Some(Discard));
        assert_eq!(treatment(&owner, "List-Id: <other.news.b.org>\r\n", "proven"), None);
    }

    #[test]
    fn a_relay_host_posts_only_where_a_setting_allows_it() {
        let (named, open) = (("accept-from", "@a.org"), ("who-may-post", "anyone"));
        let cron = "Auto-Submitted: auto-generated\r\n";
        let answer = "Auto-Submitted: auto-generated\r\nIn-Reply-To: <a@x>\r\n";
        for (setting, fields, facts, expected) in [
            (named, "", "relay", None),
            (named, cron, "relay", None),
            (named, cron, "relay null", None),
            (named, answer, "relay", None),
            (open, cron, "relay", None),
            (open, cron, "relay null", None),
            (named, cron, "", Some(Hold)),
            (open, cron, "", Some(Hold)),
            (open, answer, "relay", Some(Hold)),
            (open, cron, "relay member moderated", Some(Hold)),
            (named, cron, "relay junk", Some(Hold)),
            (("accept-from", "bob@a.org"), "", "relay", Some(Hold)),
            (("who-may-post", "members"), "", "relay member", Some(Hold)),
            (("moderators", "ann@a.org"), "", "relay", Some(Hold)),
            (("who-may-post", "members"), cron, "relay null", Some(Discard)),
            (named, answer, "relay null", Some(Discard)),
            (named, "Content-Type: multipart/report\r\n", "relay null", Some(Discard)),
            (named, "X-Failed-Recipients: b@a.org\r\n", "relay null", Some(Discard)),
            (named, "Auto-Submitted: auto-replied\r\n", "relay", Some(Discard)),
            (named, "X-BeenThere: news@b.org\r\n", "relay", Some(Discard)),
        ] {
            let found = treatment(&[setting], fields, facts);
            assert_eq!(found, expected, "{setting:?} {fields} {facts}");
        }
        assert_eq!(treatment(&[named, ("moderate-all", "yes")], cron, "relay"), Some(Hold));
    }

    #[test]
    fn each_setting_has_its_effect() {
        for (setting, facts, expected) in [
            (("other-posts", "hold"), "proven", Some(Hold)),
            (("other-posts", "reject"), "proven", Some(Reject)),
            (("other-posts", "discard"), "proven large", Some(Discard)),
            (("who-may-post", "anyone"), "", None),
            (("who-may-post", "anyone"), "junk", Some(Hold)),
            (("who-may-post", "moderators"), "member proven", Some(Hold)),
            (("banned", "@a.org"), "member proven", Some(Discard)),
            (("large-posts", "reject"), "member proven large", Some(Reject)),
            (("large-posts", "hold"), "member proven large", Some(Hold)),
            (("size-limit", "0"), "member proven large", None),
            (("moderate-all", "yes"), "member proven", Some(Hold)),
            (("moderate-all", "no"), "member moderated proven", Some(Hold)),
            (("accept-from", "all@b.org"), "parent", None),
            (("accept-from", "other@b.org"), "parent", Some(Hold)),
        ] {
            assert_eq!(treatment(&[setting], "", facts), expected, "{setting:?} {facts}");
        }
    }
}
