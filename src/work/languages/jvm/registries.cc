#include "languages/jvm/registries.h"

#include <set>
#include "base/as_text.h"
#include "base/ascii.h"
#include "base/re2_text.h"
#include "languages/settings_source.h"
#include "languages/text.h"
#include "languages/toolchain.h"

namespace ez::languages::jvm {
namespace {

// What is between the tags of each element of that name, as it is written.
std::vector<std::string> xml_elements(std::string text, const std::string& name) {
  static const RE2 kComment("(?s)<!--.*?-->");
  RE2::GlobalReplace(&text, kComment, "");
  const RE2 element("(?s)<" + name + R"((?:\s[^>]*)?>(.*?)</)" + name + ">");
  std::vector<std::string> found;
  re2::StringPiece rest(text);
  for (std::string inner; RE2::FindAndConsume(&rest, element, &inner);) found.emplace_back(strip(inner));
  return found;
}

std::string xml_member(const std::string& element, const std::string& name) {
  const std::vector<std::string> found = xml_elements(element, name);
  return found.empty() ? "" : found.front();
}

std::string xml_text(const std::string& element, const std::string& name) {
  std::string text = xml_member(element, name);
  if (RE2::Replace(&text, R"((?s)^<!\[CDATA\[(.*)\]\]>$)", R"(\1)")) return text;
  for (const auto& [entity, letter] :
       {std::pair("&lt;", "<"), {"&gt;", ">"}, {"&quot;", "\""}, {"&apos;", "'"}, {"&amp;", "&"}})
    RE2::GlobalReplace(&text, entity, letter);
  return text;
}

// Only for the person's own settings.
std::string xml_value(const std::string& element, const std::string& name) {
  return with_own_variables(xml_text(element, name));
}

std::string header_of_server(const std::string& settings, const std::string& id) {
  for (const std::string& server : xml_elements(settings, "server")) {
    if (xml_member(server, "id") != id) continue;
    if (const std::string header = xml_member(server, "httpHeaders"); !header.empty())
      return xml_value(header, "name") + ": " + xml_value(header, "value");
    const std::string password = xml_value(server, "password");
    if (!password.empty() && !password.starts_with('{'))  // otherwise it is encrypted
      return basic_header(xml_value(server, "username"), password);
  }
  return "";
}

// Java has a trust store of its own, so Maven speaks plain HTTP to the proxy, which goes on with TLS.
std::string address_for_proxy(const std::string& url) {
  const std::string authority = authority_of(url), path = url.substr(url.find(authority) + authority.size());
  const bool needs_port = url.starts_with("https://") && !has_match(authority, R"(:\d+$)");
  return "http://" + authority + (needs_port ? ":443" : "") + path;
}

}  // namespace

void read_maven_registries(const Checkout& checkout, OwnRegistries& out) {
  const std::string settings = as_text(text_of_file(own_variable("HOME") + "/.m2/settings.xml"));
  std::string mirrors, repositories;
  std::set<std::string> seen;
  bool has_mirror_of_all = false;
  // Gives the address without its login.
  const auto add_mirror = [&](const std::string& element, const std::string& mirrored, bool is_of_project) {
    const std::string id = xml_member(element, "id"), header = header_of_server(settings, id);
    const std::string written = SettingsSource{"", is_of_project}.address(xml_text(element, "url"));
    if (authority_of(written).empty() || has_match(written, R"(\Ahttps://repo1?\.maven\.|[<&])") ||
        (is_of_project && header.empty()))
      return contains(written, "@") ? "" : xml_member(element, "url");
    std::string url = out.add(written, "~/.m2/settings.xml", header);
    if (!mirrored.empty() && seen.insert(id).second) {
      mirrors += "<mirror><id>" + id + "</id><mirrorOf>" + mirrored + "</mirrorOf><url>" +
                 address_for_proxy(url) + "</url></mirror>\n";
    }
    return url;
  };
  for (const std::string& mirror : xml_elements(settings, "mirror")) {
    if (xml_member(mirror, "blocked") == "true") continue;
    add_mirror(mirror, xml_member(mirror, "mirrorOf"), false);
    has_mirror_of_all =
        has_mirror_of_all || has_match(xml_member(mirror, "mirrorOf"), R"(\A(external:)?\*\z)");
  }
  for (const std::string kind : {"repository", "pluginRepository"}) {
    std::string listed;
    for (const std::string& one : xml_elements(settings, kind)) {
      const std::string id = xml_member(one, "id"), url = add_mirror(one, has_mirror_of_all ? "" : id, false);
      if (!url.empty()) listed += "<" + kind + "><id>" + id + "</id><url>" + url + "</url></" + kind + ">\n";
    }
    const std::string list = kind.substr(0, kind.size() - 1) + "ies";
    if (!listed.empty()) repositories += "<" + list + ">\n" + listed + "</" + list + ">\n";
    for (const std::string& one : xml_elements(xml_member(as_text(checkout.text("pom.xml")), list), kind)) {
      if (!has_mirror_of_all) add_mirror(one, xml_member(one, "id"), true);
    }
  }
  if (mirrors.empty() || (!checkout.folder.empty() && checkout.text("pom.xml").empty())) return;
  out.files[".m2/settings.xml"] = "<settings>\n<mirrors>\n" + mirrors +
                                  "</mirrors>\n<profiles><profile><id>ez</id>\n" + repositories +
                                  "</profile></profiles>\n<activeProfiles><activeProfile>ez</activeProfile>"
                                  "</activeProfiles>\n</settings>\n";
}

}  // namespace ez::languages::jvm
