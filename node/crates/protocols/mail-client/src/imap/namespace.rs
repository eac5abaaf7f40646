//! Namespaces (RFC 2342): which folders belong to the account itself, and what they are called without the server's prefix.

use imap_wire::{SharedRoot, decode_mutf7, encode_mutf7};
use mail_model::{MailboxName, SEPARATOR};

use super::value::Value;

pub(super) const INBOX: &str = "INBOX";

/// The namespaces of a server. Without any, all folders are personal.
#[derive(Default)]
pub(super) struct Namespaces {
    personal: Vec<Namespace>,
    /// Those of other users, and then the shared ones.
    foreign: Vec<Namespace>,
    /// How many of them belong to other users.
    other_users: usize,
    /// Whether the shared namespaces have taken the place of the personal ones.
    is_public: bool,
    /// The level above other accounts, if the server is Holdfast. Own folders may be below it too.
    holdfast_root: Option<SharedRoot>,
}

struct Namespace {
    prefix: Vec<u8>,
    separator: Option<u8>,
}

impl Namespace {
    fn parse(value: &Value) -> Option<Self> {
        let [prefix, separator, ..] = value.items() else {
            return None;
        };
        Some(Self {
            prefix: prefix.text()?.to_vec(),
            separator: parse_separator(separator),
        })
    }

    /// Whether `name` is in this namespace, or is its root.
    fn contains(&self, name: &[u8]) -> bool {
        let root = self
            .separator
            .and_then(|separator| self.prefix.strip_suffix(&[separator]));
        name.starts_with(&self.prefix) || root == Some(name)
    }
}

impl Namespaces {
    /// Parses the arguments of a NAMESPACE response.
    pub(super) fn parse(values: &[Value]) -> Self {
        let mut classes = values
            .iter()
            .map(|class| class.items().iter().filter_map(Namespace::parse));
        let personal = classes.next().into_iter().flatten().collect();
        let mut foreign = Vec::from_iter(classes.next().into_iter().flatten());
        let other_users = foreign.len();
        foreign.extend(classes.flatten());
        Self {
            personal,
            foreign,
            other_users,
            is_public: false,
            holdfast_root: None,
        }
    }

    /// Reads names as Holdfast means them: only an address below the prefix of other users is another account.
    pub(super) fn use_holdfast_paths(&mut self) {
        let prefix = self.foreign.first().map(|others| decode_name(&others.prefix));
        self.holdfast_root = prefix.map(|prefix| SharedRoot::new(prefix.trim_end_matches(SEPARATOR)));
    }

    /// The name of an own folder at a Holdfast server. It differs from the path if it looks like another account.
    fn holdfast_name(&self, name: &[u8]) -> Option<MailboxName> {
        let path = self.holdfast_root.as_ref()?.parse(&decode_name(name)).ok()?;
        path.name().filter(|_| path.is_personal()).cloned()
    }

    /// Treats the shared namespaces as the account, and all others as foreign.
    pub(super) fn into_public(mut self) -> Self {
        let shared = self.foreign.split_off(self.other_users);
        self.foreign.append(&mut self.personal);
        Self {
            personal: shared,
            is_public: true,
            ..self
        }
    }

    /// The personal prefixes other than [`Self::prefix`]. A server may leave their folders out of `LIST "" "*"`.
    pub(super) fn further_prefixes(&self) -> Vec<Vec<u8>> {
        let prefixes = self.personal.iter().map(|namespace| namespace.prefix.clone());
        prefixes.filter(|prefix| prefix != self.prefix()).collect()
    }

    /// Whether `name` is the prefix of a personal namespace without its separator.
    pub(super) fn is_root(&self, name: &[u8]) -> bool {
        let mut personal = self.personal.iter();
        personal.any(|namespace| namespace.contains(name) && name.len() < namespace.prefix.len())
    }

    /// The inverse of [`Self::levels`].
    pub(super) fn wire_name(&self, levels: &[String], separator: Option<u8>) -> Vec<u8> {
        let separator = char::from(separator.unwrap_or(b'/')).to_string();
        let name = encode_mutf7(&levels.join(separator.as_str())).into_bytes();
        if self
            .personal
            .iter()
            .any(|namespace| name.starts_with(&namespace.prefix))
        {
            name
        } else {
            [self.prefix(), &name[..]].concat()
        }
    }

    /// The prefix that is stripped from names. It is that of the first personal namespace, unless another has none: stripping
    /// could then give two folders the same name.
    pub(super) fn prefix(&self) -> &[u8] {
        match self.personal.first() {
            Some(first) if self.personal.iter().all(|other| !other.prefix.is_empty()) => &first.prefix,
            _ => &[],
        }
    }

    /// The separator of the first personal namespace.
    pub(super) fn separator(&self) -> Option<u8> {
        self.personal.first()?.separator
    }

    /// Whether the folder belongs to the account. The longest prefix decides, because Cyrus has shared folders under the empty
    /// prefix, and Dovecot has personal ones there.
    pub(super) fn is_personal(&self, name: &[u8]) -> bool {
        let longest_prefix = |namespaces: &[Namespace]| {
            let containing = namespaces.iter().filter(|namespace| namespace.contains(name));
            containing.map(|namespace| namespace.prefix.len()).max()
        };
        let (own, foreign) = (longest_prefix(&self.personal), longest_prefix(&self.foreign));
        if self.is_public {
            !is_inbox(name) && own > foreign
        } else {
            is_inbox(name) || own >= foreign || self.holdfast_name(name).is_some()
        }
    }

    /// The names under which the user `reader` may see the folder of `owner` that has these levels. NAMESPACE does not say
    /// whether Dovecot names the owner by `%u`, `%d/%n` or `%n`, nor whether it shows INBOX as a level of its own.
    pub(super) fn names_of_foreign(&self, reader: &str, owner: &str, levels: &[String]) -> Vec<Vec<u8>> {
        let mut roots = vec![vec![owner]];
        if let Some((local, domain)) = owner.rsplit_once('@') {
            roots.push(vec![domain, local]);
            // In another domain, the local part alone is another user.
            if reader
                .rsplit_once('@')
                .is_none_or(|(_, own)| own.eq_ignore_ascii_case(domain))
            {
                roots.push(vec![local]);
            }
        }
        let mut names = Vec::new();
        for namespace in &self.foreign[..self.other_users] {
            let separator = char::from(namespace.separator.unwrap_or(b'/')).to_string();
            let name_of = |path: &str| [namespace.prefix.clone(), encode_mutf7(path).into_bytes()].concat();
            for root in &roots {
                let root = root.join(separator.as_str());
                if levels == [INBOX] {
                    names.push(name_of(&root));
                }
                names.push(name_of(&format!(
                    "{root}{separator}{}",
                    levels.join(separator.as_str())
                )));
            }
        }
        names
    }

    /// The levels of a folder's name in Unicode, without the prefix.
    pub(super) fn levels(&self, name: &[u8], separator: Option<u8>) -> Vec<String> {
        if let Some(own) = self.holdfast_name(name) {
            return own.as_str().split(SEPARATOR).map(str::to_owned).collect();
        }
        // `INBOX.INBOX` keeps its prefix, because it is not the inbox.
        let stripped = name
            .strip_prefix(self.prefix())
            .filter(|rest| !rest.is_empty() && (self.is_public || !is_inbox(rest)));
        let levels = stripped.unwrap_or(name).split(|byte| Some(*byte) == separator);
        let mut levels: Vec<String> = levels.map(decode_name).collect();
        if is_inbox(levels[0].as_bytes()) {
            INBOX.clone_into(&mut levels[0]);
        }
        levels
    }
}

pub(super) fn is_inbox(name: &[u8]) -> bool {
    name.eq_ignore_ascii_case(INBOX.as_bytes())
}

/// Parses a hierarchy separator. `None` means that names have no levels.
pub(super) fn parse_separator(value: &Value) -> Option<u8> {
    value.string()?.first().copied()
}

/// Decodes modified UTF-7. UW sends file names as they are, so other names are read as UTF-8, or else as Latin-1.
pub(super) fn decode_name(wire: &[u8]) -> String {
    let decoded = decode_mutf7(wire).or_else(|_| String::from_utf8(wire.to_vec()));
    decoded.unwrap_or_else(|_| wire.iter().copied().map(char::from).collect())
}
