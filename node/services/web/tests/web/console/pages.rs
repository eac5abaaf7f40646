//! Follows every link in each role, and searches.

use std::collections::BTreeSet;

use admin::testing::in_domain;

use super::*;

/// One of everything in `demo.test`, with markup in each text, and some things in `other.test`.
async fn fill(site: &Site) -> Browser {
    let boss = site.administrator().await;
    site.admin.add_domain("other.test", None).await;
    for address in ["ann@demo.test", "gone@demo.test", "ann@other.test"] {
        site.admin.account(address).await;
    }
    for (action, fields) in [
        ("edit-account", "address=ann@demo.test&name=Ann Öz TEXT&room=TEXT"),
        ("add-address", "address=ann@demo.test&other=secretary@demo.test"),
        ("vacation", "address=ann@demo.test&on=on&subject=TEXT&text=TEXT"),
        (
            "add-alias",
            "address=info@demo.test&targets=ann@demo.test,boss@demo.test",
        ),
        ("add-alias", "address=info@other.test&targets=ann@demo.test"),
        ("add-team", "name=staff&description=TEXT"),
        ("add-team-members", "name=staff&people=ann@demo.test"),
        (
            "add-shared-mailbox",
            "address=office@demo.test&name=TEXT&members=ann@demo.test&rights=write",
        ),
        (
            "add-list",
            "address=news@demo.test&description=TEXT&who-may-post=members&join=open&archive=off",
        ),
        ("add-list-members", "address=news@demo.test&members=ann@demo.test"),
        ("add-spam-rule", "pattern=Subject: TEXT&effect=junk&comment=TEXT"),
        ("create-token", "name=payroll&audit=on"),
        ("add-hold", "name=Tax&reason=TEXT&teams=staff"),
        ("enable-cases", ""),
        (
            "open-case",
            "name=one&reason=TEXT&auditor=ann@demo.test&all=on&words=TEXT",
        ),
        ("remove-account", "address=gone@demo.test&confirmed=yes"),
    ] {
        let seen = boss.post(action, &fields.replace("TEXT", MARKUP)).await;
        assert_eq!(seen.status, 200, "{action}: {seen}");
    }
    boss
}

fn links(text: &str) -> Vec<String> {
    let targets = text
        .split("<a ")
        .skip(1)
        .filter_map(|tag| tag.split_once("href=\"")?.1.split_once('"'));
    let targets = targets.map(|(target, _)| target.replace("&#38;", "&"));
    // A check would ask the real DNS, and the node in memory has no backup.
    let is_followed = |link: &String| {
        link.starts_with('/') && link != "/account" && !link.contains("check=yes") && !link.starts_with("/do/restore")
    };
    targets.filter(is_followed).collect()
}

/// Returns the paths that it has seen.
async fn follow_all_links(browser: &Browser, is_in_one_domain: bool, findings: &mut Vec<String>) -> BTreeSet<String> {
    let (mut known, mut open) = (BTreeSet::new(), vec!["/".to_owned()]);
    while let Some(link) = open.pop() {
        let seen = browser.get(&link).await;
        // A preview may find a reason to refuse, such as the last administrator.
        let is_shown = seen.status == 200 || seen.status == 422 && link.starts_with("/do/");
        let faults = [
            (!is_shown || seen.text.contains("This cannot be shown"), "fails"),
            (seen.text.contains("<b>"), "has a user's markup"),
            (
                is_in_one_domain && seen.text.contains("other.test"),
                "shows another domain",
            ),
        ];
        let faults = faults.into_iter().filter(|(is_found, _)| *is_found);
        findings.extend(faults.map(|(_, fault)| format!("{link} {fault}: {seen}")));
        open.extend(links(&seen.text).into_iter().filter(|link| known.insert(link.clone())));
    }
    known
        .iter()
        .map(|link| link.split('?').next().unwrap().to_owned())
        .collect()
}

#[tokio::test]
async fn every_link_that_an_administrator_sees_works() {
    let site = Site::new().await;
    let (boss, mut findings) = (fill(&site).await, Vec::new());
    let paths = follow_all_links(&boss, false, &mut findings).await;
    assert!(findings.is_empty(), "{}", findings.join("\n\n"));
    let unseen = Vec::from_iter(web::console::page_paths().filter(|path| !paths.contains(*path)));
    assert!(
        unseen
            .iter()
            .all(|path| ["/nodes/shelf", "/backup/restore"].contains(path)),
        "{unseen:?}"
    );
}

#[tokio::test]
async fn reports_page_names_the_sources_and_says_what_reject_would_lose() {
    use cluster_directory::testing::domain;
    use cluster_directory::{
        ChangeReports, IncomingReport, ReportContent, ReportFolder, ReportPosition, ReportSums, report_day,
    };

    let site = Site::new().await;
    let mut sums = ReportSums::default();
    let source = sums.sources.entry([192, 0, 2, 7].into()).or_default();
    (source.counts.by_dkim, source.counts.failed) = (5, 2);
    (sums.tls_succeeded, sums.tls_failed) = (3, 1);
    let report = IncomingReport {
        id: [1; 16],
        reporter: domain("example.net"),
        day: report_day(now_ms()),
        sums: [(domain("demo.test"), sums)].into(),
    };
    let position = ReportPosition {
        account: mail_model::AccountId(1),
        mailbox: mail_model::MailboxId(1),
        uid_validity: 1,
        uid: 1,
    };
    let command = ChangeReports::Record(ReportFolder::Inbox, position, ReportContent::Report(report));
    site.admin.node.services.directory.change(command).await.unwrap();
    let boss = site.administrator().await;
    boss.get("/reports")
        .await
        .has(200, "Yes: mail that seems genuine fails.");
    let page = boss.get("/reports?domain=demo.test").await;
    for text in [
        "192.0.2.7",
        "5 pass, 2 fail and seem genuine",
        "in 1 of 4 sessions",
        "new reporter",
        "example.net",
    ] {
        page.has(200, text);
    }
}

#[tokio::test]
async fn audit_log_collapses_long_arguments() {
    let site = Site::new().await;
    let boss = site.administrator().await;
    let targets = Vec::from_iter((0..20).map(|number| format!("colleague{number}@example.net")));
    let fields = format!("address=all@demo.test&targets={}", targets.join(","));
    boss.post("add-alias", &fields).await;
    let log = boss.get("/audit").await;
    log.has(200, "<summary>Show the details</summary>");
    log.has(200, "colleague19@example.net");
}

#[tokio::test]
async fn every_link_that_another_role_sees_works() {
    let site = Site::new().await;
    fill(&site).await;
    let mut findings = Vec::new();
    for (role, scope, offered, withheld) in [
        (Role::Operator, Scope::Cluster, "/queue", "/accounts"),
        (Role::Auditor, Scope::Cluster, "/audit", "/do/lock"),
        (
            Role::HelpDesk,
            Scope::Cluster,
            "/do/reset-password",
            "/do/remove-account",
        ),
        (
            Role::DomainAdministrator,
            in_domain("demo.test"),
            "/do/add-account",
            "/teams",
        ),
    ] {
        let is_in_one_domain = scope != Scope::Cluster;
        let browser = site.person(&format!("{role}@demo.test"), role, scope).await;
        findings.push(format!("as {role}:"));
        let paths = follow_all_links(&browser, is_in_one_domain, &mut findings).await;
        findings
            .extend((!paths.contains(offered) || paths.contains(withheld)).then(|| format!("is offered {paths:?}")));
    }
    assert_eq!(findings.len(), 4, "{}", findings.join("\n\n"));
}

#[tokio::test]
async fn search_finds_any_address_and_name_within_the_domains_of_the_role() {
    let site = Site::new().await;
    let boss = fill(&site).await;
    let desk = site
        .person("desk@demo.test", Role::HelpDesk, in_domain("demo.test"))
        .await;
    for (text, part) in [
        ("Ann <ANN@demo.test>", "Why can they not log in?"),
        ("secretary@demo.test", "Why can they not log in?"),
        ("mailto:ann+shop@demo.test", "Why can they not log in?"),
        ("secret", "an address of ann@demo.test"),
        ("öZ", "/accounts/show?address=ann@demo.test"),
        ("info", "/aliases/show?address=info@demo.test"),
        ("news@demo.test", "Who may post"),
        ("Gone@demo.test", "An account with this address was removed"),
        ("<1@far.example>", "have no such mail"),
        ("Invoice", "subjects and the names of senders were not searched"),
    ] {
        for browser in [&boss, &desk] {
            browser.get(&url("/search", &[("q", text)])).await.has(200, part);
        }
    }
    boss.get("/search?q=staf").await.has(200, "/teams/show?name=staff");
    boss.get("/search?q=ann").await.has(200, "ann@other.test");
    assert!(!desk.get("/search?q=ann").await.text.contains("other.test"));
    // The account now has an address in another domain.
    boss.post("add-address", "address=ann@demo.test&other=x@other.test")
        .await
        .has(200, "is added");
    assert!(!desk.get("/accounts").await.text.contains("ann@demo.test"));
}

#[tokio::test]
async fn search_opens_the_account_whose_address_is_a_part_of_many_others() {
    let site = Site::new().await;
    let boss = site.administrator().await;
    for number in 0..cluster_directory::limits::SEARCH_ROWS_MAX {
        site.admin.account(&format!("a{number}.lee@demo.test")).await;
    }
    site.admin.account("lee@demo.test").await;
    let seen = boss.get("/search?q=lee@demo.test").await;
    assert_eq!(seen.location, "/accounts/show?address=lee@demo.test");
}

#[tokio::test]
async fn list_of_accounts_continues_on_the_next_page() {
    let site = Site::new().await;
    let boss = site.administrator().await;
    let last = cluster_directory::limits::SEARCH_ROWS_MAX + 100;
    for number in 101..=last {
        site.admin.account(&format!("u{number}@demo.test")).await;
    }
    let first = boss.get("/accounts").await;
    let next = links(&first.text)
        .into_iter()
        .find(|link| link.contains("after="))
        .unwrap();
    let (second, last) = (boss.get(&next).await, format!("u{last}@demo.test"));
    assert!(
        !first.text.contains(&last) && second.text.contains(&last) && !second.text.contains("u101@"),
        "{second}"
    );
    assert!(!second.text.contains("Next page"));
}

#[tokio::test]
async fn pages_work_and_name_a_node_that_is_down() {
    let site = Site::of(AdminNode::with_other_nodes().await, false);
    let boss = site.administrator().await;
    boss.get("/").await.has(200, "n3");
    for path in ["/nodes", "/trace?q=ann", "/backup"] {
        boss.get(path).await.has(200, "Node n3 does not answer");
    }
    boss.get("/accounts/show?address=boss@demo.test")
        .await
        .has(200, "Where is their mail?");
}
