//! Checks the generic tree of a script, and turns it into commands and tests. Stops at the first error.

mod actions;
mod arguments;
mod conditions;
mod edit_header;
mod notify;
mod parts;

use mail_model::limits::SCRIPT_BYTES_MAX;

use self::arguments::Arguments;
use crate::ast::{Branch, Command, CommandKind, Include, Needs, Script, Test};
use crate::error::{Error, Position, quoted};
use crate::extension::{Extension, Extensions};
use crate::language::Language;
use crate::limits::{BYTES_PER_SOURCE_BYTE, SCRIPT_PATTERNS_BYTES_MAX, VARIABLES_MAX};
use crate::run::values;
use crate::syntax::{self, Node};
use crate::template::{Template, Variable, decode_characters, is_identifier};

impl Script {
    /// Parses and checks a script that is about to be saved.
    ///
    /// # Errors
    /// The first error in it.
    pub fn compile(source: &[u8], language: Language) -> Result<Self, Error> {
        let script = Self::compile_any(source, language, false)?;
        let error = script.invalid_address.as_ref().or(script.useless_value.as_ref());
        error.cloned().map_or(Ok(script), Err)
    }

    /// Like [`Self::compile`], for a script from another server. It accepts the useless values that Dovecot does.
    ///
    /// # Errors
    /// The first error in it.
    pub fn compile_imported(source: &[u8], language: Language) -> Result<Self, Error> {
        let script = Self::compile_any(source, language, false)?;
        script.invalid_address.clone().map_or(Ok(script), Err)
    }

    /// Like [`Self::compile`], but an invalid address is no error: earlier releases have stored some. A run skips its action.
    /// Nor is a value that Dovecot lets pass although it cannot work, so that the other rules of an imported script keep running.
    /// The script may also require `editheader` after the site has switched that off. A run then ignores its edits.
    ///
    /// # Errors
    /// The first error in it.
    pub fn compile_stored(source: &[u8], language: Language) -> Result<Self, Error> {
        Self::compile_any(source, language, true)
    }

    fn compile_any(source: &[u8], language: Language, is_stored: bool) -> Result<Self, Error> {
        if source.len() > SCRIPT_BYTES_MAX {
            return Err(Position::START.error(format!("the script is larger than {} KiB", SCRIPT_BYTES_MAX >> 10)));
        }
        let mut compiler = Compiler {
            language,
            is_stored,
            ..Compiler::default()
        };
        let mut nodes = syntax::parse(source, language.is_legacy())?.into_iter().peekable();
        while let Some(node) = nodes.next_if(|node| node.name == "require") {
            compiler.require_command(node)?;
        }
        Ok(Self {
            commands: compiler.block(nodes)?,
            language,
            needs: compiler.needs,
            includes: compiler.includes,
            invalid_address: compiler.invalid_address,
            useless_value: compiler.useless_value,
            legacy_difference: compiler.legacy_difference,
            bytes: compiler.pattern_bytes + BYTES_PER_SOURCE_BYTE * source.len(),
        })
    }
}

#[derive(Default)]
struct Compiler {
    language: Language,
    is_stored: bool,
    extensions: Extensions,
    needs: Needs,
    includes: Vec<Include>,
    invalid_address: Option<Error>,
    useless_value: Option<Error>,
    legacy_difference: Option<Error>,
    /// The names of the loops around the current command, outermost first.
    loops: Vec<Option<String>>,
    /// The names that `global` has declared.
    globals: Vec<String>,
    /// The variables that the script assigns.
    assigned: Vec<Variable>,
    pattern_bytes: usize,
    /// An `ihave` has named an unknown extension. From there on an invalid command or test fails only if it runs, because it may
    /// belong to that extension (RFC 5463 4).
    defers_errors: bool,
}

impl Compiler {
    fn require_command(&mut self, node: Node) -> Result<(), Error> {
        let mut arguments = simple_command(node)?;
        for name in arguments.strings("the extensions")? {
            let refusal = |why: &str| arguments.error(format!("the extension {} {why}", quoted(&name)));
            let extension = Extension::by_name(&name).ok_or_else(|| refusal("is not supported"))?;
            let is_tolerated = self.is_stored && extension == Extension::EditHeader && !self.language.is_legacy();
            if let Some(error) = self.language.why_unavailable(extension).map(refusal) {
                if !is_tolerated {
                    return Err(error);
                }
                self.useless_value.get_or_insert(error);
            }
            self.extensions.insert(extension);
        }
        arguments.end()
    }

    /// Fails unless the script has required `extension`.
    fn require(&self, extension: Extension, arguments: &Arguments) -> Result<(), Error> {
        if self.extensions.contains(extension) {
            Ok(())
        } else {
            Err(arguments.error(format!(
                "this needs require \"{}\"; at the top of the script",
                extension.name()
            )))
        }
    }

    /// Accepts a tag of an extension, once.
    fn extension_tag(&self, extension: Extension, group: &'static str, arguments: &mut Arguments) -> Result<(), Error> {
        self.require(extension, arguments)?;
        arguments.once(group)
    }

    fn block(&mut self, nodes: impl Iterator<Item = Node>) -> Result<Vec<Command>, Error> {
        let (mut commands, mut nodes) = (Vec::new(), nodes.peekable());
        while let Some(node) = nodes.next() {
            let position = node.position;
            let kind = match node.name.as_str() {
                "if" => {
                    let mut branches = vec![self.branch(node)?];
                    while let Some(node) = nodes.next_if(|node| node.name == "elsif") {
                        branches.push(self.branch(node)?);
                    }
                    if let Some(node) = nodes.next_if(|node| node.name == "else") {
                        branches.push(self.branch(node)?);
                    }
                    CommandKind::If(branches)
                }
                "elsif" | "else" => return Err(position.error(format!("{} must follow an if", node.name))),
                "require" => return Err(position.error("require must come before all other commands")),
                // Dovecot still knows these two names from the drafts of RFC 6609.
                name if name == "global" || ["import", "export"].contains(&name) && !self.language.is_legacy() => {
                    self.global(simple_command(node)?)?;
                    continue;
                }
                _ => match self.command(node) {
                    Err(error) if self.defers_errors => CommandKind::Fail(Template::Constant(error.cause.into())),
                    kind => kind?,
                },
            };
            commands.push(Command { position, kind });
        }
        Ok(commands)
    }

    fn branch(&mut self, mut node: Node) -> Result<Branch, Error> {
        let (name, position) = (node.name, node.position);
        Arguments::new(name.clone(), position, node.arguments).end()?;
        let test = match (name == "else", node.tests.pop(), node.has_test_list) {
            (true, None, _) => Test::Constant(true),
            (true, Some(_), _) => return Err(position.error("else takes no test; use elsif")),
            (false, Some(test), false) => self.test(test)?,
            (false, ..) => return Err(position.error(format!("{name} needs one test, without parentheses"))),
        };
        let block = node
            .block
            .ok_or_else(|| position.error(format!("{name} needs a block in {{ }}")))?;
        Ok(Branch {
            position,
            test,
            commands: self.block(block.into_iter())?,
        })
    }

    /// RFC 6609 3.4.1.
    fn global(&mut self, mut arguments: Arguments) -> Result<(), Error> {
        self.require(Extension::Include, &arguments)?;
        self.require(Extension::Variables, &arguments)?;
        for name in arguments.strings("the names of variables")? {
            let name = name.to_ascii_lowercase();
            if !is_identifier(&name) {
                return Err(arguments.error(format!("{} is not the name of a variable", quoted(&name))));
            }
            if self.assigned.contains(&Variable::Local(name.clone())) {
                return Err(arguments.error(format!("{} is already a local variable", quoted(&name))));
            }
            self.assign(&Variable::Global(name.clone()), &arguments)?;
            if !self.globals.contains(&name) {
                self.globals.push(name);
            }
        }
        arguments.end()
    }

    fn assign(&mut self, variable: &Variable, arguments: &Arguments) -> Result<(), Error> {
        if !self.assigned.contains(variable) {
            self.assigned.push(variable.clone());
        }
        if self.assigned.len() > VARIABLES_MAX {
            Err(arguments.error(format!("the script has more than {VARIABLES_MAX} variables")))
        } else {
            Ok(())
        }
    }

    /// Resolves a name in lower case.
    fn variable(&self, name: &str) -> Result<Variable, String> {
        let global = name.strip_prefix("global.").filter(|name| is_identifier(name));
        match global.filter(|_| self.extensions.contains(Extension::Include)) {
            Some(name) => Ok(Variable::Global(name.to_owned())),
            None if self.globals.iter().any(|global| global == name) => Ok(Variable::Global(name.to_owned())),
            None if is_identifier(name) => Ok(Variable::Local(name.to_owned())),
            None => Err(format!("{} is not the name of a variable", quoted(name))),
        }
    }

    fn named_variable(&self, name: &str, arguments: &Arguments) -> Result<Variable, Error> {
        self.require(Extension::Variables, arguments)?;
        let variable = self.variable(&name.to_ascii_lowercase());
        variable.map_err(|cause| arguments.error(cause))
    }

    fn template(&self, mut text: Vec<u8>, arguments: &Arguments) -> Result<Template, Error> {
        if self.extensions.contains(Extension::EncodedCharacter) {
            text = decode_characters(&text).map_err(|cause| arguments.error(cause))?;
            if self.language.is_legacy() && str::from_utf8(&text).is_err() {
                return Err(arguments.error("the octets of ${hex:...} are not UTF-8"));
            }
        }
        if self.extensions.contains(Extension::Variables) {
            Template::parse(&text, |name| self.variable(name)).map_err(|cause| arguments.error(cause))
        } else {
            Ok(Template::Constant(text))
        }
    }

    fn string(&self, arguments: &mut Arguments, what: &str) -> Result<Template, Error> {
        self.template(arguments.octets(what)?, arguments)
    }

    fn strings(&self, arguments: &mut Arguments, what: &str) -> Result<Vec<Template>, Error> {
        let texts = arguments.octet_list(what)?.into_iter();
        texts.map(|text| self.template(text, arguments)).collect()
    }

    /// Takes a string, and checks it now unless it has variables.
    fn checked_string<T>(&self, arguments: &mut Arguments, what: &str, parse: Parse<T>) -> Result<Template, Error> {
        let template = self.string(arguments, what)?;
        check(&template, parse, arguments).map(|()| template)
    }

    /// Like [`Self::checked_string`], for an address. The script stays able to run if it is invalid.
    fn address<T>(&mut self, arguments: &mut Arguments, parse: Parse<T>) -> Result<Template, Error> {
        let template = self.string(arguments, "an address")?;
        if self.invalid_address.is_none() && !self.defers_errors {
            let mut checked = check(&template, parse, arguments);
            if self.language.is_legacy() && !self.is_stored {
                checked = checked.and_then(|()| check(&template, values::check_legacy_address, arguments));
            }
            self.invalid_address = checked.err();
        }
        Ok(template)
    }

    /// Takes the result of checking a value that Dovecot lets pass. See [`Script::compile_stored`].
    fn tolerate(&mut self, checked: Result<(), Error>) -> Result<(), Error> {
        match checked {
            Err(error) if !self.language.is_legacy() && !self.defers_errors => {
                self.useless_value.get_or_insert(error);
                Ok(())
            }
            checked => checked,
        }
    }

    /// Like [`Self::checked_string`], for such a value.
    fn tolerated_string<T>(
        &mut self,
        arguments: &mut Arguments,
        what: &str,
        parse: Parse<T>,
    ) -> Result<Template, Error> {
        let template = self.string(arguments, what)?;
        self.tolerate(check(&template, parse, arguments)).map(|()| template)
    }

    /// Records that the legacy language gives a command or test another meaning than the current one.
    fn note_legacy_meaning(&mut self, arguments: &Arguments, meaning: &str) {
        if self.language.is_legacy() && self.legacy_difference.is_none() {
            self.legacy_difference = Some(arguments.error(meaning));
        }
    }

    /// Like [`Self::checked_string`], for a value whose encoding matters.
    fn checked_octets<T>(
        &self,
        arguments: &mut Arguments,
        what: &str,
        parse: fn(&[u8]) -> Result<T, String>,
    ) -> Result<Template, Error> {
        let template = self.string(arguments, what)?;
        let parsed = template.constant_octets().map(parse).transpose();
        parsed.map_err(|cause| arguments.error(cause))?;
        Ok(template)
    }

    fn checked_strings<T>(
        &self,
        arguments: &mut Arguments,
        what: &str,
        parse: Parse<T>,
    ) -> Result<Vec<Template>, Error> {
        let templates = self.strings(arguments, what)?;
        templates
            .iter()
            .try_for_each(|template| check(template, parse, arguments))?;
        Ok(templates)
    }

    fn add_pattern_bytes(&mut self, bytes: usize, arguments: &Arguments) -> Result<(), Error> {
        self.pattern_bytes += bytes;
        if self.pattern_bytes <= SCRIPT_PATTERNS_BYTES_MAX {
            return Ok(());
        }
        self.defers_errors = false;
        Err(arguments.error("the regular expressions and body tests of the script are too large"))
    }
}

/// Parses the value of an argument, or says why it is invalid.
type Parse<T> = fn(&str) -> Result<T, String>;

fn check<T>(template: &Template, parse: Parse<T>, arguments: &Arguments) -> Result<(), Error> {
    let parsed = template.constant().as_deref().map(parse).transpose();
    parsed.map(drop).map_err(|cause| arguments.error(cause))
}

/// The arguments of a command that takes neither a test nor a block.
fn simple_command(node: Node) -> Result<Arguments, Error> {
    if let Some(test) = node.tests.first() {
        return Err(test
            .position
            .error(format!("expected ';' before {}", quoted(&test.name))));
    }
    if node.block.is_some() {
        return Err(node.position.error(format!("{} takes no block", quoted(&node.name))));
    }
    Ok(Arguments::new(node.name, node.position, node.arguments))
}
