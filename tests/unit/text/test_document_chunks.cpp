// Cutting documents: where the cuts fall, that they lose nothing, and that an edit moves few.
#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <random>
#include <string>

#include "storage/text/document_chunks.hpp"
#include "storage/text/inline_data.hpp"
#include "storage/text/token_estimate.hpp"

using namespace waggle;

namespace {
using texts = std::vector<std::string>;

texts model_inputs(std::string_view text, std::size_t bytes = 1000, text_syntax syntax = text_syntax::markdown) {
  texts inputs;
  for (const auto& chunk : cut_document(text, syntax, {bytes, bytes})) inputs.push_back(chunk.model_input());
  return inputs;
}

std::vector<std::string_view> contents_of(const std::vector<document_chunk>& chunks) {
  std::vector<std::string_view> contents;
  contents.reserve(chunks.size());
  for (const auto& chunk : chunks) contents.push_back(chunk.content);
  return contents;
}

std::string unfriendly_text(std::mt19937& random) {
  constexpr std::array<std::string_view, 20> pieces = {
      "word", "Word. ", " ",   "\n",  "\n\n", "\r\n",   "\f",     "# ",     "\n## Title\n", "\n---\n",
      "===",  "```",    "a: ", "123", "\t",   "\u3002", "\u8702", "\u0416", "\U0001F41D",   "                    "};
  std::string text;
  for (auto n = random() % 120; n > 0; --n) {
    const auto piece = pieces[random() % pieces.size()];
    for (auto repeats = random() % 9 == 0 ? random() % 40 : 1; repeats > 0; --repeats) text += piece;
  }
  return text;
}
}  // namespace

TEST_CASE("a document is cut at paragraphs, then sentences, lines and words") {
  CHECK(model_inputs("One two three.\n\nFour five. Six seven eight.", 32) ==
        texts{"One two three.", "Four five. Six seven eight."});
  CHECK(model_inputs("One two three. Four five\nsix, e.g. seven eight.", 36) ==
        texts{"One two three.", "Four five\nsix, e.g. seven eight."});
  CHECK(model_inputs("one two three\nfour five six seven", 24) == texts{"one two three", "four five six seven"});
  CHECK(model_inputs("one two three four five six", 20) == texts{"one two three four", "five six"});
  CHECK(model_inputs("\u8702\u8702\u8702\u3002\u871C\u871C\u871C\u871C", 20) ==
        texts{"\u8702\u8702\u8702\u3002", "\u871C\u871C\u871C\u871C"});
  CHECK(model_inputs(" \n\f").empty());
}

TEST_CASE("a chunk has the headings that it stands under") {
  CHECK(model_inputs("Intro\n# A #\n## C#\none\n## Empty\n## D\ntwo\n```\n# code\n```\n# E\nthree") ==
        texts{"Intro", "A > C#\n\none", "A > Empty", "A > D\n\ntwo\n```\n# code\n```", "E\n\nthree"});
  const std::string rst = "=====\nTitle\n=====\n\none\n\nPart\n----\n# comment\n\nNext\n----\ntwo";
  CHECK(model_inputs(rst, 1000, text_syntax::plain) ==
        texts{"Title\n\none", "Title > Part\n\n# comment", "Title > Next\n\ntwo"});
  CHECK(model_inputs("= Book\n\n== Part\none") == texts{"Book > Part\n\none"});
  CHECK(model_inputs("= A\n\n[source,sh]\n----\n# root\nls\n----\n\n== B\none") ==
        texts{"A\n\n[source,sh]\n----\n# root\nls\n----", "A > B\n\none"});
  CHECK(model_inputs("# A\n<!--\n# hidden\n-->\n## B\none") == texts{"A\n\n<!--\n# hidden\n-->", "A > B\n\none"});
  CHECK(model_inputs("---\ntitle: x\n---\nBody") == texts{"Body"});
  CHECK(model_inputs("---\ntitle: x\n---\n").size() == 1);
}

TEST_CASE("Markdown's underlines, inline markup and front matter follow CommonMark and Hugo") {
  CHECK(model_inputs("# Manual\n\nFeeding\n-------\none\n\n## Harvest\ntwo") ==
        texts{"Manual > Feeding\n\none", "Manual > Harvest\n\ntwo"});
  CHECK(model_inputs("# *A* [b](c) `d_e` f_g \\* &amp; {#h}\none") == texts{"A b d_e f_g * &\n\none"});
  CHECK(model_inputs("+++\n# comment\ndraft = true\n+++\nBody") == texts{"Body"});
  CHECK(model_inputs("--- \r\n# comment\r\ntitle: x\r\n---\r\nBody") == texts{"Body"});
}

TEST_CASE("with names and tables, the chunks of any text make it up and are cut alike a second time") {
  std::mt19937 random(9);  // NOLINT(bugprone-random-generator-seed): the test is repeatable
  for (int round = 0; round < 1000; ++round) {
    auto text = unfriendly_text(random) + "\n| A. B | \u8702 |\n|-|-|\n";
    for (auto rows = random() % 30; rows > 0; --rows) text += "| No. " + std::to_string(random() % 99) + " | X. Y |\n";
    text += unfriendly_text(random);
    const chunk_limits limits{16 + random() % 300, 8 + random() % 100};
    const document_names names{"\u8702 notes of a long winter.md", "Title"};
    const auto chunks = cut_document(text, text_syntax::markdown, limits, {}, names);
    CAPTURE(text);
    std::string joined;
    for (const auto& chunk : chunks) joined += chunk.content;
    REQUIRE(joined == text);
    REQUIRE(contents_of(cut_document(text, text_syntax::markdown, limits, contents_of(chunks), names)) ==
            contents_of(chunks));
  }
}

TEST_CASE("the chunks of any text make it up, fit, and are cut alike a second time") {
  std::mt19937 random(7);  // NOLINT(bugprone-random-generator-seed): the test is repeatable
  for (int round = 0; round < 3000; ++round) {
    const auto text = unfriendly_text(random);
    const chunk_limits limits{16 + random() % 300, 8 + random() % 100};
    const auto syntax = round % 2 == 0 ? text_syntax::markdown : text_syntax::plain;
    const auto other = cut_document(unfriendly_text(random), syntax, limits).size();
    const auto shorter = text.substr(0, text.find('\n', other));
    const auto chunks = cut_document(text, syntax, limits, contents_of(cut_document(shorter, syntax, limits)));
    CAPTURE(text);
    std::string joined;
    for (const auto& chunk : chunks) {
      joined += chunk.content;
      const auto input = chunk.model_input();
      REQUIRE(!trim_space(input).empty());
      REQUIRE((static_cast<unsigned char>(chunk.content.front()) & 0xC0U) != 0x80);
      REQUIRE(input.size() <= limits.bytes);
      REQUIRE(estimate_tokens(input) <= limits.tokens);
    }
    REQUIRE(joined == (trim_space(text).empty() ? "" : text));
    REQUIRE(contents_of(cut_document(text, syntax, limits, contents_of(chunks))) == contents_of(chunks));
  }
}

TEST_CASE("an edit of one paragraph changes at most three chunks") {
  std::mt19937 random(11);  // NOLINT(bugprone-random-generator-seed): the test is repeatable
  const auto paragraph = [&random] {
    std::string text;
    for (auto words = 3 + random() % 60; words > 0; --words) text += "W" + std::to_string(random() % 999) + ". ";
    return text + "\n\n";
  };
  std::string text;
  for (int i = 0; i < 200; ++i) text += paragraph();
  constexpr chunk_limits limits{900, 900};
  auto before = contents_of(cut_document(text, text_syntax::markdown, limits));
  texts earlier(before.begin(), before.end());
  for (int edit = 0; edit < 300; ++edit) {
    const auto at = text.rfind("\n\n", 500 + random() % (text.size() - 1000)) + 2;
    text.replace(at, edit % 3 == 0 ? 0 : text.find("\n\n", at) + 2 - at, edit % 3 == 1 ? "" : paragraph());
    before.assign(earlier.begin(), earlier.end());
    const auto after = contents_of(cut_document(text, text_syntax::markdown, limits, before));
    REQUIRE(std::ranges::count_if(after, [&](auto chunk) { return std::ranges::count(before, chunk) == 0; }) <= 3);
    earlier = texts(after.begin(), after.end());
  }
}

TEST_CASE("only long data URIs are left out") {
  const std::string data(256, 'A');
  CHECK(without_inline_data("a ![](data:image/png;base64," + data + ") b") == "a ![](data:image/png;base64,\u2026) b");
  for (const auto& kept : {"data:text/plain;base64," + data.substr(1), "x;base64," + data})
    CHECK(without_inline_data(kept) == kept);
}

TEST_CASE("the token estimate covers identifiers, which a vocabulary spells in pieces") {
  // The count is that of the tokenizer of all-MiniLM-L6-v2.
  CHECK(estimate_tokens("os.getcwd(), os.fchdir(), sys.getrefcount()") >= 25);
  CHECK(estimate_tokens("Bees make honey from nectar.") <= 7);
}
