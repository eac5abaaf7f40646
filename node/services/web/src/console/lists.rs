//! Mailing lists: their main settings, their members, and what waits for a moderator.

use admin_api::Call;
use admin_api::mailing_lists::{
    AddMembers, ChangeList, CreateList, DeliveryState, GetList, ListHeld, ListLists, ListMembers, ListRow,
    MemberAddress, MemberOutcome, Moderate, Moderation, NewMember, RemoveList, RemoveMembers, SendDigest,
};
use localization::Language;
use mail_model::TypedAddress;

use super::action::{Action, AnyAction, Dialog, Extra, Outcome, Risk, done};
use super::form::{Field, Input};
use super::view::{Button, Cell, Page, Part, Section, Tone, abridged, counted, url};
use super::visit::{Fault, Visit};
use super::{Shown, account_events};
use crate::limits::CONSOLE_ROWS_MAX;

pub(super) static ACTIONS: &[&dyn AnyAction] = &[&ADD, &EDIT, &REMOVE, &ADD_MEMBERS, &REMOVE_MEMBER, &MODERATE];

const MEMBERS_PAGE: &str = "/lists/members?address={address}";

/// The values of the setting `language`, each with its label.
const LANGUAGES: [(&str, &str); Language::ALL.len() + 1] = {
    let mut choices = [("", "That of the site"); Language::ALL.len() + 1];
    let mut index = 0;
    while index < Language::ALL.len() {
        let language = Language::ALL[index];
        index += 1;
        choices[index] = (language.tag(), language.native_name());
    }
    choices
};

/// Each field is named by the key of its setting.
const SETTINGS: [Field; 6] = [
    Field::text("description", "Description"),
    Field::lines("owners", "Owners")
        .hint("They moderate, and change members and all other settings on the list's own page."),
    Field::choice(
        "who-may-post",
        "Who may post",
        &[
            ("members", "Members"),
            ("anyone", "Anyone"),
            ("moderators", "Only moderators"),
        ],
    ),
    Field::choice(
        "join",
        "Joining",
        &[
            ("confirm", "By a link in a mail"),
            ("open", "At once"),
            ("approve", "A moderator decides"),
            ("closed", "Only owners add members"),
        ],
    ),
    Field::choice(
        "archive",
        "Archive",
        &[
            ("members", "For members"),
            ("public", "Public"),
            ("owners", "For owners"),
            ("off", "None"),
        ],
    ),
    Field::choice("language", "Language", &LANGUAGES)
        .hint("For digests, and for mail to people whose own language is not known."),
];

pub(super) async fn list(visit: Visit) -> Shown {
    let call = ListLists {
        after: visit.input.optional("after"),
        limit: Some(CONSOLE_ROWS_MAX + 1),
    };
    let mut shown = visit.call(&call).await?;
    let has_more = shown.len() > CONSOLE_ROWS_MAX;
    shown.truncate(CONSOLE_ROWS_MAX);
    let last = shown.last().filter(|_| has_more).map(|list| list.address.clone());
    let rows = shown.iter().map(|list| {
        vec![
            Cell::link(&list.address, "/lists/show", &[("address", &list.address)])
                .detail(if list.is_paused == Some(true) { "paused" } else { "" }),
            list.description.clone().into(),
            list.members.map_or_else(|| Tone::Warning.cell("unknown"), Cell::short),
        ]
    });
    let table = Part::table(
        &["List", "Description", "Members"],
        rows,
        "There are no mailing lists yet.",
    );
    Ok(Page::new("Mailing lists")
        .buttons([visit.button(&ADD, &[]).map(Button::primary)])
        .with(Section::plain().with(table).with(Part::next_page("/lists", &[], last))))
}

async fn find(visit: &Visit) -> Result<ListRow, Fault> {
    let list = visit
        .call(&GetList {
            list: visit.input.string("address"),
        })
        .await?;
    list.ok_or_else(|| Fault::not_found("There is no such mailing list."))
}

pub(super) async fn show(mut visit: Visit) -> Shown {
    let list = find(&visit).await?;
    visit
        .narrow(&SendDigest {
            list: list.address.clone(),
        })
        .await;
    let of_list = [("address", list.address.as_str())];
    let setting = |field: &Field| {
        let value = list.settings.get(field.name).map_or("", String::as_str);
        (field.label, Cell::from(field.display(value).replace('\n', ", ")))
    };
    let mut facts = Vec::from_iter(SETTINGS.iter().map(setting));
    facts.push((
        "Its own page",
        list.url
            .as_ref()
            .map_or_else(Cell::default, |url| Cell::link(url, url, &[])),
    ));
    let activity = Part::facts(vec![
        ("Members", Cell::short(list.members)),
        ("Held posts", Cell::short(list.held)),
        ("Requests to join", Cell::short(list.requests)),
        ("Being sent", counted(list.incoming + list.outgoing, "post").into()),
    ]);
    let links = Part::buttons([
        visit.link(&ListMembers::INFO, "Members", "/lists/members", &of_list),
        visit.link(&ListHeld::INFO, "Moderate", "/lists/held", &of_list),
    ]);
    Ok(Page::new(&list.address)
        .subtitle("Mailing list")
        .buttons([visit.button(&EDIT, &of_list), visit.button(&REMOVE, &of_list)])
        .with(Section::new("Settings").half().with(Part::facts(facts)))
        .with(Section::new("Members and posts").half().with(activity).with(links)))
}

fn subpage(title: &str, address: &str) -> Page {
    let back = Button::new("Back to the list", &url("/lists/show", &[("address", address)]));
    Page::new(title).subtitle(address).buttons([Some(back)])
}

pub(super) async fn members(visit: Visit) -> Shown {
    let address = visit.input.text("address");
    let mut page = visit
        .call(&ListMembers {
            list: address.to_owned(),
            after: visit.input.optional("after"),
        })
        .await?;
    let has_more = page.more || page.rows.len() > CONSOLE_ROWS_MAX;
    page.rows.truncate(CONSOLE_ROWS_MAX);
    let rows = page.rows.iter().map(|row| {
        let member = &row.member;
        let state = match member.state {
            DeliveryState::Active if member.is_digest => "Gets digests".into(),
            DeliveryState::Active => "Gets each post".into(),
            DeliveryState::Paused => Tone::Warning.cell("Paused"),
            DeliveryState::Disabled => Tone::Bad
                .cell("Stopped by bounces")
                .detail(row.bounce_reason.as_deref().unwrap_or_default()),
        };
        let remove = visit.button(&REMOVE_MEMBER, &[("address", address), ("member", &member.address)]);
        vec![
            Cell::from(member.address.as_str()).detail(&member.name),
            state,
            Cell::buttons([remove]),
        ]
    });
    let last = page
        .rows
        .last()
        .filter(|_| has_more)
        .map(|row| row.member.address.clone());
    let section = Section::plain()
        .with(Part::table(
            &["Member", "Mail", ""],
            rows,
            "The list has no members yet.",
        ))
        .with(Part::next_page("/lists/members", &[("address", address)], last));
    let add = visit.button(&ADD_MEMBERS, &[("address", address)]).map(Button::primary);
    Ok(subpage("Members", address).buttons([add]).with(section))
}

pub(super) async fn held(visit: Visit) -> Shown {
    let address = visit.input.text("address");
    let held = visit
        .call(&ListHeld {
            list: address.to_owned(),
        })
        .await?;
    let decide = |item: &str| Cell::buttons([visit.button(&MODERATE, &[("address", address), ("item", item)])]);
    let posts = held.posts.iter().take(CONSOLE_ROWS_MAX).map(|post| {
        let number = post.number.to_string();
        vec![
            Cell::subject(&post.subject).detail(&format!("number {number}")),
            post.author.clone().into(),
            post.reason.as_str().into(),
            visit.time_cell(post.held_ms),
            decide(&number),
        ]
    });
    let requests = held.requests.iter().take(CONSOLE_ROWS_MAX).map(|request| {
        vec![
            request.member.address.as_str().into(),
            visit.time_cell(request.joined_ms),
            decide(&request.member.address),
        ]
    });
    Ok(subpage("Moderation", address)
        .with(Section::new("Held posts").with(Part::table(
            &["Subject", "From", "Why", "Since", ""],
            posts,
            "No post is held.",
        )))
        .with(Section::new("Requests to join").with(Part::table(
            &["Address", "Since", ""],
            requests,
            "Nobody is waiting.",
        ))))
}

fn settings(input: &Input) -> Vec<(String, String)> {
    SETTINGS
        .iter()
        .map(|field| (field.name.to_owned(), input.string(field.name)))
        .collect()
}

async fn load(visit: &mut Visit) -> Result<(), Fault> {
    let list = find(visit).await?;
    for field in &SETTINGS {
        visit
            .input
            .preset(field.name, list.settings.get(field.name).map_or("", String::as_str));
    }
    Ok(())
}

fn add_members(input: &Input) -> Result<AddMembers, Fault> {
    let member = |address: String| NewMember {
        name: TypedAddress::parse(&address)
            .map(|typed| typed.name)
            .unwrap_or_default(),
        address,
        ..NewMember::default()
    };
    Ok(AddMembers {
        list: input.string("address"),
        members: input.list("members").into_iter().map(member).collect(),
        sends_welcome: input.has("welcome"),
    })
}

fn members_changed(addresses: &[String], outcomes: &[MemberOutcome], verb: &str) -> Outcome {
    let reasons = [
        (MemberOutcome::Existing, "Members already"),
        (
            MemberOutcome::Paused,
            "Paused instead, because they are in the list's team",
        ),
        (MemberOutcome::Absent, "No members"),
        (MemberOutcome::Banned, "Banned by the list"),
        (MemberOutcome::OwnAddress, "Addresses of the list itself"),
        (MemberOutcome::Invalid, "Not addresses"),
    ];
    let with = |wanted: &MemberOutcome| {
        let pairs = addresses.iter().zip(outcomes);
        Vec::from_iter(
            pairs
                .filter(|(_, outcome)| *outcome == wanted)
                .map(|(address, _)| address),
        )
    };
    let warnings = reasons.iter().filter_map(|(outcome, reason)| {
        let names = with(outcome);
        (!names.is_empty()).then(|| format!("{reason}: {}", abridged(&names)))
    });
    let headline = format!("{verb}: {}.", counted(with(&MemberOutcome::Done).len(), "member"));
    Outcome::with_warnings(&headline, &Vec::from_iter(warnings))
}

fn moderate(input: &Input) -> Result<Moderate, Fault> {
    let decision = match input.text("decision") {
        "approve" => Moderation::Approve,
        "reject" => Moderation::Reject(input.string("reason")),
        "discard" => Moderation::Discard,
        _ => return Err(Fault::invalid("Choose a decision.")),
    };
    Ok(Moderate {
        list: input.string("address"),
        item: input.string("item"),
        decision,
    })
}

static ADD: Action<CreateList> = Action {
    dialog: Dialog {
        name: "add-list",
        button: "Add list",
        title: "Add a mailing list",
        effect: "You add its members afterwards.",
        keys: &[],
        fields: &[
            Field::text("address", "Address").required(),
            SETTINGS[0],
            SETTINGS[1],
            SETTINGS[2],
            SETTINGS[3],
            SETTINGS[4],
            SETTINGS[5],
        ],
        risk: Risk::Low,
        done: "The list is added.",
        back: "/lists",
    },
    extra: Extra::None,
    call: |input| {
        Ok(CreateList {
            address: input.string("address"),
            settings: settings(input),
        })
    },
    outcome: |_, list| Outcome::Elsewhere(url("/lists/show", &[("address", &list.address)])),
};

static EDIT: Action<ChangeList> = Action {
    dialog: Dialog {
        name: "edit-list",
        button: "Edit",
        title: "Settings of {address}",
        effect: "A public archive shows all old posts to everybody.",
        keys: &["address"],
        fields: &SETTINGS,
        risk: Risk::Access,
        done: "The settings are saved.",
        back: "/lists/show?address={address}",
    },
    extra: Extra::Edit(|visit| Box::pin(load(visit))),
    call: |input| {
        Ok(ChangeList {
            list: input.string("address"),
            settings: settings(input),
        })
    },
    outcome: done,
};

static REMOVE: Action<RemoveList> = Action {
    dialog: Dialog {
        name: "remove-list",
        button: "Remove list",
        title: "Remove the list {address}",
        effect: "Posts are then refused. Its members and its archive are kept for a while, under the removed \
                 accounts, and then erased.",
        keys: &["address"],
        fields: &[],
        risk: Risk::Loss,
        done: "",
        back: "/lists",
    },
    extra: Extra::None,
    call: |input| {
        Ok(RemoveList {
            list: input.string("address"),
        })
    },
    outcome: |_, report| Outcome::Report(account_events::result(&report, "The list is removed"), None),
};

static ADD_MEMBERS: Action<AddMembers> = Action {
    dialog: Dialog {
        name: "add-list-members",
        button: "Add members",
        title: "New members of {address}",
        effect: "They become members without being asked.",
        keys: &["address"],
        fields: &[
            Field::lines("members", "Addresses")
                .hint("One on each line.")
                .required(),
            Field::check("welcome", "Send them the welcome message"),
        ],
        risk: Risk::Access,
        done: "",
        back: MEMBERS_PAGE,
    },
    extra: Extra::None,
    call: add_members,
    outcome: |input, outcomes| members_changed(&input.list("members"), &outcomes, "Added"),
};

static REMOVE_MEMBER: Action<RemoveMembers> = Action {
    dialog: Dialog {
        name: "remove-list-member",
        button: "Remove",
        title: "Remove {member}",
        effect: "They no longer get the posts of {address}, and are not told.",
        keys: &["address", "member"],
        fields: &[],
        risk: Risk::Low,
        done: "",
        back: MEMBERS_PAGE,
    },
    extra: Extra::None,
    call: |input| {
        Ok(RemoveMembers {
            list: input.string("address"),
            members: vec![MemberAddress {
                address: input.string("member"),
            }],
        })
    },
    outcome: |input, outcomes| members_changed(&[input.string("member")], &outcomes, "Removed"),
};

static MODERATE: Action<Moderate> = Action {
    dialog: Dialog {
        name: "moderate",
        button: "Decide",
        title: "Decide on the post or request {item}",
        effect: "An approved post goes to all members of {address}, and an approved person joins.",
        keys: &["address", "item"],
        fields: &[
            Field::choice(
                "decision",
                "Decision",
                &[
                    ("approve", "Approve"),
                    ("reject", "Reject, and tell the sender"),
                    ("discard", "Discard silently"),
                ],
            ),
            Field::text("reason", "Reason for a rejection"),
        ],
        risk: Risk::Low,
        done: "The decision is carried out.",
        back: "/lists/held?address={address}",
    },
    extra: Extra::None,
    call: moderate,
    outcome: done,
};
