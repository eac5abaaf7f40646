//! Shares as persons see them, through teams, end dates and the life of accounts.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use mail_model::{Level, Rights, SendRight};
use proptest::prelude::*;
use tokio::time::timeout;

use super::*;
use crate::command::{
    ActivateAccount, AddSharedAccount, ChangeTeam, DirectoryCommand, DisableAccount, LoginChange, RemoveAccount,
    RemoveTeam, RestoreAccount, SetCredentials,
};
use crate::front::Directory;
use crate::limits::SHARE_EVENTS_MAX;
use crate::query::{Reply, Request, Standing};
use crate::record::Members;
use crate::share_watch::ShareWatch;
use crate::testing::{Replica, address, credential, set_share, update_account};

const WRITE: Rights = Rights::PRESET_WRITE;
const READ: Rights = Rights::PRESET_READ;

/// A replica with the shared account `office`, and the persons `ann` and `bob`.
fn office() -> (Replica, [AccountId; 3]) {
    let mut replica = Replica::with_domain_at("a.org", Level::SHARING);
    let command = AddSharedAccount {
        address: address("office@a.org"),
        quota_bytes: None,
    };
    let ChangeReply::AccountAdded { account, .. } = replica.apply(command) else {
        panic!("no account");
    };
    replica.apply_ok(ActivateAccount { account });
    let [ann, bob] = ["ann@a.org", "bob@a.org"].map(|name| replica.add_active_account(name));
    (replica, [account, ann, bob])
}

fn standings(replica: &Replica, person: AccountId, now_ms: u64) -> Vec<Standing> {
    let owner = None;
    match replica.query(&Request::Standings { person, owner, now_ms }) {
        Reply::Standings(standings) => standings,
        other => panic!("{other:?}"),
    }
}

fn rights(replica: &Replica, person: AccountId, now_ms: u64) -> Vec<(AccountId, Rights, SendRight)> {
    let found = standings(replica, person, now_ms).into_iter();
    found.map(|it| (it.owner, it.rights, it.send)).collect()
}

fn team(number: u8) -> Grantee {
    Grantee::Team([number; 16])
}

fn members(accounts: &[AccountId], teams: &[u8]) -> Members {
    Members {
        accounts: accounts.iter().copied().collect(),
        teams: teams.iter().map(u8::to_string).collect(),
    }
}

fn change_team(number: u8, add: Members, remove: Members) -> ChangeTeam {
    ChangeTeam {
        name: number.to_string(),
        new_uuid: Some([number; 16]),
        add,
        remove,
        ..ChangeTeam::default()
    }
}

fn remove_share(owner: AccountId, grantee: Grantee) -> RemoveShare {
    RemoveShare {
        owner,
        grantee,
        keeps_rights: false,
    }
}

fn has_share_rows(replica: &Replica) -> bool {
    let tables = [
        key::SHARES,
        key::RECEIVED_SHARES,
        key::GRANTEE_TEAMS,
        key::GRANTEE_MEMBERS,
    ];
    replica.rows().keys().any(|row| tables.contains(&&row[..1]))
}

#[test]
fn rights_are_the_union_of_the_shares_that_have_not_expired() {
    let (mut replica, [office, ann, bob]) = office();
    replica.apply_ok(set_share(office, Grantee::Everyone, READ, SendRight::None));
    let mut until_ten = set_share(office, Grantee::Account(ann), WRITE, SendRight::As);
    until_ten.share.expires_ms = Some(10);
    replica.apply_ok(until_ten);
    assert_eq!(rights(&replica, ann, 9), [(office, WRITE, SendRight::As)]);
    assert_eq!(standings(&replica, ann, 9)[0].changes_ms, Some(10));
    assert_eq!(rights(&replica, ann, 10), [(office, READ, SendRight::None)]);
    assert_eq!(standings(&replica, ann, 10)[0].grantees, [Grantee::Everyone]);
    assert_eq!(rights(&replica, bob, 9), [(office, READ, SendRight::None)]);
}

#[test]
fn rights_are_not_transitive_and_a_shared_account_has_none() {
    let (mut replica, [office, ann, bob]) = office();
    replica.apply_ok(set_share(office, Grantee::Account(ann), WRITE, SendRight::As));
    replica.apply_ok(set_share(ann, Grantee::Everyone, READ, SendRight::None));
    assert_eq!(rights(&replica, bob, 0), [(ann, READ, SendRight::None)]);
    assert_eq!(rights(&replica, ann, 0), [(office, WRITE, SendRight::As)]);
    assert!(rights(&replica, office, 0).is_empty());
    for (grantee, expected) in [
        (Grantee::Account(office), ShareRejection::GranteeIsNoPerson),
        (Grantee::Account(ann), ShareRejection::GranteeIsOwner),
        (team(9), ShareRejection::NoSuchTeam),
    ] {
        let rejection = replica.apply_rejected(set_share(ann, grantee, READ, SendRight::None));
        assert_eq!(rejection, Rejection::Share(expected));
    }
}

#[test]
fn teams_with_one_uuid_get_no_share() {
    let (mut replica, [office, ann, _]) = office();
    replica.apply_ok(change_team(1, members(&[ann], &[]), Members::default()));
    replica.apply_ok(ChangeTeam {
        name: "twin".to_owned(),
        ..change_team(1, Members::default(), Members::default())
    });
    let rejection = replica.apply_rejected(set_share(office, team(1), READ, SendRight::None));
    assert_eq!(rejection, Rejection::Share(ShareRejection::AmbiguousTeam));
}

#[test]
fn first_and_last_grant_leave_a_share_with_rights_alone() {
    let (mut replica, [office, ann, bob]) = office();
    replica.apply_ok(set_share(office, Grantee::Account(ann), READ, SendRight::None));
    for grantee in [ann, bob].map(Grantee::Account) {
        replica.apply_ok(SetShare {
            keeps_existing: true,
            ..set_share(office, grantee, Rights::NONE, SendRight::None)
        });
    }
    assert_eq!(rights(&replica, bob, 0), [(office, Rights::NONE, SendRight::None)]);
    for grantee in [ann, bob].map(Grantee::Account) {
        replica.apply_ok(RemoveShare {
            keeps_rights: true,
            ..remove_share(office, grantee)
        });
    }
    assert_eq!(rights(&replica, ann, 0), [(office, READ, SendRight::None)]);
    assert!(rights(&replica, bob, 0).is_empty());
}

#[test]
fn locked_owner_can_be_read_but_not_sent_as_and_a_disabled_shared_account_is_closed() {
    let (mut replica, [office, ann, bob]) = office();
    for owner in [office, ann] {
        replica.apply_ok(set_share(owner, Grantee::Account(bob), READ, SendRight::As));
    }
    replica.apply_ok(update_account(ann, &[LoginChange::Locked(true)]));
    replica.apply_ok(DisableAccount { account: office });
    assert_eq!(rights(&replica, bob, 0), [(ann, READ, SendRight::None)]);
    replica.apply_ok(update_account(bob, &[LoginChange::Locked(true)]));
    assert!(rights(&replica, bob, 0).is_empty());
}

#[test]
fn removal_ends_shares_and_a_restore_brings_none_back() {
    let (mut replica, [office, ann, bob]) = office();
    replica.apply_ok(change_team(1, members(&[bob], &[]), Members::default()));
    replica.apply_ok(set_share(office, team(1), READ, SendRight::None));
    replica.apply_ok(set_share(office, Grantee::Account(ann), READ, SendRight::None));
    replica.apply_ok(set_share(ann, Grantee::Account(bob), READ, SendRight::None));
    replica.apply_ok(RemoveAccount { account: ann });
    replica.apply_ok(RestoreAccount {
        account: ann,
        credentials: Vec::new(),
    });
    assert!(rights(&replica, ann, 0).is_empty());
    assert_eq!(rights(&replica, bob, 0), [(office, READ, SendRight::None)]);
    replica.apply_ok(RemoveTeam { name: "1".to_owned() });
    assert!(!has_share_rows(&replica));
}

#[test]
fn converted_account_has_no_login_and_keeps_only_the_shares_that_it_gave() {
    let (mut replica, [office, ann, bob]) = office();
    replica.apply_ok(set_share(office, Grantee::Account(ann), READ, SendRight::None));
    replica.apply_ok(set_share(ann, Grantee::Account(bob), READ, SendRight::As));
    replica.apply_ok(update_account(ann, &[LoginChange::Locked(true)]));
    let convert = |is_shared| ConvertAccount {
        account: ann,
        is_shared,
    };
    replica.apply_ok(convert(true));
    assert_eq!(replica.login("ann@a.org"), None);
    assert_eq!(replica.accounts_of("ann@a.org"), [ann]);
    assert_eq!(rights(&replica, bob, 0), [(ann, READ, SendRight::As)]);
    let rejection = replica.apply_rejected(SetCredentials {
        account: ann,
        credentials: vec![credential("new")],
    });
    assert_eq!(rejection, Rejection::Share(ShareRejection::HasNoLogin));
    replica.apply_ok(convert(false));
    assert!(replica.login("ann@a.org").unwrap().credentials.is_empty());
    assert!(rights(&replica, ann, 0).is_empty());
}

#[test]
fn shares_need_their_level() {
    let mut replica = Replica::with_domain_at("a.org", Level::POSIX_ACCOUNTS);
    let ann = replica.add_active_account("ann@a.org");
    let rejection = replica.apply_rejected(set_share(ann, Grantee::Everyone, READ, SendRight::None));
    assert!(matches!(rejection, Rejection::Unreadable { .. }));
}

/// Whether a team contains a person, by the rows of the teams alone.
fn contains(replica: &Replica, name: &str, person: AccountId) -> bool {
    let members = rows::team(&replica.view(), name).unwrap().unwrap().members;
    members.accounts.contains(&person) || members.teams.iter().any(|nested| contains(replica, nested, person))
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    #[test]
    fn index_follows_nested_teams(steps in prop::collection::vec((0..6_u8, 0..4_u8, 0..4_u8), 1..40)) {
        let (mut replica, [office, ann, bob]) = office();
        let (persons, none, mut shared) = ([ann, bob], Members::default, BTreeSet::new());
        for number in 0..4 {
            replica.apply_ok(change_team(number, none(), none()));
        }
        for (step, number, other) in steps {
            let person = [persons[usize::from(other % 2)]];
            let command: DirectoryCommand = match step {
                0 => change_team(number, members(&person, &[]), none()).into(),
                1 => change_team(number, none(), members(&person, &[])).into(),
                2 => change_team(number, members(&[], &[other]), none()).into(),
                3 => change_team(number, none(), members(&[], &[other])).into(),
                4 => {
                    shared.insert(number);
                    set_share(office, team(number), READ, SendRight::None).into()
                }
                _ => {
                    shared.remove(&number);
                    remove_share(office, team(number)).into()
                }
            };
            // A loop of teams is rejected.
            replica.apply(command);
            for person in persons {
                let expected = shared.iter().filter(|number| contains(&replica, &number.to_string(), person));
                let expected = Vec::from_iter(expected.copied().map(team));
                let found = standings(&replica, person, 0).pop().map(|standing| standing.grantees);
                prop_assert_eq!(found.unwrap_or_default(), expected);
            }
        }
        replica.apply_ok(RemoveAccount { account: office });
        prop_assert!(!has_share_rows(&replica));
    }
}

/// The clock of the tests is paused, so this takes little real time.
async fn is_signalled(watch: &mut ShareWatch) -> bool {
    timeout(Duration::from_secs(2), watch.changed()).await.is_ok()
}

#[tokio::test(start_paused = true)]
async fn watch_signals_exactly_the_persons_whom_a_change_affects() {
    let (mut replica, [office, ann, bob]) = office();
    let crowd = Vec::from_iter((0..SHARE_EVENTS_MAX).map(|n| replica.add_active_account(&format!("p{n}@a.org"))));
    replica.apply_ok(change_team(1, members(&[ann], &[]), Members::default()));
    replica.apply_ok(change_team(2, members(&[], &[1]), Members::default()));
    let directory = Directory::new(replica.into_group());
    let mut watches = [ann, bob].map(|person| directory.watch_shares(person, || 0));
    let none = Members::default;
    let cases: [(DirectoryCommand, _); 7] = [
        (set_share(office, team(2), READ, SendRight::None).into(), [true, false]),
        (change_team(1, members(&[bob], &[]), none()).into(), [false, true]),
        (change_team(1, none(), members(&[ann], &[])).into(), [true, false]),
        (DisableAccount { account: office }.into(), [false, true]),
        (change_team(2, members(&crowd, &[]), none()).into(), [false, false]),
        (remove_share(office, team(2)).into(), [true, true]),
        (
            set_share(ann, Grantee::Everyone, READ, SendRight::None).into(),
            [true, true],
        ),
    ];
    for watch in &mut watches {
        // A feed may begin with a gap.
        is_signalled(watch).await;
    }
    for (command, expected) in cases {
        directory.change(command.clone()).await.unwrap();
        let signals = [is_signalled(&mut watches[0]).await, is_signalled(&mut watches[1]).await];
        assert_eq!(signals, expected, "{command:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn watch_signals_an_end_date_once() {
    static NOW_MS: AtomicU64 = AtomicU64::new(0);
    let (mut replica, [office, ann, _]) = office();
    let mut command = set_share(office, Grantee::Account(ann), READ, SendRight::None);
    command.share.expires_ms = Some(500);
    replica.apply_ok(command);
    let mut watch = Directory::new(replica.into_group()).watch_shares(ann, || NOW_MS.load(Ordering::Relaxed));
    is_signalled(&mut watch).await;
    assert!(!is_signalled(&mut watch).await);
    NOW_MS.store(500, Ordering::Relaxed);
    assert!(is_signalled(&mut watch).await);
    assert!(!is_signalled(&mut watch).await);
}
