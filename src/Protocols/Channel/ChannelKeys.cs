namespace Hhs.Protocols;

/// <summary>The send key and the receive key for one end of a secure channel. Only a handshake creates them.</summary>
internal sealed class ChannelKeys
{
    internal ChannelKeys(byte[] send, byte[] receive) => (Send, Receive) = (send, receive);

    internal const int KeyBytes = 32;

    internal byte[] Send { get; }

    internal byte[] Receive { get; }
}
