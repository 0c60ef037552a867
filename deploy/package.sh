#!/bin/bash
# Builds the Debian package of the work tree into build/package.
# Needs the packages in tools/dev/packages/build.txt and deploy/packages.txt, but not root.
set -euo pipefail

ROOT=$(dirname "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")")
cd "$ROOT"

# As deep as build/release, so that the compiler's command lines are the same and ccache has every object.
BUILD=build/package-release
OUTPUT=build/package
STAGING=$OUTPUT/staging

# This runs outside debhelper, which would add --buildtype=plain. meson.build has the hardening of dpkg-buildflags.
compile() {
  # shellcheck source=/dev/null
  source tools/dev/ccache.env
  meson setup "$BUILD" --native-file tools/dev/release.ini -Dtests=false --prefix=/usr
  ninja -C "$BUILD" -j "$(nproc)" installables
}

# The version is the project's plus the commit's time and hash, so that apt sees a later commit as an upgrade.
print_changelog() {
  local version seconds
  version=$(meson introspect --projectinfo "$BUILD" | python3 -c 'import json, sys; print(json.load(sys.stdin)["version"])')
  if [[ -e .git ]]; then
    seconds=$(git log -1 --format=%ct)
    version+=+git$(date -u -d "@$seconds" +%Y%m%d%H%M%S).$(git rev-parse --short HEAD)
  else
    seconds=$(date -r meson.build +%s)
  fi
  cat <<TEXT
waggle ($version) bookworm; urgency=medium

  * See CHANGELOG.md in /usr/share/doc/waggle.

 -- $MAINTAINER  $(date -u -R -d "@$seconds")
TEXT
}

if (($#)); then
  echo "usage: deploy/package.sh (it takes no arguments)" >&2
  exit 2
fi

MAINTAINER=$(deploy/maintainer.sh)
# Meson applies a native file only to a new build directory.
rm -rf "$BUILD" "$OUTPUT"
compile
mkdir -p "$STAGING"
cp -r deploy/debian "$STAGING"
control=$(<deploy/debian/control)
echo "${control/@MAINTAINER@/"$MAINTAINER"}" >"$STAGING/debian/control"
print_changelog >"$STAGING/debian/changelog"
(cd "$STAGING" && MESON_BUILD_DIR=$ROOT/$BUILD dpkg-buildpackage --build=binary --no-sign --no-pre-clean)
rm -rf "$STAGING"
echo "To install it: sudo apt install" "./$OUTPUT"/waggle_*.deb
