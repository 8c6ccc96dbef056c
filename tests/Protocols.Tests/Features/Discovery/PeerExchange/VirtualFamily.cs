using System.Text;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Protocols.Tests.PeerExchange;

/// <summary>Devices that share one object, on a virtual clock. A dial succeeds if the other device is on and stands at that door.</summary>
internal sealed class VirtualFamily
{
    public static readonly ContentHash Shopping = ContentHash.Of("shopping"u8);

    private readonly Dictionary<KeyId, Device> _on = [];
    private readonly Dictionary<KeyId, List<byte[]>> _stores = [];
    private readonly HashSet<(KeyId One, KeyId Other)> _links = [];

    private sealed record Device(Introducer Introducer, string? Door);

    public TimeSpan Now { get; private set; }

    /// <summary>All dials so far.</summary>
    public List<(KeyId By, string Address, TimeSpan At)> Dials { get; } = [];

    public static KeyId KeyOf(string name) => new(ContentHash.Of(Encoding.UTF8.GetBytes(name)));

    public static string DoorOf(KeyId key, string relay) => RelayedAddress.At(new(relay), RelayedAddress.CallPath, RelayedAddress.NameOf(key, [])).OriginalString;

    /// <summary>Starts a device with what it has stored, standing by at a relay or at none.</summary>
    public void Start(KeyId key, string? relay)
    {
        var device = _on[key] = new(new(key, peersWanted: 6), relay is null ? null : DoorOf(key, relay));
        foreach (byte[] stored in _stores.GetValueOrDefault(key) ?? [])
        {
            Assert.True(KnownMember.TryRead(stored, out var member, out _));
            device.Introducer.Restore(member, 1);
        }
        device.Introducer.SetObjects([Shopping], Now);
        device.Introducer.SetOwnAddresses(device.Door is null ? [] : [device.Door], Now);
    }

    public void Stop(KeyId key)
    {
        var introducer = _on[key].Introducer;
        _on.Remove(key);
        _stores[key] = [.. introducer.Keys.Select(introducer.Find).Where(member => member!.CanBeFound(key)).Select(member => member!.Write())];
        foreach (var (_, other) in _links.Where(link => link.One == key)) _on[other].Introducer.Left(PeerOf(key), Shopping, Now);
        _links.RemoveWhere(link => link.One == key || link.Other == key);
    }

    /// <summary>One device dials another's door, as by an invitation.</summary>
    public void Connect(KeyId caller, KeyId called)
    {
        if (!_links.Add((caller, called))) return;
        _links.Add((called, caller));
        _on[caller].Introducer.Joined(PeerOf(called), called, Shopping, _on[called].Door, isRelayed: true, Now, today: 1);
        _on[called].Introducer.Joined(PeerOf(caller), caller, Shopping, dialled: null, isRelayed: true, Now, today: 1);
    }

    public bool AreConnected(KeyId one, KeyId other) => _links.Contains((one, other));

    /// <summary>Lets time pass. Each device acts only at the moments that it asks for.</summary>
    public void Run(TimeSpan time)
    {
        var end = Now + time;
        while (_on.Values.Min(device => device.Introducer.NextAt) is { } next && next <= end)
        {
            Now = next > Now + GatherFor ? next : Now + GatherFor;
            foreach (var (key, device) in _on) Look(key, device.Introducer);
        }
        if (Now < end) Now = end;
    }

    private void Look(KeyId key, Introducer introducer)
    {
        foreach (var (_, (whom, address), _) in introducer.Dial([], Now))
        {
            Dials.Add((key, address, Now));
            if (_on.GetValueOrDefault(whom)?.Door == address) Connect(key, whom);
        }
        foreach (var peer in introducer.PeersDueForSend(Now))
        {
            var told = introducer.BuildIntroductions(peer, introducer.ChangesFor(peer, Now, 1).Select(news => news.Object), (_, _) => true, 1);
            foreach (var said in told) _on.Single(other => PeerOf(other.Key) == peer).Value.Introducer.Receive(PeerOf(key), said, Now, 1);
        }
    }

    private static PeerId PeerOf(KeyId key) => new($"{key}");

    private static readonly TimeSpan GatherFor = TimeSpan.FromMilliseconds(200);   // as nodes and pages do
}
