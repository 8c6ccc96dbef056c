namespace Hhs.Actors;

/// <summary>The environment variable <c>HHS_LAN=off</c>, which disables local discovery regardless of settings and commands.</summary>
internal static class LanSwitch
{
    // Any value other than "on" disables local discovery, because a user who writes "0" or "no" means "off".
    public static bool IsOff => Environment.GetEnvironmentVariable("HHS_LAN") is { Length: > 0 } set && !set.Equals("on", StringComparison.OrdinalIgnoreCase);
}
