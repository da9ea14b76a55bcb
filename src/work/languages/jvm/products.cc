#include "languages/jvm/products.h"

namespace ez::languages::jvm {

std::optional<ProductGuess> spring_boot_product(const FileTree& folder) {
  const std::string file = folder.first("pom.xml build.gradle.kts build.gradle");
  const bool maven = file == "pom.xml";
  if (!folder.has("src/main/") || !folder.says(file, R"(starter[-.](web|jersey|data[-.]rest))") ||
      !folder.says(file, maven ? "spring-boot-maven-plugin"
                               : R"(["']org\.springframework\.boot["']|plugins\.spring.?[bB]oot)"))
    return std::nullopt;
  const std::string start =
      maven
          ? std::string(folder.has("mvnw") ? "sh ./mvnw" : "mvn") + " -B --offline spring-boot:run"
          : std::string(folder.has("gradlew") ? "bash gradlew" : "gradle") + " --offline --no-daemon bootRun";
  const char* no_docker =
      folder.says(file, "docker[-.]compose") ? "SPRING_DOCKER_COMPOSE_ENABLED=false " : "";
  return ProductGuess{no_docker + ("SERVER_PORT=$PORT " + start), file};
}

}  // namespace ez::languages::jvm
