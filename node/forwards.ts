// Decides when a command that was forwarded to the leader is sent again. The leader's reply is the only
// acknowledgement, so the measured round trip includes the commit, and a healthy network carries no extra message.
//
// An overdue command counts as lost once a later one has been answered. Without such evidence the leader may be slow or
// down, and only the oldest command is sent again, ever more rarely.

import type { Command, CommandId, NodeId } from './contract.ts';
import { RoundTrip } from './kit/round-trip.ts';
import type { Ports } from './ports.ts';

/** A timer of the driver; machines never see it. */
export const FORWARD_TIMER = 'replica:forwards';

/** As in RFC 6298. */
const INITIAL_TIMEOUT_MS = 1000;
const MAX_TIMEOUT_MS = 1000;
/** Above the usual pauses of a real process. */
const MIN_TIMEOUT_MS = 20;
/** Bounds the work of looking through all commands in flight. */
const CHECKS_PER_TIMEOUT = 8;

type Forward = { readonly command: Command; readonly to: NodeId; sentAtMs: number; resends: number };

export class Forwards {
  readonly #ports: Pick<Ports, 'now' | 'setTimer' | 'clearTimer'>;
  readonly #resend: (to: NodeId, command: Command) => void;
  readonly #inFlight = new Map<CommandId, Forward>();
  /** A protocol may serve reads much sooner than it commits writes. */
  readonly #reads = new RoundTrip(INITIAL_TIMEOUT_MS, MAX_TIMEOUT_MS);
  readonly #writes = new RoundTrip(INITIAL_TIMEOUT_MS, MAX_TIMEOUT_MS);
  /** When the latest command was sent that has been answered without a resend. */
  #deliveredMs = -Infinity;
  #timerAtMs = Infinity;

  constructor(ports: Pick<Ports, 'now' | 'setTimer' | 'clearTimer'>, resend: (to: NodeId, command: Command) => void) {
    this.#ports = ports;
    this.#resend = resend;
  }

  sent(to: NodeId, command: Command): void {
    const resends = this.#inFlight.get(command.id)?.to === to ? 1 : 0;
    const forward = { command, to, sentAtMs: this.#ports.now(), resends };
    this.#inFlight.set(command.id, forward);
    this.#wakeBy(this.#dueAtMs(forward));
  }

  answered(id: CommandId): void {
    const forward = this.#inFlight.get(id);
    if (forward?.resends === 0 && forward.command.op.type !== 'reconfigure') {
      this.#roundTrip(forward).sample(this.#ports.now() - forward.sentAtMs);
      this.#deliveredMs = Math.max(this.#deliveredMs, forward.sentAtMs);
      this.#wakeBy(this.#ports.now() + this.#roundTrip(forward).timeoutMs + MIN_TIMEOUT_MS);
    }
    this.cancel(id);
  }

  cancel(id: CommandId): void {
    if (!this.#inFlight.delete(id) || this.#inFlight.size > 0) return;
    this.#timerAtMs = Infinity;
    this.#ports.clearTimer(FORWARD_TIMER);
  }

  timer(): void {
    const nowMs = this.#ports.now();
    let hasProbed = false;
    let nextMs = Infinity;
    for (const forward of this.#inFlight.values()) {
      const isLost = forward.sentAtMs < this.#deliveredMs;
      if (this.#dueAtMs(forward) <= nowMs && (isLost || !hasProbed)) {
        if (!isLost) this.#roundTrip(forward).backOff();
        hasProbed ||= !isLost;
        forward.sentAtMs = nowMs;
        forward.resends++;
        this.#resend(forward.to, forward.command);
      }
      const soonestMs = nowMs + this.#timeoutMs(forward) / CHECKS_PER_TIMEOUT;
      nextMs = Math.min(nextMs, Math.max(soonestMs, this.#dueAtMs(forward)));
    }
    this.#timerAtMs = Infinity;
    this.#wakeBy(nextMs);
  }

  #roundTrip({ command }: Forward): RoundTrip {
    return command.op.type === 'get' ? this.#reads : this.#writes;
  }

  #timeoutMs(forward: Forward): number {
    return Math.max(MIN_TIMEOUT_MS, this.#roundTrip(forward).timeoutMs);
  }

  /** From the third resend on, a command backs off by itself: it may be slow while others are answered. */
  #dueAtMs(forward: Forward): number {
    const timeoutMs = this.#timeoutMs(forward);
    const backedOffMs = Math.min(MAX_TIMEOUT_MS, timeoutMs * 2 ** (forward.resends - 1));
    return forward.sentAtMs + Math.max(timeoutMs, backedOffMs);
  }

  #wakeBy(atMs: number): void {
    if (atMs >= this.#timerAtMs) return;
    this.#timerAtMs = atMs;
    this.#ports.setTimer(FORWARD_TIMER, atMs - this.#ports.now());
  }
}
