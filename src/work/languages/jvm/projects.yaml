Maven beside the settings of a Python tool:
  files: {pom.xml: "", setup.cfg: "[codespell]\n", scripts/test_release.py: ""}
  expect: {language: Java, check: mvn -B --offline -q test, installs: the packages of Maven}
the wrapper of Gradle:
  files: {build.gradle.kts: "", gradlew: ""}
  expect: {check: ./gradlew --offline --no-daemon test}
one class:
  command: {line: mvn test, suite: shop.CartTest, test: adds}
  expect: {adds: " -Dtest=CartTest -DfailIfNoTests=false -Dsurefire.failIfNoSpecifiedTests=false"}
Spring Boot:
  files: {pom.xml: spring-boot-starter-web spring-boot-maven-plugin, src/main/a: ""}
  expect: {starts: "SERVER_PORT=$PORT mvn -B --offline spring-boot:run"}
a library for Spring Boot:
  files: {build.gradle: "api 'org.springframework.boot:spring-boot-starter-web'", src/main/a: ""}
  expect: {starts: ""}
