using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Model.Json;
using Hhs.Peer.Objects;

namespace Hhs.Simulation.Tests.Peers.Ruled;

/// <summary>Checks that a subscriber which applies each reported change of the maps has the device's items, also after a rollback.</summary>
internal sealed class MapViewCheck
{
    private readonly Dictionary<string, ChangeSubscription> _subscriptions = [];
    private readonly Dictionary<TownItem, Literal.Map> _items;

    public MapViewCheck(ObjectDriver space, ShownSpace shown)
    {
        _items = new(shown.Items);
        foreach (string map in TownRules.Maps)
        {
            _subscriptions[map] = new(initialQuery: null);
            space.Handle(new ObjectProtocol.Subscribe(new RuledMapMessages.Changes(map, new MapMessages.Changes())), _subscriptions[map]);
        }
    }

    /// <summary>Returns the keys of the items that the subscriber has wrong. Call it when the device has stored all its entries.</summary>
    public TownItem[] FindOutdated(ShownSpace shown)
    {
        foreach (var (map, subscription) in _subscriptions)
        {
            while (subscription.Changes.Reader.TryRead(out object? change)) Apply(map, (IReadOnlyList<StoredItem>)change);
        }
        return [.. _items.Keys.Union(shown.Items.Keys).Where(item => !Equals(_items.GetValueOrDefault(item), shown.Items.GetValueOrDefault(item)))];
    }

    private void Apply(string map, IReadOnlyList<StoredItem> changed)
    {
        foreach (var item in changed)
        {
            if (item.Itself is null) _items.Remove(new(map, item.Key));
            else _items[new(map, item.Key)] = item.Properties;
        }
    }
}
