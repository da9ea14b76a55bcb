ez_module(workplace DEPS base languages protocol orchestration environments sandbox git project config prompts)
ez_embed(workplace acceptance_files product/acceptance)
ez_embed(workplace known_services_script environment/known_services.sh)
