// Lists objects, and deletes them with or without their versions.
#include "net/objects/bucket.hpp"
#include "net/objects/xml_answer.hpp"

namespace waggle {

bucket::reply<object_store::listing> bucket::list(std::string prefix, std::string after) {
  question what{"GET", "", {{"list-type", "2"}, {"prefix", std::move(prefix)}}};
  if (!after.empty()) what.query.emplace_back("start-after", std::move(after));
  const auto answer = co_await ask(std::move(what));
  if (!answer) co_return answer.error();
  const auto xml = xml_of(answer->body);
  const auto page = xml.child("ListBucketResult");
  if (!page) co_return no_answer("the list of objects is unreadable: status " + std::to_string(answer->status));
  listing found{{}, page.child("IsTruncated").text().as_bool()};
  for (const auto one : page.children("Contents"))
    found.objects.push_back({one.child_value("Key"), one.child("Size").text().as_ullong()});
  co_return found;
}

bucket::reply<void> bucket::remove_small(std::string key) {
  question what{"DELETE", std::move(key)};
  const auto done = co_await ask(std::move(what));
  if (!done) co_return done.error();
  co_return result<void>();
}

bucket::reply<void> bucket::destroy(std::string key) {
  question plain{"DELETE", key};
  const auto deleted = co_await ask(std::move(plain));
  if (!deleted) co_return deleted.error();
  if (find_header(deleted->headers, "x-amz-delete-marker") != "true") co_return result<void>();
  question versions{"GET", "", {{"versions", ""}, {"prefix", key}}};
  const auto answer = co_await ask(std::move(versions));
  if (!answer) co_return answer.error();
  const auto xml = xml_of(answer->body);
  const auto page = xml.child("ListVersionsResult");
  if (!page) co_return no_answer("the list of versions is unreadable: status " + std::to_string(answer->status));
  for (const auto one : page.children()) {
    if (one.child_value("Key") != key) continue;
    question what{"DELETE", key, {{"versionId", one.child_value("VersionId")}}};
    if (const auto done = co_await ask(std::move(what)); !done) co_return done.error();
  }
  co_return result<void>();
}

}  // namespace waggle
