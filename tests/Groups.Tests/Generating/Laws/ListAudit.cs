using Hhs.Model;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Groups.Tests;

/// <summary>Finds the own final writes whose seats a device has listed, or need not list, when it has read a line that lacks them.</summary>
internal sealed class ListAudit
{
    private readonly World _world;
    private readonly TestNode _node;
    private readonly Dictionary<ContentHash, string> _seats = [];
    private readonly HashSet<ContentHash> _accounted = [];
    private readonly Dictionary<ContentHash, Literal.Map?> _lastShown = [];   // Each write's seat in the latest state that had the write.
    private GroupReader? _reader;

    public ListAudit(World world, TestNode node)
    {
        (_world, _node) = (world, node);
        node.Opened += Watch;
        Watch();
    }

    public bool IsAccountedFor(ContentHash write) => _accounted.Contains(write);

    public void Check()
    {
        if (_seats.Count == 0 || _reader!.Final is not { State.Items: var items } final) return;
        var listed = _node.Replica.Parts.Undone.List.Entries;
        var judged = _world.Truth.At(final.Place).Judged;
        foreach (var (write, seat) in _seats)
        {
            var (before, now) = (_lastShown.GetValueOrDefault(write), items["Seats"]?[seat]);
            if (judged.Contains((write, true))) _lastShown[write] = now;
            else if (Equals(before, now) ? _reader.IsCurrent : listed.Any(entry => entry.Key == seat && Equals(entry.Value, before))) _accounted.Add(write);
        }
    }

    private void Watch()
    {
        _reader = _node.Replica.Parts.Reader;
        _reader.Judged += (write, _, verdict, after) =>
        {
            if (write.Device != _node.Key || !verdict.IsLive) return;
            string seat = _seats[write.Id] = GroupTransactions.OperationsOf(write.Transaction).First().Key;
            _lastShown[write.Id] = after["Seats"]?[seat];
        };
    }
}
