//! One process of `holdfast-sync`.

use std::ops::{Deref, DerefMut};

use crate::{Certificates, Cluster, Service};

/// The sync service of a cluster.
pub struct Sync(Service);

impl Sync {
    /// Starts a sync service for `cluster` with extra flags, and waits until it is ready.
    pub async fn start(cluster: &Cluster, flags: &[&str]) -> Self {
        let mut sync = Self::prepare(cluster, flags);
        sync.run();
        sync.ready().await;
        sync
    }

    /// Configures the service without starting it.
    #[must_use]
    pub fn prepare(cluster: &Cluster, flags: &[&str]) -> Self {
        Self(Service::prepare(("holdfast-sync", 8083, "--dir"), cluster, flags))
    }

    /// Returns the names of all `view-*` directories in the data directory, including those no longer in use.
    #[must_use]
    pub fn views(&self) -> Vec<String> {
        let entries = std::fs::read_dir(&self.dir).into_iter().flatten().flatten();
        let names = entries.filter_map(|entry| entry.file_name().into_string().ok());
        names.filter(|name| name.starts_with("view-")).collect()
    }

    /// A service for the nodes at these HTTP addresses. It does not run yet.
    #[must_use]
    pub fn prepare_for(endpoints: &[String], flags: &[&str]) -> Self {
        Self(Service::for_endpoints(("holdfast-sync", 8083, "--dir"), endpoints, flags))
    }

    /// Starts the service with TLS. It listens on the host of the cluster's first node, for which the certificates are valid.
    pub async fn start_secure(cluster: &Cluster, certificates: &Certificates, flags: &[&str]) -> Self {
        let mut service = Service::prepare(("holdfast-sync", 8083, "--dir"), cluster, flags);
        service.secure(&cluster.nodes[0].host(), certificates);
        service.run();
        service.ready().await;
        Self(service)
    }
}

impl Deref for Sync {
    type Target = Service;

    fn deref(&self) -> &Service {
        &self.0
    }
}

impl DerefMut for Sync {
    fn deref_mut(&mut self) -> &mut Service {
        &mut self.0
    }
}
