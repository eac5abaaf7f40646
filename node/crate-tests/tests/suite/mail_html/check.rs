//! Parses sanitised HTML again and asserts that it is safe. The tests and the fuzz target share this. It has its own lists, so
//! that a mistake in those of the sanitiser shows.

use std::cell::RefCell;

use cssparser::{ParseError, Parser, Token as Css};
use html5ever::tokenizer::states::RawKind;
use html5ever::tokenizer::{BufferQueue, Tag, TagKind, Token, TokenSink, TokenSinkResult, Tokenizer, TokenizerOpts};

const ELEMENTS: &str = "a abbr acronym address article aside b bdi bdo big blockquote br caption center cite code col colgroup \
    dd del details dfn div dl dt em figcaption figure font footer h1 h2 h3 h4 h5 h6 header hgroup hr i img ins kbd li main mark \
    nav nobr ol p pre q rp rt ruby s samp section small span strike strong style sub summary sup table tbody td tfoot th thead \
    time tr tt u ul var wbr dialog dir fieldset label legend menu picture";
const INERT_ATTRIBUTES: &str = "align alt aria-hidden aria-label bgcolor border bordercolor cellpadding cellspacing class clear \
    color colspan dir face frame height hidden hspace lang noshade nowrap open rel reversed role rowspan rules scope size span \
    start target title type valign value vspace width data-marker data-smartmail yahoo";
const IMAGE_PREFIXES: &str =
    "cid: remote:https:// data:image/png data:image/gif data:image/jpeg data:image/jpg data:image/webp";

/// Panics if `output` could run a script or cause a request.
pub(crate) fn assert_safe(output: &str) {
    let (tokenizer, input) = (
        Tokenizer::new(Checker::default(), TokenizerOpts::default()),
        BufferQueue::default(),
    );
    input.push_back(output.into());
    let _ = tokenizer.feed(&input);
    tokenizer.end();
    assert!(tokenizer.sink.sheet.take().is_none(), "the sheet does not end");
}

#[derive(Default)]
struct Checker {
    sheet: RefCell<Option<String>>,
}

impl TokenSink for Checker {
    type Handle = ();

    fn process_token(&self, token: Token, _: u64) -> TokenSinkResult<()> {
        match token {
            Token::TagToken(tag) => {
                check_tag(&tag);
                if let Some(sheet) = self.sheet.take() {
                    assert!(!sheet.contains('<'), "{sheet}");
                    check_css(&mut Parser::new(&sheet));
                }
                if tag.kind == TagKind::StartTag && &*tag.name == "style" {
                    self.sheet.replace(Some(String::new()));
                    return TokenSinkResult::RawData(RawKind::Rawtext);
                }
            }
            Token::CharacterTokens(text) => self.sheet.borrow_mut().iter_mut().for_each(|it| it.push_str(&text)),
            Token::CommentToken(_) | Token::DoctypeToken(_) => panic!("{token:?}"),
            _ => {}
        }
        TokenSinkResult::Continue
    }
}

fn begins_with_any(text: &str, prefixes: &str) -> bool {
    let text = text.to_ascii_lowercase();
    prefixes.split(' ').any(|prefix| text.starts_with(prefix))
}

fn check_tag(tag: &Tag) {
    assert!(ELEMENTS.split(' ').any(|name| name == &*tag.name), "{tag:?}");
    let has = |name: &str, value: &str| {
        tag.attrs
            .iter()
            .any(|it| &*it.name.local == name && &*it.value == value)
    };
    for attribute in &tag.attrs {
        let value = &*attribute.value;
        let is_safe = match &*attribute.name.local {
            "href" if value.starts_with('#') => !has("target", "_blank"),
            "href" => {
                begins_with_any(value, "http:// https:// mailto: tel:")
                    && has("target", "_blank")
                    && has("rel", "noopener noreferrer")
            }
            "src" | "background" => begins_with_any(value, IMAGE_PREFIXES),
            "id" | "name" => value.starts_with("mail-"),
            "style" => {
                check_css(&mut Parser::new(value));
                true
            }
            name => INERT_ATTRIBUTES.split(' ').any(|inert| inert == name),
        };
        assert!(is_safe, "{attribute:?}");
    }
}

fn check_css(parser: &mut Parser<'_>) {
    while let Ok(token) = parser.next().cloned() {
        match &token {
            Css::UnquotedUrl(_) | Css::BadUrl(_) | Css::BadString(_) => panic!("{token:?}"),
            Css::AtKeyword(name) => assert!(matches!(&**name, "media" | "supports"), "{token:?}"),
            Css::Function(name) if name.eq_ignore_ascii_case("url") => {
                let url =
                    parser.parse_nested_block(|parser| Ok::<_, ParseError<()>>(parser.expect_string()?.to_string()));
                let url = url.unwrap();
                assert!(begins_with_any(&url, IMAGE_PREFIXES), "{url}");
                assert!(!url.contains(['"', '\'', '\\', '(', ')', '<']), "{url}");
            }
            Css::Function(name) if begins_with_any(name, "image -webkit-image src attr expression element paint") => {
                panic!("{token:?}")
            }
            Css::Function(_) | Css::ParenthesisBlock | Css::SquareBracketBlock | Css::CurlyBracketBlock => {
                let check = |parser: &mut Parser<'_>| {
                    check_css(parser);
                    Ok::<_, ParseError<()>>(())
                };
                parser.parse_nested_block(check).unwrap();
            }
            _ => {}
        }
    }
}
