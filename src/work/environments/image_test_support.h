// Images made by tests: tar files with whatever names, kinds and links a test wants, and OCI layouts of them.
#pragma once

#include <archive_entry.h>
#include <gtest/gtest.h>
#include <zlib.h>

#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "base/json.h"
#include "base/sha256.h"

namespace ez::environments::testing_images {

namespace fs = std::filesystem;

struct File {
  std::string path;
  std::string text;  // of a file; what a link says
  unsigned type = AE_IFREG;
  unsigned mode = 0644;
  bool hard_link = false;
};
inline File folder(std::string path, unsigned mode = 0755) { return {std::move(path), "", AE_IFDIR, mode}; }
inline File link(std::string path, std::string to) { return {std::move(path), std::move(to), AE_IFLNK}; }
inline File hard_link(std::string path, std::string to) {
  return {std::move(path), std::move(to), AE_IFREG, 0644, true};
}

inline std::string text_of(const fs::path& path) {
  std::ostringstream out;
  out << std::ifstream(path, std::ios::binary).rdbuf();
  return out.str();
}
inline void write(const fs::path& path, const std::string& text) {
  fs::create_directories(path.parent_path());
  std::ofstream(path, std::ios::binary) << text;
}

// One header of a tar file (the GNU form), and what follows it in blocks.
inline std::string block(const std::string& path, char kind, unsigned mode, const std::string& text,
                         const std::string& target) {
  std::string out(512, '\0');
  const auto put = [&out](std::size_t at, const std::string& field) { out.replace(at, field.size(), field); };
  const auto octal = [](std::uint64_t value, int digits) {
    std::string field(static_cast<std::size_t>(digits), '0');
    for (std::size_t i = field.size(); i-- > 0; value /= 8) field[i] = static_cast<char>('0' + value % 8);
    return field;
  };
  put(0, path.substr(0, 100));
  put(100, octal(mode, 7));
  put(124, octal(text.size(), 11));
  put(136, octal(1'600'000'000, 11));
  put(148, "        ");
  out[156] = kind;
  put(157, target.substr(0, 100));
  put(257, std::string("ustar  "));
  unsigned sum = 0;
  for (const char c : out) sum += static_cast<unsigned char>(c);
  put(148, octal(sum, 6) + std::string(1, '\0'));
  out += text;
  out.resize((out.size() + 511) / 512 * 512);
  return out;
}

// The bytes of a tar file.
inline std::string tar(const std::vector<File>& files, bool gzip = false) {
  std::string out;
  for (const File& file : files) {
    const bool has_target = file.hard_link || file.type == AE_IFLNK;
    const char kind = file.hard_link          ? '1'
                      : file.type == AE_IFLNK ? '2'
                      : file.type == AE_IFCHR ? '3'
                      : file.type == AE_IFDIR ? '5'
                      : file.type == AE_IFIFO ? '6'
                                              : '0';
    if (file.path.size() > 100) out += block("././@LongLink", 'L', 0, file.path + std::string(1, '\0'), "");
    out += block(file.path, kind, file.mode, has_target ? "" : file.text, has_target ? file.text : "");
  }
  out.append(1024, '\0');
  if (!gzip) return out;
  std::string packed(out.size() + 1024, '\0');
  z_stream stream{};
  EXPECT_EQ(::deflateInit2(&stream, 6, Z_DEFLATED, 15 + 16, 8, Z_DEFAULT_STRATEGY), Z_OK);
  stream.next_in = reinterpret_cast<Bytef*>(out.data());
  stream.avail_in = static_cast<uInt>(out.size());
  stream.next_out = reinterpret_cast<Bytef*>(packed.data());
  stream.avail_out = static_cast<uInt>(packed.size());
  EXPECT_EQ(::deflate(&stream, Z_FINISH), Z_STREAM_END);
  packed.resize(stream.total_out);
  ::deflateEnd(&stream);
  return packed;
}

inline std::string digest(const std::string& bytes) { return "sha256:" + sha256_hex(bytes); }

// What a registry or a layout holds of one image, by digest.
struct Built {
  std::string manifest;
  std::string config;
  std::vector<std::string> layers;
  [[nodiscard]] Value descriptor(const std::string& bytes, const char* kind) const {
    return Value::Map{
        {"mediaType", kind}, {"digest", digest(bytes)}, {"size", static_cast<std::int64_t>(bytes.size())}};
  }
};
inline Built build(std::vector<std::string> layers, const std::string& architecture) {
  Built out;
  out.config = to_json(Value::Map{
      {"architecture", architecture},
      {"os", "linux"},
      {"config",
       Value::Map{{"Env", Value::List{"PATH=/usr/bin", "A=b=c"}}, {"WorkingDir", "/srv"}, {"User", "app"}}}});
  Value::List list;
  for (const std::string& layer : layers)
    list.push_back(out.descriptor(layer, "application/vnd.oci.image.layer.v1.tar+gzip"));
  out.manifest =
      to_json(Value::Map{{"schemaVersion", 2},
                         {"config", out.descriptor(out.config, "application/vnd.oci.image.config.v1+json")},
                         {"layers", std::move(list)}});
  out.layers = std::move(layers);
  return out;
}
inline std::vector<std::pair<std::string, std::string>> blobs(const Built& image) {
  std::vector<std::pair<std::string, std::string>> out = {{digest(image.manifest), image.manifest},
                                                          {digest(image.config), image.config}};
  for (const std::string& layer : image.layers) out.emplace_back(digest(layer), layer);
  return out;
}

// A folder that is gone with it.
struct Scratch {
  fs::path path = [] {
    std::string name = (fs::temp_directory_path() / "ez-image-XXXXXX").string();
    EXPECT_NE(::mkdtemp(name.data()), nullptr);
    return fs::path(name);
  }();
  ~Scratch() {
    std::error_code ignored;
    fs::remove_all(path, ignored);
  }
};

}  // namespace ez::environments::testing_images
