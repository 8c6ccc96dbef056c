using System.Net.NetworkInformation;
using Akka.Actor;

namespace Hhs.Actors.Transport;

/// <summary>Watch on the networks of this machine: tells when an address, a link or a gateway comes or goes, until it is disposed.</summary>
internal sealed class NetworkWatch : IDisposable
{
    private readonly IActorRef _watcher;
    private Task<string> _links = Task.Run(Links);   // a node's start does not wait for it

    public NetworkWatch(IActorRef watcher)
    {
        _watcher = watcher;
        try
        {
            NetworkChange.NetworkAddressChanged += OnAddress;
            NetworkChange.NetworkAvailabilityChanged += OnAvailability;
        }
        catch (NetworkInformationException)
        {
            // Some containers do not let anybody ask the system for that. What is lost is noticed later.
        }
    }

    /// <summary>To the watcher: the networks are others than before.</summary>
    public sealed record Changed;

    public void Dispose()
    {
        NetworkChange.NetworkAddressChanged -= OnAddress;
        NetworkChange.NetworkAvailabilityChanged -= OnAvailability;
    }

    private void OnAddress(object? sender, EventArgs args) => _watcher.Tell(new Changed());

    // A cable or a laptop's Wi-Fi can come back with the same address. Linux reports that here, and every other change of a route, too.
    private void OnAvailability(object? sender, NetworkAvailabilityEventArgs args)
    {
        string now = Links();
        var before = Interlocked.Exchange(ref _links, Task.FromResult(now));
        if (before is not { IsCompletedSuccessfully: true } || before.Result != now) _watcher.Tell(new Changed());
    }

    private static string Links()
    {
        try
        {
            return string.Join('\n',
                from card in NetworkInterface.GetAllNetworkInterfaces()
                where card.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown
                let properties = card.GetIPProperties()
                from own in properties.UnicastAddresses
                where !own.Address.IsIPv6LinkLocal   // every card that comes up gives itself one
                select $"{own.Address} {string.Join(' ', properties.GatewayAddresses.Select(gateway => gateway.Address))}");
        }
        catch (NetworkInformationException)
        {
            return "";
        }
    }
}
