//! The first page of a list: what it is for, joining, and a member's own choices.

use askama::Template;
use axum::extract::Request;
use axum::http::StatusCode;
use list_server::{JoinOutcome, JoinRequest, Role};
use mail_model::{Address, ListRole, TypedAddress};
use mailing_list::{ArchiveAccess, DigestInterval, JoinPolicy, Member, MemberState, WhoMayPost};

use super::failure::{Notice, Result};
use super::form::Fields;
use super::frame::Frame;
use super::text::{self, Passage};
use super::visit::Visit;
use crate::translation::{Text, Translator};

type Outcome = std::result::Result<Notice, Notice>;

#[derive(Template)]
#[template(path = "lists/about.html")]
struct Page<'a> {
    t: Translator,
    frame: &'a Frame,
    description: &'a str,
    passages: Vec<Passage>,
    posting_id: &'static str,
    archive_id: &'static str,
    /// `None` if only owners add members.
    joining_id: Option<&'static str>,
    posting_url: String,
    owners_address: String,
    owners_url: String,
    /// `None` if the list has no digests.
    digest: Option<DigestLabels>,
    memberships: Vec<Membership>,
    address: String,
    name: &'a str,
    wants_digest: bool,
}

struct DigestLabels {
    button_id: &'static str,
    box_id: &'static str,
}

struct Membership {
    address: String,
    state: Text,
    is_active: bool,
    is_digest: bool,
    is_from_team: bool,
}

pub(super) async fn show(visit: Visit) -> Result {
    page(&visit, None, &Fields::default()).await
}

pub(super) async fn submit(mut visit: Visit, request: Request) -> Result {
    let fields = visit.form(Role::Stranger, request).await?;
    let outcome = match fields.get("action") {
        "join" => Box::pin(join(&visit, &fields)).await,
        _ => Box::pin(change(&visit, &fields)).await,
    };
    visit.role = Box::pin(visit.list.role_of(&visit.identity.person)).await?;
    let (notice, typed) = match outcome {
        Ok(notice) => (notice, Fields::default()),
        Err(notice) => (notice, fields),
    };
    page(&visit, Some(notice), &typed).await
}

async fn join(visit: &Visit, fields: &Fields) -> Outcome {
    let Ok(TypedAddress { mailbox, address, .. }) = TypedAddress::parse(fields.get("address")) else {
        return Err(Notice::refused(Text::new("lists-type-an-address")));
    };
    visit.state.charge_mail_form(&visit.visitor)?;
    let request = JoinRequest {
        is_proven: visit.identity.person.addresses.contains(&address),
        mailbox,
        name: text::clean(fields.get("name")),
        is_digest: fields.has("digest") && visit.list.settings.digest() != DigestInterval::Off,
        page_language: Some(visit.language),
    };
    Ok(join_notice(visit.list.join(&request).await?))
}

pub(super) fn join_notice(outcome: JoinOutcome) -> Notice {
    match outcome {
        JoinOutcome::Joined => Notice::done(Text::new("lists-joined")),
        JoinOutcome::ConfirmationSent => Notice::done(Text::new("lists-confirmation-sent")),
        JoinOutcome::AwaitsApproval => Notice::done(Text::new("lists-awaits-approval")),
        JoinOutcome::Refused => Notice::refused(Text::new("lists-cannot-join")),
    }
}

async fn change(visit: &Visit, fields: &Fields) -> Outcome {
    let address = Address::new(fields.get("address")).ok();
    let memberships = Box::pin(visit.list.memberships(&visit.identity.person)).await?;
    let is_own = |address: &Address| memberships.iter().any(|member| member.address == *address);
    let Some(address) = address.filter(is_own) else {
        return Err(Notice::new(StatusCode::FORBIDDEN, Text::new("lists-sign-in-first")));
    };
    let change: fn(&mut Member) = match fields.get("action") {
        "pause" => |member| member.set_paused(true),
        "resume" => |member| member.set_paused(false),
        "digest" => |member| member.is_digest = true,
        "single" => |member| member.is_digest = false,
        "leave" => {
            Box::pin(visit.list.remove_members(&[address])).await?;
            return Ok(Notice::done(Text::new("lists-left")));
        }
        _ => return Err(Notice::unreadable_form()),
    };
    let member = Box::pin(visit.list.change_member(&address, change)).await?;
    Ok(Notice::done(
        Text::new("lists-membership-saved").nested("state", state_of(&member)),
    ))
}

async fn page(visit: &Visit, notice: Option<Notice>, typed: &Fields) -> Result {
    let (list, settings) = (&visit.list, &visit.list.settings);
    let members = Box::pin(list.memberships(&visit.identity.person)).await?;
    let memberships = Vec::from_iter(members.iter().map(Membership::new));
    let own_address = visit
        .identity
        .person
        .addresses
        .first()
        .filter(|_| memberships.is_empty());
    let frame = visit
        .frame_with_title(list.address().to_string())
        .in_tab("")
        .with(notice);
    Ok(frame.respond(&Page {
        t: frame.t,
        frame: &frame,
        description: settings.get("description"),
        passages: text::passages(&text::clean(settings.get("info"))),
        posting_id: match settings.who_may_post() {
            WhoMayPost::Anyone => "lists-posting-anyone",
            WhoMayPost::Members => "lists-posting-members",
            WhoMayPost::Moderators => "lists-posting-moderators",
        },
        archive_id: match settings.archive() {
            ArchiveAccess::Public => "lists-reading-public",
            ArchiveAccess::Members => "lists-reading-members",
            ArchiveAccess::Owners => "lists-reading-owners",
            ArchiveAccess::Off => "lists-reading-off",
        },
        joining_id: match settings.join() {
            JoinPolicy::Open => Some("lists-joining-open"),
            JoinPolicy::Confirm => Some("lists-joining-confirm"),
            JoinPolicy::Approve => Some("lists-joining-approve"),
            JoinPolicy::Closed => None,
        },
        posting_url: list.links.mailto(ListRole::Post, None),
        owners_url: list.links.mailto(ListRole::Owner, None),
        owners_address: list.links.address(ListRole::Owner, None).to_string(),
        digest: match settings.digest() {
            DigestInterval::Off => None,
            DigestInterval::Daily => Some(DigestLabels {
                button_id: "lists-get-daily-digest",
                box_id: "lists-send-daily-digest",
            }),
            DigestInterval::Weekly => Some(DigestLabels {
                button_id: "lists-get-weekly-digest",
                box_id: "lists-send-weekly-digest",
            }),
        },
        memberships,
        address: typed
            .find("address")
            .map(str::to_owned)
            .or(own_address.map(Address::quoted))
            .unwrap_or_default(),
        name: typed.get("name"),
        wants_digest: typed.has("digest"),
    }))
}

fn state_of(member: &Member) -> Text {
    let id = match member.state {
        MemberState::Active if member.is_digest => "lists-state-digest",
        MemberState::Active => "lists-state-active",
        MemberState::Paused => "lists-state-paused",
        MemberState::Disabled => "lists-state-disabled",
    };
    Text::new(id).with("address", member.address.quoted())
}

impl Membership {
    fn new(member: &Member) -> Self {
        Self {
            address: member.address.quoted(),
            state: state_of(member).then(member.is_from_team.then(|| Text::new("lists-state-from-team"))),
            is_active: member.state == MemberState::Active,
            is_digest: member.is_digest,
            is_from_team: member.is_from_team,
        }
    }
}
