//! Checks conventions that the compiler cannot: dependencies between crates and on third parties, licences, and file layout.
//! ARCHITECTURE.md explains the rules; deny.toml lists the licences.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

/// The workspace crates that each crate may depend on. Unlisted crates are above all others and may depend on any.
const CRATE_DEPENDENCIES: &[(&str, &[&str])] = &[
    ("mail-model", &[]),
    ("mail-message", &["mail-model"]),
    ("mail-index", &["mail-message", "mail-model"]),
    ("line-wire", &["mail-model"]),
    ("imap-wire", &["mail-model"]),
    ("pop3-wire", &["line-wire", "mail-model"]),
    ("smtp-wire", &["line-wire", "mail-model"]),
    ("spf", &["mail-model"]),
    ("dkim-canonical", &["mail-model"]),
    ("sieve", &["mail-message", "mail-model"]),
    ("managesieve-wire", &["line-wire", "mail-model"]),
    (
        "mailing-list",
        &["cluster-config", "localization", "mail-message", "mail-model"],
    ),
    ("bounce-reader", &["mail-message", "mail-model"]),
    ("mailman", &["localization", "mail-message", "mail-model"]),
    ("ldap-wire", &["mail-model"]),
    ("ldap-tree", &["ldap-wire", "mail-model"]),
    ("jmap-wire", &["mail-model"]),
    ("jmap-email", &["mail-html", "mail-message", "mail-model"]),
    ("mail-html", &["mail-model"]),
    ("dav-wire", &["mail-model"]),
    ("vcard", &["mail-model"]),
    ("calendar", &["mail-model", "vcard"]),
    ("itip", &["calendar", "mail-message", "mail-model"]),
    ("localization", &[]),
    ("jscalendar", &["calendar", "jmap-wire"]),
    ("jscontact", &["mail-model", "vcard"]),
    (
        "user-files",
        &["cluster-config", "ldap-tree", "mail-message", "mail-model", "vcard"],
    ),
    ("mail-files", &["imap-wire", "mail-model"]),
    ("dns-client", &["mail-model"]),
    ("mail-client", &["imap-wire", "mail-model"]),
    ("http-client", &["cluster-config", "http-proxy"]),
    ("oauth-client", &["http-client", "mail-model"]),
    ("legacy-hash", &["mail-model"]),
    (
        "mail-transfer",
        &[
            "localization",
            "mail-client",
            "mail-files",
            "mail-message",
            "mail-model",
            "oauth-client",
        ],
    ),
    ("shelf", &["mail-model"]),
    ("placement", &["mail-model"]),
    ("replication", &["mail-model", "placement", "shelf"]),
    ("cluster-directory", &["mail-model", "placement", "replication"]),
    ("mailstore", &["mail-message", "mail-model", "replication"]),
    ("cluster-config", &["mail-model", "placement"]),
    (
        "inspect",
        &["cluster-config", "dns-client", "mail-model", "placement", "spf"],
    ),
    (
        "config-syntax",
        &["cluster-config", "ldap-tree", "localization", "sieve"],
    ),
    ("admin-api", &["cluster-config", "mail-model", "placement"]),
    ("http-proxy", &["cluster-config"]),
    ("backup-archive", &["http-proxy", "mail-model"]),
    (
        "cli",
        &[
            "admin-api",
            "backup-archive",
            "calendar",
            "cluster-config",
            "config-syntax",
            "http-proxy",
            "inspect",
            "ldap-tree",
            "localization",
            "mail-files",
            "mail-model",
            "mail-transfer",
            "mailing-list",
            "mailman",
            "mail-message",
            "oauth-client",
            "placement",
            "sieve",
            "user-files",
            "vcard",
        ],
    ),
];

/// The services and protocol grammars that each service may depend on. It may depend on any other crate below the services.
const SERVICE_DEPENDENCIES: &[(&str, &[&str])] = &[
    ("node-base", &[]),
    ("net", &["node-base"]),
    ("membership", &["node-base"]),
    ("auth", &["net", "node-base"]),
    ("accounts", &["auth", "membership", "node-base"]),
    ("account-move", &["membership", "node-base"]),
    ("mail-session", &["auth", "net", "node-base"]),
    ("dkim", &["membership", "net", "node-base"]),
    ("screening", &["net", "node-base"]),
    ("delivery", &["dkim", "net", "node-base", "screening"]),
    ("mailbox", &["net", "node-base", "screening"]),
    ("indexer", &["mailbox", "membership", "node-base"]),
    (
        "outbound",
        &["delivery", "dkim", "membership", "net", "node-base", "smtp-wire"],
    ),
    ("list-server", &["accounts", "delivery", "dkim", "node-base"]),
    ("scheduling", &["delivery", "mailbox", "net", "node-base"]),
    ("alerts", &["delivery", "membership", "node-base", "outbound"]),
    (
        "mail-reports",
        &["accounts", "delivery", "membership", "node-base", "screening"],
    ),
    ("migration", &["auth", "delivery", "mailbox", "membership", "node-base"]),
    ("directory-sync", &["accounts", "auth", "node-base"]),
    ("ingress", &["dkim", "membership", "net", "node-base"]),
    ("backup", &["membership", "node-base", "scheduling"]),
    (
        "node-testing",
        &[
            "accounts",
            "auth",
            "delivery",
            "dkim",
            "mail-session",
            "net",
            "node-base",
            "screening",
        ],
    ),
    (
        "imap-server",
        &["auth", "imap-wire", "mail-session", "mailbox", "net", "node-base"],
    ),
    ("people-book", &["node-base"]),
    (
        "dav-server",
        &["dav-wire", "mailbox", "net", "node-base", "people-book", "scheduling"],
    ),
    (
        "jmap-server",
        &[
            "delivery",
            "mailbox",
            "net",
            "node-base",
            "people-book",
            "scheduling",
            "screening",
        ],
    ),
    ("pop3-server", &["auth", "mail-session", "net", "pop3-wire"]),
    (
        "managesieve-server",
        &["auth", "delivery", "mail-session", "managesieve-wire", "net"],
    ),
    (
        "ldap-server",
        &["auth", "ldap-wire", "mail-session", "net", "node-base"],
    ),
    (
        "smtp-server",
        &["auth", "delivery", "mail-session", "net", "screening", "smtp-wire"],
    ),
    (
        "admin",
        &[
            "account-move",
            "accounts",
            "auth",
            "backup",
            "delivery",
            "directory-sync",
            "dkim",
            "indexer",
            "ingress",
            "list-server",
            "mail-reports",
            "mailbox",
            "membership",
            "migration",
            "net",
            "node-base",
            // Only with the feature `testing`.
            "node-testing",
            "scheduling",
            "screening",
        ],
    ),
    (
        "web",
        &[
            "accounts",
            "admin",
            "auth",
            "delivery",
            "ingress",
            "jmap-server",
            "dav-server",
            "people-book",
            "scheduling",
            "list-server",
            "mailbox",
            "membership",
            "net",
            "node-base",
            "screening",
        ],
    ),
];

/// Dependencies that only certain crates may use, each with the list of those crates.
const RESERVED_DEPENDENCIES: &[(&str, &[&str])] = &[
    ("openraft", &["replication"]),
    ("quinn", &["replication"]),
    ("rocksdb", &["shelf"]),
    ("object_store", &["backup-archive"]),
    // Only for a trait of `object_store`. The macro makes type checks very slow, so our own traits return `BoxFuture`.
    ("async-trait", &["backup-archive"]),
    ("mail-parser", &["mail-message"]),
    // The fuzz targets include the decoder of entries.
    ("ldap3", &["directory-sync", "fuzz-targets"]),
    ("calcard", &["calendar", "jscontact"]),
    ("ammonia", &["mail-html"]),
    ("fluent-bundle", &["localization"]),
    ("smtp-proto", &["smtp-wire"]),
];

/// Modules, each with the names that its sources must not mention outside of tests. `replication/src/lib.rs` has a diagram of the
/// modules of that crate.
const MODULE_RESTRICTIONS: &[(&str, &[&str])] = &[
    ("node/src/", &["crate::boot"]),
    (
        "node/services/membership/src/shelves/",
        &["crate::upkeep", "crate::context"],
    ),
    ("node/services/membership/src/upkeep/", &["crate::context"]),
    (
        "node/crates/storage/replication/src/members/",
        &["node::Node", "node::Replicator"],
    ),
    (
        "node/crates/storage/replication/src/requests/",
        &["node::Node", "node::Replicator", "crate::members"],
    ),
    (
        "node/crates/storage/replication/src/replicas/",
        &["node::Node", "node::Replicator", "crate::members", "crate::requests"],
    ),
    (
        "node/crates/storage/replication/src/peers/",
        &[
            "crate::node",
            "crate::members",
            "crate::requests",
            "crate::replicas",
            "crate::raft",
        ],
    ),
    (
        "node/crates/storage/replication/src/raft/",
        &[
            "crate::node",
            "crate::members",
            "crate::requests",
            "crate::replicas",
            "crate::peers",
        ],
    ),
    (
        "node/crates/storage/replication/src/rpc/",
        &[
            "crate::node",
            "crate::members",
            "crate::requests",
            "crate::replicas",
            "crate::peers",
            "crate::raft",
        ],
    ),
];

/// Crates that do no I/O and have no clock.
const PURE_CRATES: &[&str] = &[
    "mail-model",
    "mail-message",
    "mail-index",
    "line-wire",
    "imap-wire",
    "pop3-wire",
    "smtp-wire",
    "managesieve-wire",
    "ldap-wire",
    "ldap-tree",
    "jmap-wire",
    "jmap-email",
    "mail-html",
    "dav-wire",
    "vcard",
    "calendar",
    "itip",
    "jscalendar",
    "jscontact",
    "localization",
    "user-files",
    "sieve",
    "mailing-list",
    "bounce-reader",
    "spf",
    "dkim-canonical",
    "legacy-hash",
    "placement",
    "cluster-config",
    "admin-api",
];
const IMPURE_DEPENDENCIES: &[&str] = &["tokio", "tokio-rustls", "tokio-util", "futures", "axum", "nix", "rand"];

/// Dependencies of which a second version would mean a second C build or incompatible types.
const SINGLE_VERSION: &[&str] = &[
    "aws-lc-rs",
    "aws-lc-sys",
    "bytes",
    "librocksdb-sys",
    "minicbor",
    "openraft",
    "quinn",
    "rocksdb",
    "rustls",
    "serde",
    "tokio",
    "x509-parser",
    "zstd-sys",
];
const BANNED: &[&str] = &[
    "ring",
    "openssl-sys",
    "native-tls",
    "bincode",
    "sieve-rs",
    "indymilter",
    "milter",
];

/// The maximum number of lines of a file above its unit tests.
const PRODUCTION_LINES_MAX: usize = 800;

pub(crate) fn root() -> PathBuf {
    let node = Path::new(env!("CARGO_MANIFEST_DIR"));
    node.parent().expect("the node crate is in the workspace").to_owned()
}

/// Runs cargo offline on the workspace, and returns its output.
fn cargo(arguments: &[&str]) -> String {
    let mut command = Command::new(env!("CARGO"));
    let output = command
        .current_dir(root())
        .args(arguments)
        .args(["--locked", "--offline"])
        .output()
        .unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

/// A workspace crate, with its dependencies outside of tests.
struct Member {
    name: String,
    uses: BTreeSet<String>,
}

/// The workspace crates, as `cargo metadata` describes them.
pub(crate) fn packages() -> Vec<Value> {
    let metadata: Value = serde_json::from_str(&cargo(&["metadata", "--no-deps", "--format-version", "1"])).unwrap();
    metadata["packages"].as_array().unwrap().clone()
}

fn members() -> Vec<Member> {
    let text = |value: &Value| value.as_str().unwrap().to_owned();
    let member = |package: &Value| Member {
        name: text(&package["name"]),
        uses: package["dependencies"]
            .as_array()
            .unwrap()
            .iter()
            .filter(|dependency| dependency["kind"].is_null())
            .map(|dependency| text(&dependency["name"]))
            .collect(),
    };
    packages().iter().map(member).collect()
}

/// Returns (name, version, licence) of every package that is built, including those for tests and build scripts.
fn built_packages() -> BTreeSet<(String, String, String)> {
    let tree = [
        "tree",
        "--workspace",
        "--edges",
        "normal,build,dev",
        "--prefix",
        "none",
        "--format",
        "{p}|{l}",
    ];
    let package = |line: &str| {
        let (package, licence) = line.trim_end_matches(" (*)").split_once('|').unwrap();
        let mut words = package.split(' ');
        let mut word = || words.next().unwrap().to_owned();
        (word(), word(), licence.to_owned())
    };
    cargo(&tree)
        .lines()
        .filter(|line| !line.is_empty())
        .map(package)
        .collect()
}

/// All files below the project root, except tool output.
fn files() -> Vec<PathBuf> {
    let (mut files, mut pending_dirs) = (Vec::new(), vec![root()]);
    while let Some(dir) = pending_dirs.pop() {
        for entry in fs::read_dir(dir).unwrap() {
            let path = entry.unwrap().path();
            let name = path.file_name().unwrap().to_string_lossy().into_owned();
            // In a git worktree, `.git` is a file.
            if name == ".git" {
                continue;
            }
            if path.is_dir() {
                if name != "target" && name != "node_modules" {
                    pending_dirs.push(path);
                }
            } else if !name.ends_with(".swp") && name != "rocksdb.toml" {
                files.push(path);
            }
        }
    }
    assert!(files.len() > 50, "the project has more files than {files:?}");
    files
}

/// Text files as (path below the root, contents).
pub(crate) fn texts() -> impl Iterator<Item = (String, String)> {
    let root = root();
    files().into_iter().filter_map(move |path| {
        let text = fs::read_to_string(&path).ok()?;
        Some((path.strip_prefix(&root).unwrap().display().to_string(), text))
    })
}

pub(crate) fn sources() -> impl Iterator<Item = (String, String)> {
    texts().filter(|(path, _)| path.ends_with(".rs"))
}

/// Fails with all findings at once.
pub(crate) fn assert_no_findings(rule: &str, findings: Vec<String>) {
    assert!(findings.is_empty(), "{rule}:\n  {}", findings.join("\n  "));
}

#[test]
fn crate_dependencies_follow_the_layering() {
    let members = members();
    let workspace_crates: BTreeSet<&String> = members.iter().map(|member| &member.name).collect();
    let mut findings = Vec::new();
    for (name, _) in CRATE_DEPENDENCIES {
        assert!(
            workspace_crates.contains(&(*name).to_owned()),
            "there is no crate {name}"
        );
    }
    for member in &members {
        let Some((_, allowed)) = CRATE_DEPENDENCIES.iter().find(|(name, _)| *name == member.name) else {
            continue;
        };
        let forbidden = member
            .uses
            .iter()
            .filter(|name| workspace_crates.contains(name) && !allowed.contains(&name.as_str()));
        findings.extend(forbidden.map(|name| format!("{} -> {name}", member.name)));
    }
    assert_no_findings("these crates name what they must not know", findings);
}

#[test]
fn service_dependencies_follow_the_layering() {
    let members = members();
    let is_service = |name: &str| root().join("node/services").join(name).exists();
    let is_guarded = |name: &str| is_service(name) || ["node", "imap-wire", "pop3-wire", "smtp-wire"].contains(&name);
    let mut findings = Vec::new();
    for member in members.iter().filter(|member| is_service(&member.name)) {
        let listed = SERVICE_DEPENDENCIES.iter().find(|(name, _)| *name == member.name);
        let (_, allowed) = listed.unwrap_or_else(|| panic!("SERVICE_DEPENDENCIES lacks {}", member.name));
        let forbidden = member
            .uses
            .iter()
            .filter(|name| is_guarded(name) && !allowed.contains(&name.as_str()));
        findings.extend(forbidden.map(|name| format!("{} -> {name}", member.name)));
    }
    // A new admin call recompiles only these services.
    let callers = ["admin", "web"];
    let lower_services = members
        .iter()
        .filter(|member| is_service(&member.name) && !callers.contains(&member.name.as_str()));
    findings.extend(
        lower_services
            .filter(|member| member.uses.contains("admin-api"))
            .map(|member| format!("{} -> admin-api", member.name)),
    );
    assert_no_findings("these services name what they must not know", findings);
    let smtp = members.iter().find(|member| member.name == "smtp-server").unwrap();
    assert!(
        !smtp.uses.contains("mailstore"),
        "only `delivery` hands mail to the store"
    );
}

#[test]
fn module_dependencies_follow_the_layering() {
    for (module_path, names) in MODULE_RESTRICTIONS {
        let is_in_module = |(path, _): &(String, String)| path.starts_with(module_path) && !path.contains("tests");
        let files: Vec<_> = sources().filter(is_in_module).collect();
        assert!(!files.is_empty(), "there is no room {module_path}");
        let names: Vec<_> = names.iter().map(|name| (*name).to_owned()).collect();
        assert_no_findings(
            "these lines name what their room must not know",
            lines_with(files.into_iter(), &names),
        );
    }
}

/// A handle that comes straight from the store has the owner's rights, whoever asks.
#[test]
fn protocols_open_accounts_only_through_access() {
    let servers = ["imap-server", "jmap-server", "dav-server"].map(|name| format!("node/services/{name}/src/"));
    let mut findings = Vec::new();
    for (path, text) in sources() {
        if servers.iter().any(|dir| path.starts_with(dir)) && !path.contains("tests") {
            let (production, _) = text.split_once("#[cfg(test)]\nmod tests").unwrap_or((&text, ""));
            let code: String = production.split_whitespace().collect();
            let calls = ["store.account(", "store().account(", ".acting_as(", ".store_grants("];
            let found = calls.iter().filter(|call| code.contains(**call));
            findings.extend(found.map(|call| format!("{path}: {call}")));
        }
    }
    assert_no_findings("these files bypass `mailbox::Access`", findings);
}

#[test]
fn reserved_dependencies_are_used_only_by_their_crates() {
    let mut findings = Vec::new();
    for member in members() {
        for (dependency, crates) in RESERVED_DEPENDENCIES {
            if member.uses.contains(*dependency) && !crates.contains(&member.name.as_str()) {
                findings.push(format!(
                    "{} uses {dependency}, which belongs to {}",
                    member.name,
                    crates.join(", ")
                ));
            }
        }
        if PURE_CRATES.contains(&member.name.as_str()) {
            let impure = IMPURE_DEPENDENCIES
                .iter()
                .filter(|dependency| member.uses.contains(**dependency));
            findings.extend(impure.map(|dependency| format!("{} does no I/O, but uses {dependency}", member.name)));
        }
    }
    assert_no_findings("dependencies out of place", findings);
}

#[test]
fn the_shipped_programs_have_no_features_for_tests() {
    let tree = cargo(&[
        "tree", "-p", "node", "-p", "cli", "--edges", "normal", "--prefix", "none", "--format", "{p}|{f}",
    ]);
    assert!(tree.contains("\nmailstore "), "{tree}");
    let has_test_feature = |line: &&str| {
        let (_, features) = line.trim_end_matches(" (*)").split_once('|').unwrap_or_default();
        features
            .split(',')
            .any(|feature| ["testing", "simulation", "test-util", "fuzzing"].contains(&feature))
    };
    assert_no_findings(
        "crates with features for tests",
        tree.lines().filter(has_test_feature).map(str::to_owned).collect(),
    );
}

#[test]
fn every_dependency_has_an_allowed_licence() {
    let deny = fs::read_to_string(root().join("deny.toml")).unwrap();
    let (_, list) = deny.split_once("allow = [").unwrap();
    let (list, _) = list.split_once(']').unwrap();
    let allowed: BTreeSet<&str> = list.split('"').skip(1).step_by(2).collect();
    assert!(allowed.contains("MIT") && !allowed.contains("GPL-3.0-only"));
    let disallowed = built_packages()
        .into_iter()
        .filter(|(_, _, licence)| !satisfies_licence(licence, &allowed));
    assert_no_findings(
        "licences that deny.toml does not allow",
        disallowed
            .map(|(name, _, licence)| format!("{name}: {licence}"))
            .collect(),
    );
}

#[test]
fn no_dependency_is_banned_or_from_a_second_source() {
    let deny = fs::read_to_string(root().join("deny.toml")).unwrap();
    let (_, list) = deny.split_once("\ndeny = [").unwrap();
    let (list, _) = list.split_once(']').unwrap();
    let banned: BTreeSet<&str> = list.split('"').skip(1).step_by(2).collect();
    assert!(banned.contains("openssl-sys"));
    let built = built_packages().into_iter().map(|(name, ..)| name);
    let built = built.filter(|name| banned.contains(name.as_str()));
    assert_no_findings("crates that deny.toml bans", built.collect());
    let lock_file = fs::read_to_string(root().join("Cargo.lock")).unwrap();
    let sources = lock_file.lines().filter_map(|line| line.strip_prefix("source = "));
    let sources = Vec::from_iter(BTreeSet::from_iter(sources));
    assert!(
        matches!(sources[..], [only] if only.starts_with("\"registry+")),
        "{sources:?}"
    );
}

/// Whether `allowed` satisfies an SPDX expression. A slash is the legacy spelling of OR. An unparsable expression fails.
fn satisfies_licence(expression: &str, allowed: &BTreeSet<&str>) -> bool {
    let spaced = expression.replace('/', " OR ").replace('(', " ( ").replace(')', " ) ");
    let words: Vec<&str> = spaced.split_whitespace().collect();
    let mut position = 0;
    any_of(&words, &mut position, allowed) == Some(true) && position == words.len()
}

fn any_of(words: &[&str], position: &mut usize, allowed: &BTreeSet<&str>) -> Option<bool> {
    let mut is_satisfied = all_of(words, position, allowed)?;
    while words.get(*position) == Some(&"OR") {
        *position += 1;
        is_satisfied |= all_of(words, position, allowed)?;
    }
    Some(is_satisfied)
}

fn all_of(words: &[&str], position: &mut usize, allowed: &BTreeSet<&str>) -> Option<bool> {
    let mut is_satisfied = single_term(words, position, allowed)?;
    while words.get(*position) == Some(&"AND") {
        *position += 1;
        is_satisfied &= single_term(words, position, allowed)?;
    }
    Some(is_satisfied)
}

fn single_term(words: &[&str], position: &mut usize, allowed: &BTreeSet<&str>) -> Option<bool> {
    let word = *words.get(*position)?;
    *position += 1;
    if word == "(" {
        let is_satisfied = any_of(words, position, allowed)?;
        *position += 1;
        return (words.get(*position - 1) == Some(&")")).then_some(is_satisfied);
    }
    if words.get(*position) == Some(&"WITH") {
        let exception = words.get(*position + 1)?;
        *position += 2;
        return Some(allowed.contains(format!("{word} WITH {exception}").as_str()));
    }
    Some(allowed.contains(word))
}

#[test]
fn spdx_expressions_are_evaluated_correctly() {
    let allowed = BTreeSet::from(["MIT", "ISC", "Apache-2.0 WITH LLVM-exception"]);
    for accepted in [
        "MIT",
        "GPL/MIT",
        "GPL OR MIT",
        "MIT AND ISC",
        "(GPL OR MIT) AND ISC",
        "Apache-2.0 WITH LLVM-exception OR GPL",
    ] {
        assert!(satisfies_licence(accepted, &allowed), "{accepted}");
    }
    for rejected in [
        "",
        "GPL",
        "MIT AND GPL",
        "GPL OR Apache-2.0",
        "(GPL AND MIT) OR GPL",
        "MIT OR",
        "(MIT",
        "(MIT ISC",
        "MIT MIT",
    ] {
        assert!(!satisfies_licence(rejected, &allowed), "{rejected}");
    }
}

#[test]
fn no_duplicate_versions_or_banned_dependencies() {
    let mut versions: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for (name, version, _) in built_packages() {
        versions.entry(name).or_default().insert(version);
    }
    assert!(versions.contains_key("rustls") && versions.contains_key("rocksdb"));
    let duplicated = SINGLE_VERSION.iter().filter_map(|name| {
        versions
            .get(*name)
            .filter(|found| found.len() > 1)
            .map(|found| (name, found))
    });
    let mut findings: Vec<String> = duplicated.map(|(name, found)| format!("{name} in {found:?}")).collect();
    findings.extend(
        BANNED
            .iter()
            .filter(|name| versions.contains_key(**name))
            .map(|name| format!("{name} is banned")),
    );
    let deny = fs::read_to_string(root().join("deny.toml")).unwrap();
    let missing_from_deny = BANNED.iter().filter(|name| !deny.contains(&format!("\"{name}\"")));
    findings.extend(missing_from_deny.map(|name| format!("deny.toml does not ban {name}")));
    assert_no_findings("dependencies", findings);
}

/// Returns the public constants of a `limits.rs`, and the constants that its table lists.
fn limits_of(text: &str) -> (BTreeSet<&str>, BTreeSet<&str>) {
    let declared = text.lines().filter(|line| line.starts_with("pub"));
    let declared = declared.filter_map(|line| Some(line.split_once("const ")?.1.split_once(':')?.0));
    let table = text.rsplit_once("limits_table!(").map_or("", |(_, table)| table);
    let (_, names) = table.split_once(':').unwrap_or_default();
    let (names, _) = names.split_once(");").unwrap_or_default();
    // The title of the table may itself contain a colon.
    let names = names.rsplit_once(':').map_or(names, |(_, names)| names);
    let listed = names.split(',').filter_map(|entry| entry.split_whitespace().next());
    (declared.filter(|name| !name.contains(' ')).collect(), listed.collect())
}

#[test]
fn every_limit_is_shown_to_the_administrator() {
    let limits = node::every_limit();
    let mut findings = Vec::new();
    let mut files = 0;
    for (path, text) in sources() {
        let is_test_file =
            ["benches/", "chaos-tests/"].iter().any(|dir| path.starts_with(dir)) || path.contains("tests/");
        if !path.ends_with("limits.rs") || is_test_file {
            continue;
        }
        files += 1;
        let (declared, listed) = limits_of(&text);
        let missing = declared.symmetric_difference(&listed);
        findings
            .extend(missing.map(|name| format!("{path}: {name} stands above or in limits_table!, and not in both")));
        // The tool lists its own limits and those of two crates that the node does not use.
        let of_tool = [
            "cli/src/",
            "node/crates/import/mail-files/",
            "node/crates/import/mailman/",
        ];
        let is_of_tool = of_tool.iter().any(|dir| path.starts_with(dir));
        let is_shown = |name: &str| limits.iter().any(|limit| limit.constant == name);
        let unshown = declared.iter().filter(|name| !is_of_tool && !is_shown(name));
        findings.extend(unshown.map(|name| format!("{path}: every_limit of the node does not show {name}")));
    }
    assert!(files >= 16, "{files} files");
    let undocumented = limits.iter().filter(|limit| limit.protects.is_empty());
    findings.extend(undocumented.map(|limit| format!("{} {}: nothing says what it is for", limit.part, limit.name)));
    assert_no_findings("bounds that no administrator sees", findings);
}

#[test]
fn limit_missing_from_its_table_is_detected() {
    let text = "pub const A: u8 = 1;\npub(crate) const B: u8 = 2;\nconst C: u8 = 3;\npub const fn d() {}\n\
                mail_model::limits_table!(\"x: y\": A,\n    E);\n";
    let (declared, listed) = limits_of(text);
    assert_eq!(
        (declared, listed),
        (BTreeSet::from(["A", "B"]), BTreeSet::from(["A", "E"]))
    );
}

/// Words that mark a constant's name as a limit.
const LIMIT_WORDS: &[&str] = &[
    "AFTER",
    "BYTES",
    "CONCURRENCY",
    "DELAY",
    "EVERY",
    "INTERVAL",
    "KEPT",
    "MAX",
    "MIN",
    "ONCE",
    "PER",
    "ROWS",
    "TIMEOUT",
    "TRIED",
    "TTL",
    "WITHIN",
];
/// Constants that are named like limits but are fixed by formats, units or other constants.
const NOT_LIMITS: &[(&str, &[&str])] = &[
    ("cli/src/bootstrap/mod.rs", &["SHOWN_PATHS_MAX"]),
    ("cli/src/bootstrap/pki.rs", &["BACKDATE_PERIOD", "DAY"]),
    ("cli/src/bootstrap/recovery.rs", &["KEY_BYTES"]),
    ("node/crates/storage/backup-archive/src/base.rs", &["LIST_ENTRY_BYTES"]),
    ("node/crates/storage/backup-archive/src/frame.rs", &["HASH_BYTES"]),
    (
        "node/crates/storage/backup-archive/src/key.rs",
        &["P256_POINT_BYTES", "X25519_POINT_BYTES"],
    ),
    ("node/crates/storage/backup-archive/src/pack.rs", &["TABLE_ROW_BYTES"]),
    (
        "node/crates/storage/backup-archive/src/piece_table.rs",
        &["ENTRY_BYTES"],
    ),
    (
        "node/crates/protocols/imap-wire/src/syntax/date.rs",
        &["SECONDS_PER_DAY"],
    ),
    ("node/crates/protocols/jmap-wire/src/arguments.rs", &["INT_MAX"]),
    (
        "node/crates/protocols/jmap-wire/src/budget.rs",
        &["ALLOCATION_BYTES", "OBJECT_NODE_BYTES"],
    ),
    ("node/crates/protocols/jmap-wire/src/json.rs", &["VALUE_BYTES"]),
    ("node/services/jmap-server/src/contacts/media.rs", &["DIGEST_BYTES"]),
    ("node/crates/mail/mailing-list/src/field.rs", &["WORD_BYTES"]),
    (
        "node/crates/storage/mail-index/src/dictionary.rs",
        &["WORD_OVERHEAD_BYTES"],
    ),
    ("node/crates/storage/mail-index/src/format.rs", &["PREFIX_BYTES"]),
    ("node/crates/mail/mail-message/src/text_match.rs", &["BLOCK_BYTES"]),
    (
        "node/crates/storage/mailstore/src/front/message_bytes.rs",
        &["BLOCK_BYTES"],
    ),
    ("node/crates/protocols/pop3-wire/src/crlf.rs", &["BLOCK_BYTES"]),
    (
        "node/crates/storage/replication/src/peers/liveness.rs",
        &["INTERVAL", "RETRY_DELAY", "TIMEOUT", "OVERLOADED_TIMEOUT"],
    ),
    (
        "node/crates/storage/replication/src/peers/overload.rs",
        &["DELAY", "WINDOW"],
    ),
    (
        "node/crates/storage/mail-index/src/front_coding.rs",
        &["BLOCK_BYTES", "SHARED_BYTES_MAX"],
    ),
    ("node/crates/storage/mail-index/src/gram_filter.rs", &["GRAM_BYTES"]),
    ("node/crates/storage/mail-index/src/postings.rs", &["LONG_LIST_MIN"]),
    ("node/crates/mail/mail-message/src/reader.rs", &["DEFAULT_TYPE_BYTES"]),
    ("node/crates/mail/mail-message/src/write/trace.rs", &["FOLD_BYTES"]),
    ("node/crates/base/mail-model/src/calendar.rs", &["SECONDS_PER_DAY"]),
    (
        "node/crates/storage/mailstore/src/front/saved_views.rs",
        &["HASH_BYTES", "HEADER_BYTES"],
    ),
    (
        "node/crates/storage/mailstore/src/query/hot_page.rs",
        &["PACKED_ROW_BYTES"],
    ),
    (
        "node/crates/storage/mailstore/src/record/message.rs",
        &["HOT_ROW_BYTES_MAX", "HOT_ROW_BYTES_MIN"],
    ),
    (
        "node/crates/storage/replication/src/raft/snapshot/receive.rs",
        &["HASH_BYTES"],
    ),
    ("node/crates/storage/replication/src/record.rs", &["ROW_CAPACITY_BYTES"]),
    ("node/crates/storage/shelf/src/encode.rs", &["OP_BYTES"]),
    ("node/crates/storage/shelf/src/engine.rs", &["OP_OVERHEAD_BYTES"]),
    (
        "node/crates/storage/shelf/src/high_water.rs",
        &["CHECKED_BYTES", "SLOT_BYTES"],
    ),
    ("node/crates/storage/shelf/src/incident.rs", &["REPAIR_COUNT_WINDOW"]),
    ("node/crates/storage/shelf/src/key.rs", &["PREFIX_BYTES"]),
    ("node/crates/storage/shelf/src/log_damage.rs", &["DISK_SECTOR_BYTES"]),
    (
        "node/crates/storage/shelf/src/log_records.rs",
        &["BLOCK_BYTES", "HEADER_BYTES"],
    ),
    (
        "node/crates/storage/shelf/src/manifest.rs",
        &["BLOB_FILE_OVERHEAD_BYTES"],
    ),
    ("node/crates/storage/shelf/src/mem_engine.rs", &["UNDOABLE_BATCHES_MAX"]),
    ("node/crates/storage/shelf/src/packs/files.rs", &["FOLIO_BYTES_MAX"]),
    (
        "node/crates/storage/shelf/src/packs/format.rs",
        &["FIXED_HEADER_BYTES", "HEADER_BYTES_PER_PIECE"],
    ),
    ("node/crates/storage/shelf/src/piece.rs", &["HEADER_BYTES"]),
    ("node/crates/storage/shelf/src/record.rs", &["HEADER_BYTES"]),
    ("node/crates/storage/shelf/src/state_cache.rs", &["ROW_OVERHEAD_BYTES"]),
    (
        "node/crates/protocols/smtp-wire/src/reply.rs",
        &["LINE_OVERHEAD_BYTES", "TEXT_BYTES_MAX"],
    ),
    (
        "node/crates/import/mail-transfer/src/source/download_log.rs",
        &["CHECKSUM_BYTES"],
    ),
    ("node/services/auth/src/argon2id.rs", &["HASH_BYTES"]),
    ("node/services/auth/src/scram.rs", &["KEY_BYTES"]),
    ("node/services/mail-reports/src/outgoing/message.rs", &["LINE_BYTES"]),
    (
        "node/services/net/src/proxy.rs",
        &["FIXED_HEADER_BYTES", "VERSION_1_LINE_BYTES"],
    ),
];

/// Returns the constants above the tests of a file that are limits by their type or name.
fn stray_limits(text: &str) -> BTreeSet<&str> {
    let (production, _) = text.split_once("#[cfg(test)]\nmod tests").unwrap_or((text, ""));
    let constants = production
        .lines()
        .filter_map(|line| line.split_once("const ")?.1.split_once(": "));
    let is_bound = |(name, rest): &(&str, &str)| {
        let is_number = ["u16", "u32", "u64", "usize", "i32", "i64"]
            .iter()
            .any(|kind| rest.starts_with(kind));
        let has_word = name.split('_').any(|word| LIMIT_WORDS.contains(&word));
        rest.starts_with("Duration") || is_number && has_word
    };
    constants.filter(is_bound).map(|(name, _)| name).collect()
}

#[test]
fn limits_are_defined_in_limits_files() {
    let mut findings = Vec::new();
    for (path, text) in sources() {
        let is_test_file = path.contains("tests")
            || path.ends_with("/testing.rs")
            || path.ends_with("/transcript.rs")
            || path.contains("/node-testing/");
        let is_product_file = ["cli/", "cluster-config/", "node/"]
            .iter()
            .any(|dir| path.starts_with(dir));
        if path.ends_with("limits.rs") || is_test_file || !is_product_file {
            continue;
        }
        let exempt = NOT_LIMITS.iter().find(|(file, _)| *file == path);
        let exempt: BTreeSet<&str> = exempt.into_iter().flat_map(|(_, names)| *names).copied().collect();
        let found = stray_limits(&text);
        findings.extend(
            found
                .difference(&exempt)
                .map(|name| format!("{path}: {name} belongs to a limits.rs")),
        );
        findings.extend(
            exempt
                .difference(&found)
                .map(|name| format!("{path}: there is no {name} any more")),
        );
    }
    assert_no_findings("bounds that no administrator sees", findings);
}

#[test]
fn limit_is_recognized_by_type_and_name() {
    let text = "const GRACE: Duration = Duration::ZERO;\npub(crate) const ROWS_MAX: usize = 1;\nconst KIND: u8 = 1;\n\
                const TEXT_MAX: &str = \"\";\nconst fn a(b: u8) {}\n#[cfg(test)]\nmod tests {\nconst TESTS_MAX: u64 = 1;\n";
    assert_eq!(stray_limits(text), BTreeSet::from(["GRACE", "ROWS_MAX"]));
}

#[test]
fn every_source_file_starts_with_a_module_doc() {
    let undocumented = sources().filter(|(_, text)| !text.starts_with("//! ") && !text.starts_with("#!["));
    assert_no_findings(
        "files that do not begin with //!",
        undocumented.map(|(path, _)| path).collect(),
    );
}

#[test]
fn no_source_file_exceeds_the_line_limit() {
    let lines = |text: &str| {
        text.lines()
            .take_while(|line| !line.starts_with("#[cfg(test)]"))
            .count()
    };
    let long = sources().filter(|(path, text)| path.contains("src/") && lines(text) > PRODUCTION_LINES_MAX);
    assert_no_findings(
        "files with more than 800 lines above their tests",
        long.map(|(path, _)| path).collect(),
    );
}

/// Joins search strings from two halves. This file is searched too, so it must not contain them in one piece.
fn needles(halves: &[(&str, &str)]) -> Vec<String> {
    halves.iter().map(|(front, back)| format!("{front}{back}")).collect()
}

fn lines_with(files: impl Iterator<Item = (String, String)>, needles: &[String]) -> Vec<String> {
    let mut found = Vec::new();
    for (path, text) in files {
        for (number, line) in text.lines().enumerate() {
            if needles.iter().any(|needle| line.contains(needle.as_str())) {
                found.push(format!("{path}:{}: {}", number + 1, line.trim()));
            }
        }
    }
    found
}

#[test]
fn async_trait_is_used_only_for_a_foreign_trait() {
    let files = sources().filter(|(path, _)| !path.ends_with("backup-archive/src/destination/s3/transport.rs"));
    assert_no_findings(
        "traits that should return `BoxFuture`",
        lines_with(files, &needles(&[("async_", "trait]")])),
    );
}

#[test]
fn no_unfinished_markers_or_skipped_tests() {
    let markers = needles(&[
        ("todo", "!("),
        ("unimplemented", "!("),
        ("#[ig", "nore"),
        ("TO", "DO"),
        ("FIX", "ME"),
    ]);
    // iCalendar's name for a task is not a marker.
    let files = sources().map(|(path, text)| (path, text.replace("VTODO", "")));
    assert_no_findings("unfinished", lines_with(files, &markers));
}

/// Returns `file` and the files of all modules below it. `dir` is the directory of its child modules.
fn module_files(file: &Path, dir: &Path) -> Vec<PathBuf> {
    let text = fs::read_to_string(file).unwrap();
    let children = text
        .lines()
        .filter(|line| line.starts_with("mod ") || line.starts_with("pub"))
        .filter_map(|line| line.strip_suffix(';')?.split_once("mod "));
    let mut files = vec![file.to_owned()];
    for (_, name) in children {
        let child_dir = dir.join(name);
        let candidates = [child_dir.with_extension("rs"), child_dir.join("mod.rs")];
        if let Some(child) = candidates.iter().find(|path| path.exists()) {
            files.extend(module_files(child, &child_dir));
        }
    }
    files
}

/// Cargo would skip such tests without a warning.
#[test]
fn targets_without_a_test_program_contain_no_tests() {
    let packages = packages();
    let targets = packages
        .iter()
        .flat_map(|package| package["targets"].as_array().unwrap());
    // `make` selects the targets of these tiers by name.
    let is_tier = |target: &Value| {
        target["kind"][0] == "test" && matches!(target["name"].as_str(), Some("system" | "corpus" | "long"))
    };
    let untested = targets.filter(|target| target["test"] == false && !is_tier(target));
    let files: Vec<PathBuf> = untested
        .map(|target| Path::new(target["src_path"].as_str().unwrap()))
        .flat_map(|file| module_files(file, file.parent().unwrap()))
        .collect();
    assert!(files.iter().any(|file| file.ends_with("smtp-server/src/context.rs")));
    let texts = files
        .iter()
        .map(|file| (file.display().to_string(), fs::read_to_string(file).unwrap()));
    let attributes = ["#[test]", "#[tokio::test", "#[cfg(test)]"].map(str::to_owned);
    assert_no_findings(
        "tests that never run, because their target has `test = false`",
        lines_with(texts, &attributes),
    );
}

#[test]
fn no_file_names_a_machine_of_ours_or_a_registry() {
    let host_names = needles(&[
        ("/ro", "ot/"),
        ("/ho", "me/"),
        ("/wo", "rk/"),
        ("/Us", "ers/"),
        ("crates", ".io"),
        ("pypi", ".org"),
        ("npmjs", ".com"),
    ]);
    // Skip `Cargo.lock`, in which Cargo records the source of each package. Recordings list their accounts' Unix home directories.
    let is_exempt = |path: &str| path.ends_with("Cargo.lock") || path.starts_with("chaos-tests/released/");
    let checked_files = texts().filter(|(path, _)| !is_exempt(path));
    assert_no_findings(
        "places that only one machine has",
        lines_with(checked_files, &host_names),
    );
}
