#include "knowledge/similarity/terms.h"

#include <algorithm>
#include <cmath>
#include <unordered_map>

#include "base/ascii.h"
#include "base/utf8.h"
#include "knowledge/similarity/vectors.h"

namespace ez::knowledge {
namespace {

constexpr std::size_t kMaxTerms = 160;
constexpr std::size_t kMaxWordBytes = 48;
constexpr std::size_t kFoldedSize = 256;
constexpr float kTitleExtra = 2;
constexpr float kNameCount = 3;

bool is_capital(std::uint32_t point) { return point >= 'A' && point <= 'Z'; }
bool is_small_letter(std::uint32_t point) { return point >= 'a' && point <= 'z'; }
// Scripts without spaces: each character is a word.
bool is_ideograph(std::uint32_t point) { return point >= 0x3040 && point <= 0xD7AF; }
bool is_in_word(std::uint32_t point) {
  return is_capital(point) || is_small_letter(point) || (point >= '0' && point <= '9') ||
         (point >= 0xC0 && point < 0x2000);
}

void add_word(std::vector<std::string>& words, std::string_view word) {
  static constexpr std::string_view kCommon[] = {
      "also", "an",   "and",  "are",  "as",     "at",   "be",   "but",   "by",   "can",   "do",   "does",
      "for",  "from", "has",  "have", "if",     "in",   "into", "is",    "it",   "its",   "my",   "no",
      "not",  "of",   "on",   "or",   "should", "so",   "that", "the",   "then", "there", "this", "to",
      "was",  "we",   "what", "when", "which",  "will", "with", "would", "you"};
  if (word.size() < 2 || word.size() > kMaxWordBytes) return;
  if (!std::binary_search(std::begin(kCommon), std::end(kCommon), word)) words.emplace_back(word);
}

// FNV-1a of the word without a common ending. Stored vectors depend on it.
std::uint32_t stem_hash(std::string_view word) {
  for (const std::string_view ending : {"ing", "ed", "es", "s", "e"}) {
    if (word.size() < ending.size() + 3 || !word.ends_with(ending) || word.ends_with("ss")) continue;
    word.remove_suffix(ending.size());
    break;
  }
  std::uint32_t hash = 2166136261U;
  for (const char c : word) hash = (hash ^ static_cast<unsigned char>(c)) * 16777619U;
  return hash;
}

}  // namespace

std::vector<std::string> words_of(std::string_view text) {
  std::vector<std::string> words;
  std::string name;
  std::size_t part = 0;  // where its last part begins
  std::uint32_t before = 0;
  while (!text.empty() || !name.empty()) {
    const std::uint32_t point = text.empty() ? ' ' : take_code_point(text);
    const bool ends_name = !is_in_word(point) && point != '_';
    if (!is_in_word(point) || (is_capital(point) && is_small_letter(before))) {
      add_word(words, std::string_view(name).substr(part));
      if (ends_name && part > 0) add_word(words, name);
      if (ends_name) name.clear();
      part = name.size();
    }
    if (is_ideograph(point)) append_utf8(words.emplace_back(), point);
    if (is_in_word(point)) append_utf8(name, is_capital(point) ? point - 'A' + 'a' : point);
    before = point;
  }
  return words;
}

Terms terms_of(std::string_view text, std::string_view names) {
  std::vector<std::pair<std::uint32_t, float>> counts;  // in the order of their first use
  std::unordered_map<std::uint32_t, std::size_t> places;
  const auto count = [&](std::string_view part, float each) {
    for (const std::string& word : words_of(part)) {
      const auto [place, added] = places.emplace(stem_hash(word), counts.size());
      if (added) counts.emplace_back(place->first, 0.0F);
      counts[place->second].second += each;
    }
  };
  count(text.substr(0, text.find('\n')), kTitleExtra);
  count(names, kNameCount);
  count(text, 1);
  if (counts.size() > kMaxTerms) {
    std::stable_sort(counts.begin(), counts.end(),
                     [](const auto& a, const auto& b) { return a.second > b.second; });
    counts.resize(kMaxTerms);
  }
  std::sort(counts.begin(), counts.end());
  float squares = 0;
  for (auto& [hash, weight] : counts) {
    weight = 1 + std::log(weight);
    squares += weight * weight;
  }
  Terms terms;
  for (const auto& [hash, weight] : counts)
    terms.push_back(
        {hash, static_cast<std::uint8_t>(std::lround(weight / std::sqrt(squares) * kWholeWeight))});
  return terms;
}

double overlap(const Terms& a, const Terms& b) {
  double sum = 0;
  auto other = b.begin();
  for (const Term& term : a) {
    while (other != b.end() && other->hash < term.hash) ++other;
    if (other != b.end() && other->hash == term.hash) sum += term.weight * other->weight;
  }
  return std::min(1.0, sum / (kWholeWeight * kWholeWeight));
}

std::string folded_vector(const Terms& terms) {
  std::vector<float> sums(kFoldedSize);
  for (const Term& term : terms) {
    std::uint64_t state = term.hash;
    for (int i = 0; i < 4; ++i) {  // in several places, so that one collision does not make two words one
      state = state * 6364136223846793005U + 1442695040888963407U;
      sums[(state >> 40) % kFoldedSize] += static_cast<float>(state >> 63 == 0 ? term.weight : -term.weight);
    }
  }
  return quantized(sums);
}

}  // namespace ez::knowledge
