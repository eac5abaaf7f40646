//! Tests of the checks, the plan and the cluster file. `chaos-tests/tests/system/quickstart.rs` runs the steps.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use clap::Parser;
use cluster_config::SmarthostTls;

use super::*;

const THREE_HOSTS: &str = "ann@example.org n1.example.org n2.example.org n3.example.org";
const NOW_S: i64 = 1_000;

#[derive(Parser)]
struct CommandLine {
    #[command(flatten)]
    options: Quickstart,
}

fn parse(arguments: &str) -> Result<Quickstart, clap::Error> {
    CommandLine::try_parse_from(["quickstart"].into_iter().chain(arguments.split(' '))).map(|line| line.options)
}

fn three_hosts_with(more: &str) -> Quickstart {
    parse(format!("{THREE_HOSTS} {more}").trim_end()).unwrap()
}

/// Machines without problems. In the report of n2, `old` is replaced with `new`; an empty `old` adds `new` at the end.
fn targets(options: &Quickstart, old: &str, new: &str) -> Vec<Target> {
    let target = |(index, host): (usize, &Host)| {
        let number = index + 1;
        let mut report = format!(
            "Welcome!\ntime {NOW_S}\narchitecture x86_64\nhostname n{number}\naddress 192.0.2.{number}\n\
             listener tcp 22 public sshd\nlistener udp 443 public caddy\ndisk /dev/sdb blank\n"
        );
        for program in ["apt-get", "blkid", "ip", "mkfs.ext4", "ss", "systemctl", "tar"] {
            report += &format!("program {program}\n");
        }
        for other in 1..=3 {
            report += &format!("resolves n{other}.example.org 192.0.2.{other}\n");
        }
        match (number, old) {
            (2, "") => report += new,
            (2, _) => report = report.replace(old, new),
            _ => {}
        }
        Target {
            host: host.clone(),
            machine: Machine::Local,
            facts: Facts::parse(&report, &(NOW_S..=NOW_S + 2)),
        }
    };
    options.hosts.iter().enumerate().map(target).collect()
}

fn problems(options: &Quickstart, targets: Vec<Target>, authority: Option<&str>) -> Vec<String> {
    let problems = checks::machine_problems(options, &targets);
    if problems.is_empty() {
        checks::site_problems(&Site::new(options, targets).unwrap(), authority)
    } else {
        problems
    }
}

fn file_fact(name: &str, text: &str) -> String {
    format!("{name} {}\n", BASE64_STANDARD.encode(text))
}

#[test]
fn restore_needs_no_password_and_a_new_location_for_its_backup() {
    let restore = |more: &str| parse(&format!("{THREE_HOSTS} --restore-from /mnt/old {more}"));
    assert!(restore("--password-stdin").is_err() && restore("--test-recipient zoe@example.net").is_err());
    for option in ["--accept-gap", "--at 2h", "--key backup.key", "--ssh-key id"] {
        assert!(parse(&format!("{THREE_HOSTS} {option}")).is_err(), "{option}");
        assert!(restore(option).is_ok(), "{option}");
    }
    assert!(restore("--backup /mnt/old").unwrap().choose_backup().is_err());
    let options = restore("--backup /mnt/new").unwrap();
    let mut site = Site::new(&options, targets(&options, "", "")).unwrap();
    site.set_mail_groups(3).unwrap();
    assert_eq!(site.config.groups, 3);
    let plan = plan::describe(&site, options.choose_backup().unwrap().as_ref());
    assert!(plan.contains("from /mnt/old") && !plan.contains("postmaster"), "{plan}");
}

#[test]
fn each_problem_names_its_machine_and_cause() {
    let options = three_hosts_with("--format /dev/sdb --firewall");
    assert_eq!(problems(&options, targets(&options, "", ""), None), [""; 0]);
    for (old, new, expected) in [
        ("time 1000", "time 900", "clock differs from that of n1 by 100 s"),
        ("time 1000", "time 1010", "by 8 s"),
        ("x86_64", "aarch64", "its architecture is aarch64"),
        ("program systemctl", "", "systemctl is missing"),
        (
            "n3.example.org 192.0.2.3",
            "n3.example.org 127.0.1.1",
            "cannot resolve n3.example.org",
        ),
        ("resolves n2.example.org 192.0.2.2", "", "cannot resolve n2.example.org"),
        ("address 192.0.2.2", "address 10.0.0.2", "use --smarthost"),
        (
            "",
            "listener tcp 25 public exim4\nlistener tcp 25 public exim4",
            "port 25 is in use by exim4",
        ),
        ("", "listener udp 900 public rpcbind", "port 900 is in use by rpcbind"),
        (
            "",
            "listener tcp 993 public holdfast-node",
            "port 993 is in use by holdfast-node",
        ),
        ("", "firewall ufw", "ufw manages its firewall"),
        ("", "fstab shelf1 UUID=old", "/etc/fstab mounts UUID=old"),
        (
            "sdb blank",
            "sdb ext4 shelf2\nshelf shelf2 mounted",
            "a reboot can rename disks",
        ),
        ("sdb blank", "sdb missing", "there is no readable disk /dev/sdb"),
        ("sdb blank", "sdb gpt", "/dev/sdb is not blank (it contains gpt)"),
        ("sdb blank", "sdb ext4 home", "/dev/sdb is not blank (it contains ext4)"),
        ("sdb blank", "sdb ext4 shelf2", "/dev/sdb is not blank"),
        ("", "shelf shelf1 mounted", "/srv/holdfast/shelf1 is in use"),
        ("", "shelf shelf2 unmounted", "shelf2 is in /etc/fstab, but not mounted"),
        ("", "shelf shelf2 mounted used", "shelf2/data is not empty"),
        (
            "",
            &file_fact("authority", "CA"),
            "/dev/sdb is blank, but the machine has a node",
        ),
        (
            "",
            &file_fact("cluster-file", "[cluster]"),
            "was not written by quickstart",
        ),
        ("", &file_fact("cluster-file", ""), "was not written by quickstart"),
    ] {
        let found = problems(&options, targets(&options, old, new), None);
        let is_expected = |problem: &str| problem.starts_with("n2.example.org: ") && problem.contains(expected);
        assert!(matches!(&found[..], [only] if is_expected(only)), "{new}: {found:?}");
    }
}

#[test]
fn first_host_must_be_this_machine() {
    let options = parse("ann@example.org n2.example.org").unwrap();
    let found = problems(&options, targets(&options, "", ""), None);
    assert!(found[0].contains("must be this machine, which is n1"), "{found:?}");
}

#[test]
fn options_may_change_only_until_the_cluster_exists() {
    let first = three_hosts_with("");
    let file = file_fact(
        "cluster-file",
        &cluster_file::generate(&first, &targets(&first, "", ""), None).unwrap(),
    );
    let node = format!(
        "{file}{}listener tcp 25 public holdfast-node\nshelf shelf1 directory used",
        file_fact("authority", "CA")
    );
    assert_eq!(problems(&first, targets(&first, "", &node), Some("CA")), [""; 0]);

    let changed = three_hosts_with("--name post.example.org");
    assert_eq!(problems(&changed, targets(&changed, "", &file), None), [""; 0]);
    let found = problems(&changed, targets(&changed, "", &node), Some("CA"));
    assert!(
        found[0].contains(r#"with the line names = ["post.example.org"]"#),
        "{found:?}"
    );

    for authority in [None, Some("another CA")] {
        let found = problems(&first, targets(&first, "", &node), authority);
        assert!(found[0].contains("was not created on this machine"), "{found:?}");
    }
}

#[test]
fn machine_that_resolves_its_name_to_loopback_publishes_its_real_address() {
    let options = three_hosts_with("");
    let machines = || targets(&options, "n2.example.org 192.0.2.2", "n2.example.org 127.0.1.1");
    assert_eq!(problems(&options, machines(), None), [""; 0]);
    let nodes = Site::new(&options, machines()).unwrap().config.nodes;
    let address = std::net::IpAddr::from([192, 0, 2, 2]);
    assert_eq!(nodes[1].public_addresses, [address]);
    assert_eq!(nodes[1].sender.as_ref().unwrap().addresses, [address]);
}

#[test]
fn plan_says_what_is_formatted_and_replaced() {
    let plan = |more, old, new| {
        let options = three_hosts_with(more);
        plan::describe(&Site::new(&options, targets(&options, old, new)).unwrap(), None)
    };
    let text = plan("", "", "shelf shelf1 mounted\nshelf shelf2 mounted");
    assert!(!text.contains("FORMAT") && !text.contains("REPLACE"), "{text}");
    assert!(
        text.contains("n1.example.org (192.0.2.1); shelf1 on the system disk"),
        "{text}"
    );
    assert!(
        text.contains("n2.example.org (192.0.2.2); shelf1 on its mounted disk; shelf2 on its"),
        "{text}"
    );
    let text = plan("--format /dev/sdb --firewall", "sdb blank", "sdb ext4 shelf1");
    assert_eq!(text.matches("FORMAT /dev/sdb as shelf1").count(), 2, "{text}");
    assert!(text.contains("block these open ports of n1: 443 (caddy)."), "{text}");
    assert!(
        text.contains("REPLACE all nftables rules; allow SSH, TCP 25, 80, 389, 443, 465, 587, 636, 993, 995, 4190,"),
        "{text}"
    );
}

#[test]
fn smarthost_password_is_sent_only_over_verified_tls() {
    let login = r#"--smarthost-user a"b\c --smarthost-password-file secret"#;
    for (more, tls) in [
        ("--smarthost relay.example.org:25".to_owned(), SmarthostTls::Optional),
        (
            format!("--smarthost relay.example.org:25 {login}"),
            SmarthostTls::Starttls,
        ),
        (
            format!("--smarthost relay.example.org:465 {login}"),
            SmarthostTls::Implicit,
        ),
        (format!("--smarthost relay.example.org {login}"), SmarthostTls::Starttls),
    ] {
        let options = three_hosts_with(&more);
        let config = Site::new(&options, targets(&options, "", "")).unwrap().config;
        let outbound = config.outbound.unwrap();
        assert_eq!(
            (outbound.smarthosts[0].tls, outbound.hold_suspected),
            (tls, true),
            "{more}"
        );
    }
}

#[test]
fn webmail_gets_a_name_that_nothing_else_has() {
    for (more, expected) in [
        ("", "https://webmail.example.org/"),
        ("--name webmail.example.org", "https://webmail2.example.org/"),
    ] {
        let options = three_hosts_with(more);
        let config = Site::new(&options, targets(&options, "", "")).unwrap().config;
        assert_eq!(config.webmail_url(&config.nodes[0]).unwrap(), expected);
    }
    let options = parse("ann@example.org webmail.example.org").unwrap();
    assert_eq!(options.unused_name("webmail"), "webmail2.example.org");
}

#[test]
fn hosts_must_be_distinct_full_names() {
    for host in ["n1", "192.0.2.1", "root@n1.example.org", "n1.example.org;id"] {
        assert!(parse(&format!("ann@example.org {host}")).is_err(), "{host}");
    }
    let options = parse("ann@example.org mx.example.org MX.example.net").unwrap();
    assert!(
        options
            .check_hosts()
            .unwrap_err()
            .to_string()
            .contains("two hosts begin with mx")
    );
}
