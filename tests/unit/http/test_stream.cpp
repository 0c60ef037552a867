// Answers that are sent while they are made.
#include <doctest/doctest.h>

#include "http_support.hpp"

using namespace waggle;
using namespace waggle::test;

TEST_CASE("pieces without a known length come as chunks, and the connection ends behind them") {
  test_server s;
  raw_client c(s.port());
  const auto r = c.ask(get("/stream/3/2"));
  CHECK(r.status == 200);
  CHECK(r.body == "aabbccend");
  CHECK(r.header("Connection") == "close");
  CHECK(r.header("Content-Length").empty());
  CHECK(r.header("X-Content-Type-Options") == "nosniff");
  CHECK(c.closed());
  CHECK(eventually([&] { return s.server->stats().streams_open == 0; }));
}

TEST_CASE("an announced length is kept, or the connection is cut off") {
  test_server s;
  const auto whole = raw_client(s.port()).ask(get("/stream/2/10?length=23"));
  CHECK(whole.header("Transfer-Encoding").empty());
  CHECK(whole.body.size() == 23);
  CHECK(raw_client(s.port()).ask(get("/stream/2/10?length=24")).status == 0);
  raw_client c(s.port());
  const auto cut = c.ask(get("/stream/2/10?length=10"));
  CHECK(cut.body == "aaaaaaaaaa");
  CHECK(c.closed());
}

TEST_CASE("an error behind the head cuts the connection off") {
  test_server s;
  CHECK(raw_client(s.port()).ask(get("/stream/2/10?fails")).status == 0);
  CHECK(raw_client(s.port()).ask(get("/stream/2/10?fails&length=23")).status == 0);
}

TEST_CASE("HTTP/1.0 knows no chunks, HEAD no body") {
  test_server s;
  raw_client old(s.port());
  const auto head = old.ask("GET /stream/2/1 HTTP/1.0\r\n\r\n");
  CHECK(head.header("Transfer-Encoding").empty());
  raw_client c(s.port());
  c.send("HEAD /stream/2/10?length=23 HTTP/1.1\r\nHost: localhost\r\n\r\n");
  const auto r = c.read(true);
  CHECK(r.header("Content-Length") == "23");
  CHECK(c.closed());
  raw_client waits(s.port());
  waits.send("HEAD /listen HTTP/1.1\r\nHost: localhost\r\n\r\n");
  CHECK(waits.read(true).status == 200);
  CHECK(waits.closed());
}

TEST_CASE("answers before it are not lost, requests behind it are not served") {
  test_server s;
  raw_client c(s.port());
  c.send(get("/x") + get("/stream/2/3") + get("/y"));
  CHECK(c.read().status == 200);
  CHECK(c.read().body == "aaabbbend");
  CHECK(c.closed());
  CHECK(s.server->stats().requests == 2);
}

TEST_CASE("a client that does not read holds the pieces back, and is cut off in the end") {
  test_server s([](http_options& o) {
    o.write_stall_timeout_ms = 200;
    o.bytes_per_second_min = 100'000'000;
  });
  raw_client c(s.port());
  c.send(get("/stream/1000/1000000"));
  CHECK(eventually([&] { return s.handler.sent() > 0; }));
  CHECK(eventually([&] { return s.server->stats().connections_open == 0; }));
  CHECK(s.handler.sent() < 100);
}

TEST_CASE("much comes through whole") {
  test_server s;
  const auto r = raw_client(s.port()).ask(get("/stream/100/1000000?length=100000003"));
  CHECK(r.status == 200);
  CHECK(r.body.size() == 100'000'003);
  CHECK(r.body[99'999'999] == 'v');
}

TEST_CASE("a client that leaves ends what it waited for") {
  test_server s;
  {
    raw_client c(s.port());
    c.send(get("/listen"));
    CHECK(eventually([&] { return s.handler.waiting() == 1; }));
    CHECK(s.server->stats().streams_open == 1);
  }
  CHECK(eventually([&] { return s.handler.waiting() == 0 && s.server->stats().connections_open == 0; }));
  CHECK(s.server->stats().streams_open == 0);
}

TEST_CASE("a drain tells those who would wait for ever") {
  test_server s;
  raw_client c(s.port());
  c.send(get("/listen"));
  CHECK(eventually([&] { return s.handler.waiting() == 1; }));
  std::atomic<bool> drained{false};
  s.server->drain(std::chrono::seconds(20), [&] { drained = true; });
  CHECK(c.read().body == "hello closing");
  c.finish_sending();
  CHECK(eventually([&] { return drained.load(); }));
}

TEST_CASE("stop ends them, too") {
  test_server s;
  raw_client c(s.port());
  c.send(get("/listen"));
  CHECK(eventually([&] { return s.handler.waiting() == 1; }));
  s.server->stop();
  CHECK(c.read().status == 0);
  s.join();
}

TEST_CASE("there are no more of them than allowed") {
  test_server s([](http_options& o) { o.streams_max = 2; });
  raw_client a(s.port()), b(s.port()), c(s.port());
  a.send(get("/listen"));
  b.send(get("/listen"));
  CHECK(eventually([&] { return s.handler.waiting() == 2; }));
  CHECK(c.ask(get("/listen")).status == 503);
  CHECK(c.ask(get("/x")).status == 200);
}

TEST_CASE("a handler that has answered goes on, and what it returns is not sent") {
  test_server s;
  raw_client c(s.port());
  CHECK(c.ask(get("/wait?answers_first")).body == "\"at once\"");
  s.handler.release();
  CHECK(c.ask(get("/none")).status == 204);
}
