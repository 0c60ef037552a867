#include <doctest/doctest.h>

#include <algorithm>
#include <cstdint>
#include <deque>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "net/bolt/session.hpp"
#include "tests/unit/bolt/notation.hpp"

using namespace waggle::bolt;
using namespace waggle::bolt::notation;
using std::string_literals::operator""s;

namespace {

using lines = std::vector<std::string>;

constexpr std::string_view run = "10<q,{},{}>", pull_all = "3f<{n:-1}>", begin = "11<{}>", commit = "12<>",
                           reset = "0f<>";
constexpr const char *ok = "70<{}>", *ignored = "7e<>", *committed = "70<{bookmark:waggle:1}>";

/// Rows are in the tests' notation.
route_response rows(int count, std::string_view text, std::string_view type = "r", std::string_view stats = "{}") {
  return {200, packed("{columns:[a],row_count:" + std::to_string(count) +
                      ",execution_time_ms:2,transaction_id:t1,type:" + std::string(type) +
                      ",stats:" + std::string(stats) + "}") +
                   packed(text)};
}

route_response error(int status, const std::string& code, const std::string& details = "{}") {
  return {status, R"({"code":")" + code + R"(","message":"m","details":)" + details + "}"};
}

std::string handshake(std::string proposals) {
  proposals.resize(16);
  return std::string(handshake_magic) + proposals;
}

session_options test_options() {
  session_options options;
  options.agent = "Agent/1";
  options.connection_id = "c";
  options.local_address = "local:1";
  options.run_bytes_max = 1 << 20;
  options.open_results_max = 3;
  return options;
}

/// A session between a client and scripted routes.
struct conversation {
  explicit conversation(session_options options = test_options()) : server(std::move(options)) {}

  conversation& logged_on() {
    feed(handshake("\0\0\4\5"s));
    sent.clear();
    say({"01<{}>", "6a<{scheme:basic,principal:x,credentials:key}>"});
    calls.clear();
    return *this;
  }

  /// The replies. A FAILURE is shown as its code, and a "?" if it says that the outcome is unknown.
  lines say(std::initializer_list<std::string_view> messages) {
    std::string bytes;
    for (const auto message : messages) append_message(bytes, packed(message));
    feed(bytes);
    return replies();
  }

  lines replies() {
    lines all;
    chunk_reader chunks;
    for (std::string_view rest = sent; !rest.empty();) {
      std::string message;
      REQUIRE(chunks.read(rest, message, 1 << 24) == chunk_reader::progress::complete);
      auto text = shown(message);
      if (text.starts_with("7f<{code:Neo.")) {
        failure = text;
        text = text.substr(13, text.find(',') - 13) + (text.find("outcome_unknown") != std::string::npos ? "?" : "");
      }
      all.push_back(text);
    }
    sent.clear();
    return all;
  }

  void feed(std::string_view bytes) {
    input = bytes;
    for (std::string_view piece;;) {
      const auto step = server.advance(piece, now_ms);
      if (step == session::step::call) {
        serve(piece);
        continue;
      }
      largest_write = std::max(largest_write, server.output().size());
      sent += std::exchange(server.output(), {});
      closed = step == session::step::close;
      if (closed || (step == session::step::read && input.empty())) return;
      if (step == session::step::read) piece = take();
    }
  }

  std::string_view take() {
    const auto piece = input.substr(0, piece_bytes);
    input.remove_prefix(piece.size());
    return piece;
  }

  void serve(std::string_view& piece) {
    auto response = rows(0, "");
    if (!responses.empty()) {
      response = std::move(responses.front());
      responses.pop_front();
    }
    const auto& request = server.request();
    bool has_body = request.has_body;
    if (request.body_follows) {
      auto step = response.status == 200 ? session::body_step::yield : session::body_step::refused;
      while (step == session::body_step::yield || step == session::body_step::read) {
        if (step == session::body_step::read) piece = take();
        step = server.read_body(piece, now_ms);
      }
      has_body = step == session::body_step::complete;
    }
    calls.push_back(std::string(request.method) + " " + request.target + (has_body ? " " + shown(server.body()) : "") +
                    (request.request_id.empty() ? "" : " #" + request.request_id));
    server.complete(std::move(response), now_ms);
  }

  session server;
  std::deque<route_response> responses;
  lines calls;
  std::string_view input;
  std::string sent, failure;
  std::size_t piece_bytes = 4096, largest_write = 0;
  std::int64_t now_ms = 0;
  bool closed = false;
};

}  // namespace

TEST_CASE("the handshake picks the first proposal that it can") {
  const std::vector<std::pair<std::string, std::string>> cases{{"\0\0\1\xff\0\10\10\5\0\2\4\4\0\0\0\3"s, "\0\0\4\5"s},
                                                               {"\0\0\2\5\0\0\4\5"s, "\0\0\2\5"s},
                                                               {"\0\2\7\5\0\0\0\5"s, "\0\0\0\5"s},
                                                               {"\0\0\0\6\0\3\4\4"s, "\0\0\0\0"s}};
  for (const auto& [proposals, chosen] : cases) {
    conversation c;
    c.piece_bytes = 1;
    c.feed(handshake(proposals));
    CHECK(c.sent == chosen);
    CHECK(c.closed == (chosen.back() == 0));
  }
  conversation http;
  http.feed("GE");
  CHECK((http.closed && http.sent.empty()));
}

TEST_CASE("the routes decide a logon, and nothing else is allowed before it") {
  conversation c;
  c.feed(handshake("\0\0\4\5"s));
  c.sent.clear();
  CHECK(c.say({"01<{user_agent:x}>"}) ==
        lines{"70<{server:Agent/1,connection_id:c,hints:{connection.recv_timeout_seconds:120}}>"});
  SUBCASE("a good key, and then another") {
    CHECK(c.say({"6a<{scheme:bearer,credentials:one}>"}) == lines{ok});
    CHECK(c.calls == lines{"POST /cypher {query:RETURN 1,read_only:true}"});
    CHECK(c.server.authorization() == "Bearer one");
    CHECK(c.say({"6b<>", "6a<{scheme:none}>"}) == lines{ok, ok});
    CHECK(c.server.authorization().empty());
    c.say({"6b<>", "6a<{scheme:basic,credentials:'a\r\nHeader: b'}>"});
    CHECK(c.server.authorization() == "Bearer -");
    CHECK(c.say({"6b<>", run}) == lines{ok, "ClientError.Request.Invalid"});
  }
  SUBCASE("a wrong key") {
    c.responses = {error(401, "AUTH_INVALID_KEY")};
    CHECK(c.say({"6a<{scheme:basic,credentials:k}>", reset, run}) == lines{"ClientError.Security.Unauthorized"});
  }
  SUBCASE("another scheme") { CHECK(c.say({"6a<{scheme:kerberos}>"}) == lines{"ClientError.Security.Unauthorized"}); }
  SUBCASE("RESET") { CHECK(c.say({reset, run}) == lines{"ClientError.Request.Invalid"}); }
  SUBCASE("a large message") {
    c.say({"6a<{scheme:basic,credentials:" + std::string(20'000, 'k') + "}>"});
    CHECK(c.failure.find("PAYLOAD_TOO_LARGE") != std::string::npos);
    CHECK(c.calls.empty());
  }
  CHECK(c.closed);
}

TEST_CASE("Bolt 5.0 logs on with HELLO") {
  conversation c;
  c.feed(handshake("\0\0\0\5"s));
  c.sent.clear();
  CHECK(c.say({"01<{scheme:basic,credentials:k}>"}) ==
        lines{"70<{server:Agent/1,connection_id:c,hints:{connection.recv_timeout_seconds:120}}>"});
  CHECK(c.server.authorization() == "Bearer k");
  CHECK(c.say({"6b<>"}) == lines{"ClientError.Request.InvalidFormat"});
}

TEST_CASE("an auto-commit statement is one request, however its bytes are split") {
  for (const std::size_t piece_bytes : {1, 3, 4096}) {
    conversation c;
    c.logged_on().piece_bytes = piece_bytes;
    c.responses = {rows(3, "[1],[[2,x]],[3]", "rw", "{nodes_created:3,labels_added:0}")};
    c.feed("\0\0\0\0"s);
    CHECK(c.say({"54<2>", "10<'a b',{p:[1,{x:44<3>}]},{db:waggle,bookmarks:[b],tx_metadata:{n:x},mode:null}>",
                 "3f<{n:1}>", "2f<{n:1}>", pull_all}) ==
          lines{ok, "70<{fields:[a],t_first:2}>", "71<[1]>", "70<{has_more:true}>", "70<{has_more:true}>", "71<[3]>",
                "70<{type:rw,t_last:0,db:waggle,stats:{nodes-created:3,contains-updates:true},bookmark:waggle:1}>"});
    CHECK(c.calls == lines{"POST /cypher {query:a b,params:{p:[1,{x:44<3>}]}}"});
    CHECK(c.server.is_idle());
  }
}

TEST_CASE("a transaction begins with its first statement, and has several open results") {
  conversation c;
  c.logged_on();
  CHECK(c.say({begin, commit, begin, "13<>"}) == lines{ok, committed, ok, ok});
  CHECK(c.calls.empty());
  c.responses = {rows(1, "[first]"), rows(1, "[second]")};
  const auto* done = "70<{type:r,t_last:0,db:neo4j}>";
  CHECK(c.say({"11<{mode:r}>", run, run, "3f<{n:5,qid:0}>", pull_all, commit}) ==
        lines{ok, "70<{fields:[a],t_first:2,qid:0}>", "70<{fields:[a],t_first:2,qid:1}>", "71<[first]>", done,
              "71<[second]>", done, committed});
  c.say({begin, run, commit});
  CHECK(c.calls == lines{"POST /cypher/transactions {query:q,params:{},read_only:true}",
                         "POST /cypher/transactions/t1 {query:q,params:{}}", "POST /cypher/transactions/t1/commit #c.1",
                         "POST /cypher/transactions {query:q,params:{}}", "POST /cypher/transactions/t1/commit #c.2"});
}

TEST_CASE("every other end of a transaction rolls it back once") {
  conversation c;
  c.logged_on().say({begin, run});
  c.calls.clear();
  SUBCASE("ROLLBACK") { CHECK(c.say({"13<>", reset}) == lines{ok, ok}); }
  SUBCASE("RESET, even if the route fails") {
    c.responses = {error(429, "RATE_LIMIT_EXCEEDED")};
    CHECK(c.say({reset}) == lines{ok});
  }
  SUBCASE("GOODBYE") { CHECK(c.say({"02<>", commit}).empty()); }
  SUBCASE("a message out of order") { CHECK(c.say({begin, commit}) == lines{"ClientError.Request.Invalid"}); }
  SUBCASE("too many open results") {
    CHECK(c.say({run, run, run, commit}).at(2) == "ClientError.Request.Invalid");
    c.calls.clear();
  }
  SUBCASE("an unknown qid") {
    CHECK(c.say({"3f<{n:1,qid:7}>", commit}) == lines{"ClientError.Request.Invalid", ignored});
  }
  c.server.close();
  c.feed("");
  CHECK(c.calls == lines{"DELETE /cypher/transactions/t1"});
}

TEST_CASE("after a failure, messages are ignored until RESET") {
  conversation c;
  c.logged_on().responses = {rows(0, ""),
                             error(400, "CYPHER_RUNTIME_ERROR",
                                   R"({"type":"ArithmeticError","name":"DivisionByZero","phase":"runtime",)"
                                   R"("position":{"line":1,"column":8,"offset":7}})")};
  c.say({begin, run});
  CHECK(c.say({run, pull_all, commit, reset, begin}) ==
        lines{"ClientError.Statement.ArithmeticError", ignored, ignored, ok, ok});
  CHECK(
      c.failure.ends_with("message:m (line 1, column 8),waggle_code:CYPHER_RUNTIME_ERROR,cypher_type:ArithmeticError,"
                          "cypher_name:DivisionByZero,cypher_phase:runtime,line:1,column:8,offset:7}>"));
  CHECK(c.calls.size() == 2);  // the node has rolled back already
}

TEST_CASE("errors about a route's body speak of the statement") {
  conversation c;
  c.logged_on().responses = {error(400, "VALIDATION_ERROR", R"({"field":"query","reason":"is required"})"),
                             error(400, "VALIDATION_ERROR", R"({"field":"body","reason":"why"})")};
  CHECK(c.say({run, reset, run}) == lines{"ClientError.Statement.SyntaxError", ok, "ClientError.Request.Invalid"});
  CHECK(c.failure.find("message:The statement or a parameter is not valid: why,") != std::string::npos);
}

TEST_CASE("options that cannot be honoured are refused without a request") {
  const std::vector<std::pair<std::string_view, std::string>> cases{
      {"10<q,{},{imp_user:other}>", "Security.Forbidden"},
      {"11<{imp_user:other}>", "Security.Forbidden"},
      {"66<{},[],{imp_user:other}>", "Security.Forbidden"},
      {"10<q,{},{db:system}>", "Database.DatabaseNotFound"},
      {"66<{},[],{db:other}>", "Database.DatabaseNotFound"},
      {"11<{mode:x}>", "Request.InvalidFormat"},
      {"11<{tx_timeout:-1}>", "Request.InvalidFormat"},
      {"10<1,{},{}>", "Request.InvalidFormat"},
      {"10<q,{},{}>,1", "Request.InvalidFormat"},
      {"10<q,{}>", "Request.InvalidFormat"},
      {"99<>", "Request.InvalidFormat"},
      {"[]", "Request.InvalidFormat"}};
  conversation c;
  c.logged_on();
  for (const auto& [message, code] : cases) CHECK(c.say({message, reset}) == lines{"ClientError." + code, ok});
  CHECK(c.calls.empty());
}

TEST_CASE("an error is transient only if nothing was written") {
  const auto unavailable = error(503, "NO_QUORUM"), gone = error(404, "TRANSACTION_NOT_FOUND");
  const auto late = error(504, "DEADLINE_EXCEEDED"), wrote = rows(0, "", "w");
  const std::string retry = "TransientError.General.DatabaseUnavailable";
  const std::string unknown = "DatabaseError.Transaction.TransactionCommitFailed?";
  const auto outcome = [](std::initializer_list<std::string_view> messages, std::deque<route_response> responses) {
    conversation c;
    c.logged_on().responses = std::move(responses);
    auto last = c.say(messages).back();
    CHECK(c.responses.empty());
    return last;
  };
  CHECK(outcome({run}, {unavailable}) == unknown);
  CHECK(outcome({run}, {late}) == "ClientError.Transaction.TransactionTimedOut?");
  CHECK(outcome({run}, {error(429, "RATE_LIMIT_EXCEEDED")}) == "TransientError.Request.ResourceExhaustion");
  CHECK(outcome({run}, {error(429, "QUOTA_EXCEEDED")}) == "ClientError.General.QuotaExceeded");
  CHECK(outcome({"10<q,{},{mode:r}>"}, {unavailable}) == retry);
  CHECK(outcome({begin, run, run}, {wrote, unavailable}) == retry);
  CHECK(outcome({begin, run, commit}, {rows(0, ""), unavailable}) == retry);
  CHECK(outcome({begin, run, commit}, {wrote, gone}) == "TransientError.Transaction.LeaseExpired");
  CHECK(outcome({begin, run, commit}, {wrote, error(409, "TRANSACTION_CONFLICT")}) ==
        "TransientError.Transaction.Outdated");
  CHECK(outcome({begin, run, commit}, {wrote, late}) == "ClientError.Transaction.TransactionTimedOut?");
  CHECK(outcome({begin, run, commit}, {wrote, {502, "not JSON"}}) == unknown);
  CHECK(outcome({begin, run, commit}, {wrote, unavailable, unavailable}) == unknown);
  CHECK(outcome({begin, run, commit}, {wrote, unavailable, gone}) == unknown);

  conversation c;
  c.logged_on().responses = {wrote, unavailable};
  CHECK(c.say({begin, run, commit}).back() == committed);
  CHECK(lines(c.calls.begin() + 1, c.calls.end()) == lines(2, "POST /cypher/transactions/t1/commit #c.1"));
}

TEST_CASE("a timeout runs from BEGIN") {
  conversation c;
  c.logged_on().say({"11<{tx_timeout:100}>"});
  c.now_ms = 30;
  c.say({run});
  c.now_ms = 99;
  c.say({run});
  c.now_ms = 100;
  CHECK(c.say({commit, reset}) == lines{"ClientError.Transaction.TransactionTimedOut", ok});
  c.say({"10<q,{},{tx_timeout:5}>"});
  CHECK(c.calls == lines{"POST /cypher/transactions {query:q,params:{},timeout_ms:70,transaction_timeout_ms:70}",
                         "POST /cypher/transactions/t1 {query:q,params:{},timeout_ms:1}",
                         "DELETE /cypher/transactions/t1", "POST /cypher {query:q,params:{},timeout_ms:5}"});
}

TEST_CASE("large messages and rows pass in slices") {
  std::string list = "[";
  for (int i = 0; i < 100'000; ++i) list += "1,";
  list += std::string(300'000, 'x') + "]";
  const auto large_run = "10<q,{p:" + list + "},{mode:r}>";
  conversation c;
  c.logged_on();
  SUBCASE("both ways") {
    c.responses = {rows(3, list + "," + list + ",[last]")};
    const auto replies = c.say({large_run, "3f<{n:1}>", "2f<{n:1}>", pull_all});
    CHECK((c.calls == lines{"POST /cypher {query:q,params:{p:" + list + "},read_only:true}"}));
    CHECK((replies.at(1) == "71<" + list + ">"));
    CHECK(replies.at(4) == "71<[last]>");
    CHECK(c.largest_write < 3 * result_stream::slice_bytes);
  }
  SUBCASE("a refused RUN is not read, and neither is an ignored one") {
    c.responses = {error(401, "AUTH_INVALID_KEY")};
    CHECK(c.say({large_run, large_run, reset}) == lines{"ClientError.Security.Unauthorized", ignored, ok});
    CHECK(c.calls == lines{"POST /cypher"});
    CHECK(c.server.body().capacity() < 200'000);
  }
  SUBCASE("beyond the limits") {
    for (const auto& message :
         {"10<q,{p:" + std::string(1 << 20, 'x') + "},{}>", "11<{tx_metadata:{p:" + list + "}}>"}) {
      CHECK(c.say({message, pull_all, reset}) == lines{"ClientError.Request.Invalid", ignored, ok});
      CHECK(c.failure.find("PAYLOAD_TOO_LARGE") != std::string::npos);
    }
  }
}

TEST_CASE("the routing table has one address") {
  const auto table = [](const std::string& database, const std::string& address) {
    const auto rest = ",addresses:[" + address + "]}";
    return lines{"70<{rt:{ttl:300,db:" + database + ",servers:[{role:ROUTE" + rest + ",{role:READ" + rest +
                 ",{role:WRITE" + rest + "]}}>"};
  };
  conversation c;
  CHECK(c.logged_on().say({"66<{address:'given:2',mode:any},[b],{db:system}>"}) == table("system", "given:2"));
  CHECK(c.say({"66<{},[],null>"}) == table("neo4j", "local:1"));
  auto options = test_options();
  options.advertised_address = "public:3";
  CHECK(conversation(options).logged_on().say({"66<{address:'given:2'},[],{}>"}) == table("neo4j", "public:3"));
}
