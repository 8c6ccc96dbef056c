using System.Collections.Concurrent;

namespace Hhs.Network.Tests;

/// <summary>Hosts on one network: a bridge with a cable to each. No route leads out of it. One more card there records all that everybody is sent.</summary>
internal sealed class HostsOnOneNetwork : IDisposable
{
    private readonly NetworkHost _bridge = new();
    private readonly List<NetworkHost> _hosts = [];
    private readonly TunDevice _third;
    private readonly Thread _recording;
    private volatile bool _stopped;
    private int _ports;

    public HostsOnOneNetwork()
    {
        _bridge.Inside("link", "add", "bridge", "type", "bridge");
        _bridge.Inside("link", "set", "bridge", "up");
        _third = new(isCard: true);
        NetworkHost.Ip("link", "set", _third.Name, "netns", _bridge.Name);
        Connect(_third.Name);
        _recording = new(Record) { IsBackground = true };
        _recording.Start();
    }

    /// <summary>What the third host has got so far.</summary>
    public ConcurrentQueue<byte[]> Recorded { get; } = [];

    /// <summary>A host on the network.</summary>
    /// <param name="address">Its IPv4 address; null for none but that which it gives itself in IPv6.</param>
    public NetworkHost Plug(string? address)
    {
        var host = new NetworkHost();
        _hosts.Add(host);
        Plug(host, "card", address);
        return host;
    }

    /// <summary>Gives a host a card on this network.</summary>
    public void Plug(NetworkHost host, string card, string? address)
    {
        string port = $"port{++_ports}";
        _bridge.Inside("link", "add", port, "type", "veth", "peer", "name", card, "netns", host.Name);
        Connect(port);
        if (address is not null) host.Inside("addr", "add", $"{address}/24", "broadcast", "+", "dev", card);
        host.Inside("link", "set", card, "up");
    }

    public void Dispose()
    {
        _stopped = true;
        _recording.Join();
        _third.Dispose();
        foreach (var host in _hosts) host.Dispose();
        _bridge.Dispose();
    }

    private void Connect(string port) => _bridge.Inside("link", "set", port, "master", "bridge", "up");

    private void Record()
    {
        byte[] frame = new byte[65_536];
        while (!_stopped) if (_third.Read(frame, StopLooksEvery) is > 0 and var length) Recorded.Enqueue(frame[..length]);
    }

    private static readonly TimeSpan StopLooksEvery = TimeSpan.FromMilliseconds(50);
}
