#include "actors/offload/object_transfer.hpp"

#include <algorithm>

#include "actors/runtime/jobs.hpp"
#include "actors/runtime/lanes.hpp"
#include "storage/seal/cipher.hpp"

namespace waggle {
namespace {
constexpr auto object_page_bytes = object_descriptor::page_bytes, text_per_page = object_descriptor::text_per_page;
constexpr std::uint64_t request_pages_max = 512, window_bytes = 8 * request_pages_max * text_per_page;

struct page_run {
  std::uint64_t first = 0, end = 0;
};

failure unusable_object(const std::string& name, const char* how) {
  failure why(ec::not_ready, std::string("The collection is offloaded, and its object in the bucket is ") + how +
                                 "; the operator can put it back, or restore a backup");
  why.log_text = name;
  return why;
}

result<std::string> encrypt_range(const object_descriptor& object, const object_store::source& plaintext,
                                  std::uint64_t offset, std::size_t length) {
  const page_run run{offset / object_page_bytes, (offset + length + object_page_bytes - 1) / object_page_bytes};
  const auto begin = run.first * text_per_page;
  const auto text = plaintext(begin, std::min(run.end * text_per_page, object.bytes) - begin);
  if (!text) return text.error();
  const piece_cipher cipher{secret_key(object.key)};
  std::string sealed((run.end - run.first) * object_page_bytes, '\0');
  for (std::uint64_t i = 0; i < run.end - run.first; ++i)
    if (!cipher.seal(run.first + i, run.first + i + 1 == object.pages(),
                     std::string_view(*text).substr(i * text_per_page, text_per_page), &sealed[i * object_page_bytes]))
      return failure::internal("encryption failed");
  sealed.erase(0, offset % object_page_bytes).resize(length);
  return sealed;
}

/// Copies each page to the extents that it belongs to.
bool decrypt_run(const object_descriptor& object, page_run run, std::string_view sealed,
                 std::span<const file_extent> extents, std::span<std::string> to) {
  const piece_cipher cipher{secret_key(object.key)};
  const auto begin = run.first * text_per_page, end = std::min(run.end * text_per_page, object.bytes);
  if (sealed.size() != end - begin + (run.end - run.first) * piece_cipher::tag_size) return false;
  std::string text(end - begin, '\0');
  for (std::uint64_t i = 0; i < run.end - run.first; ++i)
    if (!cipher.open(run.first + i, run.first + i + 1 == object.pages(),
                     sealed.substr(i * object_page_bytes, object_page_bytes), &text[i * text_per_page]))
      return false;
  for (std::size_t i = 0; i < extents.size(); ++i) {
    const auto from = std::max(begin, extents[i].offset), until = std::min(end, extents[i].offset + extents[i].size);
    if (from < until) text.copy(&to[i][from - extents[i].offset], until - from, from - begin);
  }
  return true;
}

/// One for each request. They do not overlap.
std::vector<page_run> runs_for(std::vector<file_extent> extents) {
  constexpr std::uint64_t gap_pages_max = 16;  // cost less than another request
  std::ranges::sort(extents, {}, &file_extent::offset);
  std::vector<page_run> runs;
  for (const auto [offset, size] : extents) {
    const auto end = size == 0 ? 0 : (offset + size + text_per_page - 1) / text_per_page;
    for (auto page = std::max(offset / text_per_page, runs.empty() ? 0 : runs.back().end); page < end; ++page) {
      if (runs.empty() || page > runs.back().end + gap_pages_max || page - runs.back().first >= request_pages_max)
        runs.push_back({page, page});
      runs.back().end = page + 1;
    }
  }
  return runs;
}

offload_reply<void> download_run(offload_context& with, tenant_id owner, const object_descriptor& object, page_run run,
                                 std::span<const file_extent> extents, std::span<std::string> to) {
  constexpr int attempts = 3;  // a proxy may have changed it
  constexpr std::uint64_t inline_pages_max = 32;
  const auto name = with.object_name(owner, object.id);
  const auto offset = run.first * object_page_bytes;
  const auto length = std::min(run.end * object_page_bytes, object.stored_bytes()) - offset;
  for (int attempt = 0; attempt < attempts; ++attempt) {
    const auto got = co_await (*with.bucket())->get_range(name, offset, length);
    if (!got) co_return got.error();
    if (!*got) co_return unusable_object(name, "missing");
    auto decrypt = [&] { return decrypt_run(object, run, **got, extents, to); };
    result<bool> sound = false;
    if (run.end - run.first <= inline_pages_max)
      sound = decrypt();
    else
      sound = co_await run_in(with.node.rt, work_class::read, owner, decrypt);
    if (!sound) co_return sound.error();
    if (*sound) co_return result<void>();
  }
  co_return unusable_object(name, "damaged");
}
}  // namespace

offload_reply<object_descriptor> upload_object(offload_context& with, tenant_id owner, object_id id,
                                               std::uint64_t index_bytes, std::uint64_t bytes,
                                               object_store::source plaintext) {
  const auto bucket = with.bucket();
  if (!bucket) co_return bucket.error();
  object_descriptor object{id, std::string(secret_key::random().bytes()), bytes, index_bytes};
  const object_store::source ciphertext = [&](std::uint64_t offset, std::size_t length) {
    return encrypt_range(object, plaintext, offset, length);
  };
  const auto sent =
      co_await (*bucket)->put(with.object_name(owner, id), object.stored_bytes(), ciphertext, with.stopping);
  if (!sent) co_return sent.error();
  co_return object;
}

offload_reply<std::vector<std::string>> download_extents(offload_context& with, tenant_id owner,
                                                         object_descriptor object, std::vector<file_extent> extents) {
  constexpr std::size_t lanes_max = 64;
  if (const auto bucket = with.bucket(); !bucket) co_return bucket.error();
  std::vector<std::string> out;
  for (const auto [offset, size] : extents) {
    if (offset > object.bytes || size > object.bytes - offset) co_return failure(ec::corrupt_data);
    out.emplace_back(size, '\0');
  }
  const auto runs = runs_for(extents);
  std::uint64_t longest = 1;
  for (const auto run : runs) longest = std::max(longest, run.end - run.first);
  result<void> outcome;
  std::size_t next = 0, done = 0;
  const auto lane = [&]() -> boost::asio::awaitable<void> {
    while (outcome && next < runs.size() && !with.stopping) {
      auto arrived = co_await download_run(with, owner, object, runs[next++], extents, out);
      if (arrived)
        ++done;
      else
        outcome = std::move(arrived);
    }
  };
  const auto lanes = std::min(std::min(runs.size(), lanes_max), window_bytes / text_per_page / longest);
  co_await run_lanes(lanes, lane);
  if (!outcome) co_return outcome.error();
  if (done != runs.size()) co_return failure(with.stopping ? ec::shutting_down : ec::internal_error);
  co_return out;
}

offload_reply<void> download_object(offload_context& with, tenant_id owner, object_descriptor object,
                                    object_sink sink) {
  for (std::uint64_t offset = 0; offset < object.bytes; offset += window_bytes) {
    std::vector<file_extent> window(1, file_extent{offset, std::min(window_bytes, object.bytes - offset)});
    const auto got = co_await download_extents(with, owner, object, std::move(window));
    if (!got) co_return got.error();
    auto write = [&] { return sink(got->front()); };
    const auto written = co_await run_in(with.node.rt, work_class::bulk, owner, write);
    if (!written) co_return written;
  }
  co_return result<void>();
}

std::uint64_t download_bytes(const object_descriptor& object) { return 2 * std::min(object.bytes, window_bytes); }

}  // namespace waggle
