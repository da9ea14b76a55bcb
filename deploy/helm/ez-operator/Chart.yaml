apiVersion: v2
name: ez-operator
description: Runs the workers, workflows and runs of an Ez Aigent server as resources of Kubernetes.
type: application
version: 0.1.0
