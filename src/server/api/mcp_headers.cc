#include "api/mcp_headers.h"

#include "base/base64.h"
#include "base/value_members.h"
#include "identity/tokens.h"
#include "mcp/server.h"
#include "security/calling_agent.h"

namespace ez::api {
namespace {

constexpr int kRpcHeaderMismatch = -32020;
constexpr std::string_view kFirstStatelessRevision = "2026-07-28";
constexpr std::size_t kMcpSessionDigits = 32;

std::string_view revision_in_body(const Value& message) {
  return rpc_parameter(message, "_meta").string_or("io.modelcontextprotocol/protocolVersion", "");
}

std::optional<std::string> decoded_mcp_name(std::optional<std::string_view> header) {
  constexpr std::string_view kOpening = "=?base64?";
  if (!header) return std::nullopt;
  if (!header->starts_with(kOpening) || !header->ends_with("?=")) return std::string(*header);
  return from_base64(header->substr(kOpening.size(), header->size() - kOpening.size() - 2));
}

std::string mismatched_mcp_header(const http::Headers& headers, const Value& message) {
  const std::string_view method = message.string_or("method", "");
  if (headers.find("mcp-protocol-version") != revision_in_body(message)) return "MCP-Protocol-Version";
  if (!mcp::speaks(revision_in_body(message))) return "";  // the core lists those that it speaks
  if (headers.find("mcp-method") != method) return "Mcp-Method";
  const Value& params = member_at(message, "params");
  const auto name = decoded_mcp_name(headers.find("mcp-name"));
  if (method == "tools/call" && name != params.string_or("name", "")) return "Mcp-Name";
  if (method.starts_with("tasks/") && name && name != params.string_or("taskId", "")) return "Mcp-Name";
  return "";
}

}  // namespace

const Value& rpc_parameter(const Value& message, std::string_view key) {
  return member_at(member_at(message, "params"), key);
}

std::optional<Value> mcp_header_error(const http::Headers& headers, const Value& message) {
  const Value& id = member_at(message, "id");
  if (id.is_null()) return std::nullopt;
  if (!revision_in_body(message).empty()) {
    if (const std::string wrong = mismatched_mcp_header(headers, message); !wrong.empty())
      return mcp::error_response(id, kRpcHeaderMismatch,
                                 "the header " + wrong + " is missing or differs from the body");
    if (member_at(rpc_parameter(message, "_meta"), "io.modelcontextprotocol/clientCapabilities").is_map())
      return std::nullopt;
    return mcp::error_response(id, mcp::kInvalidParams, "_meta lacks the client's capabilities");
  }
  const auto revision = headers.find("mcp-protocol-version");
  if (!revision || message.string_or("method", "") == "initialize") return std::nullopt;
  if (!mcp::speaks(*revision))
    return mcp::error_response(id, mcp::kInvalidRequest, "this MCP-Protocol-Version is not supported");
  if (*revision < kFirstStatelessRevision) return std::nullopt;
  return mcp::error_response(id, mcp::kInvalidParams, "_meta lacks the protocol version");
}

int mcp_status(const Value& message, const Value& response) {
  const std::int64_t code = member_at(response, "error").int_or("code", 0);
  if (code == mcp::kInvalidRequest || code == mcp::kMissingCapability || code == mcp::kUnsupportedRevision)
    return 400;
  // To clients of earlier revisions, 404 means that their session has ended.
  return code == mcp::kMethodNotFound && !revision_in_body(message).empty() ? 404 : 200;
}

std::string new_mcp_session_id(const Value& initialize) {
  return identity::random_hex(kMcpSessionDigits) +
         to_base64url(security::client_label(mcp::client_name(initialize)));
}

std::string mcp_client_name(const http::Headers& headers, const Value& message) {
  if (std::string name = mcp::client_name(message); !name.empty()) return name;
  const std::string_view session = headers.find("mcp-session-id").value_or("");
  if (session.size() > kMcpSessionDigits)
    return from_base64url(session.substr(kMcpSessionDigits)).value_or("");
  return std::string(headers.find("user-agent").value_or(""));
}

}  // namespace ez::api
