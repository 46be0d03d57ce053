# shellcheck shell=bash
# What each suite of scripts/test needs and runs. Source it after build.sh.
# shellcheck disable=SC2154  # scripts/test and build.sh set the variables.

# shellcheck source=scripts/lib/steps.sh
. scripts/lib/steps.sh

# A test that needs one of these tools reports it if the installation failed.
install_tools_of() {
  local system=scripts/lib/system-packages tool=scripts/lib/tool language
  case $1 in
    lints)
      $system shellcheck
      quietly $tool actionlint; quietly $tool cargo-deny; quietly scripts/lint-dashboard install
      install_tools_of sdks
      ;;
    e2e) $system curl ip libfaketime mariadbd postgres; quietly $tool seaweedfs; quietly $tool promtool ;;
    browser) $system chromedriver chromium-headless-shell nginx; quietly $tool axe ;;
    brokers) $system kcat nats-server rabbitmq-server ;;
    chaos) $system ip libfaketime ;;
    sdks) $system curl; for language in typescript python java; do quietly "scripts/sdk-$language" install; done ;;
    openapi) $system curl; quietly scripts/generators install ;;
    install) $system curl ;;
    firefox) command -v firefox >/dev/null || $system firefox-esr; quietly $tool geckodriver; quietly $tool axe ;;
    keycloak) $system chromedriver ;;
    medusa | tryton) $system postgres ;;
    upgrade) install_tools_of e2e; install_tools_of sdks ;;
  esac
}

# Runs what a suite has besides its Rust tests.
run_steps_of() {
  case $1 in
    lints)
      run_quick_lints
      step --optional dependencies scripts/deny --offline
      step versions scripts/lib/release/check-version
      step --optional workflows lint_workflows
      step --optional "dashboard lints" scripts/lint-dashboard
      # The SDKs' tests include their lints.
      if ! is_selected sdks || [ -n "$short" ]; then run_sdk_lints; fi
      ;;
    browser) step --optional "page logic" limited client/web/tests/run ;;
    chaos)
      if [ -n "$short" ]; then
        step "chaos with kills" limited scripts/soak chaos --minutes 0.75 --fault leader-kill,kill,restart-all
        step "chaos with cut links" limited scripts/soak chaos --minutes 0.75 --fault cut,one-way,leader-partition
      else
        step "chaos with all faults" limited scripts/soak chaos --minutes 3 --fault mixed
      fi
      ;;
    sdks)
      if [ -n "$short" ]; then
        step --optional "Python guide, methods and shop" limited scripts/sdk-python test tests/test_{package,methods,shop}.py -k 'not static_checks'
        return
      fi
      step --optional "TypeScript SDK" limited scripts/sdk-typescript test
      step --optional "Python SDK" limited scripts/sdk-python test
      step --optional "Java SDK" limited scripts/sdk-java test
      step --optional "SDK conformance" limited scripts/conformance
      step --optional "SDK packages" limited scripts/lib/release/check-sdk-packages --quick
      ;;
    openapi)
      HOLDFAST_EXAMPLES=1 step --optional "generated requests" limited scripts/schemathesis
      step --optional "Postman collection" limited scripts/newman
      step --optional "generated clients" limited scripts/generators
      ;;
    install)
      step "smoke test" limited scripts/lib/smoke
      step installation limited scripts/check-install --tarball
      ;;
    rustdoc) RUSTDOCFLAGS="-D warnings" step documentation cargo doc --workspace --no-deps --locked --quiet --lib --bins --examples ;;
    firefox) step --optional Firefox run_in_firefox ;;
    kafka) step --optional "Apache Kafka" run_with_server kafka holdfast-broker-tests sinks_apache_kafka:: ;;
    keycloak) step --optional Keycloak run_with_server keycloak holdfast-e2e security::keycloak:: ;;
    kubernetes) step --optional Kubernetes limited scripts/check-kubernetes ;;
    medusa)
      step --optional "Medusa lints" scripts/medusa lint
      step --optional Medusa scripts/lib/time-limit 3600 scripts/medusa test
      ;;
    tryton)
      step --optional "Tryton lints" scripts/tryton lint
      step --optional Tryton limited scripts/tryton test
      ;;
    upgrade) step --optional "rolling upgrade" scripts/lib/time-limit 3600 scripts/soak upgrade ;;
  esac
}

quietly() { "$@" >/dev/null 2>&1 || true; }

# The time after which a script, or a test program under `cargo test`, counts as hung. nextest has a limit for each test.
time_limit_seconds=1500
limited() { scripts/lib/time-limit "$time_limit_seconds" "$@"; }

run_quick_lints() {
  step format cargo fmt --all --check
  step --buffered features scripts/lib/check-features
  step --optional scripts scripts/lib/lint-scripts
}

run_sdk_lints() {
  step --optional "TypeScript lints" scripts/sdk-typescript lint
  step --optional "Python lints" scripts/sdk-python lint
  step --optional "Java lints" scripts/sdk-java lint
}

clippy=(cargo clippy --workspace --all-targets --locked -- -D warnings)

# Runs clippy on CPU time that nothing else wants. It has a directory of its own, because cargo locks the one that it builds in.
run_clippy_when_idle() {
  local lowest_priority=(nice -n 19)
  if chrt --idle 0 true 2>/dev/null; then lowest_priority=(chrt --idle 0); fi
  export CARGO_TARGET_DIR=$target/clippy
  step clippy "${lowest_priority[@]}" "${clippy[@]}"
  step "clippy without features" "${lowest_priority[@]}" \
    cargo clippy --package=holdfast-{cli,node,order,sync,agent} --locked --no-default-features -- -D warnings
}

lint_workflows() {
  local actionlint
  actionlint=$(scripts/lib/tool actionlint) && "$actionlint" .github/workflows/*.yml
}

cargo_test() {
  cargo test --profile "$profile" "${build_flags[@]}" --no-fail-fast \
    --config "target.'cfg(all())'.runner = ['scripts/lib/time-limit', '$time_limit_seconds']" "$@"
}

# Fails if the test runner would refuse these arguments. It parses all that precede --help, and then builds nothing.
check_test_arguments() {
  local own=() nextest
  while [ $# -gt 0 ] && [ "$1" != -- ]; do own+=("$1"); shift; done
  if nextest=$(scripts/lib/tool nextest 2>/dev/null); then
    PATH=$nextest:$PATH cargo nextest run "${own[@]}" --help >/dev/null
  else
    cargo test "${own[@]}" --help >/dev/null
  fi
}

run_tests() {
  # End-to-end tests often wait for other processes, so two run on each core.
  local threads=$((2 * $(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN))) nextest
  if nextest=$(scripts/lib/tool nextest 2>/dev/null); then
    PATH=$nextest:$PATH cargo nextest run --cargo-profile "$profile" "${build_flags[@]}" --status-level pass --test-threads "$threads" "$@"
  else
    echo "scripts/test: using cargo test, which runs one crate at a time; cargo-nextest is faster"
    RUST_TEST_THREADS=$threads cargo_test "$@" | tee "$work/cargo-test" || return
    grep -q '^running [1-9]' "$work/cargo-test" || { echo "scripts/test: no test matches the arguments"; return 1; }
  fi
}

# These need their whole length to reach every case, which takes minutes in the quick build.
long_default_tests=(lists::generated:: archive::twin:: sequences_reach_every_outcome _takes_at_most_ the_files_stop_growing)

run_default_tests() {
  local test skips=()
  if [ "$profile" = dev ]; then
    for test in "${long_default_tests[@]}"; do skips+=(--skip "$test"); done
  fi
  run_tests "${default_packages[@]}" --tests -- ${skips[@]+"${skips[@]}"}
}

# Runs the Rust tests of one suite as a step of its own.
run_rust_tests_of() {
  local package packages=(--package holdfast-workspace-hack) filter=()
  for package in $(packages_of "$1"); do packages+=(--package "$package"); done
  [ -z "$short" ] || filter=(-- --skip full_length::)
  [ "$short:$1" != 1:browser ] || filter+=(compatibility:: navigation:: store_day:: twelve_jobs::)
  step "$1" run_tests "${packages[@]}" --tests ${filter[@]+"${filter[@]}"}
}

# Plays the store view's working day, one language at a time, because each starts three browsers.
run_in_firefox() {
  local driver
  command -v firefox >/dev/null || { echo "Firefox is missing: apt-get install firefox-esr"; return 3; }
  driver=$(scripts/lib/tool geckodriver) || return
  HOLDFAST_GECKODRIVER=$driver cargo_test --package holdfast-workspace-hack --package holdfast-browser-tests --test it -- \
    --test-threads 1 dashboard::store_day::
}

# run_with_server SERVER PACKAGE FILTER: installs a server, and runs the ignored tests that need it.
run_with_server() {
  scripts/lib/tool "$1" >/dev/null || return
  cargo_test --package holdfast-workspace-hack --package "$2" --test it -- --ignored --test-threads 1 "$3"
}
