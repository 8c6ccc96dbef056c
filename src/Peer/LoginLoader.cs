using System.Runtime.CompilerServices;
using Hhs.Login;
using Hhs.Loop;

namespace Hhs.Peer;

/// <summary>Creates the login's client for code that also runs without a login.</summary>
internal static class LoginLoader
{
    /// <remarks>The runtime loads an assembly when it compiles a method that names one of its types. So no caller may inline this one.</remarks>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public static ILoginClient Create(LoopPeer peer) => PeerLogin.Create(peer);
}
