#include "app/listen.h"

namespace ez::app {

Result<Listen> parse_listen(const std::string& text) {
  const auto bad = [&] {
    return Error(Code::InvalidArgument, "--listen: '" + text + "' is not of the form ADDRESS:PORT");
  };
  const std::size_t colon = text.rfind(':');
  std::string address = colon == std::string::npos ? "127.0.0.1" : text.substr(0, colon);
  const std::string port = colon == std::string::npos ? text : text.substr(colon + 1);
  if (colon == 0) address = "0.0.0.0";
  if (address.size() > 2 && address.front() == '[' && address.back() == ']')
    address = address.substr(1, address.size() - 2);
  if (address == "localhost") address = "127.0.0.1";
  if (port.empty() || port.size() > 5 || port.find_first_not_of("0123456789") != std::string::npos)
    return bad();
  const int number = std::stoi(port);
  if (number > 65535 || address.empty()) return bad();
  return Listen{std::move(address), static_cast<std::uint16_t>(number)};
}

std::string url_of(const std::string& address, std::uint16_t port, bool tls) {
  std::string host = address;
  if (address == "0.0.0.0") host = "127.0.0.1";
  if (address == "::") host = "::1";
  if (host.find(':') != std::string::npos) host = "[" + host + "]";
  return (tls ? "https://" : "http://") + host + ":" + std::to_string(port);
}

}  // namespace ez::app
