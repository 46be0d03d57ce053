//! What the drivers share: quoting, named parameters, the conversion of values, and limits.

use std::time::Duration;

use serde_json::Value;

use crate::tills::mapping::Fields;

/// The time limit of a query, so that a bad plan cannot occupy the till's database.
pub const QUERY_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a write waits for the till's locks. It is below PostgreSQL's deadlock timeout, so the agent gives way first.
pub const LOCK_TIMEOUT: Duration = Duration::from_millis(250);
/// A server ends a write transaction that is idle for this long, so that an agent that hangs or loses its link keeps no locks.
pub const IDLE_WRITE_SECONDS: u32 = 5;
/// The start of a binary value in hexadecimal, as PostgreSQL writes it.
const BINARY_PREFIX: &str = "\\x";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Dialect {
    Sqlite,
    Postgres,
    Mysql,
}

impl Dialect {
    /// Writes a value as SQL. The forms do not depend on settings such as `NO_BACKSLASH_ESCAPES`.
    pub fn literal(self, value: &Value) -> String {
        match value {
            Value::String(text) => self.text_literal(text),
            Value::Array(_) | Value::Object(_) => self.text_literal(&value.to_string()),
            // In quotes a fraction takes the column's type, without which it would never equal a `real`.
            Value::Number(number)
                if self == Self::Postgres && number.as_f64().is_some_and(|it| it.fract() != 0.0) =>
            {
                format!("'{number}'")
            }
            // After another minus, a minus would start a comment.
            Value::Number(number) if number.as_f64().is_some_and(f64::is_sign_negative) => {
                format!("({number})")
            }
            Value::Null | Value::Bool(_) | Value::Number(_) => value.to_string(),
        }
    }

    fn text_literal(self, text: &str) -> String {
        let is_hex = |digits: &&str| digits.len() & 1 == 0 && digits.bytes().all(|it| it.is_ascii_hexdigit());
        let quoted = format!("'{}'", text.replace('\'', "''"));
        match (self, text.strip_prefix(BINARY_PREFIX).filter(is_hex)) {
            (Self::Postgres, _) => format!("E{}", quoted.replace('\\', "\\\\")),
            (Self::Sqlite | Self::Mysql, Some(digits)) => format!("X'{digits}'"),
            (Self::Mysql, None) if text.contains('\\') => format!("_utf8mb4 X'{}'", hex(text.as_bytes())),
            (Self::Sqlite | Self::Mysql, None) => quoted,
        }
    }

    pub fn identifier(self, name: &str) -> String {
        // SQLite takes an unknown name in double quotes for text.
        let quote = if self == Self::Postgres { "\"" } else { "`" };
        format!("{quote}{}{quote}", name.replace(quote, &quote.repeat(2)))
    }

    /// Replaces each `:name` outside quotes and comments with what `place` returns for its value.
    pub(super) fn bind(
        self,
        statement: &str,
        parameters: &Fields,
        mut place: impl FnMut(&Value) -> String,
    ) -> Result<String, String> {
        let (mut sql, mut rest) = (String::new(), statement.trim_end().trim_end_matches(';'));
        while !rest.is_empty() {
            let token;
            (token, rest) = rest.split_at(self.token_bytes(rest));
            match token.strip_prefix(':').filter(|name| name.starts_with(char::is_alphabetic)) {
                Some(name) => sql.push_str(&place(parameters.get(name).ok_or_else(|| {
                    let known: Vec<String> = parameters.keys().map(|name| format!(":{name}")).collect();
                    format!("the statement has the unknown parameter :{name}; expected {}", known.join(", "))
                })?)),
                None if token == ";" => {
                    return Err("the statement must be a single one, without a semicolon".to_owned());
                }
                None => sql.push_str(token),
            }
        }
        Ok(sql)
    }

    /// The length of the quoted text, comment, parameter, word or character at the start of `sql`.
    fn token_bytes(self, sql: &str) -> usize {
        let through =
            |start: usize, end: &str| sql[start..].find(end).map_or(sql.len(), |at| start + at + end.len());
        let word_end = |start: usize| {
            sql[start..]
                .find(|it: char| !it.is_alphanumeric() && it != '_')
                .map_or(sql.len(), |at| start + at)
        };
        let through_unescaped = |mut at: usize, quote: u8| loop {
            match sql.as_bytes().get(at..) {
                Some([b'\\', ..]) => at += 2,
                Some([first, second, ..]) if [*first, *second] == [quote; 2] => at += 2,
                Some([first, ..]) if *first == quote => return at + 1,
                Some([_, ..]) => at += 1,
                Some([]) | None => return sql.len(),
            }
        };
        match (self, sql.as_bytes()) {
            (Self::Mysql, [quote @ (b'\'' | b'"'), ..]) => through_unescaped(1, *quote),
            (Self::Postgres, [b'E' | b'e', b'\'', ..]) => through_unescaped(2, b'\''),
            (Self::Postgres, [b'$', ..]) if sql[word_end(1)..].starts_with('$') => {
                through(word_end(1) + 1, &sql[..=word_end(1)])
            }
            (_, [b'\'' | b'"' | b'`', ..]) => through(1, &sql[..1]),
            (_, [b'-', b'-', ..]) | (Self::Mysql, [b'#', ..]) => through(1, "\n"),
            (_, [b'/', b'*', ..]) => through(2, "*/"),
            (_, [b':', b':', ..]) => 2,
            (_, [b':', ..]) => word_end(1),
            _ => word_end(0).max(sql.chars().next().map_or(0, char::len_utf8)),
        }
    }
}

/// Whether a write matched a row. Several are an error, because the condition of a statement for one item is then incomplete.
pub fn at_most_one(matched: u64) -> Result<bool, String> {
    if matched > 1 {
        return Err(format!(
            "the statement matched {matched} rows for one item; make its WHERE select a single row"
        ));
    }
    Ok(matched == 1)
}

/// The rows that were not there before.
pub fn added(before: &[Fields], mut after: Vec<Fields>) -> Vec<Fields> {
    after.retain(|row| !before.contains(row));
    after
}

/// Whether a column is the key of a source's rows, which must be read without loss.
pub fn is_key(column: &str) -> bool {
    column.eq_ignore_ascii_case("id")
}

/// Converts a number that a server sent as text. Unlike the JSON parser this rounds correctly, which compare-and-set relies on.
pub fn number(column: &str, text: &str) -> Option<Value> {
    let whole = text.parse::<i64>().map(Value::from).or_else(|_| text.parse::<u64>().map(Value::from));
    let other = |number: f64| if is_key(column) { text.into() } else { number.into() };
    whole.ok().or_else(|| text.parse().ok().map(other))
}

pub fn binary(bytes: &[u8]) -> Value {
    format!("{BINARY_PREFIX}{}", hex(bytes)).into()
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn bind(dialect: Dialect, statement: &str) -> Result<String, String> {
        let parameters = json!({"item": "it's \\ :qty", "qty": -5});
        dialect.bind(statement, parameters.as_object().unwrap(), |value| dialect.literal(value))
    }

    #[test]
    fn parameters_are_replaced_only_outside_quotes_and_comments() {
        for (dialect, text) in [
            (Dialect::Sqlite, "'\\' ':a'';' \":a\" /* it's :a */ € -- it's :a\n"),
            (Dialect::Postgres, "x::int E'''\\':a' LIKE'\\' $$:a$$ $q$ ' $$ :a $q$ y[1:2]"),
            (Dialect::Mysql, "'\\':a' `:a` @x:=1 # it's :a\n"),
        ] {
            assert_eq!(bind(dialect, &format!("{text} 1-:qty;\n")).unwrap(), format!("{text} 1-(-5)"));
        }
    }

    #[test]
    fn text_stays_text() {
        assert_eq!(bind(Dialect::Sqlite, ":item").unwrap(), r"'it''s \ :qty'");
        assert_eq!(bind(Dialect::Postgres, ":item").unwrap(), r"E'it''s \\ :qty'");
        assert_eq!(bind(Dialect::Mysql, ":item").unwrap(), "_utf8mb4 X'69742773205c203a717479'");
    }

    #[test]
    fn unknown_parameters_and_second_statements_are_refused() {
        assert!(bind(Dialect::Mysql, ":items").unwrap_err().contains("expected :item, :qty"));
        assert!(bind(Dialect::Postgres, "SELECT 1; SELECT 2").unwrap_err().contains("single"));
    }

    #[test]
    fn keys_are_read_without_loss() {
        assert_eq!(number("ID", "123456789012345678901234").unwrap(), "123456789012345678901234");
        assert_eq!(Dialect::Mysql.literal(&binary(&[0, 255])), "X'00ff'");
    }
}
