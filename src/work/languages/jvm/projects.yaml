Maven beside the settings of a Python tool:
  files: {pom.xml: "", setup.cfg: "[codespell]\n", scripts/test_release.py: ""}
  expect: {language: Java, check: mvn -B --offline -q test, installs: the packages of Maven}
the wrapper of Gradle:
  files: {build.gradle.kts: "", gradlew: ""}
  expect: {check: ./gradlew --offline --no-daemon test}
one class:
  command: {line: mvn test, suite: shop.CartTest, test: adds}
  expect: {adds: " -Dtest=CartTest -DfailIfNoTests=false -Dsurefire.failIfNoSpecifiedTests=false"}
