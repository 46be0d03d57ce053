//! Why a poll of a database failed.

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("the agent's record of the source cannot be used: {0}")]
    Record(#[from] rusqlite::Error),
    #[error("{0}")]
    Other(String),
}

impl From<String> for Error {
    fn from(message: String) -> Self {
        Self::Other(message)
    }
}
