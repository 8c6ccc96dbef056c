using System.Net.NetworkInformation;
using Akka.Actor;

namespace Hhs.Actors;

/// <summary>
/// Network change monitor. Notifies an actor when an IP address, interface or gateway of this machine appears or disappears, until it is disposed.
/// </summary>
internal sealed class NetworkMonitor : IDisposable
{
    private readonly IActorRef _watcher;
    private Task<string> _interfaces = Task.Run(DescribeInterfaces);   // Read in the background, so that the node's start is not delayed.

    public NetworkMonitor(IActorRef watcher)
    {
        _watcher = watcher;
        try
        {
            NetworkChange.NetworkAddressChanged += OnAddress;
            NetworkChange.NetworkAvailabilityChanged += OnAvailability;
        }
        catch (NetworkInformationException)
        {
            // Some containers forbid subscribing to network changes. The node works without these events, but takes longer to notice lost connections.
        }
    }

    /// <summary>Message to the watcher: this machine's networks have changed.</summary>
    public sealed record Changed;

    public void Dispose()
    {
        NetworkChange.NetworkAddressChanged -= OnAddress;
        NetworkChange.NetworkAvailabilityChanged -= OnAvailability;
    }

    private void OnAddress(object? sender, EventArgs args) => _watcher.Tell(new Changed());

    // Detects a cable or Wi-Fi link that reconnects with the same IP address, which raises no address event.
    // Linux raises this event for every route change too, so the watcher is notified only if the interfaces have changed.
    private void OnAvailability(object? sender, NetworkAvailabilityEventArgs args)
    {
        string current = DescribeInterfaces();
        var before = Interlocked.Exchange(ref _interfaces, Task.FromResult(current));
        if (before is not { IsCompletedSuccessfully: true } || before.Result != current) _watcher.Tell(new Changed());
    }

    private static string DescribeInterfaces()
    {
        try
        {
            return string.Join('\n',
                from card in NetworkInterface.GetAllNetworkInterfaces()
                where card.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown
                let properties = card.GetIPProperties()
                from unicast in properties.UnicastAddresses
                // Ignore IPv6 link-local addresses. An interface gets one when it comes up, so they do not show a real change of network.
                where !unicast.Address.IsIPv6LinkLocal
                select $"{unicast.Address} {string.Join(' ', properties.GatewayAddresses.Select(gateway => gateway.Address))}");
        }
        catch (NetworkInformationException)
        {
            return "";
        }
    }
}
