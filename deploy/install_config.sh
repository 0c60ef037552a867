#!/bin/sh
# Usage: install_config.sh SOURCE TARGET
# Run by `meson install`. Unlike install_data, it keeps an existing configuration, and so does `ninja uninstall`.
set -eu

target=${DESTDIR:-}$2
if [ -e "$target" ] || [ -L "$target" ]; then
  echo "Keeping $target"
else
  echo "Installing $target"
  install -D -m 644 "$1" "$target"
fi
