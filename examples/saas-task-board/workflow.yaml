# The goal of README.md as a workflow file, for a repository that has the description as PRODUCT.md.
#     ez run examples/saas-task-board/workflow.yaml --input repo=PATH --follow
name: saas-task-board
description: Builds the product that PRODUCT.md describes, with agents on models of four vendors.

inputs:
  repo: {type: git, description: A repository that has the description of the product as PRODUCT.md}

repository: ${{ inputs.repo }}
branch: ez/task-board-${{ run.id }}
budget: {cost_usd: 25, deadline: 6h, warn_at: 80%}
goal: {agents: [claude, gpt, deepseek, mistral]}

tasks:
  - id: goal
    agent: {type: claude}
    prompt: Build the product that PRODUCT.md describes.
    retry: {max_attempts: 2, backoff: 1s}
