# Releases a branch to Kubernetes, tries it in a browser, and puts the previous image back if that fails.
#     ez run kubernetes.yaml --input repo=. --input image=registry.example.org/shop --input url=https://shop.example.org --follow
name: release-kubernetes
description: Build, approve, push an image, roll it out, replay the acceptance scripts, roll back on failure.

inputs:
  repo: {type: git, description: The product's repository}
  ref: {type: string, default: main, description: The branch or commit to release}
  image: {type: string, description: "Where images are pushed, without a tag"}
  base_image: {type: string, default: "python:3.13-slim", description: The image to which the product's files are added}
  url: {type: string, description: The address at which visitors reach the product}

repository: ${{ inputs.repo }}
base: ${{ inputs.ref }}
files: kubernetes
concurrency: {key: release/shop}        # one release at a time, including its rollback
defaults:
  on_failure: rollback
  retry: {max_attempts: 1}
  timeout: {start_to_close: 15m}
outputs: {image: tasks.push.output}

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
      git archive --prefix shop/ --output "$EZ_ARTIFACTS/shop.tar" HEAD

  - id: approve
    dependencies: [name, build]
    approval:
      message: >-
        Release ${{ inputs.ref }} (${{ tasks.name.output }}) of ${{ inputs.repo }} to ${{ inputs.url }},
        as ${{ inputs.image }} on ${{ inputs.base_image }}?

  # crane adds the archive to the base image and runs nothing of it. It prints the image's name with its digest.
  - id: push
    dependencies: [approve, build]
    workspace: none
    secrets: [{name: registry-auth, file: true, env: REGISTRY_AUTH_FILE}]
    sandbox: {network: true}
    retry: {max_attempts: 3}
    run: |
      image=$(crane append --base ${{ inputs.base_image }} --new_layer "$EZ_DEPENDENCIES/build/shop.tar" \
        --new_tag ${{ inputs.image }}:${{ tasks.name.output }})
      printf '"%s"' "$image" > "$EZ_OUTPUT"

  # The compensation belongs here and not to `deploy`: a rollout that fails halfway has to be undone too.
  - id: previous
    dependencies: [push]
    workspace: none
    secrets: [{name: kubeconfig, file: true}]
    sandbox: {network: true}
    run: |
      image=$(kubectl get deployment shop --ignore-not-found --output 'jsonpath={.spec.template.spec.containers[?(@.name=="shop")].image}')
      printf '"%s"' "$image" > "$EZ_OUTPUT"
    compensate: restore

  - id: deploy
    dependencies: [previous]
    workspace: none
    secrets: [{name: kubeconfig, file: true}]
    sandbox: {network: true}
    run: sh "$EZ_FILES/activate" ${{ tasks.push.output }}

  # The scripts in .ez/acceptance are the repository's code too.
  - id: smoke
    dependencies: [deploy]
    workspace: read
    environment: none
    sandbox: {network: true}
    env: {EZ_PRODUCT_URL: "${{ inputs.url }}"}
    run: ez-accept

  # It names the image to reach, so it can be repeated; a second `kubectl rollout undo` would bring the bad one back.
  - id: restore
    workspace: none
    secrets: [{name: kubeconfig, file: true}]
    sandbox: {network: true}
    retry: {max_attempts: 3}
    run: sh "$EZ_FILES/activate" ${{ tasks.previous.output }}
