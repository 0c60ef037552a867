# shellcheck shell=bash
# The virtual environment of a launcher in this folder.

# describe_venv NAME VARIABLE REQUIREMENTS: sets `venv`, which the environment variable VARIABLE overrides.
describe_venv() {
  local folder default
  venv_variable=$2 requirements=$3 folder=$(dirname "${BASH_SOURCE[0]}")
  if [[ -f $folder/../../waggle ]]; then
    default=$folder/../../build/$1/venv
  else
    default=${XDG_CACHE_HOME:-${HOME:-~}/.cache}/waggle/$1-venv
  fi
  venv=$(realpath -m -- "${!venv_variable:-$default}")
  python=${EMBEDDER_PYTHON:-/usr/bin/python3}
  own_pip=
  if [[ -n ${EMBEDDER_PYTHON:-} ]]; then
    return 0
  elif [[ -f $folder/../../waggle && -f $folder/../../.python-version ]]; then
    prefer_python_of_clone "$folder/../.."
  elif [[ -f $folder/../../../python/pip.whl ]]; then
    use_python_of_archive "$(realpath -- "$folder/../../../python")"
  fi
}

# prefer_python_of_clone ROOT: the version in .python-version, if this machine has it. The environment's own comes first,
# so that a caller with another PATH does not find it out of date. build/venv is that of the tests.
prefer_python_of_clone() {
  local name candidate found
  name=python$(<"$1/.python-version")
  for candidate in "$venv/bin/$name" "$1/build/venv/bin/$name" "$name"; do
    # It is run, because a version manager has shims also for versions that are not active.
    if found=$("$candidate" -I -S -c 'import sys; print(sys.executable)' 2>/dev/null); then
      python=$(realpath -- "$found")
      return 0
    fi
  done
}

# The release archive has its own Python. Its OpenSSL knows only Debian's place for the trusted certificates.
use_python_of_archive() {
  local file
  python=$1/bin/python3 own_pip=$1/pip.whl/pip
  for file in "${SSL_CERT_FILE:-}" /etc/ssl/certs/ca-certificates.crt /etc/pki/tls/certs/ca-bundle.crt \
    /etc/ssl/ca-bundle.pem "$1/ca-certificates.crt"; do
    [[ ! -f $file ]] || break
  done
  export SSL_CERT_FILE=$file PIP_CERT=${PIP_CERT:-$file}
}

fail() {
  echo "${0##*/}: $1" >&2
  exit "${2:-1}"
}

# A virtual environment holds absolute paths, so it is also out of date when it has moved.
wanted_stamp() { echo "$venv$own_pip" && "$python" -S -c 'import sys; print(sys.version_info[:2])' && cat "$requirements"; }
is_current() { [[ -f $venv/installed && $(<"$venv/installed") == "$(wanted_stamp 2>/dev/null)" ]]; }

# install_venv [PIP_OPTION…]: does nothing if the environment is current.
install_venv() {
  if is_current; then return 0; fi
  mkdir -p "$(dirname "$venv")"
  (
    flock 9
    if is_current; then exit 0; fi
    [[ -f $venv/pyvenv.cfg || -z $(ls -A "$venv" 2>/dev/null) ]] ||
      fail "$venv is not a virtual environment and not empty; set $venv_variable to another directory"
    echo "installing the Python packages of ${0##*/} into $venv" >&2
    "$python" -m venv --clear ${own_pip:+--without-pip} "$venv" >&2 ||
      fail "$python cannot create $venv; on Debian, install python3-venv"
    "$venv/bin/python" "${own_pip:-$venv/bin/pip}" install --quiet --no-deps --only-binary :all: "$@" -r "$requirements" >&2 ||
      fail "pip could not install $requirements"
    wanted_stamp >"$venv/installed"
  ) 9>"$venv.lock"
}
