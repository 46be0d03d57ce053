//! Finds the routes, commands and pages that no step names, so that a new one cannot stay untimed.

use std::fs;

use super::step::{Action, Server, Step};
use crate::failure::{During, Result};
use crate::parts::chain::site::Site;

const COMMANDS: &str = "docs/reference/cli.md";
const PAGES: [&str; 3] = [
    "client/web/office/app/routes.js",
    "client/web/office/screens/orders/order-routes.js",
    "client/web/office/screens/settings/settings-routes.js",
];

pub async fn missing(site: &Site, steps: &[Step]) -> Result<Vec<String>> {
    let (mut missing, world) = (Vec::new(), &site.world);
    let mut expect = |name: String, is_step: &dyn Fn(&Action) -> bool| {
        missing.extend((!steps.iter().any(|step| is_step(&step.action))).then_some(name));
    };
    for (documented, url) in
        [(Server::Node, &world.nodes[0]), (Server::Order, &world.order_url), (Server::Sync, &world.sync_url)]
    {
        let document = site.admin.http.get(&format!("{url}/openapi.json")).await?;
        for (pattern, operations) in document["paths"].as_object().during("the paths")? {
            for verb in operations.as_object().during("a path")?.keys() {
                expect(format!("{documented:?} {verb} {pattern}"), &|action| {
                    matches!(action, Action::Request { server, method, path, .. }
                        if *server == documented && method.eq_ignore_ascii_case(verb) && fits(path, pattern))
                });
            }
        }
    }
    let reference = fs::read_to_string(COMMANDS).during(COMMANDS)?;
    for heading in reference.lines().filter_map(|line| line.strip_prefix("### holdfast ")) {
        expect(
            format!("holdfast {heading}"),
            &|action| matches!(action, Action::Command(line) if format!("{line} ").starts_with(&format!("{heading} "))),
        );
    }
    for file in PAGES {
        let source = fs::read_to_string(file).during(file)?;
        for pattern in source.lines().filter_map(|line| line.strip_prefix("  [\"")?.split('"').next()) {
            expect(
                format!("the page {pattern}"),
                &|action| matches!(action, Action::Page { server: Server::Office, path } if fits(path, pattern)),
            );
        }
    }
    Ok(missing)
}

/// Whether a path is one of a route, in whose `pattern` a segment of `*` or `{name}` stands for any.
fn fits(path: &str, pattern: &str) -> bool {
    let path = path.split_once('?').map_or(path, |(path, _)| path);
    path.split('/').count() == pattern.split('/').count()
        && path.split('/').zip(pattern.split('/')).all(|(it, of)| it == of || of.starts_with(['*', '{']))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_fits_only_its_own_route() {
        assert!(fits("/orders/<orderId>/lines?a=/", "/orders/{orderId}/lines") && fits("/runs/1", "/runs/*"));
        assert!(
            !fits("/orders/1/cancel", "/orders/{orderId}/lines") && !fits("/orders", "/orders/{orderId}")
        );
    }
}
