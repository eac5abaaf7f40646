//! Third-party clients send and read mail with their default settings.

use std::fs;
use std::path::Path;

use chaos_tests::clients::{
    Curl, Endpoint, FetchMode, FetchedMessage, Fetchmail, Mbsync, Mutt, Python, Submitter, Swaks,
};
use chaos_tests::process::client::retry_while_temporary;
use chaos_tests::process::{Cluster, Shape};

#[test]
fn multiappend_is_atomic() {
    let cluster = Cluster::bootstrap(Shape {
        groups: 2,
        accounts: 1,
        ..Shape::SMALL
    });
    let dir = tempfile::tempdir().expect("a directory");
    let file = |name: &str, bytes: &[u8]| {
        let path = dir.path().join(name);
        fs::write(&path, bytes).expect("a file can be written");
        path
    };
    let messages: Vec<Vec<u8>> = [40, 700_000, 300, 5_000, 260_000]
        .into_iter()
        .zip(b'a'..)
        .map(|(len, letter)| [b"Subject: x\r\n\r\n".as_slice(), &vec![letter; len]].concat())
        .collect();
    let valid_files: Vec<_> = (0..)
        .zip(&messages)
        .map(|(at, bytes)| file(&format!("good{at}"), bytes))
        .collect();
    let (empty, nul) = (file("empty", b""), file("nul", b"Subject: x\r\n\r\n\0"));
    let files_ending_with = |last: &Path| [&valid_files[..3], &[last.to_owned()]].concat();
    let answers = Python::multiappend(
        &Endpoint::new(&cluster, 2, dir.path()),
        1,
        &[
            files_ending_with(&empty),
            files_ending_with(&nul),
            valid_files.clone(),
            vec![valid_files[0].clone()],
        ],
    );
    let replies: Vec<&str> = answers.iter().map(|(reply, _)| reply.as_str()).collect();
    assert!(replies[0].starts_with("NO [CANNOT] "), "{replies:?}");
    assert!(replies[1].starts_with("BAD "), "{replies:?}");
    assert!(
        replies[2].starts_with("OK [APPENDUID ") && replies[2].contains(" 1:5] "),
        "{replies:?}"
    );
    assert!(
        replies[3].starts_with("OK [APPENDUID ") && replies[3].contains(" 6] "),
        "{replies:?}"
    );
    // The server never requests the cancelled message.
    let requested: Vec<usize> = answers.iter().map(|(_, requested)| *requested).collect();
    assert_eq!(requested, [3, 4, 5, 1]);

    let mut expected = messages;
    expected.push(expected[0].clone());
    for node in cluster.nodes() {
        let read = Python::read_imap(&Endpoint::new(&cluster, node, dir.path()), &[1]);
        let found: Vec<&Vec<u8>> = read.iter().map(|message| &message.bytes).collect();
        assert!(found.iter().copied().eq(&expected), "n{node}: {} messages", found.len());
        let flags: Vec<Vec<&str>> = read
            .iter()
            .map(|message| message.flags.iter().map(String::as_str).collect())
            .collect();
        assert_eq!(
            flags,
            [["Seen"], ["Draft"], ["Draft"], ["Draft"], ["Draft"], ["Seen"]],
            "n{node}"
        );
    }
    let check = cluster.tool(&["check"]);
    assert!(check.status.success(), "{}", String::from_utf8_lossy(&check.stdout));
}

#[test]
fn every_client_sends_and_reads_with_its_default_settings() {
    let cluster = Cluster::start(Shape {
        nodes: 1,
        shelves: 1,
        groups: 1,
        accounts: 2,
    });
    let dir = tempfile::tempdir().expect("a directory");
    let offers_scram = || {
        let stream = std::net::TcpStream::connect(("127.0.0.1", cluster.port(1, 143))).expect("it listens");
        let greeting = std::io::BufRead::lines(std::io::BufReader::new(stream)).next();
        let greeting = greeting.expect("a greeting").expect("it is text");
        greeting.contains("AUTH=SCRAM").then_some(()).ok_or(greeting)
    };
    retry_while_temporary(|_| true, offers_scram).expect("every account has keys for SCRAM");
    let endpoint = &Endpoint::new(&cluster, 1, dir.path());

    let [mutt, neomutt] = Mutt::ALL;
    let mut subjects = Vec::new();
    for client in [&mutt as &dyn Submitter, &neomutt, &Curl, &Swaks, &Python] {
        for port in [465, 587] {
            let subject = format!("from {client:?} at {port}");
            let sent = client.submit(endpoint, port, (1, 2), &subject);
            assert!(sent.status.success(), "{subject}: {sent:?}");
            subjects.push(subject);
        }
    }

    let check = |reader: &str, messages: Vec<Vec<u8>>| {
        let text = String::from_utf8(messages.concat()).expect("it is text");
        let found = Vec::from_iter(text.lines().filter_map(|line| line.strip_prefix("Subject: ")));
        assert_eq!(found.len(), subjects.len(), "{reader}: {found:?}");
        assert!(
            subjects.iter().all(|subject| found.contains(&subject.as_str())),
            "{reader}: {found:?}"
        );
    };
    let by_imaplib = Python::read_imap(endpoint, &[2]);
    let bytes = |read: &[FetchedMessage]| read.iter().map(|message| message.bytes.clone()).collect();
    check("imaplib", bytes(&by_imaplib));
    check("poplib", bytes(&Python::read_pop3(endpoint, &[2])));
    check(
        "curl, IMAP",
        by_imaplib
            .iter()
            .map(|message| Curl::read_imap(endpoint, 2, &message.id))
            .collect(),
    );
    check(
        "curl, POP3",
        (1..=subjects.len())
            .map(|number| Curl::read_pop3(endpoint, 2, number))
            .collect(),
    );
    let (mbsync, fetchmail) = (
        Mbsync::new(dir.path(), 2),
        Fetchmail::new(dir.path(), 2, FetchMode::Keep),
    );
    for output in [mbsync.run(endpoint), fetchmail.run(endpoint)] {
        assert!(output.status.success(), "{output:?}");
    }
    check(
        "mbsync",
        mbsync.messages().into_iter().map(|message| message.bytes).collect(),
    );
    check("fetchmail", fetchmail.messages());
    for mutt in Mutt::ALL {
        for port in [993, 143, 995, 110] {
            check(
                &format!("{mutt:?} at {port}"),
                vec![mutt.read(endpoint, port, 2).into_bytes()],
            );
        }
    }
}
