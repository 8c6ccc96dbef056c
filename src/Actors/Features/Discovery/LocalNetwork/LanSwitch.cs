namespace Hhs.Actors.LocalDiscovery;

/// <summary>Switch of the environment, <c>HHS_LAN=off</c>: no node says anything to the local network, whatever its settings and commands say.</summary>
internal static class LanSwitch
{
    // Who writes 0 or no means the same.
    public static bool IsOff => Environment.GetEnvironmentVariable("HHS_LAN") is { Length: > 0 } set && !set.Equals("on", StringComparison.OrdinalIgnoreCase);
}
