//! Roles belong to accounts, not to addresses. The accounts are changed in the directory alone, so no clean-up helps.

use cluster_directory::testing::update_account;
use cluster_directory::{
    AddAlias, AppendEvents, BeginErasure, ChangeTeam, EndErasure, Event, LoginChange, Members, RemoveAccount,
    RemoveAddress, RemoveAlias, RenameAccount, SendAs, SetSendAs, Subject, Target,
};
use list_server::{AddOutcome, Principal, Role};
use mail_model::{NodeId, Rights, SendRight};
use mailing_list::MemberState;
use mailstore::front::{RestoreFilter, RestoreMode};
use mailstore::record::RolesOrigin;
use node_base::clock::now_ms;
use node_testing::shares::{add_office, share_with};

use super::*;

const ONE: &str = "user1@demo.test";
const TWO: &str = "user2@demo.test";
const THREE: &str = "user3@demo.test";
const GUEST: &str = "ann@lax.example";

impl World {
    /// Like [`Self::new`], after the upgrade and the migration.
    async fn with_bindings(settings: &[(&str, &str)], members: &[&str]) -> Self {
        let world = Box::pin(Self::new(settings, members)).await;
        world.upgrade().await;
        assert!(world.copies().await.is_empty());
        world
    }

    async fn upgrade(&self) {
        self.raise_level(Level::LIST_ROLES_BY_ACCOUNT).await;
    }

    async fn person(&self, name: &str) -> Principal {
        let (directory, id) = (&self.node.services.directory, self.id(name).await);
        let account = directory.account(id, Read::Fresh).await.unwrap().unwrap();
        Principal::of_account(directory, id, &account).await.unwrap()
    }

    async fn role(&self, name: &str) -> Role {
        self.list().await.role_of(&self.person(name).await).await.unwrap()
    }

    async fn remove(&self, name: &str, erases: bool) {
        let account = self.id(name).await;
        self.change(RemoveAccount { account }).await;
        if erases {
            self.change(BeginErasure {
                account,
                retention_ms: 0,
            })
            .await;
            self.change(EndErasure { account }).await;
        }
    }

    /// Adds an administrator's change to the journal.
    async fn record(&self, time_ms: u64, line: &str) {
        let event = Event {
            time_ms,
            node: NodeId([1; 16]),
            kind: "admin-change".to_owned(),
            subject: Subject::Node(NodeId([1; 16])),
            text: "administrator root made changes".to_owned(),
            evidence: vec![line.to_owned()],
        };
        self.change(AppendEvents { events: vec![event] }).await;
    }

    /// The account is newer than every role so far.
    async fn add_account(&self, name: &str) {
        self.node.log_clock.advance_ms(1_000);
        cluster_directory::testing::add_active_account(&self.node.services.directory, name).await;
    }

    async fn add_alias(&self, name: &str, targets: &[&str]) {
        let targets = Vec::from_iter(targets.iter().map(|target| Target::Address(address(target))));
        self.change(AddAlias {
            address: address(name),
            targets,
        })
        .await;
    }

    /// Who gets a post of `author`, or the mail that says that it is held.
    async fn readers(&self, author: &str) -> Vec<String> {
        self.send(author, LIST, "Subject: Hello").await;
        Vec::from_iter(self.copies().await.into_iter().map(|copy| copy.to))
    }

    async fn member_addresses(&self) -> Vec<String> {
        let members = self.list().await.members(None, usize::MAX).await.unwrap();
        let mut addresses = Vec::from_iter(members.iter().map(|member| member.address.to_string()));
        addresses.sort();
        addresses
    }
}

#[tokio::test]
async fn a_newcomer_gets_no_role_of_a_removed_account() {
    let world = World::with_bindings(&[("accept-from", ONE)], &[ONE, "user1+x@demo.test", GUEST]).await;
    assert_eq!(world.role(ONE).await, Role::Owner);
    world.remove(ONE, true).await;
    world.add_account(ONE).await;
    assert_eq!(world.role(ONE).await, Role::Stranger);
    assert_eq!(world.readers(GUEST).await, [GUEST]);
    assert!(!world.readers(ONE).await.contains(&GUEST.to_owned()));
    let mut list = world.list().await;
    assert_eq!(
        (list.settings.get("owners"), list.settings.get("accept-from")),
        ("", "")
    );

    assert_eq!(
        list.add_members(&[member(ONE)], false).await.unwrap(),
        [AddOutcome::Added]
    );
    assert_eq!(world.role(ONE).await, Role::Member);
    list.change_settings(&values(&[("owners", ONE)])).await.unwrap();
    assert_eq!(world.role(ONE).await, Role::Owner);
    list.make_role_check_due_for_tests().await;
    world.copies().await;
    assert_eq!(world.member_addresses().await, [GUEST, ONE]);
}

#[tokio::test]
async fn the_migration_gives_no_role_to_a_newcomer_from_before_the_upgrade() {
    for erases in [false, true] {
        let world = World::new(&[("moderators", TWO)], &[ONE, "user3+x@demo.test", GUEST]).await;
        world.copies().await;
        let list = world.list().await;
        list.change_member(&address("user3+x@demo.test"), |member| member.joined_ms = now_ms() + 1)
            .await
            .unwrap();
        world.copies().await;
        world.remove(ONE, erases).await;
        world.add_account(ONE).await;
        world.upgrade().await;
        assert_eq!(world.role(ONE).await, Role::Stranger, "before the worker has run");

        let notices = world.copies().await;
        assert_eq!(recipients(&notices), ["postmaster@demo.test"]);
        for line in ["owners: user1@", "members: user1@", "has no owner"] {
            assert!(notices[0].text.contains(line), "{}", notices[0].text);
        }
        let roles = [world.role(ONE).await, world.role(TWO).await, world.role(THREE).await];
        assert_eq!(roles, [Role::Stranger, Role::Moderator, Role::Member]);
        assert_eq!(world.readers(GUEST).await, [GUEST, "user3+x@demo.test"]);

        let (list, newcomer) = (world.list().await, address(ONE));
        assert_eq!(
            list.member(&newcomer).await.unwrap().unwrap().state,
            MemberState::Disabled
        );
        list.change_member(&newcomer, |member| member.set_paused(false))
            .await
            .unwrap();
        assert_eq!(world.role(ONE).await, Role::Member);
    }
}

#[tokio::test]
async fn the_migration_finds_erased_owners_by_the_journal_or_by_their_unused_address() {
    let world = World::new(&[("owners", "user1@demo.test user2@demo.test new@demo.test")], &[]).await;
    for name in [ONE, TWO] {
        world.remove(name, true).await;
    }
    world.record(now_ms(), &format!("account remove address={ONE:?}")).await;
    for name in [ONE, "new@demo.test"] {
        world.add_account(name).await;
    }
    world.upgrade().await;
    world.copies().await;
    world.add_account(TWO).await;
    assert_eq!(world.list().await.settings.get("owners"), "new@demo.test");
}

#[tokio::test]
async fn the_migration_keeps_a_member_who_is_older_than_the_account_if_nobody_can_have_come_before() {
    const NEW: &str = "new@demo.test";
    const CHAIR: &str = "chair@demo.test";
    let joined_ms = 1_000_000;
    for (journal, expected) in [
        (&[][..], &[CHAIR][..]),
        (&[(1, "domain add")], &[CHAIR, NEW]),
        (&[(joined_ms + 1, "domain add")], &[CHAIR]),
        (
            &[
                (1, "domain add"),
                (joined_ms + 1, r#"account remove address="other@demo.test""#),
            ],
            &[CHAIR],
        ),
    ] {
        let world = World::new(&[], &[NEW, CHAIR]).await;
        for name in [NEW, CHAIR] {
            let list = world.list().await;
            list.change_member(&address(name), |member| member.joined_ms = joined_ms)
                .await
                .unwrap();
        }
        for (time_ms, line) in journal {
            world.record(*time_ms, line).await;
        }
        world.remove(TWO, true).await;
        for name in [NEW, "successor@demo.test"] {
            world.add_account(name).await;
        }
        world.add_alias(CHAIR, &["successor@demo.test"]).await;
        world.upgrade().await;
        world.copies().await;
        assert_eq!(world.readers(ONE).await, expected, "{journal:?}");
    }
}

#[tokio::test]
async fn the_migration_reports_a_member_whose_account_has_become_an_alias() {
    let world = World::new(&[], &[TWO]).await;
    let list = world.list().await;
    list.change_member(&address(TWO), |member| member.joined_ms = 1)
        .await
        .unwrap();
    world.remove(TWO, false).await;
    world.add_alias(TWO, &[ONE, THREE]).await;
    world.upgrade().await;
    let notices = world.copies().await;
    assert!(notices.iter().any(|notice| notice.text.contains("members: user2@")));
}

#[tokio::test]
async fn a_list_restored_from_before_the_upgrade_gives_no_role_to_a_newcomer() {
    // A list that is never migrated stands in for the backup.
    let world = World::new(&[], &[]).await;
    let settings = values(&[("owners", ONE), ("moderators", THREE)]);
    let backup = world
        .lists
        .create(&address("backup@demo.test"), &settings)
        .await
        .unwrap();
    backup.add_members(&[member(TWO), member(GUEST)], false).await.unwrap();
    let origin = RolesOrigin {
        time_ms: now_ms(),
        is_other_cluster: false,
    };
    world.upgrade().await;
    let list = world.list().await;
    while Box::pin(world.lists.take_turn(&list.account)).await.unwrap() {}
    for name in [ONE, TWO] {
        world.remove(name, true).await;
        world.add_account(name).await;
    }
    let (filter, mode) = (RestoreFilter::default(), RestoreMode::InPlace { with_copies: false });
    let selection = list
        .account
        .select_to_restore(&backup.account, &filter, &mode)
        .await
        .unwrap();
    assert!(
        list.account
            .restore_list(&backup.account, &selection, Some(origin))
            .await
            .unwrap()
    );
    for _ in ["before the worker has run", "after it"] {
        let roles = [world.role(ONE).await, world.role(TWO).await, world.role(THREE).await];
        assert_eq!(roles, [Role::Stranger, Role::Stranger, Role::Moderator]);
        world.copies().await;
    }
}

#[tokio::test]
async fn roles_follow_an_account_that_loses_its_address() {
    const NEW: &str = "married@demo.test";
    let world = World::with_bindings(&[], &[ONE, GUEST]).await;
    let (account, list) = (world.id(ONE).await, world.list().await);
    let token = list.unsubscribe_token_for_tests(&address(ONE));
    world
        .change(RenameAccount {
            account,
            address: address(NEW),
        })
        .await;
    world
        .change(RemoveAddress {
            account,
            address: address(ONE),
        })
        .await;
    world.add_account(ONE).await;
    assert_eq!(
        [world.role(NEW).await, world.role(ONE).await],
        [Role::Owner, Role::Stranger]
    );
    assert_eq!(world.list().await.settings.get("owners"), NEW);
    assert_eq!(world.readers(NEW).await, [GUEST, NEW]);

    list.make_role_check_due_for_tests().await;
    world.copies().await;
    assert_eq!(world.member_addresses().await, [GUEST, NEW]);
    list.unsubscribe(&token).await.unwrap();
    assert_eq!(world.member_addresses().await, [GUEST]);
}

#[tokio::test]
async fn a_member_who_is_renamed_while_a_post_waits_gets_it_once() {
    let world = World::with_bindings(&[("paused", "yes")], &["user2+x@demo.test"]).await;
    assert!(world.readers(ONE).await.is_empty());
    let (account, person, new) = (world.id(TWO).await, world.person(TWO).await, address("new@demo.test"));
    world
        .change(RenameAccount {
            account,
            address: new.clone(),
        })
        .await;
    let mut list = world.list().await;
    list.move_roles(&person, &address(TWO), &new).await.unwrap();
    list.change_settings(&values(&[("paused", "no")])).await.unwrap();
    assert_eq!(recipients(&world.copies().await), ["new+x@demo.test"]);
}

#[tokio::test]
async fn all_roles_of_a_person_are_found_and_ended() {
    let world = World::with_bindings(&[("owners", "user1+boss@demo.test")], &["user1+x@demo.test", TWO]).await;
    world
        .lists
        .create(&address("other@demo.test"), &values(&[("owners", TWO)]))
        .await
        .unwrap();
    let person = world.person(ONE).await;
    let found = world.lists.roles_of(&person).await.unwrap();
    let [roles] = &found.lists[..] else { panic!("one list") };
    assert_eq!(roles.named, [("owners", address("user1+boss@demo.test"))]);
    assert!(roles.is_only_owner && roles.memberships.len() == 1);
    roles.list.end_roles(&person).await.unwrap();
    assert!(world.lists.roles_of(&person).await.unwrap().lists.is_empty());
    assert_eq!(world.member_addresses().await, [TWO]);
}

#[tokio::test]
async fn a_link_never_stands_in_for_an_account() {
    const CHAIR: &str = "chair@demo.test";
    const BOARD: &str = "board@demo.test";
    let world = World::new(&[("owners", CHAIR), ("moderators", BOARD)], &[]).await;
    world.add_alias(CHAIR, &[ONE]).await;
    world.add_alias(BOARD, &[ONE, TWO]).await;
    let (two, three) = (Some(world.id(TWO).await), Some(world.id(THREE).await));
    for _ in ["before the upgrade", "after it"] {
        let list = world.list().await;
        assert_eq!(world.role(ONE).await, Role::Owner);
        list.send_sign_in_link(&address(CHAIR), Language::English)
            .await
            .unwrap();
        assert!(world.copies().await[0].text.contains("sign in with your mail account"));
        for (name, session, is_accepted) in [
            (CHAIR, None, false),
            (CHAIR, two, false),
            (BOARD, None, false),
            (BOARD, three, false),
            (BOARD, two, true),
            (GUEST, None, true),
        ] {
            assert_eq!(
                list.accepts_link(&address(name), session).await.unwrap(),
                is_accepted,
                "{name} {session:?}"
            );
        }
        world.upgrade().await;
    }
}

#[tokio::test]
async fn a_locked_owner_may_not_post() {
    let world = World::with_bindings(&[("who-may-post", "moderators"), ("other-posts", "discard")], &[GUEST]).await;
    assert_eq!(world.readers(ONE).await, [GUEST]);
    world.send(ONE, LIST, "Subject: Again").await;
    world
        .change(update_account(world.id(ONE).await, &[LoginChange::Locked(true)]))
        .await;
    assert!(world.copies().await.is_empty());
}

#[tokio::test]
async fn the_list_of_a_team_is_closed_and_a_leaver_loses_it_at_once() {
    let world = World::with_bindings(&[], &[]).await;
    let members = Members {
        accounts: [world.id(TWO).await].into(),
        ..Members::default()
    };
    let team = ChangeTeam {
        name: "optics".to_owned(),
        new_uuid: Some([1; 16]),
        description: None,
        remove: Members::default(),
        add: members.clone(),
        source: None,
        gid_number: None,
    };
    world.change(team.clone()).await;
    let settings = values(&[("join", "approve"), ("team", "optics")]);
    let open = world.lists.create(&address("open@demo.test"), &settings).await.unwrap();
    let list = world
        .lists
        .create(&address("optics@demo.test"), &settings[1..])
        .await
        .unwrap();
    let access = [
        open.settings.get("join"),
        list.settings.get("join"),
        list.settings.get("listed"),
    ];
    assert_eq!(access, ["approve", "closed", "no"]);

    world.copies().await;
    let person = world.person(TWO).await;
    assert_eq!(list.role_of(&person).await.unwrap(), Role::Member);
    world
        .change(ChangeTeam {
            new_uuid: None,
            remove: members,
            add: Members::default(),
            ..team
        })
        .await;
    assert_eq!(list.role_of(&person).await.unwrap(), Role::Stranger);
}

#[tokio::test]
async fn a_role_that_is_older_than_its_account_goes_to_the_first_holder_only() {
    const NEW: &str = "new@demo.test";
    let world = World::with_bindings(&[], &[]).await;
    world.remove(TWO, true).await;
    let mut list = world.list().await;
    list.change_settings(&values(&[("moderators", NEW)])).await.unwrap();
    list.add_members(&[member(NEW)], false).await.unwrap();
    world.add_account(NEW).await;
    assert_eq!(world.role(NEW).await, Role::Moderator);
    world.remove(NEW, false).await;
    world.add_account(NEW).await;
    assert_eq!(world.role(NEW).await, Role::Stranger);
}

#[tokio::test]
async fn the_role_of_an_alias_follows_its_targets_but_a_freed_address_passes_on_none() {
    const CHAIR: &str = "chair@demo.test";
    let world = World::with_bindings(&[], &[]).await;
    world.add_alias(CHAIR, &[ONE]).await;
    let settings = values(&[("owners", ONE), ("moderators", CHAIR)]);
    let (mut list, predecessor) = (world.list().await, world.person(ONE).await);
    list.change_settings(&settings).await.unwrap();
    list.add_members(&[member(CHAIR)], false).await.unwrap();
    let (alias, targets) = (address(CHAIR), vec![Target::Address(address(ONE))]);
    world.add_alias(CHAIR, &[TWO]).await;
    world
        .change(RemoveAlias {
            address: alias,
            targets,
        })
        .await;
    assert_eq!(world.role(TWO).await, Role::Moderator);
    world.remove(ONE, false).await;
    world.add_alias(ONE, &[THREE]).await;
    assert_eq!(
        [world.role(TWO).await, world.role(THREE).await],
        [Role::Moderator, Role::Stranger]
    );
    let successor = world.id(TWO).await;
    list.end_roles(&Principal {
        addresses: Vec::new(),
        ..predecessor
    })
    .await
    .unwrap();
    assert_eq!(
        list.member(&address(CHAIR)).await.unwrap().unwrap().account(),
        Some(successor)
    );
}

#[tokio::test]
async fn ending_the_roles_of_a_person_drops_the_request_to_join() {
    let world = World::with_bindings(&[("join", "approve")], &[]).await;
    let (list, person) = (world.list().await, world.person(TWO).await);
    let request = list_server::JoinRequest {
        mailbox: Mailbox::parse(TWO).unwrap(),
        name: String::new(),
        is_digest: false,
        is_proven: true,
        page_language: None,
    };
    list.join(&request).await.unwrap();
    assert!(world.lists.roles_of(&person).await.unwrap().lists[0].has_request);
    list.end_roles(&person).await.unwrap();
    assert!(list.requests().await.unwrap().is_empty());
}

#[tokio::test]
async fn the_account_that_has_logged_in_has_its_roles_under_each_address_that_it_may_use() {
    let world = World::latest(&[], &[GUEST]).await;
    for (alias, targets) in [("two@demo.test", &[TWO][..]), ("office@demo.test", &[TWO, THREE][..])] {
        let targets = Vec::from_iter(targets.iter().map(|target| Target::Address(address(target))));
        let address = address(alias);
        world.change(AddAlias { address, targets }).await;
    }
    for (user, from) in [
        (TWO, "office@demo.test"),
        (TWO, "two@lax.example"),
        (THREE, "office@demo.test"),
    ] {
        let (account, right, allowed) = (world.id(user).await, SendAs::Address(address(from)), true);
        world
            .change(SetSendAs {
                account,
                right,
                allowed,
            })
            .await;
    }
    let write = async |user: &str, from: &str, to: &str| {
        let text = format!(
            "From: {from}\nTo: {to}\nSubject: Hello\n\nText {}.\n",
            rand::random::<u64>()
        );
        Box::pin(world.offer(user, user, &[to], &text)).await;
        recipients(&Box::pin(world.copies()).await).contains(&GUEST)
    };
    let (mut list, own) = (
        world.list().await,
        [
            "user2+news@demo.test",
            "two@demo.test",
            "office@demo.test",
            "two@lax.example",
        ],
    );
    for key in ["moderators", "accept-from"] {
        list.change_settings(&values(&[(key, TWO)])).await.unwrap();
        for from in own {
            assert!(write(TWO, from, LIST).await, "{key} {from}");
        }
        list.change_settings(&values(&[(key, "")])).await.unwrap();
    }
    for from in own {
        list.add_members(&[member(TWO)], false).await.unwrap();
        assert!(!write(THREE, "office@demo.test", LIST).await);
        assert!(write(TWO, from, LIST).await, "{from}");
        write(TWO, from, "news-leave@demo.test").await;
        assert_eq!(world.list().await.member_count, 1, "{from}");
    }
}

#[tokio::test]
async fn post_from_a_shared_account_has_its_roles_and_those_of_the_person_who_may_send_it() {
    let world = World::latest(&[], &[GUEST]).await;
    let (services, list) = (&world.node.services, world.list().await);
    let office = Box::pin(add_office(services)).await;
    for user in [TWO, THREE] {
        share_with(services, &office, user, Rights::PRESET_READ, SendRight::As).await;
    }
    let is_distributed = async |user: &str| {
        let number = rand::random::<u64>();
        let text = format!("From: office@demo.test\nTo: {LIST}\nSubject: Hello\n\nText {number}.\n");
        Box::pin(world.offer(user, user, &[LIST], &text)).await;
        recipients(&Box::pin(world.copies()).await).contains(&GUEST)
    };
    list.add_members(&[member(TWO)], false).await.unwrap();
    assert!(is_distributed(TWO).await);
    assert!(!is_distributed(THREE).await);
    share_with(services, &office, TWO, Rights::PRESET_READ, SendRight::None).await;
    assert!(!is_distributed(TWO).await);
    list.add_members(&[member("office@demo.test")], false).await.unwrap();
    assert!(is_distributed(THREE).await);
}

#[tokio::test]
async fn role_of_a_shared_account_counts_for_those_who_may_read_it_and_send_from_it() {
    let world = World::latest(&[], &[]).await;
    let services = &world.node.services;
    let office = Box::pin(add_office(services)).await;
    let settings = values(&[("moderators", "office@demo.test")]);
    world.list().await.change_settings(&settings).await.unwrap();
    for (rights, send, role) in [
        (Rights::PRESET_READ, SendRight::As, Role::Moderator),
        (Rights::PRESET_READ, SendRight::None, Role::Stranger),
        (Rights::NONE, SendRight::As, Role::Stranger),
    ] {
        share_with(services, &office, TWO, rights, send).await;
        assert_eq!(world.role(TWO).await, role);
        assert_eq!(world.role(THREE).await, Role::Stranger);
    }
}
