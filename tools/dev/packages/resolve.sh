#!/bin/bash
# Prints the Debian packages of the given lists, under the names that this system has for them.
# {boost} in a list stands for the version of Boost, which is part of its packages' names.
set -euo pipefail

BOOST_MIN=81

# Reads package names, and prints the oldest version of Boost among them that is new enough.
oldest_boost() {
  sed -n 's/^libboost1\.\([0-9]*\)-dev$/\1/p' | sort -n | awk -v min=$BOOST_MIN '$1 >= min && !found++ {print "1." $1}'
}

# Two versions cannot be installed together, so one that is there stays.
boost=$({ dpkg-query -W -f='${db:Status-Status} ${Package}\n' 'libboost1.*-dev' 2>/dev/null || true; } |
  sed -n 's/^installed //p' | oldest_boost)
[[ -n $boost ]] || boost=$(apt-cache pkgnames libboost1. | oldest_boost)
sed -e 's/ *#.*//' -e '/^$/d' -e "s/{boost}/$boost/" "$@" | sort -u
