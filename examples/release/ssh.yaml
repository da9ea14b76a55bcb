# Releases a branch to a host over ssh, tries it in a browser, and puts the previous release back if that fails.
#     ez run ssh.yaml --input repo=. --input host=shop@example.org --input url=http://example.org:8080 --follow
name: release-ssh
description: Build, approve, deploy over ssh, replay the acceptance scripts, roll back on failure.

inputs:
  repo: {type: git, description: The product's repository}
  ref: {type: string, default: main, description: The branch or commit to release}
  host: {type: string, description: "USER@HOST, or ssh://USER@HOST:PORT"}
  url: {type: string, description: The address at which visitors reach the product}

repository: ${{ inputs.repo }}
base: ${{ inputs.ref }}
files: ssh
concurrency: {key: release/shop}        # one release at a time, including its rollback
defaults:
  on_failure: rollback
  retry: {max_attempts: 1}
  timeout: {start_to_close: 15m}
outputs: {release: tasks.name.output}

tasks:
  # Apart from the build, so that no code of the repository decides what the approval says.
  - id: name
    workspace: read
    environment: none
    run: printf '"%s-%s"' "$(git rev-parse --short=12 HEAD)" "$EZ_RUN" > "$EZ_OUTPUT"

  # Runs the repository's code, so it has no secret.
  - id: build
    workspace: read
    run: |
      ./check
      git archive --output "$EZ_ARTIFACTS/shop.tar.gz" HEAD

  - id: approve
    dependencies: [name, build]
    approval: {message: "Release ${{ inputs.ref }} (${{ tasks.name.output }}) of ${{ inputs.repo }} to ${{ inputs.url }}?"}

  # The compensation belongs here and not to `deploy`: a deployment that fails halfway has to be undone too.
  - id: previous
    dependencies: [approve]
    workspace: none
    secrets: [{name: deploy-key, file: true}, {name: known-hosts, file: true}]
    sandbox: {network: true}
    env: {HOST: "${{ inputs.host }}"}
    run: |
      release=$(sh "$EZ_FILES/remote" current)
      printf '"%s"' "$release" > "$EZ_OUTPUT"
    compensate: restore

  - id: deploy
    dependencies: [previous, build]
    workspace: none
    secrets: [{name: deploy-key, file: true}, {name: known-hosts, file: true}]
    sandbox: {network: true}
    env: {HOST: "${{ inputs.host }}"}
    run: |
      sh "$EZ_FILES/remote" upload ${{ tasks.name.output }} < "$EZ_DEPENDENCIES/build/shop.tar.gz"
      sh "$EZ_FILES/remote" activate ${{ tasks.name.output }}

  # The scripts in .ez/acceptance are the repository's code too.
  - id: smoke
    dependencies: [deploy]
    workspace: read
    environment: none
    sandbox: {network: true}
    env: {EZ_PRODUCT_URL: "${{ inputs.url }}"}
    run: ez-accept

  # It names the state to reach, so it can be repeated. Before the first release that name is empty: nothing serves.
  - id: restore
    workspace: none
    secrets: [{name: deploy-key, file: true}, {name: known-hosts, file: true}]
    sandbox: {network: true}
    env: {HOST: "${{ inputs.host }}"}
    retry: {max_attempts: 3}
    run: sh "$EZ_FILES/remote" activate ${{ tasks.previous.output }}
