#!/bin/bash
# Prints the package's Maintainer, who is whoever builds it: DEBFULLNAME and DEBEMAIL, as for Debian's tools, or else
# git's user. A builder without either, such as a build server, gets the last committer.
set -euo pipefail

name=${DEBFULLNAME:-$(git config user.name 2>/dev/null || true)}
email=${DEBEMAIL:-$(git config user.email 2>/dev/null || true)}
if [[ $email == *' <'*'>' ]]; then
  echo "$email"
elif [[ -n $name && -n $email ]]; then
  echo "$name <$email>"
elif [[ -z ${DEBFULLNAME:-}${DEBEMAIL:-} && -e .git ]]; then
  git log -1 --format='%cn <%ce>'
else
  echo "The package needs a maintainer: set DEBFULLNAME and DEBEMAIL to your name and address" >&2
  exit 2
fi
