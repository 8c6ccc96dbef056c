using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Groups;
using Hhs.Loop;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Groups;

/// <summary>Checks that a subscriber which applies each reported change has the items that its device shows.</summary>
internal sealed class ChangesCheck(Club club, ClubPeer device)
{
    private readonly Dictionary<string, ChangeSubscription> _subscriptions = [];
    private readonly Dictionary<string, Literal.Map> _items = [];
    private GroupContext? _subscribed;

    /// <summary>Call it when the group is durable. It subscribes again after the group was loaded again.</summary>
    public Violation? Look(GroupContext group)
    {
        if (_subscribed != group) Subscribe(group);
        if (!group.View.IsReady || !device.IsDurable) return null;
        foreach (var (map, subscription) in _subscriptions)
        {
            while (subscription.Changes.Reader.TryRead(out object? change)) Apply(map, (IReadOnlyList<StoredItem>)change);
        }
        string? wrong = ClubRules.DifferenceOf(_items, ClubRules.ItemsIn(group.View.Shown));
        return wrong is null ? null : new("subscriber", $"a subscriber on {device.Name} has a wrong {wrong}");
    }

    private void Subscribe(GroupContext group)
    {
        _subscribed = group;
        _items.Clear();
        var driver = device.Peer.Tab.Replicas.FindOpen(club.Id)!;
        foreach (string map in ClubRules.Maps)
        {
            var request = new ObjectProtocol.Subscribe(new GroupMapMessages.Changes(map, new MapMessages.Changes())) { From = Position.Empty };
            driver.Handle(request, _subscriptions[map] = new(initialQuery: null));
        }
    }

    private void Apply(string map, IReadOnlyList<StoredItem> changed)
    {
        club.Counters.Add("changes that subscribers got", changed.Count);
        foreach (var item in changed)
        {
            if (item.Itself is null) _items.Remove($"{map}/{item.Key}");
            else _items[$"{map}/{item.Key}"] = item.Properties;
        }
    }
}
