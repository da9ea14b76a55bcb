#include "worker/merge/rules/merge_tokens.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <vector>

#include "base/ascii.h"
#include "base/re2_text.h"
#include "worker/merge/rules/sequence_diff.h"

namespace ez::agents::rules {
namespace {

constexpr std::size_t kMaxTokenMergeBytes = 32 * 1024;  // of one side
constexpr std::size_t kMaxAddedTokens = 1'000;          // at one place of a list

enum class TokenKind { kValue, kSeparator, kOpening, kClosing, kSign, kComment };

struct MergeToken {
  std::string_view lead;  // the blanks and line ends before it
  std::string_view text;  // empty for the last one
  TokenKind kind = TokenKind::kValue;

  [[nodiscard]] bool starts_line() const { return lead.find('\n') != std::string_view::npos; }
  [[nodiscard]] std::string_view indentation() const { return lead.substr(lead.rfind('\n') + 1); }
};
using MergeTokens = std::vector<MergeToken>;
using TokenSpan = std::span<const MergeToken>;

TokenKind kind_of_sign(FileSyntax syntax, std::string_view sign) {
  if (sign == "|" && syntax == FileSyntax::kProgram) return TokenKind::kSeparator;
  if (sign == "," || sign == "and" || sign == "or" || sign == "&&" || sign == "||")
    return TokenKind::kSeparator;
  if (sign == "(" || sign == "[" || sign == "{") return TokenKind::kOpening;
  if (sign == ")" || sign == "]" || sign == "}") return TokenKind::kClosing;
  const bool is_sign = sign == "=" || sign == ":" || sign == ";" || sign == "import" || sign == "if" ||
                       sign == "elif" || sign == "return";
  return is_sign ? TokenKind::kSign : TokenKind::kValue;
}

// The size of the word, operator or sign with which the code begins.
std::size_t piece_size(std::string_view code) {
  const auto class_of = [](char c) {
    if (std::string_view(" \t\r\n,;()[]{}").find(c) != std::string_view::npos) return 0;
    return std::string_view("=:<>!&|+*%^?~").find(c) != std::string_view::npos ? 1 : 2;
  };
  std::size_t size = 1;
  while (size < code.size() && class_of(code[0]) != 0 && class_of(code[size]) == class_of(code[0])) ++size;
  return size;
}

MergeTokens tokens_of(const MergedFile& file, LineSpan lines) {
  MergeTokens tokens;
  const std::string_view all = text_of(lines);
  const char* end = all.data();  // of the last token
  for (const SourceLine& line : lines) {
    const bool by_words = file.is_build || file.syntax == FileSyntax::kProse;
    bool joins = false;
    for (std::size_t at = 0; (at = line.text.find_first_not_of(" \t\r\n", at)) != std::string_view::npos;) {
      const bool is_comment = line.code[at] == ' ';
      const std::string_view rest = strip(line.text.substr(at));
      const std::string_view piece = is_comment ? rest : rest.substr(0, piece_size(line.code.substr(at)));
      const TokenKind kind =
          is_comment ? TokenKind::kComment : kind_of_sign(file.syntax, line.code.substr(at, piece.size()));
      const std::string_view lead(end, piece.data());
      end = piece.data() + piece.size();
      if (joins && kind == TokenKind::kValue && (lead.empty() || !by_words)) {
        tokens.back().text = {tokens.back().text.data(), end};
      } else {
        tokens.push_back({lead, piece, kind});
      }
      joins = kind == TokenKind::kValue;
      at += piece.size();
    }
  }
  tokens.push_back({{end, all.data() + all.size()}, "", TokenKind::kSign});
  return tokens;
}

std::vector<std::string_view> texts_of(TokenSpan tokens) {
  std::vector<std::string_view> texts;
  for (const MergeToken& token : tokens) texts.push_back(token.text);
  return texts;
}

TokenSpan added_by(const MergeTokens& side, const Edit& edit) {
  return TokenSpan(side).subspan(edit.side_begin, edit.side_end - edit.side_begin);
}

int depth_step(const MergeToken& token) {
  return token.kind == TokenKind::kOpening ? 1 : token.kind == TokenKind::kClosing ? -1 : 0;
}

bool is_balanced(TokenSpan tokens) {
  int depth = 0;
  return std::ranges::all_of(tokens,
                             [&](const MergeToken& token) { return (depth += depth_step(token)) >= 0; }) &&
         depth == 0;
}

Edits token_edits(const MergeTokens& base, const MergeTokens& side) {
  const Edits found = diff_sequences(texts_of(base), texts_of(side), [&](const Edit& edit) {
    const TokenSpan added = added_by(side, edit);
    const bool is_element =
        added.front().kind == TokenKind::kSeparator || added.back().kind == TokenKind::kSeparator;
    return (is_balanced(added) ? 0 : 2) + (is_element ? 0 : 1);
  });
  // Signs between two replacements match by chance.
  Edits edits;
  for (const Edit& edit : found) {
    if (!edits.empty() && !edits.back().inserts() && !edit.inserts() &&
        std::ranges::count(TokenSpan(base).subspan(edits.back().end, edit.begin - edits.back().end),
                           TokenKind::kValue, &MergeToken::kind) == 0) {
      edits.back().end = edit.end;
      edits.back().side_end = edit.side_end;
    } else {
      edits.push_back(edit);
    }
  }
  return edits;
}

// What one side inserts into a list.
struct AddedElements {
  std::vector<TokenSpan> elements;
  const MergeToken* separator = nullptr;
  bool leads = false;  // with a separator
  bool trails = false;
};

std::optional<AddedElements> elements_of(TokenSpan tokens) {
  if (tokens.size() > kMaxAddedTokens || !is_balanced(tokens)) return std::nullopt;
  AddedElements list;
  std::size_t begin = 0;
  int depth = 0;
  for (std::size_t at = 0; at < tokens.size(); ++at) {
    depth += depth_step(tokens[at]);
    if (depth != 0 || tokens[at].kind != TokenKind::kSeparator) continue;
    if (list.separator != nullptr && list.separator->text != tokens[at].text) continue;
    list.separator = &tokens[at];
    list.leads = list.leads || at == 0;
    list.trails = at + 1 == tokens.size() && at > 0;
    if (at > begin) list.elements.push_back(tokens.subspan(begin, at - begin));
    begin = at + 1;
  }
  if (begin < tokens.size()) list.elements.push_back(tokens.subspan(begin));
  return list;
}

bool is_literal(const MergeToken& token) {
  static const RE2 kLiteral(R"(^(?:-?\d|["']|(?:[Tt]rue|[Ff]alse)$))");
  return RE2::PartialMatch(re2_text(token.text), kLiteral);
}

class TokenMerge {
 public:
  TokenMerge(const MergedFile& file, LineSpan base, LineSpan ours, LineSpan theirs)
      : file_(file),
        base_(tokens_of(file, base)),
        ours_(tokens_of(file, ours)),
        theirs_(tokens_of(file, theirs)) {}

  std::optional<std::string> merge() {
    const std::vector<EditGroup> groups = group_edits(token_edits(base_, ours_), token_edits(base_, theirs_));
    if (changes_one_value(groups)) return std::nullopt;
    for (std::size_t k = 0; k < groups.size(); ++k) {
      const EditGroup& group = groups[k];
      if (k > 0 && groups[k - 1].ours.end == group.ours.begin && !may_touch(groups[k - 1], group))
        return std::nullopt;
      keep(group.ours.begin, group.ours.side_begin, group.theirs.side_begin);
      if (!apply(group)) return std::nullopt;
      kept_ = group.ours.end;
    }
    keep(base_.size(), ours_.size(), theirs_.size());
    // A line of one side would not fit the indentation that the other side gave to its neighbours.
    if ((indents_[0] && adds_line_[1]) || (indents_[1] && adds_line_[0])) return std::nullopt;
    std::string text;
    for (std::size_t i = 0; i < out_.size(); ++i) {
      if (i > 0 && out_[i - 1].kind == TokenKind::kComment && !out_[i].starts_line()) return std::nullopt;
      text.append(out_[i].lead).append(out_[i].text);
    }
    return text;
  }

 private:
  [[nodiscard]] TokenSpan added(const EditGroup& group) const {
    return group.by_ours ? added_by(ours_, group.ours) : added_by(theirs_, group.theirs);
  }

  // Each side changes another of the unnamed constants, as in the version (1, 2, 3).
  [[nodiscard]] bool changes_one_value(const std::vector<EditGroup>& groups) const {
    std::array<bool, 2> changes{};
    for (const EditGroup& group : groups) {
      const std::size_t at = group.ours.begin;
      if (group.by_ours == group.by_theirs || group.ours.inserts() || !is_literal(base_[at])) continue;
      if (at > 0 && base_[at - 1].kind != TokenKind::kSign) changes[group.by_ours ? 0 : 1] = true;
    }
    return changes[0] && changes[1];
  }

  // One of them has to be a whole element or line.
  [[nodiscard]] bool may_touch(const EditGroup& left, const EditGroup& right) const {
    const TokenSpan before = added(left), after = added(right);
    if (before.empty() || after.empty()) return false;
    const auto is_apart = [&](const MergeToken& edge, TokenSpan all) {
      return is_balanced(all) &&
             (edge.kind == TokenKind::kSeparator || after.front().starts_line() || file_.is_build);
    };
    return (left.ours.inserts() && is_apart(before.back(), before)) ||
           (right.ours.inserts() && is_apart(after.front(), after));
  }

  // Copies the tokens that neither side changed, with the layout of the side that changed that.
  void keep(std::size_t end, std::size_t ours_end, std::size_t theirs_end) {
    for (; kept_ < end; ++kept_) {
      const MergeToken& was = base_[kept_];
      const std::array<MergeToken, 2> now{ours_[ours_end - (end - kept_)],
                                          theirs_[theirs_end - (end - kept_)]};
      for (std::size_t side = 0; side < now.size(); ++side) {
        const bool begins_line = kept_ == 0 ? (side == 0 ? ours_end : theirs_end) == end
                                            : was.starts_line() && now[side].starts_line();
        indents_[side] = indents_[side] || (begins_line && was.indentation() != now[side].indentation());
      }
      const bool takes_theirs = now[0].lead == was.lead ||
                                (now[1].lead != was.lead && now[1].starts_line() && !now[0].starts_line());
      out_.push_back(now[takes_theirs ? 1 : 0]);
    }
  }

  bool apply(const EditGroup& group) {
    const TokenSpan ours = added_by(ours_, group.ours), theirs = added_by(theirs_, group.theirs);
    if (group.by_ours && group.by_theirs && texts_of(ours) != texts_of(theirs))
      return group.ours.inserts() && (join_lists(group) || join_words(ours, theirs));
    const TokenSpan taken = added(group);
    if (group.by_ours != group.by_theirs && std::ranges::any_of(taken, &MergeToken::starts_line))
      adds_line_[group.by_ours ? 0 : 1] = true;
    out_.insert(out_.end(), taken.begin(), taken.end());
    return true;
  }

  // Lists of sources and of targets.
  bool join_words(TokenSpan ours, TokenSpan theirs) {
    const auto is_word = [](const MergeToken& token) {
      return token.kind == TokenKind::kValue && !token.lead.empty() && !is_literal(token);
    };
    if (!file_.is_build || !std::ranges::all_of(ours, is_word) || !std::ranges::all_of(theirs, is_word))
      return false;
    out_.insert(out_.end(), ours.begin(), ours.end());
    for (const MergeToken& word : theirs) {
      if (std::ranges::count(ours, word.text, &MergeToken::text) == 0) out_.push_back(word);
    }
    return true;
  }

  // Whether the innermost open bracket is that of a call.
  [[nodiscard]] bool in_call() const {
    int depth = 0;
    for (std::size_t i = out_.size(); i-- > 1;) {
      if ((depth += depth_step(out_[i])) > 0)
        return out_[i].text == "(" && out_[i - 1].kind == TokenKind::kValue;
    }
    return false;
  }

  // Two constants after other arguments are more likely two values of one parameter than two parameters.
  [[nodiscard]] bool are_rivals(TokenSpan ours, TokenSpan theirs) const {
    if (ours.size() != 1 || theirs.size() != 1 || !in_call()) return false;
    return is_literal(ours[0]) && is_literal(theirs[0]) && !is_literal(out_.back());
  }

  // Whether the list was empty, and can hold what both put into it.
  [[nodiscard]] bool fills_empty_list(const EditGroup& group, TokenSpan ours, TokenSpan theirs) const {
    if (out_.size() < 2 || out_.back().kind != TokenKind::kOpening ||
        base_[group.ours.end].kind != TokenKind::kClosing)
      return false;
    const MergeToken& before = out_[out_.size() - 2];
    const auto is_named = [](TokenSpan element) {
      return element.size() > 2 && (element[1].text == "=" || element[1].text == ":");
    };
    if (is_named(ours) && is_named(theirs)) return true;
    if (out_.back().text == "[") return before.kind != TokenKind::kValue || before.text.ends_with('!');
    static const RE2 kDeclares(R"(\b(?:def|fn|func|function) )");
    return out_.back().text == "(" && RE2::PartialMatch(re2_text(before.text), kDeclares);
  }

  bool join_lists(const EditGroup& group) {
    const auto ours = elements_of(added_by(ours_, group.ours)),
               theirs = elements_of(added_by(theirs_, group.theirs));
    if (!ours || !theirs || ours->leads != theirs->leads) return false;
    const MergeToken comma{"", ",", TokenKind::kSeparator};
    const MergeToken& separator = ours->separator != nullptr ? *ours->separator : comma;
    if (separator.text != (theirs->separator != nullptr ? theirs->separator->text : comma.text)) return false;
    std::vector<TokenSpan> elements = ours->elements;
    if (!elements.empty() && !theirs->elements.empty()) {
      const TokenSpan own = elements.front(), other = theirs->elements.front();
      const bool in_list =
          ours->leads || (ours->trails && theirs->trails) || fills_empty_list(group, own, other);
      if (!in_list || are_rivals(own, other)) return false;
    }
    for (const TokenSpan element : theirs->elements) {
      const auto is_same = [&](TokenSpan own) { return texts_of(own) == texts_of(element); };
      if (std::ranges::none_of(ours->elements, is_same)) elements.push_back(element);
    }
    if (elements.empty()) return false;
    // Where a side gives each element a line of its own, all get one.
    const auto broken =
        std::ranges::find_if(elements, [](TokenSpan one) { return one.front().starts_line(); });
    const std::string_view lead = broken == elements.end() ? " " : broken->front().lead;
    const std::string_view first_lead = elements.front().front().lead;
    if (std::ranges::count(out_, "import", &MergeToken::text) > 0) std::ranges::sort(elements, {}, texts_of);
    for (std::size_t i = 0; i < elements.size(); ++i) {
      if (i > 0 || ours->leads) out_.push_back(separator);
      const std::size_t at = out_.size();
      out_.insert(out_.end(), elements[i].begin(), elements[i].end());
      out_[at].lead = i == 0 && broken == elements.end() ? first_lead : lead;
    }
    // A comma that a side adds by itself ends its list.
    if (ours->trails || theirs->trails || ours->elements.empty() || theirs->elements.empty())
      out_.push_back(separator);
    return true;
  }

  const MergedFile& file_;
  const MergeTokens base_;
  const MergeTokens ours_;
  const MergeTokens theirs_;
  MergeTokens out_;
  std::size_t kept_ = 0;  // of the base
  std::array<bool, 2> indents_{};
  std::array<bool, 2> adds_line_{};
};

}  // namespace

std::optional<std::string> merge_tokens(const MergedFile& file, LineSpan base, LineSpan ours,
                                        LineSpan theirs) {
  for (const LineSpan side : {base, ours, theirs}) {
    if (side.empty() || text_of(side).size() > kMaxTokenMergeBytes) return std::nullopt;
  }
  return TokenMerge(file, base, ours, theirs).merge();
}

}  // namespace ez::agents::rules
