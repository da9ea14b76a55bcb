# Clients of other systems.
add_subdirectory(models)
add_subdirectory(queue)
add_subdirectory(secrets)
add_subdirectory(forge)
add_subdirectory(identity)
add_subdirectory(cluster)
add_subdirectory(kube)
