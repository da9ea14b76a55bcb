#include "http/mail.h"

#include <curl/curl.h>
#include <algorithm>
#include <ctime>
#include <memory>
#include "base/authorities.h"
#include "base/base64.h"
#include "base/random.h"
#include "base/trace_context.h"

namespace ez::http {
namespace {

std::size_t read_mail(char* into, std::size_t size, std::size_t count, void* state) {
  auto& rest = *static_cast<std::string_view*>(state);
  const std::size_t taken = rest.copy(into, size * count);
  rest.remove_prefix(taken);
  return taken;
}

int mail_cancelled(void* cancel, curl_off_t, curl_off_t, curl_off_t, curl_off_t) {
  return static_cast<const Cancellation*>(cancel)->cancelled() ? 1 : 0;
}

}  // namespace

bool is_mail_address(std::string_view text) {
  return std::ranges::count(text, '@') == 1 && text.find_first_of("<>,\x7f") == text.npos &&
         std::ranges::none_of(text, [](unsigned char c) { return c <= ' '; });
}

std::string mail_message(const MailRoute& route, std::string_view subject, std::string_view text,
                         std::int64_t now_ms) {
  constexpr std::size_t kBytesALine = 57;
  const std::time_t seconds = now_ms / 1000;
  std::tm parts{};
  char date[40];
  std::strftime(date, sizeof date, "%a, %d %b %Y %H:%M:%S +0000", ::gmtime_r(&seconds, &parts));
  std::string out = "From: " + route.from + "\r\nTo:";
  for (const std::string& address : route.to)
    out.append(" ").append(address).append(&address == &route.to.back() ? "\r\n" : ",\r\n");
  out.append("Date: ").append(date).append("\r\nMessage-ID: <").append(span_id_text(system_random().next()));
  out.append(route.from.substr(route.from.find('@'))).append(">\r\nSubject: ");
  for (const char c : subject.substr(0, 200)) out.push_back(c >= ' ' && c <= '~' ? c : '?');
  out +=
      "\r\nMIME-Version: 1.0\r\nContent-Type: text/plain; charset=utf-8\r\n"
      "Content-Transfer-Encoding: base64\r\n\r\n";
  for (std::size_t at = 0; at < text.size(); at += kBytesALine)
    out += to_base64(text.substr(at, kBytesALine)) + "\r\n";
  return out;
}

Status send_mail(const MailRoute& route, std::string_view message, const Cancellation& cancel) {
  static const CURLcode initialised = ::curl_global_init(CURL_GLOBAL_DEFAULT);
  const std::unique_ptr<CURL, void (*)(CURL*)> owner(::curl_easy_init(), ::curl_easy_cleanup);
  CURL* curl = owner.get();
  if (initialised != CURLE_OK || curl == nullptr)
    return Error(Code::ServerUnreachable, "libcurl does not start");
  curl_slist* recipients = nullptr;
  for (const std::string& address : route.to) recipients = ::curl_slist_append(recipients, address.c_str());
  curl_easy_setopt(curl, CURLOPT_URL, route.url.c_str());
  curl_easy_setopt(curl, CURLOPT_MAIL_FROM, route.from.c_str());
  curl_easy_setopt(curl, CURLOPT_MAIL_RCPT, recipients);
  curl_easy_setopt(curl, CURLOPT_USE_SSL,
                   static_cast<long>(route.user.empty() ? CURLUSESSL_TRY : CURLUSESSL_ALL));
  if (!route.user.empty()) {
    curl_easy_setopt(curl, CURLOPT_USERNAME, route.user.c_str());
    curl_easy_setopt(curl, CURLOPT_PASSWORD, route.password.c_str());
  }
  if (const std::string trusted = trusted_authorities_file(); !trusted.empty())
    curl_easy_setopt(curl, CURLOPT_CAINFO, trusted.c_str());
  curl_easy_setopt(curl, CURLOPT_UPLOAD, 1L);
  curl_easy_setopt(curl, CURLOPT_READFUNCTION, read_mail);
  curl_easy_setopt(curl, CURLOPT_READDATA, &message);
  curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
  curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, static_cast<long>(route.timeout_ms));
  curl_easy_setopt(curl, CURLOPT_NOPROGRESS, 0L);
  curl_easy_setopt(curl, CURLOPT_XFERINFOFUNCTION, mail_cancelled);
  curl_easy_setopt(curl, CURLOPT_XFERINFODATA, &cancel);
  const CURLcode done = ::curl_easy_perform(curl);
  ::curl_slist_free_all(recipients);
  if (done == CURLE_OK) return {};
  long status = 0;
  curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
  if (status >= 500) return Error(Code::RequestInvalid, "it answers with status " + std::to_string(status));
  return Error(Code::ServerUnreachable, ::curl_easy_strerror(done));
}

}  // namespace ez::http
