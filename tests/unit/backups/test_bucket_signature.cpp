// The examples that Amazon publishes for S3: docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-header-based-auth.html
#include <doctest/doctest.h>

#include "base/crypto.hpp"
#include "base/url.hpp"
#include "net/objects/request_signature.hpp"

using namespace waggle;
using namespace waggle::objects;

namespace {
constexpr signing_key key{"AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", "us-east-1"};
constexpr std::string_view date = "20130524T000000Z";

std::string sign(std::string_view method, std::string_view path, std::vector<std::pair<std::string, std::string>> query, std::vector<http_header> headers,
                 std::string_view body = {}) {
  const auto sha256 = sha256_hex(body);
  headers.push_back({"Host", "examplebucket.s3.amazonaws.com"});
  headers.push_back({"x-amz-date", std::string(date)});
  headers.push_back({"x-amz-content-sha256", sha256});
  return authorization({method, path, std::move(query), std::move(headers), sha256}, key, date);
}
constexpr std::string_view begin = "AWS4-HMAC-SHA256 Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request,SignedHeaders=";
}  // namespace

TEST_CASE("published signatures: part of an object") {
  CHECK(sign("GET", "/test.txt", {}, {{"Range", "bytes=0-9"}}) ==
        std::string(begin) + "host;range;x-amz-content-sha256;x-amz-date,Signature=f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41");
}

TEST_CASE("published signatures: an object with a name that has to be encoded") {
  const auto path = percent_encode("/test$file.text", "/");
  CHECK(path == "/test%24file.text");
  CHECK(sign("PUT", path, {}, {{"Date", "Fri, 24 May 2013 00:00:00 GMT"}, {"x-amz-storage-class", "REDUCED_REDUNDANCY"}}, "Welcome to Amazon S3.") ==
        std::string(begin) + "date;host;x-amz-content-sha256;x-amz-date;x-amz-storage-class,"
                             "Signature=98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd");
}

TEST_CASE("published signatures: queries") {
  const auto usual = std::string(begin) + "host;x-amz-content-sha256;x-amz-date,Signature=";
  CHECK(sign("GET", "/", {{"lifecycle", ""}}, {}) == usual + "fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543");
  CHECK(sign("GET", "/", {{"prefix", "J"}, {"max-keys", "2"}}, {}) == usual + "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7");
}

TEST_CASE("what is signed is what is sent") {
  CHECK(query_of({{"b", "a/b c"}, {"a", "\xc3\xbc&="}}) == "a=%C3%BC%26%3D&b=a%2Fb%20c");
  CHECK(date_of(1369353600'000) == date);
  CHECK(canonical_request({"GET", "/", {}, {{"X-Amz-B", "  two   words "}, {"Host", "h"}}, "x"}) == "GET\n/\n\nhost:h\nx-amz-b:two words\n\nhost;x-amz-b\nx");
}
