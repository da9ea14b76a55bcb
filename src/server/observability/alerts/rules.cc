#include "observability/alerts/rules.h"

#include <cmath>
#include "base/ascii.h"
#include "base/formatted.h"
#include "security/security_file.h"

namespace ez::observability {
namespace {

Labels read_templates(security::Section section) {
  Labels out;
  for (const std::string& name : section.keys()) {
    out[name] = section.need_text(name);
    if (!fill_template(out[name], {}, 0))
      section.fail(name, "the server fills in $labels.NAME, $value and $value | humanize only");
  }
  return out;
}

Rule read_rule(security::Section& section) {
  Rule rule;
  rule.name = section.need_text("alert");
  if (auto query = parse_query(section.need_text("expr")); query.ok()) {
    rule.query = std::move(*query);
  } else {
    section.fail("expr", query.error().message());
  }
  const std::string wait = section.text("for").value_or("0s");
  if (wait != "0s" && wait != "0m") rule.for_ms = section.duration_ms("for").value_or(0);
  rule.labels = read_templates(section.map("labels"));
  rule.annotations = read_templates(section.map("annotations"));
  return rule;
}

}  // namespace

Result<std::vector<Rule>> parse_rules(std::string_view text, const std::string& path) {
  EZ_ASSIGN(security::Section file, security::Section::of_file(text, path));
  std::vector<Rule> rules;
  for (security::Section& group : file.list("groups")) {
    // Both matter to Prometheus only.
    (void)group.need_text("name");
    (void)group.duration_ms("interval");
    for (security::Section& rule : group.list("rules")) rules.push_back(read_rule(rule));
  }
  EZ_TRY(file.done());
  return rules;
}

std::optional<std::string> fill_template(std::string_view text, const Labels& labels, double value) {
  constexpr std::string_view kLabel = "$labels.";
  std::string out;
  for (std::size_t open = text.find("{{"); open != text.npos; open = text.find("{{")) {
    const std::size_t close = text.find("}}", open);
    if (close == text.npos) return std::nullopt;
    const std::string_view inner = strip(text.substr(open + 2, close - open - 2));
    out += text.substr(0, open);
    text.remove_prefix(close + 2);
    if (inner == "$value" || inner == "$value | humanize") {
      out += short_number(value);
    } else if (!inner.starts_with(kLabel) || inner.find_first_of(" |") != inner.npos) {
      return std::nullopt;
    } else if (const auto found = labels.find(std::string(inner.substr(kLabel.size())));
               found != labels.end()) {
      out += found->second;
    }
  }
  return out.append(text);
}

std::string short_number(double value) {
  const bool large = std::abs(value) >= 100;
  return formatted("{:.{}g}", large ? std::round(value) : value, large ? 12 : 3);
}

}  // namespace ez::observability
