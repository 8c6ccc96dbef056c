using System.Collections.Concurrent;
using Hhs.Groups;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Keeps the items that each group has shown. A group has new versions in each turn, and needs the old items to resume a stream.</summary>
internal sealed class TabGroups
{
    private readonly ConcurrentDictionary<ContentHash, ShownStates> _shown = [];

    public IGroupMachine NewMachine(IGroupHost host) => new GroupMachine(host, _shown.GetOrAdd(host.Create.Hash, _ => new()));

    /// <summary>Forgets the items of the groups that were deleted.</summary>
    public void OnTurnStarted(TabTurn turn)
    {
        foreach (var id in _shown.Keys.Where(id => !turn.Journal.Contains(id, id))) _shown.TryRemove(id, out _);
    }
}
