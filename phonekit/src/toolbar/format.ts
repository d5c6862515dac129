export function duration(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  const parts = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60];
  return parts.slice(seconds < 3600 ? 1 : 0).map((part) => String(part).padStart(2, "0")).join(":");
}

export const seconds = (value?: string): string => duration((Number(value) || 0) * 1000);

/** Shortens `yyyyMMddHHmmss`, which is in the account's time zone. */
export function dateTime(time = ""): string {
  return time.replace(/^(\d{4})(..)(..)(..)(..)..$/, time.startsWith(String(new Date().getFullYear())) ? "$2-$3 $4:$5" : "$1-$2-$3");
}

export const join = (...parts: (string | false | undefined)[]): string => parts.filter(Boolean).join(" · ");

export const agentLabel = ({ agentNo, agentName }: { agentNo?: string; agentName?: string }): string =>
  [agentNo, agentName !== agentNo && agentName].filter(Boolean).join(" ");
