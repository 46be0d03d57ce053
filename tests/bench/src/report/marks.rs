//! Replaces generated sections (*blocks*) in a Markdown page. Each lies between two HTML comments (its *marks*), and the text around
//! it is preserved.

use super::blocks;
use crate::failure::{Result, fail};

fn marks(name: &str) -> (String, String) {
    (format!("<!-- bench:{name} -->"), format!("<!-- /bench:{name} -->"))
}

/// Returns a page that has only a heading and the start and end markers of every generated section.
pub fn empty_page() -> String {
    blocks().map(empty_block).collect::<Vec<_>>().join("\n")
}

/// Whether the page has the start or end marker of the generated section `name`. An unpaired marker counts, so that [`replace`]
/// reports it.
pub fn has_block(page: &str, name: &str) -> bool {
    let (begin, end) = marks(name);
    page.contains(&begin) || page.contains(&end)
}

/// Returns a heading followed by the start and end markers of an empty generated section.
pub fn empty_block(name: &str) -> String {
    let (begin, end) = marks(name);
    format!("## {name}\n\n{begin}\n{end}\n")
}

/// Returns the page with the contents of the generated section `name` replaced by `text`.
///
/// # Errors
/// Fails unless the section's start and end markers each occur exactly once, in that order.
pub fn replace(page: &str, name: &str, text: &str) -> Result<String> {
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

    #[test]
    fn a_new_page_has_marks_for_every_block() {
        let mut page = empty_page();
        for name in blocks() {
            page = replace(&page, name, "x").unwrap();
        }
    }

    #[test]
    fn every_block_in_the_docs_can_be_regenerated() {
        let page = include_str!("../../../../docs/performance.md");
        assert!(page.lines().count() <= 166, "the performance page is too long to read");
        for name in ["agent", "planning"] {
            replace(include_str!("../../../../docs/performance/agent-and-planner.md"), name, "x").unwrap();
        }
        for name in ["sizing", "sizing-year"] {
            replace(include_str!("../../../../docs/operating/sizing.md"), name, "x").unwrap();
        }
    }
}
