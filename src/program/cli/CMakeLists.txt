ez_module(cli DEPS base prompts languages config expression protocol orchestration fleet telemetry security log storage
          http queue environments models loadgen evaluation project planning kube sandbox git workplace checks runners forge mcp
          verdict jobs personal)

include(${CMAKE_CURRENT_SOURCE_DIR}/embedded.cmake)
ez_sbom(cli sbom_text)
