#include "net/graphql_front/page.hpp"

#include <string>

#include "base/checksum.hpp"
#include "base/crypto.hpp"

namespace waggle::rest {
namespace {

constexpr std::string_view style = R"(
body { font: 15px/1.4 system-ui, sans-serif; margin: 1rem; display: grid; gap: .5rem 1rem; grid-template-columns: 1fr 1fr; }
h1, form, #schema { grid-column: 1 / -1; margin: 0; font-size: 1.2rem; }
textarea, pre { box-sizing: border-box; width: 100%; font: 13px/1.4 monospace; border: 1px solid #999; padding: .5rem; margin: 0; }
#query { height: 18rem; } #variables { height: 6rem; } #answer { overflow: auto; max-height: 27rem; white-space: pre-wrap; }
#schema { font-size: .9rem; } code { font-size: .85rem; }
)";

constexpr std::string_view script = R"(
const part = id => document.getElementById(id);
const endpoint = location.pathname.replace(/graphiql\/?$/, 'graphql');
const ownKey = new URLSearchParams(location.search).get('api_key');
if (ownKey) {
  part('key').value = ownKey;
  history.replaceState(null, '', location.pathname);  // it stays in no history
}
async function ask(body) {
  const headers = {'Content-Type': 'application/json', 'Accept': 'application/json'};
  if (part('key').value) headers.Authorization = 'Bearer ' + part('key').value;
  const answer = await fetch(endpoint, {method: 'POST', headers, body: JSON.stringify(body)});
  return answer.json();
}
async function run() {
  try {
    const variables = part('variables').value.trim();
    const answer = await ask({query: part('query').value, variables: variables ? JSON.parse(variables) : null});
    part('answer').textContent = JSON.stringify(answer, null, 2);
  } catch (error) {
    part('answer').textContent = String(error);
  }
}
const typeText = t => t.kind === 'NON_NULL' ? typeText(t.ofType) + '!' : t.kind === 'LIST' ? '[' + typeText(t.ofType) + ']' : t.name;
async function show() {
  const type = 'type { kind name ofType { kind name ofType { kind name ofType { kind name } } } }';
  const {data} = await ask({query: `{ __schema { types { kind name description enumValues { name }
    fields { name description args { name ${type} } ${type} } inputFields { name description defaultValue ${type} } } } }`});
  const list = part('types');
  list.textContent = '';
  for (const t of data ? data.__schema.types : []) {
    if (t.name.startsWith('__') || t.kind === 'SCALAR') continue;
    const item = document.createElement('details'), title = document.createElement('summary'), lines = document.createElement('pre');
    title.textContent = t.name + (t.description ? ': ' + t.description : '');
    lines.textContent = (t.fields || t.inputFields || t.enumValues).map(f =>
      f.name + (f.args && f.args.length ? '(' + f.args.map(a => a.name + ': ' + typeText(a.type)).join(', ') + ')' : '') +
      (f.type ? ': ' + typeText(f.type) : '') + (f.defaultValue ? ' = ' + f.defaultValue : '') +
      (f.description ? '   # ' + f.description : '')).join('\n');
    item.append(title, lines);
    list.append(item);
  }
}
part('form').addEventListener('submit', event => { event.preventDefault(); run(); });
part('key').addEventListener('change', show);
part('query').addEventListener('keydown', event => { if (event.key === 'Enter' && event.ctrlKey) run(); });
show();
)";

/// RFC 4648's other alphabet: policies take both.
std::string hash_source(std::string_view text) {
  const auto digest = sha256(text);
  return "'sha256-" + base64url_encode({reinterpret_cast<const char*>(digest.data()), digest.size()}) + "='";
}

}  // namespace

std::string_view graphql_page() {
  static const std::string page =
      "<!doctype html><html lang=\"en\"><meta charset=\"utf-8\"><title>Waggle GraphQL</title><style>" + std::string(style) +
      "</style><h1>Waggle GraphQL</h1><form id=\"form\"><label>Key <input id=\"key\" type=\"password\" autocomplete=\"off\"></label> "
      "<button>Run</button> or Ctrl-Enter</form><div><textarea id=\"query\" aria-label=\"Operation\" spellcheck=\"false\">"
      "{\n  collections { name vectorCount }\n}</textarea><textarea id=\"variables\" aria-label=\"Variables\" spellcheck=\"false\" "
      "placeholder=\"Variables as JSON\"></textarea></div><pre id=\"answer\"></pre><div id=\"schema\"><h1>Schema</h1>"
      "<div id=\"types\"></div></div><script>" + std::string(script) + "</script></html>";
  return page;
}

std::string_view graphql_page_policy() {
  static const std::string policy = "default-src 'none'; connect-src 'self'; script-src " + hash_source(script) + "; style-src " +
                                    hash_source(style) + "; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
  return policy;
}

}  // namespace waggle::rest
