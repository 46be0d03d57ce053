//! Builds one table of the comparisons and targets from the JSON results in a directory, including those of earlier runs.

use std::fs;
use std::path::Path;

use serde_json::Value;

use super::table;
use crate::failure::{During, Result};
use crate::parts::{Part, Ratio};

/// Renders the table from the results of `parts` in `directory`.
///
/// # Errors
/// Fails if a result file exists but cannot be parsed.
pub fn block(directory: &Path, parts: &[Part]) -> Result<String> {
    let mut goals = Vec::new();
    for part in parts.iter().copied().map(Part::name) {
        let file = directory.join(format!("{part}.json"));
        if file.exists() {
            let text = fs::read_to_string(&file).during(file.display())?;
            goals.extend(of_part(part, &text).during(file.display())?);
        }
    }
    Ok(table::ratios(&goals))
}

fn of_part(part: &str, text: &str) -> serde_json::Result<Vec<Ratio>> {
    let results: Value = serde_json::from_str(text)?;
    let ratios: Vec<Ratio> = serde_json::from_value(results["figures"]["ratios"].clone())?;
    Ok(ratios.into_iter().map(|ratio| Ratio { name: format!("{part}: {}", ratio.name), ..ratio }).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn goals_table_names_the_part_and_marks_misses() {
        let text = r#"{"figures": {"ratios": [
            {"name": "a / b", "spread": {"min": 1, "median": 2, "max": 4}, "goal": {"atLeast": 3}},
            {"name": "b / a", "spread": {"min": 1, "median": 1, "max": 1}, "goal": null}]}}"#;
        let table = table::ratios(&of_part("hot", text).unwrap());
        let rows: Vec<&str> = table.lines().skip(2).collect();
        assert_eq!(
            rows,
            [
                "| hot: a / b | 1.00 |   2.00 | 4.00 | ≥ 3.00 | **missed** |",
                "| hot: b / a | 1.00 |   1.00 | 1.00 |        |            |"
            ]
        );
        assert!(of_part("hot", "{}").is_err());
    }
}
