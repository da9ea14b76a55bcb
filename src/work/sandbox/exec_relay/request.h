// One command on its way between the sandboxes. After it, the forwarder sends a byte for each signal, and
// the server answers with the command's wait status.
#pragma once

#include <sys/socket.h>
#include <unistd.h>

#include <array>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <vector>

namespace ez::exec_relay {

inline constexpr int kMaxDescriptors = 64;
inline constexpr std::uint32_t kMaxRequestBytes = 16 << 20;  // above the kernel's limit for an exec

struct Request {
  std::string path;
  std::string directory;
  std::vector<std::string> arguments;
  std::vector<std::string> environment;
  std::vector<int> open;             // the sender's descriptors, which travel as they are
  std::vector<std::string> numbers;  // that these have in the command
  // "NUMBER PATH". The descriptor of a folder would lead into the files of the program's sandbox.
  std::vector<std::string> folders;
  bool leads_session = false;
};

// The bytes that follow, the lengths of the four lists among them, and whether it leads a session.
using Header = std::array<std::uint32_t, 6>;

class Envelope {
 public:
  explicit Envelope(std::size_t descriptors) {
    message_.msg_iov = &part_;
    message_.msg_iovlen = 1;
    message_.msg_control = control_.data();
    message_.msg_controllen = descriptors == 0 ? 0 : CMSG_SPACE(descriptors * sizeof(int));
  }
  Envelope(const Envelope&) = delete;
  Envelope& operator=(const Envelope&) = delete;
  [[nodiscard]] msghdr* message() { return &message_; }
  [[nodiscard]] Header& header() { return header_; }

 private:
  Header header_{};
  iovec part_{header_.data(), sizeof header_};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(kMaxDescriptors * sizeof(int))> control_{};
  msghdr message_{};
};

inline bool send_request(int socket, const Request& request) {
  std::string bytes = request.path + '\0' + request.directory + '\0';
  Envelope envelope(request.open.size());
  std::size_t index = 0;
  for (const auto* list : {&request.arguments, &request.environment, &request.numbers, &request.folders}) {
    for (const std::string& text : *list) bytes.append(text).push_back('\0');
    envelope.header().at(++index) = static_cast<std::uint32_t>(list->size());
  }
  envelope.header()[0] = static_cast<std::uint32_t>(bytes.size());
  envelope.header().back() = request.leads_session ? 1 : 0;
  if (cmsghdr* rights = CMSG_FIRSTHDR(envelope.message())) {
    rights->cmsg_level = SOL_SOCKET;
    rights->cmsg_type = SCM_RIGHTS;
    rights->cmsg_len = CMSG_LEN(request.open.size() * sizeof(int));
    std::memcpy(CMSG_DATA(rights), request.open.data(), request.open.size() * sizeof(int));
  }
  return ::sendmsg(socket, envelope.message(), MSG_NOSIGNAL) == sizeof(Header) &&
         ::send(socket, bytes.data(), bytes.size(), MSG_NOSIGNAL) == std::ssize(bytes);
}

inline std::optional<Request> receive_request(int socket) {
  Envelope envelope(kMaxDescriptors);
  if (::recvmsg(socket, envelope.message(), MSG_WAITALL | MSG_CMSG_CLOEXEC) != sizeof(Header) ||
      envelope.header()[0] > kMaxRequestBytes)
    return std::nullopt;
  Request request;
  if (const cmsghdr* rights = CMSG_FIRSTHDR(envelope.message())) {
    request.open.resize((rights->cmsg_len - CMSG_LEN(0)) / sizeof(int));
    std::memcpy(request.open.data(), CMSG_DATA(rights), request.open.size() * sizeof(int));
  }
  std::string bytes(envelope.header()[0], '\0');
  if (::recv(socket, bytes.data(), bytes.size(), MSG_WAITALL) != std::ssize(bytes)) return std::nullopt;
  std::size_t at = 0;
  const auto next = [&] {
    std::string text = at < bytes.size() ? &bytes[at] : "";
    at += text.size() + 1;
    return text;
  };
  request.leads_session = envelope.header().back() != 0;
  request.path = next();
  request.directory = next();
  std::size_t index = 0;
  for (auto* list : {&request.arguments, &request.environment, &request.numbers, &request.folders}) {
    for (std::uint32_t left = envelope.header().at(++index); left > 0 && at < bytes.size(); --left)
      list->push_back(next());
  }
  if (at != bytes.size() || request.numbers.size() != request.open.size()) return std::nullopt;
  return request;
}

}  // namespace ez::exec_relay
