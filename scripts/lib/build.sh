# shellcheck shell=bash
# The build that scripts/demo and scripts/test share. Source it in the root of the checkout.

built=${CARGO_TARGET_DIR:-target}/debug
[[ $built == /* ]] || built=$PWD/$built

export RUSTC_WRAPPER=${RUSTC_WRAPPER:-$PWD/scripts/lib/rustc-wrapper}

programs=(--bin holdfast --bin holdfast-node --bin holdfast-order --bin holdfast-sync --bin holdfast-agent)

# A planted bug does nothing until a test activates it, so one build serves all tests.
build_flags=(--locked --features holdfast-simulation/planted-bugs)

# A clean clone has no earlier build to reuse, so it skips what only speeds up or debugs later builds. One codegen unit per crate takes
# the least processor time, because nothing is optimised twice. Dependencies are shared with ordinary builds either way.
tune_first_build() {
  compgen -G "$built/incremental/*" >/dev/null || export CARGO_INCREMENTAL=0 CARGO_PROFILE_DEV_DEBUG=false CARGO_PROFILE_DEV_CODEGEN_UNITS=1
}

# With --examples, cargo enables the features that test dependencies need.
build_programs() {
  tune_first_build
  cargo build --workspace "${build_flags[@]}" --examples "${programs[@]}"
}
