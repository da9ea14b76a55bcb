ez_module(cli TIER 9 DEPS base expression fleet kube protocol orchestration telemetry log storage http queue
          environments security models planning sandbox git workplace checks runners)

include(${CMAKE_CURRENT_SOURCE_DIR}/embedded.cmake)
ez_sbom(cli sbom_text)
