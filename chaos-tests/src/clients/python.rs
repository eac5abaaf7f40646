//! Python's smtplib, imaplib and poplib, through the scripts in `chaos-tests/clients`.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::path::PathBuf;
use std::process::{Command, Output, Stdio};

use serde_json::{Value, json};

use super::{DeliveryOutcome, Endpoint, OutgoingMessage, PASSWORD, Protocol, Sender, Submitter, address, run, text};

/// Python, which sends many messages on one connection.
#[derive(Debug)]
pub struct Python;

/// A message that was read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FetchedMessage {
    /// The account's address.
    pub user: String,
    /// The mailbox as IMAP writes its name; empty for POP3.
    pub mailbox: String,
    /// UID, or unique id of POP3.
    pub id: String,
    /// System flags without their backslash, except Recent. Empty for POP3.
    pub flags: BTreeSet<String>,
    /// Octets as the server counts them.
    pub size: u64,
    /// The bytes as received.
    pub bytes: Vec<u8>,
}

impl Sender for Python {
    fn name(&self) -> &'static str {
        "smtplib"
    }

    fn deliver(&self, to: &Endpoint, protocol: Protocol, messages: &[OutgoingMessage]) -> Vec<DeliveryOutcome> {
        let name = match protocol {
            Protocol::Smtp => "smtp",
            Protocol::Lmtp => "lmtp",
        };
        let mut arguments = vec![name.to_owned(), to.port(protocol.port())];
        if protocol == Protocol::Smtp {
            arguments.push(to.ca.display().to_string());
        }
        let answer = |line: &Value| {
            let code = &line["code"];
            (code == 250, format!("{code} {}", string(&line["text"])))
        };
        send("send.py", &arguments, to, messages, answer)
    }
}

impl Submitter for Python {
    fn submit(&self, endpoint: &Endpoint, standard_port: u16, (from, to): (u32, u32), subject: &str) -> Output {
        let tls = if standard_port == 465 { "implicit" } else { "starttls" };
        run(script("submit.py")
            .args([tls, &endpoint.port(standard_port)])
            .arg(&endpoint.ca)
            .args([PASSWORD, &address(from), &address(to), subject]))
    }
}

impl Python {
    /// Puts messages into INBOX over IMAP.
    #[must_use]
    pub fn append(to: &Endpoint, messages: &[OutgoingMessage]) -> Vec<DeliveryOutcome> {
        let arguments = [to.port(993), to.ca.display().to_string(), PASSWORD.to_owned()];
        let answer = |line: &Value| {
            let status = string(&line["status"]);
            (status == "OK", format!("{status} {}", string(&line["text"])))
        };
        send("append.py", &arguments, to, messages, answer)
    }

    /// Appends messages to an account's INBOX, with one IMAP command for each batch. Returns each tagged reply and the number of
    /// messages that the server requested.
    ///
    /// # Panics
    /// When MULTIAPPEND is not offered.
    #[must_use]
    pub fn multiappend(to: &Endpoint, account: u32, batches: &[Vec<PathBuf>]) -> Vec<(String, usize)> {
        let steps: Vec<Value> = batches.iter().map(|files| json!(files)).collect();
        let plan = write_script_input("append_together.py", to, &steps);
        let mut command = script("append_together.py");
        command
            .arg(to.port(993))
            .arg(&to.ca)
            .args([PASSWORD, &address(account)])
            .stdin(plan);
        let answer = |line: &Value| {
            let requested = line[2].as_u64().and_then(|requested| requested.try_into().ok());
            let reply = format!("{} {}", string(&line[0]), string(&line[1]));
            (reply, requested.expect("a number"))
        };
        json_lines(&mut command).iter().map(answer).collect()
    }

    /// Reads all mailboxes of the accounts over IMAP, in the order in which the server reports the messages. Does not change
    /// flags.
    #[must_use]
    pub fn read_imap(from: &Endpoint, accounts: &[u32]) -> Vec<FetchedMessage> {
        fetch("read_imap.py", "uid", 993, from, accounts)
    }

    /// Returns the facts that mail clients may cache about the accounts, in the format of `remember.py`.
    #[must_use]
    pub fn cacheable_facts(from: &Endpoint, accounts: &BTreeSet<&str>) -> BTreeSet<String> {
        let mut command = script("remember.py");
        command
            .args([from.port(143), from.port(110), PASSWORD.to_owned()])
            .args(accounts);
        script_output(&mut command).lines().map(str::to_owned).collect()
    }

    /// Changes an account's mailboxes. `edit.py` defines the format of an edit.
    ///
    /// # Panics
    /// When an edit fails.
    pub fn edit(endpoint: &Endpoint, account: u32, edits: &[Value]) {
        let plan = write_script_input("edit.py", endpoint, edits);
        let mut command = script("edit.py");
        command
            .arg(endpoint.port(993))
            .arg(&endpoint.ca)
            .args([PASSWORD, &address(account)])
            .stdin(plan);
        let answers = json_lines(&mut command);
        assert_eq!(answers.len(), edits.len());
        for (edit, answer) in edits.iter().zip(&answers) {
            assert!(answer[0] == "OK", "{edit}: {answer}");
        }
    }

    /// Reads the maildrops of accounts over POP3, in the order of message numbers, and leaves them as they are.
    #[must_use]
    pub fn read_pop3(from: &Endpoint, accounts: &[u32]) -> Vec<FetchedMessage> {
        fetch("read_pop3.py", "uidl", 995, from, accounts)
    }
}

fn string(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), str::to_owned)
}

fn script(name: &str) -> Command {
    let mut command = Command::new("python3");
    // Python would otherwise leave compiled files beside the sources.
    command
        .arg("-B")
        .arg(PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("clients").join(name));
    command
}

/// Runs a script and returns the objects that it printed.
fn json_lines(command: &mut Command) -> Vec<Value> {
    let stdout = script_output(command);
    let parse = |line| serde_json::from_str(line).unwrap_or_else(|error| panic!("{command:?}: {error}: {line}"));
    stdout.lines().map(parse).collect()
}

/// Runs a script and returns its output.
fn script_output(command: &mut Command) -> String {
    let output = command.output().unwrap_or_else(|error| panic!("{command:?}: {error}"));
    let stdout = text(&output.stdout);
    assert!(
        output.status.success(),
        "{command:?}: {}\n{}\nafter {:?}",
        output.status,
        text(&output.stderr),
        stdout.lines().last()
    );
    stdout
}

/// Writes a script's input, one value per line.
fn write_script_input(name: &str, endpoint: &Endpoint, steps: &[Value]) -> File {
    let path = endpoint.dir.join(format!("{name}.plan"));
    let text: String = steps.iter().map(|step| format!("{step}\n")).collect();
    fs::write(&path, text).expect("a file can be written");
    File::open(path).expect("the input file was just written")
}

fn send(
    name: &str,
    arguments: &[String],
    to: &Endpoint,
    messages: &[OutgoingMessage],
    answer: impl Fn(&Value) -> (bool, String),
) -> Vec<DeliveryOutcome> {
    let line = |message: &OutgoingMessage| {
        let (from, to) = (message.sender(), message.recipient());
        json!({"id": message.id, "from": from, "to": to, "file": message.file})
    };
    let messages: Vec<Value> = messages.iter().map(line).collect();
    let plan = write_script_input(name, to, &messages);
    let answers = json_lines(script(name).args(arguments).stdin(plan));
    let answer = |line: &Value| {
        let (is_accepted, reply) = answer(line);
        DeliveryOutcome {
            id: line["id"]
                .as_u64()
                .and_then(|id| id.try_into().ok())
                .expect("the message's id"),
            is_accepted,
            reply,
        }
    };
    answers.iter().map(answer).collect()
}

fn fetch(name: &str, id: &str, port: u16, from: &Endpoint, accounts: &[u32]) -> Vec<FetchedMessage> {
    let mut command = script(name);
    command.arg(from.port(port)).arg(&from.ca).arg(PASSWORD).arg(&from.dir);
    command
        .args(accounts.iter().map(|account| address(*account)))
        .stdin(Stdio::null());
    let message = |line: &Value| {
        let file = PathBuf::from(string(&line["file"]));
        let bytes = super::read(&file);
        fs::remove_file(file).expect("the message file exists");
        FetchedMessage {
            user: string(&line["user"]),
            mailbox: line["mailbox"].as_str().unwrap_or_default().to_owned(),
            id: string(&line[id]),
            flags: line["flags"].as_array().into_iter().flatten().map(string).collect(),
            size: line["size"].as_u64().expect("a number"),
            bytes,
        }
    };
    json_lines(&mut command).iter().map(message).collect()
}
