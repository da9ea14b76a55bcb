#include "models/dialect/call_splitter.h"
#include "base/ascii.h"

namespace ez::models {
namespace {

// "", "{" and "{ }" may still be followed by the real arguments.
bool says_nothing(std::string_view arguments) {
  const std::string_view text = strip(arguments);
  if (text.empty() || text == "{") return true;
  return text.front() == '{' && text.back() == '}' && strip(text.substr(1, text.size() - 2)).empty();
}

}  // namespace

void JsonFollower::add(std::string_view text) {
  for (const char c : text) {
    if (in_string_) {
      if (escaped_) {
        escaped_ = false;
      } else if (c == '\\') {
        escaped_ = true;
      } else if (c == '"') {
        in_string_ = false;
      }
    } else if (c == '"') {
      in_string_ = began_ = true;
    } else if (c == '{' || c == '[') {
      ++depth_;
      began_ = true;
    } else if ((c == '}' || c == ']') && depth_ > 0) {
      --depth_;
    }
  }
}

std::size_t CallSplitter::begin(const CallPiece& piece, std::string_view name) {
  Call call;
  call.index = piece.index;
  call.id = piece.id.empty() ? "call_" + std::to_string(calls_.size()) : std::string(piece.id);
  call.name = name;
  call.custom = piece.custom;
  call.arguments = piece.arguments;
  call.follower.add(piece.arguments);
  bytes_ += piece.arguments.size();
  calls_.push_back(std::move(call));
  return calls_.size() - 1;
}

std::size_t CallSplitter::take(const CallPiece& piece) {
  std::size_t place = calls_.size();
  while (place > 0 && calls_[place - 1].index != piece.index) --place;
  if (place == 0) return begin(piece, piece.name);
  Call& call = calls_[--place];
  const bool other_id = !piece.id.empty() && piece.id != call.id;
  if (other_id && !piece.name.empty()) return begin(piece, piece.name);
  const std::string_view text = strip(piece.arguments);
  const bool restarts = !call.custom && call.follower.whole() && text.starts_with('{');
  if (restarts && text == strip(call.arguments)) return place;  // the whole once more
  if (restarts && says_nothing(call.arguments) && call.given == 0) {
    call.arguments.clear();
    call.follower = {};
  } else if (restarts) {
    const std::string name = !piece.name.empty()       ? std::string(piece.name)
                             : !call.next_name.empty() ? call.next_name
                                                       : call.name;
    return begin(piece, name);
  }
  if (call.name.empty()) {
    call.name = piece.name;
  } else if (text.empty() && call.follower.whole()) {
    call.next_name = piece.name;
  }
  call.arguments += piece.arguments;
  call.follower.add(piece.arguments);
  bytes_ += piece.arguments.size();
  return place;
}

std::string_view CallSplitter::give(std::size_t place, bool at_end) {
  Call& call = calls_[place];
  if (!at_end && !call.custom && call.given == 0 && says_nothing(call.arguments)) return {};
  const std::string_view rest = std::string_view(call.arguments).substr(call.given);
  call.given = call.arguments.size();
  return rest;
}

bool CallSplitter::whole(std::size_t place) const {
  const Call& call = calls_[place];
  return !call.custom && call.follower.whole() && !says_nothing(call.arguments);
}

}  // namespace ez::models
