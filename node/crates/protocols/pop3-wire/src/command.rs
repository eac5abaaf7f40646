//! Parses command lines (RFC 1939 5 to 7, RFC 2449, RFC 2595, RFC 5034).
//!
//! Must not know: whether a command is allowed now.

use line_wire::Response;
use mail_model::Secret;

/// One command. Message numbers and line counts are as the client sent them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Command {
    /// CAPA.
    Capabilities,
    /// USER, with the name.
    User(String),
    /// PASS, with the password.
    Pass(Secret),
    /// Holds the mechanism name as the client sent it.
    Auth(String, Option<Response>),
    /// STLS.
    StartTls,
    /// STAT.
    Stat,
    /// LIST, for one message or for all.
    List(Option<u64>),
    /// UIDL, for one message or for all.
    UniqueIds(Option<u64>),
    /// RETR, with the message number.
    Retrieve(u64),
    /// TOP.
    Top {
        /// The message number.
        number: u64,
        /// How many lines of the body to send.
        lines: u64,
    },
    /// DELE, with the message number.
    Delete(u64),
    /// RSET.
    Reset,
    /// NOOP.
    Noop,
    /// QUIT.
    Quit,
}

/// Why a line is not a valid command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BadCommand {
    /// The server does not know the command.
    Unknown,
    /// The line contains a control character.
    ControlCharacter,
    /// Invalid arguments. Holds the usage text for the reply.
    Usage(&'static str),
    /// The initial response of AUTH is not valid Base64.
    Base64,
}

impl Command {
    /// Parses a line without its CR LF.
    pub fn read(line: &[u8]) -> Result<Self, BadCommand> {
        if line.iter().any(u8::is_ascii_control) {
            return Err(BadCommand::ControlCharacter);
        }
        let line = &*mail_model::login_text(line);
        let (verb, argument) = line.split_once(' ').unwrap_or((line, ""));
        let args: Vec<&str> = argument.split(' ').filter(|word| !word.is_empty()).collect();
        match verb.to_ascii_uppercase().as_str() {
            "CAPA" => without_arguments(Self::Capabilities, &args, "CAPA"),
            "USER" => match argument.trim() {
                "" => Err(BadCommand::Usage("USER name")),
                name => Ok(Self::User(name.to_owned())),
            },
            // A password may begin and end with spaces (RFC 1939 7).
            "PASS" if argument.is_empty() => Err(BadCommand::Usage("PASS password")),
            "PASS" => Ok(Self::Pass(Secret::new(argument.to_owned()))),
            "AUTH" => read_auth(&args),
            "STLS" => without_arguments(Self::StartTls, &args, "STLS"),
            "STAT" => without_arguments(Self::Stat, &args, "STAT"),
            "LIST" => Ok(Self::List(optional_number(&args, "LIST [message]")?)),
            "UIDL" => Ok(Self::UniqueIds(optional_number(&args, "UIDL [message]")?)),
            "RETR" => Ok(Self::Retrieve(one_number(&args, "RETR message")?)),
            "DELE" => Ok(Self::Delete(one_number(&args, "DELE message")?)),
            "TOP" => read_top(&args),
            "RSET" => without_arguments(Self::Reset, &args, "RSET"),
            "NOOP" => without_arguments(Self::Noop, &args, "NOOP"),
            "QUIT" => without_arguments(Self::Quit, &args, "QUIT"),
            _ => Err(BadCommand::Unknown),
        }
    }
}

fn without_arguments(command: Command, args: &[&str], usage: &'static str) -> Result<Command, BadCommand> {
    match args {
        [] => Ok(command),
        _ => Err(BadCommand::Usage(usage)),
    }
}

/// Parses a number of decimal digits only. Overflow saturates to `u64::MAX`, which no maildrop has as a message number.
fn number(word: &str) -> Option<u64> {
    let is_number = !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit());
    is_number.then(|| word.parse().unwrap_or(u64::MAX))
}

fn one_number(args: &[&str], usage: &'static str) -> Result<u64, BadCommand> {
    match args {
        [word] => number(word).ok_or(BadCommand::Usage(usage)),
        _ => Err(BadCommand::Usage(usage)),
    }
}

fn optional_number(args: &[&str], usage: &'static str) -> Result<Option<u64>, BadCommand> {
    match args {
        [] => Ok(None),
        args => one_number(args, usage).map(Some),
    }
}

fn read_top(args: &[&str]) -> Result<Command, BadCommand> {
    let usage = BadCommand::Usage("TOP message lines");
    let [message, lines] = args else {
        return Err(usage);
    };
    let number = number(message).zip(self::number(lines)).ok_or(usage)?;
    Ok(Command::Top {
        number: number.0,
        lines: number.1,
    })
}

fn read_auth(args: &[&str]) -> Result<Command, BadCommand> {
    let (mechanism, initial_response) = match *args {
        [mechanism] => (mechanism, None),
        [mechanism, word] => {
            let initial_response = Response::initial(word.as_bytes()).ok_or(BadCommand::Base64)?;
            (mechanism, Some(initial_response))
        }
        _ => return Err(BadCommand::Usage("AUTH mechanism [initial-response]")),
    };
    Ok(Command::Auth(mechanism.to_owned(), initial_response))
}
