//! The effective configuration: the cluster file merged with the defaults, with the source of each value. Does no I/O.
//!
//! Invariants
//! - There is a setting for every key that a cluster file may have, for every node and shelf in the file. The keys of
//!   `[mta_sts]`, `[oauth]`, `[outbound]`, `[inbound]`, `[alerts]`, `[reports]`, `[push]`, `[sieve]`, `[ldap]`, `[journal]` and
//!   `[ldap_source]` have a setting only if the file contains that table. Keys that release 0.11.0 lacks have a setting only
//!   if the file sets them, so that nodes of both releases show the same settings. The names and listeners of LDAP have settings
//!   only with `[ldap]`.
//! - Keys are spelled as in error messages (`node n1: listeners: imap: port`).

mod alerts;
mod calendars;
mod journal;
mod ldap;
mod ldap_source;
mod push;
mod reports;
mod sites;
#[cfg(test)]
mod tests;

use std::fmt::Display;
use std::ops::Range;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use toml::Spanned;

use crate::config::{ClusterConfig, NodeConfig, ShelfDir};
use crate::file::{ClusterFile, FilterTable, NodeTable, ShelfTable, SubscriptionTable};
use crate::inbound::{FilterConfig, ListSource, Subscription};
use crate::listener::Listener;
use crate::mail_role::MailRole;
use crate::oauth::KeySource;

/// One effective setting.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Setting {
    /// Its key, such as `node n1: shelf sun0: path`.
    pub key: String,
    /// The value as text. Lists are comma-separated, and a disabled setting is empty.
    pub value: String,
    /// The source of the value: `line 12` of the cluster file, or `default` with an explanation.
    pub from: String,
}

const DEFAULT: &str = "default";
const NONE: &str = "default: none";
const GENERATED: &str = "made by holdfast init";

/// Returns all settings of `config`. `text` is the cluster file's contents, and `file` is its parsed tables.
pub(crate) fn settings(config: &ClusterConfig, file: &ClusterFile, text: &str) -> Vec<Setting> {
    let mut rows = Rows {
        line_ends: text.match_indices('\n').map(|(byte, _)| byte).collect(),
        rows: Vec::new(),
    };
    cluster(&mut rows, config, file);
    service(&mut rows, config, file);
    calendars::add(&mut rows, config, file);
    acme(&mut rows, config, file);
    mta_sts(&mut rows, config, file);
    oauth(&mut rows, config, file);
    outbound(&mut rows, config, file);
    inbound(&mut rows, config, file);
    alerts::add(&mut rows, config, file);
    journal::add(&mut rows, config, file);
    reports::add(&mut rows, config, file);
    push::add(&mut rows, config, file);
    sieve(&mut rows, config, file);
    ldap::add(&mut rows, config, file);
    ldap_source::add(&mut rows, config, file);
    site(&mut rows, config, file);
    limits(&mut rows, config, file);
    for (node, table) in config.nodes.iter().zip(&file.nodes) {
        self::node(&mut rows, node, table, config.ldap.is_some());
    }
    rows.rows
}

struct Rows {
    /// The byte offset of each line feed in the file.
    line_ends: Vec<usize>,
    rows: Vec<Setting>,
}

impl Rows {
    /// Like [`line_of`], without reading the text again.
    fn line_of(&self, byte: usize) -> usize {
        1 + self.line_ends.partition_point(|end| *end < byte)
    }

    fn add(
        &mut self,
        key: impl Into<String>,
        value: impl Display,
        value_span: Option<Range<usize>>,
        default_source: &str,
    ) {
        let from = match value_span {
            Some(span) => format!("line {}", self.line_of(span.start)),
            None => default_source.to_owned(),
        };
        self.rows.push(Setting {
            key: key.into(),
            value: value.to_string(),
            from,
        });
    }
}

/// The 1-based line number of a byte offset.
pub(crate) fn line_of(text: &str, byte: usize) -> usize {
    1 + text.bytes().take(byte).filter(|byte| *byte == b'\n').count()
}

fn span<T>(value: &Option<Spanned<T>>) -> Option<Range<usize>> {
    value.as_ref().map(Spanned::span)
}

fn or_empty(value: Option<impl Display>) -> String {
    value.map(|value| value.to_string()).unwrap_or_default()
}

fn join_with_commas<T: Display>(items: impl IntoIterator<Item = T>) -> String {
    let items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    items.join(", ")
}

fn cluster(rows: &mut Rows, config: &ClusterConfig, file: &ClusterFile) {
    let table = &file.cluster;
    rows.add("cluster: name", &config.name, Some(table.name.span()), DEFAULT);
    rows.add("cluster: id", or_empty(config.id), span(&table.id), GENERATED);
    rows.add("cluster: groups", config.groups, span(&table.groups), DEFAULT);
    let default_source = "default: 3 with three shelves or more, else 1";
    rows.add(
        "cluster: replication",
        config.replication,
        span(&table.replication),
        default_source,
    );
    let admin_dir = config.admin_dir.display();
    rows.add("cluster: admin_dir", admin_dir, span(&table.admin_dir), DEFAULT);
    rows.add(
        "cluster: refused_admins",
        join_with_commas(&config.refused_admins),
        span(&table.refused_admins),
        NONE,
    );
    rows.add(
        "cluster: refuse_weak_passwords",
        config.refuse_weak_passwords,
        span(&table.refuse_weak_passwords),
        DEFAULT,
    );
    if let Some(value) = &table.search_index {
        rows.add(
            "cluster: search_index",
            config.search_index,
            Some(value.span()),
            DEFAULT,
        );
    }
}

fn service(rows: &mut Rows, config: &ClusterConfig, file: &ClusterFile) {
    let (service, table) = (&config.service, &file.service);
    rows.add(
        "service: names",
        join_with_commas(&service.names),
        Some(table.names.span()),
        DEFAULT,
    );
    for (role, names) in &service.role_names {
        if *role == MailRole::Ldap && config.ldap.is_none() {
            continue;
        }
        let key = format!("service: {}", role.key());
        rows.add(key, join_with_commas(names), span(table.names_of(*role)), NONE);
    }
    rows.add(
        "service: zone",
        or_empty(service.zone.as_ref()),
        span(&table.zone),
        NONE,
    );
    if let Some(networks) = &service.dnsbl_from {
        rows.add("service: dnsbl_from", networks, span(&table.dnsbl_from), NONE);
    }
    let (floating, from) = (
        join_with_commas(&service.floating_addresses),
        span(&table.floating_addresses),
    );
    rows.add("service: floating_addresses", floating, from, NONE);
    let files = service.certificate.as_ref();
    let certificate = or_empty(files.map(|files| files.chain.display()));
    rows.add("service: certificate", certificate, span(&table.certificate), GENERATED);
    let key = or_empty(files.map(|files| files.key.display()));
    rows.add("service: key", key, span(&table.key), GENERATED);
    rows.add("service: web", service.web, span(&table.web), DEFAULT);
    optional_services(rows, config, file);
    let loopback = "default: loopback";
    let from = span(&table.plaintext_passwords_from);
    rows.add(
        "service: plaintext_passwords_from",
        &service.plaintext_passwords_from,
        from,
        loopback,
    );
    rows.add(
        "service: lmtp_from",
        &service.lmtp_from,
        span(&table.lmtp_from),
        loopback,
    );
    rows.add(
        "service: proxy_from",
        &service.proxy_from,
        span(&table.proxy_from),
        NONE,
    );
    rows.add(
        "service: trusted_from",
        &service.trusted_from,
        span(&table.trusted_from),
        NONE,
    );
}

/// Nodes of an older release do not have these settings, and their files must not seem to differ.
fn optional_services(rows: &mut Rows, config: &ClusterConfig, file: &ClusterFile) {
    let (service, table) = (&config.service, &file.service);
    for (key, is_on, value) in [
        ("service: managesieve", service.managesieve, &table.managesieve),
        ("service: jmap", service.jmap, &table.jmap),
        ("service: carddav", service.carddav, &table.carddav),
    ] {
        if is_on {
            rows.add(key, true, span(value), DEFAULT);
        }
    }
    if let Some(count) = &table.jmap_cache_messages {
        rows.add(
            "service: jmap_cache_messages",
            count.get_ref(),
            Some(count.span()),
            DEFAULT,
        );
    }
    if let Some(title) = &service.people_book {
        rows.add("service: people_book", title, span(&table.people_book), NONE);
    }
    if let Some(name) = &table.shared_namespace {
        rows.add("service: shared_namespace", name.get_ref(), Some(name.span()), DEFAULT);
    }
    if let Some(tag) = &service.language {
        rows.add("service: language", tag, span(&table.language), DEFAULT);
    }
    if !service.webmail_names.is_empty() {
        let names = join_with_commas(&service.webmail_names);
        rows.add("service: webmail_names", names, span(&table.webmail_names), NONE);
    }
    if let Some(dir) = &service.webmail_dir {
        rows.add("service: webmail_dir", dir.display(), span(&table.webmail_dir), NONE);
    }
    let console = &service.console;
    if let Some(list) = table.console_names.as_ref().filter(|_| !console.names.is_empty()) {
        let names = join_with_commas(&console.names);
        rows.add("service: console_names", names, Some(list.span()), NONE);
    }
    if let Some((list, networks)) = table.console_from.as_ref().zip(console.networks.as_ref()) {
        rows.add("service: console_from", networks, Some(list.span()), NONE);
    }
    if let Some(value) = &table.console_second_factor {
        rows.add(
            "service: console_second_factor",
            value.get_ref(),
            Some(value.span()),
            DEFAULT,
        );
    }
}

fn acme(rows: &mut Rows, config: &ClusterConfig, file: &ClusterFile) {
    let (acme, table) = (config.acme.as_ref(), file.acme.as_ref());
    let directory = or_empty(acme.map(|acme| &acme.directory));
    let line = table.map(|table| table.directory.span());
    rows.add("acme: directory", directory, line, "default: nothing is ordered");
    let root = or_empty(acme.and_then(|acme| Some(acme.root.as_ref()?.display())));
    let line = table.and_then(|table| span(&table.root));
    rows.add("acme: root", root, line, "default: those of the machine");
    let contact = or_empty(acme.and_then(|acme| acme.contact.as_ref()));
    let line = table.and_then(|table| span(&table.contact));
    rows.add("acme: contact", contact, line, NONE);
    if let (Some(binding), Some(table)) = (acme.and_then(|acme| acme.binding.as_ref()), table) {
        rows.add("acme: eab_key_id", &binding.key_id, span(&table.eab_key_id), NONE);
        rows.add(
            "acme: eab_key_file",
            binding.key_file.display(),
            span(&table.eab_key_file),
            NONE,
        );
    }
}

fn mta_sts(rows: &mut Rows, config: &ClusterConfig, file: &ClusterFile) {
    let (Some(policy), Some(table)) = (&config.service.mta_sts, &file.mta_sts) else {
        return;
    };
    rows.add(
        "mta_sts: domains",
        join_with_commas(&policy.domains),
        Some(table.domains.span()),
        NONE,
    );
    rows.add("mta_sts: mode", policy.mode, span(&table.mode), DEFAULT);
    rows.add(
        "mta_sts: mx",
        join_with_commas(&policy.mx),
        span(&table.mx),
        "default: the names of the service",
    );
    rows.add("mta_sts: max_age_s", policy.max_age_s, span(&table.max_age_s), DEFAULT);
}

fn oauth(rows: &mut Rows, config: &ClusterConfig, file: &ClusterFile) {
    let (Some(oauth), Some(table)) = (&config.oauth, &file.oauth) else {
        return;
    };
    rows.add("oauth: issuer", &oauth.issuer, Some(table.issuer.span()), NONE);
    rows.add("oauth: audience", &oauth.audience, Some(table.audience.span()), NONE);
    let line = span(&table.account_claim);
    rows.add("oauth: account_claim", &oauth.account_claim, line, DEFAULT);
    if let Some(required) = oauth.require_verified_email {
        rows.add(
            "oauth: require_verified_email",
            required,
            span(&table.require_verified_email),
            DEFAULT,
        );
    }
    for (key, value) in [
        ("oauth: pairwise_subjects", &table.pairwise_subjects),
        ("oauth: strict_id_tokens", &table.strict_id_tokens),
    ] {
        if let Some(value) = value {
            rows.add(key, *value.get_ref(), Some(value.span()), DEFAULT);
        }
    }
    if let Some(scope) = &oauth.scope {
        rows.add("oauth: scope", scope, span(&table.scope), NONE);
    }
    let (url, path, default_source) = match &oauth.keys {
        KeySource::Discovery => (None, None, "default: as the issuer says"),
        KeySource::Url(url) => (Some(url), None, NONE),
        KeySource::File(path) => (None, Some(path.display()), NONE),
    };
    rows.add("oauth: keys_url", or_empty(url), span(&table.keys_url), default_source);
    rows.add("oauth: keys_file", or_empty(path), span(&table.keys_file), NONE);
    let root = or_empty(oauth.root.as_ref().map(|root| root.display()));
    rows.add("oauth: root", root, span(&table.root), "default: those of the machine");
    if let Some(client) = &oauth.web_client {
        rows.add("oauth: client_id", &client.id, span(&table.client_id), NONE);
        let file = or_empty(client.secret_file.as_ref().map(|file| file.display()));
        rows.add("oauth: client_secret_file", file, span(&table.client_secret_file), NONE);
        rows.add(
            "oauth: client_scopes",
            &client.scopes,
            span(&table.client_scopes),
            DEFAULT,
        );
    }
}

/// Adds nothing if the file has no `[outbound]` table, so that nodes of older releases show the same settings.
fn outbound(rows: &mut Rows, config: &ClusterConfig, file: &ClusterFile) {
    let (Some(outbound), Some(table)) = (&config.outbound, &file.outbound) else {
        return;
    };
    rows.add(
        "outbound: relay_from",
        &outbound.relay_from,
        span(&table.relay_from),
        NONE,
    );
    let (resolvers, line) = (join_with_commas(&outbound.resolvers), span(&table.resolvers));
    rows.add("outbound: resolvers", resolvers, line, "default: those of the machine");
    let line = span(&table.recipients_per_hour);
    rows.add(
        "outbound: recipients_per_hour",
        outbound.recipients_per_hour,
        line,
        DEFAULT,
    );
    let line = span(&table.recipients_per_day);
    rows.add(
        "outbound: recipients_per_day",
        outbound.recipients_per_day,
        line,
        DEFAULT,
    );
    // Keys that release 0.11.0 lacks are shown only if they are given, so that its nodes show the same settings.
    if let Some(table) = &table.suspected {
        rows.add(
            "outbound: suspected: hold",
            outbound.hold_suspected,
            Some(table.hold.span()),
            DEFAULT,
        );
    }
    if let Some(line) = span(&table.dkim) {
        rows.add("outbound: dkim", outbound.dkim.signatures, Some(line), DEFAULT);
    }
    if let Some(line) = span(&table.dkim_skip_name_servers) {
        let skipped = join_with_commas(&outbound.dkim.skipped_name_servers);
        rows.add("outbound: dkim_skip_name_servers", skipped, Some(line), NONE);
    }
    for ((smarthost, table), number) in outbound.smarthosts.iter().zip(&table.smarthosts).zip(1..) {
        let key = |suffix: &str| format!("outbound: smarthost {number}: {suffix}");
        rows.add(key("host"), smarthost.name(), Some(table.host.span()), DEFAULT);
        rows.add(key("port"), smarthost.port, span(&table.port), DEFAULT);
        rows.add(key("tls"), smarthost.tls, span(&table.tls), DEFAULT);
        let root = or_empty(smarthost.root.as_ref().map(|root| root.display()));
        rows.add(key("root"), root, span(&table.root), "default: those of the machine");
        let login = smarthost.login.as_ref();
        let user = or_empty(login.map(|login| &login.user));
        rows.add(key("user"), user, span(&table.user), "default: no log-in");
        let file = or_empty(smarthost.password_file().map(|file| file.display()));
        rows.add(
            key("password_file"),
            file,
            span(&table.password_file),
            "default: no log-in",
        );
        rows.add(
            key("domains"),
            join_with_commas(&smarthost.domains),
            span(&table.domains),
            "default: all",
        );
        if let Some(line) = span(&table.dkim) {
            rows.add(key("dkim"), smarthost.signatures, Some(line), DEFAULT);
        }
        if let (Some(oauth), Some(table)) = (smarthost.oauth(), &table.oauth) {
            rows.add(
                key("oauth: token_url"),
                &oauth.token_url,
                Some(table.token_url.span()),
                NONE,
            );
            rows.add(
                key("oauth: client_id"),
                &oauth.client_id,
                Some(table.client_id.span()),
                NONE,
            );
            rows.add(
                key("oauth: scope"),
                or_empty(oauth.scope.as_ref()),
                span(&table.scope),
                NONE,
            );
            for (name, file, table, default_source) in [
                (
                    "client_secret_file",
                    &oauth.client_secret_file,
                    &table.client_secret_file,
                    NONE,
                ),
                (
                    "refresh_token_file",
                    &oauth.refresh_token_file,
                    &table.refresh_token_file,
                    NONE,
                ),
                ("root", &oauth.root, &table.root, "default: those of the machine"),
            ] {
                let file = or_empty(file.as_ref().map(|file| file.display()));
                rows.add(key(&format!("oauth: {name}")), file, span(table), default_source);
            }
        }
    }
}

fn inbound(rows: &mut Rows, config: &ClusterConfig, file: &ClusterFile) {
    let (Some(inbound), Some(table)) = (&config.inbound, &file.inbound) else {
        return;
    };
    let default_source = "default: those of outbound, else of the machine";
    rows.add(
        "inbound: resolvers",
        join_with_commas(&inbound.resolvers),
        span(&table.resolvers),
        default_source,
    );
    let line = span(&table.trusted_relays);
    rows.add("inbound: trusted_relays", &inbound.trusted_relays, line, NONE);
    let line = span(&table.arc_forwarders);
    rows.add(
        "inbound: arc_forwarders",
        join_with_commas(&inbound.arc_forwarders),
        line,
        NONE,
    );
    for (list, table) in inbound.block_lists.iter().zip(&table.block_lists) {
        let key = |suffix: &str| format!("inbound: block_list {}: {suffix}", list.name);
        rows.add(key("name"), &list.name, Some(table.name.span()), DEFAULT);
        rows.add(key("zone"), &list.zone, Some(table.zone.span()), DEFAULT);
        rows.add(key("hits"), &list.hits, span(&table.hits), DEFAULT);
        rows.add(key("action"), list.action, span(&table.action), DEFAULT);
    }
    for (list, table) in inbound.subscriptions.iter().zip(&table.subscriptions) {
        subscription(rows, list, table);
    }
    for (filter_config, table) in inbound.filters.iter().zip(&table.filters) {
        filter(rows, filter_config, table);
    }
}

fn subscription(rows: &mut Rows, list: &Subscription, table: &SubscriptionTable) {
    let key = |suffix: &str| format!("inbound: subscription {}: {suffix}", list.name);
    rows.add(key("name"), &list.name, Some(table.name.span()), DEFAULT);
    rows.add(key("kind"), list.kind, Some(table.kind.span()), DEFAULT);
    let (url, root, file) = match &list.source {
        ListSource::Url { url, root } => (Some(url), root.as_ref().map(|root| root.display()), None),
        ListSource::File(file) => (None, None, Some(file.display())),
    };
    rows.add(key("url"), or_empty(url), span(&table.url), NONE);
    rows.add(
        key("root"),
        or_empty(root),
        span(&table.root),
        "default: those of the machine",
    );
    rows.add(key("file"), or_empty(file), span(&table.file), NONE);
    let hours = list.max_age.as_secs() / 3_600;
    rows.add(key("max_age_hours"), hours, span(&table.max_age_hours), DEFAULT);
}

fn filter(rows: &mut Rows, filter: &FilterConfig, table: &FilterTable) {
    let key = |suffix: &str| format!("inbound: filter {}: {suffix}", filter.name);
    rows.add(key("name"), &filter.name, span(&table.name), "default: its kind");
    rows.add(key("kind"), filter.kind, Some(table.kind.span()), DEFAULT);
    rows.add(
        key("hosts"),
        join_with_commas(&filter.hosts),
        Some(table.hosts.span()),
        DEFAULT,
    );
    let seconds = filter.timeout.as_secs();
    rows.add(key("timeout_s"), seconds, span(&table.timeout_s), DEFAULT);
    let line = span(&table.when_absent);
    rows.add(key("when_absent"), filter.on_unavailable, line, DEFAULT);
    rows.add(key("at_most"), filter.max_action, span(&table.at_most), DEFAULT);
    let score = or_empty(filter.refuse_score);
    rows.add(key("refuse_score"), score, span(&table.refuse_score), NONE);
    let line = span(&table.message_bytes_max);
    rows.add(key("message_bytes_max"), filter.message_bytes_max, line, DEFAULT);
    let domains = join_with_commas(&filter.domains);
    rows.add(key("domains"), domains, span(&table.domains), "default: all");
    let hosts = join_with_commas(&filter.learn_hosts);
    rows.add(key("learn_hosts"), hosts, span(&table.learn_hosts), NONE);
    let file = or_empty(filter.password_file.as_ref().map(|file| file.display()));
    rows.add(key("password_file"), file, span(&table.password_file), NONE);
}

fn sieve(rows: &mut Rows, config: &ClusterConfig, file: &ClusterFile) {
    let (sieve, Some(table)) = (&config.sieve, &file.sieve) else {
        return;
    };
    // A setting is one line.
    let one_line = |script: &String| script.trim().escape_debug().to_string();
    for (key, script, text) in [
        ("before", &sieve.before, &table.before),
        ("after", &sieve.after, &table.after),
    ] {
        rows.add(
            format!("sieve: {key}"),
            or_empty(script.as_ref().map(one_line).as_ref()),
            span(text),
            NONE,
        );
    }
    for (name, text) in &table.global {
        rows.add(
            format!("sieve: global: {name}"),
            one_line(text.get_ref()),
            Some(text.span()),
            NONE,
        );
    }
    let (value, written) = (sieve.redirect_to_other_sites, span(&table.redirect_to_other_sites));
    rows.add("sieve: redirect_to_other_sites", value, written, DEFAULT);
    if table.editheader.is_some() {
        rows.add("sieve: editheader", sieve.editheader, span(&table.editheader), DEFAULT);
    }
}

fn site(rows: &mut Rows, config: &ClusterConfig, file: &ClusterFile) {
    let (site, table) = (&config.site, &file.site);
    let logo = site.logo.as_ref().map(|path| path.display().to_string());
    for (key, value, line) in [
        ("site: name", &site.name, span(&table.name)),
        ("site: contact", &site.contact, span(&table.contact)),
        ("site: logo", &logo, span(&table.logo)),
    ] {
        if let Some(value) = value {
            rows.add(key, value, line, NONE);
        }
    }
}

fn limits(rows: &mut Rows, config: &ClusterConfig, file: &ClusterFile) {
    let (limits, table) = (&config.limits, &file.limits);
    let entries = [
        (
            "message_bytes_max",
            limits.message_bytes_max,
            span(&table.message_bytes_max),
        ),
        (
            "delivery_log_days",
            limits.delivery_log_days.into(),
            span(&table.delivery_log_days),
        ),
        (
            "removed_mail_days",
            limits.removed_mail_days.into(),
            span(&table.removed_mail_days),
        ),
        (
            "connections_max",
            limits.connections_max.into(),
            span(&table.connections_max),
        ),
        (
            "connections_per_client_max",
            limits.connections_per_client_max.into(),
            span(&table.connections_per_client_max),
        ),
        (
            "connections_per_client_per_second",
            limits.connections_per_client_per_second.into(),
            span(&table.connections_per_client_per_second),
        ),
        (
            "shelf_full_percent",
            limits.shelf_full_percent.into(),
            span(&table.shelf_full_percent),
        ),
        (
            "shelf_probation_s",
            limits.shelf_probation_s.into(),
            span(&table.shelf_probation_s),
        ),
        (
            "replace_after_s",
            limits.replace_after_s.into(),
            span(&table.replace_after_s),
        ),
    ];
    for (key, value, table) in entries {
        rows.add(format!("limits: {key}"), value, table, DEFAULT);
    }
    // Older releases lack these keys, and their nodes must not seem to have a different file.
    for (key, written) in [
        ("site_copy_mbit_per_second", &table.site_copy_mbit_per_second),
        ("cache_mib", &table.cache_mib),
        ("copy_share_percent", &table.copy_share_percent),
        ("scrub_days", &table.scrub_days),
        ("purge_days", &table.purge_days),
        ("backup_verify_runs", &table.backup_verify_runs),
    ] {
        if let Some(value) = written {
            rows.add(format!("limits: {key}"), value.get_ref(), span(written), DEFAULT);
        }
    }
    if let Some(value) = &table.drain_failing_disks {
        let key = "limits: drain_failing_disks".to_owned();
        rows.add(key, value.get_ref(), Some(value.span()), DEFAULT);
    }
}

fn node(rows: &mut Rows, node: &NodeConfig, node_table: &NodeTable, has_ldap: bool) {
    let key = |suffix: &str| format!("node {}: {suffix}", node.name);
    rows.add(key("name"), &node.name, Some(node_table.name.span()), DEFAULT);
    rows.add(key("id"), or_empty(node.id), span(&node_table.id), GENERATED);
    rows.add(key("host"), &node.host, Some(node_table.host.span()), DEFAULT);
    sites::add(rows, node, node_table);
    rows.add(key("base_port"), node.base_port, span(&node_table.base_port), DEFAULT);
    let (public, from) = (
        join_with_commas(&node.public_addresses),
        span(&node_table.public_addresses),
    );
    rows.add(key("public_addresses"), public, from, "default: those of host");
    if let (Some(sender), Some(node_table)) = (&node.sender, &node_table.sender) {
        let addresses = join_with_commas(&sender.addresses);
        rows.add(
            key("sender: addresses"),
            addresses,
            Some(node_table.addresses.span()),
            DEFAULT,
        );
        rows.add(key("sender: helo"), &sender.helo, Some(node_table.helo.span()), DEFAULT);
    }
    rows.add(
        key("state_dir"),
        node.state_dir.display(),
        Some(node_table.state_dir.span()),
        DEFAULT,
    );
    let socket = node.lmtp_socket.as_ref();
    let path = or_empty(socket.map(|socket| socket.path.display()));
    rows.add(key("lmtp_socket"), path, span(&node_table.lmtp_socket), DEFAULT);
    let group = or_empty(socket.and_then(|socket| socket.group.as_ref()));
    rows.add(
        key("lmtp_socket_group"),
        group,
        span(&node_table.lmtp_socket_group),
        "default: the node's own",
    );
    // Nodes of an older release do not know the newer listeners, and their files must not seem to differ.
    let is_shown = |listener: &Listener| match listener {
        Listener::ManageSieve => {
            node.listeners.contains_key(listener) || node_table.listeners.contains_key(listener.name())
        }
        _ => has_ldap || !listener.is_ldap(),
    };
    for listener in Listener::ALL.into_iter().filter(is_shown) {
        self::listener(rows, node, node_table, listener);
    }
    for (shelf, table) in node.shelves.iter().zip(&node_table.shelves) {
        self::shelf(rows, node, shelf, table, node_table);
    }
}

fn listener(rows: &mut Rows, node: &NodeConfig, node_table: &NodeTable, listener: Listener) {
    let key = |suffix: &str| format!("node {}: listeners: {}: {suffix}", node.name, listener.name());
    let listener_table = node_table.listeners.get(listener.name());
    let enabled = listener_table
        .filter(|listener_table| listener_table.get_ref().enabled.is_some())
        .map(Spanned::span);
    let endpoint = node.listeners.get(&listener);
    rows.add(key("enabled"), endpoint.is_some(), enabled, DEFAULT);
    let Some(endpoint) = endpoint else { return };
    let listener_table = listener_table.map(Spanned::get_ref);
    let bind = listener_table.and_then(|listener_table| span(&listener_table.bind));
    let (bind, default_source) = match (bind, &node_table.bind) {
        (Some(listener_table), _) => (Some(listener_table), DEFAULT),
        (None, _) if listener.is_local() => (None, "default: this machine only"),
        (None, node_bind) => (span(node_bind), DEFAULT),
    };
    rows.add(key("bind"), join_with_commas(&endpoint.bind), bind, default_source);
    let port = listener_table.and_then(|listener_table| span(&listener_table.port));
    let default_source = match &node_table.base_port {
        None => DEFAULT.to_owned(),
        Some(base) => {
            let line = rows.line_of(base.span().start);
            format!(
                "default: base_port of line {line} + {}",
                listener.port_offset(*base.get_ref())
            )
        }
    };
    rows.add(key("port"), endpoint.port, port, &default_source);
}

fn shelf(rows: &mut Rows, node: &NodeConfig, shelf: &ShelfDir, shelf_table: &ShelfTable, node_table: &NodeTable) {
    let key = |suffix: &str| format!("node {}: shelf {}: {suffix}", node.name, shelf.name);
    rows.add(key("name"), &shelf.name, Some(shelf_table.name.span()), DEFAULT);
    rows.add(
        key("path"),
        shelf.path.display(),
        Some(shelf_table.path.span()),
        DEFAULT,
    );
    if let Some(path) = &shelf.labels.fast_disk {
        rows.add(key("fast_disk"), path, span(&shelf_table.fast_disk), DEFAULT);
    }
    rows.add(key("weight"), shelf.weight, span(&shelf_table.weight), DEFAULT);
    let shelf_labels = shelf_table
        .labels
        .as_ref()
        .map(|shelf_labels| shelf_labels.get_ref().clone())
        .unwrap_or_default();
    let labels = [
        ("rack", &shelf.labels.rack, shelf_labels.rack),
        ("enclosure", &shelf.labels.enclosure, shelf_labels.enclosure),
        ("link", &shelf.labels.link, shelf_labels.link),
    ];
    for (label, value, shelf_labels) in labels {
        let table = if shelf_labels.is_some() {
            &shelf_table.labels
        } else {
            &node_table.labels
        };
        let line = value.as_ref().and_then(|_| span(table));
        rows.add(
            key(&format!("labels: {label}")),
            or_empty(value.as_ref()),
            line,
            DEFAULT,
        );
    }
}
