//! Compares the catalogue of each language with the English one.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::PathBuf;

use ::localization::Language;
use fluent_syntax::ast::{Entry, Expression, InlineExpression, Pattern, PatternElement, VariantKey};
use fluent_syntax::parser::parse;

pub(super) const FILES: [&str; 4] = ["common", "account", "lists", "mail"];
const PLURAL_CATEGORIES: [&str; 6] = ["zero", "one", "two", "few", "many", "other"];

/// The directory `node`.
pub(super) fn node_directory() -> PathBuf {
    let mut directory = PathBuf::from(env!("CARGO_MANIFEST_DIR"));
    directory.pop();
    directory
}

/// The plural categories that whole numbers have in a language (CLDR).
fn needed_categories(language: Language) -> &'static [&'static str] {
    match language {
        Language::Japanese | Language::Chinese => &["other"],
        Language::Polish => &["one", "few", "many"],
        Language::Arabic => &PLURAL_CATEGORIES,
        _ => &["one", "other"],
    }
}

/// What a text has besides words.
#[derive(Default)]
pub(super) struct Structure {
    /// The variables that it shows.
    variables: BTreeSet<String>,
    /// The ids of the texts that it includes.
    pub(super) references: BTreeSet<String>,
    /// Start and end tags.
    tags: BTreeSet<String>,
    /// The variable and the keys of each selector by plural category.
    plurals: BTreeSet<(String, BTreeSet<String>)>,
    /// The same for all other selectors.
    choices: BTreeSet<(String, BTreeSet<String>)>,
    uses_terms_or_functions: bool,
}

impl Structure {
    fn add_pattern(&mut self, pattern: &Pattern<&str>) {
        for element in &pattern.elements {
            match element {
                PatternElement::TextElement { value } => self.tags.extend(tags_in(value)),
                PatternElement::Placeable { expression } => self.add_expression(expression),
            }
        }
    }

    fn add_expression(&mut self, expression: &Expression<&str>) {
        match expression {
            Expression::Inline(InlineExpression::VariableReference { id }) => {
                self.variables.insert(id.name.to_owned());
            }
            Expression::Inline(InlineExpression::MessageReference { id, .. }) => {
                self.references.insert(id.name.to_owned());
            }
            Expression::Inline(InlineExpression::Placeable { expression }) => self.add_expression(expression),
            Expression::Inline(InlineExpression::StringLiteral { .. } | InlineExpression::NumberLiteral { .. }) => {}
            Expression::Select {
                selector: InlineExpression::VariableReference { id },
                variants,
            } => {
                let mut keys = BTreeSet::new();
                for variant in variants {
                    let (VariantKey::Identifier { name: key } | VariantKey::NumberLiteral { value: key }) = variant.key;
                    keys.insert(key.to_owned());
                    self.add_pattern(&variant.value);
                }
                let words = Vec::from_iter(keys.iter().filter(|key| key.parse::<u64>().is_err()));
                let is_plural = !words.is_empty() && words.iter().all(|key| PLURAL_CATEGORIES.contains(&key.as_str()));
                let selectors = if is_plural {
                    &mut self.plurals
                } else {
                    &mut self.choices
                };
                selectors.insert((id.name.to_owned(), keys));
            }
            _ => self.uses_terms_or_functions = true,
        }
    }
}

fn tags_in(text: &str) -> Vec<String> {
    let tags = text.split('<').skip(1).filter_map(|rest| rest.split_once('>'));
    tags.map(|(tag, _)| tag.to_owned()).collect()
}

/// The texts of one file by their ids, and its mistakes that show without another file.
pub(super) struct Catalogue {
    pub(super) texts: BTreeMap<String, Structure>,
    mistakes: Vec<String>,
}

impl Catalogue {
    pub(super) fn read(language: Language, file: &str) -> Self {
        let path = format!("crates/base/localization/catalogues/{}/{file}.ftl", language.tag());
        Self::parse(file, &fs::read_to_string(node_directory().join(path)).unwrap())
    }

    fn parse(file: &str, source: &str) -> Self {
        let (mut texts, mut mistakes) = (BTreeMap::new(), Vec::new());
        for entry in parse(source).unwrap_or_else(|(resource, _)| resource).body {
            match entry {
                Entry::Message(message) => {
                    let (id, mut structure) = (message.id.name, Structure::default());
                    if let Some(pattern) = &message.value {
                        structure.add_pattern(pattern);
                    }
                    // Mail is plain text, in which angle brackets mean nothing.
                    if file == "mail" {
                        structure.tags.clear();
                    }
                    if !message.attributes.is_empty() || structure.uses_terms_or_functions {
                        mistakes.push(format!("{id} has an attribute, a term or a function"));
                    }
                    if !id.starts_with(&format!("{file}-")) {
                        mistakes.push(format!("{id} does not begin with the name of its file"));
                    }
                    if texts.insert(id.to_owned(), structure).is_some() {
                        mistakes.push(format!("{id} is defined twice"));
                    }
                }
                Entry::Term(term) => mistakes.push(format!("-{} is a term", term.id.name)),
                Entry::Junk { content } => mistakes.push(format!("syntax error in {content:?}")),
                Entry::Comment(_) | Entry::GroupComment(_) | Entry::ResourceComment(_) => {}
            }
        }
        Self { texts, mistakes }
    }

    fn missing_ids(&self, english: &Self) -> Vec<String> {
        let missing = english.texts.keys().filter(|id| !self.texts.contains_key(*id));
        missing.cloned().collect()
    }

    fn mistakes(&self, language: Language, english: &Self) -> Vec<String> {
        let mut mistakes = self.mistakes.clone();
        for (id, text) in &self.texts {
            let mut report = |mistake: &str| mistakes.push(format!("{id} {mistake}"));
            let Some(original) = english.texts.get(id) else {
                report("is not in the English file");
                continue;
            };
            let is_passed = |name: &String| {
                original.variables.contains(name) || original.plurals.iter().any(|(known, _)| known == name)
            };
            let has_known_counts = text.plurals.iter().all(|(name, _)| is_passed(name));
            if text.variables != original.variables || text.references != original.references || !has_known_counts {
                report("has other variables than in English");
            }
            if text.tags != original.tags {
                report("has other markup than in English");
            }
            if text.choices != original.choices {
                report("has other variants than in English");
            }
            for (_, keys) in &text.plurals {
                for category in needed_categories(language) {
                    if !keys.contains(*category) {
                        report(&format!("lacks the plural category {category}"));
                    }
                }
            }
        }
        mistakes
    }
}

/// Fails with all that `check` finds in any file. It gets the language, its file, and the English file.
fn check_all_files(check: impl Fn(Language, &Catalogue, &Catalogue) -> Vec<String>) {
    let mut findings = Vec::new();
    for file in FILES {
        let english = Catalogue::read(Language::English, file);
        for language in Language::ALL {
            let found = check(language, &Catalogue::read(language, file), &english);
            findings.extend(
                found
                    .iter()
                    .map(|what| format!("{}/{file}.ftl: {what}", language.tag())),
            );
        }
    }
    assert!(findings.is_empty(), "\n{}", findings.join("\n"));
}

#[test]
fn every_text_is_translated_into_every_language() {
    check_all_files(|_, catalogue, english| {
        let missing = catalogue.missing_ids(english);
        Vec::from_iter((!missing.is_empty()).then(|| format!("lacks {}", missing.join(", "))))
    });
}

#[test]
fn translations_have_the_variables_and_markup_of_english_and_their_own_plurals() {
    check_all_files(|language, catalogue, english| catalogue.mistakes(language, english));
}

#[test]
fn each_kind_of_mistake_in_a_translation_is_found() {
    let english = "lists-a = <a>Write</a> to { $name }\n\
                   lists-b = { $count ->\n [one] A post\n *[other] { $count } posts\n }\n\
                   lists-c = { $kind ->\n [folder] Folder\n *[other] Book\n }\n";
    let english = Catalogue::parse("lists", english);
    for (polish, expected) in [
        ("lists-a = { $name }: <a>x</a>\n", ""),
        ("lists-b = x: { $count }\n", ""),
        ("lists-d = x\n", "lists-d is not in the English file"),
        (
            "lists-a = <a>x</a> { $nazwa }\n",
            "lists-a has other variables than in English",
        ),
        ("lists-a = <a>x { $name }\n", "lists-a has other markup than in English"),
        ("lists-c = x\n", "lists-c has other variants than in English"),
        (
            "lists-b = { $count ->\n [one] x\n [few] y\n *[other] { $count }\n }\n",
            "lists-b lacks the plural category many",
        ),
        (
            "lists-b = { $count }\nlists-b = { $count }\n",
            "lists-b is defined twice",
        ),
        ("no text\n", "syntax error in \"no text\\n\""),
    ] {
        let mistakes = Catalogue::parse("lists", polish).mistakes(Language::Polish, &english);
        assert_eq!(mistakes.join("; "), expected);
    }
    let partial = Catalogue::parse("lists", "lists-b = x\n");
    assert_eq!(partial.missing_ids(&english), ["lists-a", "lists-c"]);
}
