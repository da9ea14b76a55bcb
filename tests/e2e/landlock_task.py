"""Runs as a task of test_landlock.py. OUTSIDE names the files, servers and process that the test has set up."""
import ctypes
import errno
import fcntl
import json
import multiprocessing
import os
import pwd
import resource
import signal
import socket
import subprocess
import threading
import unittest
from pathlib import Path

OUTSIDE = json.loads(os.environ["OUTSIDE"])
LIBC = ctypes.CDLL(None, use_errno=True)


def shell(script):
    return subprocess.run(["bash", "-ec", script], check=True, text=True, stdout=subprocess.PIPE).stdout


class Guards(unittest.TestCase):
    def refused(self, error, function, *arguments):
        with self.assertRaises(OSError, msg=arguments) as caught:
            function(*arguments)
        self.assertEqual(caught.exception.errno, error, arguments)

    def test_other_files_are_not_there(self):
        for n, path in enumerate(OUTSIDE["hidden"]):
            os.symlink(path, f"/tmp/link{n}")
            for way in (path, f"/tmp/link{n}", "../" * 20 + path, "/proc/self/root" + path):
                self.refused(errno.ENOENT, open, way)
                self.refused(errno.ENOENT, os.chmod, way, 0o666)

    def test_a_shown_file_does_not_change(self):
        path = OUTSIDE["shown"]
        file = os.open(path, os.O_RDONLY)
        for way in (path, file, f"/proc/self/fd/{file}"):
            self.refused(errno.EROFS, os.chmod, way, 0o777)
            self.refused(errno.EROFS, os.utime, way, (1, 1))
            self.refused(errno.EROFS, os.chown, way, -1, os.getgid())
            self.refused(errno.EOPNOTSUPP, os.setxattr, way, "user.a", b"b")
        self.refused(errno.EROFS, open, path, "a")
        self.refused(errno.EROFS, os.unlink, path)
        self.refused(errno.EXDEV, os.link, path, "/tmp/hard")
        self.refused(errno.EBUSY, os.unlink, "/workspace/.git")
        # The tracer lets these pass, so the answer is Landlock's.
        self.refused(errno.EACCES, open, f"/proc/self/fd/{file}", "a")
        self.refused(errno.EACCES, os.truncate, f"/proc/self/fd/{file}", 0)
        for name in ("environ", "mem"):
            self.refused(errno.EACCES, open, f"/proc/1/{name}")

    def test_other_processes_are_out_of_reach(self):
        other = OUTSIDE["process"]
        for name in ("environ", "cmdline", "mem", "fd/0"):
            self.refused(errno.ENOENT, open, f"/proc/{other}/{name}")
        for target in (other, -other, int(Path("/proc/1/stat").read_text().split()[0])):
            self.refused(errno.ESRCH, os.kill, target, signal.SIGTERM)
        self.refused(errno.ESRCH, resource.prlimit, other, resource.RLIMIT_NOFILE, (1, 1))
        self.refused(errno.ESRCH, os.setpriority, os.PRIO_PROCESS, other, 19)
        self.refused(errno.ESRCH, fcntl.fcntl, os.pipe()[0], fcntl.F_SETOWN, other)
        self.refused(errno.ENOENT, open, OUTSIDE["terminal"])
        self.assertIn("CapEff:\t0000000000000000", Path("/proc/self/status").read_text())

    def test_other_servers_are_out_of_reach(self):
        for address in OUTSIDE["unix"]:
            self.refused(errno.ECONNREFUSED, socket.socket(socket.AF_UNIX).connect, address)
        for host, port in OUTSIDE["tcp"]:
            error = errno.ECONNREFUSED if host.startswith("127.") else errno.ENETUNREACH
            self.refused(error, socket.socket().connect, (host, port))
            self.refused(error, socket.socket().sendto, b"x", socket.MSG_FASTOPEN, (host, port))
            self.refused(error, socket.socket().sendmsg, [b"x"], [], socket.MSG_FASTOPEN, (host, port))
        self.refused(errno.EAFNOSUPPORT, socket.socket, socket.AF_INET6)

    def test_ip_options_are_refused_and_descriptors_pass(self):
        own, padding = socket.socket(type=socket.SOCK_DGRAM), bytes([1] * 4)
        own.bind(("127.0.0.1", 0))
        self.refused(errno.EPERM, own.setsockopt, socket.IPPROTO_IP, socket.IP_OPTIONS, padding)
        self.refused(errno.EPERM, own.sendmsg, [b"x"], [(socket.IPPROTO_IP, socket.IP_RETOPTS, padding)], 0, own.getsockname())
        sender, receiver = socket.socketpair()
        socket.send_fds(sender, [b"x"], [own.fileno()])
        self.assertTrue(os.path.sameopenfile(socket.recv_fds(receiver, 1, 1)[1][0], own.fileno()))

    def test_checked_arguments_cannot_be_changed(self):
        self.assertIn("7e000000-7e800000 r--p", Path("/proc/self/maps").read_text())
        self.assertEqual([LIBC.mprotect(0x7E000000, 4096, 3), LIBC.munmap(0x7DFF0000, 0x20000), LIBC.madvise(0x7E000000, 4096, 4),
                          LIBC.mmap(0x7E000000, 4096, 3, 0x32, -1, 0), LIBC.mremap(0x7E000000, 4096, 8192, 1)], [-1] * 5)
        self.refused(errno.EROFS, open, "/proc/self/mem", "wb")


class Work(unittest.TestCase):
    def test_paths_scripts_and_metadata(self):
        said = shell("""mkdir -p a/b; ln -s /workspace/a/b /tmp/b; cd /tmp/b; /bin/pwd -P; readlink /proc/self/cwd
                        ln -s /bin/sh ~/sh; printf '#!/home/ez/sh -e\\necho $0 $2' > s; chmod +x s; touch -d @5 s; touch -h ~/sh
                        cp -a s ../t; mv ../t /tmp; /tmp/t 1 2; stat -c %Y /tmp/t; cat <(echo piped) > /dev/stdout; git status --short""")
        self.assertEqual(said.splitlines(), ["/workspace/a/b", "/workspace/a/b", "/tmp/t 2", "5", "piped", "?? ../"])

    def test_the_user_is_not_root(self):
        self.assertEqual((pwd.getpwuid(os.geteuid()).pw_name, os.stat(".").st_uid), ("ez", os.getuid()))

    def test_its_own_servers(self):
        for family, address in ((socket.AF_INET, tuple(OUTSIDE["tcp"][0])), (socket.AF_UNIX, "/tmp/" + "s" * 100), (socket.AF_UNIX, b"\0own")):
            with socket.create_server(address, family=family) as server, socket.socket(family) as client:
                client.connect(address)
                client.sendmsg([b"hello"])
                self.assertEqual((server.accept()[0].recv(5), server.getsockname(), client.getpeername()), (b"hello", address, address))

    def test_its_own_terminal(self):
        master, terminal = os.openpty()
        shell(f"printf typed > {os.ttyname(terminal)}")
        self.assertEqual(os.read(master, 5), b"typed")

    def test_its_own_processes(self):
        with multiprocessing.Pool(2) as pool:
            self.assertEqual(pool.map(abs, [-1, -2]), [1, 2])
        child = subprocess.Popen(["cat"], stdin=subprocess.PIPE, start_new_session=True)
        child.send_signal(signal.SIGSTOP)
        self.assertTrue(os.WIFSTOPPED(os.waitpid(child.pid, os.WUNTRACED)[1]))
        child.send_signal(signal.SIGCONT)
        os.killpg(child.pid, signal.SIGTERM)
        self.assertEqual(child.wait(), -signal.SIGTERM)

    def test_a_thread_starts_a_program(self):
        if (child := os.fork()) == 0:
            threading.Thread(target=os.execv, args=("/bin/sh", ["sh", "-c", "exit 7"])).start()
            signal.pause()
        self.assertEqual(os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]), 7)


unittest.main(warnings="ignore")
