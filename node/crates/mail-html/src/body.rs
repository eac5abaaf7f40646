//! Keeps the appearance that the attributes of `<body>` give a message, since the output has no such element.

use std::collections::BTreeMap;

use crate::{css, markup, urls};

type Attributes = BTreeMap<String, String>;

/// Puts `content` into a `<div>` that stands for the body, if the body has an attribute worth keeping.
pub(crate) fn wrap(body: &Attributes, content: String) -> String {
    let image = body.get("background").and_then(|url| urls::css_image(url));
    let style = [
        color(body, "bgcolor").map(|color| format!("background-color:{color}")),
        color(body, "text").map(|color| format!("color:{color}")),
        image.map(|image| format!("background-image:{image}")),
        body.get("style").cloned(),
    ];
    let style = Vec::from_iter(style.into_iter().flatten()).join(";");
    let copied = ["class", "dir", "id", "lang"].map(|name| Some((name, body.get(name)?)));
    let mut attributes = String::new();
    for (name, value) in copied.into_iter().flatten().chain([("style", &style)]) {
        if let Some(value) = markup::attribute(name, value) {
            attributes.extend([" ", name, "=\"", &escape(&value), "\""]);
        }
    }
    match attributes.is_empty() {
        true => content,
        false => format!("<div{attributes}>{content}</div>"),
    }
}

/// The rule for the attribute `link`. As in a browser, any other rule overrides it.
pub(crate) fn link_rule(body: &Attributes) -> String {
    let rule = color(body, "link").map(|color| format!(":where(a[href]){{color:{color}}}"));
    css::sheet(&rule.unwrap_or_default(), "")
}

/// The colour in an attribute, for CSS. HTML allows hexadecimal digits without `#`.
fn color(body: &Attributes, name: &str) -> Option<String> {
    let value = body.get(name)?.trim_ascii().trim_start_matches('#');
    let is_word = !value.is_empty() && value.bytes().all(|byte| byte.is_ascii_alphanumeric());
    let is_hexadecimal = value.bytes().all(|byte| byte.is_ascii_hexdigit());
    is_word.then(|| format!("{}{value}", if is_hexadecimal { "#" } else { "" }))
}

fn escape(value: &str) -> String {
    let value = value.replace('&', "&amp;").replace('"', "&quot;");
    value.replace('<', "&lt;").replace('>', "&gt;")
}
