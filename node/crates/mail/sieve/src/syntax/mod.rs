//! Parses a script into a generic tree (RFC 5228 8.2). Knows no command by name.

mod lexer;

use self::lexer::{Lexer, Token};
use crate::error::{Error, Position};
use crate::limits::NESTING_MAX;

/// A command or a test.
#[derive(Debug)]
pub(crate) struct Node {
    /// In lower case.
    pub(crate) name: String,
    pub(crate) position: Position,
    pub(crate) arguments: Vec<(Position, Argument)>,
    pub(crate) tests: Vec<Node>,
    /// Whether the tests stand in parentheses.
    pub(crate) has_test_list: bool,
    pub(crate) block: Option<Vec<Node>>,
}

#[derive(Debug)]
pub(crate) enum Argument {
    /// In lower case, without its colon.
    Tag(String),
    Number(u64),
    String(Vec<u8>),
    List(Vec<Vec<u8>>),
}

/// In the legacy language, a string that is not UTF-8 is an error.
pub(crate) fn parse(source: &[u8], is_legacy: bool) -> Result<Vec<Node>, Error> {
    let mut lexer = Lexer::new(source, is_legacy)?;
    let (position, token) = lexer.next()?;
    let mut parser = Parser { lexer, position, token };
    let commands = parser.commands(0)?;
    match parser.token {
        Token::End => Ok(commands),
        _ => Err(parser.expected("a command")),
    }
}

struct Parser<'s> {
    lexer: Lexer<'s>,
    /// The next token, and its position.
    token: Token,
    position: Position,
}

impl Parser<'_> {
    fn advance(&mut self) -> Result<(), Error> {
        (self.position, self.token) = self.lexer.next()?;
        Ok(())
    }

    fn expected(&self, what: &str) -> Error {
        let found = self.token.describe();
        self.position.error(format!("expected {what}, found {found}"))
    }

    fn accept(&mut self, symbol: u8) -> Result<bool, Error> {
        if self.token == Token::Symbol(symbol) {
            self.advance().map(|()| true)
        } else {
            Ok(false)
        }
    }

    fn expect(&mut self, symbol: u8, what: &str) -> Result<(), Error> {
        self.accept(symbol)?.then_some(()).ok_or_else(|| self.expected(what))
    }

    fn commands(&mut self, depth: usize) -> Result<Vec<Node>, Error> {
        let mut commands = Vec::new();
        while matches!(self.token, Token::Identifier(_)) {
            let mut command = self.node(depth)?;
            if self.accept(b'{')? {
                command.block = Some(self.commands(depth + 1)?);
                self.expect(b'}', "a command or '}'")?;
            } else {
                self.expect(b';', "';' or '{'")?;
            }
            commands.push(command);
        }
        Ok(commands)
    }

    fn node(&mut self, depth: usize) -> Result<Node, Error> {
        let position = self.position;
        let Token::Identifier(name) = &mut self.token else {
            return Err(self.expected("a test"));
        };
        if depth > NESTING_MAX {
            return Err(position.error(format!("blocks and tests are nested more than {NESTING_MAX} deep")));
        }
        let name = std::mem::take(name);
        self.advance()?;
        let arguments = self.arguments()?;
        let (mut tests, has_test_list) = (Vec::new(), self.accept(b'(')?);
        if has_test_list || matches!(self.token, Token::Identifier(_)) {
            tests.push(self.node(depth + 1)?);
        }
        if has_test_list {
            while self.accept(b',')? {
                tests.push(self.node(depth + 1)?);
            }
            self.expect(b')', "',' or ')'")?;
        }
        Ok(Node {
            name,
            position,
            arguments,
            tests,
            has_test_list,
            block: None,
        })
    }

    fn arguments(&mut self) -> Result<Vec<(Position, Argument)>, Error> {
        let mut arguments = Vec::new();
        loop {
            let position = self.position;
            let argument = match &mut self.token {
                Token::Tag(name) => Argument::Tag(std::mem::take(name)),
                Token::Number(number) => Argument::Number(*number),
                Token::String(text) => Argument::String(std::mem::take(text)),
                Token::Symbol(b'[') => Argument::List(self.list()?),
                _ => return Ok(arguments),
            };
            self.advance()?;
            arguments.push((position, argument));
        }
    }

    /// Reads a string list up to its closing bracket.
    fn list(&mut self) -> Result<Vec<Vec<u8>>, Error> {
        let mut strings = Vec::new();
        loop {
            self.advance()?;
            let Token::String(text) = &mut self.token else {
                return Err(self.expected("a string"));
            };
            strings.push(std::mem::take(text));
            self.advance()?;
            match self.token {
                Token::Symbol(b',') => {}
                Token::Symbol(b']') => return Ok(strings),
                _ => return Err(self.expected("',' or ']'")),
            }
        }
    }
}
