"""no_namespaces.py [-CALL]... COMMAND: runs it as a container's default seccomp profile would, and also refuses the named calls."""
import ctypes
import errno
import os
import sys

ALLOW, ERRNO, MASKED_EQUAL = 0x7FFF0000, 0x50000, 7
NEW_MOUNTS, NEW_USER, NEW_NETWORK = 0x20000, 0x10000000, 0x40000000
seccomp = ctypes.CDLL("libseccomp.so.2")
seccomp.seccomp_init.restype = ctypes.c_void_p
rules = ctypes.c_void_p(seccomp.seccomp_init(ALLOW))


def refuse(name, error=errno.EPERM, flag=0):
    condition = (ctypes.c_uint64 * 3)(MASKED_EQUAL << 32, flag, flag)
    assert seccomp.seccomp_rule_add_array(rules, ERRNO | error, seccomp.seccomp_syscall_resolve_name(name.encode()), bool(flag), condition) == 0


command = sys.argv[1:]
while command[0].startswith("-"):
    refuse(command.pop(0)[1:])
for call in ("unshare", "setns", "mount", "pivot_root", "pidfd_getfd", "kcmp"):
    refuse(call)
for namespace in (NEW_MOUNTS, NEW_USER, NEW_NETWORK):
    refuse("clone", flag=namespace)
refuse("clone3", errno.ENOSYS)
assert seccomp.seccomp_load(rules) == 0
os.execvp(command[0], command)
