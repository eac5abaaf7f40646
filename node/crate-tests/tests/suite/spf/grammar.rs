//! Tests each rule of the grammar in RFC 7208 section 12, with terms that are just valid and just invalid.

use crate::spf::zone::{ann, check};

fn result(record: &str) -> &'static str {
    check(&format!("bank.test TXT {record}"), ann("192.0.2.1")).0
}

/// Each rule, with terms that it allows and terms that it rejects.
const RULES: &[(&str, &str, &str)] = &[
    (
        "qualifier",
        "+all -all ~all ?all",
        "+ --all +-all !all all- -x=y -redirect=a.test",
    ),
    ("all", "all ALL aLl", "all: all:a.test all/8 all. alll al oops"),
    (
        "include",
        "include:a.test INCLUDE:A.TEST",
        "include include: include/a.test include:a.test/24",
    ),
    ("exists", "exists:a.test", "exists exists: exists:a.test/24"),
    ("ptr", "ptr ptr:a.test", "ptr: ptr/24 ptr:a.test/24"),
    ("a", "a a:a.test A:a.test/8", "a: a:/24 a.test aa"),
    ("mx", "mx mx:a.test MX//8", "mx: mx:/24 mx,"),
    (
        "dual-cidr-length",
        "a/0 a/32 a//0 a//128 mx/24//64 a:a.test/24//64",
        "a/ a// a/33 a//129 a/024 a//064 a/24/64 a//64/24 a///64 a/24// a/+8 a/-0 a:a.test/ a/4294967296",
    ),
    (
        "ip4",
        "ip4:0.0.0.0/0 ip4:255.255.255.255/32 IP4:192.0.2.1",
        "ip4 ip4: ip4:192.0.2 ip4:192.0.2.1.1 ip4:192.0.2.256 ip4:192.0.02.1 ip4:192.0.2.1:25 ip4:192.0.2.1/ \
         ip4:192.0.2.1/33 ip4:192.0.2.1/08 ip4:192.0.2.1//32 ip4:192.0.2.1/8/8 ip4:::1 ip4/8 ip:192.0.2.1 192.0.2.1",
    ),
    (
        "ip6",
        "ip6:::/0 ip6:2001:DB8::1/128 ip6:::ffff:192.0.2.1 ip6:1:2:3:4:5:6:7:8/33",
        "ip6 ip6: ip6::1 ip6:::1/ ip6:::1/129 ip6:::1//64 ip6:::1/064 ip6:1::2::3 ip6:12345:: ip6:192.0.2.1 \
         ip6:[::1] ip6:fe80::1%1",
    ),
    (
        "domain-end",
        "a:a.test. a:.test a:a..test a:a:b/c=d.test a:a/24.test a:%{d} a:a%- a:%{i}.test",
        "a:test a:test. a:a.test.. a:%{d}. a:%{d}test a:. a:b\u{fc}ro.test a:a\tb.test a:a\u{7f}.test",
    ),
    (
        "toplabel",
        "a:a.b a:a.1b a:a.b1 a:a.1-2 a:a.xn--zckzah",
        "a:a.1 a:192.0.2.1 a:a.-b a:a.b- a:a.- a:a.b_c a:a.test:25",
    ),
    (
        "macro-expand",
        "a:%%%_%-.test a:%{s}%{l}%{o}%{d}%{i}%{p}%{h}%{v} a:%{S}%{D}",
        "a:%.test a:%a.test a:a.test% a:%{.test a:%{}.test a:%{x}.test a:%{dd}.test a:%(d).test a:%%%.test \
         a:%{c}.test a:%{r}.test a:%{t}.test",
    ),
    (
        "transformers",
        "a:%{d1} a:%{d128} a:%{d01} a:%{dr} a:%{d2R} a:%{l2r.-+,/_=} a:%{d99999999999999999999999}",
        "a:%{d0} a:%{d00} a:%{dr2} a:%{drr} a:%{d-r} a:%{d-1} a:%{d:} a:%{2d}",
    ),
    (
        "redirect",
        "redirect=a.test REDIRECT=%{d}",
        "redirect= redirect=test Redirect=test redirect:a.test redirect redirect=a.test/24",
    ),
    (
        "explanation",
        "exp=a.test EXP=%{d}",
        "exp= exp=test Exp=-all exp=%{r}.test",
    ),
    (
        "unknown-modifier",
        "note= rp=x site-verification=ab/cd a.b-c_1=%{d}:/= all=1 v=spf1 default=%%",
        "=x 1a=x -a=x _a=x a/b=x a:b=x note=% note=%x note=%{x} note=\u{e9} note=a\tb",
    ),
];

/// The tested term follows the matching term, so it is parsed but never evaluated (section 4.6).
#[test]
fn term_is_accepted_exactly_if_it_matches_the_grammar() {
    for (rule, legal, illegal) in RULES {
        for (terms, expected) in [(legal, "pass"), (illegal, "permerror")] {
            for term in terms.split(' ') {
                assert_eq!(result(&format!("v=spf1 +all {term}")), expected, "{rule}: {term:?}");
            }
        }
    }
}

#[test]
fn a_record_begins_with_its_version_and_only_spaces_separate_terms() {
    for (record, expected) in [
        ("v=spf1", "neutral"),
        ("V=SPF1   -all  ", "fail"),
        (" v=spf1 -all", "none"),
        ("v=spf10 -all", "none"),
        ("v=spf1-all", "none"),
        ("v=spf1\t-all", "none"),
        ("spf2.0/pra -all", "none"),
        ("v=spf1 a\t-all", "permerror"),
        ("v=spf1 -all\r", "permerror"),
        ("v=spf1 a\u{a0}-all", "permerror"),
        ("v=spf1 \u{2013}all", "permerror"),
        ("v=spf1 -all x=1 x=2", "fail"),
        ("v=spf1 -all exp=a.test EXP=a.test", "permerror"),
        ("v=spf1 -all redirect=a.test redirect=a.test", "permerror"),
    ] {
        assert_eq!(result(record), expected, "{record:?}");
    }
}

#[test]
fn typo_never_yields_pass_or_hides_a_term() {
    for terms in [
        "ip4:198.51.100.7/ -all",
        "ip4:198.51.100.0/ 24 -all",
        "ip4:198.51.100.7 oops -all",
        "oops ip4:192.0.2.1 -all",
    ] {
        assert_eq!(result(&format!("v=spf1 {terms}")), "permerror", "{terms}");
    }
}

#[test]
fn unknown_modifiers_are_ignored() {
    for modifier in ["site-verification=ab/cd", "note=", "rp=x"] {
        assert_eq!(result(&format!("v=spf1 {modifier} ip4:192.0.2.1 -all")), "pass");
        assert_eq!(result(&format!("v=spf1 ip4:192.0.2.2 {modifier} -all")), "fail");
    }
}
