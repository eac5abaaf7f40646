//! Derives the list of problems from the status of a cluster.
//!
//! Invariants
//! - A cluster that is not [healthy](ClusterStatus::is_healthy) has at least one problem. The other problems block no restart,
//!   because a restart may be their remedy.
//! - One cause is one problem, however many nodes report it.

use std::collections::{BTreeMap, BTreeSet};

use cluster_config::admin::{
    LastSync, NodeReport, QueueRow, RouteFailure, ShelfRow, ShelfState, StuckTransfers, group_list,
};
use cluster_config::compare::{TableDigests, differing_tables};
use mail_model::Level;

use super::{ClusterStatus, GroupStatus, NodeState, NodeStatus, SiteRoleName, SiteStatus, site_problems};
use crate::amounts;
use crate::limits::SHELF_REASON_CHARS_MAX;
use crate::problem::{Problem, ProblemKind as Kind};

/// The problems that only the nodes' reports show.
pub(super) fn from_reports(reports: &[&NodeReport]) -> Vec<Problem> {
    let mut problems = failing_routes(reports);
    problems.extend(reports.iter().filter_map(|report| invalid_file(report)));
    problems.extend(differing_files(reports));
    problems.extend(missing_accounts(reports));
    problems.extend(damaged_mail(reports));
    problems.extend(newer_replicas(reports));
    problems.extend(suspected_accounts(reports));
    problems.extend(mail_report_problems(reports));
    problems.extend(hold_problems(reports));
    problems.extend(journal_before_its_level(reports));
    problems.extend(failing_source_servers(reports));
    problems.extend(sync_problems(reports));
    // After a change of leader, two nodes may report for a moment.
    let capacity_report = reports.iter().find(|report| !report.capacity_warnings.is_empty());
    let warnings = capacity_report.into_iter().flat_map(|report| &report.capacity_warnings);
    problems.extend(warnings.map(crate::capacity::problem));
    problems.extend(
        reports
            .iter()
            .flat_map(|report| &report.stuck_transfers)
            .map(stuck_transfers),
    );
    problems
}

/// The problems that `status` shows.
pub(super) fn from_status(status: &ClusterStatus) -> Vec<Problem> {
    let mut problems = site_problems::from_status(status);
    if !problems.iter().any(Problem::is_critical) {
        problems.extend(no_leader(status));
    }
    for node in &status.nodes {
        let site = status.site_of(&node.name);
        if status.is_at_former_site(&node.name) || site.is_some_and(|site| site.waiting.contains(&node.name)) {
            continue;
        }
        if !site.is_some_and(SiteStatus::is_down) {
            problems.extend(node_problem(node, status));
        }
        problems.extend(node.shelves.iter().filter_map(|shelf| shelf_problem(&node.name, shelf)));
        problems.extend(node.shelves.iter().filter_map(|shelf| failing_disks(&node.name, shelf)));
    }
    if !problems.iter().any(|problem| problem.kind <= Kind::ShelfDown) {
        problems.extend(missing_replicas(status));
    }
    problems.extend(catching_up(status));
    problems.extend(placement_problems(status));
    problems.extend(failing_filters(status));
    problems.extend(blocked_filters(status));
    problems.extend(service_problems(status));
    problems
}

fn no_leader(status: &ClusterStatus) -> Option<Problem> {
    let leaderless = status.groups.iter().filter(|group| group.leader.is_none());
    let groups = Vec::from_iter(leaderless.map(|group| group.group));
    let effect = match groups[..] {
        [] => return None,
        [0] => "accounts and settings cannot be changed",
        _ => "the mailboxes there cannot be opened",
    };
    let affected = match groups.len() {
        count if count > 1 && count == status.groups.len() => "any group".to_owned(),
        _ => group_list(groups),
    };
    let description = format!("there is no leader in {affected}, so {effect}");
    let is_down =
        |node: &NodeStatus| node.state != NodeState::Up || node.shelves.iter().any(|shelf| !shelf.state.is_in_use());
    let advice = match status.sites.iter().find(|site| site.role == SiteRoleName::Former) {
        Some(site) if site.is_down() => format!(
            "bring back the nodes and shelves that are down. If they are lost, start site {}, and run holdfast group recover",
            site.name
        ),
        Some(site) => format!(
            "bring back what is down, or run holdfast group recover, which also finds the replicas at site {}",
            site.name
        ),
        None if status.nodes.iter().any(is_down) => "bring back the nodes and shelves that are down".to_owned(),
        None => "if this lasts, holdfast group recover shows which copies are left".to_owned(),
    };
    Some(Problem::new(Kind::NoLeader, "", &description, &advice))
}

fn node_problem(node: &NodeStatus, status: &ClusterStatus) -> Option<Problem> {
    let (name, reason) = (&node.name, node.reason.as_ref()?);
    let needed = &status.survival.service.nodes_not;
    let caution = if needed.is_empty() || !status.all_groups_have_leader() {
        String::new()
    } else {
        format!(". Meanwhile, do not stop {}", needed.join(" or "))
    };
    let (kind, description, advice) = match node.state {
        NodeState::Down => (
            Kind::NodeDown,
            format!("node {name} is down ({reason})"),
            format!("run journalctl -u holdfast-node@{name} on its machine{caution}"),
        ),
        NodeState::Isolated => (
            Kind::NodeDown,
            format!("node {name} is isolated ({reason})"),
            format!("repair its network{caution}"),
        ),
        NodeState::Up => (
            Kind::NodeFault,
            format!("node {name}: {reason}"),
            "holdfast events has the details".to_owned(),
        ),
    };
    Some(Problem::new(kind, name, &description, &advice))
}

fn shelf_problem(node: &str, shelf: &ShelfRow) -> Option<Problem> {
    let name = format!("{node}/{}", shelf.name);
    let reason = shelf
        .reason
        .as_ref()
        .map(|reason| match reason.char_indices().nth(SHELF_REASON_CHARS_MAX) {
            // The rest quotes the database, and `shelf explain` has it.
            Some((end, _)) => format!(" ({}…)", &reason[..end]),
            None => format!(" ({reason})"),
        });
    let (reason, explain) = (reason.unwrap_or_default(), format!("run holdfast shelf explain {name}"));
    let (kind, description, advice) = match (shelf.state, shelf.used_percent) {
        (state, _) if !state.is_in_use() => (
            Kind::ShelfDown,
            format!("shelf {name} is not in use: {}{reason}", state.as_str()),
            explain,
        ),
        (_, Some(percent)) if shelf.is_filling_up => (
            Kind::ShelfFilling,
            match shelf.fast_disk_used_percent.filter(|fast| *fast > percent) {
                Some(fast) => format!("the fast disk of shelf {name} is {fast}% full"),
                None => format!("shelf {name} is {percent}% full"),
            },
            "free space on its file system, or add a shelf".to_owned(),
        ),
        (ShelfState::Suspect, _) => (
            Kind::ShelfRestricted,
            format!("shelf {name} is on probation{reason}"),
            format!("if the cause is fixed, holdfast shelf trust {name} ends that now"),
        ),
        _ if shelf.reason.is_some() => (
            Kind::ShelfRestricted,
            format!("shelf {name} is restricted{reason}"),
            explain,
        ),
        _ => return None,
    };
    Some(Problem::new(kind, &name, &description, &advice))
}

/// How the reason of a healthy shelf begins if it is drained.
pub const DRAINED_REASON: &str = "it is drained";

fn failing_disks(node: &str, shelf: &ShelfRow) -> Option<Problem> {
    let failing = Vec::from_iter(shelf.disks.iter().filter(|disk| !disk.warnings().is_empty()));
    let findings = Vec::from_iter(
        failing
            .iter()
            .map(|disk| format!("{disk}: {}", disk.warnings().join(", and "))),
    );
    (shelf.state.is_in_use() && !findings.is_empty()).then(|| {
        let name = format!("{node}/{}", shelf.name);
        let description = format!("a disk of shelf {name} may fail soon ({})", findings.join("; "));
        let advice = if shelf.reason.as_ref().is_some_and(|it| it.starts_with(DRAINED_REASON)) {
            format!("the shelf is drained: replace the disk once holdfast shelf explain {name} says that it is empty")
        } else if failing.iter().all(|disk| disk.is_one_of_several(&shelf.disks)) {
            format!("replace it in its array, or run holdfast shelf drain {name} if that has no redundancy")
        } else {
            format!("run holdfast shelf drain {name}, and replace the disk")
        };
        Problem::new(Kind::DiskFailing, &name, &description, &advice)
    })
}

fn missing_replicas(status: &ClusterStatus) -> Option<Problem> {
    let is_short = |group: &&GroupStatus| group.is_under_replicated() || group.has_replica_down();
    let groups = Vec::from_iter(status.groups.iter().filter(is_short).map(|group| group.group));
    (!groups.is_empty()).then(|| {
        let description = format!("replicas of {} are down or still being built", group_list(groups));
        Problem::new(
            Kind::ReplicasMissing,
            "",
            &description,
            "holdfast plan show has the progress",
        )
    })
}

/// One problem for each shelf with voters that receive a snapshot, or with any replica for whose snapshot it lacks space.
fn catching_up(status: &ClusterStatus) -> Vec<Problem> {
    let mut by_shelf = BTreeMap::<String, Vec<(u32, u64)>>::new();
    for group in &status.groups {
        let replicas = group.replicas.iter();
        for replica in replicas.filter(|replica| replica.is_voter_catching_up() || replica.lacking_bytes > 0) {
            let groups = by_shelf
                .entry(format!("{}/{}", replica.node, replica.shelf))
                .or_default();
            groups.push((group.group, replica.lacking_bytes));
        }
    }
    let problem = |(shelf, mut groups): (String, Vec<(u32, u64)>)| {
        // The copies are made one after another, so the largest decides.
        let lacking_bytes = groups.iter().map(|(_, bytes)| *bytes).max().unwrap_or(0);
        groups.retain(|(_, bytes)| *bytes > 0 || lacking_bytes == 0);
        let groups = group_list(groups.into_iter().map(|(group, _)| group));
        let (description, advice) = if lacking_bytes == 0 {
            (
                format!("shelf {shelf} is catching up on {groups}"),
                "wait until that has ended, and do not stop another node",
            )
        } else {
            (
                format!(
                    "shelf {shelf} lacks about {} to catch up on {groups}",
                    amounts::bytes(lacking_bytes)
                ),
                "enlarge its file system, or add a shelf and drain this one",
            )
        };
        Problem::new(Kind::ReplicasMissing, &shelf, &description, advice)
    };
    by_shelf.into_iter().map(problem).collect()
}

fn placement_problems(status: &ClusterStatus) -> Vec<Problem> {
    let advice = "give each node a healthy shelf with free space";
    let weakened = status.weakened.iter();
    let weakened = weakened.map(|weakness| Problem::new(Kind::Weakened, &weakness.node, &weakness.reason, advice));
    let resizing = status.resizing.iter().map(|resizing| {
        Problem::new(
            Kind::Resizing,
            "",
            &resizing.pending.join(", and "),
            "holdfast plan show has the progress",
        )
    });
    weakened.chain(resizing).collect()
}

/// Names nodes in a sentence: "node n1", "nodes n1, n2".
fn node_list(nodes: &[&str]) -> String {
    let noun = if nodes.len() == 1 { "node" } else { "nodes" };
    format!("{noun} {}", nodes.join(", "))
}

fn failing_filters(status: &ClusterStatus) -> Vec<Problem> {
    let mut failures: BTreeMap<(&str, &str), (Vec<&str>, String)> = BTreeMap::new();
    for row in &status.filters {
        if let Some(failure) = row.describe_problem(&status.filters) {
            let (nodes, _) = failures
                .entry((&row.filter, &row.host))
                .or_insert((Vec::new(), failure));
            nodes.push(&row.node);
        }
    }
    let problem = |((filter, host), (nodes, failure)): ((&str, &str), (Vec<&str>, String))| {
        let description = format!("filter {filter} at {host} fails for {} ({failure})", node_list(&nodes));
        Problem::new(
            Kind::FilterFailing,
            &format!("{filter} {host}"),
            &description,
            "restart or repair the filter",
        )
    };
    failures.into_iter().map(problem).collect()
}

fn blocked_filters(status: &ClusterStatus) -> Vec<Problem> {
    let mut blocked: BTreeMap<&str, (BTreeSet<&str>, BTreeSet<&str>)> = BTreeMap::new();
    for row in status.filters.iter().filter(|row| !row.blocked_by.is_empty()) {
        let (nodes, symbols) = blocked.entry(&row.filter).or_default();
        nodes.insert(&row.node);
        symbols.extend(row.blocked_by.iter().map(String::as_str));
    }
    let mut problems = Vec::new();
    for (filter, (nodes, symbols)) in blocked {
        let (nodes, symbols) = (node_list(&Vec::from_iter(nodes)), Vec::from_iter(symbols).join(", "));
        problems.push(Problem::new(
            Kind::FilterFailing,
            filter,
            &format!("filter {filter} of {nodes} is blocked by DNS lists ({symbols})"),
            "give it a resolver of its own, or a subscription to those lists",
        ));
    }
    problems
}

fn service_problems(status: &ClusterStatus) -> Vec<Problem> {
    let mut problems = Vec::new();
    for (kind, sentences, advice) in [
        (Kind::Backup, &status.backup, "holdfast backup status has the details"),
        (
            Kind::Sending,
            &status.sending,
            "holdfast dns check shows what the DNS lacks",
        ),
        (
            Kind::Screening,
            &status.screening,
            "check [inbound] in the cluster file",
        ),
        (
            Kind::AuditLog,
            &status.audit,
            "raise the size or lower the days with holdfast audit retention",
        ),
    ] {
        problems.extend(
            sentences
                .iter()
                .map(|sentence| Problem::new(kind, &stable_part(sentence), sentence, advice)),
        );
    }
    for row in &status.certificates {
        let validity = match row.end_ms {
            Some(end_ms) => format!("has one until {} UTC", crate::amounts::time(end_ms)),
            None => "has none".to_owned(),
        };
        let failure = row.failure.as_deref().unwrap_or_default();
        let description = format!("{} {validity}, and gets no new one: {failure}", row.name);
        let advice = "fix the cause, then run holdfast certificate renew";
        problems.push(Problem::new(Kind::Certificate, &row.name, &description, advice));
    }
    let (journal, held): (Vec<_>, Vec<_>) = status.held.iter().partition(|row| row.charged_to == QueueRow::JOURNAL);
    if !journal.is_empty() {
        let count: u64 = journal.iter().map(|row| row.deliveries).sum();
        let description = format!("the archive has not accepted {count} journal reports");
        let advice = "see holdfast queue list --from journal, then run holdfast queue release --from journal";
        problems.push(Problem::new(Kind::MailHeld, QueueRow::JOURNAL, &description, advice));
    }
    for row in held {
        let (sender, count) = (row.charged_to.as_str(), row.deliveries);
        let (subject, description, advice) = if row.is_restored {
            (
                "",
                format!("mail to {count} recipients waits since the cluster was restored"),
                "run holdfast queue list --reason restored",
            )
        } else {
            (
                sender,
                format!("{sender} has used up its allowance, and mail to {count} recipients waits"),
                "holdfast events says what to do",
            )
        };
        problems.push(Problem::new(Kind::MailHeld, subject, &description, advice));
    }
    problems
}

/// Identifies a problem that a node reports as a sentence. The cause after the colon and all numbers may change while it lasts.
fn stable_part(sentence: &str) -> String {
    let statement = sentence.split(':').next().unwrap_or_default();
    statement.replace(|letter: char| letter.is_ascii_digit(), "")
}

fn failing_routes(reports: &[&NodeReport]) -> Vec<Problem> {
    let mut failures: BTreeMap<Option<&str>, (Vec<&str>, &RouteFailure)> = BTreeMap::new();
    for report in reports {
        for route in &report.failing_routes {
            let (nodes, _) = failures
                .entry(route.smarthost.as_deref())
                .or_insert((Vec::new(), route));
            nodes.push(&report.node);
        }
    }
    let problem = |(smarthost, (nodes, failure)): (Option<&str>, (Vec<&str>, &RouteFailure))| {
        let error = &failure.error;
        let route = RouteFailure::describe_route(smarthost);
        let advice = match smarthost {
            Some(_) if failure.is_limit => {
                "the smarthost's quota or rate limit is reached, so mail waits: send more slowly, or have the limit raised"
            }
            Some(_) => "check that server, and its entry in the cluster file",
            None => "check that outgoing port 25 is open, or use a smarthost",
        };
        let description = format!("{} cannot send mail {route} ({error})", node_list(&nodes));
        Problem::new(Kind::RouteFailing, smarthost.unwrap_or_default(), &description, advice)
    };
    failures.into_iter().map(problem).collect()
}

fn stuck_transfers(stuck: &StuckTransfers) -> Problem {
    let accounts = match stuck.accounts {
        0 | 1 => stuck.address.clone(),
        count => format!("{count} accounts, such as {},", stuck.address),
    };
    let (subject, description, advice) = if stuck.is_import {
        (
            "import",
            format!("the import into {accounts} was interrupted, so logins and new mail have to wait"),
            "repeat the import, or give it up with holdfast migrate stop",
        )
    } else {
        (
            "old server",
            format!("copying {accounts} from the old server fails ({})", stuck.error),
            "holdfast migrate status has the details",
        )
    };
    Problem::new(Kind::Migration, subject, &description, advice)
}

fn failing_source_servers(reports: &[&NodeReport]) -> Vec<Problem> {
    let mut failures: BTreeMap<&str, (Vec<&str>, &str)> = BTreeMap::new();
    for report in reports {
        for server in report.ldap_source.iter().flat_map(|source| &source.servers) {
            if let Some(error) = server.error.as_deref() {
                let (nodes, _) = failures.entry(&server.url).or_insert((Vec::new(), error));
                nodes.push(&report.node);
            }
        }
    }
    let problem = |(url, (nodes, error)): (&str, (Vec<&str>, &str))| {
        let description = format!("{} cannot use the directory server {url} ({error})", node_list(&nodes));
        let advice = "repair it; without any server, people log in only with the password that they used last";
        Problem::new(Kind::LdapSource, url, &description, advice)
    };
    failures.into_iter().map(problem).collect()
}

fn sync_problems(reports: &[&NodeReport]) -> Vec<Problem> {
    let Some(last) = LastSync::latest(reports.iter().copied()) else {
        return Vec::new();
    };
    // An outage is the cause of a failed copy, and is a problem already.
    let mut sources = reports.iter().filter_map(|report| report.ldap_source.as_ref());
    let is_outage = sources.any(|source| source.servers.iter().all(|server| server.error.is_some()));
    let failure = match (last.ended_ms, &last.error) {
        (None, _) => Some("nothing has been copied from the directory server yet".to_owned()),
        (Some(_), Some(error)) => (!is_outage).then(|| format!("the copy from the directory server fails ({error})")),
        (Some(ended_ms), None) => last.is_stale.then(|| {
            let time = crate::amounts::time(ended_ms);
            format!("nothing has been copied from the directory server since {time} UTC")
        }),
    };
    let advice = "check holdfast ldap sync --dry-run, then run it without that option";
    let failure = failure.map(|description| Problem::new(Kind::LdapSource, "copy", &description, advice));
    let held = (last.held_removals > 0).then(|| {
        let description = format!(
            "the copy from the directory server holds back removals: {}",
            last.held_removals
        );
        let advice = "holdfast ldap sync --dry-run lists them, and --accept-removals carries them out";
        Problem::new(Kind::LdapSource, "removals", &description, advice)
    });
    failure.into_iter().chain(held).collect()
}

/// After a change of leader, two nodes may report the same group for a moment.
fn missing_accounts(reports: &[&NodeReport]) -> Vec<Problem> {
    let rows = reports.iter().flat_map(|report| &report.missing_accounts);
    let mut problems = Vec::new();
    for ((group, are_erased), row) in BTreeMap::from_iter(rows.map(|row| ((row.group, row.are_erased), row))) {
        let mut names = row.addresses.join(", ");
        let more = row.count.saturating_sub(row.addresses.len() as u64);
        if more > 0 {
            names = format!("{names} and {more} more");
        }
        let (subject, cause, advice) = if are_erased {
            (
                format!("{group} erased"),
                "has erased",
                "remove each with holdfast account remove",
            )
        } else {
            (
                group.to_string(),
                "lacks",
                "holdfast group recover --accounts-only says how to create the mailboxes again",
            )
        };
        let description = format!("group {group} {cause} the mailboxes of {names}, so logins and deliveries fail");
        problems.push(Problem::new(Kind::AccountsMissing, &subject, &description, advice));
    }
    problems
}

/// One problem for each group, so that damage in a further group causes a new alert.
fn damaged_mail(reports: &[&NodeReport]) -> impl Iterator<Item = Problem> {
    let groups = BTreeSet::from_iter(reports.iter().flat_map(|report| &report.groups_with_damaged_mail));
    groups.into_iter().map(|group| {
        let description = format!("group {group} has mail that is damaged in all its copies, and cannot be opened");
        let advice = "holdfast check --mail names the messages. Restore them from the backup";
        Problem::new(Kind::MailDamaged, &group.to_string(), &description, advice)
    })
}

fn newer_replicas(reports: &[&NodeReport]) -> Vec<Problem> {
    let mut problems = Vec::new();
    for report in reports {
        for (shelf, groups) in &report.newer_replicas {
            let (shelf, groups) = (format!("{}/{shelf}", report.node), group_list(groups.iter().copied()));
            let description = format!("shelf {shelf} has changes of {groups} that a recovery has lost");
            problems.push(Problem::new(
                Kind::NewerReplica,
                &shelf,
                &description,
                "keep that disk, and run holdfast group merge",
            ));
        }
    }
    problems
}

fn suspected_accounts(reports: &[&NodeReport]) -> Vec<Problem> {
    let rows = reports.iter().flat_map(|report| &report.suspected);
    let mut problems = Vec::new();
    for (address, row) in BTreeMap::from_iter(rows.map(|row| (&row.address, row))) {
        let advice = format!("run holdfast account secure {address}, or account trust if the mail is the owner's");
        problems.push(Problem::new(Kind::AccountSuspected, address, &row.to_string(), &advice));
    }
    problems
}

fn hold_problems(reports: &[&NodeReport]) -> BTreeSet<Problem> {
    let warnings = reports.iter().flat_map(|report| &report.hold_warnings);
    warnings
        .map(|row| Problem::new(Kind::LegalHold, &row.subject, &row.description, &row.advice))
        .collect()
}

/// Below its level, older nodes journal nothing, and the queue drops a report like any notification.
fn journal_before_its_level(reports: &[&NodeReport]) -> Option<Problem> {
    let levels = reports.iter().filter_map(|report| report.allowed.as_ref());
    let level = levels.map(|allowed| Level(allowed.level)).max()?;
    let mut configs = reports.iter().filter_map(|report| report.config.as_ref());
    let has_journal = configs.any(|config| config.running.contains_key("journal"));
    (has_journal && level < Level::HOLDS).then(|| {
        Problem::new(
            Kind::LegalHold,
            "[journal]",
            "until the upgrade is finished, the archive of [journal] can miss mail",
            "run holdfast upgrade finish",
        )
    })
}

/// After a change of leader, two nodes may have the same ones for a moment.
fn mail_report_problems(reports: &[&NodeReport]) -> Vec<Problem> {
    let rows = reports.iter().flat_map(|report| &report.report_problems);
    let by_subject = BTreeMap::from_iter(rows.map(|row| (&row.subject, row)));
    let problems = by_subject.into_values();
    problems
        .map(|row| Problem::new(Kind::Reports, &row.subject, &row.description, &row.advice))
        .collect()
}

fn invalid_file(report: &NodeReport) -> Option<Problem> {
    let (node, error) = (&report.node, report.config.as_ref()?.error.as_ref()?);
    let description = format!("node {node} could not start again with its cluster file ({error})");
    let advice = "correct the file, or replace it with holdfast config apply";
    Some(Problem::new(Kind::ConfigInvalid, node, &description, advice))
}

/// Compares only nodes of one release, because a default may change between releases.
fn differing_files(reports: &[&NodeReport]) -> Option<Problem> {
    let releases = BTreeSet::from_iter(reports.iter().map(|report| &report.version));
    let description = releases.into_iter().find_map(|release| {
        let states = || {
            let same_release = reports.iter().filter(|report| report.version == *release);
            same_release.filter_map(|report| Some((report.node.as_str(), report.config.as_ref()?)))
        };
        let running = describe_difference(states().map(|(node, state)| (node, &state.running)));
        let on_disk = describe_difference(states().filter_map(|(node, state)| Some((node, state.on_disk.as_ref()?))));
        let running = running.map(|difference| format!("the nodes run with different settings {difference}"));
        running.or(on_disk.map(|difference| format!("the cluster files differ {difference}")))
    })?;
    let advice = "run holdfast config apply on the machine that has the right file";
    Some(Problem::new(Kind::ConfigDiffers, "", &description, advice))
}

/// Returns text such as "in [outbound] (n1 versus n2, n3)", or `None` if all digests are equal.
fn describe_difference<'r>(nodes: impl Iterator<Item = (&'r str, &'r TableDigests)>) -> Option<String> {
    let mut variants: BTreeMap<&TableDigests, Vec<&str>> = BTreeMap::new();
    nodes.for_each(|(node, digests)| variants.entry(digests).or_default().push(node));
    let tables = differing_tables(&Vec::from_iter(variants.keys().copied()));
    let tables = Vec::from_iter(tables.iter().map(|table| format!("[{table}]")));
    let sides = BTreeSet::from_iter(variants.values().map(|nodes| nodes.join(", ")));
    (!tables.is_empty()).then(|| format!("in {} ({})", tables.join(", "), Vec::from_iter(sides).join(" versus ")))
}
