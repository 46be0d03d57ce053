//! Temporary.
/// Temporary.
pub struct LsmIndex;
impl LsmIndex {
    /// Temporary.
    pub fn open(_dir: &std::path::Path) -> std::io::Result<super::MemoryIndex> {
        Ok(super::MemoryIndex::default())
    }
}
