// IP addresses and networks.
const hex = (octets) => octets.split(".").map((octet) => Number(octet).toString(16).padStart(2, "0")).join("");

// The bits that all addresses of a network begin with, after a letter for the family; null if it cannot be read.
function prefix(text) {
  const [address, length] = String(text).replace(/[[\]]/g, "").split("/");
  const isV4 = /^(\d{1,3}\.){3}\d{1,3}$/.test(address);
  const [head, tail = []] = address.split("::").map((half) => half.split(":").filter(Boolean));
  const zeros = address.includes("::") ? Math.max(0, 8 - head.length - tail.length) : 0;
  const digits = isV4 ? hex(address) : [...head, ...Array(zeros).fill("0"), ...tail].map((group) => group.padStart(4, "0")).join("");
  if (!(isV4 ? /^[\da-f]{8}$/ : /^[\da-f]{32}$/i).test(digits)) return null;
  return (isV4 ? "a" : "b") + [...digits].map((digit) => parseInt(digit, 16).toString(2).padStart(4, "0")).join("").slice(0, length);
}

// Whether a network contains an address, or all of another network.
export function contains(network, other) {
  const outer = prefix(network);
  return outer !== null && Boolean(prefix(other)?.startsWith(outer));
}
