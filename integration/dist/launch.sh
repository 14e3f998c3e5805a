# shellcheck shell=sh
# What the launchers of a checkout and of an unpacked tarball share: how Java is found, and how the program starts in it.
# The launcher has set `home`, the folder that it lies in.

fail() {
  printf 'arrowraft: %s\n' "$*" >&2
  exit 1
}

# A file behind all its symbolic links.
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

# Sets `java`, `java_build` (as the JVM names itself, since an archive of classes is good for one build) and `version`.
find_java() {
  if [ -n "${JAVA_HOME:-}" ]; then
    java="$JAVA_HOME/bin/java"
    [ -x "$java" ] || fail "JAVA_HOME is $JAVA_HOME, but there is no $java; point JAVA_HOME at $needed"
  else
    java=$(command -v java) || fail "no java on the PATH; install $needed, or set JAVA_HOME"
  fi
  # Read where it can be read, since to start a JVM for it takes longer.
  release=$(follow "$java")
  release=${release%/bin/java}/release
  java_build=$(sed -n 's/^JAVA_RUNTIME_VERSION="\(.*\)"/\1/p' "$release" 2>/dev/null) || java_build=''
  [ -n "$java_build" ] || java_build=$("$java" -version 2>&1 | sed -n 's/.* version "\([^"]*\)".*/\1/p' | head -n 1)
  version=${java_build%%[!0-9]*}
  [ "${version:-0}" -ge 17 ] || fail "$java is Java ${java_build:-unknown}; install $needed"
}

# Sets `class_path` from a file that names it; what is not absolute there lies below `home`.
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

# Spark and Arrow reach into these packages of the JDK.
opens=''
for package in java.lang java.lang.invoke java.lang.reflect java.io java.net java.nio java.util java.util.concurrent \
  java.util.concurrent.atomic sun.nio.ch sun.nio.cs sun.security.action sun.util.calendar jdk.internal.ref; do
  opens="$opens --add-opens=java.base/$package=ALL-UNNAMED"
done

# What every JVM of this launcher gets.
jvm="-XX:+IgnoreUnrecognizedVMOptions --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow $opens"

# Sets `archive`, a file in the folder $1, and how it is used and made. It holds what the JVM has learnt about our
# classes, and from JDK 25 on also what is hot in them. It is good for one build of the JVM and one class path, and
# `train` removes those that this one replaces.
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
  printf 'arrowraft: ignoring the class archive %s, whose checksum does not match; starts are slower until it is rebuilt\n' \
    "$archive" >&2
  rm -f "$archive" 2>/dev/null
  return 1
}

# Lets the JVM learn what the processes of a cluster load, so that each starts with a fraction of the processor time.
train() {
  # shellcheck disable=SC2086 # the options are words
  if "$java" $jvm $compiler "$make_archive=$archive.$$" -XX:+UseSerialGC -Dlog4j2.level=ERROR \
    -cp "$class_path" io.arrowraft.cli.Arrowraft train --rounds=$rounds >"$archive.log" 2>&1; then
    cksum <"$archive.$$" >"$(checksum_file)"
    mv -f "$archive.$$" "$archive"
    rm -f "$archive.log"
  else
    rm -f "$archive.$$"
    printf 'arrowraft: that failed, so starts stay slow; see %s\n' "$archive.log" >&2
  fi
}

# Whether a command runs for long by itself: not one that ends in a moment, or only watches others.
is_long() {
  case "$*" in
    quickstart*--scale?0*) false ;;
    quickstart*--scale* | pd* | store\ run* | backup* | restore*) true ;;
    *) false ;;
  esac
}

# Sets `memory` to the heap and direct memory limits of a server. They depend on its settings and on the machine or
# container, so a short run of the application computes them. If that fails, the real run reports the error.
size_server() {
  memory=''
  case " $* " in
    *' --help '* | *' -h '* | *' --version '* | *' -V '* | *' --config-check '*) ;;
    ' pd '* | ' store run '*)
      # shellcheck disable=SC2086 # the options are words
      memory=$("$java" $jvm -XX:TieredStopAtLevel=1 -XX:+UseSerialGC ${archived:+"$archived"} -cp "$class_path" \
        io.arrowraft.cli.Arrowraft "$@" --print-jvm-options 2>/dev/null </dev/null | grep '^-Xmx') || memory=''
      ;;
  esac
}

# Starts the program with the words given; `archive` is used if it is newer than the file $1.
launch() {
  archived=''
  [ "$archive" -nt "$1" ] && archive_is_intact && archived="$use_archive=$archive"
  shift
  # The second compiler is of no use to who ends before it does.
  quick='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
  is_long "$@" && quick=''
  # Both commands resume where they stopped, so it is safe to end them on whichever thread runs out of memory.
  case "$*" in backup* | restore*) quick=-XX:+ExitOnOutOfMemoryError ;; esac
  size_server "$@"
  terminal=false
  [ -t 2 ] && terminal=true
  # shellcheck disable=SC2086 # the options are words
  exec "$java" $jvm $quick $memory ${archived:+"$archived"} ${ARROWRAFT_JAVA_OPTIONS:-} -Darrowraft.terminal=$terminal \
    -Darrowraft.archive="$archived" -cp "$class_path" io.arrowraft.cli.Arrowraft "$@"
}
