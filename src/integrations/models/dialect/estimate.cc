#include "models/dialect/estimate.h"

#include <algorithm>
#include <limits>

#include "base/json.h"
#include "base/picture.h"
#include "base/sha256.h"

namespace ez::models {

namespace {

// Above what any vendor counts for one image at its largest size (docs/formats/dialects.md has the sums).
constexpr std::int64_t kImageUpper = 50'000;
constexpr std::int64_t kImageLikely = 1'600;  // when its size is not known
constexpr std::int64_t kPerImage = 2'500;     // above the fixed figures that some count for any image
constexpr std::int64_t kSmallestPatch = 14;   // pixels a side that some count as one token
// The dearest known way to count tiles.
constexpr std::int64_t kTileSide = 512;
constexpr std::int64_t kMostTiles = 8;
constexpr std::int64_t kPerTiledImage = 2'833;
constexpr std::int64_t kPerTile = 5'667;
constexpr std::int64_t kPerRequest = 64;  // frames of the conversation
constexpr std::int64_t kPerMessage = 16;
constexpr std::int64_t kPerPart = 16;
constexpr std::int64_t kPerTool = 64;
constexpr std::int64_t kWithTools = 1'024;  // the provider's own words about tools

struct Count {
  std::int64_t bytes = 0;         // of text
  std::int64_t frames = 0;        // tokens
  std::int64_t images_upper = 0;  // tokens, as the next two
  std::int64_t tiles_upper = 0;
  std::int64_t images_likely = 0;
  std::int64_t pages_bytes = 0;  // of documents
  bool bounded = true;
  bool marks_cache = false;
  bool marks_long_cache = false;

  [[nodiscard]] std::int64_t upper() const { return bytes + frames + images_upper + pages_bytes; }
  void marks(const Value& within) {
    if (within.is_list()) {
      for (const Value& item : within.as_list()) marks(item);
    }
    if (!within.is_map()) return;
    marks_cache = marks_cache || within.find("cache_control") != nullptr;
    marks_long_cache = marks_long_cache || within.string_or("ttl", "5m") != "5m";
    for (const auto& [name, member] : within.as_map()) marks(member);
  }
  void each(const Tool& tool) {
    frames += kPerTool;
    text(tool.name);
    text(tool.description);
    value(tool.schema);
    value(tool.raw);
    value(tool.extras);
    marks(tool.raw);
    marks(tool.extras);
  }
  void text(std::string_view more) { bytes += static_cast<std::int64_t>(more.size()); }
  void value(const Value& more) {
    if (!more.is_null()) bytes += static_cast<std::int64_t>(to_json(more).size());
  }
  void parts(const std::vector<Part>& parts) {
    for (const Part& part : parts) each(part);
  }
  void image(const Part& part) {
    const std::optional<PictureInfo> info = picture_info_of_base64(part.data);
    images_likely += info ? info->likely_tokens() : kImageLikely;
    const std::int64_t upper =
        info ? std::min(kPerImage + info->squares(kSmallestPatch), kImageUpper) : kImageUpper;
    images_upper += upper;
    if (!info) return;
    const std::int64_t tiled = kPerTiledImage + kPerTile * std::min(info->squares(kTileSide), kMostTiles);
    tiles_upper += std::max<std::int64_t>(tiled - upper, 0);
  }
  void each(const Part& part) {
    frames += kPerPart;
    marks(part.raw);
    marks(part.extras);
    switch (part.kind) {
      case PartKind::kImage:
        image(part);
        break;
      case PartKind::kDocument:
        text(part.text);
        // A page is at least some hundred bytes, and counts as text and as an image.
        pages_bytes += static_cast<std::int64_t>(part.data.size());
        if (!part.url.empty()) bounded = false;
        break;
      case PartKind::kOpaque:
        value(part.raw);
        break;
      default:
        text(part.text);
        text(part.arguments);
        text(part.name);
        text(part.signature);
        value(part.extras);
    }
    if (part.url.starts_with("file:")) bounded = false;
    parts(part.content);
  }
};

// Codex offers the tools of an MCP server so. The client runs them, and the provider fetches nothing.
bool is_group_of_client_tools(const Value& declaration) {
  const Value* tools = declaration.find("tools");
  if (declaration.string_or("type", "") != "namespace" || tools == nullptr || !tools->is_list()) return false;
  return std::ranges::all_of(tools->as_list(), [](const Value& tool) {
    return tool.string_or("type", "") == "function" || tool.string_or("type", "") == "custom";
  });
}

class BlockHash {
 public:
  void add(std::string_view text) {
    sha_.update(std::to_string(text.size()) + ":");
    sha_.update(text);
  }
  void add(const Outline::Digest& digest) { sha_.update({digest.data(), digest.size()}); }
  void members(const Value& map) {
    if (!map.is_map()) return;
    for (const auto& [name, value] : map.as_map()) {
      if (name != "cache_control" && name != "prompt_cache_breakpoint") add(name + to_json(value));
    }
  }
  void add(const Part& part) {
    add(std::to_string(static_cast<int>(part.kind)) + part.detail);
    for (const auto* text : {&part.text, &part.id, &part.name, &part.arguments, &part.signature, &part.data})
      add(*text);
    members(part.raw);
    members(part.extras);
    for (const Part& inner : part.content) add(inner);
  }
  void add(const Tool& tool) {
    add(tool.name);
    add(tool.description);
    add(to_json(tool.schema));
    members(tool.raw);
    members(tool.extras);
  }
  [[nodiscard]] Outline::Digest finish() {
    Outline::Digest digest{};
    sha_.finish_hex().copy(digest.data(), digest.size());
    return digest;
  }

 private:
  Sha256 sha_;
};

template <typename Piece>
Outline::Block outline_block(const Piece& piece) {
  Count count;
  count.each(piece);
  BlockHash hash;
  hash.add(piece);
  return {hash.finish(), count.upper() + kPerMessage};
}

// What a URL leads to can change between calls.
bool is_fetched(const Part& part) {
  return !part.url.empty() || std::ranges::any_of(part.content, is_fetched);
}

// Such a tool is counted only after the model has looked it up.
bool is_deferred(const Tool& tool) {
  return tool.extras.bool_or("defer_loading", false) ||
         to_json(tool.raw).find("\"defer_loading\":true") != std::string::npos;
}

bool lets_provider_trim(const ChatRequest& request) {
  if (request.extras.string_or("truncation", "") == "auto") return true;
  const Value* management = request.extras.find("context_management");
  if (management == nullptr) return false;
  const Value* edits = management->find("edits");
  if (edits == nullptr || !edits->is_list()) return true;
  return !std::ranges::all_of(edits->as_list(), [](const Value& edit) {
    return edit.string_or("type", "").starts_with("clear_thinking");
  });
}

void outline_messages(const ChatRequest& request, Outline& out) {
  BlockHash opening;
  for (const Message& message : request.messages) {
    if (message.parts.empty()) out.unlisted_upper += kPerMessage;
    for (const Part& part : message.parts) {
      const bool is_opaque = part.kind == PartKind::kOpaque;
      out.may_skip_blocks = out.may_skip_blocks || is_opaque;  // a compaction, for example
      out.continues = out.continues || (message.role == Role::kAssistant && !is_opaque);
      Outline::Block block = outline_block(part);
      block.tokens_upper += static_cast<std::int64_t>(part.id.size());
      block.in_message = true;
      block.is_thinking = part.kind == PartKind::kThinking || part.kind == PartKind::kRedactedThinking;
      if (!out.continues && message.role == Role::kUser) opening.add(block.digest);
      if (is_fetched(part)) out.unlisted_upper += block.tokens_upper;
      out.blocks.push_back(block);
    }
  }
  out.opening = opening.finish();
}

}  // namespace

Outline outline_of(const ChatRequest& request) {
  Outline out;
  Count fixed;
  if (request.format.has_value()) fixed.value(request.format->schema);
  out.unlisted_upper = fixed.upper() + kPerRequest + (request.tools.empty() ? 0 : kWithTools);
  out.may_skip_blocks = lets_provider_trim(request);
  BlockHash tools;
  for (const Tool& tool : request.tools) {
    const Outline::Block& block = out.blocks.emplace_back(outline_block(tool));
    tools.add(block.digest);
    if (is_deferred(tool)) out.unlisted_upper += block.tokens_upper;
  }
  out.tools = tools.finish();
  for (const Part& part : request.system) out.blocks.push_back(outline_block(part));
  outline_messages(request, out);
  std::ranges::sort(out.blocks, {}, &Outline::Block::digest);
  BlockHash settings;
  settings.add(dialect_name(request.dialect));
  settings.add(request.thinking && request.thinking->enabled ? "thinks" : "");
  for (const std::string_view name : {"context_management", "truncation", "reasoning"}) {
    const Value* value = request.extras.find(name);
    settings.add(value == nullptr ? "" : to_json(*value));
  }
  out.settings = settings.finish();
  return out;
}

std::int64_t added_tokens_upper(const Outline& earlier, const Outline& next) {
  std::int64_t added = next.unlisted_upper;
  std::int64_t perhaps_skipped = 0;
  auto removed = std::ranges::count_if(earlier.blocks, &Outline::Block::in_message);
  auto known = earlier.blocks.begin();
  for (const Outline::Block& block : next.blocks) {
    while (known != earlier.blocks.end() && known->digest < block.digest) ++known;
    if (known == earlier.blocks.end() || known->digest != block.digest) {
      added += block.tokens_upper;
      continue;
    }
    if (known->in_message) --removed;
    if (block.is_thinking || earlier.may_skip_blocks) perhaps_skipped += block.tokens_upper;
    ++known;
  }
  // What the provider left out stays out only while the conversation grows under the same settings.
  return removed == 0 && earlier.settings == next.settings ? added : added + perhaps_skipped;
}

Estimate estimate_request(const ChatRequest& request) {
  Count count;
  count.frames = kPerRequest;
  count.parts(request.system);
  for (const Message& message : request.messages) {
    count.frames += kPerMessage;
    count.parts(message.parts);
    count.marks(message.extras);
  }
  bool hosted = false;
  for (const Tool& tool : request.tools) {
    count.each(tool);
    hosted = hosted || (tool.kind == ToolKind::kHosted && !is_group_of_client_tools(tool.raw));
  }
  if (!request.tools.empty()) count.frames += kWithTools;
  if (request.format.has_value()) count.value(request.format->schema);
  count.marks(request.extras);
  Estimate out;
  out.marks_cache = count.marks_cache;
  out.marks_long_cache = count.marks_long_cache;
  out.input_upper = count.upper();
  out.tiles_upper = count.tiles_upper;
  // Texts and code have about three and a half bytes to a token; frames are mostly smaller than their bounds.
  out.input_likely = count.bytes * 2 / 7 + count.frames / 4 + count.images_likely + count.pages_bytes / 16;
  // What a provider fetches by itself comes on top, and nobody knows how much.
  for (const std::string_view fetched : {"mcp_servers", "container", "web_search_options"}) {
    hosted = hosted || request.extras.find(fetched) != nullptr;
  }
  out.bounded = count.bounded && !request.stored_context && !hosted;
  return out;
}

std::int64_t output_upper(const ChatRequest& request, std::int64_t model_max_output) {
  const std::int64_t each = request.max_tokens.value_or(model_max_output);
  std::int64_t all = 0;
  if (__builtin_mul_overflow(std::max<std::int64_t>(each, 0), request.answers, &all)) {
    return std::numeric_limits<std::int64_t>::max();
  }
  return all;
}

}  // namespace ez::models
