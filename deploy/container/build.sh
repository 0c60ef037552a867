#!/bin/bash
# Builds the image from the package in build/package, without a container engine or a registry:
#   build/image/waggle.tar   for `docker load` and `podman load`
#   build/image/oci          an OCI layout, which has no field for the health check
# Needs root, a Debian mirror and the packages in deploy/container/packages.txt.
set -euo pipefail

ROOT=$(readlink -f "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../..")
cd "$ROOT"

IMAGE=localhost/waggle:latest
OUTPUT=build/image

fail() {
  echo "deploy/container/build.sh: $1" >&2
  exit "${2:-1}"
}

# With a store of its own, it leaves the machine's images alone.
private_buildah() { buildah --root "$WORK/store" --runroot "$WORK/run" --storage-driver vfs "$@"; }

# A minimal root of this machine's Debian release, from its mirrors, in place of the slim image.
create_base() {
  local sources container
  # shellcheck disable=SC2016  # apt expands these.
  sources=$(apt-get indextargets --format 'deb $(REPO_URI) $(RELEASE) $(COMPONENT)' \
    'Created-By: Packages' 'Origin: Debian' | sort -u)
  [[ -n $sources ]] || fail "apt has no package list of Debian; run apt-get update"
  # shellcheck disable=SC2016  # The second shell expands it.
  mmdebstrap --mode=root --variant=apt --aptopt="$WORK/apt.conf" --dpkgopt=force-unsafe-io \
    --customize-hook='cd "$1/etc" && rm -f hostname resolv.conf apt/apt.conf.d/99mmdebstrap' \
    "$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)" "$WORK/base" "$sources"
  container=$(private_buildah from scratch)
  private_buildah add --quiet "$container" "$WORK/base" /
  private_buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$container"
  private_buildah commit --quiet --rm --format docker "$container" localhost/base
}

(($# == 0)) || fail "takes no arguments" 2
((EUID == 0)) || fail "mmdebstrap and buildah need root; run it with sudo"
for program in buildah mmdebstrap; do
  command -v "$program" >/dev/null || fail "$program is missing; run: apt-get install $program"
done
compgen -G 'build/package/waggle_*.deb' >/dev/null || fail "build/package has no package; run ./waggle package"

umask 022
WORK=$(mktemp --directory "$ROOT/build/image.XXXXXX")
trap 'rm -rf --one-file-system "$WORK"' EXIT
# These settings can hold a proxy's password, so they are mounted for the build and stay out of the image.
apt-config dump --no-empty Acquire::{http,https,Retries,Check-Date,Check-Valid-Until} >"$WORK/apt.conf"

create_base
cp -r "$WORK/base/etc/apt/apt.conf.d" "$WORK"
cp "$WORK/apt.conf" "$WORK/apt.conf.d/99build"
private_buildah build --isolation chroot --format docker --pull-never --build-arg BASE=localhost/base \
  --volume "$WORK/apt.conf.d:/etc/apt/apt.conf.d:ro" \
  --file deploy/container/Dockerfile --ignorefile deploy/container/Dockerfile.dockerignore --tag "$IMAGE" .

rm -rf "$OUTPUT"
mkdir "$OUTPUT"
private_buildah push --quiet "$IMAGE" "docker-archive:$OUTPUT/waggle.tar:$IMAGE"
private_buildah push --quiet "$IMAGE" "oci:$OUTPUT/oci:latest"
chown -R --reference=build "$OUTPUT"
echo "To load it: docker load --input $OUTPUT/waggle.tar"
