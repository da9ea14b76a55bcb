"""A really weak model, SmolLM2 with 135 million parameters, served by llama.cpp. Its weights come from Hugging Face ($HF_ENDPOINT) once, and
are written into the tests' cache in the GGUF format (https://github.com/ggml-org/ggml/blob/master/docs/gguf.md)."""
import json
import os
import socket
import struct
import subprocess
import unittest
import urllib.request
from pathlib import Path
from typing import Any

from conda import CACHE, conda_prefix
from harness import PATIENCE, wait_until

MODEL = "HuggingFaceTB/SmolLM2-135M-Instruct"
CONTEXT_TOKENS = 8192
NAMES = {"model.embed_tokens": "token_embd", "model.norm": "output_norm", "model.layers": "blk", "input_layernorm": "attn_norm",
         "post_attention_layernorm": "ffn_norm", "self_attn.o_proj": "attn_output",
         **{f"self_attn.{part}_proj": f"attn_{part}" for part in "qkv"}, **{f"mlp.{part}_proj": f"ffn_{part}" for part in ("gate", "up", "down")}}
F32, BF16, ALIGNMENT = 0, 30, 32


def download(name: str) -> bytes:
    try:
        with urllib.request.urlopen(f"{os.environ.get('HF_ENDPOINT', 'https://huggingface.co')}/{MODEL}/resolve/main/{name}", timeout=PATIENCE) as answer:
            return answer.read()
    except OSError as why:
        raise unittest.SkipTest(f"{MODEL} cannot be downloaded: {why}") from None


def encoded(value: Any) -> tuple[int, bytes]:
    """The number of its type, and its bytes. Only the types of tokens are a list of numbers, and these are signed."""
    if isinstance(value, str):
        return 8, struct.pack("<Q", len(value.encode())) + value.encode()
    if isinstance(value, list):
        return 9, struct.pack("<IQ", 8 if isinstance(value[0], str) else 5, len(value)) + b"".join(encoded(item)[1] for item in value)
    return (6, struct.pack("<f", value)) if isinstance(value, float) else (4, struct.pack("<I", value))


def metadata(config: dict[str, Any]) -> dict[str, Any]:
    tokenizer = json.loads(download("tokenizer.json"))
    vocabulary, special = tokenizer["model"]["vocab"], {token["id"] for token in tokenizer["added_tokens"]}
    return {"general.architecture": "llama", "llama.context_length": CONTEXT_TOKENS, "llama.embedding_length": config["hidden_size"],
            "llama.block_count": config["num_hidden_layers"], "llama.feed_forward_length": config["intermediate_size"],
            "llama.attention.head_count": config["num_attention_heads"], "llama.attention.head_count_kv": config["num_key_value_heads"],
            "llama.attention.layer_norm_rms_epsilon": config["rms_norm_eps"], "llama.rope.freq_base": float(config["rope_theta"]),
            "tokenizer.ggml.model": "gpt2", "tokenizer.ggml.pre": "smollm", "tokenizer.ggml.tokens": sorted(vocabulary, key=vocabulary.get),
            "tokenizer.ggml.token_type": [3 if number in special else 1 for number in range(len(vocabulary))],
            "tokenizer.ggml.merges": [merge if isinstance(merge, str) else " ".join(merge) for merge in tokenizer["model"]["merges"]],
            "tokenizer.ggml.bos_token_id": config["bos_token_id"], "tokenizer.ggml.eos_token_id": config["eos_token_id"],
            "tokenizer.chat_template": json.loads(download("tokenizer_config.json"))["chat_template"]}


def tensor(name: str, shape: list[int], data: bytes, head_size: int) -> tuple[int, bytes]:
    if len(shape) == 1:  # a bfloat16 is the upper half of a float
        return F32, b"".join(b"\0\0" + data[at:at + 2] for at in range(0, len(data), 2))
    if "attn_q" in name or "attn_k" in name:  # llama.cpp rotates neighbouring rows, not the two halves of a head
        size = 2 * shape[1]
        order = (head + row + half for head in range(0, shape[0], head_size) for row in range(head_size // 2) for half in (0, head_size // 2))
        return BF16, b"".join(data[row * size:(row + 1) * size] for row in order)
    return BF16, data


def write_model(path: Path) -> None:
    config, weights = json.loads(download("config.json")), download("model.safetensors")
    start = 8 + int.from_bytes(weights[:8], "little")
    listed = {name: about for name, about in json.loads(weights[8:start]).items() if name != "__metadata__"}
    keys = metadata(config)
    head, body = bytearray(b"GGUF" + struct.pack("<IQQ", 3, len(listed), len(keys))), bytearray()
    for key, value in keys.items():
        kind, data = encoded(value)
        head += encoded(key)[1] + struct.pack("<I", kind) + data
    for given, about in listed.items():
        name, shape, (begin, end) = given, about["shape"], about["data_offsets"]
        for theirs, ours in NAMES.items():
            name = name.replace(theirs, ours)
        kind, data = tensor(name, shape, weights[start + begin:start + end], config["hidden_size"] // config["num_attention_heads"])
        head += encoded(name)[1] + struct.pack(f"<I{len(shape)}QIQ", len(shape), *reversed(shape), kind, len(body))
        body += data + bytes(-len(data) % ALIGNMENT)
    with open(path, "wb") as file:
        file.writelines([head, bytes(-len(head) % ALIGNMENT), body])


class SmallModel:
    """Serves Chat Completions at `url` until close(). An answer ends with its first sentence, which keeps it quick."""

    def __init__(self, folder: Path) -> None:
        programs, model = conda_prefix("llama.cpp=9222=cpu*") / "bin", CACHE / "smollm2-135m-instruct-q8.gguf"
        if not model.exists():
            write_model(folder / "whole.gguf")
            part = model.with_suffix(f".{os.getpid()}")
            subprocess.run([programs / "llama-quantize", folder / "whole.gguf", part, "Q8_0", "1"], check=True, capture_output=True)
            part.rename(model)
        with socket.create_server(("127.0.0.1", 0)) as free:
            port = free.getsockname()[1]
        self.url, self.log = f"http://127.0.0.1:{port}", folder / "llama.log"
        with open(self.log, "wb") as log:
            self.process = subprocess.Popen([programs / "llama-server", "--model", model, "--host", "127.0.0.1", "--port", str(port), "--threads", "1",
                                             "--parallel", "1", "--ctx-size", str(CONTEXT_TOKENS), "--seed", "1", "--jinja",
                                             "--reverse-prompt", ".", "--reverse-prompt", "\n"],
                                            stdin=subprocess.DEVNULL, stdout=log, stderr=log, env={**os.environ, "MKL_NUM_THREADS": "1"})

    def wait_until_ready(self) -> None:
        def is_ready() -> bool:
            assert self.process.poll() is None, self.log.read_text()[-2000:]
            try:
                with urllib.request.urlopen(self.url + "/health", timeout=5):
                    return True
            except OSError:
                return False
        wait_until(is_ready, "llama-server", 5 * PATIENCE, 0.2)

    def close(self) -> None:
        self.process.kill()
        self.process.wait()
