ez_module(cli TIER 7 DEPS base expression fleet kube
              protocol orchestration telemetry log storage http queue environments agents
              security models planning forge)

include(${CMAKE_CURRENT_SOURCE_DIR}/embedded.cmake)
ez_sbom(cli sbom_text)
