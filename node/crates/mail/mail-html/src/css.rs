//! Sanitises style sheets and `style` attributes. The output is built from allowed tokens, and has no `<`. A declaration
//! or a rule with any other token is dropped whole. Selectors are rewritten so that they match the sanitised markup.

use cssparser::{ParseError, Parser, ToCss, Token};

use crate::limits::CSS_DEPTH_MAX;
use crate::urls;

/// None of these takes a string as a URL, as `image-set()` does, or reads the document, as `attr()` does.
const VALUE_FUNCTIONS: &str = "rgb rgba hsl hsla hwb lab lch oklab oklch color color-mix light-dark calc min max clamp var \
    linear-gradient radial-gradient conic-gradient repeating-linear-gradient repeating-radial-gradient -webkit-linear-gradient \
    translate translatex translatey scale scalex scaley rotate skew skewx skewy matrix rect inset circle ellipse polygon \
    translate3d scale3d rotatex rotatey \
    repeat minmax fit-content counter counters blur brightness contrast grayscale invert opacity drop-shadow cubic-bezier";
const SELECTOR_FUNCTIONS: &str = "not is where lang dir nth-child nth-last-child nth-of-type nth-last-of-type";
/// Replaces the URL of an image that is not allowed. A `background` then keeps its colour, on which its text may depend.
const NO_IMAGE: &str = "none ";

#[derive(Clone, Copy, PartialEq, Eq)]
enum Place {
    Selector,
    /// The condition of `@media` or `@supports`.
    Condition,
    Value,
}

/// What has ended a run of tokens.
#[derive(PartialEq, Eq)]
enum End {
    Semicolon,
    Block,
    Input,
}

/// Sanitises the content of a `<style>` whose `media` attribute is `media`.
pub(crate) fn sheet(text: &str, media: &str) -> String {
    let rules = read_rules(&mut parser(text));
    match read_run(&mut parser(media), Place::Condition) {
        (Some(media), End::Input) if media.is_empty() || rules.is_empty() => rules,
        (Some(media), End::Input) => format!("@media {media}{{{rules}}}"),
        _ => String::new(),
    }
}

/// Sanitises the value of a `style` attribute.
pub(crate) fn declarations(text: &str) -> String {
    read_declarations(&mut parser(text))
}

fn parser(text: &str) -> Parser<'_> {
    let mut parser = Parser::new(text);
    parser.set_nested_block_limit(CSS_DEPTH_MAX as u8);
    parser
}

/// Reads the block or function that the last token has opened.
fn nested<'i>(parser: &mut Parser<'i>, read: impl FnOnce(&mut Parser<'i>) -> Option<String>) -> Option<String> {
    let result = parser.parse_nested_block(|parser| Ok::<_, ParseError<()>>(read(parser)));
    result.ok().flatten()
}

fn read_rules(parser: &mut Parser<'_>) -> String {
    let mut rules = String::new();
    loop {
        parser.skip_whitespace();
        let start = parser.state();
        let rule = match parser.next().cloned() {
            Err(_) => return rules,
            // Old clients put a sheet into an HTML comment.
            Ok(Token::CDO | Token::CDC) => None,
            Ok(Token::AtKeyword(name)) => read_at_rule(parser, &name.to_ascii_lowercase()),
            Ok(_) => {
                parser.reset(&start);
                read_style_rule(parser)
            }
        };
        rules.extend(rule);
    }
}

fn read_at_rule(parser: &mut Parser<'_>, name: &str) -> Option<String> {
    let (Some(condition), End::Block) = read_run(parser, Place::Condition) else {
        return None;
    };
    if !matches!(name, "media" | "supports") {
        return None;
    }
    let rules = nested(parser, |parser| Some(read_rules(parser)))?;
    (!rules.is_empty()).then(|| format!("@{name} {condition}{{{rules}}}"))
}

fn read_style_rule(parser: &mut Parser<'_>) -> Option<String> {
    let (Some(selector), End::Block) = read_run(parser, Place::Selector) else {
        return None;
    };
    let declarations = nested(parser, |parser| Some(read_declarations(parser)))?;
    (!declarations.is_empty()).then(|| format!("{selector}{{{declarations}}}"))
}

fn read_declarations(parser: &mut Parser<'_>) -> String {
    let mut declarations = Vec::new();
    loop {
        let (text, end) = read_run(parser, Place::Value);
        declarations.extend(text.filter(|_| end != End::Block).as_deref().and_then(declaration));
        if end == End::Input {
            return declarations.join(";");
        }
    }
}

fn declaration(text: &str) -> Option<String> {
    let (name, value) = text.split_once(':')?;
    let (name, value) = (name.trim_ascii_end(), value.trim_ascii_start());
    let is_name_byte = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
    let is_allowed = match name.to_ascii_lowercase().as_str() {
        // Old browsers load code from these.
        "" | "behavior" | "-ms-behavior" | "-moz-binding" => false,
        // A fixed element can cover the page around a quoted message.
        "position" => ["static", "relative", "absolute"]
            .iter()
            .any(|allowed| value.to_ascii_lowercase().starts_with(allowed)),
        _ => name.bytes().all(is_name_byte),
    };
    (is_allowed && !value.is_empty()).then(|| format!("{name}:{value}"))
}

/// Reads up to the next `;` or `{`. The text is `None` if a token is not allowed.
fn read_run(parser: &mut Parser<'_>, place: Place) -> (Option<String>, End) {
    let mut run = Some(String::new());
    let end = loop {
        match parser.next_including_whitespace_and_comments().cloned() {
            Err(_) => break End::Input,
            Ok(Token::Semicolon) => break End::Semicolon,
            Ok(Token::CurlyBracketBlock) => break End::Block,
            Ok(token) => run = run.and_then(|text| append_token(text, parser, &token, place)),
        }
    };
    // An escaped space at the end belongs to its name. Without it, the backslash would escape what follows the run.
    let trim = |text: String| match text.trim_ascii() {
        trimmed if trimmed.ends_with('\\') => format!("{trimmed} "),
        trimmed => trimmed.to_owned(),
    };
    (run.map(trim), end)
}

fn append_token(mut text: String, parser: &mut Parser<'_>, token: &Token<'_>, place: Place) -> Option<String> {
    let content = |parser: &mut Parser<'_>| {
        nested(parser, |parser| match read_run(parser, place) {
            (text, End::Input) => text,
            _ => None,
        })
    };
    // The attributes of `<body>` have moved to its only child.
    let tests_attribute = matches!(token, Token::Delim('.') | Token::IDHash(_) | Token::SquareBracketBlock);
    if place == Place::Selector && tests_attribute && ends_in_body(&text) {
        text.push('>');
    }
    let css = match token {
        // Without the space, the tokens around a comment would join into one that was never checked.
        Token::WhiteSpace(_) | Token::Comment(_) => " ".to_owned(),
        Token::QuotedString(_) => token.to_css_string().replace('<', "\\3c "),
        Token::IDHash(name) if place == Place::Selector => Token::IDHash(urls::id(name).into()).to_css_string(),
        Token::UnquotedUrl(url) if place == Place::Value => urls::css_image(url).unwrap_or_else(|| NO_IMAGE.to_owned()),
        Token::Function(name) if place == Place::Value && name.eq_ignore_ascii_case("url") => {
            let image = nested(parser, |parser| urls::css_image(parser.expect_string().ok()?));
            image.unwrap_or_else(|| NO_IMAGE.to_owned())
        }
        Token::Function(name) if is_allowed_function(name, place) => format!("{name}({})", content(parser)?),
        // Some browsers read `u+1url(` as a range and a URL, and cssparser as a number with a unit and a block.
        Token::ParenthesisBlock if text.ends_with(char::is_alphanumeric) => return None,
        Token::ParenthesisBlock => format!("({})", content(parser)?),
        Token::SquareBracketBlock if place == Place::Selector => format!("[{}]", with_id_prefix(content(parser)?)),
        Token::SquareBracketBlock => format!("[{}]", content(parser)?),
        Token::Ident(_)
        | Token::Hash(_)
        | Token::IDHash(_)
        | Token::Number { .. }
        | Token::Percentage { .. }
        | Token::Dimension { .. }
        | Token::Colon
        | Token::Comma
        | Token::IncludeMatch
        | Token::DashMatch
        | Token::PrefixMatch
        | Token::SuffixMatch
        | Token::SubstringMatch
        | Token::Delim('.' | '+' | '-' | '*' | '/' | '>' | '~' | '=' | '!') => token.to_css_string(),
        _ => return None,
    };
    text.push_str(&css);
    (!css.contains('<')).then_some(text)
}

/// Whether a selector ends with the type selector `body`.
fn ends_in_body(selector: &str) -> bool {
    let bytes = selector.as_bytes();
    let (before, name) = bytes.split_at(bytes.len().saturating_sub("body".len()));
    name.eq_ignore_ascii_case(b"body") && before.last().is_none_or(|byte| b" ,>+~".contains(byte))
}

/// The content of an attribute selector. One that compares the start of an id gets the prefix of ids.
fn with_id_prefix(condition: String) -> String {
    let Some((start, value)) = condition.split_once('=') else {
        return condition;
    };
    let (name, value) = (start.trim_end_matches(['^', '|', '~']), value.trim_ascii_start());
    if !name.trim_ascii().eq_ignore_ascii_case("id") {
        return condition;
    }
    match value.strip_prefix('"') {
        Some(quoted) => format!("{start}=\"{}", urls::id(quoted)),
        None => format!("{start}={}", urls::id(value)),
    }
}

fn is_allowed_function(name: &str, place: Place) -> bool {
    let names = match place {
        Place::Selector => SELECTOR_FUNCTIONS,
        Place::Condition | Place::Value => VALUE_FUNCTIONS,
    };
    names.split(' ').any(|allowed| allowed.eq_ignore_ascii_case(name))
}
