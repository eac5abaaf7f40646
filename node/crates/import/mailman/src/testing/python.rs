//! Writes pickles with the operations that `cPickle` of Python 2 chooses.

use std::collections::HashMap;

/// A value of Python 2.
#[derive(Clone, Debug)]
pub enum Python {
    /// `bool`.
    Bool(bool),
    /// `int`.
    Integer(i32),
    /// `float`.
    Float(f64),
    /// `str`. Equal ones are written once, and shared by the memo.
    Bytes(Vec<u8>),
    /// `unicode`.
    Unicode(String),
    /// `list`.
    List(Vec<Python>),
    /// `tuple`.
    Tuple(Vec<Python>),
    /// `dict`, as keys and values in turn.
    Dict(Vec<Python>),
    /// An instance of an old-style class: module, class and state.
    Instance(&'static str, &'static str, Box<Python>),
}

impl Python {
    /// A `str`.
    #[must_use]
    pub fn text(text: &str) -> Self {
        Self::Bytes(text.into())
    }

    /// A `list` of `str`.
    #[must_use]
    pub fn texts(texts: &[&str]) -> Self {
        Self::List(texts.iter().copied().map(Self::text).collect())
    }

    /// A `dict` whose keys are `str`. Of two equal keys, the later one counts.
    #[must_use]
    pub fn dict(items: Vec<(&str, Self)>) -> Self {
        Self::Dict(
            items
                .into_iter()
                .flat_map(|(key, value)| [Self::text(key), value])
                .collect(),
        )
    }

    /// The pickle in `protocol` 0, 1 or 2.
    #[must_use]
    pub fn pickle(&self, protocol: u8) -> Vec<u8> {
        let out = if protocol == 2 { vec![0x80, 2] } else { Vec::new() };
        let mut writer = Writer {
            out,
            protocol,
            puts: 0,
            memo: HashMap::new(),
        };
        writer.value(self);
        writer.out.push(b'.');
        writer.out
    }
}

struct Writer {
    out: Vec<u8>,
    protocol: u8,
    puts: usize,
    memo: HashMap<Vec<u8>, usize>,
}

impl Writer {
    fn value(&mut self, value: &Python) {
        match (value, self.protocol) {
            (Python::Bool(is_set), 2) => self.out.push(0x89 - u8::from(*is_set)),
            (Python::Bool(is_set), _) => self.line(&format!("I0{}", u8::from(*is_set))),
            (Python::Integer(number), 0) => self.line(&format!("I{number}")),
            (Python::Integer(number), _) => match number.to_le_bytes() {
                [low, 0, 0, 0] => self.out.extend([b'K', low]),
                [low, high, 0, 0] => self.out.extend([b'M', low, high]),
                bytes => self.out.extend(b"J".iter().chain(&bytes)),
            },
            (Python::Float(number), 0) => self.line(&format!("F{number}")),
            (Python::Float(number), _) => self.out.extend(b"G".iter().chain(&number.to_be_bytes())),
            (Python::Bytes(bytes), _) => self.shared(bytes, |writer| writer.bytes(bytes)),
            (Python::Unicode(text), _) => self.unicode(text),
            (Python::List(items), _) => self.container(items, 1, *b"l]ae"),
            (Python::Dict(items), _) => self.container(items, 2, *b"d}su"),
            (Python::Tuple(items), _) => {
                let is_short = self.protocol == 2 && (1..=3).contains(&items.len());
                self.out.extend((!is_short).then_some(b'('));
                items.iter().for_each(|item| self.value(item));
                self.out.push(if is_short { 0x84 + items.len() as u8 } else { b't' });
                self.put();
            }
            (Python::Instance(module, class, state), protocol) => {
                self.out.push(b'(');
                if protocol == 0 {
                    self.line(&format!("i{module}\n{class}"));
                } else {
                    let global = format!("c{module}\n{class}");
                    self.shared(global.as_bytes(), |writer| writer.line(&global));
                    self.out.push(b'o');
                }
                self.put();
                self.value(state);
                self.out.push(b'b');
            }
        }
    }

    fn bytes(&mut self, bytes: &[u8]) {
        if self.protocol == 0 {
            self.line(&format!("S'{}'", bytes.escape_ascii()));
        } else {
            self.numbered(*b"?UT", bytes.len());
            self.out.extend(bytes);
        }
    }

    fn unicode(&mut self, text: &str) {
        if self.protocol == 0 {
            self.out.push(b'V');
            for letter in text.chars() {
                match (u8::try_from(letter), u32::from(letter)) {
                    (Ok(byte), _) if !b"\\\n".contains(&byte) => self.out.push(byte),
                    (_, code @ ..=0xffff) => self.out.extend(format!("\\u{code:04x}").bytes()),
                    (_, code) => self.out.extend(format!("\\U{code:08x}").bytes()),
                }
            }
            self.out.push(b'\n');
        } else {
            self.out.extend(
                b"X".iter()
                    .chain(&(text.len() as u32).to_le_bytes())
                    .chain(text.as_bytes()),
            );
        }
        self.put();
    }

    /// A list or a dictionary, whose entries have `width` items.
    fn container(&mut self, items: &[Python], width: usize, [marked, empty, one, many]: [u8; 4]) {
        self.out.extend(if self.protocol == 0 {
            vec![b'(', marked]
        } else {
            vec![empty]
        });
        self.put();
        for batch in items.chunks(if self.protocol == 0 { width } else { 1000 * width }) {
            self.out.extend((batch.len() > width).then_some(b'('));
            batch.iter().for_each(|item| self.value(item));
            self.out.push(if batch.len() > width { many } else { one });
        }
    }

    fn shared(&mut self, key: &[u8], write: impl FnOnce(&mut Self)) {
        if let Some(&number) = self.memo.get(key) {
            return self.numbered(*b"ghj", number);
        }
        write(self);
        self.put();
        self.memo.insert(key.to_vec(), self.puts);
    }

    fn put(&mut self) {
        self.puts += 1;
        self.numbered(*b"pqr", self.puts);
    }

    fn numbered(&mut self, [decimal, short, long]: [u8; 3], number: usize) {
        match u8::try_from(number) {
            _ if self.protocol == 0 => self.line(&format!("{}{number}", char::from(decimal))),
            Ok(number) => self.out.extend([short, number]),
            Err(_) => self.out.extend([long].iter().chain(&(number as u32).to_le_bytes())),
        }
    }

    fn line(&mut self, line: &str) {
        self.out.extend(line.bytes().chain(*b"\n"));
    }
}
