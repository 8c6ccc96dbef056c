using Hhs.Loop;

namespace Hhs.Login;

/// <summary>Connects the <see cref="LoginClient"/> to a peer, which knows only its interface.</summary>
internal static class PeerLogin
{
    extension(LoopPeer peer)
    {
        /// <summary>The client for the login at an app's server, created on first use. Use it on the event loop.</summary>
        public LoginClient Login => (LoginClient)(peer.LoginClient ??= Create(peer));
    }

    /// <summary>Creates the client. Pass this method to the constructor of a peer whose store may have a login.</summary>
    public static LoginClient Create(LoopPeer peer) =>
        new(peer.Replicas, peer.Connections, peer.Device, (name, keepsId) => peer.Erasing?.Invoke(name, keepsId));
}
