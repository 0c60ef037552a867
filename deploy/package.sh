#!/bin/bash
# Builds the Debian package and the relocatable archive of the work tree into build/package.
# Needs the packages in tools/dev/packages/build.txt and deploy/packages.txt, but not root.
set -euo pipefail

ROOT=$(dirname "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")")
cd "$ROOT"

# The package runs on Debian's C++ library, so Debian's compiler builds it, even where a newer one is the default.
PATH=/usr/bin:$PATH
export LD_LIBRARY_PATH
LD_LIBRARY_PATH=/usr/lib/$(g++ -print-multiarch)

# As deep as build/release, so that ccache has every object if that was built by the same compiler.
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

print_seconds() {
  if [[ -e .git ]]; then git log -1 --format=%ct; else date -r meson.build +%s; fi
}

# The project's version plus the commit's time and hash, so that apt sees a later commit as an upgrade.
# A release sets RELEASE_VERSION instead.
print_version() {
  local version
  version=$(meson introspect --projectinfo "$BUILD" | /usr/bin/python3 -c 'import json, sys; print(json.load(sys.stdin)["version"])')
  [[ ! -e .git ]] || version+=+git$(date -u -d "@$(print_seconds)" +%Y%m%d%H%M%S).$(git rev-parse --short HEAD)
  echo "${RELEASE_VERSION:-$version}"
}

print_changelog() {
  cat <<TEXT
waggle ($VERSION) $(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release); urgency=medium

  * See CHANGELOG.md in /usr/share/doc/waggle.

 -- $MAINTAINER  $(date -u -R -d "@$(print_seconds)")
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
VERSION=$(print_version)
mkdir -p "$STAGING"
cp -r deploy/debian "$STAGING"
control=$(<deploy/debian/control)
echo "${control/@MAINTAINER@/"$MAINTAINER"}" >"$STAGING/debian/control"
print_changelog >"$STAGING/debian/changelog"
(cd "$STAGING" && MESON_BUILD_DIR=$ROOT/$BUILD dpkg-buildpackage --build=binary --no-sign --no-pre-clean)
rm -rf "$STAGING"
/usr/bin/python3 deploy/archive/build.py "$BUILD" "$VERSION" "$OUTPUT"
(cd "$OUTPUT" && sha256sum -- *.deb *.tar.gz >SHA256SUMS)
echo "To install the package: sudo apt install" "./$OUTPUT"/waggle_*.deb
echo "For other systems, or without root:" "$OUTPUT"/waggle-*.tar.gz
