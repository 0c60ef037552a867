#include "tools/wagglectl/graph/line_editor.hpp"

#include <histedit.h>

#include <clocale>
#include <csignal>
#include <cstdio>
#include <new>
#include <utility>

namespace waggle::ctl {
namespace {
constexpr int history_lines = 1000;

volatile std::sig_atomic_t line_cancelled = 0;

char* prompt_of(EditLine* editor) {
  void* prompt = nullptr;
  el_get(editor, EL_CLIENTDATA, &prompt);
  return static_cast<std::string*>(prompt)->data();
}
}  // namespace

struct line_editor::library {
  std::unique_ptr<History, void (*)(History*)> past{history_init(), history_end};
  std::unique_ptr<EditLine, void (*)(EditLine*)> editor{el_init("wagglectl", stdin, stderr, stderr), el_end};
  std::string prompt;
};

line_editor::line_editor() {
  // Statements are UTF-8, and libedit drops the characters that the locale lacks.
  std::setlocale(LC_CTYPE, "C.UTF-8");
  library_ = std::make_unique<library>();
  if (!library_->past || !library_->editor) throw std::bad_alloc();
  EditLine* editor = library_->editor.get();
  HistEvent event;
  history(library_->past.get(), &event, H_SETSIZE, history_lines);
  history(library_->past.get(), &event, H_SETUNIQUE, 1);
  el_set(editor, EL_CLIENTDATA, &library_->prompt);
  el_set(editor, EL_PROMPT, prompt_of);
  el_set(editor, EL_EDITOR, "emacs");
  el_set(editor, EL_SIGNAL, 1);
  el_set(editor, EL_HIST, history, library_->past.get());
  // Without a binding, the tabs of pasted text would be dropped.
  el_set(editor, EL_BIND, "^I", "ed-insert", nullptr);
  el_set(editor, EL_BIND, "^R", "em-inc-search-prev", nullptr);
  el_set(editor, EL_BIND, "^W", "ed-delete-prev-word", nullptr);
  el_set(editor, EL_BIND, "\\e[3~", "ed-delete-next-char", nullptr);
}

line_editor::~line_editor() = default;

line_editor::status line_editor::read(std::string prompt, std::string& line) {
  library_->prompt = std::move(prompt);
  struct sigaction action{};
  struct sigaction before{};
  action.sa_handler = [](int) { line_cancelled = 1; };
  line_cancelled = 0;
  ::sigaction(SIGINT, &action, &before);
  int count = 0;
  const char* typed = el_gets(library_->editor.get(), &count);
  ::sigaction(SIGINT, &before, nullptr);
  if (line_cancelled != 0) return status::cancelled;
  if (typed == nullptr || count <= 0) return status::end;
  line = typed;
  if (line.ends_with('\n')) line.pop_back();
  HistEvent event;
  if (!line.empty()) history(library_->past.get(), &event, H_ENTER, line.c_str());
  return status::line;
}

}  // namespace waggle::ctl
