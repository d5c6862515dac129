const MAX_LOSS = 0.05;
const MAX_JITTER_S = 0.06;
const MAX_ROUND_TRIP_S = 0.5;

/** Judges WebRTC statistics. Two samples in a row change the verdict, so the warning does not flicker. */
export class Quality {
  private received = 0;
  private lost = 0;
  private wasPoor = false;
  private verdict = false;

  isPoor(report: RTCStatsReport): boolean {
    let isPoor = false;
    report.forEach((stats) => {
      if (stats.type === "inbound-rtp") {
        const lost = stats.packetsLost - this.lost;
        const expected = stats.packetsReceived - this.received + lost;
        isPoor ||= expected > 0 && (lost / expected > MAX_LOSS || stats.jitter > MAX_JITTER_S);
        this.lost = stats.packetsLost;
        this.received = stats.packetsReceived;
      }
      if (stats.type === "remote-inbound-rtp") isPoor ||= stats.fractionLost > MAX_LOSS;
      if (stats.type === "candidate-pair" && stats.nominated) isPoor ||= stats.currentRoundTripTime > MAX_ROUND_TRIP_S;
    });
    if (isPoor === this.wasPoor) this.verdict = isPoor;
    this.wasPoor = isPoor;
    return this.verdict;
  }
}
