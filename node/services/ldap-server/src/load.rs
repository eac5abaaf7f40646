//! Reads the contents of a tree from the local replica of the directory.
//!
//! The pages come from different moments. The times of changes are read first, so an entry never has a time that is newer than its
//! values: a client would keep the old values until the next change.

use std::collections::HashMap;

use cluster_directory::limits::CACHED_ACCOUNTS_MAX;
use cluster_directory::{
    AccountState, AccountSummary, Application, Directory, EntryKey, Modified, Page, Read, TeamSummary, Unavailable,
};
use ldap_tree::{Contents, PosixAccount};
use mail_model::{Address, Level};

use crate::modified::Changes;

/// The directory at one time.
pub struct Loaded {
    contents: Contents,
    /// `None` while the directory records no times of changes.
    changes: Option<Changes>,
    /// The next end date that changes an entry, in milliseconds since 1970.
    pub next_expiry_ms: Option<u64>,
}

/// The `modifyTimestamp` of each person and team by its UUID, in milliseconds since 1970.
pub type ServedTimes = HashMap<[u8; 16], u64>;

/// What an update needs to know about the current tree.
#[derive(Default)]
pub struct Baseline {
    /// `None` if the tree cannot be updated.
    pub(crate) changes: Option<Changes>,
    pub(crate) teams: Vec<ldap_tree::Team>,
    /// The result of [`Changes::set_team_times`].
    pub(crate) member_of_ms: HashMap<u64, u64>,
    /// The modification times that the tree serves.
    pub times: ServedTimes,
    /// Whether nothing changed while the directory was read.
    pub is_snapshot: bool,
}

impl Baseline {
    /// Records the times of these entries, after raising those that are earlier than the recorded ones.
    pub(crate) fn keep_times(&mut self, contents: &mut Contents) {
        for (uuid, modified_ms) in times_of(contents) {
            *modified_ms = (*modified_ms).max(self.times.get(&uuid).copied());
            self.times.extend(modified_ms.map(|time_ms| (uuid, time_ms)));
        }
    }
}

fn times_of(contents: &mut Contents) -> impl Iterator<Item = ([u8; 16], &mut Option<u64>)> {
    let persons = contents
        .persons
        .iter_mut()
        .map(|person| (person.uuid, &mut person.modified_ms));
    persons.chain(contents.teams.iter_mut().map(|team| (team.uuid, &mut team.modified_ms)))
}

impl Loaded {
    /// Reads all persons, teams and applications from the local replica.
    pub async fn read(directory: &Directory, now_ms: u64) -> Result<Self, Unavailable> {
        let (read, changes) = (Read::Local, read_changes(directory).await?);
        let persons = read_all(
            |after| directory.accounts(after, read),
            |row: &AccountSummary| row.account,
            |row| person(row, now_ms),
            CACHED_ACCOUNTS_MAX,
        )
        .await?;
        if persons.len() == CACHED_ACCOUNTS_MAX {
            tracing::warn!(
                limit = CACHED_ACCOUNTS_MAX,
                "LDAP has reached its limit of persons, and omits newer ones"
            );
        }
        let teams = read_teams(directory).await?;
        let applications = read_applications(directory).await?;
        Ok(Self {
            next_expiry_ms: persons.iter().filter_map(|(_, expiry_ms)| *expiry_ms).min(),
            contents: Contents {
                persons: persons.into_iter().map(|(person, _)| person).collect(),
                teams,
                applications,
            },
            changes,
        })
    }

    /// The contents with their times. None is earlier than in `served`, which mixed pages could otherwise cause.
    pub fn into_contents(self, served: &ServedTimes) -> (Contents, Baseline) {
        let (mut contents, mut baseline) = (self.contents, Baseline::default());
        if let Some(changes) = &self.changes {
            baseline.member_of_ms = changes.set_team_times(&mut contents.teams);
            changes.set_person_times(&mut contents.persons, &baseline.member_of_ms);
        }
        for (uuid, modified_ms) in times_of(&mut contents) {
            *modified_ms = (*modified_ms).max(served.get(&uuid).copied());
        }
        baseline.keep_times(&mut contents);
        baseline.teams.clone_from(&contents.teams);
        baseline.changes = self.changes;
        (contents, baseline)
    }
}

pub(crate) async fn read_teams(directory: &Directory) -> Result<Vec<ldap_tree::Team>, Unavailable> {
    read_all(
        |after| directory.teams(after, Read::Local),
        |row: &TeamSummary| row.team.name.clone(),
        team,
        usize::MAX,
    )
    .await
}

pub(crate) async fn read_applications(directory: &Directory) -> Result<Vec<ldap_tree::Application>, Unavailable> {
    read_all(
        |after| directory.applications(after, Read::Local),
        |row: &Application| row.name.clone(),
        application,
        usize::MAX,
    )
    .await
}

pub(crate) async fn read_changes(directory: &Directory) -> Result<Option<Changes>, Unavailable> {
    if directory.level(Read::Local).await? < Level::POSIX_ACCOUNTS {
        return Ok(None);
    }
    let Some(since_ms) = directory.tracked_since(Read::Local).await? else {
        return Ok(None);
    };
    let rows = read_times(directory, None).await?;
    Ok(Some(Changes {
        since_ms,
        scanned_ms: rows.iter().map(|row| row.1.entry_ms).fold(since_ms, u64::max),
        entries: rows.into_iter().collect(),
    }))
}

/// The recorded times of the entries after `start`.
pub(crate) async fn read_times(
    directory: &Directory,
    start: Option<EntryKey>,
) -> Result<Vec<(EntryKey, Modified)>, Unavailable> {
    read_all(
        |after: Option<EntryKey>| directory.modifications(after.or_else(|| start.clone()), Read::Local),
        |row: &(EntryKey, Modified)| row.0.clone(),
        Some,
        usize::MAX,
    )
    .await
}

/// Reads the pages of a listing, and converts their rows, until it has `records_max`.
async fn read_all<Row, Key, Record, Reading>(
    read_page: impl Fn(Option<Key>) -> Reading,
    key: fn(&Row) -> Key,
    convert: impl Fn(Row) -> Option<Record>,
    records_max: usize,
) -> Result<Vec<Record>, Unavailable>
where
    Reading: Future<Output = Result<Page<Row>, Unavailable>>,
{
    let (mut records, mut after) = (Vec::new(), None);
    loop {
        let page = read_page(after).await?;
        after = page.rows.last().filter(|_| page.has_more).map(key);
        records.extend(page.rows.into_iter().filter_map(&convert));
        if after.is_none() || records.len() >= records_max {
            records.truncate(records_max);
            return Ok(records);
        }
        tokio::task::yield_now().await;
    }
}

/// The entry, and the end date that will change it.
pub(crate) fn person(summary: AccountSummary, now_ms: u64) -> Option<(ldap_tree::Person, Option<u64>)> {
    // Websites and machines would take a shared account for a user.
    let is_shown = summary.state == AccountState::Active && !summary.kind.is_shared();
    let person = summary.person.filter(|_| is_shown)?;
    let is_suspended = summary.source.is_some_and(|link| link.entry.is_missing);
    let shows_access = person.posix.is_some() || !person.ssh_keys.is_empty();
    let expires_ms = summary.login_rules.expires_ms.filter(|_| shows_access);
    let entry = ldap_tree::Person {
        account: summary.account.0,
        uuid: person.uuid,
        created_ms: summary.created_ms,
        uid: person.uid,
        first_uid: person.first_uid,
        name: person.name,
        given_name: person.given_name,
        surname: person.surname,
        addresses: summary.addresses.iter().map(Address::to_string).collect(),
        phone: person.phone,
        room: person.room,
        department: person.department,
        is_hidden: person.is_hidden,
        modified_ms: expires_ms.filter(|expires_ms| *expires_ms <= now_ms),
        posix: person.posix.map(|posix| PosixAccount {
            uid_number: posix.uid_number,
            gid_number: posix.gid_number,
            home: posix.home,
            shell: posix.shell,
            gecos: posix.gecos,
        }),
        ssh_keys: person.ssh_keys.into_iter().map(|key| key.line).collect(),
        is_blocked: is_suspended || summary.login_rules.blocks_login(now_ms),
    };
    Some((entry, expires_ms.filter(|expires_ms| *expires_ms > now_ms)))
}

fn team(TeamSummary { team, addresses, .. }: TeamSummary) -> Option<ldap_tree::Team> {
    Some(ldap_tree::Team {
        uuid: team.uuid,
        created_ms: team.created_ms,
        name: team.name,
        description: team.description,
        addresses: addresses.iter().map(Address::to_string).collect(),
        accounts: team.members.accounts.iter().map(|account| account.0).collect(),
        teams: team.members.teams.into_iter().collect(),
        modified_ms: None,
        gid_number: team.posix.map(|posix| posix.gid_number),
    })
}

fn application(application: Application) -> Option<ldap_tree::Application> {
    Some(ldap_tree::Application {
        uuid: application.uuid,
        created_ms: application.created_ms,
        name: application.name,
    })
}
