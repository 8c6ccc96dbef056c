using System.Globalization;
using System.Text.RegularExpressions;

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>Checks that a device warns of each write that it has shown as live and final, and that is rolled back in the end.</summary>
/// <remarks>A warning lists only some hashes, so the check compares numbers.</remarks>
internal sealed partial class LostFinalityCheck(Town town)
{
    private readonly Dictionary<TownPeer, History> _devices = [];

    public void Look(TownPeer device, RuledOracle.Outcome now)
    {
        if (!_devices.TryGetValue(device, out var history))
        {
            _devices[device] = history = new();
            device.Peer.Warned += history.OnWarning;
        }
        var writes = now.Writes.ToLookup(write => write.Verdict == TownJudge.Live, write => write.Entry);
        history.Final.UnionWith(writes[true].Where(now.Undisputed[^1].History.Contains));
        history.Lost = writes[false].Count(history.Final.Contains);
    }

    /// <summary>Returns a violation if a device has warned of fewer final writes than it has lost.</summary>
    public Violation? FindUnreported()
    {
        foreach (var (device, history) in _devices.Where(one => one.Value.Reported < one.Value.Lost))
            return new("unreported", $"{device.Name} has lost {history.Lost} final writes, and has warned of {history.Reported}");
        town.Counters.Add("reported rollbacks of final writes", _devices.Values.Sum(history => history.Lost));
        return null;
    }

    [GeneratedRegex(@"(\d+) final changes? (?:was|were) rolled back")]
    private static partial Regex Warning { get; }

    private sealed class History
    {
        public HashSet<TownEntry> Final { get; } = [];

        public int Lost { get; set; }

        public int Reported { get; private set; }

        public void OnWarning(string text)
        {
            if (Warning.Match(text) is { Success: true } match) Reported += int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture);
        }
    }
}
