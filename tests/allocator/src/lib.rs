//! Makes mimalloc the allocator of every program that links this crate. The oracles and the simulation allocate heavily.
//!
//! An allocator's entry points are compiled into the crate that declares it. Test programs are not optimised, but this crate is.

#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;
