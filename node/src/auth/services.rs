//! The permissions that the sync service and backups need beyond their roles, so that neither needs `admin`.
//!
//! They come with a reserved key name, because the set of roles is fixed. Only an admin can create a key. A node of release 0.5
//! grants such a key its role alone, and so refuses the service instead of allowing too much.

use holdfast_api::access::Access;
use holdfast_api::routes::{ClusterRoute, RegistryRoute, ServiceRoute};
use holdfast_api::writes;
use holdfast_model::{Command, LetterAction, RoleName, Roles};

use super::caller::{Caller, Credential};

/// A service that has permissions of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Service {
    /// Signs webhooks, and keeps the dead letters.
    Sync,
    /// Downloads backups, and confirms that they are stored.
    Backup,
}

const SYNC_ROUTES: &[Access] = &[
    RegistryRoute::ListSubscriptions.access(),
    RegistryRoute::GetLetter.access(),
    writes::REMOVE_DEAD_LETTER.access(),
    ServiceRoute::Report.access(),
];
const BACKUP_ROUTES: &[Access] =
    &[ClusterRoute::Backup.access(), ClusterRoute::BackupStored.access(), ServiceRoute::Report.access()];

impl Caller {
    /// The service whose key the caller presented. The key must have the reserved name, exactly the service's role, and all stores.
    #[must_use]
    pub fn service(&self) -> Option<Service> {
        let (service, role) = match self.name.as_str() {
            "holdfast~sync" => (Service::Sync, RoleName::Stock),
            "holdfast~backup" => (Service::Backup, RoleName::Read),
            _ => return None,
        };
        let is_key = matches!(self.credential, Credential::ApiKey(_));
        (is_key && self.roles == Roles::from(role) && self.stores.is_none()).then_some(service)
    }
}

impl Service {
    pub(super) fn may_use(self, route: Access) -> bool {
        let routes = match self {
            Self::Sync => SYNC_ROUTES,
            Self::Backup => BACKUP_ROUTES,
        };
        routes.iter().any(|own| (own.method, own.path) == (route.method, route.path))
    }

    pub(super) fn may_execute(self, command: &Command) -> bool {
        self == Self::Sync
            && matches!(
                command.plain(),
                Command::DeadLetter { action: LetterAction::Keep { .. } | LetterAction::Remove, .. }
            )
    }
}
