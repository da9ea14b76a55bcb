#include "api/console.h"

#include <string>
#include <utility>

#include "base/check.h"
#include "base/sha256.h"

namespace ez::api {
namespace {

constexpr std::string_view kPage = "index.html";

// Every view has an address of its own; the page finds out what to show.
constexpr std::string_view kViews[] = {"/",
                                       "/runs",
                                       "/runs/{run}",
                                       "/runs/{run}/{view}",
                                       "/runs/{run}/{view}/{task}",
                                       "/waiting",
                                       "/terminal",
                                       "/oauth/authorize",
                                       "/pulls",
                                       "/triggers",
                                       "/start",
                                       "/start/{workflow}",
                                       "/agents",
                                       "/queues",
                                       "/schedules",
                                       "/plan",
                                       "/goal",
                                       "/health",
                                       "/costs",
                                       "/account",
                                       "/security",
                                       "/security/{view}",
                                       "/signin/{provider}"};

constexpr std::string_view kPolicy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; font-src 'self'; "
    "connect-src 'self'; manifest-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'; trusted-types 'none'";

std::string_view type_of(std::string_view path) {
  constexpr std::pair<std::string_view, std::string_view> kTypes[] = {
      {".html", "text/html; charset=utf-8"},
      {".js", "text/javascript; charset=utf-8"},
      {".css", "text/css; charset=utf-8"},
      {".svg", "image/svg+xml"},
      {".woff2", "font/woff2"},
      {".json", "application/json"}};
  for (const auto& [end, type] : kTypes) {
    if (path.ends_with(end)) return type;
  }
  return {};
}

std::string page_under(std::string_view prefix, std::string page) {
  constexpr std::string_view kLink = "\"/console/";
  for (std::size_t at = page.find(kLink); at != std::string::npos; at = page.find(kLink, at + 1))
    page.insert(at + 1, prefix);
  return page;
}

void give(const EmbeddedFile& file, const std::string& etag, const http::Request& request,
          http::Responder responder) {
  responder
      .header("Cache-Control", "no-cache")  // asked for again each time: a new ez has new pages
      .header("Vary", "Accept-Encoding")
      .header("Content-Security-Policy", kPolicy)
      .header("X-Frame-Options", "DENY")
      .header("Referrer-Policy", "no-referrer")
      .header("Cross-Origin-Opener-Policy", "same-origin")
      .header("Cross-Origin-Resource-Policy", "same-origin");
  if (file.path == kPage && !request.prefix.empty()) {
    responder.bytes(200, type_of(file.path), page_under(request.prefix, std::string(file.bytes)));
    return;
  }
  responder.header("ETag", etag);
  if (const auto known = request.headers.find("if-none-match"); known && http::list_contains(*known, etag)) {
    responder.empty(304);
    return;
  }
  const auto accepted = request.headers.find("accept-encoding");
  const bool compressed = accepted && http::list_contains(*accepted, "gzip");
  if (compressed) responder.header("Content-Encoding", "gzip");
  responder.bytes(200, type_of(file.path), std::string(compressed ? file.gzip : file.bytes));
}

void add(http::Router& router, std::string_view pattern, const EmbeddedFile& file) {
  http::Route route;
  route.method = http::Method::kGet;
  route.pattern = pattern;
  route.summary = "The console";
  route.body_limit = 0;
  route.handler = [&file, etag = "W/\"" + sha256_hex(file.bytes).substr(0, 20) + "\""](
                      http::Request& request, http::Responder responder) {
    give(file, etag, request, std::move(responder));
  };
  router.add(std::move(route));
}

}  // namespace

void add_console_routes(http::Router& router) {
  const EmbeddedFile* page = nullptr;
  for (const EmbeddedFile& file : console_files()) {
    if (file.path == kPage) {
      page = &file;
    } else if (!type_of(file.path).empty()) {
      add(router, "/console/" + std::string(file.path), file);
    }
  }
  EZ_CHECK(page != nullptr, "the console has no page");
  for (const std::string_view view : kViews) add(router, view, *page);
}

}  // namespace ez::api
