# shellcheck shell=bash
# The part of `./waggle up --semantic` and `./waggle down` that concerns the embedder and the extractor.
# ./waggle sources this file, and provides RUN_DIR and the functions that it calls.

# The pid of the embedder that `up` started, if it is still that program.
embedder_pid() {
  local pid
  pid=$(cat "$RUN_DIR/embedder.pid" 2>/dev/null) && [[ $pid =~ ^[0-9]+$ ]] || return 1
  grep -qsa 'waggle[-_]embedder' "/proc/$pid/cmdline" && say "$pid"
}

# The node and its sample work without the extractor, so a failure does not end `up`.
install_extractor() {
  tools/embedder/waggle-extract --install >/dev/null ||
    say "PDF, Office and HTML files cannot be read until tools/embedder/waggle-extract --install succeeds"
}

extractor_pid() {
  local pid
  pid=$(cat "$RUN_DIR/extractor.pid" 2>/dev/null) && [[ $pid =~ ^[0-9]+$ ]] || return 1
  grep -qsa 'waggle[-_]extract' "/proc/$pid/cmdline" && say "$pid"
}

# start_extractor PORT: also adds it to the providers file. Port 0 is any free one. A failure does not end `up`.
start_extractor() {
  local log=$RUN_DIR/extractor.log key=$RUN_DIR/extractor.key line
  if ! extractor_pid >/dev/null; then
    [[ -s $key ]] || (umask 077 && head -c 24 /dev/urandom | base64 >"$key")
    : >"$log"
    setsid tools/embedder/waggle-extract --listen --port "$1" --api-key-file "$key" >>"$log" 2>&1 </dev/null &
    STARTED_EXTRACTOR=$!
    say "$STARTED_EXTRACTOR" >"$RUN_DIR/extractor.pid"
    until line=$(grep -ao 'listening on http.*' "$log"); do
      if ! kill -0 "$STARTED_EXTRACTOR" 2>/dev/null; then
        say "the extractor did not start, so PDF, Office and HTML files cannot be uploaded (log: $log)"
        return 0
      fi
      sleep 0.1
    done
    say "${line##*:}" >"$RUN_DIR/extractor.port"
    say "extractor $line (pid $STARTED_EXTRACTOR, log in $log)"
  fi
  /usr/bin/python3 - "$RUN_DIR/providers.json" "$(<"$RUN_DIR/extractor.port")" "$(realpath "$key")" <<'END'
import json, pathlib, sys
file, url = pathlib.Path(sys.argv[1]), f"http://127.0.0.1:{sys.argv[2]}/v1/extract"
others = [one for one in json.loads(file.read_text()) if one.get("type") != "extract"]
extractor = {"name": "extractor", "type": "extract", "url": url, "api_key_file": sys.argv[3]}
file.write_text(json.dumps([*others, extractor], indent=2) + "\n")
END
}

stop_extractor() {
  local pid
  if pid=$(extractor_pid); then
    kill -TERM "$pid" 2>/dev/null || true
    for _ in $(seq 50); do
      extractor_pid >/dev/null || break
      sleep 0.1
    done
    if extractor_pid >/dev/null; then kill -KILL "$pid" 2>/dev/null || true; fi
    say "stopped the extractor (pid $pid)"
  fi
  rm -f "$RUN_DIR"/extractor.{pid,port,key}
}

# start_embedder PORT: also writes the node's providers file. Port 0 is any free one.
start_embedder() {
  local log=$RUN_DIR/embedder.log line
  if embedder_pid >/dev/null; then return 0; fi
  tools/embedder/waggle-embedder --install >/dev/null
  mkdir -p "$RUN_DIR"
  if [[ -e $log ]]; then say "starting the embedder"; else say "starting the embedder; its first start downloads 180 MB of models"; fi
  : >"$log"
  setsid tools/embedder/waggle-embedder --port "$1" >>"$log" 2>&1 </dev/null &
  STARTED_EMBEDDER=$!
  say "$STARTED_EMBEDDER" >"$RUN_DIR/embedder.pid"
  # No deadline suits every download, and the Hub's client has its own for a stalled one.
  until line=$(grep -ao 'listening on http.*' "$log"); do
    if ! kill -0 "$STARTED_EMBEDDER" 2>/dev/null; then
      tail -n 20 "$log" >&2
      fail "the embedder ended while starting (log: $log)"
    fi
    sleep 0.2
  done
  say "${line##*:}" >"$RUN_DIR/embedder.port"
  sed "s|http://127.0.0.1:15020|${line#listening on }|" tools/embedder/providers.json >"$RUN_DIR/providers.json"
  say "embedder $line (pid $STARTED_EMBEDDER, log in $log)"
}

# rejoin_embedder NODE_PID: a node reads its providers once, so a service that has ended returns on the same port.
rejoin_embedder() {
  grep -qsa 'embedding.providers_file=' "/proc/$1/cmdline" || fail "the node runs without the embedder; ./waggle down first"
  start_embedder "$(cat "$RUN_DIR/embedder.port")"
  if [[ -s $RUN_DIR/extractor.port ]]; then start_extractor "$(<"$RUN_DIR/extractor.port")"; fi
}

stop_embedder() {
  local pid
  if pid=$(embedder_pid); then
    kill -TERM "$pid" 2>/dev/null || true
    for _ in $(seq 300); do
      embedder_pid >/dev/null || break
      sleep 0.1
    done
    if embedder_pid >/dev/null; then kill -KILL "$pid" 2>/dev/null || true; fi
    say "stopped the embedder (pid $pid)"
  fi
  rm -f "$RUN_DIR"/embedder.{pid,port}
}
