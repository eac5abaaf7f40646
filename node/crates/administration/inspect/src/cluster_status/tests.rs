//! Tests of the cluster status, with fabricated node reports.

use cluster_config::admin::{
    ConfigState, IncomingCopy, LastSync, LevelRow, RouteFailure, SeatGoalRow, SeatsReport, SourceReport,
    SourceServerRow,
};

use super::*;

/// Builds the report of a node with one replica of a three-member group. `leads` says whether that replica leads in `term`.
pub(super) fn report(node: &str, replica: u64, leads: bool, term: u64, applied_index: u64) -> NodeReport {
    let member = |replica: u64, node: &str| MemberRow {
        replica,
        node: node.to_owned(),
        shelf: "a".to_owned(),
        votes: true,
        voted: true,
        given_up: false,
    };
    NodeReport {
        cluster: "c".to_owned(),
        node: node.to_owned(),
        version: "1".to_owned(),
        pid: 1,
        uptime_s: 1,
        shelves: vec![ShelfRow {
            name: "a".to_owned(),
            state: ShelfState::Healthy,
            reason: None,
            free_bytes: Some(1),
            total_bytes: Some(2),
            scrubbed_ms: None,
            used_percent: Some(50),
            fast_disk_used_percent: None,
            is_filling_up: false,
            has_quarantine: false,
            encrypted: Encrypted::No,
            disks: Vec::new(),
        }],
        replicas: vec![ReplicaRow {
            replica,
            group: 0,
            leads,
            term,
            committed_index: applied_index,
            applied_index,
            last_index: None,
            purged_index: None,
            members: vec![member(1, "n1"), member(2, "n2"), member(3, "n3")],
            stopped: None,
        }],
        ..NodeReport::default()
    }
}

fn status(third: Result<NodeReport, String>) -> ClusterStatus {
    let answers = vec![
        ("n1".to_owned(), Ok(report("n1", 1, true, 4, 9))),
        ("n2".to_owned(), Ok(report("n2", 2, false, 4, 7))),
        ("n3".to_owned(), third),
    ];
    let status = ClusterStatus::from_reports(answers, 0);
    assert!(status.is_healthy() || !status.problems.is_empty(), "{status:?}");
    status
}

#[test]
fn voter_that_is_catching_up_does_not_count_and_its_shelf_says_what_it_lacks() {
    let third = report("n3", 3, false, 4, 2);
    assert_eq!(status(Ok(third.clone())).survival.service.nodes_any, 1);
    for (lacking_bytes, description) in [
        (0, "shelf n3/a is catching up on group 0"),
        (3 << 30, "shelf n3/a lacks about 3.0 GiB to catch up on group 0"),
    ] {
        let status = status(Ok(NodeReport {
            incoming_copies: vec![IncomingCopy {
                replica: 3,
                lacking_bytes,
                bytes_left: Some(5 << 30),
                seconds_left: Some(400),
            }],
            ..third.clone()
        }));
        assert_eq!(status.survives_now, "no loss of a node or shelf");
        assert_eq!(status.survival.mail.nodes_any, 1);
        assert!(!status.is_healthy() && !status.can_stop_node("n1"));
        let problems = Vec::from_iter(status.problems.iter().map(|problem| problem.description.as_str()));
        assert_eq!(problems, [description]);
        let copy = "group 0 to n3/a: about 5.0 GiB left, ends in about 6 min";
        assert_eq!(
            status.running_copies(),
            Vec::from_iter((lacking_bytes == 0).then_some(copy))
        );
    }
}

#[test]
fn voter_whose_log_ends_before_that_of_the_leader_begins_is_catching_up_before_its_copy_starts() {
    for (last_index, is_catching_up) in [(Some(5), true), (Some(6), false), (None, false)] {
        let mut reports = [("n1", 1), ("n2", 2), ("n3", 3)].map(|(node, id)| report(node, id, id == 1, 4, 5));
        reports[0].replicas[0].purged_index = Some(6);
        reports[2].replicas[0].last_index = last_index;
        let answers = reports.map(|report| (report.node.clone(), Ok(report)));
        let status = ClusterStatus::from_reports(answers.into(), 0);
        let problems = Vec::from_iter(status.problems.iter().map(|problem| problem.description.as_str()));
        let expected = is_catching_up.then_some("shelf n3/a is catching up on group 0");
        assert_eq!(problems, Vec::from_iter(expected), "{last_index:?}");
        assert_eq!(status.can_stop_node("n1"), !is_catching_up, "{last_index:?}");
    }
}

#[test]
fn latest_resize_goal_and_missing_added_group_are_reported() {
    let status_with_goal = |latest, groups: &[u32]| {
        let answers = [("n1", 1, 1), ("n2", 3, latest), ("n3", 2, 1)].into_iter().zip(1..);
        let answers = answers.map(|((node, as_of, voters), replica)| {
            let goal = SeatGoalRow {
                directory: Some(voters),
                ..SeatGoalRow::default()
            };
            let seats = Some(SeatsReport {
                goal,
                groups: groups.to_vec(),
                as_of,
            });
            (
                node.to_owned(),
                Ok(NodeReport {
                    seats,
                    ..report(node, replica, replica == 1, 4, 9)
                }),
            )
        });
        ClusterStatus::from_reports(answers.collect(), 0)
    };
    assert!(status_with_goal(3, &[0]).is_healthy() && !status_with_goal(5, &[0]).is_healthy());
    assert_eq!(
        status_with_goal(5, &[0]).resizing.unwrap().pending,
        ["the voters of the directory go from 3 to 5"]
    );
    assert_eq!(status_with_goal(3, &[0, 7]).survival.service.without_majority, [7]);
}

#[test]
fn cluster_with_all_nodes_up_is_healthy_and_reports_lag() {
    let status = status(Ok(report("n3", 3, false, 4, 9)));
    assert!(status.is_healthy() && status.all_groups_have_leader());
    assert_eq!(status.groups[0].leader.as_deref(), Some("n1/a"));
    let lags: Vec<_> = status.groups[0].replicas.iter().map(|replica| replica.lag).collect();
    assert_eq!(lags, [Some(0), Some(2), Some(0)]);
    assert_eq!(status.survives_now, "the loss of any one node with all its shelves");
}

#[test]
fn replicas_of_an_unresponsive_node_are_down() {
    let status = status(Err("refused".to_owned()));
    assert!(status.all_groups_have_leader() && !status.is_healthy());
    assert_eq!(status.groups[0].replicas[2].state, ReplicaState::Down);
    assert_eq!(status.survives_now, "no loss of a node or shelf");
}

#[test]
fn membership_change_needs_majorities_of_old_and_new_voters() {
    let changing = |node: &str, replica, leads, votes: [(bool, bool); 3]| {
        let mut report = report(node, replica, leads, 4, 9);
        let members = report.replicas[0].members.iter_mut();
        members
            .zip(votes)
            .for_each(|(member, votes)| (member.voted, member.votes) = votes);
        report
    };
    let status_with_votes = |votes: [(bool, bool); 3], third_is_up: bool| {
        let third = changing("n3", 3, false, votes);
        let answers = vec![
            ("n1".to_owned(), Ok(changing("n1", 1, true, votes))),
            ("n2".to_owned(), Ok(changing("n2", 2, false, votes))),
            (
                "n3".to_owned(),
                third_is_up.then_some(third).ok_or("refused".to_owned()),
            ),
        ];
        ClusterStatus::from_reports(answers, 0)
    };
    let stays = (true, true);
    let joins = status_with_votes([stays, stays, (false, true)], true);
    assert!(joins.groups[0].is_changing && joins.all_groups_have_leader());
    assert_eq!(
        joins.survives_now,
        "the loss of one node of n3 (not n1, n2), or of one shelf of n3/a (not n1/a, n2/a)"
    );
    // Two of the new voters are running, but only one of the old voters.
    let stuck = status_with_votes([stays, (false, true), stays], false);
    assert!(!stuck.all_groups_have_leader());
    assert_eq!(stuck.survives_now, "nothing; without a majority already: group 0");
    // A learner that is down does not reduce fault tolerance.
    let learns = status_with_votes([stays, stays, (false, false)], false);
    assert!(!learns.groups[0].is_changing && learns.all_groups_have_leader());
    assert_eq!(learns.survives_now, "no loss of a node or shelf");
    // A learner of the directory is permanent. Any other group lacks a replica until its learner has caught up, although nothing
    // is down.
    let mut learns = status_with_votes([stays, stays, (false, false)], true);
    assert!(learns.is_healthy());
    learns.groups[0].group = 1;
    assert!(!learns.is_healthy());
}

#[test]
fn replicas_of_an_isolated_node_are_down() {
    let report_with_dead_peers = |node: &str, replica, dead: &[&str]| NodeReport {
        dead_nodes: dead.iter().map(|node| (*node).to_owned()).collect(),
        ..report(node, replica, false, 4, 9)
    };
    let leader = NodeReport {
        dead_nodes: vec!["n3".to_owned()],
        ..report("n1", 1, true, 4, 9)
    };
    let status_from = |reports: Vec<NodeReport>| {
        let answers = reports.into_iter().map(|report| (report.node.clone(), Ok(report)));
        ClusterStatus::from_reports(answers.collect(), 0)
    };
    let one = status_from(vec![
        leader.clone(),
        report_with_dead_peers("n2", 2, &["n3"]),
        report_with_dead_peers("n3", 3, &["n1", "n2"]),
    ]);
    assert!(one.all_groups_have_leader() && !one.is_healthy());
    assert_eq!(one.nodes[2].state, NodeState::Isolated);
    assert!(
        one.nodes[2]
            .reason
            .as_ref()
            .unwrap()
            .starts_with("n1, n2 do not hear it")
    );
    assert_eq!(one.groups[0].replicas[2].state, ReplicaState::Down);
    assert_eq!(one.survives_now, "no loss of a node or shelf");
    // One broken link between two of three nodes isolates no node.
    let path = status_from(vec![
        leader,
        report_with_dead_peers("n2", 2, &[]),
        report_with_dead_peers("n3", 3, &["n1"]),
    ]);
    assert!(path.nodes.iter().all(|node| node.state == NodeState::Up));
    // With all links broken, every group is reported with its replicas, and without a leader.
    let nobody = status_from(vec![
        report_with_dead_peers("n1", 1, &["n2", "n3"]),
        report_with_dead_peers("n2", 2, &["n1", "n3"]),
        report_with_dead_peers("n3", 3, &["n1", "n2"]),
    ]);
    assert!(!nobody.all_groups_have_leader());
    assert_eq!(nobody.groups[0].replicas.len(), 3);
    assert_eq!(nobody.survives_now, "nothing; without a majority already: group 0");
}

#[test]
fn failing_worker_is_reported_as_unhealthy() {
    let status_with_worker_state = |state| {
        let mut third = report("n3", 3, false, 4, 9);
        third.workers.push(WorkerRow {
            name: "queue".to_owned(),
            state,
            panics: 1,
            last_panic: Some("no row".to_owned()),
        });
        status(Ok(third))
    };
    assert!(status_with_worker_state(WorkerState::Running).is_healthy());
    let failing = status_with_worker_state(WorkerState::Failing);
    assert!(!failing.is_healthy());
    assert_eq!(
        failing.nodes[2].reason.as_deref(),
        Some("worker queue is failing: no row")
    );
}

#[test]
fn leader_without_a_majority_is_not_reported_as_leader() {
    let alone = ClusterStatus::from_reports(vec![("n1".to_owned(), Ok(report("n1", 1, true, 4, 9)))], 0);
    assert_eq!((alone.all_groups_have_leader(), alone.nodes[0].leads), (false, 0));
}

#[test]
fn move_that_will_weaken_a_group_is_unhealthy() {
    let mut third = report("n3", 3, false, 4, 9);
    third.crowding.push((0, "n2".to_owned()));
    let status = status(Ok(third));
    assert!(!status.is_healthy() && status.weakened[0].node == "n2");
}

#[test]
fn suspected_account_is_one_problem_that_blocks_no_restart() {
    let suspected = vec![cluster_config::admin::SuspectedAccount {
        address: "ann@a.org".to_owned(),
        reason: "it sent spam".to_owned(),
        is_held: true,
    }];
    let answers = [("n1", 1), ("n2", 2), ("n3", 3)].map(|(node, replica)| {
        let mut report = report(node, replica, replica == 1, 4, 9);
        report.suspected = suspected.clone();
        (node.to_owned(), Ok(report))
    });
    let status = ClusterStatus::from_reports(answers.into(), 0);
    let problems = Vec::from_iter(status.problems.iter().map(|it| (it.kind.as_str(), it.subject.as_str())));
    assert_eq!(problems, [("account-suspected", "ann@a.org")]);
    assert!(status.is_healthy());
}

#[test]
fn wrong_clock_is_reported_as_unhealthy() {
    let wrong = NodeReport {
        clock: Some("its clock is 9 s ahead".to_owned()),
        ..report("n3", 3, false, 4, 9)
    };
    let status = status(Ok(wrong));
    assert!(status.all_groups_have_leader() && !status.is_healthy());
    assert_eq!(status.nodes[2].reason.as_deref(), Some("its clock is 9 s ahead"));
}

#[test]
fn node_can_stop_if_cluster_is_healthy_and_groups_keep_quorum() {
    let stoppable_nodes = |status: &ClusterStatus| ["n1", "n2", "n3"].map(|node| status.can_stop_node(node));
    assert_eq!(stoppable_nodes(&status(Ok(report("n3", 3, false, 4, 9)))), [true; 3]);
    assert_eq!(stoppable_nodes(&status(Err("refused".to_owned()))), [false; 3]);
    // Two of three replicas are on one node.
    let crowded = |node: &str, replica, leads| {
        let mut report = report(node, replica, leads, 4, 9);
        let members = report.replicas[0].members.iter_mut();
        members
            .zip(["n1", "n2", "n1"])
            .for_each(|(member, node)| member.node = node.to_owned());
        report
    };
    let mut first = crowded("n1", 1, true);
    let third = crowded("n1", 3, false).replicas.remove(0);
    first.replicas.push(third);
    let answers = vec![
        ("n1".to_owned(), Ok(first)),
        ("n2".to_owned(), Ok(crowded("n2", 2, false))),
    ];
    // A third node could hold one of those two replicas.
    let mut idle = report("n3", 3, false, 4, 9);
    idle.replicas.clear();
    let of_three = ClusterStatus::from_reports([answers.clone(), vec![("n3".to_owned(), Ok(idle))]].concat(), 0);
    assert!(of_three.all_groups_have_leader() && !of_three.is_healthy());
    assert_eq!(
        of_three.weakened[0].reason,
        "n1 has, or is about to receive, several replicas of group 0, and another node has none"
    );
    let crowded = ClusterStatus::from_reports(answers, 0);
    assert!(crowded.is_healthy());
    assert_eq!(["n1", "n2"].map(|node| crowded.can_stop_node(node)), [false, true]);
}

#[test]
fn single_node_can_stop_while_healthy() {
    let alone = |stopped: Option<&str>| {
        let mut report = report("n1", 1, true, 4, 9);
        report.replicas[0].members.truncate(1);
        report.replicas[0].stopped = stopped.map(str::to_owned);
        ClusterStatus::from_reports(vec![("n1".to_owned(), Ok(report))], 0)
    };
    assert!(alone(None).can_stop_node("n1"));
    assert!(!alone(Some("its disk is gone")).can_stop_node("n1"));
}

#[test]
fn leader_with_the_higher_term_is_reported() {
    let status = status(Ok(report("n3", 3, true, 5, 9)));
    assert_eq!(status.groups[0].leader.as_deref(), Some("n3/a"));
}

#[test]
fn unreported_group_has_no_leader() {
    let answers = vec![("n1".to_owned(), Ok(report("n1", 1, true, 4, 9)))];
    let status = ClusterStatus::from_reports(answers, 1);
    assert_eq!((status.groups[1].group, &status.groups[1].leader), (1, &None));
    assert!(!status.all_groups_have_leader());
}

#[test]
fn group_count_comes_from_bootstrap_not_the_cluster_file() {
    let bootstrapped_report = NodeReport {
        last_group: Some(0),
        ..report("n1", 1, true, 4, 9)
    };
    let status = ClusterStatus::from_reports(vec![("n1".to_owned(), Ok(bootstrapped_report))], 32);
    assert_eq!(status.groups.len(), 1);
}

#[test]
fn undeliverable_mail_is_counted_and_is_no_warning() {
    let undeliverable = UndeliverableMail { messages: 2, bytes: 9 };
    let status = status(Ok(NodeReport {
        undeliverable,
        ..report("n3", 3, false, 4, 9)
    }));
    assert_eq!(status.undeliverable, undeliverable);
    assert!(status.problems.is_empty());
}

/// Returns the status of three healthy nodes after `change` has edited their reports.
pub(super) fn status_after(change: impl FnOnce(&mut [NodeReport; 3])) -> ClusterStatus {
    let mut reports = [1, 2, 3].map(|number| report(&format!("n{number}"), number, number == 1, 4, 9));
    change(&mut reports);
    ClusterStatus::from_reports(reports.map(|report| (report.node.clone(), Ok(report))).into(), 0)
}

fn problem_lines(status: &ClusterStatus) -> Vec<String> {
    status.problems.iter().map(ToString::to_string).collect()
}

fn config_state(running: &str, on_disk: &str) -> Option<ConfigState> {
    let digests = |digest: &str| [("outbound".to_owned(), digest.to_owned())].into();
    Some(ConfigState {
        running: digests(running),
        on_disk: Some(digests(on_disk)),
        error: None,
    })
}

#[test]
fn down_node_is_one_problem_that_names_the_nodes_not_to_stop() {
    assert_eq!(
        problem_lines(&status(Err("refused".to_owned()))),
        [
            "down: node n3 is down (refused); run journalctl -u holdfast-node@n3 on its machine. Meanwhile, do not stop n1 or n2"
        ]
    );
}

#[test]
fn every_cause_of_an_unhealthy_cluster_is_a_problem() {
    type Change = fn(&mut [NodeReport; 3]);
    let cases: [(Change, &str); 8] = [
        (|[n1, ..]| n1.replicas[0].leads = false, "no-leader"),
        (
            |[n1, n2, _]| [n1, n2].map(|node| node.dead_nodes.push("n3".to_owned()))[0],
            "node-down",
        ),
        (|[n1, ..]| n1.shelves[0].state = ShelfState::Stalled, "shelf-down"),
        (|[n1, ..]| n1.shelves[0].state = ShelfState::Suspect, "shelf-restricted"),
        (
            |[n1, ..]| n1.shelves[0].reason = Some("drained".to_owned()),
            "shelf-restricted",
        ),
        (|[n1, ..]| n1.key = Some("no key".to_owned()), "node-fault"),
        (|[_, n2, _]| n2.replicas.clear(), "replicas-missing"),
        (|[n1, ..]| n1.crowding.push((0, "n2".to_owned())), "weakened"),
    ];
    for (change, kind) in cases {
        let status = status_after(change);
        let kinds = Vec::from_iter(status.problems.iter().map(|problem| problem.kind.as_str()));
        assert_eq!((status.is_healthy(), kinds), (false, vec![kind]));
    }
    assert_eq!(status_after(|_| {}).problems, []);
}

#[test]
fn newer_replica_is_a_problem() {
    let status = status_after(|[n1, ..]| n1.newer_replicas = vec![("a".to_owned(), vec![1, 2])]);
    let descriptions = Vec::from_iter(status.problems.iter().map(|problem| problem.description.as_str()));
    assert_eq!(
        descriptions,
        ["shelf n1/a has changes of groups 1, 2 that a recovery has lost"]
    );
}

#[test]
fn damaged_mail_is_one_problem_for_each_group_and_blocks_no_restart() {
    let status = status_after(|[n1, n2, ..]| {
        n1.groups_with_damaged_mail = vec![1];
        n2.groups_with_damaged_mail = vec![1, 2];
    });
    let problems = status.problems.iter();
    let problems = Vec::from_iter(problems.map(|problem| (problem.kind.as_str(), problem.subject.as_str())));
    assert_eq!(problems, [("mail-damaged", "1"), ("mail-damaged", "2")]);
    assert!(status.is_healthy_for_restart("n1"));
}

#[test]
fn accounts_that_their_group_lacks_are_a_problem() {
    let status = status_after(|[n1, ..]| {
        n1.missing_accounts.push(cluster_config::admin::MissingAccounts {
            group: 1,
            count: 3,
            addresses: vec!["ann@a.org".to_owned()],
            are_erased: false,
        });
    });
    let descriptions = Vec::from_iter(status.problems.iter().map(|problem| problem.description.as_str()));
    let expected = "group 1 lacks the mailboxes of ann@a.org and 2 more, so logins and deliveries fail";
    assert_eq!(descriptions, [expected]);
}

#[test]
fn a_smarthost_at_its_limit_is_a_problem_with_its_own_advice() {
    let status = status_after(|reports| {
        reports[0].failing_routes = vec![RouteFailure {
            is_limit: true,
            smarthost: Some("relay:587".to_owned()),
            error: "550 5.4.5 Daily user sending limit exceeded".to_owned(),
        }];
    });
    let problem = format!("{:?}", status.problems);
    assert!(
        problem.contains("5.4.5") && problem.contains("quota or rate limit is reached"),
        "{problem}"
    );
}

#[test]
fn problems_that_a_restart_may_fix_block_no_restart_and_are_sorted_by_severity() {
    let status = status_after(|reports| {
        for (report, digest) in reports.iter_mut().zip(["new", "old", "old"]) {
            report.config = config_state(digest, digest);
            report.failing_routes = vec![RouteFailure {
                is_limit: false,
                smarthost: Some("relay:587".to_owned()),
                error: "535 wrong\npassword".to_owned(),
            }];
        }
        reports[1].config.as_mut().unwrap().error = Some("unknown field `usr`".to_owned());
        (reports[2].shelves[0].used_percent, reports[2].shelves[0].is_filling_up) = (Some(87), true);
    });
    let descriptions = Vec::from_iter(status.problems.iter().map(|problem| problem.description.as_str()));
    let expected = [
        "nodes n1, n2, n3 cannot send mail through the smarthost relay:587 (535 wrong password)",
        "shelf n3/a is 87% full",
        "node n2 could not start again with its cluster file (unknown field `usr`)",
        "the nodes run with different settings in [outbound] (n1 versus n2, n3)",
    ];
    assert_eq!(descriptions, expected);
    assert!(status.can_stop_node("n1"));
}

#[test]
fn forgotten_copy_of_the_cluster_file_is_a_problem_before_any_restart() {
    let with_files = |files: [&str; 3], third_release: &str| {
        status_after(|reports| {
            for (report, on_disk) in reports.iter_mut().zip(files) {
                report.config = config_state("old", on_disk);
            }
            reports[2].version = third_release.to_owned();
        })
    };
    let forgotten = problem_lines(&with_files(["new", "new", "old"], "1"));
    assert!(forgotten[0].starts_with("config: the cluster files differ in [outbound] (n1, n2 versus n3)"));
    let copied = with_files(["new"; 3], "1");
    assert!(copied.problems.is_empty() && copied.nodes.iter().all(|node| node.needs_restart));
    assert_eq!(with_files(["new", "new", "old"], "2").problems, []);
}

#[test]
fn journaling_is_a_problem_until_the_upgrade_is_finished() {
    let lines = |table: &str, levels: [u32; 3]| {
        problem_lines(&status_after(|reports| {
            reports[0].config = Some(ConfigState {
                running: [(table.to_owned(), "digest".to_owned())].into(),
                on_disk: None,
                error: None,
            });
            for (report, level) in reports.iter_mut().zip(levels) {
                report.allowed = Some(LevelRow { level, program: None });
            }
        }))
    };
    let expected = "compliance: until the upgrade is finished, the archive of [journal] can miss mail; \
                    run holdfast upgrade finish";
    assert_eq!(lines("journal", [28; 3]), [expected]);
    assert_eq!(lines("journal", [28, 29, 28]), [""; 0]);
    assert_eq!(lines("outbound", [28; 3]), [""; 0]);
}

#[test]
fn latest_copy_and_each_failing_directory_server_are_one_problem() {
    let source = |server_error: Option<&str>, last_sync: LastSync| {
        let (url, error) = ("ldaps://dc:636".to_owned(), server_error.map(str::to_owned));
        Some(Box::new(SourceReport {
            servers: vec![SourceServerRow { url, error }],
            last_sync: Some(last_sync),
        }))
    };
    let copy = |error: Option<&str>, is_stale, held_removals| LastSync {
        ended_ms: Some(1),
        error: error.map(str::to_owned),
        is_stale,
        held_removals,
        ..LastSync::default()
    };
    for (server_error, last_sync, expected) in [
        (None, copy(None, false, 0), vec![]),
        (None, LastSync::default(), vec!["copy"]),
        (None, copy(None, true, 0), vec!["copy"]),
        (None, copy(Some("size limit"), false, 7), vec!["copy", "removals"]),
        (Some("refused"), copy(Some("refused"), false, 0), vec!["ldaps://dc:636"]),
    ] {
        let status = status_after(|[n1, n2, _]| {
            n1.ldap_source = source(server_error, LastSync::default());
            n2.ldap_source = source(server_error, last_sync);
        });
        let subjects = Vec::from_iter(status.problems.iter().map(|problem| problem.subject.as_str()));
        assert_eq!((status.is_healthy(), subjects), (true, expected));
    }
}

#[test]
fn blocked_filter_is_one_problem_for_all_nodes_and_a_note_is_none() {
    let row = |node: &str, blocked_by: &[&str]| FilterRow {
        node: node.to_owned(),
        filter: "rspamd".to_owned(),
        is_scanner: false,
        defers: false,
        host: "127.0.0.1:11333".to_owned(),
        trouble: None,
        notes: vec!["is not trained".to_owned()],
        blocked_by: blocked_by.iter().map(ToString::to_string).collect(),
    };
    let status = status_after(|[n1, ..]| n1.filters.push(row("n1", &[])));
    assert_eq!(status.problems, []);
    assert_eq!(
        FilterRow::sentences(&status.filters),
        ["the filter rspamd of n1 is not trained"]
    );
    let status = status_after(|[n1, n2, _]| {
        n1.filters.push(row("n1", &["URIBL_BLOCKED"]));
        n2.filters.push(row("n2", &["URIBL_BLOCKED"]));
    });
    assert_eq!(
        Vec::from_iter(status.problems.iter().map(|problem| &problem.description)),
        ["filter rspamd of nodes n1, n2 is blocked by DNS lists (URIBL_BLOCKED)"]
    );
}
