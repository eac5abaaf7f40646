//! The page on which owners find, add, change and remove members.

mod typed;

use askama::Template;
use axum::extract::Request;
use list_server::{AddOutcome, List, Role};
use localization::Language;
use mail_message::{find_folded, fold_ignoring_accents};
use mail_model::Address;
use mailing_list::{Member, MemberState};
use tokio::time::Instant;

pub use self::typed::parse_members;
use super::failure::{Notice, Result};
use super::form::{Fields, query_value};
use super::frame::Frame;
use super::text::clean;
use super::visit::Visit;
use crate::limits::{
    LIST_MEMBERS_PER_FORM, LIST_NOTICE_ITEMS_MAX, LIST_RECORDS_PER_READ, LIST_ROWS_PER_PAGE, LIST_SEARCH_TIMEOUT,
};
use crate::translation::{Text, Translator};

type Outcome = std::result::Result<Notice, Notice>;

#[derive(Template)]
#[template(path = "lists/members.html")]
struct Page<'a> {
    t: Translator,
    frame: &'a Frame,
    count: usize,
    query: &'a str,
    rows: Vec<Row>,
    /// The query of the next page.
    next: Option<String>,
    /// Addresses that were refused, as they were typed.
    pasted: &'a str,
}

struct Row {
    address: String,
    name: String,
    facts: String,
}

pub(super) async fn show(visit: Visit) -> Result {
    visit.require(Role::Owner)?;
    Box::pin(page(&visit, None, "")).await
}

pub(super) async fn submit(mut visit: Visit, request: Request) -> Result {
    let fields = visit.form(Role::Owner, request).await?;
    let outcome = match fields.get("action") {
        "add" => Box::pin(add(&visit, &fields)).await,
        _ => Box::pin(change(&visit, &fields)).await,
    };
    // The number of members has changed.
    let list = visit.state.find(visit.param("list")).await?;
    visit.list = list;
    let (notice, pasted) = match outcome {
        Ok(notice) => (notice, ""),
        Err(notice) => (notice, fields.get("addresses")),
    };
    Box::pin(page(&visit, Some(notice), pasted)).await
}

async fn add(visit: &Visit, fields: &Fields) -> Outcome {
    let (mut members, invalid) = parse_members(fields.get("addresses"));
    if !invalid.is_empty() {
        return Err(Notice::refused(naming("lists-add-invalid", &invalid, visit.language)));
    }
    if members.is_empty() || members.len() > LIST_MEMBERS_PER_FORM {
        return Err(Notice::refused(
            Text::new("lists-add-how-many").count("count", LIST_MEMBERS_PER_FORM),
        ));
    }
    for member in &mut members {
        member.is_moderated = visit.list.settings.is_on("moderate-new-members");
    }
    let outcomes = Box::pin(visit.list.add_members(&members, fields.has("welcome"))).await?;
    let with = |wanted: AddOutcome| {
        let matching = members.iter().zip(&outcomes).filter(|(_, outcome)| **outcome == wanted);
        Vec::from_iter(matching.map(|(member, _)| member.address.to_string()))
    };
    let added = with(AddOutcome::Added).len();
    visit.log(&format!("members added: {added}"));
    let mut notice = Notice::done(Text::new("lists-members-added").count("count", added));
    for (outcome, id) in [
        (AddOutcome::Existing, "lists-add-existing"),
        (AddOutcome::Banned, "lists-add-banned"),
        (AddOutcome::OwnAddress, "lists-add-own"),
    ] {
        let addresses = with(outcome);
        if !addresses.is_empty() {
            notice = notice.followed_by(Notice::done(naming(id, &addresses, visit.language)));
        }
    }
    Ok(notice)
}

/// The text `id`, which names the first of these addresses.
fn naming(id: &'static str, addresses: &[String], language: Language) -> Text {
    let named = addresses.iter().take(LIST_NOTICE_ITEMS_MAX);
    let named = Vec::from_iter(named.map(|address| format!("{:.100}", clean(address))));
    let (text, first) = (Text::new(id), named.join(language.list_separator()));
    match addresses.len() - named.len() {
        0 => text.with("addresses", first),
        more => text.nested(
            "addresses",
            Text::new("lists-and-more")
                .with("addresses", first)
                .count("count", more),
        ),
    }
}

async fn change(visit: &Visit, fields: &Fields) -> Outcome {
    let addresses = Vec::from_iter(fields.all("member").iter().filter_map(|text| Address::new(text).ok()));
    if addresses.is_empty() || addresses.len() > LIST_ROWS_PER_PAGE {
        return Err(Notice::refused(Text::new("lists-check-members")));
    }
    let (action, count) = (fields.get("action"), addresses.len());
    let change: fn(&mut Member) = match action {
        "pause" => |member| member.set_paused(true),
        "resume" => |member| member.set_paused(false),
        "moderate" => |member| member.is_moderated = true,
        "unmoderate" => |member| member.is_moderated = false,
        "remove" => {
            Box::pin(visit.list.remove_members(&addresses)).await?;
            visit.log(&format!("members removed: {count}"));
            let has_team = !visit.list.settings.get("team").is_empty();
            let remark = has_team.then(|| Text::new("lists-team-members-stay"));
            return Ok(Notice::done(
                Text::new("lists-members-removed").count("count", count).then(remark),
            ));
        }
        _ => return Err(Notice::unreadable_form()),
    };
    for address in &addresses {
        Box::pin(visit.list.change_member(address, change)).await?;
    }
    visit.log(&format!("members changed ({action}): {count}"));
    Ok(Notice::done(Text::new("lists-members-changed").count("count", count)))
}

/// A page of the members that match, and the address after which the search goes on.
async fn find(
    list: &List,
    facts: &Facts,
    query: &str,
    mut after: Option<Address>,
) -> Result<(Vec<Member>, Option<Address>)> {
    if let Ok(address) = Address::new(query) {
        let member = Box::pin(list.member(&address)).await?;
        if let Some(member) = member {
            return Ok((vec![member], None));
        }
    }
    let (query, deadline, mut found) = (
        fold_ignoring_accents(query),
        Instant::now() + LIST_SEARCH_TIMEOUT,
        Vec::new(),
    );
    while Instant::now() < deadline {
        let batch = Box::pin(list.members(after.as_ref(), LIST_RECORDS_PER_READ)).await?;
        if batch.is_empty() {
            return Ok((found, None));
        }
        for member in batch {
            let address = member.address.clone();
            let text = fold_ignoring_accents(&format!("{address} {} {}", member.name(), facts.of(&member)));
            if find_folded(text.as_bytes(), &query).is_some() {
                if found.len() == LIST_ROWS_PER_PAGE {
                    return Ok((found, after));
                }
                found.push(member);
            }
            after = Some(address);
        }
        tokio::task::yield_now().await;
    }
    Ok((found, after))
}

/// The words that describe members. They are looked up once, because a search describes every member.
struct Facts {
    language: Language,
    paused: String,
    disabled: String,
    digest: String,
    moderated: String,
    from_team: String,
}

impl Facts {
    fn new(language: Language) -> Self {
        Self {
            language,
            paused: language.text("lists-member-paused"),
            disabled: language.text("lists-member-disabled"),
            digest: language.text("lists-member-digest"),
            moderated: language.text("lists-member-moderated"),
            from_team: language.text("lists-member-from-team"),
        }
    }

    fn of(&self, member: &Member) -> String {
        let language = self.language;
        let bounce = member.bounces.as_ref().map(|bounces| {
            if member.is_suspended() {
                language.text("lists-member-suspended")
            } else {
                language.format("lists-member-bounces", &[("reason", clean(&bounces.reason).into())])
            }
        });
        let facts = [
            (member.state == MemberState::Paused).then_some(self.paused.as_str()),
            (member.state == MemberState::Disabled).then_some(self.disabled.as_str()),
            member.is_digest.then_some(self.digest.as_str()),
            member.is_moderated.then_some(self.moderated.as_str()),
            member.is_from_team.then_some(self.from_team.as_str()),
            bounce.as_deref(),
        ];
        Vec::from_iter(facts.into_iter().flatten()).join(language.list_separator())
    }
}

async fn page(visit: &Visit, notice: Option<Notice>, pasted: &str) -> Result {
    let (query, after) = (visit.query.get("q"), Address::new(visit.query.get("after")).ok());
    let facts = Facts::new(visit.language);
    let (members, after) = find(&visit.list, &facts, query, after).await?;
    let rows = members.iter().map(|member| Row {
        address: member.address.quoted(),
        name: clean(member.name()),
        facts: facts.of(member),
    });
    let frame = visit.frame("lists-members").in_tab("/members").with(notice);
    Ok(frame.respond(&Page {
        t: frame.t,
        frame: &frame,
        count: visit.list.member_count,
        query,
        rows: rows.collect(),
        next: after.map(|after| format!("q={}&after={}", query_value(query), query_value(&after.quoted()))),
        pasted,
    }))
}
