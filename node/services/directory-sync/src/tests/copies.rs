//! Plans are carried out on a node in memory.

use cluster_directory::testing::{address, set_share};
use cluster_directory::{
    AccountState, AddAccount, AddAlias, AddHold, ChangeRoles, ConvertAccount, Directory, HoldScope, Person,
    PosixSettings, Read, RemoveAccount, ResolveError, Role, RoleAssignment, RoleHolder, SetPosixSettings, SyncAccount,
    Target,
};
use mail_model::{AccountId, Grantee, Level, Rights, SendRight};
use node_base::clock::now_ms;
use node_testing::shares::add_office;
use node_testing::{TestNode, node_at_latest_level, node_at_sign_in_level};

use super::{id, snapshot};
use crate::apply::apply;
use crate::plan::{Plan, plan};
use crate::state::State;
use crate::tally::Tally;

const ANN: &str = "uid=ann | id: 1 | uid: ann | mail: ann";
const BOB: &str = "uid=bob | id: 2 | uid: bob | mail: bob | mail: boss";

struct Site(TestNode);

impl Site {
    /// Has the local account `user1`.
    async fn new() -> Self {
        Self(node_at_sign_in_level(1).await)
    }

    fn directory(&self) -> &Directory {
        &self.0.services.directory
    }

    async fn plan(&self, entries: &[&str]) -> Plan {
        let snapshot = snapshot(entries);
        plan(
            &snapshot,
            &State::read(self.directory(), &snapshot, Level::SIGN_IN).await.unwrap(),
            100,
            true,
        )
    }

    /// Copies, and checks that a second copy has nothing to do. Returns what was skipped.
    async fn sync(&self, entries: &[&str]) -> Vec<String> {
        let (first, tally) = (self.plan(entries).await, Tally::default());
        tally.planned(&first);
        apply(self.directory(), &self.0.services.store, &first, &tally)
            .await
            .unwrap();
        let second = self.plan(entries).await;
        assert!(second.people.is_empty() && second.teams.is_empty(), "{second:#?}");
        tally.outcome().skip_reasons.clone()
    }

    async fn owner(&self, local: &str) -> AccountId {
        let address = address(&format!("{local}@demo.test"));
        self.directory()
            .account_of(&address, Read::Fresh)
            .await
            .unwrap()
            .unwrap()
    }

    async fn person(&self, local: &str) -> Person {
        let summary = self.directory().account_summary(self.owner(local).await, Read::Fresh);
        summary.await.unwrap().unwrap().person.unwrap()
    }

    async fn resolve_error(&self, local: &str) -> Option<ResolveError> {
        self.directory()
            .resolve(&address(&format!("{local}@demo.test")))
            .await
            .err()
    }
}

#[tokio::test]
async fn people_and_nested_groups_are_copied_without_their_loop() {
    let site = Site::new().await;
    let user1 = site.owner("user1").await;
    let outer = "cn=outer | id: 10 | cn: Outer | mail: all | member: cn=inner | member: uid=ann";
    let inner = "cn=inner | id: 11 | cn: Inner | description: In | member: cn=outer | member: uid=u";
    let skipped = site.sync(&[ANN, "uid=u | id: 3 | mail: user1", outer, inner]).await;
    assert_eq!(
        skipped,
        ["cn=inner: its member Outer is left out, because that team contains this one"]
    );

    let ann = site
        .directory()
        .account_summary(site.owner("ann").await, Read::Fresh)
        .await
        .unwrap()
        .unwrap();
    assert_eq!((ann.state, ann.person.unwrap().uuid), (AccountState::Active, id(1)));
    let inner = site.directory().team("inner", Read::Fresh).await.unwrap().unwrap();
    assert_eq!(
        (inner.team.members.accounts, inner.parent.as_deref()),
        ([user1].into(), Some("Outer"))
    );
    assert_eq!(site.resolve_error("all").await, None);
}

#[tokio::test]
async fn addresses_move_between_people_and_teams_in_one_copy() {
    let site = Site::new().await;
    site.sync(&[ANN, BOB, "cn=lab | id: 10 | cn: lab | mail: lab | member: uid=ann"])
        .await;
    let (ann, bob) = (site.owner("ann").await, site.owner("bob").await);
    let swapped = [
        "uid=ann | id: 1 | mail: bob | mail: lab",
        "uid=bob | id: 2 | mail: ann",
        "cn=lab | id: 10 | mail: boss | member: uid=ann",
    ];
    assert!(site.sync(&swapped).await.is_empty());
    assert_eq!(
        [
            site.owner("bob").await,
            site.owner("lab").await,
            site.owner("ann").await
        ],
        [ann, ann, bob]
    );
    let team = site.directory().team("lab", Read::Fresh).await.unwrap().unwrap();
    assert_eq!(team.addresses, [address("boss@demo.test")]);
    assert_eq!(
        site.resolve_error(&format!("account-{ann}")).await,
        Some(ResolveError::NoSuchUser)
    );
}

#[tokio::test]
async fn removed_person_keeps_account_and_primary_address_until_back() {
    let site = Site::new().await;
    site.sync(&[ANN, BOB]).await;
    let bob = site.owner("bob").await;
    let skipped = site
        .sync(&[
            "uid=ann | id: 1 | mail: ann | mail: boss",
            "uid=new | id: 3 | mail: bob",
        ])
        .await;
    assert_eq!(
        (skipped.len(), site.resolve_error("bob").await),
        (1, Some(ResolveError::Disabled))
    );
    assert_eq!(site.owner("boss").await, site.owner("ann").await);
    site.sync(&[ANN, BOB]).await;
    assert_eq!((site.owner("boss").await, site.resolve_error("bob").await), (bob, None));

    site.directory().change(RemoveAccount { account: bob }).await.unwrap();
    assert!(site.sync(&[ANN, BOB]).await[0].contains("restore or erase"));
}

#[tokio::test]
async fn team_of_a_removed_group_stays_empty_while_an_alias_refers_to_it() {
    let site = Site::new().await;
    let outer = "cn=outer | id: 10 | cn: outer | mail: all | member: cn=inner | member: uid=ann";
    site.sync(&[ANN, outer, "cn=inner | id: 11 | cn: inner | member: uid=ann"])
        .await;
    let alias = AddAlias {
        address: address("info@demo.test"),
        targets: vec![Target::Team("outer".to_owned())],
    };
    site.directory().change(alias).await.unwrap();
    assert_eq!(site.sync(&[ANN]).await.len(), 1);
    let teams = site.directory().teams(None, Read::Fresh).await.unwrap().rows;
    let teams = teams.iter().map(|row| {
        (
            row.team.name.as_str(),
            row.team.members.accounts.len(),
            row.addresses.len(),
        )
    });
    assert_eq!(Vec::from_iter(teams), [("outer", 0, 1)]);
}

#[tokio::test]
async fn shares_and_roles_of_a_team_stop_while_its_group_is_missing_and_return_with_it() {
    let site = Site(node_at_latest_level(0).await);
    let all = [
        ANN,
        "cn=lab | id: 10 | member: uid=ann",
        "cn=desk | id: 11 | member: uid=ann",
    ];
    site.sync(&all).await;
    let (directory, ann) = (site.directory(), site.owner("ann").await);
    let office = add_office(&site.0.services).await.id();
    let share = set_share(office, Grantee::Team(id(10)), Rights::PRESET_READ, SendRight::None);
    directory.change(share).await.unwrap();
    let role = RoleAssignment {
        holder: RoleHolder::Team("desk".to_owned()),
        role: Role::HelpDesk,
        domains: None,
    };
    directory.change(ChangeRoles::Assign(role)).await.unwrap();
    for (entries, skipped, expected) in [(&all[..1], 2, 0), (&all[..], 0, 1)] {
        assert_eq!(site.sync(entries).await.len(), skipped);
        let standings = directory.standings(ann, now_ms(), Read::Fresh).await.unwrap();
        let roles = directory.roles_of(ann, Read::Fresh).await.unwrap();
        assert_eq!((standings.len(), roles.len()), (expected, expected));
    }
    let plan = site.plan(&[ANN, "cn=lab | id: 12 | member: uid=ann", all[2]]).await;
    assert_eq!(plan.teams[0].change.details, "the group gets its shares and roles");
}

#[tokio::test]
async fn address_uid_and_uuid_of_a_shared_account_are_skipped_and_the_rest_is_copied() {
    let site = Site(node_at_latest_level(0).await);
    site.sync(&[BOB]).await;
    let (account, is_shared) = (site.owner("bob").await, true);
    site.directory()
        .change(ConvertAccount { account, is_shared })
        .await
        .unwrap();
    let ann = "uid=ann | id: 1 | uid: bob | mail: ann | mail: boss";
    let expected = [
        "uid=ann: boss@demo.test belongs to another account, alias or team",
        "uid=bob: its account was converted to a shared account here",
        "uid=ann: the uid bob belongs to another account",
    ];
    assert_eq!(site.sync(&[ann, BOB]).await, expected);
    assert_eq!(
        (site.resolve_error("ann").await, site.owner("boss").await),
        (None, account)
    );
}

#[tokio::test]
async fn creation_that_was_interrupted_after_any_step_is_completed() {
    let site = Site::new().await;
    for step in site.plan(&[ANN, BOB]).await.people {
        let add = AddAccount {
            address: step.entry.addresses[0].clone(),
            credentials: Vec::new(),
            quota_bytes: None,
        };
        let account = site.directory().add_account(add).await.unwrap().account;
        if step.entry.id == id(2) {
            let (entry, person) = (Some(step.entry), step.names);
            site.directory()
                .change(SyncAccount { account, entry, person })
                .await
                .unwrap();
        }
    }
    assert_eq!(site.resolve_error("boss").await, Some(ResolveError::NotReady));
    assert!(site.sync(&[ANN, BOB]).await.is_empty());
    assert_eq!(
        (site.resolve_error("ann").await, site.resolve_error("boss").await),
        (None, None)
    );
}

const KEY: &str = "sshPublicKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIABPxdHAq/tPOufu4ta2w3AZBuUedGUm7ZB46pJ446q7";

#[tokio::test]
async fn posix_attributes_and_keys_come_and_go_with_the_source() {
    let site = Site(node_at_latest_level(0).await);
    // As in Active Directory, which has a home for Windows, too.
    let homes = r"homeDirectory: \\files\ann | unixHomeDirectory: /srv/ann";
    let ann = format!("{ANN} | uidNumber: 5000 | gidNumber: 6000 | {homes} | loginShell: none | {KEY}");
    let skipped = site
        .sync(&[&ann, "cn=lab | id: 10 | gidNumber: 6000 | memberUid: ann"])
        .await;
    assert_eq!(skipped, ["uid=ann: the shell does not begin with a slash"]);
    let person = site.person("ann").await;
    let posix = person.posix.unwrap();
    assert_eq!(
        (posix.uid_number, posix.gid_number, person.ssh_keys.len()),
        (5_000, 6_000, 1)
    );
    assert_eq!((&*posix.home, &*posix.shell), ("/srv/ann", "/bin/false"));
    let lab = async || site.directory().team("lab", Read::Fresh).await.unwrap().unwrap().team;
    assert_eq!(lab().await.posix.unwrap().gid_number, 6_000);

    site.sync(&[ANN, "cn=lab | id: 10 | memberUid: ann"]).await;
    let person = site.person("ann").await;
    assert_eq!(
        (person.posix, person.ssh_keys, lab().await.posix),
        (None, Vec::new(), None)
    );
}

#[tokio::test]
async fn rejected_number_is_reported_and_stops_nothing_else() {
    let site = Site(node_at_latest_level(0).await);
    let settings = PosixSettings {
        range: Some((2_000, 2_999)),
        ..PosixSettings::default()
    };
    site.directory().change(SetPosixSettings { settings }).await.unwrap();
    site.sync(&[ANN]).await;
    let bob = format!("{BOB} | uidNumber: 2000 | {KEY}");
    let plan = site
        .plan(&[ANN, &bob, "cn=lab | id: 10 | gidNumber: 27 | memberUid: bob"])
        .await;
    let tally = Tally::default();
    apply(site.directory(), &site.0.services.store, &plan, &tally)
        .await
        .unwrap();
    let reasons = tally.outcome().skip_reasons.join("; ");
    assert!(
        reasons.contains("2000 belongs to ann@demo.test") && reasons.contains("27 is below"),
        "{reasons}"
    );
    let person = site.person("bob").await;
    assert_eq!((person.posix, person.ssh_keys.len()), (None, 1));
    let lab = site.directory().team("lab", Read::Fresh).await.unwrap().unwrap().team;
    assert_eq!((lab.posix, lab.members.accounts.len()), (None, 1));

    let ann = "uid=ann | id: 1 | uid: root | mail: ann | uidNumber: 2000 | gidNumber: 27 | loginShell: /bin/false";
    let plan = site.plan(&[ann, &bob, "cn=lab | id: 10 | memberUid: bob"]).await;
    apply(site.directory(), &site.0.services.store, &plan, &tally)
        .await
        .unwrap();
    let person = site.person("ann").await;
    let posix = person.posix.unwrap();
    assert_eq!(
        (&*person.uid, posix.gid_number, &*posix.shell),
        ("ann", 2_000, "/bin/false")
    );
}

#[tokio::test]
async fn who_joins_a_held_team_has_its_hold_when_the_copy_ends() {
    let site = Site(node_at_latest_level(1).await);
    let inner = "cn=inner | id: 11 | cn: inner | member: uid=bob";
    site.sync(&[ANN, BOB, inner, "cn=lab | id: 10 | cn: lab"]).await;
    let hold = AddHold::legal("Smith", HoldScope::Team("lab".to_owned()));
    site.directory().change(hold).await.unwrap();
    let lab = "cn=lab | id: 10 | cn: lab | member: uid=ann | member: cn=inner | member: uid=new";
    site.sync(&[ANN, BOB, "uid=new | id: 3 | mail: new", inner, lab]).await;
    for local in ["ann", "bob", "new"] {
        let id = site.owner(local).await;
        let group = site.directory().account(id, Read::Fresh).await.unwrap().unwrap().group;
        assert!(
            site.0.services.store.account(id, group).has_hold().await.unwrap(),
            "{local}"
        );
    }
}
