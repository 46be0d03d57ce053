pub use super::sled_store::SledLocation as DirLocation;
