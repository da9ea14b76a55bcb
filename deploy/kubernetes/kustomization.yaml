# operator.yaml is what `ez operator manifests` prints. An overlay sets the image and the variables EZ_SERVER and WORKER_IMAGE.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [operator.yaml]
