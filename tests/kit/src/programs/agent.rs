//! One process of `holdfast-agent`.

use std::ops::{Deref, DerefMut};

use crate::{Certificates, Cluster, Service};

/// The agent of one store.
pub struct Agent(Service);

impl Agent {
    /// Configures an agent for `store` and the nodes at these HTTP addresses, without starting it.
    #[must_use]
    pub fn prepare(endpoints: &[String], store: &str, flags: &[&str]) -> Self {
        let flags = [&["--store", store], flags].concat();
        Self(Service::for_endpoints(("holdfast-agent", 8084, "--dir"), endpoints, &flags))
    }

    /// Starts an agent for `store` with extra flags, and waits until it takes events.
    pub async fn start(cluster: &Cluster, store: &str, flags: &[&str]) -> Self {
        let mut agent = Self::prepare(&cluster.endpoints(), store, flags);
        agent.run();
        agent.ready().await;
        agent
    }

    /// Enables TLS to the tills and to the cluster. The agent moves to `host`, for which the certificates must be valid.
    pub fn secure(&mut self, host: &str, certificates: &Certificates) {
        self.0.secure(host, certificates);
    }
}

impl Deref for Agent {
    type Target = Service;

    fn deref(&self) -> &Service {
        &self.0
    }
}

impl DerefMut for Agent {
    fn deref_mut(&mut self) -> &mut Service {
        &mut self.0
    }
}
