ez_suite(simulation MODULES base expression orchestration protocol core log engine telemetry security storage
         SOURCES simulation.cc world.cc sim_agents.cc sim_signals.cc sim_gateway.cc workflows.cc faults.cc replica.cc sim_children.cc
                 sim_merges.cc fairness.cc schedules.cc migrations.cc old_histories_test.cc
                 bare_core.cc queue_world.cc queue_workers.cc queue_promises.cc queue_rounds_test.cc
                 goal_world.cc goal_workers.cc goal_planner.cc goal_promises.cc goal_merges.cc
                 goal_day.cc goal_faults.cc shared_budget.cc)
set_tests_properties(simulation PROPERTIES COST 50)
