# A checkup of any git repository. Result: REPORT.md on the run branch, report.json and the raw findings as
# artifacts, and a verified white space fix. README.md beside this file tells more.
#     ez run examples/repository-checkup/workflow.yaml --input repo=PATH --follow
name: repository-checkup
description: >-
  Inventory, build and test, static analysis, secrets, dependencies and licences, hot spots, a verified fix
  and a report worth reading, for any git repository.

inputs:
  repo: {type: git, description: Path of the repository to look at}
  base: {type: string, default: HEAD, description: The branch or commit to look at}
  report_path: {type: string, default: REPORT.md, description: Where the report is written in the repository}
  history_commits: {type: int, default: 1000, description: Commits that hot spots and secret scan look at}
  max_fix_files: {type: int, default: 20, description: Files that the automatic fix may change; 0 for none}
  build_minutes: {type: int, default: 10, description: The longest time for one build with its tests}

repository: ${{ inputs.repo }}
base: ${{ inputs.base }}
branch: ez/checkup-${{ run.id }}
files: scripts
budget: {deadline: 4h}

defaults:
  retry: {max_attempts: 2, backoff: 2s}
  timeout: {start_to_close: 15m, heartbeat: 60s}
  # A part that fails is a gap in the report, which names it; it does not stop the others.
  on_failure: continue

tasks:
  - id: inventory
    name: Inventory
    workspace: read
    run: python3 -B "$EZ_FILES/inventory.py"
    on_failure: fail

  - id: build-and-test
    name: Build and test
    dependencies: [inventory]
    when: size(tasks.inventory.output.builds) > 0
    for_each: ${{ tasks.inventory.output.builds }}
    max_parallel: 2
    workspace: read
    run: python3 -B "$EZ_FILES/build_and_test.py"
    # A build is tried once: its failure is data, not an error of the task.
    retry: {max_attempts: 1}
    timeout: {start_to_close: 1h, heartbeat: 60s}
    sandbox: {network: false, memory_mb: 4096, processes: 1024, output_mb: 32, disk_mb: 8192}

  - id: static-analysis
    name: Static analysis
    dependencies: [inventory]
    for_each: ${{ tasks.inventory.output.analyzers }}
    max_parallel: 4
    workspace: read
    run: python3 -B "$EZ_FILES/static_analysis.py"

  - id: secret-scan
    name: Secrets in files and history
    dependencies: [inventory]
    workspace: read
    run: python3 -B "$EZ_FILES/secret_scan.py"

  - id: dependencies-and-licences
    name: Dependencies and licences
    dependencies: [inventory]
    workspace: read
    run: python3 -B "$EZ_FILES/dependencies.py"

  - id: hot-spots
    name: Hot spots of the history
    dependencies: [inventory]
    workspace: read
    run: python3 -B "$EZ_FILES/hot_spots.py"

  - id: fix
    name: Propose a fix of white space and modes
    dependencies: [inventory, static-analysis]
    when: tasks.inventory.output.text_files > 0 && inputs.max_fix_files > 0
    workspace: write
    run: python3 -B "$EZ_FILES/fix.py"
    verify: >-
      python3 -B "$EZ_FILES/verify_fix.py" ${{ tasks.inventory.output.head }} ${{ inputs.report_path }}
      CHANGELOG.md
    retry: {max_attempts: 1}

  - id: report
    name: Write the report
    dependencies:
      - inventory
      - build-and-test
      - static-analysis
      - secret-scan
      - dependencies-and-licences
      - hot-spots
      - fix
    workspace: write
    run: python3 -B "$EZ_FILES/report.py"
    verify: >-
      python3 -B "$EZ_FILES/verify_report.py" ${{ tasks.inventory.output.head }} ${{ inputs.report_path }}
      CHANGELOG.md
    on_failure: pause
    checkpoint: true

  - id: review
    name: A person looks at report and fix
    dependencies: [fix, report]
    approval:
      role: maintainer
      message: >-
        Overall ${{ tasks.report.output.overall }} of 10, files fixed: ${{ tasks.report.output.fixed }}.
        Take it over?
    on_failure: fail

  - id: publish
    name: Prepare the merge request
    dependencies: [inventory, fix, report, review]
    workspace: write
    env:
      CHECKUP_BRANCH: ez/checkup-${{ run.id }}
      CHECKUP_REPORT: ${{ tasks.report.output.path }}
    run: python3 -B "$EZ_FILES/publish.py"
    verify: >-
      python3 -B "$EZ_FILES/verify_report.py" ${{ tasks.inventory.output.head }} ${{ inputs.report_path }}
      CHANGELOG.md
    on_failure: pause
