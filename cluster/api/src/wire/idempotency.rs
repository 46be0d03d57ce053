//! The two spellings of an `Idempotency-Key` header: bare (`k1`), and quoted as a structured-field string (`"k1"`, RFC 8941,
//! section 3.3.3).

/// Returns the content of a quoted idempotency key, without its escapes. Returns `None` if `value` is not a well-formed quoted
/// string, in which case all of it is the key.
#[must_use]
pub fn unquote_idempotency_key(value: &str) -> Option<String> {
    let mut content = value.strip_prefix('"')?.strip_suffix('"')?.chars();
    let mut key = String::with_capacity(value.len());
    while let Some(next) = content.next() {
        key.push(match next {
            '\\' => content.next().filter(|escaped| matches!(escaped, '"' | '\\'))?,
            '"' => return None,
            plain => plain,
        });
    }
    Some(key)
}

/// Returns the quoted spelling of an idempotency key.
#[must_use]
pub fn quote_idempotency_key(key: &str) -> String {
    let mut quoted = String::with_capacity(key.len() + 2);
    quoted.push('"');
    for next in key.chars() {
        if matches!(next, '"' | '\\') {
            quoted.push('\\');
        }
        quoted.push(next);
    }
    quoted.push('"');
    quoted
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quoting_and_unquoting_are_inverses() {
        for (key, quoted) in
            [("k1", r#""k1""#), (r#"a"b\c"#, r#""a\"b\\c""#), (" k ", r#"" k ""#), ("", r#""""#)]
        {
            assert_eq!(quote_idempotency_key(key), quoted);
            assert_eq!(unquote_idempotency_key(quoted).as_deref(), Some(key));
        }
    }

    #[test]
    fn a_malformed_quoted_string_is_not_unquoted() {
        for value in ["k1", "\"", r#""k1"#, r#"k1""#, r#""a"b""#, r#""a\n""#, r#""a\""#] {
            assert_eq!(unquote_idempotency_key(value), None, "{value}");
        }
    }
}
