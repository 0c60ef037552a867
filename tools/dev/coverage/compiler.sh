#!/bin/bash
# usage: compiler.sh PATTERN ARGUMENTS-OF-G++…
# Instruments the translation units that hold a source whose path starts with PATTERN. Every other command is that of
# the release, so the compiler cache has its object.
set -euo pipefail

pattern=$1
shift
if [[ " $* " == *" -c "* ]]; then
  source=${!#}
  if [[ $source =~ ^\.\./\.\./($pattern) ]] || grep -qsE "^#include \"($pattern)[^\"]*cpp\"" "$source"; then
    # Optimized code has no counter for most co_return lines. The precompiled headers need optimization.
    set -- "$@" -O0 -Wno-invalid-pch -Wno-error --coverage -fprofile-update=atomic "-fprofile-filter-files=$pattern"
  fi
elif [[ " $* " == *" -Wl,--start-group "* && " $* " != *" -shared "* ]]; then
  set -- "$@" "$(dirname "$0")/dump_on_signal.cpp" -lgcov
fi
exec ccache g++ "$@"
