namespace Hhs.Protocols;

/// <summary>The role of a peer. An app's server and its logged-in devices form a star, which needs neither slots nor a gossip tree.</summary>
internal enum PeerRole
{
    /// <summary>A peer without a login. It may be a stranger, and may get entries from other peers.</summary>
    Mesh,
    /// <summary>A device that has logged in to this node. See <see cref="DeviceFanOut"/> and <see cref="DeviceTurns"/>.</summary>
    Device,
    /// <summary>The server to which this device has logged in. See <see cref="ServerUplink"/>.</summary>
    Server,
}
