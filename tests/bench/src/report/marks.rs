//! Replaces generated sections (*blocks*) in a Markdown page. Each lies between two HTML comments (its *marks*), and the text around
//! it is preserved.

use crate::failure::{Result, fail};

fn marks(name: &str) -> (String, String) {
    (format!("<!-- bench:{name} -->"), format!("<!-- /bench:{name} -->"))
}

/// Regenerates these sections of a page, and appends those that it lacks.
pub fn fill(mut page: String, blocks: &[(&str, String)]) -> Result<String> {
    for (name, text) in blocks {
        if !has_block(&page, name) {
            page += &empty_block(name);
        }
        page = replace(&page, name, text)?;
    }
    Ok(page)
}

/// Whether the page has the start or end marker of the generated section `name`. An unpaired marker counts, so that [`replace`]
/// reports it.
pub fn has_block(page: &str, name: &str) -> bool {
    let (begin, end) = marks(name);
    page.contains(&begin) || page.contains(&end)
}

/// Returns a heading followed by the start and end markers of an empty generated section.
fn empty_block(name: &str) -> String {
    let (begin, end) = marks(name);
    format!("## {name}\n\n{begin}\n{end}\n")
}

/// Returns the page with the contents of the generated section `name` replaced by `text`.
///
/// # Errors
/// Fails unless the section's start and end markers each occur exactly once, in that order.
fn replace(page: &str, name: &str, text: &str) -> Result<String> {
    let (begin, end) = marks(name);
    let parts = page.split_once(&begin).and_then(|(before, rest)| {
        let (_, after) = rest.split_once(&end)?;
        (!after.contains(&begin) && !after.contains(&end)).then_some((before, after))
    });
    match parts {
        Some((before, after)) => Ok(format!("{before}{begin}\n\n{}\n\n{end}{after}", text.trim())),
        None => fail(format!("the page must have {begin} and {end} once, in this order")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replace_changes_only_the_text_between_the_marks() {
        let page = "Before.\n<!-- bench:hot -->\nold\n<!-- /bench:hot -->\nAfter.\n";
        let once = replace(page, "hot", "new\n").unwrap();
        assert_eq!(once, "Before.\n<!-- bench:hot -->\n\nnew\n\n<!-- /bench:hot -->\nAfter.\n");
        assert_eq!(replace(&once, "hot", "new").unwrap(), once);
    }

    #[test]
    fn replace_rejects_missing_reversed_or_repeated_marks() {
        assert!(replace("Nothing here.", "hot", "new").is_err());
        assert!(replace("<!-- /bench:hot --> <!-- bench:hot -->", "hot", "new").is_err());
        let twice = "<!-- bench:hot --><!-- /bench:hot --><!-- bench:hot --><!-- /bench:hot -->";
        assert!(replace(twice, "hot", "new").is_err());
    }

    #[test]
    fn a_lone_mark_counts_as_a_block_and_a_longer_name_does_not() {
        assert!(has_block("<!-- bench:hot -->", "hot") && has_block("<!-- /bench:hot -->", "hot"));
        assert!(!has_block(&empty_block("growth-large"), "growth"));
    }
}
