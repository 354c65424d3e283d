// Readers that each read five times a second, whether or not the last read has ended, and note how long each took.
import init, { Scriptable } from "./scriptable.js";

// The baseline.
function loop(nodes) {
  let current = 0;
  return async ({ method, path, body }) => {
    const headers = body ? { "Content-Type": "application/json" } : {};
    for (let node = current, end = performance.now() + 10_000; performance.now() < end; node = (node + 1) % nodes.length) {
      try {
        const response = await fetch(nodes[node] + path, { method, headers, body, cache: "no-store", signal: AbortSignal.timeout(1_000) });
        await response.text();
        if (response.ok) return (current = node), true;
      } catch {}
      await new Promise((resume) => setTimeout(resume, 100));
    }
    return false;
  };
}

function client(nodes, healthPath) {
  const client = new Scriptable(nodes, healthPath);
  return async ({ method, path, body }) => {
    const bytes = body ? new TextEncoder().encode(body) : undefined;
    return JSON.parse(await client.send(method, path, true, bytes, body ? "application/json" : undefined)).status === 200;
  };
}

// Returns a function that ends the readers, and resolves with the failed reads and the slowest one of each.
export async function start(ports, healthPath, requests) {
  await init();
  const readers = requests.flatMap((request) => [client, loop].map((kind) => ({ request, kind, reads: [] })));
  const timers = readers.map(({ request, kind, reads }, index) => {
    // Each has a host name of its own, and so its own six connections to a node.
    const read = kind(ports.map((port) => `http://reader-${index}.localhost:${port}`), healthPath);
    return setInterval(() => {
      const began = performance.now();
      reads.push(read(request).then((isServed) => ({ isServed, ms: performance.now() - began })));
    }, 200);
  });
  window.readsBegun = () => readers[0].reads.length;
  return () => {
    timers.forEach(clearInterval);
    return Promise.all(readers.map(async (reader) => {
      const reads = await Promise.all(reader.reads);
      return { failed: reads.filter((read) => !read.isServed).length, slowest: Math.max(...reads.map((read) => read.ms)) };
    }));
  };
}
