apiVersion: v2
name: ez
description: Ez Aigent, the control plane for a fleet of AI coding agents, with its operator and workers.
type: application
# Workers need user namespaces for pods. "-0" admits versions such as 1.33.1-eks-1.
kubeVersion: ">=1.33.0-0"
version: 0.1.0
