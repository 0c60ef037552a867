#include "actors/cluster_backup/cluster_calls.hpp"

#include "actors/runtime/jobs.hpp"
#include "base/codec.hpp"
#include "base/json.hpp"
#include "storage/backup/cluster_encryption.hpp"

namespace waggle {
namespace {
constexpr std::size_t part_bytes = 4u << 20;
constexpr std::uint64_t held_bytes_max = std::uint64_t{1} << 30;  ///< of what is read into memory: a manifest, the control plane
constexpr int call_timeout_ms = 30'000;
constexpr std::chrono::seconds answered_after{2};  ///< that it goes on

enum class state : std::uint8_t { done, at_work, failed };

std::string answer_of(const result<std::optional<std::string>>& outcome) {
  std::string body;
  byte_writer w(body);
  w.fixed(static_cast<std::uint8_t>(!outcome ? state::failed : *outcome ? state::done : state::at_work));
  if (outcome && *outcome) w.raw(**outcome);
  if (outcome) return body;
  w.varint(static_cast<std::uint64_t>(outcome.error().code));
  w.text(outcome.error().message);
  w.text(outcome.error().details);
  return body;
}

/// None: it goes on.
result<std::optional<std::string>> outcome_in(std::string_view body) {
  byte_reader r(body);
  const auto now = static_cast<state>(r.fixed<std::uint8_t>());
  if (now == state::done && r.ok()) return std::string(body.substr(1));
  if (now == state::at_work) return std::optional<std::string>();
  const auto code = r.varint();
  std::string message(r.text()), details(r.text());
  if (!r.done()) return failure(ec::internal_error);
  failure why(code < static_cast<std::uint64_t>(ec::count_) ? static_cast<ec>(code) : ec::internal_error, std::move(message), std::move(details));
  if (!detail_of(why, "backup_key_id").empty()) why.reason = failure_reason::wrong_backup_key;
  return why;
}

result<cluster_summary> summary_of(const cluster_folder& folder, const std::string& id, std::uint64_t node) {
  const auto in = file_input::open(folder.path({id, cluster_file_kind::manifest}));
  if (!in) return in.error();
  const auto text = in->read(0, std::min(in->bytes(), held_bytes_max));
  if (!text) return text.error();
  const auto manifest = decode_manifest(*text);
  if (!manifest) return manifest.error();
  return cluster_summary{id, manifest->cluster, manifest->created_ms, manifest->tenants.size(), manifest->points(), manifest->bytes(), manifest->missing(), node};
}
}  // namespace

// ---- questions --------------------------------------------------------------------------------------------------------

std::string cluster_calls::write(const question& q) {
  std::string body;
  byte_writer w(body);
  w.fixed(static_cast<std::uint8_t>(q.what));
  w.text(q.file.backup);
  w.fixed(static_cast<std::uint8_t>(q.file.kind));
  w.raw({reinterpret_cast<const char*>(q.file.tenant.bytes.data()), q.file.tenant.bytes.size()});
  w.fixed(static_cast<std::uint8_t>(q.file.unfinished));
  w.varint(q.number);
  w.text(q.text);
  return body;
}

std::optional<cluster_calls::question> cluster_calls::read_question(std::string_view body) {
  byte_reader r(body);
  question q;
  const auto what = r.fixed<std::uint8_t>();
  q.file.backup = r.text();
  const auto kind = r.fixed<std::uint8_t>();
  const auto tenant = r.raw(q.file.tenant.bytes.size());
  std::copy(tenant.begin(), tenant.end(), q.file.tenant.bytes.begin());
  q.file.unfinished = r.fixed<std::uint8_t>() != 0;
  q.number = r.varint();
  q.text = r.text();
  std::array<std::uint8_t, 16> id;
  const bool good = r.done() && what <= static_cast<std::uint8_t>(kind::remove) && kind <= static_cast<std::uint8_t>(cluster_file_kind::tenant) &&
                    (q.file.backup.empty() || parse_uuid(q.file.backup, id));
  if (!good) return std::nullopt;
  q.what = static_cast<enum kind>(what);
  q.file.kind = static_cast<cluster_file_kind>(kind);
  return q;
}

cluster_calls::reply<std::string> cluster_calls::ask(std::uint64_t node, question q) {
  auto body = write(q);
  if (node == self()) co_return co_await answer(std::move(body));
  if (!lines_ || !lines_->reaches(node)) co_return failure(ec::not_ready, "Node " + std::to_string(node) + " is unreachable");
  auto reply = co_await lines_->exchange(node, "cluster-backup", std::move(body), call_timeout_ms);
  if (!reply) co_return failure(ec::not_ready, "Node " + std::to_string(node) + " is unreachable");
  if (reply->status == peer_reply::unknown_method) co_return failure(ec::conflict, "Node " + std::to_string(node) + " has backup.enabled off");
  if (reply->status != peer_reply::ok) co_return failure(ec::not_ready, "Node " + std::to_string(node) + " is not ready");
  co_return std::move(reply->body);
}

cluster_calls::reply<std::string> cluster_calls::ask_for_work(std::uint64_t node, question q) {
  while (!stop_) {
    const auto body = co_await ask(node, q);
    if (!body) co_return body.error();
    auto outcome = outcome_in(*body);
    if (!outcome) co_return outcome.error();
    if (*outcome) co_return std::move(**outcome);
  }
  co_return failure(ec::shutting_down);
}

cluster_calls::reply<saved_tenant> cluster_calls::pack(std::uint64_t node, std::string backup, tenant_id tenant) {
  question q{kind::pack, {std::move(backup), cluster_file_kind::tenant, tenant, true}, 0, {}};
  const auto text = co_await ask_for_work(node, std::move(q));
  if (!text) co_return text.error();
  json_parser parser;
  const auto parsed = parser.parse(*text);
  if (!parsed) co_return parsed.error();
  co_return read_saved_tenant(*parsed);
}

cluster_calls::reply<void> cluster_calls::unpack(std::uint64_t node, std::uint64_t source, std::string backup, saved_tenant saved) {
  question q{kind::unpack, {std::move(backup), cluster_file_kind::tenant, saved.tenant}, source, {}};
  json_writer w(q.text);
  write_saved_tenant(w, saved);
  const auto done = co_await ask_for_work(node, std::move(q));
  if (!done) co_return done.error();
  co_return result<void>();
}

cluster_calls::reply<std::string> cluster_calls::read(std::uint64_t node, cluster_file file, std::uint64_t offset) {
  question q{kind::read, std::move(file), offset, {}};
  co_return co_await ask_for_work(node, std::move(q));
}

cluster_calls::reply<void> cluster_calls::remove(std::uint64_t node, std::string backup, bool only_unfinished) {
  question q{kind::remove, {std::move(backup), cluster_file_kind::manifest, {}, only_unfinished}, 0, {}};
  const auto done = co_await ask_for_work(node, std::move(q));
  if (!done) co_return done.error();
  co_return result<void>();
}

cluster_calls::reply<std::vector<cluster_summary>> cluster_calls::list(std::uint64_t node) {
  question q;
  q.what = kind::list;
  const auto text = co_await ask_for_work(node, std::move(q));
  if (!text) co_return text.error();
  byte_reader r(*text);
  std::vector<cluster_summary> all;
  while (r.ok() && r.left() > 0) {
    auto& one = all.emplace_back();
    one.id = r.text();
    one.cluster = r.text();
    one.created_ms = r.fixed<std::int64_t>();
    for (auto* number : {&one.tenants, &one.points, &one.bytes, &one.missing, &one.node}) *number = r.varint();
  }
  if (!r.done()) co_return failure(ec::internal_error);
  co_return all;
}

cluster_calls::reply<std::string> cluster_calls::read_all(std::uint64_t node, cluster_file file, const file_facts* facts) {
  std::string all;
  while (all.size() <= held_bytes_max) {
    const auto part = co_await read(node, file, all.size());
    if (!part && part.error().code == ec::not_ready) co_return part.error();
    if (!part) co_return damaged_file(file.name());
    if (part->empty()) break;
    all += *part;
  }
  if (facts && (all.size() != facts->bytes || sha256_hex(all) != facts->sha256)) co_return damaged_file(file.name());
  co_return all;
}

cluster_calls::reply<void> cluster_calls::check(std::uint64_t node, cluster_file file, file_facts facts, std::filesystem::path into) {
  sha256_stream hash;
  std::unique_ptr<packed_output> out;
  if (!into.empty()) {
    constexpr int as_it_is = 0;
    auto made = packed_output::create(into, as_it_is);
    if (!made) co_return made.error();
    out = std::move(*made);
  }
  for (std::uint64_t have = 0; have < facts.bytes;) {
    if (stop_) co_return failure(ec::shutting_down);
    const auto part = co_await read(node, file, have);
    if (!part && part.error().code == ec::not_ready) co_return part.error();
    if (!part || part->empty()) co_return damaged_file(file.name());
    have += part->size();
    auto take = [&hash, &out, &part]() -> result<void> {
      hash.add(*part);
      return out ? out->write(*part) : result<void>();
    };
    if (const auto taken = co_await run_blocking(rt_, std::move(take)); !taken) co_return taken;
    if (have > facts.bytes) co_return damaged_file(file.name());
  }
  if (hash.take_hex() != facts.sha256) co_return damaged_file(file.name());
  // A byte more would be another file.
  const auto behind = co_await read(node, file, facts.bytes);
  if (!behind || !behind->empty()) co_return damaged_file(file.name());
  auto finish = [&out]() -> result<void> {
    const auto done = out ? out->finish() : result<file_facts>(file_facts());
    return done ? result<void>() : done.error();
  };
  co_return co_await run_blocking(rt_, std::move(finish));
}

// ---- answers ----------------------------------------------------------------------------------------------------------

cluster_calls::reply<std::string> cluster_calls::answer(std::string body) {
  auto q = read_question(body);
  if (!q) co_return failure(ec::bad_request);
  const auto outcome = co_await carry_on(std::move(*q));
  co_return answer_of(outcome);
}

cluster_calls::reply<std::optional<std::string>> cluster_calls::carry_on(question q) {
  if (q.what != kind::pack && q.what != kind::unpack) {
    auto done = co_await do_work(q);
    if (!done) co_return done.error();
    co_return std::move(*done);
  }
  const auto name = write(q);
  std::shared_ptr<work> mine;
  {
    const std::lock_guard guard(lock_);
    auto& now = works_[name];
    if (!now) tasks_.spawn(run(std::move(q), now = std::make_shared<work>()));
    mine = now;
  }
  auto waiting = mine->ended.wait([&mine] { return mine->done.load(); }, answered_after);
  if (const bool done = co_await std::move(waiting); !done) co_return std::nullopt;
  // Who asks again, because this answer was lost, has it done again: it may be.
  const std::lock_guard guard(lock_);
  works_.erase(name);
  if (!mine->outcome) co_return mine->outcome.error();
  co_return *mine->outcome;
}

boost::asio::awaitable<void> cluster_calls::run(question q, std::shared_ptr<work> mine) {
  const std::shared_ptr<work> on_exit(mine.get(), [](work* one) {
    one->done = true;
    one->ended.notify();
  });
  mine->outcome = co_await do_work(q);
}

cluster_calls::reply<std::string> cluster_calls::do_work(const question& q) {
  if (q.what == kind::unpack) co_return co_await unpack_here(q);
  if (q.what == kind::pack) {
    auto begin = [this, &q] { return folder_.begin(q.file.backup, false); };
    if (const auto begun = co_await run_blocking(rt_, std::move(begin)); !begun) co_return begun.error();
    const auto packed = co_await packer_.pack(q.file.backup, q.file.tenant, folder_.path(q.file));
    if (!packed) co_return packed.error();
    std::string text;
    json_writer w(text);
    write_saved_tenant(w, *packed);
    co_return text;
  }
  auto work = [this, &q]() -> result<std::string> {
    if (q.what == kind::remove) {
      const auto gone = folder_.remove(q.file.backup, q.file.unfinished);
      return gone ? result<std::string>(std::string()) : gone.error();
    }
    if (q.what == kind::read) {
      const auto in = file_input::open(folder_.path(q.file));
      return in ? in->read(q.number, part_bytes) : in.error();
    }
    std::string text;
    byte_writer w(text);
    for (const auto& id : folder_.all()) {
      const auto one = summary_of(folder_, id, self());
      if (!one) continue;  // verify says why
      w.text(one->id);
      w.text(one->cluster);
      w.fixed(one->created_ms);
      for (const auto number : {one->tenants, one->points, one->bytes, one->missing, one->node}) w.varint(number);
    }
    return text;
  };
  co_return co_await run_in(rt_, work_class::read, tenant_id{}, std::move(work));
}

cluster_calls::reply<std::string> cluster_calls::unpack_here(const question& q) {
  json_parser parser;
  const auto parsed = parser.parse(q.text);
  if (!parsed) co_return parsed.error();
  auto saved = read_saved_tenant(*parsed);
  if (!saved) co_return saved.error();
  auto path = folder_.path(q.file);
  std::error_code missing;
  auto look = [&path, &saved]() -> result<bool> { return is_readable_here(path, saved->file.bytes); };
  const auto readable = co_await run_blocking(rt_, std::move(look));
  if (!readable) co_return readable.error();
  const bool fetch = saved->has_file() && q.number != self() && !*readable;
  if (fetch) {
    auto begin = [this, &q] { return folder_.begin(q.file.backup, false); };
    if (const auto begun = co_await run_blocking(rt_, std::move(begin)); !begun) co_return begun.error();
    auto here = q.file;
    here.unfinished = true;
    path = folder_.path(here);
    if (const auto fetched = co_await check(q.number, q.file, saved->file, path); !fetched) co_return fetched.error();
  }
  const auto done = co_await packer_.unpack(q.file.backup, std::move(*saved), path);
  if (fetch) std::filesystem::remove(path, missing);
  if (!done) co_return done.error();
  co_return std::string();
}

}  // namespace waggle
