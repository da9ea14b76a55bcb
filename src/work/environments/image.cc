#include "environments/image.h"

#include <archive.h>
#include <archive_entry.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "base/json.h"
#include "base/sha256.h"
#include "environments/image_name.h"
#include "environments/image_parts.h"
#include "environments/registry.h"

namespace ez::environments {
namespace {

constexpr int kMaxIndexes = 4;  // one within the other
constexpr std::size_t kMaxLayers = 500;
constexpr std::size_t kReadBytes = 256 * 1024;

Error wrong(std::string why) { return Error(Code::InvalidArgument, std::move(why)); }

bool is_on_disk(std::string_view name) { return name.starts_with('/') || name.starts_with('.'); }

// As images call this machine's processor.
std::string architecture() {
  utsname machine{};
  ::uname(&machine);
  const std::string name = machine.machine;
  if (name == "x86_64") return "amd64";
  if (name == "aarch64") return "arm64";
  return name.starts_with("armv") ? "arm" : name;
}

std::vector<std::string> texts(const Value* list) {
  std::vector<std::string> out;
  if (list == nullptr || !list->is_list()) return out;
  for (const Value& one : list->as_list()) {
    if (one.is_string()) out.push_back(one.as_string());
  }
  return out;
}

std::string joined(const std::vector<std::string>& all) {
  std::string out;
  for (const std::string& one : all) out += (out.empty() ? "" : ", ") + one;
  return out;
}

class RegistryParts final : public Image::Parts {
 public:
  RegistryParts(ImageName name, const ImageRequest& request)
      : registry_(std::move(name), request.site, request.sign_ins, request.cancelled),
        file_(request.scratch + "/layer") {}
  Result<std::optional<std::string>> text(const std::string& name) override {
    EZ_ASSIGN(std::string out, registry_.small_blob(digest_of(name)));
    return std::optional(std::move(out));
  }
  Result<std::optional<std::string>> manifest(const std::string& reference) override {
    EZ_ASSIGN(std::string out, registry_.manifest(reference));
    return std::optional(std::move(out));
  }
  Result<std::string> file(const std::string& name, std::uint64_t bytes) override {
    EZ_TRY(registry_.blob(digest_of(name), bytes, file_));
    return file_;
  }

 private:
  static std::string digest_of(const std::string& name) {
    return "sha256:" + name.substr(name.rfind('/') + 1);
  }
  Registry registry_;
  const std::string file_;
};

// The digest of a file, or of what it holds when it is compressed.
Result<std::string> digest_of_file(const std::string& path, bool uncompressed) {
  const std::unique_ptr<archive, int (*)(archive*)> reader(::archive_read_new(), ::archive_read_free);
  if (uncompressed) {
    ::archive_read_support_filter_gzip(reader.get());
    ::archive_read_support_filter_zstd(reader.get());
  }
  ::archive_read_support_format_raw(reader.get());
  ::archive_read_support_format_empty(reader.get());
  Sha256 hash;
  archive_entry* entry = nullptr;
  int got = ::archive_read_open_filename(reader.get(), path.c_str(), kReadBytes);
  if (got == ARCHIVE_OK) got = ::archive_read_next_header(reader.get(), &entry);
  while (got == ARCHIVE_OK) {
    const void* bytes = nullptr;
    std::size_t size = 0;
    std::int64_t offset = 0;
    got = ::archive_read_data_block(reader.get(), &bytes, &size, &offset);
    if (got == ARCHIVE_OK) hash.update({static_cast<const char*>(bytes), size});
  }
  if (got != ARCHIVE_EOF) return wrong("a layer cannot be read");
  return "sha256:" + hash.finish_hex();
}

}  // namespace

class Image::Impl {
 public:
  explicit Impl(const ImageRequest& request) : request_(request) {}

  Status find() {
    if (is_on_disk(request_.name)) {
      const std::string path =
          request_.name.starts_with('/') ? request_.name : request_.folder + "/" + request_.name;
      EZ_ASSIGN(parts_, parts_on_disk(path, request_.scratch));
      EZ_ASSIGN(const auto index, parts_->text("index.json"));
      if (index) return read_manifest(*index, "");
      EZ_ASSIGN(const auto saved, parts_->text("manifest.json"));
      if (saved) return read_saved(*saved);
      return wrong("it is neither an OCI layout nor a file of `docker save`");
    }
    EZ_ASSIGN(const ImageName name, parse_image_name(request_.name));
    parts_ = std::make_unique<RegistryParts>(name, request_);
    EZ_ASSIGN(const auto text, parts_->manifest(name.reference()));
    return read_manifest(*text, name.digest);
  }

  Result<ImageCounts> unpack(const std::string& folder) {
    EZ_ASSIGN(ImageFolder out, ImageFolder::open(folder, request_.bounds));
    for (std::size_t i = 0; i < layers_.size(); ++i) {
      const Layer& layer = layers_[i];
      if (request_.tell) {
        request_.tell("image " + request_.name + ": layer " + std::to_string(i + 1) + " of " +
                      std::to_string(layers_.size()));
      }
      EZ_ASSIGN(const std::string file, parts_->file(layer.name, layer.bytes));
      EZ_ASSIGN(const std::string digest, digest_of_file(file, layer.uncompressed));
      if (digest != layer.digest)
        return wrong("layer " + std::to_string(i + 1) + " is damaged: its digest is another");
      EZ_TRY(out.add_layer(file, request_.cancelled));
      if (file.starts_with(request_.scratch + "/")) ::unlink(file.c_str());
    }
    return out.counts();
  }

  std::string digest;
  ImageSettings settings;

 private:
  struct Layer {
    std::string name;
    std::string digest;
    std::uint64_t bytes = 0;
    bool uncompressed = false;  // the digest is of what the file holds
  };

  // Follows indexes down to the manifest for this machine. `expected`: of `text`; empty: not known.
  Status read_manifest(std::string text, std::string expected) {
    for (int depth = 0; depth < kMaxIndexes; ++depth) {
      const std::string own = "sha256:" + sha256_hex(text);
      if (!expected.empty() && own != expected)
        return wrong("its manifest is damaged: its digest is another");
      const auto read = parse_json(text);
      if (!read.ok()) return wrong("its manifest is no JSON");
      const Value* among = read->find("manifests");
      if (among == nullptr) {
        digest = own;
        return read_layers(*read);
      }
      EZ_ASSIGN(expected, choose(*among));
      EZ_ASSIGN(auto next, parts_->manifest(expected));
      if (!next) return wrong("it lacks its own manifest " + expected);
      text = std::move(*next);
    }
    return wrong("its manifests lead from one to the next without end");
  }

  static Result<std::string> choose(const Value& among) {
    std::vector<std::string> fitting;
    std::vector<std::string> names;
    std::vector<std::string> others;
    const std::string wanted = architecture();
    bool by_platform = false;
    bool named = false;
    for (const Value& one : among.is_list() ? among.as_list() : Value::List()) {
      const std::string at(one.string_or("digest", ""));
      if (!is_image_digest(at)) return wrong("its index has a malformed digest");
      if (const Value* platform = one.find("platform"); platform != nullptr) {
        const std::string os(platform->string_or("os", ""));
        const std::string processor(platform->string_or("architecture", ""));
        if (os == "unknown") continue;  // a statement about another one, not an image
        by_platform = true;
        if (os != "linux" || processor != wanted) {
          others.push_back(os + "/" + processor);
          continue;
        }
      }
      fitting.push_back(at);
      const Value* notes = one.find("annotations");
      const std::string_view name =
          notes == nullptr ? "" : notes->string_or("org.opencontainers.image.ref.name", "");
      named = named || !name.empty();
      names.emplace_back(name.empty() ? at : name);
    }
    if (fitting.empty())
      return wrong("it is not made for linux/" + wanted +
                   (others.empty() ? "" : ", but for " + joined(others)));
    const bool one =
        std::all_of(fitting.begin(), fitting.end(), [&](const auto& at) { return at == fitting[0]; });
    if (!one && (named || !by_platform))
      return wrong("it holds several images: " + joined(names) +
                   "; save the one that is meant into a file of its own");
    return fitting[0];
  }

  Status read_layers(const Value& manifest) {
    const Value* config = manifest.find("config");
    const Value* layers = manifest.find("layers");
    if (config == nullptr || layers == nullptr || !layers->is_list())
      return wrong("its manifest is of a kind that is not known here; build or push it anew");
    const std::string at(config->string_or("digest", ""));
    if (!is_image_digest(at)) return wrong("its manifest has a malformed digest");
    EZ_ASSIGN(const auto text, parts_->text(blob_name(at)));
    if (!text || "sha256:" + sha256_hex(*text) != at) return wrong("its configuration is missing or damaged");
    for (const Value& one : layers->as_list()) {
      Layer layer;
      layer.digest = one.string_or("digest", "");
      const std::string_view kind = one.string_or("mediaType", "");
      if (!is_image_digest(layer.digest)) return wrong("its manifest has a malformed digest");
      if (kind.find("encrypted") != std::string_view::npos) return wrong("its layers are encrypted");
      if (kind.find("layer") == std::string_view::npos && kind.find("rootfs") == std::string_view::npos)
        return wrong("it is no image of a container (" + std::string(kind.substr(0, 100)) + ")");
      layer.name = blob_name(layer.digest);
      layer.bytes = static_cast<std::uint64_t>(std::max<std::int64_t>(0, one.int_or("size", 0)));
      layers_.push_back(std::move(layer));
    }
    return read_settings(*text);
  }

  Status read_saved(const std::string& text) {
    const auto read = parse_json(text);
    if (!read.ok() || !read->is_list() || read->as_list().empty())
      return wrong("its manifest.json is malformed");
    if (read->as_list().size() > 1) {
      std::vector<std::string> names;
      for (const Value& one : read->as_list()) {
        for (const std::string& tag : texts(one.find("RepoTags"))) names.push_back(tag);
      }
      return wrong("it holds several images: " + joined(names) +
                   "; save the one that is meant into a file of its own");
    }
    const Value& image = read->as_list()[0];
    EZ_ASSIGN(const auto config, parts_->text(std::string(image.string_or("Config", ""))));
    const auto known = config ? parse_json(*config) : Result<Value>(wrong(""));
    if (!known.ok()) return wrong("its configuration is missing or damaged");
    digest = "sha256:" + sha256_hex(*config);
    const Value* files = known->find("rootfs");
    const std::vector<std::string> digests =
        files == nullptr ? texts(nullptr) : texts(files->find("diff_ids"));
    const std::vector<std::string> names = texts(image.find("Layers"));
    if (digests.size() != names.size()) return wrong("its configuration names other layers than it has");
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (!is_image_digest(digests[i])) return wrong("its configuration has a malformed digest");
      layers_.push_back({names[i], digests[i], request_.bounds.bytes, true});
    }
    return read_settings(*config);
  }

  Status read_settings(const std::string& text) {
    if (layers_.size() > kMaxLayers)
      return wrong("it has more than " + std::to_string(kMaxLayers) + " layers");
    const auto read = parse_json(text);
    if (!read.ok()) return wrong("its configuration is no JSON");
    const std::string os(read->string_or("os", "linux"));
    const std::string processor(read->string_or("architecture", architecture()));
    if (os != "linux" || processor != architecture())
      return wrong("it is made for " + os + "/" + processor + ", and this machine is linux/" +
                   architecture());
    const Value* wishes = read->find("config");
    if (wishes == nullptr) return {};
    settings.directory = wishes->string_or("WorkingDir", "");
    settings.user = wishes->string_or("User", "");
    for (const std::string& one : texts(wishes->find("Env"))) {
      const std::size_t equals = one.find('=');
      if (equals != 0 && equals != std::string::npos && one.find('\0') == std::string::npos)
        settings.environment.emplace_back(one.substr(0, equals), one.substr(equals + 1));
    }
    return {};
  }

  const ImageRequest request_;
  std::unique_ptr<Parts> parts_;
  std::vector<Layer> layers_;
};

Image::Image(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Image::Image(Image&&) noexcept = default;
Image::~Image() = default;
const std::string& Image::digest() const { return impl_->digest; }
const ImageSettings& Image::settings() const { return impl_->settings; }

Result<Image> Image::find(const ImageRequest& request) {
  auto impl = std::make_unique<Impl>(request);
  if (const Status found = impl->find(); !found.ok()) return found.error().in("image " + request.name);
  return Image(std::move(impl));
}

Result<ImageCounts> Image::unpack(const std::string& folder) {
  auto counts = impl_->unpack(folder);
  if (!counts.ok()) return counts.error().in("image");
  return counts;
}

}  // namespace ez::environments
