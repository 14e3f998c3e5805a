# shellcheck shell=sh
# The lock on the build output of a source checkout. The caller must set `home` to the checkout.

# Serializes builds, because concurrent launchers would write to the same directories.
acquire_build_lock() {
  lock="$home/integration/tools/cli/target/launcher-build.lock"
  mkdir -p "${lock%/*}"
  waited=0
  until mkdir "$lock" 2>/dev/null; do
    builder=$(cat "$lock/pid" 2>/dev/null || true)
    # Remove a stale lock that a killed launcher left behind.
    if [ -n "$builder" ] && ! kill -0 "$builder" 2>/dev/null || [ -z "$builder" ] && [ $waited -gt 5 ]; then
      rm -rf "$lock"
      continue
    fi
    [ $waited -gt 0 ] || printf 'arrowraft: Waiting for another arrowraft process to finish building.\n' >&2
    waited=$((waited + 1))
    sleep 1
  done
  echo $$ >"$lock/pid"
  trap 'rm -rf "$lock"' EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM
}

release_build_lock() {
  rm -rf "$lock"
  trap - EXIT INT TERM
}
