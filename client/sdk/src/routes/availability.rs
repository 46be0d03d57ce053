//! Bulk availability, and the groups of stores that availability reads and sourced lines can name.

use holdfast_api::routes::GroupRoute;
use holdfast_api::{Availability, AvailabilityQuery, Group, GroupPage, GroupStores, Retire, writes};
use holdfast_model::{GroupId, StoreId};
use reqwest::Method;

use crate::client::{parse, payload};
use crate::transport::attempt::{AVAILABILITY_PATH, Call};
use crate::transport::url::{parameter, path};
use crate::{Client, Error};

/// A group may have 1,000 stores, so a page of groups is kept small.
const GROUP_PAGE_SIZE: usize = 100;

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

    /// Creates or replaces a group, with `stores` in order of preference. An existing group keeps its strategy.
    pub async fn set_group(&self, group: &GroupId, stores: &[StoreId]) -> Result<Group, Error> {
        self.put_group(group, &GroupStores::new(stores.to_vec())).await
    }

    /// Like [`Self::set_group`], with a body that can also set the strategy.
    pub async fn put_group(&self, group: &GroupId, body: &GroupStores) -> Result<Group, Error> {
        self.write(&writes::SET_GROUP, group.clone(), body).await
    }

    /// Returns a group.
    pub async fn group(&self, group: &GroupId) -> Result<Group, Error> {
        self.get(&path(GroupRoute::Get, &[group])).await
    }

    /// Returns all groups, ordered by ID.
    pub async fn groups(&self) -> Result<Vec<Group>, Error> {
        let list = GroupRoute::List.access().path;
        let (mut groups, mut after) = (Vec::new(), String::new());
        loop {
            let page: GroupPage = self.get(&format!("{list}?limit={GROUP_PAGE_SIZE}{after}")).await?;
            groups.extend(page.groups);
            let Some(next) = page.next else { return Ok(groups) };
            after = parameter("after", next.as_str());
        }
    }

    /// Deletes a group. Holds and orders that were sourced from it keep their stores.
    pub async fn delete_group(&self, group: &GroupId) -> Result<(), Error> {
        self.write(&writes::DELETE_GROUP, group.clone(), &Retire {}).await?;
        Ok(())
    }
}
