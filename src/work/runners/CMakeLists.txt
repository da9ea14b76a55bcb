ez_module(runners DEPS base prompts languages project expression protocol orchestration environments http sandbox personal git workplace
          checks config verdict LIBS re2)
ez_embed(runners check_steps_script conversation/check_steps.sh)
