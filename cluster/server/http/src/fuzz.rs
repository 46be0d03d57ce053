//! Fuzzes the query parser: any query is either parsed or rejected with status 400.

use axum::http::Uri;
use holdfast_api::Cursor;
use holdfast_fuzz::{cases, damaged, edits};
use holdfast_model::StoreId;
use proptest::prelude::*;

use crate::query::{Params, QueryRules};

const KNOWN: [&str; 5] = ["after", "limit", "storeId", "verbose", "cursor"];

const STRICT: QueryRules = QueryRules {
    rejects_duplicates: true,
    lists: &[],
    always_known: &["consistency"],
    reports_limit_as_number: true,
};

proptest! {
    #![proptest_config(cases(1))]

    #[test]
    fn any_query_is_parsed_or_rejected_with_400(edits in edits(), text in "\\PC{0,60}") {
        let whole = b"/a?after=7&limit=10&storeId=S1&verbose&cursor=0197f1d2.42&%20=%ff";
        let damaged = String::from_utf8_lossy(&damaged(whole, &edits)).into_owned();
        let uris = [damaged, format!("/a?{text}")].into_iter().filter_map(|uri| uri.parse::<Uri>().ok());
        for (uri, rules) in uris.flat_map(|uri| [(uri.clone(), QueryRules::SERVICES), (uri, STRICT)]) {
            match Params::parse(&uri, &KNOWN, rules) {
                Ok(params) => {
                    let limit = params.limit();
                    prop_assert!(limit.as_ref().map_or(true, |limit| (1..=10_000).contains(limit)));
                    let refused = [
                        limit.err(),
                        params.number("after").err(),
                        params.flag("verbose").err(),
                        params.id::<StoreId>("storeId").err(),
                        params.id::<Cursor>("cursor").err(),
                    ];
                    prop_assert!(refused.into_iter().flatten().all(|problem| problem.status == 400));
                }
                Err(problem) => prop_assert_eq!(problem.status, 400),
            }
        }
    }
}
