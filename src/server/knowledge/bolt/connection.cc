#include "knowledge/bolt/connection.h"

#include "knowledge/text.h"

namespace ez::knowledge::bolt {
namespace {

constexpr std::size_t kMaxChunkBytes = 0xFFFF;
constexpr std::size_t kMaxBoltAnswerBytes = 16 << 20;

std::string in_chunks(std::string_view message) {
  std::string out;
  while (true) {
    const std::string_view chunk = message.substr(0, kMaxChunkBytes);
    out += static_cast<char>(chunk.size() >> 8);
    out += static_cast<char>(chunk.size());
    if (chunk.empty()) return out;
    out += chunk;
    message.remove_prefix(chunk.size());
  }
}

Error error_of_failure(const Value& failure) {
  const std::string code = single_line(failure.string_or("code", ""), 200);
  const std::string text = single_line(failure.string_or("message", ""), 600) + " (" + code + ")";
  const auto has = [&code](const char* part) { return code.find(part) != std::string::npos; };
  if (has("TimedOut") || has("Memory")) return Error(Code::CypherLimit, text);
  if (has("AccessMode"))
    return Error(Code::CypherInvalid, text, "Queries only read, unless --write is given.");
  if (has("ClientError.Statement") || has("ClientError.Procedure") || has("ClientError.Schema"))
    return Error(Code::CypherInvalid, text);
  return Error(Code::KnowledgeUnavailable,
               has("Unauthorized") ? "user or password is wrong (" + code + ")" : text);
}

}  // namespace

Status Connection::greet(const Value& routing, const Value& credentials, const http::WaitLimits& limits) {
  constexpr char kHandshake[20] = "\x60\x60\xB0\x17\x00\x03\x04\x05";  // 5.4 and the three before it
  EZ_TRY(wire_.send_all({kHandshake, sizeof kHandshake}, limits));
  EZ_ASSIGN(const std::string version, read(4, limits));
  if (version[3] != 5 || version[2] < 1 || version[2] > 4)
    return Error(Code::KnowledgeUnavailable,
                 "it does not speak Bolt 5.1 to 5.4; the usual port of Bolt is 7687");
  Value hello = Value::Map{{"user_agent", "ez/1"}, {"bolt_agent", Value::Map{{"product", "ez/1"}}}};
  if (!routing.is_null()) hello.set("routing", routing);
  EZ_TRY(call({Message::kHello, Value::List(1, hello)}, limits));
  EZ_TRY(call({Message::kLogon, Value::List(1, credentials)}, limits));
  return {};
}

Result<std::string> Connection::read(std::size_t count, const http::WaitLimits& limits) {
  while (unread_.size() < count) {
    char buffer[8192];
    EZ_ASSIGN(const std::size_t size, wire_.receive(buffer, sizeof buffer, limits));
    if (size == 0) return Error(Code::ServerUnreachable, "it closed the connection");
    unread_.append(buffer, size);
  }
  std::string taken = unread_.substr(0, count);
  unread_.erase(0, count);
  return taken;
}

Result<Message> Connection::receive(std::size_t& room, const http::WaitLimits& limits) {
  std::string message;
  while (true) {
    EZ_ASSIGN(const std::string head, read(2, limits));
    const std::size_t size = static_cast<unsigned char>(head[0]) * 256U + static_cast<unsigned char>(head[1]);
    if (size == 0 && !message.empty()) return unpack(message);  // between messages it is a sign of life
    if (head.size() + size > room) return Error(Code::CypherLimit, "the answer has more than 16 MiB");
    room -= head.size() + size;
    EZ_ASSIGN(const std::string chunk, read(size, limits));
    message += chunk;
  }
}

Result<Value> Connection::call(const Message& request, const http::WaitLimits& limits, Value::List* records) {
  EZ_TRY(wire_.send_all(in_chunks(pack(request)), limits));
  for (std::size_t room = kMaxBoltAnswerBytes;;) {
    EZ_ASSIGN(const Message answer, receive(room, limits));
    const Value body = answer.fields.empty() ? Value() : answer.fields[0];
    if (answer.tag == Message::kSuccess) return body;
    if (answer.tag == Message::kFailure) return error_of_failure(body);
    if (answer.tag != Message::kRecord || records == nullptr || !body.is_list() || body.as_list().empty())
      return Error(Code::ServerUnreachable, "it sent a message that Bolt does not allow here");
    records->push_back(body);
  }
}

}  // namespace ez::knowledge::bolt
