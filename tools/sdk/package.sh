#!/bin/bash
# Builds the packages of the named SDKs (default: all) from HEAD into build/sdk. Each needs its language's toolchain.
set -euo pipefail

ROOT=$(readlink -f "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../..")
OUTPUT=$ROOT/build/sdk
VERSION=$(sed -n "s/^  version: '\([^']*\)'.*/\1/p" "$ROOT/meson.build")

package_python() { python3 -m pip wheel --quiet --no-deps --wheel-dir "$OUTPUT" .; }
package_typescript() { npm ci --no-audit --no-fund && npm pack --pack-destination "$OUTPUT"; }
package_go() { tar --create --gzip --file "$OUTPUT/waggle-go-$VERSION.tar.gz" --transform "s|^\.|waggle-go-$VERSION|" .; }
package_rust() { cargo package --locked --no-verify --target-dir target && cp target/package/*.crate "$OUTPUT"; }
package_csharp() { dotnet pack src --output "$OUTPUT"; }

(($#)) || set -- python typescript go rust csharp
for sdk in "$@"; do
  declare -F "package_$sdk" >/dev/null || {
    echo "there is no SDK '$sdk'; there are: python typescript go rust csharp" >&2
    exit 2
  }
done

mkdir -p "$OUTPUT"
work=$(mktemp --directory)
trap 'rm -rf "$work"' EXIT
git -C "$ROOT" archive HEAD:tools/sdk | tar --extract --directory "$work"
for sdk in "$@"; do
  (cd "$work/$sdk" && "package_$sdk")
done
