//! A sink for the tree builder that builds no tree. It counts what the tree would cost, and collects the style sheets.

use std::borrow::Cow;
use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::rc::Rc;

use html5ever::tendril::StrTendril;
use html5ever::tree_builder::{ElementFlags, NodeOrText, QuirksMode, TreeSink};
use html5ever::{Attribute, LocalName, QualName, local_name, ns};

use crate::limits::{
    HTML_ALLOWANCE_BYTES, HTML_DEPTH_MAX, HTML_MEMORY_BYTES_PER_BYTE, HTML_MEMORY_BYTES_PER_NODE, HTML_NODES_MAX,
    HTML_SCAN_BYTES_PER_STEP, HTML_STEPS_PER_BYTE, HTML_TAG_BYTES_PER_BYTE,
};

/// The tree builder compares a new one of these with all that are open, without a call to its sink (HTML 13.2.4.3).
const FORMATTING_ELEMENTS: [&str; 14] = [
    "a", "b", "big", "code", "em", "font", "i", "nobr", "s", "small", "strike", "strong", "tt", "u",
];

/// The content of a `<style>`, with its `media` attribute.
#[derive(Default)]
pub(crate) struct Sheet {
    pub(crate) text: String,
    pub(crate) media: String,
}

pub(crate) struct Node {
    name: QualName,
    is_integration_point: bool,
    /// The index in `TreeCost::sheets`, for a `<style>`.
    sheet: Option<usize>,
    depth: Cell<usize>,
    /// One more than the number of attributes for a formatting element, otherwise zero.
    weight: usize,
    /// The sum of `weight` over the node and its ancestors.
    path_weight: Cell<usize>,
    /// The sum of [`escapes`] over its text.
    escapes: Cell<usize>,
}

impl Node {
    fn new(name: QualName) -> Self {
        Self {
            name,
            is_integration_point: false,
            sheet: None,
            depth: Cell::new(0),
            weight: 0,
            path_weight: Cell::new(0),
            escapes: Cell::new(0),
        }
    }

    fn without_name() -> Rc<Self> {
        Rc::new(Self::new(QualName::new(None, ns!(), local_name!(""))))
    }
}

/// The serialiser searches the rest of a text again after each of these bytes. A CSS escape can become one of the others.
fn escapes(text: &str) -> usize {
    text.bytes().filter(|byte| matches!(byte, b'&' | b'\\' | 0xC2)).count()
}

pub(crate) struct TreeCost {
    document: Rc<Node>,
    pub(crate) sheets: RefCell<Vec<Sheet>>,
    /// Those of SVG and MathML are left out.
    pub(crate) element_names: RefCell<BTreeSet<LocalName>>,
    steps_left: Cell<usize>,
    tag_bytes_left: Cell<usize>,
    nodes_left: Cell<usize>,
    root_attributes: Cell<usize>,
    is_exceeded: Cell<bool>,
}

impl TreeCost {
    pub(crate) fn new(html_bytes: usize) -> Self {
        let bytes = html_bytes + HTML_ALLOWANCE_BYTES;
        Self {
            document: Node::without_name(),
            sheets: RefCell::default(),
            element_names: RefCell::default(),
            steps_left: Cell::new(bytes * HTML_STEPS_PER_BYTE),
            tag_bytes_left: Cell::new(bytes * HTML_TAG_BYTES_PER_BYTE),
            nodes_left: Cell::new(HTML_NODES_MAX),
            root_attributes: Cell::new(0),
            is_exceeded: Cell::new(false),
        }
    }

    pub(crate) fn is_exceeded(&self) -> bool {
        self.is_exceeded.get()
    }

    /// An estimate of the memory that sanitising takes, for the `html_bytes` that [`Self::new`] got.
    pub(crate) fn memory_bytes(&self, html_bytes: usize) -> usize {
        // Repeated formatting tags can make the tree larger than its source.
        let tag_bytes = (html_bytes + HTML_ALLOWANCE_BYTES) * HTML_TAG_BYTES_PER_BYTE - self.tag_bytes_left.get();
        let nodes = HTML_NODES_MAX - self.nodes_left.get();
        html_bytes.max(tag_bytes) * HTML_MEMORY_BYTES_PER_BYTE + nodes * HTML_MEMORY_BYTES_PER_NODE
    }

    pub(crate) fn refuse(&self) {
        self.is_exceeded.set(true);
    }

    fn charge(&self, left: &Cell<usize>, amount: usize) {
        match left.get().checked_sub(amount) {
            Some(rest) => left.set(rest),
            None => self.refuse(),
        }
    }
}

impl TreeSink for TreeCost {
    type Handle = Rc<Node>;
    type Output = Self;
    type ElemName<'a> = &'a QualName;

    fn finish(self) -> Self {
        self
    }

    fn parse_error(&self, _: Cow<'static, str>) {
        self.charge(&self.nodes_left, 1);
    }

    fn get_document(&self) -> Rc<Node> {
        self.document.clone()
    }

    fn elem_name<'a>(&'a self, target: &'a Rc<Node>) -> &'a QualName {
        self.charge(&self.steps_left, 1);
        &target.name
    }

    fn same_node(&self, one: &Rc<Node>, other: &Rc<Node>) -> bool {
        self.charge(&self.steps_left, 1);
        Rc::ptr_eq(one, other)
    }

    fn create_element(&self, name: QualName, attributes: Vec<Attribute>, flags: ElementFlags) -> Rc<Node> {
        let attribute_bytes = attributes.iter().map(|it| it.name.local.len() + it.value.len() + 4);
        let tag_bytes = name.local.len() + 2 + attribute_bytes.sum::<usize>();
        self.charge(&self.tag_bytes_left, tag_bytes);
        self.charge(&self.nodes_left, 1 + attributes.len());
        let scanned_bytes = attributes.iter().map(|it| escapes(&it.value) * it.value.len());
        self.charge(
            &self.steps_left,
            scanned_bytes.sum::<usize>() / HTML_SCAN_BYTES_PER_STEP,
        );
        if name.ns == ns!(html) {
            self.element_names.borrow_mut().insert(name.local.clone());
        }
        let mut node = Node::new(name);
        node.is_integration_point = flags.mathml_annotation_xml_integration_point;
        match &*node.name.local {
            "style" if node.name.ns == ns!(html) => {
                let media = attributes.iter().find(|it| &*it.name.local == "media");
                let mut sheets = self.sheets.borrow_mut();
                node.sheet = Some(sheets.len());
                sheets.push(Sheet {
                    text: String::new(),
                    media: media.map(|it| it.value.to_string()).unwrap_or_default(),
                });
            }
            // The parser copies whole subtrees into this element, and no mail needs it.
            "selectedcontent" => self.refuse(),
            name if FORMATTING_ELEMENTS.contains(&name) => node.weight = 1 + attributes.len(),
            _ => {}
        }
        Rc::new(node)
    }

    fn create_comment(&self, _: StrTendril) -> Rc<Node> {
        self.charge(&self.nodes_left, 1);
        Node::without_name()
    }

    fn create_pi(&self, _: StrTendril, data: StrTendril) -> Rc<Node> {
        self.create_comment(data)
    }

    fn append(&self, parent: &Rc<Node>, child: NodeOrText<Rc<Node>>) {
        match child {
            NodeOrText::AppendText(text) => {
                if let Some(index) = parent.sheet {
                    self.sheets.borrow_mut()[index].text.push_str(&text);
                } else {
                    parent.escapes.update(|count| count + escapes(&text));
                    let scanned_bytes = parent.escapes.get() * text.len();
                    self.charge(&self.steps_left, scanned_bytes.div_ceil(HTML_SCAN_BYTES_PER_STEP));
                }
            }
            NodeOrText::AppendNode(node) => {
                // Misnested tags move a node below one that is not in the tree yet, which must not lower the counts.
                node.depth.update(|depth| depth.max(parent.depth.get() + 1));
                let path_weight = parent.path_weight.get() + node.weight;
                node.path_weight.update(|weight| weight.max(path_weight));
                self.charge(&self.steps_left, 4 * path_weight * node.weight);
                if node.depth.get() > HTML_DEPTH_MAX {
                    self.refuse();
                }
            }
        }
    }

    fn append_based_on_parent_node(&self, table: &Rc<Node>, _: &Rc<Node>, child: NodeOrText<Rc<Node>>) {
        self.append(table, child);
    }

    fn append_before_sibling(&self, sibling: &Rc<Node>, child: NodeOrText<Rc<Node>>) {
        self.append(sibling, child);
    }

    /// Each further `<html>` makes the real sink hash all attributes of the root.
    fn add_attrs_if_missing(&self, _: &Rc<Node>, attributes: Vec<Attribute>) {
        self.root_attributes.update(|count| count + attributes.len());
        self.charge(&self.steps_left, 16 * self.root_attributes.get());
    }

    /// The real sink searches the whole `<select>` for each of its options.
    fn maybe_clone_an_option_into_selectedcontent(&self, _: &Rc<Node>) {
        self.charge(&self.steps_left, 4 * (HTML_NODES_MAX - self.nodes_left.get()));
    }

    fn is_mathml_annotation_xml_integration_point(&self, node: &Rc<Node>) -> bool {
        node.is_integration_point
    }

    fn get_template_contents(&self, template: &Rc<Node>) -> Rc<Node> {
        template.clone()
    }

    fn append_doctype_to_document(&self, _: StrTendril, _: StrTendril, _: StrTendril) {}

    fn set_quirks_mode(&self, _: QuirksMode) {}

    fn remove_from_parent(&self, _: &Rc<Node>) {}

    fn reparent_children(&self, _: &Rc<Node>, _: &Rc<Node>) {}
}
