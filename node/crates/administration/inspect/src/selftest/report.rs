//! Summarizes the checks of all nodes in one table, and describes the faults. No I/O.
//!
//! Invariant: a node with all ports closed is reported once and left out of the table, so that the table shows the other nodes.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use super::port::{Mode, Service};

/// The result of a probe, ordered from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum State {
    /// The port works.
    Ok,
    /// The port redirects to HTTPS.
    Redirects,
    /// The port answers, and accepts no password without encryption.
    NoLogin,
    /// The port accepts plaintext passwords, because the probe came from `plaintext_passwords_from`.
    LocalLogin,
    /// The node answers, and does not serve sharing now.
    NotOffered,
    /// The listener is disabled, and the port is closed.
    Off,
    /// The listener is disabled, but the port is open.
    Open,
    /// The port is open, but does not work.
    Failed,
    /// The port should be open, but is closed.
    Closed,
}

impl State {
    /// Whether this state needs attention.
    #[must_use]
    pub fn is_fault(self) -> bool {
        self > Self::Off
    }

    fn label(self) -> &'static str {
        match self {
            Self::Ok => "OK",
            Self::Redirects => "leads to TLS",
            Self::NoLogin => "no log-in",
            Self::LocalLogin => "on site only",
            Self::NotOffered => "not offered",
            Self::Off => "closed on purpose",
            Self::Open => "open by mistake",
            Self::Failed => "fails",
            Self::Closed => "closed",
        }
    }
}

/// One service in one mode at one node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Check {
    /// The name of the node.
    pub node: String,
    /// The row.
    pub service: Service,
    /// The column.
    pub mode: Mode,
    /// The TCP port.
    pub port: u16,
    /// The result.
    pub state: State,
    /// The reason for the fault, if the result is a fault.
    pub reason: Option<&'static str>,
}

/// One service in one mode, at all nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cell {
    /// The port, or those of all nodes if they differ.
    pub ports: String,
    /// The worst state at any node.
    pub state: State,
    /// A label for that state, with the nodes that have it unless all do.
    pub words: String,
    /// The nodes that `words` names.
    pub nodes: Vec<String>,
}

/// A fault that some nodes have at the same ports.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PortFault {
    /// In ascending order.
    pub ports: Vec<u16>,
    /// The names of the nodes.
    pub nodes: Vec<String>,
    /// See [`Check::reason`].
    pub reason: &'static str,
}

impl PortFault {
    fn sentence(&self) -> String {
        let plural = |count: usize| if count == 1 { "" } else { "s" };
        let (ports_s, nodes_s) = (plural(self.ports.len()), plural(self.nodes.len()));
        let (ports, nodes) = (comma_separated(&self.ports), comma_separated(&self.nodes));
        format!("Port{ports_s} {ports} of server{nodes_s} {nodes}: {}.", self.reason)
    }
}

/// The row of one service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The service.
    pub service: Service,
    /// For [`Mode::ALL`]; `None` where the service has no such mode.
    pub cells: [Option<Cell>; 3],
}

/// The overall result, ordered from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Verdict {
    /// Nothing is wrong.
    Ok,
    /// Something is wrong, but each service works on at least one node.
    Impaired,
    /// A service is down on all nodes.
    Down,
}

/// The results of a self-test on all nodes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Report {
    /// The overall result.
    pub verdict: Verdict,
    /// What is wrong, a sentence each.
    pub findings: Vec<String>,
    /// Nodes at which all ports are closed.
    pub away: BTreeSet<String>,
    /// The faults of all other nodes.
    #[serde(skip)]
    pub port_faults: Vec<PortFault>,
    /// Everything that was measured, node by node.
    pub checks: Vec<Check>,
    /// The table.
    #[serde(skip)]
    pub rows: Vec<Row>,
}

impl Report {
    pub(super) fn from_checks(checks: Vec<Check>) -> Self {
        let nodes = |wanted: fn(State) -> bool| {
            let found = checks.iter().filter(|check| wanted(check.state));
            BTreeSet::from_iter(found.map(|check| check.node.clone()))
        };
        let answering = nodes(|state| !matches!(state, State::Closed | State::Off));
        let away = &nodes(|state| state == State::Closed) - &answering;
        let reachable_checks = || checks.iter().filter(|check| !away.contains(&check.node));
        let mut findings = Vec::from_iter(away.iter().map(|node| format!("Server {node} does not answer.")));
        let port_faults = faults(reachable_checks());
        findings.extend(port_faults.iter().map(PortFault::sentence));
        let shown = if answering.is_empty() {
            Vec::from_iter(&checks)
        } else {
            reachable_checks().collect()
        };
        // An MTA-STS fault counts as impaired, not down: an enforced policy with a wrong MX certificate blocks only the senders
        // that follow the policy. Without ManageSieve, LDAP, DAV, webmail, the console or push, mail and its filters still work.
        let dispensable = [
            Service::MtaSts,
            Service::ManageSieve,
            Service::Ldap,
            Service::CardDav,
            Service::CalDav,
            Service::Sharing,
            Service::Webmail,
            Service::Console,
            Service::Api,
            Service::Passkeys,
            Service::Standby,
            Service::Push,
        ];
        let is_outage = |service| !dispensable.contains(&service) && is_down(service, &checks);
        let verdict = match Service::ALL.into_iter().any(is_outage) {
            true => Verdict::Down,
            false if findings.is_empty() => Verdict::Ok,
            false => Verdict::Impaired,
        };
        let rows = Service::ALL.into_iter().filter_map(|service| row(service, &shown));
        Self {
            verdict,
            findings,
            rows: rows.collect(),
            away,
            port_faults,
            checks,
        }
    }
}

/// A plaintext login does not count as working: it is not a fallback (incident i27).
fn is_down(service: Service, checks: &[Check]) -> bool {
    let states = || {
        checks
            .iter()
            .filter(|check| check.service == service)
            .map(|check| check.state)
    };
    states().any(|state| state >= State::Failed) && states().all(|state| state != State::Ok)
}

fn faults<'a>(checks: impl Iterator<Item = &'a Check>) -> Vec<PortFault> {
    let mut ports: BTreeMap<_, BTreeSet<u16>> = BTreeMap::new();
    for check in checks {
        if let Some(reason) = check.reason {
            ports
                .entry((check.node.as_str(), reason))
                .or_default()
                .insert(check.port);
        }
    }
    // Nodes with the same fault at the same ports share a sentence.
    let mut shared: BTreeMap<_, Vec<String>> = BTreeMap::new();
    for ((node, reason), ports) in ports {
        let ports = Vec::from_iter(ports);
        shared.entry((ports, reason)).or_default().push(node.to_owned());
    }
    let faults = shared.into_iter();
    Vec::from_iter(faults.map(|((ports, reason), nodes)| PortFault { ports, nodes, reason }))
}

fn row(service: Service, checks: &[&Check]) -> Option<Row> {
    let cells = Mode::ALL.map(|mode| {
        let cell_checks = checks
            .iter()
            .filter(|check| (check.service, check.mode) == (service, mode));
        cell(&Vec::from_iter(cell_checks.copied()))
    });
    cells.iter().any(Option::is_some).then_some(Row { service, cells })
}

fn cell(checks: &[&Check]) -> Option<Cell> {
    let state = checks.iter().map(|check| check.state).max()?;
    let worst = checks.iter().filter(|check| check.state == state);
    let mut nodes = Vec::from_iter(worst.map(|check| check.node.clone()));
    // A node has a check for each domain with an MTA-STS policy.
    nodes.dedup();
    let words = if state >= State::NotOffered && checks.iter().any(|check| !nodes.contains(&check.node)) {
        format!("{} at {}", state.label(), comma_separated(&nodes))
    } else {
        nodes.clear();
        state.label().to_owned()
    };
    let ports = comma_separated(BTreeSet::from_iter(checks.iter().map(|check| check.port)));
    Some(Cell {
        ports,
        state,
        words,
        nodes,
    })
}

fn comma_separated(all: impl IntoIterator<Item: ToString>) -> String {
    Vec::from_iter(all.into_iter().map(|one| one.to_string())).join(", ")
}

#[cfg(test)]
mod tests {
    use super::State::{Closed, Failed, LocalLogin, NoLogin, Off};
    use super::*;

    const HEALTHY: [State; 3] = [NoLogin, State::Ok, State::Ok];

    /// Builds a report for nodes n1, n2 and so on, with the given IMAP states.
    fn report(nodes: &[[State; 3]]) -> Report {
        let checks = nodes.iter().zip(1..).flat_map(|(states, number)| {
            let modes = Mode::ALL.into_iter().zip([143, 143, 993]).zip(*states);
            modes.map(move |((mode, port), state)| Check {
                node: format!("n{number}"),
                service: Service::Imap,
                mode,
                port,
                state,
                reason: state.is_fault().then_some("why"),
            })
        });
        Report::from_checks(checks.collect())
    }

    fn cell_labels(report: &Report) -> Vec<&str> {
        let cells = report.rows[0].cells.iter().flatten();
        cells.map(|cell| cell.words.as_str()).collect()
    }

    #[test]
    fn unreachable_node_is_reported_once_and_hides_no_other_fault() {
        let report = report(&[HEALTHY, [Closed; 3], [NoLogin, State::Ok, Closed]]);
        assert_eq!(cell_labels(&report), ["no log-in", "OK", "closed at n3"]);
        assert_eq!(
            report.findings,
            ["Server n2 does not answer.", "Port 993 of server n3: why."]
        );
        assert_eq!(report.verdict, Verdict::Impaired);
    }

    #[test]
    fn disabled_port_is_no_fault_but_all_ports_closed_is() {
        assert_eq!(report(&[[Off; 3], [Off; 3]]).verdict, Verdict::Ok);
        let silent = report(&[[Off, Off, Closed]; 2]);
        assert_eq!(
            cell_labels(&silent),
            ["closed on purpose", "closed on purpose", "closed"]
        );
        assert_eq!(silent.verdict, Verdict::Down);
    }

    #[test]
    fn carddav_or_webmail_that_fails_everywhere_is_no_outage_of_mail() {
        for service in [
            Service::CardDav,
            Service::CalDav,
            Service::Webmail,
            Service::Console,
            Service::Push,
            Service::Sharing,
        ] {
            let mut checks = report(&[[Off, Off, Failed]]).checks;
            checks.iter_mut().for_each(|check| check.service = service);
            assert_eq!(Report::from_checks(checks).verdict, Verdict::Impaired);
        }
    }

    #[test]
    fn i27_service_that_works_only_in_plaintext_is_down() {
        let report = report(&[[LocalLogin, Failed, Failed]; 2]);
        assert_eq!(report.findings, ["Ports 143, 993 of servers n1, n2: why."]);
        assert_eq!(report.verdict, Verdict::Down);
    }
}
