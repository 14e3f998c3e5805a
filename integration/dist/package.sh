#!/bin/sh
# Creates the tarball and the Python wheel from an existing build. Called by `./arrowraft dist`.
# Usage: package.sh HOME OUTPUT_DIR
set -eu
home=$1
here="$home/integration/dist"

version=$(sed -n 's/.*<version>\(.*\)<\/version>.*/\1/p' "$home/pom.xml" | head -n 1)
name="arrowraft-$version"
connector="arrowraft-spark-runtime-$version.jar"
mkdir -p "$2"
target=$(CDPATH='' cd -- "$2" && pwd -P)
work=$(mktemp -d "$target/.dist-XXXXXX")
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM
root="$work/$name"
mkdir -p "$root/lib" "$root/spark"

# Preserve the class path order, because some classes occur in two jars.
class_path=''
IFS=:
set -f
for jar in $(cat "$home/integration/tools/cli/target/classpath.txt"); do
  case $jar in
    /*) ;;
    *) jar=$home/$jar ;;
  esac
  [ -e "$root/lib/${jar##*/}" ] && {
    printf 'arrowraft: Two jars on the class path are named %s.\n' "${jar##*/}" >&2
    exit 1
  }
  cp "$jar" "$root/lib/"
  class_path="$class_path${class_path:+:}lib/${jar##*/}"
done
unset IFS
set +f
printf '%s\n' "$class_path" >"$root/lib/class-path"

cp "$home/spark-connector/runtime/target/$connector" "$root/spark/"
cp -R "$home/integration/tools/cli/src/main/dashboards" "$root/dashboards"
cp "$home/LICENSE" "$home/NOTICE" "$home/integration/tools/cli/target/THIRD-PARTY.txt" "$root/"
cp -R "$home/integration/docs" "$root/docs"
cp "$here/launch.sh" "$root/lib/"
cp "$here/tarball/arrowraft" "$root/"
sed "s/@version@/$version/g" "$here/tarball/README.md" >"$root/README.md"
cp -R "$here/deploy" "$root/deploy"
sed "s/@version@/$version/g" "$here/deploy/helm/arrowraft/Chart.yaml" >"$root/deploy/helm/arrowraft/Chart.yaml"
mkdir "$root/conf"
for kind in store pd sql up; do
  "$home/arrowraft" config template $kind >"$root/conf/$kind.toml"
done
chmod -R u+w,a+rX "$root"
chmod 755 "$root/arrowraft" "$root"/deploy/container/arrowraft-* "$root/deploy/container/prepare-image"

# Use the fastest compression level, because jars are already compressed.
tar -C "$work" -cf - "$name" | gzip -1 >"$work/tarball"
mv -f "$work/tarball" "$target/$name.tar.gz"

# Build the wheel with the same connector jar. pip downloads the wheel's build dependencies.
if command -v python3 >/dev/null &&
  python3 -m pip wheel --quiet --disable-pip-version-check --no-deps --wheel-dir "$work/wheel" "$home/spark-connector/python" >"$work/pip" 2>&1; then
  mv -f "$work"/wheel/*.whl "$target/"
else
  printf 'arrowraft: Skipping the Python wheel, because python3 -m pip could not build it: %s\n' \
    "$(tail -n 1 "$work/pip" 2>/dev/null)" >&2
fi
printf '%s\n' "$target/$name.tar.gz"
