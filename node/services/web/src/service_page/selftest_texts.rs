//! Translates the results of the self-test, which the tool shows in English.

use inspect::selftest::{Cell, PortFault, Report, Service, State};
use localization::Language;

use crate::translation::Text;

/// The reasons of faults. A reason is recognized by its English text, which is also its value in JSON.
pub const REASONS: &[&str] = &[
    "account-fault-lost",
    "account-fault-refused",
    "account-fault-unreachable",
    "account-fault-silent",
    "account-fault-no-answer",
    "account-fault-open",
    "account-fault-rejects",
    "account-fault-unexpected",
    "account-fault-plaintext",
    "account-fault-no-tls",
    "account-fault-handshake",
    "account-fault-no-login",
    "account-fault-no-redirect",
    "account-fault-no-search",
    "account-fault-no-jmap",
    "account-fault-no-carddav",
    "account-fault-no-carddav-login",
    "account-fault-no-caldav",
    "account-fault-no-caldav-login",
    "account-fault-no-console",
    "account-fault-no-api",
    "account-fault-no-webmail",
    "account-fault-webmail-missing",
    "account-fault-webmail-incomplete",
    "account-fault-no-push",
    "account-fault-no-push-key",
    "account-fault-no-policy",
    "account-fault-other-policy",
    "account-fault-bad-name",
    "account-fault-expired",
    "account-fault-not-yet-valid",
    "account-fault-policy-name",
    "account-fault-webmail-name",
    "account-fault-console-name",
    "account-fault-other-name",
    "account-fault-unknown-authority",
    "account-fault-invalid",
    "account-fault-standby-lags",
    "account-fault-passkey-domain",
];

/// The id of the translated name of a service.
pub fn service_title(service: &Service) -> &'static str {
    match service {
        Service::Imap => "account-service-imap",
        Service::Pop3 => "account-service-pop3",
        Service::Submission => "account-service-submission",
        Service::Smtp => "account-service-smtp",
        Service::Jmap => "account-service-jmap",
        Service::Push => "account-service-push",
        Service::Webmail => "account-service-webmail",
        Service::CardDav => "account-service-carddav",
        Service::CalDav => "account-service-caldav",
        Service::Sharing => "account-service-sharing",
        Service::ManageSieve => "account-service-managesieve",
        Service::Ldap => "account-service-ldap",
        Service::Console => "account-service-console",
        Service::Api => "account-service-api",
        Service::Passkeys => "account-passkeys-heading",
        Service::Web => "account-service-web",
        Service::MtaSts => "account-service-mta-sts",
        Service::Standby => "account-service-standby",
    }
}

/// The state in a cell of the table of ports.
pub(super) fn cell_state(cell: &Cell, language: Language) -> Text {
    let state = Text::new(match cell.state {
        State::Ok => "account-port-ok",
        State::Redirects => "account-port-redirects",
        State::NoLogin => "account-port-no-login",
        State::LocalLogin => "account-port-local-login",
        State::NotOffered => "account-port-not-offered",
        State::Off => "account-port-off",
        State::Open => "account-port-open",
        State::Failed => "account-port-failed",
        State::Closed => "account-port-closed",
    });
    if cell.nodes.is_empty() {
        return state;
    }
    let servers = cell.nodes.join(language.list_separator());
    Text::new("account-port-state-at")
        .nested("state", state)
        .with("servers", servers)
}

/// The sentences of [`Report::findings`].
pub(super) fn findings(report: &Report, language: Language) -> Vec<Text> {
    let away = report
        .away
        .iter()
        .map(|node| Text::new("account-fault-server").with("server", node));
    let faults = report.port_faults.iter().map(|fault| describe_fault(fault, language));
    away.chain(faults).collect()
}

/// A sentence with the ports, the servers and the reason of a fault.
pub fn describe_fault(fault: &PortFault, language: Language) -> Text {
    let id = match (fault.ports.len(), fault.nodes.len()) {
        (1, 1) => "account-fault-port-of-server",
        (_, 1) => "account-fault-ports-of-server",
        (1, _) => "account-fault-port-of-servers",
        _ => "account-fault-ports-of-servers",
    };
    let (ports, separator) = (
        Vec::from_iter(fault.ports.iter().map(u16::to_string)),
        language.list_separator(),
    );
    let text = Text::new(id)
        .with("ports", ports.join(separator))
        .with("servers", fault.nodes.join(separator));
    let known = REASONS
        .iter()
        .copied()
        .find(|id| Language::English.text(id) == fault.reason);
    match known {
        Some(id) => text.nested("reason", Text::new(id)),
        None => text.with("reason", fault.reason),
    }
}
