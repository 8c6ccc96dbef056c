using Hhs.Model.Settling;

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>Checks that a final verdict is the same on all devices and at all times, and that no device withdraws it.</summary>
/// <remarks>
/// A seal's promise ends in two cases only: the device gets an appointment with the owner's phrase that is concurrent with the seal,
/// or a concurrent seal of the appointed sealer. <see cref="SealerCheck"/> limits the second case to a cheating or restored sealer.
/// The promises of all other seals still hold then. A restored device may show less, but no other verdict.
/// </remarks>
internal sealed class FinalityCheck(Town town)
{
    private readonly Dictionary<(TownEntry Seal, TownEntry Write), SettledVerdict?> _promised = [];
    private readonly Dictionary<(TownPeer Device, int Restores), RuledOracle.Outcome> _earlier = [];

    public void Look(TownPeer device, ShownSpace shown, HashSet<TownEntry> version, RuledOracle.Outcome now)
    {
        if (_earlier.TryGetValue((device, device.Restores), out var before))
        {
            CheckKept(device, shown, version, before, now);
            CountChanges(before, now);
        }
        _earlier[(device, device.Restores)] = now;
        // Undisputed seals follow each other, so each write is checked with the first seal that covers it.
        foreach (var (write, _) in now.Writes)
        {
            if (Array.Find(now.Undisputed, seal => seal.History.Contains(write)) is not { } seal) continue;
            var verdict = shown.Settlement.VerdictOf(write.Hash);
            if (_promised.TryAdd((seal, write), verdict)) town.Counters.Add("final verdicts");
            else if (_promised[(seal, write)] != verdict) town.Fail("final", $"on {device.Name}, {write} is {verdict}, but was {_promised[(seal, write)]}");
        }
    }

    private void CheckKept(TownPeer device, ShownSpace shown, HashSet<TownEntry> version, RuledOracle.Outcome before, RuledOracle.Outcome now)
    {
        var kept = before.Undisputed.Last(seal => !now.Seals.Exists(seal.IsConcurrentWith));
        if (kept.History.FirstOrDefault(entry => entry.IsWrite && !shown.Settlement.IsFinal(entry.Hash)) is { } withdrawn)
            town.Fail("withdrawn", $"on {device.Name}, {withdrawn} is no longer final, although nothing disputes {kept}");
        if (kept == before.Undisputed[^1]) return;
        bool isByPhrase = version.Any(entry => town.Seals.IsAppointment(entry) && entry.IsConcurrentWith(before.Undisputed[^1]));
        town.Counters.Add(isByPhrase ? "exempt views: an appointment misses a seal" : "exempt views: the sealer contradicts itself");
    }

    private void CountChanges(RuledOracle.Outcome before, RuledOracle.Outcome now)
    {
        var wasLive = before.Writes.ToDictionary(write => write.Entry, write => write.Verdict == TownJudge.Live);
        foreach (var (write, verdict) in now.Writes)
        {
            if (wasLive.TryGetValue(write, out bool was) && was != (verdict == TownJudge.Live)) town.Counters.Add(was ? "rollbacks" : "revivals");
        }
    }
}
