#include "client.hpp"

#include "storage/log/entry_codec.hpp"

namespace waggle::sim {
namespace {
constexpr collection_id only_collection{1}, private_collection{2};
constexpr int ids = 10;  // more than the quota lets a tenant have
constexpr std::int64_t answer_patience_us = 700'000, question_patience_us = 6'000'000, look_again_us = 20'000;

tenant_id tenant_number(std::uint8_t n) {
  tenant_id id;
  id.bytes[0] = n;
  return id;
}
}  // namespace

struct question {
  enum class kind : std::uint8_t { write, read, old_read, trespass } what = kind::write;
  tenant_id who;
  std::string id;
  std::optional<std::string> value;  ///< to be written
  std::vector<std::pair<std::string, std::optional<std::string>>> batch;  ///< of a staged write, instead
  std::string entry;
  log_entry decoded;
  std::uint64_t least = 0;  ///< what the answer has to see
  std::int64_t until_us = 0;
  std::uint64_t attempt = 0;
  bool over = false;
  std::function<void(const write_outcome*)> then;  ///< null: no outcome
};

// ---- what they want -----------------------------------------------------------------------------------------------------

clients::asked clients::make(const tenant_id& who) {
  auto q = std::make_shared<question>();
  q->who = who;
  q->id = "p" + std::to_string(time_.between(1, ids));
  q->until_us = time_.now_us() + question_patience_us;
  q->least = log_.seen_by(who);
  return q;
}

void clients::begin_write(question& q, operation op) {
  auto& e = q.decoded;
  e.owner = q.who;
  e.collection = only_collection;
  e.time_ms = 1'800'000'000'000 + time_.now_us() / 1000;
  e.limits.points = points_max;
  for (auto& byte : e.request.bytes) byte = static_cast<std::uint8_t>(time_.number());
  e.fingerprint = time_.number();
  e.parts.push_back({shard_id{}, {std::move(op)}});
}

void clients::begin_staged_write(question& q, bool deletes) {
  const auto first = time_.between(0, ids - 1), count = time_.between(2, 4);
  const auto name = to_string(q.who) + "/" + std::to_string(++values_) + ".";
  upsert_points_op upsert;
  delete_points_op erase;
  for (std::int64_t i = 0; i < count; ++i) {
    const auto id = "p" + std::to_string(1 + (first + i) % ids);
    auto& p = upsert.points.emplace_back();
    p.id = point_id::trusted(id, false);
    p.vector = {1};
    p.payload = name + std::to_string(i) + std::string(i + 1 < count, more_follows);
    erase.ids.push_back(id);
    q.batch.emplace_back(id, deletes ? std::nullopt : std::optional(p.payload));
  }
  begin_write(q, deletes ? operation(std::move(erase)) : operation(std::move(upsert)));
}

/// On a node, the requests that wait for the collection do this.
void clients::finish_staged_writes() {
  time_.after(500'000, [this] { finish_staged_writes(); });
  for (const auto number : net_.numbers())
    for (const auto& who : tenants_)
      if (auto* one = net_.find(number); one->alive() && homes_.home_of(who) && one->status(*homes_.home_of(who)).leads)
        one->later(0, [one, who, home = *homes_.home_of(who)] { one->finish_staged_write(home, who); });
}

void clients::create(std::size_t tenant, std::function<void()> done) {
  // The first tenant has one more, which is none of the others' business.
  if (tenant == 2 * tenants_.size()) return done();
  if (tenant % 2 == 1 && tenant != 1) return create(tenant + 1, std::move(done));
  auto q = make(tenants_[tenant / 2]);
  collection_config config;
  config.name = tenant % 2 == 0 ? "points" : "private";
  config.dimension = 1;
  begin_write(*q, create_collection_op{config});
  q->decoded.collection = {};
  q->until_us += 60'000'000;
  q->then = [this, tenant, done = std::move(done)](const write_outcome* outcome) {
    if (!outcome || outcome->code != ec::ok) throw violation("a collection can't be made while nothing is wrong");
    create(tenant + 1, done);
  };
  ask(q);
}

void clients::begin(const group_layout& layout, std::function<void()> done) {
  for (std::uint8_t n = 1; tenants_.size() < 3; ++n)
    if (homes_.home_of(tenant_number(n)) == layout.used[tenants_.size() % layout.used.size()]) tenants_.push_back(tenant_number(n));
  finish_staged_writes();
  create(0, std::move(done));
}

void clients::work(int count, std::int64_t operations, std::int64_t pause_us_max) {
  pause_us_max_ = pause_us_max;
  left_ = operations;
  at_work_ = count;
  for (int i = 0; i < count; ++i) next();
}

void clients::next() {
  if (left_ == 0) {
    --at_work_;
    return;
  }
  --left_;
  auto q = make(tenants_[static_cast<std::size_t>(time_.between(0, static_cast<std::int64_t>(tenants_.size()) - 1))]);
  q->then = [this](const write_outcome*) { time_.after(time_.between(0, pause_us_max_), [this] { next(); }); };
  const auto dice = time_.between(0, 99);
  if (dice >= 42 && dice < 52) {
    begin_staged_write(*q, dice >= 49);
  } else if (dice < 50) {
    q->value = to_string(q->who) + "/" + std::to_string(++values_);
    point p;
    p.id = point_id::trusted(q->id, false);
    p.vector = {1};
    p.payload = *q->value;
    upsert_points_op op;
    op.points.push_back(std::move(p));
    begin_write(*q, std::move(op));
    if (dice < 2 && q->who != tenants_.front()) {
      q->what = question::kind::trespass;
      if (with_ == mutant::no_owner_check)
        q->decoded.owner = tenants_.front();
      else
        q->decoded.collection = private_collection;
    }
  } else if (dice < 62) {
    delete_points_op op;
    op.ids.push_back(q->id);
    begin_write(*q, std::move(op));
  } else {
    q->what = dice < 90 ? question::kind::read : question::kind::old_read;
  }
  ask(q);
}

void clients::finish(std::function<void()> done) {
  auto missing = std::make_shared<std::size_t>(tenants_.size());
  for (const auto& who : tenants_) {
    auto q = make(who);
    delete_points_op op;
    op.ids.push_back(q->id);
    begin_write(*q, std::move(op));
    q->until_us += 60'000'000;
    q->then = [missing, done](const write_outcome* outcome) {
      if (!outcome) throw violation("nothing can be written after all is well again");
      if (--*missing == 0) done();
    };
    ask(q);
  }
}

// ---- asking -------------------------------------------------------------------------------------------------------------

void clients::ask(const asked& q) {
  if (q->over) return;
  if (time_.now_us() >= q->until_us) {
    ++unanswered_;
    return end(*q, 1);
  }
  if (q->attempt > 0 && with_ == mutant::double_apply) q->decoded.request.bytes[0] ^= 1;
  const auto attempt = ++q->attempt;
  net_.send(0, net_.any(), [this, q, attempt](member& by) { serve(by, q, attempt, false); });
  time_.after(answer_patience_us, [this, q, attempt] {
    if (q->attempt == attempt) ask(q);
  });
}

/// As net/peers/request_forwarder does it: the leader answers, or a member whose data are fresh enough.
void clients::serve(member& by, const asked& q, std::uint64_t attempt, bool forwarded) {
  const auto again = [this, &by, q, attempt] {
    if (!q->over && q->attempt == attempt) serve(by, q, attempt, false);
  };
  const auto home = homes_.home_of(q->who);
  if (!home) return by.later(look_again_us, again);
  const auto& status = by.status(*home);
  const auto arrived_us = by.its_clock().steady_us();
  if (q->what == question::kind::old_read && !status.leads && !status.elsewhere && status.fresh_us > 0 && by.shows(q->who)) {
    const auto least = log_.seen_by(q->who, by.its_clock().moment_of(status.fresh_us));
    return answer(q, attempt, [this, q, least, copy = by.shown(q->who)] {
      log_.read(q->who, least, copy, q->id, false);
      end(*q, copy.at);
      return true;
    });
  }
  // Some writes begin on a member that does not lead, and are passed on by its replica.
  const bool writes = q->what == question::kind::write || q->what == question::kind::trespass;
  const bool here = status.leads || (writes && !forwarded && !status.elsewhere && time_.chance(30));
  if (here && writes) {
    const auto reply = [this, q, attempt](result<write_outcome> outcome) {
      answer(q, attempt, [this, q, outcome = std::move(outcome)] { return take_outcome(*q, outcome); });
    };
    const auto finish = [&by, group = *home, who = q->who, reply](const result<write_outcome>& outcome) {
      // A retry that went as one entry may repeat an attempt whose steps are still to come.
      if (!outcome || !outcome->repeated || by.task_of(who) != task_kind::writing) return reply(outcome);
      roll_forward(by.stager(group, who), who, collection_id{1}, [reply, outcome](const result<write_outcome>& last) { reply(last ? outcome : last); });
    };
    if (!q->batch.empty()) return write_in_stages(by.stager(*home, q->who), q->decoded, true, time_.number(), finish);
    propose what{q->decoded.owner, std::make_shared<std::string>(encode_entry(q->decoded)), q->value.has_value()};
    return by.part(*home).take(what, reply);
  }
  if (here) return serve_read(by, q, attempt, arrived_us);
  const std::uint64_t leader = status.leader;
  if (!forwarded && leader != 0 && leader != by.id())
    return net_.send(by.id(), leader, [this, q, attempt](member& to) { serve(to, q, attempt, true); });
  by.later(look_again_us, again);
}

void clients::serve_read(member& by, const asked& q, std::uint64_t attempt, std::int64_t arrived_us) {
  if (q->over || q->attempt != attempt) return;
  const auto home = homes_.home_of(q->who);
  if (!home) return serve(by, q, attempt, false);
  const auto& status = by.status(*home);
  if (by.shows(q->who) && (status.may_answer(arrived_us, by.its_clock().steady_us()) || (with_ == mutant::no_fence && status.leads)))
    return answer(q, attempt, [this, q, copy = by.shown(q->who)] {
      log_.read(q->who, q->least, copy, q->id, true);
      end(*q, copy.at);
      return true;
    });
  by.later(look_again_us, [this, &by, q, attempt, arrived_us] { serve_read(by, q, attempt, arrived_us); });
}

/// `take` says whether that was the answer.
void clients::answer(const asked& q, std::uint64_t attempt, std::function<bool()> take) {
  net_.answer([this, q, attempt, take = std::move(take)] {
    if (q->over || q->attempt != attempt || take()) return;
    time_.after(look_again_us, [this, q, attempt] {
      if (q->attempt == attempt) ask(q);
    });
  });
}

bool clients::take_outcome(question& q, const result<write_outcome>& outcome) {
  if (!outcome) {
    const bool on_its_way = outcome.error().message.find("may have happened") != std::string::npos;
    if (with_ != mutant::early_answer || !on_its_way || !q.value) return false;
    log_.promised(q.who, *q.value);
    end(q, 2);
    return true;
  }
  if (outcome->code == ec::not_ready) return false;  // the tenant has left that group
  if (q.what == question::kind::trespass && outcome->code == ec::ok) throw violation("a tenant has written to another one's collection");
  std::uint64_t change = 0;
  if (outcome->code == ec::ok && !q.batch.empty()) {
    if (outcome->items.size() != q.batch.size()) throw violation("a staged write is answered in part");
    for (std::size_t i = 0; i < q.batch.size(); ++i)
      if (const auto& item = outcome->items[i]; item.code == ec::ok) log_.acknowledged(q.who, q.least, change = item.seq.value, q.batch[i].first, q.batch[i].second);
    ++staged_;
  } else if (outcome->code == ec::ok && !outcome->items.empty() && outcome->items.front().code == ec::ok) {
    change = outcome->items.front().seq.value;
    log_.acknowledged(q.who, q.least, change, q.id, q.value);
  }
  end(q, change, &*outcome);
  return true;
}

void clients::end(question& q, std::uint64_t what, const write_outcome* outcome) {
  q.over = true;
  ++done_;
  for (const auto part : {static_cast<std::uint64_t>(time_.now_us()), what}) history_ = (history_ ^ part) * 1099511628211u;
  if (auto then = std::exchange(q.then, nullptr)) then(outcome);
}

}  // namespace waggle::sim
