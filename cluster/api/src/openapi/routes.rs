//! A deprecated helper, kept because it is public API.

use std::collections::BTreeSet;

/// Extracts every method and path from an axum router's `Debug` output, except `HEAD`, which `GET` implies. Routes that cannot
/// be parsed are omitted, so a comparison fails if the format changes.
#[deprecated(note = "axum's `Debug` output is not stable; use the table in `routes` instead")]
#[must_use]
pub fn routes_in(router: &str) -> BTreeSet<(String, String)> {
    // The output lists each route's id and allowed methods first, and then maps ids to paths.
    let Some((routes, paths)) = router.split_once("node: Node { paths: {") else { return BTreeSet::new() };
    let paths = paths.split_once('}').map_or("", |_| paths);
    let path_of = |id: &str| {
        let (_, rest) = paths.split_once(&format!("RouteId({id}): \""))?;
        rest.split_once('"').map(|(path, _)| path.to_owned())
    };
    let mut found = BTreeSet::new();
    for (before, allowed) in routes
        .match_indices("allow_header: Bytes(b\"")
        .map(|(at, mark)| (&routes[..at], &routes[at + mark.len()..]))
    {
        let id = before.rsplit_once("RouteId(").and_then(|(_, rest)| rest.split_once(')')).map(|(id, _)| id);
        let methods = allowed.split_once('"').map_or("", |(methods, _)| methods);
        if let Some(path) = id.and_then(path_of) {
            let methods = methods.split(',').filter(|&method| method != "HEAD");
            found.extend(methods.map(|method| (method.to_owned(), path.clone())));
        }
    }
    found
}
