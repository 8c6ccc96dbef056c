using Hhs.Actors.Objects;
using Hhs.Model.Dag;

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>Looks at a peer after each of its steps. Each version that an honest device shows must keep the laws, and equal the oracle's.</summary>
internal sealed class ViewCheck(Town town)
{
    private readonly RuledOracle _oracle = new(town);
    private readonly FinalityCheck _finality = new(town);
    private readonly LostFinalityCheck _lostFinality = new(town);
    private readonly Dictionary<Position, RuledOracle.Outcome> _outcomes = [];
    private readonly Dictionary<TownPeer, (LocalObject? Copy, int Count, Position? Shown)> _seen = [];
    private readonly Dictionary<LocalObject, MapViewCheck> _subscribers = [];

    public void Look(TownPeer peer)
    {
        // Looking must not load the space, because that would hide a sealer that fails to do so.
        if (!peer.Peer.IsUp || peer.Peer.Tab.Replicas.FindOpen(town.Id)?.Local is not { } copy) return;
        var (log, seen) = (copy.Replica.Log, _seen.GetValueOrDefault(peer));
        if (seen.Copy != copy) seen = default;
        if (copy.Durable.Count < log.Count || seen.Count == log.Count) return;
        for (int entry = seen.Count; entry < log.Count; entry++)
        {
            peer.Stored.Add(log.HashOf(entry));
            town.Entries.AddStored(peer, copy, entry);
        }
        var shown = peer.IsHonestDevice ? ShownSpace.Of(copy) : null;
        if (seen.Copy is null && copy.Snapshot.IsRestored) town.Counters.Add("starts from a snapshot");
        var heads = shown?.Space.Scope.Log.PositionOf(shown.At);
        _seen[peer] = (copy, log.Count, heads);
        if (heads is not null && !heads.Equals(seen.Shown)) Check(peer, shown!, heads);
        if (shown is not null && peer.HasSubscriber) CheckSubscriber(peer, copy, shown);
    }

    /// <inheritdoc cref="LostFinalityCheck.FindUnreported"/>
    public Violation? FindUnreportedRollback() => _lostFinality.FindUnreported();

    private void CheckSubscriber(TownPeer device, LocalObject copy, ShownSpace shown)
    {
        town.Counters.Add("views of a subscriber");
        if (!_subscribers.TryGetValue(copy, out var subscriber)) _subscribers[copy] = new(device.Peer.Tab.Replicas.GetOrOpen(town.Id), shown);
        else if (subscriber.FindOutdated(shown) is [var item, ..]) town.Fail("subscriber", $"on {device.Name}, a subscriber was not told the change of {item}");
    }

    private void Check(TownPeer device, ShownSpace shown, Position heads)
    {
        town.Counters.Add("views");
        town.World.World.Trace($"{device.Name} shows {string.Join(' ', heads.Select(head => head.Short))}");
        if (TownInvariants.BrokenIn(shown.Items) is { } broken) town.Fail("invariant", $"on {device.Name}, {broken}");
        var version = town.Entries.VersionOf(shown.Space.Scope, shown.At);
        if (!_outcomes.TryGetValue(heads, out var expected)) _outcomes[heads] = expected = _oracle.Settle(version);
        town.SealerCheck.Look(device, version);
        _finality.Look(device, shown, version, expected);
        _lostFinality.Look(device, expected);
        if (FindDifference(shown, version, expected) is { } difference) town.Fail("oracle", $"on {device.Name}, {difference}");
    }

    private string? FindDifference(ShownSpace shown, HashSet<TownEntry> version, RuledOracle.Outcome expected)
    {
        var order = shown.Settlement.Order.Select(hash => town.Entries[hash]).Where(entry => entry.IsWrite);
        if (!order.SequenceEqual(expected.Writes.Select(write => write.Entry))) return "the order differs";
        foreach (var (entry, verdict) in expected.Writes)
        {
            if (shown.VerdictOf(entry.Hash) != verdict) return $"{entry} is {shown.Settlement.VerdictOf(entry.Hash)} instead of '{verdict}': {entry.Payload}";
            bool isFinal = expected.Undisputed[^1].History.Contains(entry);
            if (shown.Settlement.IsFinal(entry.Hash) != isFinal) return $"{entry} is {(isFinal ? "not final" : "final too early")}";
        }
        if (!shown.Items.ToHashSet().SetEquals(expected.State.Items)) return $"the items differ: {string.Join(' ', shown.Items.Except(expected.State.Items))}";
        if (shown.Settlement.OpenCount != expected.State.Open.Count) return $"the review has {shown.Settlement.OpenCount} transactions";
        if (shown.Ruled.RulesAt(shown.At).Text != Texts[Array.IndexOf(TownRules.MinutesLimits, expected.State.MinutesMax)]) return "the rules differ";
        return shown.Ruled.SealerAt(shown.At) == town.Seals.SealerOf(version) ? null : "another device is the sealer";
    }

    private static readonly string[] Texts = Array.ConvertAll(TownRules.MinutesLimits, TownRules.TextOf);
}
