//! Finds out whether MySQL can roll a statement back. Its engines `MyISAM`, `Aria` and `MEMORY` cannot, and say so only afterwards.

use serde_json::Value;

use crate::tills::mapping::Fields;

/// The tables without transactions, and the views, whose `definition` is empty unless the user may see it.
pub const TABLES: &str = "
    SELECT t.table_name AS name, COALESCE(t.engine, 'a view') AS engine, v.view_definition AS definition
    FROM information_schema.tables t
    LEFT JOIN information_schema.engines e ON e.engine = t.engine
    LEFT JOIN information_schema.views v ON v.table_schema = t.table_schema AND v.table_name = t.table_name
    WHERE COALESCE(e.transactions, 'NO') <> 'YES' AND t.table_schema NOT IN ('information_schema', 'performance_schema', 'mysql', 'sys')";
/// The triggers that the user may see. Their `definition` needs a further privilege.
pub const TRIGGERS: &str = "
    SELECT trigger_name AS name, event_object_table AS subject, event_manipulation AS event, action_statement AS definition
    FROM information_schema.triggers";

/// Takes the results of [`TABLES`] and [`TRIGGERS`]. A table counts as written to if the SQL has its name as a word.
pub fn without_rollback(
    tables: &[Fields],
    triggers: &[Fields],
    statement: &str,
    reads: &str,
) -> Result<Option<String>, String> {
    // A view or a trigger can lead to further ones.
    let (mut sql, mut reached) = (statement.to_owned(), Vec::new());
    while let Some(next) = tables.iter().chain(triggers).find(|it| {
        let fires = has_word(&sql, text(it, "subject")) && has_word(&sql, text(it, "event"));
        !reached.contains(it)
            && if it.contains_key("event") { fires } else { has_word(&sql, text(it, "name")) }
    }) {
        sql = format!("{sql}\n{}", text(next, "definition"));
        reached.push(next);
    }
    let (fired, named): (Vec<&Fields>, Vec<_>) = reached.into_iter().partition(|it| it.contains_key("event"));
    let is_hidden = |it: &&Fields| text(it, "definition").is_empty();
    // A trigger that the user cannot see or read may write to a table that the agent reads.
    let may_hide = fired.is_empty() || fired.iter().any(is_hidden);
    let is_read =
        |it: &&Fields| may_hide && text(it, "engine") != "a view" && has_word(reads, text(it, "name"));
    let Some(table) = named.into_iter().find(is_hidden).or_else(|| tables.iter().find(is_read)) else {
        return Ok(None);
    };
    let table = format!("{} ({})", text(table, "name"), text(table, "engine"));
    let Some(trigger) = fired.first() else { return Ok(Some(table)) };
    Err(format!(
        "the trigger {} cannot be tried, because {table} may not roll back; convert that table to InnoDB, or if the write does not \
         reach it, let this user see that with the privileges TRIGGER and SHOW VIEW",
        text(trigger, "name")
    ))
}

fn text<'a>(row: &'a Fields, column: &str) -> &'a str {
    row.get(column).and_then(Value::as_str).unwrap_or_default()
}

fn has_word(sql: &str, word: &str) -> bool {
    let (sql, is_letter) = (sql.to_lowercase(), |it: char| it.is_alphanumeric() || it == '_');
    !word.is_empty()
        && sql.match_indices(&word.to_lowercase()).any(|(at, found)| {
            !sql[..at].ends_with(is_letter) && !sql[at + found.len()..].starts_with(is_letter)
        })
}
