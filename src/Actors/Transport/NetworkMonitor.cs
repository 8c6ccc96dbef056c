using System.Net.NetworkInformation;
using Akka.Actor;

namespace Hhs.Actors.Transport;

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
            // Some containers forbid subscribing to network changes. Lost connections are then detected later.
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

    // A cable or Wi-Fi link can reconnect with the same address.
    // Linux reports that through this event, but also reports every other route change, so compare the interfaces first.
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
                where !unicast.Address.IsIPv6LinkLocal   // Every interface that comes up assigns itself a link-local address.
                select $"{unicast.Address} {string.Join(' ', properties.GatewayAddresses.Select(gateway => gateway.Address))}");
        }
        catch (NetworkInformationException)
        {
            return "";
        }
    }
}
