# shellcheck shell=sh
# Functions shared by the launchers of a source checkout and of the tarball: finding Java and starting the JVM.
# The launcher must set `home` to its own directory, and `needed` to a description of the required Java.

fail() {
  printf 'arrowraft: %s\n' "$*" >&2
  exit 1
}

# Prints a path with its symbolic links resolved.
follow() {
  file=$1
  while [ -L "$file" ]; do
    link=$(readlink "$file")
    case $link in
      /*) file=$link ;;
      *) file=$(dirname "$file")/$link ;;
    esac
  done
  printf '%s\n' "$file"
}

# Sets `java`, the major `version`, and `java_build`, the exact version. A class archive is valid for only one build.
find_java() {
  if [ -n "${JAVA_HOME:-}" ]; then
    java="$JAVA_HOME/bin/java"
    [ -x "$java" ] || fail "JAVA_HOME is $JAVA_HOME, but $java was not found. Point JAVA_HOME at $needed."
  else
    java=$(command -v java) || fail "java was not found on the PATH. Install $needed, or set JAVA_HOME."
  fi
  # Read the version from the release file if possible, which is faster than starting a JVM.
  release=$(follow "$java")
  release=${release%/bin/java}/release
  java_build=$(sed -n 's/^JAVA_RUNTIME_VERSION="\(.*\)"/\1/p' "$release" 2>/dev/null) || java_build=''
  [ -n "$java_build" ] || java_build=$("$java" -version 2>&1 | sed -n 's/.* version "\([^"]*\)".*/\1/p' | head -n 1)
  version=${java_build%%[!0-9]*}
  [ "${version:-0}" -ge 17 ] || fail "$java is Java ${java_build:-unknown}. Install $needed."
}

# Sets `class_path` from the file $1. Relative entries are resolved against `home`.
read_class_path() {
  class_path=''
  saved=$IFS
  IFS=:
  set -f
  for jar in $(cat "$1"); do
    case $jar in
      /*) ;;
      *) jar=$home/$jar ;;
    esac
    class_path=$class_path${class_path:+:}$jar
  done
  set +f
  IFS=$saved
}

# Spark and Arrow need reflective access to these JDK packages.
opens=''
for package in java.lang java.lang.invoke java.lang.reflect java.io java.net java.nio java.util java.util.concurrent \
  java.util.concurrent.atomic sun.nio.ch sun.nio.cs sun.security.action sun.util.calendar jdk.internal.ref; do
  opens="$opens --add-opens=java.base/$package=ALL-UNNAMED"
done

# Options for every JVM that the launcher starts. Without PerfDisableSharedMem, each would write to /tmp/hsperfdata_USER.
jvm="-XX:+IgnoreUnrecognizedVMOptions --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow $opens"
jvm="$jvm -XX:+PerfDisableSharedMem"
# Netty's allocator events would initialize the JDK Flight Recorder in every process, even without a recording.
jvm="$jvm -Dio.netty.jfr.enabled=false -Dio.grpc.netty.shaded.io.netty.jfr.enabled=false"
# Netty's leak detector records stack traces for a sample of all buffers.
jvm="$jvm -Dio.grpc.netty.shaded.io.netty.leakDetection.level=disabled"

# Sets `archive`, the path of the class archive in the directory $1, and the JVM options that use and create it. The
# archive contains preloaded classes and, from JDK 25 on, method profiles. It is valid for one JVM build and one class
# path. The launchers remove outdated archives before they call `train`.
choose_archive() {
  place=$(printf '%s' "$class_path" | cksum)
  place=classes-${place%% *}
  archive="$1/$place-$java_build"
  if [ "$version" -ge 25 ]; then
    archive="$archive.aot" use_archive=-XX:AOTCache make_archive=-XX:AOTCacheOutput
    rounds=400 compiler=''
  else
    archive="$archive.jsa" use_archive=-XX:SharedArchiveFile make_archive=-XX:ArchiveClassesAtExit
    rounds=20 compiler=-XX:TieredStopAtLevel=1
  fi
}

checksum_file() {
  printf '%s/cksum-%s' "${archive%/*}" "${archive##*/}"
}

# Removes the archive if it is truncated or corrupt: the JVM maps it without verifying it, and would crash.
archive_is_intact() {
  [ "$(cksum <"$archive")" = "$(cat "$(checksum_file)" 2>/dev/null)" ] && return
  printf 'arrowraft: Ignoring the class archive %s, whose checksum does not match. Startup is slower until it is rebuilt.\n' \
    "$archive" >&2
  rm -f "$archive" 2>/dev/null
  return 1
}

# Creates the class archive with a training run, so that cluster processes start with much less CPU time.
train() {
  printf 'arrowraft: Creating the class archive for faster startup, once for Java %s.\n' "$java_build" >&2
  # shellcheck disable=SC2086 # word splitting of the options is intended
  if "$java" $jvm $compiler "$make_archive=$archive.$$" -XX:+UseSerialGC -Dlog4j2.level=ERROR \
    "-Djava.io.tmpdir=${archive%/*}" "-XX:ErrorFile=$archive.crash" \
    -cp "$class_path" io.arrowraft.cli.ArrowraftCommand train --rounds=$rounds >"$archive.log" 2>&1; then
    cksum <"$archive.$$" >"$(checksum_file)"
    mv -f "$archive.$$" "$archive"
    rm -f "$archive.log"
  else
    rm -f "$archive.$$"
    printf 'arrowraft: Failed to create the class archive, so startup will be slower. See %s\n' "$archive.log" >&2
  fi
}

# Tests whether the command after $1 starts servers, and the class archive is missing or older than the file $1.
needs_archive() {
  case "${2:-} ${3:-}" in
    up\ * | pd\ * | store\ run) ! [ "$archive" -nt "$1" ] && mkdir -p "${archive%/*}" 2>/dev/null && [ -w "${archive%/*}" ] ;;
    *) false ;;
  esac
}

# Tests whether a command does sustained work itself, as opposed to exiting quickly or only supervising other processes.
is_long() {
  case "$*" in
    quickstart*--scale?0* | up*--demo?0*) false ;;
    # `up` generates and encodes the demo's rows itself.
    up*--demo?[1-9]*) true ;;
    quickstart*--scale* | pd* | store\ run* | sql-server* | import* | export* | backup* | restore*) true ;;
    *) false ;;
  esac
}

# Sets `memory` to the heap and direct memory limits of a server. They depend on its settings and on the machine or
# container, so a short run of the application computes them. If that fails, the real run reports the error.
# Also sets `files` to the options, one per line, that keep the JVM's files in the server's data directory.
size_server() {
  options=''
  case " $* " in
    *' --help '* | *' -h '* | *' --version '* | *' -V '* | *' --config-check '*) ;;
    ' pd '* | ' store run '* | ' sql-server '*)
      # shellcheck disable=SC2086 # word splitting of the options is intended
      options=$("$java" $jvm -XX:TieredStopAtLevel=1 -XX:+UseSerialGC ${archived:+"$archived"} -cp "$class_path" \
        io.arrowraft.cli.ArrowraftCommand "$@" --print-jvm-options 2>/dev/null </dev/null) || options=''
      ;;
  esac
  memory=$(printf '%s\n' "$options" | sed -n '/^-Xmx/p')
  files=$(printf '%s\n' "$options" | sed -n '/^-Xmx/d; /^-[DX]/p')
}

# Starts the application with the arguments after $1. Uses `archive` if it is newer than the file $1.
launch() {
  archived=''
  [ "$archive" -nt "$1" ] && archive_is_intact && archived="$use_archive=$archive"
  shift
  # Short-lived commands exit before they could benefit from the C2 compiler.
  quick='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
  is_long "$@" && quick=''
  # These commands can be resumed, so it is safe to exit as soon as any thread runs out of memory.
  case "$*" in replicate\ status* | replicate\ promote*) ;; backup* | restore* | replicate*) quick=-XX:+ExitOnOutOfMemoryError ;; esac
  size_server "$@"
  terminal=false
  [ -t 2 ] && terminal=true
  # shellcheck disable=SC2086 # word splitting of the options is intended
  set -- $jvm $quick $memory ${archived:+"$archived"} ${ARROWRAFT_JAVA_OPTIONS:-} -Darrowraft.terminal=$terminal \
    -Darrowraft.archive="$archived" -cp "$class_path" io.arrowraft.cli.ArrowraftCommand "$@"
  set -f
  IFS='
'
  # shellcheck disable=SC2086 # split at line ends only
  exec "$java" $files "$@"
}
