//! Bulk availability, and the groups of stores that availability reads and sourced lines can name.

use holdfast_api::{Availability, AvailabilityQuery, Group, GroupPage, GroupStores, Retire, path_segment};
use holdfast_model::{GroupId, StoreId};
use reqwest::Method;
use serde_json::Value;

use crate::client::{parse, payload};
use crate::routes::calls::Idempotency;
use crate::streams::pages::parameter;
use crate::transport::attempt::{AVAILABILITY_PATH, Call};
use crate::{Client, Error};

/// A group may have 1,000 stores, so a page of groups is kept small.
const GROUP_PAGE_SIZE: usize = 100;

fn group_path(group: &GroupId) -> String {
    format!("/groups/{}", path_segment(group.as_str()))
}

/// Availability and groups of stores.
///
/// # Errors
/// Every method returns an [`Error`] on failure.
impl Client {
    /// Reads the availability of many items in many stores, all at one sequence number. Like every read, it is retried on any
    /// node and never fails with [`Error::OutcomeUnknown`].
    pub async fn availability(&self, query: &AvailabilityQuery) -> Result<Availability, Error> {
        let call = Call { method: Method::POST, payload: payload(query)?, ..Call::get(AVAILABILITY_PATH) };
        parse(&self.call(&call).await?)
    }

    /// Creates or replaces a group, with `stores` in order of preference.
    pub async fn set_group(&self, group: &GroupId, stores: &[StoreId]) -> Result<Group, Error> {
        let body = GroupStores::new(stores.to_vec());
        self.change(Method::PUT, &group_path(group), Idempotency::Keyed, &body).await
    }

    /// Returns a group.
    pub async fn group(&self, group: &GroupId) -> Result<Group, Error> {
        self.get(&group_path(group)).await
    }

    /// Returns all groups, ordered by ID.
    pub async fn groups(&self) -> Result<Vec<Group>, Error> {
        let (mut groups, mut after) = (Vec::new(), String::new());
        loop {
            let page: GroupPage = self.get(&format!("/groups?limit={GROUP_PAGE_SIZE}{after}")).await?;
            groups.extend(page.groups);
            let Some(next) = page.next else { return Ok(groups) };
            after = parameter("after", next.as_str());
        }
    }

    /// Deletes a group. Holds and orders that were sourced from it keep their stores.
    pub async fn delete_group(&self, group: &GroupId) -> Result<(), Error> {
        let _: Value =
            self.change(Method::DELETE, &group_path(group), Idempotency::Keyed, &Retire {}).await?;
        Ok(())
    }
}
