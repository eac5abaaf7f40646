//! The directory: domains, addresses, aliases, catch-alls, and policy.

use cluster_directory::limits::{
    ACCOUNT_ADDRESSES_MAX, ALIAS_TARGETS_MAX, EXPANSION_DEPTH_MAX, EXPANSION_RECIPIENTS_MAX, PAGE_ROWS_MAX,
};
use cluster_directory::testing::{address, address_targets, bootstrap_command, credential, domain};
use cluster_directory::{
    AddAccount, AddAddress, AddAlias, AddDomain, AddDomainAlias, DirectoryCommand, DisableAccount, PolicyChange,
    RemoveAccount, RemoveAddress, RemoveAlias, RemoveDomain, RemoveDomainAlias, SetCatchAll, SetPolicy, Target,
};
use mail_model::AccountId;

use crate::golden::recorder::{EncodedCommand, Recorder};

const ANN: AccountId = AccountId(1);
const BOB: AccountId = AccountId(2);

pub(super) fn script(log: &mut Recorder) {
    log.describe("there is no cluster yet");
    for command in [
        add_domain("a.org"),
        RemoveDomain {
            domain: domain("a.org"),
        }
        .into(),
        domain_alias("b.org", "a.org"),
        RemoveDomainAlias { alias: domain("b.org") }.into(),
        add_account("ann@a.org"),
        alias("info@a.org", &["ann@a.org"]),
        remove_alias("info@a.org", &[]),
        catch_all("a.org", None),
        policy(Vec::new()),
        add_address(ANN, "x@a.org"),
        remove_address(ANN, "x@a.org"),
    ] {
        log.expect_unchanged(command);
    }
    log.expect_changed(bootstrap_command());
    domains(log);
    addresses(log);
    aliases(log);
    catch_alls_and_policy(log);
    removals(log);
    bounds(log);
}

fn add_domain(name: &str) -> DirectoryCommand {
    AddDomain { domain: domain(name) }.into()
}

fn domain_alias(alias: &str, of: &str) -> DirectoryCommand {
    let (alias, of) = (domain(alias), domain(of));
    AddDomainAlias {
        alias,
        target_domain: of,
    }
    .into()
}

fn add_account(name: &str) -> DirectoryCommand {
    AddAccount {
        address: address(name),
        credentials: vec![credential("secret")],
        quota_bytes: None,
    }
    .into()
}

fn add_address(account: AccountId, name: &str) -> DirectoryCommand {
    let address = address(name);
    AddAddress { account, address }.into()
}

fn remove_address(account: AccountId, name: &str) -> DirectoryCommand {
    let address = address(name);
    RemoveAddress { account, address }.into()
}

fn alias(name: &str, targets: &[&str]) -> DirectoryCommand {
    let (address, targets) = (address(name), address_targets(targets));
    AddAlias { address, targets }.into()
}

fn remove_alias(name: &str, targets: &[&str]) -> DirectoryCommand {
    let (address, targets) = (address(name), address_targets(targets));
    RemoveAlias { address, targets }.into()
}

fn catch_all(name: &str, target: Option<Target>) -> DirectoryCommand {
    let domain = domain(name);
    SetCatchAll { domain, target }.into()
}

fn policy(changes: Vec<PolicyChange>) -> DirectoryCommand {
    SetPolicy { changes }.into()
}

fn domains(log: &mut Recorder) {
    log.describe("domains have other names, one deep");
    log.expect_changed(add_domain("a.org"));
    log.expect_changed(add_domain("b\u{fc}cher.example"));
    log.expect_changed(domain_alias("b.org", "a.org"));
    for command in [
        add_domain("A.org"),
        add_domain("b.org"),
        domain_alias("b.org", "a.org"),
        domain_alias("c.org", "b.org"),
        domain_alias("c.org", "none.org"),
        RemoveDomainAlias { alias: domain("a.org") }.into(),
        RemoveDomainAlias { alias: domain("c.org") }.into(),
        RemoveDomain {
            domain: domain("a.org"),
        }
        .into(),
        RemoveDomain {
            domain: domain("b.org"),
        }
        .into(),
        RemoveDomain {
            domain: domain("c.org"),
        }
        .into(),
    ] {
        log.expect_unchanged(command);
    }
}

fn addresses(log: &mut Recorder) {
    log.describe("an address leads to one account");
    for name in [
        "ann@a.org",
        "bob@a.org",
        "J\u{f6}rg@b\u{fc}cher.example",
        "\"a b\"@a.org",
    ] {
        log.outcome(add_account(name));
    }
    log.expect_changed(add_address(ANN, "ann+x@a.org"));
    log.expect_changed(add_address(ANN, "ann+x@a.org"));
    log.expect_changed(add_address(ANN, "second@xn--bcher-kva.example"));
    for command in [
        add_address(ANN, "bob@a.org"),
        add_address(ANN, "ann@b.org"),
        add_address(ANN, "ann@none.org"),
        add_address(AccountId(99), "x@a.org"),
        remove_address(ANN, "bob@a.org"),
        remove_address(BOB, "bob@a.org"),
        remove_address(AccountId(99), "bob@a.org"),
        RemoveDomain {
            domain: domain("a.org"),
        }
        .into(),
    ] {
        log.expect_unchanged(command);
    }
    log.describe("the next address takes the place of the first one");
    log.expect_changed(remove_address(ANN, "ann@a.org"));
    log.expect_changed(add_address(ANN, "ann@a.org"));
    log.describe("an address that no front node lets through is taken as it comes");
    log.apply(EncodedCommand::directory(add_address(BOB, "odd@a.org")).replace_bytes(b"odd", b"ODD"));
}

fn aliases(log: &mut Recorder) {
    log.describe("aliases name what exists, and never lead back");
    log.expect_changed(alias("info@a.org", &["ann@a.org", "BOB@b.org", "ann@a.org"]));
    log.expect_changed(alias("info@a.org", &["bob@a.org"]));
    log.expect_changed(alias("team@a.org", &["info@a.org"]));
    let (address, targets) = (address("ids@a.org"), vec![Target::Account(ANN), Target::Account(BOB)]);
    log.expect_changed(AddAlias { address, targets });
    for command in [
        alias("new@a.org", &[]),
        alias("new@a.org", &["new@a.org"]),
        alias("new@a.org", &["new@b.org"]),
        alias("info@a.org", &["team@a.org"]),
        alias("new@a.org", &["nobody@a.org"]),
        alias("new@a.org", &["ann@none.org"]),
        alias("new@b.org", &["ann@a.org"]),
        alias("new@none.org", &["ann@a.org"]),
        alias("ann@a.org", &["bob@a.org"]),
        add_account("info@a.org"),
        remove_alias("new@a.org", &[]),
        remove_alias("info@a.org", &["team@a.org"]),
        remove_alias("info@a.org", &["ann@a.org", "ann@a.org"]),
        remove_alias("info@a.org", &[]),
        remove_alias("info@a.org", &["ann@a.org", "bob@a.org"]),
    ] {
        log.expect_unchanged(command);
    }
    log.describe("a target goes by any name of its account");
    log.expect_changed(remove_alias("ids@a.org", &["second@b\u{fc}cher.example"]));
    log.expect_changed(remove_alias("ids@a.org", &["bob@b.org"]));
}

fn catch_alls_and_policy(log: &mut Recorder) {
    log.describe("catch-alls and the postmaster name somebody");
    let target_named = |name: &str| Some(address_targets(&[name]).remove(0));
    for target in [
        target_named("ann@b.org"),
        Some(Target::Account(BOB)),
        None,
        target_named("team@a.org"),
    ] {
        log.expect_changed(catch_all("a.org", target.clone()));
        log.expect_changed(policy(vec![PolicyChange::Postmaster(target)]));
    }
    let detail = |name: &str, on| PolicyChange::Detail {
        domain: domain(name),
        on,
    };
    log.describe("changes of policy happen together or not at all");
    log.expect_changed(policy(Vec::new()));
    log.expect_changed(policy(vec![
        PolicyChange::DefaultQuotaBytes(Some(5)),
        PolicyChange::DefaultDomain(None),
        detail("a.org", false),
        detail("a.org", true),
        PolicyChange::DefaultQuotaBytes(None),
        PolicyChange::DefaultDomain(Some(domain("b\u{fc}cher.example"))),
    ]));
    log.expect_changed(policy(vec![detail("a.org", false); PAGE_ROWS_MAX]));
    for command in [
        catch_all("b.org", None),
        catch_all("none.org", None),
        catch_all("a.org", target_named("nobody@a.org")),
        catch_all("a.org", Some(Target::Account(AccountId(99)))),
        policy(vec![
            PolicyChange::DefaultQuotaBytes(Some(9)),
            PolicyChange::Postmaster(target_named("nobody@a.org")),
        ]),
        policy(vec![PolicyChange::DefaultDomain(Some(domain("b.org")))]),
        policy(vec![detail("none.org", true)]),
        policy(vec![detail("a.org", true); PAGE_ROWS_MAX + 1]),
    ] {
        log.expect_unchanged(command);
    }
}

fn removals(log: &mut Recorder) {
    log.describe("what is named stays, whoever names it");
    log.expect_unchanged(remove_alias("team@a.org", &[]));
    log.expect_changed(policy(vec![PolicyChange::Postmaster(Some(Target::Account(ANN)))]));
    log.expect_unchanged(remove_alias("team@a.org", &[]));
    log.expect_unchanged(RemoveAccount { account: ANN });
    log.expect_unchanged(RemoveAccount { account: BOB });
    log.expect_unchanged(remove_address(ANN, "ann@a.org"));
    log.describe("what nobody names any more goes, domains last");
    log.expect_changed(policy(vec![PolicyChange::Postmaster(None)]));
    log.expect_changed(catch_all("a.org", Some(Target::Account(ANN))));
    log.expect_unchanged(RemoveAccount { account: ANN });
    log.expect_changed(remove_alias("team@a.org", &["info@a.org"]));
    log.expect_changed(remove_alias("info@a.org", &["bob@a.org"]));
    log.expect_changed(catch_all("a.org", None));
    log.expect_changed(remove_alias("info@a.org", &[]));
    log.expect_changed(RemoveAccount { account: AccountId(3) });
    log.expect_unchanged(DisableAccount { account: AccountId(3) });
    log.expect_changed(remove_address(ANN, "second@b\u{fc}cher.example"));
    log.expect_changed(RemoveDomain {
        domain: domain("b\u{fc}cher.example"),
    });
    log.expect_changed(RemoveDomainAlias { alias: domain("b.org") });
    log.expect_changed(add_domain("c.org"));
    let target = Some(Target::Account(ANN));
    log.expect_changed(catch_all("c.org", target));
    log.expect_changed(RemoveDomain {
        domain: domain("c.org"),
    });
}

fn bounds(log: &mut Recorder) {
    log.describe("an account has so many addresses and no more");
    let addresses = (1..ACCOUNT_ADDRESSES_MAX).map(|number| add_address(ANN, &format!("a{number}@a.org")));
    let replies = log.apply_batch(addresses.map(EncodedCommand::directory).collect::<Vec<_>>());
    assert_eq!(replies.len(), ACCOUNT_ADDRESSES_MAX - 1);
    log.expect_unchanged(add_address(ANN, "one.more@a.org"));
    log.describe("so many aliases stand behind each other and no more");
    log.expect_changed(alias("d0@a.org", &["ann@a.org"]));
    for depth in 1..=EXPANSION_DEPTH_MAX - 1 {
        log.expect_changed(alias(&format!("d{depth}@a.org"), &[&format!("d{}@a.org", depth - 1)]));
    }
    log.expect_unchanged(alias("deeper@a.org", &[&format!("d{}@a.org", EXPANSION_DEPTH_MAX - 1)]));
    log.describe("an alias has so many targets and no more, and reaches so many accounts");
    let people: Vec<_> = (0..=ALIAS_TARGETS_MAX)
        .map(|number| format!("p{number}@a.org"))
        .collect();
    let people: Vec<_> = people.iter().map(String::as_str).collect();
    let accounts: Vec<_> = people
        .iter()
        .map(|name| EncodedCommand::directory(add_account(name)))
        .collect();
    accounts
        .chunks(200)
        .for_each(|some| drop(log.apply_batch(some.iter().cloned())));
    log.expect_unchanged(alias("all@a.org", &people));
    log.expect_changed(alias("all@a.org", &people[1..]));
    log.expect_unchanged(alias("all@a.org", &people[..1]));
    log.expect_changed(alias("everybody@a.org", &["all@a.org"]));
    log.expect_changed(alias("most@a.org", &[people[0], "all@a.org"]));
    assert_eq!(EXPANSION_RECIPIENTS_MAX, ALIAS_TARGETS_MAX);
    log.expect_unchanged(alias("too.many@a.org", &["most@a.org"]));
    log.describe("the way from an alias to its accounts is so long and no longer");
    for number in 0..4 {
        // Each alias reaches the same people, through a separate set of intermediate aliases.
        let inner_aliases: Vec<_> = (0..ALIAS_TARGETS_MAX)
            .map(|person| format!("q{number}.{person}@a.org"))
            .collect();
        let aliases = inner_aliases
            .iter()
            .map(|name| EncodedCommand::directory(alias(name, &["ann@a.org"])));
        let aliases: Vec<_> = aliases.collect();
        aliases
            .chunks(500)
            .for_each(|some| drop(log.apply_batch(some.iter().cloned())));
        let inner_aliases: Vec<_> = inner_aliases.iter().map(String::as_str).collect();
        log.expect_changed(alias(&format!("q{number}@a.org"), &inner_aliases));
    }
    log.expect_changed(alias("long@a.org", &["q0@a.org", "q1@a.org", "q2@a.org", "q3@a.org"]));
    log.expect_unchanged(alias("longer@a.org", &["long@a.org"]));
}
