using System.Runtime.CompilerServices;

namespace Hhs.Tests;

/// <summary>Silence of all tests, and of the processes that they start, towards the network that the machine is in.</summary>
/// <remarks>Those with networks of their own set it on again.</remarks>
internal static class NoBroadcasts
{
    [ModuleInitializer]
    internal static void Begin() => Environment.SetEnvironmentVariable("HHS_LAN", "off");
}
