#include "sandbox/tool_binary.h"

#include <algorithm>
#include <cstdint>
#include <fstream>
#include <ranges>

#include "sandbox/tool_versions.h"

namespace ez::agents {
namespace {

using BinaryPath = std::filesystem::path;

constexpr std::size_t kMaxBinaryLibraries = 64;
constexpr std::size_t kMaxBinaryFolders = 16;
constexpr std::size_t kMaxElfTableBytes = 8192;
constexpr std::size_t kMaxElfStringBytes = 4096;

// The numbers and offsets are those of the System V ABI. macOS has no <elf.h>.
class ElfFile {
 public:
  explicit ElfFile(const BinaryPath& path) {
    std::error_code failed;
    if (std::filesystem::is_regular_file(path, failed)) file_.open(path, std::ios::binary);
    header_ = bytes_at(0, kHeaderBytes);
  }

  struct Needs {
    std::string loader;
    std::vector<std::string> libraries;
    std::string folders;  // separated by colons
  };

  [[nodiscard]] bool is_elf() const { return header_.starts_with("\177ELF"); }

  [[nodiscard]] Needs needs() {
    Needs out;
    if (!header_.starts_with("\177ELF\2\1")) return out;
    const std::vector<Segment> all = segments();
    if (const auto loader = std::ranges::find(all, kLoader, &Segment::type); loader != all.end())
      out.loader = string_at(loader->offset);
    const auto dynamic = std::ranges::find(all, kDynamic, &Segment::type);
    if (dynamic == all.end()) return out;
    const std::string table =
        bytes_at(dynamic->offset, std::min<std::uint64_t>(dynamic->size, kMaxElfTableBytes));
    std::vector<std::pair<std::uint64_t, std::uint64_t>> entries;
    std::uint64_t strings = 0;
    for (std::size_t at = 0; number(table, at, 8) != 0; at += kDynamicEntryBytes) {
      const auto [tag, value] = entries.emplace_back(number(table, at, 8), number(table, at + 8, 8));
      for (const Segment& one : all) {
        if (tag == kStrings && one.type == kLoaded && value >= one.address && value - one.address < one.size)
          strings = value - one.address + one.offset;
      }
    }
    if (strings == 0) return out;
    for (const auto& [tag, value] : entries) {
      if (tag == kNeeded) out.libraries.push_back(string_at(strings + value));
      if (tag == kRpath || tag == kRunpath) out.folders = string_at(strings + value);
    }
    return out;
  }

 private:
  static constexpr std::size_t kHeaderBytes = 64, kSegmentBytes = 56, kDynamicEntryBytes = 16;
  static constexpr std::uint64_t kLoaded = 1, kDynamic = 2, kLoader = 3;                 // types of segments
  static constexpr std::uint64_t kNeeded = 1, kStrings = 5, kRpath = 15, kRunpath = 29;  // dynamic tags

  struct Segment {
    std::uint64_t type, offset, address, size;
  };

  // 0 beyond the end.
  static std::uint64_t number(std::string_view bytes, std::size_t at, std::size_t size) {
    std::uint64_t value = 0;
    for (const char byte : bytes.substr(std::min(at, bytes.size()), size) | std::views::reverse)
      value = value << 8U | static_cast<unsigned char>(byte);
    return value;
  }

  std::string bytes_at(std::uint64_t offset, std::size_t size) {
    std::string bytes(size, '\0');
    file_.clear();
    file_.seekg(static_cast<std::streamoff>(offset));
    file_.read(bytes.data(), static_cast<std::streamsize>(size));
    bytes.resize(static_cast<std::size_t>(file_.gcount()));
    return bytes;
  }

  std::string string_at(std::uint64_t offset) {
    const std::string bytes = bytes_at(offset, kMaxElfStringBytes);
    return bytes.substr(0, bytes.find('\0'));
  }

  std::vector<Segment> segments() {
    const std::string table =
        bytes_at(number(header_, 32, 8),
                 std::min<std::uint64_t>(number(header_, 56, 2) * kSegmentBytes, kMaxElfTableBytes));
    std::vector<Segment> all;
    for (std::size_t at = 0; at + kSegmentBytes <= table.size(); at += kSegmentBytes) {
      all.push_back({number(table, at, 4), number(table, at + 8, 8), number(table, at + 16, 8),
                     number(table, at + 32, 8)});
    }
    return all;
  }

  std::ifstream file_;
  std::string header_;
};

std::vector<BinaryPath> folders_of_runpath(std::string_view list, const BinaryPath& file) {
  std::vector<BinaryPath> folders;
  for (std::string word : words_between(list, ":")) {
    for (const std::string_view origin : {"$ORIGIN", "${ORIGIN}"}) {
      if (word.starts_with(origin)) word.replace(0, origin.size(), file.parent_path().string());
    }
    if (word.starts_with('/')) folders.push_back(BinaryPath(word).lexically_normal());
  }
  return folders;
}

}  // namespace

bool is_elf_file(const BinaryPath& file) { return ElfFile(file).is_elf(); }

std::vector<BinaryPath> libraries_of_binary(const BinaryPath& program,
                                            const std::function<bool(const BinaryPath&)>& is_at_hand) {
  std::vector<BinaryPath> files{program};
  std::vector<BinaryPath> folders;  // an RPATH also serves the libraries that are loaded after its file
  const auto add = [&](const BinaryPath& file) {
    if (files.size() <= kMaxBinaryLibraries && std::ranges::count(files, file) == 0 && is_elf_file(file))
      files.push_back(file);
  };
  for (std::size_t next = 0; next < files.size(); ++next) {
    const ElfFile::Needs needs = ElfFile(files[next]).needs();
    for (const BinaryPath& folder : folders_of_runpath(needs.folders, files[next])) {
      if (folders.size() < kMaxBinaryFolders && std::ranges::count(folders, folder) == 0 &&
          !is_at_hand(folder))
        folders.push_back(folder);
    }
    if (needs.loader.starts_with('/') && !is_at_hand(needs.loader)) add(needs.loader);
    for (const std::string& name : needs.libraries) {
      if (name.contains('/')) continue;
      // In each folder, since the order of the search depends on which file asks.
      for (const BinaryPath& folder : folders) add(folder / name);
    }
  }
  files.erase(files.begin());
  return files;
}

}  // namespace ez::agents
