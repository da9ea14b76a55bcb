#include "knowledge/similarity/vectors.h"

#include <algorithm>
#include <bit>
#include <cmath>

namespace ez::knowledge {
namespace {

constexpr std::size_t kComparedVectors = 1024;
constexpr std::size_t kSketchBits = 8 * sizeof(VectorIndex::Sketch);

std::int32_t dot_product(std::string_view a, std::string_view b) {
  constexpr std::size_t kBlock = 64;  // a loop of a fixed length is vectorized at -O2
  const auto* left = reinterpret_cast<const std::int8_t*>(a.data());
  const auto* right = reinterpret_cast<const std::int8_t*>(b.data());
  std::int32_t sum = 0;
  std::size_t at = 0;
  for (; at + kBlock <= a.size(); at += kBlock) {
    for (std::size_t i = 0; i < kBlock; ++i) sum += left[at + i] * right[at + i];
  }
  for (; at < a.size(); ++at) sum += left[at] * right[at];
  return sum;
}

std::vector<float> unit_vector(std::string_view vector) {
  const float length = std::sqrt(static_cast<float>(std::max(1, dot_product(vector, vector))));
  std::vector<float> unit(vector.size());
  for (std::size_t i = 0; i < unit.size(); ++i) unit[i] = static_cast<std::int8_t>(vector[i]) / length;
  return unit;
}

// Random signs, then the Walsh-Hadamard transform. The size is a power of two.
void rotate_randomly(std::vector<float>& values) {
  std::uint64_t state = 1;
  for (float& value : values) {
    state = state * 6364136223846793005U + 1442695040888963407U;
    if (state >> 63 != 0) value = -value;
  }
  float* const all = values.data();
  for (std::size_t half = 1, size = values.size(); half < size; half *= 2) {
    for (std::size_t block = 0; block < size; block += 2 * half) {
      for (std::size_t i = block; i < block + half; ++i) {
        const float other = all[i + half];
        all[i + half] = all[i] - other;
        all[i] += other;
      }
    }
  }
}

#if defined(__x86_64__)
[[gnu::target("popcnt")]]
#endif
std::vector<std::uint16_t>
distances_from(const VectorIndex::Sketch& query, std::span<const VectorIndex::Sketch> sketches) {
  std::vector<std::uint16_t> distances(sketches.size());
  for (std::size_t i = 0; i < sketches.size(); ++i) {
    int bits = 0;
#pragma GCC unroll 16
    for (std::size_t word = 0; word < kSketchBits / 64; ++word)
      bits += __builtin_popcountll(query[word] ^ sketches[i][word]);
    distances[i] = static_cast<std::uint16_t>(bits);
  }
  return distances;
}

}  // namespace

std::string quantized(std::span<const float> values) {
  float largest = 0;
  for (const float value : values) largest = std::max(largest, std::abs(value));
  std::string vector(values.size(), 1);
  for (std::size_t i = 0; i < values.size() && largest > 0; ++i)
    vector[i] = static_cast<char>(std::lround(values[i] / largest * 127));
  return vector;
}

double cosine(std::string_view a, std::string_view b) {
  return dot_product(a, b) / std::sqrt(std::max(1.0, 1.0 * dot_product(a, a) * dot_product(b, b)));
}

VectorIndex::Sketch VectorIndex::sketch_of(std::string_view vector) const {
  std::vector<float> values = unit_vector(vector);
  for (std::size_t i = 0; i < values.size(); ++i) values[i] -= centre_[i];
  values.resize(std::bit_ceil(std::max(kSketchBits, values.size())));
  rotate_randomly(values);
  rotate_randomly(values);  // after one, the padding makes bits repeat each other
  Sketch sketch{};
  for (std::size_t i = 0; i < kSketchBits; ++i) sketch[i / 64] |= std::uint64_t{values[i] > 0} << (i % 64);
  return sketch;
}

void VectorIndex::add(std::string id, std::string vector) {
  if (!vectors_.empty() && vector.size() != vectors_[0].size()) return;
  if (vectors_.size() < kComparedVectors) {
    const std::vector<float> unit = unit_vector(vector);
    centre_.resize(unit.size());
    for (std::size_t i = 0; i < unit.size(); ++i) centre_[i] += unit[i] / kComparedVectors;
  }
  ids_.push_back(std::move(id));
  vectors_.push_back(std::move(vector));
  while (vectors_.size() > kComparedVectors && sketches_.size() < vectors_.size())
    sketches_.push_back(sketch_of(vectors_[sketches_.size()]));
}

void VectorIndex::remove(const std::string& id) { std::replace(ids_.begin(), ids_.end(), id, std::string()); }

std::vector<Hit> VectorIndex::nearest(std::string_view query, std::size_t count) const {
  if (vectors_.empty() || query.size() != vectors_[0].size()) return {};
  const std::vector<std::uint16_t> distances = sketches_.empty()
                                                   ? std::vector<std::uint16_t>(vectors_.size())
                                                   : distances_from(sketch_of(query), sketches_);
  std::array<std::size_t, kSketchBits + 1> wanted{};  // by distance
  for (const std::uint16_t distance : distances) ++wanted[distance];
  std::size_t left = kComparedVectors;
  for (std::size_t& some : wanted) {
    some = std::min(some, left);
    left -= some;
  }
  std::vector<Hit> best;
  for (std::size_t i = 0; i < distances.size(); ++i) {
    if (wanted[distances[i]] == 0 || ids_[i].empty()) continue;
    --wanted[distances[i]];
    offer_hit(best, count, ids_[i], cosine(query, vectors_[i]));
  }
  return best;
}

}  // namespace ez::knowledge
