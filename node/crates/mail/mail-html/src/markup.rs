//! The elements and attributes that stay. Ammonia removes the rest.

use std::borrow::Cow;
use std::collections::{HashMap, HashSet};
use std::sync::LazyLock;

use ammonia::{Builder, UrlRelative};

use crate::{css, urls};

/// Any other element is replaced by its content.
const ELEMENTS: &str = "a abbr acronym address article aside b bdi bdo big blockquote br caption center cite code col colgroup \
    dd del details dfn div dl dt em figcaption figure font footer h1 h2 h3 h4 h5 h6 header hgroup hr i img ins kbd li main mark \
    nav nobr ol p pre q rp rt ruby s samp section small span strike strong sub summary sup table tbody td tfoot th thead time \
    tr tt u ul var wbr button dialog dir fieldset form label legend marquee menu picture";
/// Those of them that act or move. Each becomes an inert element, because its attributes may hide or colour its content.
const RENAMED_ELEMENTS: [(&str, &str); 3] = [("button", "span"), ("form", "div"), ("marquee", "div")];
/// These go with their content, which a browser would not show as text. The first pass has collected the style sheets.
const REMOVED_ELEMENTS: &str = "datalist iframe math noembed noframes noscript script select style svg template title";
const ATTRIBUTES: &str = "align alt aria-hidden aria-label background bgcolor border bordercolor cellpadding cellspacing class \
    clear color colspan dir face frame height hidden hspace id lang noshade nowrap open reversed role rowspan rules scope size \
    span start style title type valign value vspace width data-marker data-smartmail";

static CLEANER: LazyLock<Builder<'static>> = LazyLock::new(|| {
    let set = |names: &'static str| HashSet::from_iter(names.split(' '));
    let mut builder = Builder::empty();
    builder
        .tags(set(ELEMENTS))
        .clean_content_tags(set(REMOVED_ELEMENTS))
        .generic_attributes(set(ATTRIBUTES))
        .tag_attributes(HashMap::from([
            ("a", set("href name")),
            ("div", set("name")),
            ("img", set("src")),
        ]))
        .url_schemes(set("http https mailto tel cid data"))
        .url_relative(UrlRelative::PassThrough)
        .link_rel(None)
        .attribute_filter(|_, name, value| attribute(name, value));
    builder
});

/// Sanitises HTML that has passed the survey.
pub(crate) fn clean(html: &str) -> String {
    rewrite_tags(&CLEANER.clean(html).to_string())
}

/// Whether ammonia drops this HTML element with text that a browser would show. It does so if SVG or MathML has the name, as with
/// a placeholder `<domain>` that the sender has not escaped.
pub(crate) fn loses_content(name: &str) -> bool {
    let mut known = ELEMENTS.split(' ').chain(REMOVED_ELEMENTS.split(' '));
    !known.any(|known| known == name) && CLEANER.clean(&format!("<{name}>a")).to_string().is_empty()
}

/// The value that an allowed attribute keeps.
pub(crate) fn attribute<'a>(name: &str, value: &'a str) -> Option<Cow<'a, str>> {
    match name {
        "href" => urls::link(value).map(Cow::Owned),
        "src" | "background" => urls::image(value).map(Cow::Owned),
        "id" | "name" => Some(urls::id(value).into()),
        "style" => Some(Cow::<str>::Owned(css::declarations(value))).filter(|style| !style.is_empty()),
        _ => Some(value.into()),
    }
}

/// Renames elements, and makes links open in a new tab, except those to a fragment. Ammonia can only treat all links alike.
///
/// The serialiser escapes `<` and `>` everywhere but in the syntax of tags, and `"` in all values of attributes.
fn rewrite_tags(html: &str) -> String {
    let mut output = String::with_capacity(html.len());
    for piece in html.split_inclusive('>') {
        let (text, tag) = piece.split_at(piece.rfind('<').unwrap_or(piece.len()));
        output.push_str(text);
        let leaves_page = tag.starts_with("<a ") && tag.contains(" href=\"") && !tag.contains(" href=\"#");
        match tag.strip_suffix('>').filter(|_| leaves_page) {
            Some(start) => output.extend([start, r#" target="_blank" rel="noopener noreferrer">"#]),
            None => output.extend(renamed(tag)),
        }
    }
    output
}

/// The pieces of a start or end tag, with the name that its element has in the output.
fn renamed(tag: &str) -> [&str; 3] {
    let from_name = tag.trim_start_matches(['<', '/']);
    let (name, rest) = from_name.split_at(from_name.find([' ', '>']).unwrap_or(0));
    let renaming = RENAMED_ELEMENTS.into_iter().find(|(old, _)| *old == name);
    let new_name = renaming.map_or(name, |(_, new)| new);
    [&tag[..tag.len() - from_name.len()], new_name, rest]
}
