//! A script after all checks, ready to run.

use crate::date::Zone;
use crate::error::{Error, Position};
use crate::language::Language;
use crate::mailto::Recipients;
use crate::matching::{BodyMatcher, Matcher};
use crate::template::{Template, Variable};

/// A valid script.
#[derive(Debug)]
pub struct Script {
    pub(crate) commands: Vec<Command>,
    pub(crate) language: Language,
    pub(crate) needs: Needs,
    pub(crate) includes: Vec<Include>,
    /// The first address that is written in it and is invalid.
    pub(crate) invalid_address: Option<Error>,
    /// The first other value that cannot work, but that Dovecot lets pass, such as an unknown date part.
    pub(crate) useless_value: Option<Error>,
    /// How the legacy language gives it another meaning than the current one.
    pub(crate) legacy_difference: Option<Error>,
    /// About how much memory it takes.
    pub(crate) bytes: usize,
}

/// The facts that a script may read and that cost something to provide.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Needs {
    /// It reads the body of the message.
    pub body: bool,
    /// It reads [`Facts::mailboxes`](crate::Facts::mailboxes).
    pub mailboxes: bool,
    /// It reads [`Facts::own_addresses`](crate::Facts::own_addresses).
    pub own_addresses: bool,
}

impl Needs {
    /// What either of the two needs.
    #[must_use]
    pub fn or(self, other: Self) -> Self {
        Self {
            body: self.body || other.body,
            mailboxes: self.mailboxes || other.mailboxes,
            own_addresses: self.own_addresses || other.own_addresses,
        }
    }
}

/// The script that an `include` names (RFC 6609 3.2).
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Include {
    pub(crate) name: String,
    pub(crate) is_global: bool,
}

#[derive(Debug)]
pub(crate) struct Command {
    pub(crate) position: Position,
    pub(crate) kind: CommandKind,
}

#[derive(Debug)]
pub(crate) enum CommandKind {
    /// `if`, then each `elsif`. An `else` has the test `true`.
    If(Vec<Branch>),
    ForEveryPart(Vec<Command>),
    /// Ends the innermost loop, and this many of those around it.
    Break(usize),
    ExtractText(ExtractText),
    Stop,
    Return,
    Discard,
    Keep {
        flags: Option<Vec<Template>>,
        /// It stores in INBOX, even spam.
        is_legacy: bool,
    },
    FileInto(FileInto),
    Redirect {
        address: Template,
        is_copy: bool,
    },
    Reject {
        reason: Template,
        is_extended: bool,
    },
    Vacation(Box<VacationCommand>),
    Notify(Box<NotifyCommand>),
    AddHeader {
        name: Template,
        value: Template,
        is_last: bool,
    },
    DeleteHeader(Box<DeleteHeader>),
    Set {
        variable: Variable,
        /// In the order in which they apply.
        modifiers: Vec<Modifier>,
        value: Template,
    },
    ChangeFlags {
        change: FlagChange,
        /// `None` for the flags that keep and fileinto use by default.
        variable: Option<Variable>,
        flags: Vec<Template>,
    },
    Include {
        script: Include,
        is_once: bool,
        is_optional: bool,
    },
    /// `error`, or a command of an unknown extension behind `ihave` (RFC 5463).
    Fail(Template),
}

#[derive(Debug)]
pub(crate) struct Branch {
    pub(crate) position: Position,
    pub(crate) test: Test,
    pub(crate) commands: Vec<Command>,
}

#[derive(Debug)]
pub(crate) struct FileInto {
    pub(crate) mailbox: Template,
    pub(crate) special_use: Option<Template>,
    pub(crate) flags: Option<Vec<Template>>,
    pub(crate) is_copy: bool,
    pub(crate) creates: bool,
}

#[derive(Debug)]
pub(crate) struct VacationCommand {
    pub(crate) period_seconds: u64,
    pub(crate) subject: Option<Template>,
    pub(crate) from: Option<Template>,
    pub(crate) addresses: Vec<Template>,
    pub(crate) is_mime: bool,
    pub(crate) handle: Template,
    pub(crate) reason: Template,
}

/// RFC 5703 7.
#[derive(Debug)]
pub(crate) struct ExtractText {
    pub(crate) variable: Variable,
    /// In the order in which they apply.
    pub(crate) modifiers: Vec<Modifier>,
    pub(crate) characters_max: usize,
}

#[derive(Debug)]
pub(crate) struct NotifyCommand {
    pub(crate) uri: Template,
    /// `None` if variables choose them.
    pub(crate) recipients: Option<Recipients>,
    pub(crate) from: Option<Template>,
    pub(crate) importance: u8,
    pub(crate) message: Option<Template>,
}

#[derive(Debug)]
pub(crate) struct DeleteHeader {
    pub(crate) name: Template,
    /// Starts at 1.
    pub(crate) index: Option<usize>,
    pub(crate) counts_from_last: bool,
    /// `None` deletes fields whatever their values are.
    pub(crate) matcher: Option<Matcher>,
}

/// A modifier of `set` (RFC 5229 4.1).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Modifier {
    Lower,
    Upper,
    LowerFirst,
    UpperFirst,
    QuoteWildcard,
    QuoteRegex,
    EncodeUrl,
    Length,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FlagChange {
    Set,
    Add,
    Remove,
}

#[derive(Debug)]
pub(crate) enum Test {
    Constant(bool),
    Not(Box<Test>),
    AllOf(Vec<Test>),
    AnyOf(Vec<Test>),
    Exists(Vec<Template>),
    Size {
        is_over: bool,
        bytes: u64,
    },
    /// Compares each value of a source with each key.
    Compare(Values, Matcher),
    /// `exists :mime`.
    ExistsInParts(PartScope, Vec<Template>),
    /// `header :mime` and `address :mime`.
    CompareInParts(Box<PartComparison>),
    Body(BodyScope, BodyMatcher),
    Duplicate(Box<DuplicateTest>),
    MailboxExists(Vec<Template>),
    ValidNotifyMethod(Vec<Template>),
    SpecialUseExists {
        mailbox: Option<Template>,
        uses: Vec<Template>,
    },
    /// A test of an unknown extension behind `ihave`.
    Fail(String),
}

/// The MIME parts whose header a test reads (RFC 5703 4). Outside a loop, the current part is the message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PartScope {
    Current,
    /// The current part, and all that it contains.
    AnyChild,
}

#[derive(Debug)]
pub(crate) struct PartComparison {
    pub(crate) scope: PartScope,
    pub(crate) fields: Fields,
    pub(crate) value: FieldValue,
    pub(crate) matcher: Matcher,
}

/// What is compared of a field of a MIME part.
#[derive(Debug)]
pub(crate) enum FieldValue {
    Text,
    Addresses(AddressPart),
    Type,
    Subtype,
    ContentType,
    Parameters(Vec<Template>),
}

/// Where the values of a comparison come from.
#[derive(Debug)]
pub(crate) enum Values {
    Header(Fields),
    Address(Fields, AddressPart),
    Envelope(Vec<Template>, AddressPart),
    Strings(Vec<Template>),
    /// No variable stands for the default flags.
    Flags(Vec<Variable>),
    Date {
        /// `None` for the current date.
        field: Option<Fields>,
        zone: Zone<Template>,
        part: Template,
    },
    Spam {
        is_percent: bool,
    },
    Virus,
    /// The item with this name.
    Environment(Template),
    NotifyCapability {
        uri: Template,
        name: Template,
    },
}

impl Values {
    /// A key of `hasflag` may have several flags (RFC 5232 2).
    pub(crate) fn split_key<'k>(&self, key: &'k [u8]) -> Vec<&'k [u8]> {
        match self {
            Self::Flags(_) => key
                .split(|byte| *byte == b' ')
                .filter(|flag| !flag.is_empty())
                .collect(),
            _ => vec![key],
        }
    }
}

/// Header fields by name, or only one of them (RFC 5260 6).
#[derive(Debug)]
pub(crate) struct Fields {
    pub(crate) names: Vec<Template>,
    /// Starts at 1.
    pub(crate) index: Option<usize>,
    pub(crate) counts_from_last: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AddressPart {
    All,
    LocalPart,
    Domain,
    User,
    Detail,
}

/// What `body` reads (RFC 5173 5).
#[derive(Debug)]
pub(crate) enum BodyScope {
    Raw,
    Content(Vec<Template>),
    Text,
}

#[derive(Debug)]
pub(crate) struct DuplicateTest {
    pub(crate) handle: Option<Template>,
    pub(crate) id: DuplicateSource,
    pub(crate) seconds: u64,
    pub(crate) renews: bool,
}

#[derive(Debug)]
pub(crate) enum DuplicateSource {
    Header(Template),
    Value(Template),
}
