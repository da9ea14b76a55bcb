CMake beside the settings of a spelling checker:
  files: {CMakeLists.txt: "", pyproject.toml: "[tool.codespell]\n"}
  expect: {language: C or C++}
CTest beside bindings without tests:
  files: {CMakeLists.txt: "include(CTest)\n", setup.py: "setup()", Package.swift: "", Gemfile: "", cs/A.csproj: ""}
  expect: {language: C or C++}
