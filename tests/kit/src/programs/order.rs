//! One process of `holdfast-order`.

use std::ops::{Deref, DerefMut};

use crate::{Certificates, Cluster, Service};

/// The order service of a cluster.
pub struct OrderService(Service);

impl OrderService {
    /// Starts an order service for `cluster` with extra flags, and waits until it is ready.
    pub async fn start(cluster: &Cluster, flags: &[&str]) -> Self {
        let mut service = Self::prepare(cluster, flags);
        service.run();
        service.ready().await;
        service
    }

    /// Configures the service without starting it.
    #[must_use]
    pub fn prepare(cluster: &Cluster, flags: &[&str]) -> Self {
        Self(Service::prepare(("holdfast-order", 8081, "--log-dir"), cluster, flags))
    }

    /// A service for the nodes at these HTTP addresses. It does not run yet.
    #[must_use]
    pub fn prepare_for(endpoints: &[String], flags: &[&str]) -> Self {
        Self(Service::for_endpoints(("holdfast-order", 8081, "--log-dir"), endpoints, flags))
    }

    /// Starts the service with TLS. It listens on the host of the cluster's first node, for which the certificates are valid.
    pub async fn start_secure(cluster: &Cluster, certificates: &Certificates, flags: &[&str]) -> Self {
        let mut service = Service::prepare(("holdfast-order", 8081, "--log-dir"), cluster, flags);
        service.secure(&cluster.nodes[0].host(), certificates);
        service.run();
        service.ready().await;
        Self(service)
    }
}

impl Deref for OrderService {
    type Target = Service;

    fn deref(&self) -> &Service {
        &self.0
    }
}

impl DerefMut for OrderService {
    fn deref_mut(&mut self) -> &mut Service {
        &mut self.0
    }
}
