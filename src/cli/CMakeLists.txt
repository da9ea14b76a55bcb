ez_module(cli TIER 7 DEPS base config expression protocol orchestration fleet telemetry security log storage http queue
          environments models agents loadgen planning kube)

include(${CMAKE_CURRENT_SOURCE_DIR}/embedded.cmake)
ez_sbom(cli sbom_text)
