#!/bin/sh
# Usage: zsh_autoload.sh PROGRAM ARGUMENT...
# The programs print a zsh script to be sourced. A file on $fpath must also call the function that it defines, or the
# first Tab of each session completes nothing.
set -eu

"$@"
printf '_%s "$@"\n' "$(basename "$1")"
