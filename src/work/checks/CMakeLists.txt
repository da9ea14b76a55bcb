ez_module(checks DEPS base languages config protocol orchestration environments sandbox git workplace LIBS re2 expat)
ez_embed(checks baseline_script baseline.sh)
ez_embed(checks test_hook_files results/hooks)
