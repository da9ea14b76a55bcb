#include "runners/programs/usage_limit.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <vector>

#include "base/formatted.h"
#include "base/rfc3339.h"
#include "orchestration/time/time_zone.h"
#include "sandbox/files.h"

namespace ez::agents {
namespace {

using orchestration::TimeZone;

constexpr std::size_t kLastLines = 5;
constexpr std::size_t kMaxNotice = 4'000;
constexpr std::size_t kMaxWords = 14;  // after "resets", in which a time is looked for
constexpr std::int64_t kDay = 86'400;

// How a notice begins, in small letters. "5-hour limit reached" and its kin are found by their end.
constexpr std::array<std::string_view, 9> kOpenings{
    "you've ",        "you have ",          "you exceeded ",         "you're out of ", "you are out of ",
    "quota exceeded", "claude usage limit", "claude ai usage limit", "usage limit"};
constexpr std::array<std::string_view, 12> kEvents{
    "hit your", "hit the",       "reached your",   "exhausted your", "exceeded your",      "used up your",
    "used all", "limit reached", "limit exceeded", "quota exceeded", "out of extra usage", "out of credits"};
constexpr std::array<std::string_view, 7> kSubjects{"limit",       "quota",   "capacity on",     "allowance",
                                                    "extra usage", "credits", "premium requests"};
// Limits of other kinds, which no waiting lifts.
constexpr std::array<std::string_view, 9> kOthers{"context",    "token limit",  "turn limit",
                                                  "max turns",  "budget",       "disk limit",
                                                  "time limit", "output limit", "memory limit"};
constexpr std::array<std::string_view, 6> kAnchors{"reset",           "try again", "regain access",
                                                   "available again", "again in",  "again at"};
constexpr std::array<std::string_view, 12> kMonths{"january",   "february", "march",    "april",
                                                   "may",       "june",     "july",     "august",
                                                   "september", "october",  "november", "december"};
constexpr std::array<std::string_view, 14> kFillers{"s",    "at",    "on",    "in", "after", "the", "will",
                                                    "your", "limit", "every", "by", "of",    "is",  "when"};

template <std::size_t N>
bool has_any(std::string_view text, const std::array<std::string_view, N>& words) {
  return std::any_of(words.begin(), words.end(),
                     [&](std::string_view word) { return text.find(word) != std::string_view::npos; });
}

bool is_digit(char c) { return c >= '0' && c <= '9'; }
bool is_letter(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z'); }

// The straight apostrophe for the curved one.
std::string straight(std::string_view text) {
  std::string out(text);
  constexpr std::string_view kCurved = "\xe2\x80\x99";
  for (std::size_t at = out.find(kCurved); at != std::string::npos; at = out.find(kCurved, at))
    out.replace(at, kCurved.size(), "'");
  return out;
}

// That, in small letters.
std::string plain(std::string_view text) {
  std::string out = straight(text);
  for (char& c : out) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return out;
}

// Without bullets and words such as "Error:" before the sentence.
std::string_view without_prefix(std::string_view line) {
  for (int i = 0; i < 4; ++i) {
    while (!line.empty() && !is_letter(line.front()) && !is_digit(line.front())) line.remove_prefix(1);
    const std::size_t colon = line.find(": ");
    if (colon > 30) break;
    line.remove_prefix(colon + 2);
  }
  return line;
}

// "5-hour limit reached ∙ resets 3pm".
bool names_a_limit_reached(std::string_view line) {
  const std::size_t at = line.find("limit reached");
  return at <= 30;
}

struct When {
  std::int64_t duration_ms = -1;
  int year = 0, month = 0, day = 0;
  int hour = -1, minute = 0;
  bool tomorrow = false;
  std::string zone;
  [[nodiscard]] bool any() const { return duration_ms >= 0 || hour >= 0 || day > 0 || tomorrow; }
};

struct Word {
  std::string text;   // small letters, without marks around it
  std::string given;  // as it stands there
  bool ends_sentence = false;
};

std::vector<Word> words_of(std::string_view text) {
  std::vector<Word> out;
  std::size_t at = 0;
  while (at < text.size() && out.size() < kMaxWords) {
    const std::size_t end = std::min(text.find_first_of(" ,\t\n", at), text.size());
    std::string_view word = text.substr(at, end - at);
    at = end + 1;
    const auto inner = [](char c) { return is_letter(c) || is_digit(c); };
    const bool ends = !word.empty() && word.find_last_of('.') != std::string_view::npos &&
                      word.find_last_of('.') + 3 >= word.size() && !is_digit(word.back());
    while (!word.empty() && !inner(word.front())) word.remove_prefix(1);
    while (!word.empty() && !inner(word.back())) word.remove_suffix(1);
    if (!word.empty()) out.push_back({plain(word), std::string(word), ends});
    if (word.empty() && ends && !out.empty()) out.back().ends_sentence = true;
  }
  return out;
}

int number_of(std::string_view text) {
  int value = -1;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  return error == std::errc() && end == text.data() + text.size() ? value : -1;
}

std::int64_t unit_ms(std::string_view unit) {
  if (unit == "ms") return 1;
  if (unit.starts_with("w")) return 7 * kDay * 1000;
  if (unit.starts_with("d")) return kDay * 1000;
  if (unit.starts_with("h")) return 3'600'000;
  if (unit.starts_with("mo")) return 0;
  if (unit.starts_with("m")) return 60'000;
  if (unit.starts_with("s")) return 1000;
  return 0;
}

// "8h44m7s", "4.2s"; -1 when it is none.
std::int64_t compact_ms(std::string_view text) {
  std::int64_t sum = 0;
  if (text.empty() || !is_digit(text.front())) return -1;
  while (!text.empty()) {
    double value = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (error != std::errc() || value > 1e6) return -1;
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    const std::size_t letters =
        static_cast<std::size_t>(std::find_if_not(text.begin(), text.end(), is_letter) - text.begin());
    const std::string_view unit = text.substr(0, letters);
    if (unit != "d" && unit != "h" && unit != "m" && unit != "s" && unit != "ms") return -1;
    sum += static_cast<std::int64_t>(value * static_cast<double>(unit_ms(unit)));
    text.remove_prefix(letters);
  }
  return sum;
}

int month_of(std::string_view text) {
  for (std::size_t i = 0; i < kMonths.size(); ++i) {
    if (text == kMonths[i] || text == kMonths[i].substr(0, 3) || (i == 8 && text == "sept"))
      return static_cast<int>(i) + 1;
  }
  return 0;
}

// "8pm", "12:50am", "15:05", and "3:05" before "PM".
bool take_time(std::string_view text, std::string_view next, When& when) {
  std::string_view half = next == "am" || next == "pm" ? next : std::string_view();
  if (text.ends_with("am") || text.ends_with("pm")) {
    half = text.substr(text.size() - 2);
    text.remove_suffix(2);
  }
  const std::size_t colon = text.find(':');
  if (colon == std::string_view::npos && half.empty()) return false;
  const int hour = number_of(text.substr(0, colon));
  const int minute = colon == std::string_view::npos ? 0 : number_of(text.substr(colon + 1, 2));
  if (hour < 0 || hour > 23 || minute < 0 || minute > 59 || (!half.empty() && (hour == 0 || hour > 12)))
    return false;
  when.hour = half.empty() ? hour : hour % 12 + (half == "pm" ? 12 : 0);
  when.minute = minute;
  return true;
}

// "2026-10-12", "10/12/2026".
bool take_date(std::string_view text, When& when) {
  const char mark = text.size() == 10 && text[4] == '-' ? '-' : '/';
  const std::size_t first = text.find(mark);
  const std::size_t second = first == std::string_view::npos ? first : text.find(mark, first + 1);
  if (second == std::string_view::npos) return false;
  const int a = number_of(text.substr(0, first));
  const int b = number_of(text.substr(first + 1, second - first - 1));
  const int c = number_of(text.substr(second + 1));
  if (a < 0 || b < 0 || c < 0) return false;
  when.year = mark == '-' ? a : c;
  when.month = mark == '-' ? b : a;
  when.day = mark == '-' ? c : b;
  return true;
}

When read_when(const std::vector<Word>& words) {
  When when;
  int unknown = 0;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& text = words[i].text;
    const std::string_view next =
        i + 1 < words.size() ? std::string_view(words[i + 1].text) : std::string_view();
    const int number = number_of(text);
    if (const std::int64_t whole = compact_ms(text); whole >= 0) {
      when.duration_ms = std::max<std::int64_t>(0, when.duration_ms) + whole;
    } else if (number >= 0 && number < 100'000 && unit_ms(next) > 0 && month_of(next) == 0 && next != "sat" &&
               next != "sun" && next != "mon" && next != "wed") {
      when.duration_ms = std::max<std::int64_t>(0, when.duration_ms) + number * unit_ms(next);
      ++i;
    } else if (take_time(text, next, when)) {
      if (next == "am" || next == "pm") ++i;
    } else if (number >= 2000 && number < 3000) {
      when.year = number;
    } else if (const int month = month_of(text); month > 0) {
      when.month = month;
    } else if (is_digit(text[0]) && take_date(text, when)) {
    } else if (const int day =
                   number_of(std::string_view(text).substr(0, text.find_first_not_of("0123456789")));
               day >= 1 && day <= 31 && when.day == 0 && (when.month > 0 || month_of(next) > 0)) {
      when.day = day;
    } else if (text == "tomorrow") {
      when.tomorrow = true;
    } else if (text == "utc" || text == "gmt") {
      when.zone = "UTC";
    } else if (text.find('/') != std::string::npos && orchestration::is_zone_name(words[i].given)) {
      when.zone = words[i].given;
    } else if (std::find(kFillers.begin(), kFillers.end(), text) == kFillers.end()) {
      if (when.any() || ++unknown > 3) break;
    }
    if (when.any() && words[std::min(i, words.size() - 1)].ends_sentence) break;
  }
  return when;
}

TimeZone zone_of(const std::string& name) {
  // Without a name it is what the program sees of this machine.
  return name.empty() ? TimeZone::of_machine() : TimeZone::named(name).value_or(TimeZone());
}

std::optional<std::int64_t> midnight_of(int year, int month, int day) {
  const auto ms = parse_rfc3339(formatted("{:04}-{:02}-{:02}T00:00:00Z", year, month, day));
  return ms.transform([](std::int64_t at_ms) { return at_ms / 1000; });
}

std::optional<std::int64_t> instant_ms(const When& when, std::int64_t now_ms) {
  if (when.duration_ms >= 0) return now_ms + when.duration_ms;
  const TimeZone zone = zone_of(when.zone);
  const std::int64_t now = now_ms / 1000;
  const std::int64_t today = zone.to_wall(now) / kDay * kDay;
  const std::int64_t time = when.hour < 0 ? 0 : when.hour * 3'600 + when.minute * 60;
  std::int64_t instant = 0;
  if (when.day > 0) {
    int year = when.year;
    for (int ahead = 0; year == 0 && ahead < 2; ++ahead) {
      // Without a year the next such day, unless it was a moment ago.
      const int candidate = static_cast<int>(1970 + today / (365 * kDay + kDay / 4)) + ahead;
      const auto midnight = midnight_of(candidate, when.month, when.day);
      if (midnight && (*midnight + time > today - 30 * kDay || ahead == 1)) year = candidate;
    }
    const auto midnight = midnight_of(year, when.month, when.day);
    if (!midnight) return std::nullopt;
    instant = zone.to_instant(*midnight + time);
  } else {
    instant = zone.to_instant(today + time + (when.tomorrow ? kDay : 0));
    if (instant <= now - 3'600) instant = zone.to_instant(today + kDay + time);
  }
  return instant <= now ? now_ms + kPastLimitMs : instant * 1000;
}

}  // namespace

std::optional<std::int64_t> find_reset_ms(std::string_view text, std::int64_t now_ms) {
  // "Claude AI usage limit reached|1735689600"
  if (const std::size_t bar = text.find('|'); bar != std::string_view::npos) {
    std::int64_t seconds = 0;
    const std::string_view rest = text.substr(bar + 1);
    std::from_chars(rest.data(), rest.data() + rest.size(), seconds);
    if (seconds > 100'000'000'000) seconds /= 1000;
    if (seconds > 1'500'000'000) return std::max(seconds * 1000, now_ms + kPastLimitMs);
  }
  const std::string small = plain(text);
  const std::string given = straight(text);
  for (std::size_t at = 0; at < small.size(); ++at) {
    for (const std::string_view anchor : kAnchors) {
      if (std::string_view(small).substr(at, anchor.size()) != anchor) continue;
      const std::size_t after = at + anchor.size();
      const std::size_t end = std::min(small.size(), after + 200);
      const std::string_view rest = std::string_view(given).substr(after, end - after);
      for (const Word& word : words_of(rest)) {
        if (word.given.size() > 10 && word.given[4] == '-' && parse_rfc3339(word.given))
          return std::max(*parse_rfc3339(word.given), now_ms + 1);
      }
      const When when = read_when(words_of(rest));
      if (when.any()) return instant_ms(when, now_ms);
    }
  }
  return std::nullopt;
}

std::optional<UsageLimit> find_usage_limit(std::string_view said, bool failed, std::int64_t now_ms) {
  std::string after;  // what stands below the line, for a time that the next one names
  for (std::size_t lines = 0; lines < kLastLines && !said.empty();) {
    const std::size_t newline = said.find_last_of('\n');
    const std::string_view line = newline == std::string_view::npos ? said : said.substr(newline + 1);
    said = newline == std::string_view::npos ? std::string_view() : said.substr(0, newline);
    if (line.find_first_not_of(" \t\r") == std::string_view::npos) continue;
    ++lines;
    if (line.size() > kMaxNotice) continue;
    const std::string small = plain(line);
    const std::string_view sentence = without_prefix(small);
    const std::string with_next = std::string(line) + "\n" + after;
    after = with_next.substr(0, kMaxNotice);
    if (!has_any(small, kEvents) || !has_any(small, kSubjects) || has_any(small, kOthers)) continue;
    const bool opens = names_a_limit_reached(sentence) ||
                       std::any_of(kOpenings.begin(), kOpenings.end(),
                                   [&](std::string_view opening) { return sentence.starts_with(opening); });
    const auto reset = find_reset_ms(with_next, now_ms);
    // What a short rate is exceeded by is gone when somebody asks again.
    const bool is_rate = small.find("rate limit") != std::string::npos;
    if (!(opens && !is_rate) && !(failed && reset)) continue;
    std::string words(line.substr(line.find_first_not_of(" \t")));
    while (!words.empty() && (words.back() == '\r' || words.back() == ' ')) words.pop_back();
    return UsageLimit{std::move(words), std::max(reset.value_or(now_ms + kUnknownLimitMs), now_ms + 1'000)};
  }
  return std::nullopt;
}

}  // namespace ez::agents
