using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Loop;
using Hhs.Model.Json;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Checks that a subscriber which applies each reported change has the device's items, also when a replay removes entries.</summary>
internal sealed class OpenViewCheck
{
    private readonly ChangeSubscription _subscription = new(initialQuery: null);
    private readonly ServerWorld _world;
    private readonly SimulatedDevice _device;
    private readonly OrderedDictionary<string, Literal> _shown;
    private (LocalObject? Copy, int Count) _checked;

    public OpenViewCheck(ServerWorld world, SimulatedDevice device)
    {
        (_world, _device) = (world, device);
        _shown = world.Workload.Read(device.Copy!);
        device.Peer.Replicas.GetOrOpen(device.CollectionId!.Value).Handle(new ObjectProtocol.Subscribe(new MapMessages.Changes()), _subscription);
    }

    /// <summary>Call it when the device has stored all its entries.</summary>
    public void Run()
    {
        var copy = _device.Copy!;
        if (_checked == (copy, copy.Count)) return;
        _checked = (copy, copy.Count);
        while (_subscription.Changes.Reader.TryRead(out object? change))
        {
            foreach (var item in (IReadOnlyList<StoredItem>)change)
            {
                if (item.Itself is null) _shown.Remove(item.Key);
                else _shown[item.Key] = StoredItemChange.ValueOf(item)!;
            }
        }
        var items = _world.Workload.Read(copy);
        if (!items.ToHashSet().SetEquals(_shown))
            _world.Fail("subscriber", $"{_device.Name} shows {string.Join(' ', _shown.Except(items))} instead of {string.Join(' ', items.Except(_shown))}");
    }
}
