using System.Text;
using Hhs.Actors.Objects;
using Hhs.Model.Json;
using Hhs.Model.Settling;
using Hhs.Model.Types.Sealed;

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>The laws that hold when all faults have ended. Each method returns the broken law, or null.</summary>
internal sealed class EndCheck(Town town)
{
    /// <summary>The honest devices that may still read, by the oracle of rights.</summary>
    public TownPeer[] Members()
    {
        var rights = town.Entries.Rights.From([.. town.Founder.Stored.Select(town.Entries.NumberOf)]);
        return [.. town.Devices.Where(device => device.IsHonestDevice && rights.Of(device.Key.Id) >= Right.Read)];
    }

    public Violation? FindUnsynced() => town.Peers.FirstOrDefault(peer => !peer.Stored.SetEquals(town.Relay.Stored)) is { } late
        ? new("progress", $"{late.Name} has {late.Stored.Count} entries, and the relay {town.Relay.Stored.Count}") : null;

    public Violation? FindDisagreement()
    {
        var first = ShownSpace.Of(town.Founder.Open())!;
        foreach (var member in Members().Skip(1))
        {
            if (ShownSpace.Of(member.Open()) is not { } shown) return new("agreement", $"{member.Name} may read, but lacks the first key");
            if (shown.DifferenceTo(first) is { } difference) return new("agreement", $"{member.Name} and {town.Founder.Name} show {difference}");
        }
        return null;
    }

    public Violation? FindUnsealed()
    {
        var shown = ShownSpace.Of(town.Founder.Open())!;
        var open = town.Entries.VersionOf(shown.Space.Scope, shown.At).FirstOrDefault(entry => entry.IsWrite && !shown.Settlement.IsFinal(entry.Hash));
        return open is null ? null : new("sealed", $"{open} does not become final");
    }

    /// <summary>Each acknowledged write of an honest device must have a verdict, unless a restore has destroyed its last copy.</summary>
    public Violation? FindLost()
    {
        var shown = ShownSpace.Of(town.Founder.Open())!;
        foreach (var device in town.Devices.Where(device => device.IsHonestDevice))
        {
            foreach (var (_, hash) in device.Peer.Acknowledged)
            {
                bool isStored = town.Founder.Stored.Contains(hash);
                if (!isStored && town.Destroyed.Contains(hash)) town.Counters.Add("exempt writes: a restore has destroyed the last copy");
                else if (!isStored) return new("lost", $"nobody has {hash.Short} of {device.Name}");
                else if (device.Transactions.Contains(hash) && shown.Settlement.VerdictOf(hash) is null)
                    return new("lost", $"{hash.Short} of {device.Name} has no verdict");
            }
        }
        return null;
    }

    /// <summary>Loads a device's space from its disk once more, and compares it with the copy that has settled entry by entry.</summary>
    public Violation? FindDifferenceToFreshLoad(TownPeer device)
    {
        if (ShownSpace.Of(device.Open()) is not { } stepwise) return null;
        var objects = device.Peer.Tab.Replicas;
        var payloads = new PayloadStore(town.Id, objects.Journal, 1 << 20);
        var replica = ReplicaStorage.Load(town.Id, objects.Journal, payloads, objects.Types, objects);
        var copy = new LocalObject(replica, payloads) { DecryptionKey = objects.Identity, Snapshot = new(store: null) };
        copy.Durable.AdvanceTo(copy.Replica.Log.Count);
        town.Counters.Add("fresh loads");
        return stepwise.DifferenceTo(ShownSpace.Of(copy)!) is { } difference ? new("load", $"{device.Name} and a fresh load show {difference}") : null;
    }

    public Violation? FindPlainText()
    {
        var (disk, scope) = (town.Relay.Peer.Disk, town.Relay.Open()!.Replica.Object!.Scope);
        if (!disk.Contains("sealed_v1"u8)) return new("plain", "the search of the relay's disk does not find the space's type");
        // The search of the disk would miss a text in Base64.
        var contents = Enumerable.Range(0, scope.Log.Count).Select(entry => (scope.PayloadOf(entry)["content"] as Literal.Map)?.Text("text"));
        byte[] decoded = [.. contents.OfType<string>().SelectMany(Convert.FromBase64String)];
        string? found = Array.Find(PlainTexts, text => IsHeld(Encoding.UTF8.GetBytes(text)));
        return found is null ? null : new("plain", $"the relay holds '{found}'");

        bool IsHeld(byte[] text) => disk.Contains(text) || decoded.AsSpan().IndexOf(text) >= 0;
    }

    /// <summary>Counts the kinds of entries by their last verdicts.</summary>
    public void CountVerdicts()
    {
        var shown = ShownSpace.Of(town.Founder.Open())!;
        var version = town.Entries.VersionOf(shown.Space.Scope, shown.At);
        var seals = town.Seals.SealsIn(version);
        foreach (var entry in version)
        {
            string kind = town.Cheats.Contains(entry.Hash) ? "unchecked" : "checked";
            if (town.Withheld.Contains(entry.Hash)) town.Counters.Add("withheld keys that arrived");
            if (entry.Action == "seal" && !seals.Contains(entry))
                town.Counters.Add(town.Seals.IsBySealer(entry) ? "seals of a replaced sealer" : "false seals");
            if (!entry.IsWrite) continue;
            var verdict = shown.Settlement.VerdictOf(entry.Hash)!;
            town.Counters.Add($"{kind} {entry.Payload.Text("how") ?? entry.Action}: {(verdict.IsLive ? "live" : "void")}");
            if (verdict.Reason is { } reason) town.Counters.Add($"reason: {(reason as SettledReason.RuleFails)?.Reason ?? reason.GetType().Name}");
        }
    }

    private static readonly string[] PlainTexts = [TownOperations.Secret, TownRules.OwnerAmends, TownRules.Moderators, TownRules.Accounts, "transact"];
}
