//! Finds the changes between two OpenAPI 3.1 documents that break a client of the older one.
//!
//! Descriptions, examples, formats and patterns are not compared: whether one pattern accepts all that another does cannot
//! be decided here.

use std::cell::RefCell;
use std::collections::HashSet;

use serde_json::{Map, Value, json};

const METHODS: [&str; 7] = ["get", "put", "post", "delete", "patch", "head", "options"];

/// Stops the comparison of a schema that refers to itself. No body nests this deeply.
const MAX_DEPTH: usize = 16;

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Direction {
    Request,
    Response,
}

/// Lists the differences in the API document `current` that would break a client written against `released`.
#[must_use]
pub fn breaking_changes(released: &Value, current: &Value) -> Vec<String> {
    let documents = Documents { released, current, compatible: RefCell::default() };
    let mut changes = Vec::new();
    for (path, old_item) in members(&released["paths"]) {
        let new_item = &current["paths"][path];
        for method in METHODS.into_iter().filter(|method| !old_item[method].is_null()) {
            let at = format!("{} {path}", method.to_uppercase());
            if new_item[method].is_null() {
                changes.push(format!("{at}: removed"));
                continue;
            }
            let (old, new) = (parameters(released, old_item, method), parameters(current, new_item, method));
            changes.extend(documents.parameters(&at, &old, &new));
            changes.extend(documents.operation(&at, &old_item[method], &new_item[method]));
        }
    }
    changes
}

/// The values of the string enumeration `name` among the schemas of a document.
#[must_use]
pub fn values_of(document: &Value, name: &str) -> Vec<String> {
    let alternatives = alternatives(document, &document["components"]["schemas"][name]);
    alternatives.iter().filter_map(|one| one["const"].as_str().map(str::to_owned)).collect()
}

struct Documents<'a> {
    released: &'a Value,
    current: &'a Value,
    /// A cache of schema pairs that were found compatible. It avoids comparing the large error schema again for every response.
    compatible: RefCell<HashSet<(String, String, Direction, usize)>>,
}

impl Documents<'_> {
    fn parameters(&self, at: &str, old: &[&Value], new: &[&Value]) -> Vec<String> {
        let same = |a: &Value, b: &Value| a["name"] == b["name"] && a["in"] == b["in"];
        let mut changes = Vec::new();
        for old in old {
            let at = format!("{at} parameter {}", old["name"]);
            match new.iter().find(|new| same(old, new)) {
                Some(new) => {
                    changes.extend(self.schema(&at, &old["schema"], &new["schema"], Direction::Request, 0));
                }
                None => changes.push(format!("{at}: removed")),
            }
        }
        for new in new.iter().filter(|new| new["required"] == true) {
            if !old.iter().any(|old| same(old, new) && old["required"] == true) {
                changes.push(format!("{at} parameter {}: now required", new["name"]));
            }
        }
        changes
    }

    fn operation(&self, at: &str, old: &Value, new: &Value) -> Vec<String> {
        let old_body = resolve(self.released, &old["requestBody"]);
        let new_body = resolve(self.current, &new["requestBody"]);
        let mut changes = self.content(&format!("{at} request"), old_body, new_body, Direction::Request);
        if new_body["required"] == true && old_body["required"] != true {
            changes.push(format!("{at} request: now required"));
        }
        for (status, old) in members(&old["responses"]) {
            let at = format!("{at} {status}");
            let (old, new) = (resolve(self.released, old), resolve(self.current, &new["responses"][status]));
            if new.is_null() {
                changes.push(format!("{at}: removed"));
                continue;
            }
            let removed = members(&old["headers"]).filter(|(name, _)| new["headers"][name].is_null());
            changes.extend(removed.map(|(name, _)| format!("{at} header {name}: removed")));
            changes.extend(self.content(&at, old, new, Direction::Response));
        }
        changes
    }

    fn content(&self, at: &str, old: &Value, new: &Value, direction: Direction) -> Vec<String> {
        members(&old["content"])
            .flat_map(|(media_type, old)| match new["content"].get(media_type) {
                Some(new) => self.schema(&format!("{at} body"), &old["schema"], &new["schema"], direction, 0),
                None => vec![format!("{at} {media_type}: removed")],
            })
            .collect()
    }

    /// Checks that every variant of the `old` schema is compatible with some variant of the `new` one. If a variant has no match,
    /// returns its differences from the closest candidate.
    fn schema(&self, at: &str, old: &Value, new: &Value, direction: Direction, depth: usize) -> Vec<String> {
        if old.is_null() || depth > MAX_DEPTH {
            return Vec::new();
        }
        let comparison = (old.to_string(), new.to_string(), direction, depth);
        if self.compatible.borrow().contains(&comparison) {
            return Vec::new();
        }
        let (old, new) = (alternatives(self.released, old), alternatives(self.current, new));
        let is_null = |one: &Value| one["type"] == "null";
        let mut changes = Vec::new();
        let was_nullable = old.iter().any(|one| is_null(one) || one["type"].is_null());
        if direction == Direction::Response && new.iter().any(is_null) && !was_nullable {
            changes.push(format!("{at}: now nullable"));
        }
        for old in old.iter().filter(|old| direction == Direction::Request || !is_null(old)) {
            let candidates = new.iter().filter(|new| {
                ["type", "const"].iter().all(|keyword| new[keyword].is_null() || new[keyword] == old[keyword])
            });
            let closest = shortest(candidates.map(|new| self.alternative(at, old, new, direction, depth)));
            let what = old.get("const").unwrap_or(&old["type"]);
            changes.extend(closest.unwrap_or_else(|| vec![format!("{at}: {what} removed")]));
        }
        if changes.is_empty() {
            self.compatible.borrow_mut().insert(comparison);
        }
        changes
    }

    fn alternative(
        &self,
        at: &str,
        old: &Value,
        new: &Value,
        direction: Direction,
        depth: usize,
    ) -> Vec<String> {
        let mut changes = Vec::new();
        for (name, old) in members(&old["properties"]) {
            let at = format!("{at}.{name}");
            match new["properties"].get(name) {
                Some(new) => changes.extend(self.schema(&at, old, new, direction, depth + 1)),
                None => changes.push(format!("{at}: removed")),
            }
        }
        for keyword in
            ["items", "additionalProperties"].into_iter().filter(|keyword| old[keyword].is_object())
        {
            changes.extend(self.schema(
                &format!("{at}[]"),
                &old[keyword],
                &new[keyword],
                direction,
                depth + 1,
            ));
        }
        let (subset, superset, change) = match direction {
            Direction::Request => (new, old, "now required"),
            Direction::Response => (old, new, "now optional"),
        };
        let names = elements(&subset["required"])
            .iter()
            .filter(|name| !elements(&superset["required"]).contains(name));
        let names = names.filter_map(Value::as_str);
        changes.extend(names.map(|name| format!("{at}.{name}: {change}")));
        if direction == Direction::Request {
            changes.extend(tighter_bounds(old, new).map(|keyword| format!("{at}: {keyword} is tighter")));
        }
        changes
    }
}

/// The first of the shortest lists. It stops at an empty one.
fn shortest(lists: impl Iterator<Item = Vec<String>>) -> Option<Vec<String>> {
    let mut seen = Vec::new();
    for list in lists {
        if list.is_empty() {
            return Some(list);
        }
        seen.push(list);
    }
    seen.into_iter().min_by_key(Vec::len)
}

fn tighter_bounds<'a>(old: &'a Value, new: &'a Value) -> impl Iterator<Item = &'static str> + 'a {
    ["minimum", "minLength", "minItems", "maximum", "maxLength", "maxItems"].into_iter().filter(|keyword| {
        let bounds = old[keyword].as_f64().zip(new[keyword].as_f64());
        bounds.is_some_and(|(old, new)| if keyword.starts_with("min") { new > old } else { new < old })
    })
}

/// Expands references, combinators, lists of types and enumerations into schemas with at most one type and one value.
fn alternatives(document: &Value, schema: &Value) -> Vec<Value> {
    // Every alternative gets a copy of the base, and the description of a large enumeration has many kilobytes.
    let mut base: Map<String, Value> = members(schema)
        .filter(|(keyword, _)| *keyword != "description" && !keyword.starts_with("x-"))
        .map(|(keyword, value)| (keyword.clone(), value.clone()))
        .collect();
    let expand = |one: &Value| alternatives(document, one);
    let mut factors: Vec<Vec<Value>> = Vec::new();
    if base.remove("$ref").is_some() {
        factors.push(expand(resolve(document, schema)));
    }
    factors.extend(elements(&base.remove("allOf").unwrap_or_default()).iter().map(expand));
    for choices in ["oneOf", "anyOf"].into_iter().filter_map(|keyword| base.remove(keyword)) {
        factors.push(elements(&choices).iter().flat_map(expand).collect());
    }
    for (list, single) in [("type", "type"), ("enum", "const")] {
        if let Some(choices) = schema[list].as_array() {
            base.remove(list);
            factors.push(choices.iter().map(|choice| json!({single: choice})).collect());
        }
    }
    factors.iter().fold(vec![Value::Object(base)], |products, factor| {
        products.iter().flat_map(|product| factor.iter().filter_map(|one| intersect(product, one))).collect()
    })
}

/// The schema that demands both `a` and `b`; none when their values contradict each other.
fn intersect(a: &Value, b: &Value) -> Option<Value> {
    let mut both = a.clone();
    for (keyword, value) in members(b) {
        match (keyword.as_str(), a.get(keyword)) {
            ("const" | "type", Some(other)) if other != value => return None,
            ("required", Some(other)) => both[keyword] = json!([elements(other), elements(value)].concat()),
            ("properties", Some(other)) => {
                for (name, property) in members(value) {
                    both[keyword][name] = match other.get(name) {
                        Some(first) => json!({"allOf": [first, property]}),
                        None => property.clone(),
                    };
                }
            }
            _ => both[keyword] = value.clone(),
        }
    }
    Some(both)
}

fn parameters<'a>(document: &'a Value, item: &'a Value, method: &str) -> Vec<&'a Value> {
    let all = elements(&item["parameters"]).iter().chain(elements(&item[method]["parameters"]));
    all.map(|parameter| resolve(document, parameter)).collect()
}

fn resolve<'a>(document: &'a Value, value: &'a Value) -> &'a Value {
    let Some(reference) = value["$ref"].as_str() else { return value };
    document
        .pointer(reference.trim_start_matches('#'))
        .unwrap_or_else(|| panic!("{reference} cannot be resolved"))
}

fn members(value: &Value) -> impl Iterator<Item = (&String, &Value)> {
    value.as_object().into_iter().flatten()
}

fn elements(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn released() -> Value {
        let body =
            |name: &str| json!({"content": {"application/json": {"schema": {"$ref": format!("#/{name}")}}}});
        json!({
            "paths": {"/sale": {"post": {
                "parameters": [{"name": "key", "in": "header", "schema": {"type": "string"}}],
                "requestBody": body("Sale"),
                "responses": {"200": body("Row"), "409": {"headers": {"Retry-After": {}}}},
            }}},
            "Sale": {"type": "object", "required": ["qty"], "properties": {
                "qty": {"type": "integer", "maximum": 100},
                "at": {"type": ["string", "null"], "pattern": "^2"},
                "kind": {"type": "string", "enum": ["DELIVERY", "RETURN"]},
            }},
            "Row": {"type": "object", "required": ["onHand"], "properties": {
                "onHand": {"type": "integer"},
                "codes": {"type": "array", "items": {"oneOf": [{"const": "a"}, {"const": "b"}]}},
            }},
        })
    }

    /// Compares the document with a copy in which `pointer` is set to `value`, or removed if that is null.
    fn after(pointer: &str, value: Value) -> Vec<String> {
        let mut current = released();
        let pointer = pointer.replace("/POST", "/paths/~1sale/post");
        let (parent, name) = pointer.rsplit_once('/').expect("a pointer");
        let parent = current.pointer_mut(parent).and_then(Value::as_object_mut).expect("an object");
        match value {
            Value::Null => assert!(parent.remove(name).is_some()),
            value => drop(parent.insert(name.to_owned(), value)),
        }
        breaking_changes(&released(), &current)
    }

    #[test]
    fn planted_breaking_changes_are_reported() {
        let cases = [
            ("/paths", json!({}), ": removed"),
            ("/POST", Value::Null, ": removed"),
            ("/POST/parameters", json!([]), " parameter \"key\": removed"),
            ("/POST/parameters/0/required", json!(true), " parameter \"key\": now required"),
            ("/POST/requestBody/required", json!(true), " request: now required"),
            ("/POST/requestBody/content", json!({}), " request application/json: removed"),
            ("/POST/responses/409", Value::Null, " 409: removed"),
            ("/POST/responses/409/headers", json!({}), " 409 header Retry-After: removed"),
            ("/Sale/properties/at", Value::Null, " request body.at: removed"),
            ("/Sale/properties/at/type", json!("string"), " request body.at: \"null\" removed"),
            ("/Sale/required", json!(["qty", "at"]), " request body.at: now required"),
            ("/Sale/properties/kind/enum", json!(["RETURN"]), " request body.kind: \"DELIVERY\" removed"),
            ("/Sale/properties/qty/maximum", json!(99), " request body.qty: maximum is tighter"),
            ("/Row/properties/codes", Value::Null, " 200 body.codes: removed"),
            ("/Row/required", json!([]), " 200 body.onHand: now optional"),
            ("/Row/properties/onHand/type", json!("string"), " 200 body.onHand: \"integer\" removed"),
            ("/Row/properties/onHand/type", json!(["integer", "null"]), " 200 body.onHand: now nullable"),
            ("/Row/properties/codes/items", json!({"enum": ["a"]}), " 200 body.codes[]: \"b\" removed"),
        ];
        for (pointer, value, change) in cases {
            assert_eq!(after(pointer, value), [format!("POST /sale{change}")], "{pointer}");
        }
    }

    #[test]
    fn additions_and_looser_constraints_pass() {
        let cases = [
            ("/POST/description", json!("Reworded")),
            ("/POST/responses/503", json!({})),
            ("/Sale/required", json!([])),
            ("/Sale/properties/note", json!({"type": "string"})),
            ("/Sale/properties/at/pattern", Value::Null),
            ("/Sale/properties/qty/maximum", Value::Null),
            ("/Sale/properties/kind/enum", json!(["DELIVERY", "RETURN", "GIFT"])),
            ("/Row/required", json!(["onHand", "codes"])),
            ("/Row/properties/codes/items", json!({"enum": ["c", "b", "a"]})),
        ];
        for (pointer, value) in cases {
            assert_eq!(after(pointer, value), [""; 0], "{pointer}");
        }
    }
}
