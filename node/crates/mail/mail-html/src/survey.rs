//! The first pass. It parses the HTML as ammonia will, and stops at the first exceeded limit. It also collects what ammonia
//! discards: the style sheets and the attributes of `<body>`.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use html5ever::tokenizer::{BufferQueue, Tag, TagKind, Token, TokenSink, TokenSinkResult, Tokenizer, TokenizerOpts};
use html5ever::tree_builder::{TreeBuilder, TreeBuilderOpts, create_element};
use html5ever::{LocalName, QualName, TokenizerResult, local_name, ns};

use crate::limits::{HTML_BYTES_MAX, HTML_CHUNK_BYTES, HTML_MEMORY_BYTES_MAX, HTML_NAMES_MAX};
use crate::tree_cost::{Node, Sheet, TreeCost};
use crate::{TooComplex, attribute_count, markup};

/// What the first pass has found. Nothing in it is sanitised.
pub(crate) struct Survey {
    pub(crate) sheets: Vec<Sheet>,
    /// With `dir` and `lang` of `<html>`.
    pub(crate) body_attributes: BTreeMap<String, String>,
    pub(crate) memory_bytes: usize,
}

pub(crate) fn survey(mut html: &str) -> Result<Survey, TooComplex> {
    if html.len() > HTML_BYTES_MAX || !attribute_count::is_within_limit(html.as_bytes()) {
        return Err(TooComplex);
    }
    let html_bytes = html.len();
    let cost = TreeCost::new(html_bytes);
    let context = create_element(&cost, QualName::new(None, ns!(html), local_name!("div")), Vec::new());
    let observer = Observer {
        builder: TreeBuilder::new_for_fragment(cost, context, None, TreeBuilderOpts::default()),
        names: RefCell::default(),
        html_attributes: RefCell::default(),
        body_attributes: RefCell::default(),
    };
    let tokenizer = Tokenizer::new(observer, TokenizerOpts::default());
    let (observer, input) = (&tokenizer.sink, BufferQueue::default());
    let cost = &observer.builder.sink;
    while !html.is_empty() && !cost.is_exceeded() {
        // The tokenizer drops a byte order mark at the start of each chunk, and would then see other tags than ammonia does.
        let (chunk, rest) = html.split_at(html.floor_char_boundary(HTML_CHUNK_BYTES));
        let marks_bytes = rest.len() - rest.trim_start_matches('\u{feff}').len();
        let (chunk, rest) = html.split_at(chunk.len() + marks_bytes);
        input.push_back(chunk.into());
        while !matches!(tokenizer.feed(&input), TokenizerResult::Done) {}
        html = rest;
    }
    tokenizer.end();
    let memory_bytes = cost.memory_bytes(html_bytes);
    if cost.is_exceeded()
        || memory_bytes > HTML_MEMORY_BYTES_MAX
        || cost
            .element_names
            .borrow()
            .iter()
            .any(|name| markup::loses_content(name))
    {
        return Err(TooComplex);
    }
    let mut body_attributes = observer.html_attributes.take();
    body_attributes.retain(|name, _| name == "dir" || name == "lang");
    body_attributes.extend(observer.body_attributes.take());
    Ok(Survey {
        sheets: cost.sheets.take(),
        body_attributes,
        memory_bytes,
    })
}

/// Passes tokens on to the tree builder until a limit is exceeded.
struct Observer {
    builder: TreeBuilder<Rc<Node>, TreeCost>,
    names: RefCell<BTreeSet<LocalName>>,
    html_attributes: RefCell<BTreeMap<String, String>>,
    body_attributes: RefCell<BTreeMap<String, String>>,
}

impl Observer {
    fn observe(&self, tag: &Tag) {
        let mut names = self.names.borrow_mut();
        names.insert(tag.name.clone());
        names.extend(tag.attrs.iter().map(|attribute| attribute.name.local.clone()));
        if names.len() > HTML_NAMES_MAX {
            self.builder.sink.refuse();
        }
        let mut kept = match (tag.kind, &*tag.name) {
            (TagKind::StartTag, "html") => self.html_attributes.borrow_mut(),
            (TagKind::StartTag, "body") => self.body_attributes.borrow_mut(),
            _ => return,
        };
        for attribute in &tag.attrs {
            kept.entry(attribute.name.local.to_string())
                .or_insert_with(|| attribute.value.to_string());
        }
    }
}

impl TokenSink for Observer {
    type Handle = Rc<Node>;

    fn process_token(&self, token: Token, line_number: u64) -> TokenSinkResult<Rc<Node>> {
        if self.builder.sink.is_exceeded() {
            return TokenSinkResult::Continue;
        }
        if let Token::TagToken(tag) = &token {
            self.observe(tag);
        }
        self.builder.process_token(token, line_number)
    }

    fn adjusted_current_node_present_but_not_in_html_namespace(&self) -> bool {
        self.builder.adjusted_current_node_present_but_not_in_html_namespace()
    }
}
