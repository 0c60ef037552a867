# shellcheck shell=bash
# `./waggle up --hub sdk`: a node under a mock HiveHub that speaks its SDK's protocol. Sourced by ./waggle.

# The users are those of example.yml.
ACME_ID=11111111-1111-4111-8111-111111111111
BIRCH_ID=22222222-2222-4222-8222-222222222222
GATEWAY_SECRET=inbound-secret-of-the-mock-hubs-gateway

# gateway_curl URL USER PATH: the curl command for a request as HiveHub's gateway forwards it.
gateway_curl() {
  say "curl -s $1$3 -H 'x-hivehub-service: $GATEWAY_SECRET' -H 'x-hivehub-user-id: $2'"
}

show_sdk_protocol() {
  local url=$1 usage
  WAGGLE_TOKEN=$(bash -c "$(gateway_curl "$url" "$ACME_ID" /auth/keys) -d '{\"name\":\"up\",\"permissions\":[\"ADMIN\"]}'" |
    /usr/bin/python3 -c 'import json, sys; print(json.load(sys.stdin)["api_key"])') || fail "the node issued no key for Acme"
  export WAGGLE_TOKEN
  load_collection "$url" glosses_verbs --pos verb || fail "the sample is not loaded; run ./waggle up --hub sdk again to resume"
  say "" "Acme and Birch come with the gateway's headers. Acme also has a key that Waggle holds." \
    "The operator is the user root, whose password is in $(cat "$RUN_DIR/waggled.data")/_node/.root_credentials."
  show_requests "$url" \
    "$(gateway_curl "$url" "$ACME_ID" /collections/glosses_verbs/search/text) -d '{\"query\":\"make honey\",\"limit\":2,\"include_vectors\":false}'" \
    "$(gateway_curl "$url" "$ACME_ID" /cypher) -d '{\"query\":\"MERGE (:Bee)-[:VISITS]->(:Flower)\"}'" \
    "$(gateway_curl "$url" "$BIRCH_ID" /collections)" \
    "curl -s $url/hub/usage/quota -H 'X-API-Key: $WAGGLE_TOKEN'"
  usage=$(sed -n 's/.*control on //p' "$RUN_DIR/mock-hub.log")/__mock/usage/$ACME_ID
  say "" "waiting for the usage report, which this node sends every 10 s"
  for _ in $(seq 120); do
    [[ $(curl -s "$usage") != *node_count* ]] || break
    sleep 0.5
  done
  show_requests "$url" "curl -s $usage"
}
