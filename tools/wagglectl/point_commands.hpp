#pragma once
// `wagglectl query` and `upsert`.
#include "tools/wagglectl/commands.hpp"

namespace CLI {
class App;
}

namespace waggle::ctl {

/// The parser keeps the addresses of its members.
class point_commands {
 public:
  explicit point_commands(CLI::App& app);
  point_commands(const point_commands&) = delete;
  point_commands& operator=(const point_commands&) = delete;

  [[nodiscard]] bool parsed() const;
  outcome<exit_code> run(command_context& context) const;

 private:
  void add_query(CLI::App& app);
  void add_upsert(CLI::App& app);
  outcome<std::string> query_body(console& io) const;
  outcome<exit_code> run_upsert(command_context& context) const;

  CLI::App* query_ = nullptr;
  CLI::App* upsert_ = nullptr;
  std::string collection_, text_, vector_, filter_, mode_, using_, group_by_, points_;
  std::vector<std::string> fields_;
  std::optional<std::uint32_t> limit_, offset_, ef_, group_size_, chunk_size_;
  std::optional<double> alpha_, threshold_, diversity_;
  bool exact_ = false, rerank_ = false, with_vectors_ = false;
};

}  // namespace waggle::ctl
