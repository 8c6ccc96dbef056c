using Hhs.Login;

namespace Hhs.Hosting;

/// <summary>One connection of a device, as the device's marks name it.</summary>
/// <param name="Address">The host, port and path that the device has named, or else those of its request.</param>
/// <param name="Time">The time of the connection.</param>
internal sealed record DeviceVisit(string Address, DateTimeOffset Time)
{
    public bool IsLoopback => Uri.TryCreate($"ws://{Address}", UriKind.Absolute, out var uri) && uri.IsLoopback;

    /// <summary>Makes a device's text safe for marks, settings and logs: it is short, and has no blank or control character.</summary>
    public static string Clean(string address) =>
        string.Concat(address.Take(LoginMessage.Hello.AddressUnitsMax).Select(unit => unit is > ' ' and <= '~' ? unit : '?'));
}

/// <summary>The place at which a device's HTTP request has reached this server.</summary>
/// <param name="Address">The request's host and path. A proxy may have rewritten them.</param>
/// <param name="LocalPort">The port on which the server has accepted the connection.</param>
internal sealed record RequestTarget(string Address, int LocalPort);
