# shellcheck shell=bash
# The builds of scripts/demo and scripts/test. Source it in the root of the checkout.

target=${CARGO_TARGET_DIR:-target}
[[ $target == /* ]] || target=$PWD/$target

export RUSTC_WRAPPER=${RUSTC_WRAPPER:-$PWD/scripts/lib/rustc-wrapper}

programs=(--bin holdfast --bin holdfast-node --bin holdfast-order --bin holdfast-sync --bin holdfast-agent)

rust_suites='searches simulation e2e browser brokers chaos benchmarks'

# Prints the packages with a suite's Rust tests. The default suite has all the others, so a new crate cannot be left out.
packages_of() {
  case $1 in
    searches) echo holdfast-oracles ;;
    e2e | simulation | chaos) echo "holdfast-$1" ;;
    browser) echo holdfast-browser-tests ;;
    brokers) echo holdfast-broker-tests ;;
    benchmarks) echo holdfast-bench holdfast-promises ;;
  esac
}

suite_exclusions=()
for suite in $rust_suites; do
  for package in $(packages_of "$suite"); do suite_exclusions+=(--exclude "$package"); done
done

# The demo and the default suite share the quick build. It is not optimised, and of the optional features it has only xlsx, in which the
# back office downloads its lists.
profile=dev built=$target/debug
build_flags=(--locked --no-default-features --features 'holdfast-cli/xlsx,holdfast-agent/xlsx')
# The test dependencies of holdfast-workspace-hack would enable every feature.
all_packages=(--workspace --exclude holdfast-workspace-hack)
default_packages=("${all_packages[@]}" "${suite_exclusions[@]}")

# The other suites need every feature, and an optimised state machine.
# shellcheck disable=SC2034  # scripts/test reads these.
use_suites_build() {
  profile=suites built=$target/suites
  # A planted bug does nothing until a test activates it, so one build serves all tests.
  build_flags=(--locked --features holdfast-simulation/planted-bugs)
  all_packages=(--workspace)
  default_packages=(--workspace "${suite_exclusions[@]}")
}

# A clean clone has no earlier build to reuse, so it skips what only speeds up or debugs later builds. One codegen unit per crate takes
# the least processor time, because nothing is optimised twice. Dependencies are shared with ordinary builds either way.
tune_first_build() {
  compgen -G "$built/incremental/*" >/dev/null || export CARGO_INCREMENTAL=0 CARGO_PROFILE_DEV_DEBUG=false CARGO_PROFILE_DEV_CODEGEN_UNITS=1
}

build() { cargo build --profile "$profile" "${build_flags[@]}" "$@"; }

# With an example among the targets, cargo enables the features that test dependencies need.
build_programs() {
  tune_first_build
  build "${default_packages[@]}" --example first_sale "${programs[@]}"
}
