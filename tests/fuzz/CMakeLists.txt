# Fuzzers: <name>_fuzz.cc with its seeds in corpus/<name>/. Only in the build whose modules are instrumented for them;
# scripts/fuzz does it all.
if(NOT EZ_SANITIZE MATCHES "fuzzer")
  return()
endif()

function(ez_fuzzer name)
  ez_suite(${name}_fuzz NO_TEST MODULES base ${ARGN} SOURCES ${name}_fuzz.cc)
  target_link_options(${name}_fuzz PRIVATE -fsanitize=fuzzer)
endfunction()

ez_fuzzer(json)
ez_fuzzer(expression expression)
ez_fuzzer(workflow expression orchestration)
ez_fuzzer(log log)
ez_fuzzer(http security http)
ez_fuzzer(dialect security http telemetry models)
ez_fuzzer(snapshot expression orchestration core)
ez_fuzzer(commands expression orchestration core)
