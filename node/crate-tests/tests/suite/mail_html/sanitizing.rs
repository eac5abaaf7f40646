//! What the sanitiser keeps, removes and refuses.

use mail_html::limits::{HTML_BYTES_MAX, HTML_MEMORY_BYTES_PER_NODE, HTML_NODES_MAX};
use mail_html::{Surveyed, TooComplex, sanitize};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use crate::mail_html::check::assert_safe;

#[track_caller]
fn clean(html: &str) -> String {
    let output = sanitize(html).unwrap();
    assert_safe(&output);
    output
}

#[test]
fn the_markup_of_newsletters_and_quotes_stays() {
    for html in [
        r##"<table width="600" bgcolor="#eee" cellpadding="0"><tbody><tr><td valign="top">a</td></tr></tbody></table>"##,
        r#"<center><font face="Arial" size="2" color="red">a &lt;a href="b"&gt;</font></center>"#,
        r#"<blockquote type="cite" class="gmail_quote" dir="rtl" lang="he" style="margin:0 0 0 0.8ex">a</blockquote>"#,
        r#"<img src="cid:a@b" alt="a"><img src="data:image/png;base64,AA+/">"#,
        "<style>@media screen and (max-width:600px){td[class=\"a\"] > .b\\:c{width:100% !important}}</style>",
    ] {
        assert_eq!(clean(html), html);
    }
}

#[test]
fn a_document_keeps_its_sheets_and_the_attributes_of_its_body() {
    let html = "<!DOCTYPE html><html dir=rtl><head><title>t</title><meta charset=utf-8><style><!--\n\
        @font-face{font-family:a;src:url(//a.test/f)} /* c */ p.MsoNormal, #a{margin:0cm; color:#111}\n--></style>\
        <style media=print>b{color:red}</style><!--[if mso]><xml>x</xml><![endif]--></head>\
        <body bgcolor=FFEECC text=navy link=red style='margin:0' onload=a()><p id=a>b<o:p></o:p></p></body></html>";
    let expected = "<style>:where(body){background-color:#FFEECC;color:navy}:where(a[href]){color:red}\
        p.MsoNormal, #mail-a{margin:0cm;color:#111}@media print{b{color:red}}</style>\
        <div dir=\"rtl\" style=\"margin:0\"><p id=\"mail-a\">b</p></div>";
    assert_eq!(clean(html), expected);
    assert_eq!(
        clean("<body background=http://a.test/b>a"),
        r#"<style>:where(body){background-image:url("remote:https://a.test/b")}</style>a"#
    );
}

#[test]
fn what_hides_content_stays() {
    for html in [
        r#"<div style="display:none !important;visibility:hidden;max-height:0;overflow:hidden;mso-hide:all">a</div>"#,
        r#"<span style="opacity:0;font-size:0;position:absolute;left:-9999px;clip:rect(0, 0, 0, 0)">a</span>"#,
        r#"<p hidden="">a</p><label class="b">c</label><fieldset hidden="">d</fieldset><dialog>e</dialog>"#,
        "<style>.a{display:none}@media only screen and (max-width:480px){.a{display:block !important}}</style>",
    ] {
        assert_eq!(clean(html), html);
    }
    assert_eq!(
        clean("<form hidden><button style='color:red'>a</button></form><marquee class=b>c</marquee>"),
        r#"<div hidden=""><span style="color:red">a</span></div><div class="b">c</div>"#
    );
}

#[test]
fn selectors_follow_the_ids_and_the_attributes_of_the_body() {
    for (selector, expected) in [
        ("div[id=a]", "div[id=mail-a]"),
        ("[ID ^= 'a']", r#"[ID ^="mail-a"]"#),
        ("[id$=a],[id],[valid=a]", "[id$=a],[id],[valid=a]"),
        ("BODY.a p,html body#b", "BODY>.a p,html body>#mail-b"),
        ("body[yahoo] .a", "body>[yahoo] .a"),
        ("body .a,tbody.a,.body.a", "body .a,tbody.a,.body.a"),
    ] {
        let sheet = |selector: &str| format!("<style>{selector}{{display:none}}</style>");
        assert_eq!(clean(&sheet(selector)), sheet(expected));
    }
    assert_eq!(
        clean("<body yahoo=fix class=a>b"),
        r#"<div class="a" yahoo="fix">b</div>"#
    );
}

#[test]
fn a_background_keeps_its_colour_without_its_image() {
    for url in ["b.gif", "''"] {
        assert_eq!(
            clean(&format!("<p style=\"background:navy url({url})no-repeat\">a</p>")),
            r#"<p style="background:navy none no-repeat">a</p>"#
        );
    }
}

#[test]
fn the_marks_of_quoted_history_stay() {
    let html = "<div id=\"appendonsend\"></div><hr><div id=\"divRplyFwdMsg\">a</div>\
        <div style=\"border:none;border-top:solid #E1E1E1 1pt\"><a name=\"_MailOriginal\">b</a></div>\
        <div class=\"gmail_quote\"><div class=\"gmail_attr\">c</div></div><blockquote type=\"cite\">d</blockquote>\
        <div name=\"quote\">e</div><div data-marker=\"__QUOTED_TEXT__\">f</div>";
    let expected = html
        .replace(" id=\"", " id=\"mail-")
        .replace(" name=\"", " name=\"mail-");
    assert_eq!(clean(html), expected);
}

#[test]
fn remote_images_get_a_scheme_that_loads_nothing() {
    for url in ["http://a.test/b", "HTTPS://a.test/b", " //a.test/b"] {
        assert_eq!(
            clean(&format!("<img src='{url}'>")),
            r#"<img src="remote:https://a.test/b">"#
        );
        assert!(clean(&format!("<table background='{url}'>")).contains(r#"="remote:https://a.test/b""#));
    }
    assert_eq!(
        clean(r#"<style>p{background:u\72l(//a.test/b);list-style:URL('https://a.test/?(\\</')}</style>"#),
        r#"<style>p{background:url("remote:https://a.test/b");list-style:url("remote:https://a.test/?%28%5C%3C/")}</style>"#
    );
    for url in [
        "remote:https://a.test/",
        "/jmap",
        "b.png",
        "#a",
        "",
        "data:image/svg+xml,a",
        "file:///a",
    ] {
        assert_eq!(
            clean(&format!("<img src='{url}' style='background:url({url})'>")),
            r#"<img style="background:none">"#
        );
    }
}

#[test]
fn links_open_a_new_tab_unless_they_name_a_fragment() {
    assert_eq!(
        clean("<a href=http://a.test target=_top ping=//b.test title='>'>a</a><a href=#b>c</a><a name=b></a>"),
        "<a href=\"http://a.test/\" title=\"&gt;\" target=\"_blank\" rel=\"noopener noreferrer\">a</a>\
         <a href=\"#mail-b\">c</a><a name=\"mail-b\"></a>"
    );
    for url in ["java\tscript:a()", "data:image/png,a", "cid:a", "/logout"] {
        assert_eq!(clean(&format!("<a href='{url}'>a</a>")), "<a>a</a>");
    }
}

#[test]
fn active_content_is_removed() {
    for html in [
        "<script>b()</script>a",
        "<style>p{a:u+1url(b\"x);background:url(//b.test/);\")}</style>a",
        "<svg><style>b{color:red}</style><a href=//b.test>b</a></svg>a",
        "<base href=//b.test><link rel=stylesheet href=//b.test><meta http-equiv=refresh content=0>a",
        "<iframe src=//b.test>b</iframe><video poster=//b.test><source src=//b.test>a</video>",
        "<style>@import 'b';@namespace url(b);p{background:image-set('b' 1x);width:expression(b);position:fixed}</style>a",
    ] {
        assert_eq!(clean(html), "a", "{html}");
    }
    let form = "<form action=//b.test><input name=b><button formaction=//b.test>a</button></form>";
    assert_eq!(clean(form), "<div><span>a</span></div>");
    let output = clean(r"<style>p{content:'\3c/style>';background:url/**/(b)}</style>");
    assert_eq!(output, r#"<style>p{content:"\3c /style>";background:url (b)}</style>"#);
}

#[test]
fn html_of_more_than_linear_cost_is_refused() {
    let numbered = |count: usize, text: &str| String::from_iter((0..count).map(|n| text.replace('N', &n.to_string())));
    let cases = [
        "a".repeat(HTML_BYTES_MAX + 1),
        "<div>".repeat(5_000),
        "<span>".repeat(1_000) + &"</x>".repeat(5_000),
        format!("<p {}>", numbered(5_000, "aN='>'")),
        format!("<!-- <a b=\" --></p {}>", numbered(5_000, "aN ")),
        numbered(5_000, "<element-N></element-N>"),
        format!("<p><b title='{}'>{}", "a".repeat(10_000), "<p>a".repeat(1_000)),
        numbered(1_000, "<b a=N b c d e f>"),
        format!("<select>{}", "<option></option>".repeat(5_000)),
        "&".repeat(1 << 18),
        format!("<p title='{}'>", "§".repeat(1 << 17)),
    ];
    for (index, html) in cases.iter().enumerate() {
        assert_eq!(sanitize(html).map(drop), Err(TooComplex), "case {index}");
    }
}

#[test]
fn memory_follows_the_tree_and_is_bounded() {
    let memory = |html: String| Surveyed::new(html).map(|surveyed| surveyed.memory_bytes());
    assert!(memory("<p>a".repeat(1_000)).unwrap() > 1_000 * HTML_MEMORY_BYTES_PER_NODE);
    assert_eq!(memory("<p>a".repeat(HTML_NODES_MAX + 1)), Err(TooComplex));
    let (text, elements) = (
        "a".repeat(HTML_BYTES_MAX * 3 / 4),
        "<p>a".repeat(HTML_NODES_MAX * 9 / 10),
    );
    assert_eq!(memory(text + &elements), Err(TooComplex));
}

#[test]
fn a_newsletter_of_a_megabyte_is_sanitised() {
    let article = r##"<table width="600" cellpadding="0" cellspacing="0" border="0" role="presentation"><tr>
        <td class="column" align="left" valign="top" style="padding:12px 24px;font-family:Arial,sans-serif;color:#333333">
        <a href="https://news.test/click?id=0123456789abcdef"><img src="https://news.test/a.png" width="200" alt="Offer"></a>
        <h2 style="margin:0;font-size:20px">Headline</h2><p style="margin:8px 0">Some words about it.</p></td></tr></table>"##;
    let articles = (1 << 20) / article.len();
    let output = sanitize(&article.repeat(articles)).unwrap();
    assert_eq!(output.matches("Headline").count(), articles);
}

#[test]
fn no_unknown_element_takes_text_with_it() {
    assert_eq!(clean("Log in as <user> now"), "Log in as  now");
    assert_eq!(sanitize("Log in at <domain> now"), Err(TooComplex));
}

#[test]
fn long_threads_large_images_and_deep_css_are_not_refused() {
    assert!(clean(&"<div><blockquote><p><font size=2>a</font></p>".repeat(200)).contains('a'));
    let image = format!("<img src=\"data:image/png;base64,{}\">", "AA/A".repeat(20_000));
    assert_eq!(clean(&image), image);
    for opening in ["(", "@media a{", "p{a:calc("] {
        assert_eq!(clean(&format!("<style>{}</style>a", opening.repeat(10_000))), "a");
    }
}

const PIECES: &str = "<style>|</style>|<style>p{a:|<p style='a:|<body style='a:|<a href='|<img src='|<td background='|'>|'|\"|<|>|\
    </|<!--|-->|<svg>|<math>|<mtext>|<table>|<noscript>|<template>|<select>|<textarea>|<title>|<script>|<b>|</b>|<p>|</a>| id=a| \
    onerror=a |url(|url|u\\72l(|image-set(|rgb(|(|)|{|}|[|]|;|:|/*|*/|/|*|\\|\\ |\\3c |&quot;|&lt;|@import |@media |//a.test/|\
    https://a.test/|javascript:|remote:|cid:|data:image/png,|<form>|<button |body.|[id=|#|a|1|e|-|\n|\0|\u{feff}";

proptest! {
    #![proptest_config(ProptestConfig { cases: 1_000, rng_seed: RngSeed::Fixed(52), ..ProptestConfig::default() })]

    #[test]
    fn any_output_is_safe(
        start in prop::sample::select(vec!["", "<style>p{a:", "<p style='a:"]),
        pieces in prop::collection::vec(prop::sample::select(Vec::from_iter(PIECES.split('|'))), 0..24),
    ) {
        let html = format!("{start}{}'>", pieces.concat());
        match sanitize(&html) {
            Ok(output) => assert_safe(&output),
            // Outside of MathML, ammonia would drop it with its text.
            Err(TooComplex) => prop_assert!(html.contains("<mtext>")),
        }
    }
}
