using Hhs.Protocols;

namespace Hhs.Loop;

/// <summary>The receiver of one object's sync messages: its driver while the object is loaded, and otherwise an <see cref="UnloadedObject"/>.</summary>
internal interface ISyncTarget
{
    ContentHash Id { get; }

    void OnPeerJoined(ISyncConnection connection);

    void OnPeerLeft(PeerId peer);

    void OnMessage(PeerId peer, ReadOnlyMemory<byte> message);
}
