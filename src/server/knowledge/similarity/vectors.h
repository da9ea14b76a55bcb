// Vectors of one signed byte a dimension, and the search among them.
#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string_view>

#include "knowledge/similarity/hit.h"

namespace ez::knowledge {

inline constexpr std::size_t kMaxDimensions = 4096;

// Keeps the direction; never all zeros. At least one value.
[[nodiscard]] std::string quantized(std::span<const float> values);
// Of two of the same size.
[[nodiscard]] double cosine(std::string_view a, std::string_view b);

// Small collections are searched whole. In large ones each vector has a sketch, the signs of a random
// rotation; all sketches are compared, then the vectors of the nearest. Many readers or one writer.
class VectorIndex {
 public:
  using Sketch = std::array<std::uint64_t, 14>;

  // A vector of another size than the first is left out, and finds nothing.
  void add(std::string id, std::string vector);
  void remove(const std::string& id);
  [[nodiscard]] std::vector<Hit> nearest(std::string_view query, std::size_t count) const;

 private:
  [[nodiscard]] Sketch sketch_of(std::string_view vector) const;

  std::vector<std::string> ids_;  // empty: removed
  std::vector<std::string> vectors_;
  std::vector<float> centre_;  // what a model's vectors have in common says nothing
  std::vector<Sketch> sketches_;
};

}  // namespace ez::knowledge
