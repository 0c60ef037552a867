# shellcheck shell=bash
# The sample of `./waggle up --semantic`. Most of it is embedded in the background, while the node answers.
# ./waggle sources this file, and provides RUN_DIR, RELEASE and the functions that it calls.

# The entries that `up` waits for: those on the subjects of the manual's examples.
DICTIONARY_FIRST='\b(insects?|bees?|doctors?|physicians?|specialist)\b'
# A request has to be embedded within its deadline on a slow machine, too.
DICTIONARY_IMPORT=(--collection dictionary --batch 128)

# The pid of the background import that `up` started, if it still runs.
dictionary_pid() {
  local pid
  pid=$(cat "$RUN_DIR/dictionary.pid" 2>/dev/null) && [[ $pid =~ ^[0-9]+$ ]] || return 1
  grep -qsa dictionary-loading "/proc/$pid/cmdline" && say "$pid"
}

# The import saves its progress, so the next `up --semantic` continues it.
stop_dictionary() {
  local pid
  if pid=$(dictionary_pid); then
    kill -TERM -- "-$pid" 2>/dev/null || true
    for _ in $(seq 100); do
      dictionary_pid >/dev/null || break
      sleep 0.1
    done
    if dictionary_pid >/dev/null; then kill -KILL -- "-$pid" 2>/dev/null || true; fi
    say "stopped embedding the sample; ./waggle up --semantic continues"
  fi
  rm -f "$RUN_DIR/dictionary.pid"
}

# dictionary_has_model URL
dictionary_has_model() { curl -s "$1/collections/dictionary" | grep -q '"embedding_provider": *"minilm"'; }

# mention_missing_model URL: after an `up` without --semantic.
mention_missing_model() {
  if ! embedder_pid >/dev/null && dictionary_has_model "$1"; then
    say "" "without its model, 'dictionary' answers only with \"mode\": \"keyword\"; ./waggle down, then up --semantic, starts it"
  fi
}

# load_dictionary URL DATA_DIR: a collection of that name is the user's, unless the marker says that our load is not
# complete. Returns non-zero when it failed (`set -e` does not reach in here).
load_dictionary() {
  local url=$1 marker=$2/dictionary-loading file=$RUN_DIR/sample/dictionary.jsonl log=$RUN_DIR/dictionary.log
  stop_dictionary >/dev/null  # it may be waiting for an embedder that had ended
  if ! ctl "$url" collections show dictionary >/dev/null 2>&1; then
    rm -f "$file".waggle-import-*.json
    : >"$marker" || return 1
    curl -sS --fail -o /dev/null "$url/collections" \
      --json '{"name": "dictionary", "dimension": 384, "embedding_provider": "minilm"}' || return 1
  fi
  dictionary_has_model "$url" || rm -f "$marker"
  [[ -e $marker ]] || return 0
  mkdir -p "$RUN_DIR/sample"
  if [[ ! -s $file ]]; then
    /usr/bin/python3 tools/sample/wordnet.py --pos noun --lexfile noun.animal --lexfile noun.person --headwords \
      >"$file.new" && mv "$file.new" "$file" || return 1
  fi
  grep -iE "$DICTIONARY_FIRST" "$file" | ctl "$url" import - --format jsonl "${DICTIONARY_IMPORT[@]}" || return 1
  # With its trap, the shell outlives a signal until the import has saved its progress.
  # shellcheck disable=SC2016
  setsid bash -c 'trap : TERM; "$@" && rm -f "$0"' "$marker" "$RELEASE/tools/wagglectl/wagglectl" --endpoint "$url" \
    import "$file" "${DICTIONARY_IMPORT[@]}" --resume >"$log" 2>&1 </dev/null &
  say "$!" >"$RUN_DIR/dictionary.pid"
  say "embedding $(wc -l <"$file") entries into 'dictionary' in the background, which takes a few minutes (log in $log)" \
    "those about insects and doctors can be found now"
}

# show_search URL MEMBERS: the request, and the text of each result.
show_search() {
  local url=$1/collections/dictionary/query body="{$2, \"limit\": 5}"
  say "" "curl -s $url --json '$body'"
  curl -s "$url" --json "$body" | /usr/bin/python3 -c '
import json, sys
answer = json.load(sys.stdin)
for hit in answer.get("results", []):
    print("  %.3f  %.110s" % (hit["score"], (hit.get("payload") or {}).get("content", hit["id"])))
if "results" not in answer:
    print(" ", json.dumps(answer))'
}

show_semantic_searches() {
  if ! dictionary_has_model "$1"; then
    say "your collection 'dictionary' does not use the model minilm; delete or rename it to get the sample"
    return 0
  fi
  show_search "$1" '"text": "insect that makes honey", "mode": "semantic"'
  show_search "$1" '"text": "doctor who treats kids", "mode": "semantic"'
  show_search "$1" '"text": "insect that makes honey", "mode": "semantic", "rerank": true'
}
