//! The output of a demo: addresses, logins, commands to try, and the cluster status. On a terminal the status is redrawn in
//! place; in a pipe each change is one line.

use std::io::{Write, stdout};
use std::path::Path;

use admin_api::{ShelfRow, ShelfState};
use cluster_config::{ClusterConfig, Listener, NodeConfig, PID_FILE, Transport};
use inspect::cluster_status::{ClusterStatus, NodeState, NodeStatus, SiteStatus};
use inspect::problem::ProblemKind;
use tokio::time::sleep;

use super::accounts::{DemoAccounts, address};
use super::processes::{Nodes, Programs};
use crate::admin_client::AdminClient;
use crate::command::status;
use crate::limits::{DEMO_STATUS_INTERVAL, DEMO_STATUS_INTERVAL_PER_NODE};
use crate::output::{self, Cell, Rows, Tone};
use crate::shell;

/// Prints the ports and the login credentials.
pub(crate) fn print_ports_and_accounts(config: &ClusterConfig, accounts: &DemoAccounts) -> std::io::Result<()> {
    let listeners: Vec<Listener> = Listener::ALL
        .into_iter()
        .filter(|listener| listener.uses(Transport::Tcp))
        .filter(|listener| config.nodes.iter().any(|node| node.listeners.contains_key(listener)))
        .collect();
    if output::is_terminal() {
        // One column per node: there are few nodes, but too many listeners for one line.
        let names = config.nodes.iter().map(|node| node.name.as_str());
        let header: Vec<&str> = ["PORT"].into_iter().chain(names).collect();
        let row = |listener: &Listener| {
            let ports = config.nodes.iter().map(|node| Cell::from(port(node, *listener)));
            [listener.name().into()].into_iter().chain(ports).collect()
        };
        output::line("")?;
        output::rows(&Rows {
            kind: None,
            header: &header,
            rows: &listeners.iter().map(row).collect::<Vec<_>>(),
            empty_text: "",
        })?;
        output::line("")?;
    } else {
        for node in &config.nodes {
            let ports = listeners
                .iter()
                .map(|listener| format!("{} {}", listener.name(), port(node, *listener)));
            let ports = ports.collect::<Vec<_>>().join(" ");
            output::line(&format!("{} {} {ports}", node.name, node.host))?;
        }
    }
    accounts
        .describe()
        .map_or(Ok(()), |line| output::line(&output::escaped(&line)))
}

fn port(node: &NodeConfig, listener: Listener) -> String {
    let binding = node.listeners.get(&listener);
    binding.map_or_else(|| "-".to_owned(), |binding| binding.port.to_string())
}

/// The line that announces readiness. Other programs wait for this line.
pub(crate) fn ready_line(status: &ClusterStatus, accounts: usize, dir: &Path) -> String {
    let shelves: usize = status.nodes.iter().map(|node| node.shelves.len()).sum();
    format!(
        "ready: {} nodes, {shelves} shelves, {} groups, {accounts} accounts in {}",
        status.nodes.len(),
        status.groups.len(),
        dir.display()
    )
}

/// A line for each site, with its role and its nodes.
pub(crate) fn site_lines(status: &ClusterStatus) -> Vec<String> {
    let line = |site: &SiteStatus| format!("site {} ({}): {}", site.name, site.role.as_str(), site.nodes.join(" "));
    status.sites.iter().map(line).collect()
}

/// Commands to try next.
pub(crate) fn example_commands(
    config: &ClusterConfig,
    programs: &Programs,
    dir: &Path,
    accounts: &DemoAccounts,
) -> Vec<String> {
    let tool = format!("{} --dir {}", shell::quote(&programs.tool), shell::quote(dir));
    let mut lines = webmail_lines(config, accounts);
    lines.extend(console_lines(config, accounts));
    lines.push(format!("{tool} status"));
    let (Some(first), Some(last)) = (config.nodes.first(), last_serving_node(config)) else {
        return lines;
    };
    let (user, password) = accounts.example_login();
    let user = shell::quote(output::escaped(&user));
    // Anyone with Rust has curl. Send through one node, and read the newest message from another.
    lines.push(format!(
        r"printf 'Subject: hello\r\n\r\nIt works.\r\n' | curl smtp://{}:{} --mail-from you@example.org --mail-rcpt {user} -T -",
        first.host,
        port(first, Listener::Smtp)
    ));
    lines.push(format!(
        "curl --user {user}:{password} 'imap://{}:{}/INBOX;MAILINDEX=*'",
        last.host,
        port(last, Listener::Imap)
    ));
    let pid = shell::quote(first.state_dir.join(PID_FILE));
    lines.push(format!("to see a node fail: kill -9 $(cat {pid})"));
    lines.push(format!("to try your own mail: {tool} import {user} ~/Maildir"));
    lines.push(format!(
        "mail client: user {user}, password {password}, server {}",
        last.host
    ));
    lines.push(format!(
        "  IMAP port {} (STARTTLS) or {} (TLS), POP3 port {} or {}, SMTP port {} or {}",
        port(last, Listener::Imap),
        port(last, Listener::Imaps),
        port(last, Listener::Pop3),
        port(last, Listener::Pop3s),
        port(last, Listener::Submission),
        port(last, Listener::Submissions),
    ));
    lines.push(format!(
        "  certificate to trust: {}",
        shell::quote(config.admin_authority())
    ));
    lines.extend(config.page_origin().map(|origin| format!("service page: {origin}/")));
    lines.extend(
        config
            .page_origin()
            .map(|origin| format!("mailing lists: {origin}/lists")),
    );
    lines.extend(config.jmap_url(first).map(|url| format!("JMAP session: {url}")));
    if config.push.is_some() {
        lines.push("JMAP push subscriptions: on".to_owned());
    }
    lines.extend(
        config
            .carddav_url(first)
            .map(|url| format!("contacts (CardDAV): {url}")),
    );
    lines.extend(config.caldav_url(first).map(|url| format!("calendars (CalDAV): {url}")));
    lines.extend(policy_line(config));
    lines.extend(address_book_line(config));
    lines.push("Ctrl-C stops it; started again on the same directory, it finds all mail".to_owned());
    lines
}

/// The last node that has ports for clients.
fn last_serving_node(config: &ClusterConfig) -> Option<&NodeConfig> {
    config.nodes.iter().rfind(|node| !node.is_storage_only())
}

/// Where webmail is, and how to sign in. The URL is that of the last node, because the example command kills the first.
fn webmail_lines(config: &ClusterConfig, accounts: &DemoAccounts) -> Vec<String> {
    let Some(url) = last_serving_node(config).and_then(|node| config.webmail_url(node)) else {
        return vec!["this demo was created without webmail: to try it, start a new demo with --dir DIR".to_owned()];
    };
    let (user, password) = accounts.example_login();
    vec![
        format!("webmail: {url}"),
        format!(
            "  user {}, password {password}; the browser warns about the demo's certificate",
            output::escaped(&user)
        ),
    ]
}

/// Where the console is, and who may use it. Like that of webmail, the URL is of the last node.
fn console_lines(config: &ClusterConfig, accounts: &DemoAccounts) -> Vec<String> {
    let url = last_serving_node(config).and_then(|node| config.console_url(node));
    let mut lines = Vec::from_iter(url.map(|url| format!("console: {url}")));
    match accounts {
        _ if lines.is_empty() => {}
        DemoAccounts::Numbered(2..) => lines.push(format!(
            "  {} is its administrator, {} its help desk",
            address(1),
            address(2)
        )),
        DemoAccounts::Numbered(1) => lines.push(format!("  {} is its administrator", address(1))),
        _ => {}
    }
    lines
}

/// How to fetch the MTA-STS policy, if there is one.
fn policy_line(config: &ClusterConfig) -> Option<String> {
    let (host, node) = (config.service.mta_sts.as_ref()?.hosts().next()?, config.nodes.first()?);
    Some(format!(
        "MTA-STS policy: curl --cacert {} --connect-to ::{}:{} https://{host}{}",
        shell::quote(config.admin_authority()),
        node.host,
        node.listeners.get(&Listener::Https)?.port,
        cluster_config::mta_sts::PATH
    ))
}

/// How to search the address book, if LDAP is on.
fn address_book_line(config: &ClusterConfig) -> Option<String> {
    let (ldap, node) = (config.ldap.as_ref()?, config.nodes.first()?);
    Some(format!(
        "address book: ldapsearch -x -H ldap://{}:{} -b {} '(mail=*)' cn mail",
        node.host,
        node.listeners.get(&Listener::Ldap)?.port,
        shell::quote(&ldap.base)
    ))
}

/// Shows the cluster status indefinitely.
pub(crate) async fn watch(nodes: &mut Nodes, client: &AdminClient, initial: ClusterStatus) -> anyhow::Result<()> {
    let is_terminal = output::is_terminal();
    let start_command = |node: &str, nodes: &Nodes| nodes.programs().start_command(client.config(), node);
    if !is_terminal {
        for line in unhealthy_shelves(&initial) {
            output::line(&line)?;
        }
    }
    let mut shown_lines = 0;
    let mut previous = initial;
    loop {
        let current = status::fetch_status(client).await;
        nodes.reap();
        if is_terminal {
            shown_lines = redraw(&status_lines(&current, |node| start_command(node, nodes)), shown_lines)?;
        } else {
            for line in change_lines(&previous, &current, |node| start_command(node, nodes)) {
                output::line(&line)?;
            }
        }
        previous = current;
        let node_count = u32::try_from(client.config().nodes.len()).unwrap_or(u32::MAX);
        sleep(DEMO_STATUS_INTERVAL.max(DEMO_STATUS_INTERVAL_PER_NODE * node_count)).await;
    }
}

/// Overwrites the last `previous_rows` rows of the terminal with `lines`. Returns the number of rows used: the command that
/// starts a node wraps on most terminals, and must not be truncated because users paste it.
fn redraw(lines: &[String], previous_rows: usize) -> std::io::Result<usize> {
    let mut out = stdout().lock();
    if previous_rows > 0 {
        write!(out, "\x1b[{previous_rows}A\x1b[J")?;
    }
    for line in lines {
        writeln!(out, "{line}")?;
    }
    out.flush()?;
    Ok(lines
        .iter()
        .map(|line| output::terminal_rows(line, output::width()))
        .sum())
}

/// The full status display.
fn status_lines(status: &ClusterStatus, start_command: impl Fn(&str) -> String) -> Vec<String> {
    let mut lines = vec![String::new()];
    for node in &status.nodes {
        let state = match node.state {
            NodeState::Up => {
                let groups = if node.leads == 1 { "group" } else { "groups" };
                format!("{}, and leads {} {groups}", Tone::Good.paint("up"), node.leads)
            }
            NodeState::Isolated => Tone::Bad.paint("isolated").into_owned(),
            NodeState::Down => format!("{}; start it: {}", Tone::Bad.paint("down"), start_command(&node.name)),
        };
        lines.push(format!("{} is {state}", node.name));
        if let (NodeState::Up | NodeState::Isolated, Some(reason)) = (node.state, &node.reason) {
            lines.push(format!("  {}", Tone::Warning.paint(reason)));
        }
        lines.extend(node.shelves.iter().map(|shelf| {
            let [name, state, free, _, note] = status::shelf_row(&node.name, shelf);
            format!(
                "  {} {}, {} free {}",
                name.text,
                state.painted(),
                free.text,
                note.painted()
            )
        }));
    }
    let led_count = status.groups.iter().filter(|group| group.leader.is_some()).count();
    lines.push(format!("{led_count} of {} groups have a leader", status.groups.len()));
    lines.extend(status::survival_lines(status));
    // The lines above show the nodes and shelves that are down.
    let other_problems = status
        .problems
        .iter()
        .filter(|problem| problem.kind > ProblemKind::ShelfDown);
    lines.extend(other_problems.map(status::problem_line));
    lines
}

/// Lines for the shelves that are not healthy.
fn unhealthy_shelves(status: &ClusterStatus) -> Vec<String> {
    let lines_for_node = |node: &NodeStatus| {
        let unhealthy = node.shelves.iter().filter(|shelf| shelf.state != ShelfState::Healthy);
        unhealthy.map(|shelf| shelf_line(&node.name, shelf)).collect::<Vec<_>>()
    };
    status.nodes.iter().flat_map(lines_for_node).collect()
}

fn shelf_line(node: &str, shelf: &ShelfRow) -> String {
    let [name, state, _, _, note] = status::shelf_row(node, shelf);
    format!("shelf {} is {} {}", name.text, state.text, note.text)
        .trim_end()
        .to_owned()
}

/// Lines for the changes between two statuses.
fn change_lines(
    previous: &ClusterStatus,
    current: &ClusterStatus,
    start_command: impl Fn(&str) -> String,
) -> Vec<String> {
    let mut lines = Vec::new();
    for (old_node, new_node) in previous.nodes.iter().zip(&current.nodes) {
        match (old_node.state, new_node.state) {
            (NodeState::Up, NodeState::Up) | (NodeState::Down, NodeState::Down) => {}
            (NodeState::Isolated, NodeState::Isolated) => {}
            (_, NodeState::Down) => lines.push(format!(
                "{} is down; start it: {}",
                new_node.name,
                start_command(&new_node.name)
            )),
            (_, NodeState::Up) => lines.push(format!("{} is up", new_node.name)),
            (_, NodeState::Isolated) => {
                let reason = new_node.reason.clone().unwrap_or_default();
                lines.push(format!("{} is isolated: {reason}", new_node.name));
            }
        }
        for shelf in &new_node.shelves {
            let old_shelf = old_node.shelves.iter().find(|old_shelf| old_shelf.name == shelf.name);
            if old_shelf.is_some_and(|old_shelf| old_shelf.state != shelf.state) {
                lines.push(shelf_line(&new_node.name, shelf));
            }
        }
    }
    match (previous.all_groups_have_leader(), current.all_groups_have_leader()) {
        (true, false) => {
            let leaderless = current.groups.iter().filter(|group| group.leader.is_none());
            let leaderless: Vec<String> = leaderless.map(|group| group.group.to_string()).collect();
            lines.push(format!("groups without a leader: {}", leaderless.join(", ")));
        }
        (false, true) => lines.push("every group has a leader".to_owned()),
        _ => {}
    }
    if previous.survives_now != current.survives_now {
        lines.push(format!("survives now: {}", current.survives_now));
    }
    lines
}

#[cfg(test)]
mod tests {
    use admin_api::NodeReport;

    use super::*;

    fn status(second: Result<(), &str>) -> ClusterStatus {
        let report = |node: &str| NodeReport {
            cluster: "c".to_owned(),
            node: node.to_owned(),
            version: "1".to_owned(),
            pid: 1,
            uptime_s: 1,
            ..NodeReport::default()
        };
        let answers = vec![
            ("n1".to_owned(), Ok(report("n1"))),
            ("n2".to_owned(), second.map(|()| report("n2")).map_err(str::to_owned)),
        ];
        ClusterStatus::from_reports(answers, 0)
    }

    #[test]
    fn unhealthy_shelf_is_reported_at_startup() {
        let mut status = status(Ok(()));
        status.nodes[1].shelves.push(ShelfRow {
            name: "a".to_owned(),
            state: ShelfState::LinkDown,
            reason: Some("it is empty".to_owned()),
            free_bytes: None,
            total_bytes: None,
            scrubbed_ms: None,
            used_percent: None,
            fast_disk_used_percent: None,
            is_filling_up: false,
            has_quarantine: false,
            encrypted: admin_api::Encrypted::Unknown,
            disks: Vec::new(),
        });
        assert_eq!(unhealthy_shelves(&status), ["shelf n2/a is link-down it is empty"]);
    }

    #[test]
    fn sites_are_named_with_their_roles_and_nodes() {
        let mut status = status(Ok(()));
        assert!(site_lines(&status).is_empty());
        status.sites.push(SiteStatus {
            name: "a".to_owned(),
            role: inspect::cluster_status::SiteRoleName::Primary,
            nodes: vec!["n1".to_owned(), "n2".to_owned()],
            storage_only: Vec::new(),
            down: Vec::new(),
            waiting: Vec::new(),
            fenced: Vec::new(),
            is_merged: false,
        });
        assert_eq!(site_lines(&status), ["site a (primary): n1 n2"]);
    }

    #[test]
    fn node_going_down_is_reported_with_its_start_command() {
        let (up, down) = (status(Ok(())), status(Err("refused")));
        let start = |node: &str| format!("start {node}");
        assert_eq!(change_lines(&up, &down, start), ["n2 is down; start it: start n2"]);
        assert_eq!(change_lines(&down, &up, start), ["n2 is up"]);
        assert!(change_lines(&down, &down, start).is_empty());
        assert!(status_lines(&down, start).contains(&"n2 is down; start it: start n2".to_owned()));
        assert!(status_lines(&up, start).contains(&"n1 is up, and leads 0 groups".to_owned()));
    }
}
