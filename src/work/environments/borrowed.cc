#include "environments/borrowed.h"

#include <cerrno>
#include <fstream>

namespace ez::environments {

std::string borrowed_layer(const std::string& environment, std::size_t number) {
  return environment + "/borrowed/" + std::to_string(number);
}

Status record_borrowed(const std::string& environment, const std::vector<BorrowedFolder>& folders) {
  std::ofstream file(environment + "/borrowed/list");
  bool is_written = true;
  for (const BorrowedFolder& folder : folders) {
    file << folder.source << '\0' << folder.target << '\0';
    std::ofstream hidden(folder.layer + ".hidden");
    for (const std::string& path : folder.hidden) hidden << path << '\0';
    hidden.close();
    is_written = is_written && hidden.good();
  }
  file.close();
  if (is_written && file.good()) return {};
  return system_error(Code::IoFailed, Code::DiskFull, "the list of borrowed folders", errno);
}

std::vector<BorrowedFolder> borrowed_by(const std::string& environment) {
  std::vector<BorrowedFolder> folders;
  std::ifstream file(environment + "/borrowed/list");
  for (std::string source, target; std::getline(file, source, '\0') && std::getline(file, target, '\0');) {
    folders.push_back({source, target, borrowed_layer(environment, folders.size())});
    std::ifstream hidden(folders.back().layer + ".hidden");
    for (std::string path; std::getline(hidden, path, '\0');) folders.back().hidden.insert(path);
  }
  return folders;
}

}  // namespace ez::environments
