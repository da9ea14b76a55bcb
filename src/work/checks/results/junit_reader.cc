#include "checks/results/junit_reader.h"

#include <expat.h>
#include "checks/results/xml_position.h"

#include <memory>
#include <optional>

#include "base/re2_text.h"
#include "languages/ecosystem.h"

namespace ez::agents::checks {
namespace {

constexpr int kMaxXmlDepth = 64;
constexpr XML_Index kMaxXmlToken = 2 << 20;  // the parser holds a whole tag in memory

std::string_view xml_attribute(const char** attributes, std::string_view name) {
  for (; *attributes != nullptr; attributes += 2) {
    if (name == attributes[0]) return attributes[1];
  }
  return {};
}

struct JunitState {
  XML_Parser parser;
  TestCollector& out;
  std::vector<std::string> suites = {};
  std::optional<TestResult> test = {};
  int depth = 0;
  bool wants_text = false;

  void open(std::string_view tag, const char** attributes) {
    if (++depth > kMaxXmlDepth) XML_StopParser(parser, XML_FALSE);
    const auto get = [&](std::string_view name) {
      return std::string(xml_attribute(attributes, name).substr(0, kMaxRawMessage));
    };
    if (tag == "testsuite" || tag == "testsuites") {
      out.reported = true;
      suites.push_back(get("name"));
    } else if (tag == "testcase" && !suites.empty()) {
      test = TestResult{get("classname"), get("name")};
      if (test->suite.empty()) test->suite = suites.back();
      if (get("status") == "notrun" || get("status") == "disabled") test->outcome = TestOutcome::kSkipped;
    } else if (test && test->outcome != TestOutcome::kFailed) {
      if (tag == "skipped") test->outcome = TestOutcome::kSkipped;
      if (tag != "failure" && tag != "error") return;
      test->outcome = TestOutcome::kFailed;
      test->message = get("message");
      wants_text = test->message.empty();
      static const RE2 kAssertion(languages::pattern_of_all(&languages::Ecosystem::assertion_types));
      if (RE2::PartialMatch(get("type"), kAssertion)) test->kind = FailureKind::kAssertion;
      if (tag == "error") test->kind = FailureKind::kError;
      if (test->name.empty() || test->name == test->suite) test->kind = FailureKind::kSetup;  // of its class
    }
  }

  void close(std::string_view tag) {
    --depth;
    wants_text = false;
    if (tag == "testsuite" || tag == "testsuites") suites.pop_back();
    if (tag != "testcase" || !test) return;
    static const RE2 kNotLoaded(languages::pattern_of_all(&languages::Ecosystem::load_failure));
    if (RE2::FullMatch(test->message, kNotLoaded)) {
      out.results.broken = true;
    } else {
      out.add(test->suite, test->name, test->outcome,
              languages::cut_at_any(test->message, &languages::Ecosystem::before_stack), test->kind);
    }
    test.reset();
  }

  void text(std::string_view part) {
    if (wants_text && test && test->message.size() < kMaxRawMessage) test->message.append(part);
  }
};

}  // namespace

Status read_junit(const std::function<std::string_view()>& next, TestCollector& out) {
  const std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> owner(XML_ParserCreate(nullptr),
                                                                      XML_ParserFree);
  if (!owner) return Error(Code::Internal, "no memory for an XML parser");
  JunitState state{owner.get(), out};
  XML_SetUserData(state.parser, &state);
  XML_SetElementHandler(
      state.parser,
      [](void* of, const char* tag, const char** attributes) {
        static_cast<JunitState*>(of)->open(tag, attributes);
      },
      [](void* of, const char* tag) { static_cast<JunitState*>(of)->close(tag); });
  XML_SetCharacterDataHandler(state.parser, [](void* of, const char* bytes, int size) {
    static_cast<JunitState*>(of)->text({bytes, static_cast<std::size_t>(size)});
  });
  XML_SetStartDoctypeDeclHandler(state.parser,
                                 [](void* of, const char*, const char*, const char*, int declares) {
                                   if (declares != 0)
                                     XML_StopParser(static_cast<JunitState*>(of)->parser, XML_FALSE);
                                 });
  for (XML_Index given = 0, parsed = 0;;) {
    const std::string_view piece = next();
    if (XML_Parse(state.parser, piece.data(), static_cast<int>(piece.size()), piece.empty() ? 1 : 0) !=
        XML_STATUS_OK) {
      const XML_Error code = XML_GetErrorCode(state.parser);
      return Error(
          Code::InvalidArgument,
          "it is malformed in line " + std::to_string(xml_line(state.parser)) + ": " +
              (code == XML_ERROR_ABORTED ? "declarations, or too many levels" : XML_ErrorString(code)));
    }
    if (piece.empty()) return {};
    given += static_cast<XML_Index>(piece.size());
    parsed = std::max(parsed, xml_offset(state.parser));
    if (given - parsed > kMaxXmlToken) return Error(Code::InvalidArgument, "one of its tags is too large");
  }
}

}  // namespace ez::agents::checks
